//! Task pool: the tasks of a job that wait for nodes.
//!
//! Tasks with no seat left for newcomers are kept apart. Proven nodes find them first, and
//! newcomers do not search them in vain.

use crate::bounds::{COMPARED, FEW, TRIES};
use crate::draw::Draw;

/// Which nodes a task may still take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wants {
    Anyone,
    /// Newcomers have all the seats that they may have where they are limited.
    Proven,
}

/// Position of a task in the pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PoolPlace {
    pub(crate) wants: Wants,
    at: usize,
}

#[derive(Debug, Default)]
pub(crate) struct Pool {
    anyone: Vec<u32>,
    proven: Vec<u32>,
}

impl Pool {
    /// All tasks, or those that want the same nodes, in two parts.
    fn of(&self, wants: Option<Wants>) -> (&[u32], &[u32]) {
        match wants {
            Some(Wants::Anyone) => (&self.anyone, &[]),
            Some(Wants::Proven) => (&self.proven, &[]),
            None => (&self.anyone, &self.proven),
        }
    }

    const fn list(&mut self, wants: Wants) -> &mut Vec<u32> {
        match wants {
            Wants::Anyone => &mut self.anyone,
            Wants::Proven => &mut self.proven,
        }
    }

    pub(crate) const fn len(&self) -> usize {
        self.anyone.len() + self.proven.len()
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.anyone.is_empty() && self.proven.is_empty()
    }

    pub(super) const fn wants_proven(&self) -> bool {
        !self.proven.is_empty()
    }

    pub(crate) const fn wants_only_proven(&self) -> bool {
        self.anyone.is_empty() && !self.proven.is_empty()
    }

    pub(crate) fn file(&mut self, task: u32, wants: Wants) -> PoolPlace {
        let list = self.list(wants);
        let at = list.len();
        list.push(task);
        PoolPlace { wants, at }
    }

    /// Removes a task. Returns the task that moved to its position, if any.
    pub(crate) fn take(&mut self, place: PoolPlace) -> Option<u32> {
        let list = self.list(place.wants);
        if place.at < list.len() {
            list.swap_remove(place.at);
        }
        list.get(place.at).copied()
    }

    /// The first `most` tasks.
    pub(crate) fn first(&self, most: usize) -> impl Iterator<Item = u32> {
        self.anyone.iter().chain(&self.proven).copied().take(most)
    }

    /// At most `most` tasks from a random one on: of all, or of those that want the same nodes.
    pub(crate) fn some(&self, draw: &mut Draw, wants: Option<Wants>, most: usize) -> Vec<u32> {
        let (first, then) = self.of(wants);
        let from = draw.below(first.len() + then.len());
        let all = || first.iter().chain(then).copied();
        all()
            .skip(from)
            .chain(all().take(from))
            .take(most)
            .collect()
    }

    /// Finds a task with a high `suit`, which is at most `best`, or `None` for a task that does not
    /// fit. Compares a few tasks: of all, or of those that want the same nodes.
    pub(crate) fn find(
        &self,
        draw: &mut Draw,
        wants: Option<Wants>,
        best: u8,
        suit: impl Fn(u32) -> Option<u8>,
    ) -> Option<u32> {
        let (first, then) = self.of(wants);
        let len = first.len() + then.len();
        let from = draw.below(len);
        let are_few = len <= FEW;
        let most = if are_few { len } else { TRIES };
        let (mut found, mut compared) = (None, 0);
        for number in 0..most {
            let at = if are_few {
                (from + number) % len
            } else {
                draw.below(len)
            };
            let tried = first.get(at).or_else(|| then.get(at - first.len()));
            let tried = tried.copied();
            let Some((suit, task)) = tried.and_then(|task| Some((suit(task)?, task))) else {
                continue;
            };
            if found.is_none_or(|(most, _)| suit > most) {
                found = Some((suit, task));
            }
            compared += 1;
            if suit >= best || compared == COMPARED {
                break;
            }
        }
        found.map(|(_, task)| task)
    }
}
