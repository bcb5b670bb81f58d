//! Host functions for kernels, shared by wasmi and wasmtime.

use super::Run;
use shared::guest::wasi::{Fuel, Stdin, Wasi, WasiConfig, WasiFunction, WasiResult, Written};
use std::time::Instant;

/// How often each form is compiled and instantiated.
pub(super) const LOADS: usize = 5;

/// Runs `what`. Returns its result and its time, ms.
pub(super) fn timed<T>(what: impl FnOnce() -> T) -> (T, f64) {
    let began = Instant::now();
    let done = what();
    (done, began.elapsed().as_secs_f64() * 1_000.0)
}

/// WASI state for a run with this number of rounds.
pub(super) fn wasi(rounds: u32) -> Wasi {
    Wasi::new(config(rounds))
}

pub(super) fn config(rounds: u32) -> WasiConfig {
    WasiConfig {
        argv: vec![b"program".to_vec(), rounds.to_string().into_bytes()],
        stdin: Stdin::default(),
        common: None,
        files: None,
        memory_pages: 16,
        seed: [0; 32],
        random_task: 0,
        output_limit: 1 << 20,
        side_table: None,
    }
}

/// Answers a call of the host. `params` are the bits of its parameters.
pub(super) fn answer(
    wasi: &mut Wasi,
    mut memory: &mut [u8],
    function: WasiFunction,
    params: impl Iterator<Item = u64>,
) -> i32 {
    let mut args = [0; 9];
    for (arg, param) in args.iter_mut().zip(params) {
        *arg = param;
    }
    // Fuel for moved bytes does not matter: a kernel prints only a few.
    let mut fuel = Fuel(i64::MAX);
    match wasi.call(&mut memory, &mut fuel, function, &args) {
        WasiResult::Errno(errno) => errno.number().into(),
        ended => panic!("a kernel does not end so: {ended:?}"),
    }
}

pub(super) fn run_of(ms: f64, written: Written) -> Run {
    Run {
        ms,
        output: String::from_utf8(written.stdout).expect("a checksum is text"),
    }
}

/// Makes a linker with all functions of WASI.
///
/// The types of wasmi and wasmtime have the same names and functions, but no trait in common. So
/// the module that calls this imports those of its engine. wasmtime's `FuncType::new` also needs
/// the engine, as `first`.
macro_rules! wasi_linker {
    ($engine:expr $(, first: $first:expr)?) => {{
        fn types(types: &[ValueType]) -> Vec<ValType> {
            let ty = |ty: &ValueType| match ty {
                ValueType::I32 => ValType::I32,
                ValueType::I64 => ValType::I64,
            };
            types.iter().map(ty).collect()
        }

        /// Bits of a parameter. WASI functions take only integers.
        fn bits(param: &Val) -> u64 {
            match param {
                Val::I32(value) => value.cast_unsigned().into(),
                Val::I64(value) => value.cast_unsigned(),
                other => panic!("{other:?} is no integer"),
            }
        }

        let mut linker = Linker::new($engine);
        for &function in WasiFunction::ALL {
            let (params, results) = (types(function.params()), types(function.results()));
            linker
                .func_new(
                    WasiFunction::MODULE,
                    function.name(),
                    FuncType::new($($first,)? params, results),
                    move |mut caller: Caller<'_, Wasi>, params, results| {
                        let memory = caller.get_export("memory").and_then(Extern::into_memory);
                        let memory = memory.expect("every program exports its memory");
                        let (bytes, wasi) = memory.data_and_store_mut(&mut caller);
                        let errno = native::answer(wasi, bytes, function, params.iter().map(bits));
                        if let Some(result) = results.first_mut() {
                            *result = Val::I32(errno);
                        }
                        Ok(())
                    },
                )
                .expect("each function is defined once");
        }
        linker
    }};
}
pub(super) use wasi_linker;
