//! Web Locks that the page itself holds, as opposed to its workers.

use crate::browser;
use js_sys::{Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

/// Nothing waits for this lock. It only has to be held.
const AWAKE_LOCK: &str = "manyhands-awake";

/// Keeps Chrome from freezing this tab while `is_wanted`.
///
/// Chrome does not freeze a page that holds a Web Lock (`CannotFreezeReason::kHoldingWebLock` in
/// Chromium's `freezing_policy.cc`). The node's own lock does not count, because a worker holds it.
#[hook]
pub(crate) fn use_awake_lock(is_wanted: bool) {
    use_effect_with(is_wanted, |is_wanted| {
        let held = is_wanted.then(|| SharedLock::request(AWAKE_LOCK, || {}));
        move || drop(held)
    });
}

/// A lock in shared mode, or a request for it. Dropping it releases the lock.
pub(crate) struct SharedLock {
    release: Function,
}

impl SharedLock {
    /// `None` in a browser without Web Locks.
    pub(crate) fn request(name: &str, on_granted: fn()) -> Option<Self> {
        let locks = browser::property(&browser::window().navigator(), "locks");
        let request: Function = browser::property(&locks, "request").dyn_into().ok()?;
        let options = Object::new();
        Reflect::set(&options, &"mode".into(), &"shared".into()).ok()?;

        // The lock is held until the callback's promise is resolved (Web Locks API, "The request()
        // method"). JavaScript owns the callback, because the grant may come after the drop.
        let mut release = None;
        let released = Promise::new(&mut |resolve: Function, _| release = Some(resolve));
        let granted = Closure::once_into_js(move |_lock: JsValue| {
            on_granted();
            JsValue::from(released)
        });
        let requested = request.call3(&locks, &name.into(), &options, &granted);
        let requested = JsFuture::from(requested.ok()?.unchecked_into::<Promise>());
        spawn_local(async move {
            // A site that may not store data gets no locks.
            let _ = requested.await;
        });

        release.map(|release| Self { release })
    }
}

impl Drop for SharedLock {
    fn drop(&mut self) {
        // Cannot fail: resolving a promise does not throw.
        let _ = self.release.call0(&JsValue::UNDEFINED);
    }
}
