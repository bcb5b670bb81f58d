//! Progress and result of a ledger verification.

use crate::console::Console;
use crate::print::{plain, time};
use indicatif::{ProgressBar, ProgressStyle};
use serde_json::{Value, json};
use shared::text::plural::counted;
use std::io::{IsTerminal as _, stderr};
use submitter::ledger::error::LedgerError;
use submitter::ledger::verifying::{Verified, Watcher};

const TEMPLATE: &str = "verifying {bar:32} {pos}/{len} entries {elapsed}";

/// Shown only on a terminal.
#[derive(Debug)]
pub(super) struct EntryBar {
    console: Console,
    bar: ProgressBar,
}

impl EntryBar {
    pub(super) fn new(console: &Console) -> Self {
        let bar = if stderr().is_terminal() {
            let style =
                ProgressStyle::with_template(TEMPLATE).expect("the template above is well formed");
            console.bars().add(ProgressBar::new(0).with_style(style))
        } else {
            ProgressBar::hidden()
        };
        Self {
            console: console.clone(),
            bar,
        }
    }
}

impl Drop for EntryBar {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

impl Watcher for EntryBar {
    fn read(&mut self, index: u64, size: u64, _entry: &[u8]) -> Result<(), LedgerError> {
        self.bar.set_length(size);
        self.bar.set_position(index);
        Ok(())
    }

    fn notice(&mut self, words: &str) {
        self.console.say(words);
    }
}

pub(super) fn as_json(verified: &Verified) -> Value {
    let checkpoint = &verified.certified.checkpoint;
    let cosigned = verified.certified.cosigned.iter();
    json!({
        "verified": true,
        "origin": verified.origin,
        "chain_id": verified.chain,
        "size": checkpoint.size,
        "root": checkpoint.root,
        "height": verified.height,
        "time_ms": verified.time_ms,
        "policy_version": verified.policy_version,
        "cosigned": cosigned
            .map(|one| json!({ "name": one.witness, "time_s": one.time_s }))
            .collect::<Vec<_>>(),
        "verified_before": verified.known_size,
        "jobs": verified.jobs,
        "tasks": verified.tasks,
        "outputs": verified.outputs.map(|outputs| {
            json!({ "keep_days": outputs.keep_days, "expired_jobs": outputs.expired_jobs })
        }),
    })
}

pub(super) fn as_text(verified: &Verified) -> String {
    let checkpoint = &verified.certified.checkpoint;
    let names: Vec<&str> = verified
        .certified
        .cosigned
        .iter()
        .map(|one| one.witness.as_str())
        .collect();
    let before = match verified.known_size {
        0 => String::new(),
        size => format!(" ({size} of them when it was verified before)"),
    };
    let outputs = match verified.outputs {
        Some(outputs) if outputs.expired_jobs > 0 => format!(
            "outputs of {}: expired {} after the job's end, deleted or about to be\n  ",
            counted(outputs.expired_jobs, "job"),
            counted(outputs.keep_days, "day")
        ),
        _ => String::new(),
    };
    format!(
        "The ledger {} keeps every rule.\n  \
         {}{before}, {}, {}\n  \
         newest block {} of {} UTC, policy {}\n  \
         root {}, cosigned by {}\n  {outputs}\
         Not checked: the inputs of tasks that read data, because the lists of these inputs are not public.",
        plain(&verified.origin),
        counted(checkpoint.size, "entry"),
        counted(verified.jobs, "job"),
        counted(verified.tasks, "decided task"),
        verified.height,
        time(verified.time_ms),
        verified.policy_version,
        checkpoint.root,
        names.join(", "),
    )
}
