//! What holds on every path to an instruction.
//!
//! Most accesses go through a local that an earlier access has checked, such as the pointer to a
//! struct. A memory never shrinks, so that check still holds until the local is assigned.

/// Bounds the time for joining two paths.
const MAX_LOCALS: usize = 32;

#[derive(Debug, Clone, Default)]
pub(super) struct Knowledge {
    /// Locals with the number of bytes from their address that are inside the memory. The newest
    /// are last.
    reaches: Vec<(u32, u64)>,
    /// Whether the local copies of the memory's base and size are up to date, by word of the state.
    pub(super) has_copy: [bool; 2],
}

impl Knowledge {
    pub(super) fn reach(&self, local: u32) -> u64 {
        let known = self.reaches.iter().find(|(other, _)| *other == local);
        known.map_or(0, |(_, reach)| *reach)
    }

    pub(super) fn learn(&mut self, local: u32, reach: u64) {
        self.forget_locals(|other| other == local);
        if self.reaches.len() == MAX_LOCALS {
            self.reaches.remove(0);
        }
        self.reaches.push((local, reach));
    }

    pub(super) fn forget_locals(&mut self, is_assigned: impl Fn(u32) -> bool) {
        self.reaches.retain(|(local, _)| !is_assigned(*local));
    }

    /// The memory may have grown and moved.
    pub(super) const fn forget_copies(&mut self) {
        self.has_copy = [false; 2];
    }

    /// Keeps only what holds on the other path too.
    pub(super) fn join(&mut self, other: &Self) {
        self.reaches.retain_mut(|(local, reach)| {
            *reach = other.reach(*local).min(*reach);
            *reach > 0
        });
        for (own, other) in self.has_copy.iter_mut().zip(other.has_copy) {
            *own &= other;
        }
    }
}
