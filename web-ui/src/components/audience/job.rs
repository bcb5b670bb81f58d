//! Who can read what of a job. Must agree with `Audience::sees` in the coordinator.

use super::{Audience, Row, Subject};
use crate::components::job::share::expiry::expiry_in_words;
use crate::submitter::use_polled_answer;
use crate::texts::Texts;
use page_protocol::requests::job::{InputAccess, Link};
use page_protocol::submit::{JobUpdate, POOL_POLICY};
use shared::api::public::{InputReaders, JobLink, SharedInputs};
use shared::job::Shown;
use shared::source::Reach;
use shared::source::readership::Readership;
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests for the links of a job, ms.
const REFRESH_MS: u32 = 10_000;

/// The settings that decide who reads a job.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct JobSharing {
    pub(crate) shown: Shown,
    /// Name of its project; empty if it has none.
    pub(crate) project: String,
    pub(crate) link: JobLink,
    pub(crate) inputs: SharedInputs,
    /// The shared data that it reads, as `NAME` or `NAME@VERSION`.
    pub(crate) source: Option<String>,
    /// Its selection policy, as text.
    pub(crate) policy: String,
    /// Whether it exists already, so that its outputs may have been published as shared data.
    pub(crate) is_posted: bool,
}

impl JobSharing {
    /// The present settings of a posted job.
    pub(crate) fn of(update: &JobUpdate, link: &JobLink, inputs: &SharedInputs) -> Self {
        let listing = update.listing.as_ref();
        Self {
            shown: listing.map_or(Shown::Nothing, |listing| listing.shown),
            project: String::new(),
            link: link.clone(),
            inputs: inputs.clone(),
            source: update.source.clone(),
            policy: update.view.policy.clone(),
            is_posted: true,
        }
    }

    pub(super) fn source_name(&self) -> Option<&str> {
        self.source.as_deref()?.trim().split('@').next()
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct PostedJobAudienceProps {
    pub(crate) id: &'static str,
    pub(crate) update: Rc<JobUpdate>,
}

/// The audience of the job that its owner has open, for a form that adds tasks to it.
#[component]
pub(crate) fn PostedJobAudience(
    PostedJobAudienceProps { id, update }: &PostedJobAudienceProps,
) -> Html {
    let owner = Some(update.view.submitter_key);
    let link = use_polled_answer(REFRESH_MS, owner, Some(Link::Get), ()).answer;
    let has_link = link.as_ref().map(|link| link.link.is_some());
    let inputs = use_polled_answer(REFRESH_MS, owner, Some(InputAccess::Get), has_link).answer;
    html! {
        if let (Some(link), Some((_, inputs))) = (link, inputs.as_deref()) {
            <Audience id={*id} of={Subject::Job(JobSharing::of(update, &link, inputs))} />
        }
    }
}

/// `input` is the source that the job reads.
pub(super) fn rows(texts: &Texts, job: &JobSharing, input: Option<&Readership>) -> Vec<Row> {
    let mut rows = vec![everybody(texts, job, input)];
    if job.link.link.is_some() {
        let end = expiry_in_words(texts, job.link.expires_at_ms);
        rows.push(link_holders(texts, input).and(end));
    }
    if job.inputs.link.is_some() {
        let end = expiry_in_words(texts, job.inputs.expires_at_ms);
        rows.push(input_readers(texts, InputReaders::Link).and(end));
    }
    if job.is_posted {
        let who = texts.say("audience-data-readers");
        rows.push(Row::new("readers", who, texts.say("audience-data-read")));
    }

    let mut volunteers = Row::volunteers(texts, texts.say("audience-tasks"));
    if let Some(group) = job.policy.strip_prefix(POOL_POLICY) {
        volunteers.who = texts.say_with("audience-group", [("name", group.into())]);
    }
    rows.extend([volunteers, Row::operators_of_uploads(texts)]);
    rows
}

pub(super) fn everybody(texts: &Texts, job: &JobSharing, input: Option<&Readership>) -> Row {
    let page = match job.shown {
        Shown::Nothing => texts.say("audience-shown-nothing"),
        Shown::Progress => texts.say("audience-shown-progress"),
        Shown::Picture => texts.say("audience-shown-picture"),
        Shown::Result => texts.say("audience-shown-result"),
    };

    let mut row = Row::everybody(texts, page);
    if matches!(job.shown, Shown::Picture | Shown::Result) {
        row = may_quote(texts, row, input);
    }
    if job.shown == Shown::Result && job.inputs.readers == InputReaders::Everybody {
        row = row.and(texts.say("audience-public-inputs"));
        row = row.and(expiry_in_words(texts, job.inputs.expires_at_ms));
    }
    if !job.project.is_empty() {
        let name = job.project.as_str();
        row = row.and(texts.say_with("audience-in-project", [("name", name.into())]));
    }

    row.and(texts.say("audience-job-on-ledger"))
}

pub(super) fn link_holders(texts: &Texts, input: Option<&Readership>) -> Row {
    let who = texts.say("audience-link");
    let row = Row::new("link", who, texts.say("audience-link-reads"));
    may_quote(texts, row, input)
}

pub(super) fn input_readers(texts: &Texts, readers: InputReaders) -> Row {
    let who = match readers {
        InputReaders::Nobody => texts.say("audience-only-you"),
        InputReaders::Link => texts.say("audience-inputs-link"),
        InputReaders::Everybody => texts.say("audience-everybody"),
    };
    Row::new("inputs", who, texts.say("audience-inputs-read"))
}

/// Warns that readers of the outputs may learn about a source that they cannot read.
fn may_quote(texts: &Texts, row: Row, input: Option<&Readership>) -> Row {
    match input {
        Some(input) if input.owner_key.is_some() && input.reach == Reach::Readers => {
            let name = input.name.as_str();
            row.and(texts.say_with("audience-quotes", [("name", name.into())]))
        }
        _ => row,
    }
}
