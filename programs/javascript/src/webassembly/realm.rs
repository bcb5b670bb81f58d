//! What all instances of an engine share: the classes of errors, and the values that running code
//! may hold.

use super::class::{Traced, impl_class};
use super::convention::Stop;
use rquickjs::{Class, Constructor, Ctx, Error, Object, Result, Value};
use std::cell::Cell;

/// A new memory starts a garbage collection if earlier ones have taken so many bytes since the last.
/// The engine does not count them, and an instance is always part of a cycle.
const BYTES_PER_COLLECTION: usize = 8 << 20;

pub(super) struct Realm<'js> {
    /// `api.js` puts `CompileError`, `LinkError` and `RuntimeError` into it.
    errors: Object<'js>,
    /// Nobody counts the references in the locals of translated code. So a value that code has got
    /// from JavaScript, or that has left a table or a global, stays here until no code is running.
    kept: Traced<Vec<Value<'js>>>,
    /// Calls from JavaScript that have not returned.
    depth: Cell<u32>,
    allocated: Cell<usize>,
}

impl_class!(Realm<'js>, "WebAssembly", [errors, kept]);

impl<'js> Realm<'js> {
    pub(super) fn new(errors: Object<'js>) -> Result<Class<'js, Self>> {
        let ctx = errors.ctx().clone();
        let realm = Self {
            errors,
            kept: Traced::default(),
            depth: Cell::new(0),
            allocated: Cell::new(0),
        };
        Class::instance(ctx, realm)
    }

    pub(super) fn ctx(&self) -> &Ctx<'js> {
        self.errors.ctx()
    }

    /// Throws an error of the class with this name.
    pub(super) fn throw(&self, class: &str, message: &str) -> Error {
        let class = self.errors.get::<_, Constructor<'js>>(class);
        match class.and_then(|class| class.construct((message,))) {
            Ok(error) => self.ctx().throw(error),
            Err(error) => error,
        }
    }

    pub(super) fn throw_stop(&self, stop: Stop) -> Error {
        match stop.message() {
            Some(message) => self.throw("RuntimeError", message),
            None => Error::Exception,
        }
    }

    /// Runs translated code, and takes its results.
    pub(super) fn run<T>(&self, call: impl FnOnce() -> T) -> T {
        self.depth.update(|depth| depth + 1);
        let result = call();
        self.depth.update(|depth| depth - 1);

        if self.depth.get() == 0 {
            drop(self.kept.take());
        }
        result
    }

    pub(super) fn keep(&self, value: Value<'js>) {
        let is_counted = !(value.is_null() || value.is_undefined() || value.is_number());
        if is_counted && self.depth.get() > 0 {
            self.kept.borrow_mut().push(value);
        }
    }

    pub(super) fn note_allocation(&self, bytes: usize) {
        self.allocated.update(|sum| sum.saturating_add(bytes));
    }

    /// Frees the memories of unused instances, if there may be large ones.
    pub(super) fn collect_if_due(&self) {
        if self.allocated.get() >= BYTES_PER_COLLECTION {
            self.allocated.set(0);
            self.ctx().run_gc();
        }
    }
}
