//! WASI preview 1 for guests, as a state machine without I/O (GUEST.md section 2). The runner
//! passes in each call with the guest's memory and gets the answer. Native and browser runners
//! share this code, so the same calls get the same bytes everywhere.

mod clock;
mod descriptors;
mod errno;
mod fuel;
mod function;
mod iovec;
mod memory;
mod poll;
mod process;
mod random;
mod stdio;

#[cfg(test)]
mod fixture;
#[cfg(test)]
mod hostile_tests;

pub use errno::Errno;
pub use fuel::Fuel;
pub use function::{ValueType, WasiFunction};
pub use memory::{Fault, GuestMemory};
pub use random::REDUCE_RANDOM_TASK;
pub use stdio::{STDERR_TAIL_BYTES, Stdin};

use crate::files::JobFiles;
use clock::VirtualClock;
use descriptors::Descriptors;
use random::RandomStream;
use std::sync::Arc;
use stdio::{StderrTail, Stdout};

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
    /// The job's memory limit, pages of 64 KiB. Written files may take as much.
    pub memory_pages: u32,
    /// Seed of `random_get`: the job's.
    pub seed: [u8; 32],
    /// Task number for `random_get`: the parent's for a subset job, [`REDUCE_RANDOM_TASK`] for
    /// reduce.
    pub random_task: u32,
    /// Maximum size of standard output, bytes. Writing more ends the run with status 4.
    pub output_limit: u64,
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
}

/// State of one run.
#[derive(Debug)]
pub struct Wasi {
    argv: Vec<Vec<u8>>,
    stdin: Stdin,
    stdout: Stdout,
    stderr: StderrTail,
    descriptors: Descriptors,
    clock: VirtualClock,
    random: RandomStream,
}

impl Wasi {
    pub fn new(config: WasiConfig) -> Self {
        Self {
            argv: config.argv,
            stdin: config.stdin,
            stdout: Stdout::new(config.output_limit),
            stderr: StderrTail::default(),
            descriptors: Descriptors::new(config.common),
            clock: VirtualClock::default(),
            random: RandomStream::new(config.seed, config.random_task),
        }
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
        Written {
            stdout: self.stdout.into_bytes(),
            too_large: false,
            stderr_tail: self.stderr.into_bytes(),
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
        // These move as many bytes as the guest likes, so they charge fuel.
        match function {
            F::ProcExit => return Err(WasiResult::Exit(args.u32(0))),
            F::ArgsGet => return self.args_get(memory, fuel, args),
            F::FdRead => return self.fd_read(memory, fuel, args),
            F::FdWrite => return self.fd_write(memory, fuel, args),
            F::FdPread => return self.descriptors.fd_pread(memory, fuel, args),
            F::PollOneoff => return self.poll_oneoff(memory, fuel, args),
            F::RandomGet => return self.random.random_get(memory, fuel, args),
            _ => {}
        }
        match function {
            F::ArgsSizesGet => self.args_sizes_get(memory, args),
            F::EnvironGet => process::environ_get(memory, args),
            F::EnvironSizesGet => process::environ_sizes_get(memory, args),
            F::ClockResGet => clock::clock_res_get(memory, args),
            F::ClockTimeGet => self.clock.clock_time_get(memory, args),
            F::FdSeek => self.descriptors.fd_seek(memory, args),
            F::FdTell => self.descriptors.fd_tell(memory, args),
            F::FdClose => self.descriptors.fd_close(args),
            F::FdFdstatGet => self.descriptors.fd_fdstat_get(memory, args),
            F::FdFilestatGet => self.descriptors.fd_filestat_get(memory, args),
            F::FdPrestatGet => self.descriptors.fd_prestat_get(memory, args),
            F::FdPrestatDirName => self.descriptors.fd_prestat_dir_name(memory, args),
            F::PathOpen => self.descriptors.path_open(memory, args),
            F::PathFilestatGet => self.descriptors.path_filestat_get(memory, args),
            F::FdFdstatSetFlags | F::FdSync | F::FdDatasync | F::FdAdvise | F::SchedYield => Ok(()),
            _ => Err(Errno::Nosys),
        }
        .map_err(WasiResult::from)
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
}

const fn low_half(value: u64) -> u32 {
    let [a, b, c, d, ..] = value.to_le_bytes();
    u32::from_le_bytes([a, b, c, d])
}
