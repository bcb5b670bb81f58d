//! Opens a job for reading: loads it with its program and notes, and settles which exit codes count.
//!
//! What the server does not have on the ledger yet, such as the program's publication, does not
//! delay this. The reader asks for it again when a result depends on it.

use super::{Machine, Options, OwnRuns, Reader};
use crate::client::Client;
use crate::collection::{CollectError, Collection, Host, Publication};
use crate::program_of::{JobProgram, ProgramError};
use crate::transport::Transport;
use shared::api::jobs::JobView;
use shared::guest::exit_codes::SuccessCodes;
use shared::job::verified_job::{VerifiedJob, VerifyError};
use shared::program::notes::Notes;
use std::sync::Arc;

/// A job with its program, both checked against what the submitter has signed.
#[derive(Debug)]
pub struct LoadedJob {
    pub job: Arc<VerifiedJob>,
    /// From a server, it lacks the module and the common file until the caller fetches them.
    pub program: JobProgram,
    /// What the program's notes say. Invalid notes count as none.
    pub notes: Notes,
    /// Why the notes are invalid.
    pub notes_error: Option<ProgramError>,
}

/// What a reader gets from the command or the page that opens it.
#[derive(Debug)]
pub struct Setup<H: Host, M> {
    pub host: H,
    pub machine: M,
    /// Those of an earlier reader of the job, or none.
    pub runs: OwnRuns<H::Piece>,
    pub options: Options,
}

impl LoadedJob {
    pub(crate) fn new(job: Arc<VerifiedJob>, program: JobProgram) -> Self {
        let (notes, notes_error) = match program.read_notes(job.signed().chain(), job.job()) {
            Ok(notes) => (notes, None),
            Err(error) => (Notes::default(), Some(error)),
        };
        Self {
            job,
            program,
            notes,
            notes_error,
        }
    }

    /// Whether it is the notes that say which exit codes count as success.
    pub fn has_noted_codes(&self, options: &Options) -> bool {
        options.success.is_none() && !self.notes.success_exit_codes.is_empty()
    }

    /// An empty collection that accepts the user's exit codes, or else those of the notes.
    pub(crate) fn collection<H: Host>(&self, host: H, options: &Options) -> Collection<H> {
        let mut collection = Collection::on(host, Arc::clone(&self.job));
        collection.accept(if self.has_noted_codes(options) {
            SuccessCodes::Listed(self.notes.success_exit_codes.clone())
        } else {
            options.success.clone().unwrap_or_default()
        });
        collection
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Starts to read the job that a server describes with `view`. `set_up` is called once the job
    /// is loaded.
    pub async fn open<T: Transport, E: From<CollectError>>(
        client: &Client<T>,
        view: JobView,
        set_up: impl AsyncFnOnce(&mut LoadedJob, &JobView) -> Result<Setup<H, M>, E>,
    ) -> Result<(Self, LoadedJob), E> {
        let job = Arc::new(client.verified_job(&view).await?);
        let program = JobProgram::fetch_notes(client, &view.program, job.job()).await;
        let loaded = LoadedJob::new(job, program.map_err(CollectError::from)?);
        Self::open_loaded(loaded, view, set_up).await
    }

    /// Like [`open`](Self::open), for a caller that has the job already. It makes no request.
    pub async fn open_loaded<E: From<CollectError>>(
        mut loaded: LoadedJob,
        view: JobView,
        set_up: impl AsyncFnOnce(&mut LoadedJob, &JobView) -> Result<Setup<H, M>, E>,
    ) -> Result<(Self, LoadedJob), E> {
        let setup = set_up(&mut loaded, &view).await?;

        let mut collection = loaded.collection(setup.host, &setup.options);
        if loaded.has_noted_codes(&setup.options)
            && let Some(notes) = &loaded.program.notes
        {
            collection.set_publication(Publication {
                program: view.program.clone(),
                prog: notes.prog.clone(),
                index: notes.index,
            });
        }

        let reader = Self::new(
            collection,
            Some(view),
            setup.machine,
            setup.runs,
            setup.options,
        );
        Ok((reader.map_err(CollectError::from)?, loaded))
    }
}

impl<T: Transport> Client<T> {
    /// Fetches a job's input list, and checks that both are what the submitter signed. Others than
    /// the submitter may get no list ([`VerifiedJob::lacks_list`]). A rerun is checked against the
    /// job whose tasks it runs.
    pub async fn verified_job(&self, view: &JobView) -> Result<VerifiedJob, CollectError> {
        let leaves = self.shown_leaves(view).await?;
        let parent = match self.check_job(view, leaves.clone()).await {
            Err(VerifyError::Subset { parent }) => parent,
            checked => return Ok(checked?),
        };

        let parent_view = JobView {
            job_id: parent,
            ..self.job(parent).await?
        };
        let parent_leaves = self.shown_leaves(&parent_view).await?;
        let parent = self.check_job(&parent_view, parent_leaves).await?;
        Ok(parent.subset(view.job_id, &view.job, &leaves.unwrap_or_default())?)
    }

    async fn check_job(
        &self,
        view: &JobView,
        leaves: Option<bytes::Bytes>,
    ) -> Result<VerifiedJob, VerifyError> {
        let chain = self.chain();
        let id = view.job_id;
        let signed = view.job.clone();
        let check = move || VerifiedJob::shown(chain, id, &signed, leaves.as_deref());
        // Hashing the list of a million inputs takes a while.
        #[cfg(not(target_family = "wasm"))]
        let checked = tokio::task::spawn_blocking(check).await;
        #[cfg(not(target_family = "wasm"))]
        let checked = checked.expect("checking a job does not panic");
        #[cfg(target_family = "wasm")]
        let checked = std::future::ready(check()).await;
        checked
    }
}
