//! Invites others to compute a job, if their browsers can do so at the address of this site.

use super::known::KnownJob;
use crate::site::{SERVE_LINE, SiteAddress};
use crate::texts::{Texts, use_texts};
use shared::api::jobs::WaitingReason;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct InvitationProps {
    pub(crate) job: KnownJob,
    /// Address of this site, as others open it.
    pub(crate) address: SiteAddress,
}

/// Shows nothing unless more volunteers would help.
#[component]
pub(crate) fn Invitation(InvitationProps { job, address }: &InvitationProps) -> Html {
    let texts = use_texts();
    let waiting = job.waiting().filter(wants_volunteers);
    match waiting.and_then(|_| address.lets_others_compute()) {
        Some(true) => {
            let url = job.invitation(&address.url);
            html! {
                <p class="note" id="invitation">{ texts.say("job-invite") }{ " " }<a href={url.clone()} target="_blank" rel="noopener">{ url }</a></p>
            }
        }
        Some(false) => html! {
            <>
                { nobody_can_join(&texts) }
                if job.is_own() {
                    <p class="note" id="own-volunteers">{ texts.say("job-invite-alone") }{ " " }<code>{ "manyhands serve --volunteers 3" }</code></p>
                    <p class="note">{ texts.say("job-invite-save-key") }</p>
                }
            </>
        },
        None => Html::default(),
    }
}

/// Why nobody is invited, and how the operator changes that.
pub(crate) fn nobody_can_join(texts: &Texts) -> Html {
    html! {
        <div id="nobody-can-join" class="tight">
            <p>{ texts.say("job-invite-nobody") }</p>
            <p><code class="words">{ for SERVE_LINE.split_inclusive(' ').map(|word| html! { <span>{ word }</span> }) }</code></p>
        </div>
    }
}

/// Whether more volunteers would help the job on.
const fn wants_volunteers(waiting: &WaitingReason) -> bool {
    !matches!(
        waiting,
        WaitingReason::Inputs { .. }
            | WaitingReason::AllBusy { .. }
            | WaitingReason::Referee { .. }
            | WaitingReason::StorageQuorum { .. }
            | WaitingReason::Draining
    )
}
