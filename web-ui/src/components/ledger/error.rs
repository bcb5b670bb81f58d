//! Why ledger data could not be read or verified, and what the user can do.

use super::steps::fault_line;
use crate::components::icon::{IconName, state_mark};
use crate::ledger::use_alarm;
use crate::texts::use_texts;
use page_protocol::ledger::{CheckError, NotFetched};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct CheckErrorBoxProps {
    pub(crate) error: CheckError,
    /// Tries again.
    pub(crate) retry: Callback<()>,
}

#[component]
pub(crate) fn CheckErrorBox(CheckErrorBoxProps { error, retry }: &CheckErrorBoxProps) -> Html {
    let texts = use_texts();
    let alarm = use_alarm();
    let follow = {
        let retry = retry.clone();
        Callback::from(move |_: MouseEvent| {
            alarm.forget();
            retry.emit(());
        })
    };
    match error {
        CheckError::NotFetched(NotFetched::Unreachable) => html! {
            <p role="alert" id="ledger-away">{ state_mark(IconName::Failed, &texts.say("ledger-unreachable")) }</p>
        },
        CheckError::NotFetched(NotFetched::NotFound) => html! {
            <p role="status" class="note" id="ledger-nothing">{ texts.say("ledger-not-found") }</p>
        },
        CheckError::OtherLedger { kept, found } => html! {
            <section class="problem stack" role="alert" id="other-ledger" aria-labelledby="other-ledger-heading">
                <h2 id="other-ledger-heading">{ texts.say("ledger-other") }</h2>
                <p>{ texts.say("ledger-other-what") }</p>
                <dl class="pairs">
                    <dt>{ texts.say("ledger-other-kept") }</dt><dd><code>{ kept }</code></dd>
                    <dt>{ texts.say("ledger-other-found") }</dt><dd><code>{ found }</code></dd>
                </dl>
                <p><button type="button" id="follow-new" onclick={follow}>{ texts.say("ledger-other-follow") }</button></p>
            </section>
        },
        CheckError::Broken(fault) => html! {
            <section class="problem stack" role="alert" id="ledger-broken" aria-labelledby="ledger-broken-heading">
                <h2 id="ledger-broken-heading">{ texts.say("ledger-broken") }</h2>
                <p>{ texts.say("ledger-broken-what") }</p>
                { fault_line(&texts, fault) }
            </section>
        },
        // The alarm covers the page.
        CheckError::Alarm(_) => Html::default(),
    }
}
