//! Keeps the screen on. A phone stops computing when its screen locks, and a projector goes dark.

use crate::browser::{self, property};
use js_sys::{Function, Promise};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

/// The locks that were granted; `None` once they are not wanted any more.
type Locks = Rc<RefCell<Option<Vec<JsValue>>>>;

/// Holds a screen wake lock while `is_wanted`. The browser releases it when the page is hidden, so
/// it is requested again when the page is shown (Screen Wake Lock API, "Handling document loss of
/// visibility").
#[hook]
pub(crate) fn use_wake_lock(is_wanted: bool) {
    use_effect_with(is_wanted, |is_wanted| {
        let held = is_wanted.then(WakeLock::new);
        move || drop(held)
    });
}

struct WakeLock {
    locks: Locks,
    on_visibility: Closure<dyn FnMut()>,
}

impl WakeLock {
    fn new() -> Self {
        let locks = Rc::new(RefCell::new(Some(Vec::new())));
        let held = Rc::clone(&locks);
        let ask = move || {
            if !browser::document().hidden() {
                spawn_local(request(Rc::clone(&held)));
            }
        };
        ask();
        let on_visibility = Closure::<dyn FnMut()>::new(ask);
        // Cannot fail: the name is a constant.
        let _ = browser::document().add_event_listener_with_callback(
            "visibilitychange",
            on_visibility.as_ref().unchecked_ref(),
        );
        Self {
            locks,
            on_visibility,
        }
    }
}

impl Drop for WakeLock {
    fn drop(&mut self) {
        let listener = self.on_visibility.as_ref().unchecked_ref();
        // Cannot fail: the name is a constant.
        let _ =
            browser::document().remove_event_listener_with_callback("visibilitychange", listener);
        self.locks.take().iter().flatten().for_each(release);
    }
}

/// Does nothing in browsers without this API, and in those that refuse, as on a low battery.
async fn request(locks: Locks) {
    let api = property(&browser::window().navigator(), "wakeLock");
    let Some(asked) = call(&api, "request", &"screen".into()) else {
        return;
    };
    if let Ok(lock) = JsFuture::from(asked.unchecked_into::<Promise>()).await {
        match &mut *locks.borrow_mut() {
            Some(held) => {
                held.retain(|lock| property(lock, "released").is_falsy());
                held.push(lock);
            }
            None => release(&lock),
        }
    }
}

fn release(lock: &JsValue) {
    call(lock, "release", &JsValue::UNDEFINED);
}

fn call(of: &JsValue, method: &str, argument: &JsValue) -> Option<JsValue> {
    property(of, method)
        .dyn_into::<Function>()
        .ok()?
        .call1(of, argument)
        .ok()
}
