//! File voters: the connected nodes that had a vote accepted in a job with certain files. Only
//! their word that they hold these files makes them preferred (TRUST.md section 3).

use crate::index::NodeIndex;
use shared::ids::Digest;
use shared::volunteer::protocol::MAX_FILE_LISTS;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

#[derive(Debug, Default)]
pub(crate) struct FileVoters {
    /// Hash of a file list, and a node.
    pairs: BTreeSet<(Digest, NodeIndex)>,
    /// The lists of each node, oldest first.
    by_node: BTreeMap<NodeIndex, VecDeque<Digest>>,
}

impl FileVoters {
    pub(crate) fn add(&mut self, list: Digest, node: NodeIndex) {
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

    pub(super) fn remove_node(&mut self, node: NodeIndex) {
        for list in self.by_node.remove(&node).unwrap_or_default() {
            self.pairs.remove(&(list, node));
        }
    }

    pub(crate) fn contains(&self, list: Digest, node: NodeIndex) -> bool {
        self.pairs.contains(&(list, node))
    }

    /// All voters of a list, beginning at the index `from`.
    pub(crate) fn of(&self, list: Digest, from: NodeIndex) -> impl Iterator<Item = NodeIndex> {
        let later = self
            .pairs
            .range((list, from)..=(list, NodeIndex(usize::MAX)));
        let earlier = self.pairs.range((list, NodeIndex(0))..(list, from));
        later.chain(earlier).map(|(_, node)| *node)
    }
}
