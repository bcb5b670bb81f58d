//! Console output of a volunteer: one line for each change, and a summary at the end.

use crate::yielding::PauseReason;
use platform::remote::reason::in_plain_words;
use shared::ids::NodeKey;
use shared::text::plain::is_plain;
use shared::text::plural::counted;
use shared::text::size_words;
use shared::volunteer::progress::Progress;
use shared::volunteer::protocol::{IdleReason, RejectReason, Settlement};
use shared::volunteer::{End, Record, Report, refusal};
use std::fmt::Write as _;

/// Longest text from others that is printed, characters.
const MAX_FOREIGN_CHARS: usize = 200;

/// Writes lines to stderr, or JSON objects to stdout.
#[derive(Debug, Clone)]
pub(super) struct Console {
    printing: Printing,
    /// Prefix for each line of a misbehaving volunteer.
    warning: Option<String>,
}

impl Console {
    pub(super) const fn new(printing: Printing, warning: Option<String>) -> Self {
        Self { printing, warning }
    }

    /// Prints the first line.
    pub(super) fn starts(&self, node: NodeKey, url: &str, slots: u16) {
        let short: String = node.to_string().chars().take(8).collect();
        let slots = counted(slots, "slot");
        self.line(
            "starts",
            &format!("node {short} with {slots} joins {url}"),
            &[("node_key", node.to_string().into()), ("url", url.into())],
        );
    }

    /// Prints what the owner may want to change.
    pub(super) fn warn(&self, text: &str) {
        self.line("warning", text, &[("text", text.into())]);
    }

    /// Prints that the coordinator has taken the node's name.
    pub(super) fn named(&self, name: &str) {
        let text = if name.is_empty() {
            "public jobs show no name for this volunteer".to_owned()
        } else {
            format!("public jobs show this volunteer as {name}")
        };
        self.line("named", &text, &[("name", name.into())]);
    }

    /// Prints why the volunteer pauses for its owner, or that it no longer does.
    pub(super) fn paused(&self, reasons: &[PauseReason]) {
        if reasons.is_empty() {
            self.line("resumed", "resumed", &[]);
        } else {
            let fields = [("reasons", serde_json::json!(reasons))];
            self.line("paused", &PauseReason::describe(reasons), &fields);
        }
    }

    pub(super) fn progress(&self, progress: Progress) {
        let fields = [("progress", serde_json::json!(progress))];
        self.line("progress", &describe_progress(progress), &fields);
    }

    pub(super) fn preloaded(&self, program: &str) {
        let program = sanitised(program);
        let text = format!("ready to run {program}");
        self.line("preloaded", &text, &[("program", program.into())]);
    }

    /// Prints a change.
    pub(super) fn report(&self, report: &Report) {
        match report {
            Report::Joined { origin } => {
                let origin = sanitised(origin);
                self.line(
                    "joined",
                    &format!("joined the ledger {origin}"),
                    &[("origin", origin.into())],
                );
            }
            Report::OtherLedger { before, now } => {
                let (before, now) = (sanitised(before), sanitised(now));
                let text = format!(
                    "this address served the ledger {before} before, now it is {now}: was it set up again?"
                );
                self.line(
                    "other_ledger",
                    &text,
                    &[("before", before.into()), ("now", now.into())],
                );
            }
            Report::Computing(assignment) => {
                let (title, program) =
                    (sanitised(&assignment.title), sanitised(&assignment.program));
                let named = if title.is_empty() {
                    program.clone()
                } else {
                    format!("\"{title}\" ({program})")
                };
                let text = format!("computing {named}, job {}", assignment.job_id);
                let job = assignment.job_id.to_string();
                self.line(
                    "computing",
                    &text,
                    &[
                        ("title", title.into()),
                        ("program", program.into()),
                        ("job_id", job.into()),
                    ],
                );
            }
            Report::Idle(reason) => {
                let code = reason.code();
                let text = format!("waiting: {}", idle_sentence(*reason));
                self.line("waiting", &text, &[("code", code.into())]);
            }
            Report::Notice(text) => {
                let text = sanitised(text);
                self.line(
                    "notice",
                    &format!("the coordinator says: {text}"),
                    &[("text", text.clone().into())],
                );
            }
            Report::Offline { why, retry_ms, .. } => {
                let why = sanitised(&in_plain_words(why));
                let seconds = retry_ms.div_ceil(1000);
                let text = format!("offline: {why}; trying again in {seconds} s");
                self.line(
                    "offline",
                    &text,
                    &[("why", why.into()), ("retry_ms", (*retry_ms).into())],
                );
            }
            Report::Settled { verdict, .. } => self.settled(*verdict),
            Report::Stored { index, .. } => {
                tracing::debug!(index, "the certificate of a vote is stored");
            }
            Report::Unable { assignment, reason } => {
                let task = assignment.task;
                let text = format!(
                    "task {task} of job {} could not be run: {}",
                    assignment.job_id, reason
                );
                let job = assignment.job_id.to_string();
                self.line(
                    "unable",
                    &text,
                    &[("job_id", job.into()), ("task", task.into())],
                );
            }
        }
    }

    fn settled(&self, verdict: Settlement) {
        match verdict {
            Settlement::Accepted { ledger_index } => {
                tracing::debug!(?ledger_index, "a vote was accepted");
            }
            Settlement::Superseded => tracing::debug!("a vote came too late to count"),
            Settlement::Rejected(reason) => {
                let why = reject_sentence(reason);
                self.line(
                    "rejected",
                    &format!("a vote was rejected: {why}"),
                    &[("why", why.into())],
                );
            }
        }
    }

    /// Prints the summary.
    pub(super) fn ends(&self, record: Record) {
        let Record {
            accepted,
            stored,
            rejected,
            superseded,
            pending,
            unable,
            cancelled,
            credit,
        } = record;
        let tasks = counted(accepted, "task");
        let text = format!(
            "stopped: {tasks} verified, {stored} of them stored, {pending} pending, {rejected} rejected, {superseded} too late, \
             {cancelled} taken back, {unable} could not be run; credit {credit}"
        );
        self.line(
            "ends",
            &text,
            &[
                ("verified", accepted.into()),
                ("stored", stored.into()),
                ("pending", pending.into()),
                ("rejected", rejected.into()),
                ("superseded", superseded.into()),
                ("cancelled", cancelled.into()),
                ("unable", unable.into()),
                ("credit", credit.into()),
            ],
        );
    }

    fn line(&self, event: &str, text: &str, fields: &[(&str, serde_json::Value)]) {
        if self.printing == Printing::Problems {
            if matches!(event, "warning" | "offline" | "notice") {
                eprintln!("A volunteer on this machine: {text}");
            }
            return;
        }
        if self.printing == Printing::Json {
            let mut object = serde_json::Map::new();
            object.insert("event".into(), event.into());
            if let Some(warning) = &self.warning {
                object.insert("misbehaves".into(), warning.as_str().into());
            }
            for (name, value) in fields {
                object.insert((*name).into(), value.clone());
            }
            println!("{}", serde_json::Value::Object(object));
        } else if let Some(warning) = &self.warning {
            eprintln!("[MISBEHAVES: {warning}] {text}");
        } else {
            eprintln!("{text}");
        }
    }
}

/// A download or compilation in words.
pub fn describe_progress(progress: Progress) -> String {
    match progress {
        Progress::Compiling { seconds } => format!("compiling a program: {seconds} s so far"),
        Progress::Downloading { total_bytes, bytes } => {
            let of_total = total_bytes.map(|total| format!(" of {}", size_words::bytes(total)));
            let done = size_words::bytes(bytes);
            format!("downloading: {done}{}", of_total.unwrap_or_default())
        }
    }
}

/// Why a volunteer ended. `None` if the user stopped it.
pub(super) fn end_sentence(end: &End) -> Option<String> {
    match end {
        End::Stopped => None,
        End::Refused(reason) => Some(refusal::sentence(*reason).into()),
        End::FalseChain { origin } => Some(format!(
            "the coordinator says that it serves the ledger {}, but gives another chain id: do not trust it",
            sanitised(origin)
        )),
        End::OldCoordinator => Some(
            "the coordinator is older than version 0.5.0, which this volunteer needs. Ask its \
             operator to upgrade it. Until then, volunteer on its page, in a browser"
                .into(),
        ),
    }
}

/// Makes text from others safe to print: escapes characters that could move the terminal's cursor,
/// and limits its length.
fn sanitised(text: &str) -> String {
    let mut sanitised = String::new();
    for (count, character) in text.chars().enumerate() {
        if count == MAX_FOREIGN_CHARS {
            sanitised.push('…');
            break;
        }
        if is_plain(character) {
            sanitised.push(character);
        } else {
            let _ = write!(sanitised, "{}", character.escape_default());
        }
    }
    sanitised
}

const fn idle_sentence(reason: IdleReason) -> &'static str {
    match reason {
        IdleReason::NoWork => "there is no work for this machine now",
        IdleReason::OwnJobs => "the only open jobs are your own, and you cannot vote on those",
        IdleReason::SeatRules => "the open tasks need an answer from somebody else",
        IdleReason::Backoff { .. } => {
            "this machine gets work again after a pause, as it answered wrongly or left tasks unfinished"
        }
        IdleReason::Draining => "the coordinator is being stopped and gives out no new work",
    }
}

const fn reject_sentence(reason: RejectReason) -> &'static str {
    match reason {
        RejectReason::Outvoted => "the majority voted for a different result",
        RejectReason::BadSignature => "its signature does not verify",
        RejectReason::BadOutcome => "its outcome breaks the rules or the job's limits",
        RejectReason::BadOutput => "the output that it names was missing or different",
        RejectReason::TaskFailed => "the task found no majority",
    }
}

/// What a volunteer prints.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Printing {
    /// A line of text for each change.
    Text,
    /// A JSON object for each change.
    Json,
    /// Only problems, on stderr. For a volunteer inside another command.
    Problems,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn foreign_text_cannot_move_the_cursor_and_is_cut() {
        assert_eq!(sanitised("a\u{1b}[2Jb\n"), "a\\u{1b}[2Jb\\n");
        assert_eq!(
            sanitised(&"x".repeat(1000)).chars().count(),
            MAX_FOREIGN_CHARS + 1
        );
    }
}
