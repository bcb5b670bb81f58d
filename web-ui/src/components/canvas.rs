//! Pixels on a canvas.

use shared::pixels::Pixels;
use std::rc::Rc;
use wasm_bindgen::{Clamped, JsCast as _, JsValue};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, ImageData};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct CanvasProps {
    pub(crate) pixels: Rc<Pixels>,
    /// What the picture shows, in words.
    pub(crate) label: AttrValue,
    #[prop_or_default]
    pub(crate) class: Classes,
}

/// Draws again only when the pixels are others.
#[component]
pub(crate) fn Canvas(props: &CanvasProps) -> Html {
    let canvas = use_node_ref();
    {
        let canvas = canvas.clone();
        use_effect_with(Rc::clone(&props.pixels), move |pixels| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                // Fails if the browser has no memory for it. The label remains.
                let _ = draw(&canvas, pixels);
            }
        });
    }
    html! {
        <canvas
            ref={canvas}
            class={props.class.clone()}
            width={props.pixels.width.to_string()}
            height={props.pixels.height.to_string()}
            role="img"
            aria-label={props.label.clone()}
        />
    }
}

fn draw(canvas: &HtmlCanvasElement, pixels: &Pixels) -> Result<(), JsValue> {
    let Some(context) = canvas.get_context("2d")? else {
        return Ok(());
    };
    let context: CanvasRenderingContext2d = context.unchecked_into();
    let rgba = Clamped(pixels.rgba.as_slice());
    let image = ImageData::new_with_u8_clamped_array_and_sh(rgba, pixels.width, pixels.height)?;
    context.put_image_data(&image, 0.0, 0.0)
}
