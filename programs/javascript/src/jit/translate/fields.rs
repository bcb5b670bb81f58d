//! Named properties. The shape of an object says where it has a property, or which prototype comes
//! next. From there on, the engine keeps a lookup up to date.

use super::Translator;
use super::references::Overwritten;
use crate::jit::assembler::Helper;
use crate::jit::bytecode::Op;
use crate::jit::engine::{self, Access, Atom, Lookup, Object, Shape, layout, originals};
use crate::jit::feedback::{Flag, Kinds, Receiver};
use crate::jit::layout::{
    IS_EXTENSIBLE, IS_PROTOTYPE, IS_WATCHED, OBJECT_FLAGS, VALUE_BYTES, class, property,
};
use crate::jit::value::{Boxed, Facts, Hold, Range, Type, Value, tag};
use crate::side_module::at;
use wasm_encoder::ValType;

/// How a property is read from one kind of object.
#[derive(Debug, Clone, Copy)]
enum Reading {
    Own(u32),
    Found(Lookup),
}

/// How a property is written to one kind of object.
#[derive(Debug, Clone, Copy)]
enum Writing {
    Own(u32),
    /// The object gets the second shape, unless the lookup finds a setter or a constant.
    Added(Shape, Shape, Option<Lookup>),
}

impl Translator<'_> {
    pub(super) fn new_object(&mut self) {
        let object = self.allocate(originals().object_prototype);
        self.push(object);
    }

    /// A new object that has no properties.
    pub(super) fn allocate(&mut self, prototype: Object) -> Value {
        let shape = prototype.empty_heir();
        self.emit_address(shape.address());
        self.call_helper(Helper::NewObject);
        self.allocated(Facts {
            class: Some(class::OBJECT),
            shape: Some(shape),
        })
    }

    /// Takes the result of a helper that makes an object.
    pub(super) fn allocated(&mut self, facts: Facts) -> Value {
        let object = self.keep(Type::Object(facts), Hold::Owned);
        self.emit(object);
        self.code().i32_eqz();
        self.exit_if();
        self.note_effect();
        object
    }

    pub(super) fn get_field(&mut self, atom: Atom) -> Option<()> {
        let is_length = atom == layout().length_atom;
        let value = if self.site.operands[0].are_only(Kinds::STRING) {
            if is_length {
                self.string_length()
            } else {
                self.string_method(atom)?
            }
        } else if !self.site.operands[0].are_only(Kinds::OBJECT) {
            return None;
        } else if is_length && let Some(length) = self.array_length() {
            length
        } else {
            self.object_field(atom)?
        };

        self.replace(2 - self.instruction.pushes, value);
        Some(())
    }

    fn string_method(&mut self, atom: Atom) -> Option<Value> {
        let is_plain = engine::is_plain_name(class::ARRAY, atom);
        let lookup = Lookup::new(Some(originals().string_prototype), atom, Access::Read)?;
        if !is_plain {
            return None;
        }

        self.guard_string(self.operand(0));
        Some(self.look_up(lookup))
    }

    fn object_field(&mut self, atom: Atom) -> Option<Value> {
        if self.site.is(Flag::Irregular) {
            return None;
        }

        let object = self.object(self.slot(0))?;
        let cases = self.cases(object, |receiver| reading(receiver, atom));
        if cases.is_empty() {
            self.emit_boxed(object);
            self.code().i32_const(atom.cast_signed());
            self.call_helper(Helper::PeekField);
            return Some(self.found());
        }

        let result = self.locals.temporary(ValType::I64);
        self.switch(object, &cases, |this, receiver, reading| {
            match reading {
                Reading::Own(index) => {
                    this.emit(object);
                    this.code()
                        .i32_load(at(layout().properties))
                        .i64_load(at(index * VALUE_BYTES));
                }
                Reading::Found(lookup) => {
                    this.guard_receiver_class(object, receiver);
                    let value = this.look_up(lookup);
                    this.emit(value);
                }
            }
            this.code().local_set(result);
        });

        self.code().local_get(result);
        Some(self.keep(Type::Boxed, Hold::Borrowed))
    }

    pub(super) fn put_field(&mut self, atom: Atom) -> Option<()> {
        if !self.site.operands[1].are_only(Kinds::OBJECT) && self.operand(1).facts().shape.is_none()
        {
            return None;
        }

        let object = self.object(self.slot(1))?;
        let is_defined = matches!(self.instruction.op, Op::DefineField(_));
        let cases = self.cases(object, |receiver| writing(receiver, atom, is_defined));
        if cases.is_empty() || self.site.is(Flag::Distrusted) {
            return None;
        }

        let overwrites = cases
            .iter()
            .any(|(_, writing)| matches!(writing, Writing::Own(_)));
        let overwritten = if overwrites {
            self.guess_overwritten()
        } else {
            Overwritten::Plain
        };

        let address = self.locals.temporary(ValType::I32);
        self.switch(object, &cases, |this, _, writing| match writing {
            Writing::Own(index) => {
                this.find_property(object, index, address);
                this.guard_overwritten(address, overwritten);
            }
            Writing::Added(shape, next, lookup) => {
                this.add_property(object, shape, next, lookup);
                this.find_property(object, shape.facts().count, address);
                this.code()
                    .local_get(address)
                    .i64_const(Boxed::UNDEFINED.0.cast_signed())
                    .i64_store(at(0));
            }
        });

        for (_, writing) in &cases {
            if let Writing::Added(shape, ..) = writing {
                self.forget_shapes(|other| other == *shape);
            }
        }
        if let [(_, Writing::Added(_, next, _))] = cases[..] {
            let facts = Facts {
                class: Some(class::OBJECT),
                shape: Some(next),
            };
            self.learn(object, facts);
        }

        self.store(address, overwritten, 1 - self.instruction.pushes);
        Some(())
    }

    fn find_property(&mut self, object: Value, index: u32, address: u32) {
        self.emit(object);
        let offset = (index * VALUE_BYTES).cast_signed();
        self.code()
            .i32_load(at(layout().properties))
            .i32_const(offset)
            .i32_add()
            .local_set(address);
    }

    /// The engine holds both shapes, so neither is freed here.
    fn add_property(&mut self, object: Value, shape: Shape, next: Shape, lookup: Option<Lookup>) {
        let mask = 0xffff_0000 | IS_PROTOTYPE | IS_EXTENSIBLE | IS_WATCHED;
        let plain = u32::from(class::OBJECT) << 16 | IS_EXTENSIBLE;

        self.emit(object);
        self.code()
            .i32_load(at(OBJECT_FLAGS))
            .i32_const(mask.cast_signed())
            .i32_and();
        self.code().i32_const(plain.cast_signed()).i32_ne();
        self.fail_if();
        if let Some(lookup) = lookup {
            self.look_up(lookup);
        }

        if next.facts().size != shape.facts().size {
            self.emit(object);
            self.code().i32_const(next.facts().size.cast_signed());
            self.call_helper(Helper::GrowObject);
            self.fail_unless();
        }

        self.emit_address(shape.address());
        self.add_to_count(-1);
        self.emit_address(next.address());
        self.add_to_count(1);

        self.emit(object);
        self.emit_address(next.address());
        self.code().i32_store(at(layout().shape));
    }

    /// How each kind of object that can come here is treated. Empty unless `treat` knows them all.
    fn cases<T>(&self, object: Value, treat: impl Fn(Receiver) -> Option<T>) -> Vec<(Receiver, T)> {
        let mut receivers = self.site.receivers();
        match object.facts() {
            Facts {
                shape: Some(shape),
                class: Some(class),
            } => receivers = vec![Receiver::Shaped(shape, class)],
            Facts {
                shape: Some(known), ..
            } => {
                receivers.retain(
                    |receiver| matches!(receiver, Receiver::Shaped(shape, _) if *shape == known),
                );
            }
            _ => {}
        }

        let cases = receivers
            .into_iter()
            .map(|receiver| Some((receiver, treat(receiver)?)));
        cases.collect::<Option<_>>().unwrap_or_default()
    }

    /// Writes the code of each case behind the test for its receiver. Any other object fails.
    fn switch<T: Copy>(
        &mut self,
        object: Value,
        cases: &[(Receiver, T)],
        mut write: impl FnMut(&mut Self, Receiver, T),
    ) {
        if let [(receiver @ Receiver::Shaped(shape, _), case)] = *cases {
            self.guard_shape(object, shape);
            write(self, receiver, case);
            return;
        }

        // What one case learns does not hold in the others.
        let slots = self.state.slots.clone();
        self.open_block(None);
        for (number, (receiver, case)) in cases.iter().enumerate() {
            self.emit_is_receiver(object, *receiver);
            if number + 1 == cases.len() {
                self.fail_unless();
                write(self, *receiver, *case);
            } else {
                self.open_if();
                write(self, *receiver, *case);
                self.code().br(1);
                self.close();
            }
            self.state.slots.clone_from(&slots);
        }
        self.close();
    }

    fn emit_is_receiver(&mut self, object: Value, receiver: Receiver) {
        match receiver {
            Receiver::Shaped(shape, _) => self.emit_has_shape(object, shape),
            Receiver::Unique(unique) => {
                self.emit(object);
                self.emit_address(unique.address());
                self.code().i32_eq();
            }
        }
    }

    /// A proxy can have the same shape as a plain object.
    fn guard_receiver_class(&mut self, object: Value, receiver: Receiver) {
        if let Receiver::Shaped(_, class) = receiver {
            let known = self.state.slots.iter().find(|slot| slot.is_same_as(object));
            self.guard_class(known.copied().unwrap_or(object), class);
        }
    }

    /// The length of an array, or of a typed array that still has the built-in getter.
    fn array_length(&mut self) -> Option<Value> {
        let layout = layout();
        if self.site.class() == Some(class::ARRAY) {
            let array = self.object(self.slot(0))?;
            self.guard_class(array, class::ARRAY);
            return Some(self.length_of(array));
        }

        let object = self.object(self.slot(0))?;
        let cases = self.cases(object, |receiver| {
            let Receiver::Shaped(shape, class) = receiver else {
                return None;
            };
            let inherits =
                class::TYPED_ARRAYS.contains(&class) && shape.find(layout.length_atom).is_none();
            if !inherits {
                return None;
            }

            let lookup = Lookup::new(shape.facts().prototype, layout.length_atom, Access::Getter)?;
            let getter = Object::held(lookup.value())?;
            let (name, _) = getter.built_in()?;
            (name == b"length").then_some((lookup, getter))
        });
        if cases.is_empty() {
            return None;
        }

        self.switch(object, &cases, |this, receiver, (lookup, getter)| {
            this.guard_receiver_class(object, receiver);
            this.guard_lookup(lookup, Access::Getter, getter);
        });

        self.emit(object);
        self.code().i64_load32_u(at(layout.element_count));
        Some(self.keep_plain(Type::Int(Range::LENGTH)))
    }

    /// An array has its length as its first property.
    pub(super) fn length_of(&mut self, array: Value) -> Value {
        self.emit(array);
        self.code()
            .i32_load(at(layout().properties))
            .i64_load(at(0));
        let length = self.keep_plain(Type::Boxed);

        self.emit_has_tag(length, tag::INT, tag::INT);
        self.fail_unless();
        Value {
            ty: Type::Int(Range::LENGTH),
            ..length
        }
    }
}

fn reading(receiver: Receiver, atom: Atom) -> Option<Reading> {
    let start = match receiver {
        Receiver::Unique(object) => Some(object),
        Receiver::Shaped(shape, class) => match shape.find(atom) {
            Some((index, flags)) => {
                return (flags & property::TYPE == 0).then_some(Reading::Own(index));
            }
            None if engine::is_plain_name(class, atom) => shape.facts().prototype,
            None => return None,
        },
    };
    Lookup::new(start, atom, Access::Read).map(Reading::Found)
}

/// A definition, as in an object literal, pays no attention to the prototypes.
fn writing(receiver: Receiver, atom: Atom, is_defined: bool) -> Option<Writing> {
    let Receiver::Shaped(shape, class) = receiver else {
        return None;
    };
    if let Some((index, flags)) = shape.find(atom) {
        let is_writable = flags & (property::TYPE | property::ARRAY_LENGTH | property::WRITABLE)
            == property::WRITABLE;
        let fits = if is_defined {
            flags == property::ORDINARY && class == class::OBJECT
        } else {
            is_writable
        };
        return fits.then_some(Writing::Own(index));
    }

    if class != class::OBJECT {
        return None;
    }

    let lookup = if is_defined {
        None
    } else {
        Some(Lookup::new(shape.facts().prototype, atom, Access::Add)?)
    };
    Some(Writing::Added(shape, shape.with(atom), lookup))
}
