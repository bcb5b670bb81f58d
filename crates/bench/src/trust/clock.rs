//! Virtual time, and the queue of what happens next.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Future events by time. Those with the same time happen in the order in which they were added.
#[derive(Debug)]
pub(super) struct Clock<T> {
    now_ms: u64,
    /// The time, a number that only grows, and the index in `waiting`.
    order: BinaryHeap<Reverse<(u64, u64, usize)>>,
    waiting: Vec<Option<T>>,
    free: Vec<usize>,
    set: u64,
}

impl<T> Clock<T> {
    pub(super) fn starting_at(now_ms: u64) -> Self {
        Self {
            now_ms,
            order: BinaryHeap::new(),
            waiting: Vec::new(),
            free: Vec::new(),
            set: 0,
        }
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.now_ms
    }

    pub(super) fn after(&mut self, delay_ms: u64, what: T) {
        let place = if let Some(place) = self.free.pop() {
            place
        } else {
            self.waiting.push(None);
            self.waiting.len() - 1
        };
        if let Some(waiting) = self.waiting.get_mut(place) {
            *waiting = Some(what);
        }
        self.set += 1;
        let at = self.now_ms.saturating_add(delay_ms);
        self.order.push(Reverse((at, self.set, place)));
    }

    /// Removes the next event and sets the clock to its time.
    pub(super) fn next(&mut self) -> Option<T> {
        let Reverse((at, _, place)) = self.order.pop()?;
        self.now_ms = at;
        self.free.push(place);
        self.waiting.get_mut(place)?.take()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn things_happen_by_their_time_and_then_in_the_order_in_which_they_were_set() {
        let mut clock = Clock::starting_at(100);
        for (delay, what) in [(5, 'c'), (1, 'a'), (5, 'd'), (1, 'b')] {
            clock.after(delay, what);
        }
        let mut seen = Vec::new();
        while let Some(what) = clock.next() {
            if what == 'a' {
                clock.after(4, 'e');
            }
            seen.push((clock.now_ms(), what));
        }
        assert_eq!(
            seen,
            [(101, 'a'), (101, 'b'), (105, 'c'), (105, 'd'), (105, 'e')]
        );
    }
}
