//! Reads a function with the validator, which knows the types and the height of the stack. Finds
//! where NaNs are made canonical and how large a frame is. A [`Meter`] reads along.

use super::RewriteError;
use super::canonical::Lane;
use super::floats::{Floats, Position};
use crate::module_check::is_vector;
use wasmparser::{FuncValidator, FunctionBody, Operator, ValType, WasmModuleResources};

/// Stack words for every frame, in addition to its parameters, locals and operands.
const FRAME_WORDS: u32 = 8;

/// Plans how a function counts its fuel.
pub(super) trait Meter {
    /// Takes the operators in turn.
    fn read(&mut self, number: usize, operator: &Operator<'_>) -> Result<(), RewriteError>;

    /// Number of loops that are open.
    fn loop_depth(&self) -> usize;
}

/// What every version of the rewriter must know of a function.
#[derive(Debug)]
pub(super) struct Shape {
    /// Numbers of the operators after which the value on top of the stack is made canonical.
    pub(super) canonical: Vec<(usize, Lane)>,
    /// Stack words of a frame.
    pub(super) words: u32,
}

impl Shape {
    /// Reads a function that has `params` parameters, and validates it again.
    pub(super) fn read<T: WasmModuleResources>(
        validator: &mut FuncValidator<T>,
        body: &FunctionBody<'_>,
        params: u32,
        meter: &mut impl Meter,
    ) -> Result<Self, RewriteError> {
        validator.read_locals(&mut body.get_binary_reader())?;
        let locals = validator.len_locals();
        let mut floats = Floats::new(params);
        let (mut has_vectors, mut highest) = (false, 0);
        let mut operators = body.get_operators_reader()?;
        let mut number = 0;
        while !operators.eof() {
            let (operator, offset) = operators.read_with_offset()?;
            has_vectors |= is_vector(&operator);
            if let Operator::LocalGet { local_index }
            | Operator::LocalSet { local_index }
            | Operator::LocalTee { local_index } = &operator
            {
                floats.meet(*local_index, validator.get_local_type(*local_index));
            }
            meter.read(number, &operator)?;
            let taken = operands(validator, &operator, floats.height());
            floats.take(&operator, taken);
            validator.op(offset, &operator)?;
            let height = validator.operand_stack_height();
            highest = highest.max(height);
            let place = Position {
                number,
                depth: meter.loop_depth(),
            };
            let height = usize::try_from(height).unwrap_or(usize::MAX);
            floats.done(&operator, place, height);
            number += 1;
        }
        operators.finish()?;
        let wide = wide_locals(validator, body, params)?;
        // In a function with vectors every operand counts as a vector.
        let width = if wide > 0 || has_vectors { 2 } else { 1 };
        let words = locals
            .saturating_add(wide)
            .saturating_add(highest.saturating_mul(width))
            .saturating_add(FRAME_WORDS);
        Ok(Self {
            canonical: floats.canonical(),
            words,
        })
    }
}

/// Number of operands that an operator takes from a stack of this height. In code that is never
/// reached, it may take more than there are.
fn operands<T: WasmModuleResources>(
    validator: &FuncValidator<T>,
    operator: &Operator<'_>,
    height: usize,
) -> usize {
    let taken = operator
        .operator_arity(validator)
        .map_or(0, |(taken, _)| taken);
    let base = validator
        .get_control_frame(0)
        .map_or(0, |frame| frame.height);
    let may_take = height.saturating_sub(base);
    usize::try_from(taken).unwrap_or(usize::MAX).min(may_take)
}

/// Number of parameters and locals that are vectors.
fn wide_locals<T: WasmModuleResources>(
    validator: &FuncValidator<T>,
    body: &FunctionBody<'_>,
    params: u32,
) -> Result<u32, RewriteError> {
    let is_wide = |param: &u32| validator.get_local_type(*param) == Some(ValType::V128);
    let mut wide = u32::try_from((0..params).filter(is_wide).count()).unwrap_or(u32::MAX);
    for group in body.get_locals_reader()? {
        let (count, ty) = group?;
        if ty == ValType::V128 {
            wide = wide.saturating_add(count);
        }
    }
    Ok(wide)
}
