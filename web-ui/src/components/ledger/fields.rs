//! All fields of a ledger entry.

mod sums;

use super::search_link;
use super::votes::{ListedVote, Votes};
use super::words::{done_reason, fail_reason, has_output, kind_word, relaxed, voted};
use crate::components::bytes::bytes;
use crate::components::fuel::{exact_instructions, instructions};
use crate::components::outcome::outcome_words;
use crate::components::selection_policy::JobPolicy;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::ids::{Digest, JobId, SourceId, StandingJobId, UnixMs};
use shared::job::{Input, Job};
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::header::Header;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::entry::statement::Statement;
use shared::ledger::entry::void::{Void, VoidReason};
use shared::program::Prog;
use shared::source::{Grant, KEEP_ALL, Reach, Source};
use shared::standing_job::StandingJob;
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct FieldsProps {
    pub(crate) statement: Statement,
}

/// Name and value of a field.
type Pair = (String, Html);

/// The fields, and the votes if the entry lists any.
#[component]
pub(crate) fn Fields(FieldsProps { statement }: &FieldsProps) -> Html {
    let texts = use_texts();
    let pairs = pairs(&texts, statement);
    let votes = match statement {
        Statement::Cert(cert) => ListedVote::of_cert(cert),
        Statement::Fail(fail) => ListedVote::of(&fail.votes),
        Statement::Void(void) => ListedVote::of(&void.votes),
        _ => Vec::new(),
    };
    let policy_program = match statement {
        Statement::Job(_, spec) => spec.policy.program(),
        Statement::StandingJob(_, standing) => standing.job.policy.program(),
        _ => None,
    };
    let pair = |(name, value): Pair| html! { <><dt>{ name }</dt><dd>{ value }</dd></> };
    html! {
        <>
            <section class="stack" aria-labelledby="fields">
                <h2 id="fields">{ texts.say("entry-fields") }</h2>
                <dl class="pairs" id="entry-fields">
                    { pair((texts.say("entry-kind"), kind_word(&texts, statement).into())) }
                    { for pairs.into_iter().map(pair) }
                </dl>
                if let Some(program) = policy_program {
                    <JobPolicy {program} />
                }
            </section>
            <Votes {votes} />
        </>
    }
}

fn pairs(texts: &Texts, statement: &Statement) -> Vec<Pair> {
    match statement {
        Statement::Job(id, spec) => of_job(texts, *id, spec),
        Statement::Cert(cert) => of_cert(texts, cert),
        Statement::Fail(fail) => vec![
            job(texts, fail.job_id),
            number(texts.say("entry-task"), texts, fail.task),
            (
                texts.say("entry-reason"),
                fail_reason(texts, fail.reason).into(),
            ),
            number(texts.say("entry-attempt"), texts, fail.attempt),
            digest(texts.say("entry-input"), fail.input_sha256),
            found(texts.say("entry-module"), &fail.module_sha256),
        ],
        Statement::Done(done) => vec![
            job(texts, done.job_id),
            number(texts.say("entry-accepted"), texts, done.accepted),
            number(texts.say("entry-failed"), texts, done.failed),
            (
                texts.say("entry-reason"),
                done_reason(texts, done.reason).into(),
            ),
        ],
        Statement::Void(void) => of_void(texts, void),
        Statement::Reuse(reuse) => vec![
            job(texts, reuse.job_id),
            found(texts.say("entry-earlier-job"), &Digest(reuse.of_job.0)),
            number(texts.say("entry-tasks"), texts, reuse.task_count()),
        ],
        Statement::StandingJob(id, standing) => of_standing(texts, *id, standing),
        Statement::Prog(prog) => of_prog(texts, prog),
        Statement::Withdraw(withdraw) => vec![
            (texts.say("entry-name"), withdraw.name.clone().into()),
            (texts.say("entry-version"), withdraw.version.clone().into()),
            (texts.say("entry-reason"), withdraw.reason.clone().into()),
        ],
        Statement::Source(id, source) => of_source(texts, *id, source),
        Statement::Grant(grant) => of_grant(texts, grant),
        Statement::Study(study) => sums::of_study(texts, study),
        Statement::Question(open) => sums::of_question(texts, open),
        Statement::Total(total) => sums::of_total(texts, total),
        Statement::Ban(ban) => of_ban(texts, ban),
        Statement::Evidence(evidence) => vec![
            (
                texts.say("entry-first"),
                bytes(texts, evidence.first.len() as u64).into(),
            ),
            (
                texts.say("entry-second"),
                bytes(texts, evidence.second.len() as u64).into(),
            ),
        ],
        Statement::Policy(policy) => of_policy(texts, policy),
        Statement::Header(header) => of_header(texts, header),
    }
}

fn of_job(texts: &Texts, id: JobId, spec: &Job) -> Vec<Pair> {
    let input = match spec.input {
        Input::Chunks => texts.say("entry-input-chunks").into(),
        Input::Range(range) => {
            let range = format!("{} … {} / {}", range.start, range.end, range.chunk);
            html! { <>{ texts.say("entry-input-range") }{ " " }<code>{ range }</code></> }
        }
        Input::Subset { parent } => {
            html! { <>{ texts.say("entry-input-subset") }{ " " }{ search_link(&parent.to_string()) }</> }
        }
        Input::Source { source } => {
            html! { <>{ texts.say("entry-input-source") }{ " " }<code>{ source.to_string() }</code></> }
        }
    };
    let limits = spec.limits;
    let memory = bytes(texts, u64::from(limits.memory_pages) << 16);
    vec![
        job(texts, id),
        number(texts.say("entry-tasks"), texts, spec.task_count),
        number(texts.say("entry-trust"), texts, spec.trust),
        (
            texts.say("entry-choosing"),
            html! { <code>{ spec.policy.to_string() }</code> },
        ),
        (
            texts.say("entry-submitter"),
            html! { <code>{ spec.submitter_key.to_string() }</code> },
        ),
        found(texts.say("entry-module"), &spec.module_sha256),
        digest(texts.say("entry-manifest"), spec.manifest_sha256),
        (texts.say("entry-input-kind"), input),
        digest(texts.say("entry-input-root"), spec.input_root),
        (
            texts.say("entry-limit-fuel"),
            instructions(texts, limits.fuel).into(),
        ),
        (texts.say("entry-limit-memory"), memory.into()),
        (
            texts.say("entry-limit-output"),
            bytes(texts, u64::from(limits.output_bytes)).into(),
        ),
    ]
}

fn of_standing(texts: &Texts, id: StandingJobId, standing: &StandingJob) -> Vec<Pair> {
    let mut pairs = vec![
        digest(texts.say("entry-order-id"), Digest(id.0)),
        number(texts.say("entry-order-runs"), texts, standing.runs),
        (
            texts.say("entry-order-until"),
            time(texts, standing.until_ms),
        ),
    ];
    let published = standing.publishes.iter();
    pairs.extend(published.map(|published| {
        let name = published.name.clone();
        (texts.say("entry-order-publishes"), name.into())
    }));
    // Its job has no id of its own, as only the runs are jobs.
    let of_job = of_job(texts, JobId(id.0), &standing.job).into_iter();
    pairs.extend(of_job.skip(1));
    pairs
}

fn of_cert(texts: &Texts, cert: &Cert) -> Vec<Pair> {
    let majority = texts.say_with(
        "entry-majority",
        [
            ("agree", cert.agree.len().into()),
            ("voted", voted(cert).into()),
        ],
    );
    let mut pairs = vec![
        job(texts, cert.job_id),
        number(texts.say("entry-task"), texts, cert.task),
        (texts.say("entry-votes"), majority.into()),
        number(texts.say("entry-chosen"), texts, cert.chosen),
    ];
    pairs.extend(of_outcome(texts, &cert.outcome));
    pairs.extend([
        number(texts.say("entry-attempt"), texts, cert.attempt),
        digest(texts.say("entry-input"), cert.input_sha256),
        found(texts.say("entry-module"), &cert.module_sha256),
    ]);
    let relaxed = relaxed(texts, cert.relaxed);
    pairs.extend(relaxed.map(|words| (texts.say("entry-relaxed"), words.into())));
    pairs
}

fn of_outcome(texts: &Texts, outcome: &Outcome) -> Vec<Pair> {
    let mut pairs = vec![
        (
            texts.say("entry-outcome"),
            outcome_words(texts, outcome).into(),
        ),
        (
            texts.say("entry-fuel"),
            exact_instructions(texts, outcome.fuel).into(),
        ),
    ];
    if has_output(outcome.status) {
        pairs.push((
            texts.say("entry-output"),
            bytes(texts, outcome.output_len).into(),
        ));
        pairs.push(digest(
            texts.say("entry-output-hash"),
            outcome.output_sha256,
        ));
    }
    pairs
}

fn of_void(texts: &Texts, void: &Void) -> Vec<Pair> {
    let reason = match void.reason {
        VoidReason::Referee => texts.say("entry-void-referee"),
        VoidReason::Audit => texts.say("entry-void-audit"),
    };
    let index = void.cert_index;
    let cert = texts.say_with("ledger-entry", [("index", index.into())]);
    let mut pairs = vec![
        (
            texts.say("entry-void-cert"),
            html! { <PageLink to={Route::Entry { index }}>{ cert }</PageLink> },
        ),
        (texts.say("entry-reason"), reason.into()),
    ];
    let referee = void.referee.iter();
    pairs.extend(referee.flat_map(|referee| of_outcome(texts, &referee.outcome)));
    pairs
}

fn of_prog(texts: &Texts, prog: &Prog) -> Vec<Pair> {
    vec![
        (texts.say("entry-name"), prog.name.clone().into()),
        (texts.say("entry-version"), prog.version.clone().into()),
        (
            texts.say("entry-publisher"),
            html! { <code>{ prog.publisher_key.to_string() }</code> },
        ),
        found(texts.say("entry-module"), &prog.module_sha256),
        digest(texts.say("entry-original"), prog.original_sha256),
        digest(texts.say("entry-manifest"), prog.manifest_sha256),
        number(texts.say("entry-rewriter"), texts, prog.rewriter),
    ]
}

fn of_source(texts: &Texts, id: SourceId, source: &Source) -> Vec<Pair> {
    let reach = match source.reach {
        Reach::Readers => texts.say("entry-reach-readers"),
        Reach::Everybody => texts.say("entry-reach-everybody"),
    };
    let keep = match source.keep {
        KEEP_ALL => texts.say("entry-keep-all"),
        keep => texts.number(keep),
    };
    let code = |text: String| html! { <code>{ text }</code> };
    let version = texts.say_with("ledger-number", [("number", source.version.into())]);
    let mut pairs: Vec<Pair> = vec![
        (texts.say("entry-name"), source.name.clone().into()),
        (texts.say("entry-version"), version.into()),
        (texts.say("entry-title"), source.title.clone().into()),
        (texts.say("entry-about"), source.about.clone().into()),
        (texts.say("entry-owner"), code(source.owner_key.to_string())),
        (texts.say("entry-reach"), reach.into()),
        number(texts.say("entry-chunks"), texts, source.chunk_count),
        (texts.say("entry-size"), bytes(texts, source.bytes).into()),
        (texts.say("entry-split"), code(source.split.clone())),
        (texts.say("entry-keep"), keep.into()),
        digest(texts.say("entry-input-root"), source.root),
        (texts.say("entry-source-id"), code(id.to_string())),
    ];
    let copy = source.copy_of.map(|original| code(original.to_string()));
    pairs.extend(copy.map(|original| (texts.say("entry-copy-of"), original)));
    pairs.extend(source.made_by.map(|id| {
        let link = search_link(&id.to_string());
        (texts.say("entry-made-by"), link)
    }));
    pairs
}

fn of_grant(texts: &Texts, grant: &Grant) -> Vec<Pair> {
    let until = match grant.until_ms {
        None => texts.say("entry-grant-for-ever"),
        Grant::TAKEN_BACK => texts.say("entry-grant-back"),
        Some(until) => texts.time(until),
    };
    let keys = grant.keys.iter();
    let keys = keys.map(|key| html! { <><code>{ key.to_string() }</code>{ " " }</> });
    vec![
        (texts.say("entry-name"), grant.name.clone().into()),
        (texts.say("entry-grant-until"), until.into()),
        (texts.say("entry-grant-keys"), keys.collect()),
    ]
}

fn of_ban(texts: &Texts, ban: &Ban) -> Vec<Pair> {
    let until = match (ban.banned, ban.until_ms) {
        (false, _) => texts.say("entry-ban-over"),
        (true, None) => texts.say("entry-ban-for-ever"),
        (true, Some(until)) => texts.time(until),
    };
    vec![
        (
            texts.say("entry-node"),
            search_link(&ban.node_key.to_string()),
        ),
        (texts.say("entry-ban-until"), until.into()),
        (texts.say("entry-reason"), ban.reason.clone().into()),
    ]
}

fn of_policy(texts: &Texts, policy: &PolicyEntry) -> Vec<Pair> {
    let text = html! { <pre tabindex="0" aria-label={texts.say("entry-policy-text")}>{ &policy.text }</pre> };
    vec![
        number(texts.say("entry-version"), texts, policy.version),
        (
            texts.say("entry-leader"),
            html! { <code>{ policy.leader_key.to_string() }</code> },
        ),
        (texts.say("entry-policy-text"), text),
    ]
}

/// Fields of a header. The page of its block shows them, too.
pub(crate) fn of_header(texts: &Texts, header: &Header) -> Vec<Pair> {
    let height = header.height;
    let number = |value: u64| texts.say_with("ledger-number", [("number", value.into())]);
    let block = texts.say_with("ledger-block", [("height", height.into())]);
    vec![
        (
            texts.say("ledger-height"),
            html! { <PageLink to={Route::Block { height }}>{ block }</PageLink> },
        ),
        (texts.say("ledger-time"), time(texts, header.time_ms)),
        (
            texts.say("ledger-entries"),
            texts.number(header.count).into(),
        ),
        (
            texts.say("entry-first-index"),
            number(header.first_index).into(),
        ),
        (texts.say("entry-epoch"), number(header.epoch).into()),
        digest(texts.say("entry-prev"), header.prev_header_hash),
        digest(texts.say("entry-body-root"), header.body_root),
        digest(texts.say("entry-log-root"), header.log_root),
        digest(texts.say("entry-policy-hash"), header.policy_sha256),
        (
            texts.say("entry-leader"),
            html! { <code>{ header.leader_key.to_string() }</code> },
        ),
    ]
}

fn time(texts: &Texts, at: UnixMs) -> Html {
    texts.time(at).into()
}

fn job(texts: &Texts, id: JobId) -> Pair {
    let link = html! {
        <>
            { search_link(&id.to_string()) }{ " " }
            <PageLink to={Route::Job { id }}>{ texts.say("ledger-job-page") }</PageLink>
        </>
    };
    (texts.say("entry-job-id"), link)
}

fn number(name: String, texts: &Texts, value: impl Into<f64>) -> Pair {
    (name, texts.number(value).into())
}

fn digest(name: String, hash: Digest) -> Pair {
    (name, html! { <code>{ hash.to_string() }</code> })
}

fn found(name: String, hash: &Digest) -> Pair {
    (name, search_link(&hash.to_string()))
}
