//! The lines of JSON that a pool reads and writes.

use crate::failure::{self, usage};
use crate::print::write_line;
use anyhow::Result;
use serde::Deserialize;
use serde_json::{Value, json};
use shared::ids::JobId;
use std::fmt::Display;
use std::path::{MAIN_SEPARATOR, PathBuf};
use terminal::console::INTERRUPTED;
use terminal::event::Event;

/// Raised only by a change that breaks clients. New fields and codes do not.
const VERSION: u32 = 1;

pub(super) type RequestId = u64;

#[derive(Debug)]
pub(super) enum Incoming {
    Request(Request),
    Cancel(RequestId),
    Disown(JobId),
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Request {
    pub(super) id: RequestId,
    /// A command line without `manyhands`.
    pub(super) run: Vec<String>,
    /// Takes the place of the working directory.
    #[serde(default)]
    pub(super) folder: PathBuf,
    /// Whether the job that it posts or waits for is cancelled when the pool ends.
    #[serde(default)]
    pub(super) own: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Cancel {
    cancel: RequestId,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Disown {
    disown: JobId,
}

impl Incoming {
    /// An error comes with the request's ID, if that can be read.
    pub(super) fn parse(line: &[u8]) -> Result<Self, (Option<RequestId>, anyhow::Error)> {
        let invalid = |error| usage(format!("the line is no request: {error}"));
        let value: Value = serde_json::from_slice(line).map_err(|error| (None, invalid(error)))?;

        let id = value.get("id").and_then(Value::as_u64);
        let parsed = if value.get("cancel").is_some() {
            serde_json::from_value(value).map(|Cancel { cancel }| Self::Cancel(cancel))
        } else if value.get("disown").is_some() {
            serde_json::from_value(value).map(|Disown { disown }| Self::Disown(disown))
        } else {
            serde_json::from_value(value).map(Self::Request)
        };
        parsed.map_err(|error| (id, invalid(error)))
    }
}

/// Writes the lines that belong to one request.
#[derive(Debug, Clone)]
pub(super) struct Replies {
    pub(super) id: Option<RequestId>,
    /// What the paths of the request's files begin with. Messages leave it out.
    folder: Option<String>,
}

impl Replies {
    /// For what belongs to no request.
    pub(super) const GENERAL: Self = Self {
        id: None,
        folder: None,
    };

    pub(super) const fn to(id: RequestId) -> Self {
        Self {
            id: Some(id),
            folder: None,
        }
    }

    pub(super) fn of(request: &Request) -> Self {
        let folder = request.folder.to_string_lossy();
        let folder = folder.trim_end_matches(MAIN_SEPARATOR);
        Self {
            id: Some(request.id),
            folder: (!folder.is_empty()).then(|| format!("{folder}{MAIN_SEPARATOR}")),
        }
    }

    pub(super) fn event(&self, event: &Event<'_>) {
        let message = &self.without_folder(event.message);
        self.write("event", Event { message, ..*event }.to_value());
    }

    /// Passes on what a command prints with `--json`.
    pub(super) fn value(&self, printed: &str) {
        // JSON has no line break inside a string.
        self.write("value", printed.replace('\n', ""));
    }

    pub(super) fn done(&self) {
        self.write("done", true);
    }

    pub(super) fn error(&self, error: &anyhow::Error) {
        let words = self.without_folder(&failure::words_of(error));
        self.write("error", failure::to_json(error, &words));
    }

    pub(super) fn cancelled(&self) {
        let message = "the request was cancelled";
        let error = json!({ "kind": "cancelled", "exit_code": INTERRUPTED, "message": message });
        self.write("error", error);
    }

    fn without_folder(&self, message: &str) -> String {
        match &self.folder {
            Some(folder) => message.replace(folder, ""),
            None => message.to_owned(),
        }
    }

    fn write(&self, field: &str, content: impl Display) {
        let line = format!(r#"{{"id":{},"{field}":{content}}}"#, json!(self.id));
        // A client that has gone has closed the input too, and the pool must still cancel its jobs.
        let _ = write_line(&line);
    }
}

pub(super) fn greet() {
    let ready = json!({ "protocol": VERSION, "version": crate::VERSION });
    Replies::GENERAL.write("ready", ready);
}
