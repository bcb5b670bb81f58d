//! Compiles programs to machine code with wasmtime.

mod instance;
mod limits;

pub(crate) use instance::CompiledInstance;

use crate::side_modules::SideModules;
use instance::State;
use rayon_core::{ThreadPool, ThreadPoolBuilder};
use shared::guest::rewrite::{OPTIMISER, optimise};
use std::borrow::Cow;
use std::fs::File;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io;
use std::sync::{Arc, LazyLock};
use wasmtime::{
    Config, Engine, Error, Instance, InstancePre, Linker, Module, Store, WasmBacktraceDetails,
    WasmFeatures,
};

/// Name that volunteers report.
pub(crate) const NAME: &str = "wasmtime 52";

/// Maximum stack that a guest may use, bytes. The stack budget of GUEST.md section 3 ends a
/// recursion at 32,768 words of 8 bytes, a quarter of this. The rest is for what the compiler adds
/// to frames. Threads of std and tokio have 2 MiB, so the host keeps half.
const MAX_STACK_BYTES: usize = 1 << 20;

/// Stack of a thread that compiles, bytes: that of a main thread on Linux.
const COMPILER_STACK_BYTES: usize = 8 << 20;

/// On other processors wasmtime interprets too.
const HAS_COMPILER: bool = cfg!(any(
    target_arch = "x86_64",
    target_arch = "aarch64",
    target_arch = "riscv64",
    target_arch = "s390x"
));

/// `(module (func) (memory 1))`: can be run unless the system forbids executable memory, or the
/// 4 GiB of addresses that each instance reserves.
const SMALLEST_MODULE: &[u8] = b"\0asm\x01\0\0\0\
    \x01\x04\x01\x60\0\0\
    \x03\x02\x01\0\
    \x05\x03\x01\0\x01\
    \x0a\x04\x01\x02\0\x0b";

/// A program as machine code, which is freed with the last clone.
#[derive(Clone)]
pub(crate) struct Program {
    linked: InstancePre<State>,
    pub(crate) side_modules: Arc<SideModules<Module>>,
}

/// The compiler and the functions that programs import.
pub(crate) struct Jit {
    linker: Linker<State>,
}

impl Jit {
    /// Fails with the reason why this machine cannot run machine code. The first call takes
    /// milliseconds.
    pub(crate) fn get() -> Result<&'static Self, String> {
        static JIT: LazyLock<wasmtime::Result<Jit>> = LazyLock::new(Jit::new);
        JIT.as_ref().map_err(text)
    }

    fn new() -> wasmtime::Result<Self> {
        if !HAS_COMPILER {
            return Err(Error::msg("there is no compiler for this processor"));
        }
        let engine = Engine::new(&config())?;
        let module = Module::from_binary(&engine, SMALLEST_MODULE)?;
        Instance::new(Store::try_new(&engine, ())?, &module, &[])?;
        let linker = instance::linker(&engine)?;
        Ok(Self { linker })
    }

    /// Compiles a whole module, which can take minutes. Fails if it would take much longer.
    pub(crate) fn compile(&self, module: &[u8]) -> Result<Program, String> {
        self.link(Module::from_binary(self.linker.engine(), &prepare(module)?))
    }

    /// Compiles a module for other processes of this program, on these threads or else on this one.
    pub(crate) fn precompile(
        &self,
        module: &[u8],
        threads: Option<&ThreadPool>,
    ) -> Result<Vec<u8>, String> {
        let module = &*prepare(module)?;
        let code = match threads {
            // wasmtime uses the pool of the calling thread (`run_maybe_parallel` in its source).
            // The setting is no part of the fingerprint.
            Some(threads) => threads.install(|| {
                let mut config = config();
                config.parallel_compilation(true);
                Engine::new(&config)?.precompile_module(module)
            }),
            None => self.linker.engine().precompile_module(module),
        };
        code.map_err(|error| text(&error))
    }

    /// Loads a copy of machine code.
    ///
    /// # Safety
    ///
    /// `code` must be what [`Self::precompile`] has returned. It runs without any check.
    #[expect(unsafe_code, reason = "wasmtime cannot check machine code")]
    pub(crate) unsafe fn load(&self, code: &[u8]) -> Result<Program, String> {
        // SAFETY: `deserialize` asks for the unchanged output of `precompile_module`.
        self.link(unsafe { Module::deserialize(self.linker.engine(), code) })
    }

    /// Maps machine code into memory, which all processes with this file then share.
    ///
    /// # Safety
    ///
    /// The file must hold what [`Self::precompile`] has returned, and must never change.
    #[expect(unsafe_code, reason = "wasmtime cannot check machine code")]
    pub(crate) unsafe fn map(&self, code: File) -> Result<Program, String> {
        // SAFETY: `deserialize_open_file` asks for the same as this function.
        self.link(unsafe { Module::deserialize_open_file(self.linker.engine(), code) })
    }

    fn link(&self, module: wasmtime::Result<Module>) -> Result<Program, String> {
        let linked = module.and_then(|module| self.linker.instantiate_pre(&module));
        let linked = linked.map_err(|error| text(&error))?;

        // The rules for side modules have limits of their own, which bound the time of compiling.
        let engine = self.linker.engine().clone();
        let compile = move |side: &[u8]| Module::from_binary(&engine, &optimise(side).ok()?).ok();
        Ok(Program {
            linked,
            side_modules: Arc::new(SideModules::new(compile)),
        })
    }
}

/// The module to compile for a program. Fails if compiling would take too long.
fn prepare(module: &[u8]) -> Result<Cow<'_, [u8]>, String> {
    limits::check(module).map_err(|error| error.to_string())?;
    let optimised = optimise(module).map_err(|error| error.to_string())?;
    // Unrolled loops can take a module past the limits. It means the same without them.
    Ok(if limits::check(&optimised).is_ok() {
        optimised.into()
    } else {
        module.into()
    })
}

/// Starts threads for [`Jit::precompile`]. All of them exist when this returns. `None` if the
/// calling thread is enough.
pub(crate) fn start_threads(count: usize) -> io::Result<Option<ThreadPool>> {
    if count <= 1 {
        return Ok(None);
    }
    let builder = ThreadPoolBuilder::new()
        .num_threads(count)
        .stack_size(COMPILER_STACK_BYTES);
    builder.build().map(Some).map_err(io::Error::other)
}

/// An error with its causes.
fn text(error: &Error) -> String {
    format!("{error:#}")
}

/// Hash of all that machine code depends on beside its module: our optimiser, the version of
/// wasmtime, its settings and the features of this processor (`HashedEngineCompileEnv` in its
/// source).
pub(crate) fn fingerprint() -> Option<u64> {
    let engine = Engine::new(&config()).ok()?;
    let mut hasher = DefaultHasher::new();
    engine.precompile_compatibility_hash().hash(&mut hasher);
    OPTIMISER.hash(&mut hasher);
    Some(hasher.finish())
}

/// Settings of the JIT, also for benchmarks and for tests that look into a guest's memory.
pub fn config() -> Config {
    let features = WasmFeatures::MUTABLE_GLOBAL
        | WasmFeatures::SIGN_EXTENSION
        | WasmFeatures::SATURATING_FLOAT_TO_INT
        | WasmFeatures::BULK_MEMORY
        | WasmFeatures::MULTI_VALUE
        | WasmFeatures::REFERENCE_TYPES
        | WasmFeatures::SIMD
        | WasmFeatures::FLOATS;
    let mut config = Config::new();
    config
        .wasm_features(WasmFeatures::all(), false)
        .wasm_features(features, true)
        .max_wasm_stack(MAX_STACK_BYTES)
        // Otherwise rayon starts its global pool, and panics in a confined process.
        .parallel_compilation(false)
        // Joins the data segments into one image. Otherwise each becomes machine code, and Go
        // programs have up to 100,000 (`try_static_init` in wasmtime-environ).
        .memory_init_cow(true)
        // `crash` finds where a guest trapped, in the same way for both engines.
        .wasm_backtrace_max_frames(None)
        .wasm_backtrace_details(WasmBacktraceDetails::Disable)
        // wasmtime refuses to turn this off on Windows (`build_compiler` in its `config.rs`).
        .native_unwind_info(cfg!(windows))
        .generate_address_map(false)
        .debug_symbols(false);
    config
}
