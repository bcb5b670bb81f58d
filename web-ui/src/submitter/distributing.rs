//! Web Lock that keeps this browser's node from taking tasks while its owner's unfinished job is
//! open.

use crate::browser;
use js_sys::{Function, Object, Promise, Reflect};
use page_protocol::volunteer::{CHANNEL, ChannelMessage, DISTRIBUTING_LOCK};
use wasm_bindgen::prelude::*;
use web_sys::BroadcastChannel;
use yew::prelude::*;

/// Holds the lock while `is_unfinished`.
#[hook]
pub(crate) fn use_distributing(is_unfinished: bool) {
    use_effect_with(is_unfinished, |is_unfinished| {
        // A browser without Web Locks has no node either.
        let held = is_unfinished.then(|| HeldLock::request().ok()).flatten();
        move || drop(held)
    });
}

/// The lock, or a request for it. Dropping it releases the lock.
struct HeldLock {
    release: Function,
    _granted: Closure<dyn FnMut(JsValue) -> JsValue>,
}

impl HeldLock {
    fn request() -> Result<Self, JsValue> {
        let options = Object::new();
        Reflect::set(&options, &"mode".into(), &"shared".into())?;
        let mut release = None;
        let released = Promise::new(&mut |resolve: Function, _| release = Some(resolve));
        let granted = Closure::<dyn FnMut(JsValue) -> JsValue>::new(move |_| {
            notify_node();
            released.clone().into()
        });
        let locks = Reflect::get(&browser::window().navigator(), &"locks".into())?;
        let request: Function = Reflect::get(&locks, &"request".into())?.dyn_into()?;
        request.call3(
            &locks,
            &DISTRIBUTING_LOCK.into(),
            &options,
            granted.as_ref(),
        )?;
        Ok(Self {
            release: release.ok_or("a promise gives its resolver at once")?,
            _granted: granted,
        })
    }
}

impl Drop for HeldLock {
    fn drop(&mut self) {
        // Cannot fail: resolving a promise does not throw.
        let _ = self.release.call0(&JsValue::UNDEFINED);
        notify_node();
    }
}

/// Makes the node look at the lock. The node may run in another tab.
fn notify_node() {
    let Ok(text) = serde_json::to_string(&ChannelMessage::LookAtJobs) else {
        return;
    };
    if let Ok(channel) = BroadcastChannel::new(CHANNEL) {
        // Fails only on a closed channel.
        let _ = channel.post_message(&text.into());
        channel.close();
    }
}
