//! Whom a node has worked for last. Submitters take turns at each node, the one that has waited
//! longest first.

use smallvec::SmallVec;

/// Submitters that a node remembers. All others count as having waited equally long.
const REMEMBERED: usize = 16;

/// Numbers of submitters, the most recent one last.
#[derive(Debug, Default)]
pub(crate) struct Served(SmallVec<usize, 2>);

impl Served {
    pub(crate) fn note(&mut self, submitter: usize) {
        self.0.retain(|other| *other != submitter);
        if self.0.len() == REMEMBERED {
            self.0.remove(0);
        }
        self.0.push(submitter);
    }

    /// The submitter's place in the line for the node's next seat. The lowest is first.
    pub(crate) fn place_of(&self, submitter: usize) -> Option<usize> {
        self.0.iter().position(|other| *other == submitter)
    }
}
