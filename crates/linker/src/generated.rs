//! Functions that the linker writes itself, because C cannot express them.

use crate::program::{Function, Global, Program};
use crate::run_time_info::RunTimeInfo;
use crate::{MAIN, Problem, RUNTIME, Result, at, count};
use std::collections::BTreeSet;
use wasm_encoder::{BlockType, Catch, FuncType, InstructionSink, MemArg, MemArgTarget, ValType};

/// Emscripten's and WASI's `ENOSYS`.
const NOT_IMPLEMENTED: i32 = 52;
const RELOCATE: &str = "__wasm_apply_data_relocs";
pub(crate) const CONSTRUCT: &str = "__wasm_call_ctors";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Generated {
    /// `_start`.
    Start,
    /// Calls the runtime's `link_missing` with the name that has this number.
    Missing(u32),
    /// A system call that the runtime lacks.
    NotImplemented,
    /// `invoke_*`, with which Pyodide 0.27 catches C++ exceptions and `longjmp`.
    Invoke,
    /// These three are declared in `link.h`.
    Throw,
    Read,
    Call,
}

impl Generated {
    /// What takes the place of an import that no module defines. `number` is that of its name.
    pub(crate) fn for_import(name: &str, number: u32, ty: &FuncType) -> Self {
        use ValType::I32;
        match (name, ty.params(), ty.results()) {
            ("link_throw", [], []) => Self::Throw,
            ("link_read", [I32, I32, I32], []) => Self::Read,
            ("link_call", [I32, I32, I32], []) => Self::Call,
            (_, [I32, ..], _) if name.starts_with("invoke_") => Self::Invoke,
            (_, _, [I32]) if name.starts_with("__syscall_") => Self::NotImplemented,
            _ => Self::Missing(number),
        }
    }

    pub(crate) fn write(
        self,
        ty: u32,
        program: &mut Program<'_>,
        info: &mut RunTimeInfo,
    ) -> Result<wasm_encoder::Function> {
        let locals = (self == Self::Invoke).then_some((1, ValType::I32));
        let mut function = wasm_encoder::Function::new(locals);
        let mut to = function.instructions();
        match self {
            Self::Start => start(&mut to, program)?,
            Self::Missing(name) => {
                let report = required(program, RUNTIME, "link_missing", 1)?;
                let name = info.add_text(at(&program.names.items, name)?).cast_signed();
                to.i32_const(name).call(report).unreachable();
            }
            Self::NotImplemented => _ = to.i32_const(-NOT_IMPLEMENTED),
            Self::Invoke => invoke(&mut to, program, ty)?,
            Self::Throw if program.has_exceptions() => _ = to.i32_const(0).throw(0),
            Self::Throw => _ = to.unreachable(),
            Self::Read => _ = to.local_get(0).local_get(1).local_get(2).memory_init(0, 0),
            Self::Call => call(&mut to, program)?,
        }
        to.end();
        Ok(function)
    }
}

fn required(program: &mut Program<'_>, module: usize, name: &str, count: usize) -> Result<u32> {
    let function = program.procedure(module, name, count)?;
    let function = function.ok_or_else(|| Problem::Needs(format!("the function {name}")))?;
    Ok(program.functions.number(function))
}

/// The function that applies a module's relocations, if it has any.
pub(crate) fn relocation(program: &Program<'_>, module: usize) -> Result<Option<Function>> {
    program.procedure(module, RELOCATE, 0)
}

/// Start functions only set globals, which no snapshot has, so they all run each time.
fn start(to: &mut InstructionSink<'_>, program: &mut Program<'_>) -> Result<()> {
    for module in &program.modules {
        if let Some(start) = module.input.start {
            to.call(program.functions.number(*at(&module.functions, start)?));
        }
    }
    for module in [MAIN, RUNTIME] {
        if let Some(relocate) = relocation(program, module)? {
            to.call(program.functions.number(relocate));
        }
    }
    to.call(required(program, RUNTIME, "start", 0)?);
    Ok(())
}

/// Calls its first argument with the others. After an exception it restores the stack pointer and
/// calls `setThrew(1, 0)` (`createInvokeFunction` in pyodide.asm.js).
fn invoke(to: &mut InstructionSink<'_>, program: &mut Program<'_>, ty: u32) -> Result<()> {
    let ty = at(&program.types.items, ty)?.clone();
    let (arguments, results) = (ty.params().iter().skip(1), ty.results().iter());
    let inner = FuncType::new(arguments.copied(), results.copied());
    let (inner, saved) = (program.types.number(inner), count(ty.params()));
    let Some(Global::Variable(pointer)) = program.own_symbols.get("__stack_pointer").copied()
    else {
        return Err(Problem::Needs("the global __stack_pointer".to_owned()));
    };
    let catches = program.has_exceptions();
    if catches {
        to.global_get(pointer).local_set(saved);
        to.block(BlockType::Empty);
        to.try_table(BlockType::Empty, [Catch::All { label: 0 }]);
    }
    for local in (1..saved).chain([0]) {
        to.local_get(local);
    }
    to.call_indirect(0, inner);
    if catches {
        to.return_().end().end();
        to.local_get(saved).global_set(pointer);
        to.i32_const(1).i32_const(0);
        to.call(required(program, MAIN, "setThrew", 2)?);
        for result in ty.results() {
            match result {
                ValType::I64 => to.i64_const(0),
                ValType::F32 => to.f32_const(0.0.into()),
                ValType::F64 => to.f64_const(0.0.into()),
                ValType::V128 => to.v128_const(0),
                _ => to.i32_const(0),
            };
        }
    }
    Ok(())
}

/// One `call_indirect` for each type in the table that has only numbers and at most one result.
fn call(to: &mut InstructionSink<'_>, program: &Program<'_>) -> Result<()> {
    let (ty, function, cells) = (0, 1, 2);
    let cell = |number: u64| MemArg {
        offset: 8 * number,
        align: 0,
        target: MemArgTarget::Memory(0),
        ordering: None,
    };
    let functions = program.slots.iter().flatten();
    let types = functions.map(|function| program.type_of(*function));
    for index in types.collect::<Result<BTreeSet<u32>>>()? {
        let signature = at(&program.types.items, index)?;
        let (parameters, results) = (signature.params(), signature.results());
        if results.len() > 1 || [parameters, results].concat().contains(&ValType::V128) {
            continue;
        }
        to.local_get(ty).i32_const(index.cast_signed()).i32_eq();
        to.if_(BlockType::Empty).local_get(cells);
        for (number, parameter) in (0..).zip(parameters) {
            to.local_get(cells);
            match parameter {
                ValType::I64 => to.i64_load(cell(number)),
                ValType::F32 => to.f32_load(cell(number)),
                ValType::F64 => to.f64_load(cell(number)),
                _ => to.i32_load(cell(number)),
            };
        }
        to.local_get(function).call_indirect(0, index);
        match results.first() {
            Some(ValType::I64) => to.i64_store(cell(0)),
            Some(ValType::F32) => to.f32_store(cell(0)),
            Some(ValType::F64) => to.f64_store(cell(0)),
            Some(_) => to.i32_store(cell(0)),
            None => to.drop(),
        };
        to.return_().end();
    }
    to.unreachable();
    Ok(())
}
