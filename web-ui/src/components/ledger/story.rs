//! What happened in some blocks, in words: one paragraph for each job, and one for each other entry.

use super::subjects::Blocks;
use super::titles::JobTitles;
use super::words::entry_line;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use page_protocol::ledger::ListedBlock;
use shared::ids::{JobId, NodeKey};
use shared::ledger::entry::done::DoneReason;
use shared::ledger::entry::statement::Statement;
use std::collections::BTreeSet;
use yew::prelude::*;

/// Maximum number of paragraphs.
const SHOWN: usize = 12;

/// What the blocks say about one job.
#[derive(Debug, Default, PartialEq)]
struct JobStory {
    /// Its number of tasks, if it was posted in these blocks.
    posted: Option<u32>,
    results: u32,
    volunteers: BTreeSet<NodeKey>,
    /// Results with a vote against them.
    disputed: u32,
    reused: u32,
    failed: u32,
    end: Option<DoneReason>,
}

#[derive(Debug, PartialEq)]
enum Event<'a> {
    Job(JobId, JobStory),
    Other(&'a Statement),
}

/// The events with the height of their last entry, the newest first.
fn events(blocks: &Blocks) -> Vec<(u64, Event<'_>)> {
    let mut events = Vec::new();
    let entries = blocks
        .iter()
        .flat_map(|(height, entries)| entries.iter().map(|entry| (*height, entry)));
    for (height, entry) in entries.rev() {
        let id = match entry {
            Statement::Job(id, _) => *id,
            Statement::Cert(cert) => cert.job_id,
            Statement::Fail(fail) => fail.job_id,
            Statement::Done(done) => done.job_id,
            Statement::Reuse(reuse) => reuse.job_id,
            Statement::Header(_) => continue,
            _ => {
                events.push((height, Event::Other(entry)));
                continue;
            }
        };
        let known = events.iter_mut().find_map(|(_, event)| match event {
            Event::Job(job, story) if *job == id => Some(story),
            _ => None,
        });
        if let Some(story) = known {
            story.add(entry);
        } else {
            let mut story = JobStory::default();
            story.add(entry);
            events.push((height, Event::Job(id, story)));
        }
    }
    events
}

impl JobStory {
    fn add(&mut self, entry: &Statement) {
        match entry {
            Statement::Job(_, job) => self.posted = Some(job.task_count),
            Statement::Cert(cert) => {
                self.results += 1;
                self.disputed += u32::from(!cert.dissent.is_empty());
                self.volunteers
                    .extend(cert.agree.iter().map(|vote| vote.node_key));
            }
            Statement::Fail(_) => self.failed += 1,
            Statement::Reuse(reuse) => self.reused += reuse.task_count(),
            Statement::Done(done) => self.end = Some(done.reason),
            _ => {}
        }
    }

    fn words(&self, texts: &Texts) -> String {
        let some = |count: u32| Some(count).filter(|count| *count > 0);
        let sentences = [
            self.posted
                .map(|count| texts.say_with("entry-story-posted", [("count", count.into())])),
            self.posted
                .is_none()
                .then(|| texts.say("entry-story-earlier")),
            some(self.results).map(|count| {
                texts.say_with(
                    "entry-story-results",
                    [
                        ("count", count.into()),
                        ("volunteers", self.volunteers.len().into()),
                    ],
                )
            }),
            some(self.disputed)
                .map(|count| texts.say_with("entry-story-disputed", [("count", count.into())])),
            some(self.reused)
                .map(|count| texts.say_with("entry-story-reused", [("count", count.into())])),
            some(self.failed)
                .map(|count| texts.say_with("entry-story-failed", [("count", count.into())])),
            self.end.map(|reason| match reason {
                DoneReason::Complete => texts.say("entry-story-complete"),
                DoneReason::Cancelled => texts.say("entry-story-cancelled"),
                DoneReason::Expired => texts.say("entry-story-expired"),
                DoneReason::Stopped => texts.say("entry-story-stopped"),
            }),
        ];
        sentences
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// Shows nothing until a block is read.
pub(super) fn story(
    texts: &Texts,
    titles: &JobTitles,
    listed: &[ListedBlock],
    blocks: &Blocks,
) -> Html {
    let (Some((from, _)), Some((to, _))) = (blocks.first_key_value(), blocks.last_key_value())
    else {
        return Html::default();
    };
    let paragraph = |(height, event): &(u64, Event<'_>)| {
        let block = listed.iter().find(|block| block.view.height == *height);
        let time = block.map_or_default(|block| texts.time(block.view.time_ms));
        let what = match event {
            Event::Job(id, story) => {
                let name = texts.say_with("entry-story-job", [("job", titles.name(*id).into())]);
                let name = match titles.find(*id) {
                    Some(title) => {
                        html! { <PageLink to={Route::Job { id: *id }}>{ title }</PageLink> }
                    }
                    None => name.into(),
                };
                html! { <><h3>{ name }</h3><p>{ story.words(texts) }</p></> }
            }
            Event::Other(entry) => html! { <p>{ entry_line(texts, titles, entry) }</p> },
        };
        html! {
            <li>
                <p class="note"><PageLink to={Route::Block { height: *height }}>{ time }</PageLink></p>
                <div>{ what }</div>
            </li>
        }
    };
    let events = events(blocks);
    let more = events.len().saturating_sub(SHOWN);
    html! {
        <section class="stack" aria-labelledby="story-heading">
            <h2 id="story-heading">{ texts.say("entry-story") }</h2>
            <ul class="lines story" role="list" id="story">{ for events.iter().take(SHOWN).map(paragraph) }</ul>
            <p class="note">
                if more > 0 {
                    { texts.say_with("entry-story-more", [("count", more.into())]) }{ " " }
                }
                { texts.say_with("entry-story-blocks", [("from", (*from).into()), ("to", (*to).into())]) }
            </p>
        </section>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;
    use shared::ledger::fixture::{cert, fail, id_of, job, policy};

    #[test]
    fn a_job_is_told_once_over_all_blocks_and_the_newest_event_comes_first() {
        let job = job();
        let result = |task, answers: &[u8]| Statement::Cert(Box::new(cert(&job, task, answers)));
        let blocks = Blocks::from([
            (
                4,
                [
                    Statement::Job(id_of(&job), Box::new(job.clone())),
                    result(0, &[0, 0, 1]),
                ]
                .into(),
            ),
            (5, [Statement::Policy(Box::new(policy(1)))].into()),
            (
                6,
                [result(1, &[0, 0]), Statement::Fail(Box::new(fail(&job, 2)))].into(),
            ),
        ]);
        let events = events(&blocks);
        let [
            (6, Event::Job(_, story)),
            (5, Event::Other(Statement::Policy(_))),
        ] = &events[..]
        else {
            panic!("{events:?}");
        };
        let expected = format!(
            "It was posted with {} tasks. 2 volunteers agreed on 2 results. A volunteer was outvoted on 1 of these results. 1 task got no result.",
            job.task_count
        );
        assert_eq!(story.words(&Texts::whole(Language::English)), expected);
    }
}
