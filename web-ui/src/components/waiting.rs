//! Why a job waits, in words.

use crate::texts::Texts;
use shared::api::jobs::{Hold, Lacking, PolicyWait, WaitingReason};

pub(crate) fn waiting_sentence(texts: &Texts, reason: &WaitingReason) -> String {
    let mut sentences = vec![reason_sentence(texts, reason)];
    if let Some(PolicyWait::Excludes { volunteers }) = reason.policy() {
        sentences.push(texts.say_with("waiting-policy-excludes", [("count", volunteers.into())]));
    }
    if reason.lacks_proven() {
        sentences.push(texts.say("waiting-trust-room"));
    }
    if let Some(lacking) = reason.lacking() {
        sentences.push(lacking_sentence(texts, &lacking));
    }
    sentences.join(" ")
}

/// How many volunteers are paused, and why. `None` if none is.
pub(crate) fn paused_sentence(texts: &Texts, count: u32, on_battery: u32) -> Option<String> {
    match (count, on_battery) {
        (0, _) => None,
        (_, 0) => Some(texts.say_with("waiting-paused", [("count", count.into())])),
        _ => Some(texts.say_with(
            "waiting-paused-battery",
            [("count", count.into()), ("battery", on_battery.into())],
        )),
    }
}

/// What keeps connected volunteers from a job.
pub(crate) fn lacking_sentence(texts: &Texts, lacking: &Lacking) -> String {
    let advise =
        |command: String| texts.say_with("waiting-lacking-command", [("command", command.into())]);
    let sentences = [
        paused_sentence(texts, lacking.paused, lacking.on_battery),
        lacking
            .refuted
            .then(|| texts.say("waiting-lacking-refuted")),
        lacking
            .only_public
            .then(|| texts.say("waiting-lacking-public")),
        lacking
            .other_project
            .then(|| texts.say("waiting-lacking-project")),
        lacking.needed_version().map(|version| {
            texts.say_with(
                "waiting-lacking-version",
                [("version", version.to_owned().into())],
            )
        }),
        lacking.loads_code.then(|| {
            if lacking.webassembly {
                texts.say("waiting-lacking-webassembly")
            } else {
                texts.say("waiting-lacking-compile")
            }
        }),
        lacking
            .memory_mib
            .map(|amount| texts.say_with("waiting-lacking-memory", [("amount", amount.into())])),
        lacking
            .module_mib
            .map(|amount| texts.say_with("waiting-lacking-module", [("amount", amount.into())])),
        lacking
            .files_mib
            .map(|amount| texts.say_with("waiting-lacking-files", [("amount", amount.into())])),
        lacking
            .wall_seconds
            .map(|amount| texts.say_with("waiting-lacking-wall", [("amount", amount.into())])),
        lacking.command().map(advise),
    ];
    sentences
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join(" ")
}

fn reason_sentence(texts: &Texts, reason: &WaitingReason) -> String {
    match *reason {
        WaitingReason::Inputs { missing } => {
            texts.say_with("waiting-inputs", [("missing", missing.into())])
        }
        WaitingReason::TooFewVolunteers {
            timed_out: true, ..
        } => texts.say("waiting-timeout"),
        WaitingReason::TooFewVolunteers {
            policy: Some(PolicyWait::Starting),
            ..
        } => texts.say("waiting-policy-starting"),
        WaitingReason::TooFewVolunteers {
            policy: Some(PolicyWait::Failed),
            ..
        } => texts.say("waiting-policy-failed"),
        WaitingReason::TooFewVolunteers {
            has_lone_votes: true,
            ..
        }
        | WaitingReason::TooFewNetworks {
            has_lone_votes: true,
            ..
        } => texts.say("waiting-confirmation"),
        WaitingReason::TooFewVolunteers {
            eligible, needed, ..
        } => texts.say_with(
            "waiting-volunteers",
            [("eligible", eligible.into()), ("needed", needed.into())],
        ),
        WaitingReason::OneMoreIfDisagree { eligible, trust } => texts.say_with(
            "waiting-one-more",
            [("eligible", eligible.into()), ("trust", trust.into())],
        ),
        WaitingReason::TooFewNetworks {
            networks, needed, ..
        } => texts.say_with(
            "waiting-networks",
            [("networks", networks.into()), ("needed", needed.into())],
        ),
        WaitingReason::TooFewProven { proven, needed } => texts.say_with(
            "waiting-proven",
            [("proven", proven.into()), ("needed", needed.into())],
        ),
        WaitingReason::ProvenOnly { proven, needed, .. } => texts.say_with(
            "waiting-proven-only",
            [("proven", proven.into()), ("needed", needed.into())],
        ),
        WaitingReason::PoolOnly {
            members, needed, ..
        } => texts.say_with(
            "waiting-pool-only",
            [("members", members.into()), ("needed", needed.into())],
        ),
        WaitingReason::Referee { tasks } => {
            texts.say_with("waiting-referee", [("tasks", tasks.into())])
        }
        WaitingReason::FEW_PROVEN => texts.say("waiting-few-proven"),
        WaitingReason::BUSY => texts.say("waiting-busy"),
        WaitingReason::AllBusy {
            held: Some(hold), ..
        } => match hold {
            Hold::Paused => texts.say("waiting-held-paused"),
            Hold::PausedByAdmin => texts.say("waiting-held-admin"),
            Hold::FuelQuota => texts.say("waiting-held-fuel"),
            Hold::StorageQuota => texts.say("waiting-held-storage"),
            Hold::FullDisk => texts.say("waiting-held-disk"),
            Hold::Unknown => texts.say("waiting-unknown"),
        },
        WaitingReason::BLOB_STORE => texts.say("waiting-blob-store"),
        WaitingReason::StorageQuorum { late: false, .. } => texts.say("waiting-recording"),
        WaitingReason::StorageQuorum { late: true, .. } => texts.say("waiting-quorum"),
        WaitingReason::Draining => texts.say("waiting-draining"),
        WaitingReason::Unknown => texts.say("waiting-unknown"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;

    #[test]
    fn a_job_that_is_slowed_by_few_proven_volunteers_names_the_remedy() {
        let reason = WaitingReason::FEW_PROVEN;
        let page = waiting_sentence(&Texts::whole(Language::English), &reason);
        for (words, remedy) in [
            (page, "Trust this room"),
            (reason.to_string(), "node trust-room"),
        ] {
            assert!(words.contains("too few proven volunteers"), "{words}");
            assert!(words.contains(remedy), "{words}");
        }
    }

    #[test]
    fn a_job_says_how_its_policy_keeps_it_waiting() {
        let texts = Texts::whole(Language::English);
        for (wait, words) in [
            (
                PolicyWait::Starting,
                "is running the job’s selection policy",
            ),
            (PolicyWait::Failed, "selection policy failed"),
            (
                PolicyWait::Excludes { volunteers: 3 },
                "2 are needed. Its selection policy excludes 3 connected volunteers.",
            ),
        ] {
            let reason = WaitingReason::TooFewVolunteers {
                eligible: 0,
                needed: 2,
                lacking: None,
                timed_out: false,
                policy: Some(wait),
                has_lone_votes: false,
            };
            let sentence = waiting_sentence(&texts, &reason);
            assert!(sentence.contains(words), "{sentence}");
        }
    }
}
