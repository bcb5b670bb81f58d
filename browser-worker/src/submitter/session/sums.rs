//! Answers the pages of private sums. A contributor's file is read here, and goes nowhere else but
//! into a sandbox.

use super::account::Account;
use crate::submitter::api::{Api, cached_module};
use crate::submitter::calls::{Answer, Router};
use crate::submitter::guest::{Runner, made_ready};
use crate::submitter::pinned::Pinned;
use crate::submitter::published_result::check_on_ledger;
use crate::submitter::stop::Stop;
use js_sys::Uint8Array;
use page_protocol::requests::sums::{
    AskQuestion, ChangeContributors, CloseQuestion, CreateStudy, EstimateTotal, Invite,
    ListStudies, ListUnanswered, Measure, NewSeed, OpenTotal, SendReport, ShowStudy, StudyAddress,
};
use page_protocol::submit::{ErrorCode, PageError};
use page_protocol::sum::{
    Estimate, MAX_LISTED, OpenedTotal, Overview, Preview, ShownQuestion, StudyPage,
};
use private_sums::encryption::HpkeSecret;
use private_sums::{FunctionRun, Measurement, Plan, PrivateSum, Step, read_form};
use shared::guest::argv::Stage;
use shared::ids::{Digest, JobSeed, QuestionId, SubmitterKey};
use shared::program::manifest::Manifest;
use shared::program::{JAVASCRIPT, is_program_name};
use shared::sum::form::Bins;
use shared::sum::form::Column;
use shared::sum::{FileProblem, Invitation};
use shared::vote::outcome::Status;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use submitter::error::ClientError;
use submitter::sums::VerifiedStudy;
use submitter::transport::Transport as _;
use submitter_core::table_text::{self, MAX_FILE_BYTES};
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// The page also says whether the user has answered so many of the newest questions that have ended.
const RECENT: usize = 3;

pub(super) fn add_handlers(router: &mut Router, page: &Rc<SumPage>) {
    router.on(page, SumPage::list_studies);
    router.on(page, SumPage::create_study);
    router.on(page, SumPage::show_study);
    router.on(page, SumPage::new_seed);
    router.on(page, SumPage::change_contributors);
    router.on(page, SumPage::list_unanswered);
    router.on(page, SumPage::invite);
    router.on(page, SumPage::estimate_total);
    router.on(page, SumPage::ask_question);
    router.on(page, SumPage::measure);
    router.on(page, SumPage::send_report);
    router.on(page, SumPage::close_question);
    router.on(page, SumPage::open_total);
}

#[derive(Debug)]
pub(super) struct SumPage {
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    /// Number of previews so far.
    previews: Cell<u32>,
    /// For each question, the newest numbers that the page was shown.
    measured: RefCell<BTreeMap<QuestionId, Rc<Measured>>>,
}

/// The numbers of a preview, and the contributor who was shown them.
#[derive(Debug)]
struct Measured {
    /// Number of the preview.
    number: u32,
    /// With the contributor's invitation, if there is one.
    study: StudyAddress,
    /// The browser's key at that time.
    key: Option<SubmitterKey>,
    sum: PrivateSum,
    measurement: Measurement,
}

impl Measured {
    /// Whether `request` is for this preview and from its contributor. `key` is the browser's
    /// present key. A browser that had none makes one to send the report.
    fn is_meant_by(&self, request: &SendReport, key: Option<SubmitterKey>) -> bool {
        let is_same_key = self.key.is_none() || self.key == key;
        self.number == request.preview
            && self.study == request.study
            && (invitation(&self.study).is_some() || is_same_key)
    }
}

impl SumPage {
    pub(super) fn new(account: Rc<Account>, pinned: Rc<Pinned>) -> Self {
        Self {
            account,
            pinned,
            previews: Cell::new(0),
            measured: RefCell::default(),
        }
    }

    /// Loads and verifies a study. Also returns the client.
    async fn open(&self, address: &StudyAddress) -> Result<(Rc<Api>, VerifiedStudy), PageError> {
        if !is_program_name(&address.name) {
            return Err(PageError::new(ErrorCode::NotFound, ""));
        }
        let api = self.account.api().await?;
        let study = api
            .study(&address.name, invitation(address).as_ref())
            .await?;
        Ok((api, study))
    }

    async fn list_studies(&self, _: ListStudies) -> Answer<ListStudies> {
        let api = self.account.api().await?;
        let studies = api.studies(MAX_LISTED).await?.into_iter();
        let studies = studies.map(|study| ((*study.rules).clone(), study.view));
        Ok(Overview {
            studies: studies.collect(),
            helpers: api.helpers().await?,
        })
    }

    async fn create_study(&self, CreateStudy(rules): CreateStudy) -> Answer<CreateStudy> {
        self.account.make_key().await?;
        let api = self.account.api().await?;
        let columns = &rules.form.columns;
        let example = FunctionRun::example(columns);
        for function in &rules.form.functions {
            let output =
                run_function(&api, &function.script, Stage::Map, columns, &example).await?;
            let checked = output.and_then(|output| FunctionRun::check_example(function, &output));
            checked.map_err(|problem| PageError::new(ErrorCode::Rules, problem.to_string()))?;
        }
        api.create_study(rules).await?;
        Ok(())
    }

    async fn show_study(&self, ShowStudy(address): ShowStudy) -> Answer<ShowStudy> {
        let (api, study) = self.open(&address).await?;
        Ok(page(&api, study, invitation(&address).as_ref()).await?)
    }

    async fn new_seed(&self, _: NewSeed) -> Answer<NewSeed> {
        let api = self.account.api().await?;
        Ok(Digest(api.transport().random_bytes()?))
    }

    async fn change_contributors(&self, request: ChangeContributors) -> Answer<ChangeContributors> {
        let (api, study) = self.open(&request.study).await?;
        let name = &request.study.name;
        api.admit(&study.rules, &request.admit).await?;
        api.remove_contributors(name, &request.remove).await?;
        Ok(api.contributors(name, None).await?)
    }

    async fn list_unanswered(&self, request: ListUnanswered) -> Answer<ListUnanswered> {
        let (api, study) = self.open(&request.study).await?;
        let mut contributors = api
            .contributors(&study.rules.name, Some(request.question))
            .await?;
        contributors.retain(|one| one.answered == Some(false));
        Ok(contributors)
    }

    async fn invite(&self, request: Invite) -> Answer<Invite> {
        let (api, study) = self.open(&request.study).await?;
        let invitations = api.invite(&study.rules, request.count).await?;
        let links = invitations.iter().map(|invitation| {
            let link = invitation.link(&request.url, &request.study.name);
            (link, invitation.key.submitter_key())
        });
        Ok(links.collect())
    }

    async fn estimate_total(&self, request: EstimateTotal) -> Answer<EstimateTotal> {
        let (_, study) = self.open(&request.study).await?;
        let plan = Plan::new(&study.rules, request.asked).map_err(ClientError::from)?;
        Ok(Estimate {
            figures: plan.estimate(study.rules.expected_reports(study.view.admitted)),
            many_bins: plan.bins_above(Bins::DEFAULT_LIMIT),
        })
    }

    async fn ask_question(&self, request: AskQuestion) -> Answer<AskQuestion> {
        let (api, study) = self.open(&request.study).await?;
        let plan = Plan::new(&study.rules, request.asked).map_err(ClientError::from)?;
        let key = HpkeSecret::derive(&request.seed.0).public();
        api.ask(&study.rules, &plan, request.purpose, request.open_ms, key)
            .await?;
        Ok(())
    }

    /// Makes the numbers for a question that is on the ledger, and so within the study's budget.
    async fn measure(&self, request: Measure) -> Answer<Measure> {
        let number = self.previews.get() + 1;
        self.previews.set(number);
        let (api, study) = self.open(&request.study).await?;
        let view = api.question(request.question).await?;
        let sum = api.private_sum(&study.rules, &view)?;
        check_on_ledger(&self.pinned, &view.entry, view.index).await?;
        let bytes = read(&request.file.0).await;
        let text = bytes.and_then(|bytes| table_text::read(bytes.as_slice()));
        let measurement = match text.and_then(|text| sum.plan.read(text)) {
            Ok(Step::Measured(measurement)) => Ok(measurement),
            Ok(Step::Run(run)) => {
                let output =
                    run_function(&api, &run.script, Stage::Map, &run.columns, &run.input).await?;
                output.and_then(|output| sum.plan.measure_output(run, &output))
            }
            Err(problem) => Err(problem),
        };
        Ok(measurement.map(|measurement| {
            let preview = Preview {
                number,
                figures: measurement.figures.clone(),
                rows: measurement.rows,
                notes: measurement.notes.clone(),
            };
            let measured = Measured {
                number,
                study: request.study,
                key: api.submitter_key(),
                sum,
                measurement,
            };

            let mut all = self.measured.borrow_mut();
            let newest = all.get(&request.question);
            if newest.is_none_or(|newest| newest.number < number) {
                all.insert(request.question, Rc::new(measured));
            }
            preview
        }))
    }

    async fn send_report(&self, request: SendReport) -> Answer<SendReport> {
        let invitation = invitation(&request.study);
        if invitation.is_none() {
            self.account.make_key().await?;
        }
        let (api, _) = self.open(&request.study).await?;
        let measured = self.measured.borrow().get(&request.question).cloned();
        let measured = measured
            .filter(|measured| measured.is_meant_by(&request, api.submitter_key()))
            .ok_or_else(|| PageError::new(ErrorCode::InputChanged, ""))?;
        let contributor = api.as_contributor(invitation.as_ref());
        let report = contributor.make_report(&measured.sum, &measured.measurement)?;
        Ok(contributor.send_report(request.question, &report).await?)
    }

    async fn close_question(&self, request: CloseQuestion) -> Answer<CloseQuestion> {
        let (api, _) = self.open(&request.study).await?;
        api.close_question(request.question, request.without_total)
            .await?;
        Ok(())
    }

    async fn open_total(&self, request: OpenTotal) -> Answer<OpenTotal> {
        let (api, study) = self.open(&request.study).await?;
        let view = api.question(request.question).await?;
        let sum = api.private_sum(&study.rules, &view)?;
        let own = || request.seed.map(|seed| HpkeSecret::derive(&seed.0));
        let secret = sum.shared_secret().or_else(own);
        let Some(secret) =
            secret.filter(|secret| secret.public() == sum.open.question.collector_hpke_key)
        else {
            return Ok(None);
        };
        let total = view.total.unwrap_or_default();
        check_on_ledger(&self.pinned, &total, view.total_index).await?;
        let is_collector = api.submitter_key() == Some(sum.open.question.collector_key);
        let invitation = if is_collector {
            None
        } else {
            invitation(&request.study)
        };
        let reader = api.as_contributor(invitation.as_ref());
        let (figures, reports) = reader.total(&sum, &total, &secret).await?;
        let result = match sum.plan.function().zip(sum.plan.reduce_input(&figures)) {
            Some((function, input)) => {
                let output =
                    run_function(&api, &function.script, Stage::Reduce, &[], &input).await?;
                output.map(|output| {
                    (output != input).then(|| String::from_utf8_lossy(&output).into_owned())
                })
            }
            None => Ok(None),
        };
        Ok(Some(OpenedTotal {
            figures,
            reports,
            result,
        }))
    }
}

fn invitation(address: &StudyAddress) -> Option<Invitation> {
    address.invitation.as_deref().and_then(Invitation::parse)
}

async fn page(
    api: &Api,
    study: VerifiedStudy,
    invitation: Option<&Invitation>,
) -> Result<StudyPage, ClientError> {
    let (contributor, mut questions) = (api.as_contributor(invitation), Vec::new());
    for view in api.questions(&study.rules.name, false, MAX_LISTED).await? {
        let sum = api.private_sum(&study.rules, &view)?;
        let is_wanted = contributor.submitter_key().is_some()
            && (!view.state.has_ended() || questions.len() < RECENT);
        questions.push(ShownQuestion {
            collector_key: sum.open.question.collector_key,
            asked: sum.plan.asked().clone(),
            purpose: sum.open.question.purpose.clone(),
            closes_ms: sum.open.question.closes_ms,
            columns: sum.plan.columns().to_vec(),
            many_bins: sum.plan.bins_above(Bins::DEFAULT_LIMIT),
            report: if is_wanted {
                Some(contributor.report_state(view.id).await?)
            } else {
                None
            },
            view,
        });
    }
    Ok(StudyPage {
        form: read_form(&study.rules)?,
        rules: (*study.rules).clone(),
        view: study.view,
        questions,
    })
}

async fn read(file: &Blob) -> Result<Vec<u8>, FileProblem> {
    if file.size() > f64::from(MAX_FILE_BYTES) {
        return Err(FileProblem::TooLarge(MAX_FILE_BYTES >> 20));
    }
    let bytes = JsFuture::from(file.array_buffer()).await;
    let bytes = bytes
        .map_err(|_| FileProblem::Unreadable("it cannot be read; choose it again".to_owned()))?;
    Ok(Uint8Array::new(&bytes).to_vec())
}

/// Runs a study's function in a sandbox, with the coordinator's program `javascript`. Returns the
/// output of the stage, or why the function has failed.
async fn run_function(
    api: &Api,
    script: &str,
    stage: Stage,
    columns: &[Column],
    input: &[u8],
) -> Result<Result<Vec<u8>, FileProblem>, PageError> {
    let unusable = |detail: String| PageError::new(ErrorCode::Program, detail);
    let view = api.program(JAVASCRIPT).await?;
    let manifest = Manifest::parse(&view.manifest).map_err(|error| unusable(error.to_string()))?;
    let (sandbox_code, program) =
        made_ready(&cached_module(api, view.module_sha256).await?).await?;
    let mut runner = Runner {
        sandbox_code,
        program,
        argv_mode: manifest.argv_mode,
        args: Vec::new(),
        seed: JobSeed([0; 32]),
        common: Some(script.as_bytes().to_vec()),
        files: None,
    };
    let stop = Stop::default();

    let query = submitter::sums::function::entry_query();
    let loaded = runner.load_script(query, &stop).await?;
    runner.args = submitter::sums::function::args(&manifest, &loaded, (columns, input))
        .map_err(|error| unusable(error.to_string()))?;

    let run = runner
        .run_within(stage, (runner.seed, 0), input, &FunctionRun::LIMITS, &stop)
        .await?;
    Ok(match run.outcome.status {
        // Without a reduce function, the output is the input.
        Status::Ok if stage == Stage::Reduce && run.output.to_vec() != input => Ok(
            submitter::sums::function::result_text(&runner.args, &run.output.to_vec()).into_bytes(),
        ),
        Status::Ok => Ok(run.output.to_vec()),
        Status::Exit => Err(FileProblem::Function(run.stderr.trim().to_owned())),
        status => Err(FileProblem::Function(format!(
            "it has ended with {status:?}"
        ))),
    })
}
