//! `sum list` and `sum show`.

use super::{MAX_LISTED, words};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use crate::print::{plain, table, time};
use anyhow::Result;
use clap::Args;
use private_sums::{PrivateSum, read_form};
use serde_json::{Value, json};
use shared::api::sums::QuestionView;
use shared::ids::Digest;
use shared::sum::form::{Form, Statistics};
use submitter::sums::VerifiedStudy;

pub(super) async fn list(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let studies = session.client.studies(MAX_LISTED).await?;
    let rows = studies.iter().map(|VerifiedStudy { rules, view }| {
        let admitted = if rules.is_open {
            "anybody".to_owned()
        } else {
            view.admitted.to_string()
        };
        vec![
            rules.name.clone(),
            admitted,
            view.questions.to_string(),
            plain(&rules.title),
        ]
    });
    let value: Vec<Value> = studies.iter().map(study_json).collect();
    session.print.show(&value, || {
        table(&["NAME", "CONTRIBUTORS", "QUESTIONS", "TITLE"], rows)
    })
}

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Print only the script of the function with this name or SHA-256
    #[arg(long, value_name = "FUNCTION")]
    function: Option<String>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ShowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let study = session.client.study(&self.study, None).await?;
        let Some(name) = &self.function else {
            return print(
                &session,
                &study,
                &session
                    .client
                    .questions(&self.study, false, MAX_LISTED)
                    .await?,
            );
        };
        let functions = read_form(&study.rules)?.functions;
        // A name must not pass for the hash of another script.
        let hash = name.parse::<Digest>().ok();
        let function = functions.iter().find(|function| {
            hash.map_or(function.name == *name, |hash| function.program() == hash)
        });
        let function = function.ok_or_else(|| {
            with_exit(
                Exit::NotFound,
                format!("{} has no function {name:?}", self.study),
            )
        })?;
        session.print.show(function, || function.script.clone())
    }
}

fn study_json(VerifiedStudy { rules, view }: &VerifiedStudy) -> Value {
    json!({
        "id": view.id,
        "name": rules.name,
        "title": rules.title,
        "owner_key": rules.owner_key,
        "helper": rules.helper,
        "anybody": rules.is_open,
        "admitted": view.admitted,
        "min_contributors": rules.min_contributors,
        "every_seconds": rules.interval_s,
        "epsilon": rules.epsilon.number(),
        "budget": rules.budget.number(),
        "spent": rules.epsilon.times(view.questions).number(),
        "collectors": rules.collectors,
        "programs": rules.programs,
        "index": view.index,
    })
}

pub(super) fn question_json(sum: &PrivateSum, view: &QuestionView) -> Value {
    let question = &sum.open.question;
    json!({
        "id": view.id,
        "study": sum.study.name,
        "collector_key": question.collector_key,
        "asked": sum.plan.asked(),
        "program": question.program,
        "purpose": question.purpose,
        "closes_ms": question.closes_ms,
        "state": view.state,
        "reason": view.reason,
        "counted": view.counted,
        "waiting": view.waiting,
        "refused": view.refused,
        "index": view.index,
        "total_index": view.total_index,
    })
}

pub(super) fn print(
    session: &Session,
    study: &VerifiedStudy,
    questions: &[QuestionView],
) -> Result<()> {
    let (client, form) = (&session.client, read_form(&study.rules)?);
    let (mut values, mut rows) = (Vec::new(), Vec::new());
    for view in questions {
        let sum = client.private_sum(&study.rules, view)?;
        values.push(question_json(&sum, view));
        let closes = time(sum.open.question.closes_ms);
        rows.push(vec![
            words::short(view.id),
            words::state(view),
            words::reports(view),
            closes,
            plain(&words::asked(&sum.plan)),
        ]);
    }
    let value = json!({ "study": study_json(study), "form": form, "questions": values });
    session.print.show(&value, || {
        let rules = words::pairs(&rules(study, &form, &client.address().text()));
        if rows.is_empty() {
            return rules;
        }
        format!(
            "{rules}\n\n{}",
            table(
                &["QUESTION", "STATE", "REPORTS", "CLOSES (UTC)", "ASKS FOR"],
                rows
            )
        )
    })
}

pub(super) fn rules(
    VerifiedStudy { rules, view }: &VerifiedStudy,
    form: &Form,
    coordinator: &str,
) -> Vec<(&'static str, String)> {
    let contributors = match view.admitted_at_ms {
        _ if rules.is_open => "anybody".to_owned(),
        Some(at) => format!(
            "admitted by the owner: {}, the last at {} UTC",
            view.admitted,
            time(at)
        ),
        None => "none admitted yet".to_owned(),
    };
    let mut pairs = vec![
        ("Study", [rules.name.as_str(), &rules.title].join("  ")),
        ("Owner", rules.owner_key.to_string()),
        (
            "Contributors",
            format!("{contributors}; a total needs {}", rules.min_contributors),
        ),
        (
            "Rows",
            if form.options.exactly_one_row {
                "exactly 1 for each contributor".to_owned()
            } else {
                format!("at most {} for each contributor", form.max_rows)
            },
        ),
    ];
    let mut list = |name, values: Vec<String>| {
        pairs.extend(
            std::iter::once(name)
                .chain(std::iter::repeat(""))
                .zip(values),
        );
    };
    list("Columns", form.columns.iter().map(words::column).collect());
    let bins = (form.options.max_bins).map(|most| format!("at most {most} of a column of numbers"));
    list("Bins", bins.into_iter().collect());
    let groups = form
        .options
        .group_by
        .iter()
        .map(|columns| match columns.len() {
            0 => "none".to_owned(),
            _ => format!("only by {}", columns.join(", ")),
        });
    list("Groups", groups.collect());
    let built_in = rules
        .programs
        .contains(&Statistics::program())
        .then(|| "statistics: counts, sums, means and histograms".to_owned());
    let functions = form.functions.iter().map(|function| {
        format!(
            "{}: {}; SHA-256 {}",
            function.name,
            words::range(function.range),
            function.program()
        )
    });
    list("Programs", built_in.into_iter().chain(functions).collect());
    list(
        "Collectors",
        std::iter::once("the owner".to_owned())
            .chain(rules.collectors.iter().map(ToString::to_string))
            .collect(),
    );
    let interval = match rules.interval_s {
        0 => String::new(),
        seconds => format!(
            "; at most one in {}",
            indicatif::HumanDuration(std::time::Duration::from_secs(seconds.into()))
        ),
    };
    let most = rules
        .max_questions()
        .map_or_default(|most| format!(" of {most}"));
    pairs.push(("Questions", format!("{}{most}{interval}", view.questions)));
    pairs.push(("Noise", words::noise(rules)));
    pairs.extend(words::exposure(rules).map(|warning| ("", warning.to_owned())));
    pairs.extend((form.options.share_total).then(|| ("Totals", words::SHARED.to_owned())));
    pairs.extend(words::aggregators(rules, coordinator));
    pairs
}
