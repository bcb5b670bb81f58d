//! Ledger entries in words.

use super::titles::JobTitles;
use crate::components::outcome::outcome_words;
use crate::components::short::short;
use crate::texts::Texts;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::entry::evidence::EvidenceKind;
use shared::ledger::entry::statement::Statement;
use shared::program::is_ad_hoc_name;
use shared::source::{Grant, Source};
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::fail::FailReason;
use shared::vote::outcome::Status;

pub(crate) fn kind_word(texts: &Texts, statement: &Statement) -> String {
    match statement {
        Statement::Job(..) => texts.say("entry-job"),
        Statement::Cert(_) => texts.say("entry-cert"),
        Statement::Fail(_) => texts.say("entry-fail"),
        Statement::Done(_) => texts.say("entry-done"),
        Statement::Void(_) => texts.say("entry-void"),
        Statement::Reuse(_) => texts.say("entry-same"),
        Statement::StandingJob(..) => texts.say("entry-order"),
        Statement::Prog(_) => texts.say("entry-prog"),
        Statement::Withdraw(_) => texts.say("entry-withdraw"),
        Statement::Source(..) => texts.say("entry-source"),
        Statement::Grant(_) => texts.say("entry-grant"),
        Statement::Study(_) => texts.say("entry-study"),
        Statement::Question(_) => texts.say("entry-question"),
        Statement::Total(_) => texts.say("entry-total"),
        Statement::Ban(_) => texts.say("entry-ban"),
        Statement::Evidence(_) => texts.say("entry-evid"),
        Statement::Policy(_) => texts.say("entry-policy"),
        Statement::Header(_) => texts.say("entry-header"),
    }
}

/// A sentence for each rule that was relaxed when the task was accepted.
pub(crate) fn relaxed(texts: &Texts, relaxed: Relaxed) -> impl Iterator<Item = String> {
    let rules = [
        (Relaxed::NETWORK, texts.say("entry-relaxed-network")),
        (Relaxed::UNPROVEN, texts.say("entry-relaxed-unproven")),
        (Relaxed::REFEREE, texts.say("entry-relaxed-referee")),
    ];
    let broken = rules
        .into_iter()
        .filter(move |(bit, _)| relaxed.contains(*bit));
    broken.map(|(_, words)| words)
}

fn source_line(texts: &Texts, source: &Source) -> String {
    let name = source.name.as_str();
    if source.takes_down() {
        return texts.say_with("entry-source-down-line", [("name", name.into())]);
    }
    texts.say_with(
        "entry-source-line",
        [("name", name.into()), ("version", source.version.into())],
    )
}

fn grant_line(texts: &Texts, grant: &Grant) -> String {
    let (name, keys) = (grant.name.as_str(), grant.keys.len());
    if grant.until_ms == Grant::TAKEN_BACK {
        return texts.say_with(
            "entry-grant-back-line",
            [("name", name.into()), ("keys", keys.into())],
        );
    }
    texts.say_with(
        "entry-grant-line",
        [("name", name.into()), ("keys", keys.into())],
    )
}

/// An entry in one sentence.
pub(crate) fn entry_line(texts: &Texts, titles: &JobTitles, statement: &Statement) -> String {
    match statement {
        Statement::Job(id, job) => texts.say_with(
            "entry-job-line",
            [
                ("job", titles.name(*id).into()),
                ("tasks", job.task_count.into()),
                ("trust", job.trust.into()),
            ],
        ),
        Statement::Cert(cert) => texts.say_with(
            "entry-cert-line",
            [
                ("task", cert.task.into()),
                ("job", titles.name(cert.job_id).into()),
                ("agree", cert.agree.len().into()),
                ("voted", voted(cert).into()),
                ("outcome", outcome_words(texts, &cert.outcome).into()),
            ],
        ),
        Statement::Fail(fail) => texts.say_with(
            "entry-fail-line",
            [
                ("task", fail.task.into()),
                ("job", titles.name(fail.job_id).into()),
                ("reason", fail_reason(texts, fail.reason).into()),
            ],
        ),
        Statement::Done(done) => texts.say_with(
            "entry-done-line",
            [
                ("job", titles.name(done.job_id).into()),
                ("accepted", done.accepted.into()),
                ("failed", done.failed.into()),
                ("reason", done_reason(texts, done.reason).into()),
            ],
        ),
        Statement::Void(void) => {
            texts.say_with("entry-void-line", [("index", void.cert_index.into())])
        }
        Statement::Reuse(reuse) => texts.say_with(
            "entry-same-line",
            [
                ("tasks", reuse.task_count().into()),
                ("job", titles.name(reuse.job_id).into()),
                ("earlier", titles.name(reuse.of_job).into()),
            ],
        ),
        Statement::StandingJob(_, standing) => {
            texts.say_with("entry-order-line", [("runs", standing.runs.into())])
        }
        Statement::Prog(prog) if is_ad_hoc_name(&prog.name) => texts.say("entry-upload-line"),
        Statement::Prog(prog) => texts.say_with(
            "entry-prog-line",
            [
                ("name", prog.name.as_str().into()),
                ("version", prog.version.as_str().into()),
            ],
        ),
        Statement::Withdraw(withdraw) => texts.say_with(
            "entry-withdraw-line",
            [
                ("name", withdraw.name.as_str().into()),
                ("version", withdraw.version.as_str().into()),
            ],
        ),
        Statement::Source(_, source) => source_line(texts, source),
        Statement::Grant(grant) => grant_line(texts, grant),
        Statement::Study(study) => {
            texts.say_with("entry-study-line", [("name", study.name.as_str().into())])
        }
        Statement::Question(_) => texts.say("entry-question-line"),
        Statement::Total(total) => {
            texts.say_with("entry-total-line", [("count", total.reports.into())])
        }
        Statement::Ban(ban) => {
            let node = short(&ban.node_key.to_string());
            if ban.banned {
                texts.say_with("entry-ban-line", [("node", node.into())])
            } else {
                texts.say_with("entry-unban-line", [("node", node.into())])
            }
        }
        Statement::Evidence(evidence) => match evidence.kind {
            EvidenceKind::DoubleVote => texts.say("entry-evid-vote"),
            EvidenceKind::DoubleHeader => texts.say("entry-evid-header"),
            EvidenceKind::RefutedVote => texts.say("entry-evid-refuted"),
            EvidenceKind::DoubleCheckpoint => texts.say("entry-evid-checkpoint"),
        },
        Statement::Policy(policy) => texts.say_with(
            "entry-policy-line",
            [
                ("version", policy.version.into()),
                ("threshold", threshold(&policy.text).into()),
                ("members", policy.ack.len().into()),
            ],
        ),
        Statement::Header(header) => {
            texts.say_with("entry-header-line", [("height", header.height.into())])
        }
    }
}

/// Number of counted votes. Seats that were never needed have none.
pub(super) fn voted(cert: &Cert) -> usize {
    cert.agree.len() + cert.dissent.len()
}

/// How many storage nodes must cosign, from a policy's line `group storage 2 s1 s2 s3`.
fn threshold(policy: &str) -> usize {
    let mut groups = policy
        .lines()
        .filter_map(|line| line.strip_prefix("group "));
    let threshold = groups.next().and_then(|group| group.split(' ').nth(1));
    threshold
        .and_then(|number| number.parse().ok())
        .unwrap_or(0)
}

pub(crate) fn fail_reason(texts: &Texts, reason: FailReason) -> String {
    match reason {
        FailReason::NoMajority => texts.say("entry-fail-majority"),
        FailReason::Unable => texts.say("entry-fail-unable"),
    }
}

pub(crate) fn done_reason(texts: &Texts, reason: DoneReason) -> String {
    match reason {
        DoneReason::Complete => texts.say("entry-done-complete"),
        DoneReason::Cancelled => texts.say("entry-done-cancelled"),
        DoneReason::Expired => texts.say("entry-done-expired"),
        DoneReason::Stopped => texts.say("entry-done-stopped"),
    }
}

pub(crate) const fn has_output(status: Status) -> bool {
    matches!(status, Status::Ok | Status::Exit)
}

#[cfg(test)]
mod tests {
    use super::threshold;
    use shared::ledger::fixture::quorum_policy;

    #[test]
    fn the_threshold_of_a_policy_stands_in_its_text() {
        let policy = quorum_policy();
        assert_eq!(threshold(&policy.to_string()), policy.threshold());
        assert_eq!(threshold("no policy"), 0);
    }
}
