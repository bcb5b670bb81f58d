//! Waits by the work of a thread or process, however busy the machine is.

use std::path::{Path, PathBuf};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// The unit of CPU time in `proc_pid_stat(5)`.
const TICK: Duration = Duration::from_millis(10);
/// Far more than the start of a small guest takes.
const START_TICKS: u32 = 5;
/// A guest that was stopped must not compute for this long.
const STOP_TICKS: u32 = 200;
const TIMEOUT: Duration = Duration::from_mins(2);

/// The folder of a thread or process in `/proc`.
pub(crate) struct CpuWatch(PathBuf);

impl CpuWatch {
    pub(crate) fn of_process(id: u32) -> Self {
        Self(format!("/proc/{id}").into())
    }

    /// Runs `work` on a new thread, and watches that thread.
    pub(crate) fn spawn<T: Send + 'static>(
        work: impl FnOnce() -> T + Send + 'static,
    ) -> (Self, JoinHandle<T>) {
        let (sender, folder) = std::sync::mpsc::sync_channel(1);
        let thread = std::thread::spawn(move || {
            let own = Path::new("/proc/thread-self").canonicalize();
            sender.send(own.unwrap()).unwrap();
            work()
        });
        (Self(folder.recv().unwrap()), thread)
    }

    pub(crate) fn until_computing(&self) {
        let has_ended = || self.user_ticks().is_none();
        assert!(self.computes_for(START_TICKS, has_ended), "it has ended");
    }

    /// Waits for a run that was told to stop.
    pub(crate) fn until_stopped<T>(&self, run: JoinHandle<T>) -> T {
        let goes_on = self.computes_for(STOP_TICKS, || run.is_finished());
        assert!(!goes_on, "it still computes");
        run.join().unwrap()
    }

    /// Whether it computes for at least so many further ticks before it `has_ended`. Each increase
    /// counts once, because a virtual machine may book a stall of its host as CPU time.
    fn computes_for(&self, mut ticks: u32, has_ended: impl Fn() -> bool) -> bool {
        let (began, mut last) = (Instant::now(), self.user_ticks());
        while ticks > 0 && !has_ended() {
            assert!(began.elapsed() < TIMEOUT, "it neither computes nor ends");
            std::thread::park_timeout(TICK);
            let now = self.user_ticks();
            ticks -= u32::from(now > last);
            last = now;
        }
        ticks == 0
    }

    /// Field 14, `utime`. Field 2 is the name, in brackets.
    fn user_ticks(&self) -> Option<u64> {
        let stat = std::fs::read_to_string(self.0.join("stat")).ok()?;
        stat.rsplit_once(") ")?.1.split(' ').nth(11)?.parse().ok()
    }
}
