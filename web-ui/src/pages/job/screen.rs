//! Full-screen view of a job, for a projector: the picture or the tasks, who helps, and how to
//! join.

use crate::browser;
use crate::components::job::head::trouble_sentence;
use crate::components::job::helpers::helpers_sentence;
use crate::components::job::invitation::nobody_can_join;
use crate::components::job::known::{KnownJob, KnownJobProps};
use crate::components::job::progress::drawing;
use crate::components::job::time_line::time_line;
use crate::components::job::verdict::message;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::site::SiteAddress;
use crate::submitter::use_answer;
use crate::texts::{Texts, use_texts};
use crate::wake_lock::use_wake_lock;
use page_protocol::requests::tools::{DrawQrCode, QrCode};
use page_protocol::submit::ErrorCode;
use shared::ids::{JobId, UnixMs};
use std::collections::BTreeMap;
use yew::prelude::*;

/// Time for which a name is marked as new, ms.
const NEW_MS: u64 = 30_000;

#[derive(Properties, PartialEq)]
pub(super) struct ScreenProps {
    pub(super) id: JobId,
    pub(super) job: KnownJob,
    pub(super) title: AttrValue,
    /// Address of this site, as others open it.
    pub(super) address: SiteAddress,
    /// Why there is no newer report.
    pub(super) error: Option<ErrorCode>,
}

/// The frame leaves its header and footer away and gives the main part the class `present`.
#[component]
pub(super) fn Screen(props: &ScreenProps) -> Html {
    let texts = use_texts();
    use_wake_lock(true);
    let ScreenProps { id, job, title, .. } = props;
    let (tasks, count) = job.tasks().unwrap_or_default();
    let tab = job.tab_title(title);
    html! {
        <>
            { drawing(&texts, job) }
            <aside>
                <PageTitle text={title.clone()} title={AttrValue::from(tab)} />
                <p class="count" id="screen-count">
                    <span>{ texts.number(tasks.stored) }</span>
                    <small>{ texts.say_with("job-done-of", [("count", count.into())]) }</small>
                </p>
                if let Some(verdict) = job.doubt() {
                    <p role="status">{ message(&texts, &verdict) }</p>
                }
                // Nobody at the projector would notice that the picture stands still.
                if let Some(code) = props.error {
                    <p role="alert" id="screen-trouble">{ trouble_sentence(&texts, code) }</p>
                }
                { time_line(&texts, job) }
                <Names job={job.clone()} />
                <div class="join tight">
                    { match props.address.lets_others_compute() {
                        Some(true) => html! { <Join text={job.invitation(&props.address.url)} /> },
                        Some(false) => nobody_can_join(&texts),
                        None => Html::default(),
                    } }
                    <p class="note"><PageLink to={Route::Job { id: *id }}>{ texts.say("job-screen-back") }</PageLink></p>
                </div>
            </aside>
        </>
    }
}

/// When each name came. Those that were there from the beginning have no time.
#[derive(Debug, Default)]
struct Arrivals(Option<BTreeMap<String, Option<UnixMs>>>);

impl Arrivals {
    fn note<'a>(&mut self, names: impl Iterator<Item = &'a str>, now: UnixMs) {
        let is_beginning = self.0.is_none();
        let known = self.0.get_or_insert_default();
        for name in names {
            let came = (!is_beginning).then_some(now);
            known.entry(name.to_owned()).or_insert(came);
        }
    }

    fn is_new(&self, name: &str, now: UnixMs) -> bool {
        let came = self.0.as_ref().and_then(|known| *known.get(name)?);
        came.is_some_and(|at| now.since(at) < NEW_MS)
    }
}

/// Who helps. New names are marked for a while.
#[component]
fn Names(KnownJobProps { job }: &KnownJobProps) -> Html {
    let texts = use_texts();
    let arrivals = use_mut_ref(Arrivals::default);
    let Some(progress) = &job.progress else {
        return Html::default();
    };
    let now = browser::now();
    let names = || progress.helpers.iter().map(|helper| helper.name.as_str());
    arrivals.borrow_mut().note(names(), now);
    let arrivals = arrivals.borrow();
    let all = names().map(|name| name_line(&texts, name, arrivals.is_new(name, now)));
    html! {
        <div class="tight">
            <h2>{ helpers_sentence(&texts, progress.job.helpers, job.has_ended()) }</h2>
            if !progress.helpers.is_empty() {
                <ul class="names" role="list" id="screen-names">{ for all }</ul>
            }
        </div>
    }
}

fn name_line(texts: &Texts, name: &str, is_new: bool) -> Html {
    if is_new {
        html! { <li class="new">{ texts.say_with("job-screen-new", [("name", name.into())]) }</li> }
    } else {
        html! { <li>{ name }</li> }
    }
}

#[derive(Properties, PartialEq)]
struct JoinProps {
    /// The address, in letters and as a QR code.
    text: String,
}

#[component]
fn Join(JoinProps { text }: &JoinProps) -> Html {
    let texts = use_texts();
    let code = use_answer(Some(DrawQrCode { text: text.clone() }), ());
    let label = texts.say_with("job-screen-code", [("address", text.as_str().into())]);
    // People copy the address from the wall. A line ends after a slash, not within the name.
    let parts = text
        .split_inclusive('/')
        .map(|part| html! { <>{ part }<wbr /></> });
    html! {
        <>
            if code.error.is_some() {
                <p role="alert">{ texts.say("job-screen-no-code") }</p>
            } else if let Some(QrCode { side, path }) = code.answer.as_deref() {
                <svg class="qr" id="qr" viewBox={format!("0 0 {side} {side}")} role="img" aria-label={label} shape-rendering="crispEdges"><path d={path.clone()} /></svg>
            }
            <p>{ texts.say("job-screen-join") }<strong id="screen-address">{ for parts }</strong></p>
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_new_for_a_while_unless_it_was_there_from_the_beginning() {
        let mut arrivals = Arrivals::default();
        arrivals.note(["Mira"].into_iter(), UnixMs(1_000));
        arrivals.note(["Mira", "Theo"].into_iter(), UnixMs(2_000));
        arrivals.note(["Theo", "Mira"].into_iter(), UnixMs(9_000));
        let is_new = |name, at| arrivals.is_new(name, UnixMs(at));
        assert!(is_new("Theo", 9_000) && !is_new("Mira", 9_000));
        assert!(!is_new("Theo", 2_000 + NEW_MS) && !is_new("Ida", 9_000));
    }

    #[test]
    fn the_first_volunteer_of_all_is_new_too() {
        let mut arrivals = Arrivals::default();
        arrivals.note([].into_iter(), UnixMs(1_000));
        arrivals.note(["Mira"].into_iter(), UnixMs(2_000));
        assert!(arrivals.is_new("Mira", UnixMs(3_000)));
    }
}
