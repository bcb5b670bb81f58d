//! `sum contribute`: answers a question from a file that stays on this machine.

mod standing;

use super::record::Record;
use super::show::question_json;
use super::words::{self, Shown};
use super::{MAX_LISTED, RETRY_TIME, function, named_question, only_question};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::coordinator_args::Session;
use crate::engine_args::EngineArgs;
use crate::failure::{Exit, unreadable, usage, with_exit};
use crate::own_function::read_text;
use crate::print::time;
use crate::short_id::IdArg;
use crate::source::on_ledger::check_on_ledger;
use anyhow::Result;
use clap::Args;
use platform::entropy::random_bytes;
use private_sums::{Measurement, PrivateSum, Step};
use serde_json::{Value, json};
use shared::api::sums::{QuestionState, QuestionView, ReportState};
use shared::ids::QuestionId;
use shared::sum::{FileProblem, Invitation};
use standing::StandingRule;
use std::fs::File;
use std::io::{IsTerminal as _, stdin};
use std::path::{Path, PathBuf};
use submitter::client::Client;
use submitter::connection::HttpTransport;
use submitter::sums::{AsContributor, VerifiedStudy};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum contribute wards --input patients.csv\n  \
    manyhands sum contribute wards --input patients.csv --invitation link.txt --dry-run\n  \
    manyhands sum contribute wards --input patients.csv --standing --program statistics --every 7d\n\n\
    The command shows who asks and the very numbers that would leave, and sends them only if you agree.";

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct ContributeArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Your table: CSV or TSV with the study's columns; other columns are ignored
    #[arg(long, short, value_name = "FILE")]
    input: PathBuf,
    /// File with your invitation link [default: contribute with your own key]
    #[arg(long, value_name = "FILE")]
    invitation: Option<PathBuf>,
    /// The question [default: the only open one that you have not answered]
    #[arg(long, value_name = "ID")]
    question: Option<IdArg<QuestionId>>,
    /// Agree without being asked
    #[arg(long)]
    yes: bool,
    /// Only show the numbers
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Send a number that is out of bounds, to see the aggregators refuse it
    #[arg(long, hide = true)]
    cheat: bool,
    /// Keep running, and answer every question that the options below allow; the file is read anew
    /// each time
    #[arg(long, help_heading = "Standing rule", conflicts_with_all = ["question", "yes", "dry_run"])]
    standing: bool,
    #[command(flatten, next_help_heading = "Standing rule")]
    rule: StandingRule,
    #[command(flatten, next_help_heading = "Functions")]
    engine: EngineArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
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
        let invitation = self
            .invitation
            .as_deref()
            .map(read_invitation)
            .transpose()?;
        let mut session = match invitation {
            Some(_) => self.coordinator.connect(console).await?,
            None => self.coordinator.connect_to_post(console).await?,
        };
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

fn read_invitation(path: &Path) -> Result<Invitation> {
    let text = String::from_utf8(read_text(path)?.0)?;
    let mut fragments = text
        .split_whitespace()
        .filter_map(|word| word.split_once('#'));
    match (
        fragments
            .next()
            .and_then(|(_, fragment)| Invitation::parse(fragment)),
        fragments.next(),
    ) {
        (Some(invitation), None) => Ok(invitation),
        _ => Err(usage(format!(
            "{} must have one whole invitation link, with what follows its #",
            path.display()
        ))),
    }
}

impl Contribution<'_> {
    async fn answer_one(&self) -> Result<()> {
        let (session, name) = (self.session, &self.args.study);
        let view = match &self.args.question {
            Some(id) => named_question(session, name, id).await?,
            None => only_question(
                self.unanswered().await?,
                format!("{name} has no open question that you have not answered"),
            )?,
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
            return Err(with_exit(
                Exit::Conflict,
                "you have answered this question, and each key counts once",
            ));
        }
        let sum = self.client.private_sum(&self.study.rules, &view)?;
        let measurement = self.measure(&sum, &view).await?;
        let mut record = self.record()?;
        session
            .console
            .say(&self.consent_text(&sum, &view, &measurement, &record));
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
            return Err(with_exit(
                Exit::Auth,
                format!(
                    "your key is not admitted; the study's owner does that with: manyhands sum admit {name} {key}"
                ),
            ));
        }
        Ok(state == ReportState::Missing)
    }

    /// Makes the numbers for a question that is on the ledger, and so within the study's budget.
    async fn measure(&self, sum: &PrivateSum, view: &QuestionView) -> Result<Measurement> {
        check_on_ledger(self.session, &view.entry, view.index).await?;
        let path = &self.args.input;
        let wrong = |problem: FileProblem| {
            usage(format!("{}: {problem}\nNothing was sent.", path.display()))
        };
        let file = File::open(path).map_err(|error| unreadable(path, &error))?;
        match sum.plan.read(file).map_err(wrong)? {
            Step::Measured(measurement) => Ok(measurement),
            Step::Run(mut run) => {
                let output = function::map(&self.args.engine, &mut run)?.map_err(wrong)?;
                sum.plan.measure_output(run, &output).map_err(wrong)
            }
        }
    }

    fn consent_text(
        &self,
        sum: &PrivateSum,
        view: &QuestionView,
        measurement: &Measurement,
        record: &Record,
    ) -> String {
        let (VerifiedStudy { rules, view: study }, question) = (&self.study, &sum.open.question);
        let owner = if question.collector_key == rules.owner_key {
            ", the study's owner"
        } else {
            ""
        };
        let admitted = if rules.is_open {
            "anybody may contribute".to_owned()
        } else {
            format!("admitted by the owner: {}", study.admitted)
        };
        let mut pairs = vec![
            ("Study", [rules.name.as_str(), &rules.title].join("  ")),
            ("Who asks", format!("{}{owner}", question.collector_key)),
            ("Asks for", words::asked(&sum.plan)),
        ];
        pairs.extend(sum.plan.function().map(|own| {
            (
                "",
                format!(
                    "read it with: manyhands sum show {} --function {:?}",
                    rules.name, own.name
                ),
            )
        }));
        pairs.extend(
            question
                .purpose
                .lines()
                .map(|line| ("Purpose", line.to_owned())),
        );
        pairs.push(("Closes", format!("{} UTC", time(question.closes_ms))));
        pairs.push((
            "Contributors",
            format!(
                "{admitted}; reports so far: {}; a total needs {}",
                view.counted, rules.min_contributors
            ),
        ));
        pairs.push(("Noise", words::noise(rules)));
        if !rules.epsilon.is_none() {
            pairs.push((
                "",
                format!(
                    "with this answer you have spent {}",
                    rules.epsilon.times(record.count_with(view.id))
                ),
            ));
        }
        pairs.extend(words::aggregators(
            rules,
            &self.session.client.address().text(),
        ));
        let notes = measurement
            .notes
            .iter()
            .map(|note| format!("Note: {note}\n"))
            .collect::<Vec<_>>()
            .concat();
        let (path, rows) = (self.args.input.display(), measurement.rows);
        format!(
            "{}\n\nThese numbers would leave, split into two encrypted shares ({path}, rows: {rows}):\n{}{notes}",
            words::pairs(&pairs),
            words::figures(&measurement.figures, Shown::Report)
        )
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
    json!({ "question": question_json(sum, view), "rows": measurement.rows, "figures": measurement.figures, "notes": notes, "report": state })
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
            "Sent. The aggregators have refused your report."
        }
    }
}
