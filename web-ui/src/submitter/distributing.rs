//! Web Lock that keeps this browser's node from taking tasks while its owner's unfinished job is
//! open.

use crate::web_lock::SharedLock;
use page_protocol::volunteer::{CHANNEL, ChannelMessage, DISTRIBUTING_LOCK};
use web_sys::BroadcastChannel;
use yew::prelude::*;

/// Holds the lock while `is_unfinished`.
#[hook]
pub(crate) fn use_distributing(is_unfinished: bool) {
    use_effect_with(is_unfinished, |is_unfinished| {
        // A browser without Web Locks has no node either.
        let request = || SharedLock::request(DISTRIBUTING_LOCK, notify_node);
        let held = is_unfinished.then(request).flatten();
        move || {
            if let Some(lock) = held {
                drop(lock);
                notify_node();
            }
        }
    });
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
