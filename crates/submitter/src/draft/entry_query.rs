//! Asks a program which function of a script it will call (GUEST.md section 1, "Entry points").

use shared::guest::argv::PROGRAM;
use shared::guest::wasi::LOAD_CODE_ARG;
use shared::job::Limits;
use shared::vote::outcome::{Outcome, Status};
use submitter_core::function::EntryPoint;

/// A run that loads the script. Like a reduce stage, it has the job's seed, common file and files.
/// Its input is empty.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EntryQuery {
    pub argv: Vec<Vec<u8>>,
    pub limits: Limits,
}

/// How the run of an [`EntryQuery`] has ended.
#[derive(Debug, Clone)]
pub struct QueryEnd {
    pub outcome: Outcome,
    pub stdout: Vec<u8>,
    /// End of its stderr. Untrusted text: escape it before printing.
    pub stderr: String,
}

impl EntryQuery {
    /// Only the first of the job's args matters, which may be the script.
    pub fn new(job_args: &[Vec<u8>], limits: Limits) -> Self {
        let mut argv = vec![PROGRAM.to_vec(), b"entry".to_vec()];
        argv.extend(job_args.first().cloned());
        Self { argv, limits }
    }

    /// Lets the top level of the script use `WebAssembly`.
    pub fn allow_loading(&mut self) {
        self.argv.push(LOAD_CODE_ARG.into());
    }
}

impl QueryEnd {
    /// `None` if the script has failed to load, or if the program refuses its functions. Every task
    /// would fail in the same way.
    pub fn entry_point(&self) -> Option<EntryPoint> {
        self.answer()?.split(' ').next()?.parse().ok()
    }

    /// Whether the script or a module among the job's files may use `WebAssembly`.
    pub fn needs_webassembly(&self) -> bool {
        self.answer()
            .is_some_and(|answer| answer.ends_with(" WebAssembly"))
    }

    fn answer(&self) -> Option<String> {
        if self.outcome.status != Status::Ok {
            return None;
        }
        // The script itself may have written to stdout.
        let stdout = String::from_utf8_lossy(&self.stdout);
        stdout.lines().next_back().map(str::to_owned)
    }
}
