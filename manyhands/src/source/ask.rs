//! `source ask`: asks the owner of a source to let this key read it.

use super::name;
use super::publication::RETRY_TIME;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::print::time;
use anyhow::Result;
use clap::Args;
use shared::api::problem::ProblemCode;
use shared::api::sources::{MAX_NOTE_CHARS, SourceAccess};
use std::time::Duration;
use submitter::connection::ApiClient;
use submitter::sources::SourceEvents;
use tokio::time::timeout;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source ask logs --note \"Ann of the weather group, for the yearly report\"\n  \
    manyhands source ask logs --wait";

/// Look for the owner's answer this often even without events.
const LONGEST_PAUSE: Duration = Duration::from_hours(1);

#[derive(Debug, Args)]
pub(crate) struct AskArgs {
    /// Name of the source
    #[arg(value_parser = name::parse)]
    name: String,
    /// Who you are and what you need the data for
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    note: String,
    /// Wait until the owner grants access
    #[arg(long)]
    wait: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AskArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if self.note.chars().count() > MAX_NOTE_CHARS {
            let words = format!("the note has more than {MAX_NOTE_CHARS} characters");
            return Err(usage(words));
        }
        let mut session = self.coordinator.connect_to_post(console).await?;
        if self.wait {
            session.retry_for(RETRY_TIME);
        }
        let (client, name) = (&session.client, &self.name);
        let mut access = client.ask_to_read(name, &self.note).await?;
        if self.wait && !access.may_read {
            console.say(&format!("Waiting until the owner of {name} lets you in"));
            console.set(format!("The owner of {name} still sees your request."));
            access = until_let_in(client, name).await?;
        }
        session.print.show(&access, || words(name, access))
    }
}

/// Waits until the owner lets this key in, also while the coordinator is away. Fails if the key
/// does not ask any longer.
async fn until_let_in(client: &ApiClient, name: &str) -> Result<SourceAccess> {
    let mut events = SourceEvents::new(client, name);
    loop {
        match client.source_access(name).await {
            Ok(access) if access.may_read => return Ok(access),
            Ok(access) if access.asked_at_ms.is_none() => {
                let words = format!(
                    "the owner of {name} did not let you in, or did not answer for 30 days"
                );
                return Err(with_exit(Exit::Auth, words));
            }
            Err(error) if !error.is_temporary() => return Err(error.into()),
            // Asked again with the next event.
            _ => {}
        }
        // The first answer says that the stream is open. Nothing that comes later is missed.
        let batch = timeout(LONGEST_PAUSE, events.next()).await;
        // A key that does not ask any longer may not listen.
        if let Ok(Err(error)) = batch
            && !error.is_temporary()
            && error.code() != Some(ProblemCode::Forbidden)
        {
            return Err(error.into());
        }
    }
}

fn words(name: &str, access: SourceAccess) -> String {
    match (access.may_read, access.until_ms) {
        (true, Some(until)) => format!("you may read {name} until {} UTC", time(until)),
        (true, None) => format!("you may read {name}"),
        (false, _) => format!(
            "the owner of {name} sees your request; once it is approved, run: manyhands source follow {name} --into DIR"
        ),
    }
}
