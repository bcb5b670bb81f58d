//! Tests before the arithmetic that can trap: integer division, and conversion to an integer.

use super::Translator;
use super::operands::Origin;
use crate::webassembly::convention::Stop;
use wasm_encoder::ValType::{self, F32, F64, I32, I64};
use wasmparser::Operator;

const TWO_TO_31: f32 = 2_147_483_648.0;
const TWO_TO_32: f32 = 2.0 * TWO_TO_31;
const TWO_TO_63: f32 = TWO_TO_32 * TWO_TO_31;
const TWO_TO_64: f32 = 2.0 * TWO_TO_63;

impl Translator<'_> {
    /// Leaves the operands as they are. Other instructions need nothing.
    pub(super) fn guard_arithmetic(&mut self, operator: &Operator<'_>) {
        match operator {
            Operator::I32DivU | Operator::I32RemU | Operator::I32RemS => self.guard_divisor(I32),
            Operator::I64DivU | Operator::I64RemU | Operator::I64RemS => self.guard_divisor(I64),
            Operator::I32DivS => self.guard_signed_division(I32),
            Operator::I64DivS => self.guard_signed_division(I64),
            Operator::I32TruncF32S => self.guard_conversion(F32, -TWO_TO_31, TWO_TO_31),
            Operator::I32TruncF64S => self.guard_conversion(F64, -TWO_TO_31, TWO_TO_31),
            Operator::I32TruncF32U => self.guard_conversion(F32, 0.0, TWO_TO_32),
            Operator::I32TruncF64U => self.guard_conversion(F64, 0.0, TWO_TO_32),
            Operator::I64TruncF32S => self.guard_conversion(F32, -TWO_TO_63, TWO_TO_63),
            Operator::I64TruncF64S => self.guard_conversion(F64, -TWO_TO_63, TWO_TO_63),
            Operator::I64TruncF32U => self.guard_conversion(F32, 0.0, TWO_TO_64),
            Operator::I64TruncF64U => self.guard_conversion(F64, 0.0, TWO_TO_64),
            _ => {}
        }
    }

    fn may_divide_by(&self, divisor: i64) -> bool {
        !matches!(self.operands.origin(0), Origin::Constant(other) if other != divisor)
    }

    fn guard_divisor(&mut self, ty: ValType) {
        if !self.may_divide_by(0) {
            return;
        }

        let divisor = self.writer.temporary(ty, 0);
        let mut sink = self.writer.sink();
        sink.local_tee(divisor).local_get(divisor);
        if ty == I32 {
            sink.i32_eqz();
        } else {
            sink.i64_eqz();
        }
        self.writer.stop_if(Stop::DivisionByZero);
    }

    fn guard_signed_division(&mut self, ty: ValType) {
        self.guard_divisor(ty);
        if !self.may_divide_by(-1) {
            return;
        }

        let divisor = self.writer.temporary(ty, 0);
        let dividend = self.writer.temporary(ty, 1);
        self.operands.forget_places();

        let mut sink = self.writer.sink();
        sink.local_set(divisor)
            .local_tee(dividend)
            .local_get(divisor);
        if ty == I32 {
            sink.local_get(dividend).i32_const(i32::MIN).i32_eq();
            sink.local_get(divisor).i32_const(-1).i32_eq();
        } else {
            sink.local_get(dividend).i64_const(i64::MIN).i64_eq();
            sink.local_get(divisor).i64_const(-1).i64_eq();
        }
        sink.i32_and();
        self.writer.stop_if(Stop::DivisionOverflow);
    }

    /// The whole part must be at least `least` and below `end`. NaN fails both comparisons.
    fn guard_conversion(&mut self, ty: ValType, least: f32, end: f32) {
        let value = self.writer.temporary(ty, 0);
        let mut sink = self.writer.sink();
        sink.local_tee(value).local_get(value);
        if ty == F32 {
            sink.f32_trunc().f32_const(least.into()).f32_ge();
            sink.local_get(value).f32_const(end.into()).f32_lt();
        } else {
            sink.f64_trunc().f64_const(f64::from(least).into()).f64_ge();
            sink.local_get(value)
                .f64_const(f64::from(end).into())
                .f64_lt();
        }
        sink.i32_and().i32_eqz();
        self.writer.stop_if(Stop::Conversion);
    }
}
