//! Stop flag and notification for tasks in the submitter worker.

use gloo_timers::callback::Timeout;
use js_sys::{Function, Promise};
use page_protocol::submit::{ErrorCode, PageError};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// Asks a task to stop. Clones share one flag.
#[derive(Debug, Clone, Default)]
pub(super) struct Stop(Rc<Inner>);

#[derive(Debug, Default)]
struct Inner {
    is_set: Cell<bool>,
    /// Resolves the promise that the task waits for.
    wake: RefCell<Option<Function>>,
}

impl Stop {
    /// Asks the task to stop.
    pub(super) fn set(&self) {
        self.0.is_set.set(true);
        self.wake();
    }

    /// Lets the task begin again.
    pub(super) fn clear(&self) {
        self.0.is_set.set(false);
    }

    pub(super) fn is_set(&self) -> bool {
        self.0.is_set.get()
    }

    /// Fails if the flag is set.
    pub(super) fn check(&self) -> Result<(), PageError> {
        if self.is_set() {
            return Err(PageError::new(ErrorCode::Stopped, "it was stopped"));
        }
        Ok(())
    }

    /// Ends when the flag is set.
    pub(super) fn stopped(&self) -> JsFuture {
        Promise::new(&mut |resolve, _| self.on_wake(resolve)).into()
    }

    /// Calls `wake` once: when the flag is set, or now if it is set already.
    pub(super) fn on_wake(&self, wake: Function) {
        self.0.wake.replace(Some(wake));
        if self.is_set() {
            self.wake();
        }
    }

    fn wake(&self) {
        if let Some(wake) = self.0.wake.take() {
            // Resolving a promise does not fail.
            let _ = wake.call0(&JsValue::UNDEFINED);
        }
    }
}

/// Notifies a waiting task that something may have changed.
#[derive(Debug, Default)]
pub(super) struct Notifier {
    /// Stays set until a wait ends because of it. A wait may be dropped before that.
    is_notified: Cell<bool>,
    wake: RefCell<Option<Function>>,
}

impl Notifier {
    /// Wakes the waiting task, or the next one that waits.
    pub(super) fn notify(&self) {
        self.is_notified.set(true);
        if let Some(wake) = self.wake.take() {
            // Resolving a promise does not fail.
            let _ = wake.call0(&JsValue::UNDEFINED);
        }
    }

    /// Waits for a notification, at most `longest_ms`. `None` waits without a limit.
    pub(super) async fn wait(&self, longest_ms: Option<u32>) {
        if self.is_notified.take() {
            return;
        }
        let mut wake = None;
        let woken = Promise::new(&mut |resolve: Function, _| wake = Some(resolve));
        self.wake.replace(wake.clone());
        let _timer = wake.zip(longest_ms).map(|(wake, longest_ms)| {
            Timeout::new(longest_ms, move || {
                let _ = wake.call0(&JsValue::UNDEFINED);
            })
        });
        // This promise is never rejected.
        let _ = JsFuture::from(woken).await;
        self.wake.take();
        self.is_notified.set(false);
    }
}
