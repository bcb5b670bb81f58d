//! Writes one function with the counters that its plan asks for.

use super::super::RewriteError;
use super::super::code::{Code, Context, Locals, NanTest, for_each_operator};
use super::super::injected::{Globals, unit_of};
use super::plan::Plan;
use wasm_encoder::{BlockType, Function, Instruction, ValType};
use wasmparser::{FunctionBody, Operator};

/// Indices of the added locals.
struct Temps {
    fuel: u32,
    stack: u32,
    length: u32,
}

/// `block` has the results of the function.
pub(in super::super) fn function(
    context: &Context<'_>,
    block: BlockType,
    body: &FunctionBody<'_>,
    plan: &Plan,
) -> Result<Function, RewriteError> {
    let mut locals = Locals::of(body, context.params)?;
    let temps = Temps {
        fuel: locals.add(u32::from(!plan.is_tiny), ValType::I64),
        stack: locals.add(u32::from(plan.words.is_some()), ValType::I64),
        length: locals.add(u32::from(plan.has_bulk), ValType::I32),
    };
    let lanes: Vec<_> = plan.canonical.iter().map(|(_, lane)| *lane).collect();
    let mut writer = Writer {
        code: Code::new(context, locals, &lanes, NanTest::Equal),
        plan,
        globals: context.globals,
        used_up: context.injected.used_up,
        temps,
        depth: 0,
    };
    writer.write(block, body)?;
    Ok(writer.code.finish())
}

struct Writer<'a> {
    code: Code<'a>,
    plan: &'a Plan,
    globals: Globals,
    /// The function that ends the run.
    used_up: u32,
    temps: Temps,
    /// Number of open blocks of the program's own code.
    depth: u32,
}

impl Writer<'_> {
    fn write(&mut self, block: BlockType, body: &FunctionBody<'_>) -> Result<(), RewriteError> {
        let plan = self.plan;
        let is_wrapped = !plan.is_tiny;
        if is_wrapped {
            // A branch out of the outer block ends the run, because fuel or stack is used up. The
            // inner block holds the program's own code: every way out of the function passes its
            // end, where the stack budget is given back.
            self.put(&Instruction::Block(BlockType::Empty));
            self.put(&Instruction::Block(block));
        }
        self.begin();
        let mut loops = plan.loops.iter();
        let mut canonical = plan.canonical.iter().peekable();
        let mut last_calls = plan.last_calls.iter().peekable();
        for_each_operator(body, |number, operator, raw| {
            let returns = last_calls.next_if_eq(&&number).is_none();
            match operator {
                Operator::Call { .. }
                | Operator::CallIndirect { .. }
                | Operator::MemoryGrow { .. } => {
                    if plan.is_cached {
                        self.store();
                    }
                    self.code.copy(operator, raw)?;
                    if plan.is_cached && returns {
                        self.load();
                    }
                }
                // Leaves the inner block instead, whose end gives back the stack budget.
                Operator::Return if is_wrapped => self.put(&Instruction::Br(self.depth)),
                Operator::Block { .. } | Operator::If { .. } => {
                    self.depth += 1;
                    self.code.copy(operator, raw)?;
                }
                Operator::Loop { .. } => {
                    self.depth += 1;
                    self.code.copy(operator, raw)?;
                    let cost = loops.next().copied().unwrap_or_default();
                    if cost > 0 {
                        self.charge(|writer| writer.put(&amount(cost)));
                    }
                }
                Operator::End if self.depth == 0 => {
                    if is_wrapped {
                        self.code.copy(operator, raw)?;
                        self.end();
                    }
                    self.put(&Instruction::End);
                }
                Operator::End => {
                    self.depth -= 1;
                    self.code.copy(operator, raw)?;
                }
                other => {
                    if let Some(unit) = unit_of(other) {
                        self.charge_for_top(unit);
                    }
                    self.code.copy(other, raw)?;
                }
            }
            if let Some((_, lane)) = canonical.next_if(|(by, _)| *by == number) {
                self.code.canonicalise(*lane);
            }
            Ok(())
        })
    }

    fn put(&mut self, instruction: &Instruction<'_>) {
        self.code.put(instruction);
    }

    fn begin(&mut self) {
        let entry = self.plan.entry;
        if self.plan.is_tiny {
            if entry > 0 {
                self.put(&Instruction::GlobalGet(self.globals.fuel));
                self.put(&amount(entry));
                self.put(&Instruction::I64Sub);
                self.put(&Instruction::GlobalSet(self.globals.fuel));
            }
            return;
        }
        if entry > 0 {
            self.put(&Instruction::GlobalGet(self.globals.fuel));
            self.put(&amount(entry));
            self.take();
        } else if self.plan.is_cached {
            self.load();
        }
        if let Some(words) = self.plan.words {
            let (global, local) = (self.globals.stack, self.temps.stack);
            self.put(&Instruction::GlobalGet(global));
            self.put(&amount(words.into()));
            self.put(&Instruction::I64Sub);
            self.put(&Instruction::LocalTee(local));
            self.put(&Instruction::GlobalSet(global));
            self.put(&Instruction::LocalGet(local));
            if entry > 0 {
                // Negative values have their highest bit set, so one test covers fuel and stack.
                self.put(&Instruction::I64Or);
            }
        }
        if entry > 0 || self.plan.words.is_some() {
            self.end_run_if_negative();
        }
    }

    /// Ends the function. Its results are on the stack.
    fn end(&mut self) {
        if self.plan.is_cached {
            self.store();
        }
        if let Some(words) = self.plan.words {
            // Computed from the local, not read from the global again, so that calls need not wait
            // for each other.
            self.put(&Instruction::LocalGet(self.temps.stack));
            self.put(&amount(words.into()));
            self.put(&Instruction::I64Add);
            self.put(&Instruction::GlobalSet(self.globals.stack));
        }
        self.put(&Instruction::Return);
        self.put(&Instruction::End);
        if self.plan.is_cached {
            self.store();
        }
        self.put(&Instruction::Call(self.used_up));
        self.put(&Instruction::Unreachable);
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

    /// Takes an i64 amount from the fuel counter and ends the run if the rest is negative.
    fn charge(&mut self, amount: impl FnOnce(&mut Self)) {
        if self.plan.is_cached {
            self.put(&Instruction::LocalGet(self.temps.fuel));
        } else {
            self.put(&Instruction::GlobalGet(self.globals.fuel));
        }
        amount(self);
        self.take();
        self.end_run_if_negative();
    }

    /// Subtracts the amount on the stack from the counter below it. The rest becomes the new
    /// counter and stays on the stack.
    fn take(&mut self) {
        let local = self.temps.fuel;
        self.put(&Instruction::I64Sub);
        self.put(&Instruction::LocalTee(local));
        if !self.plan.is_cached {
            self.put(&Instruction::GlobalSet(self.globals.fuel));
            self.put(&Instruction::LocalGet(local));
        }
    }

    /// Ends the run if the i64 on top of the stack is negative.
    fn end_run_if_negative(&mut self) {
        self.put(&Instruction::I64Const(0));
        self.put(&Instruction::I64LtS);
        self.put(&Instruction::BrIf(self.depth + 1));
    }

    /// Charges fuel for the size on top of the stack and leaves the size there.
    fn charge_for_top(&mut self, unit: i64) {
        let length = self.temps.length;
        self.put(&Instruction::LocalTee(length));
        self.charge(|writer| {
            writer.put(&Instruction::LocalGet(length));
            writer.put(&Instruction::I64ExtendI32U);
            writer.put(&Instruction::I64Const(unit));
            writer.put(&Instruction::I64ShrU);
        });
    }
}

fn amount(cost: u64) -> Instruction<'static> {
    Instruction::I64Const(i64::try_from(cost).unwrap_or(i64::MAX))
}
