//! Says who will be able to read which data. It stands beside the button of every form that posts,
//! publishes or shares.

mod job;
mod source;

pub(crate) use job::{JobSharing, PostedJobAudience};
pub(crate) use source::{NextVersion, use_readership, versions_in_words};

use crate::texts::{Language, Texts, use_texts};
use shared::api::public::InputReaders;
use shared::source::readership::Versions;
use yew::prelude::*;

/// What a form gives to others.
#[derive(Clone, PartialEq)]
pub(crate) enum Subject {
    /// A job, with everybody who can read something of it.
    Job(JobSharing),
    /// The public page of a job.
    PublicPage(JobSharing),
    /// A new link to the result of a job.
    Link(JobSharing),
    /// The inputs of a job.
    Inputs(InputReaders),
    /// The next version of a source.
    Version(NextVersion),
    /// A standing job, with the source that gets its outputs, if there is one.
    StandingJob(Option<NextVersion>),
    /// Access for one more key to a source that keeps these versions.
    Access(Versions),
    /// The texts on the page of a project.
    Project,
    /// A study with its questions, answers and totals.
    Study { shares_total: bool },
}

#[derive(Properties, PartialEq)]
pub(crate) struct AudienceProps {
    #[prop_or_default]
    pub(crate) id: Option<&'static str>,
    pub(crate) of: Subject,
}

/// One group of people, and what they can read.
struct Row {
    /// Names the group in the markup.
    name: &'static str,
    who: String,
    reads: Vec<String>,
    /// The members, if they are known.
    members: Vec<Html>,
}

#[component]
pub(crate) fn Audience(AudienceProps { id, of }: &AudienceProps) -> Html {
    let texts = use_texts();
    let input_name = match of {
        Subject::Job(sharing) | Subject::PublicPage(sharing) | Subject::Link(sharing) => {
            sharing.source_name()
        }
        _ => None,
    };
    let input = use_readership(input_name, ()).answer;
    let input = input.as_deref();

    let rows = match of {
        Subject::Job(sharing) => job::rows(&texts, sharing, input),
        Subject::PublicPage(sharing) => vec![job::everybody(&texts, sharing, input)],
        Subject::Link(_) => vec![job::link_holders(&texts, input)],
        Subject::Inputs(readers) => vec![job::input_readers(&texts, *readers)],
        Subject::Version(next) => source::of_version(&texts, next),
        Subject::StandingJob(next) => source::of_standing_job(&texts, next.as_ref()),
        Subject::Access(kept) => vec![source::new_reader(&texts, *kept)],
        Subject::Project => vec![Row::everybody(&texts, texts.say("audience-project"))],
        Subject::Study { shares_total } => of_study(&texts, *shares_total),
    };
    let heading = match of {
        Subject::Job(_) => texts.say("audience"),
        _ => texts.say("audience-afterwards"),
    };

    html! {
        <figure id={*id} class="audience">
            <figcaption>{ heading }</figcaption>
            <dl class="pairs" aria-live="polite">{ for rows.into_iter().map(|row| row.draw(&texts)) }</dl>
        </figure>
    }
}

fn of_study(texts: &Texts, shares_total: bool) -> Vec<Row> {
    let mut servers = Row::operators(texts, texts.say("audience-study-shares"));
    let who = if shares_total {
        servers = servers.and(texts.say("audience-study-site"));
        texts.say("audience-study-contributors")
    } else {
        texts.say("audience-study-owner")
    };
    vec![
        Row::everybody(texts, texts.say("audience-study-public")),
        Row::new("total", who, texts.say("audience-study-total")),
        servers,
    ]
}

impl Row {
    fn new(name: &'static str, who: String, reads: String) -> Self {
        Self {
            name,
            who,
            reads: vec![reads],
            members: Vec::new(),
        }
    }

    fn everybody(texts: &Texts, reads: String) -> Self {
        Self::new("everybody", texts.say("audience-everybody"), reads)
    }

    fn volunteers(texts: &Texts, reads: String) -> Self {
        Self::new("volunteers", texts.say("audience-volunteers"), reads)
    }

    fn operators(texts: &Texts, reads: String) -> Self {
        Self::new("operators", texts.say("audience-operators"), reads)
    }

    /// The server and its storage nodes have all that is uploaded.
    fn operators_of_uploads(texts: &Texts) -> Self {
        Self::operators(texts, texts.say("audience-everything"))
    }

    /// Adds a sentence.
    fn and(mut self, sentence: String) -> Self {
        self.reads.push(sentence);
        self
    }

    fn draw(self, texts: &Texts) -> Html {
        let space = match texts.language() {
            Language::English => " ",
            Language::Chinese => "",
        };
        html! {
            <>
                <dt>{ self.who }</dt>
                <dd data-who={self.name}>
                    { self.reads.join(space) }
                    if !self.members.is_empty() {
                        <ul>{ for self.members }</ul>
                    }
                </dd>
            </>
        }
    }
}
