//! Runs kernels in wasmi, with the settings of native volunteers. wasmi counts its own fuel, but
//! never runs out of it.

use super::native::{self, LOADS, timed, wasi_linker};
use super::{Kernel, Loading, Run, Runner};
use ::wasmi::{
    Caller, CompilationMode, Config, Engine, Extern, FuncType, Instance, Linker, Module, Store,
    Val, ValType,
};
use shared::guest::rewrite::InjectedNames;
use shared::guest::wasi::{ValueType, Wasi, WasiFunction};

/// Deepest nesting of calls and most bytes of the value stack, as for volunteers.
const MAX_CALL_DEPTH: usize = 8_192;
const MAX_STACK_BYTES: usize = 8 << 20;

/// One form, ready to run.
struct Form {
    module: Module,
    linker: Linker<Wasi>,
    names: Option<InjectedNames>,
}

pub(super) struct InWasmi {
    config: Config,
    loaded: Option<[Form; 2]>,
}

impl InWasmi {
    pub(super) fn new() -> Self {
        let mut config = Config::default();
        config
            .compilation_mode(CompilationMode::Eager)
            .set_max_recursion_depth(MAX_CALL_DEPTH)
            .set_max_stack_height(MAX_STACK_BYTES)
            .consume_fuel(true);
        Self {
            config,
            loaded: None,
        }
    }

    /// Compiles a form. Returns it and the time that this took, ms.
    fn form(&self, module: &[u8], names: Option<&InjectedNames>) -> (Form, f64) {
        let engine = Engine::new(&self.config);
        let (module, ms) = timed(|| Module::new(&engine, module));
        let form = Form {
            module: module.expect("wasmi takes it"),
            linker: wasi_linker!(&engine),
            names: names.cloned(),
        };
        (form, ms)
    }
}

impl Runner for InWasmi {
    fn load(&mut self, kernel: &Kernel) -> Loading {
        let [original, rewritten] = &kernel.forms;
        let mut loading = Loading::default();
        for _ in 0..LOADS {
            let loaded = [(original, None), (rewritten, Some(&kernel.names))]
                .map(|(module, names)| self.form(module, names));
            let compile_ms = loaded.each_ref().map(|(_, ms)| *ms);
            let loaded = loaded.map(|(form, _)| form);
            let instantiate_ms = loaded.each_ref().map(|form| timed(|| form.instance(1)).1);
            loading.keep_shorter(compile_ms, instantiate_ms);
            self.loaded = Some(loaded);
        }
        loading
    }

    fn run(&mut self, rounds: u32) -> [Run; 2] {
        let loaded = self.loaded.as_ref().expect("a kernel is loaded first");
        loaded.each_ref().map(|form| form.run(rounds))
    }
}

impl Form {
    fn instance(&self, rounds: u32) -> (Store<Wasi>, Instance) {
        let mut store = Store::new(self.module.engine(), native::wasi(rounds));
        store.set_fuel(u64::MAX).expect("it counts fuel");
        let instance = self
            .linker
            .instantiate_and_start(&mut store, &self.module)
            .expect("it can be instantiated");
        (store, instance)
    }

    fn run(&self, rounds: u32) -> Run {
        let (mut store, instance) = self.instance(rounds);
        if let Some(names) = &self.names {
            for (name, value) in [
                (&names.fuel, Val::I64(1 << 60)),
                (&names.cap, Val::I32(16_384)),
            ] {
                let global = instance.get_global(&store, name).expect("it is exported");
                global.set(&mut store, value).expect("it can be set");
            }
        }
        let start = instance
            .get_typed_func::<(), ()>(&store, "_start")
            .expect("a command");
        let (ended, ms) = timed(|| start.call(&mut store, ()));
        ended.expect("it ends well");
        native::run_of(ms, store.into_data().finish())
    }
}
