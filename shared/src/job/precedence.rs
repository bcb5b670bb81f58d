//! Which result counts for a task that a job and its reruns have decided more than once (LEDGER.md
//! section 2). Readers, proof bundles and the coordinator all decide that here.
//!
//! The newest answer counts, and without any the newest other decision. An exit code that counts as
//! success is an answer like status 0, and any other exit code is a failure like a trap.

use crate::guest::exit_codes::SuccessCodes;
use crate::job::results::TaskFate;
use crate::vote::outcome::Outcome;

/// How good a result is, whatever its age. A better one is greater.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// The task is not decided, or its decision is not on the ledger yet.
    #[default]
    Open,
    /// The guest has failed, or no outcome was accepted.
    Failed,
    /// It has an output that counts.
    Answered,
}

/// The place of a result among those of its task. The greatest one counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Precedence {
    // The order of the fields is the rule.
    rank: Rank,
    index: u64,
}

impl Rank {
    /// `accepted` is `None` if the task was decided without an outcome.
    pub fn of_decision(accepted: Option<&Outcome>, success: &SuccessCodes) -> Self {
        if accepted.is_some_and(|outcome| success.accept(outcome)) {
            Self::Answered
        } else {
            Self::Failed
        }
    }

    /// The reader's exit codes have decided the `fate` already.
    pub const fn of_fate<P>(fate: &TaskFate<P>) -> Self {
        match fate {
            TaskFate::Open => Self::Open,
            TaskFate::NotOk(_) | TaskFate::Failed(_) => Self::Failed,
            TaskFate::Ok(_) => Self::Answered,
        }
    }

    /// `index` is that of the result's entry on the ledger, or of the Reuse entry that took it.
    pub const fn at(self, index: u64) -> Precedence {
        Precedence { rank: self, index }
    }
}

impl Precedence {
    /// Whether this result counts instead of that of an `older_job`. Exports know no indexes, so the
    /// newer job wins a tie.
    pub fn replaces(self, older_job: Self) -> bool {
        self >= older_job
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vote::outcome::Status;

    /// Whether the newer of two decisions counts, if exit code 10 is an answer.
    fn newer_counts(older: Option<Outcome>, newer: Option<Outcome>) -> bool {
        let success = "10".parse().unwrap();
        let older = Rank::of_decision(older.as_ref(), &success).at(5);
        let newer = Rank::of_decision(newer.as_ref(), &success).at(9);
        assert_ne!(newer.replaces(older), older.replaces(newer));
        newer.replaces(older)
    }

    #[test]
    fn the_newest_answer_counts_and_without_one_the_newest_failure() {
        let answers = [Outcome::ok(b"a", 1), Outcome::exit(10, b"b", 1)].map(Some);
        let failures = [
            Some(Outcome::exit(1, b"c", 1)),
            Some(Outcome::failed(Status::OutOfFuel, 1)),
            None,
        ];
        for kind in [&answers[..], &failures] {
            for older in kind {
                for newer in kind {
                    assert!(newer_counts(*older, *newer), "{older:?}, {newer:?}");
                }
            }
        }
        for answer in answers {
            for failure in failures {
                assert!(newer_counts(failure, answer), "{failure:?}, {answer:?}");
                assert!(!newer_counts(answer, failure), "{answer:?}, {failure:?}");
            }
        }
    }

    #[test]
    fn without_indexes_the_newer_job_counts_once_it_has_decided() {
        assert!(Rank::Answered.at(0).replaces(Rank::Answered.at(0)));
        assert!(!Rank::Open.at(0).replaces(Rank::Failed.at(0)));
    }
}
