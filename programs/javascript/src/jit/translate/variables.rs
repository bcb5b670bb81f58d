//! Constants, variables and `this`. A variable that no closure can reach is only a slot, and
//! reading or writing it needs no code.

use super::{Setback, Translator};
use crate::jit::assembler::{ACTIVATION, Helper};
use crate::jit::bytecode::{Arithmetic, CallKind, Check, Op, Variable};
use crate::jit::engine::{self, Access, Atom, Lookup, Object, layout};
use crate::jit::feedback::{Flag, Kinds};
use crate::jit::layout::VALUE_BYTES;
use crate::jit::value::{Boxed, Facts, Hold, Place, Type, Value};
use crate::side_module::{at, narrow};
use wasm_encoder::ValType;

/// Where a variable is.
#[derive(Debug, Clone, Copy)]
enum Storage {
    Slot(usize),
    /// At the address in this local.
    Memory(u32),
}

impl Translator<'_> {
    /// The engine holds the constant.
    pub(super) fn push_constant(&mut self, constant: Boxed) {
        let value = if let Some(number) = constant.as_number() {
            Value::number(number)
        } else if !constant.is_counted() {
            Value::constant(Type::Boxed, constant.0)
        } else if let Some(code) = engine::letter_code(constant) {
            Value::constant(Type::Letter, code.into())
        } else if let Some(object) = Object::held(constant) {
            self.emit_address(object.address());
            let class = Some(object.class()).filter(|class| *class != 0);
            self.keep_plain(Type::Object(Facts { class, shape: None }))
        } else {
            let cell = self.cell(constant.0);
            self.code().i32_const(0).i64_load(at(cell));
            self.keep_plain(Type::Boxed)
        };
        self.push(value);
    }

    /// A function that is not strict gets an object in place of any other `this`.
    pub(super) fn push_this(&mut self) -> Option<()> {
        let is_object = self.results.are_only(Kinds::OBJECT);
        if !is_object && !self.profile().is_strict {
            return None;
        }

        let this = if self.scopes.len() == 1 {
            self.code()
                .local_get(ACTIVATION)
                .i64_load(at(layout().this));
            self.keep_plain(Type::Boxed)
        } else {
            self.state.slots[self.scope().frame.base - 1].copy()
        };
        self.push(this);

        if is_object && self.object(self.slot(0)).is_none() {
            self.code().i32_const(1);
            self.fail_if();
        }
        Some(())
    }

    pub(super) fn push_callee(&mut self) {
        let callee = self.callee();
        self.push(callee);
    }

    /// The closure that is running.
    fn callee(&mut self) -> Value {
        if let Some(slot) = self.scope().callee_slot() {
            return self.state.slots[slot].copy();
        }
        self.code()
            .local_get(ACTIVATION)
            .i32_load(at(layout().function));
        self.keep_plain(Type::ANY_OBJECT)
    }

    pub(super) fn push_new_target(&mut self) {
        let target = match self.scope().frame.call.map(|call| call.op) {
            Some(Op::Call(_, CallKind::Constructor)) => self.callee(),
            Some(_) => Value::UNDEFINED,
            None => {
                self.code()
                    .local_get(ACTIVATION)
                    .i64_load(at(layout().new_target));
                self.keep_plain(Type::Boxed)
            }
        };
        self.push(target);
    }

    pub(super) fn check_constructor(&mut self) {
        self.push_new_target();
        let target = self.operand(0);
        if target.ty.is_boxed() {
            self.emit_is(target, Boxed::UNDEFINED);
            self.exit_if();
        }
        self.pop(1);
    }

    pub(super) fn get_variable(&mut self, variable: Variable, check: Check) {
        let place = self.storage_of(variable);
        let value = self.read(place);
        self.push(value);
        self.check(value, check);

        // A borrowed variable that is never read again would still get a reference of its own.
        if let Variable::Own(variable) = variable
            && !self.is_live_afterwards(variable)
        {
            let slot = self.scope().frame.base + variable;
            if self.state.slots[slot].hold != Hold::Owned {
                self.state.slots[slot] = Value::UNDEFINED;
            }
        }
    }

    pub(super) fn get_two_variables(&mut self, first: usize) {
        self.get_variable(Variable::Own(first), Check::Nothing);
        self.get_variable(Variable::Own(first + 1), Check::Nothing);
    }

    fn is_live_afterwards(&self, variable: usize) -> bool {
        let function = self.function();
        let next = function
            .instructions
            .partition_point(|other| other.at < self.instruction.next);
        function.live[next].has(variable)
    }

    pub(super) fn put_variable(&mut self, variable: Variable, check: Check) {
        let place = self.storage_of(variable);
        if check != Check::Nothing {
            let old = self.read(place);
            self.check(old, check);
        }

        if matches!(place, Storage::Slot(_)) {
            self.narrowed(0);
        }
        if self.instruction.pushes == 1 {
            self.push(self.operand(0).copy());
        }
        self.write(place);
    }

    pub(super) fn uninitialize(&mut self, variable: usize) {
        let place = self.storage_of(Variable::Own(variable));
        self.push(Value::UNINITIALIZED);
        self.site.operands[0] = Kinds::ANY;
        self.write(place);
    }

    /// Pops the top value into a variable.
    fn write(&mut self, place: Storage) {
        match place {
            Storage::Slot(slot) => {
                let value = self.operand(0);
                self.state.slots.pop();
                self.assign(slot, value);
            }
            Storage::Memory(address) => {
                let overwritten = self.guess_overwritten();
                self.guard_overwritten(address, overwritten);
                self.store(address, overwritten, 0);
            }
        }
    }

    /// The feedback has the sum as its third operand.
    pub(super) fn update_variable(&mut self, variable: usize, addend: Option<i64>) {
        if self.profile().is_captured(variable) {
            self.step();
            return;
        }

        let slot = self.scope().frame.base + variable;
        let value = self.state.slots[slot].copy();
        match addend {
            Some(addend) => self.state.slots.extend([value, Value::int(addend)]),
            None => self.state.slots.insert(self.slot(0), value),
        }

        self.results = self.site.operands[2];
        if self.arithmetic(Arithmetic::Add).is_none() {
            let operands = if addend.is_some() { 1 } else { 2 };
            self.pop(2 - operands);
            self.run_in_engine(Helper::Operate, operands, 1);
        }
        self.write(Storage::Slot(slot));
    }

    fn storage_of(&mut self, variable: Variable) -> Storage {
        let layout = layout();
        match variable {
            Variable::Own(variable) if !self.profile().is_captured(variable) => {
                return Storage::Slot(self.scope().frame.base + variable);
            }
            Variable::Own(variable) => {
                let (buffer, index) = match variable.checked_sub(self.profile().arg_count) {
                    Some(index) => (layout.frame_variables, index),
                    None => (layout.frame_args, variable),
                };
                let offset = narrow(index) * VALUE_BYTES;
                self.code()
                    .local_get(ACTIVATION)
                    .i32_load(at(layout.frame))
                    .i32_load(at(buffer));
                self.code().i32_const(offset.cast_signed()).i32_add();
            }
            Variable::Outer(index) => {
                let callee = self.callee();
                if !matches!(callee.ty, Type::Object(_)) {
                    self.set_back(Setback::NeedsFrame);
                }
                self.emit(callee);
                self.code()
                    .i32_load(at(layout.closure))
                    .i32_load(at(index * 4))
                    .i32_load(at(layout.variable_value));
            }
        }
        Storage::Memory(self.keep_raw(ValType::I32))
    }

    fn read(&mut self, place: Storage) -> Value {
        match place {
            Storage::Slot(slot) => self.state.slots[slot].copy(),
            Storage::Memory(address) => {
                self.code().local_get(address).i64_load(at(0));
                self.keep(Type::Unchecked, Hold::Borrowed)
            }
        }
    }

    /// The interpreter throws the error.
    fn check(&mut self, value: Value, check: Check) {
        if check == Check::Uninitialized {
            self.emit_is(value, Boxed::MISS);
            self.code().i32_eqz();
            self.exit_if();
        } else if check == Check::Initialized && value.ty == Type::Unchecked {
            self.emit_is(value, Boxed::MISS);
            self.exit_if();

            if matches!(value.place, Place::Local(_)) {
                let initialized = Value {
                    ty: Type::Boxed,
                    ..value
                };
                self.refine(value, initialized);
            }
        }
    }

    pub(super) fn get_global(&mut self, atom: Atom) -> Option<()> {
        if let Some(constant) = engine::global_constant(atom) {
            self.push_constant(constant);
            return Some(());
        }

        let lookup = self.global(atom, Access::ReadGlobal)?;
        let value = self.look_up(lookup);
        self.push(value);
        Some(())
    }

    pub(super) fn put_global(&mut self, atom: Atom) -> Option<()> {
        let lookup = self.global(atom, Access::WriteGlobal)?;

        self.code().i32_const(0).i32_load(at(lookup.address()));
        let address = self.keep_raw(ValType::I32);
        self.code().local_get(address).i64_load(at(0));
        self.found();

        self.write(Storage::Memory(address));
        Some(())
    }

    fn global(&self, atom: Atom, access: Access) -> Option<Lookup> {
        if self.site.is(Flag::Distrusted) {
            None
        } else {
            Lookup::new(None, atom, access)
        }
    }

    /// Guards that a lookup still finds a value, and returns it.
    pub(super) fn look_up(&mut self, lookup: Lookup) -> Value {
        self.emit_lookup(lookup);
        self.found()
    }

    pub(super) fn emit_lookup(&mut self, lookup: Lookup) {
        self.code()
            .i32_const(0)
            .i32_load(at(lookup.address()))
            .i64_load(at(0));
    }

    /// Guards that what the code has just read is no [`Boxed::MISS`], and returns it.
    pub(super) fn found(&mut self) -> Value {
        let value = self.keep(Type::Boxed, Hold::Borrowed);
        self.emit_is(value, Boxed::MISS);
        self.fail_if();
        value
    }

    /// Guards that a lookup still finds this object, which is a value or a getter.
    pub(super) fn guard_lookup(&mut self, lookup: Lookup, access: Access, object: Object) {
        self.emit_lookup(lookup);
        if matches!(access, Access::Getter) {
            self.code().i32_wrap_i64();
            self.emit_address(object.address());
            self.code().i32_ne();
        } else {
            let cell = self.cell(Boxed::new(crate::jit::value::tag::OBJECT, object.address()).0);
            self.code().i32_const(0).i64_load(at(cell)).i64_ne();
        }
        self.fail_if();
    }
}
