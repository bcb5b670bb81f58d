//! Writes the code of a function: the program's own operators, and what is added to them.

use super::RewriteError;
use super::canonical::Lane;
use super::injected::{Globals, Injected};
use std::convert::Infallible;
use std::ops::Range;
use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{Function, Ieee32, Ieee64, Instruction, ValType};
use wasmparser::{FunctionBody, Operator};

/// Bits of the canonical NaNs.
pub(super) const NAN32: u32 = 0x7fc0_0000;
pub(super) const NAN64: u64 = 0x7ff8_0000_0000_0000;
/// Bits of infinity, shifted left by one to drop the sign. Those of all NaNs are greater.
pub(super) const INFINITY32: u32 = f32::INFINITY.to_bits() << 1;
pub(super) const INFINITY64: u64 = f64::INFINITY.to_bits() << 1;
/// From this offset on, wasmi takes another code path for memory access.
const LARGE_OFFSET: u64 = 1 << 16;

/// Maps function indices: imported functions are called through their wrappers, all others stay.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Indices {
    pub(super) imported: u32,
    /// Index of the first imported function's wrapper.
    pub(super) wrappers: u32,
}

impl Indices {
    /// Function to call instead of the program's function with this index.
    const fn called(self, function: u32) -> u32 {
        if function < self.imported {
            self.wrappers.saturating_add(function)
        } else {
            function
        }
    }
}

impl Reencode for Indices {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error<Infallible>> {
        Ok(self.called(function))
    }
}

/// How a float is compared with itself. Only a NaN fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NanTest {
    Equal,
    /// One condition on x86. Equality is two there, for which V8 and Cranelift make two jumps or
    /// moves.
    GreaterOrEqual,
}

/// What must be known of the module to write a function.
pub(super) struct Context<'a> {
    pub(super) module: &'a [u8],
    pub(super) indices: Indices,
    pub(super) injected: &'a Injected,
    pub(super) globals: Globals,
    /// Number of the function's parameters.
    pub(super) params: u32,
}

/// Locals of a function: the program's own, then the added ones.
pub(super) struct Locals {
    groups: Vec<(u32, ValType)>,
    next: u32,
}

impl Locals {
    /// The program's own locals, after `params` parameters.
    pub(super) fn of(body: &FunctionBody<'_>, params: u32) -> Result<Self, RewriteError> {
        let mut locals = Self {
            groups: Vec::new(),
            next: params,
        };
        for group in body.get_locals_reader()? {
            let (count, ty) = group?;
            locals.next = locals.next.saturating_add(count);
            let ty = Indices::default().val_type(ty)?;
            locals.groups.push((count, ty));
        }
        Ok(locals)
    }

    /// Adds locals and returns the index of the first one.
    pub(super) fn add(&mut self, count: u32, ty: ValType) -> u32 {
        let first = self.next;
        if count > 0 {
            self.groups.push((count, ty));
            self.next += count;
        }
        first
    }

    /// Begins a function with these locals.
    pub(super) fn into_function(self) -> Function {
        Function::new(self.groups)
    }
}

/// Code of one function.
pub(super) struct Code<'a> {
    context: &'a Context<'a>,
    function: Function,
    nan_test: NanTest,
    // Locals for values that may be NaNs.
    f32: u32,
    f64: u32,
    v128: u32,
}

impl<'a> Code<'a> {
    /// `canonical` has the types for which [`canonicalise`](Self::canonicalise) will be called.
    pub(super) fn new(
        context: &'a Context<'a>,
        mut locals: Locals,
        canonical: &[Lane],
        nan_test: NanTest,
    ) -> Self {
        let mut add = |lanes: &[Lane], ty| {
            let is_used = canonical.iter().any(|lane| lanes.contains(lane));
            locals.add(u32::from(is_used), ty)
        };
        let f32 = add(&[Lane::F32], ValType::F32);
        let f64 = add(&[Lane::F64], ValType::F64);
        let v128 = add(&[Lane::F32x4, Lane::F64x2], ValType::V128);
        Self {
            context,
            function: locals.into_function(),
            nan_test,
            f32,
            f64,
            v128,
        }
    }

    pub(super) fn finish(self) -> Function {
        self.function
    }

    pub(super) fn put(&mut self, instruction: &Instruction<'_>) {
        self.function.instruction(instruction);
    }

    /// Copies an operator of the program. `raw` is its position in the module.
    pub(super) fn copy(
        &mut self,
        operator: &Operator<'_>,
        raw: &Range<u64>,
    ) -> Result<(), RewriteError> {
        let Context {
            indices, injected, ..
        } = self.context;
        match operator {
            Operator::Call { function_index } => {
                self.put(&Instruction::Call(indices.called(*function_index)));
            }
            Operator::RefFunc { function_index } => {
                self.put(&Instruction::RefFunc(indices.called(*function_index)));
            }
            Operator::MemoryGrow { .. } => self.put(&Instruction::Call(injected.grow)),
            // With a large offset, wasmi 2.0.0 stores lanes through a wrong pointer.
            Operator::V128Store8Lane { memarg, lane } if memarg.offset >= LARGE_OFFSET => {
                let memarg = Indices::default().mem_arg(*memarg)?;
                self.put(&Instruction::I8x16ExtractLaneU(*lane));
                self.put(&Instruction::I32Store8(memarg));
            }
            Operator::V128Store16Lane { memarg, lane } if memarg.offset >= LARGE_OFFSET => {
                let memarg = Indices::default().mem_arg(*memarg)?;
                self.put(&Instruction::I16x8ExtractLaneU(*lane));
                self.put(&Instruction::I32Store16(memarg));
            }
            _ => {
                let place = |place: u64| usize::try_from(place).unwrap_or(usize::MAX);
                let bytes = self.context.module.get(place(raw.start)..place(raw.end));
                self.function.raw(bytes.unwrap_or_default().iter().copied());
            }
        }
        Ok(())
    }

    /// Replaces the value on top of the stack by the canonical NaN if it is a NaN.
    pub(super) fn canonicalise(&mut self, lane: Lane) {
        let (test32, test64) = match self.nan_test {
            NanTest::Equal => (Instruction::F32Eq, Instruction::F64Eq),
            NanTest::GreaterOrEqual => (Instruction::F32Ge, Instruction::F64Ge),
        };
        let (temp, nan, test, choose) = match lane {
            Lane::F32 => (
                self.f32,
                Instruction::F32Const(Ieee32::new(NAN32)),
                test32,
                Instruction::Select,
            ),
            Lane::F64 => (
                self.f64,
                Instruction::F64Const(Ieee64::new(NAN64)),
                test64,
                Instruction::Select,
            ),
            Lane::F32x4 => (
                self.v128,
                Instruction::V128Const(lanes([NAN32.to_le_bytes(); 4].as_flattened())),
                Instruction::F32x4Eq,
                Instruction::V128Bitselect,
            ),
            Lane::F64x2 => (
                self.v128,
                Instruction::V128Const(lanes([NAN64.to_le_bytes(); 2].as_flattened())),
                Instruction::F64x2Eq,
                Instruction::V128Bitselect,
            ),
        };
        self.put(&Instruction::LocalTee(temp));
        self.put(&nan);
        self.put(&Instruction::LocalGet(temp));
        self.put(&Instruction::LocalGet(temp));
        self.put(&test);
        self.put(&choose);
    }
}

/// Calls `act` with the number, the operator and its position in the module for each operator.
pub(super) fn for_each_operator(
    body: &FunctionBody<'_>,
    mut act: impl FnMut(usize, &Operator<'_>, &Range<u64>) -> Result<(), RewriteError>,
) -> Result<(), RewriteError> {
    let mut operators = body.get_operators_reader()?;
    let mut number = 0;
    while !operators.eof() {
        let start = operators.original_position();
        let operator = operators.read()?;
        act(number, &operator, &(start..operators.original_position()))?;
        number += 1;
    }
    operators.finish()?;
    Ok(())
}

/// A vector constant with these bytes.
fn lanes(bytes: &[u8]) -> i128 {
    let mut vector = [0; 16];
    for (to, from) in vector.iter_mut().zip(bytes) {
        *to = *from;
    }
    i128::from_le_bytes(vector)
}
