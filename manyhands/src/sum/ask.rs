//! `sum ask`: asks the contributors of a study.

use super::show::question_json;
use super::total::TotalOutput;
use super::words::{self, Shown};
use super::{RETRY_TIME, collector_secret};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::print::time;
use anyhow::Result;
use clap::ArgGroup;
use clap::Args;
use private_sums::Plan;
use serde_json::json;
use shared::api::sums::QuestionState;
use shared::sum::MAX_OPEN_MS;
use shared::sum::form::{Asked, Bins, Histogram, Statistics};
use submitter::error::ClientError;
use submitter::sums::VerifiedStudy;
use submitter_core::job_request::duration_ms;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum ask wards --mean stay --by ward --purpose 'Planning beds for 2027'\n  \
    manyhands sum ask wards --histogram stay:20 --dry-run\n  \
    manyhands sum ask prices --function regression --wait\n\n\
    The question goes on the public ledger. It closes when all admitted keys have\n\
    answered and there are enough reports for a total, or at its deadline.";

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("what").required(true).multiple(true))]
pub(crate) struct AskArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Count the rows
    #[arg(long, group = "what")]
    count: bool,
    /// Count, sum and mean of a column; can be repeated
    #[arg(long, visible_alias = "mean", value_name = "COLUMN", group = "what")]
    sum: Vec<String>,
    /// Count the rows for each choice of a column, or in bins of its numbers [default: 10 bins];
    /// can be repeated
    #[arg(long, value_name = "COLUMN[:BINS]", group = "what")]
    histogram: Vec<String>,
    /// Group the figures by the choices of this column
    #[arg(long, value_name = "COLUMN")]
    by: Option<String>,
    /// Ask for the numbers computed by a function that the study's rules allow
    #[arg(long, value_name = "NAME", group = "what", conflicts_with_all = ["count", "sum", "histogram", "by"])]
    function: Option<String>,
    /// What the total is for; contributors read this before they agree
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    purpose: String,
    /// How long contributors may answer, such as 30min, 6h or 7d; at most 90d
    #[arg(long, value_name = "TIME", default_value = "7d", value_parser = duration_ms)]
    open_for: u64,
    /// Only show which figures the total would have, and their noise
    #[arg(long, conflicts_with = "wait")]
    dry_run: bool,
    #[command(flatten)]
    total: TotalOutput,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AskArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if self.open_for > MAX_OPEN_MS {
            return Err(usage("a question is open for at most 90d"));
        }
        self.total.check(self.total.wait, &self.coordinator)?;
        let mut session = self.coordinator.connect_to_post(console).await?;
        session.retry_for(RETRY_TIME);
        let VerifiedStudy {
            rules: study,
            view: known,
        } = session.client.study(&self.study, None).await?;
        let plan = Plan::new(&study, self.asked()).map_err(ClientError::from)?;
        let (admitted, least) = (known.admitted, study.min_contributors);
        if !study.is_open && admitted < least {
            console.say(&format!("A total needs {least} reports. Admitted keys so far: {admitted}. Add more with: manyhands sum invite {}", study.name));
        }
        if let Some(Bins { column, count }) = plan.bins_above(Bins::DEFAULT_LIMIT) {
            let limit = Bins::DEFAULT_LIMIT;
            console.say(&format!("Warning: the question has {count} bins of {column:?}. Contributors' machines refuse more than {limit} in a column, unless each contributor allows it with --max-bins {count} or on the page."));
        }
        if self.dry_run {
            if let Some(most) = study.max_questions() {
                console.say(&format!(
                    "Questions that the budget still allows: {}",
                    most.saturating_sub(known.questions)
                ));
            }
            let reports = study.expected_reports(admitted);
            let figures = plan.estimate(reports);
            if !study.epsilon.is_none() && !self.sum.is_empty() {
                console.say(&format!("The noise of a mean is for {reports} contributors with max_rows rows each, spread evenly over any groups. With fewer rows the noise is larger."));
            }
            return session.print.show(&json!({ "figures": figures }), || {
                words::figures(&figures, Shown::Estimate)
            });
        }
        let hpke_key = collector_secret(&session)?.public();
        let view = session
            .client
            .ask(&study, &plan, self.purpose.clone(), self.open_for, hpke_key)
            .await?;
        let (sum, name, id) = (
            session.client.private_sum(&study, &view)?,
            &self.study,
            words::short(view.id),
        );
        if view.state == QuestionState::Failed {
            return Err(with_exit(
                Exit::Failed,
                format!("the question has {}", words::state(&view)),
            ));
        }
        let page = format!(
            "{}/studies/{name}",
            session.client.address().text().trim_end_matches('/')
        );
        console.say(&format!(
            "Asked. Contributors answer until {} UTC: at {page}, or with manyhands sum contribute {name}",
            time(sum.open.question.closes_ms)
        ));
        let later =
            format!("Get the total with: manyhands sum total {name} --question {id} --wait");
        if self.total.wait {
            console.set(later);
            return self.total.deliver(&session, &study, view, None).await;
        }
        console.say(&later);
        session
            .print
            .show(&question_json(&sum, &view), || view.id.to_string())
    }

    fn asked(&self) -> Asked {
        if let Some(name) = &self.function {
            return Asked::Function(name.clone());
        }
        let histograms = self.histogram.iter().map(|text| {
            let with_bins = text
                .rsplit_once(':')
                .and_then(|(column, bins)| Some((column, Some(bins.parse().ok()?))));
            let (column, bins) = with_bins.unwrap_or((text, None));
            Histogram {
                column: column.to_owned(),
                bins,
            }
        });
        Asked::Statistics(Statistics {
            by: self.by.clone(),
            count: self.count,
            sums: self.sum.clone(),
            histograms: histograms.collect(),
        })
    }
}
