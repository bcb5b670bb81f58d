//! Results, globals and memory of a random module after a run in wasmi.

mod compiled;

use crate::random_modules::{LOOKER, MAX_PAGES, SEEN_BYTES};
use sha2::{Digest as _, Sha256};
use shared::guest::rewrite::RunnableModule;
use std::sync::LazyLock;
use wasmi::{Config, Engine, Instance, Linker, Module, Store, Val};

/// Fuel of every run. It is always enough, as these tests do not compare limits.
pub const PLENTY: i64 = 1 << 60;

static LOOKER_MODULE: LazyLock<Vec<u8>> =
    LazyLock::new(|| wat::parse_str(LOOKER).expect("the looker is WebAssembly"));

/// State of a module after a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trace {
    /// Number of calls that returned, of `_start` and `f`. After a trap the rest does not count.
    pub came_back: usize,
    /// The results and globals, as bytes.
    pub seen: Vec<u8>,
    /// SHA-256 of the memory.
    pub memory: Vec<u8>,
    /// For a rewritten module, the rest of [`PLENTY`] and the flag.
    pub counters: Option<(i64, i32)>,
}

impl Trace {
    /// Runs a module; a rewritten one comes with `runnable`. `None` if it cannot be instantiated,
    /// because a segment does not fit.
    pub fn of(module: &[u8], runnable: Option<&RunnableModule>) -> Option<Self> {
        let mut config = Config::default();
        config.set_max_recursion_depth(8_192);
        let engine = Engine::new(&config);
        let mut store = Store::new(&engine, ());
        let module = Module::new(&engine, module).expect("wasmi takes it");
        let mut linker = Linker::new(&engine);
        let guest = linker.instantiate_and_start(&mut store, &module).ok()?;
        if let Some(runnable) = runnable {
            set(&mut store, guest, &runnable.names.fuel, Val::I64(PLENTY));
            let cap = Val::I32(MAX_PAGES.cast_signed());
            set(&mut store, guest, &runnable.names.cap, cap);
        }
        linker
            .instance(&mut store, "guest", guest)
            .expect("new names");
        let looker = Module::new(&engine, &*LOOKER_MODULE).expect("wasmi takes it");
        let looker = linker.instantiate_and_start(&mut store, &looker);
        let looker = looker.expect("the guest exports what the looker imports");
        let mut call = |name| {
            let function = looker.get_typed_func::<(), ()>(&store, name);
            function.expect("the looker has it").call(&mut store, ())
        };
        let calls = ["start", "f"];
        let came_back = calls.into_iter().take_while(|name| call(name).is_ok());
        let came_back = came_back.count();
        call("look").expect("looking does not trap");
        let seen = looker.get_memory(&store, "seen").expect("it is exported");
        let memory = guest.get_memory(&store, "memory").expect("it is exported");
        Some(Self {
            came_back,
            seen: seen.data(&store).iter().copied().take(SEEN_BYTES).collect(),
            memory: Sha256::digest(memory.data(&store)).to_vec(),
            counters: runnable.map(|runnable| {
                let names = &runnable.names;
                let get = |name| {
                    guest
                        .get_global(&store, name)
                        .expect("a counter")
                        .get(&store)
                };
                let (fuel, flag) = (get(&names.fuel).i64(), get(&names.flag).i32());
                (fuel.expect("an i64"), flag.expect("an i32"))
            }),
        })
    }

    /// The part that can be compared with the original: without counters, and without the state
    /// after a trap.
    #[must_use]
    pub fn meaning(mut self) -> Self {
        self.counters = None;
        if self.came_back < 2 {
            self.seen.clear();
            self.memory.clear();
        }
        self
    }
}

fn set(store: &mut Store<()>, guest: Instance, name: &str, value: Val) {
    let global = guest.get_global(&*store, name).expect("a counter");
    global.set(store, value).expect("it can be set");
}
