//! Rights of descriptors: the bits of `rights` in WASI preview 1.

pub(super) const FD_READ: u64 = 1 << 1;
const FD_SEEK: u64 = 1 << 2;
const FD_TELL: u64 = 1 << 5;
pub(super) const FD_WRITE: u64 = 1 << 6;
const FD_ALLOCATE: u64 = 1 << 8;
const PATH_OPEN: u64 = 1 << 13;
const PATH_FILESTAT_GET: u64 = 1 << 18;
pub(super) const PATH_FILESTAT_SET_SIZE: u64 = 1 << 19;
const FD_FILESTAT_GET: u64 = 1 << 21;
const FD_FILESTAT_SET_SIZE: u64 = 1 << 22;

/// All rights but those of sockets.
pub(super) const ALL: u64 = (1 << 28) - 1;
/// The rights that a directory can have.
pub(super) const DIRECTORY: u64 =
    ALL & !(FD_READ | FD_SEEK | FD_TELL | FD_WRITE | FD_ALLOCATE | FD_FILESTAT_SET_SIZE);

/// Rights of the common file in a job without files.
pub(super) const COMMON: u64 = FD_READ | FD_SEEK | FD_TELL | FD_FILESTAT_GET;
/// Rights of its directory.
pub(super) const COMMON_DIRECTORY: u64 = PATH_OPEN | PATH_FILESTAT_GET | FD_FILESTAT_GET;
