//! How volunteers are chosen, and whether the server may decide when they disagree.

mod check;
mod own_rule;
mod published;

pub(super) use check::{use_check_before, verdict};

use super::{PartProps, input_value};
use crate::texts::use_texts;
use check::use_recount;
use own_rule::{EXAMPLE, OwnRule};
use page_protocol::submit::{DEFAULT_POLICY, POOL_POLICY, PUBLISHED_POLICY, SCRIPT_POLICY};
use published::PublishedPolicies;
use yew::prelude::*;

/// The policies, with a sentence for each. A private group also needs a name, and a policy program
/// must be chosen or written.
#[component]
pub(super) fn Policy(props: &PartProps) -> Html {
    let texts = use_texts();
    use_recount(&props.form);
    let draft = &props.form.draft;
    let pool = draft.policy.strip_prefix(POOL_POLICY);
    let chosen = match (&*draft.policy, pool) {
        (_, Some(_)) => POOL_POLICY,
        ("", None) => DEFAULT_POLICY,
        (policy, None) if policy.starts_with(PUBLISHED_POLICY) => PUBLISHED_POLICY,
        (policy, None) => policy,
    };
    let preset = |policy: &'static str, said: String| {
        let choose = props.edit(move |draft, _: Event| {
            policy.clone_into(&mut draft.policy);
            if policy == SCRIPT_POLICY && draft.policy_script.trim().is_empty() {
                EXAMPLE.clone_into(&mut draft.policy_script);
            }
        });
        html! {
            <label class="choice">
                <input type="radio" name="policy" value={policy} checked={chosen == policy} onchange={choose} />
                <span>{ said }</span>
            </label>
        }
    };
    let name = props.edit(|draft, event: InputEvent| {
        draft.policy = format!("{POOL_POLICY}{}", input_value(&event));
    });
    let referee = props.edit(|draft, _: Event| draft.referee = !draft.referee);
    html! {
        <section aria-labelledby="policy-heading" class="stack">
            <h3 id="policy-heading">{ texts.say("submit-policy") }</h3>
            <fieldset>
                <legend class="unseen">{ texts.say("submit-policy") }</legend>
                { preset(DEFAULT_POLICY, texts.say("submit-policy-balanced")) }
                { preset("random", texts.say("submit-policy-random")) }
                { preset("fast", texts.say("submit-policy-fast")) }
                { preset("proven", texts.say("submit-policy-proven")) }
                { preset("diverse", texts.say("submit-policy-diverse")) }
                { preset(POOL_POLICY, texts.say("submit-policy-pool")) }
                { preset(PUBLISHED_POLICY, texts.say("policy-choose-published")) }
                { preset(SCRIPT_POLICY, texts.say("policy-choose-own")) }
            </fieldset>
            if chosen == PUBLISHED_POLICY {
                <PublishedPolicies form={props.form.clone()} />
            } else if chosen == SCRIPT_POLICY {
                <OwnRule form={props.form.clone()} />
            }
            { verdict(&texts, &props.form, "policy-verdict") }
            if let Some(pool) = pool {
                <div class="field">
                    <label for="pool">{ texts.say("submit-policy-pool-name") }</label>
                    <input id="pool" type="text" maxlength="255" value={pool.to_owned()} oninput={name} spellcheck="false" autocomplete="off" />
                </div>
            }
            <label class="choice">
                <input id="referee" type="checkbox" checked={draft.referee} onchange={referee} />
                <span>{ texts.say("submit-referee") }</span>
            </label>
        </section>
    }
}
