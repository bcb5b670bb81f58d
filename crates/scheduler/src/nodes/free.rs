//! Free nodes: those that can take an assignment, by load and by whether they are proven.

use crate::bounds::{COMPARED, FEW, SAMPLE, TRIES};
use crate::draw::Draw;
use crate::index::NodeIndex;
use shared::selection::Class;

/// Load of a node that can take an assignment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Load {
    /// It is idle.
    Nothing,
    /// It is busy but has a free slot.
    Slot,
    /// All its slots are busy, but it can take one more assignment in advance.
    Ahead,
}

impl Load {
    /// From idle to busy.
    pub(crate) const ALL: [Self; 3] = [Self::Nothing, Self::Slot, Self::Ahead];
    /// Those with which a node can begin a task at once.
    pub(crate) const WITH_SLOT: [Self; 2] = [Self::Nothing, Self::Slot];
}

/// Position of a node in [`Free`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FreeIndex {
    pub(crate) load: Load,
    pub(crate) proven: bool,
    at: usize,
}

/// The index of a node, and a copy of its class. On a busy server, most free nodes are those that
/// policy programs exclude. With the copy, a search skips them without a cache miss for each.
type Entry = (NodeIndex, Class);

#[derive(Debug, Default)]
pub(crate) struct Free {
    proven: [Vec<Entry>; 3],
    others: [Vec<Entry>; 3],
}

impl Free {
    fn list(&mut self, load: Load, proven: bool) -> &mut Vec<Entry> {
        let [nothing, slot, ahead] = if proven {
            &mut self.proven
        } else {
            &mut self.others
        };
        match load {
            Load::Nothing => nothing,
            Load::Slot => slot,
            Load::Ahead => ahead,
        }
    }

    fn of(&self, load: Load, proven: bool) -> &[Entry] {
        let [nothing, slot, ahead] = if proven { &self.proven } else { &self.others };
        match load {
            Load::Nothing => nothing,
            Load::Slot => slot,
            Load::Ahead => ahead,
        }
    }

    pub(crate) fn file(&mut self, node: Entry, load: Load, proven: bool) -> FreeIndex {
        let list = self.list(load, proven);
        let at = list.len();
        list.push(node);
        FreeIndex { load, proven, at }
    }

    /// Removes a node. Returns the node that moved to its position, if any.
    pub(crate) fn take(&mut self, place: FreeIndex) -> Option<NodeIndex> {
        let list = self.list(place.load, place.proven);
        if place.at < list.len() {
            list.swap_remove(place.at);
        }
        list.get(place.at).map(|(node, _)| *node)
    }

    pub(super) fn set_class(&mut self, place: FreeIndex, class: Class) {
        if let Some(entry) = self.list(place.load, place.proven).get_mut(place.at) {
            entry.1 = class;
        }
    }

    /// Number of free nodes with this load: all, or only the proven ones.
    pub(crate) fn len(&self, load: Load, only_proven: bool) -> usize {
        let others = if only_proven {
            0
        } else {
            self.of(load, false).len()
        };
        self.of(load, true).len() + others
    }

    /// The node at an index below [`Free::len`]. Proven nodes come first.
    fn get(&self, load: Load, at: usize) -> Option<Entry> {
        let proven = self.of(load, true);
        let place = proven.get(at);
        place
            .or_else(|| self.of(load, false).get(at - proven.len()))
            .copied()
    }

    /// At most `most` nodes with this load, from a random one on.
    pub(crate) fn some(&self, draw: &mut Draw, load: Load, most: usize) -> Vec<NodeIndex> {
        let len = self.len(load, false);
        let from = draw.below(len);
        let places = (from..len).chain(0..from).take(most);
        places
            .filter_map(|at| Some(self.get(load, at)?.0))
            .collect()
    }

    /// A random selection of nodes for which `may` holds. Returns all of them if few nodes are
    /// free, and examines a limited number otherwise.
    pub(crate) fn sample(
        &self,
        draw: &mut Draw,
        load: Load,
        only_proven: bool,
        may: impl Fn(NodeIndex, Class) -> bool,
    ) -> Vec<NodeIndex> {
        let len = self.len(load, only_proven);
        let suitable = |at: usize| {
            let (node, class) = self.get(load, at)?;
            may(node, class).then_some(node)
        };
        let in_a_row = |from: usize| (from..len).chain(0..from);
        if len <= FEW {
            let from = draw.below(len);
            return in_a_row(from).filter_map(suitable).collect();
        }
        let mut found = Vec::with_capacity(COMPARED);
        for _ in 0..TRIES {
            if let Some(node) = suitable(draw.below(len)).filter(|node| !found.contains(node)) {
                found.push(node);
                if found.len() == COMPARED {
                    return found;
                }
            }
        }
        if found.is_empty() {
            let from = draw.below(len);
            found.extend(in_a_row(from).take(SAMPLE).find_map(suitable));
        }
        found
    }
}
