//! What every program gets: counters, functions that end a run, and the fuel costs of instructions.

use super::files::Files;
use crate::module_check::ModuleFacts;
use crate::wasi::{Errno, WasiFunction};
use std::collections::BTreeSet;
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, ExportKind, ExportSection, Function, FunctionSection,
    GlobalSection, GlobalType, Instruction, InstructionSink, TypeSection, ValType,
};
use wasmparser::Operator;

/// Value of the flag at the start.
pub const FLAG_NOTHING: i32 = 0;
/// The guest asked for more memory than its cap, and the request was refused.
pub const FLAG_GROW_REFUSED: i32 = 1;
/// The host could not provide memory that the guest may have, or cannot load side modules. The guest
/// was trapped, so that its answer does not depend on the host.
pub const FLAG_HOST_REFUSED: i32 = 2;
/// The fuel was used up; the guest was trapped. A fuel counter below zero means the same, whatever
/// the flag says.
pub const FLAG_OUT_OF_FUEL: i32 = 3;

/// Beginnings of the exported globals' names.
const FUEL: &str = "manyhands_fuel";
const CAP: &str = "manyhands_cap";
const FLAG: &str = "manyhands_flag";
const FILES: &str = "manyhands_files";
const TABLE: &str = "manyhands_table";
const STACK: &str = "manyhands_stack";
/// Stack budget of a run, words. It allows at most 4,096 frames, and a few small ones that do not
/// count.
const STACK_WORDS: i64 = 32_768;
/// Fuel for calling the host, charged before the call.
const HOST_CALL_COST: i64 = 100;
/// log2 of the fuel for growing the memory by one page.
const GROW_SHIFT: i64 = 10;
/// log2 of the bytes that a bulk operator moves for one unit of fuel.
const BULK_SHIFT: i64 = 4;

/// Fuel for an instruction, apart from what depends on its operands.
pub(super) const fn cost(operator: &Operator<'_>) -> u64 {
    match operator {
        Operator::Block { .. }
        | Operator::Loop { .. }
        | Operator::Else
        | Operator::End
        | Operator::Nop => 0,
        _ => 1,
    }
}

/// For operators that are charged by size: log2 of the size that costs one unit of fuel. The size
/// is on top of the stack.
pub(super) const fn unit_of(operator: &Operator<'_>) -> Option<i64> {
    match operator {
        Operator::MemoryCopy { .. } | Operator::MemoryFill { .. } | Operator::MemoryInit { .. } => {
            Some(BULK_SHIFT)
        }
        Operator::TableCopy { .. } | Operator::TableFill { .. } | Operator::TableInit { .. } => {
            Some(0)
        }
        _ => None,
    }
}

/// Type of a global that the program can set.
pub(super) const fn mutable(val_type: ValType) -> GlobalType {
    GlobalType {
        val_type,
        mutable: true,
        shared: false,
    }
}

/// Names of the exported globals.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct InjectedNames {
    /// i64: remaining fuel, below zero if it is used up. Set it before the guest starts.
    pub fuel: String,
    /// i32: memory limit, pages. Set it before the guest starts.
    pub cap: String,
    /// i32: one of [`FLAG_NOTHING`], [`FLAG_GROW_REFUSED`], [`FLAG_HOST_REFUSED`],
    /// [`FLAG_OUT_OF_FUEL`].
    pub flag: String,
    /// See [`super::RunnableModule::files_switch`].
    pub(super) files_switch: Option<String>,
    /// Only in a program that can load side modules.
    pub(super) shared: Option<SharedNames>,
}

/// Names of the further exports that side modules import.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(super) struct SharedNames {
    /// The first table.
    pub(super) table: String,
    /// The stack budget.
    pub(super) stack: String,
}

impl InjectedNames {
    /// Chooses names that the program does not export.
    pub(super) fn unused(facts: &ModuleFacts, has_files_switch: bool) -> Self {
        let exports: BTreeSet<_> = facts.exports.iter().map(String::as_str).collect();
        let unused = |stem: &str| {
            let mut name = stem.to_owned();
            while exports.contains(name.as_str()) {
                name.push('_');
            }
            name
        };
        Self {
            fuel: unused(FUEL),
            cap: unused(CAP),
            flag: unused(FLAG),
            files_switch: has_files_switch.then(|| unused(FILES)),
            shared: facts.can_load_code.then(|| SharedNames {
                table: unused(TABLE),
                stack: unused(STACK),
            }),
        }
    }

    /// Finds the names at the end of a rewritten module's exports. `None` if they do not have the
    /// form that [`unused`](Self::unused) gives them.
    pub(super) fn find(facts: &ModuleFacts) -> Option<Self> {
        let mut last = facts.exports.iter().rev();
        let mut previous = |stem: &str| {
            let name = last.next()?;
            (name.trim_end_matches('_') == stem).then(|| name.clone())
        };
        let mut names = Self {
            flag: previous(FLAG)?,
            cap: previous(CAP)?,
            fuel: previous(FUEL)?,
            files_switch: previous(FILES),
            shared: None,
        };
        if facts.can_load_code {
            names.shared = Some(SharedNames {
                stack: previous(STACK)?,
                table: previous(TABLE)?,
            });
        }
        Some(names)
    }

    /// Exports the globals. `globals` is the number of the program's own ones. Volunteers of every
    /// release take the last three exports for the counters.
    pub(super) fn add_exports(&self, exports: &mut ExportSection, globals: u32) {
        let at = Globals::after(globals);
        if let Some(shared) = &self.shared {
            exports.export(&shared.table, ExportKind::Table, 0);
            exports.export(&shared.stack, ExportKind::Global, at.stack);
        }
        if let Some(name) = &self.files_switch {
            exports.export(name, ExportKind::Global, at.files_switch);
        }
        exports.export(&self.fuel, ExportKind::Global, at.fuel);
        exports.export(&self.cap, ExportKind::Global, at.cap);
        exports.export(&self.flag, ExportKind::Global, at.flag);
    }
}

/// Indices of the added globals.
#[derive(Debug, Clone, Copy)]
pub(super) struct Globals {
    pub(super) fuel: u32,
    pub(super) stack: u32,
    cap: u32,
    flag: u32,
    /// For [`Files`], if the program has them.
    pub(super) slots: u32,
    /// Since version 3, where every program has `slots` too.
    files_switch: u32,
}

impl Globals {
    /// The indices after `own` globals of the program.
    pub(super) const fn after(own: u32) -> Self {
        Self {
            fuel: own,
            stack: own + 1,
            cap: own + 2,
            flag: own + 3,
            slots: own + 4,
            files_switch: own + 5,
        }
    }
}

/// Indices of the added functions, which follow the program's own.
#[derive(Debug, Clone, Copy)]
pub(super) struct Injected {
    /// `() -> ()`: ends the run because fuel or stack is used up.
    pub(super) used_up: u32,
    /// `(pages: i32) -> (pages before, or -1: i32)`
    pub(super) grow: u32,
    end_type: u32,
    /// `(i32) -> (i32)`
    pub(super) grow_type: u32,
}

impl Injected {
    /// Number of added functions, without the wrappers of imports.
    pub(super) const FUNCTIONS: u32 = 2;

    pub(super) const fn at(first: u32) -> Self {
        Self {
            used_up: first,
            grow: first.saturating_add(1),
            end_type: 0,
            grow_type: 0,
        }
    }

    pub(super) fn add_types(&mut self, types: &mut TypeSection) {
        self.end_type = types.len();
        types.ty().function([], []);
        self.grow_type = types.len();
        types.ty().function([ValType::I32], [ValType::I32]);
    }

    pub(super) fn add_functions(&self, functions: &mut FunctionSection) {
        functions.function(self.end_type);
        functions.function(self.grow_type);
    }

    pub(super) fn add_globals(globals: &mut GlobalSection) {
        globals.global(mutable(ValType::I64), &ConstExpr::i64_const(0));
        globals.global(mutable(ValType::I64), &ConstExpr::i64_const(STACK_WORDS));
        globals.global(mutable(ValType::I32), &ConstExpr::i32_const(0));
        globals.global(mutable(ValType::I32), &ConstExpr::i32_const(FLAG_NOTHING));
    }

    pub(super) fn add_code(&self, code: &mut CodeSection, globals: u32, max_pages: u64) {
        let at = Globals::after(globals);
        // The flag tells used-up fuel from a used-up stack. If both are used up, fuel counts.
        let mut used_up = Function::new([]);
        used_up
            .instruction(&Instruction::GlobalGet(at.fuel))
            .instruction(&Instruction::I64Const(0))
            .instruction(&Instruction::I64LtS)
            .instruction(&Instruction::If(BlockType::Empty))
            .instruction(&Instruction::I32Const(FLAG_OUT_OF_FUEL))
            .instruction(&Instruction::GlobalSet(at.flag))
            .instruction(&Instruction::End)
            .instruction(&Instruction::Unreachable)
            .instruction(&Instruction::End);
        code.function(&used_up);
        code.function(&self.grow(at, max_pages));
    }

    /// Subtracts the amount on the stack from the fuel below it, stores the rest in the global and
    /// ends the run if it is negative. `temp` is a local of type i64.
    fn charge(&self, function: &mut Function, at: Globals, temp: u32) {
        function
            .instruction(&Instruction::I64Sub)
            .instruction(&Instruction::LocalTee(temp))
            .instruction(&Instruction::GlobalSet(at.fuel))
            .instruction(&Instruction::LocalGet(temp))
            .instruction(&Instruction::I64Const(0))
            .instruction(&Instruction::I64LtS)
            .instruction(&Instruction::If(BlockType::Empty))
            .instruction(&Instruction::Call(self.used_up))
            .instruction(&Instruction::End);
    }

    /// Replaces `memory.grow`: charges fuel and applies the memory limit in the same way in every
    /// engine.
    fn grow(&self, at: Globals, max_pages: u64) -> Function {
        use Instruction as I;
        const MORE: u32 = 0;
        const WANTED: u32 = 1;
        let max_pages = i64::try_from(max_pages).unwrap_or(i64::MAX);
        let mut function = Function::new([(1, ValType::I64)]);
        function
            .instruction(&I::GlobalGet(at.fuel))
            .instruction(&I::LocalGet(MORE))
            .instruction(&I::I64ExtendI32U)
            .instruction(&I::I64Const(GROW_SHIFT))
            .instruction(&I::I64Shl);
        self.charge(&mut function, at, WANTED);
        for instruction in [
            // Growing by 0 pages only asks for the size.
            I::LocalGet(MORE),
            I::I32Eqz,
            I::If(BlockType::Empty),
            I::MemorySize(0),
            I::Return,
            I::End,
            I::LocalGet(MORE),
            I::I64ExtendI32U,
            I::MemorySize(0),
            I::I64ExtendI32U,
            I::I64Add,
            I::LocalTee(WANTED),
            I::GlobalGet(at.cap),
            I::I64ExtendI32U,
            I::I64GtU,
            I::If(BlockType::Empty),
            I::I32Const(FLAG_GROW_REFUSED),
            I::GlobalSet(at.flag),
            I::I32Const(-1),
            I::Return,
            I::End,
            // The module's own maximum. Every engine refuses to pass it, so the flag is not set.
            I::LocalGet(WANTED),
            I::I64Const(max_pages),
            I::I64GtU,
            I::If(BlockType::Empty),
            I::I32Const(-1),
            I::Return,
            I::End,
            I::LocalGet(MORE),
            I::MemoryGrow(0),
            I::LocalTee(MORE),
            I::I32Const(-1),
            I::I32Eq,
            I::If(BlockType::Empty),
            I::I32Const(FLAG_HOST_REFUSED),
            I::GlobalSet(at.flag),
            I::Unreachable,
            I::End,
            I::LocalGet(MORE),
            I::End,
        ] {
            function.instruction(&instruction);
        }
        function
    }

    /// Replaces `manyhands.load`, and calls the imported `sock_send` with its two parameters.
    ///
    /// Released hosts answer that with `Nosys`, which no host that can load code does. The run then
    /// has no outcome, so a released volunteer or client never contradicts the others.
    pub(super) fn load_wrapper(&self, import: u32, globals: u32) -> Function {
        const ADDRESS: u32 = 0;
        const LENGTH: u32 = 1;
        const FUEL_LEFT: u32 = 2;
        const ANSWER: u32 = 3;
        let at = Globals::after(globals);
        let mut function = Function::new([(1, ValType::I64), (1, ValType::I32)]);
        function
            .instructions()
            .global_get(at.fuel)
            .i64_const(HOST_CALL_COST);
        self.charge(&mut function, at, FUEL_LEFT);

        let to = &mut function.instructions();
        to.local_get(ADDRESS).local_get(LENGTH);
        to.i32_const(0).i32_const(0).i32_const(0);
        to.call(import).local_tee(ANSWER);

        to.i32_const(Errno::Nosys.number().into()).i32_eq();
        to.if_(BlockType::Empty);
        to.i32_const(FLAG_HOST_REFUSED).global_set(at.flag);
        to.unreachable().end();
        to.local_get(ANSWER).end();
        function
    }

    /// Replaces an imported function wherever the program names it. It charges fuel and then calls
    /// the import, through [`Files`] if the program has them and no switch turns them off.
    pub(super) fn wrapper(
        &self,
        import: u32,
        params: usize,
        globals: u32,
        files: Option<(&Files, WasiFunction)>,
        has_files_switch: bool,
    ) -> Function {
        let at = Globals::after(globals);
        let params = u32::try_from(params).unwrap_or(u32::MAX);
        let mut locals = vec![(1, ValType::I64)];
        locals.extend(files.map(|_| Files::LOCALS));
        let mut function = Function::new(locals);
        function
            .instruction(&Instruction::GlobalGet(at.fuel))
            .instruction(&Instruction::I64Const(HOST_CALL_COST));
        self.charge(&mut function, at, params);
        let call_host = |to: &mut InstructionSink<'_>| {
            for param in 0..params {
                to.local_get(param);
            }
            to.call(import);
        };
        let to = &mut function.instructions();
        if let Some((files, wasi)) = files {
            if has_files_switch {
                to.global_get(at.files_switch).if_(BlockType::Empty);
                call_host(to);
                to.return_().end();
            }
            files.call(to, wasi, import, params);
        } else {
            call_host(to);
        }
        function.instruction(&Instruction::End);
        function
    }
}
