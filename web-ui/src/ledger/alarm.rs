//! The alarm, which covers every page until the user ends it.

use super::pinned;
use page_protocol::ledger::Alarm;
use yew::html::ChildrenProps;
use yew::prelude::*;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct AlarmState {
    pub(crate) raised: Option<Alarm>,
    raise: Callback<Alarm>,
    end: Callback<()>,
}

impl AlarmState {
    /// Raises the alarm and saves it for the next visit.
    pub(crate) fn raise(&self, alarm: Alarm) {
        pinned::save_alarm(&alarm);
        self.raise.emit(alarm);
    }

    /// Ends the alarm. The ledger is checked against the head from before it.
    pub(crate) fn end(&self) {
        pinned::end_alarm();
        self.end.emit(());
    }

    /// Ends the alarm and forgets the ledger.
    pub(crate) fn forget(&self) {
        pinned::forget();
        self.end.emit(());
    }
}

/// Provides the alarm.
#[component]
pub(crate) fn LedgerProvider(ChildrenProps { children }: &ChildrenProps) -> Html {
    let raised = use_state(pinned::load_alarm);
    let setter = raised.setter();
    let raise = use_callback((), move |alarm: Alarm, ()| setter.set(Some(alarm)));
    let setter = raised.setter();
    let end = use_callback((), move |(), ()| setter.set(None));
    let state = AlarmState {
        raised: (*raised).clone(),
        raise,
        end,
    };
    html! {
        <ContextProvider<AlarmState> context={state}>{ children.clone() }</ContextProvider<AlarmState>>
    }
}

#[hook]
pub(crate) fn use_alarm() -> AlarmState {
    let state = use_context::<AlarmState>();
    state.expect("every page is drawn inside LedgerProvider")
}
