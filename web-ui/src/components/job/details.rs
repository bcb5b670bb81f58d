//! Program, settings and times of a job, for those who want to know.

use super::known::JobUpdateProps;
use super::result::is_zip_redundant;
use super::zip::SaveFiles;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::POOL_POLICY;
use shared::api::jobs::JobView;
use shared::program::{JAVASCRIPT, is_python};
use shared::text::shell::quoted;
use yew::prelude::*;

/// Maximum number of characters of the arguments that are shown. An argument may be a whole script.
const MAX_ARGS_CHARS: usize = 500;

#[component]
pub(crate) fn Details(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let view = &update.view;
    let pair = |name: String, value: Html| html! { <><dt>{ name }</dt><dd>{ value }</dd></> };
    let time = |at| html! { texts.time(at) };
    let args = chosen_args(&view.program, &view.args);
    html! {
        <details>
            <summary>{ texts.say("job-details") }</summary>
            <div class="stack">
                <dl class="pairs" id="job-numbers">
                    { pair(texts.say("job-program"), html! { &view.program }) }
                    if !args.is_empty() {
                        { pair(texts.say("job-args"), html! { <code id="job-args">{ arguments(&args) }</code> }) }
                    }
                    if let Some(source) = &update.source {
                        { pair(texts.say("job-data"), source_link(source)) }
                    }
                    if let Some(standing) = &view.standing {
                        { pair(texts.say("entry-order"), html! { <code id="job-order">{ standing.to_string() }</code> }) }
                    }
                    { pair(texts.say("job-tasks"), html! { texts.number(view.task_count) }) }
                    { pair(texts.say("job-trust"), html! { texts.number(view.trust) }) }
                    { pair(texts.say("job-policy"), html! { <span id="job-policy">{ policy(&texts, &view.policy) }</span> }) }
                    { pair(texts.say("job-posted-at"), time(view.created_at_ms)) }
                    if let Some(at) = view.ended_at_ms { { pair(texts.say("job-ended-at"), time(at)) } }
                    if let Some(at) = view.kept_until_ms { { pair(texts.say("job-kept-until"), time(at)) } }
                    { pair(texts.say("job-id"), html! { <code id="job-id">{ view.job_id.to_string() }</code> }) }
                </dl>
                if is_zip_redundant(update) {
                    <div><SaveFiles update={update.clone()} is_main=false /></div>
                }
                { program_notice(&texts, view) }
                if let Some(function) = &update.function {
                    <h3>{ texts.say("job-function") }</h3>
                    <pre tabindex="0" class="job-text" id="job-function"><code>{ function }</code></pre>
                }
            </div>
        </details>
    }
}

/// Whether the program was withdrawn since the job was posted, or has a newer version.
fn program_notice(texts: &Texts, view: &JobView) -> Html {
    let notice = match (&view.program_withdrawn, &view.program_newer) {
        (Some(reason), _) => texts.say_with(
            "job-program-withdrawn",
            [("reason", reason.as_str().into())],
        ),
        (None, Some(version)) => {
            texts.say_with("job-program-newer", [("version", version.as_str().into())])
        }
        (None, None) => return Html::default(),
    };
    html! { <p class="note" id="program-news">{ notice }</p> }
}

/// Link to the page of a source, of which this is `NAME@VERSION`.
fn source_link(source: &str) -> Html {
    let name = source.split('@').next().unwrap_or_default().to_owned();
    html! { <PageLink to={Route::Source { name }}><code id="job-source">{ source }</code></PageLink> }
}

/// The arguments that the submitter chose. For a function, `table`, `input` and `values` follow from
/// its data, `code` and `seed` are empty unless they were given, and compiling is the default.
fn chosen_args(program: &str, args: &[String]) -> Vec<String> {
    let runs_function = program.split('@').next() == Some(JAVASCRIPT) || is_python(program);
    let is_filled_in = |arg: &str| {
        matches!(
            arg.split_once('='),
            Some(
                (
                    "table" | "input" | "values" | "load-code" | "webassembly",
                    _
                ) | ("code" | "seed", "")
                    | ("compile", "hot")
            )
        )
    };
    let mut chosen = args.to_vec();
    chosen.retain(|arg| !(runs_function && is_filled_in(arg)));
    chosen
}

/// The arguments of the program, quoted as for a shell, so that one with spaces is seen as one.
pub(crate) fn arguments(args: &[String]) -> String {
    let all: Vec<String> = args.iter().map(|arg| quoted(arg)).collect();
    let all = all.join(" ");
    if all.chars().nth(MAX_ARGS_CHARS).is_none() {
        return all;
    }
    all.chars().take(MAX_ARGS_CHARS).chain(['…']).collect()
}

/// How the volunteers of the job are chosen.
fn policy(texts: &Texts, policy: &str) -> String {
    match policy {
        "balanced" => texts.say("job-policy-balanced"),
        "random" => texts.say("job-policy-random"),
        "fast" => texts.say("job-policy-fast"),
        "proven" => texts.say("job-policy-proven"),
        "diverse" => texts.say("job-policy-diverse"),
        _ => match policy.strip_prefix(POOL_POLICY) {
            Some(name) => texts.say_with("job-policy-pool", [("name", name.into())]),
            None => texts.say("policy-is-program"),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_function_has_arguments_that_nobody_chose() {
        let args = ["code=", "seed=", "table=true", "input=sweep"].map(String::from);
        assert!(chosen_args("javascript@1.3.0", &args).is_empty());
        assert!(chosen_args("python-numpy@1.0.0", &args).is_empty());
        assert_eq!(chosen_args("x-e1ff2e72@0.0.0", &args), args);
        let given = ["code=line => line", "seed=07"].map(String::from);
        assert_eq!(chosen_args("javascript@1.3.0", &given), given);
    }
}
