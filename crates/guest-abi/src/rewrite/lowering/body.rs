//! Lowers the code of one function.
//!
//! The body of a `try_table`, and that of a function that may throw, is put into one more block:
//! its landing. Only exceptions jump to the end of a landing.
//!
//! ```text
//! block                  ;; has the type and the label of the try_table
//!   block                ;; the landing
//!     call $may_throw
//!     (br_if 0 (global.get $pending))
//!     br 1
//!   end
//!   ...                  ;; each catch clause that fits clears $pending and jumps to its label
//!   br $outer_landing
//! end
//! ```

use super::super::RewriteError;
use super::survey::Survey;
use super::{ExnAsInteger, atomics};
use wasm_encoder::reencode::Reencode as _;
use wasm_encoder::{BlockType, Function, HeapType, InstructionSink};
use wasmparser::{Catch, FunctionBody, Operator, ValType};

/// Position of the payload in an exception, bits.
const PAYLOAD_SHIFT: i64 = 32;

/// A block, loop, `if` or `try_table` of the program that has not ended yet.
struct Label {
    level: u32,
    /// For a `try_table`.
    catches: Option<Vec<Catch>>,
}

/// The level of a block is the number of open blocks in the lowered code, itself included. That of
/// the function is 0.
struct Writer<'a> {
    survey: &'a Survey<'a>,
    function: Function,
    results: &'a [ValType],
    /// Level of the innermost block.
    level: u32,
    labels: Vec<Label>,
    /// Levels of the open landings.
    landings: Vec<u32>,
}

pub(super) fn lower(
    survey: &Survey<'_>,
    index: u32,
    body: &FunctionBody<'_>,
) -> Result<Function, RewriteError> {
    let mut writer = Writer {
        survey,
        function: ExnAsInteger.new_function_with_parsed_locals(body)?,
        results: survey.results_of(index),
        level: 0,
        labels: Vec::new(),
        landings: Vec::new(),
    };
    if survey.may_throw(index) {
        writer.begin_landing(BlockType::Empty);
    }
    let mut operators = body.get_operators_reader()?;
    while !operators.eof() {
        let (operator, offset) = operators.read_with_offset()?;
        let at = usize::try_from(offset - body.range().start).unwrap_or(usize::MAX);
        if let Some([atomics::PREFIX, code @ ..]) = body.as_bytes().get(at..) {
            atomics::lower(&mut writer.sink(), survey.atomic_operands(), code)?;
        } else {
            writer.write(operator, offset)?;
        }
    }
    Ok(writer.function)
}

impl Writer<'_> {
    fn write(&mut self, operator: Operator<'_>, offset: u64) -> Result<(), RewriteError> {
        match operator {
            Operator::Block { .. } | Operator::Loop { .. } | Operator::If { .. } => {
                self.copy(operator)?;
                self.push_label(None);
            }
            Operator::TryTable { try_table } => {
                self.sink().block(ExnAsInteger.block_type(try_table.ty)?);
                self.push_label(Some(try_table.catches));
                self.begin_landing(self.survey.landing_type(try_table.ty));
            }
            Operator::End => self.end(),
            Operator::Br { relative_depth } => {
                let depth = self.depth_of(relative_depth);
                self.sink().br(depth);
            }
            Operator::BrIf { relative_depth } => {
                let depth = self.depth_of(relative_depth);
                self.sink().br_if(depth);
            }
            Operator::BrTable { targets } => {
                let depths = targets.targets().map(|label| Ok(self.depth_of(label?)));
                let depths = depths.collect::<Result<Vec<_>, RewriteError>>()?;
                let default = self.depth_of(targets.default());
                self.sink().br_table(depths, default);
            }
            Operator::Call { function_index } if !self.survey.may_throw(function_index) => {
                self.sink().call(function_index);
            }
            Operator::Call { .. } | Operator::CallIndirect { .. } => {
                self.copy(operator)?;
                if let Some(landing) = self.landing_depth() {
                    let pending = self.survey.pending_global();
                    self.sink().global_get(pending).br_if(landing);
                }
            }
            Operator::Throw { tag_index } => self.throw(tag_index),
            Operator::ThrowRef => self.throw_ref(),
            Operator::RefIsNull if self.survey.null_tests.contains(&offset) => {
                self.sink().i64_eqz();
            }
            other => self.copy(other)?,
        }
        Ok(())
    }

    fn sink(&mut self) -> InstructionSink<'_> {
        self.function.instructions()
    }

    fn copy(&mut self, operator: Operator<'_>) -> Result<(), RewriteError> {
        let instruction = ExnAsInteger.instruction(operator)?;
        self.function.instruction(&instruction);
        Ok(())
    }

    fn push_label(&mut self, catches: Option<Vec<Catch>>) {
        self.level += 1;
        let level = self.level;
        self.labels.push(Label { level, catches });
    }

    /// Depth in the lowered code of the program's label with this depth.
    fn depth_of(&self, label: u32) -> u32 {
        let label = self.labels.iter().nth_back(label as usize);
        self.level - label.map_or(0, |label| label.level)
    }

    /// `None` outside all `try_table` instructions of a function that never throws.
    fn landing_depth(&self) -> Option<u32> {
        self.landings.last().map(|level| self.level - level)
    }

    fn begin_landing(&mut self, ty: BlockType) {
        self.sink().block(ty);
        self.level += 1;
        self.landings.push(self.level);
    }

    fn end_landing(&mut self) {
        self.sink().br(1).end();
        self.level -= 1;
        self.landings.pop();
    }

    fn end(&mut self) {
        if let Some(label) = self.labels.pop() {
            if let Some(catches) = label.catches {
                self.end_landing();
                self.dispatch(&catches);
            }
            self.level -= 1;
        } else if !self.landings.is_empty() {
            self.end_landing();
            self.push_zero_results();
        }
        self.sink().end();
    }

    /// Results of a function that an exception leaves. The caller does not use them.
    fn push_zero_results(&mut self) {
        let mut to = self.function.instructions();
        for ty in self.results {
            match ty {
                ValType::I32 => to.i32_const(0),
                ValType::I64 => to.i64_const(0),
                ValType::F32 => to.f32_const(0.0.into()),
                ValType::F64 => to.f64_const(0.0.into()),
                ValType::V128 => to.v128_const(0),
                ValType::Ref(_) => to.ref_null(HeapType::FUNC),
            };
        }
    }

    /// Gives the pending exception to the first clause that fits, or to the next landing. The
    /// labels of clauses are counted from outside their `try_table`.
    fn dispatch(&mut self, catches: &[Catch]) {
        let survey = self.survey;
        let exception = survey.exception_global();
        for catch in catches {
            let (tag, label) = match *catch {
                Catch::One { tag, label } | Catch::OneRef { tag, label } => (Some(tag), label),
                Catch::All { label } | Catch::AllRef { label } => (None, label),
            };
            let depth = self.depth_of(label);
            let mut to = self.sink();
            if let Some(tag) = tag {
                to.global_get(exception).i32_wrap_i64();
                to.i32_const(tag_bits(tag)).i32_eq().if_(BlockType::Empty);
                if survey.has_payload(tag) {
                    to.global_get(exception).i64_const(PAYLOAD_SHIFT);
                    to.i64_shr_u().i32_wrap_i64();
                }
            }
            if matches!(catch, Catch::OneRef { .. } | Catch::AllRef { .. }) {
                to.global_get(exception);
            }
            to.i32_const(0).global_set(survey.pending_global());
            if tag.is_none() {
                to.br(depth);
                return;
            }
            to.br(depth + 1).end();
        }
        self.unwind();
    }

    fn throw(&mut self, tag: u32) {
        let survey = self.survey;
        let mut to = self.sink();
        if survey.has_payload(tag) {
            to.i64_extend_i32_u().i64_const(PAYLOAD_SHIFT).i64_shl();
            to.i64_const(tag_bits(tag).into()).i64_or();
        } else {
            to.i64_const(tag_bits(tag).into());
        }
        to.global_set(survey.exception_global());
        to.i32_const(1).global_set(survey.pending_global());
        self.unwind();
    }

    /// Throwing null traps.
    fn throw_ref(&mut self) {
        let survey = self.survey;
        let exception = survey.exception_global();
        let mut to = self.sink();
        to.global_set(exception).global_get(exception).i64_eqz();
        to.if_(BlockType::Empty).unreachable().end();
        to.i32_const(1).global_set(survey.pending_global());
        self.unwind();
    }

    /// Jumps to the innermost landing. Where there is none, no exception can arrive.
    fn unwind(&mut self) {
        let landing = self.landing_depth();
        let mut to = self.sink();
        match landing {
            Some(landing) => to.br(landing),
            None => to.unreachable(),
        };
    }
}

/// The low half of an exception with this tag.
const fn tag_bits(tag: u32) -> i32 {
    (tag + 1).cast_signed()
}
