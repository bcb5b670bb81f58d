//! Table of jobs: public ones, or those of this browser's key.

use crate::components::compute::helped::program_name;
use crate::components::headline::{headline, verdict_line};
use crate::components::job::reason::reason_words;
use crate::components::segments::Progress;
use crate::components::short::short_id;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::ProgramLine;
use shared::api::jobs::{Headline, JobView, TaskCounts};
use shared::api::public::PublicJob;
use shared::api::verdict::Verdict;
use shared::ids::{JobId, UnixMs};
use shared::text::plain::plain;
use yew::prelude::*;

/// A job in the table.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Row {
    id: JobId,
    pub(super) title: String,
    /// Who posted it, or its program.
    note: String,
    pub(super) headline: Headline,
    /// Why it has ended. The public list does not say.
    reason: Option<Html>,
    verdict: Verdict,
    /// Tasks whose exit code is an answer count as stored.
    tasks: TaskCounts,
    task_count: u32,
    /// Volunteers whose results counted. `None` in the list of a key's own jobs.
    volunteers: Option<u32>,
    created_at_ms: UnixMs,
}

impl Row {
    pub(super) fn of_public(job: &PublicJob) -> Self {
        Self {
            id: job.job_id,
            title: job.title.clone(),
            note: job.by.clone(),
            headline: Headline::of(job.state, job.tasks.failed, job.task_count)
                .with_reason(job.waiting),
            reason: None,
            verdict: job.verdict(),
            tasks: job.tasks,
            task_count: job.task_count,
            volunteers: Some(job.helpers),
            created_at_ms: job.created_at_ms,
        }
    }

    /// A job without a title is named after its program, as on its page. Its id then tells it from
    /// the other jobs of that program.
    pub(super) fn of_own(texts: &Texts, job: &JobView, programs: &[ProgramLine]) -> Self {
        let program = program_name(texts, &job.program);
        let (title, note) = if job.latest_title().is_empty() {
            let note = format!("{program} · {}", short_id(job.job_id));
            (program_title(texts, &job.program, programs), note)
        } else {
            (job.latest_title().to_owned(), program)
        };
        let tasks = TaskCounts {
            stored: job.tasks.stored.saturating_add(job.answers),
            failed: job.tasks.failed.saturating_sub(job.answers),
            ..job.tasks
        };
        Self {
            id: job.job_id,
            title,
            note,
            headline: Headline::of(job.state, tasks.failed, job.task_count)
                .with_reason(job.waiting),
            reason: reason_words(texts, job.state, job.reason.as_deref()),
            verdict: job.verdict(),
            tasks,
            task_count: job.task_count,
            volunteers: None,
            created_at_ms: job.created_at_ms,
        }
    }
}

/// The title of the program `NAME@VERSION`, such as "Count words".
fn program_title(texts: &Texts, program: &str, programs: &[ProgramLine]) -> String {
    let line = programs.iter().find(|line| line.name == program);
    let words = line.and_then(|line| {
        let own = line.titles.get(texts.language().tag());
        own.or_else(|| line.titles.get("en"))
    });
    words.map_or_else(|| texts.say("job-untitled"), |(title, _)| plain(title))
}

#[derive(Properties, PartialEq)]
pub(super) struct JobTableProps {
    pub(super) id: &'static str,
    pub(super) rows: Vec<Row>,
}

#[component]
pub(super) fn JobTable(JobTableProps { id, rows }: &JobTableProps) -> Html {
    let texts = use_texts();
    let has_volunteers = rows.iter().any(|row| row.volunteers.is_some());
    html! {
        <table class="dense jobs" id={*id}>
            <thead><tr>
                <th scope="col">{ texts.say("jobs-job") }</th>
                <th scope="col">{ texts.say("jobs-state") }</th>
                <th scope="col" class="progress-column">{ texts.say("jobs-progress") }</th>
                if has_volunteers {
                    <th scope="col" class="num">{ texts.say("jobs-volunteers") }</th>
                }
                <th scope="col">{ texts.say("jobs-posted") }</th>
            </tr></thead>
            <tbody>{ for rows.iter().map(|row| line(&texts, row)) }</tbody>
        </table>
    }
}

fn line(texts: &Texts, row: &Row) -> Html {
    let id = row.id;
    let done = texts.say_with(
        "jobs-done",
        [
            ("done", row.tasks.stored.into()),
            ("count", row.task_count.into()),
        ],
    );
    html! {
        <tr key={id.to_string()}>
            <th scope="row">
                <PageLink to={Route::Job { id }}>{ row.title.clone() }</PageLink><br />
                <span class="note">{ &row.note }</span>
            </th>
            <td>
                { headline(texts, row.headline) }
                if let Some(reason) = row.reason.clone() {
                    <br /><span class="note">{ reason }</span>
                }
                { verdict_line(texts, &row.verdict) }
            </td>
            <td class="progress-column">
                <Progress tasks={row.tasks} label={done.clone()} />
                <span class="note">{ done }</span>
            </td>
            if let Some(volunteers) = row.volunteers {
                <td class="num" data-label={texts.say("jobs-volunteers")}>{ texts.number(volunteers) }</td>
            }
            <td>{ texts.time(row.created_at_ms) }</td>
        </tr>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;

    #[test]
    fn a_job_is_named_after_its_program_if_that_has_a_title() {
        let texts = Texts::whole(Language::English);
        let words = ("Count words".to_owned(), String::new());
        let programs = [ProgramLine {
            name: "wordcount@1.0.0".into(),
            summary: String::new(),
            titles: [("en".to_owned(), words)].into(),
            python: None,
        }];
        let title = |program| program_title(&texts, program, &programs);
        assert_eq!(title("wordcount@1.0.0"), "Count words");
        assert_eq!(title("x-e1ff2e72@0.0.0"), "Untitled job");
    }
}
