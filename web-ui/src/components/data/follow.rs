//! Button to follow or unfollow a source.

use crate::components::icon::{Icon, IconName};
use crate::followed::{FollowChange, Followed};
use crate::texts::Texts;
use yew::prelude::*;

/// `newest` counts as seen from then on.
pub(crate) fn follow_button(
    texts: &Texts,
    (name, newest): (String, u64),
    followed: &Followed,
    change: &Callback<FollowChange>,
) -> Html {
    let is_followed = followed.seen(&name).is_some();
    let word = if is_followed {
        texts.say("data-following")
    } else {
        texts.say("data-follow")
    };
    let of = name.clone();
    let onclick = change.reform(move |_: MouseEvent| {
        let seen = (!is_followed).then_some(newest);
        (name.clone(), seen)
    });
    html! {
        <button type="button" class="quiet follow" aria-pressed={is_followed.to_string()} {onclick}>
            if is_followed {
                <Icon name={IconName::Done} />
            }
            { word }<span class="unseen">{ " " }{ of }</span>
        </button>
    }
}
