//! `doctor replay`: checks the event log of a coordinator, and replays it if this program has the
//! rules of the version that wrote it.

mod frozen;

use crate::failure::{Exit, unreadable, usage, with_exit};
use crate::print::Printer;
use anyhow::Result;
use clap::Args;
use coordinator::scheduler::{Recorder, Replay};
use event_log::{FIRST_BYTE, ReadError, Reader, Summary};
use frozen::FrozenReplay;
use serde_json::json;
use std::fs::File;
use std::io::{BufRead as _, BufReader, Read};
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// Event log written by `serve --event-log`
    file: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl ReplayArgs {
    pub(crate) fn replay(&self) -> Result<()> {
        let file = File::open(&self.file).map_err(|error| unreadable(&self.file, &error))?;
        let mut file = BufReader::new(file);
        match file.fill_buf() {
            Ok([FIRST_BYTE, ..]) => self.check(file),
            _ => self.replay_frozen(file),
        }
    }

    fn check(&self, file: impl Read) -> Result<()> {
        let (mut reader, start) = Reader::open(file).map_err(|error| self.explain(error))?;
        let mut replay = None;
        if start.version == Recorder::VERSION {
            replay = Some(Replay::begin(&start).ok_or_else(|| differs(0))?);
        }
        while let Some(record) = reader.next_record().map_err(|error| self.explain(error))? {
            if let Some(replay) = &mut replay
                && !replay.reproduces(&record)
            {
                return Err(differs(reader.summary().events));
            }
        }
        let Summary {
            events,
            effects,
            assignments,
            is_closed,
        } = reader.summary();
        let value = json!({
            "events": events,
            "effects": effects,
            "assignments": assignments,
            "version": start.version,
            "replayed": replay.is_some(),
            "closed": is_closed,
        });
        let mut text = if replay.is_some() {
            replayed(events, effects)
        } else {
            format!(
                "{events} events checked: the log is intact, and its {assignments} assignments pass the checks\n\
                 Only version {} can show that they follow from the seed.",
                start.version.escape_debug()
            )
        };
        if !is_closed {
            text.push_str(
                "\nThe log is not closed: its coordinator was killed or is still running.",
            );
        }
        Printer::new(self.json).show(&value, || text)
    }

    /// Replays a log of a version up to 0.5.0.
    fn replay_frozen(&self, mut file: impl Read) -> Result<()> {
        let mut replay = FrozenReplay::new()?;
        if !matches!(replay.replay_next(&mut file), Ok(true)) {
            return Err(self.explain(ReadError::NotALog));
        }
        while replay.replay_next(&mut file)? {}
        let events = replay.events()?;
        let effects = replay.effects()?;
        let value = json!({ "events": events, "effects": effects });
        Printer::new(self.json).show(&value, || replayed(events, effects))
    }

    fn explain(&self, error: ReadError) -> anyhow::Error {
        match error {
            ReadError::Io(error) => unreadable(&self.file, &error),
            ReadError::NotALog => usage(format!("{} is not an event log", self.file.display())),
            ReadError::UnknownFormat => usage(error.to_string()),
            ReadError::Changed { .. }
            | ReadError::Truncated { .. }
            | ReadError::Violated { .. } => with_exit(Exit::VerificationFailed, error.to_string()),
        }
    }
}

fn replayed(events: u64, effects: u64) -> String {
    format!("{events} events replayed: all {effects} effects are as recorded")
}

fn differs(event: u64) -> anyhow::Error {
    let words = format!("the schedule differs from the recorded one at event {event}");
    with_exit(Exit::VerificationFailed, words)
}
