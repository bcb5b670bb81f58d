//! Writes one function with the counters that its plan asks for.

use super::super::RewriteError;
use super::super::code::{Code, Context, Locals, NanTest, for_each_operator};
use super::super::injected::{Globals, unit_of};
use super::charges::Charge;
use super::stores::CanonicalStores;
use super::{FREE_WORDS, MOST_UNCHECKED_CALLS, Plan, SmallFunctions};
use wasm_encoder::{BlockType, Function, Instruction, ValType};
use wasmparser::{FunctionBody, Operator};

/// Indices of the added locals.
struct Temps {
    /// The fuel counter in some loops. Elsewhere it is valid only right after it was set.
    fuel: u32,
    /// Stack budget of the functions that this one calls.
    next: u32,
    length: u32,
}

struct Writer<'a> {
    code: Code<'a>,
    small: &'a SmallFunctions,
    globals: Globals,
    temps: Temps,
    /// Stack words of a frame, if the function looks at the stack budget.
    words: Option<u32>,
    /// Whether the function has so many calls that it looks at the fuel before each.
    checks_calls: bool,
    /// For each open block: whether a loop that keeps the counter in a local jumps to its end.
    /// There the counter is in the local, whichever path leads to it.
    exits: Vec<bool>,
    /// Number of blocks around the loop that keeps the counter in a local, if it is open.
    cached: Option<usize>,
    /// Whether the previous operator was a jump, so that the next one is not reached from it.
    has_jumped: bool,
}

/// Writes the function with this index among the program's own ones.
pub(in super::super) fn function(
    context: &Context<'_>,
    body: &FunctionBody<'_>,
    plan: &Plan,
    small: &SmallFunctions,
    index: usize,
) -> Result<Function, RewriteError> {
    let Plan {
        shape,
        prices,
        calls,
        ..
    } = plan;
    let words = (!small.has_own(index)).then_some(shape.words);
    // Small functions with one call each cannot make up a long run, because they are not nested
    // deep. Loops are checked anyway.
    let is_checked = words.is_some() || calls.outside_loops > 1;
    // A large frame takes its place on the engine's stack even if the function then calls nothing.
    let place = calls.place_before().filter(|_| shape.words <= FREE_WORDS);
    let check = is_checked.then(|| place.unwrap_or(0));
    let uses_fuel = plan.has_bulk
        || check.is_some()
        || !prices.cached_loops.is_empty()
        || prices.charges.iter().any(|charge| charge.is_checked);
    let mut locals = Locals::of(body, context.params)?;
    let counters = u32::from(uses_fuel) + u32::from(words.is_some());
    let fuel = locals.add(counters, ValType::I64);
    let temps = Temps {
        fuel,
        next: fuel + 1,
        length: locals.add(u32::from(plan.has_bulk), ValType::I32),
    };
    let stores = CanonicalStores::new(&mut locals, &shape.canonical);
    let mut writer = Writer {
        code: Code::new(context, locals, &shape.lanes(), NanTest::GreaterOrEqual),
        small,
        globals: context.globals,
        temps,
        words,
        checks_calls: calls.count > MOST_UNCHECKED_CALLS,
        exits: Vec::new(),
        cached: None,
        has_jumped: false,
    };
    let mut charges = prices.charges.iter().peekable();
    let mut cached_loops = prices.cached_loops.iter().peekable();
    let mut exits = prices.exits.iter().peekable();
    let mut canonical = shape.canonical.iter().peekable();
    let mut canonical_locals = shape.canonical_locals.iter().peekable();
    // Type of the value on top of the stack, if it is still to be made canonical.
    let mut waiting = None;
    for_each_operator(body, |number, operator, raw| {
        if let Some(lane) = waiting.take() {
            if stores.write(&mut writer.code, lane, operator)? {
                return Ok(());
            }
            writer.code.canonicalise(lane);
        }
        let charge = charges.next_if(|charge| charge.place == number);
        if check == Some(number) {
            writer.check(charge);
        } else if let Some(charge) = charge {
            writer.charge(charge);
        }
        if cached_loops.next_if_eq(&&number).is_some() {
            writer.load();
            writer.cached = Some(writer.exits.len());
        }
        writer.before(operator, exits.next_if_eq(&&number).is_some())?;
        writer.code.copy(operator, raw)?;
        writer.after(operator);
        while let Some((_, local, lane)) = canonical_locals.next_if(|(by, ..)| *by == number) {
            writer.put(&Instruction::LocalGet(*local));
            writer.code.canonicalise(*lane);
            writer.put(&Instruction::LocalSet(*local));
        }
        let next = canonical.next_if(|(by, _)| *by == number);
        waiting = next.map(|(_, lane)| *lane);
        Ok(())
    })?;
    Ok(writer.code.finish())
}

impl Writer<'_> {
    /// Adds what an operator needs before it. `is_exit` is about the block or `if` that it begins.
    fn before(&mut self, operator: &Operator<'_>, is_exit: bool) -> Result<(), RewriteError> {
        match operator {
            Operator::Block { .. } | Operator::Loop { .. } => self.exits.push(is_exit),
            Operator::If { .. } => {
                // If the condition is false, nothing else comes before the end.
                if is_exit {
                    self.load();
                }
                self.exits.push(is_exit);
            }
            Operator::Else | Operator::End => {
                if self.exits.last() == Some(&true) && !self.has_jumped {
                    self.load();
                }
            }
            Operator::Br { relative_depth } | Operator::BrIf { relative_depth } => {
                self.before_jump(&[*relative_depth]);
            }
            Operator::BrTable { targets } => {
                let all = targets.targets().chain([Ok(targets.default())]);
                self.before_jump(&all.collect::<Result<Vec<_>, _>>()?);
            }
            Operator::Return if self.cached.is_some() => self.store(),
            Operator::Call { function_index } => {
                self.before_call(!self.small.has(*function_index));
                self.check_call();
            }
            Operator::CallIndirect { .. } => {
                self.before_call(true);
                self.check_call();
            }
            Operator::MemoryGrow { .. } => self.before_call(false),
            other => {
                if let Some(unit) = unit_of(other) {
                    self.charge_for_top(unit);
                }
            }
        }
        Ok(())
    }

    fn after(&mut self, operator: &Operator<'_>) {
        if matches!(operator, Operator::End) {
            let was_exit = self.exits.pop().unwrap_or_default();
            let was_cached = self.cached == Some(self.exits.len());
            if was_exit || (was_cached && !self.has_jumped) {
                self.store();
            }
            if was_cached {
                self.cached = None;
            }
        }
        self.has_jumped = matches!(
            operator,
            Operator::Br { .. }
                | Operator::BrTable { .. }
                | Operator::Return
                | Operator::Unreachable
        );
    }

    /// Brings the counter to where the code after the jump expects it.
    fn before_jump(&mut self, depths: &[u32]) {
        let (mut needs_store, mut needs_load) = (false, false);
        for depth in depths {
            let depth = usize::try_from(*depth).unwrap_or(usize::MAX);
            // The function itself has no index.
            let last = self.exits.len().checked_sub(1);
            let index = last.and_then(|last| last.checked_sub(depth));
            let is_exit = index.and_then(|index| self.exits.get(index)) == Some(&true);
            match self.cached {
                Some(cached) => {
                    let is_left = index.is_none_or(|index| index < cached);
                    needs_store |= is_left && !is_exit;
                }
                None => needs_load |= is_exit,
            }
        }
        if needs_store {
            self.store();
        }
        if needs_load {
            self.load();
        }
    }

    fn before_call(&mut self, may_check_stack: bool) {
        if self.cached.is_some() {
            self.store();
        }
        if may_check_stack && self.words.is_some() {
            self.put(&Instruction::LocalGet(self.temps.next));
            self.put(&Instruction::GlobalSet(self.globals.stack));
        }
    }

    /// Looks at the fuel before a call, if the function has many.
    fn check_call(&mut self) {
        if self.checks_calls {
            self.put(&Instruction::GlobalGet(self.globals.fuel));
            self.end_run_if_negative();
        }
    }

    fn put(&mut self, instruction: &Instruction<'_>) {
        self.code.put(instruction);
    }

    /// Copies the fuel counter from the global to the local.
    fn load(&mut self) {
        self.put(&Instruction::GlobalGet(self.globals.fuel));
        self.put(&Instruction::LocalSet(self.temps.fuel));
    }

    /// Copies the fuel counter from the local to the global.
    fn store(&mut self) {
        self.put(&Instruction::LocalGet(self.temps.fuel));
        self.put(&Instruction::GlobalSet(self.globals.fuel));
    }

    fn charge(&mut self, charge: &Charge) {
        self.take(charge.is_checked, |writer| {
            writer.put(&amount(charge.fuel));
        });
        if charge.is_checked {
            self.end_run_if_negative();
        }
    }

    /// Looks at the counters before the function calls others, and takes a charge at the same
    /// place. Negative values have their highest bit set, so one test covers both counters.
    fn check(&mut self, charge: Option<&Charge>) {
        if let Some(charge) = charge {
            self.take(true, |writer| writer.put(&amount(charge.fuel)));
        } else {
            self.put(&Instruction::GlobalGet(self.globals.fuel));
        }
        if let Some(words) = self.words {
            self.put(&Instruction::GlobalGet(self.globals.stack));
            self.put(&amount(words.into()));
            self.put(&Instruction::I64Sub);
            self.put(&Instruction::LocalTee(self.temps.next));
            self.put(&Instruction::I64Or);
        }
        self.end_run_if_negative();
    }

    /// Takes an i64 amount from the fuel counter. Leaves the rest on the stack if `is_kept`.
    fn take(&mut self, is_kept: bool, amount: impl FnOnce(&mut Self)) {
        let (local, global) = (self.temps.fuel, self.globals.fuel);
        let is_cached = self.cached.is_some();
        if is_cached {
            self.put(&Instruction::LocalGet(local));
        } else {
            self.put(&Instruction::GlobalGet(global));
        }
        amount(self);
        self.put(&Instruction::I64Sub);
        match (is_cached, is_kept) {
            (true, true) => self.put(&Instruction::LocalTee(local)),
            (true, false) => self.put(&Instruction::LocalSet(local)),
            (false, true) => {
                self.put(&Instruction::LocalTee(local));
                self.put(&Instruction::GlobalSet(global));
                self.put(&Instruction::LocalGet(local));
            }
            (false, false) => self.put(&Instruction::GlobalSet(global)),
        }
    }

    /// Ends the run if the i64 on top of the stack is negative. The host sees the reason in the
    /// fuel counter.
    fn end_run_if_negative(&mut self) {
        self.put(&Instruction::I64Const(0));
        self.put(&Instruction::I64LtS);
        self.put(&Instruction::If(BlockType::Empty));
        if self.cached.is_some() {
            self.store();
        }
        self.put(&Instruction::Unreachable);
        self.put(&Instruction::End);
    }

    /// Charges fuel for the size on top of the stack and leaves the size there.
    fn charge_for_top(&mut self, unit: i64) {
        let length = self.temps.length;
        self.put(&Instruction::LocalTee(length));
        self.take(true, |writer| {
            writer.put(&Instruction::LocalGet(length));
            writer.put(&Instruction::I64ExtendI32U);
            writer.put(&Instruction::I64Const(unit));
            writer.put(&Instruction::I64ShrU);
        });
        self.end_run_if_negative();
    }
}

fn amount(cost: u64) -> Instruction<'static> {
    Instruction::I64Const(i64::try_from(cost).unwrap_or(i64::MAX))
}
