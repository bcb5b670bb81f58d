//! The jobs that this browser has helped with.

use super::counts::as_number;
use crate::components::short::short_id;
use crate::compute::use_compute;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::HelpedJob;
use shared::ids::JobId;
use shared::program::is_ad_hoc_name;
use yew::prelude::*;

/// Maximum number of rows.
const SHOWN: usize = 8;

/// Shows nothing before the first verified result.
#[component]
pub(crate) fn Helped() -> Html {
    let texts = use_texts();
    let history = use_compute().view.history;
    if history.jobs.is_empty() {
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
                <tbody>{ history.jobs.iter().take(SHOWN).map(row).collect::<Html>() }</tbody>
            </table>
        </section>
    }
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
