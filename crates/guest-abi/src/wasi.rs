//! WASI preview 1 for guests, as a state machine without I/O (GUEST.md section 2). The runner
//! passes in each call with the guest's memory and gets the answer. Native and browser runners
//! share this code, so the same calls get the same bytes everywhere.

mod clock;
mod common_file;
mod descriptors;
mod errno;
mod file_io;
mod filestat;
mod fuel;
mod function;
mod iovec;
mod listing;
mod loading;
mod memory;
mod paths;
mod poll;
mod process;
mod random;
mod rights;
mod stdio;
mod task;
mod tree;

#[cfg(test)]
mod file_tests;
#[cfg(test)]
mod fixture;
#[cfg(test)]
mod hostile_tests;

pub use errno::Errno;
pub use fuel::Fuel;
pub use function::{ValueType, WasiFunction};
pub use loading::{LOAD_CODE_ARG, Load, Meter, SideCache, allows_loading};
pub use memory::{Fault, GuestMemory};
pub use random::REDUCE_RANDOM_TASK;
pub use stdio::{STDERR_TAIL_BYTES, Stdin};

use crate::files::{
    JobFiles, LostFiles, MAX_FILES_BYTES, OUTPUT_FOLDER, TEMPORARY_FOLDER, TaskLabel,
};
use clock::VirtualClock;
use descriptors::{Descriptor, Descriptors, Target};
use loading::Loader;
use random::RandomStream;
use std::sync::Arc;
use stdio::{StderrTail, Stdout};
use tree::Tree;

/// Descriptor of the preopened directory.
const PREOPEN_FD: u32 = 3;

/// Inputs and limits of one run.
#[derive(Debug, Clone)]
pub struct WasiConfig {
    /// `argv[0]` comes first. No argument may contain NUL.
    pub argv: Vec<Vec<u8>>,
    /// What descriptor 0 reads.
    pub stdin: Stdin,
    /// Content of `/common`, if the job has a common file. A job with files has it among them.
    pub common: Option<Arc<[u8]>>,
    /// The read-only files of a job with files. Only such a job has a file system.
    pub files: Option<JobFiles>,
    /// The job's memory limit, pages of 64 KiB. Written files may take as much, up to 1 GiB.
    pub memory_pages: u32,
    /// Seed of `random_get`: the job's.
    pub seed: [u8; 32],
    /// Task number for `random_get`: the parent's for a subset job, [`REDUCE_RANDOM_TASK`] for
    /// reduce.
    pub random_task: u32,
    /// Maximum size of standard output, bytes. Writing more ends the run with status 4.
    pub output_limit: u64,
    /// [`crate::rewrite::RunnableModule::side_table`] of the program.
    pub side_table: Option<u64>,
}

/// What the runner must do after a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use]
pub enum WasiResult {
    /// Return this number to the guest and go on.
    Errno(Errno),
    /// End the run with this exit code.
    Exit(u32),
    /// End the run with status 3: the guest has too little fuel to move the bytes. Nothing was
    /// moved.
    OutOfFuel,
    /// End the run with status 4: the guest wrote more output than it may.
    OutputTooLarge,
    /// End the run with status 5: the guest's files would take more memory than they may.
    OutOfMemory,
    /// End the run without an outcome: the host cannot read the job's files.
    Unreadable,
    /// The guest has paid for a side module. Call [`Wasi::load`] for the answer.
    Load,
}

impl<E: Into<Errno>> From<E> for WasiResult {
    fn from(error: E) -> Self {
        Self::Errno(error.into())
    }
}

/// Output of a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Written {
    /// For a map of a job with files, the encoded [`crate::files::TaskOutput`].
    pub stdout: Vec<u8>,
    /// Whether the output passes the limit with its files. `stdout` is then empty.
    pub too_large: bool,
    /// The last [`STDERR_TAIL_BYTES`] of standard error.
    pub stderr_tail: Vec<u8>,
    /// Written files that end with the run, except those below `tmp/`, which are meant to.
    pub lost_files: LostFiles,
}

/// State of one run.
#[derive(Debug)]
pub struct Wasi {
    /// `None` if they are too long with the values of their braces.
    argv: Option<Vec<Vec<u8>>>,
    stdin: Stdin,
    stdout: Stdout,
    stderr: StderrTail,
    descriptors: Descriptors,
    tree: Tree,
    /// Only a map task of a job with files has one.
    label: Option<TaskLabel>,
    clock: VirtualClock,
    random: RandomStream,
    /// Only a program that can load side modules has one.
    loader: Option<Loader>,
}

impl Wasi {
    pub fn new(config: WasiConfig) -> Self {
        let labelled = config
            .files
            .as_ref()
            .map(|files| files.list.labelled_inputs());
        let (tree, root_rights) = if let Some(files) = config.files {
            let room = (u64::from(config.memory_pages) << 16).min(MAX_FILES_BYTES);
            let mut tree = Tree::of_files(files, room);
            tree.provide_directory(OUTPUT_FOLDER);
            tree.provide_directory(TEMPORARY_FOLDER);
            (tree, Some((rights::DIRECTORY, rights::ALL)))
        } else {
            let rights = config
                .common
                .is_some()
                .then_some((rights::COMMON_DIRECTORY, rights::COMMON));
            (Tree::of_common(config.common), rights)
        };
        let loader = config
            .side_table
            .map(|table_elements| Loader::new(table_elements, &config.argv));
        let mut wasi = Self {
            argv: Some(config.argv),
            stdin: config.stdin,
            stdout: Stdout::new(config.output_limit),
            stderr: StderrTail::default(),
            descriptors: Descriptors::new(),
            tree,
            label: None,
            clock: VirtualClock::default(),
            random: RandomStream::new(config.seed, config.random_task),
            loader,
        };
        if let Some((rights, inheriting)) = root_rights {
            wasi.open(
                PREOPEN_FD,
                Descriptor::new(Target::Preopen, rights, inheriting),
            );
        }
        if let Some(labelled) = labelled
            && config.random_task != REDUCE_RANDOM_TASK
        {
            wasi.begin_task(labelled);
        }
        wasi
    }

    /// Answers one call. `args` are its arguments in order; of an `i32` only the low 32 bits count.
    ///
    /// Descriptors are checked first, then pointers, then values. A refused call changes nothing.
    /// `fuel` pays for the bytes that a call moves, before they are moved. The rewritten program
    /// itself charges the fixed price of a call.
    pub fn call(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        function: WasiFunction,
        args: &[u64],
    ) -> WasiResult {
        let done = self.answer(memory, fuel, function, Args(args));
        done.err().unwrap_or(WasiResult::Errno(Errno::Success))
    }

    /// Ends the run and returns its output.
    pub fn finish(self) -> Written {
        let limit = self.stdout.limit;
        let stdout = self.stdout.into_bytes();
        let lost_files = self.tree.written_outside(match self.label {
            Some(_) => &[OUTPUT_FOLDER, TEMPORARY_FOLDER],
            // The output of the reduce stage has no files.
            None => &[TEMPORARY_FOLDER],
        });
        let output = match self.label {
            Some(label) => task::output(self.tree, label, &stdout, limit),
            None => Some(stdout),
        };
        Written {
            too_large: output.is_none(),
            stdout: output.unwrap_or_default(),
            stderr_tail: self.stderr.into_bytes(),
            lost_files,
        }
    }

    fn answer(
        &mut self,
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        function: WasiFunction,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        use WasiFunction as F;
        if let (F::SockSend, Some(loader)) = (function, &mut self.loader) {
            loader.read(memory, fuel, args)?;
            return Err(WasiResult::Load);
        }

        let has_files = self.tree.has_files();
        match function {
            _ if !has_files && !function.is_supported() => return Err(Errno::Nosys.into()),
            F::PathOpen if !has_files => self.open_common(memory, args)?,
            F::PathFilestatGet if !has_files => self.describe_common(memory, args)?,
            F::FdFdstatSetFlags if has_files => self.fd_fdstat_set_flags(args)?,
            F::FdFdstatSetFlags | F::FdSync | F::FdDatasync | F::FdAdvise | F::SchedYield => {}
            F::ArgsGet => self.args_get(memory, fuel, args)?,
            F::ArgsSizesGet => self.args_sizes_get(memory, args)?,
            F::ClockResGet => clock::clock_res_get(memory, args)?,
            F::ClockTimeGet => self.clock.clock_time_get(memory, args)?,
            F::EnvironGet => process::environ_get(memory, args)?,
            F::EnvironSizesGet => process::environ_sizes_get(memory, args)?,
            F::FdAllocate => self.fd_allocate(fuel, args)?,
            F::FdClose => self.fd_close(args.u32(0))?,
            F::FdFdstatGet => self.fd_fdstat_get(memory, args)?,
            F::FdFdstatSetRights => self.fd_fdstat_set_rights(args)?,
            F::FdFilestatGet => self.fd_filestat_get(memory, args)?,
            F::FdFilestatSetSize => self.fd_filestat_set_size(fuel, args)?,
            F::FdFilestatSetTimes => self.fd_filestat_set_times(args)?,
            F::FdPread => self.fd_pread(memory, fuel, args)?,
            F::FdPrestatDirName => self.fd_prestat_dir_name(memory, args)?,
            F::FdPrestatGet => self.fd_prestat_get(memory, args)?,
            F::FdPwrite => self.fd_pwrite(memory, fuel, args)?,
            F::FdRead => self.fd_read(memory, fuel, args)?,
            F::FdReaddir => self.fd_readdir(memory, fuel, args)?,
            F::FdRenumber => self.fd_renumber(args)?,
            F::FdSeek => self.fd_seek(memory, args)?,
            F::FdTell => self.fd_tell(memory, args)?,
            F::FdWrite => self.fd_write(memory, fuel, args)?,
            F::PathCreateDirectory => self.path_create_directory(memory, fuel, args)?,
            F::PathFilestatGet => self.path_filestat_get(memory, fuel, args)?,
            F::PathFilestatSetTimes => self.path_filestat_set_times(memory, fuel, args)?,
            F::PathLink => self.path_link(memory, fuel, args)?,
            F::PathOpen => self.path_open(memory, fuel, args)?,
            F::PathReadlink => self.path_readlink(memory, fuel, args)?,
            F::PathRemoveDirectory => self.path_remove(memory, fuel, args, true)?,
            F::PathRename => self.path_rename(memory, fuel, args)?,
            F::PathSymlink => self.path_symlink(memory, fuel, args)?,
            F::PathUnlinkFile => self.path_remove(memory, fuel, args, false)?,
            F::PollOneoff => self.poll_oneoff(memory, fuel, args)?,
            F::ProcExit => return Err(WasiResult::Exit(args.u32(0))),
            F::RandomGet => self.random.random_get(memory, fuel, args)?,
            F::ProcRaise | F::SockAccept | F::SockRecv | F::SockSend | F::SockShutdown => {
                return Err(Errno::Nosys.into());
            }
        }
        Ok(())
    }
}

#[derive(Debug, Clone, Copy)]
struct Args<'a>(&'a [u64]);

impl Args<'_> {
    /// Argument `index` as the bits of an `i64`; 0 if it is missing.
    fn u64(self, index: usize) -> u64 {
        self.0.get(index).copied().unwrap_or(0)
    }

    /// Argument `index` as the bits of an `i32`.
    fn u32(self, index: usize) -> u32 {
        low_half(self.u64(index))
    }

    /// A pointer at `index`, and the length after it.
    fn pair(self, index: usize) -> (u32, u32) {
        (self.u32(index), self.u32(index + 1))
    }
}

const fn low_half(value: u64) -> u32 {
    let [a, b, c, d, ..] = value.to_le_bytes();
    u32::from_le_bytes([a, b, c, d])
}
