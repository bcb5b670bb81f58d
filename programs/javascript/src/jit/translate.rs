//! Translates one function to WebAssembly, instruction by instruction.
//!
//! The translator runs the bytecode on what it knows of each value, and writes the code as it goes.
//! If it learns something about a place where paths meet, it starts again, until nothing changes.
//!
//! Every instruction keeps one rule: its guards come before its effects. A guard that fails exits
//! to a checkpoint, from which the interpreter repeats what had no effect.

mod arithmetic;
mod built_ins;
mod calls;
mod comparisons;
mod control;
mod conversions;
mod elements;
mod exits;
mod fields;
mod inlining;
mod iteration;
mod merges;
mod references;
mod variables;

use super::assembler::{Cells, Helper, Locals, Module, Signature};
use super::bytecode::{Instruction, Op};
use super::compiler::Function;
use super::engine::{Object, Profile};
use super::feedback::{Flag, Kinds, Site};
use super::transfer::{Entry, Exit, Frame, MAX_SLOTS};
use super::value::{Hold, Place, Type, Value};
use crate::side_module::{at, narrow};
use control::{Label, Target, Ticks};
use exits::{Checkpoint, Stub};
use inlining::Scope;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use wasm_encoder::{BlockType, InstructionSink, ValType};

/// Types only widen, so the passes end by themselves. This bounds their time.
const MAX_PASSES: usize = 24;
/// What a call takes of the guest's stack beside its locals and operands: 8 words of its own, and
/// the frame of the helper that makes the call (GUEST.md section 3, item 4).
const FURTHER_WORDS: u32 = 8 + 36;
/// Most operands of the code for one instruction, or for one of the moves before a jump.
const OPERANDS: usize = 6;

/// What the guesses are based on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    /// Instructions that have never run are left to the interpreter.
    Feedback,
    /// The function has not run yet. Its code guesses nothing, and exits at the first loop.
    Nothing,
}

#[derive(Debug)]
pub(super) struct Surroundings<'a> {
    /// By the numbers of their profiles.
    pub(super) functions: &'a [Function],
    pub(super) random: Option<Object>,
    pub(super) cells: &'a mut Cells,
    pub(super) module: &'a mut Module,
    /// The number of the function's first exit.
    pub(super) first_exit: usize,
}

#[derive(Debug)]
pub(super) struct Translation {
    pub(super) entries: Vec<Entry>,
    pub(super) exits: Vec<Exit>,
    /// The function, and those that are inlined in it.
    pub(super) sources: Vec<&'static Profile>,
    pub(super) words: u32,
    pub(super) has_steps: bool,
}

/// What is known at one place of the code.
#[derive(Debug, Clone, Default)]
struct State {
    /// Arguments, variables and stack, followed by those of each call that is being inlined.
    slots: Vec<Value>,
    /// `None` after an effect.
    checkpoint: Option<Rc<Checkpoint>>,
}

/// Why a pass cannot go on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Setback {
    /// An inlined function does something for which it needs a frame.
    NeedsFrame,
    /// A loop over an array needs its iterator after all.
    NeedsIterator,
    Impossible,
}

/// What one pass tells the next.
#[derive(Debug, Default)]
struct Lessons {
    merges: BTreeMap<Target, Vec<Value>>,
    /// A number for each inlined call, by the number of its caller and its instruction.
    scope_numbers: BTreeMap<(usize, u32), usize>,
    not_inlined: BTreeSet<usize>,
    needs_iterators: bool,
}

/// What one pass has made so far.
#[derive(Debug, Default)]
struct Pass {
    code: Vec<u8>,
    labels: Vec<Label>,
    stubs: Vec<Stub>,
    entries: Vec<Entry>,
    sources: Vec<&'static Profile>,
    ticks: Vec<Ticks>,
    /// The states for blocks that have only one way in.
    handed: BTreeMap<Target, State>,
    /// The merges whose slots the code relies on.
    relied_on: BTreeSet<Target>,
    inlined_bytes: usize,
    most_moves: usize,
    has_steps: bool,
    is_outdated: bool,
    setback: Option<Setback>,
}

#[derive(Debug)]
struct Translator<'a> {
    around: Surroundings<'a>,
    basis: Basis,
    locals: Locals,
    lessons: Lessons,
    pass: Pass,
    /// The function, and the calls that are being inlined.
    scopes: Vec<Scope<'a>>,
    state: State,
    /// The present instruction, its feedback, and the kinds of its result.
    instruction: Instruction,
    site: Site,
    results: Kinds,
}

/// Adds the function to the module. `None` if it cannot be compiled.
pub(super) fn translate<'a>(
    function: &'a Function,
    basis: Basis,
    around: Surroundings<'a>,
) -> Option<Translation> {
    let mut translator = Translator {
        around,
        basis,
        locals: Locals::default(),
        lessons: Lessons::default(),
        pass: Pass::default(),
        scopes: vec![Scope::outermost(function)],
        state: State::default(),
        instruction: function.instructions[0],
        site: Site::unknown(),
        results: Kinds::ANY,
    };

    for _ in 0..MAX_PASSES {
        translator.pass = Pass::default();
        translator.translate_function();
        match translator.pass.setback {
            None if translator.pass.is_outdated => {}
            None => return Some(translator.finish()),
            Some(Setback::NeedsIterator) if !translator.lessons.needs_iterators => {
                translator.lessons.needs_iterators = true;
                translator.lessons.merges.clear();
            }
            Some(_) => return None,
        }
    }
    None
}

impl<'a> Translator<'a> {
    /// Each exit is a block around the whole code, which keeps the exits out of the loops.
    fn finish(self) -> Translation {
        let mut body = Vec::new();
        for _ in &self.pass.stubs {
            InstructionSink::new(&mut body).block(BlockType::Empty);
        }

        body.extend(self.pass.code);
        InstructionSink::new(&mut body).unreachable();

        for stub in &self.pass.stubs {
            InstructionSink::new(&mut body).end();
            body.extend(&stub.code);
        }
        InstructionSink::new(&mut body).end();

        self.around.module.add(&self.locals, &body);

        let moves = narrow(self.pass.most_moves + OPERANDS);
        Translation {
            entries: self.pass.entries,
            exits: self.pass.stubs.into_iter().map(|stub| stub.exit).collect(),
            sources: self.pass.sources,
            words: self.locals.count() + moves + FURTHER_WORDS,
            has_steps: self.pass.has_steps,
        }
    }

    /// Returns whether the code can go on with the next instruction.
    fn translate_instruction(&mut self, index: usize) -> bool {
        let is_known = self.begin_instruction(index);
        if !is_known {
            self.exit();
            return false;
        }

        match self.instruction.op {
            Op::Jump(target) if target == self.instruction.next => self.count_tick(),
            Op::Jump(target) => return self.go_to(target),
            Op::Branch(when, target) => self.branch(when, target),
            Op::Return => return self.return_value(),
            Op::Call(argc, kind) => return self.call(argc, kind),
            Op::Finally | Op::Suspend | Op::Leave | Op::Unsupported => {
                self.exit();
                return false;
            }
            op => {
                if self.translate_plain(op).is_none() {
                    self.step();
                }
            }
        }
        true
    }

    /// `None` if the feedback promises no gain, in which case nothing has had an effect.
    fn translate_plain(&mut self, op: Op) -> Option<()> {
        match op {
            Op::Push(value) => self.push(value),
            Op::Constant(index) => self.push_constant(self.profile().constant(index)),
            Op::Text(atom) => self.push_constant(super::engine::text(atom)),
            Op::This => self.push_this()?,
            Op::Callee => self.push_callee(),
            Op::NewTarget => self.push_new_target(),
            Op::CheckConstructor => self.check_constructor(),
            Op::Shuffle(order) => self.shuffle(self.instruction.pops, order),
            Op::Catch(handler) => self.push(Value::catch(handler)),
            Op::DropCatch => self.drop_catch(),

            Op::Get(variable, check) => self.get_variable(variable, check),
            Op::GetTwo(first) => self.get_two_variables(first),
            Op::Put(variable, check) => self.put_variable(variable, check),
            Op::Uninitialize(variable) => self.uninitialize(variable),
            Op::Update(variable, addend) => self.update_variable(variable, addend),
            Op::GetGlobal(atom) => self.get_global(atom)?,
            Op::PutGlobal(atom) => self.put_global(atom)?,

            Op::NewObject => self.new_object(),
            Op::NewArray => self.new_array(),
            Op::GetField(atom) => self.get_field(atom)?,
            Op::PutField(atom) | Op::DefineField(atom) => self.put_field(atom)?,
            Op::GetElement => self.get_element()?,
            Op::PutElement => self.put_element()?,
            Op::ToKey => self.convert_key()?,
            Op::BeginLoop => self.begin_loop()?,
            Op::NextItem => self.next_item()?,
            Op::EndLoop => self.end_loop()?,

            Op::Arithmetic(operator) => self.arithmetic(operator)?,
            Op::Bitwise(operator) => self.bitwise(operator)?,
            Op::Increment(addend) => self.increment(addend)?,
            Op::Negate => self.negate()?,
            Op::ToNumber => self.convert_to_number()?,
            Op::Invert => self.invert()?,
            Op::Compare(comparison) => self.compare(comparison)?,
            Op::Equal(equality) => self.equal(equality)?,
            Op::Not => self.not(),
            Op::Is(constant) => self.is_constant(constant),
            Op::IsNullish => self.is_nullish(),
            Op::TypeOf => self.type_of(),
            _ => return None,
        }
        Some(())
    }

    /// Returns false for an instruction that has never run.
    fn begin_instruction(&mut self, index: usize) -> bool {
        self.instruction = self.function().instructions[index];
        let site = self.profile().site(self.instruction.at);
        if self.basis == Basis::Nothing || site.is(Flag::Distrusted) {
            self.site = Site::unknown();
            self.results = Kinds::ANY;
        } else {
            self.site = site;
            self.results = self.profile().site(self.instruction.next).operands[0];
        }

        if site.is(Flag::Suspected) {
            self.state.checkpoint = None;
        }
        self.ensure_checkpoint(self.instruction.at);

        if self.state.slots.len() + self.instruction.pushes >= MAX_SLOTS - 1 {
            self.set_back(Setback::Impossible);
        }
        self.basis == Basis::Nothing || site.is(Flag::Seen)
    }

    fn set_back(&mut self, setback: Setback) {
        self.pass.setback = self.pass.setback.max(Some(setback));
    }

    fn scope(&self) -> Scope<'a> {
        *self.scopes.last().expect("the outermost one stays")
    }

    fn function(&self) -> &'a Function {
        self.scope().function
    }

    fn profile(&self) -> &'static Profile {
        self.function().profile
    }

    fn frames(&self) -> Vec<Frame> {
        self.scopes.iter().map(|scope| scope.frame).collect()
    }

    /// The slot of an operand. 0 is the top of the stack.
    fn slot(&self, depth: usize) -> usize {
        self.state.slots.len() - 1 - depth
    }

    fn operand(&self, depth: usize) -> Value {
        self.state.slots[self.slot(depth)]
    }

    fn push(&mut self, value: Value) {
        self.state.slots.push(value);
    }

    fn code(&mut self) -> InstructionSink<'_> {
        InstructionSink::new(&mut self.pass.code)
    }

    /// Moves what the code has just computed into a local.
    fn keep(&mut self, ty: Type, hold: Hold) -> Value {
        let local = self.keep_raw(ty.representation());
        Value {
            ty,
            place: Place::Local(local),
            hold,
        }
    }

    /// The same for a number, or another value that needs no reference.
    fn keep_plain(&mut self, ty: Type) -> Value {
        self.keep(ty, Hold::Lasting)
    }

    fn keep_raw(&mut self, ty: ValType) -> u32 {
        let local = self.locals.temporary(ty);
        self.code().local_set(local);
        local
    }

    fn call_helper(&mut self, helper: Helper) {
        let mut code = InstructionSink::new(&mut self.pass.code);
        self.around.module.call_helper(&mut code, helper);
    }

    fn call_code(&mut self, place: u32, signature: Signature) {
        let mut code = InstructionSink::new(&mut self.pass.code);
        self.around.module.call(&mut code, place, signature);
    }

    /// The address of a cell that has these bits.
    fn cell(&mut self, bits: u64) -> u32 {
        let address = self.around.cells.address(bits);
        if address.is_none() {
            self.set_back(Setback::Impossible);
        }
        address.unwrap_or_default()
    }

    /// Writes code for an address on the heap, which may differ from task to task.
    fn emit_address(&mut self, address: u32) {
        let cell = self.cell(address.into());
        self.code().i32_const(0).i32_load(at(cell));
    }
}
