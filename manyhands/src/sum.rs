//! `sum` commands: private sums, for the owners of studies, their contributors and collectors.

mod admit;
mod ask;
mod contribute;
mod create;
mod function;
mod link;
mod record;
mod rules_file;
mod show;
mod total;
mod words;

use super::console::Console;
use super::coordinator_args::{CoordinatorArgs, Session};
use super::failure::{Exit, usage, with_exit};
use super::short_id::{IdArg, ListedId};
use anyhow::Result;
use clap::Subcommand;
use private_sums::encryption::HpkeSecret;
use shared::api::sums::QuestionView;
use shared::ids::QuestionId;
use shared::program::is_program_name;
use std::time::Duration;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum create wards --rules wards.toml\n  \
    manyhands sum invite wards --count 3\n  \
    manyhands sum ask wards --mean stay --by ward\n  \
    manyhands sum contribute wards --input patients.csv\n  \
    manyhands sum total wards --wait\n\n\
    Nobody votes on a private sum. The coordinator and one storage node each get a\n\
    share of every contributor's numbers. One share alone reveals nothing, but both\n\
    together reveal the numbers, so the two servers must have different operators.";

/// Most studies or questions that a command reads.
const MAX_LISTED: usize = 10_000;
/// Requests survive a restart of either aggregator that takes no longer.
const RETRY_TIME: Duration = Duration::from_mins(2);

#[derive(Debug, Subcommand)]
pub(super) enum SumCommand {
    /// Create a study: the rules under which contributors' data may be added up
    #[command(before_help = create::EXAMPLES)]
    Create(create::CreateArgs),
    /// List the storage nodes that serve as the second aggregator
    #[command(before_help = "Examples:\n  manyhands sum helpers")]
    Helpers(CoordinatorArgs),
    /// Admit contributors to your study, or remove them
    #[command(before_help = admit::ADMIT_EXAMPLES)]
    Admit(admit::AdmitArgs),
    /// Create invitation links for your study, one for each contributor
    #[command(before_help = admit::INVITE_EXAMPLES)]
    Invite(admit::InviteArgs),
    /// List the keys that you have admitted to your study, and who has answered
    #[command(before_help = "Examples:\n  manyhands sum contributors wards")]
    Contributors(admit::ContributorsArgs),
    /// List the studies
    #[command(before_help = "Examples:\n  manyhands sum list")]
    List(CoordinatorArgs),
    /// Show the rules and the questions of a study
    #[command(before_help = "Examples:\n  manyhands sum show wards")]
    Show(show::ShowArgs),
    /// Ask a study's contributors a question
    #[command(before_help = ask::EXAMPLES)]
    Ask(Box<ask::AskArgs>),
    /// Answer a question using your data file, which stays on this machine
    #[command(before_help = contribute::EXAMPLES)]
    Contribute(Box<contribute::ContributeArgs>),
    /// Close a question before its deadline
    #[command(before_help = "Examples:\n  manyhands sum close wards")]
    Close(total::CloseArgs),
    /// Verify and print the total of your question, or a total that the study shares with
    /// contributors
    #[command(before_help = total::EXAMPLES)]
    Total(Box<total::TotalArgs>),
}

impl SumCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Create(args) => args.run(console).await,
            Self::Helpers(args) => create::list_helpers(args, console).await,
            Self::Admit(args) => args.run(console).await,
            Self::Invite(args) => args.run(console).await,
            Self::Contributors(args) => args.run(console).await,
            Self::List(args) => show::list(args, console).await,
            Self::Show(args) => args.run(console).await,
            Self::Ask(args) => args.run(console).await,
            Self::Contribute(args) => args.run(console).await,
            Self::Close(args) => args.run(console).await,
            Self::Total(args) => args.run(console).await,
        }
    }
}

fn name(text: &str) -> Result<String, String> {
    if is_program_name(text) {
        return Ok(text.to_owned());
    }
    Err("the name of a study has 2 to 40 lower-case letters, digits and hyphens, and begins with a letter".to_owned())
}

/// The key to which this user's totals are encrypted. It follows from the submitter key.
fn collector_secret(session: &Session) -> Result<HpkeSecret> {
    let key = session
        .client
        .key()
        .ok_or_else(|| with_exit(Exit::Auth, "this needs your key"))?;
    Ok(HpkeSecret::derive(&key.seed()))
}

impl ListedId for QuestionId {
    const WHAT: &'static str = "question";
    const A_WHAT: &'static str = "a question";
    const LIST: &'static str = "manyhands sum show STUDY";

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let mut ids = Vec::new();
        for study in client.studies(MAX_LISTED).await? {
            let questions = client
                .questions(&study.rules.name, false, MAX_LISTED)
                .await?;
            ids.extend(questions.iter().map(|question| question.id));
        }
        Ok(ids)
    }
}

/// The question of a study that the user has named.
async fn named_question(
    session: &Session,
    study: &str,
    id: &IdArg<QuestionId>,
) -> Result<QuestionView> {
    let id = match id.whole() {
        Some(id) => id,
        None => id.find(
            session
                .client
                .questions(study, false, MAX_LISTED)
                .await?
                .iter()
                .map(|question| question.id),
        )?,
    };
    let view = session.client.question(id).await?;
    if view.study != study {
        return Err(usage(format!("the question {id} is not one of {study}")));
    }
    Ok(view)
}

/// The only one of these questions. `none` is the message if there is none.
fn only_question(mut questions: Vec<QuestionView>, none: String) -> Result<QuestionView> {
    if questions.len() > 1 {
        let ids: Vec<String> = questions
            .iter()
            .map(|question| words::short(question.id))
            .collect();
        return Err(usage(format!(
            "several questions are open; name one with --question: {}",
            ids.join(", ")
        )));
    }
    questions
        .pop()
        .ok_or_else(|| with_exit(Exit::NotFound, none))
}
