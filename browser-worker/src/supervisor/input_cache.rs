//! Input cache: fetches, compiles and caches what a run needs.

use crate::cache::Cache;
use crate::fetch::{self, FetchError};
use crate::program::{Program, ProgramError};
use crate::supervisor::{Fact, Supervisor};
use js_sys::Uint8Array;
use shared::ids::Digest;
use shared::volunteer::protocol::{AssignedInput, Assignment, NodeLimits, UnableReason};
use std::rc::Rc;
use std::sync::Arc;

/// Cache size for compiled modules, as bytes of their wasm.
const PROGRAM_BYTES: u64 = 64 << 20;
/// Cache size for common files, bytes.
const COMMON_BYTES: u64 = 64 << 20;
/// Largest module or input, even if the coordinator allows more, bytes.
const MAX_FETCH_BYTES: u64 = 256 << 20;

/// Everything that a run needs.
#[derive(Debug)]
pub(super) struct Prepared {
    pub(super) assignment: Arc<Assignment>,
    pub(super) program: Program,
    pub(super) input: Uint8Array,
    pub(super) common: Option<Uint8Array>,
}

/// Token and limits that the coordinator gave the node when it joined.
#[derive(Debug, Clone)]
pub(super) struct BlobAccess {
    pub(super) blob_token: String,
    pub(super) limits: NodeLimits,
}

/// Fetches, checks, compiles and caches modules and common files. The browser's HTTP cache keeps
/// modules too, because their addresses are immutable.
#[derive(Debug)]
pub(super) struct InputCache {
    programs: Cache<Program>,
    commons: Cache<Uint8Array>,
}

impl InputCache {
    pub(super) fn new() -> Rc<Self> {
        Rc::new(Self {
            programs: Cache::new(PROGRAM_BYTES),
            commons: Cache::new(COMMON_BYTES),
        })
    }

    /// Fetches everything that an assignment needs, and reports the downloaded bytes to
    /// `supervisor`.
    pub(super) async fn prepare(
        &self,
        supervisor: &Supervisor,
        assignment: Arc<Assignment>,
        access: &BlobAccess,
    ) -> Result<Prepared, UnableReason> {
        let program = self
            .program(supervisor, assignment.module_sha256, access)
            .await?;
        let common = match assignment.common_sha256 {
            common if common.is_none() => None,
            common => {
                let make = || async {
                    let bytes = blob(supervisor, common, access).await?;
                    Ok((Uint8Array::from(bytes.as_slice()), bytes.len() as u64))
                };
                Some(self.commons.get(common, make).await?)
            }
        };
        let input = match &assignment.input {
            AssignedInput::Inline(bytes) => Uint8Array::from(bytes.as_slice()),
            AssignedInput::Fetch { sha256, len } => {
                let bytes = blob(supervisor, *sha256, access).await?;
                if bytes.len() as u64 != *len {
                    return Err(UnableReason::Fetch);
                }
                Uint8Array::from(bytes.as_slice())
            }
        };
        Ok(Prepared {
            assignment,
            program,
            input,
            common,
        })
    }

    async fn program(
        &self,
        supervisor: &Supervisor,
        sha256: Digest,
        access: &BlobAccess,
    ) -> Result<Program, UnableReason> {
        let make = || async {
            let limit = access.limits.module_bytes.min(MAX_FETCH_BYTES);
            let url = format!("{}/programs/{sha256}.wasm", shared::api::ROOT);
            let bytes = fetched(supervisor, fetch::checked(&url, None, sha256, limit).await)?;
            let program = Program::compile(&bytes).await;
            let program = program.map_err(|error| match error {
                ProgramError::NotLoaded => UnableReason::Fetch,
                ProgramError::Refused(_) | ProgramError::Engine(_) | ProgramError::Checker => {
                    UnableReason::Engine
                }
            })?;
            Ok((program, bytes.len() as u64))
        };
        self.programs.get(sha256, make).await
    }
}

async fn blob(
    supervisor: &Supervisor,
    sha256: Digest,
    access: &BlobAccess,
) -> Result<Vec<u8>, UnableReason> {
    let limit = access.limits.input_bytes.min(MAX_FETCH_BYTES);
    let url = format!("{}/blobs/{sha256}", shared::api::ROOT);
    let token = Some(access.blob_token.as_str());
    fetched(supervisor, fetch::checked(&url, token, sha256, limit).await)
}

fn fetched(
    supervisor: &Supervisor,
    result: Result<Vec<u8>, FetchError>,
) -> Result<Vec<u8>, UnableReason> {
    match result {
        Ok(bytes) => {
            supervisor.give(Fact::Fetched(bytes.len() as u64));
            Ok(bytes)
        }
        Err(_) => Err(UnableReason::Fetch),
    }
}
