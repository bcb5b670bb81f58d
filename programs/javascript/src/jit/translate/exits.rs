//! Guards, and the code with which a function hands its call to the interpreter.

use super::{Setback, State, Translator};
use crate::jit::transfer::{Exit, Frame, buffer_address};
use crate::jit::value::{Boxed, Place, Type, Value, tag};
use crate::side_module::{at, narrow};
use std::cell::OnceCell;
use std::rc::Rc;
use wasm_encoder::{InstructionSink, ValType};

/// A state that the interpreter can go on from, as long as the code has had no effect since.
#[derive(Debug)]
pub(super) struct Checkpoint {
    at: u32,
    frames: Vec<Frame>,
    slots: Vec<Value>,
    /// The number of its stub, once it has one.
    stub: OnceCell<usize>,
}

#[derive(Debug)]
pub(super) struct Stub {
    pub(super) exit: Exit,
    pub(super) code: Vec<u8>,
}

impl Translator<'_> {
    /// Comes before each instruction. The locals of earlier ones are free again.
    pub(super) fn ensure_checkpoint(&mut self, at: u32) {
        if self.state.checkpoint.is_none() {
            self.state.checkpoint = Some(Rc::new(Checkpoint {
                at,
                frames: self.frames(),
                slots: self.state.slots.clone(),
                stub: OnceCell::new(),
            }));
        }
        self.free_locals();
    }

    /// Goes on with the state of another path.
    pub(super) fn resume(&mut self, state: State) {
        self.state = state;
        self.free_locals();
    }

    fn free_locals(&mut self) {
        let saved = self
            .state
            .checkpoint
            .iter()
            .flat_map(|checkpoint| &checkpoint.slots);
        self.locals.keep_only(self.state.slots.iter().chain(saved));
    }

    /// The code has done something that the interpreter must not repeat.
    pub(super) fn note_effect(&mut self) {
        self.state.checkpoint = None;
    }

    /// Exits if the condition that the code has just computed holds, which means that a guess of
    /// the present instruction was wrong.
    pub(super) fn fail_if(&mut self) {
        let guess = (self.profile(), self.instruction.at);
        if let Some(stub) = self.checkpoint_stub() {
            let guesses = &mut self.pass.stubs[stub].exit.guesses;
            let is_listed = guesses
                .iter()
                .any(|(profile, at)| std::ptr::eq(*profile, guess.0) && *at == guess.1);
            if !is_listed {
                guesses.push(guess);
            }
        }
        self.exit_if();
    }

    /// The same if the condition does not hold.
    pub(super) fn fail_unless(&mut self) {
        self.code().i32_eqz();
        self.fail_if();
    }

    /// Exits if the condition holds, although no guess was wrong.
    pub(super) fn exit_if(&mut self) {
        if let Some(stub) = self.checkpoint_stub() {
            self.branch_if_to_stub(stub);
        }
    }

    pub(super) fn exit(&mut self) {
        if let Some(stub) = self.checkpoint_stub() {
            let depth = narrow(self.pass.labels.len() + stub);
            self.code().br(depth);
        }
    }

    /// Exits with these slots if a call or a step has had no result.
    pub(super) fn exit_if_interrupted(&mut self, slots: &[Value]) {
        let stub = self.add_stub(self.instruction.at, self.frames(), slots);
        self.branch_if_to_stub(stub);
    }

    fn branch_if_to_stub(&mut self, stub: usize) {
        let depth = narrow(self.pass.labels.len() + stub);
        self.code().br_if(depth);
    }

    fn checkpoint_stub(&mut self) -> Option<usize> {
        let Some(checkpoint) = self.state.checkpoint.clone() else {
            self.set_back(Setback::Impossible);
            return None;
        };
        let add = || self.add_stub(checkpoint.at, checkpoint.frames.clone(), &checkpoint.slots);
        Some(*checkpoint.stub.get_or_init(add))
    }

    /// Writes the code that copies the locals of these slots to the buffer.
    fn add_stub(&mut self, resume_at: u32, frames: Vec<Frame>, slots: &[Value]) -> usize {
        if !has_whole_loops(slots) {
            self.set_back(Setback::NeedsIterator);
        }

        let mut code = Vec::new();
        let mut saved: Vec<u32> = Vec::new();
        let mut slots = slots.to_vec();
        for slot in &mut slots {
            let Place::Local(local) = slot.place else {
                continue;
            };
            let index = saved.iter().take_while(|other| **other != local).count();
            if index == saved.len() {
                save(&mut InstructionSink::new(&mut code), local, slot.ty, index);
                saved.push(local);
            }
            slot.place = Place::Local(narrow(index));
        }

        let stub = self.pass.stubs.len();
        let result = Boxed::new(tag::EXCEPTION, narrow(self.around.first_exit + stub));
        InstructionSink::new(&mut code)
            .i64_const(result.0.cast_signed())
            .return_();

        let exit = Exit {
            at: resume_at,
            frames,
            slots,
            guesses: Vec::new(),
            count: 0,
        };
        self.pass.stubs.push(Stub { exit, code });
        stub
    }
}

fn save(code: &mut InstructionSink<'_>, local: u32, ty: Type, index: usize) {
    let address = at(buffer_address(index));
    code.i32_const(0).local_get(local);
    match ty.representation() {
        ValType::I32 => code.i32_store(address),
        ValType::F64 => super::conversions::reveal_float(code).f64_store(address),
        _ => code.i64_store(address),
    };
}

/// Whether each array of a loop has its cursor beside it, so that an iterator can be made of them.
fn has_whole_loops(slots: &[Value]) -> bool {
    let mut is_cursor_due = false;
    for slot in slots {
        if is_cursor_due != (slot.ty == Type::Cursor) {
            return false;
        }
        is_cursor_due = slot.ty == Type::Iterated;
    }
    !is_cursor_due
}
