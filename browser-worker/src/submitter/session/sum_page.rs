//! Answers the pages of private sums. A contributor's file is read here, and goes nowhere else but
//! into a sandbox.

use super::account::Account;
use crate::submitter::api::{Api, cached_module};
use crate::submitter::guest::{Runner, made_ready};
use crate::submitter::pinned::Pinned;
use crate::submitter::port::Port;
use crate::submitter::published_result::check_on_ledger;
use crate::submitter::stop::Stop;
use js_sys::Uint8Array;
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError};
use page_protocol::sum::{
    Estimate, MAX_LISTED, OpenedTotal, Overview, Preview, ShownQuestion, StudyPage, StudyRequest,
    SumAnswer, SumRequest,
};
use page_protocol::wire;
use private_sums::encryption::HpkeSecret;
use private_sums::{FunctionRun, MAX_FILE_BYTES, Measurement, Plan, PrivateSum, Step, read_form};
use shared::guest::argv::Stage;
use shared::ids::{Digest, JobSeed, QuestionId};
use shared::program::manifest::Manifest;
use shared::program::{JAVASCRIPT, is_program_name};
use shared::sum::form::Bins;
use shared::sum::form::Column;
use shared::sum::{FileProblem, Invitation, Rules, Signed, Study};
use shared::vote::outcome::Status;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use submitter::error::ClientError;
use submitter::sums::VerifiedStudy;
use submitter::transport::Transport as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// The page also says whether the user has answered so many of the newest questions that have ended.
const RECENT: usize = 3;

#[derive(Debug)]
pub(super) struct SumPage {
    port: Port,
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    /// For each question, the newest numbers that the page was shown, with their request's number.
    measured: RefCell<BTreeMap<QuestionId, (u32, Measured)>>,
}

type Measured = Rc<(PrivateSum, Measurement)>;
type Answered = Result<SumAnswer, PageError>;

impl SumPage {
    pub(super) fn new(port: Port, account: Rc<Account>, pinned: Rc<Pinned>) -> Self {
        Self {
            port,
            account,
            pinned,
            measured: RefCell::default(),
        }
    }

    pub(super) async fn answer(&self, number: u32, request: &[u8], files: Vec<Blob>) {
        if let Some(request) = wire::from_bytes(request) {
            let answer = wire::to_bytes(&Box::pin(self.perform(number, request, files)).await);
            self.port.post(&FromSubmitter::Sum { number, answer });
        }
    }

    async fn perform(&self, number: u32, request: SumRequest, files: Vec<Blob>) -> Answered {
        let (name, invitation, request) = match request {
            SumRequest::OfStudy {
                name,
                invitation,
                request,
            } => (name, invitation, request),
            SumRequest::Overview => return overview(&*self.account.api().await?).await,
            SumRequest::NewSeed => {
                return Ok(SumAnswer::Seed(Digest(
                    self.account.api().await?.transport().random_bytes()?,
                )));
            }
            SumRequest::Create(rules) => {
                self.account.make_key().await?;
                return create(&*self.account.api().await?, *rules).await;
            }
        };
        if !is_program_name(&name) {
            return Err(PageError::new(ErrorCode::NotFound, ""));
        }
        let invitation = invitation.as_deref().and_then(Invitation::parse);
        if invitation.is_none() && matches!(request, StudyRequest::Send { .. }) {
            self.account.make_key().await?;
        }
        let api = self.account.api().await?;
        let study = api.study(&name, invitation.as_ref()).await?;
        let plan = |asked| Plan::new(&study.rules, asked).map_err(ClientError::from);
        Ok(match request {
            StudyRequest::Show => {
                SumAnswer::Study(Box::new(page(&api, study, invitation.as_ref()).await?))
            }
            StudyRequest::Contributors { admit, remove } => {
                api.admit(&study.rules, &admit).await?;
                api.remove_contributors(&name, &remove).await?;
                SumAnswer::Contributors(api.contributors(&name, None).await?)
            }
            StudyRequest::Unanswered(id) => {
                let mut contributors = api.contributors(&name, Some(id)).await?;
                contributors.retain(|one| one.answered == Some(false));
                SumAnswer::Contributors(contributors)
            }
            StudyRequest::Invite { count, url } => {
                let invitations = api.invite(&study.rules, count).await?;
                SumAnswer::Links(
                    invitations
                        .iter()
                        .map(|one| (one.link(&url, &name), one.key.submitter_key()))
                        .collect(),
                )
            }
            StudyRequest::Estimate(asked) => SumAnswer::Estimate(estimate(&study, &plan(asked)?)),
            StudyRequest::Ask {
                asked,
                purpose,
                open_ms,
                seed,
            } => {
                api.ask(
                    &study.rules,
                    &plan(asked)?,
                    purpose,
                    open_ms,
                    HpkeSecret::derive(&seed.0).public(),
                )
                .await?;
                SumAnswer::Done
            }
            StudyRequest::Measure(id) => SumAnswer::Measured(
                self.measure(&api, &study.rules, (id, number), files.first())
                    .await?,
            ),
            StudyRequest::Send { question, preview } => {
                self.send(&api, invitation.as_ref(), question, preview)
                    .await?
            }
            StudyRequest::Close {
                question,
                without_total,
            } => {
                api.close_question(question, without_total).await?;
                SumAnswer::Done
            }
            StudyRequest::Total { question, seed } => {
                let total = self.total(&api, &study.rules, question, (seed, invitation.as_ref()));
                SumAnswer::Total(total.await?)
            }
        })
    }

    /// Makes the numbers for a question that is on the ledger, and so within the study's budget.
    async fn measure(
        &self,
        api: &Api,
        study: &Signed<Study>,
        (id, number): (QuestionId, u32),
        file: Option<&Blob>,
    ) -> Result<Result<Preview, FileProblem>, PageError> {
        let view = api.question(id).await?;
        let sum = api.private_sum(study, &view)?;
        check_on_ledger(&self.pinned, &view.entry, view.index).await?;
        let file = file.ok_or_else(|| PageError::new(ErrorCode::NoInput, ""))?;
        let measurement = match read(file)
            .await
            .and_then(|bytes| sum.plan.read(bytes.as_slice()))
        {
            Ok(Step::Measured(measurement)) => Ok(measurement),
            Ok(Step::Run(run)) => {
                let output =
                    run_function(api, &run.script, Stage::Map, (&run.columns, &run.input)).await?;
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
            let mut measured = self.measured.borrow_mut();
            if measured.get(&id).is_none_or(|(newest, _)| *newest < number) {
                measured.insert(id, (number, Rc::new((sum, measurement))));
            }
            preview
        }))
    }

    async fn send(
        &self,
        api: &Api,
        invitation: Option<&Invitation>,
        question: QuestionId,
        preview: u32,
    ) -> Answered {
        let measured = self
            .measured
            .borrow()
            .get(&question)
            .filter(|(shown, _)| *shown == preview)
            .cloned();
        let (_, measured) = measured.ok_or_else(|| PageError::new(ErrorCode::InputChanged, ""))?;
        let contributor = api.as_contributor(invitation);
        let report = contributor.make_report(&measured.0, &measured.1)?;
        let state = contributor.send_report(question, &report).await?;
        Ok(SumAnswer::Sent(state))
    }

    async fn total(
        &self,
        api: &Api,
        study: &Signed<Study>,
        id: QuestionId,
        (seed, invitation): (Option<Digest>, Option<&Invitation>),
    ) -> Result<Option<OpenedTotal>, PageError> {
        let view = api.question(id).await?;
        let sum = api.private_sum(study, &view)?;
        let own = || seed.map(|seed| HpkeSecret::derive(&seed.0));
        let secret = sum.shared_secret().or_else(own);
        let Some(secret) =
            secret.filter(|secret| secret.public() == sum.open.question.collector_hpke_key)
        else {
            return Ok(None);
        };
        let total = view.total.unwrap_or_default();
        check_on_ledger(&self.pinned, &total, view.total_index).await?;
        let is_collector = api.submitter_key() == Some(sum.open.question.collector_key);
        let reader = api.as_contributor(invitation.filter(|_| !is_collector));
        let (figures, reports) = reader.total(&sum, &total, &secret).await?;
        let result = match sum.plan.function().zip(sum.plan.reduce_input(&figures)) {
            Some((function, input)) => {
                let output =
                    run_function(api, &function.script, Stage::Reduce, (&[], &input)).await?;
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

async fn create(api: &Api, rules: Rules) -> Answered {
    let example = FunctionRun::example(&rules.form.columns);
    for function in &rules.form.functions {
        let output = run_function(
            api,
            &function.script,
            Stage::Map,
            (&rules.form.columns, &example),
        )
        .await?;
        let checked = output.and_then(|output| FunctionRun::check_example(function, &output));
        checked.map_err(|problem| PageError::new(ErrorCode::Rules, problem.to_string()))?;
    }
    api.create_study(rules).await?;
    Ok(SumAnswer::Done)
}

fn estimate(study: &VerifiedStudy, plan: &Plan) -> Estimate {
    Estimate {
        figures: plan.estimate(study.rules.expected_reports(study.view.admitted)),
        many_bins: plan.bins_above(Bins::DEFAULT_LIMIT),
    }
}

async fn overview(api: &Api) -> Answered {
    let studies = api.studies(MAX_LISTED).await?.into_iter();
    let studies = studies
        .map(|study| ((*study.rules).clone(), study.view))
        .collect();
    Ok(SumAnswer::Overview(Overview {
        studies,
        helpers: api.helpers().await?,
    }))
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
    (columns, input): (&[Column], &[u8]),
) -> Result<Result<Vec<u8>, FileProblem>, PageError> {
    let unusable = |detail: String| PageError::new(ErrorCode::Program, detail);
    let view = api.program(JAVASCRIPT).await?;
    let manifest = Manifest::parse(&view.manifest).map_err(|error| unusable(error.to_string()))?;
    let (sandbox_code, program) =
        made_ready(&cached_module(api, view.module_sha256).await?).await?;
    let runner = Runner {
        sandbox_code,
        program,
        argv_mode: manifest.argv_mode,
        args: FunctionRun::args(&manifest, script, (columns, input))
            .map_err(|error| unusable(error.to_string()))?,
        seed: JobSeed([0; 32]),
        common: Some(script.as_bytes().to_vec()),
        files: None,
    };
    let stop = Stop::default();
    let run = runner
        .run_within(stage, (runner.seed, 0), input, &FunctionRun::LIMITS, &stop)
        .await?;
    Ok(match run.outcome.status {
        // Without a reduce function, the output is the input.
        Status::Ok if stage == Stage::Reduce && run.output.to_vec() != input => {
            Ok(FunctionRun::result_text(&runner.args, &run.output.to_vec()).into_bytes())
        }
        Status::Ok => Ok(run.output.to_vec()),
        Status::Exit => Err(FileProblem::Function(run.stderr.trim().to_owned())),
        status => Err(FileProblem::Function(format!(
            "it has ended with {status:?}"
        ))),
    })
}
