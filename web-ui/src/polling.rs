//! Repeats requests to the server while a component is shown.
//!
//! Each loop runs in an effect of its component, through [`spawn_effect`]. It sends a request, stores
//! the answer, and pauses. A failed request never ends a loop: the page keeps the previous answer,
//! and the next round tries again. Once the effect is cleaned up, a late answer is dropped, so it
//! cannot replace the answer to a newer request.

use crate::api::Remote;
use crate::browser;
use gloo_timers::callback::{Interval, Timeout};
use gloo_timers::future::TimeoutFuture;
use js_sys::{Function, Promise};
use std::cell::Cell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Poll, Waker};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

const EVERY_MS: u32 = 3_000;
/// Pause before a failed request is repeated, ms.
const RETRY_MS: u32 = 5_000;

/// Events at the window when the user leaves the page or returns to it. The first one bubbles up
/// from the document (HTML Standard, "Page visibility").
const ATTENTION_EVENTS: [&str; 2] = ["visibilitychange", "focus"];

/// Listens to [`ATTENTION_EVENTS`] until it is dropped.
pub(crate) struct AttentionListener(Closure<dyn Fn()>);

impl AttentionListener {
    pub(crate) fn new(on_change: impl Fn() + 'static) -> Self {
        let listener = Closure::<dyn Fn()>::new(on_change);
        for event in ATTENTION_EVENTS {
            // Neither adding nor removing can fail: the names are constants.
            let _ = browser::window()
                .add_event_listener_with_callback(event, listener.as_ref().unchecked_ref());
        }
        Self(listener)
    }
}

impl Drop for AttentionListener {
    fn drop(&mut self) {
        for event in ATTENTION_EVENTS {
            let _ = browser::window()
                .remove_event_listener_with_callback(event, self.0.as_ref().unchecked_ref());
        }
    }
}

/// Waits before the next request: for `ms`, or until the user returns to the page.
pub(crate) async fn pause(ms: u32) {
    let mut wakers = None;
    let woken = Promise::new(&mut |resolve: Function, _| {
        // Resolving a promise does not fail.
        let wake = move || drop(resolve.call0(&JsValue::UNDEFINED));
        wakers = Some((Timeout::new(ms, wake.clone()), AttentionListener::new(wake)));
    });
    // This promise is never rejected.
    let _ = JsFuture::from(woken).await;
    drop(wakers);
}

type BoxedFuture = Pin<Box<dyn Future<Output = ()>>>;

/// A future that runs in the background. Dropping this drops the future at once, and so cancels its
/// calls to the worker.
pub(crate) struct Task(Rc<TaskState>);

#[derive(Default)]
struct TaskState {
    /// `None` while it is being polled, and after its end.
    future: Cell<Option<BoxedFuture>>,
    is_dropped: Cell<bool>,
    waker: Cell<Option<Waker>>,
}

impl Task {
    pub(crate) fn spawn(future: BoxedFuture) -> Self {
        let state = Rc::new(TaskState::default());
        state.future.set(Some(future));
        let task = Self(Rc::clone(&state));
        spawn_local(poll_fn(move |context| {
            let Some(mut future) = state.future.take() else {
                return Poll::Ready(());
            };
            // The future may drop its own task while it is polled.
            if future.as_mut().poll(context).is_ready() || state.is_dropped.get() {
                return Poll::Ready(());
            }
            state.future.set(Some(future));
            state.waker.set(Some(context.waker().clone()));
            Poll::Pending
        }));
        task
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        self.0.is_dropped.set(true);
        self.0.future.take();
        // Lets the executor free the task.
        if let Some(waker) = self.0.waker.take() {
            waker.wake();
        }
    }
}

/// Runs `future` as a [`Task`], and returns the cleanup function for an effect.
pub(crate) fn spawn_effect(future: BoxedFuture) -> impl FnOnce() {
    let task = Task::spawn(future);
    move || drop(task)
}

/// The place for one [`Task`] of a component.
#[derive(Clone, Default)]
pub(crate) struct TaskSlot(Rc<Cell<Option<Task>>>);

impl TaskSlot {
    /// Cancels the task before.
    pub(crate) fn start(&self, future: impl Future<Output = ()> + 'static) {
        self.0.set(Some(Task::spawn(Box::pin(future))));
    }

    pub(crate) fn cancel(&self) {
        self.0.take();
    }
}

/// A slot whose task is cancelled when the component disappears.
#[hook]
pub(crate) fn use_task() -> TaskSlot {
    let slot = (*use_memo((), |()| TaskSlot::default())).clone();
    let at_end = slot.clone();
    use_effect_with((), |()| move || at_end.cancel());
    slot
}

/// Number of changes that a page has made. As part of a question, it has each of them read back.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Changes(pub(crate) u32);

impl Reducible for Changes {
    type Action = ();

    fn reduce(self: Rc<Self>, (): ()) -> Rc<Self> {
        Rc::new(Self(self.0 + 1))
    }
}

/// Calls `tick` every `every_ms` unless the page is hidden, until the interval is dropped.
pub(crate) fn while_visible(every_ms: u32, tick: impl Fn() + 'static) -> Interval {
    Interval::new(every_ms, move || {
        if !browser::document().hidden() {
            tick();
        }
    })
}

/// Repeats `read` until it has an answer.
pub(crate) async fn retry<T>(state: UseStateSetter<Remote<T>>, read: impl AsyncFn() -> Option<T>) {
    loop {
        if let Some(answer) = read().await {
            return state.set(Remote::Ready(answer));
        }
        state.set(Remote::Failed(None));
        TimeoutFuture::new(RETRY_MS).await;
    }
}

/// Repeats `read` every `every_ms`. A hidden page reads only until it has one answer.
pub(crate) async fn refresh<T: Clone>(
    every_ms: u32,
    state: UseStateSetter<Remote<T>>,
    read: impl AsyncFn() -> Option<T>,
) {
    let mut newest = None;
    loop {
        if newest.is_none() || !browser::document().hidden() {
            state.set(match read().await {
                Some(answer) => Remote::Ready(newest.insert(answer).clone()),
                None => Remote::Failed(newest.clone()),
            });
        }
        pause(every_ms).await;
    }
}

/// The newest answer of `fetch`. It asks at once when the question changes, and not while the page
/// is hidden. The last answer stays until there is another one.
#[hook]
pub(crate) fn use_polled<Q, T, F>(question: Q, fetch: F) -> Option<T>
where
    Q: Clone + PartialEq + 'static,
    T: Clone + PartialEq + 'static,
    F: AsyncFn(Q) -> Option<T> + 'static,
{
    use_polled_every(EVERY_MS, question, fetch)
}

/// Like [`use_polled`], for answers that are large or seldom change.
#[hook]
pub(crate) fn use_polled_every<Q, T, F>(every_ms: u32, question: Q, fetch: F) -> Option<T>
where
    Q: Clone + PartialEq + 'static,
    T: Clone + PartialEq + 'static,
    F: AsyncFn(Q) -> Option<T> + 'static,
{
    let answer = use_state_eq(|| None::<T>);
    let setter = answer.setter();
    use_effect_with(question, move |question| {
        let question = question.clone();
        spawn_effect(Box::pin(async move {
            let mut is_first = true;
            loop {
                if (std::mem::take(&mut is_first) || !browser::document().hidden())
                    && let Some(answer) = fetch(question.clone()).await
                {
                    setter.set(Some(answer));
                }
                pause(every_ms).await;
            }
        }))
    });
    (*answer).clone()
}
