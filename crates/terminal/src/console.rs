//! Messages on stderr, above progress bars, and what Ctrl-C prints when it ends a command.

use crate::event::{Code, Event, TaskProgress};
use indicatif::{MultiProgress, ProgressDrawTarget};
use platform::signals::Signals;
use shared::ids::JobId;
use shared::text::plain::plain_lines;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

/// Exit code of a program that SIGINT has ended: 128 + 2, as in shells.
pub const INTERRUPTED: i32 = 130;

/// The user hears of silent work once it has taken this long.
const NOTICE_AFTER: Duration = Duration::from_secs(2);

/// How much a command says besides its warnings and errors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verbosity {
    Quiet,
    /// Progress, and how the work has ended.
    Normal,
    /// Also estimates, advice and what was checked.
    Verbose,
}

/// Prints messages on stderr, and knows what to tell the user if the command is interrupted.
#[derive(Debug, Clone, Default)]
pub struct Console {
    words: Arc<Mutex<String>>,
    bars: MultiProgress,
    /// Temporary files and folders, each folder before what is in it.
    temporaries: Arc<Mutex<Vec<PathBuf>>>,
    /// Takes the messages in place of a person.
    listener: Option<Listener>,
    /// A command without options for it says everything.
    verbosity: Arc<OnceLock<Verbosity>>,
}

#[derive(Clone)]
struct Listener(Arc<dyn Fn(&Event<'_>) + Send + Sync>);

impl std::fmt::Debug for Listener {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Listener")
    }
}

impl Console {
    /// Passes each line of a message to `listen`, and draws no bars.
    pub fn with_listener(listen: impl Fn(&Event<'_>) + Send + Sync + 'static) -> Self {
        Self {
            listener: Some(Listener(Arc::new(listen))),
            bars: MultiProgress::with_draw_target(ProgressDrawTarget::hidden()),
            ..Self::default()
        }
    }

    /// For a command that a client program has started. It prints events, and on Unix it ends when
    /// its standard input closes, so that it never outlives the client.
    pub fn for_client() -> Self {
        let console = Self::with_listener(|event| {
            eprintln!("{}", serde_json::json!({ "event": event.to_value() }));
        });
        // On Windows, a waiting read blocks every other use of the pipe's handle.
        if cfg!(unix) {
            let orphan = console.clone();
            std::thread::spawn(move || {
                // An error ends the input too.
                let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
                orphan.remove_temporaries();
                std::process::exit(INTERRUPTED)
            });
        }
        console
    }

    /// Only the first call counts. A client gets all messages, and chooses by itself.
    pub fn set_verbosity(&self, verbosity: Verbosity) {
        if self.listener.is_some() || self.verbosity.set(verbosity).is_err() {
            return;
        }
        if verbosity == Verbosity::Quiet {
            self.bars.set_draw_target(ProgressDrawTarget::hidden());
        }
    }

    fn shows(&self, level: Verbosity) -> bool {
        self.verbosity.get().is_none_or(|chosen| *chosen >= level)
    }

    /// Sets what to tell the user after an interruption, such as how to continue.
    pub fn set(&self, words: impl Into<String>) {
        *self.words.lock().unwrap_or_else(PoisonError::into_inner) = words.into();
    }

    /// Names a temporary file or folder, because Ctrl-C ends the process without dropping anything.
    /// Name a folder before its files.
    pub fn remove_on_interrupt(&self, path: &Path) {
        let paths = self.temporaries.lock();
        let mut paths = paths.unwrap_or_else(PoisonError::into_inner);
        paths.push(path.to_owned());
    }

    pub const fn bars(&self) -> &MultiProgress {
        &self.bars
    }

    /// Prints a message without breaking a progress bar. Parts of it may come from coordinators and
    /// guests.
    pub fn say(&self, words: &str) {
        self.report(Code::Note, words);
    }

    /// Like [`Self::say`], for news that nobody must act on. `--quiet` leaves it out.
    pub fn status(&self, words: &str) {
        if self.shows(Verbosity::Normal) {
            self.say(words);
        }
    }

    /// Like [`Self::say`], for what only `--verbose` shows.
    pub fn detail(&self, words: &str) {
        if self.shows(Verbosity::Verbose) {
            self.say(words);
        }
    }

    /// Like [`Self::say`], for a message that a client acts on.
    pub fn report(&self, code: Code, words: &str) {
        self.print(code, None, words);
    }

    /// Like [`Self::report`]. People read the job's id before the words.
    pub fn report_on(&self, job: JobId, code: Code, words: &str) {
        self.print(code, Some(job), words);
    }

    /// Tells a client of a job before the coordinator has answered.
    pub fn report_posting(&self, job: JobId) {
        self.tell_listener(Code::Posting, Some(job), "posting", None);
    }

    /// Lets a client cancel the job, whatever becomes of this command.
    pub fn report_posted(&self, job: JobId) {
        self.tell_listener(Code::Posted, Some(job), "posted", None);
    }

    /// Lets a client draw its own bar.
    pub fn report_progress(&self, job: JobId, progress: TaskProgress) {
        self.tell_listener(Code::Progress, Some(job), "progress", Some(progress));
    }

    fn print(&self, code: Code, job_id: Option<JobId>, words: &str) {
        if code == Code::State && !self.shows(Verbosity::Normal) {
            return;
        }
        let words = plain_lines(words);
        if self.listener.is_some() {
            for message in words.lines() {
                self.tell_listener(code, job_id, message, None);
            }
            return;
        }
        let about = job_id.map_or_default(|job| format!("Job {job}: "));
        self.bars.suspend(|| eprintln!("{about}{words}"));
    }

    fn tell_listener(
        &self,
        code: Code,
        job_id: Option<JobId>,
        message: &str,
        progress: Option<TaskProgress>,
    ) {
        if let Some(Listener(listen)) = &self.listener {
            listen(&Event {
                code,
                job_id,
                message,
                progress,
            });
        }
    }

    /// Does `work` on this thread, and prints a message if it takes long.
    pub fn say_if_slow<T>(&self, words: &str, work: impl FnOnce() -> T) -> T {
        let (done, is_done) = sync_channel::<()>(0);
        std::thread::scope(|scope| {
            scope.spawn(move || {
                if is_done.recv_timeout(NOTICE_AFTER) == Err(RecvTimeoutError::Timeout) {
                    self.report(Code::State, words);
                }
            });
            let result = work();
            drop(done);
            result
        })
    }

    /// A callback that prints what the client waits for. It skips a message that repeats the last
    /// one.
    pub fn notice(&self) -> Arc<dyn Fn(&str) + Send + Sync> {
        let console = self.clone();
        let last = Mutex::new(String::new());
        Arc::new(move |words| {
            let mut last = last.lock().unwrap_or_else(PoisonError::into_inner);
            if *last != words {
                console.say(words);
                words.clone_into(&mut last);
            }
        })
    }

    /// Prints the text for an interruption, when a command ends because the coordinator is
    /// unreachable.
    pub fn tell(&self) {
        let words = self.words.lock().unwrap_or_else(PoisonError::into_inner);
        if !words.is_empty() {
            self.say(&words);
        }
    }

    /// From now on, Ctrl-C prints the text for an interruption and ends the process. A task of its
    /// own waits for it, because a command may block its thread for long while it works on files.
    pub fn quit_on_interrupt(&self) {
        // Without a handler, the signal ends the process without a word.
        let Ok(mut interrupts) = Signals::interrupts() else {
            return;
        };
        let console = self.clone();
        tokio::spawn(async move {
            interrupts.receive().await;
            console.quit();
        });
    }

    fn quit(&self) -> ! {
        let words = self.words.lock().unwrap_or_else(PoisonError::into_inner);
        // If the bar cannot be cleared, it only stays on the screen.
        let _ = self.bars.clear();
        self.remove_temporaries();
        eprintln!("Interrupted. {words}");
        std::process::exit(INTERRUPTED)
    }

    /// Call it when a command is given up.
    pub fn remove_temporaries(&self) {
        let paths = self.temporaries.lock();
        let paths = paths.unwrap_or_else(PoisonError::into_inner);
        for path in paths.iter().rev() {
            // It may not exist yet, or no longer.
            let _ = std::fs::remove_file(path).or_else(|_| std::fs::remove_dir(path));
        }
    }
}
