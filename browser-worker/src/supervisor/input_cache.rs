//! Input cache: fetches, compiles and caches what a run needs.

use super::file_cache::FileCache;
use super::file_index::FileLease;
use super::offer::{Offer, coarse};
use crate::cache::Cache;
use crate::fetch::{self, FetchError};
use crate::module_cache;
use crate::program::{Program, ProgramError};
use crate::supervisor::{Message, Supervisor};
use futures_util::future::join;
use js_sys::Uint8Array;
use shared::api::programs::Preload;
use shared::api::routes;
use shared::ids::Digest;
use shared::volunteer::preload::{MAX_PRELOADS_BYTES, PreloadEnd, PreloadStep};
use shared::volunteer::progress::ProgressTracker;
use shared::volunteer::protocol::{AssignedInput, Assignment, Capacity, NodeLimits, UnableReason};
use std::cell::{Cell, OnceCell};
use std::rc::{Rc, Weak};
use std::sync::Arc;

/// Cache size for common files, bytes.
const COMMON_BYTES: u64 = 64 << 20;
/// Largest input, even if the coordinator allows more, bytes.
const MAX_FETCH_BYTES: u64 = 256 << 20;

/// Everything that a run needs.
#[derive(Debug)]
pub(super) struct Prepared {
    pub(super) assignment: Arc<Assignment>,
    pub(super) program: Program,
    pub(super) input: Uint8Array,
    pub(super) common: Option<Uint8Array>,
    pub(super) files: Option<FileLease>,
}

/// Token and limits that the coordinator gave the node when it joined.
#[derive(Debug, Clone)]
pub(super) struct BlobAccess {
    pub(super) blob_token: String,
    pub(super) limits: NodeLimits,
}

/// Fetches, checks, compiles and caches modules and files.
#[derive(Debug)]
pub(super) struct InputCache {
    pub(super) offer: Offer,
    programs: Cache<Program>,
    /// The modules that earlier sessions have left on disk.
    stored_modules: OnceCell<Vec<Digest>>,
    /// Size of the largest module that was fetched, bytes.
    largest_module: Cell<u64>,
    commons: Cache<Uint8Array>,
    pub(super) files: FileCache,
}

impl InputCache {
    pub(super) fn new(offer: Offer) -> Rc<Self> {
        Rc::new(Self {
            offer,
            programs: Cache::new(offer.program_cache_bytes),
            stored_modules: OnceCell::new(),
            largest_module: Cell::new(0),
            commons: Cache::new(COMMON_BYTES),
            files: FileCache::new(offer),
        })
    }

    /// Opens the caches on disk, and removes their old entries.
    pub(super) async fn open(&self) {
        self.files.open().await;
        let stored = module_cache::trim(self.offer.module_cache_bytes).await;
        self.stored_modules
            .get_or_init(|| stored.unwrap_or_default());
    }

    /// Whether a program is within the offer, and needs at most `data_left` bytes of downloads.
    pub(super) fn may_preload(&self, program: &Preload, data_left: u64) -> bool {
        let mut stored = self.stored_modules.get().into_iter().flatten();
        program.module_bytes <= self.offer.most.module_bytes
            && (program.module_bytes <= data_left
                || stored.any(|one| *one == program.module_sha256))
    }

    pub(super) async fn preload(&self, download: &Download, step: PreloadStep) -> PreloadEnd {
        match step {
            PreloadStep::List => {
                let url = routes::preloads().target;
                let list = fetch::file(&url, MAX_PRELOADS_BYTES).await.ok();
                PreloadEnd::Listed(list.and_then(|list| serde_json::from_slice(&list).ok()))
            }
            PreloadStep::Load(Preload { module_sha256, .. }) => {
                let program = self.program(download, module_sha256).await;
                PreloadEnd::Loaded(module_sha256, program.map(drop))
            }
        }
    }

    /// Which tasks the node takes while it may transfer `data_left` more bytes.
    pub(super) fn capacity(&self, data_left: u64) -> Capacity {
        // A module that has used up most of the data is not fetched again for further tasks.
        let module_room = coarse(data_left).max(self.largest_module.get());
        self.offer
            .capacity(module_room, coarse(data_left.min(self.files.room())))
    }

    /// Fetches everything that an assignment needs.
    pub(super) async fn prepare(
        &self,
        download: &Download,
        assignment: Arc<Assignment>,
    ) -> Result<Prepared, UnableReason> {
        // The data arrives while the module is checked and compiled. A failure of one does not
        // cancel the other, because further tasks may wait for it.
        let program = self.program(download, assignment.module_sha256);
        let (program, data) = join(program, self.data(download, &assignment)).await;
        let (program, (input, common, files)) = (program?, data?);
        Ok(Prepared {
            assignment,
            program,
            input,
            common,
            files,
        })
    }

    /// The input, the common file and the files of an assignment.
    async fn data(
        &self,
        download: &Download,
        assignment: &Assignment,
    ) -> Result<(Uint8Array, Option<Uint8Array>, Option<FileLease>), UnableReason> {
        let limit = download.access.limits.input_bytes.min(MAX_FETCH_BYTES);
        let (common, files) = match assignment.common_sha256 {
            list if assignment.files => (None, Some(self.files.get(download, list).await?)),
            common if common.is_none() => (None, None),
            common => {
                let make = || async {
                    let bytes = download.blob(common, limit).await?;
                    Ok((Uint8Array::from(bytes.as_slice()), bytes.len() as u64))
                };
                (Some(self.commons.get(common, make).await?), None)
            }
        };
        let input = match &assignment.input {
            AssignedInput::Inline(bytes) => Uint8Array::from(bytes.as_slice()),
            AssignedInput::Fetch { sha256, len } => {
                let bytes = download.blob(*sha256, limit).await?;
                if bytes.len() as u64 != *len {
                    return Err(UnableReason::Fetch);
                }
                Uint8Array::from(bytes.as_slice())
            }
        };
        Ok((input, common, files))
    }

    async fn program(&self, download: &Download, sha256: Digest) -> Result<Program, UnableReason> {
        let make = || async {
            let fetch = download.module(sha256, self.offer.most.module_bytes);
            let bytes = module_cache::get(sha256, self.offer.module_cache_bytes, fetch).await?;
            if bytes.len() as u64 > self.offer.most.module_bytes {
                return Err(UnableReason::Capability);
            }
            self.largest_module
                .set(self.largest_module.get().max(bytes.len() as u64));
            let _activity = download.progress.begin_compilation();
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

/// The downloads of one assignment or preload. Their sizes are reported to the supervisor.
#[derive(Debug)]
pub(super) struct Download {
    pub(super) supervisor: Supervisor,
    pub(super) access: BlobAccess,
    pub(super) progress: ProgressTracker,
    /// Dangles once the assignment or preload is given up.
    pub(super) wanted: Weak<()>,
    /// Dangles once the node pauses or ends, which cancels requests that have begun. Until then the
    /// next task may need the same bytes.
    pub(super) unpaused: Weak<()>,
}

impl Download {
    pub(super) fn is_wanted(&self) -> bool {
        self.wanted.strong_count() > 0
    }

    pub(super) async fn blob(&self, sha256: Digest, limit: u64) -> Result<Vec<u8>, UnableReason> {
        let url = routes::blob(sha256).target;
        let token = Some(self.access.blob_token.as_str());
        self.fetch(&url, token, sha256, limit, UnableReason::Fetch)
            .await
    }

    async fn module(&self, sha256: Digest, offered: u64) -> Result<Vec<u8>, UnableReason> {
        let url = routes::module(sha256).target;
        let limit = self.access.limits.module_bytes.min(offered);
        self.fetch(&url, None, sha256, limit, UnableReason::Capability)
            .await
    }

    async fn fetch(
        &self,
        url: &str,
        token: Option<&str>,
        sha256: Digest,
        limit: u64,
        if_too_long: UnableReason,
    ) -> Result<Vec<u8>, UnableReason> {
        let (activity, received) = (OnceCell::new(), Cell::new(0));
        let on_progress = |bytes, total| {
            let activity = activity.get_or_init(|| self.progress.begin_download(total));
            activity.set_bytes(bytes);
            received.set(bytes);
            self.unpaused.strong_count() > 0
        };
        let result = fetch::checked(url, token, sha256, limit, &on_progress).await;
        self.supervisor.send(Message::Fetched(received.get()));
        result.map_err(|error| match error {
            FetchError::TooLong { .. } => if_too_long,
            FetchError::Cancelled => UnableReason::Stopped,
            _ => UnableReason::Fetch,
        })
    }
}
