//! Asks the server the same question again and again while a component is shown.

use crate::browser;
use gloo_timers::future::TimeoutFuture;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

const EVERY_MS: u32 = 3_000;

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
        let (question, is_shown) = (question.clone(), Rc::new(Cell::new(true)));
        let shown = Rc::clone(&is_shown);
        spawn_local(async move {
            let mut is_first = true;
            while shown.get() {
                if (std::mem::take(&mut is_first) || !browser::document().hidden())
                    && let Some(answer) = fetch(question.clone()).await
                    && shown.get()
                {
                    setter.set(Some(answer));
                }
                TimeoutFuture::new(every_ms).await;
            }
        });
        move || is_shown.set(false)
    });
    (*answer).clone()
}
