//! Decides where fuel is charged, and how much. It follows a function from its end, so that at each
//! place it knows what may follow.

use super::flow::{End, EndKind, Step, Turn};
use super::{MOST_AHEAD, MOST_AHEAD_IN_LOOPS, MOST_UNCHECKED};

/// Fuel that is taken at a place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Charge {
    /// Number of the operator before which it is taken.
    pub(super) place: usize,
    pub(super) fuel: u64,
    /// Whether the place is the beginning of a loop.
    pub(super) is_loop: bool,
    /// Whether the counter is looked at afterwards.
    pub(super) is_checked: bool,
}

/// All lists are in the order of the code.
#[derive(Debug, Default)]
pub(super) struct Prices {
    pub(super) charges: Vec<Charge>,
    /// Numbers of the `loop` operators whose loops keep the counter in a local: the outermost ones
    /// without calls that return.
    pub(super) cached_loops: Vec<usize>,
    /// Numbers of the `block` and `if` operators to whose ends such loops jump.
    pub(super) exits: Vec<usize>,
}

/// What may follow a place before the next charge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Ahead {
    /// Fuel for the most expensive path.
    fuel: u64,
    /// Whether every path ends the run.
    ends_run: bool,
    /// Maximum fuel on one path that is never charged, because the run ends.
    free: u64,
    /// Maximum fuel on one path that is charged before the counter is looked at again.
    unchecked: u64,
}

impl Ahead {
    const NOTHING: Self = Self {
        fuel: 0,
        ends_run: false,
        free: 0,
        unchecked: 0,
    };
    const END: Self = Self {
        ends_run: true,
        ..Self::NOTHING
    };

    /// For a place from which two paths lead.
    fn or(self, other: Self) -> Self {
        Self {
            fuel: self.fuel.max(other.fuel),
            ends_run: self.ends_run && other.ends_run,
            free: self.free.max(other.free),
            unchecked: self.unchecked.max(other.unchecked),
        }
    }
}

/// A block, loop or `if` whose end was read, but not its beginning.
#[derive(Debug)]
struct Scope {
    /// What may follow a jump to it.
    target: Ahead,
    /// Fuel for what certainly follows its end.
    certain: u64,
    /// What may follow once the loop is left.
    outside: Ahead,
    /// What may follow in the second branch of an `if`.
    second: Option<Ahead>,
    /// Number of open loops, itself included.
    loops: usize,
    /// Whether a loop that keeps the counter in a local jumps to its end.
    is_exit: bool,
}

struct Pricer {
    prices: Prices,
    ahead: Ahead,
    scopes: Vec<Scope>,
    /// Indices of the open loops.
    loops: Vec<usize>,
    /// Index of the open loop that keeps the counter in a local.
    cached: Option<usize>,
    /// Depths of the targets of the `br_table` instructions that are still to come.
    targets: Vec<u32>,
}

impl Prices {
    /// `prepaid` is the fuel that callers of the function have paid.
    pub(super) fn of(steps: &[Step], targets: Vec<u32>, prepaid: u64) -> Self {
        let mut pricer = Pricer {
            prices: Self::default(),
            ahead: Ahead::NOTHING,
            scopes: Vec::new(),
            loops: Vec::new(),
            cached: None,
            targets,
        };
        for step in steps.iter().rev() {
            pricer.turn(step.turn, step.place);
            pricer.ahead.fuel += step.cost;
        }
        let rest = pricer.ahead.fuel.saturating_sub(prepaid);
        pricer.charge(0, rest, pricer.ahead.unchecked);
        let mut found = pricer.prices;
        found.charges.reverse();
        found.cached_loops.reverse();
        found.exits.reverse();
        found
    }
}

impl Pricer {
    /// Goes back over an operator. `place` is the one after it.
    fn turn(&mut self, turn: Turn, place: usize) {
        match turn {
            Turn::End(end) => self.enter(end, place),
            Turn::Block => {
                if let Some(scope) = self.leave(place) {
                    self.ahead.fuel += scope.certain;
                }
            }
            Turn::If => {
                let first = self.settle(place, self.ahead);
                if let Some(scope) = self.leave(place) {
                    self.ahead = first.or(scope.second.unwrap_or(scope.target));
                    self.ahead.fuel += scope.certain;
                }
            }
            Turn::Else => {
                let second = self.settle(place, self.ahead);
                if let Some(scope) = self.scopes.last_mut() {
                    scope.second = Some(second);
                    self.ahead = scope.target;
                }
            }
            Turn::Loop => self.leave_loop(place),
            Turn::Jump(depth) => self.ahead = self.jump(depth),
            Turn::MayJump(depth) => {
                let next = self.settle(place, self.ahead);
                self.ahead = next.or(self.jump(depth));
            }
            Turn::Table(targets) => {
                self.ahead = Ahead::END;
                for _ in 0..targets {
                    let target = self.targets.pop().unwrap_or_default();
                    self.ahead = self.ahead.or(self.jump(target));
                }
            }
            Turn::Return => self.ahead = Ahead::NOTHING,
            Turn::Unreachable => self.ahead = Ahead::END,
        }
    }

    /// Charges a place that is not the beginning of a loop. `unchecked` is what is charged after it
    /// before the counter is looked at. Returns the same for what comes before the place.
    fn charge(&mut self, place: usize, fuel: u64, unchecked: u64) -> u64 {
        let unchecked = unchecked.saturating_add(fuel);
        let is_checked = unchecked > MOST_UNCHECKED;
        if fuel > 0 {
            self.prices.charges.push(Charge {
                place,
                fuel,
                is_loop: false,
                is_checked,
            });
        }
        if is_checked { 0 } else { unchecked }
    }

    /// Charges what may follow a place that not every path comes to, if it is too much to be
    /// charged before. Returns the rest.
    fn settle(&mut self, place: usize, ahead: Ahead) -> Ahead {
        let most = if self.loops.is_empty() {
            MOST_AHEAD
        } else {
            MOST_AHEAD_IN_LOOPS
        };
        if ahead.fuel > most {
            let unchecked = self.charge(place, ahead.fuel, ahead.unchecked);
            return Ahead {
                fuel: 0,
                unchecked,
                ..ahead
            };
        }
        // The little that is done once before the run ends is free. All such places on a path count
        // together, otherwise a whole function could be free.
        let free = ahead.free.saturating_add(ahead.fuel);
        if ahead.ends_run && free <= most {
            return Ahead {
                fuel: 0,
                free,
                ..ahead
            };
        }
        ahead
    }

    /// Goes into a block, loop or `if` from its end.
    fn enter(&mut self, end: End, place: usize) {
        let after = if end.is_reached {
            self.ahead
        } else {
            Ahead::END
        };
        let (after, certain) = if end.is_left {
            (self.settle(place, after), 0)
        } else {
            (Ahead { fuel: 0, ..after }, after.fuel)
        };
        let index = self.scopes.len();
        let is_loop = end.of != EndKind::Block;
        if is_loop {
            self.loops.push(index);
        }
        if end.of == EndKind::CallFreeLoop && self.cached.is_none() {
            self.cached = Some(index);
        }
        self.scopes.push(Scope {
            // The next iteration is charged by itself.
            target: if is_loop { Ahead::NOTHING } else { after },
            certain,
            outside: after,
            second: None,
            loops: self.loops.len(),
            is_exit: false,
        });
        // What follows a loop is charged before it, and not at each iteration.
        self.ahead = if is_loop {
            Ahead { fuel: 0, ..after }
        } else {
            after
        };
    }

    /// Leaves a block or `if` through its beginning.
    fn leave(&mut self, place: usize) -> Option<Scope> {
        let scope = self.scopes.pop()?;
        if scope.is_exit {
            self.prices.exits.push(place.saturating_sub(1));
        }
        Some(scope)
    }

    fn leave_loop(&mut self, place: usize) {
        let mut unchecked = self.ahead.unchecked;
        if self.ahead.fuel > 0 {
            self.prices.charges.push(Charge {
                place,
                fuel: self.ahead.fuel,
                is_loop: true,
                is_checked: true,
            });
            unchecked = 0;
        }
        self.loops.pop();
        let Some(scope) = self.scopes.pop() else {
            return;
        };
        if self.cached == Some(self.scopes.len()) {
            self.cached = None;
            self.prices.cached_loops.push(place.saturating_sub(1));
        }
        self.ahead = Ahead {
            fuel: scope.outside.fuel + scope.certain,
            unchecked,
            ..Ahead::NOTHING
        };
    }

    /// What may follow a jump. If it leaves loops, that is charged before the outermost of them.
    fn jump(&mut self, depth: u32) -> Ahead {
        let depth = usize::try_from(depth).unwrap_or(usize::MAX);
        let index = self.scopes.len().saturating_sub(1).saturating_sub(depth);
        let Some(scope) = self.scopes.get_mut(index) else {
            return Ahead::NOTHING;
        };
        scope.is_exit |= self.cached.is_some_and(|cached| cached > index);
        let target = scope.target;
        let left = self.loops.get(scope.loops).copied();
        let Some(left) = left.and_then(|left| self.scopes.get_mut(left)) else {
            return target;
        };
        left.outside = left.outside.or(target);
        Ahead { fuel: 0, ..target }
    }
}
