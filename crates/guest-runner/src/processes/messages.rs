//! Messages between a guest process and the one that started it: the length in 4 bytes, then
//! postcard. Modules, inputs and outputs follow as plain bytes, which is much faster.

use crate::Trace;
use crate::confinement::Sandbox;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use shared::guest::files::LostFiles;
use shared::guest::rewrite::RunnableModule;
use shared::ids::JobSeed;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use std::io::{self, Read, Write};
use std::time::Duration;

/// Longest message, bytes. Most of it can only be arguments of the guest.
const MAX_MESSAGE_BYTES: u32 = 16 << 20;

/// The first message to a guest process, which needs it before its confinement is complete.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) enum Purpose {
    Run,
    /// Only a process that runs no guest gets further threads.
    Compile {
        threads: usize,
    },
}

/// To the guest process.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Request {
    /// Compile the module that follows, for other processes. Answered with Compiled or Refused.
    Compile { module_bytes: u64 },
    /// Load a program. Answered with Loaded or Refused.
    Load(LoadRequest),
    /// Run the program. Answered with Finished or Unable.
    Run(RunRequest),
    /// Stop the run. It is answered as always.
    Stop,
    /// The answer to [`Report::Read`]: so many bytes follow. `None` if they cannot be read.
    Data(Option<u32>),
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct LoadRequest {
    pub(super) form: Form,
    /// Length of what follows.
    pub(super) bytes: u64,
    pub(super) runnable: RunnableModule,
    pub(super) is_memory_limited: bool,
}

/// How a process gets its program.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) enum Form {
    /// The module follows.
    Module,
    /// Machine code follows.
    Code,
    /// The process has a read-only file with machine code (see `channel`).
    CodeFile,
}

/// A [`crate::RunSpec`]. The common file and the file list follow, if they are new, and then the input.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct RunRequest {
    pub(super) argv: Vec<Vec<u8>>,
    pub(super) common: Kept,
    pub(super) file_list: Kept,
    pub(super) stdin_bytes: u64,
    pub(super) seed: JobSeed,
    pub(super) random_task: u32,
    pub(super) fuel: u64,
    pub(super) memory_pages: u32,
    pub(super) output_limit: u64,
    pub(super) wall: Option<Duration>,
}

/// A value that a process keeps from one run to the next.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Kept {
    None,
    /// That of the run before.
    Same,
    /// Another one, with so many bytes.
    New(u64),
}

/// From the guest process.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Report {
    /// The process is confined. This is its first message.
    Ready(Sandbox),
    /// Machine code follows.
    Compiled {
        code_bytes: u64,
    },
    Loaded,
    /// The run has been interpreted for this much more computing time.
    Spent(Duration),
    /// The run needs a part of a chunk of its files. Answered with [`Request::Data`].
    Read {
        chunk: usize,
        offset: u32,
        len: u32,
    },
    /// The process has compiled so many side modules that it should end after this run.
    Full,
    /// The engine cannot run the program, for this reason.
    Refused(String),
    /// The run has this outcome. Its output follows.
    Finished {
        outcome: Outcome,
        stderr_tail: Vec<u8>,
        lost_files: LostFiles,
        trace: Option<Trace>,
        output_bytes: u64,
    },
    /// The run has no outcome.
    Unable(UnableReason),
}

pub(super) fn send(to: &mut impl Write, message: &impl Serialize) -> io::Result<()> {
    let bytes: Vec<u8> = postcard::to_vec(message).map_err(io::Error::other)?;
    let len = u32::try_from(bytes.len()).map_err(io::Error::other)?;
    to.write_all(&[&len.to_le_bytes(), bytes.as_slice()].concat())
}

pub(super) fn receive<T: DeserializeOwned>(from: &mut impl Read) -> io::Result<T> {
    let mut len = [0; 4];
    from.read_exact(&mut len)?;
    let len = u32::from_le_bytes(len);
    if len > MAX_MESSAGE_BYTES {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let bytes = read_bytes(from, len.into())?;
    postcard::from_bytes(&bytes).map_err(io::Error::other)
}

/// Reads what follows a message. Takes memory only for bytes that come.
pub(super) fn read_bytes(from: &mut impl Read, len: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.by_ref().take(len).read_to_end(&mut bytes)?;
    if bytes.len() as u64 == len {
        Ok(bytes)
    } else {
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}
