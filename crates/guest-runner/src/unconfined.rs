//! Runs a program with this process's files, streams and environment, and without limits.
//!
//! This is only for test programs and generators that the user's own build has just compiled. They
//! get the rights that the rest of that build has. Tasks never run here.

mod files;

use crate::GuestError;
use files::Files;
use shared::guest::rewrite::RunnableModule;
use shared::guest::wasi::{Fuel, Stdin, Wasi, WasiConfig, WasiFunction, WasiResult};
use wasmi::{Caller, Config, Engine, Error, Extern, Linker, Module, Store, Val};

/// All that 32 bits can address, in pages of 64 KiB.
const MEMORY_PAGES: u32 = 65_536;
/// Above the stack budget of GUEST.md section 3, so that the budget ends a recursion first.
const MAX_CALL_DEPTH: usize = 8_192;
const MAX_STACK_BYTES: usize = 8 << 20;

struct Host {
    files: Files,
    /// Answers the calls that are not about files, as it does for a task.
    wasi: Wasi,
    /// Has the variables as its arguments: WASI passes both lists in the same way.
    environment: Wasi,
}

/// Interprets a rewritten module and returns its exit code, or `None` if it has crashed.
/// `variables` have the form `NAME=value`.
pub fn run(
    rewritten: &[u8],
    argv: Vec<Vec<u8>>,
    variables: Vec<Vec<u8>>,
) -> Result<Option<i32>, GuestError> {
    let runnable = RunnableModule::read(rewritten)?;
    let host = Host {
        files: Files::new(),
        wasi: with_arguments(argv),
        environment: with_arguments(variables),
    };
    match start(rewritten, &runnable, host) {
        Ok(()) => Ok(Some(0)),
        Err(error) if error.as_trap_code().is_some() => Ok(None),
        Err(error) => match error.i32_exit_status() {
            Some(code) => Ok(Some(code)),
            None => Err(GuestError::Engine(error.to_string())),
        },
    }
}

fn with_arguments(argv: Vec<Vec<u8>>) -> Wasi {
    Wasi::new(WasiConfig {
        argv,
        stdin: Stdin::from(Vec::new()),
        common: None,
        files: None,
        memory_pages: MEMORY_PAGES,
        seed: [0; 32],
        random_task: 0,
        output_limit: 0,
        side_table: None,
    })
}

fn start(rewritten: &[u8], runnable: &RunnableModule, host: Host) -> Result<(), Error> {
    let mut config = Config::default();
    config
        .set_max_recursion_depth(MAX_CALL_DEPTH)
        .set_max_stack_height(MAX_STACK_BYTES);
    let engine = Engine::new(&config);
    let module = Module::new(&engine, rewritten)?;
    let mut linker = Linker::new(&engine);
    linker.allow_shadowing(true);
    for import in module.imports() {
        let function = WasiFunction::from_name(import.name());
        if let Some((function, ty)) = function.zip(import.ty().func()) {
            linker.func_new(
                import.module(),
                import.name(),
                ty.clone(),
                move |caller, params, results| answer(caller, function, params, results),
            )?;
        }
    }
    let mut store = Store::new(&engine, host);
    let instance = linker.instantiate_and_start(&mut store, &module)?;
    let names = &runnable.names;
    for (name, value) in [
        (Some(names.fuel.as_str()), Val::I64(i64::MAX)),
        (
            Some(names.cap.as_str()),
            Val::I32(MEMORY_PAGES.cast_signed()),
        ),
        (runnable.files_switch(), Val::I32(1)),
    ] {
        if let Some(global) = name.and_then(|name| instance.get_global(&store, name)) {
            global.set(&mut store, value)?;
        }
    }
    let start = instance.get_typed_func::<(), ()>(&store, "_start")?;
    start.call(&mut store, ())
}

fn answer(
    mut caller: Caller<'_, Host>,
    function: WasiFunction,
    params: &[Val],
    results: &mut [Val],
) -> Result<(), Error> {
    let bits = |param: &Val| match param {
        Val::I32(value) => value.cast_unsigned().into(),
        Val::I64(value) => value.cast_unsigned(),
        _ => 0,
    };
    let args: Vec<u64> = params.iter().map(bits).collect();
    let memory = caller.get_export("memory").and_then(Extern::into_memory);
    let memory = memory.ok_or_else(|| Error::new("the module exports no memory"))?;
    let (mut bytes, host) = memory.data_and_store_mut(&mut caller);
    let errno = if function.name().starts_with("fd_") || function.name().starts_with("path_") {
        host.files.call(bytes, function, &args)
    } else {
        let (wasi, function) = match function {
            WasiFunction::EnvironGet => (&mut host.environment, WasiFunction::ArgsGet),
            WasiFunction::EnvironSizesGet => (&mut host.environment, WasiFunction::ArgsSizesGet),
            _ => (&mut host.wasi, function),
        };
        match wasi.call(&mut bytes, &mut Fuel(i64::MAX), function, &args) {
            WasiResult::Errno(errno) => errno.number(),
            WasiResult::Exit(code) => return Err(Error::i32_exit(code.cast_signed())),
            other => return Err(Error::new(format!("{other:?}"))),
        }
    };
    if let Some(result) = results.first_mut() {
        *result = Val::I32(errno.into());
    }
    Ok(())
}
