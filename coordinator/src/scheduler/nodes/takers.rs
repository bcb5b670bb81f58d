//! Takers: the connected nodes that meet the needs of a job.
//!
//! A random search would hardly find three computers among ten thousand phones, so takers are
//! listed while they are few. Jobs with equal needs share one entry.

use super::node::Node;
use crate::scheduler::jobs::Needs;
use slab::Slab;

/// Up to this many takers are listed. A list that was dropped is made again at half of this, so
/// that a node that comes and goes does not cause a search each time.
const LISTED: usize = 256;

#[derive(Debug, Default)]
pub(super) struct TakersTable(Slab<Takers>);

#[derive(Debug)]
pub(crate) struct Takers {
    needs: Needs,
    /// Number of jobs with these needs.
    jobs: usize,
    pub(crate) count: usize,
    /// Indexes of all takers; `None` while they are many.
    pub(super) listed: Option<Vec<usize>>,
}

impl TakersTable {
    /// Adds a job. Returns the index of its entry, which is valid until [`TakersTable::forget`].
    pub(super) fn register(&mut self, needs: Needs, nodes: &Slab<Node>) -> usize {
        if let Some((at, known)) = self.0.iter_mut().find(|(_, known)| known.needs == needs) {
            known.jobs += 1;
            return at;
        }
        let all = search(&needs, nodes);
        let count = all.len();
        self.0.insert(Takers {
            needs,
            jobs: 1,
            count,
            listed: (count <= LISTED).then_some(all),
        })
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
    pub(super) fn add(&mut self, at: usize, node: &Node) {
        for takers in self.met_by(node) {
            takers.count += 1;
            if takers.count > LISTED {
                takers.listed = None;
            } else if let Some(listed) = &mut takers.listed {
                listed.push(at);
            }
        }
    }

    /// Takes back [`TakersTable::add`]. The node must not have changed since.
    pub(super) fn remove(&mut self, at: usize, nodes: &Slab<Node>) {
        let Some(node) = nodes.get(at) else {
            return;
        };
        for takers in self.met_by(node) {
            takers.count -= 1;
            if takers.listed.is_none() && takers.count <= LISTED / 2 {
                takers.listed = Some(search(&takers.needs, nodes));
            }
            if let Some(listed) = &mut takers.listed {
                listed.retain(|other| *other != at);
            }
        }
    }

    pub(super) fn are_all_met_by(&self, node: &Node) -> bool {
        self.0
            .iter()
            .all(|(_, takers)| takers.needs.are_met_by(node))
    }

    fn met_by(&mut self, node: &Node) -> impl Iterator<Item = &mut Takers> {
        let all = self.0.iter_mut().map(|(_, takers)| takers);
        all.filter(move |takers| takers.needs.are_met_by(node))
    }
}

fn search(needs: &Needs, nodes: &Slab<Node>) -> Vec<usize> {
    let takers = nodes.iter().filter(|(_, node)| needs.are_met_by(node));
    takers.map(|(at, _)| at).collect()
}
