//! Routes the messages of the page that started the submitter worker.

mod account;
mod data_page;
mod job_form;
mod job_page;
mod policies;
mod projects;
mod sum_page;
mod workbook;

use super::follow::OpenJob;
use super::key;
use super::pinned::Pinned;
use super::port::Port;
use super::proof::check_files;
use super::stop::Stop;
use crate::ledger::{answer, listed, whole};
use account::Account;
use data_page::DataPage;
use job_form::JobForm;
use job_page::JobPage;

use futures_util::future::{Either, select};
use page_protocol::ledger::{
    Contributor, Coverage, PinnedLedger, VerificationProgress, VerificationState,
};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, PageError, RequestKind, SourceRequest, StandingJobRequest,
    TableExport, ToSubmitter,
};
use shared::ids::AccountSecret;
use shared::text::qr;
use std::cell::RefCell;
use std::rc::Rc;
use sum_page::SumPage;
use wasm_bindgen_futures::spawn_local;
use web_sys::Blob;

/// What the worker holds for its page.
#[derive(Debug)]
pub(super) struct Session {
    port: Port,
    pinned: Rc<Pinned>,
    account: Rc<Account>,
    form: JobForm,
    job: Rc<JobPage>,
    data: DataPage,
    sums: SumPage,
    ledger: LedgerCheck,
    /// Stops a download, or the reduction of published outputs.
    stop: RefCell<Stop>,
}

impl Session {
    pub(super) fn new(port: Port) -> Self {
        let pinned = Rc::new(Pinned::new(port.clone()));
        let account = Rc::new(Account::new(port.clone()));
        Self {
            form: JobForm::new(port.clone(), account.clone()),
            job: Rc::new(JobPage::new(port.clone(), account.clone(), pinned.clone())),
            data: DataPage::new(port.clone(), account.clone(), pinned.clone()),
            sums: SumPage::new(port.clone(), account.clone(), pinned.clone()),
            ledger: LedgerCheck::default(),
            stop: RefCell::default(),
            port,
            pinned,
            account,
        }
    }

    /// Handles a message. Work that has to wait runs as a separate task.
    pub(super) fn handle_message(self: &Rc<Self>, message: ToSubmitter, files: Vec<Blob>) {
        let session = Rc::clone(self);
        match message {
            ToSubmitter::StopRun => {
                self.stop.borrow().set();
                self.job.with_open(|open| open.stop.set());
            }
            ToSubmitter::StopTrial => self.form.stop_trial(),
            ToSubmitter::CloseJob => self.job.close(),
            ToSubmitter::RetryNow => self.job.with_open(|open| open.notifier.notify()),
            ToSubmitter::FoldPartial => self.job.with_open(OpenJob::fold_partial),
            ToSubmitter::ComputeHere { is_wanted } => {
                self.job.with_open(|open| open.compute_here(is_wanted));
            }
            ToSubmitter::AcceptDoubt => self.job.with_open(OpenJob::accept_doubt),
            ToSubmitter::Recheck { number } => self.job.with_open(|open| open.recheck(number)),
            ToSubmitter::SkipSample => self.job.with_open(OpenJob::skip_sample),
            ToSubmitter::SaveProof => self.job.with_open(OpenJob::save_proof),
            ToSubmitter::Head { number, check } => self.pinned.handle_message(number, check),
            ToSubmitter::StopVerifying => self.ledger.stop(),
            ToSubmitter::ForgetSeed => self.account.forget_seed(),
            ToSubmitter::Prepare { number, draft } => {
                let version = self.form.begin_version(number);
                spawn_local(async move { session.form.prepare(version, *draft).await });
            }
            ToSubmitter::OpenJob {
                number,
                job_id,
                link,
            } => self.job.open(number, job_id, link),
            ToSubmitter::Hidden { hidden } => self.job.set_hidden(hidden),
            ToSubmitter::Project { number, request } => spawn_local(async move {
                projects::answer(&session.port, &session.account, number, &request).await;
            }),
            ToSubmitter::TryFirst { number, is_bounded } => {
                spawn_local(async move { session.form.try_first(number, is_bounded).await });
            }
            ToSubmitter::ReadSheet { number, sheet } => spawn_local(async move {
                workbook::answer(&session.port, number, sheet, &files).await;
            }),
            other => spawn_local(async move {
                let what = request_kind(&other);
                let open = session.job.open_job().ok().filter(|_| is_about_job(what));
                if let Err(error) = session.perform(other, files).await
                    && !open.is_some_and(|open| open.is_closed())
                {
                    session.port.post(&FromSubmitter::Failed { what, error });
                }
            }),
        }
    }

    async fn perform(&self, message: ToSubmitter, files: Vec<Blob>) -> Result<(), PageError> {
        if posts_data(&message) {
            self.pinned.check_history().await?;
        }
        match message {
            ToSubmitter::LookAtKey => {
                self.account.load_key().await?;
                self.account.tell_key();
            }
            ToSubmitter::MakeKey => {
                self.account.make_key().await?;
                self.account.tell_key();
            }
            ToSubmitter::ImportKey { text } => {
                self.account.use_key(key::import(&text).await?).await;
            }
            ToSubmitter::UseEarlierKey { key } => {
                self.account.use_key(key::return_to(key).await?).await;
            }
            ToSubmitter::ExportKey => self.account.export_key().await?,
            ToSubmitter::AskToPost { note } => self.account.ask_to_post(note).await?,
            ToSubmitter::ConvertInput { encoding } => self.form.convert_input(encoding)?,
            ToSubmitter::PreviewPicture => self.form.preview_picture().await?,
            ToSubmitter::Spreadsheet { export, columns } => {
                self.send_spreadsheet(export, columns).await?;
            }
            ToSubmitter::CheckPosting { code } => self.account.check_posting(code).await?,
            ToSubmitter::Programs => self.form.list_programs().await?,
            ToSubmitter::ChooseProgram { name } => self.form.choose_program(&name).await?,
            ToSubmitter::CheckModule => self.form.check_module(&files).await?,
            ToSubmitter::InputFiles => self.form.take_files(files),
            ToSubmitter::InputResult(earlier) => self.form.take_result(&earlier, files)?,
            ToSubmitter::CommonFile => self.form.take_common(&files),
            ToSubmitter::TaskFiles { kept } => self.form.take_task_files(&kept, files),
            ToSubmitter::SweepFile => self.form.take_sweep_file(&files),
            ToSubmitter::LoadDraft { remembered } => self.form.load_draft(remembered).await?,
            ToSubmitter::DiscardDraft => self.form.tab.save(None).await,
            ToSubmitter::Submit => self.form.submit(&self.job, &self.pinned).await?,
            ToSubmitter::Jobs => self.list_jobs().await?,
            ToSubmitter::Tasks {
                failed_only,
                page_token,
            } => self.job.list_tasks(failed_only, &page_token).await?,
            ToSubmitter::Task { task } => self.job.find_task(task).await?,
            ToSubmitter::Rows(query) => self.job.find_rows(&query).await?,
            ToSubmitter::OutputFiles { first } => self.job.list_files(first).await?,
            ToSubmitter::DeleteJob => self.job.delete().await?,
            ToSubmitter::SaveFiles => self.job.save_files().await?,
            ToSubmitter::Cancel => self.job.cancel().await?,
            ToSubmitter::SetPriority(priority) => self.job.set_priority(priority).await?,
            ToSubmitter::Publish { title, listing } => self.job.show_job(&title, &listing).await?,
            ToSubmitter::Share { shared, days } => self.job.link_job(shared, days).await?,
            ToSubmitter::Rerun { limits } => self.job.rerun(Some(&limits)).await?,
            ToSubmitter::RerunInDoubt => self.job.rerun(None).await?,
            ToSubmitter::Duplicate => self.job.duplicate(&self.form.tab).await?,
            ToSubmitter::Reuse(request) => self.job.reuse(request, &self.stop).await,
            ToSubmitter::CheckBundle { number, policies } => {
                let check = check_files(&files, &policies).await;
                self.port.post(&FromSubmitter::Bundle { number, check });
            }
            ToSubmitter::Ledger {
                number,
                question,
                kept,
            } => {
                let answer = Box::new(answer(question, kept.map(|kept| *kept)).await);
                self.port.post(&FromSubmitter::Ledger { number, answer });
            }
            ToSubmitter::VerifyLedger { kept, count } => {
                self.ledger.run(&self.port, &kept, count).await;
            }
            ToSubmitter::Source(request) => self.data.share(request, files, &self.stop).await?,
            ToSubmitter::StandingJob(request) => self.data.standing_job(request).await?,
            ToSubmitter::Sum { number, request } => self.sums.answer(number, &request, files).await,
            ToSubmitter::Policy { number, request } => self.answer_policy(number, &request).await,
            ToSubmitter::Qr { text } => self.draw_qr(text)?,
            ToSubmitter::LinkDevice(secret) => self.link_device(secret).await,
            // Handled before this function is called.
            ToSubmitter::StopRun
            | ToSubmitter::StopTrial
            | ToSubmitter::CloseJob
            | ToSubmitter::RetryNow
            | ToSubmitter::FoldPartial
            | ToSubmitter::ComputeHere { .. }
            | ToSubmitter::AcceptDoubt
            | ToSubmitter::Recheck { .. }
            | ToSubmitter::SkipSample
            | ToSubmitter::SaveProof
            | ToSubmitter::Head { .. }
            | ToSubmitter::StopVerifying
            | ToSubmitter::ForgetSeed
            | ToSubmitter::Prepare { .. }
            | ToSubmitter::OpenJob { .. }
            | ToSubmitter::Project { .. }
            | ToSubmitter::TryFirst { .. }
            | ToSubmitter::ReadSheet { .. }
            | ToSubmitter::Hidden { .. } => {}
        }
        Ok(())
    }

    /// The user gets the file even if they have left the job's page meanwhile.
    async fn send_spreadsheet(
        &self,
        export: TableExport,
        columns: Vec<String>,
    ) -> Result<(), PageError> {
        let file = self.job.spreadsheet(export, columns).await?;
        self.port
            .post_with(&FromSubmitter::Spreadsheet(export), &file);
        Ok(())
    }

    async fn list_jobs(&self) -> Result<(), PageError> {
        let (jobs, truncated) = self.account.api().await?.newest_jobs().await?;
        self.port.post(&FromSubmitter::Jobs { jobs, truncated });
        Ok(())
    }

    async fn answer_policy(&self, number: u32, request: &[u8]) {
        Box::pin(policies::answer(&self.port, &self.account, number, request)).await;
    }

    async fn link_device(&self, secret: Option<AccountSecret>) {
        let linked = Box::pin(super::device::link(secret)).await;
        self.port.post(&FromSubmitter::DeviceLinked(linked));
    }

    fn draw_qr(&self, text: String) -> Result<(), PageError> {
        let (side, path) = qr::path(&text).ok_or_else(|| {
            PageError::new(ErrorCode::TooLarge, "the text is too long for a QR code")
        })?;
        self.port.post(&FromSubmitter::Qr { text, side, path });
        Ok(())
    }
}

/// Whether such a request is about the open job. Nobody waits for its answer once the page has left
/// the job.
const fn is_about_job(kind: RequestKind) -> bool {
    matches!(
        kind,
        RequestKind::Rows
            | RequestKind::OutputFiles
            | RequestKind::DeleteJob
            | RequestKind::Zip
            | RequestKind::Spreadsheet
            | RequestKind::Listing
            | RequestKind::Link
            | RequestKind::Tasks
            | RequestKind::Cancel
            | RequestKind::Priority
            | RequestKind::Duplicate
            | RequestKind::Rerun
    )
}

/// Whether a message publishes data or begins a standing job.
const fn posts_data(message: &ToSubmitter) -> bool {
    matches!(
        message,
        ToSubmitter::Source(SourceRequest::Publish(_))
            | ToSubmitter::StandingJob(
                StandingJobRequest::Begin(_) | StandingJobRequest::Renew { .. }
            )
    )
}

/// The request that an error is reported for.
const fn request_kind(message: &ToSubmitter) -> RequestKind {
    match message {
        ToSubmitter::LookAtKey
        | ToSubmitter::MakeKey
        | ToSubmitter::ImportKey { .. }
        | ToSubmitter::UseEarlierKey { .. }
        | ToSubmitter::ExportKey
        | ToSubmitter::LinkDevice(_)
        | ToSubmitter::ForgetSeed => RequestKind::Key,
        ToSubmitter::CheckPosting { .. } | ToSubmitter::AskToPost { .. } => RequestKind::Posting,
        ToSubmitter::ConvertInput { .. } | ToSubmitter::ReadSheet { .. } => RequestKind::Convert,
        ToSubmitter::PreviewPicture => RequestKind::PicturePreview,
        ToSubmitter::Spreadsheet { .. } => RequestKind::Spreadsheet,
        ToSubmitter::Source(SourceRequest::Preview { .. } | SourceRequest::Download { .. }) => {
            RequestKind::Content
        }
        ToSubmitter::Programs | ToSubmitter::Policy { .. } => RequestKind::Programs,
        ToSubmitter::ChooseProgram { .. }
        | ToSubmitter::CheckModule
        | ToSubmitter::LoadDraft { .. }
        | ToSubmitter::DiscardDraft
        | ToSubmitter::InputFiles
        | ToSubmitter::InputResult(_)
        | ToSubmitter::TaskFiles { .. }
        | ToSubmitter::SweepFile
        | ToSubmitter::CommonFile => RequestKind::Program,
        ToSubmitter::TryFirst { .. }
        | ToSubmitter::ComputeHere { .. }
        | ToSubmitter::StopRun
        | ToSubmitter::StopTrial
        | ToSubmitter::Prepare { .. } => RequestKind::Try,
        ToSubmitter::Submit => RequestKind::Submit,
        ToSubmitter::Jobs => RequestKind::Jobs,
        ToSubmitter::Tasks { .. } | ToSubmitter::Task { .. } => RequestKind::Tasks,
        ToSubmitter::Cancel => RequestKind::Cancel,
        ToSubmitter::SetPriority(_) => RequestKind::Priority,
        ToSubmitter::Duplicate | ToSubmitter::Reuse(_) => RequestKind::Duplicate,
        ToSubmitter::Rerun { .. } | ToSubmitter::RerunInDoubt => RequestKind::Rerun,
        ToSubmitter::OpenJob { .. }
        | ToSubmitter::CloseJob
        | ToSubmitter::RetryNow
        | ToSubmitter::Hidden { .. }
        | ToSubmitter::FoldPartial
        | ToSubmitter::SkipSample
        | ToSubmitter::AcceptDoubt
        | ToSubmitter::Recheck { .. }
        | ToSubmitter::Head { .. } => RequestKind::Job,
        ToSubmitter::Rows(_) => RequestKind::Rows,
        ToSubmitter::OutputFiles { .. } => RequestKind::OutputFiles,
        ToSubmitter::DeleteJob => RequestKind::DeleteJob,
        ToSubmitter::SaveFiles => RequestKind::Zip,
        ToSubmitter::Publish { .. } | ToSubmitter::Project { .. } => RequestKind::Listing,
        ToSubmitter::Share { .. } => RequestKind::Link,
        ToSubmitter::Qr { .. } => RequestKind::Qr,
        ToSubmitter::SaveProof | ToSubmitter::CheckBundle { .. } => RequestKind::Proof,
        ToSubmitter::Ledger { .. }
        | ToSubmitter::VerifyLedger { .. }
        | ToSubmitter::StopVerifying => RequestKind::Ledger,
        ToSubmitter::Source(SourceRequest::Publish(_)) => RequestKind::Publish,
        ToSubmitter::Source(SourceRequest::GetChain { .. }) => RequestKind::Chain,
        ToSubmitter::Source(SourceRequest::Reduce { .. }) => RequestKind::Reduce,
        ToSubmitter::Source(_) | ToSubmitter::Sum { .. } => RequestKind::Source,
        ToSubmitter::StandingJob(StandingJobRequest::List) => RequestKind::StandingJobs,
        ToSubmitter::StandingJob(_) => RequestKind::StandingJob,
    }
}

/// Holds the stop flag of the verification. `None` while none is running.
#[derive(Debug, Default)]
struct LedgerCheck(RefCell<Option<Stop>>);

impl LedgerCheck {
    /// Verifies the ledger or counts votes, unless a verification is already running.
    async fn run(&self, port: &Port, kept: &PinnedLedger, count: Option<(Contributor, Coverage)>) {
        if self.0.borrow().is_some() {
            return;
        }
        let stop = Stop::default();
        let mut stopped = stop.stopped();
        self.0.replace(Some(stop));
        let tell = |state| port.post(&FromSubmitter::Whole(Box::new(state)));
        let mut last = None;
        if let Some((of, Coverage::Listed)) = count {
            let counting = std::pin::pin!(listed::count(kept, of, &tell));
            last = match select(&mut stopped, counting).await {
                Either::Left(_) => Some(VerificationProgress {
                    verified: None,
                    size: 0,
                    state: VerificationState::Ended,
                    contribution: None,
                }),
                Either::Right((last, _)) => last,
            };
        }
        match last {
            Some(last) => tell(last),
            None => whole::verify(kept, count.map(|(of, _)| of), stopped, tell).await,
        }
        self.0.replace(None);
    }

    fn stop(&self) {
        if let Some(stop) = &*self.0.borrow() {
            stop.set();
        }
    }
}
