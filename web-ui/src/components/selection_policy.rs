//! Shows a selection policy that is a program: its name, its hashes and its script.

use super::error::ErrorBox;
use crate::polling::spawn_effect;
use crate::submitter::use_submitter;
use crate::texts::{Texts, lang_of_words, use_texts};
use gloo_timers::future::TimeoutFuture;
use page_protocol::call::Request;
use page_protocol::requests::policies::ShowPolicy;
use page_protocol::submit::{PageError, PolicyFacts};
use shared::job::PolicyProgram;
use std::rc::Rc;
use yew::prelude::*;

/// Pause before a request is repeated that the server did not answer, ms.
const RETRY_MS: u32 = 5_000;

/// The worker's answer. `None` until it has come.
pub(crate) type Answer<T> = Option<Result<Rc<T>, PageError>>;

#[derive(Properties, PartialEq)]
pub(crate) struct PolicyProps {
    /// The hashes against which the policy is checked.
    pub(crate) program: PolicyProgram,
    /// `NAME@VERSION`, if it is known.
    #[prop_or_default]
    pub(crate) name: Option<String>,
}

/// The policy of a signed job, and what it means for those who read the result.
#[component]
pub(crate) fn JobPolicy(props: &PolicyProps) -> Html {
    let texts = use_texts();
    let answer = use_facts(props);
    let facts = answer.as_ref().and_then(|answer| answer.as_ref().ok());
    let PolicyProgram {
        module_sha256,
        manifest_sha256,
    } = props.program;
    html! {
        <div class="tight selection-policy">
            <p>
                <strong>{ texts.say("policy-of-job") }</strong>
                if let Some(facts) = facts {
                    { " " }<code>{ &facts.name }</code>
                    if let Some(summary) = &facts.summary {
                        { " · " }<span lang={lang_of_words(summary)}>{ summary }</span>
                    }
                }
            </p>
            <p>{ texts.say("policy-trust") }</p>
            if let Some(reason) = facts.and_then(|facts| facts.withdrawn.as_deref()) {
                <p class="note">{ texts.say_with("policy-withdrawn", [("reason", reason.into())]) }</p>
            }
            { load_error(&texts, answer.as_ref()) }
            <details>
                <summary>{ texts.say("policy-script-and-hashes") }</summary>
                <div class="stack">
                    if let Some(facts) = facts {
                        { script(&texts, facts) }
                    }
                    <dl class="pairs">
                        <dt>{ texts.say("entry-manifest") }</dt><dd><code>{ manifest_sha256.to_string() }</code></dd>
                        <dt>{ texts.say("entry-module") }</dt><dd><code>{ module_sha256.to_string() }</code></dd>
                    </dl>
                    if facts.is_some() {
                        <p class="note">{ texts.say("policy-matches") }</p>
                    }
                </div>
            </details>
        </div>
    }
}

/// Only the script, for those who choose a policy.
#[component]
pub(crate) fn PolicyScript(props: &PolicyProps) -> Html {
    let texts = use_texts();
    let answer = use_facts(props);
    match &answer {
        None => html! { <p class="note soon">{ texts.say("shell-loading") }</p> },
        Some(Ok(facts)) => script(&texts, facts),
        Some(Err(_)) => load_error(&texts, answer.as_ref()),
    }
}

fn script(texts: &Texts, facts: &PolicyFacts) -> Html {
    match &facts.script {
        Some(text) => {
            html! { <pre tabindex="0" class="job-text selection-script"><code>{ text }</code></pre> }
        }
        None => html! { <p>{ texts.say("policy-is-module") }</p> },
    }
}

/// Proofs are also checked offline, so a missing answer is no alarm.
fn load_error(texts: &Texts, answer: Option<&Result<Rc<PolicyFacts>, PageError>>) -> Html {
    match answer {
        Some(Err(error)) if error.is_temporary() => {
            html! { <p class="note">{ texts.say("policy-not-loaded") }</p> }
        }
        Some(Err(error)) => html! { <ErrorBox error={error.clone()} /> },
        Some(Ok(_)) | None => Html::default(),
    }
}

#[hook]
fn use_facts(props: &PolicyProps) -> Answer<PolicyFacts> {
    use_policy_answer(ShowPolicy {
        name: props.name.clone(),
        program: props.program,
    })
}

/// Asks the worker, and again while the server does not answer.
#[hook]
pub(crate) fn use_policy_answer<R>(request: R) -> Answer<R::Answer>
where
    R: Request + Clone + PartialEq,
{
    let submitter = use_submitter();
    let state = use_state(|| None::<(R, Result<Rc<R::Answer>, PageError>)>);
    let setter = state.setter();
    use_effect_with(request.clone(), move |request| {
        let request = request.clone();
        spawn_effect(Box::pin(async move {
            loop {
                let answer = submitter.call(&request).await;
                let is_final = !answer.as_ref().is_err_and(PageError::is_temporary);
                setter.set(Some((request.clone(), answer.map(Rc::new))));
                if is_final {
                    return;
                }
                TimeoutFuture::new(RETRY_MS).await;
            }
        }))
    });
    // The script of one policy must never be shown with the hashes of another.
    let current = (*state).clone().filter(|(asked, _)| *asked == request);
    current.map(|(_, answer)| answer)
}
