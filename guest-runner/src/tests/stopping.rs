//! How soon a guest stops when it is told to.

use super::{program, spec};
use crate::{Engine, RunEnd, RunSpec};
use shared::volunteer::protocol::UnableReason;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// How long a guest may compute after it was told to stop. Time in which a busy machine does not
/// run it is not counted.
const MOST_WORK: Duration = Duration::from_secs(2);
/// How long it may take by the clock.
const PATIENCE: Duration = Duration::from_secs(30);

/// The time for which a thread has run, by its folder in `/proc`. `None` once it has ended, and on
/// systems that do not tell.
fn work_of(thread: &Path) -> Option<Duration> {
    let file = Path::new("/proc").join(thread).join("schedstat");
    let numbers = std::fs::read_to_string(file).ok()?;
    let nanoseconds = numbers.split(' ').next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds))
}

/// Runs a guest on another thread, sets the stop flag, and checks that the guest stops soon.
pub(super) fn assert_stops(engine: &Engine, start: &'static str, memory: &'static str, cap: u32) {
    let stop = Arc::new(AtomicBool::new(false));
    let spec = RunSpec {
        stop: stop.clone(),
        memory_pages: cap,
        wall: None,
        ..spec()
    };
    let (running, runs) = std::sync::mpsc::sync_channel(1);
    let engine = engine.clone();
    let guest = std::thread::spawn(move || {
        let program = program(&engine, memory, start, "");
        let thread = std::fs::read_link("/proc/thread-self").unwrap_or_default();
        running.send(thread.clone()).unwrap();
        (engine.run(&program, spec), work_of(&thread))
    });
    let thread = runs.recv().unwrap();
    let began = Instant::now();
    stop.store(true, Ordering::Relaxed);
    let before = work_of(&thread);
    let (end, after) = guest.join().unwrap();
    assert_eq!(end, RunEnd::Unable(UnableReason::Stopped));
    if let (Some(before), Some(after)) = (before, after) {
        let work = after.saturating_sub(before);
        assert!(work < MOST_WORK, "{start}: {work:?}");
    }
    let took = began.elapsed();
    assert!(took < PATIENCE, "{start}: {took:?}");
}
