//! Messages for a client program, which reads codes instead of sentences.

use serde::Serialize;
use shared::ids::JobId;

/// What a message is about. docs/reference/python-client.md lists the codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Code {
    /// Anything that has no other code.
    Note,
    Warning,
    /// A warning that the trial has written files which would not come back.
    LostFiles,
    /// The coordinator has the job, though perhaps not yet its inputs.
    Posted,
    /// What the command or the job is busy with.
    State,
    /// A state that lasts until an operator trusts more volunteers.
    FewProven,
    /// The job will not finish by itself.
    Standstill,
    /// Tasks run again with a higher limit, or cannot.
    Rerun,
}

#[derive(Debug, Serialize)]
pub(crate) struct Event<'a> {
    pub(crate) code: Code,
    pub(crate) job_id: Option<JobId>,
    pub(crate) message: &'a str,
}

impl Event<'_> {
    /// Warnings all begin alike, so that those who write them need no code.
    pub(crate) fn to_json(&self) -> String {
        let (code, message) = match (self.code, self.message.strip_prefix("Warning: ")) {
            (Code::Note, Some(text)) => (Code::Warning, text),
            (code, text) => (code, text.unwrap_or(self.message)),
        };
        let event = Event {
            code,
            message,
            ..*self
        };
        serde_json::json!({ "event": event }).to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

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
            };
            let printed: Value = serde_json::from_str(&event.to_json()).unwrap();
            let expected = json!({ "code": code, "job_id": null, "message": message });
            assert_eq!(printed["event"], expected);
        }
    }
}
