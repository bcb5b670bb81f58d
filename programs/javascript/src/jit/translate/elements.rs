//! Elements of arrays and typed arrays, characters of strings, and properties with computed names.

use super::Translator;
use super::conversions::reveal_float;
use super::references::Overwritten;
use crate::jit::assembler::Helper;
use crate::jit::engine::{layout, originals};
use crate::jit::feedback::{Flag, Kinds};
use crate::jit::layout::{Element, STRING_KIND, VALUE_BYTES, class};
use crate::jit::value::{Facts, Hold, Range, Type, Value, tag};
use crate::side_module::{at, narrow};
use wasm_encoder::ValType;

impl Translator<'_> {
    pub(super) fn new_array(&mut self) {
        let length = self.instruction.pops;
        self.code().i32_const(narrow(length).cast_signed());
        self.call_helper(Helper::NewArray);
        let array = self.allocated(Facts {
            class: Some(class::ARRAY),
            shape: Some(originals().array_shape),
        });

        self.emit(array);
        self.code().i32_load(at(layout().elements));
        let elements = self.keep_raw(ValType::I32);
        for index in (0..length).rev() {
            let element = self.take_owned();
            self.code().local_get(elements);
            self.emit_boxed(element);
            self.code().i64_store(at(narrow(index) * VALUE_BYTES));
        }

        self.push(array);
    }

    /// A number or a string is as good as the name that is made of it.
    pub(super) fn convert_key(&mut self) -> Option<()> {
        let has_object = self.instruction.pops == 2;
        if has_object && !self.site.operands[1].are_only(Kinds::OBJECT) {
            return None;
        }

        if matches!(self.expected(0), Type::Int(_) | Type::Float) {
            self.narrowed(0);
        } else if self.site.operands[0].are_only(Kinds::STRING) {
            self.guard_string(self.operand(0));
        } else {
            return None;
        }

        if has_object {
            self.object(self.slot(1))?;
        }
        Some(())
    }

    pub(super) fn get_element(&mut self) -> Option<()> {
        if self.site.is(Flag::Irregular) {
            return None;
        }

        let element = if self.site.operands[1].are_only(Kinds::STRING) {
            self.letter(1)?
        } else if !self.site.operands[1].are_only(Kinds::OBJECT) {
            return None;
        } else if let Some(element) = self.indexed_element() {
            element
        } else {
            self.peek_element()
        };

        self.replace(3 - self.instruction.pushes, element);
        Some(())
    }

    fn indexed_element(&mut self) -> Option<Value> {
        let kind = Element::of_class(self.site.class()?)?;
        let may_be_outside = self.site.is(Flag::Outside);
        if may_be_outside && kind != Element::Value {
            return None;
        }

        let (array, index) = self.array_and_index(0)?;

        self.emit_is_inside(array, index);
        if !may_be_outside {
            self.fail_unless();
            return Some(self.load_element(array, index, kind));
        }

        self.open_if();
        let element = self.load_element(array, index, kind);
        self.code().else_();
        let inherited = self.peek_element();
        self.emit(inherited);
        self.set(element);
        self.close();
        Some(element)
    }

    fn peek_element(&mut self) -> Value {
        self.emit_boxed(self.operand(1));
        self.emit_boxed(self.operand(0));
        self.call_helper(Helper::PeekElement);
        self.found()
    }

    pub(super) fn load_element(&mut self, array: Value, index: Value, kind: Element) -> Value {
        self.emit_element_address(array, index, kind);
        let mut code = self.code();
        let (_, min, max) = match kind {
            Element::Clamped | Element::Uint8 => (code.i64_load8_u(at(0)), 0, u8::MAX.into()),
            Element::Int8 => (code.i64_load8_s(at(0)), i8::MIN.into(), i8::MAX.into()),
            Element::Uint16 => (code.i64_load16_u(at(0)), 0, u16::MAX.into()),
            Element::Int16 => (code.i64_load16_s(at(0)), i16::MIN.into(), i16::MAX.into()),
            Element::Uint32 => (code.i64_load32_u(at(0)), 0, u32::MAX.into()),
            Element::Int32 => (code.i64_load32_s(at(0)), i32::MIN.into(), i32::MAX.into()),
            Element::Float32 => {
                code.f32_load(at(0)).f64_promote_f32();
                return self.keep_plain(Type::Float);
            }
            Element::Float64 => {
                code.f64_load(at(0));
                return self.keep_plain(Type::Float);
            }
            Element::Value => {
                code.i64_load(at(0));
                return self.keep(Type::Boxed, Hold::Borrowed);
            }
        };
        self.keep_plain(Type::Int(Range::new(min, max)))
    }

    pub(super) fn put_element(&mut self) -> Option<()> {
        if self.site.is(Flag::Irregular) || !self.site.operands[2].are_only(Kinds::OBJECT) {
            return None;
        }

        let kind = Element::of_class(self.site.class()?)?;
        let (array, index) = self.array_and_index(1)?;
        if kind != Element::Value && !self.expects_numbers(1) {
            return None;
        }

        self.emit_is_inside(array, index);
        if self.site.is(Flag::Outside) && kind == Element::Value {
            self.code().i32_eqz();
            self.open_if();
            self.append(array, index);
            self.close();
        } else {
            self.fail_unless();
        }

        if kind == Element::Value {
            self.store_value(array, index);
        } else {
            self.store_number(array, index, kind);
        }
        Some(())
    }

    /// Adds an element that is `undefined`, and so passes the guard of the store that must follow.
    pub(super) fn append(&mut self, array: Value, index: Value) {
        self.emit(array);
        self.emit(index);
        self.call_helper(Helper::AppendElement);
        self.fail_unless();
    }

    /// Stores the top value in an array, and pops the three operands.
    fn store_value(&mut self, array: Value, index: Value) {
        self.emit_element_address(array, index, Element::Value);
        let address = self.keep_raw(ValType::I32);
        let overwritten = self.guess_overwritten();
        self.guard_overwritten(address, overwritten);
        self.store(address, overwritten, 2);
    }

    /// Pops the top value into an element that has just been appended.
    pub(super) fn store_appended(&mut self, array: Value, index: Value) {
        self.emit_element_address(array, index, Element::Value);
        let address = self.keep_raw(ValType::I32);
        self.store(address, Overwritten::Plain, 0);
    }

    /// The same for a typed array.
    fn store_number(&mut self, array: Value, index: Value, kind: Element) {
        self.code()
            .i32_const(0)
            .i32_load8_u(at(layout().has_immutable_buffers));
        self.fail_if();

        let number = self.number(0);

        self.emit_element_address(array, index, kind);
        match kind {
            Element::Clamped | Element::Float32 | Element::Float64 => self.emit_float(number),
            _ => self.emit_int32(number),
        }

        let mut code = self.code();
        match kind {
            Element::Clamped => {
                code.f64_const(255.0.into()).f64_min().f64_nearest();
                code.i32_trunc_sat_f64_u().i32_store8(at(0))
            }
            Element::Int8 | Element::Uint8 => code.i32_store8(at(0)),
            Element::Int16 | Element::Uint16 => code.i32_store16(at(0)),
            Element::Int32 | Element::Uint32 | Element::Value => code.i32_store(at(0)),
            Element::Float32 => code.f32_demote_f64().f32_store(at(0)),
            Element::Float64 => reveal_float(&mut code).f64_store(at(0)),
        };

        self.note_effect();
        self.pop(3);
    }

    /// The operand at `depth` as an integer, if that is all that the instruction has seen there.
    pub(super) fn index(&mut self, depth: usize) -> Option<Value> {
        let kinds = self.site.operands[depth];
        if !kinds.are_only(Kinds::INTEGER)
            || !matches!(self.expected(depth), Type::Int(_) | Type::Float)
        {
            return None;
        }

        let number = self.narrowed(depth);
        Some(self.exact_int(number, kinds))
    }

    /// The index is at `depth`, and the array below it.
    fn array_and_index(&mut self, depth: usize) -> Option<(Value, Value)> {
        let index = self.index(depth)?;
        let array = self.object(self.slot(depth + 1))?;
        let array = self.guard_class(array, self.site.class()?);
        Some((array, index))
    }

    /// An array with holes, and a typed array without its buffer, have no elements of this kind.
    pub(super) fn emit_is_inside(&mut self, array: Value, index: Value) {
        self.emit(index);
        self.emit(array);
        self.code()
            .i64_load32_u(at(layout().element_count))
            .i64_lt_u();
    }

    fn emit_element_address(&mut self, array: Value, index: Value, kind: Element) {
        self.emit(array);
        self.code().i32_load(at(layout().elements));
        self.emit(index);
        self.code()
            .i32_wrap_i64()
            .i32_const(kind.shift())
            .i32_shl()
            .i32_add();
    }

    pub(super) fn string_length(&mut self) -> Value {
        let string = self.operand(0);
        if self.site.is(Flag::Outside) {
            self.emit_boxed(string);
            self.call_helper(Helper::StringLength);
            self.code().i64_extend_i32_s();
            let length = self.keep_plain(Type::Int(Range::INT32));
            return self.bounded(length, Range::LENGTH);
        }

        let address = self.flat_string(string);
        self.code()
            .local_get(address)
            .i64_load32_u(at(0))
            .i64_const(Range::LENGTH.max)
            .i64_and();
        self.keep_plain(Type::Int(Range::LENGTH))
    }

    /// The character of the string at `depth`, whose index is the top value.
    pub(super) fn letter(&mut self, depth: usize) -> Option<Value> {
        let code = self.character_code(depth)?;
        let code = self.bounded(code, Range::new(0, u8::MAX.into()));
        self.emit_int32(code);
        Some(self.keep_plain(Type::Letter))
    }

    /// The same as a number.
    pub(super) fn character_code(&mut self, depth: usize) -> Option<Value> {
        let index = self.index(0)?;
        let string = self.operand(depth);
        if self.site.is(Flag::Outside) {
            self.emit_boxed(string);
            self.emit(index);
            self.call_helper(Helper::CharacterCode);
            self.code().i64_extend_i32_s();
            let code = self.keep_plain(Type::Int(Range::new(-1, u16::MAX.into())));
            return Some(self.bounded(code, Range::LENGTH));
        }

        // The length of a string of 16-bit characters is negative here.
        let address = self.flat_string(string);
        let index = self.bounded(index, Range::new(0, Range::SAFE.max));
        self.emit(index);
        self.code()
            .local_get(address)
            .i64_load32_s(at(0))
            .i64_ge_s();
        self.code()
            .local_get(address)
            .i32_load(at(4))
            .i32_const(STRING_KIND.cast_signed())
            .i32_and()
            .i32_or();
        self.fail_if();

        self.code().local_get(address);
        self.emit_int32(index);
        self.code().i32_add().i64_load8_u(at(layout().characters));
        Some(self.keep_plain(Type::Int(Range::new(0, u8::MAX.into()))))
    }

    /// Guards that a value is a string and no rope. Returns a local with its address.
    fn flat_string(&mut self, string: Value) -> u32 {
        self.emit_has_tag(string, tag::STRING, tag::STRING);
        self.fail_unless();
        self.emit_boxed(string);
        self.code().i32_wrap_i64();
        self.keep_raw(ValType::I32)
    }
}
