//! Records what the engine says about a trap, for the trial of a job.

use super::Counter;
use crate::run_request::{STACK_BUDGET, STACK_POINTER, Trap};
use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;

/// Frames that an error keeps. V8 keeps 10 by default, and a panic of Rust alone has about 12.
const FRAMES: u32 = 32;

#[derive(Debug)]
pub(super) struct TrapWatch {
    budget: Counter,
    pointer: Counter,
    stack_top: Option<i64>,
}

impl TrapWatch {
    /// Call it before the guest starts. `None` unless the module has the exports of a trial.
    pub(super) fn of(exports: &Object) -> Option<Self> {
        let budget = Counter::of(exports, STACK_BUDGET)?;
        let pointer = Counter::of(exports, STACK_POINTER)?;
        let errors = Reflect::get(&js_sys::global(), &"Error".into()).ok()?;
        // An engine without this setting keeps enough frames.
        let _ = Reflect::set(&errors, &"stackTraceLimit".into(), &FRAMES.into());
        Some(Self {
            stack_top: pointer.get(),
            budget,
            pointer,
        })
    }

    pub(super) fn trap(&self, error: &JsValue) -> Option<Trap> {
        let text = |name: &str| Reflect::get(error, &name.into()).ok()?.as_string();
        Some(Trap {
            message: text("message")?,
            stack: text("stack").unwrap_or_default(),
            stack_budget: self.budget.get()?,
            stack_pointer: self.stack_top.zip(self.pointer.get()),
        })
    }
}
