//! One session with the lowest weight for a process and all of its children, on Linux.
//!
//! Outside of control groups with the cpu controller, Linux first divides the processor among
//! sessions (autogroups in sched(7)). It spreads the weight of each over the cores that it uses
//! (`calc_group_shares` in the kernel). So one session with nice 19 has 15 against another's 1024
//! on any number of cores, while a session for each child would have 15 on every core.
//!
//! A session can only be inherited, and the terminal's must keep its weight. So the process forks.
//! The child goes on in a new session, and the parent stands in for it towards the terminal.

#![expect(unsafe_code, reason = "the standard library has no such calls")]

use libc::{c_int, pid_t, sigset_t};
use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Write as _};
use std::ptr::null_mut;
use std::time::Duration;

/// All unprivileged processes together may change ten autogroups a second, and get `EAGAIN`
/// otherwise (`proc_sched_autogroup_set_nice` in the kernel).
const RETRY_EVERY: Duration = Duration::from_millis(25);
const ATTEMPTS: u32 = 400;
/// Any other signal that ends the parent kills the child.
const HANDLED: [c_int; 4] = [libc::SIGINT, libc::SIGTERM, libc::SIGTSTP, libc::SIGCHLD];

/// Returns in a child process whose session has the lowest weight. This process passes signals on
/// to the child, and ends as the child does. Nothing happens if the system has no autogroups, or if
/// this process has other threads, which a fork would lose.
pub fn continue_in_low_session() {
    let switch = fs::read_to_string("/proc/sys/kernel/sched_autogroup_enabled");
    let is_alone = fs::read_dir("/proc/self/task").is_ok_and(|threads| threads.count() == 1);
    if switch.is_ok_and(|switch| switch.trim() == "0") || open_autogroup().is_err() || !is_alone {
        return;
    }
    let (handled, mut before) = (signal_set(&HANDLED), signal_set(&[]));
    // SAFETY: there is no other thread, and both sets outlive the calls.
    unsafe {
        // If it were ignored, the child would end unnoticed (wait(2)).
        libc::signal(libc::SIGCHLD, libc::SIG_DFL);
        libc::sigprocmask(libc::SIG_BLOCK, &raw const handled, &raw mut before);
        let parent = libc::getpid();
        match libc::fork() {
            -1 => {}
            0 => start_session(parent),
            child => stand_in_for(child),
        }
        libc::sigprocmask(libc::SIG_SETMASK, &raw const before, null_mut());
    }
}

fn start_session(parent: pid_t) {
    // SAFETY: the calls take no pointers.
    let session = unsafe {
        libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL as libc::c_ulong);
        if libc::getppid() != parent {
            libc::raise(libc::SIGKILL);
        }
        libc::setsid()
    };
    if session == -1 {
        return;
    }
    for _ in 0..ATTEMPTS {
        match open_autogroup().and_then(|mut autogroup| autogroup.write_all(b"19")) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => std::thread::sleep(RETRY_EVERY),
            _ => return,
        }
    }
}

/// The signals in [`HANDLED`] are blocked.
fn stand_in_for(child: pid_t) -> ! {
    let (handled, mut status) = (signal_set(&HANDLED), 0);
    // SAFETY: the set and the status outlive the calls. The child keeps its id until `waitpid`.
    unsafe {
        while libc::waitpid(child, &raw mut status, libc::WNOHANG) == 0 {
            match libc::sigwaitinfo(&raw const handled, null_mut()) {
                -1 | libc::SIGCHLD => {}
                // Ctrl-Z. The child's group is orphaned, so only SIGSTOP stops it (POSIX, 2.4.3).
                libc::SIGTSTP => {
                    libc::kill(child, libc::SIGSTOP);
                    receive(libc::SIGTSTP);
                    libc::kill(child, libc::SIGCONT);
                }
                signal => {
                    libc::kill(child, signal);
                }
            }
        }
    }
    if libc::WIFEXITED(status) {
        std::process::exit(libc::WEXITSTATUS(status));
    }
    receive(libc::WTERMSIG(status));
    // The first process of a container cannot end by a signal of its own.
    std::process::exit(128 + libc::WTERMSIG(status));
}

/// Lets a signal take effect on this process, even if it is blocked.
fn receive(signal: c_int) {
    let (only, mut before) = (signal_set(&[signal]), signal_set(&[]));
    // SAFETY: both sets outlive the calls.
    unsafe {
        libc::raise(signal);
        libc::sigprocmask(libc::SIG_UNBLOCK, &raw const only, &raw mut before);
        libc::sigprocmask(libc::SIG_SETMASK, &raw const before, null_mut());
    }
}

fn signal_set(signals: &[c_int]) -> sigset_t {
    // SAFETY: the set consists of integers, and outlives the calls.
    unsafe {
        let mut set: sigset_t = std::mem::zeroed();
        libc::sigemptyset(&raw mut set);
        for signal in signals {
            libc::sigaddset(&raw mut set, *signal);
        }
        set
    }
}

fn open_autogroup() -> io::Result<File> {
    OpenOptions::new().write(true).open("/proc/self/autogroup")
}
