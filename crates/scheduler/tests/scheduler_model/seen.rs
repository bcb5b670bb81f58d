//! Coverage of the model test. If a run no longer reaches a rule, it proves nothing about it.

use scheduler::{Decision, Effect, NodeFact};
use shared::volunteer::protocol::{RejectReason, Settlement};
use shared::vote::cert::Relaxed;
use shared::vote::fail::FailReason;

/// What the runs must reach at least once, all together.
pub(crate) const EVERYTHING: [&str; 34] = [
    "accepted",
    "accepted after disputes",
    "dissent",
    "networks relaxed",
    "newcomers relaxed",
    "no majority",
    "unable",
    "cancel",
    "output asked",
    "output missing",
    "outvoted",
    "task failed",
    "double vote",
    "replay",
    "superseded",
    "expired",
    "job waits",
    "node idles",
    "invalid",
    "seat by lot",
    "late dissent",
    "sealed dispute",
    "restored dispute",
    "unresolved",
    "check agrees",
    "check ends without a vote",
    "round",
    "caught",
    "refuted",
    "late seat",
    "referee asked",
    "settled by the referee",
    "lie",
    "void",
];

/// The items of [`EVERYTHING`] that an effect shows.
pub(crate) fn name(effect: &Effect) -> Vec<&'static str> {
    match effect {
        Effect::Decided(Decision::Accepted(accepted)) => {
            let marks = [
                (true, "accepted"),
                (accepted.attempt > 1, "accepted after disputes"),
                (accepted.referee.is_some(), "settled by the referee"),
                (!accepted.dissent.is_empty(), "dissent"),
                (
                    accepted.relaxed.contains(Relaxed::NETWORK),
                    "networks relaxed",
                ),
                (
                    accepted.relaxed.contains(Relaxed::UNPROVEN),
                    "newcomers relaxed",
                ),
            ];
            marks
                .into_iter()
                .filter(|(holds, _)| *holds)
                .map(|(_, name)| name)
                .collect()
        }
        Effect::Decided(Decision::Failed(failed)) => vec![match failed.reason {
            FailReason::NoMajority => "no majority",
            FailReason::Unable => "unable",
        }],
        Effect::Cancel { .. } => vec!["cancel"],
        Effect::NeedOutput { .. } => vec!["output asked"],
        Effect::JobWaiting { .. } => vec!["job waits"],
        Effect::Idle { .. } => vec!["node idles"],
        Effect::Settled { settlement, .. } => vec![match settlement {
            Settlement::Accepted { .. } => return Vec::new(),
            Settlement::Superseded => "superseded",
            Settlement::Rejected(RejectReason::Outvoted) => "outvoted",
            Settlement::Rejected(RejectReason::TaskFailed) => "task failed",
            Settlement::Rejected(RejectReason::BadOutput) => "output missing",
            Settlement::Rejected(other) => panic!("only the hub says {other:?}"),
        }],
        Effect::Record { what, .. } => vec![match what {
            NodeFact::DoubleVote(_) => "double vote",
            NodeFact::Replayed => "replay",
            NodeFact::Expired => "expired",
            NodeFact::Invalid => "invalid",
            _ => return Vec::new(),
        }],
        Effect::LateDissent { .. } => vec!["late dissent"],
        Effect::Unresolved { .. } => vec!["unresolved"],
        Effect::Caught { .. } => vec!["caught"],
        Effect::Refuted(_) => vec!["refuted"],
        Effect::Checked(checked) if checked.agree.is_empty() => vec!["check ends without a vote"],
        Effect::Checked(_) => vec!["check agrees"],
        Effect::Referee { .. } => vec!["referee asked"],
        Effect::Lied { .. } => vec!["lie"],
        Effect::Void(_) => vec!["void"],
        Effect::Assign { .. }
        | Effect::Attempt { .. }
        | Effect::Reputation { .. }
        | Effect::Disputed { .. }
        | Effect::Lifted(_)
        | Effect::Resolved { .. } => Vec::new(),
    }
}
