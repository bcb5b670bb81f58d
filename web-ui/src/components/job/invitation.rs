//! Invites others to compute a job, if their browsers can do so at the address of this site.

use super::known::KnownJob;
use crate::site::{SERVE_LINE, SiteAddress};
use crate::texts::Texts;
use shared::api::jobs::WaitingReason;
use yew::prelude::*;

/// The link stays until the job ends. Advice on the address appears only while volunteers are missing.
pub(super) fn invitation(texts: &Texts, job: &KnownJob, address: &SiteAddress) -> Html {
    // A storage node knows no progress, and has no volunteers.
    let is_open = job.progress.is_some() && !job.has_ended();
    match address.lets_others_compute().filter(|_| is_open) {
        Some(true) => {
            let url = job.invitation(&address.url);
            html! {
                <p class="note" id="invitation">{ texts.say("job-invite") }{ " " }<a href={url.clone()} target="_blank" rel="noopener">{ url }</a></p>
            }
        }
        Some(false) if !job.waiting().as_ref().is_some_and(wants_volunteers) => Html::default(),
        // The same address keeps this browser's key, so that advice comes first.
        Some(false) if job.is_own() => html! {
            <>
                <p class="note" id="own-volunteers">{ texts.say("job-invite-alone") }{ " " }<code>{ "--volunteers 3" }</code></p>
                <details>
                    <summary>{ texts.say("job-invite-devices") }</summary>
                    { nobody_can_join(texts) }
                    <p>{ texts.say("job-invite-new-address") }</p>
                </details>
            </>
        },
        Some(false) => nobody_can_join(texts),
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
            | WaitingReason::Unknown
    )
}
