//! Roster of the connected nodes: their windows and leases, which of them are free, and totals.

use super::facts::first_facts;
use super::file_voters::FileVoters;
use super::free::Free;
use super::node::{HeldSeat, Node};
use super::served::Served;
use super::speed::{Pace, Speed, Speeds};
use super::takers::{Takers, TakersTable};
use crate::bug;
use crate::devices::Siblings;
use crate::draw::Draw;
use crate::event::{Network, NodeId, NodeInfo};
use crate::index::NodeIndex;
use crate::jobs::Job;
use crate::projects::ProjectId;
use crate::reputation::Rank;
use rustc_hash::FxHashMap;
use shared::ids::{Digest, NodeKey, SeatNonce, SubmitterKey, UnixMs};
use slab::Slab;
use smallvec::SmallVec;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap, VecDeque};
use std::hash::BuildHasher as _;

/// Maximum number of assignments that a node may hold, whatever it reports. With more, one node
/// could take a job's tasks away from others.
pub(crate) const MAX_WINDOW: u16 = 256;

/// Nodes can claim any number of slots, so totals count no more than this of each.
const COUNTED_SLOTS: u16 = 8;

/// Totals of one network.
#[derive(Debug, Default)]
struct Crowd {
    nodes: usize,
    /// Assignments that its newcomers hold.
    held: usize,
}

#[derive(Debug, Default)]
pub(crate) struct Roster {
    nodes: Slab<Node>,
    places: usize,
    by_id: FxHashMap<NodeId, NodeIndex>,
    by_key: HashMap<NodeKey, NodeIndex>,
    free: Free,
    /// Indexes in `crowds`.
    networks: HashMap<Network, usize>,
    crowds: Slab<Crowd>,
    /// Assignments that the newcomers of one network may hold together.
    network_window: usize,
    /// For each submitter, the number of nodes that it owns or that are refuted for it.
    excluded: HashMap<SubmitterKey, usize>,
    pools: HashMap<String, BTreeSet<NodeIndex>>,
    memory: BTreeMap<u32, usize>,
    takers: TakersTable,
    /// Nodes that some job has begun or stopped to admit in the current event.
    reclassified: Vec<NodeIndex>,
    pub(crate) file_voters: FileVoters,
    proven: BTreeSet<NodeIndex>,
    /// Nodes that an admin trusts.
    trusted: usize,
    /// Slots of all nodes, at most [`COUNTED_SLOTS`] of each.
    slots: usize,
    /// Nodes with a long task in every slot.
    pub(crate) booked: usize,
    /// Nodes that get no tasks for now.
    resting: usize,
    /// Nodes that are joined to other devices.
    pub(crate) with_siblings: usize,
    /// When to check the leases of each node that holds assignments.
    leases: BinaryHeap<Reverse<(UnixMs, NodeIndex)>>,
}

impl Roster {
    pub(crate) fn new(network_window: usize) -> Self {
        Self {
            network_window,
            ..Self::default()
        }
    }

    pub(crate) fn join(&mut self, info: NodeInfo, prefetch: u16) -> NodeIndex {
        let crowds = &mut self.crowds;
        let network = self.networks.entry(info.network);
        let crowd = *network.or_insert_with(|| crowds.insert(Crowd::default()));
        if let Some(crowd) = crowds.get_mut(crowd) {
            crowd.nodes += 1;
        }
        for owner in &info.owners {
            *self.excluded.entry(*owner).or_default() += 1;
        }
        *self.memory.entry(info.memory_pages).or_default() += 1;
        let (id, key, pools) = (info.id, info.key, info.pools.clone());
        self.slots += usize::from(info.slots.min(COUNTED_SLOTS));
        let class = first_facts(&info).class();
        self.places = self.places.max(self.nodes.vacant_key() + 1);
        let at = NodeIndex(self.nodes.vacant_key());
        self.nodes.insert(Node {
            id,
            key,
            key_hash: self.hash_of(&key),
            owners: info.owners,
            refuted_for: Vec::new(),
            network: info.network,
            slots: info.slots,
            memory_pages: info.memory_pages,
            capacity: None,
            loads_code: false,
            only_project: None,
            siblings: None,
            has_reported: false,
            file_lists: Vec::new(),
            engines: info.engines,
            machine: info.machine,
            pools: info.pools,
            proven: false,
            trusted: false,
            lots: SmallVec::new(),
            served: Served::default(),
            moved_at: UnixMs(0),
            streak: 0,
            quota: MAX_WINDOW,
            window: info.slots.saturating_add(prefetch).min(MAX_WINDOW),
            told_free: 0,
            in_flight: SmallVec::new(),
            long_seats: 0,
            counted_booked: false,
            joined_at: UnixMs(0),
            known_since: UnixMs(0),
            leases_until: UnixMs(u64::MAX),
            idle: None,
            speeds: Speeds::default(),
            pace: Pace::default(),
            class,
            crowd,
            counted_held: 0,
            settled: VecDeque::new(),
            place: None,
        });
        if let Some(node) = self.nodes.get(at.0) {
            self.takers.add(at, node);
        }
        self.by_id.insert(id, at);
        self.by_key.insert(key, at);
        for pool in pools {
            self.pools.entry(pool).or_default().insert(at);
        }
        at
    }

    /// Changes which jobs a node can take.
    pub(crate) fn change_offer(&mut self, at: NodeIndex, change: impl FnOnce(&mut Node)) {
        self.takers.remove(at, &self.nodes);
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        change(node);
        self.takers.add(at, node);
    }

    pub(crate) fn set_only_project(&mut self, at: NodeIndex, project: Option<ProjectId>) {
        if self
            .get(at)
            .is_some_and(|node| node.only_project == project)
        {
            return;
        }
        self.takers.remove(at, &self.nodes);
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        node.only_project = project;
        self.takers.add(at, node);
        self.reclassified.push(at);
    }

    /// Replaces the submitters for which a node is refuted.
    pub(crate) fn set_refuted(&mut self, at: NodeIndex, owners: Vec<SubmitterKey>) {
        let Some(node) = self
            .nodes
            .get_mut(at.0)
            .filter(|node| node.refuted_for != owners)
        else {
            return;
        };
        for owner in &owners {
            *self.excluded.entry(*owner).or_default() += 1;
        }
        for owner in std::mem::replace(&mut node.refuted_for, owners) {
            drop_one(&mut self.excluded, &owner);
        }
        self.reclassified.push(at);
    }

    pub(crate) fn set_siblings(&mut self, at: NodeIndex, siblings: Option<Siblings>) {
        if let Some(node) = self.nodes.get_mut(at.0) {
            self.with_siblings -= usize::from(node.siblings.is_some());
            self.with_siblings += usize::from(siblings.is_some());
            node.siblings = siblings;
        }
    }

    /// Notes that a node has reported slots. Returns true if that shows for the first time that it
    /// cannot take some job.
    pub(crate) fn note_report(&mut self, at: NodeIndex) -> bool {
        let node = self.nodes.get_mut(at.0);
        node.is_some_and(|node| {
            !std::mem::replace(&mut node.has_reported, true) && !self.takers.are_all_met_by(node)
        })
    }

    /// Begins to keep the takers of a job, and sets [`Job::takers`].
    pub(crate) fn watch_takers(&mut self, job: &mut Job) {
        let selection = job.selection.as_ref();
        let weights = selection.map(|selection| selection.weights.clone());
        job.takers = self.takers.register(job.needs, weights, &self.nodes);
    }

    pub(crate) fn forget_takers(&mut self, job: &Job) {
        self.takers.forget(job.takers);
    }

    /// The nodes that take a job; `None` if all do.
    pub(crate) fn takers(&self, job: &Job) -> Option<&Takers> {
        let takers = self.takers.get(job.takers);
        takers.filter(|takers| takers.count < self.len())
    }

    /// Indexes of the nodes that take a job; `None` if all do, or many.
    pub(crate) fn few_takers(&self, job: &Job) -> Option<&[NodeIndex]> {
        self.takers(job)?.listed.as_deref()
    }

    /// Number of places at which to search for a node that can take a job.
    pub(crate) fn candidates(&self, job: &Job) -> usize {
        self.few_takers(job).map_or(self.places, <[NodeIndex]>::len)
    }

    /// The index of one of these places. It may have no node, or one that cannot take the job.
    pub(crate) fn candidate(&self, job: &Job, nth: usize) -> NodeIndex {
        let taker = self.few_takers(job).and_then(|takers| takers.get(nth));
        taker.copied().unwrap_or(NodeIndex(nth))
    }

    /// Replaces the private groups of a node.
    pub(crate) fn regroup(&mut self, at: NodeIndex, pools: Vec<String>) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        let before = std::mem::replace(&mut node.pools, pools.clone());
        self.leave_pools(at, &before);
        for pool in pools {
            self.pools.entry(pool).or_default().insert(at);
        }
    }

    fn leave_pools(&mut self, at: NodeIndex, pools: &[String]) {
        for pool in pools {
            if let Some(members) = self.pools.get_mut(pool) {
                members.remove(&at);
                if members.is_empty() {
                    self.pools.remove(pool);
                }
            }
        }
    }

    pub(crate) fn leave(&mut self, at: NodeIndex) -> Option<Node> {
        self.told_free(at, 0);
        self.takers.remove(at, &self.nodes);
        self.file_voters.remove_node(at);
        let node = self.nodes.try_remove(at.0)?;
        self.by_id.remove(&node.id);
        if self.by_key.get(&node.key) == Some(&at) {
            self.by_key.remove(&node.key);
        }
        if let Some(crowd) = self.crowds.get_mut(node.crowd) {
            crowd.nodes -= 1;
            crowd.held -= node.counted_held;
            if crowd.nodes == 0 {
                self.crowds.remove(node.crowd);
                self.networks.remove(&node.network);
            }
        }
        for owner in node.owners.iter().chain(&node.refuted_for) {
            drop_one(&mut self.excluded, owner);
        }
        self.leave_pools(at, &node.pools);
        if let Some(count) = self.memory.get_mut(&node.memory_pages) {
            *count -= 1;
            if *count == 0 {
                self.memory.remove(&node.memory_pages);
            }
        }
        self.proven.remove(&at);
        self.trusted -= usize::from(node.trusted);
        self.with_siblings -= usize::from(node.siblings.is_some());
        self.slots -= usize::from(node.slots.min(COUNTED_SLOTS));
        self.resting -= usize::from(!node.may_work());
        Some(node)
    }

    pub(crate) fn find(&self, id: NodeId) -> Option<NodeIndex> {
        self.by_id.get(&id).copied()
    }

    /// The [`Node::key_hash`] of a key, connected or not.
    pub(crate) fn hash_of(&self, key: &NodeKey) -> u64 {
        self.by_key.hasher().hash_one(key)
    }

    pub(crate) fn find_key(&self, key: &NodeKey) -> Option<NodeIndex> {
        self.by_key.get(key).copied()
    }

    pub(crate) fn get(&self, at: NodeIndex) -> Option<&Node> {
        self.nodes.get(at.0)
    }

    /// The node, unless the newcomers of its network hold as much as they may.
    pub(crate) fn able(&self, at: NodeIndex) -> Option<&Node> {
        let node = self.nodes.get(at.0)?;
        (node.proven || self.crowds.get(node.crowd)?.held < self.network_window).then_some(node)
    }

    pub(crate) fn get_mut(&mut self, at: NodeIndex) -> Option<&mut Node> {
        self.nodes.get_mut(at.0)
    }

    pub(crate) fn by_id(&self, id: NodeId) -> Option<&Node> {
        self.get(self.find(id)?)
    }

    /// All indexes that were ever used. Some of them have no node.
    pub(crate) fn indexes(&self) -> impl Iterator<Item = NodeIndex> + use<> {
        (0..self.places).map(NodeIndex)
    }

    /// One of those indexes.
    pub(crate) fn random_index(&self, draw: &mut Draw) -> NodeIndex {
        NodeIndex(draw.below(self.places))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (NodeIndex, &Node)> + Clone {
        self.nodes.iter().map(|(at, node)| (NodeIndex(at), node))
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = &Node> + Clone {
        self.iter().map(|(_, node)| node)
    }

    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    pub(crate) fn networks(&self) -> usize {
        self.networks.len()
    }

    /// Number of connected proven nodes.
    pub(crate) fn proven(&self) -> usize {
        self.proven.len()
    }

    pub(crate) const fn proven_nodes(&self) -> &BTreeSet<NodeIndex> {
        &self.proven
    }

    pub(crate) const fn trusted(&self) -> usize {
        self.trusted
    }

    /// Slots of this many average nodes.
    pub(crate) fn slots_of(&self, nodes: usize) -> usize {
        self.slots * nodes / self.len().max(1)
    }

    pub(crate) const fn resting(&self) -> usize {
        self.resting
    }

    /// Connected members of a private group.
    pub(crate) fn pool(&self, name: &str) -> Option<&BTreeSet<NodeIndex>> {
        self.pools.get(name)
    }

    pub(crate) const fn free(&self) -> &Free {
        &self.free
    }

    /// Whether a connected node may not work for this submitter.
    pub(crate) fn excludes_some_for(&self, owner: &SubmitterKey) -> bool {
        self.excluded.contains_key(owner)
    }

    /// Least memory that a connected node offers.
    pub(crate) fn least_memory(&self) -> u32 {
        self.memory.first_key_value().map_or(0, |(pages, _)| *pages)
    }

    /// Updates what a node may do. Returns whether it became proven or unproven, or began or
    /// ended a rest, because that changes who may vote on what.
    pub(crate) fn set_rank(&mut self, at: NodeIndex, rank: Rank) -> bool {
        let (proven, trusted) = (rank.proven, rank.trusted);
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        let (was_proven, could_work) = (node.proven, node.may_work());
        (node.proven, node.streak, node.quota) = (proven, rank.streak, rank.quota);
        self.trusted = self.trusted + usize::from(trusted) - usize::from(node.trusted);
        node.trusted = trusted;
        let may_work = node.may_work();
        match (was_proven, proven) {
            (false, true) => self.proven.insert(at),
            (true, false) => self.proven.remove(&at),
            _ => false,
        };
        self.resting = self.resting + usize::from(!may_work) - usize::from(!could_work);
        self.refile(at);
        self.reclassify(at);
        (was_proven, could_work) != (proven, may_work)
    }

    /// Records the speed of a node's run. `usual` is that of the job's earlier runs.
    pub(crate) fn learn_speed(
        &mut self,
        at: NodeIndex,
        module: &Digest,
        run: Speed,
        usual: Option<Speed>,
    ) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        node.speeds.learn(module, run);
        if let Some(usual) = usual {
            node.pace.learn(run, usual);
            self.reclassify(at);
        }
    }

    /// Updates the class of a node. Call it after every change of its facts.
    fn reclassify(&mut self, at: NodeIndex) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        let class = node.facts().class();
        let before = std::mem::replace(&mut node.class, class);
        if class == before {
            return;
        }
        if let Some(place) = node.place {
            self.free.set_class(place, class);
        }
        if self.takers.reclassify(at, before, &self.nodes) {
            self.reclassified.push(at);
        }
    }

    /// Nodes that some job has begun or stopped to admit since the last call. They may
    /// have left since.
    pub(crate) fn take_reclassified(&mut self) -> Vec<NodeIndex> {
        std::mem::take(&mut self.reclassified)
    }

    pub(crate) fn told_free(&mut self, at: NodeIndex, free: u16) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        node.told_free = free;
        self.refile(at);
    }

    /// Records that a node got an assignment.
    pub(crate) fn given(&mut self, at: NodeIndex, mut held: HeldSeat, lease_until: UnixMs) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a seat is given to a node that is not connected");
        };
        if node.in_flight.is_empty() {
            node.moved_at = held.given_at;
        }
        if node.in_flight.len() < usize::from(node.slots) {
            held.begun = Some(held.given_at);
        }
        node.in_flight.push(held);
        node.long_seats += u16::from(held.is_long);
        node.told_free = node.told_free.saturating_sub(1);
        node.idle = None;
        if lease_until < node.leases_until {
            node.leases_until = lease_until;
            self.leases.push(Reverse((lease_until, at)));
        }
        self.refile(at);
    }

    /// Removes an assignment from a node. Returns when the node began to run it.
    pub(crate) fn returned(
        &mut self,
        at: NodeIndex,
        nonce: SeatNonce,
        now: UnixMs,
    ) -> Option<UnixMs> {
        let node = self.nodes.get_mut(at.0)?;
        let held = node
            .in_flight
            .iter()
            .position(|other| other.nonce == nonce)?;
        let HeldSeat { begun, is_long, .. } = node.in_flight.remove(held);
        node.moved_at = now;
        node.long_seats -= u16::from(is_long);
        let last_slot = usize::from(node.slots).saturating_sub(1);
        // The next queued assignment gets the free slot.
        if let Some(next) = node.in_flight.get_mut(last_slot) {
            next.begun.get_or_insert(now);
        }
        self.refile(at);
        begun
    }

    /// Finds a node whose leases must be checked.
    pub(crate) fn next_lease(&mut self, now: UnixMs) -> Option<NodeIndex> {
        while let Some(Reverse((until, at))) = self.leases.peek().copied()
            && until <= now
        {
            self.leases.pop();
            if self
                .nodes
                .get(at.0)
                .is_some_and(|node| node.leases_until == until)
            {
                return Some(at);
            }
        }
        None
    }

    /// Sets when to check the leases of a node next: none of them ends before `until`.
    pub(crate) fn look_again(&mut self, at: NodeIndex, until: UnixMs) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("leases are checked of a node that is not connected");
        };
        node.leases_until = until;
        if until != UnixMs(u64::MAX) {
            self.leases.push(Reverse((until, at)));
        }
    }

    /// Updates the position of a node among the free ones and the totals of its network.
    fn refile(&mut self, at: NodeIndex) {
        let Some(node) = self.nodes.get_mut(at.0) else {
            return bug("a node changes that is not connected");
        };
        let (load, proven, is_booked) = (node.load(), node.proven, node.is_booked());
        self.booked = self.booked + usize::from(is_booked) - usize::from(node.counted_booked);
        node.counted_booked = is_booked;
        let held = if proven { 0 } else { node.in_flight.len() };
        let before = std::mem::replace(&mut node.counted_held, held);
        if held != before
            && let Some(crowd) = self.crowds.get_mut(node.crowd)
        {
            crowd.held = crowd.held + held - before;
        }
        let old = node.place;
        if old.map(|place| (place.load, place.proven)) == load.map(|load| (load, proven)) {
            return;
        }
        node.place = load.map(|load| self.free.file((at, node.class), load, proven));
        if let Some(old) = old
            && let Some(moved) = self.free.take(old)
            && let Some(node) = self.nodes.get_mut(moved.0)
        {
            node.place = Some(old);
        }
    }
}

fn drop_one<K: std::hash::Hash + Eq>(counts: &mut HashMap<K, usize>, key: &K) {
    if let Some(count) = counts.get_mut(key) {
        *count -= 1;
        if *count == 0 {
            counts.remove(key);
        }
    }
}
