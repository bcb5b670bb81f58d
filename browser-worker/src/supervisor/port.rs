//! Messages between the supervisor, its page and all tabs of the profile.

use crate::supervisor::{Message, Supervisor};
use page_protocol::volunteer::{CHANNEL, ChannelMessage, FromSupervisor, Snapshot, ToSupervisor};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::{BroadcastChannel, DedicatedWorkerGlobalScope, MessageEvent};

/// The page that started this worker.
#[derive(Debug, Clone)]
pub(super) struct Port(DedicatedWorkerGlobalScope);

impl Port {
    pub(super) fn open() -> Option<Self> {
        js_sys::global().dyn_into().ok().map(Self)
    }

    /// Calls `handle` with each message from the page.
    pub(super) fn listen(&self, handle: impl Fn(ToSupervisor) + 'static) {
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            let text = event.data().as_string().unwrap_or_default();
            if let Ok(message) = serde_json::from_str(&text) {
                handle(message);
            }
        });
        self.0
            .set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        on_message.forget();
    }

    pub(super) fn post(&self, message: &FromSupervisor) {
        if let Some(text) = json(message) {
            // Posting text does not fail.
            let _ = self.0.post_message(&text);
        }
    }

    /// Ends this worker.
    pub(super) fn close(&self) {
        self.0.close();
    }

    /// The worker's global scope.
    pub(super) fn scope(&self) -> &DedicatedWorkerGlobalScope {
        &self.0
    }
}

/// Broadcast channel to all tabs of the profile.
#[derive(Debug)]
pub(super) struct Channel {
    channel: BroadcastChannel,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
}

impl Channel {
    /// Opens the channel. `None` if the browser has no such channels. Other tabs then see nothing
    /// of the node.
    pub(super) fn open(supervisor: &Supervisor) -> Option<Self> {
        let channel = BroadcastChannel::new(CHANNEL).ok()?;
        let supervisor = supervisor.clone();
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            let text = event.data().as_string().unwrap_or_default();
            match serde_json::from_str(&text) {
                Ok(ChannelMessage::WhoComputes) => supervisor.send(Message::StatusRequested),
                Ok(ChannelMessage::TabCommand(command)) => {
                    supervisor.send(Message::TabCommand(command));
                }
                Ok(ChannelMessage::LookAtJobs) => supervisor.send(Message::JobsChanged),
                Ok(ChannelMessage::OwnerChanged) => supervisor.send(Message::OwnerChanged),
                // For pages, or from another version.
                Ok(ChannelMessage::Snapshot(_) | ChannelMessage::IdentityChanged(_)) | Err(_) => {}
            }
        });
        channel.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        Some(Self {
            channel,
            _on_message: on_message,
        })
    }

    pub(super) fn post(&self, snapshot: &Snapshot) {
        if let Some(text) = json(&ChannelMessage::Snapshot(Box::new(snapshot.clone()))) {
            // Fails only on a closed channel.
            let _ = self.channel.post_message(&text);
        }
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        self.channel.set_onmessage(None);
        self.channel.close();
    }
}

fn json(message: &impl Serialize) -> Option<JsValue> {
    serde_json::to_string(message).ok().map(JsValue::from)
}
