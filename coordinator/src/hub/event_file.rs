//! Event log file (`--event-log`): creates it, and writes the scheduler's records to it.

use anyhow::Context as _;
use event_log::{Record, Writer};
use platform::private_file;
use scheduler::{Effect, Event, Recorder, SchedulerConfig};
use shared::ids::UnixMs;
use std::fs::File;
use std::io::{BufWriter, ErrorKind, Result};
use std::path::{Path, PathBuf};

/// Creates the file for this start of the coordinator: `path`, or the first of `path.2`, `path.3`
/// and so on that does not exist, so that the same command line works each time. A device or pipe
/// is opened as it is.
pub(super) fn create(path: &Path) -> anyhow::Result<File> {
    let begun = (1..).find_map(|number: u32| {
        let numbered = numbered(path, number);
        match private_file::open_new(&numbered) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                let found = std::fs::metadata(&numbered).ok()?;
                let is_device = !found.is_file() && !found.is_dir();
                is_device.then(|| (File::options().write(true).open(&numbered), numbered))
            }
            opened => Some((opened, numbered)),
        }
    });
    let (file, path) = begun.context("there is no number left for the event log")?;
    let file = file.with_context(|| format!("cannot begin the event log {}", path.display()))?;
    tracing::info!(path = %path.display(), "what decides who gets which task is written to this file");
    Ok(file)
}

fn numbered(path: &Path, number: u32) -> PathBuf {
    if number == 1 {
        return path.to_owned();
    }
    let mut name = path.as_os_str().to_owned();
    name.push(format!(".{number}"));
    name.into()
}

/// Writes the event log. It stops after a write error, as a log with gaps cannot be replayed.
#[derive(Debug)]
pub(super) struct EventFile {
    recorder: Recorder,
    writer: Option<Writer<BufWriter<File>>>,
    /// False for a device or pipe, whose header cannot be updated.
    is_file: bool,
}

impl EventFile {
    pub(super) fn begin(file: File, config: &SchedulerConfig, seed: [u8; 32]) -> Result<Self> {
        let (recorder, start) = Recorder::begin(config, seed);
        let mut file = Self {
            recorder,
            is_file: file.metadata()?.is_file(),
            writer: Some(Writer::begin(BufWriter::new(file), &start)?),
        };
        file.flush();
        Ok(file)
    }

    /// Logs an event. Call this before the scheduler handles it.
    pub(super) fn event(&mut self, now: UnixMs, event: &Event) {
        if self.writer.is_some() {
            let record = self.recorder.event(now, event);
            self.try_write(|writer| writer.write(&record));
        }
    }

    /// Logs the effects of that event.
    pub(super) fn effects(&mut self, now: UnixMs, effects: &[Effect]) {
        if self.writer.is_some()
            && let Some(record) = self.recorder.effects(now, effects)
        {
            self.try_write(|writer| writer.write(&record));
        }
    }

    /// Flushes the file, so that everything up to here can be replayed.
    pub(super) fn flush(&mut self) {
        if self.is_file {
            self.try_write(Writer::flush_and_note_length);
        } else {
            self.try_write(Writer::flush);
        }
    }

    /// Ends the log after the scheduler's last event.
    pub(super) fn end(mut self) {
        self.try_write(|writer| writer.write(&Record::End));
        self.flush();
    }

    fn try_write(&mut self, act: impl FnOnce(&mut Writer<BufWriter<File>>) -> Result<()>) {
        if let Some(writer) = &mut self.writer
            && let Err(error) = act(writer)
        {
            tracing::error!(%error, "the event log cannot be written and ends here");
            self.writer = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write as _;

    #[test]
    fn each_start_has_a_file_of_its_own_and_none_is_overwritten() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("events");
        for number in 1..=3_u8 {
            create(&path).unwrap().write_all(&[number]).unwrap();
        }
        for number in 1..=3_u8 {
            let file = numbered(&path, number.into());
            assert_eq!(std::fs::read(&file).unwrap(), [number]);
        }
    }

    #[test]
    fn a_device_is_written_to_and_an_unreachable_folder_is_named() {
        create(Path::new("/dev/null"))
            .unwrap()
            .write_all(b"x")
            .unwrap();
        assert!(!Path::new("/dev/null.2").exists());
        let error = create(Path::new("/nowhere/events")).unwrap_err();
        assert!(error.to_string().contains("/nowhere/events"), "{error}");
    }
}
