//! Web Locks, which the tabs of a profile share. The browser releases the locks of a worker when
//! the worker ends. Pages that came over plain http from another machine have none (Web Locks API,
//! "Termination of Locks" and "Navigator Mixins").

use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::DomException;

/// An exclusive lock. Dropping it releases the lock.
#[derive(Debug)]
pub(crate) struct Lock {
    release: Function,
}

impl Lock {
    /// Takes a lock. `None` if it is held already. Fails if the browser has no Web Locks.
    pub(crate) async fn try_take(name: &str) -> Result<Option<Self>, JsValue> {
        let options = Object::new();
        Reflect::set(&options, &"ifAvailable".into(), &JsValue::TRUE)?;
        let (released, release) = pending()?;
        let (answered, answer) = pending()?;
        let callback = Closure::once_into_js(move |lock: JsValue| {
            // Resolving a promise does not fail.
            let _ = answer.call1(&JsValue::UNDEFINED, &lock);
            released
        });
        let lock = Self { release };
        // The request is rejected without a call of the callback if the site may not store data.
        let requested = request(name, &options, &callback)?;
        let outcomes = Array::of2(&answered, &requested);
        let granted = JsFuture::from(Promise::race(&outcomes)).await?;
        Ok(granted.is_object().then_some(lock))
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // Resolving a promise does not fail.
        let _ = self.release.call0(&JsValue::UNDEFINED);
    }
}

/// `navigator.locks.request`.
pub(crate) fn request(
    name: &str,
    options: &Object,
    callback: &JsValue,
) -> Result<Promise, JsValue> {
    let locks = manager()?;
    let request: Function = Reflect::get(&locks, &"request".into())?.dyn_into()?;
    let requested = request.call3(&locks, &name.into(), options, callback)?;
    requested.dyn_into()
}

/// Whether a request was rejected because the site may not store data (Web Locks API, "The request()
/// method"). Such a site has no locks.
pub(crate) fn is_refusal(error: &JsValue) -> bool {
    let exception = error.dyn_ref::<DomException>();
    exception.is_some_and(|exception| exception.name() == "SecurityError")
}

/// Names of the locks that the pages and workers of this profile hold.
pub(crate) async fn held() -> Result<Vec<String>, JsValue> {
    let locks = manager()?;
    let query: Function = Reflect::get(&locks, &"query".into())?.dyn_into()?;
    let state = JsFuture::from(query.call0(&locks)?.dyn_into::<Promise>()?).await?;
    let held: Array = Reflect::get(&state, &"held".into())?.dyn_into()?;
    let name = |lock: JsValue| Reflect::get(&lock, &"name".into()).ok()?.as_string();
    Ok(held.iter().filter_map(name).collect())
}

/// A promise, and the function that resolves it.
fn pending() -> Result<(Promise, Function), JsValue> {
    let mut resolver = None;
    let promise = Promise::new(&mut |resolve, _| resolver = Some(resolve));
    let resolver = resolver.ok_or("a promise gives its resolver at once")?;
    Ok((promise, resolver))
}

/// `navigator.locks`. web-sys offers it only as an unstable interface.
fn manager() -> Result<JsValue, JsValue> {
    let navigator = Reflect::get(&js_sys::global(), &"navigator".into())?;
    let locks = Reflect::get(&navigator, &"locks".into())?;
    if locks.is_object() {
        Ok(locks)
    } else {
        Err("there are no Web Locks".into())
    }
}
