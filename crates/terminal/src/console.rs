//! Messages on stderr, above progress bars, and what Ctrl-C prints when it ends a command.

use indicatif::MultiProgress;
use platform::signals::Signals;
use shared::text::plain::plain_lines;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// Exit code of a program that SIGINT has ended: 128 + 2, as in shells.
pub const INTERRUPTED: i32 = 130;

/// The user hears of silent work once it has taken this long.
const NOTICE_AFTER: Duration = Duration::from_secs(2);

/// Prints messages on stderr, and knows what to tell the user if the command is interrupted.
#[derive(Debug, Clone, Default)]
pub struct Console {
    words: Arc<Mutex<String>>,
    bars: MultiProgress,
    /// Temporary files and folders, each folder before what is in it.
    temporaries: Arc<Mutex<Vec<PathBuf>>>,
}

impl Console {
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
        let words = plain_lines(words);
        self.bars.suspend(|| eprintln!("{words}"));
    }

    /// Does `work` on this thread, and prints a message if it takes long.
    pub fn say_if_slow<T>(&self, words: &str, work: impl FnOnce() -> T) -> T {
        let (done, is_done) = sync_channel::<()>(0);
        std::thread::scope(|scope| {
            scope.spawn(move || {
                if is_done.recv_timeout(NOTICE_AFTER) == Err(RecvTimeoutError::Timeout) {
                    self.say(words);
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
        let paths = self.temporaries.lock();
        let paths = paths.unwrap_or_else(PoisonError::into_inner);
        for path in paths.iter().rev() {
            // It may not exist yet, or no longer.
            let _ = std::fs::remove_file(path).or_else(|_| std::fs::remove_dir(path));
        }
        eprintln!("Interrupted. {words}");
        std::process::exit(INTERRUPTED)
    }
}
