//! Browser notifications when the open job ends or has waited long.

use super::known::{KnownJob, decided};
use super::verdict::message;
use crate::browser::{self, property};
use crate::components::waiting::waiting_sentence;
use crate::texts::{Texts, use_texts};
use gloo_timers::callback::Timeout;
use js_sys::{Array, Function, Object, Promise, Reflect};
use shared::api::jobs::Headline;
use submitter_core::stall::{LONG_STALL_MS, is_stalled};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct NotifyProps {
    pub(crate) job: KnownJob,
    /// Heading of the notifications.
    pub(crate) title: AttrValue,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Choice {
    Off,
    On,
    /// The user wants notifications, and the browser shows none.
    Refused,
}

/// A button that turns notifications on while the page is open. Shows nothing once the job has
/// ended, and in browsers without notifications.
#[component]
pub(crate) fn Notify(props: &NotifyProps) -> Html {
    let texts = use_texts();
    let choice = use_state_eq(|| Choice::Off);
    let is_on = *choice == Choice::On;
    use_end_notification(props, is_on);
    use_stall_notification(props, is_on);
    if props.job.has_ended() || api().is_err() {
        return Html::default();
    }
    let (label, note) = match *choice {
        Choice::Off => (texts.say("job-notify"), String::new()),
        Choice::On => (texts.say("job-notify-stop"), texts.say("job-notify-on")),
        Choice::Refused => (texts.say("job-notify"), texts.say("job-notify-refused")),
    };
    let (setter, title) = (choice.setter(), props.title.clone());
    let onclick = Callback::from(move |_: MouseEvent| {
        if is_on {
            setter.set(Choice::Off);
            return;
        }
        // Firefox takes the request only in response to a click (MDN, "Notifications API").
        let asked = request_permission();
        let (setter, title, words) = (setter.clone(), title.clone(), texts.say("job-notify-on"));
        spawn_local(async move {
            // A browser may grant the permission and still show none. The first one finds out.
            let is_shown = is_granted(asked).await && show(&title, &words);
            setter.set(if is_shown {
                Choice::On
            } else {
                Choice::Refused
            });
        });
    });
    html! {
        <div class="row">
            <button type="button" id="notify" aria-describedby="notify-note" {onclick}>{ label }</button>
            <span id="notify-note" class="note" role="status">{ note }</span>
        </div>
    }
}

#[hook]
fn use_end_notification(props: &NotifyProps, is_on: bool) {
    let texts = use_texts();
    let (job, title) = (props.job.clone(), props.title.clone());
    // An update may say that the job has ended while the numbers of its tasks are still old.
    let progress = job.progress.as_ref();
    let has_ended = progress.map_or_else(|| job.has_ended(), |known| known.job.state.has_ended());
    // A doubt that begins or ends later gets a notification of its own.
    let doubt = job.doubt();
    let level = doubt.as_ref().map(|verdict| verdict.level);
    use_effect_with((is_on && has_ended, level), move |(is_due, _)| {
        let headline = job.headline().filter(|_| *is_due);
        if let Some(words) = headline.and_then(|headline| end_words(&texts, headline)) {
            let doubt = doubt.map_or_else(String::new, |doubt| {
                format!(" · {}", message(&texts, &doubt))
            });
            show(&title, &format!("{words}{doubt}"));
        }
    });
}

/// Shows one notification for a long wait, and another one only after a task has finished.
#[hook]
fn use_stall_notification(props: &NotifyProps, is_on: bool) {
    let texts = use_texts();
    // Finished tasks at the last notification.
    let shown_at = use_mut_ref(|| None::<u32>);
    let words = use_mut_ref(String::new);
    let (tasks, _) = props.job.tasks().unwrap_or_default();
    let (headline, waiting) = (props.job.headline(), props.job.waiting());
    let is_waiting = headline.is_some_and(|headline| is_stalled(headline, waiting, tasks));
    // The reason may change while the timer runs.
    let reason = waiting.map(|reason| waiting_sentence(&texts, &reason));
    let mut sentences = Vec::from_iter(reason);
    if props.job.is_own() && props.job.stands_still() {
        sentences.push(texts.say("job-notify-here"));
    }
    *words.borrow_mut() = sentences.join(" ");
    let title = props.title.clone();
    let stalled_at = (is_on && is_waiting).then(|| decided(&tasks));
    use_effect_with(stalled_at, move |stalled_at| {
        let stalled_at = *stalled_at;
        let is_new = stalled_at.is_some() && stalled_at != *shown_at.borrow();
        let timer = is_new.then(|| {
            Timeout::new(LONG_STALL_MS, move || {
                *shown_at.borrow_mut() = stalled_at;
                show(&title, &words.borrow());
            })
        });
        move || drop(timer)
    });
}

/// `None` if the job has not ended.
fn end_words(texts: &Texts, headline: Headline) -> Option<String> {
    Some(match headline {
        Headline::Uploading | Headline::Running | Headline::Waiting | Headline::Paused => {
            return None;
        }
        Headline::Done => texts.say("common-job-done"),
        Headline::SomeFailed { failed } => {
            texts.say_with("common-job-some-failed", [("failed", failed.into())])
        }
        Headline::Failed => texts.say("common-job-failed"),
        Headline::Cancelled => texts.say("common-job-cancelled"),
        Headline::Expired => texts.say("common-job-expired"),
        Headline::Stopped => texts.say("common-job-stopped"),
    })
}

/// The class `Notification`. Bindings of web-sys would add to the script that every page loads.
fn api() -> Result<Function, JsValue> {
    property(&browser::window(), "Notification").dyn_into()
}

fn request_permission() -> Result<Promise, JsValue> {
    let class = api()?;
    let request: Function = property(&class, "requestPermission").dyn_into()?;
    request.call0(&class)?.dyn_into()
}

async fn is_granted(asked: Result<Promise, JsValue>) -> bool {
    let Ok(asked) = asked else { return false };
    let answer = JsFuture::from(asked).await.unwrap_or_default();
    answer.as_string().is_some_and(|word| word == "granted")
}

/// Returns whether the browser took the notification.
fn show(title: &str, words: &str) -> bool {
    let options = Object::new();
    let arguments = Array::of1(&JsValue::from_str(title));
    arguments.push(&options);
    Reflect::set(&options, &"body".into(), &JsValue::from_str(words)).is_ok()
        && api().is_ok_and(|class| Reflect::construct(&class, &arguments).is_ok())
}
