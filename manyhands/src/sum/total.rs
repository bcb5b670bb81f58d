//! `sum total` and `sum close`: the end of a question.

use super::link::LinkArgs;
use super::show::question_json;
use super::words::{self, Shown};
use super::{MAX_LISTED, RETRY_TIME, collector_secret, function, named_question, only_question};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::coordinator_args::Session;
use crate::engine_args::EngineArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::output_check::{check_writable, write_error};
use crate::print::plain_lines;
use crate::result_format::{warn_of_spreadsheet_name, write_table};
use crate::short_id::IdArg;
use crate::source::on_ledger::check_on_ledger;
use anyhow::Result;
use clap::Args;
use private_sums::read_form;
use serde_json::json;
use shared::api::sums::{QuestionState, QuestionView};
use shared::ids::QuestionId;
use shared::sum::{Invitation, OpenQuestion, Signed, Study};
use std::path::PathBuf;
use std::time::Duration;
use submitter::output_file::Output;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum total wards --wait\n  \
    manyhands sum total wards --question 1f2e3d4c --output stays.csv";

const POLL: Duration = Duration::from_secs(1);

#[derive(Debug, Args)]
pub(super) struct TotalOutput {
    /// Wait until the question has closed, and print its total
    #[arg(long)]
    pub(super) wait: bool,
    /// Also write the total's table to this file: an Excel workbook for .xlsx, CSV for .csv,
    /// otherwise tab-separated
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    engine: EngineArgs,
}

impl TotalOutput {
    pub(super) fn check(&self, has_total: bool, coordinator: &CoordinatorArgs) -> Result<()> {
        if self.output.is_some() && !has_total {
            return Err(usage("--output needs --wait"));
        }
        coordinator
            .read_files()
            .check_output(self.output.as_deref())?;
        check_writable(self.output.as_deref())
    }

    pub(super) async fn deliver(
        &self,
        session: &Session,
        study: &Signed<Study>,
        view: QuestionView,
        invitation: Option<&Invitation>,
    ) -> Result<()> {
        let (client, console) = (&session.client, &session.console);
        let view = self.ended(session, study, view).await?;
        let sum = client.private_sum(study, &view)?;
        let Some(total) = view
            .total
            .as_ref()
            .filter(|_| view.state == QuestionState::Complete)
        else {
            let (state, counted, least) =
                (words::state(&view), view.counted, study.min_contributors);
            return Err(with_exit(
                Exit::Failed,
                format!(
                    "there is no total; the question has {state} (reports: {counted}, needed: {least})"
                ),
            ));
        };
        check_on_ledger(session, total, view.total_index).await?;
        let secret = sum.shared_secret();
        let secret = secret.map_or_else(|| collector_secret(session), Ok)?;
        let reader = client.as_contributor(invitation);
        let (figures, reports) = reader.total(&sum, total, &secret).await?;
        let output = Output::of(self.output.as_deref(), true);
        if self.output.is_some() {
            warn_of_spreadsheet_name(&output, console);
            let written = write_table(&output, |format| {
                submitter_core::figures::table(&figures, format)
            });
            written.map_err(|error| {
                write_error("the total", &output, &error, "try another --output")
            })?;
        }
        let reducing = sum.plan.function().zip(sum.plan.reduce_input(&figures));
        let reduced = reducing.map_or(Ok(None), |(own, input)| {
            function::reduce(&self.engine, &own.script, &input)
        });
        // The numbers are of use also if `reduce` fails.
        let result = reduced.as_ref().ok().and_then(Option::as_deref);
        let value = json!({ "question": question_json(&sum, &view), "reports": reports, "figures": figures, "result": result });
        if output != Output::Stdout {
            session.print.show(&value, || {
                format!(
                    "{}\n{}",
                    words::figures(&figures, Shown::Total),
                    plain_lines(result.unwrap_or_default())
                )
            })?;
        }
        let noise = if study.epsilon.is_none() {
            "It has no noise."
        } else {
            "NOISE is a standard deviation."
        };
        console.say(&format!(
            "The total is on the ledger. Reports that count: {reports}; refused: {}. {noise}\n\
             Nobody has voted on it: one lying contributor can move a value by MAX SHIFT, and a lying aggregator by any amount.",
            view.refused
        ));
        reduced.map(drop)
    }

    async fn ended(
        &self,
        session: &Session,
        study: &Study,
        mut view: QuestionView,
    ) -> Result<QuestionView> {
        let tell = session.console.notice();
        while !view.state.has_ended() {
            let progress = format!(
                "{}; reports that count: {}, needed: {}",
                words::state(&view),
                words::reports(&view),
                study.min_contributors
            );
            if !self.wait && view.state != QuestionState::Closing {
                let close = if view.counted < study.min_contributors {
                    String::new()
                } else {
                    format!(", or close it with: manyhands sum close {}", study.name)
                };
                let words =
                    format!("the question has no total yet ({progress}); add --wait{close}");
                return Err(with_exit(Exit::Unreachable, words));
            }
            tell(&format!("Question {}: {progress}", words::short(view.id)));
            tokio::time::sleep(POLL).await;
            view = session.client.question(view.id).await?;
        }
        Ok(view)
    }
}

#[derive(Debug, Args)]
pub(crate) struct TotalArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Question to show [default: the newest one that you asked, or else the newest shared one]
    #[arg(long, value_name = "ID")]
    question: Option<IdArg<QuestionId>>,
    #[command(flatten)]
    link: LinkArgs,
    #[command(flatten)]
    total: TotalOutput,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// The questions that this user has asked, newest first.
async fn own_questions(
    session: &Session,
    study: &str,
    only_unfinished: bool,
) -> Result<Vec<QuestionView>> {
    let client = &session.client;
    let mut questions = client.questions(study, only_unfinished, MAX_LISTED).await?;
    questions.retain(|view| {
        OpenQuestion::read(client.chain(), &view.entry)
            .is_ok_and(|open| Some(open.question.collector_key) == client.submitter_key())
    });
    Ok(questions)
}

impl TotalArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        self.total.check(true, &self.coordinator)?;
        let name = &self.study;
        let (mut session, invitation) = self.link.connect(&self.coordinator, name, console).await?;
        session.retry_for(RETRY_TIME);
        let study = session.client.study(name, invitation.as_ref()).await?.rules;
        let is_shared = read_form(&study)?.options.share_total;
        if invitation.is_some() && !is_shared {
            let words = format!("the rules of {name} do not share totals with contributors");
            return Err(with_exit(Exit::Auth, words));
        }
        let view = if let Some(id) = &self.question {
            named_question(&session, name, id).await?
        } else {
            let mut questions = own_questions(&session, name, false).await?;
            if questions.is_empty() && is_shared {
                questions = session.client.questions(name, false, 1).await?;
            }
            questions.into_iter().next().ok_or_else(|| {
                let words = if is_shared {
                    format!("nobody has asked {name} yet")
                } else {
                    format!("your key has not asked {name}, so it cannot read a total")
                };
                with_exit(Exit::NotFound, words)
            })?
        };
        self.total
            .deliver(&session, &study, view, invitation.as_ref())
            .await
    }
}

#[derive(Debug, Args)]
pub(crate) struct CloseArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Question to close [default: your only open one]
    #[arg(long, value_name = "ID")]
    question: Option<IdArg<QuestionId>>,
    /// Close the question even if it has too few valid reports. It then has no total, and reports
    /// still waiting for the second aggregator are discarded
    #[arg(long)]
    without_total: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl CloseArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        let study = client.study(name, None).await?.rules;
        let view = match &self.question {
            Some(id) => named_question(&session, name, id).await?,
            None => only_question(
                own_questions(&session, name, true).await?,
                format!("you have no open question of {name}"),
            )?,
        };
        let (counted, least) = (view.counted, study.min_contributors);
        if view.state == QuestionState::Open && counted < least && !self.without_total {
            let (reports, discards) = (
                words::reports(&view),
                match view.waiting {
                    0 => "",
                    _ => ", and discards the reports that wait for the second aggregator",
                },
            );
            let words = format!(
                "a total needs {least} reports, and it has {reports}; --without-total closes it anyway{discards}"
            );
            return Err(with_exit(Exit::Conflict, words));
        }
        let view = client.close_question(view.id, self.without_total).await?;
        let text = || {
            format!(
                "Question {}: {}",
                words::short(view.id),
                words::state(&view)
            )
        };
        session.print.show(
            &question_json(&client.private_sum(&study, &view)?, &view),
            text,
        )
    }
}
