//! API answers as plain JavaScript objects. Code to deserialize them into their Rust types would
//! add some kB to the page.

use crate::texts::Texts;
use js_sys::{Array, Reflect};
use shared::ids::UnixMs;
use wasm_bindgen::{JsCast as _, JsValue};

/// A field of an object; undefined if there is none.
pub(crate) fn field(of: &JsValue, name: &str) -> JsValue {
    // Fails if `of` is not an object.
    Reflect::get(of, &name.into()).unwrap_or_default()
}

pub(crate) fn number(of: &JsValue, name: &str) -> Option<f64> {
    field(of, name).as_f64()
}

/// A number that is whole and not negative; 0 if there is none.
pub(crate) fn count(of: &JsValue, name: &str) -> u64 {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a cast of any float saturates"
    )]
    let count = number(of, name).unwrap_or_default() as u64;
    count
}

/// Like [`count`], for numbers that have 32 bits.
pub(crate) fn count_32(of: &JsValue, name: &str) -> u32 {
    u32::try_from(count(of, name)).unwrap_or(u32::MAX)
}

/// A text; empty if there is none.
pub(crate) fn text(of: &JsValue, name: &str) -> String {
    field(of, name).as_string().unwrap_or_default()
}

/// A time in the format of the reader; `None` if there is none.
pub(crate) fn time(texts: &Texts, of: &JsValue, name: &str) -> Option<String> {
    number(of, name).map(|_| texts.time(UnixMs(count(of, name))))
}

/// The entries of a list.
pub(crate) fn items(of: &JsValue, name: &str) -> Vec<JsValue> {
    let items = field(of, name).dyn_into::<Array>().ok();
    items
        .map(|items| items.iter().collect())
        .unwrap_or_default()
}
