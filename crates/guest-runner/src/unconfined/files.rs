//! The calls of WASI preview 1 about files, answered with the real file system. Numbers and layouts
//! are those of `wasi/api.h` in wasi-libc.

use shared::guest::wasi::{Errno, Fault, GuestMemory, WasiFunction};
use std::collections::BTreeMap;
use std::fs::{self, File, FileType, Metadata};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::io::{self, ErrorKind, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// Descriptor of the directory `/`, which is open from the start.
const ROOT: u32 = 3;
const RIGHT_READ: u64 = 1 << 1;
const RIGHT_WRITE: u64 = 1 << 6;
const OPEN_CREATE: u32 = 1;
const OPEN_DIRECTORY: u32 = 2;
const OPEN_EXCLUSIVE: u32 = 4;
const OPEN_TRUNCATE: u32 = 8;
const FLAG_APPEND: u32 = 1;
const FOLLOW_LINKS: u32 = 1;
const TYPE_DIRECTORY: u64 = 3;
const TYPE_FILE: u64 = 4;
const TYPE_LINK: u64 = 7;

/// An error number. The real file system has some that tasks never get.
struct Failure(u16);

impl From<Errno> for Failure {
    fn from(errno: Errno) -> Self {
        Self(errno.number())
    }
}

impl From<Fault> for Failure {
    fn from(_: Fault) -> Self {
        Errno::Fault.into()
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        const ACCES: u16 = 2;
        const IO: u16 = 29;
        match error.kind() {
            ErrorKind::NotFound => Errno::Noent.into(),
            ErrorKind::AlreadyExists => Errno::Exist.into(),
            ErrorKind::IsADirectory => Errno::Isdir.into(),
            ErrorKind::NotADirectory => Errno::Notdir.into(),
            ErrorKind::DirectoryNotEmpty => Errno::Notempty.into(),
            ErrorKind::InvalidInput => Errno::Inval.into(),
            ErrorKind::NotSeekable => Errno::Spipe.into(),
            ErrorKind::PermissionDenied => Self(ACCES),
            _ => Self(IO),
        }
    }
}

type Answer<T = ()> = Result<T, Failure>;

enum Target {
    Stdin,
    Stdout,
    Stderr,
    Directory,
    File(File),
}

struct Descriptor {
    target: Target,
    /// Empty for the standard streams.
    path: PathBuf,
    rights: u64,
    flags: u32,
}

/// The open descriptors.
pub(super) struct Files(BTreeMap<u32, Descriptor>);

/// The arguments of a call, and the memory that they point into.
struct Call<'a> {
    memory: &'a mut [u8],
    args: &'a [u64],
}

impl Files {
    pub(super) fn new() -> Self {
        let open = [
            (Target::Stdin, "", RIGHT_READ),
            (Target::Stdout, "", RIGHT_WRITE),
            (Target::Stderr, "", RIGHT_WRITE),
            (Target::Directory, "/", u64::MAX),
        ];
        let open = open.map(|(target, path, rights)| Descriptor {
            target,
            path: path.into(),
            rights,
            flags: 0,
        });
        Self((0..).zip(open).collect())
    }

    /// Answers a call and returns its error number.
    pub(super) fn call(&mut self, memory: &mut [u8], function: WasiFunction, args: &[u64]) -> u16 {
        let answer = self.answer(function, &mut Call { memory, args });
        answer.map_or_else(|failure| failure.0, |()| 0)
    }

    fn answer(&mut self, function: WasiFunction, call: &mut Call<'_>) -> Answer {
        use WasiFunction as F;
        let number = call.u32(0);
        match function {
            F::FdPrestatGet if number == ROOT => call.put(1, &[0, 0, 0, 0, 1, 0, 0, 0])?,
            F::FdPrestatDirName if number == ROOT => call.put(1, b"/")?,
            F::FdPrestatGet | F::FdPrestatDirName => return Err(Errno::Badf.into()),
            F::FdClose => drop(self.0.remove(&number).ok_or(Errno::Badf)?),
            F::FdRenumber => {
                let moved = self.0.remove(&number).ok_or(Errno::Badf)?;
                self.0.insert(call.u32(1), moved);
            }
            F::PathOpen => self.open(call)?,
            F::PathCreateDirectory => fs::create_dir(self.path(call, 0, 1)?)?,
            F::PathRemoveDirectory => fs::remove_dir(self.path(call, 0, 1)?)?,
            F::PathUnlinkFile => fs::remove_file(self.path(call, 0, 1)?)?,
            F::PathRename => fs::rename(self.path(call, 0, 1)?, self.path(call, 3, 4)?)?,
            F::PathLink => fs::hard_link(self.path(call, 0, 2)?, self.path(call, 4, 5)?)?,
            F::PathReadlink => {
                let target = fs::read_link(self.path(call, 0, 1)?)?;
                call.put_what_fits(3, target.as_os_str().as_encoded_bytes(), 5)?;
            }
            F::PathFilestatGet => {
                let path = self.path(call, 0, 2)?;
                let metadata = match call.u32(1) & FOLLOW_LINKS {
                    0 => path.symlink_metadata()?,
                    _ => path.metadata()?,
                };
                call.put_words(4, &filestat(&path, &metadata))?;
            }
            F::PathSymlink | F::PathFilestatSetTimes => return Err(Errno::Nosys.into()),
            _ => {
                let descriptor = self.0.get_mut(&number).ok_or(Errno::Badf)?;
                descriptor.answer(function, call)?;
            }
        }
        Ok(())
    }

    /// The path of a call, from the positions of its directory and name among the arguments.
    fn path(&self, call: &Call<'_>, directory: usize, name: usize) -> Answer<PathBuf> {
        let directory = self.0.get(&call.u32(directory)).ok_or(Errno::Badf)?;
        let name = call.bytes(call.u32(name), call.u32(name + 1))?;
        let name = String::from_utf8(name).map_err(|_| Errno::Ilseq)?;
        Ok(directory.path.join(name))
    }

    fn open(&mut self, call: &mut Call<'_>) -> Answer {
        let (path, rights) = (self.path(call, 0, 2)?, call.u64(5));
        let has = |flags: u32| call.u32(4) & flags == flags;
        let writes = rights & RIGHT_WRITE != 0 || has(OPEN_CREATE);
        let target = if has(OPEN_DIRECTORY) || !writes && path.is_dir() {
            fs::read_dir(&path)?;
            Target::Directory
        } else {
            let mut options = File::options();
            options
                .read(rights & RIGHT_READ != 0 || !writes)
                .write(writes)
                .create(has(OPEN_CREATE))
                .create_new(has(OPEN_CREATE | OPEN_EXCLUSIVE))
                .truncate(has(OPEN_TRUNCATE));
            Target::File(options.open(&path)?)
        };
        let free = (0..u32::MAX).find(|number| !self.0.contains_key(number));
        let number = free.ok_or(Errno::Mfile)?;
        let descriptor = Descriptor {
            target,
            path,
            rights,
            flags: call.u32(7),
        };
        self.0.insert(number, descriptor);
        call.put(8, &number.to_le_bytes())
    }
}

impl Descriptor {
    fn answer(&mut self, function: WasiFunction, call: &mut Call<'_>) -> Answer {
        use WasiFunction as F;
        match function {
            F::FdRead => self.read(call, 3)?,
            F::FdWrite => self.write(call, 3)?,
            F::FdPread | F::FdPwrite => {
                let before = self.file()?.stream_position()?;
                self.file()?.seek(SeekFrom::Start(call.u64(3)))?;
                let moved = match function {
                    F::FdPread => self.read(call, 4),
                    _ => self.write(call, 4),
                };
                self.file()?.seek(SeekFrom::Start(before))?;
                moved?;
            }
            F::FdSeek => {
                let to = match call.u32(2) {
                    0 => SeekFrom::Start(call.u64(1)),
                    1 => SeekFrom::Current(call.u64(1).cast_signed()),
                    _ => SeekFrom::End(call.u64(1).cast_signed()),
                };
                call.put_words(3, &[self.file()?.seek(to)?])?;
            }
            F::FdTell => call.put_words(1, &[self.file()?.stream_position()?])?,
            F::FdFdstatGet => {
                let [_, _, kind, ..] = self.filestat()?;
                let first = kind | u64::from(self.flags) << 16;
                call.put_words(1, &[first, self.rights, u64::MAX])?;
            }
            F::FdFdstatSetFlags => self.flags = call.u32(1),
            F::FdFilestatGet => call.put_words(1, &self.filestat()?)?,
            F::FdFilestatSetSize => self.file()?.set_len(call.u64(1))?,
            F::FdReaddir => call.put_what_fits(1, &listing(&self.path, call.u64(3))?, 4)?,
            F::FdSync | F::FdDatasync => self.file()?.sync_all()?,
            F::FdAdvise => {}
            _ => return Err(Errno::Nosys.into()),
        }
        Ok(())
    }

    fn file(&self) -> Answer<&File> {
        match &self.target {
            Target::File(file) => Ok(file),
            _ => Err(Errno::Spipe.into()),
        }
    }

    fn filestat(&self) -> Answer<[u64; 8]> {
        Ok(match &self.target {
            Target::File(file) => filestat(&self.path, &file.metadata()?),
            Target::Directory => filestat(&self.path, &self.path.metadata()?),
            _ => [0; 8],
        })
    }

    /// `count` is the position of the pointer to the number of bytes read.
    fn read(&mut self, call: &mut Call<'_>, count: usize) -> Answer {
        let mut total = 0_u32;
        for (at, length) in call.buffers()? {
            let mut bytes = call.bytes(at, length)?;
            let read = match &mut self.target {
                Target::Stdin => io::stdin().read(&mut bytes)?,
                Target::File(file) => file.read(&mut bytes)?,
                Target::Directory => return Err(Errno::Isdir.into()),
                _ => return Err(Errno::Badf.into()),
            };
            bytes.truncate(read);
            GuestMemory::write(call.memory, at, &bytes)?;
            total = total.saturating_add(length_of(&bytes));
            // Another read from a pipe could wait, although there is something to return.
            if length_of(&bytes) < length || read > 0 && matches!(self.target, Target::Stdin) {
                break;
            }
        }
        call.put(count, &total.to_le_bytes())
    }

    /// `count` is the position of the pointer to the number of bytes written.
    fn write(&mut self, call: &mut Call<'_>, count: usize) -> Answer {
        let mut bytes = Vec::new();
        for (at, length) in call.buffers()? {
            bytes.extend(call.bytes(at, length)?);
        }
        match &mut self.target {
            Target::Stdout => {
                io::stdout().write_all(&bytes)?;
                io::stdout().flush()?;
            }
            Target::Stderr => io::stderr().write_all(&bytes)?,
            Target::File(file) => {
                if self.flags & FLAG_APPEND != 0 && file.metadata()?.is_file() {
                    file.seek(SeekFrom::End(0))?;
                }
                file.write_all(&bytes)?;
            }
            _ => return Err(Errno::Badf.into()),
        }
        call.put(count, &length_of(&bytes).to_le_bytes())
    }
}

impl Call<'_> {
    fn u64(&self, index: usize) -> u64 {
        self.args.get(index).copied().unwrap_or_default()
    }

    fn u32(&self, index: usize) -> u32 {
        u32::try_from(self.u64(index)).unwrap_or(u32::MAX)
    }

    fn bytes(&self, at: u32, length: u32) -> Answer<Vec<u8>> {
        let rest = self.memory.get(at as usize..).ok_or(Fault)?;
        Ok(rest.get(..length as usize).ok_or(Fault)?.to_vec())
    }

    /// Address and length of each buffer of a read or write.
    fn buffers(&self) -> Answer<Vec<(u32, u32)>> {
        let list = self.bytes(self.u32(1), self.u32(2).saturating_mul(8))?;
        let (words, _) = list.as_chunks();
        let (pairs, _) = words.as_chunks();
        let pair =
            |[at, length]: &[[u8; 4]; 2]| (u32::from_le_bytes(*at), u32::from_le_bytes(*length));
        Ok(pairs.iter().map(pair).collect())
    }

    /// Writes to the address in argument `index`.
    fn put(&mut self, index: usize, bytes: &[u8]) -> Answer {
        let at = self.u32(index);
        Ok(GuestMemory::write(self.memory, at, bytes)?)
    }

    fn put_words(&mut self, index: usize, words: &[u64]) -> Answer {
        let bytes: Vec<u8> = words.iter().flat_map(|word| word.to_le_bytes()).collect();
        self.put(index, &bytes)
    }

    /// Fills the buffer whose address and length begin at argument `index`, and writes the number
    /// of bytes to the address in argument `count`.
    fn put_what_fits(&mut self, index: usize, bytes: &[u8], count: usize) -> Answer {
        let bytes = bytes.get(..self.u32(index + 1) as usize).unwrap_or(bytes);
        self.put(index, bytes)?;
        self.put(count, &length_of(bytes).to_le_bytes())
    }
}

fn length_of(bytes: &[u8]) -> u32 {
    u32::try_from(bytes.len()).unwrap_or(u32::MAX)
}

/// Device, inode, type, number of links, size and three times.
fn filestat(path: &Path, metadata: &Metadata) -> [u64; 8] {
    let modified = metadata.modified().unwrap_or(UNIX_EPOCH);
    let since = modified.duration_since(UNIX_EPOCH).unwrap_or_default();
    let time_ns = u64::try_from(since.as_nanos()).unwrap_or(u64::MAX);
    let (kind, size) = (type_of(metadata.file_type()), metadata.len());
    [0, inode(path), kind, 1, size, time_ns, time_ns, time_ns]
}

/// A number by which programs can tell files apart. std has real inodes only on Unix.
fn inode(path: &Path) -> u64 {
    let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    BuildHasherDefault::<DefaultHasher>::default().hash_one(path)
}

fn type_of(kind: FileType) -> u64 {
    match kind {
        _ if kind.is_dir() => TYPE_DIRECTORY,
        _ if kind.is_file() => TYPE_FILE,
        _ if kind.is_symlink() => TYPE_LINK,
        _ => 0,
    }
}

/// The entries of a directory after the first `cookie`, sorted by name.
fn listing(directory: &Path, cookie: u64) -> io::Result<Vec<u8>> {
    let mut entries = BTreeMap::from([".", ".."].map(|name| (name.into(), TYPE_DIRECTORY)));
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        entries.insert(entry.file_name(), type_of(entry.file_type()?));
    }
    let mut bytes = Vec::new();
    for (next, (name, kind)) in (1..).zip(entries).filter(|(next, _)| *next > cookie) {
        let length_and_type = name.len() as u64 | kind << 32;
        let words = [next, inode(&directory.join(&name)), length_and_type];
        bytes.extend(words.into_iter().flat_map(u64::to_le_bytes));
        bytes.extend(name.as_encoded_bytes());
    }
    Ok(bytes)
}
