//! Browser APIs that many modules use.

use js_sys::{Array, Function, Promise, Reflect};
use shared::ids::UnixMs;
use wasm_bindgen::{JsCast as _, JsValue, UnwrapThrowExt as _};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, HtmlDocument, HtmlElement, Url};

pub(crate) fn window() -> web_sys::Window {
    web_sys::window().expect_throw("the pages run in a window")
}

pub(crate) fn document() -> web_sys::Document {
    window().document().expect_throw("a window has a document")
}

/// A property of one of the browser's objects; undefined if it has none, or is no object.
pub(crate) fn property(of: &JsValue, name: &str) -> JsValue {
    Reflect::get(of, &name.into()).unwrap_or_default()
}

pub(crate) fn root_attribute(name: &str) -> Option<String> {
    document().document_element()?.get_attribute(name)
}

/// Sets an attribute of `<html>`, or removes it.
pub(crate) fn set_root_attribute(name: &str, value: Option<&str>) {
    if let Some(root) = document().document_element() {
        // Fails only for invalid names, and the names are constants.
        let _ = match value {
            Some(value) => root.set_attribute(name, value),
            None => root.remove_attribute(name),
        };
    }
}

/// Whether a storage node serves these pages, without a coordinator. `crates/bundle/src/web.rs` sets the
/// mark.
pub(crate) fn is_at_storage_node() -> bool {
    root_attribute("data-storage-node").is_some()
}

/// The name of the project, if this page is its card. The card's script sets the mark.
pub(crate) fn card_project() -> Option<String> {
    root_attribute("data-card")
}

/// Whether the server has newer pages than this one, as far as is known. `static/loader.js` sets
/// the mark.
pub(crate) fn is_outdated() -> bool {
    root_attribute("data-outdated").is_some()
}

/// URLs that the build passes to the page: a worker's files, a language's texts by its tag, or the
/// picture `static/art/NAME.*` as `art-NAME`.
pub(crate) fn asset(name: &str) -> Option<JsValue> {
    let assets = Reflect::get(&js_sys::global(), &"manyhandsAssets".into()).ok()?;
    Reflect::get(&assets, &name.into()).ok()
}

/// URL of the picture that stands for a program, given as `name` or `name@version`.
pub(crate) fn art(program: &str) -> Option<String> {
    let name = program.split('@').next().unwrap_or_default();
    let art = |name: &str| asset(&format!("art-{name}"))?.as_string();
    art(name).or_else(|| art("function"))
}

/// Copies the selected text. Returns whether that worked. The newer `navigator.clipboard` is
/// missing where the page came over plain http.
pub(crate) fn copy_selection() -> bool {
    let document: HtmlDocument = document().unchecked_into();
    document.exec_command("copy").unwrap_or(false)
}

/// Copies the text of an element. If the browser refuses, the text stays selected for Ctrl-C.
pub(crate) fn copy_element(element: &HtmlElement) -> bool {
    let selection = window().get_selection().ok().flatten();
    let is_selected =
        selection.is_some_and(|selection| selection.select_all_children(element).is_ok());
    is_selected && copy_selection()
}

/// Reads a setting from localStorage. `None` also where storage is forbidden.
pub(crate) fn saved(name: &str) -> Option<String> {
    let storage = window().local_storage().ok().flatten()?;
    storage.get_item(name).ok().flatten()
}

/// Saves a setting in localStorage. Where storage is forbidden or full, the setting lasts as long
/// as the page.
pub(crate) fn save(name: &str, value: &str) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.set_item(name, value);
    }
}

/// Removes a setting from localStorage.
pub(crate) fn forget(name: &str) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.remove_item(name);
    }
}

pub(crate) fn now() -> UnixMs {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "milliseconds of this age of the world are exact in 53 bits"
    )]
    let now = js_sys::Date::now() as u64;
    UnixMs(now)
}

/// Seconds until then, at the time of drawing.
pub(crate) fn seconds_until(at: UnixMs) -> u64 {
    at.since(now()).div_ceil(1000)
}

/// `https://host:port` of this site.
pub(crate) fn origin() -> String {
    // Only documents without a site lack it, and this one comes from a server.
    window().location().origin().unwrap_or_default()
}

pub(crate) fn wants_less_motion() -> bool {
    let query = window().match_media("(prefers-reduced-motion: reduce)");
    query.ok().flatten().is_some_and(|query| query.matches())
}

/// Whether this is a phone or a tablet, which is treated as a phone.
pub(crate) fn is_phone() -> bool {
    let navigator = window().navigator();
    let user_agent = navigator.user_agent().unwrap_or_default();
    is_phone_or_tablet(&user_agent, navigator.max_touch_points())
}

/// Phones say `Mobi`, but Android tablets do not. An iPad sends the user agent of a Mac, and differs
/// from one by its touch screen (`Navigator::maxTouchPoints` in WebKit: 5, and 0 on a Mac).
fn is_phone_or_tablet(user_agent: &str, touch_points: i32) -> bool {
    let is_ipad = user_agent.contains("Macintosh") && touch_points > 1;
    is_ipad || user_agent.contains("Mobi") || user_agent.contains("Android")
}

/// Offers JSON as a download.
pub(crate) fn download(name: &str, text: &str) {
    download_as(name, text, "application/json");
}

/// Offers text as a download.
pub(crate) fn download_text(name: &str, text: &str) {
    download_as(name, text, "text/plain;charset=utf-8");
}

/// Offers text of this media type as a download.
pub(crate) fn download_as(name: &str, text: &str, media_type: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    let parts = Array::of1(&text.into());
    // Ignored: without blobs there is no way to offer a file.
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&parts, &options) {
        download_blob(name, &blob);
    }
}

/// The storage of this tab, which survives a reload. `None` where storage is forbidden.
/// `Window::session_storage` would add to the script that the home page loads.
pub(crate) fn tab_storage() -> Option<web_sys::Storage> {
    let storage = property(&window(), "sessionStorage");
    storage.is_object().then(|| storage.unchecked_into())
}

/// Offers bytes as a download.
pub(crate) fn download_blob(name: &str, blob: &Blob) {
    // Ignored: there is no other way to offer a file.
    let _ = try_download(name, blob);
}

fn try_download(name: &str, blob: &Blob) -> Result<(), JsValue> {
    let url = Url::create_object_url_with_blob(blob)?;
    let link: HtmlAnchorElement = document().create_element("a")?.dyn_into()?;
    link.set_href(&url);
    link.set_download(name);
    link.click();
    Url::revoke_object_url(&url)
}

/// Asks the browser to keep this site's data until the user removes it. `on_answer` is not called
/// in browsers without this API.
pub(crate) fn ask_to_persist(on_answer: impl Fn(bool) + 'static) {
    spawn_local(async move {
        if let Ok(granted) = persist().await {
            on_answer(granted);
        }
    });
}

async fn persist() -> Result<bool, JsValue> {
    let storage = Reflect::get(&window().navigator(), &"storage".into())?;
    let persist: Function = Reflect::get(&storage, &"persist".into())?.dyn_into()?;
    let granted = JsFuture::from(persist.call0(&storage)?.dyn_into::<Promise>()?).await?;
    Ok(granted.is_truthy())
}

#[cfg(test)]
mod tests {
    use super::is_phone_or_tablet;

    #[test]
    fn tablets_count_as_phones_but_computers_with_touch_screens_do_not() {
        let mac = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Version/18.0 Safari/605.1.15";
        let iphone = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Mobile/15E148";
        let android = "Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Safari/537.36";
        let windows = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/140.0.0.0 Safari/537.36";

        assert!(is_phone_or_tablet(iphone, 5));
        assert!(is_phone_or_tablet(android, 5));
        assert!(is_phone_or_tablet(mac, 5), "an iPad");
        assert!(!is_phone_or_tablet(mac, 0));
        assert!(!is_phone_or_tablet(windows, 10));
    }
}
