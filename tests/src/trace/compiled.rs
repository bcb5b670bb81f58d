//! The trace of a module that runs as machine code.

use super::{PLENTY, Trace};
use crate::random_modules::{LOOKER, MAX_PAGES, SEEN_BYTES};
use guest_runner::jit_config;
use sha2::{Digest as _, Sha256};
use shared::guest::rewrite::{RunnableModule, optimise};
use wasmtime::{Engine, Instance, Linker, Module, Store, Val};

impl Trace {
    /// Compiles and runs a rewritten module. `None` if it cannot be instantiated, because a segment
    /// does not fit.
    pub fn compiled(module: &[u8], runnable: &RunnableModule) -> Option<Self> {
        let engine = Engine::new(&jit_config()).expect("this machine has the JIT");
        let mut store = Store::new(&engine, ());
        let module = optimise(module).expect("it is valid");
        let module = Module::from_binary(&engine, &module).expect("wasmtime takes it");
        let mut linker = Linker::new(&engine);
        let guest = linker.instantiate(&mut store, &module).ok()?;
        let names = &runnable.names;
        for (name, value) in [
            (&names.fuel, Val::I64(PLENTY)),
            (&names.cap, Val::I32(MAX_PAGES.cast_signed())),
        ] {
            let global = guest.get_global(&mut store, name).expect("a counter");
            global.set(&mut store, value).expect("it can be set");
        }
        linker
            .instance(&mut store, "guest", guest)
            .expect("new names");
        let looker = wat::parse_str(LOOKER).expect("the looker is WebAssembly");
        let looker = Module::from_binary(&engine, &looker).expect("wasmtime takes it");
        let looker = linker.instantiate(&mut store, &looker);
        let looker = looker.expect("the guest exports what the looker imports");
        let mut call = |name: &str| {
            let function = looker.get_typed_func::<(), ()>(&mut store, name);
            function.expect("the looker has it").call(&mut store, ())
        };
        let calls = ["start", "f"];
        let came_back = calls.into_iter().take_while(|name| call(name).is_ok());
        let came_back = came_back.count();
        call("look").expect("looking does not trap");
        let mut memory = |instance: Instance, name: &str| {
            let memory = instance.get_memory(&mut store, name);
            memory.expect("it is exported").data(&store).to_vec()
        };
        let (mut seen, memory) = (memory(looker, "seen"), memory(guest, "memory"));
        seen.truncate(SEEN_BYTES);
        let mut counter = |name: &str| {
            let global = guest.get_global(&mut store, name).expect("a counter");
            global.get(&mut store)
        };
        let (fuel, flag) = (counter(&names.fuel).i64(), counter(&names.flag).i32());
        Some(Self {
            came_back,
            seen,
            memory: Sha256::digest(memory).to_vec(),
            counters: Some((fuel.expect("an i64"), flag.expect("an i32"))),
        })
    }
}
