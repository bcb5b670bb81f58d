//! Takers: the connected nodes that meet the needs of a job, and that its policy program admits.
//!
//! A random search would hardly find three computers among ten thousand phones, so takers are
//! listed while they are few. Jobs with equal needs and weights share one entry.

use super::node::Node;
use crate::bounds::SCANNED;
use crate::index::NodeIndex;
use crate::jobs::Needs;
use shared::selection::{Class, Weights};
use slab::Slab;

/// A list that has grown beyond [`SCANNED`] is dropped, and made again at half of that, so that a
/// node that comes and goes does not cause a search each time.
#[derive(Debug, Default)]
pub(super) struct TakersTable(Slab<Takers>);

#[derive(Debug)]
pub(crate) struct Takers {
    needs: Needs,
    /// `None` for jobs without a policy program.
    weights: Option<Weights>,
    /// Number of jobs with these needs and weights.
    jobs: usize,
    pub(crate) count: usize,
    /// Number of connected nodes with the weight 0.
    pub(crate) excluded: usize,
    /// Indexes of all takers; `None` while they are many.
    pub(super) listed: Option<Vec<NodeIndex>>,
}

impl TakersTable {
    /// Adds a job. Returns the index of its entry, which is valid until [`TakersTable::forget`].
    pub(super) fn register(
        &mut self,
        needs: Needs,
        weights: Option<Weights>,
        nodes: &Slab<Node>,
    ) -> usize {
        for (at, known) in &mut self.0 {
            if known.needs == needs && known.weights == weights {
                known.jobs += 1;
                return at;
            }
        }
        let mut takers = Takers {
            needs,
            weights,
            jobs: 1,
            count: 0,
            excluded: 0,
            listed: Some(Vec::new()),
        };
        for (at, node) in nodes {
            takers.add(NodeIndex(at), node, node.class);
        }
        self.0.insert(takers)
    }

    /// Removes a job.
    pub(super) fn forget(&mut self, entry: usize) {
        if let Some(takers) = self.0.get_mut(entry) {
            takers.jobs -= 1;
            if takers.jobs == 0 {
                self.0.remove(entry);
            }
        }
    }

    pub(super) fn get(&self, entry: usize) -> Option<&Takers> {
        self.0.get(entry)
    }

    /// Counts a node that has joined, or has a new capacity.
    pub(super) fn add(&mut self, at: NodeIndex, node: &Node) {
        for (_, takers) in &mut self.0 {
            takers.add(at, node, node.class);
        }
    }

    /// Takes back [`TakersTable::add`]. The node's capacity must not have changed since.
    pub(super) fn remove(&mut self, at: NodeIndex, nodes: &Slab<Node>) {
        let Some(node) = nodes.get(at.0) else {
            return;
        };
        for (_, takers) in &mut self.0 {
            takers.remove(at, node, node.class, nodes);
        }
    }

    /// Moves a node from the class `before` to its new one. Returns whether some policy program
    /// admits it in only one of them.
    pub(super) fn reclassify(&mut self, at: NodeIndex, before: Class, nodes: &Slab<Node>) -> bool {
        let Some(node) = nodes.get(at.0) else {
            return false;
        };
        let mut has_changed = false;
        for (_, takers) in &mut self.0 {
            if takers.admits(before) != takers.admits(node.class) {
                takers.remove(at, node, before, nodes);
                takers.add(at, node, node.class);
                has_changed = true;
            }
        }
        has_changed
    }

    pub(super) fn are_all_met_by(&self, node: &Node) -> bool {
        self.0
            .iter()
            .all(|(_, takers)| takers.needs.are_met_by(node))
    }
}

impl Takers {
    fn admits(&self, class: Class) -> bool {
        let weights = self.weights.as_ref();
        weights.is_none_or(|weights| weights.of(class) > 0)
    }

    fn add(&mut self, at: NodeIndex, node: &Node, class: Class) {
        if !self.admits(class) {
            self.excluded += 1;
        } else if self.needs.are_met_by(node) {
            self.count += 1;
            if self.count > SCANNED {
                self.listed = None;
            } else if let Some(listed) = &mut self.listed {
                listed.push(at);
            }
        }
    }

    fn remove(&mut self, at: NodeIndex, node: &Node, class: Class, nodes: &Slab<Node>) {
        if !self.admits(class) {
            self.excluded -= 1;
        } else if self.needs.are_met_by(node) {
            self.count -= 1;
            if self.listed.is_none() && self.count <= SCANNED / 2 {
                self.listed = Some(self.search(nodes));
            }
            if let Some(listed) = &mut self.listed {
                listed.retain(|other| *other != at);
            }
        }
    }

    fn search(&self, nodes: &Slab<Node>) -> Vec<NodeIndex> {
        let is_taker = |node: &Node| self.admits(node.class) && self.needs.are_met_by(node);
        let takers = nodes.iter().filter(|(_, node)| is_taker(node));
        takers.map(|(at, _)| NodeIndex(at)).collect()
    }
}
