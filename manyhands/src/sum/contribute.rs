//! `sum contribute`: answers a question from a file that stays on this machine.

mod consent;
mod standing;

use super::link::LinkArgs;
use super::record::Record;
use super::show::question_json;
use super::{MAX_LISTED, RETRY_TIME, function, named_question, only_question, words};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::coordinator_args::Session;
use crate::engine_args::EngineArgs;
use crate::failure::{Exit, in_words, unreadable, usage, with_exit};
use crate::short_id::IdArg;
use crate::source::on_ledger::check_on_ledger;
use anyhow::Result;
use clap::Args;
use platform::entropy::random_bytes;
use private_sums::{Measurement, Plan, PrivateSum, Step};
use serde_json::{Value, json};
use shared::api::sums::{QuestionState, QuestionView, ReportState};
use shared::ids::QuestionId;
use shared::sum::TableText;
use shared::sum::form::Bins;
use shared::sum::{FileNote, FileProblem};
use standing::StandingRule;
use std::fs::File;
use std::io::{Cursor, IsTerminal as _, Read, stdin};
use std::path::PathBuf;
use submitter::client::Client;
use submitter::connection::HttpTransport;
use submitter::input_files::{Destination, Screening, WorkbookFile};
use submitter::sums::{AsContributor, VerifiedStudy};
use submitter_core::input::DoubtfulRows;
use submitter_core::input::HiddenCells;
use submitter_core::table_text;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum contribute wards --input patients.csv\n  \
    manyhands sum contribute wards --input patients.csv --invitation link.txt --dry-run\n  \
    manyhands sum contribute wards --input patients.csv --standing --program statistics --every 7d\n\n\
    The command shows who is asking and exactly which numbers would be sent, and\n\
    sends them only if you agree.";

const ANSWERED: &str = "this key or link has answered already, and counts once. If that was not you, ask the study's owner for a new link";

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct ContributeArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Your table: CSV, TSV or .xlsx with the study's columns; other columns are ignored
    #[arg(long, short, value_name = "FILE")]
    input: PathBuf,
    /// Sheet to read from an .xlsx file [default: the first visible sheet]
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Whether the hidden and filtered rows and columns of the sheet count: include or exclude
    /// [default: include]
    #[arg(long, value_name = "CHOICE")]
    hidden_cells: Option<HiddenCells>,
    #[command(flatten)]
    link: LinkArgs,
    /// Question to answer [default: the only open one that you have not answered]
    #[arg(long, value_name = "ID")]
    question: Option<IdArg<QuestionId>>,
    /// The file's decimal mark, for numbers such as 1.200: point or comma [default: guessed; the
    /// command prints a note about its guess]
    #[arg(long, value_name = "MARK", value_parser = decimal_mark)]
    decimal_mark: Option<char>,
    /// Refuse a question with more than this many bins or groups in one column; with many bins, a
    /// total can reveal individual rows
    #[arg(long, value_name = "N", default_value_t = Bins::DEFAULT_LIMIT)]
    max_bins: u32,
    /// Agree without a confirmation prompt
    #[arg(long)]
    yes: bool,
    /// Only show the numbers, without sending them
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Send an out-of-range number, to demonstrate that the aggregators refuse it
    #[arg(long, hide = true)]
    cheat: bool,
    /// Keep running, and answer every question that the options below allow; the file is read again
    /// each time. In a study with noise, data that breaks the study's rules is corrected or left
    /// out
    #[arg(long, help_heading = "Standing rule", conflicts_with_all = ["question", "yes", "dry_run"])]
    standing: bool,
    #[command(flatten, next_help_heading = "Standing rule")]
    rule: StandingRule,
    #[command(flatten, next_help_heading = "Functions")]
    engine: EngineArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

fn decimal_mark(text: &str) -> Result<char, &'static str> {
    match text {
        "point" | "." => Ok('.'),
        "comma" | "," => Ok(','),
        _ => Err("it is point or comma"),
    }
}

/// One user in one study.
struct Contribution<'a> {
    args: &'a ContributeArgs,
    session: &'a Session,
    client: Client<AsContributor<'a, HttpTransport>>,
    study: VerifiedStudy,
}

impl ContributeArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        std::fs::metadata(&self.input).map_err(|error| unreadable(&self.input, &error))?;
        let is_workbook = WorkbookFile::at(&self.input).is_some();
        if self.sheet.is_some() && !is_workbook {
            return Err(usage("--sheet needs an .xlsx file as --input"));
        }
        // It would turn the number 1.234 into 1234.
        if self.decimal_mark == Some(',') && is_workbook {
            return Err(usage(
                "a workbook's numbers are read with a decimal point, even if they are shown with a comma: leave out --decimal-mark comma",
            ));
        }
        let connecting = self.link.connect(&self.coordinator, &self.study, console);
        let (mut session, invitation) = connecting.await?;
        session.retry_for(RETRY_TIME);
        let contribution = Contribution {
            args: self,
            study: session
                .client
                .study(&self.study, invitation.as_ref())
                .await?,
            client: session.client.as_contributor(invitation.as_ref()),
            session: &session,
        };
        if self.standing {
            return self.rule.follow(&contribution).await;
        }
        contribution.answer_one().await
    }
}

impl Contribution<'_> {
    async fn answer_one(&self) -> Result<()> {
        let (session, name) = (self.session, &self.args.study);
        let view = match &self.args.question {
            Some(id) => named_question(session, name, id).await?,
            None => self.only_unanswered().await?,
        };
        if view.state != QuestionState::Open {
            return Err(with_exit(
                Exit::Conflict,
                format!(
                    "the question takes no reports; its state is: {}",
                    words::state(&view)
                ),
            ));
        }
        if !self.may_answer(&view).await? {
            return Err(with_exit(Exit::Conflict, ANSWERED));
        }
        let sum = self.client.private_sum(&self.study.rules, &view)?;
        self.check_question(&sum, &view).await?;
        let measurement = self.measure(&sum.plan)?;
        let mut record = self.record()?;
        session
            .console
            .say(&self.consent_text(&sum, &view, &measurement, &record));
        if self.args.yes {
            self.check_nothing_is_guessed(&measurement)?;
        }
        let state = if self.agrees()? {
            Some(self.send(&sum, &measurement, &mut record).await?)
        } else {
            None
        };
        session
            .print
            .show(&summary(&sum, &view, &measurement, state), || {
                outcome(state).to_owned()
            })?;
        if state == Some(ReportState::Refused) {
            return Err(with_exit(Exit::Failed, "the report does not count"));
        }
        Ok(())
    }

    async fn only_unanswered(&self) -> Result<QuestionView> {
        let (name, unanswered) = (&self.args.study, self.unanswered().await?);
        if unanswered.is_empty() {
            let unfinished = self.client.questions(name, true, MAX_LISTED).await?;
            if unfinished
                .iter()
                .any(|view| view.state == QuestionState::Open)
            {
                return Err(with_exit(Exit::Conflict, ANSWERED));
            }
        }
        only_question(
            unanswered,
            format!("{name} has no open question now; see: manyhands sum show {name}"),
        )
    }

    fn record(&self) -> Result<Record> {
        Record::read(
            &self.args.coordinator.data_directory()?,
            self.study.rules.id(),
        )
    }

    /// The open questions for which this key has no report.
    async fn unanswered(&self) -> Result<Vec<QuestionView>> {
        let mut unanswered = Vec::new();
        for view in self
            .client
            .questions(&self.args.study, true, MAX_LISTED)
            .await?
        {
            if view.state == QuestionState::Open && self.may_answer(&view).await? {
                unanswered.push(view);
            }
        }
        Ok(unanswered)
    }

    async fn may_answer(&self, view: &QuestionView) -> Result<bool> {
        let state = self.client.report_state(view.id).await?;
        if let (ReportState::NotAdmitted, Some(key)) = (state, self.client.submitter_key()) {
            let name = &self.args.study;
            let words = if self.args.link.is_given() {
                "the link is damaged, or the study's owner has revoked it".to_owned()
            } else {
                format!(
                    "your key is not admitted. Use your link with --invitation, or ask the study's owner to run: manyhands sum admit {name} {key}"
                )
            };
            return Err(with_exit(Exit::Auth, words));
        }
        Ok(state == ReportState::Missing)
    }

    /// Checks that a question is on the ledger, and so within the study's budget, and that the user
    /// allows its bins. Nothing here depends on the user's data.
    async fn check_question(&self, sum: &PrivateSum, view: &QuestionView) -> Result<()> {
        let limit = self.args.max_bins;
        if let Some(Bins { column, count }) = sum.plan.bins_above(limit) {
            return Err(usage(format!(
                "the question has {count} bins of {column:?}, and this machine allows {limit}, because a bin with one row shows that row. To answer anyway, add --max-bins {count}\nNothing was sent."
            )));
        }
        check_on_ledger(self.session, &view.entry, view.index).await
    }

    /// Makes the numbers from a file that keeps all rules.
    fn measure(&self, plan: &Plan) -> Result<Measurement> {
        let mark = self.args.decimal_mark;
        self.read(plan, |file| plan.read_with(file, mark))?
            .map_err(|problem| {
                let path = self.args.input.display();
                usage(format!("{path}: {problem}\nNothing was sent."))
            })
    }

    /// Makes numbers whatever the file has, so that the missing report cannot tell anything.
    fn measure_anyway(&self, plan: &Plan) -> Measurement {
        let mark = self.args.decimal_mark;
        let cause = match self.read(plan, |file| plan.read_and_repair(file, mark)) {
            Ok(Ok(measurement)) => return measurement,
            Ok(Err(problem)) => problem.to_string(),
            Err(error) => in_words(&error),
        };
        plan.measure_nothing(&format!("the file cannot be used: {cause}"))
    }

    /// Reads the file, and runs the question's function if it has one.
    fn read(
        &self,
        plan: &Plan,
        read: impl FnOnce(TableText) -> Result<Step, FileProblem>,
    ) -> Result<Result<Measurement, FileProblem>> {
        Ok(match table_text::read(self.open()?).and_then(read) {
            Ok(Step::Measured(measurement)) => Ok(measurement),
            Ok(Step::Run(mut run)) => {
                let input = std::mem::take(&mut run.input);
                function::map(&self.args.engine, &run.script, (&run.columns, input))?
                    .and_then(|output| plan.measure_output(run, &output))
            }
            Err(problem) => Err(problem),
        })
    }

    /// The user's table. Of a workbook it is one sheet, as CSV.
    fn open(&self) -> Result<Box<dyn Read>> {
        let path = &self.args.input;
        let Some(workbook) = WorkbookFile::at(path) else {
            let file = File::open(path).map_err(|error| unreadable(path, &error))?;
            return Ok(Box::new(file));
        };
        // The table stays here, and only its sums leave.
        let screening = Screening::new(&[], &[], self.args.hidden_cells, Destination::ThisMachine)?;
        let workbook = workbook.screened(&screening);
        let workbook = workbook.with_sheet(self.args.sheet.as_deref());
        let workbook = workbook.with_doubtful_rows(Some(DoubtfulRows::Skip));
        let csv = workbook.read()?;
        self.session.console.say(&workbook.notes().join("\n"));
        Ok(Box::new(Cursor::new(csv)))
    }

    /// For numbers that nobody looks at before they are sent.
    fn check_nothing_is_guessed(&self, measurement: &Measurement) -> Result<()> {
        let guess = measurement
            .notes
            .iter()
            .find(|note| matches!(note, FileNote::Guessed { .. }));
        guess.map_or(Ok(()), |note| {
            let path = self.args.input.display();
            Err(usage(format!("{path}: {note}, which is a guess; add --decimal-mark point or comma\nNothing was sent.")))
        })
    }

    fn agrees(&self) -> Result<bool> {
        if self.args.yes || self.args.dry_run {
            return Ok(self.args.yes);
        }
        if !stdin().is_terminal() {
            return Err(usage(
                "nothing was sent; to agree without a terminal, add --yes",
            ));
        }
        self.session.console.set("Nothing was sent.");
        self.session.console.say("Send them? [y/N]");
        let mut answer = String::new();
        stdin().read_line(&mut answer)?;
        self.session.console.set("");
        Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
    }

    async fn send(
        &self,
        sum: &PrivateSum,
        measurement: &Measurement,
        record: &mut Record,
    ) -> Result<ReportState> {
        let report = match self.client.submitter_key().filter(|_| self.args.cheat) {
            Some(key) => sum.forged_report(measurement, key, random_bytes())?,
            None => self.client.make_report(sum, measurement)?,
        };
        record.add(sum.open.id(), self.client.now())?;
        Ok(self.client.send_report(sum.open.id(), &report).await?)
    }
}

fn summary(
    sum: &PrivateSum,
    view: &QuestionView,
    measurement: &Measurement,
    state: Option<ReportState>,
) -> Value {
    let notes: Vec<String> = measurement.notes.iter().map(ToString::to_string).collect();
    json!({ "question": question_json(sum, view), "rows": measurement.rows, "figures": measurement.figures, "notes": notes, "repairs": measurement.repairs, "report": state })
}

const fn outcome(state: Option<ReportState>) -> &'static str {
    match state {
        None => "Nothing was sent.",
        Some(ReportState::Counted) => {
            "Sent. Both aggregators have verified your report, and it counts."
        }
        Some(ReportState::Waiting) => {
            "Sent. Your report counts once the second aggregator has verified it."
        }
        Some(ReportState::Refused | ReportState::Missing | ReportState::NotAdmitted) => {
            "Sent. The aggregators have refused your report, or the question has ended without it."
        }
        Some(ReportState::Unknown) => "Sent. This version does not know the state of your report.",
    }
}
