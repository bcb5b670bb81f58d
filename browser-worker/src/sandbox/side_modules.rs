//! Compiles the side modules of a guest, and keeps them for the next tasks. The supervisor gives a
//! sandbox whose guests load code the tasks of only one job.

use js_sys::{Object, Reflect, Uint8Array, WebAssembly};
use shared::guest::rewrite::{RunnableModule, SHARED_MODULE};
use shared::guest::wasi::{Errno, Load, Meter, SideCache, Wasi};
use std::cell::RefCell;

thread_local! {
    static CACHE: RefCell<SideCache<WebAssembly::Module>> = RefCell::default();
}

/// Links side modules to one instance of a program.
#[derive(Debug)]
pub(super) struct SideLinker {
    meter: Meter,
    imports: Object,
}

impl SideLinker {
    /// Call it before a run. `exports` are those of the instance.
    pub(super) fn new(meter: Meter, runnable: &RunnableModule, exports: &Object) -> Option<Self> {
        if CACHE.with_borrow(SideCache::is_full) {
            CACHE.take();
        }

        let shared = Object::new();
        for (import, export) in runnable.shared_exports() {
            let value = Reflect::get(exports, &export.into()).ok()?;
            Reflect::set(&shared, &import.into(), &value).ok()?;
        }
        let imports = Object::new();
        Reflect::set(&imports, &SHARED_MODULE.into(), &shared).ok()?;
        Some(Self { meter, imports })
    }

    /// Answers a guest that has paid for a side module. `None` if the engine fails.
    pub(super) fn load(&self, wasi: &mut Wasi) -> Option<Errno> {
        // Browsers limit the size of a synchronous compilation only on a page's main thread
        // ("WebAssembly.Module() constructor" on MDN).
        let compile = |module: &[u8]| WebAssembly::Module::new(&Uint8Array::from(module)).ok();
        match CACHE.with_borrow_mut(|cache| wasi.load(cache, self.meter, compile)) {
            Load::Link(module) => {
                WebAssembly::Instance::new(&module, &self.imports).ok()?;
                Some(Errno::Success)
            }
            Load::Refused(errno) => Some(errno),
            Load::Unable => None,
        }
    }
}
