//! Translates a package's functions for a side module, which has no memory, globals or tables of its
//! own. Most instructions are copied. The others follow [`super::convention`], and test first
//! whatever would trap, because a real trap ends the task.

mod accesses;
mod adapters;
mod arithmetic;
mod calls;
mod control;
mod knowledge;
mod operands;
mod storage;
mod writer;

pub(super) use adapters::{Slots, add_entries, add_imports};

use super::convention::{State, Stop};
use super::module::Module;
use crate::side_module::Builder;
use control::{Label, Loop};
use knowledge::Knowledge;
use operands::{Operands, Origin, Place};
use std::collections::VecDeque;
use wasmparser::{
    FuncValidator, FunctionBody, Operator, OperatorsReader, Result, ValidatorResources,
};
use writer::Writer;

struct Translator<'a> {
    module: &'a Module,
    writer: Writer<'a>,
    known: Knowledge,
    operands: Operands,
    /// The open blocks of the original, beginning with the function itself.
    labels: Vec<Label>,
    /// Whether the last instruction has jumped away.
    has_jumped: bool,
    /// The loops that are still to come inside the outermost open one.
    loops: VecDeque<Loop>,
}

/// Validates and translates one function.
pub(super) fn add_function(
    module: &Module,
    builder: &mut Builder,
    validator: &mut FuncValidator<ValidatorResources>,
    body: &FunctionBody<'_>,
) -> Result<()> {
    let ty = module.function_type(validator.index());
    let mut reader = body.get_binary_reader();
    reader.set_features(*validator.features());
    validator.read_locals(&mut reader)?;

    let locals = (0..validator.len_locals()).filter_map(|index| validator.get_local_type(index));
    let mut translator = Translator {
        module,
        writer: Writer::new(builder, ty.params(), locals.skip(ty.params().len())),
        known: Knowledge::default(),
        operands: Operands::default(),
        labels: Vec::new(),
        has_jumped: false,
        loops: VecDeque::new(),
    };
    translator.open_function(ty.results());

    let start = body.range().start;
    let index = |position: u64| usize::try_from(position - start).unwrap_or(usize::MAX);
    let mut operators = OperatorsReader::new(reader);
    while !operators.eof() {
        let position = operators.original_position();
        let operator = operators.read()?;
        validator.op(position, &operator)?;

        let raw = &body.as_bytes()[index(position)..index(operators.original_position())];
        let origin = translator.translate(&operator, raw, &operators)?;
        translator.note_top(validator, origin);
    }
    operators.finish()?;

    translator.writer.return_normally(ty.results());
    Ok(())
}

impl Translator<'_> {
    /// Returns what is known of the top operand afterwards. `raw` has the bytes of the instruction,
    /// and `rest` those after it.
    fn translate(
        &mut self,
        operator: &Operator<'_>,
        raw: &[u8],
        rest: &OperatorsReader<'_>,
    ) -> Result<Origin> {
        match *operator {
            Operator::LocalGet { local_index } => {
                let local = self.writer.local(local_index);
                self.writer.sink().local_get(local);
                return Ok(Origin::Local { local, plus: 0 });
            }
            Operator::LocalSet { local_index } => {
                let local = self.assign(local_index);
                self.writer.sink().local_set(local);
                return Ok(self.operands.origin(1));
            }
            Operator::LocalTee { local_index } => {
                let local = self.assign(local_index);
                self.writer.sink().local_tee(local);
                return Ok(Origin::Local { local, plus: 0 });
            }
            Operator::I32Const { value } => {
                self.writer.copy(raw);
                return Ok(Origin::Constant(value.into()));
            }
            Operator::I64Const { value } => {
                self.writer.copy(raw);
                return Ok(Origin::Constant(value));
            }
            Operator::I32Add => {
                self.writer.copy(raw);
                return Ok(self.operands.sum());
            }

            Operator::Block { blockty } => self.open_block(blockty),
            Operator::Loop { blockty } => self.open_loop(blockty, rest)?,
            Operator::If { blockty } => self.open_if(blockty),
            Operator::Else => self.open_else(),
            Operator::End => self.close(),
            Operator::Br { relative_depth } => self.jump(relative_depth),
            Operator::Return => self.jump(self.writer.depth - 1),
            Operator::BrIf { relative_depth } => {
                self.add_path(relative_depth);
                self.operands.forget_places();
                self.writer.copy(raw);
            }
            Operator::BrTable { ref targets } => self.jump_by_table(targets, raw)?,
            Operator::Unreachable => {
                self.writer.stop(Stop::Unreachable);
                self.has_jumped = true;
            }

            Operator::Call { function_index } => self.call(function_index),
            Operator::CallIndirect {
                type_index,
                table_index,
            } => self.call_indirect(type_index, table_index),

            // References are integers, and null is 0.
            Operator::RefNull { .. } => _ = self.writer.sink().i64_const(0),
            Operator::RefIsNull => _ = self.writer.sink().i64_eqz(),
            Operator::TypedSelect { .. } => _ = self.writer.sink().select(),

            _ => self.translate_other(operator, raw),
        }
        Ok(Origin::Unknown)
    }

    fn translate_other(&mut self, operator: &Operator<'_>, raw: &[u8]) {
        if let Some(access) = accesses::Access::of(operator) {
            self.prepare_access(access);
        } else if self.translate_storage(operator) {
            return;
        } else {
            self.guard_arithmetic(operator);
        }
        self.writer.copy(raw);
    }

    fn note_top(&mut self, validator: &FuncValidator<ValidatorResources>, origin: Origin) {
        // In unreachable code, an instruction may take operands that nothing has pushed.
        let frame = validator.get_control_frame(0);
        let is_reachable = frame.is_some_and(|frame| !frame.unreachable);
        let place = is_reachable.then(|| Place {
            position: self.writer.position(),
            has_base: self.known.has_copy[State::BASE],
        });
        self.operands
            .update(validator.operand_stack_height(), origin, place);
    }

    /// Follows an instruction during which the memory may grow and move.
    fn forget_memory(&mut self) {
        self.known.forget_copies();
        self.operands.forget_places();
    }

    /// Forgets what was known of a local of the original, and returns its new index.
    fn assign(&mut self, index: u32) -> u32 {
        let local = self.writer.local(index);
        self.known.forget_locals(|other| other == local);
        self.operands.forget_local(local);
        local
    }
}
