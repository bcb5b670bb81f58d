//! Error numbers of WASI preview 1 that a guest can get.

use super::memory::Fault;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u16)]
pub enum Errno {
    Success = 0,
    /// The arguments are too long.
    TooBig = 1,
    /// No such descriptor, or it does not support the operation.
    Badf = 8,
    /// The name is taken.
    Exist = 20,
    /// A pointer outside the guest's memory.
    Fault = 21,
    /// The run has loaded as much code as it may.
    Fbig = 22,
    /// A name is not UTF-8, or has a character that is not allowed.
    Ilseq = 25,
    /// A value outside its range.
    Inval = 28,
    /// It is a directory.
    Isdir = 31,
    /// Too many symbolic links, or one that may not be followed.
    Loop = 32,
    /// Too many open files.
    Mfile = 33,
    /// A name is too long, or the buffer for it too short.
    Nametoolong = 37,
    /// No such file.
    Noent = 44,
    /// The bytes are no side module for this program.
    Noexec = 45,
    /// The function is not supported.
    Nosys = 52,
    /// Not a directory.
    Notdir = 54,
    /// The directory is not empty.
    Notempty = 55,
    /// A directory cannot have a second name, or the job does not allow loading code.
    Perm = 63,
    /// The files of the job are read-only.
    Rofs = 69,
    /// A stream has no position.
    Spipe = 70,
    /// The path leaves its directory, or the descriptor lacks a right.
    Notcapable = 76,
}

impl Errno {
    pub const fn number(self) -> u16 {
        self as u16
    }
}

impl From<Fault> for Errno {
    fn from(_: Fault) -> Self {
        Self::Fault
    }
}
