//! Plans the counters of one function: what its parts cost, and how the counters are kept.

use super::super::RewriteError;
use super::super::canonical::Lane;
use super::super::injected;
use super::super::reading::{Meter, Shape};
use wasmparser::Operator;

/// A function that calls nothing is charged for its frame only above this many words.
const FREE_LEAF_WORDS: u32 = 128;

/// Changes to one function.
#[derive(Debug, Default)]
pub(in super::super) struct Plan {
    /// Fuel for the instructions outside loops.
    pub(super) entry: u64,
    /// Fuel for each iteration of a loop without its inner loops, in the order in which the loops
    /// begin.
    pub(in super::super) loops: Vec<u64>,
    /// Numbers of the operators after which the value on top of the stack is made canonical.
    pub(in super::super) canonical: Vec<(usize, Lane)>,
    /// Numbers of the calls that never return: the code after them is never reached.
    pub(super) last_calls: Vec<usize>,
    /// Stack words to charge; `None` for a function that calls nothing and has a small frame.
    pub(in super::super) words: Option<u32>,
    /// Whether the fuel counter is kept in a local: only if a loop has no call that returns.
    pub(super) is_cached: bool,
    /// Whether fuel is taken without checking the rest: only for functions without loops, calls and
    /// bulk operators.
    pub(super) is_tiny: bool,
    /// Whether an operator is charged by the size on top of the stack.
    pub(super) has_bulk: bool,
    /// Number of `memory.grow` instructions.
    pub(in super::super) grows: u64,
}

/// A block or a loop that has not ended yet.
#[derive(Debug, Clone, Copy)]
struct Open {
    is_loop: bool,
    /// Whether it has a call that returns. Blocks inside it count once they have ended.
    calls: bool,
}

/// State while the operators of a function are read.
#[derive(Debug, Default)]
pub(in super::super) struct Planner {
    plan: Plan,
    open: Vec<Open>,
    /// The numbers of the open loops.
    loops: Vec<usize>,
    has_calls: bool,
    /// The previous operator's number, if it was a call.
    call: Option<usize>,
}

impl Meter for Planner {
    fn read(&mut self, number: usize, operator: &Operator<'_>) -> Result<(), RewriteError> {
        self.after_call(operator);
        self.count(number, operator);
        self.enter_or_leave(operator);
        Ok(())
    }

    fn loop_depth(&self) -> usize {
        self.loops.len()
    }
}

impl Planner {
    /// The plan, once all operators are read.
    pub(in super::super) fn finish(self, shape: Shape) -> Plan {
        let mut plan = self.plan;
        let words = (self.has_calls || shape.words > FREE_LEAF_WORDS).then_some(shape.words);
        plan.words = words;
        plan.is_tiny = plan.words.is_none() && plan.loops.is_empty() && !plan.has_bulk;
        plan.canonical = shape.canonical;
        plan
    }

    /// Decides whether the previous call can return. It cannot if `unreachable` follows.
    fn after_call(&mut self, next: &Operator<'_>) {
        let Some(call) = self.call.take() else {
            return;
        };
        if matches!(next, Operator::Unreachable) {
            self.plan.last_calls.push(call);
        } else if let Some(open) = self.open.last_mut() {
            open.calls = true;
        }
    }

    /// Adds the fuel for an instruction to the innermost loop, or to the function's entry.
    fn count(&mut self, number: usize, operator: &Operator<'_>) {
        let cost = injected::cost(operator);
        let inner = self.loops.last();
        match inner.and_then(|number| self.plan.loops.get_mut(*number)) {
            Some(cost_of_loop) => *cost_of_loop += cost,
            None => self.plan.entry += cost,
        }
        match operator {
            Operator::Call { .. } | Operator::CallIndirect { .. } => {
                self.has_calls = true;
                self.call = Some(number);
            }
            Operator::MemoryGrow { .. } => {
                self.plan.grows += 1;
                self.plan.has_bulk = true;
                self.call = Some(number);
            }
            other => self.plan.has_bulk |= injected::unit_of(other).is_some(),
        }
    }

    fn enter_or_leave(&mut self, operator: &Operator<'_>) {
        let is_loop = match operator {
            Operator::Loop { .. } => {
                self.loops.push(self.plan.loops.len());
                self.plan.loops.push(0);
                true
            }
            Operator::Block { .. } | Operator::If { .. } => false,
            Operator::End => return self.leave(),
            _ => return,
        };
        self.open.push(Open {
            is_loop,
            calls: false,
        });
    }

    fn leave(&mut self) {
        // At the end of the function no block is open.
        let Some(closed) = self.open.pop() else {
            return;
        };
        if closed.is_loop {
            self.loops.pop();
            self.plan.is_cached |= !closed.calls;
        }
        if let Some(around) = self.open.last_mut() {
            around.calls |= closed.calls;
        }
    }
}
