//! Web Locks: one lets only one tab of a profile be the node, another shows that a page has an
//! unfinished job open.

use crate::supervisor::{Message, Supervisor};
use js_sys::{Array, Function, Object, Promise, Reflect};
use page_protocol::volunteer::{DISTRIBUTING_LOCK, NODE_LOCK};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

/// What happened to the node's lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LockEvent {
    /// This worker is the node.
    Granted,
    /// Another tab is the node.
    Busy,
    /// Another tab has taken over.
    Lost,
}

/// The node's lock, requested or held. Dropping it releases the lock.
#[derive(Debug)]
pub(super) struct NodeLock {
    release: Function,
    _granted: Closure<dyn FnMut(JsValue) -> JsValue>,
}

impl NodeLock {
    /// Requests the lock if it is free. With `steal`, takes it from the tab that holds it. Fails if
    /// the browser has no Web Locks.
    pub(super) fn request(supervisor: &Supervisor, steal: bool) -> Result<Self, JsValue> {
        let options = Object::new();
        let name = if steal { "steal" } else { "ifAvailable" };
        Reflect::set(&options, &name.into(), &JsValue::TRUE)?;
        let mut release = None;
        let released = Promise::new(&mut |resolve: Function, _| release = Some(resolve));
        let handle = supervisor.clone();
        let granted = Closure::<dyn FnMut(JsValue) -> JsValue>::new(move |lock: JsValue| {
            if lock.is_null() {
                handle.send(Message::Lock(LockEvent::Busy));
                return JsValue::UNDEFINED;
            }
            handle.send(Message::Lock(LockEvent::Granted));
            released.clone().into()
        });
        let locks = locks()?;
        let request: Function = Reflect::get(&locks, &"request".into())?.dyn_into()?;
        let held: Promise = request
            .call3(&locks, &NODE_LOCK.into(), &options, granted.as_ref())?
            .dyn_into()?;
        let handle = supervisor.clone();
        spawn_local(async move {
            if JsFuture::from(held).await.is_err() {
                handle.send(Message::Lock(LockEvent::Lost));
            }
        });
        Ok(Self {
            release: release.ok_or("a promise gives its resolver at once")?,
            _granted: granted,
        })
    }
}

impl Drop for NodeLock {
    fn drop(&mut self) {
        // Resolving a promise does not fail.
        let _ = self.release.call0(&JsValue::UNDEFINED);
    }
}

/// Checks whether a page of this profile has an unfinished job open, and reports it.
pub(super) fn check_open_jobs(supervisor: &Supervisor) {
    let handle = supervisor.clone();
    spawn_local(async move {
        if let Ok(is_open) = a_job_is_open().await {
            handle.send(Message::HasOpenJob(is_open));
        }
    });
}

async fn a_job_is_open() -> Result<bool, JsValue> {
    let locks = locks()?;
    let query: Function = Reflect::get(&locks, &"query".into())?.dyn_into()?;
    let state = JsFuture::from(query.call0(&locks)?.dyn_into::<Promise>()?).await?;
    let held: Array = Reflect::get(&state, &"held".into())?.dyn_into()?;
    let is_of_a_job = |lock: JsValue| {
        Reflect::get(&lock, &"name".into()).is_ok_and(|name| name == DISTRIBUTING_LOCK)
    };
    Ok(held.iter().any(is_of_a_job))
}

/// `navigator.locks`. web-sys offers it only as an unstable interface.
fn locks() -> Result<JsValue, JsValue> {
    let navigator = Reflect::get(&js_sys::global(), &"navigator".into())?;
    let locks = Reflect::get(&navigator, &"locks".into())?;
    if locks.is_object() {
        Ok(locks)
    } else {
        Err("there are no Web Locks".into())
    }
}
