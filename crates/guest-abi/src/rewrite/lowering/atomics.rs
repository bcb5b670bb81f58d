//! Lowers atomic instructions to plain loads and stores. A program has one thread, but C++ libraries
//! count references with them all the same.

use super::super::RewriteError;
use super::super::files::at;
use super::super::injected::mutable;
use wasm_encoder::{BlockType, ConstExpr, GlobalSection, InstructionSink, ValType};
use wasmparser::BinaryReader;

/// First byte of every atomic instruction. Its number follows (`visit_0xfe_operator` of wasmparser).
pub(super) const PREFIX: u8 = 0xfe;
const NOTIFY: usize = 0;
const FENCE: usize = 3;
/// From this number on there is each of [`ACTIONS`] in each of [`FORMS`].
const FIRST_ACCESS: usize = 0x10;
const ACTIONS: [Action; 9] = [
    Action::Load,
    Action::Store,
    Action::Add,
    Action::Sub,
    Action::And,
    Action::Or,
    Action::Xor,
    Action::Exchange,
    Action::CompareExchange,
];
/// Type of the operands, and bytes in the memory.
const FORMS: [(ValType, u8); 7] = [
    (ValType::I32, 4),
    (ValType::I64, 8),
    (ValType::I32, 1),
    (ValType::I32, 2),
    (ValType::I64, 1),
    (ValType::I64, 2),
    (ValType::I64, 4),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Action {
    Load,
    Store,
    Add,
    Sub,
    And,
    Or,
    Xor,
    Exchange,
    CompareExchange,
}

/// Indices of the globals that hold the operands. Locals would take words of the stack budget.
#[derive(Debug, Clone, Copy)]
pub(super) struct Operands {
    address: u32,
    value: u32,
    expected: u32,
}

/// One atomic instruction. All forms are computed as i64.
struct Access {
    operands: Operands,
    action: Action,
    ty: ValType,
    bytes: u8,
    offset: u32,
}

impl Operands {
    pub(super) const fn at(first: u32) -> Self {
        Self {
            address: first,
            value: first + 1,
            expected: first + 2,
        }
    }

    pub(super) fn add_globals(globals: &mut GlobalSection) {
        globals.global(mutable(ValType::I32), &ConstExpr::i32_const(0));
        globals.global(mutable(ValType::I64), &ConstExpr::i64_const(0));
        globals.global(mutable(ValType::I64), &ConstExpr::i64_const(0));
    }
}

/// `code` begins after the prefix of a valid atomic instruction.
pub(super) fn lower(
    to: &mut InstructionSink<'_>,
    operands: Operands,
    code: &[u8],
) -> Result<(), RewriteError> {
    let mut reader = BinaryReader::new(code, 0);
    let number = reader.read_var_u32()? as usize;
    if number == FENCE {
        return Ok(());
    }
    let (_alignment, offset) = (reader.read_var_u32()?, reader.read_var_u32()?);
    let access = |action, (ty, bytes)| Access {
        operands,
        action,
        ty,
        bytes,
        offset,
    };
    if let Some(index) = number.checked_sub(FIRST_ACCESS)
        && let Some(action) = ACTIONS.get(index / FORMS.len())
        && let Some(form) = FORMS.get(index % FORMS.len())
    {
        access(*action, *form).write(to);
    } else if number == NOTIFY {
        // It checks its address, and wakes nobody.
        access(Action::Load, (ValType::I32, 4)).write(to.drop());
        to.drop().i32_const(0);
    } else {
        // Waiting traps in a memory that is not shared.
        to.unreachable();
    }
    Ok(())
}

impl Access {
    fn write(&self, to: &mut InstructionSink<'_>) {
        self.take_operands(to);
        // An address that is not aligned traps.
        to.global_get(self.operands.address);
        to.i32_const(self.offset.cast_signed()).i32_add();
        to.i32_const((self.bytes - 1).into()).i32_and();
        to.if_(BlockType::Empty).unreachable().end();
        if self.action != Action::Store {
            self.load(to);
            if self.ty == ValType::I32 {
                to.i32_wrap_i64();
            }
        }
        if self.action != Action::Load {
            self.store_new_value(to);
        }
    }

    fn take_operands(&self, to: &mut InstructionSink<'_>) {
        let widen = |to: &mut InstructionSink<'_>| {
            if self.ty == ValType::I32 {
                to.i64_extend_i32_u();
            }
        };
        if self.action != Action::Load {
            widen(to);
            to.global_set(self.operands.value);
        }
        if self.action == Action::CompareExchange {
            widen(to);
            let mask = u64::MAX >> (64 - 8 * self.bytes);
            to.i64_const(mask.cast_signed()).i64_and();
            to.global_set(self.operands.expected);
        }
        to.global_set(self.operands.address);
    }

    fn load<'a, 'b>(&self, to: &'a mut InstructionSink<'b>) -> &'a mut InstructionSink<'b> {
        let place = at(self.offset.into());
        to.global_get(self.operands.address);
        match self.bytes {
            1 => to.i64_load8_u(place),
            2 => to.i64_load16_u(place),
            4 => to.i64_load32_u(place),
            _ => to.i64_load(place),
        }
    }

    fn store_new_value(&self, to: &mut InstructionSink<'_>) {
        let Operands {
            address,
            value,
            expected,
        } = self.operands;
        to.global_get(address);
        match self.action {
            Action::Load => self.load(to),
            Action::Store | Action::Exchange => to.global_get(value),
            Action::Add => self.load(to).global_get(value).i64_add(),
            Action::Sub => self.load(to).global_get(value).i64_sub(),
            Action::And => self.load(to).global_get(value).i64_and(),
            Action::Or => self.load(to).global_get(value).i64_or(),
            Action::Xor => self.load(to).global_get(value).i64_xor(),
            Action::CompareExchange => {
                self.load(to.global_get(value));
                self.load(to).global_get(expected).i64_eq().select()
            }
        };
        let place = at(self.offset.into());
        match self.bytes {
            1 => to.i64_store8(place),
            2 => to.i64_store16(place),
            4 => to.i64_store32(place),
            _ => to.i64_store(place),
        };
    }
}
