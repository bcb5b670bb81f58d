//! Arithmetic. Integers have 64 bits and stay below 2^53, where they give what floats would give.
//! Their ranges often show that no check is needed.

use super::Translator;
use crate::jit::assembler::Helper;
use crate::jit::bytecode::{Arithmetic, Bitwise};
use crate::jit::feedback::{Flag, Kinds};
use crate::jit::value::{Place, Range, Type, Value, float_of};

/// `i64.trunc_sat_f64_s` is exact below this.
const MAX_TRUNCATED: f64 = 9_223_372_036_854_775_808.0;

impl Translator<'_> {
    /// Whether the top `count` operands are expected to be numbers or booleans.
    pub(super) fn expects_numbers(&self, count: usize) -> bool {
        (0..count).all(|depth| {
            matches!(
                self.expected(depth),
                Type::Int(_) | Type::Float | Type::Bool
            )
        })
    }

    /// An operand that [`Self::expects_numbers`], as a number.
    pub(super) fn number(&mut self, depth: usize) -> Value {
        let value = self.narrowed(depth);
        if value.ty != Type::Bool {
            return value;
        }

        self.emit(value);
        self.code().i64_extend_i32_u();
        self.keep_plain(Type::Int(Range::new(0, 1)))
    }

    pub(super) fn arithmetic(&mut self, operator: Arithmetic) -> Option<()> {
        if !self.expects_numbers(2) {
            return None;
        }

        let left = self.number(1);
        let right = self.number(0);

        let result = match self.integer_result(operator, left, right) {
            Some(integer) => integer,
            None => self.float_result(operator, left, right),
        };
        self.replace(2, result);
        Some(())
    }

    fn integer_result(&mut self, operator: Arithmetic, left: Value, right: Value) -> Option<Value> {
        if operator == Arithmetic::Remainder {
            return self.remainder(left, right);
        }
        let (Type::Int(one), Type::Int(other)) = (left.ty, right.ty) else {
            return None;
        };

        let range = match operator {
            Arithmetic::Add => Range::new(one.min + other.min, one.max + other.max),
            Arithmetic::Subtract => Range::new(one.min - other.max, one.max - other.min),
            Arithmetic::Multiply => return self.product(left, right),
            Arithmetic::Divide => return self.shifted_quotient(left, right),
            Arithmetic::Remainder | Arithmetic::Power => return None,
        };
        if !range.is_within(Range::SAFE) && !self.gives_integers() {
            return None;
        }

        self.emit(left);
        self.emit(right);
        if operator == Arithmetic::Add {
            self.code().i64_add();
        } else {
            self.code().i64_sub();
        }

        let sum = self.keep_plain(Type::Int(range));
        Some(self.bounded(sum, Range::SAFE))
    }

    fn gives_integers(&self) -> bool {
        self.results.are_only(Kinds::INTEGER)
    }

    fn product(&mut self, mut left: Value, mut right: Value) -> Option<Value> {
        let may_be_minus_zero =
            |zero: Value, other: Value| zero.range().contains(0) && other.range().min < 0;
        let checks_zero = may_be_minus_zero(left, right) || may_be_minus_zero(right, left);
        let is_exact = product_range(left, right).is_some_and(|range| range.is_within(Range::SAFE));
        if (checks_zero || !is_exact) && !self.gives_integers() {
            return None;
        }

        if product_range(left, right).is_none() {
            left = self.within_seen_range(left, 1);
            right = self.within_seen_range(right, 0);
        }
        let range = product_range(left, right).unwrap_or_else(|| {
            self.emit_float(left);
            self.emit_float(right);
            self.code()
                .f64_mul()
                .f64_abs()
                .f64_const(float_of(Range::SAFE.max).into())
                .f64_gt();
            self.fail_if();
            Range::SAFE
        });

        self.emit(left);
        self.emit(right);
        self.code().i64_mul();
        let product = self.keep_plain(Type::Int(range));

        if checks_zero {
            self.emit(product);
            self.code().i64_eqz();
            self.open_if();
            self.emit(left);
            self.emit(right);
            self.code().i64_or().i64_const(0).i64_lt_s();
            self.fail_if();
            self.close();
        }
        Some(self.bounded(product, Range::SAFE))
    }

    fn within_seen_range(&mut self, integer: Value, depth: usize) -> Value {
        if self.site.operands[depth].are_only(Kinds::INT32) {
            self.bounded(integer, Range::INT32)
        } else {
            integer
        }
    }

    /// A division by a power of two that has never left a remainder.
    fn shifted_quotient(&mut self, left: Value, right: Value) -> Option<Value> {
        let Place::Constant(divisor) = right.place else {
            return None;
        };
        if !divisor.is_power_of_two() || !self.gives_integers() {
            return None;
        }

        self.emit(left);
        self.code()
            .i64_const((divisor - 1).cast_signed())
            .i64_and()
            .i64_eqz();
        self.fail_unless();

        let shift = divisor.trailing_zeros();
        self.emit(left);
        self.code().i64_const(shift.into()).i64_shr_s();
        let range = Range::new(left.range().min >> shift, left.range().max >> shift);
        Some(self.keep_plain(Type::Int(range)))
    }

    /// The result has the sign of the dividend, even if it is zero.
    fn remainder(&mut self, left: Value, right: Value) -> Option<Value> {
        let [divisors, dividends, _] = self.site.operands;
        if !divisors.are_only(Kinds::INTEGER) || !dividends.are_only(Kinds::INTEGER) {
            return None;
        }

        let left = self.exact_int(left, dividends);
        let right = self.exact_int(right, divisors);

        let left = if matches!(right.place, Place::Constant(_)) {
            left
        } else {
            self.within_seen_range(left, 1)
        };
        let right = self.within_seen_range(right, 0);
        let right = self.bounded(right, Range::new(1, Range::SAFE.max));

        // Processors divide 32 bits faster.
        if left.range().is_within(Range::INT32) && right.range().is_within(Range::INT32) {
            self.emit_int32(left);
            self.emit_int32(right);
            self.code().i32_rem_s().i64_extend_i32_s();
        } else {
            self.emit(left);
            self.emit(right);
            self.code().i64_rem_s();
        }

        let most = right.range().max - 1;
        let may_be_negative = left.range().min < 0;
        let least = if may_be_negative { -most } else { 0 };
        let rest = self.keep_plain(Type::Int(Range::new(least, most)));
        if !may_be_negative {
            return Some(rest);
        }

        if !self.gives_integers() {
            self.emit_float(rest);
            self.emit_float(left);
            self.code().f64_copysign();
            return Some(self.keep_plain(Type::Float));
        }

        self.emit(left);
        self.code().i64_const(0).i64_lt_s();
        self.open_if();
        self.emit(rest);
        self.code().i64_eqz();
        self.fail_if();
        self.close();
        Some(rest)
    }

    fn float_result(&mut self, operator: Arithmetic, left: Value, right: Value) -> Value {
        // The engine also takes a square as a product (`quickjs.patch`).
        let is_square = operator == Arithmetic::Power && right == Value::int(2);
        if matches!(operator, Arithmetic::Remainder | Arithmetic::Power) && !is_square {
            self.emit_argument(left);
            self.emit_argument(right);
        } else {
            self.emit_float(left);
            self.emit_float(if is_square { left } else { right });
        }

        match operator {
            Arithmetic::Add => _ = self.code().f64_add(),
            Arithmetic::Subtract => _ = self.code().f64_sub(),
            Arithmetic::Divide => _ = self.code().f64_div(),
            Arithmetic::Remainder => self.call_helper(Helper::Remainder),
            Arithmetic::Power if !is_square => self.call_helper(Helper::Power),
            Arithmetic::Multiply | Arithmetic::Power => _ = self.code().f64_mul(),
        }

        let result = self.keep_plain(Type::Float);
        if left.ty == Type::Float || right.ty == Type::Float {
            result
        } else {
            self.settle(result)
        }
    }

    pub(super) fn increment(&mut self, addend: i64) -> Option<()> {
        self.convert_to_number()?;
        if self.instruction.pushes == 2 {
            self.push(self.operand(0));
        }
        self.push(Value::int(addend));
        self.arithmetic(Arithmetic::Add)
    }

    pub(super) fn negate(&mut self) -> Option<()> {
        self.convert_to_number()?;
        let number = self.operand(0);
        if number.ty == Type::Float {
            self.emit(number);
            self.code().f64_neg();
            let negated = self.keep_plain(Type::Float);
            self.replace(1, negated);
            return Some(());
        }

        self.push(Value::int(-1));
        self.site.operands = [Kinds::INT, self.site.operands[0], Kinds::ANY];
        self.arithmetic(Arithmetic::Multiply)
    }

    pub(super) fn convert_to_number(&mut self) -> Option<()> {
        if !self.expects_numbers(1) {
            return None;
        }
        let number = self.number(0);
        self.replace(1, number);
        Some(())
    }

    pub(super) fn invert(&mut self) -> Option<()> {
        if !self.expects_int32s(1) {
            return None;
        }

        let number = self.number(0);
        self.emit_int32(number);
        self.code().i32_const(-1).i32_xor().i64_extend_i32_s();
        let inverted = self.keep_plain(Type::Int(Range::INT32));
        self.replace(1, inverted);
        Some(())
    }

    pub(super) fn bitwise(&mut self, operator: Bitwise) -> Option<()> {
        if !self.expects_int32s(2) {
            return None;
        }

        let left = self.number(1);
        let right = self.number(0);
        self.emit_int32(left);
        self.emit_int32(right);

        let mut code = self.code();
        match operator {
            Bitwise::And => code.i32_and().i64_extend_i32_s(),
            Bitwise::Or => code.i32_or().i64_extend_i32_s(),
            Bitwise::Xor => code.i32_xor().i64_extend_i32_s(),
            Bitwise::Left => code.i32_shl().i64_extend_i32_s(),
            Bitwise::Right => code.i32_shr_s().i64_extend_i32_s(),
            Bitwise::UnsignedRight => code.i32_shr_u().i64_extend_i32_u(),
        };

        let range = bitwise_range(operator, left.range(), right.range());
        let result = self.keep_plain(Type::Int(range));
        self.replace(2, result);
        Some(())
    }

    /// Converting a float needs a guard.
    pub(super) fn expects_int32s(&self, count: usize) -> bool {
        let has_float = (0..count).any(|depth| self.expected(depth) == Type::Float);
        self.expects_numbers(count) && !(has_float && self.site.is(Flag::Distrusted))
    }

    /// Writes code for the lowest 32 bits of a number's integer part.
    pub(super) fn emit_int32(&mut self, number: Value) {
        if number.ty == Type::Float {
            self.emit(number);
            self.code()
                .f64_abs()
                .f64_const(MAX_TRUNCATED.into())
                .f64_ge();
            self.fail_if();
            self.emit(number);
            self.code().i64_trunc_sat_f64_s();
        } else {
            self.emit(number);
        }
        self.code().i32_wrap_i64();
    }
}

/// `None` if the product may not fit into 64 bits.
fn product_range(left: Value, right: Value) -> Option<Range> {
    let one = left.range();
    let other = right.range();
    let corners = [
        one.min.checked_mul(other.min)?,
        one.min.checked_mul(other.max)?,
        one.max.checked_mul(other.min)?,
        one.max.checked_mul(other.max)?,
    ];

    Some(Range::new(
        corners.into_iter().min()?,
        corners.into_iter().max()?,
    ))
}

fn bitwise_range(operator: Bitwise, left: Range, right: Range) -> Range {
    let is_small = |range: &Range| range.is_within(Range::LENGTH);
    let shift = if right.min == right.max {
        right.min & 31
    } else {
        0
    };

    match operator {
        Bitwise::And => {
            let mask = [left, right]
                .into_iter()
                .filter(is_small)
                .map(|range| range.max)
                .min();
            mask.map_or(Range::INT32, |mask| Range::new(0, mask))
        }
        Bitwise::Or | Bitwise::Xor if is_small(&left) && is_small(&right) => Range::LENGTH,
        Bitwise::Right if is_small(&left) => Range::new(0, left.max >> shift),
        Bitwise::UnsignedRight => Range::new(0, Range::UINT32.max >> shift),
        _ => Range::INT32,
    }
}
