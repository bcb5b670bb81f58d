//! Joined devices: the keys of one person, which have one vote on a task (TRUST.md section 3).

use super::Scheduler;
use super::jobs::Task;
use super::nodes::{Node, Roster};
use shared::ids::NodeKey;
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

/// The other keys that a key is joined to.
pub(crate) type Siblings = Arc<BTreeSet<NodeKey>>;

#[derive(Debug, Default)]
pub(super) struct Devices(HashMap<NodeKey, Siblings>);

impl Devices {
    pub(super) fn siblings(&self, key: &NodeKey) -> Option<&Siblings> {
        self.0.get(key)
    }

    /// Whether this key or one of its siblings is working, or could be.
    pub(super) fn is_any_present(&self, key: &NodeKey, roster: &Roster) -> bool {
        let siblings = self.siblings(key).into_iter().flat_map(|keys| keys.iter());
        let mut nodes = siblings
            .chain([key])
            .filter_map(|key| roster.get(roster.find_key(key)?));
        nodes.any(Node::is_present)
    }

    /// A voter whose sibling has voted in an earlier seat, or has signed the result that is being
    /// checked. They were joined after they got their seats.
    pub(super) fn second_voter(&self, task: &Task) -> Option<NodeKey> {
        if self.0.is_empty() {
            return None;
        }
        let voters = task.counted_votes().map(|vote| &vote.holder.key);
        voters.clone().enumerate().find_map(|(nth, key)| {
            let mut earlier = voters.clone().take(nth).chain(signers(task));
            let is_sibling =
                |other: &NodeKey| self.siblings(key).is_some_and(|keys| keys.contains(other));
            earlier.any(is_sibling).then_some(*key)
        })
    }
}

impl Node {
    pub(crate) fn has_sibling_in(&self, task: &Task) -> bool {
        self.siblings.as_ref().is_some_and(|siblings| {
            let mut keys = task
                .holders()
                .map(|holder| &holder.key)
                .chain(signers(task));
            keys.any(|key| siblings.contains(key))
        })
    }
}

fn signers(task: &Task) -> impl Iterator<Item = &NodeKey> {
    task.check.iter().flat_map(|check| &check.sealed.signers)
}

impl Scheduler {
    /// Makes these keys a group, and takes them out of their former groups.
    pub(super) fn devices_joined(&mut self, keys: &[NodeKey]) {
        let group: BTreeSet<NodeKey> = keys.iter().copied().collect();
        for key in &group {
            let former = self.devices.0.remove(key).unwrap_or_default();
            self.set_group(&(&*former - &group));
        }
        self.set_group(&group);
    }

    fn set_group(&mut self, group: &BTreeSet<NodeKey>) {
        for key in group {
            let siblings = (group.len() > 1).then(|| Arc::new(group - &BTreeSet::from([*key])));
            match siblings.clone() {
                Some(siblings) => self.devices.0.insert(*key, siblings),
                None => self.devices.0.remove(key),
            };
            if let Some(at) = self.roster.find_key(key) {
                self.roster.set_siblings(at, siblings);
                self.ranks_changed = true;
            }
        }
    }
}
