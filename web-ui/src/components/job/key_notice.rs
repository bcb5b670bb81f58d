//! Reminds the submitter to save the key file while that is possible.

use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::submit::key::on_save_key;
use crate::submitter::use_action;
use crate::texts::use_texts;
use page_protocol::requests::account::ForgetSeed;
use page_protocol::submit::KeyFacts;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct KeyNoticeProps {
    pub(crate) facts: KeyFacts,
    /// What the key is needed for, if not for a job.
    #[prop_or_default]
    pub(crate) why: Option<String>,
}

/// Shows nothing once the file can no longer be saved, or the user has said that it is safe.
#[component]
pub(crate) fn KeyNotice(KeyNoticeProps { facts, why }: &KeyNoticeProps) -> Html {
    let texts = use_texts();
    let action = use_action();
    if !facts.can_save {
        return Html::default();
    }
    html! {
        <section class="notice ends" id="key-notice" aria-label={texts.say("job-key")}>
            <p role="status">
                if facts.is_saved {
                    { texts.say("job-key-saved") }
                } else if let Some(why) = why {
                    <strong>{ texts.say("job-key-save-now") }</strong>{ " " }{ why }
                } else {
                    { texts.say("job-key-why") }
                }
            </p>
            <div class="row">
                <button type="button" id="save-submitter-key" onclick={on_save_key(&action)}>
                    <Icon name={IconName::Down} />{ texts.say("job-key-save") }
                </button>
                if facts.is_saved {
                    <button type="button" id="submitter-key-is-safe" onclick={action.on_click(ForgetSeed)}>{ texts.say("job-key-safe") }</button>
                }
            </div>
            if let Some(error) = action.error() {
                <ErrorBox {error} />
            }
        </section>
    }
}
