//! Changes the NaN test after a store of a float. `by_path::stores` tests the float's bits, which
//! suits V8. In Cranelift, comparing the float with itself takes half as many instructions.

use super::super::RewriteError;
use super::super::code::{INFINITY32, INFINITY64, Indices};
use super::{Encoded, Writer, first_operators};
use wasm_encoder::BlockType;
use wasm_encoder::reencode::Reencode as _;
use wasmparser::{MemArg, Operator as O};

/// The store of a float as an integer, its NaN test, and the `if` that overwrites a NaN.
pub(super) struct FloatStore<'a> {
    is_f64: bool,
    memarg: MemArg,
    // Locals.
    bits: u32,
    address: u32,
    /// Encoding of the body of the `if`, with its `end`.
    overwrite: [&'a [u8]; 4],
}

impl<'a> FloatStore<'a> {
    pub(super) fn is_in(code: &[Encoded<'a>]) -> bool {
        (0..code.len()).any(|start| code.get(start..).and_then(Self::read).is_some())
    }

    /// Reads the store at the start of `code`, and returns it with the rest.
    pub(super) fn read<'b>(code: &'b [Encoded<'a>]) -> Option<(Self, &'b [Encoded<'a>])> {
        let (operators, rest) = first_operators(code)?;
        let [
            reinterpret,
            &O::LocalSet { local_index: bits },
            &O::LocalTee {
                local_index: address,
            },
            &O::LocalGet {
                local_index: stored,
            },
            store,
            &O::LocalGet {
                local_index: tested,
            },
            one,
            shift,
            infinity,
            greater,
            O::If {
                blockty: wasmparser::BlockType::Empty,
            },
            O::LocalGet { .. },
            O::I32Const { .. } | O::I64Const { .. },
            O::I32Store { .. } | O::I64Store { .. },
            O::End,
        ] = operators
        else {
            return None;
        };
        let (is_f64, memarg) = match (reinterpret, store, [one, shift, infinity, greater]) {
            (
                O::I32ReinterpretF32,
                O::I32Store { memarg },
                [
                    O::I32Const { value: 1 },
                    O::I32Shl,
                    O::I32Const { value },
                    O::I32GtU,
                ],
            ) if value.cast_unsigned() == INFINITY32 => (false, *memarg),
            (
                O::I64ReinterpretF64,
                O::I64Store { memarg },
                [
                    O::I64Const { value: 1 },
                    O::I64Shl,
                    O::I64Const { value },
                    O::I64GtU,
                ],
            ) if value.cast_unsigned() == INFINITY64 => (true, *memarg),
            _ => return None,
        };
        let overwrite = code.get(..operators.len())?.last_chunk()?;
        let overwrite = overwrite.each_ref().map(|(_, bytes)| *bytes);
        let store = Self {
            is_f64,
            memarg,
            bits,
            address,
            overwrite,
        };
        (stored == bits && tested == bits && address != bits).then_some((store, rest))
    }

    pub(super) fn write(&self, writer: &mut Writer) -> Result<(), RewriteError> {
        let memarg = Indices::default().mem_arg(self.memarg)?;
        let float = if self.is_f64 { writer.f64 } else { writer.f32 };
        let to = &mut writer.function.instructions();
        // `bits` is still set, in case other code reads it. Otherwise Cranelift drops that.
        to.local_tee(float);
        if self.is_f64 {
            to.i64_reinterpret_f64().local_set(self.bits);
            to.local_tee(self.address)
                .local_get(float)
                .f64_store(memarg);
            to.local_get(float).local_get(float).f64_ge();
        } else {
            to.i32_reinterpret_f32().local_set(self.bits);
            to.local_tee(self.address)
                .local_get(float)
                .f32_store(memarg);
            to.local_get(float).local_get(float).f32_ge();
        }
        // Only a NaN fails `>=`. Unlike `!=` or a negation, that is a single jump on x86.
        to.if_(BlockType::Empty).else_();
        writer.function.raw(self.overwrite.concat());
        Ok(())
    }
}
