//! Web Locks: one lets only one tab of a profile be the node, another shows that a page has an
//! unfinished job open.

use crate::locks;
use crate::supervisor::{Message, Supervisor};
use js_sys::{Function, Object, Promise, Reflect};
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
        let held = locks::request(NODE_LOCK, &options, granted.as_ref())?;
        let handle = supervisor.clone();
        spawn_local(async move {
            let event = match JsFuture::from(held).await {
                Ok(_) => return,
                // Without storage each tab has a key of its own, so it needs no lock.
                Err(error) if locks::is_refusal(&error) => LockEvent::Granted,
                Err(_) => LockEvent::Lost,
            };
            handle.send(Message::Lock(event));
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
        if let Ok(held) = locks::held().await {
            let is_open = held.iter().any(|name| name == DISTRIBUTING_LOCK);
            handle.send(Message::HasOpenJob(is_open));
        }
    });
}
