//! Files in dropped folders. A browser lists a dropped folder as if it were a file, and only its
//! older interface for files and directories can look into it.

use super::{Chosen, with_path};
use crate::browser::property;
use js_sys::{Array, Function, Promise};
use submitter_core::input::is_system_file;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File};

/// The dropped files and folders (`FileSystemEntry`), if a folder is among them. Must be called
/// while the event is handled: afterwards the browser has forgotten them.
pub(super) fn entries(dropped: &DataTransfer) -> Vec<JsValue> {
    let entry = |item: JsValue| {
        let get: Function = property(&item, "webkitGetAsEntry").dyn_into().ok()?;
        // Null for text.
        get.call0(&item).ok().filter(JsValue::is_object)
    };
    let items = Array::from(&property(dropped, "items"));
    let entries: Vec<JsValue> = items.iter().filter_map(entry).collect();
    if entries.iter().any(is_folder) {
        entries
    } else {
        Vec::new()
    }
}

fn is_folder(entry: &JsValue) -> bool {
    property(entry, "isDirectory").is_truthy()
}

/// All files among the entries and in their folders, without system files in folders. Leaves out
/// what cannot be read.
pub(super) async fn files_below(entries: Vec<JsValue>) -> Chosen {
    let folder = match entries.as_slice() {
        [only] => property(only, "name").as_string(),
        _ => None,
    };
    let (mut open, mut files) = (entries, Vec::new());
    while let Some(entry) = open.pop() {
        if is_folder(&entry) {
            for found in entries_of(&entry).await {
                let name = property(&found, "name").as_string();
                if !is_system_file(&name.unwrap_or_default()) {
                    open.push(found);
                }
            }
        } else if let Some(file) = result_of(&entry, "file").await {
            // It begins with `/` and the dropped folder (Entries API, "full path").
            let path = property(&entry, "fullPath").as_string().unwrap_or_default();
            let file = file.dyn_into::<File>().ok();
            files.extend(file.map(|file| with_path(path.trim_start_matches('/'), file)));
        }
    }
    (files, folder)
}

/// The files and folders in a folder.
async fn entries_of(folder: &JsValue) -> Vec<JsValue> {
    let mut entries = Vec::new();
    let reader = property(folder, "createReader").dyn_into::<Function>();
    let Some(reader) = reader.ok().and_then(|create| create.call0(folder).ok()) else {
        return entries;
    };
    // Browsers return at most 100 at a time, and an empty list at the end.
    while let Some(read) = result_of(&reader, "readEntries").await {
        let read = Array::from(&read);
        if read.length() == 0 {
            break;
        }
        entries.extend(read.iter());
    }
    entries
}

/// Calls a method that gives its result to a callback. `None` if it fails.
async fn result_of(object: &JsValue, method: &str) -> Option<JsValue> {
    let method: Function = property(object, method).dyn_into().ok()?;
    let mut called = Ok(JsValue::UNDEFINED);
    let result = Promise::new(&mut |resolve: Function, reject: Function| {
        called = method.call2(object, &JsValue::from(resolve), &JsValue::from(reject));
    });
    // After an exception nobody calls back.
    called.ok()?;
    JsFuture::from(result).await.ok()
}
