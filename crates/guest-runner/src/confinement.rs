//! Confinement of a process that runs guests, in case one breaks out of the engine. It blocks
//! files, connections, other processes and the parts of the kernel that no guest needs.
//!
//! It covers the calling thread and threads that this one starts later, so call it while there is
//! no other.
//!
//! macOS has only the resource limits, and Windows only those of job objects.

#[cfg(windows)]
pub(crate) mod job_object;

// The processors that seccompiler knows.
#[cfg(all(
    target_os = "linux",
    any(
        target_arch = "x86_64",
        target_arch = "aarch64",
        target_arch = "riscv64"
    )
))]
mod system_calls;

#[cfg(unix)]
#[cfg(not(all(
    target_os = "linux",
    any(
        target_arch = "x86_64",
        target_arch = "aarch64",
        target_arch = "riscv64"
    )
)))]
mod system_calls {
    pub(super) fn forbid() -> std::io::Result<bool> {
        Ok(false)
    }
    #[cfg(target_os = "linux")]
    pub(super) use forbid as forbid_side_effects;
}

#[cfg(unix)]
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde::{Deserialize, Serialize};
use std::io;

/// Limit of memory that can be written, in bytes: four times the largest memory of a guest, for
/// the files that it writes, input, output, program and reserve.
#[cfg(any(target_os = "linux", windows))]
const MOST_MEMORY: u64 = 8 << 30;
/// Limit of address space, in bytes. A compiled guest reserves 4 GiB beyond the memory that it
/// uses.
#[cfg(target_os = "linux")]
const MOST_ADDRESS_SPACE: u64 = MOST_MEMORY + (5 << 30);

/// What confines a process beside its resource limits.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Sandbox {
    has_landlock: bool,
    has_filter: bool,
}

impl Sandbox {
    /// What is missing and what that means, for people. `None` if nothing is.
    pub(crate) const fn warning(self) -> Option<&'static str> {
        match (self.has_landlock, self.has_filter) {
            (true, true) => None,
            (false, true) => Some(
                "this system has no Landlock, so only a seccomp filter and resource limits confine a \
                 program that breaks out of its engine",
            ),
            (true, false) => Some(
                "this system allows no seccomp filter, so a program that breaks out of its engine may \
                 damage this user's files and end their processes. Under systemd, add seccomp to \
                 SystemCallFilter",
            ),
            (false, false) => Some(
                "programs have no sandbox on this system: one that breaks out of its WebAssembly \
                 engine can delete this user's files and end their processes. Run this as a user who \
                 owns nothing else",
            ),
        }
    }
}

/// Confines this process. `start_threads` starts all its other threads: files are closed to them
/// from their start, and no thread can be started after them. Also returns what this system has
/// allowed.
#[cfg(unix)]
pub(crate) fn enter<T>(start_threads: impl FnOnce() -> io::Result<T>) -> io::Result<(T, Sandbox)> {
    #[cfg(target_os = "linux")]
    describe_to_kernel();
    std::env::set_current_dir("/")?;
    close_inherited_files();
    let sandbox = Sandbox {
        has_landlock: apply_landlock()?,
        has_filter: system_calls::forbid()?,
    };
    let threads = start_threads()?;
    // No core dumps, processes, threads, files and sockets from now on.
    for resource in [Resource::Core, Resource::Nproc, Resource::Nofile] {
        limit(resource, 0)?;
    }
    Ok((threads, sandbox))
}

/// The process that has started this one has put it into a job object.
#[cfg(windows)]
pub(crate) fn enter<T>(start_threads: impl FnOnce() -> io::Result<T>) -> io::Result<(T, Sandbox)> {
    Ok((start_threads()?, Sandbox::default()))
}

/// A looser confinement, for the call that the Python client checks: no sockets, no signals, and no
/// writing outside `folder`. It guards against accidents in the user's own code, not against an
/// attacker. Fails unless all of it is enforced.
#[cfg(target_os = "linux")]
pub fn forbid_side_effects(folder: Option<&std::path::Path>) -> io::Result<()> {
    use landlock::{ABI, AccessFs, CompatLevel, Compatible as _, Ruleset, RulesetAttr as _};
    use landlock::{RulesetCreatedAttr as _, path_beneath_rules};
    // Before version 3 (Linux 6.2), Landlock cannot keep a process from emptying files.
    let writing = AccessFs::from_write(ABI::V3);
    let overwriting = AccessFs::WriteFile | AccessFs::Truncate;
    let apply = || {
        Ruleset::default()
            .set_compatibility(CompatLevel::HardRequirement)
            .handle_access(writing)?
            .create()?
            .add_rules(path_beneath_rules(["/dev/null"], overwriting))?
            .add_rules(path_beneath_rules(folder, writing))?
            .restrict_self()
    };
    apply().map_err(io::Error::other)?;
    if !system_calls::forbid_side_effects()? {
        return Err(io::Error::other("this system allows no seccomp filter"));
    }
    Ok(())
}

/// Ends this process, and each that it starts, once it has used so much processor time.
#[cfg(unix)]
pub fn limit_processor_time(seconds: u64) -> io::Result<()> {
    limit(Resource::Cpu, seconds)
}

/// Limits the memory of this process to what tasks need. macOS counts memory in other ways, and has
/// no limit.
pub(crate) fn limit_memory() -> io::Result<()> {
    #[cfg(target_os = "linux")]
    {
        limit(Resource::Data, MOST_MEMORY)?;
        limit(Resource::As, MOST_ADDRESS_SPACE)?;
    }
    #[cfg(windows)]
    job_object::limit_own_memory(MOST_MEMORY)?;
    Ok(())
}

/// Makes this process the first to be killed when memory is short, and gives it the name that `top`
/// shows. Errors are ignored: it can do without both.
#[cfg(target_os = "linux")]
fn describe_to_kernel() {
    let _ = std::fs::write("/proc/self/oom_score_adj", "1000");
    let _ = std::fs::write("/proc/self/comm", "manyhands");
}

/// Closes inherited files, all but stdin, stdout and stderr. Nothing in this process uses them yet.
#[cfg(unix)]
fn close_inherited_files() {
    let Ok(listed) = std::fs::read_dir("/dev/fd") else {
        return;
    };
    let number = |entry: std::fs::DirEntry| entry.file_name().to_str()?.parse::<i32>().ok();
    // Reading the list opens a file too. That one is closed before the loop.
    let open: Vec<i32> = listed.flatten().filter_map(number).collect();
    for file in open.into_iter().filter(|file| *file > 2) {
        let _ = nix::unistd::close(file);
    }
}

/// Applies Landlock without any rule: the process can open no file and start no program. Newer
/// kernels also keep TCP ports and other processes from it. Returns false without Landlock.
#[cfg(target_os = "linux")]
fn apply_landlock() -> io::Result<bool> {
    use landlock::{ABI, Access as _, AccessFs, AccessNet, Ruleset, RulesetAttr as _};
    use landlock::{RulesetError, RulesetStatus, Scope};
    let newest = ABI::V10;
    let apply = || -> Result<_, RulesetError> {
        Ruleset::default()
            .handle_access(AccessFs::from_all(newest))?
            .handle_access(AccessNet::from_all(newest))?
            .scope(Scope::from_all(newest))?
            .create()?
            .restrict_self()
    };
    let confined = apply().map_err(io::Error::other)?;
    Ok(confined.ruleset != RulesetStatus::NotEnforced)
}

#[cfg(all(unix, not(target_os = "linux")))]
fn apply_landlock() -> io::Result<bool> {
    Ok(false)
}

/// Sets a limit. One that is already lower stays.
#[cfg(unix)]
fn limit(resource: Resource, most: u64) -> io::Result<()> {
    let before = getrlimit(resource);
    let lower = |limit: Option<u64>| Some(limit.map_or(most, |limit| limit.min(most)));
    let after = Rlimit {
        current: lower(before.current),
        maximum: lower(before.maximum),
    };
    Ok(setrlimit(resource, after)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Engine, EngineChoice, RunEnd, RunSpec};
    use shared::guest::rewrite::rewrite;
    use shared::ids::JobSeed;
    use shared::job::Limits;
    use shared::vote::outcome::Status;
    use std::io::ErrorKind;
    use std::net::{TcpListener, TcpStream, UdpSocket};
    use std::os::fd::IntoRawFd as _;
    use std::path::Path;
    use std::process::{Command, Output};

    /// Environment variable with the path of the key, for the process that is confined.
    const KEY: &str = "MANYHANDS_TEST_KEY";

    /// Runs a test of this file in another process, because confinement cannot be undone.
    fn run_in_another_process(test: &str, key: &Path) -> Output {
        let test = format!("confinement::tests::{test}");
        Command::new(std::env::current_exe().unwrap())
            .args(["--exact", &test, "--nocapture"])
            .env(KEY, key)
            .output()
            .unwrap()
    }

    fn assert_passed(ran: Output) {
        let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
        assert!(ran.status.success(), "{said}");
        assert!(said.contains("1 passed"), "{said}");
    }

    #[test]
    fn a_confined_process_reads_no_key_and_connects_to_nobody() {
        if let Some(key) = std::env::var_os(KEY) {
            return try_to_read(Path::new(&key));
        }
        let scratch = tempfile::tempdir().unwrap();
        let key = scratch.path().join("confined");
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        std::fs::write(&key, address).unwrap();
        let test = "a_confined_process_reads_no_key_and_connects_to_nobody";
        let ran = run_in_another_process(test, &key);
        assert_passed(ran);
    }

    #[test]
    fn a_confined_process_compiles_a_program_and_runs_it() {
        if std::env::var_os(KEY).is_none() {
            let test = "a_confined_process_compiles_a_program_and_runs_it";
            return assert_passed(run_in_another_process(test, Path::new("none")));
        }
        enter(|| Ok(())).unwrap();
        let engine = Engine::with(EngineChoice::Jit).unwrap();
        limit_memory().unwrap();
        let text = r#"(module (memory (export "memory") 1 16384) (data (i32.const 0) "data")
            (func (export "_start") (drop (memory.grow (i32.const 1000)))
                (i32.store (i32.const 60000000) (i32.load (i32.const 0)))))"#;
        let module = rewrite(&wat::parse_str(text).unwrap()).unwrap().module;
        let program = engine.compile(&module).unwrap();
        let seed = JobSeed([0; 32]);
        let spec = RunSpec::task(Vec::new(), Vec::new(), seed, 0, &Limits::default());
        let end = engine.run(&program, spec);
        assert!(
            matches!(&end, RunEnd::Finished { outcome, .. } if outcome.status == Status::Ok),
            "{end:?}"
        );
    }

    #[test]
    #[ignore = "needs Landlock"]
    fn landlock_alone_keeps_a_thread_from_files_and_programs() {
        let program = std::env::current_exe().unwrap();
        // Landlock covers only the thread that asks for it.
        let confined = std::thread::spawn(move || {
            std::fs::File::open(&program).unwrap();
            assert!(apply_landlock().unwrap(), "this kernel has no Landlock");
            let refused = std::fs::File::open(&program).unwrap_err();
            assert_eq!(refused.kind(), ErrorKind::PermissionDenied);
            assert!(Command::new(program).arg("--list").status().is_err());
        });
        confined.join().unwrap();
    }

    /// The key's file has the address of a listener, so that both can be tried.
    fn try_to_read(key: &Path) {
        let read = || std::fs::read_to_string(key).map_err(|error| error.kind());
        let address = read().unwrap();
        TcpStream::connect(&address).unwrap();
        let left_open = std::fs::File::open(key).unwrap().into_raw_fd();
        let name = format!("/dev/fd/{left_open}");
        assert!(Path::new(&name).exists());
        close_inherited_files();
        assert!(!Path::new(&name).exists());
        #[cfg(target_os = "linux")]
        nix::sys::personality::get().unwrap();
        enter(|| Ok(())).unwrap();
        assert!(read().is_err());
        // Everybody may ask for this, so only the filter can refuse it.
        #[cfg(target_os = "linux")]
        assert_eq!(nix::sys::personality::get(), Err(nix::Error::EPERM));
        assert!(TcpStream::connect(&address).is_err());
        assert!(UdpSocket::bind("127.0.0.1:0").is_err());
    }
}
