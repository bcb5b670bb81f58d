//! Follows a function from its beginning: where paths split and join, what the code between costs,
//! and what it calls.

use super::super::RewriteError;
use super::super::injected::{cost, unit_of};
use super::super::reading::{Meter, Shape};
use super::charges::Prices;
use super::{CALL_FUEL, Plan};
use wasmparser::Operator;

/// An operator where paths split or join, with the code before it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Step {
    pub(super) turn: Turn,
    /// Fuel for the instructions since the last step, including this one.
    pub(super) cost: u64,
    /// Number of the next operator.
    pub(super) place: usize,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Turn {
    Block,
    Loop,
    If,
    Else,
    End(End),
    /// `br`, with its depth.
    Jump(u32),
    /// `br_if`, with its depth.
    MayJump(u32),
    /// `br_table`, with the number of its targets.
    Table(usize),
    Return,
    Unreachable,
}

/// What is known at the end of a block, loop or `if`.
#[derive(Debug, Clone, Copy)]
pub(super) struct End {
    pub(super) of: EndKind,
    /// Whether the code after it is ever reached.
    pub(super) is_reached: bool,
    /// Whether something inside jumps further outwards, so that the code after it may not run.
    pub(super) is_left: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EndKind {
    /// A block, an `if` or the function.
    Block,
    Loop,
    /// A loop without calls that return.
    CallFreeLoop,
}

/// What a function calls.
#[derive(Debug, Default)]
pub(super) struct Calls {
    /// Indices of functions of the program.
    pub(super) own: Vec<u32>,
    pub(super) host: bool,
    pub(super) indirect: bool,
    /// Number of calls, without those of the host.
    pub(super) count: u64,
    /// Number of those outside loops.
    pub(super) outside_loops: u64,
    /// Place before all calls but those of the host. It is in no loop, and on as few other paths as
    /// possible. With it the index of the block that it is in.
    before: Option<(usize, usize)>,
}

impl Calls {
    pub(super) fn place_before(&self) -> Option<usize> {
        self.before.map(|(_, place)| place)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Block,
    Loop,
    If,
    Else,
}

/// A block, loop or `if` that has not ended yet.
#[derive(Debug, Clone, Copy)]
struct Open {
    kind: Kind,
    /// Whether something jumps to its end.
    is_target: bool,
    /// Index of the outermost block that something inside jumps to.
    outermost: usize,
    /// The last place in it before its first call at which paths have split or joined.
    place: usize,
    has_call: bool,
    /// For loops: whether a call in it returns.
    has_returning_call: bool,
}

/// A function while its operators are read.
#[derive(Debug)]
pub(in super::super) struct Flow {
    imported: u32,
    /// Fuel that its callers have paid already.
    prepaid: u64,
    steps: Vec<Step>,
    /// Depths of the targets of all `br_table` instructions.
    targets: Vec<u32>,
    /// The function itself is the first one.
    open: Vec<Open>,
    /// Indices of the open loops.
    loops: Vec<usize>,
    /// Fuel since the last step.
    cost: u64,
    /// In code that is never reached: number of blocks that have begun there.
    unreached: Option<usize>,
    /// Whether the previous operator was a call, of whatever function.
    has_called: bool,
    calls: Calls,
    has_bulk: bool,
    grows: u64,
}

impl Meter for Flow {
    fn read(&mut self, number: usize, operator: &Operator<'_>) -> Result<(), RewriteError> {
        self.has_bulk |= unit_of(operator).is_some();
        self.grows += u64::from(matches!(operator, Operator::MemoryGrow { .. }));
        if self.skip_unreached(operator) {
            return Ok(());
        }
        self.after_call(operator);
        self.cost += cost(operator);
        let place = number + 1;
        match operator {
            Operator::Block { .. } => self.enter(Kind::Block, Turn::Block, place),
            Operator::Loop { .. } => self.enter(Kind::Loop, Turn::Loop, place),
            Operator::If { .. } => self.enter(Kind::If, Turn::If, place),
            Operator::Else => self.change_branch(place),
            Operator::End => self.leave(place),
            Operator::Br { relative_depth } => {
                self.jump(*relative_depth);
                self.stop(Turn::Jump(*relative_depth), place);
            }
            Operator::BrIf { relative_depth } => {
                self.jump(*relative_depth);
                self.step(Turn::MayJump(*relative_depth), place);
                self.mark_place(place);
            }
            Operator::BrTable { targets } => {
                let first = self.targets.len();
                for target in targets.targets().chain([Ok(targets.default())]) {
                    let target = target?;
                    self.jump(target);
                    self.targets.push(target);
                }
                self.stop(Turn::Table(self.targets.len() - first), place);
            }
            Operator::Return => {
                self.jump(u32::MAX);
                self.stop(Turn::Return, place);
            }
            Operator::Unreachable => self.stop(Turn::Unreachable, place),
            Operator::Call { function_index } if *function_index < self.imported => {
                self.calls.host = true;
            }
            Operator::Call { function_index } => {
                self.calls.own.push(*function_index);
                self.call_own();
            }
            Operator::CallIndirect { .. } => {
                self.calls.indirect = true;
                self.call_own();
            }
            _ => {}
        }
        self.has_called = matches!(
            operator,
            Operator::Call { .. } | Operator::CallIndirect { .. } | Operator::MemoryGrow { .. }
        );
        Ok(())
    }

    fn loop_depth(&self) -> usize {
        self.loops.len()
    }
}

impl Flow {
    /// `imported` is the number of imported functions. The host calls exported functions, and pays
    /// nothing for it.
    pub(in super::super) fn new(imported: u32, is_exported: bool) -> Self {
        Self {
            imported,
            prepaid: if is_exported { 0 } else { CALL_FUEL },
            steps: Vec::new(),
            targets: Vec::new(),
            open: vec![Open::new(Kind::Block, 0, 0)],
            loops: Vec::new(),
            cost: 0,
            unreached: None,
            has_called: false,
            calls: Calls::default(),
            has_bulk: false,
            grows: 0,
        }
    }

    /// The plan, once all operators are read.
    pub(in super::super) fn finish(self, shape: Shape) -> Plan {
        Plan {
            shape,
            prices: Prices::of(&self.steps, self.targets, self.prepaid),
            calls: self.calls,
            has_bulk: self.has_bulk,
            grows: self.grows,
        }
    }

    /// Whether the operator is never reached. The end of a block may be reached again.
    fn skip_unreached(&mut self, operator: &Operator<'_>) -> bool {
        let Some(begun) = &mut self.unreached else {
            return false;
        };
        match operator {
            Operator::Block { .. } | Operator::Loop { .. } | Operator::If { .. } => *begun += 1,
            Operator::Else | Operator::End if *begun == 0 => return false,
            Operator::End => *begun -= 1,
            _ => {}
        }
        true
    }

    fn step(&mut self, turn: Turn, place: usize) {
        let cost = std::mem::take(&mut self.cost);
        self.steps.push(Step { turn, cost, place });
    }

    /// Ends the path: what follows is not reached from here.
    fn stop(&mut self, turn: Turn, place: usize) {
        self.step(turn, place);
        self.unreached = Some(0);
    }

    fn enter(&mut self, kind: Kind, turn: Turn, place: usize) {
        self.step(turn, place);
        let index = self.open.len();
        let before = match (kind, self.open.last()) {
            (Kind::Block | Kind::Loop, Some(around)) => around.place,
            _ => place,
        };
        if kind == Kind::Loop {
            self.loops.push(index);
        }
        self.open.push(Open::new(kind, index, before));
    }

    /// Goes from the first branch of an `if` to the second one.
    fn change_branch(&mut self, place: usize) {
        let falls_through = self.unreached.take().is_none();
        self.step(Turn::Else, place);
        if let Some(open) = self.open.last_mut() {
            open.kind = Kind::Else;
            open.is_target |= falls_through;
            open.has_call = false;
            open.place = place;
        }
    }

    fn leave(&mut self, place: usize) {
        let falls_through = self.unreached.take().is_none();
        let Some(closed) = self.open.pop() else {
            return;
        };
        let (of, is_reached) = match closed.kind {
            Kind::Loop if closed.has_returning_call => (EndKind::Loop, falls_through),
            Kind::Loop => (EndKind::CallFreeLoop, falls_through),
            // Without a second branch the end is reached if the condition is false.
            Kind::If => (EndKind::Block, true),
            Kind::Block | Kind::Else => (EndKind::Block, falls_through || closed.is_target),
        };
        if closed.kind == Kind::Loop {
            self.loops.pop();
        }
        let end = End {
            of,
            is_reached,
            is_left: closed.outermost < self.open.len(),
        };
        self.step(Turn::End(end), place);
        if let Some(around) = self.open.last_mut() {
            around.outermost = around.outermost.min(closed.outermost);
        }
        if end.is_left {
            self.mark_place(place);
        }
        if !end.is_reached {
            self.unreached = Some(0);
        }
    }

    /// Notes a jump. Depths beyond the blocks mean the function.
    fn jump(&mut self, depth: u32) {
        let depth = usize::try_from(depth).unwrap_or(usize::MAX);
        let to = self.open.len().saturating_sub(1).saturating_sub(depth);
        if let Some(target) = self.open.get_mut(to) {
            target.is_target = true;
        }
        if let Some(inner) = self.open.last_mut() {
            inner.outermost = inner.outermost.min(to);
        }
    }

    /// Notes a place that not every path comes to.
    fn mark_place(&mut self, place: usize) {
        if let Some(open) = self.open.last_mut()
            && !open.has_call
        {
            open.place = place;
        }
    }

    /// Notes a call of the program's own functions. The place before all calls moves outwards until
    /// this one is behind it as well.
    fn call_own(&mut self) {
        self.cost += CALL_FUEL;
        self.calls.count += 1;
        self.calls.outside_loops += u64::from(self.loops.is_empty());
        // Number of open blocks that had a call before. Each block is marked once, so that this
        // takes no time that grows with the depth.
        let mut known = self.open.len();
        while let Some(open) = known.checked_sub(1).and_then(|at| self.open.get_mut(at))
            && !open.has_call
        {
            open.has_call = true;
            known -= 1;
        }
        let block = match self.calls.before {
            None => self.loops.first().copied().unwrap_or(self.open.len()),
            // The block that it was in has ended.
            Some((block, _)) if known <= block => known,
            Some(_) => return,
        };
        let block = block.saturating_sub(1);
        self.calls.before = self.open.get(block).map(|open| (block, open.place));
    }

    /// Notes that a call returned to this operator. It does not if the operator is `unreachable`.
    fn after_call(&mut self, operator: &Operator<'_>) {
        if !self.has_called || matches!(operator, Operator::Unreachable) {
            return;
        }
        for index in self.loops.iter().rev() {
            match self.open.get_mut(*index) {
                Some(open) if !open.has_returning_call => open.has_returning_call = true,
                _ => break,
            }
        }
    }
}

impl Open {
    const fn new(kind: Kind, index: usize, place: usize) -> Self {
        Self {
            kind,
            is_target: false,
            outermost: index,
            place,
            has_call: false,
            has_returning_call: false,
        }
    }
}
