//! The side modules that the runs of one program have loaded into one engine.
//!
//! They are compiled in the process that runs the guest, and their machine code never leaves it.
//! `processes` gives such a process the tasks of only one job.

use shared::guest::rewrite::meter_side_module;
use shared::guest::wasi::{Load, SideCache, Wasi};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// `None` if the engine cannot compile a metered module.
type Compile<Code> = Box<dyn Fn(&[u8]) -> Option<Code> + Send + Sync>;

pub(crate) struct SideModules<Code> {
    compile: Compile<Code>,
    cache: Mutex<SideCache<Code>>,
}

impl<Code: Clone> SideModules<Code> {
    pub(crate) fn new(compile: impl Fn(&[u8]) -> Option<Code> + Send + Sync + 'static) -> Self {
        Self {
            compile: Box::new(compile),
            cache: Mutex::default(),
        }
    }

    /// Answers a guest that has paid for a side module.
    pub(crate) fn load(&self, wasi: &mut Wasi) -> Load<Code> {
        wasi.load(&mut self.cache(), meter_side_module, &self.compile)
    }

    /// Whether their memory should be freed. wasmi frees no code, so the process must end for that.
    pub(crate) fn are_too_many(&self) -> bool {
        self.cache().is_full()
    }

    fn cache(&self) -> MutexGuard<'_, SideCache<Code>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
