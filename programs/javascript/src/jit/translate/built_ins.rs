//! Calls of built-in functions that need no frame: those of `Math`, and a few methods.

use super::Translator;
use super::conversions::reveal_float;
use crate::jit::bytecode::CallKind;
use crate::jit::engine::{self, layout, originals};
use crate::jit::feedback::{Callee, Flag, Kinds};
use crate::jit::layout::{Element, class};
use crate::jit::value::{Hold, Range, Type, Value};
use crate::side_module::at;
use wasm_encoder::ValType::F64;

impl Translator<'_> {
    /// `None` if the call is another one, in which case nothing has had an effect.
    pub(super) fn call_built_in(&mut self, argc: usize, kind: CallKind) -> Option<()> {
        let Callee::Other(callee) = self.site.callee()? else {
            return None;
        };
        if kind == CallKind::Constructor || argc > self.site.operands.len() {
            return None;
        }

        let (name, code) = match callee.built_in() {
            None if Some(callee) == self.around.random => (&b"random"[..], engine::random_code()),
            built_in => built_in?,
        };

        self.guard_object(self.slot(argc), callee)?;

        let is_method = matches!(kind, CallKind::Method { .. });
        let result = match (name, argc) {
            (b"random", 0) => self.draw(code),
            (b"charCodeAt", 1) if is_method && self.reads_string() => self.character_code(2)?,
            (b"charAt", 1) if is_method && self.reads_string() => self.letter(2)?,
            (b"push", 1) if is_method => self.push_element()?,
            (b"pop", 0) if is_method => self.pop_element()?,
            _ if self.expects_numbers(argc) => self.math(name, argc, code)?,
            _ => return None,
        };

        self.replace(self.instruction.pops, result);
        Some(())
    }

    fn reads_string(&self) -> bool {
        self.site.operands[2].are_only(Kinds::STRING) && !self.site.is(Flag::Irregular)
    }

    fn draw(&mut self, code: u32) -> Value {
        self.call_code(code, (&[], &[F64]));
        self.note_effect();
        self.keep_plain(Type::Float)
    }

    fn math(&mut self, name: &[u8], argc: usize, code: u32) -> Option<Value> {
        let numbers: Vec<Value> = (0..argc).rev().map(|depth| self.number(depth)).collect();
        let are_ints = numbers.iter().all(|arg| arg.ty != Type::Float);

        match (name, &numbers[..]) {
            (b"floor" | b"ceil" | b"trunc" | b"round", [integer]) if are_ints => Some(*integer),
            (b"abs", [integer]) if are_ints => Some(self.magnitude(*integer)),
            (b"min" | b"max", [first, others @ ..]) if are_ints => {
                Some(others.iter().fold(*first, |best, other| {
                    self.extreme(name == b"max", best, *other)
                }))
            }
            (b"imul", [left, right]) => {
                self.emit_int32(*left);
                self.emit_int32(*right);
                self.code().i32_mul().i64_extend_i32_s();
                Some(self.keep_plain(Type::Int(Range::INT32)))
            }
            (b"clz32", [number]) => {
                self.emit_int32(*number);
                self.code().i32_clz().i64_extend_i32_u();
                Some(self.keep_plain(Type::Int(Range::new(0, 32))))
            }
            _ => {
                self.emit_float_math(name, &numbers, code)?;
                let result = self.keep_plain(Type::Float);
                let is_rounded = matches!(name, b"floor" | b"ceil" | b"trunc" | b"round");
                Some(if is_rounded || are_ints {
                    self.settle(result)
                } else {
                    result
                })
            }
        }
    }

    fn emit_float_math(&mut self, name: &[u8], args: &[Value], code: u32) -> Option<()> {
        match (name, args) {
            (b"min" | b"max", [first, others @ ..]) => {
                self.emit_float(*first);
                for other in others {
                    self.emit_float(*other);
                    if name == b"max" {
                        self.code().f64_max();
                    } else {
                        self.code().f64_min();
                    }
                }
            }
            (b"round", [number]) => self.emit_rounded(*number),
            (b"abs" | b"floor" | b"ceil" | b"trunc" | b"sqrt" | b"fround", [number]) => {
                self.emit_float(*number);
                let mut code = self.code();
                match name {
                    b"abs" => code.f64_abs(),
                    b"floor" => code.f64_floor(),
                    b"ceil" => code.f64_ceil(),
                    b"trunc" => code.f64_trunc(),
                    b"sqrt" => code.f64_sqrt(),
                    _ => code.f32_demote_f64().f64_promote_f32(),
                };
            }
            (b"unary", [number]) => {
                self.emit_argument(*number);
                self.call_code(code, (&[F64], &[F64]));
            }
            (b"binary", [left, right]) => {
                self.emit_argument(*left);
                self.emit_argument(*right);
                self.call_code(code, (&[F64, F64], &[F64]));
            }
            _ => return None,
        }
        Some(())
    }

    pub(super) fn emit_argument(&mut self, number: Value) {
        self.emit_float(number);
        reveal_float(&mut self.code());
    }

    /// Halves go up, and the sign of a zero is kept.
    fn emit_rounded(&mut self, number: Value) {
        self.emit(number);
        self.code().f64_ceil();
        let above = self.keep_plain(Type::Float);

        self.emit(above);
        self.emit(above);
        self.code().f64_const(0.5.into()).f64_sub();
        self.emit(number);
        self.code().f64_gt().f64_convert_i32_u().f64_sub();
    }

    fn magnitude(&mut self, integer: Value) -> Value {
        let range = integer.range();
        self.code().i64_const(0);
        self.emit(integer);
        self.code().i64_sub();
        let negated = self.keep_plain(Type::Int(Range::new(-range.max, -range.min)));

        let greater = self.extreme(true, integer, negated);
        Value {
            ty: Type::Int(Range::new(0, greater.range().max)),
            ..greater
        }
    }

    fn extreme(&mut self, is_greatest: bool, one: Value, other: Value) -> Value {
        for value in [one, other, one, other] {
            self.emit(value);
        }

        let pick = if is_greatest { i64::max } else { i64::min };
        if is_greatest {
            self.code().i64_gt_s().select();
        } else {
            self.code().i64_lt_s().select();
        }

        let min = pick(one.range().min, other.range().min);
        let max = pick(one.range().max, other.range().max);
        self.keep_plain(Type::Int(Range::new(min, max)))
    }

    /// The array at `depth`, and its length. Its shape shows that the length can be changed.
    fn growing_array(&mut self, depth: usize) -> Option<(Value, Value)> {
        let array = self.object(self.slot(depth))?;
        let array = self.guard_shape(array, originals().array_shape);
        let array = self.guard_class(array, class::ARRAY);
        Some((array, self.length_of(array)))
    }

    fn push_element(&mut self) -> Option<Value> {
        let (array, length) = self.growing_array(2)?;
        self.append(array, length);

        self.push(self.operand(0).copy());
        self.store_appended(array, length);

        self.emit(length);
        self.code().i64_const(1).i64_add();
        Some(self.keep_plain(Type::Int(Range::LENGTH)))
    }

    fn pop_element(&mut self) -> Option<Value> {
        let (array, length) = self.growing_array(1)?;
        self.emit(length);
        self.code().i64_const(1).i64_sub();
        let last = self.keep_plain(Type::Int(Range::INT32));

        self.emit_is_inside(array, last);
        self.fail_unless();

        let element = self.load_element(array, last, Element::Value);

        self.emit(array);
        self.emit(last);
        self.code().i64_store32(at(layout().element_count));
        self.emit(array);
        self.code().i32_load(at(layout().properties));
        self.emit(last);
        self.code().i64_store(at(0));
        self.note_effect();
        Some(element.held(Hold::Owned))
    }
}
