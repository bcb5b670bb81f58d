//! `project` commands: lasting pages that collect public jobs and recruit volunteers.

mod allow;
mod batches;
pub(crate) mod dates;
mod folder;
mod follow;
mod handover;

use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::usage;
use crate::job_page::site_of;
use crate::print::{plain, plain_lines, table, time};
use anyhow::Result;
use clap::{ArgGroup, Args, Subcommand};
use serde_json::json;
use shared::api::nodes::ProjectRisk;
use shared::api::projects::{ChangeProject, Handover, ProjectTexts, ProjectView, check_name};
use shared::api::public::Hide;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands project create owls --title \"Count the owls\" --purpose \"We map owl calls.\"\n  \
    manyhands job submit --project owls --program wordcount --input calls.txt";

#[derive(Debug, Subcommand)]
pub(super) enum ProjectCommand {
    /// Create a project, and print the address of its page
    #[command(before_help = EXAMPLES)]
    #[command(mut_arg("title", |arg| arg.required(true)), mut_arg("purpose", |arg| arg.required(true)))]
    Create(TextArgs),
    /// Change the title, purpose or public name of your project
    #[command(before_help = "Examples:\n  manyhands project edit owls --by \"Forest Lab\"")]
    #[command(group(ArgGroup::new("texts").args(["title", "purpose", "by"]).multiple(true).required(true)))]
    Edit(TextArgs),
    /// Post an update on the page of your project, or remove one
    #[command(before_help = "Examples:\n  \
        manyhands project post owls --text \"The first 40 owls are on the map.\"\n  \
        manyhands project post owls --remove 1")]
    Post {
        /// The update, in plain text of at most 1,000 characters
        #[arg(long, required_unless_present = "remove")]
        text: Option<String>,
        /// Remove the update with this number, as listed by `project show`
        #[arg(long, value_name = "NUMBER", conflicts_with = "text")]
        remove: Option<u32>,
        #[command(flatten)]
        project: ProjectArgs,
    },
    /// Show a project's progress and updates, and its risk if it is yours
    #[command(before_help = "Examples:\n  manyhands project show owls")]
    Show(ProjectArgs),
    /// Keep the results of your project's jobs in a directory
    #[command(before_help = follow::EXAMPLES)]
    Follow(Box<follow::FollowArgs>),
    /// Offer your project to another key, with its address, volunteers and credit
    #[command(before_help = handover::EXAMPLES)]
    HandOver(handover::HandOverArgs),
    /// Take over a project that is offered to your key
    #[command(before_help = "Examples:\n  manyhands project accept owls")]
    Accept(ProjectArgs),
    /// List the projects of this server
    #[command(before_help = "Examples:\n  manyhands project list")]
    List(CoordinatorArgs),
    /// Delete the page and updates of your project; its jobs stay public
    #[command(before_help = "Examples:\n  manyhands project delete owls")]
    Delete(ProjectArgs),
    /// Let another site show a project's card and read its public data (admins only)
    #[command(before_help = allow::EXAMPLES)]
    Allow(allow::AllowArgs),
    /// Take a project down (admins only); its jobs stay public
    #[command(before_help = "Examples:\n  manyhands project hide owls")]
    Hide {
        /// Restore the project
        #[arg(long)]
        undo: bool,
        #[command(flatten)]
        project: ProjectArgs,
    },
}

#[derive(Debug, Args)]
pub(super) struct ProjectArgs {
    /// Name of the project, as in its address: a-z, 0-9 and hyphens
    #[arg(value_parser = parse_name)]
    name: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct TextArgs {
    /// Title, in at most 60 characters
    #[arg(long)]
    title: Option<String>,
    /// Why people should help, in at most 600 characters
    #[arg(long, value_name = "TEXT")]
    purpose: Option<String>,
    /// Your public name
    #[arg(long, value_name = "NAME")]
    by: Option<String>,
    #[command(flatten)]
    project: ProjectArgs,
}

pub(super) fn parse_name(name: &str) -> Result<String, String> {
    check_name(name).map(|()| name.to_owned())
}

impl ProjectCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let (project, change) = match self {
            Self::Create(args) => (&args.project, ChangeProject::Create(args.texts("", "", ""))),
            Self::Edit(args) => {
                let session = args.project.coordinator.connect(console).await?;
                let old = session.client.project(&args.project.name).await?.project;
                let texts = args.texts(&old.title, &old.by, &old.purpose);
                (&args.project, ChangeProject::Edit(texts))
            }
            Self::Post {
                text,
                remove,
                project,
            } => {
                let add = ChangeProject::AddUpdate(text.clone().unwrap_or_default());
                (project, remove.map_or(add, ChangeProject::RemoveUpdate))
            }
            Self::Delete(project) => (project, ChangeProject::Delete {}),
            Self::Show(project) => return project.show(console).await,
            Self::Follow(args) => return Box::pin(args.run(console)).await,
            Self::HandOver(args) => return args.run(console).await,
            Self::Accept(project) => {
                return handover::take_step(project, Handover::Accept {}, console).await;
            }
            Self::Allow(args) => return args.run(console).await,
            Self::Hide { undo, project } => return project.hide(!undo, console).await,
            Self::List(coordinator) => return list(&coordinator.connect(console).await?).await,
        };
        project.change(&change, console).await
    }
}

impl TextArgs {
    /// The given texts, with these in place of missing ones.
    fn texts(&self, title: &str, by: &str, purpose: &str) -> ProjectTexts {
        ProjectTexts {
            title: self.title.as_deref().unwrap_or(title).to_owned(),
            by: self.by.as_deref().unwrap_or(by).to_owned(),
            purpose: self.purpose.as_deref().unwrap_or(purpose).to_owned(),
        }
    }
}

impl ProjectArgs {
    fn url(&self, session: &Session) -> String {
        format!("{}/projects/{}", site_of(&session.client), self.name)
    }

    async fn change(&self, change: &ChangeProject, console: &Console) -> Result<()> {
        change.check().map_err(usage)?;
        let session = self.coordinator.connect_to_post(console).await?;
        let (name, url) = (&self.name, self.url(&session));
        session.client.change_project(name, change).await?;
        let answer = json!({"name": name, "url": url});
        session.print.show(&answer, || match change {
            ChangeProject::Delete {} => format!("project {name} is deleted"),
            _ => url,
        })
    }

    async fn hide(&self, hidden: bool, console: &Console) -> Result<()> {
        let (name, session) = (&self.name, self.coordinator.connect(console).await?);
        let project = session.client.hide_project(name, &Hide { hidden }).await?;
        let state = if hidden { "taken down" } else { "public" };
        session
            .print
            .show(&project, || format!("project {name} is {state}"))
    }

    async fn show(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_look(console).await?;
        let view = session.client.project(&self.name).await?;
        let (url, mut risk) = (self.url(&session), None);
        if session.client.submitter_key() == Some(view.project.owner_key) {
            risk = Some(session.client.project_risk(&self.name).await?);
        }
        let shown = ShownProject { view, url, risk };
        session.print.show(&shown, || shown.text())
    }
}

#[derive(serde::Serialize)]
struct ShownProject {
    #[serde(flatten)]
    view: ProjectView,
    url: String,
    risk: Option<ProjectRisk>,
}

impl ShownProject {
    fn text(&self) -> String {
        let (view, project) = (&self.view, &self.view.project);
        let mut rows = vec![
            ("title", project.title.clone()),
            ("by", project.by.clone()),
            ("purpose", project.purpose.clone()),
            ("page", self.url.clone()),
            ("open jobs", view.open_jobs.to_string()),
            (
                "tasks done",
                format!("{} of {}", view.tasks_done, view.task_count),
            ),
            ("tasks failed", view.tasks_failed.to_string()),
            ("unconfirmed", view.unconfirmed.to_string()),
            ("volunteers", view.helper_count.to_string()),
        ];
        let date = |name, at: Option<_>| at.map(|at| (name, format!("{} UTC", time(at))));
        rows.extend(date("deadline", view.deadline_ms));
        rows.extend(date("kept until", view.kept_until_ms));
        rows.extend(
            project
                .offered_to
                .map(|key| ("offered to", key.to_string())),
        );
        for origin in &project.origins {
            rows.push(("allowed site", origin.clone()));
        }
        rows.extend(self.risk.map(|risk| ("risk", risk_text(risk))));
        for update in &view.updates {
            let (number, at) = (update.number, time(update.at_ms));
            rows.push(("update", format!("{number}, {at} UTC\n{}", update.text)));
        }
        // Indented, so that a line of the owner's text cannot pass for a field.
        let indent = |text: &str| plain_lines(text).replace('\n', &format!("\n{:13}", ""));
        let lines = rows
            .iter()
            .map(|(name, text)| format!("{name:13}{}", indent(text)));
        lines.collect::<Vec<_>>().join("\n")
    }
}

fn risk_text(risk: ProjectRisk) -> String {
    let (Some(three), Some(seven)) = (risk.wrong(3), risk.wrong(7)) else {
        return "nobody takes this project now".to_owned();
    };
    let [liars, three, seven] = [risk.liars(), three, seven].map(|share| share * 100.0);
    let estimate = if risk.networks == 1 {
        "with only one network, one person could decide every vote; invite people from elsewhere"
            .to_owned()
    } else {
        format!(
            "if {liars:.0} % of them lie together (the largest network, at least 5 %), the vote alone\n\
             accepts a wrong result for {three:.2} % of tasks at --trust 3, and {seven:.2} % at --trust 7"
        )
    };
    format!(
        "taking it now: {}, by choice: {}, proven: {}, networks: {}\n{estimate}",
        risk.volunteers, risk.chosen, risk.proven, risk.networks
    )
}

async fn list(session: &Session) -> Result<()> {
    let projects = session.client.projects().await?;
    let rows = projects
        .iter()
        .map(|one| vec![plain(&one.name), plain(&one.title), plain(&one.by)]);
    session
        .print
        .show(&projects, || table(&["NAME", "TITLE", "BY"], rows))
}
