//! A certificate to print. Its figures do not come from the server: this browser counts the
//! volunteer's votes in entries that it has found on the ledger. Whoever opens its address does the
//! same.

use crate::api;
use crate::browser;
use crate::components::address::use_address;
use crate::components::compute::counts::as_number;
use crate::components::compute::helped::title;
use crate::components::ledger::titles::{JobTitles, use_job_titles};
use crate::components::ledger::{error::CheckErrorBox, whole::failure};
use crate::components::one_machine::OneMachine;
use crate::components::qr::qr_code;
use crate::ledger::{use_head, use_ledger_verification};
use crate::pages::me::credit_time;
use crate::polling::use_polled_every;
use crate::route::use_query_value;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::{Contribution, Contributor, Coverage, Head, VerificationState};
use shared::ids::{JobId, NodeKey};
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests for the volunteer's name, ms.
const NAME_EVERY_MS: u32 = 60_000;

#[derive(Properties, PartialEq)]
pub(crate) struct CertificatePageProps {
    pub(crate) node_key: NodeKey,
}

/// `?entries=` says in how many entries a printed certificate was counted.
#[component]
pub(crate) fn CertificatePage(&CertificatePageProps { node_key }: &CertificatePageProps) -> Html {
    let texts = use_texts();
    let now = use_head();
    let entries = use_query_value("entries").map_or(Ok(u64::MAX), |entries| entries.parse());
    html! {
        <>
            <header class="page-head tight no-print">
                <PageTitle text={texts.say("me-certificate")} />
                <p class="lead">{ texts.say("me-certificate-lead") }</p>
            </header>
            if let Some(error) = now.error.clone() {
                <CheckErrorBox {error} retry={now.retry.clone()} />
            }
            { match (entries, now.head.clone()) {
                (Err(_), _) => html! { <p role="alert" class="problem">{ texts.say("me-certificate-wrong-address") }</p> },
                (Ok(entries), Some(head)) => html! { <Count {head} of={Contributor { node_key, entries }} /> },
                (Ok(_), None) => html! { <p role="status" class="note">{ texts.say("ledger-loading") }</p> },
            } }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct CountProps {
    head: Rc<Head>,
    of: Contributor,
}

#[component]
fn Count(CountProps { head, of }: &CountProps) -> Html {
    let texts = use_texts();
    let of = *of;
    let verification = use_ledger_verification(head);
    let address = use_address();
    let titles = use_job_titles();
    let name = use_polled_every(NAME_EVERY_MS, of.node_key, async |key| {
        Some(api::node(&key).await?.name)
    })
    .flatten();
    let counted = verification
        .contribution
        .filter(|found| found.of.node_key == of.node_key);
    let print = Callback::from(|_: MouseEvent| {
        // Fails only in frames, which the policy forbids.
        let _ = browser::window().print();
    });
    let count = |coverage| verification.begin.reform(move |_| Some((of, coverage)));
    let done = verification.verified.map_or(0, |range| range.size);
    html! {
        <div class="stack">
            { failure(&texts, verification.state.as_ref()) }
            if verification.state == Some(VerificationState::Running) {
                <progress aria-labelledby="counting" max={head.size.to_string()} value={done.to_string()} />
                <p class="note" id="counting">{ texts.say_with("me-certificate-counting", [("done", done.into()), ("size", head.size.into())]) }</p>
                <p><button type="button" onclick={verification.stop.reform(|_| ())}>{ texts.say("ledger-whole-stop") }</button></p>
            } else if let Some(counted) = counted {
                if of.entries != u64::MAX && of.entries != counted.of.entries {
                    <p role="alert" class="problem">{ texts.say("me-certificate-too-short") }</p>
                }
                { certificate(&texts, head, &counted, name, &titles, &address.url) }
                <p class="no-print"><button type="button" id="print" class="primary" onclick={print}>{ texts.say("me-certificate-print") }</button></p>
                if counted.coverage == Coverage::Listed {
                    <p class="note no-print">{ texts.say_with("me-certificate-cost", [("count", head.size.into())]) }</p>
                    <p class="no-print"><button type="button" id="count-whole" onclick={count(Coverage::WholeLedger)}>{ texts.say("me-certificate-count-whole") }</button></p>
                }
            } else {
                <p><button type="button" id="count-votes" class="primary" onclick={count(Coverage::Listed)}>{ texts.say("me-certificate-count") }</button></p>
            }
        </div>
    }
}

fn certificate(
    texts: &Texts,
    head: &Head,
    counted: &Contribution,
    name: Option<String>,
    titles: &JobTitles,
    site: &str,
) -> Html {
    let Contributor { node_key, entries } = counted.of;
    let discarded = html! {
        if counted.discarded > 0 {
            <p class="notice" role="status" id="discarded">{ texts.say_with("me-certificate-discarded", [("count", counted.discarded.into())]) }</p>
        }
    };
    let Some([from, to]) = counted.period.filter(|_| counted.results > 0) else {
        if counted.discarded > 0 {
            return discarded;
        }
        return html! { <p role="status" id="no-contribution">{ texts.say("me-certificate-nothing") }</p> };
    };
    let address = format!("{site}/volunteers/{node_key}?entries={entries}");
    let code = qr_code(&address, texts.say("me-certificate-code"));
    let job_line = |&(id, results): &(JobId, u64)| {
        let name = title(texts, titles.find(id).unwrap_or_default(), "", id);
        let line = texts.say_with(
            "me-certificate-job",
            [("title", name.into()), ("count", results.into())],
        );
        html! { <li>{ line }</li> }
    };
    html! {
        <article class="certificate stack" id="certificate" aria-labelledby="certificate-heading">
            <h2 id="certificate-heading">{ texts.say("me-certificate-heading") }</h2>
            <p class="display">{ name.unwrap_or_else(|| texts.say("me-certificate-nameless")) }</p>
            <p>{ texts.say_with("me-certificate-period", [("from", texts.time(from).into()), ("to", texts.time(to).into())]) }</p>
            <dl class="numbers">
                <div><dt>{ texts.say_with("me-certificate-results", [("count", counted.results.into())]) }</dt><dd id="certified-results">{ texts.number(as_number(counted.results)) }</dd></div>
                <div><dt>{ texts.say_with("me-certificate-jobs", [("count", counted.jobs.into())]) }</dt><dd id="certified-jobs">{ texts.number(as_number(counted.jobs)) }</dd></div>
                <div><dt>{ texts.say("me-credit") }</dt><dd id="certified-hours">{ credit_time(texts, counted.fuel) }</dd></div>
            </dl>
            <h3>{ texts.say("me-certificate-top-jobs") }</h3>
            <ul id="certified-titles">{ for counted.top_jobs.iter().map(job_line) }</ul>
            <dl class="pairs">
                <dt>{ texts.say("me-certificate-key") }</dt><dd><code>{ node_key.to_string() }</code></dd>
                <dt>{ texts.say("status-ledger") }</dt><dd><code>{ &head.origin }</code></dd>
                <dt>{ texts.say("me-certificate-check") }</dt><dd><code id="certificate-address">{ address }</code>{ code }</dd>
            </dl>
            <p class="note">{ texts.say_with("me-certificate-limits", [("count", entries.into())]) }</p>
            if counted.coverage == Coverage::Listed {
                <p class="note" id="only-listed">{ texts.say("me-certificate-listed") }</p>
            }
            if counted.revoked_since > 0 {
                <p class="notice">{ texts.say_with("me-certificate-revoked", [("count", counted.revoked_since.into())]) }</p>
            }
            { discarded }
            if counted.was_banned {
                <p class="notice">{ texts.say("me-certificate-banned") }</p>
            }
            <OneMachine />
        </article>
    }
}
