//! Bans: nodes whose votes must not count.

use shared::ids::{NodeKey, UnixMs};
use std::collections::{HashMap, HashSet};

#[derive(Debug, Default)]
pub(super) struct Bans {
    /// Nodes banned since the start, and until when. Certificates must not count their votes.
    banned: HashMap<NodeKey, UnixMs>,
    /// Those of them whose lie is proven.
    pub(super) caught: HashSet<NodeKey>,
}

impl Bans {
    pub(super) fn is_empty(&self) -> bool {
        self.banned.is_empty()
    }

    /// End of the node's ban, if it is banned now.
    pub(super) fn until(&self, key: &NodeKey, now: UnixMs) -> Option<UnixMs> {
        if self.banned.is_empty() {
            return None; // saves hashing the key
        }
        self.banned.get(key).copied().filter(|until| *until > now)
    }

    /// Sets the end of a ban; `None` lifts it.
    pub(super) fn replace(&mut self, key: NodeKey, until: Option<UnixMs>) {
        if let Some(until) = until {
            self.banned.insert(key, until);
        } else {
            self.banned.remove(&key);
            self.caught.remove(&key);
        }
    }
}
