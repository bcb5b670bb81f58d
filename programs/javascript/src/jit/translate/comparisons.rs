//! Comparisons, and the truth of values.

use super::Translator;
use crate::jit::assembler::Helper;
use crate::jit::bytecode::{Comparison, Equality};
use crate::jit::feedback::Kinds;
use crate::jit::value::{Boxed, Type, Value, tag};
use wasm_encoder::{BlockType, ValType};

impl Translator<'_> {
    pub(super) fn compare(&mut self, comparison: Comparison) -> Option<()> {
        let ty = self.emit_comparable()?;
        let mut code = self.code();
        match (ty, comparison) {
            (ValType::I32, Comparison::Less) => code.i32_lt_s(),
            (ValType::I32, Comparison::AtMost) => code.i32_le_s(),
            (ValType::I32, Comparison::Greater) => code.i32_gt_s(),
            (ValType::I32, Comparison::AtLeast) => code.i32_ge_s(),
            (ValType::I64, Comparison::Less) => code.i64_lt_s(),
            (ValType::I64, Comparison::AtMost) => code.i64_le_s(),
            (ValType::I64, Comparison::Greater) => code.i64_gt_s(),
            (ValType::I64, Comparison::AtLeast) => code.i64_ge_s(),
            (_, Comparison::Less) => code.f64_lt(),
            (_, Comparison::AtMost) => code.f64_le(),
            (_, Comparison::Greater) => code.f64_gt(),
            (_, Comparison::AtLeast) => code.f64_ge(),
        };

        self.replace_with_bool(2);
        Some(())
    }

    /// Writes code for two letters or two numbers, and returns their representation.
    fn emit_comparable(&mut self) -> Option<ValType> {
        if self.expected(0) == Type::Letter && self.expected(1) == Type::Letter {
            self.emit(self.operand(1));
            self.emit(self.operand(0));
            return Some(ValType::I32);
        }
        if !self.expects_numbers(2) {
            return None;
        }

        let left = self.number(1);
        let right = self.number(0);
        let ty = left.ty.joined(right.ty);
        self.emit_as(left, ty);
        self.emit_as(right, ty);
        Some(ty.representation())
    }

    pub(super) fn equal(&mut self, equality: Equality) -> Option<()> {
        // A boolean is loosely equal to a number, but never strictly.
        let has_one_bool = (self.expected(0) == Type::Bool) != (self.expected(1) == Type::Bool);
        let comparable = if equality.is_strict && has_one_bool {
            None
        } else {
            self.emit_comparable()
        };

        match comparable {
            Some(ValType::I32) => _ = self.code().i32_eq(),
            Some(ValType::I64) => _ = self.code().i64_eq(),
            Some(_) => _ = self.code().f64_eq(),
            None if equality.is_strict => self.emit_strictly_equal(),
            None => self.emit_loosely_equal()?,
        }

        if equality.is_negated {
            self.code().i32_eqz();
        }
        self.replace_with_bool(2);
        Some(())
    }

    fn emit_strictly_equal(&mut self) {
        let has_identity = (0..2).any(|depth| self.guard_identity(depth));

        self.emit_boxed(self.operand(1));
        self.emit_boxed(self.operand(0));
        if has_identity {
            self.code().i64_eq();
        } else {
            self.call_helper(Helper::IsStrictlyEqual);
        }
    }

    /// Returns whether an operand is equal only to values with the same bits, and guards that.
    fn guard_identity(&mut self, depth: usize) -> bool {
        let value = self.operand(depth);
        let is_known =
            |value: Value| is_nullish(value) || matches!(value.ty, Type::Object(_) | Type::Bool);
        if is_known(self.operand(0)) || is_known(self.operand(1)) {
            return true;
        }
        if !self.site.operands[depth].are_only(Kinds::OBJECT | Kinds::BOOL | Kinds::NULLISH) {
            return false;
        }

        self.emit_has_tag(value, tag::OBJECT, tag::OBJECT);
        self.emit_has_tag(value, tag::BOOL, tag::UNDEFINED);
        self.code().i32_or();
        self.fail_unless();
        true
    }

    fn emit_loosely_equal(&mut self) -> Option<()> {
        let left = self.operand(1);
        let right = self.operand(0);
        let kinds = self.site.operands[0] | self.site.operands[1];

        if is_nullish(left) || is_nullish(right) {
            self.emit_is_nullish(left);
            self.emit_is_nullish(right);
            self.code().i32_and();
        } else if kinds.are_only(Kinds::STRING) {
            self.guard_string(left);
            self.guard_string(right);
            self.emit_boxed(left);
            self.emit_boxed(right);
            self.call_helper(Helper::IsStrictlyEqual);
        } else if kinds.are_only(Kinds::OBJECT | Kinds::NULLISH) {
            for value in [left, right] {
                self.emit_has_tag(value, tag::OBJECT, tag::OBJECT);
                self.emit_is_nullish(value);
                self.code().i32_or();
                self.fail_unless();
            }

            self.emit_is_nullish(left);
            self.emit_is_nullish(right);
            self.code().i32_and();
            self.emit_boxed(left);
            self.emit_boxed(right);
            self.code().i64_eq().i32_or();
        } else {
            return None;
        }
        Some(())
    }

    pub(super) fn guard_string(&mut self, value: Value) {
        if value.ty != Type::Letter {
            self.emit_has_tag(value, tag::STRING, tag::ROPE);
            self.fail_unless();
        }
    }

    pub(super) fn is_constant(&mut self, constant: Value) {
        self.emit_boxed(self.operand(0));
        self.emit(constant);
        self.code().i64_eq();
        self.replace_with_bool(1);
    }

    pub(super) fn is_nullish(&mut self) {
        self.emit_is_nullish(self.operand(0));
        self.replace_with_bool(1);
    }

    fn emit_is_nullish(&mut self, value: Value) {
        self.emit_has_tag(value, tag::NULL, tag::UNDEFINED);
    }

    pub(super) fn emit_is(&mut self, value: Value, constant: Boxed) {
        self.emit_boxed(value);
        self.code().i64_const(constant.0.cast_signed()).i64_eq();
    }

    pub(super) fn type_of(&mut self) {
        self.emit_boxed(self.operand(0));
        self.call_helper(Helper::TypeName);
        let name = self.keep_plain(Type::Boxed);
        self.replace(1, name);
    }

    pub(super) fn not(&mut self) {
        let is_true = self.truth();
        self.emit(is_true);
        self.code().i32_eqz();
        self.replace_with_bool(1);
    }

    /// The top value as a boolean.
    pub(super) fn truth(&mut self) -> Value {
        let value = self.narrowed(0);
        match value.ty {
            Type::Bool => return value,
            Type::Letter | Type::Object(_) => return Value::bool(true),
            Type::Int(_) => {
                self.emit(value);
                self.code().i64_const(0).i64_ne();
            }
            Type::Float => {
                self.emit(value);
                self.code().f64_abs().f64_const(0.0.into()).f64_gt();
            }
            _ => self.emit_boxed_truth(value),
        }
        self.keep_plain(Type::Bool)
    }

    /// The payload of an object, an integer, a boolean, `null` and `undefined` is 0 if it is false.
    fn emit_boxed_truth(&mut self, value: Value) {
        let simple = Kinds::OBJECT | Kinds::INT | Kinds::BOOL | Kinds::NULLISH;
        let is_simple = self.site.operands[0].are_only(simple);

        self.emit_has_tag(value, tag::OBJECT, tag::UNDEFINED);
        if is_simple {
            self.fail_unless();
        } else {
            self.code().if_(BlockType::Result(ValType::I32));
        }

        self.emit_boxed(value);
        self.code().i32_wrap_i64().i32_const(0).i32_ne();
        if !is_simple {
            self.code().else_();
            self.emit_boxed(value);
            self.call_helper(Helper::IsTruthy);
            self.code().end();
        }
    }

    fn replace_with_bool(&mut self, count: usize) {
        let result = self.keep_plain(Type::Bool);
        self.replace(count, result);
    }
}

fn is_nullish(value: Value) -> bool {
    value == Value::NULL || value == Value::UNDEFINED
}
