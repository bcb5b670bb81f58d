//! Stores of floats that may be NaNs. The value is stored as it is. If its bits are those of a NaN,
//! the canonical NaN is stored over it.
//!
//! The test uses integers and a jump that is rarely taken. A loop of float arithmetic takes half as
//! long again if it compares each stored float with itself, and an eighth longer with this test
//! (nbody in `cargo xtask bench guests`).

use super::super::RewriteError;
use super::super::canonical::Lane;
use super::super::code::{Code, INFINITY32, INFINITY64, Indices, Locals, NAN32, NAN64};
use wasm_encoder::reencode::Reencode as _;
use wasm_encoder::{BlockType, Instruction as I, ValType};
use wasmparser::Operator;

/// Indices of the locals that such stores need.
pub(super) struct CanonicalStores {
    address: u32,
    bits32: u32,
    bits64: u32,
}

impl CanonicalStores {
    /// Adds the locals for the types that `canonical` has.
    pub(super) fn new(locals: &mut Locals, canonical: &[(usize, Lane)]) -> Self {
        let has = |wanted| canonical.iter().any(|(_, lane)| *lane == wanted);
        let (has32, has64) = (has(Lane::F32), has(Lane::F64));
        Self {
            address: locals.add(u32::from(has32 || has64), ValType::I32),
            bits32: locals.add(u32::from(has32), ValType::I32),
            bits64: locals.add(u32::from(has64), ValType::I64),
        }
    }

    /// If the operator stores a value of this type, writes it so that a NaN becomes canonical.
    /// Returns whether it does.
    pub(super) fn write(
        &self,
        code: &mut Code<'_>,
        lane: Lane,
        operator: &Operator<'_>,
    ) -> Result<bool, RewriteError> {
        let mut indices = Indices::default();
        let (to_bits, bits, store, is_nan, nan) = match (lane, operator) {
            (Lane::F32, Operator::F32Store { memarg }) => (
                I::I32ReinterpretF32,
                self.bits32,
                I::I32Store(indices.mem_arg(*memarg)?),
                [
                    I::I32Const(1),
                    I::I32Shl,
                    I::I32Const(INFINITY32.cast_signed()),
                    I::I32GtU,
                ],
                I::I32Const(NAN32.cast_signed()),
            ),
            (Lane::F64, Operator::F64Store { memarg }) => (
                I::I64ReinterpretF64,
                self.bits64,
                I::I64Store(indices.mem_arg(*memarg)?),
                [
                    I::I64Const(1),
                    I::I64Shl,
                    I::I64Const(INFINITY64.cast_signed()),
                    I::I64GtU,
                ],
                I::I64Const(NAN64.cast_signed()),
            ),
            _ => return Ok(false),
        };
        code.put(&to_bits);
        code.put(&I::LocalSet(bits));
        code.put(&I::LocalTee(self.address));
        code.put(&I::LocalGet(bits));
        code.put(&store);
        code.put(&I::LocalGet(bits));
        for instruction in &is_nan {
            code.put(instruction);
        }
        code.put(&I::If(BlockType::Empty));
        code.put(&I::LocalGet(self.address));
        code.put(&nan);
        code.put(&store);
        code.put(&I::End);
        Ok(true)
    }
}
