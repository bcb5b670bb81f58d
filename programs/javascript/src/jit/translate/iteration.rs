//! Loops over plain arrays, and their destructuring, without an iterator. An exit makes one.

use super::{Setback, Translator};
use crate::jit::engine::{Access, Lookup, layout, originals};
use crate::jit::feedback::{Flag, Receiver};
use crate::jit::layout::{Element, class};
use crate::jit::value::{Boxed, Hold, Range, Type, Value};

impl Translator<'_> {
    /// A function that can be suspended also uses its iterators in other ways.
    pub(super) fn can_skip_iterators(&self) -> bool {
        !self.lessons.needs_iterators && !self.profile().can_suspend
    }

    pub(super) fn begin_loop(&mut self) -> Option<()> {
        let originals = originals();
        let is_plain =
            self.site.receivers() == [Receiver::Shaped(originals.array_shape, class::ARRAY)];
        if !is_plain || !self.can_skip_iterators() {
            return None;
        }

        let values = Lookup::new(
            Some(originals.array_prototype),
            layout().iterator_atom,
            Access::Read,
        )?;
        let next = Lookup::new(
            Some(originals.array_iterators),
            layout().next_atom,
            Access::Read,
        )?;

        let array = self.object(self.slot(0))?;
        let array = self.guard_shape(array, originals.array_shape);
        let array = self.guard_class(array, class::ARRAY);
        self.guard_lookup(values, Access::Read, originals.array_values);
        self.guard_lookup(next, Access::Read, originals.array_next);

        // A local of its own keeps its type apart from that of the array's other copies.
        self.emit(array);
        let iterated = self.keep(Type::Iterated, array.copy().hold);
        self.replace(1, iterated);
        self.push(Value::constant(Type::Cursor, 0));
        self.push(Value::catch(0));
        Some(())
    }

    /// Pushes the next item, and whether there was none.
    pub(super) fn next_item(&mut self) -> Option<()> {
        let slot = self.slot(self.instruction.pops - 1);
        let array = self.state.slots[slot];
        if array.ty != Type::Iterated {
            return None;
        }
        if self.site.is(Flag::Distrusted) {
            self.set_back(Setback::NeedsIterator);
        }

        self.emit(self.state.slots[slot + 1]);
        self.code().i64_extend_i32_u();
        let index = self.keep_plain(Type::Int(Range::UINT32));

        self.emit_is_inside(array, index);
        self.code().i32_eqz();
        let is_done = self.keep_plain(Type::Bool);

        self.emit(is_done);
        self.open_if();
        let item = self.finish_items(array, index);
        self.code().i32_const(-1);
        let cursor = self.keep_plain(Type::Cursor);

        self.code().else_();
        let element = self.load_element(array, index, Element::Value);
        self.emit(element);
        self.set(item);
        self.emit_int32(index);
        self.code().i32_const(1).i32_add();
        self.set(cursor);
        self.close();

        self.state.slots[slot + 1] = cursor;
        self.push(item);
        self.push(is_done);
        Some(())
    }

    /// Guards that the array has ended, and has not just a hole. Returns `undefined`.
    fn finish_items(&mut self, array: Value, index: Value) -> Value {
        let length = self.length_of(array);
        self.emit(index);
        self.emit(length);
        self.code().i64_lt_u();
        self.fail_if();

        self.emit(Value::UNDEFINED);
        self.keep(Type::Boxed, Hold::Borrowed)
    }

    /// An iterator that has not ended would be asked for its method `return`.
    pub(super) fn end_loop(&mut self) -> Option<()> {
        if self.operand(2).ty != Type::Iterated || self.site.is(Flag::Distrusted) {
            return None;
        }

        let lookup = Lookup::new(
            Some(originals().array_iterators),
            layout().return_atom,
            Access::Read,
        )?;

        self.emit_lookup(lookup);
        self.code()
            .i64_const(Boxed::UNDEFINED.0.cast_signed())
            .i64_ne();
        self.fail_if();

        self.pop(3);
        Some(())
    }
}
