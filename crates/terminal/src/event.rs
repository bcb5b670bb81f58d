//! Messages for a client program, which reads codes instead of sentences.

use crate::remedy::remedies_in;
use serde::Serialize;
use serde_json::{Value, json};
use shared::ids::JobId;

/// What a message is about. docs/reference/pool.md lists the codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Code {
    /// Anything that has no other code.
    Note,
    Warning,
    /// A warning that the trial has written files which would not come back.
    LostFiles,
    /// The job is on its way to the coordinator.
    Posting,
    /// The coordinator has the job, though perhaps not yet its inputs.
    Posted,
    /// How many tasks have a result.
    Progress,
    /// What the command or the job is busy with.
    State,
    /// A state that lasts until an operator trusts more volunteers.
    FewProven,
    /// The job will not finish by itself.
    Standstill,
    /// Tasks run again with a higher limit, or cannot.
    Rerun,
}

#[derive(Debug)]
pub struct Event<'a> {
    pub code: Code,
    pub job_id: Option<JobId>,
    pub message: &'a str,
    pub progress: Option<TaskProgress>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct TaskProgress {
    pub done: u32,
    pub total: u32,
}

impl Event<'_> {
    /// Warnings all begin alike, so that those who write them need no code.
    pub fn to_value(&self) -> Value {
        let (code, message) = match (self.code, self.message.strip_prefix("Warning: ")) {
            (Code::Note, Some(text)) => (Code::Warning, text),
            (code, text) => (code, text.unwrap_or(self.message)),
        };
        let mut event = json!({ "code": code, "job_id": self.job_id, "message": message });

        if let Some(fields) = event.as_object_mut() {
            let remedies = remedies_in(message);
            if !remedies.is_empty() {
                fields.insert("remedies".to_owned(), json!(remedies));
            }
            if let Some(progress) = self.progress {
                fields.insert("progress".to_owned(), json!(progress));
            }
        }
        event
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_line_that_begins_as_a_warning_is_one() {
        for (given, text, code, message) in [
            (Code::Note, "Warning: slow", "warning", "slow"),
            (Code::Note, "  Warning: slow", "note", "  Warning: slow"),
            (Code::LostFiles, "Warning: lost", "lost_files", "lost"),
        ] {
            let event = Event {
                code: given,
                job_id: None,
                message: text,
                progress: None,
            };
            let expected = json!({ "code": code, "job_id": null, "message": message });
            assert_eq!(event.to_value(), expected);
        }
    }
}
