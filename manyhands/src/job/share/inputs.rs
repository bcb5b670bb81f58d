//! `job share --inputs`: lists what readers would get, and shares it once the user has confirmed.

use crate::coordinator_args::Session;
use crate::expiry::until;
use crate::failure::usage;
use crate::job_page::{is_link, page_of};
use crate::print::{excerpt, size};
use anyhow::Result;
use clap::ValueEnum;
use serde_json::json;
use shared::api::public::{InputReaders, ShareInputs};
use shared::ids::JobId;
use submitter_core::reports::InputList;

// The variants have no doc comments, so that the help stays short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum ReadersArg {
    Nobody,
    Link,
    Everybody,
}

pub(super) async fn share_inputs(
    session: &Session,
    job: JobId,
    readers: ReadersArg,
    expires_in_days: Option<u32>,
    is_confirmed: bool,
) -> Result<()> {
    let client = &session.client;
    let (readers, who) = match readers {
        ReadersArg::Nobody if expires_in_days.is_some() => {
            return Err(usage("--days cannot be used with --inputs nobody"));
        }
        ReadersArg::Nobody => (InputReaders::Nobody, None),
        ReadersArg::Link => (InputReaders::Link, Some("Anyone with the new link")),
        ReadersArg::Everybody => (InputReaders::Everybody, Some("Everybody")),
    };
    if let Some(who) = who {
        let list = client.input_list(job).await?;
        session.console.say(&format!("{who} will be able to read:"));
        for line in visible(&list) {
            session.console.say(&format!("  {line}"));
        }
        if !is_confirmed {
            return Err(usage(
                "nothing was shared; readers can keep what they download. To share it, add --yes",
            ));
        }
    }
    let request = ShareInputs {
        readers,
        expires_in_days,
    };
    let shared = client.share_inputs(job, &request).await?;
    let has_link = shared.link.as_deref().is_some_and(is_link);
    if shared.readers != readers || has_link != (readers == InputReaders::Link) {
        let reason = "the job's inputs are not shared as it was asked for";
        return Err(client.not_understood(reason).into());
    }
    let expires_at_ms = shared.expires_at_ms;
    if expires_at_ms.is_some() {
        let until = until(expires_at_ms);
        session
            .console
            .say(&format!("The inputs are shared{until}."));
    }
    let page = page_of(client, job);
    let link = shared.link.filter(|_| has_link);
    let url = match &link {
        Some(link) => Some(format!("{page}#{link}")),
        None => who.map(|_| page),
    };
    let answer = json!({ "job_id": job, "inputs": readers, "link": link, "url": url, "expires_at_ms": expires_at_ms });
    session.print.show(&answer, || {
        url.unwrap_or_else(|| format!("the inputs of job {job} are not shared"))
    })
}

/// What readers get, one thing on each line.
fn visible(list: &InputList) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(bytes) = list.data_bytes {
        let bytes = size(bytes);
        lines.push(format!(
            "the input of every task, with any file names and parameters ({bytes})"
        ));
    }
    if list.has_common {
        lines.push("the function or common file".to_owned());
    }
    for file in &list.files {
        let (name, bytes) = (excerpt(&file.name), size(file.bytes));
        lines.push(format!("the file {name} ({bytes})"));
    }
    if list.more_files > 0 {
        lines.push(format!("further files: {}", list.more_files));
    }
    lines.push("the job's title and the program's arguments".to_owned());
    lines.push("the output of every task, and the result".to_owned());
    if list.is_over_source {
        lines.push("but not the shared data, which keeps its own readers".to_owned());
    }
    lines
}
