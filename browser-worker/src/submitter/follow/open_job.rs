//! The open job. Requests of the page use it to reach the task that follows the job.

use super::task_list::TaskList;
use crate::submitter::calls::{Answer, Call};
use crate::submitter::files::Files;
use crate::submitter::pieces::Piece;
use crate::submitter::stop::{Notifier, Stop};
use crate::submitter::table::ResultRows;
use crate::submitter::zip::OutputFiles;
use futures_channel::oneshot::{self, Receiver, Sender};
use page_protocol::requests::job::{FollowJob, JobEvent, MakeProof};
use page_protocol::submit::PageError;
use shared::api::public::JobProgress;
use shared::ids::JobId;
use shared::job::Limits;
use shared::job::verified_job::VerifiedJob;
use shared::vote::outcome::Outcome;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use submitter::reader::OwnRuns;

/// The verified job, and its decided tasks without output.
type Verified = (Arc<VerifiedJob>, Arc<[u32]>);

/// A job that this worker has just posted.
#[derive(Debug, Clone)]
pub(in crate::submitter) struct PostedJob {
    pub(in crate::submitter) id: JobId,
    /// Its input files, if it has any.
    pub(in crate::submitter) files: Option<Files>,
}

/// What this browser computes of a job. It stays while the user visits other pages.
#[derive(Debug, Default)]
pub(in crate::submitter) struct OwnWork {
    pub(super) runs: OwnRuns<Piece>,
    /// Whether the user wants the tasks computed here that lack a sound result.
    pub(super) computes_here: Cell<bool>,
}

#[derive(Debug)]
pub(in crate::submitter) struct OpenJob {
    pub(in crate::submitter) id: JobId,
    /// The link with which the page was opened.
    pub(in crate::submitter) link: Option<String>,
    pub(in crate::submitter) notifier: Notifier,
    /// Stops the reduce stage.
    pub(in crate::submitter) stop: Stop,
    /// Whether the page is hidden. Shared with the session, because the page may open another job.
    is_page_hidden: Rc<Cell<bool>>,
    /// Gets the events of the job.
    call: Call<FollowJob>,
    is_closed: Cell<bool>,
    /// Whether the user has changed the job since it was last read.
    pub(super) is_changed: Cell<bool>,
    /// Progress that came with the answer to a change.
    pub(super) progress: RefCell<Option<JobProgress>>,
    pub(in crate::submitter) is_partial_wanted: Cell<bool>,
    /// Whether the user has just asked for a result, also if the last reduction was stopped.
    pub(super) is_fold_wanted: Cell<bool>,
    /// Whether the user wants the result even if it is known to be wrong.
    pub(super) accepts_doubt: Cell<bool>,
    /// The page's open questions whether the verdict still holds.
    pub(super) rechecks: RefCell<Vec<Sender<bool>>>,
    /// The page's open request for the proof bundle.
    pub(super) proof_request: RefCell<Option<Sender<Answer<MakeProof>>>>,
    /// Why computing tasks in this browser has failed.
    pub(super) computing_error: RefCell<Option<PageError>>,
    pub(super) posted: Option<PostedJob>,
    pub(super) is_sample_skipped: Cell<bool>,
    pub(super) is_sample_continued: Cell<bool>,
    pub(super) own: Rc<OwnWork>,
    pub(in crate::submitter) in_doubt: RefCell<BTreeSet<u32>>,
    /// Jobs that run tasks of this one again, oldest first.
    pub(in crate::submitter) reruns: RefCell<Vec<Arc<VerifiedJob>>>,
    verified: RefCell<Option<Verified>>,
    rows: RefCell<Option<Rc<ResultRows>>>,
    /// Set with the result of a job with files.
    pub(in crate::submitter) files: RefCell<Option<Rc<OutputFiles>>>,
    /// Input and parameters of the tasks that have an output. Set with `files`.
    pub(super) labels: RefCell<BTreeMap<u32, String>>,
    pub(super) task_list: RefCell<TaskList>,
}

impl OpenJob {
    pub(in crate::submitter) fn new(
        FollowJob { id, link }: FollowJob,
        call: Call<FollowJob>,
        posted: Option<PostedJob>,
        own: Rc<OwnWork>,
        is_page_hidden: Rc<Cell<bool>>,
    ) -> Self {
        Self {
            call,
            id,
            link,
            notifier: Notifier::default(),
            stop: Stop::default(),
            is_page_hidden,
            is_closed: Cell::new(false),
            is_changed: Cell::new(false),
            progress: RefCell::default(),
            is_partial_wanted: Cell::new(false),
            is_fold_wanted: Cell::new(false),
            accepts_doubt: Cell::new(false),
            rechecks: RefCell::default(),
            proof_request: RefCell::default(),
            computing_error: RefCell::default(),
            posted,
            is_sample_skipped: Cell::new(false),
            is_sample_continued: Cell::new(false),
            own,
            in_doubt: RefCell::default(),
            reruns: RefCell::default(),
            verified: RefCell::default(),
            rows: RefCell::default(),
            files: RefCell::default(),
            labels: RefCell::default(),
            task_list: RefCell::default(),
        }
    }

    pub(in crate::submitter) fn close(&self) {
        self.is_closed.set(true);
        self.stop.set();
        self.notifier.notify();
    }

    pub(in crate::submitter) fn is_closed(&self) -> bool {
        self.is_closed.get()
    }

    /// Sends an event to the page, unless it has left the job.
    pub(in crate::submitter) fn report(&self, event: &JobEvent) {
        if !self.is_closed() {
            self.call.report(event);
        }
    }

    pub(super) fn is_hidden(&self) -> bool {
        self.is_page_hidden.get()
    }

    /// Reads the job again at once, because the user has changed it. `progress` is the
    /// coordinator's answer to that, if it says how far the job is.
    pub(in crate::submitter) fn changed(&self, progress: Option<JobProgress>) {
        self.is_changed.set(true);
        self.progress.replace(progress);
        self.notifier.notify();
    }

    /// What was verified so far.
    pub(in crate::submitter) fn verified(&self) -> Option<Verified> {
        self.verified.borrow().clone()
    }

    pub(super) fn set_verified(&self, job: Arc<VerifiedJob>, failed: Arc<[u32]>) {
        self.verified.replace(Some((job, failed)));
    }

    /// Keeps the outcome of a run in this browser. The next step compares it with the result.
    pub(in crate::submitter) fn add_run(&self, task: u32, limits: Limits, outcome: Outcome) {
        self.own.runs.add(task, limits, outcome);
    }

    pub(in crate::submitter) fn skip_sample(&self) {
        self.is_sample_skipped.set(true);
        self.notifier.notify();
    }

    pub(in crate::submitter) fn continue_sample(&self) {
        self.is_sample_continued.set(true);
        self.notifier.notify();
    }

    /// Rows of the result, once it is there.
    pub(in crate::submitter) fn rows(&self) -> Option<Rc<ResultRows>> {
        self.rows.borrow().clone()
    }

    pub(super) fn set_rows(&self, rows: ResultRows) {
        self.rows.replace(Some(Rc::new(rows)));
    }

    /// Stops serving the rows and files of a result that no longer stands.
    pub(super) fn forget_result(&self) {
        self.rows.take();
        self.files.take();
    }

    /// Asks for the proof bundle. It is made when all results were found on the ledger.
    pub(in crate::submitter) fn make_proof(&self) -> Receiver<Answer<MakeProof>> {
        let (sender, receiver) = oneshot::channel();
        self.proof_request.replace(Some(sender));
        self.notifier.notify();
        receiver
    }

    pub(super) fn is_proof_wanted(&self) -> bool {
        self.proof_request.borrow().is_some()
    }

    /// Starts or stops computing the tasks that lack a sound result.
    pub(in crate::submitter) fn compute_here(&self, is_wanted: bool) {
        self.own.computes_here.set(is_wanted);
        self.computing_error.take();
        self.stop.clear();
        self.notifier.notify();
    }

    pub(in crate::submitter) fn accept_doubt(&self) {
        self.accepts_doubt.set(true);
        self.notifier.notify();
    }

    /// Has the server asked again. The answer is whether the verdict still holds.
    pub(in crate::submitter) fn recheck(&self) -> Receiver<bool> {
        let (sender, receiver) = oneshot::channel();
        self.rechecks.borrow_mut().push(sender);
        self.notifier.notify();
        receiver
    }

    /// Asks for a result of the tasks that have an output, without the others.
    pub(in crate::submitter) fn fold_partial(&self) {
        self.is_partial_wanted.set(true);
        self.is_fold_wanted.set(true);
        self.stop.clear();
        self.notifier.notify();
    }
}
