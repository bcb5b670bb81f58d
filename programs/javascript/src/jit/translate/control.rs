//! Lays out a function's blocks as nested WebAssembly, and translates its jumps and returns.

use super::{Basis, State, Translator};
use crate::jit::assembler::{ACTIVATION, ENTRY};
use crate::jit::engine::layout;
use crate::jit::feedback::{Flag, Kinds};
use crate::jit::value::{Hold, Type, Value};
use crate::side_module::{at, narrow};
use wasm_encoder::{BlockType, ValType};

/// A place that code can jump to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    /// The number of the inlined call, or 0.
    pub(super) scope: usize,
    /// `None` for the end of an inlined call.
    pub(super) block: Option<usize>,
}

/// An open `block`, `loop` or `if`, and where a branch to it leads.
pub(super) type Label = Option<Target>;

/// The calls and jumps of a loop or of the function. The interpreter counts each when it happens.
/// Compiled code subtracts all of them at the head, so it counts at least as many.
#[derive(Debug)]
pub(super) struct Ticks {
    /// Where the code has the two bytes of the number.
    position: usize,
    count: u16,
}

/// The greatest positive number of two bytes in LEB128.
const MAX_TICKS: u16 = 8191;

impl Translator<'_> {
    pub(super) fn translate_function(&mut self) {
        self.pass.sources.push(self.profile());
        self.seed_entries();

        let members = &self.function().graph.members;
        self.open_members(members);
        self.dispatch_entries(members);

        self.begin_call();
        self.jump(0);
        self.translate_members(members);
        self.end_ticks();
    }

    /// Takes the arguments, and guesses their types.
    fn begin_call(&mut self) {
        let profile = self.profile();
        self.resume(State {
            slots: vec![Value::UNDEFINED; profile.variables()],
            checkpoint: None,
        });
        self.instruction = self.function().instructions[0];

        let is_used = |arg: &usize| self.function().live[0].has(*arg) && !profile.is_captured(*arg);
        let args: Vec<usize> = (0..profile.arg_count).filter(is_used).collect();
        self.code()
            .local_get(ACTIVATION)
            .i32_load(at(layout().frame))
            .i32_load(at(layout().frame_args));
        let address = self.keep_raw(ValType::I32);
        for &arg in &args {
            self.code().local_get(address).i64_load(at(narrow(arg) * 8));
            self.state.slots[arg] = self.keep(Type::Boxed, Hold::Lasting);
        }

        self.ensure_checkpoint(0);
        self.begin_ticks();

        let seen = if profile.site(0).is(Flag::Distrusted) {
            None
        } else {
            profile.slots(0)
        };
        for arg in args {
            let kinds = seen.as_ref().and_then(|kinds| kinds.get(arg));
            self.narrow(arg, kinds.copied().unwrap_or(Kinds::ANY));
        }
    }

    /// Opens a block for each, which ends where its code begins.
    pub(super) fn open_members(&mut self, members: &[usize]) {
        for &member in members.iter().rev() {
            if self.has_code(member) {
                self.open_block(Some(self.target(member)));
            }
        }
    }

    pub(super) fn translate_members(&mut self, members: &[usize]) {
        for &member in members {
            if !self.has_code(member) {
                continue;
            }
            self.close();
            match &self.function().graph.blocks[member].members {
                Some(inner) => self.translate_loop(member, inner),
                None => self.translate_block(member),
            }
        }
    }

    fn translate_loop(&mut self, head: usize, members: &[usize]) {
        self.code().loop_(BlockType::Empty);
        self.pass.labels.push(Some(self.target(head)));
        self.open_members(members);
        self.dispatch_entries(members);

        let counted_loops = self.pass.ticks.len();
        self.translate_block(head);
        self.translate_members(members);
        if self.pass.ticks.len() > counted_loops {
            self.end_ticks();
        }

        self.close();
    }

    fn translate_block(&mut self, index: usize) {
        let block = &self.function().graph.blocks[index];
        let Some(state) = self.take_state(self.target(index)) else {
            self.code().unreachable();
            return;
        };

        self.resume(state);
        if block.members.is_some() {
            self.ensure_checkpoint(block.at);
            self.begin_ticks();
        }

        for instruction in block.instructions.clone() {
            if self.pass.setback.is_some() || !self.translate_instruction(instruction) {
                return;
            }
        }

        self.jump(index + 1);
    }

    /// A loop may have blocks that have run, even if its head has not.
    fn has_code(&self, index: usize) -> bool {
        let is_loop = self.function().graph.blocks[index].members.is_some();
        self.is_compiled(index) || (is_loop && self.basis == Basis::Feedback)
    }

    pub(super) fn is_compiled(&self, index: usize) -> bool {
        let block = &self.function().graph.blocks[index];
        match self.basis {
            Basis::Feedback => self.profile().site(block.at).is(Flag::Seen),
            Basis::Nothing => block.members.is_none(),
        }
    }

    pub(super) fn target(&self, block: usize) -> Target {
        Target {
            scope: self.scope().number,
            block: Some(block),
        }
    }

    /// Returns false, because nothing follows.
    pub(super) fn go_to(&mut self, target: u32) -> bool {
        self.count_tick();
        self.jump(self.function().graph.block_at(target));
        false
    }

    pub(super) fn branch(&mut self, when: bool, target: u32) {
        self.count_tick();
        let is_true = self.truth();
        self.pop(1);

        self.emit(is_true);
        if !when {
            self.code().i32_eqz();
        }

        let state = self.state.clone();
        self.open_if();
        self.jump(self.function().graph.block_at(target));
        self.close();
        self.resume(state);
    }

    pub(super) fn jump(&mut self, index: usize) {
        let function = self.function();
        let block = &function.graph.blocks[index];
        if !self.is_compiled(index) {
            self.ensure_checkpoint(block.at);
            self.exit();
            return;
        }

        let ways_in = block.predecessors.len() + usize::from(index == 0);
        if ways_in == 1 && !block.is_resumable() {
            self.hand_over(self.target(index));
        } else {
            self.drop_dead_variables(function.live[block.instructions.start]);
            self.merge(self.target(index));
        }
    }

    /// Returns false, because nothing follows.
    pub(super) fn return_value(&mut self) -> bool {
        if self.instruction.pops == 0 {
            self.push(Value::UNDEFINED);
        }
        if self.scopes.len() > 1 {
            self.return_from_inlined();
            return false;
        }

        let result = self.take_owned();
        self.release_all();
        self.emit_boxed(result);
        self.code().return_();
        false
    }

    /// Removes everything from the mark of the innermost `try` or loop on, except the top value.
    pub(super) fn drop_catch(&mut self) {
        let slots = &self.state.slots;
        let below = slots
            .iter()
            .rev()
            .skip(1)
            .take_while(|slot| slot.ty != Type::Catch);
        let count = below.count() + 2;
        if count > slots.len() {
            self.set_back(super::Setback::Impossible);
            return;
        }

        self.shuffle(count, &[count - 1]);
    }

    /// Pauses once the budget is used up. Checks then get their chance to end a loop, and browsers
    /// theirs to switch to optimised code.
    fn begin_ticks(&mut self) {
        let budget = at(layout().budget);
        self.code()
            .i32_const(0)
            .i32_const(0)
            .i32_load(budget)
            .i32_const(MAX_TICKS.into());

        self.pass.ticks.push(Ticks {
            position: self.pass.code.len() - 2,
            count: 1,
        });

        let left = self.locals.temporary(ValType::I32);
        self.code().i32_sub().local_tee(left).i32_store(budget);
        self.code().local_get(left).i32_const(0).i32_lt_s();
        self.exit_if();
    }

    pub(super) fn count_tick(&mut self) {
        if let Some(ticks) = self.pass.ticks.last_mut() {
            ticks.count = (ticks.count + 1).min(MAX_TICKS);
        }
    }

    fn end_ticks(&mut self) {
        if let Some(Ticks { position, count }) = self.pass.ticks.pop() {
            self.pass.code[position] = count.to_le_bytes()[0] | 0x80;
            self.pass.code[position + 1] = (count >> 7).to_le_bytes()[0];
        }
    }

    /// Leads a call that is being taken over to its entry, through the heads of the loops around
    /// it.
    fn dispatch_entries(&mut self, members: &[usize]) {
        let graph = &self.function().graph;
        let within = members.iter().flat_map(|&member| {
            graph
                .within(member)
                .into_iter()
                .map(move |block| (member, block))
        });
        let entries: Vec<(usize, usize)> =
            within.filter(|(_, block)| self.is_entry(*block)).collect();
        if entries.is_empty() {
            return;
        }

        self.code().local_get(ENTRY);
        self.open_if();
        for (member, block) in entries {
            let number = narrow(block) + 1;
            self.code()
                .local_get(ENTRY)
                .i32_const(number.cast_signed())
                .i32_eq();
            self.open_if();

            if block == member {
                self.take_over(block, number);
            }
            self.branch_to(self.target(member));
            self.close();
        }

        self.code().unreachable();
        self.close();
    }

    pub(super) fn open_block(&mut self, label: Label) {
        self.code().block(BlockType::Empty);
        self.pass.labels.push(label);
    }

    /// Takes the condition that the code has just computed.
    pub(super) fn open_if(&mut self) {
        self.code().if_(BlockType::Empty);
        self.pass.labels.push(None);
    }

    pub(super) fn close(&mut self) {
        self.code().end();
        self.pass.labels.pop();
    }

    pub(super) fn branch_to(&mut self, target: Target) {
        let mut labels = self.pass.labels.iter().rev();
        match labels.position(|label| *label == Some(target)) {
            Some(depth) => _ = self.code().br(narrow(depth)),
            None => self.set_back(super::Setback::Impossible),
        }
    }
}
