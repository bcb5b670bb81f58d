//! Preview of a result as text, table or image. Never as HTML or SVG, which may contain scripts.

use super::table::Table;
use crate::components::object_url::use_image_url;
use crate::texts::use_texts;
use shared::ids::Digest;

use shared::program::notes::ChartNotes;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Blob;
use yew::prelude::*;

/// Length of the preview of a text, bytes.
const TEXT_BYTES: f64 = 65_536.0;

#[derive(Properties, PartialEq)]
pub(crate) struct ResultPreviewProps {
    pub(crate) blob: Blob,
    pub(crate) media_type: String,
    /// Whether the worker gives its rows.
    pub(crate) is_table: bool,
    /// SHA-256 of the result.
    pub(crate) sha256: Digest,
    /// Names of the columns of a table without a header.
    pub(crate) columns: Vec<String>,
    /// The columns of a table that make a chart.
    pub(crate) chart: Option<ChartNotes>,
}

#[component]
pub(crate) fn ResultPreview(props: &ResultPreviewProps) -> Html {
    let texts = use_texts();
    let (blob, media_type) = (props.blob.clone(), props.media_type.clone());
    match props.media_type.as_str() {
        "image/png" | "image/jpeg" => html! { <Image {blob} {media_type} /> },
        _ if props.is_table => {
            html! { <Table sha256={props.sha256} columns={props.columns.clone()} chart={props.chart} /> }
        }
        "text/plain" | "text/tab-separated-values" | "application/json" => {
            html! { <Text {blob} /> }
        }
        _ => html! { <p class="note">{ texts.say("job-preview-none") }</p> },
    }
}

#[derive(Properties, PartialEq)]
struct ImageProps {
    blob: Blob,
    media_type: String,
}

#[component]
fn Image(ImageProps { blob, media_type }: &ImageProps) -> Html {
    let texts = use_texts();
    match use_image_url(Some(blob), media_type) {
        Some(url) => {
            html! { <img class="result-image" src={url} alt={texts.say("job-preview-image")} /> }
        }
        None => html! { <p class="note">{ texts.say("job-preview-none") }</p> },
    }
}

#[derive(Properties, PartialEq)]
struct TextProps {
    blob: Blob,
}

#[component]
fn Text(TextProps { blob }: &TextProps) -> Html {
    let texts = use_texts();
    let text = use_state(|| None::<String>);
    {
        let setter = text.setter();
        use_effect_with(blob.clone(), move |blob| {
            let beginning = blob.slice_with_f64_and_f64(0.0, TEXT_BYTES);
            spawn_local(async move {
                if let Ok(beginning) = beginning
                    && let Ok(text) = JsFuture::from(beginning.text()).await
                {
                    setter.set(text.as_string());
                }
            });
        });
    }
    let Some(text) = &*text else {
        return html! { <p class="note" role="status">{ texts.say("job-preview-loading") }</p> };
    };
    html! {
        <div id="preview" class="stack">
            <pre tabindex="0" class="job-text"><code>{ text }</code></pre>
            if blob.size() > TEXT_BYTES {
                <p class="note">{ texts.say("job-preview-cut") }</p>
            }
        </div>
    }
}
