//! The jobs that this browser has helped with.

use super::counts::as_number;
use crate::api;
use crate::components::short::short_id;
use crate::compute::use_compute;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::HelpedJob;
use shared::api::accounts::NodeJob;
use shared::api::routes;
use shared::ids::JobId;
use shared::program::is_ad_hoc_name;
use yew::prelude::*;

/// Maximum number of rows.
const SHOWN: usize = 8;
/// Time between two requests for the server's counts, ms.
const REFRESH_MS: u32 = 10_000;

/// Shows nothing before the first verified result.
#[component]
pub(crate) fn Helped() -> Html {
    let texts = use_texts();
    let phase = use_compute().view.snapshot.phase;
    let jobs = use_helped_jobs(Some(phase));
    if jobs.is_empty() {
        return Html::default();
    }
    let results = texts.say("home-helped-results");
    let row = |job: &HelpedJob| {
        let count = texts.number(as_number(job.results));
        html! {
            <tr key={job.job_id.to_string()}>
                <td><PageLink to={Route::Job { id: job.job_id }}>{ title(&texts, &job.title, &job.program, job.job_id) }</PageLink></td>
                <td class="num" data-label={results.clone()}>{ count }</td>
            </tr>
        }
    };
    html! {
        <section class="stack" aria-labelledby="helped">
            <h2 id="helped">{ texts.say("home-helped") }</h2>
            <table id="helped-list" class="dense">
                <thead><tr>
                    <th scope="col">{ texts.say("home-helped-job") }</th>
                    <th scope="col" class="num">{ &results }</th>
                </tr></thead>
                <tbody>{ jobs.iter().take(SHOWN).map(row).collect::<Html>() }</tbody>
            </table>
        </section>
    }
}

/// The jobs that this browser's key has helped with. The server is asked again whenever `occasion`
/// changes, and not at all without one.
#[hook]
pub(crate) fn use_helped_jobs<T>(occasion: Option<T>) -> Vec<HelpedJob>
where
    T: Clone + PartialEq + 'static,
{
    let view = use_compute().view;
    let answer = use_polled_every(REFRESH_MS, view.key().zip(occasion), async |question| {
        let (key, _) = question?;
        Some((key, api::json(&routes::node_work(key)).await.ok()?.jobs))
    });

    let public = answer.filter(|(key, _)| Some(*key) == view.key());
    all_jobs(
        view.history.jobs.clone(),
        public.map_or_default(|(_, jobs)| jobs),
    )
}

/// The server's public jobs, and the others that this browser remembers. The server's count is the
/// one that is shown, because a browser misses the results that are confirmed after Stop.
pub(crate) fn all_jobs(mut jobs: Vec<HelpedJob>, public: Vec<NodeJob>) -> Vec<HelpedJob> {
    for job in public {
        match jobs.iter_mut().find(|known| known.job_id == job.job_id) {
            Some(known) => {
                known.results = job.results;
                known.title = job.title;
            }
            None => jobs.push(HelpedJob {
                job_id: job.job_id,
                title: job.title,
                program: String::new(),
                results: job.results,
            }),
        }
    }
    jobs
}

/// What a job is called. One without a title is called by its program, `name@version`, and the
/// first digits of its id. `program` is empty if the reader does not know it.
pub(crate) fn title(texts: &Texts, title: &str, program: &str, id: JobId) -> String {
    if !title.is_empty() {
        return title.to_owned();
    }
    if program.is_empty() {
        return texts.say_with("home-job", [("job", short_id(id).into())]);
    }
    let program = program_name(texts, program);
    let name = program.split('@').next().unwrap_or_default();
    format!("{name} · {}", short_id(id))
}

/// What a program, given as `name@version`, is called in lists. An upload has no name of its own.
pub(crate) fn program_name(texts: &Texts, program: &str) -> String {
    let name = program.split('@').next().unwrap_or_default();
    if is_ad_hoc_name(name) {
        let id = name.strip_prefix("x-").unwrap_or(name);
        texts.say_with("home-uploaded-tool", [("id", id.into())])
    } else {
        program.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;

    #[test]
    fn the_server_counts_public_jobs_and_the_browser_the_others() {
        let remembered = [1, 2, 3].map(|id| HelpedJob {
            job_id: JobId([id; 32]),
            title: String::new(),
            program: String::new(),
            results: 6,
        });
        let public = [(1, 9), (2, 5), (4, 3)].map(|(id, results)| NodeJob {
            job_id: JobId([id; 32]),
            title: String::new(),
            results,
            ended_at_ms: None,
        });

        let jobs = all_jobs(remembered.into(), public.into());
        let counts: Vec<u64> = jobs.iter().map(|job| job.results).collect();
        assert_eq!(counts, [9, 5, 6, 3]);
    }

    #[test]
    fn a_job_without_a_title_is_called_by_its_program() {
        let texts = Texts::whole(Language::English);
        for (given, program, name) in [
            ("Rain", "python@1.0.0", "Rain"),
            ("", "python@1.0.0", "python · abababab"),
            ("", "x-e1ff2e72@0.0.0", "Uploaded tool e1ff2e72 · abababab"),
            ("", "", "Job abababab"),
        ] {
            assert_eq!(title(&texts, given, program, JobId([0xab; 32])), name);
        }
    }

    #[test]
    fn an_upload_is_listed_as_a_tool_and_other_programs_by_their_names() {
        let texts = Texts::whole(Language::English);
        for (program, name) in [
            ("x-e1ff2e72@0.0.0", "Uploaded tool e1ff2e72"),
            ("x-ray@1.0.0", "x-ray@1.0.0"),
        ] {
            assert_eq!(program_name(&texts, program), name);
        }
    }
}
