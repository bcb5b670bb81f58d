//! Reads a function with the validator, which knows the types and the height of the stack. Finds
//! where NaNs are made canonical and how large a frame is. A [`Meter`] reads along.

use super::canonical::Lane;
use super::floats::{Floats, Position};
use super::vectors::Vectors;
use super::{FOLLOWS_VECTORS, RewriteError};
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
    /// Numbers of the operators after which the local with this index is made canonical.
    pub(super) canonical_locals: Vec<(usize, u32, Lane)>,
    /// Stack words of a frame.
    pub(super) words: u32,
}

impl Shape {
    /// Types of all values that are made canonical.
    pub(super) fn lanes(&self) -> Vec<Lane> {
        let on_stack = self.canonical.iter().map(|(_, lane)| *lane);
        let in_locals = self.canonical_locals.iter().map(|(_, _, lane)| *lane);
        on_stack.chain(in_locals).collect()
    }

    /// Reads a function that has `params` parameters, and validates it again.
    pub(super) fn read<T: WasmModuleResources>(
        validator: &mut FuncValidator<T>,
        body: &FunctionBody<'_>,
        params: u32,
        version: u16,
        meter: &mut impl Meter,
    ) -> Result<Self, RewriteError> {
        validator.read_locals(&mut body.get_binary_reader())?;
        let locals = validator.len_locals();
        let wide = wide_locals(validator, body, params)?;
        let mut vectors = if wide > 0 && version >= FOLLOWS_VECTORS {
            Vectors::new(validator, params, body.as_bytes().len())
        } else {
            None
        };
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
            if let Some(vectors) = &mut vectors {
                vectors.read(&operator, place, taken, height)?;
            }
            number += 1;
        }
        operators.finish()?;
        let mut canonical = floats.canonical();
        let mut canonical_locals = Vec::new();
        if let Some(places) = vectors.and_then(Vectors::places) {
            canonical.retain(|(_, lane)| !lane.is_vector());
            canonical.extend(places.on_stack);
            canonical.sort_unstable_by_key(|(number, _)| *number);
            canonical_locals = places.in_locals;
        }
        // In a function with vectors every operand counts as a vector.
        let width = if wide > 0 || has_vectors { 2 } else { 1 };
        let words = locals
            .saturating_add(wide)
            .saturating_add(highest.saturating_mul(width))
            .saturating_add(FRAME_WORDS);
        Ok(Self {
            canonical,
            canonical_locals,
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
