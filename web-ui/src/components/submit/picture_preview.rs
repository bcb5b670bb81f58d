//! A small picture of the draft, drawn in this browser.

use super::PartProps;
use crate::components::object_url::use_image_url;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::use_texts;
use shared::page::submit::{ErrorCode, FromSubmitter, RequestKind, ToSubmitter};
use wasm_bindgen::JsCast as _;
use web_sys::Blob;
use yew::prelude::*;

/// Shows nothing if the program cannot draw one. The test of the first task says why.
#[component]
pub(super) fn PicturePreview(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let picture = use_state(|| None::<Blob>);
    let setter = picture.setter();
    use_messages(move |message, attached| match message {
        FromSubmitter::PicturePreview => setter.set(attached.dyn_ref().cloned()),
        FromSubmitter::Failed {
            what: RequestKind::PicturePreview,
            error,
        } if error.code != ErrorCode::Stopped => setter.set(None),
        _ => {}
    });
    // The picture stays while the user types a title, so that the form does not jump.
    let shown = (
        form.draft.program.clone(),
        form.draft.args.clone(),
        form.draft.seed.clone(),
    );
    let drawn = use_mut_ref(|| None);
    let setter = picture.setter();
    use_effect_with(
        (shown, form.split.is_some(), form.error.is_some()),
        move |(shown, is_prepared, is_wrong)| {
            if *is_wrong {
                drawn.take();
                setter.set(None);
            } else if *is_prepared && drawn.replace(Some(shown.clone())).as_ref() != Some(shown) {
                submitter.send(&ToSubmitter::PreviewPicture);
            }
        },
    );
    let url = use_image_url((*picture).as_ref(), "image/png");
    html! {
        <figure class="small-picture">
            <div class="picture">
                if let Some(url) = url {
                    <img id="picture-preview" src={url} alt={texts.say("submit-picture-preview")} />
                }
            </div>
            <figcaption class="note">{ texts.say("submit-picture-preview-what") }</figcaption>
        </figure>
    }
}
