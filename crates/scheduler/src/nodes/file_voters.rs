//! File voters: the connected nodes that had a vote accepted in a job with certain files. Only
//! their word that they hold these files makes them preferred (TRUST.md section 3).

use shared::ids::Digest;
use shared::volunteer::protocol::MAX_FILE_LISTS;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

#[derive(Debug, Default)]
pub(crate) struct FileVoters {
    /// Hash of a file list, and index of a node.
    pairs: BTreeSet<(Digest, usize)>,
    /// The lists of each node, oldest first.
    by_node: BTreeMap<usize, VecDeque<Digest>>,
}

impl FileVoters {
    pub(crate) fn add(&mut self, list: Digest, node: usize) {
        if !self.pairs.insert((list, node)) {
            return;
        }
        let lists = self.by_node.entry(node).or_default();
        lists.push_back(list);
        if lists.len() > MAX_FILE_LISTS
            && let Some(oldest) = lists.pop_front()
        {
            self.pairs.remove(&(oldest, node));
        }
    }

    pub(super) fn remove_node(&mut self, node: usize) {
        for list in self.by_node.remove(&node).unwrap_or_default() {
            self.pairs.remove(&(list, node));
        }
    }

    pub(crate) fn contains(&self, list: Digest, node: usize) -> bool {
        self.pairs.contains(&(list, node))
    }

    /// All voters of a list, beginning at the index `from`.
    pub(crate) fn of(&self, list: Digest, from: usize) -> impl Iterator<Item = usize> {
        let later = self.pairs.range((list, from)..=(list, usize::MAX));
        let earlier = self.pairs.range((list, 0)..(list, from));
        later.chain(earlier).map(|(_, node)| *node)
    }
}
