//! Nodes: join, leave, report free slots and capacity, and change groups.

mod facts;
mod file_voters;
mod free;
mod node;
mod roster;
mod served;
mod speed;
mod takers;

pub(super) use free::Load;
pub(super) use node::{HeldSeat, Node};
pub(super) use roster::{MAX_WINDOW, Roster};
pub(super) use speed::{Runs, Speed, smooth, speed};

use super::event::{NodeId, NodeInfo};
use super::index::NodeIndex;
use super::seats::ReturnReason;
use super::{Scheduler, bug};
use shared::ids::{Digest, NodeKey};
use shared::job::Policy;
use shared::volunteer::protocol::Capacity;

impl Scheduler {
    pub(super) fn node_joined(&mut self, mut info: NodeInfo) {
        if self.roster.find(info.id).is_some() {
            return bug("a connection joins twice");
        }
        let key = info.key;
        let reputation = std::mem::take(&mut info.reputation);
        let known_since = reputation.known_since();
        if let Some(pools) = self.regrouped.get(&key) {
            info.pools.retain(|pool| pools.contains(pool));
        }
        let at = self.roster.join(info, self.config.window_prefetch);
        let Some(node) = self.roster.get_mut(at) else {
            return bug("a node that joined is unknown");
        };
        let rank = self
            .reputations
            .join(self.now, key, reputation, node.window());
        node.joined_at = self.now;
        node.known_since = known_since.map_or(self.now, |since| since.min(self.now));
        self.roster.set_rank(at, rank);
        self.roster.set_refuted(at, self.refutations.owners(&key));
        self.roster
            .set_siblings(at, self.devices.siblings(&key).cloned());
        self.roster_changed();
        self.unstick_for(at);
    }

    pub(super) fn node_left(&mut self, id: NodeId) {
        let Some(at) = self.roster.find(id) else {
            return bug("a connection leaves that has not joined");
        };
        // Without free slots the node is not chosen for the seats that it gives back.
        self.roster.told_free(at, 0);
        let in_flight = self.roster.get(at).map(|node| node.in_flight.clone());
        for held in in_flight.unwrap_or_default() {
            self.take_back(held.nonce, ReturnReason::Left);
        }
        let Some(node) = self.roster.leave(at) else {
            return bug("a node leaves twice");
        };
        self.preferred_projects.remove(&at);
        for lot in &node.lots {
            self.draw_again(id, lot.task_at);
        }
        self.reputations.leave(self.now, node.key);
        self.close_output_requests(id);
        self.roster_changed();
    }

    /// A node that has left may still report slots: its messages wait in the hub's queue.
    pub(super) fn slots_reported(&mut self, id: NodeId, free: u16) {
        if let Some(at) = self.roster.find(id) {
            self.roster.told_free(at, free);
            if self.roster.note_report(at) {
                self.roster_changed();
            }
            self.fill_node(at);
        }
    }

    /// Replaces what a node takes. It keeps the seats that it has.
    pub(super) fn capacity_reported(
        &mut self,
        id: NodeId,
        capacity: Capacity,
        file_lists: Vec<Digest>,
    ) {
        if let Some(at) = self.roster.find(id) {
            self.roster.change_offer(at, |node| {
                node.capacity = Some(capacity);
                node.file_lists = file_lists;
            });
            self.offer_changed(at);
        }
    }

    pub(super) fn loading_reported(&mut self, id: NodeId) {
        if let Some(at) = self.roster.find(id) {
            self.roster.change_offer(at, |node| node.loads_code = true);
            self.offer_changed(at);
        }
    }

    fn offer_changed(&mut self, at: NodeIndex) {
        self.roster_changed();
        self.apply_preferences(at..=at);
        self.unstick_for(at);
        self.fill_node(at);
    }

    /// Replaces the private groups of a node, and takes it out of the jobs of all other groups.
    pub(super) fn regroup(&mut self, key: &NodeKey, pools: Vec<String>) {
        if let Some(at) = self.roster.find_key(key) {
            self.roster.regroup(at, pools.clone());
            self.roster_changed();
            self.unstick_for(at);
            self.fill_node(at);
        }
        self.revoke(
            key,
            |policy| matches!(policy, Policy::Pool(name) if !pools.contains(name)),
        );
        self.regrouped.insert(*key, pools);
    }
}
