//! Runs kernels in wasmtime: originals with its default settings, rewritten ones optimised and
//! with the settings of native volunteers.

use super::native::{self, LOADS, timed, wasi_linker};
use super::{Kernel, Loading, Run, Runner};
use ::wasmtime::{
    Caller, Config, Engine, Error, Extern, FuncType, Instance, Linker, Module, Store, Val, ValType,
};
use guest_runner::jit_config;
use shared::guest::rewrite::{InjectedNames, optimise};
use shared::guest::wasi::{ValueType, Wasi, WasiFunction};
use std::fmt::{self, Display, Formatter};

/// One form, ready to run.
struct Form {
    module: Module,
    linker: Linker<Wasi>,
    names: Option<InjectedNames>,
}

/// Ends a run that has called `proc_exit(0)`, as Python does.
#[derive(Debug)]
struct Exited;

impl Display for Exited {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("the program has exited")
    }
}

pub(super) struct InWasmtime {
    /// Engines for the original and for the rewritten form.
    engines: [Engine; 2],
    loaded: Option<[Form; 2]>,
}

impl InWasmtime {
    pub(super) fn new() -> Self {
        // Both compile on one thread, so that their times can be compared.
        let mut bare = Config::new();
        bare.parallel_compilation(false);
        let engines = [bare, jit_config()];
        Self {
            engines: engines.map(|config| Engine::new(&config).expect("this machine has the JIT")),
            loaded: None,
        }
    }
}

impl Runner for InWasmtime {
    fn load(&mut self, kernel: &Kernel) -> Loading {
        let [original, rewritten] = &kernel.forms;
        let [bare, native] = &self.engines;
        let mut loading = Loading::default();
        for _ in 0..LOADS {
            let loaded = [
                Form::new(bare, original, None),
                Form::new(native, rewritten, Some(&kernel.names)),
            ];
            let compile_ms = loaded.each_ref().map(|(_, ms)| *ms);
            let loaded = loaded.map(|(form, _)| form);
            let instantiate_ms = loaded
                .each_ref()
                .map(|form| timed(|| form.instance(native::wasi(1))).1);
            loading.keep_shorter(compile_ms, instantiate_ms);
            self.loaded = Some(loaded);
        }
        loading
    }

    fn run(&mut self, rounds: u32) -> [Run; 2] {
        let loaded = self.loaded.as_ref().expect("a kernel is loaded first");
        loaded.each_ref().map(|form| form.run(native::wasi(rounds)))
    }
}

/// Runs a compiled module. `names` are those of its counters, if it is rewritten.
pub(super) fn run_module(module: Module, names: Option<InjectedNames>, wasi: Wasi) -> Run {
    Form::link(module, names).run(wasi)
}

impl Form {
    /// Compiles a form. Returns it and the time that this took, ms.
    fn new(engine: &Engine, module: &[u8], names: Option<&InjectedNames>) -> (Self, f64) {
        let (module, ms) = timed(|| {
            let optimised = names.map(|_| optimise(module).expect("it is valid"));
            Module::from_binary(engine, optimised.as_deref().unwrap_or(module))
        });
        (
            Self::link(module.expect("wasmtime takes it"), names.cloned()),
            ms,
        )
    }

    fn link(module: Module, names: Option<InjectedNames>) -> Self {
        let engine = module.engine();
        let mut linker = wasi_linker!(engine, first: engine);
        let exit = |code: i32| -> Result<(), Error> {
            assert_eq!(code, 0, "the program's exit code");
            Err(Error::msg(Exited))
        };
        linker
            .allow_shadowing(true)
            .func_wrap(WasiFunction::MODULE, "proc_exit", exit)
            .expect("it may be replaced");
        Self {
            module,
            linker,
            names,
        }
    }

    fn instance(&self, wasi: Wasi) -> (Store<Wasi>, Instance) {
        let mut store = Store::new(self.module.engine(), wasi);
        let instance = self.linker.instantiate(&mut store, &self.module);
        (store, instance.expect("it can be instantiated"))
    }

    fn run(&self, wasi: Wasi) -> Run {
        let (mut store, instance) = self.instance(wasi);
        if let Some(names) = &self.names {
            for (name, value) in [
                (&names.fuel, Val::I64(1 << 60)),
                (&names.cap, Val::I32(16_384)),
            ] {
                let global = instance.get_global(&mut store, name);
                let global = global.expect("it is exported");
                global.set(&mut store, value).expect("it can be set");
            }
        }
        let start = instance
            .get_typed_func::<(), ()>(&mut store, "_start")
            .expect("a command");
        let (ended, ms) = timed(|| start.call(&mut store, ()));
        if let Err(error) = ended {
            assert!(error.is::<Exited>(), "{error:?}");
        }
        native::run_of(ms, store.into_data().finish())
    }
}
