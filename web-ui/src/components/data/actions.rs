//! Buttons of a source: use it in a job, and follow it.

use super::follow::follow_button;
use crate::followed::{FollowChange, Followed};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use shared::api::sources::SourceView;
use yew::prelude::*;

pub(crate) fn actions(
    texts: &Texts,
    source: &SourceView,
    followed: &Followed,
    on_follow: &Callback<FollowChange>,
) -> Html {
    let version = &source.version;
    let (name, newest) = (version.name.clone(), source.newest);
    let query = ("source".into(), name.clone().into());
    let is_taken_down = version.chunk_count == 0;
    html! {
        <div class="row">
            if !is_taken_down {
                <PageLink to={Route::Submit} query={Some(query)} class="button primary">{ texts.say("data-use") }</PageLink>
            }
            { follow_button(texts, (name, newest), followed, on_follow) }
        </div>
    }
}
