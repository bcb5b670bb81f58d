//! What the browser reports about the machine: battery, CPU pressure, visibility. Browsers without
//! one of these APIs report nothing.

use crate::browser;
use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

/// Reports whether the machine runs on battery, now and after each change.
pub(super) fn watch_battery(report: impl Fn(bool) + 'static) {
    spawn_local(async move {
        // Fails in browsers without this API.
        let _ = try_watch_battery(report).await;
    });
}

async fn try_watch_battery(report: impl Fn(bool) + 'static) -> Result<(), JsValue> {
    let navigator = browser::window().navigator();
    let ask: Function = Reflect::get(&navigator, &"getBattery".into())?.dyn_into()?;
    let manager = JsFuture::from(ask.call0(&navigator)?.dyn_into::<Promise>()?).await?;
    let on_battery = {
        let manager = manager.clone();
        move || Reflect::get(&manager, &"charging".into()).is_ok_and(|charging| charging.is_falsy())
    };
    report(on_battery());
    let changed = Closure::<dyn FnMut()>::new(move || report(on_battery()));
    Reflect::set(&manager, &"onchargingchange".into(), changed.as_ref())?;
    changed.forget(); // listens as long as the page lives
    Ok(())
}

/// Reports whether the CPU is at its limit.
pub(super) fn watch_pressure(report: impl Fn(bool) + 'static) {
    // Fails in browsers without this API, and where the user has forbidden it.
    let _ = try_watch_pressure(report);
}

fn try_watch_pressure(report: impl Fn(bool) + 'static) -> Result<(), JsValue> {
    let observer: Function =
        Reflect::get(&browser::window(), &"PressureObserver".into())?.dyn_into()?;
    let changed = Closure::<dyn FnMut(Array)>::new(move |records: Array| {
        let newest = records.get(records.length().saturating_sub(1));
        if let Ok(state) = Reflect::get(&newest, &"state".into()) {
            report(state == "critical");
        }
    });
    let observer = Reflect::construct(&observer, &Array::of1(changed.as_ref()))?;
    changed.forget(); // listens as long as the page lives
    let options = Object::new();
    Reflect::set(&options, &"sampleInterval".into(), &5000.into())?;
    let observe: Function = Reflect::get(&observer, &"observe".into())?.dyn_into()?;
    let observing: Promise = observe
        .call2(&observer, &"cpu".into(), &options)?
        .dyn_into()?;
    spawn_local(async move {
        // If the browser refuses, there are no reports.
        let _ = JsFuture::from(observing).await;
    });
    Ok(())
}

/// Reports whether a phone or tablet hides the page. Other machines compute in the background, too.
pub(super) fn watch_hidden(report: impl Fn(bool) + 'static) {
    if !browser::is_phone() {
        return;
    }
    let changed = Closure::<dyn FnMut()>::new(move || report(browser::document().hidden()));
    // Cannot fail: the name is a constant.
    let _ = browser::document()
        .add_event_listener_with_callback("visibilitychange", changed.as_ref().unchecked_ref());
    changed.forget(); // listens as long as the page lives
}

/// Reports when the page is left (`false`), and when the browser shows it again from its cache
/// (`true`).
pub(super) fn watch_leaving(report: impl Fn(bool) + 'static) {
    let happened = Closure::<dyn FnMut(_)>::new(move |event: web_sys::Event| {
        let is_shown = event.type_() == "pageshow";
        let persisted = Reflect::get(&event, &"persisted".into()).is_ok_and(|yes| yes.is_truthy());
        if !is_shown || persisted {
            report(is_shown);
        }
    });
    for name in ["pagehide", "pageshow"] {
        // Cannot fail: the names are constants.
        let _ = browser::window()
            .add_event_listener_with_callback(name, happened.as_ref().unchecked_ref());
    }
    happened.forget(); // listens as long as the page lives
}

/// Reports each change that another tab makes to localStorage. The new value can be read by then
/// (HTML Standard, "The Storage interface", broadcast).
pub(super) fn watch_storage(report: impl Fn() + 'static) {
    let changed = Closure::<dyn Fn()>::new(report);
    // Cannot fail: the name is a constant.
    let _ = browser::window()
        .add_event_listener_with_callback("storage", changed.as_ref().unchecked_ref());
    changed.forget(); // listens as long as the page lives
}
