//! File access layer that becomes part of the program: it handles names that begin with `./`, the
//! directory itself, and renumbered descriptors (GUEST.md section 3, item 7). Because it is in the
//! program, volunteers of every release answer alike. In jobs with files the host does all of this
//! itself, and turns the layer off.

use super::injected::mutable;
use crate::wasi::{Errno, WasiFunction};
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, Function, FunctionSection, GlobalSection, InstructionSink,
    MemArg, MemArgTarget, TypeSection, ValType,
};

const SLOTS: i32 = 16;
/// Slot value of a closed descriptor.
const CLOSED: i32 = 15;
/// Slot value of the directory "/" when it was opened by name.
const DIRECTORY: i32 = 14;
/// From [`SLOTS`] on, the program's numbers are higher than the host's by this.
const SHIFT: i32 = SLOTS - DIRECTORY;
/// The host's descriptor of the directory "/".
const ROOT: i32 = 3;
/// Descriptors 0 to 3 stand for the host's, all others are closed.
const AT_START: u64 = 0xffff_ffff_ffff_3210;
/// Lowest bit of each slot.
const LOW_BITS: u64 = 0x1111_1111_1111_1111;
/// Longest name that is examined, bytes. The limit is needed because no fuel is charged for it.
const MAX_NAME: i32 = 4096;
const DOT: i32 = 0x2e;
/// `./` as a little-endian number.
const DOT_SLASH: i32 = 0x2f2e;
/// Size of a `dirent` without its name, bytes.
const DIRENT: i32 = 24;
/// Name of the common file, the only one in the directory.
const COMMON: &[u8; 6] = b"common";
const FILETYPE_DIRECTORY: i32 = 3;
const FILETYPE_REGULAR_FILE: i32 = 4;

/// Programs that import one of these get the layer.
const ABOUT_FILES: [WasiFunction; 4] = [
    WasiFunction::FdReaddir,
    WasiFunction::FdRenumber,
    WasiFunction::PathFilestatGet,
    WasiFunction::PathOpen,
];

/// Indices of the added functions.
///
/// One global has a slot of four bits for each of the program's first [`SLOTS`] descriptors. A slot
/// holds a descriptor of the host, [`DIRECTORY`] or [`CLOSED`].
#[derive(Debug, Clone, Copy)]
pub(super) struct Files {
    /// `(descriptor: i32) -> (value of its slot, or the descriptor itself from SLOTS on: i32)`
    slot: u32,
    /// `(descriptor: i32) -> (the host's descriptor, or -1 if it is closed: i32)`
    host: u32,
    /// `(slot value: i32) -> (the lowest closed descriptor, which is now open, or SLOTS: i32)`
    open: u32,
    /// `(descriptor: i32, slot value: i32) -> ()`
    put: u32,
    put_type: u32,
    /// The host's `fd_close`, if the program imports it.
    close: Option<u32>,
}

/// Locals of a wrapper, after its parameters.
#[derive(Debug, Clone, Copy)]
struct Temps {
    one: u32,
    other: u32,
}

/// Positions of the name and its length among the parameters of `path_open` and
/// `path_filestat_get`.
const NAME: u32 = 2;
const LENGTH: u32 = 3;

impl Files {
    /// The layer with functions from index `first` on. `None` for a program that cannot open or
    /// examine files.
    pub(super) fn of(imports: &[WasiFunction], first: u32) -> Option<Self> {
        if !imports.iter().any(|import| ABOUT_FILES.contains(import)) {
            return None;
        }
        let close = imports
            .iter()
            .zip(0..)
            .find(|(import, _)| **import == WasiFunction::FdClose);
        Some(Self {
            slot: first,
            host: first.saturating_add(1),
            open: first.saturating_add(2),
            put: first.saturating_add(3),
            put_type: 0,
            close: close.map(|(_, index)| index),
        })
    }

    pub(super) fn add_types(&mut self, types: &mut TypeSection) {
        self.put_type = types.len();
        types.ty().function([ValType::I32, ValType::I32], []);
    }

    /// `one_to_one` is the index of the type `(i32) -> (i32)`.
    pub(super) fn add_functions(&self, functions: &mut FunctionSection, one_to_one: u32) {
        for ty in [one_to_one, one_to_one, one_to_one, self.put_type] {
            functions.function(ty);
        }
    }

    pub(super) fn add_global(globals: &mut GlobalSection) {
        let ty = mutable(ValType::I64);
        globals.global(ty, &ConstExpr::i64_const(AT_START.cast_signed()));
    }

    /// `slots` is the index of the global.
    pub(super) fn add_code(&self, code: &mut CodeSection, slots: u32) {
        let mut add = |locals: &[(u32, ValType)], write: &dyn Fn(&mut InstructionSink<'_>)| {
            let mut function = Function::new(locals.iter().copied());
            write(&mut function.instructions());
            function.instructions().end();
            code.function(&function);
        };
        add(&[], &|to| slot_code(to, slots));
        add(&[], &|to| self.host_code(to));
        let found = [(1, ValType::I64), (1, ValType::I32)];
        add(&found, &|to| self.open_code(to, slots));
        add(&[(1, ValType::I64)], &|to| put_code(to, slots));
    }

    fn host_code(&self, to: &mut InstructionSink<'_>) {
        to.local_get(0).call(self.slot).local_set(0);
        for (slot, descriptor) in [(CLOSED, -1), (DIRECTORY, ROOT)] {
            to.local_get(0).i32_const(slot).i32_eq();
            to.if_(BlockType::Empty)
                .i32_const(descriptor)
                .return_()
                .end();
        }
        to.local_get(0).i32_const(SLOTS).i32_ge_u();
        to.if_(BlockType::Empty)
            .local_get(0)
            .i32_const(SHIFT)
            .i32_sub()
            .return_()
            .end();
        to.local_get(0);
    }

    /// A closed slot has all bits set, so it is 0 in the complement. Subtracting 1 from every slot
    /// of the complement borrows first at the lowest closed slot.
    fn open_code(&self, to: &mut InstructionSink<'_>, slots: u32) {
        let [wanted, clear, found] = [0, 1, 2];
        let (low, high) = (LOW_BITS.cast_signed(), (LOW_BITS << 3).cast_signed());
        to.global_get(slots).i64_const(-1).i64_xor();
        to.local_tee(clear).i64_const(low).i64_sub();
        to.local_get(clear).i64_const(-1).i64_xor().i64_and();
        to.i64_const(high).i64_and().i64_ctz();
        to.i64_const(2).i64_shr_u().i32_wrap_i64();
        to.local_tee(found).i32_const(SLOTS).i32_lt_u();
        to.if_(BlockType::Empty)
            .local_get(found)
            .local_get(wanted)
            .call(self.put)
            .end();
        to.local_get(found);
    }

    /// Locals that [`Files::call`] needs after the `i64` that every wrapper has.
    pub(super) const LOCALS: (u32, ValType) = (2, ValType::I32);

    /// Writes what a wrapper does after charging fuel. `temp` is the first of the wrapper's own
    /// locals.
    pub(super) fn call(
        &self,
        to: &mut InstructionSink<'_>,
        function: WasiFunction,
        import: u32,
        temp: u32,
    ) {
        let temps = Temps {
            one: temp.saturating_add(1),
            other: temp.saturating_add(2),
        };
        let host = |to: &mut InstructionSink<'_>| {
            for param in 0..temp {
                to.local_get(param);
            }
            to.call(import);
        };
        match function {
            WasiFunction::PathOpen => {
                self.call_with_short_name(to, host, temps.one);
                self.assign_descriptor(to, temps);
            }
            WasiFunction::PathFilestatGet => {
                self.call_with_short_name(to, host, temps.one);
                Self::describe_directory(to, temps.one);
            }
            WasiFunction::FdReaddir => {
                to.local_get(0).call(self.slot);
                to.i32_const(DIRECTORY).i32_eq();
                to.if_(BlockType::Empty);
                Self::list_directory(to, temps.one);
                to.end();
                self.use_host_descriptor(to);
                host(to);
            }
            WasiFunction::FdRenumber => self.renumber(to, temps),
            WasiFunction::FdClose => self.close(to, import, temps),
            // Only the directory that is open from the start has a prestat, not one opened by name.
            WasiFunction::FdPrestatGet | WasiFunction::FdPrestatDirName => {
                to.local_get(0).call(self.slot);
                to.i32_const(DIRECTORY).i32_eq();
                refuse(to, Errno::Badf);
                self.use_host_descriptor(to);
                host(to);
            }
            other => {
                if other.name().starts_with("fd_") {
                    self.use_host_descriptor(to);
                }
                host(to);
            }
        }
    }

    fn use_host_descriptor(&self, to: &mut InstructionSink<'_>) {
        to.local_get(0).call(self.host).local_set(0);
    }

    /// Calls the host with the name without leading `./` and puts the answer into the local
    /// `errno`.
    fn call_with_short_name(
        &self,
        to: &mut InstructionSink<'_>,
        host: impl Fn(&mut InstructionSink<'_>),
        errno: u32,
    ) {
        self.use_host_descriptor(to);
        to.block(BlockType::Empty);
        to.local_get(LENGTH).i32_const(MAX_NAME).i32_gt_u().br_if(0);
        // The host reports bad pointers.
        is_outside(to, NAME, |to| {
            to.local_get(LENGTH).i64_extend_i32_u();
        });
        to.br_if(0);
        to.loop_(BlockType::Empty);
        to.local_get(LENGTH).i32_const(2).i32_le_u().br_if(1);
        to.local_get(NAME).i32_load16_u(at(0));
        to.i32_const(DOT_SLASH).i32_ne().br_if(1);
        drop_first_character(to);
        // Skips any number of slashes, but leaves at least one character.
        to.loop_(BlockType::Empty);
        drop_first_character(to);
        to.local_get(LENGTH).i32_const(1).i32_gt_u();
        to.local_get(NAME).i32_load8_u(at(0));
        to.i32_const(DOT_SLASH >> 8).i32_eq().i32_and().br_if(0);
        to.end();
        to.br(0).end().end();
        host(to);
        to.local_set(errno);
    }

    /// Pushes whether the host did not find the name and the name means the directory itself.
    fn is_directory(to: &mut InstructionSink<'_>, errno: u32) {
        let result = BlockType::Result(ValType::I32);
        to.local_get(errno);
        to.i32_const(Errno::Noent.number().into()).i32_eq();
        to.if_(result);
        to.local_get(LENGTH).i32_const(1).i32_eq().if_(result);
        to.local_get(NAME)
            .i32_load8_u(at(0))
            .i32_const(DOT)
            .i32_eq();
        to.else_();
        to.local_get(LENGTH).i32_const(2).i32_eq().if_(result);
        to.local_get(NAME).i32_load16_u(at(0));
        to.i32_const(DOT_SLASH).i32_eq();
        to.else_().i32_const(0).end().end();
        to.else_().i32_const(0).end();
    }

    /// Gives the program a descriptor for what `path_open` opened.
    fn assign_descriptor(&self, to: &mut InstructionSink<'_>, Temps { one, other }: Temps) {
        const OPENED: u32 = 8;
        Self::is_directory(to, one);
        to.if_(BlockType::Empty);
        to.i32_const(DIRECTORY).local_set(other);
        to.else_();
        to.local_get(one).if_(BlockType::Empty);
        to.local_get(one).return_().end();
        to.local_get(OPENED).i32_load(at(0)).local_tee(other);
        to.i32_const(DIRECTORY).i32_ge_u().if_(BlockType::Empty);
        to.local_get(OPENED).local_get(other);
        to.i32_const(SHIFT).i32_add().i32_store(at(0));
        return_success(to);
        to.end().end();
        to.local_get(other).call(self.open).local_tee(other);
        to.i32_const(SLOTS).i32_eq();
        refuse(to, Errno::Mfile);
        to.local_get(OPENED).local_get(other).i32_store(at(0));
        to.i32_const(Errno::Success.number().into());
    }

    /// Describes the directory if the name means it, otherwise returns the host's answer.
    fn describe_directory(to: &mut InstructionSink<'_>, errno: u32) {
        const FILESTAT: u32 = 4;
        Self::is_directory(to, errno);
        to.if_(BlockType::Empty);
        to.local_get(FILESTAT).i32_const(0).i32_const(64);
        to.memory_fill(0);
        to.local_get(FILESTAT).i32_const(FILETYPE_DIRECTORY);
        to.i32_store8(at(16));
        return_success(to);
        to.end().local_get(errno);
    }

    /// Writes the directory's only entry, as much of it as fits, and returns.
    fn list_directory(to: &mut InstructionSink<'_>, written: u32) {
        let [entries, room, cookie, length_at] = [1, 2, 3, 4];
        let [c0, c1, c2, c3, c4, c5] = COMMON.map(i32::from);
        let entry = DIRENT + 6;
        is_outside(to, entries, |to| {
            to.local_get(room).i64_extend_i32_u();
        });
        is_outside(to, length_at, |to| {
            to.i64_const(4);
        });
        to.i32_or();
        refuse(to, Errno::Fault);
        to.local_get(cookie).i64_eqz().if_(BlockType::Empty);
        to.local_get(room).i32_const(entry);
        to.local_get(room).i32_const(entry).i32_lt_u().select();
        to.local_set(written);
        to.local_get(entries).i32_const(0).local_get(written);
        to.memory_fill(0);
        to.local_get(written).i32_const(DIRENT).i32_ge_u();
        to.if_(BlockType::Empty);
        // Cookie of the next entry, length of the name, file type.
        to.local_get(entries).i64_const(1).i64_store(at(0));
        to.local_get(entries).i32_const(6).i32_store(at(16));
        to.local_get(entries).i32_const(FILETYPE_REGULAR_FILE);
        to.i32_store8(at(20)).end();
        to.local_get(written).i32_const(entry).i32_eq();
        to.if_(BlockType::Empty);
        to.local_get(entries);
        to.i32_const(c0 | c1 << 8 | c2 << 16 | c3 << 24);
        to.i32_store(at(24));
        to.local_get(entries).i32_const(c4 | c5 << 8);
        to.i32_store16(at(28)).end();
        to.else_().i32_const(0).local_set(written).end();
        to.local_get(length_at).local_get(written).i32_store(at(0));
        return_success(to);
    }

    /// Moves an open descriptor to another number and closes what had that number.
    fn renumber(&self, to: &mut InstructionSink<'_>, Temps { one, other }: Temps) {
        let [old, new] = [0, 1];
        to.local_get(old).call(self.slot).local_tee(one);
        to.i32_const(CLOSED).i32_eq();
        refuse(to, Errno::Badf);
        to.local_get(old).i32_const(SLOTS).i32_ge_u();
        to.local_get(new).i32_const(SLOTS).i32_ge_u().i32_or();
        refuse(to, Errno::Nosys);
        to.local_get(old).local_get(new).i32_ne();
        to.if_(BlockType::Empty);
        to.local_get(new).call(self.slot).local_set(other);
        to.local_get(new).local_get(one).call(self.put);
        to.local_get(old).i32_const(CLOSED).call(self.put);
        if let Some(close) = self.close {
            to.local_get(other).i32_const(DIRECTORY).i32_lt_u();
            to.if_(BlockType::Empty);
            to.local_get(other).call(close).drop().end();
        }
        to.end().i32_const(Errno::Success.number().into());
    }

    fn close(&self, to: &mut InstructionSink<'_>, import: u32, Temps { one, other }: Temps) {
        to.local_get(0).call(self.slot).local_tee(one);
        to.i32_const(CLOSED).i32_eq();
        refuse(to, Errno::Badf);
        to.local_get(0).call(self.host).local_set(other);
        to.local_get(0).i32_const(SLOTS).i32_lt_u();
        to.if_(BlockType::Empty);
        to.local_get(0).i32_const(CLOSED).call(self.put).end();
        to.local_get(one).i32_const(DIRECTORY).i32_eq();
        to.if_(BlockType::Empty);
        return_success(to);
        to.end().local_get(other).call(import);
    }
}

fn slot_code(to: &mut InstructionSink<'_>, slots: u32) {
    to.local_get(0).i32_const(SLOTS).i32_ge_u();
    to.if_(BlockType::Empty).local_get(0).return_().end();
    to.global_get(slots);
    shift_of(to, 0).i64_shr_u().i32_wrap_i64();
    to.i32_const(CLOSED).i32_and();
}

fn put_code(to: &mut InstructionSink<'_>, slots: u32) {
    let [slot, wanted, shift] = [0, 1, 2];
    shift_of(to, slot).local_set(shift);
    to.global_get(slots).i64_const(CLOSED.into());
    to.local_get(shift).i64_shl().i64_const(-1).i64_xor();
    to.i64_and().local_get(wanted).i64_extend_i32_u();
    to.local_get(shift).i64_shl().i64_or().global_set(slots);
}

/// Pushes the position of a slot's lowest bit.
fn shift_of<'a, 'b>(to: &'a mut InstructionSink<'b>, slot: u32) -> &'a mut InstructionSink<'b> {
    to.local_get(slot).i32_const(2).i32_shl().i64_extend_i32_u()
}

/// Pushes whether any of `length` bytes from `pointer` on are outside the memory.
fn is_outside(
    to: &mut InstructionSink<'_>,
    pointer: u32,
    length: impl Fn(&mut InstructionSink<'_>),
) {
    to.local_get(pointer).i64_extend_i32_u();
    length(to);
    to.i64_add().memory_size(0).i64_extend_i32_u();
    to.i64_const(16).i64_shl().i64_gt_u();
}

/// Removes the first character of the name.
fn drop_first_character(to: &mut InstructionSink<'_>) {
    to.local_get(NAME).i32_const(1).i32_add().local_set(NAME);
    to.local_get(LENGTH).i32_const(1).i32_sub();
    to.local_set(LENGTH);
}

/// Returns `errno` if the condition on the stack holds.
fn refuse(to: &mut InstructionSink<'_>, errno: Errno) {
    to.if_(BlockType::Empty);
    to.i32_const(errno.number().into()).return_().end();
}

fn return_success(to: &mut InstructionSink<'_>) {
    to.i32_const(Errno::Success.number().into()).return_();
}

/// Where an instruction reads or writes: at this offset from the address on the stack.
pub(super) const fn at(offset: u64) -> MemArg {
    MemArg {
        offset,
        align: 0,
        target: MemArgTarget::Memory(0),
        ordering: None,
    }
}
