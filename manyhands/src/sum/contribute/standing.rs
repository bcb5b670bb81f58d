//! `sum contribute --standing`: a machine answers the questions that its rule allows.

use super::super::record::Record;
use super::super::{show, words};
use super::{Contribution, outcome, summary};
use crate::failure::{Exit, exit_of, in_words, usage};
use crate::print::{line, plain};
use anyhow::Result;
use clap::Args;
use private_sums::{Measurement, Plan, PrivateSum, read_form};
use shared::api::sums::QuestionView;
use shared::ids::{Digest, QuestionId, SubmitterKey, UnixMs};
use shared::sum::form::{Asked, Statistics};
use shared::sum::{Epsilon, Study};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, SystemTime};
use submitter_core::job_request::duration_ms;

const POLL: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub(super) struct StandingRule {
    /// Answer only questions from this collector; can be repeated [default: everyone who may ask
    /// under the rules]
    #[arg(long, value_name = "KEY", requires = "standing")]
    from: Vec<SubmitterKey>,
    /// Run only this program: statistics, or a function's name or SHA-256; can be repeated
    /// [default: statistics]
    #[arg(long, value_name = "PROGRAM", requires = "standing")]
    program: Vec<String>,
    /// Answer at most one question per interval, such as 6h or 7d
    #[arg(long, value_name = "TIME", value_parser = duration_ms, requires = "standing")]
    every: Option<u64>,
    /// Maximum total epsilon to spend on answers to this study
    #[arg(long, value_name = "EPSILON", value_parser = epsilon, requires = "standing")]
    budget: Option<Epsilon>,
}

fn epsilon(text: &str) -> Result<Epsilon, &'static str> {
    let number = text.parse().ok().and_then(Epsilon::from_number);
    number.ok_or("it is a number from 0.001, with at most 3 decimals")
}

/// What is wrong with the file, so that it is read again only when it has changed.
#[derive(Default)]
struct WrongFile {
    /// Its size and the time of its last change.
    version: Option<(u64, SystemTime)>,
    problems: BTreeMap<QuestionId, String>,
}

impl WrongFile {
    fn known(&mut self, path: &Path, question: QuestionId) -> Option<String> {
        let version = path
            .metadata()
            .and_then(|file| Ok((file.len(), file.modified()?)))
            .ok();
        if version.is_none() || version != self.version {
            *self = Self {
                version,
                problems: BTreeMap::new(),
            };
        }
        self.problems.get(&question).cloned()
    }
}

impl StandingRule {
    /// Polls for unanswered questions and answers those that the rule allows. A question that fails
    /// stays unanswered and is tried again in the next round; its problem is reported once. Returns
    /// only with an error that waiting does not fix.
    pub(super) async fn follow(&self, contribution: &Contribution<'_>) -> Result<()> {
        let (study, console) = (&contribution.study.rules, &contribution.session.console);
        let programs = self.programs(study)?;
        let url = contribution.session.client.address().text();
        console.say(&words::pairs(&show::rules(
            &contribution.study,
            &read_form(study)?,
            &url,
        )));
        console.say(&format!(
            "Answering the questions of {} that your rule allows. Press Ctrl-C to stop.",
            study.name
        ));
        if !study.epsilon.is_none() {
            warn_of_repairs(contribution);
        }
        let (mut told, mut wrong) = (BTreeSet::new(), WrongFile::default());
        loop {
            let mut problems = BTreeSet::new();
            let mut unanswered =
                waited_out(contribution.unanswered().await, "", &mut problems)?.unwrap_or_default();
            unanswered.reverse();
            for view in &unanswered {
                let about = format!("Question {} is not answered: ", words::short(view.id));
                waited_out(
                    self.answer(contribution, &programs, view, &mut wrong).await,
                    &about,
                    &mut problems,
                )?;
            }
            problems
                .difference(&told)
                .for_each(|problem| console.say(problem));
            told = problems;
            tokio::time::sleep(POLL).await;
        }
    }

    /// The hashes of the allowed programs. Also checks the rest of the rule against the study.
    fn programs(&self, study: &Study) -> Result<Vec<Digest>> {
        let name = &study.name;
        if let Some(key) = self.from.iter().find(|key| !study.may_ask(**key)) {
            return Err(usage(format!("the rules of {name} do not let {key} ask")));
        }
        if self.budget.is_some() && study.epsilon.is_none() {
            return Err(usage(format!(
                "{name} has no noise, so no budget can limit what it reveals"
            )));
        }
        if self.program.is_empty() {
            // A function can aim at one person, so the user must have read it.
            if !study.programs.contains(&Statistics::program()) {
                return Err(usage(format!(
                    "{name} has only functions; read them, and name those that may run with --program"
                )));
            }
            return Ok(vec![Statistics::program()]);
        }
        let functions = read_form(study)?.functions;
        let hash = |program: &String| {
            let own = || {
                functions
                    .iter()
                    .find(|function| function.name == *program)
                    .map(shared::sum::form::Function::program)
            };
            let hash = (program == "statistics")
                .then(Statistics::program)
                .or(program.parse().ok())
                .or_else(own);
            let hash = hash.filter(|hash| study.programs.contains(hash));
            hash.ok_or_else(|| {
                usage(format!(
                    "{name} has no program {program:?}; see: manyhands sum show {name}"
                ))
            })
        };
        self.program.iter().map(hash).collect()
    }

    /// The option that forbids an answer now.
    fn forbids(
        &self,
        programs: &[Digest],
        sum: &PrivateSum,
        record: &Record,
        now: UnixMs,
    ) -> Option<&'static str> {
        let (question, id) = (&sum.open.question, sum.open.id());
        let forbidden = [
            (
                "--from",
                !self.from.is_empty() && !self.from.contains(&question.collector_key),
            ),
            ("--program", !programs.contains(&question.program)),
            (
                "--budget",
                self.budget
                    .is_some_and(|budget| sum.study.epsilon.times(record.count_with(id)) > budget),
            ),
            (
                "--every",
                self.every
                    .is_some_and(|ms| record.others(id).any(|at| now.since(at) < ms)),
            ),
        ];
        forbidden
            .into_iter()
            .find(|(_, forbids)| *forbids)
            .map(|(option, _)| option)
    }

    async fn answer(
        &self,
        contribution: &Contribution<'_>,
        programs: &[Digest],
        view: &QuestionView,
        wrong: &mut WrongFile,
    ) -> Result<()> {
        let client = &contribution.client;
        let sum = client.private_sum(&contribution.study.rules, view)?;
        let mut record = contribution.record()?;
        if let Some(option) = self.forbids(programs, &sum, &record, client.now()) {
            return Err(usage(format!("{option} forbids it")));
        }
        if let Some(words) = wrong.known(&contribution.args.input, view.id) {
            return Err(usage(words));
        }
        contribution.check_question(&sum, view).await?;
        let measurement = if sum.study.epsilon.is_none() {
            let measured = contribution.measure(&sum.plan).and_then(|measurement| {
                contribution.check_nothing_is_guessed(&measurement)?;
                Ok(measurement)
            });
            measured.inspect_err(|error| {
                if exit_of(error) == Exit::Usage {
                    wrong.problems.insert(view.id, in_words(error));
                }
            })?
        } else {
            contribution.measure_anyway(&sum.plan)
        };
        let state = Some(contribution.send(&sum, &measurement, &mut record).await?);
        tell_repairs(contribution, "Warning", &measurement);
        if contribution.session.print.is_json() {
            return line(&summary(&sum, view, &measurement, state).to_string());
        }
        for note in &measurement.notes {
            contribution.session.console.say(&format!("Note: {note}"));
        }
        line(&format!(
            "Question {} ({}): {}",
            words::short(view.id),
            plain(&words::asked(&sum.plan)),
            outcome(state)
        ))
    }
}

/// Tells the user at the start what answers would change, while there is time to fix the file.
fn warn_of_repairs(contribution: &Contribution<'_>) {
    contribution.session.console.say("This study has noise, so every allowed question is answered, even from a wrong or missing file: silence would tell something about your data.");
    // A count alone reads all columns. A study with only functions has no such question.
    let count = Statistics {
        count: true,
        ..Statistics::default()
    };
    if let Ok(plan) = Plan::new(&contribution.study.rules, Asked::Statistics(count)) {
        let trial = contribution.measure_anyway(&plan);
        tell_repairs(
            contribution,
            "Warning from a trial with all columns",
            &trial,
        );
    }
}

fn tell_repairs(contribution: &Contribution<'_>, heading: &str, measurement: &Measurement) {
    let path = contribution.args.input.display();
    for repair in &measurement.repairs {
        let warning = format!("{heading}: {path}: {repair}");
        contribution.session.console.say(&warning);
    }
}

/// Notes an error that may pass, such as a wrong file or an outage. A coordinator that lies ends
/// the command.
fn waited_out<T>(
    result: Result<T>,
    about: &str,
    problems: &mut BTreeSet<String>,
) -> Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if exit_of(&error) == Exit::VerificationFailed => Err(error),
        Err(error) => {
            problems.insert(format!("{about}{}", in_words(&error)));
            Ok(None)
        }
    }
}
