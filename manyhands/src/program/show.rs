//! `program show`: a published program and the public jobs that use it, or a selection policy.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, plain_lines, size, table, time};
use crate::short_id::IdColumn;
use anyhow::Result;
use clap::Args;
use serde::Serialize;
use shared::api::jobs::Headline;
use shared::api::programs::ProgramView;
use shared::api::public::PublicJob;
use shared::job::Policy;
use shared::program::manifest::Manifest;
use shared::selection::PolicyManifest;
use std::fmt::Write as _;
use submitter::policy::check_policy;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program show wordcount\n  \
    manyhands program show wordcount@1.2.1 --json\n  \
    manyhands program show careful";

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// NAME@VERSION, or NAME to show the newest version and the jobs of all versions
    program: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// All that is shown.
#[derive(Debug, Serialize)]
struct Shown {
    program: ProgramView,
    /// Newest first.
    jobs: Vec<PublicJob>,
}

/// All that is shown of a selection policy.
#[derive(Debug, Serialize)]
struct PolicyDetails {
    program: ProgramView,
    /// How a job names it.
    policy: String,
    summary: String,
    script: Option<String>,
}

impl ShowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let client = &session.client;
        let program = client.program(&self.program).await?;
        if PolicyManifest::is_policy(&program.manifest) {
            let asked = self.program.parse::<Policy>().ok();
            let asked = asked.and_then(|policy| policy.program());
            let hashes = asked.unwrap_or_else(|| program.as_policy());
            let manifest = check_policy(client.chain(), &program, hashes)?;
            let details = PolicyDetails {
                program,
                policy: Policy::Program(hashes).to_string(),
                summary: manifest.summary,
                script: manifest.script,
            };
            return session.print.show(&details, || policy_text(&details));
        }
        let name = format!("{}@", program.name);
        let version = self.program.contains('@').then(|| label(&program));
        // The search also finds this text in titles and purposes.
        let mut jobs = client
            .public_jobs(version.as_ref().unwrap_or(&name))
            .await?;
        jobs.retain(|job| match &version {
            Some(version) => job.program == *version,
            None => job.program.starts_with(&name),
        });
        let shown = Shown { program, jobs };
        session.print.show(&shown, || text(&shown))
    }
}

fn label(program: &ProgramView) -> String {
    format!("{}@{}", program.name, program.version)
}

fn policy_text(details: &PolicyDetails) -> String {
    let program = &details.program;
    let mut text = format!("{}, a selection policy\n", plain(&label(program)));
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<11}{value}");
    };
    add("summary", &plain(&details.summary));
    add("publisher", &program.publisher_key);
    add("published", &time(program.created_at_ms));
    add("hashes", &details.policy);
    if let Some(reason) = &program.withdrawn {
        add("withdrawn", &plain(reason));
    }
    let Some(script) = &details.script else {
        return text + "\nIt is a WebAssembly module and has no script\n";
    };
    // In JavaScript, a carriage return alone ends a line too, and with it a comment.
    let script = script.replace("\r\n", "\n").replace('\r', "\n");
    text + "\n" + &plain_lines(&script)
}

fn text(Shown { program, jobs }: &Shown) -> String {
    let mut text = format!("{}\n", plain(&label(program)));
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<11}{value}");
    };
    if let Ok(manifest) = Manifest::parse(&program.manifest) {
        add("summary", &plain(&manifest.summary));
    }
    add("publisher", &program.publisher_key);
    add("published", &time(program.created_at_ms));
    add("size", &size(program.module_bytes));
    if let Some(reason) = &program.withdrawn {
        add("withdrawn", &plain(reason));
    }
    if jobs.is_empty() {
        return text + "\nNo public job uses it\n";
    }
    let ids = IdColumn::of(jobs.iter().map(|job| job.job_id));
    let head = ["JOB", "STATE", "PROGRAM", "CREATED", "BY", "TITLE"];
    text + "\nPublic jobs\n" + &table(&head, jobs.iter().map(|job| row(job, ids)))
}

fn row(job: &PublicJob, ids: IdColumn) -> Vec<String> {
    vec![
        ids.text(&job.job_id),
        Headline::of(job.state, job.tasks.failed, job.task_count)
            .with_reason(job.waiting)
            .words(),
        plain(&job.program),
        time(job.created_at_ms),
        plain(&job.by),
        plain(&job.title),
    ]
}
