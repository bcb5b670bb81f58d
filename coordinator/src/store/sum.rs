//! Private sums: studies with their admissions, questions, and the coordinator's part of their
//! aggregation.

mod aggregation;
mod deletion;
mod question;
pub(super) mod recording;
mod study;

pub use aggregation::{Closing, ReportAdded};
pub use question::QuestionRecord;
pub use study::StudyRecord;

/// Deletes up to `$2` rows of questions that ended before `$1`: who contributed, and the shares.
pub(super) const FORGET: [&str; 2] = [
    "DELETE FROM reports WHERE (question, contributor) IN (SELECT r.question, r.contributor \
     FROM questions q JOIN reports r ON r.question = q.num WHERE q.ended_at_ms < $1 LIMIT $2)",
    "DELETE FROM total_shares WHERE question IN (SELECT s.question \
     FROM total_shares s JOIN questions q ON q.num = s.question WHERE q.ended_at_ms < $1 LIMIT $2)",
];
