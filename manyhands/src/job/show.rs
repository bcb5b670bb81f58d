//! `job show`: what a job is for, how far it is and who helps, for everybody who may see it.

use super::odds::odds;
use super::reuse::reuse_words;
use super::verdict;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, SHORT_RETRY_TIME};
use crate::expiry::until;
use crate::failure::{Exit, usage, with_exit};
use crate::job_page::SharedPage;
use crate::print::{plain, plain_lines, table, time};
use crate::selection_policy::shown::{ShownPolicy, look_up};
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde::Serialize;
use shared::api::jobs::Headline;
use shared::api::jobs::JobView;
use shared::api::problem::ProblemCode;
use shared::api::public::{InputReaders, JobProgress};
use shared::ids::{JobId, UnixMs};
use shared::text::plural::counted;
use shared::text::time_words::time_words;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands job show JOB\n  \
    manyhands job show --link https://hands.example.org/jobs/ID#mhl_…";

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// ID of the job
    #[arg(required_unless_present = "link")]
    job: Option<IdArg<JobId>>,
    /// Show a job from its share link instead of JOB. To hide the link from other users of this
    /// machine, give the name of a file that contains it
    #[arg(long, value_name = "URL", value_parser = SharedPage::from_arg, conflicts_with = "job")]
    link: Option<SharedPage>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    progress: &'a JobProgress,
    time_line: String,
    /// `None` while it runs, once its outputs are deleted, and if the viewer may not see them.
    kept_until_ms: Option<UnixMs>,
    /// `None` if the viewer may not see the signed job.
    selection_policies: Option<&'a [ShownPolicy]>,
    /// `None` unless the viewer is the submitter or an admin.
    sharing: Option<&'a Sharing>,
}

/// Who else can read a job. The links are secrets, so only `job share` prints them.
#[derive(Debug, Serialize)]
struct Sharing {
    has_link: bool,
    link_expires_at_ms: Option<UnixMs>,
    inputs: InputReaders,
    inputs_expire_at_ms: Option<UnixMs>,
}

impl ShowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let coordinator = &self.coordinator;
        let (session, job) = match (&self.link, &self.job) {
            (Some(shared), _) => {
                let connecting = coordinator.connect_by_link(shared, SHORT_RETRY_TIME, console);
                (connecting.await?, shared.job)
            }
            (None, Some(job)) => {
                let session = coordinator.connect_to_look(console).await?;
                let job = find(job, &session.client).await?;
                (session, job)
            }
            (None, None) => return Err(usage("give a JOB or --link URL")),
        };
        let progress = session.client.progress(job).await;
        let mut progress = progress.map_err(|error| self.explain(job, error))?;
        let (mut policies, mut kept_until_ms) = (None, None);
        let mut details = Vec::new();
        if let Some(view) = view_of(&session.client, job).await? {
            policies = Some(Box::pin(policies_of(&session.client, &view)).await?);
            // It is newer, and tells the owner which input is the cause.
            progress.job.verdict = Some(view.verdict());
            kept_until_ms = view.kept_until_ms.filter(|_| !view.outputs_expired);
            details = details_of(&view);
        }
        let sharing = Box::pin(sharing_of(&session.client, job)).await?;
        let shown = Shown {
            progress: &progress,
            time_line: time_line(&progress),
            kept_until_ms,
            selection_policies: policies.as_deref(),
            sharing: sharing.as_ref(),
        };
        let policies = policies.as_deref().unwrap_or_default();
        session.print.show(&shown, || {
            text(&progress, policies, shown.sharing, kept_until_ms, &details)
        })
    }

    /// Says why a job cannot be seen. The server does not tell whether it exists.
    fn explain(&self, job: JobId, error: ClientError) -> anyhow::Error {
        let words = match error.code() {
            Some(ProblemCode::NotFound | ProblemCode::Unauthenticated) if self.link.is_some() => {
                "this link does not work: it may have been revoked, or have expired".to_owned()
            }
            Some(ProblemCode::NotFound | ProblemCode::Unauthenticated) => {
                format!(
                    "there is no public job {job}; its submitter can give you a link to a private one"
                )
            }
            _ => return error.into(),
        };
        with_exit(Exit::NotFound, words)
    }
}

/// Finds a job by the first digits of its id, among the public ones and the user's own.
async fn find(job: &IdArg<JobId>, client: &ApiClient) -> Result<JobId> {
    if let Some(job) = job.whole() {
        return Ok(job);
    }
    let public = client.public_jobs("").await?;
    let mut ids: BTreeSet<JobId> = public.into_iter().map(|job| job.job_id).collect();
    if client.key().is_some() {
        let own = client.jobs(&[]).await?;
        ids.extend(own.into_iter().map(|job| job.job_id));
    }
    job.find_in(ids, "job", "manyhands job list --public")
}

/// `None` if the viewer may see only the progress.
async fn view_of(client: &ApiClient, job: JobId) -> Result<Option<JobView>> {
    match client.job(job).await {
        Ok(view) => Ok(Some(view)),
        Err(error) => match error.code() {
            Some(ProblemCode::NotFound | ProblemCode::Unauthenticated) => Ok(None),
            _ => Err(error.into()),
        },
    }
}

/// The selection policies of a job and its reruns.
async fn policies_of(client: &ApiClient, view: &JobView) -> Result<Vec<ShownPolicy>> {
    let mut signed: BTreeSet<_> = client.signed_policy(view)?.into_iter().collect();
    for rerun in &view.subsets {
        signed.extend(client.signed_policy(&client.job(*rerun).await?)?);
    }
    Ok(look_up(client, signed, Some(view)).await?)
}

async fn sharing_of(client: &ApiClient, job: JobId) -> Result<Option<Sharing>> {
    let link = match client.link(job).await {
        Err(error) if !error.is_temporary() => return Ok(None),
        link => link?,
    };
    let inputs = client.shared_inputs(job).await?;
    Ok(Some(Sharing {
        has_link: link.link.is_some(),
        link_expires_at_ms: link.expires_at_ms,
        inputs: inputs.readers,
        inputs_expire_at_ms: inputs.expires_at_ms,
    }))
}

fn time_line(progress: &JobProgress) -> String {
    match progress.took_ms {
        Some(ms) => format!("took {}", time_words(ms)),
        None => progress.activity().line(),
    }
}

/// The lines about a job's trust level and its reused results.
fn details_of(view: &JobView) -> Vec<(&'static str, String)> {
    let trust = format!(
        "{} volunteers for each task. {}",
        view.trust,
        odds(view.trust)
    );
    let mut lines = vec![("trust", trust)];
    if let Some(words) = reuse_words(view) {
        lines.push(("reuse", words));
    }
    lines
}

/// The lines about a job's project and dates.
fn dates(progress: &JobProgress, kept_until_ms: Option<UnixMs>) -> Vec<(&'static str, String)> {
    let longer = match progress.project {
        Some(_) => ", and longer while its project has open jobs or shows this result",
        None => "",
    };
    let lines = [
        ("project", progress.project.as_deref().map(plain)),
        ("posted", Some(time(progress.job.created_at_ms))),
        (
            "deadline",
            progress.deadline_ms.map(|at| format!("{} UTC", time(at))),
        ),
        (
            "kept until",
            kept_until_ms.map(|at| format!("{} UTC{longer}", time(at))),
        ),
    ];
    let given = lines.into_iter();
    given
        .filter_map(|(name, value)| Some((name, value?)))
        .collect()
}

fn text(
    progress: &JobProgress,
    policies: &[ShownPolicy],
    sharing: Option<&Sharing>,
    kept_until_ms: Option<UnixMs>,
    details: &[(&str, String)],
) -> String {
    let job = &progress.job;
    let title = match job.title.as_str() {
        "" => "A job without a title".to_owned(),
        title => plain(title),
    };
    let mut text = format!("{title}\n");
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<11}{value}");
    };
    if !job.by.is_empty() {
        add("by", &plain(&job.by));
    }
    if !job.purpose.is_empty() {
        let lines = plain_lines(&job.purpose);
        add("purpose", &lines.replace('\n', "\n             "));
    }
    let (tasks, count) = (&job.tasks, job.task_count);
    let of_state = Headline::of(job.state, tasks.failed, count).with_reason(job.waiting);
    let state = progress.activity().headline(of_state).words();
    add(
        "state",
        &format!(
            "{state}; {} of {} done",
            tasks.stored,
            counted(count, "task")
        ),
    );
    let verdict = job.verdict();
    if tasks.stored > 0 || verdict.is_doubted() {
        add(
            "verdict",
            &verdict::advice(job.job_id, &verdict, &BTreeSet::new()),
        );
    }
    if job
        .waiting
        .is_some_and(|reason| reason.can_be_finished_here())
    {
        add("remedy", &verdict::compute_here(job.job_id));
    }
    if let Some(reason) = &progress.reason {
        add("reason", &plain(reason));
    }
    let timing = time_line(progress);
    if !timing.is_empty() {
        add("time", &timing);
    }
    add("program", &plain(&job.program));
    for (name, value) in details {
        add(name, value);
    }
    for policy in policies {
        add("policy", &policy.words("             "));
    }
    if let Some(sharing) = sharing {
        let link = if sharing.has_link { "active" } else { "none" };
        add(
            "link",
            &format!("{link}{}", until(sharing.link_expires_at_ms)),
        );
        let inputs = match sharing.inputs {
            InputReaders::Nobody => "not shared",
            InputReaders::Link => "shared by a link of their own",
            InputReaders::Everybody => "shared with everybody",
        };
        add(
            "inputs",
            &format!("{inputs}{}", until(sharing.inputs_expire_at_ms)),
        );
    }
    for (name, value) in dates(progress, kept_until_ms) {
        add(name, &value);
    }
    add("id", &job.job_id);
    let named = progress.helpers.len();
    let unnamed = (job.helpers as usize).saturating_sub(named);
    add(
        "helpers",
        &format!("{named} with a name, {unnamed} without"),
    );
    if progress.helpers.is_empty() {
        return text;
    }
    let rows = progress.helpers.iter();
    let rows = rows.map(|helper| vec![plain(&helper.name), helper.results.to_string()]);
    text + "\n" + &table(&["HELPER", "RESULTS"], rows)
}

#[cfg(test)]
mod tests {
    use super::text;
    use serde_json::json;

    #[test]
    fn a_job_is_shown_with_its_purpose_and_those_who_help() {
        let progress = json!({
            "job": {
                "job_id": "11".repeat(32), "number": 7, "title": "A fractal", "by": "Ms Abel",
                "purpose": "For class 5b.\nThank you!", "program": "mandelbrot@1.0.0",
                "shown": "progress", "state": "running", "task_count": 36, "helpers": 3,
                "tasks": {"waiting": 30, "running": 2, "voted": 0, "accepted": 0, "stored": 4, "failed": 0},
                "seconds_left": [60, 180], "created_at_ms": 0, "ended_at_ms": null, "picture": null,
            },
            "reason": null, "reruns": 0, "squares": "", "tasks_per_square": 1,
            "activity": {"volunteers": null, "quiet_minutes": 0, "seconds_left": [60, 180]},
            "helpers": [{"name": "Theo\u{1b}", "results": 4}],
        });
        let shown = text(
            &serde_json::from_value(progress).unwrap(),
            &[],
            None,
            None,
            &[],
        );
        let (facts, helpers) = shown.split_once("\n\n").unwrap();
        assert!(
            facts.starts_with("A fractal\n  by         Ms Abel\n"),
            "{facts}"
        );
        for line in [
            "  purpose    For class 5b.\n             Thank you!\n",
            "  state      running; 4 of 36 tasks done\n",
            "  time       1 to 3 minutes left\n",
            "  helpers    1 with a name, 2 without",
        ] {
            assert!(facts.contains(line), "{line}: {facts}");
        }
        assert_eq!(helpers, "HELPER  RESULTS\nTheo\u{fffd}   4\n");
    }
}
