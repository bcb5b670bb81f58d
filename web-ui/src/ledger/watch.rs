//! Head of the ledger on a page. It is updated while the page is visible.
//!
//! Every five seconds the submitter worker reads the head and checks it against the pinned one. If
//! the server is unreachable, the page keeps the last verified head and shows the error. If the
//! ledger fails a check, the page drops that head too. In both cases the loop continues. Only an
//! alarm ends it.

use super::ask::read_head;
use super::use_alarm;
use crate::browser;
use crate::submitter::use_submitter;
use gloo_timers::future::TimeoutFuture;
use page_protocol::ledger::{CheckError, EarlierHead, Head};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 5_000;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct HeadState {
    /// Latest verified head since the page was opened.
    pub(crate) head: Option<Rc<Head>>,
    /// Why the last request failed.
    pub(crate) error: Option<CheckError>,
    /// Asks again at once.
    pub(crate) retry: Callback<()>,
}

/// Follows the head while the page is visible. A head that contradicts the pinned one raises the
/// alarm.
#[hook]
pub(crate) fn use_head() -> HeadState {
    let alarm = use_alarm();
    let submitter = use_submitter();
    let state = use_state(|| (None::<Rc<Head>>, None::<CheckError>));
    let round = use_state(|| 0_u32);
    {
        let state = state.setter();
        use_effect_with(*round, move |_| {
            let is_shown = Rc::new(Cell::new(true));
            let shown = is_shown.clone();
            spawn_local(async move {
                let mut first: Option<Option<EarlierHead>> = None;
                let mut newest = None;
                while shown.get() {
                    // Load once even if the page is opened in the background.
                    if newest.is_none() || !browser::document().hidden() {
                        let read = read_head(&submitter).await;
                        if !shown.get() {
                            return;
                        }
                        let error = match read {
                            Ok(mut head) => {
                                // Compare with the head from the last visit, not with one that this
                                // page has pinned.
                                head.before = *first.get_or_insert(head.before);
                                newest = Some(Rc::new(head));
                                None
                            }
                            Err(CheckError::Alarm(found)) => {
                                alarm.raise(*found);
                                return;
                            }
                            Err(error) => Some(error),
                        };
                        // What a page has shown is no longer valid if the ledger fails a check now.
                        if matches!(
                            error,
                            Some(CheckError::Broken(_) | CheckError::OtherLedger { .. })
                        ) {
                            newest = None;
                        }
                        state.set((newest.clone(), error));
                    }
                    TimeoutFuture::new(REFRESH_MS).await;
                }
            });
            move || is_shown.set(false)
        });
    }
    let (head, error) = (*state).clone();
    let retry = {
        let now = *round;
        let (round, state) = (round.setter(), state.setter());
        Callback::from(move |()| {
            state.set((None, None));
            round.set(now.wrapping_add(1));
        })
    };
    HeadState { head, error, retry }
}
