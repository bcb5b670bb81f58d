//! The choice among the published selection policies.

use super::super::PartProps;
use crate::components::error::ErrorBox;
use crate::components::events::on_toggle;
use crate::components::selection_policy::{PolicyScript, use_policy_answer};
use crate::pages::jobs::search::SearchField;
use crate::texts::{lang_of_words, use_texts};
use page_protocol::requests::policies::ListPolicies;
use page_protocol::submit::{PUBLISHED_POLICY, PolicyLine};
use yew::prelude::*;

/// Maximum number of policies that are listed at once. A search finds the others.
const LISTED: usize = 8;

#[component]
pub(super) fn PublishedPolicies(props: &PartProps) -> Html {
    let texts = use_texts();
    let answer = use_policy_answer(ListPolicies);
    let wanted = use_state(String::new);
    let search = wanted.setter();
    let on_search = use_callback((), move |text, ()| search.set(text));
    let is_open = use_state_eq(|| false);
    let lines = match answer {
        None => return html! { <p class="note soon">{ texts.say("shell-loading") }</p> },
        Some(Err(error)) => return html! { <ErrorBox {error} /> },
        Some(Ok(lines)) => lines,
    };
    let policy = &props.form.draft.policy;
    let chosen = policy.strip_prefix(PUBLISHED_POLICY).unwrap_or_default();
    let current = lines.iter().find(|line| line.name == chosen);
    let (listed, more) = matching(&lines, &wanted);
    // The choice stays visible, even if it is an older version or the search does not find it.
    let is_unlisted = !chosen.is_empty() && listed.iter().all(|line| line.name != chosen);
    let choice = |name: &str, summary: &str| {
        let value = format!("{PUBLISHED_POLICY}{name}");
        let choose = props.edit(move |draft, _: Event| draft.policy.clone_from(&value));
        html! {
            <label key={name} class="choice">
                <input type="radio" name="published-policy" value={name.to_owned()} checked={name == chosen} onchange={choose} />
                <span><samp>{ name }</samp>{ " " }<span lang={lang_of_words(summary)}>{ summary }</span></span>
            </label>
        }
    };
    let summary = current.map_or("", |line| line.summary.as_str());
    let unlisted = is_unlisted.then(|| choice(chosen, summary));
    let found = listed.iter().map(|line| choice(&line.name, &line.summary));
    let choices: Html = unlisted.into_iter().chain(found).collect();
    html! {
        <div class="tight" id="published-policies">
            if lines.len() > LISTED {
                <SearchField id="find-policy" label={texts.say("policy-search")} value={(*wanted).clone()} {on_search} />
            }
            <fieldset>
                <legend>{ texts.say("policy-published-list") }</legend>
                { choices }
            </fieldset>
            <p class="note" id="more-policies" role="status">
                if listed.is_empty() {
                    { texts.say("policy-none-found") }
                } else if more > 0 {
                    { texts.say_with("policy-more", [("count", more.into())]) }
                }
            </p>
            if let Some(line) = current {
                <details ontoggle={on_toggle(is_open.setter())}>
                    <summary>{ texts.say("policy-show-script") }</summary>
                    if *is_open {
                        <PolicyScript program={line.program} name={Some(line.name.clone())} />
                    }
                </details>
            }
        </div>
    }
}

/// The first policies with `wanted` in their name or summary, and the number of the other ones.
fn matching<'a>(lines: &'a [PolicyLine], wanted: &str) -> (Vec<&'a PolicyLine>, usize) {
    let wanted = wanted.to_lowercase();
    let mut found = lines.iter().filter(|line| {
        let words = format!("{} {}", line.name, line.summary);
        words.to_lowercase().contains(&wanted)
    });
    let first = found.by_ref().take(LISTED).collect();
    (first, found.count())
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::Digest;
    use shared::job::PolicyProgram;

    #[test]
    fn of_hundreds_of_policies_a_few_are_listed_and_a_search_finds_any() {
        let line = |number: u32| PolicyLine {
            name: format!("rule-{number}@1.0.0"),
            summary: format!("Prefers Lab {number}."),
            program: PolicyProgram {
                module_sha256: Digest([1; 32]),
                manifest_sha256: Digest([2; 32]),
            },
        };
        let lines: Vec<_> = (0..500).map(line).collect();
        let (first, more) = matching(&lines, "");
        assert_eq!((first.len(), more), (8, 492));
        for wanted in ["RULE-499", "lab 499"] {
            assert_eq!(matching(&lines, wanted), (vec![&lines[499]], 0));
        }
    }
}
