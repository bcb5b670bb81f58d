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
use shared::sum::{FileNote, FileProblem, Invitation};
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

const ANSWERED: &str = "this key or link has answered already, and counts once. If that was not you, ask the study's owner for a new link";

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
    /// The file's decimal mark, for numbers such as 1.200: point or comma [default: guessed, with a
    /// note]
    #[arg(long, value_name = "MARK", value_parser = decimal_mark)]
    decimal_mark: Option<char>,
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
        let invitation = self
            .invitation
            .as_deref()
            .map(|path| read_invitation(path, &self.study))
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

fn read_invitation(path: &Path, study: &str) -> Result<Invitation> {
    if path.to_string_lossy().contains(Invitation::PREFIX) {
        return Err(usage(
            "the link is a secret: save it in a file, and name that file",
        ));
    }
    let text = String::from_utf8(read_text(path)?.0)?;
    let words = text.split(|sign: char| sign.is_whitespace() || "<>\"".contains(sign));
    let links: Vec<_> = words.filter_map(|word| word.split_once('#')).collect();
    let parsed = match links.as_slice() {
        [(page, fragment)] => Invitation::parse(fragment).zip(page.rsplit('/').next()),
        _ => None,
    };
    match parsed {
        Some((invitation, name)) if name == study => Ok(invitation),
        Some((_, name)) => Err(usage(format!(
            "{} has a link to the study {name:?}",
            path.display()
        ))),
        None => Err(usage(format!(
            "{} must have one whole invitation link on one line, with what follows its #",
            path.display()
        ))),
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
        let measurement = self.measure(&sum, &view).await?;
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
            let words = match self.args.invitation {
                Some(_) => "the link is damaged, or the study's owner has taken it back".to_owned(),
                None => format!(
                    "your key is not admitted. Use your link with --invitation, or ask the study's owner to run: manyhands sum admit {name} {key}"
                ),
            };
            return Err(with_exit(Exit::Auth, words));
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
        match sum
            .plan
            .read_with(file, self.args.decimal_mark)
            .map_err(wrong)?
        {
            Step::Measured(measurement) => Ok(measurement),
            Step::Run(mut run) => {
                let output = function::map(
                    &self.args.engine,
                    &run.script,
                    std::mem::take(&mut run.input),
                )?
                .map_err(wrong)?;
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
            ("Owner", rules.owner_key.to_string()),
            ("Who asks", format!("{}{owner}", question.collector_key)),
            ("Asks for", words::asked(&sum.plan)),
        ];
        pairs.extend(sum.plan.function().map(|own| {
            (
                "",
                format!(
                    "read it with: manyhands sum show {} --function {}",
                    rules.name,
                    own.program()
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
