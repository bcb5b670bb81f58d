//! Guests in other processes. These are this test program again, with `the_guest_process` alone.

use super::*;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use shared::job::MAX_FUEL;

pub(super) const ARGS: &[&str] = &[
    "--exact",
    "tests::processes::the_guest_process",
    "--ignored",
];

#[test]
#[ignore = "not a test: other tests start it as a process"]
fn the_guest_process() {
    serve_requests().unwrap();
}

pub(crate) fn settings(choice: EngineChoice) -> ProcessSettings {
    ProcessSettings {
        choice,
        command: || platform::own_program::command(ARGS),
        ..ProcessSettings::default()
    }
}

pub(super) fn engine() -> Engine {
    Engine::in_processes(settings(EngineChoice::Auto)).unwrap()
}

pub(crate) fn interpreter() -> Engine {
    Engine::in_processes(settings(EngineChoice::Interpreter)).unwrap()
}

/// Ids of the processes that have nothing to do.
pub(crate) fn idle(engine: &Engine) -> Vec<u32> {
    engine.processes.as_ref().unwrap().idle_ids()
}

#[test]
fn guests_in_other_processes_end_as_they_do_here() {
    let echo = "(i32.store (i32.const 0) (i32.const 64)) (i32.store (i32.const 4) (i32.const 100))
        (drop (call $fd_read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (call $write (i32.const 1) (i32.const 5)) (call $write (i32.const 2) (i32.const 3))";
    let spec = RunSpec {
        stdin: [b"in".to_vec(), b"put".to_vec()].into_iter().collect(),
        fuel: 1_000_000,
        ..spec()
    };
    let [here, _] = &*ENGINES;
    let there = engine();
    // More programs than there are idle processes.
    for start in [
        echo,
        "(unreachable)",
        "(call $write (i32.const 1) (i32.const 9)) (call $proc_exit (i32.const 3))",
        "(call $write (i32.const 1) (i32.const 1001))",
        "(drop (memory.grow (i32.const 65535))) (unreachable)",
        ENDLESS,
    ] {
        let expected = here.run(&program(here, "1", start, ""), spec.clone());
        let end = there.run(&program(&there, "1", start, ""), spec.clone());
        assert_eq!(end, expected, "{start}");
    }
    let error = there.compile(b"hello").unwrap_err();
    assert_eq!(error, here.compile(b"hello").unwrap_err());
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "it reads /proc")]
fn machine_code_that_does_not_end_is_killed_with_its_process() {
    let engine = Engine::in_processes(settings(EngineChoice::Jit)).unwrap();
    assert_stops(&engine, ENDLESS);
    assert!(idle(&engine).is_empty());
    let program = program(&engine, "1", ENDLESS, "");
    let late = RunSpec {
        fuel: MAX_FUEL,
        wall: Some(Duration::from_millis(50)),
        ..spec()
    };
    let end = engine.run(&program, late);
    assert_eq!(end, RunEnd::Unable(UnableReason::WallClock));
    assert!(idle(&engine).is_empty());
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "it reads /proc")]
fn a_process_stays_when_its_interpreted_run_is_stopped() {
    let stays = |_| {
        let engine = interpreter();
        let first = idle(&engine);
        assert_stops(&engine, ENDLESS);
        let program = program(&engine, "1", ENDLESS, "");
        let wall = Some(Duration::from_millis(50));
        let end = engine.run(&program, RunSpec { wall, ..spec() });
        assert_eq!(end, RunEnd::Unable(UnableReason::WallClock));
        idle(&engine) == first
    };
    // A process that stalls for half a second is rightly killed.
    assert!((0..10).any(stays));
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "it reads /proc")]
fn a_killed_process_ends_its_run_without_an_outcome_and_the_next_run_gets_another() {
    let engine = interpreter();
    let program = program(&engine, "1", ENDLESS, "");
    let killed = idle(&engine)[0];
    let endless = RunSpec {
        fuel: MAX_FUEL,
        wall: None,
        ..spec()
    };
    let end = std::thread::scope(|scope| {
        let run = scope.spawn(|| engine.run(&program, endless));
        CpuWatch::of_process(killed).until_computing();
        let id = Pid::from_raw(killed.try_into().unwrap());
        kill(id, Signal::SIGKILL).unwrap();
        run.join().unwrap()
    });
    assert_eq!(end, RunEnd::Unable(UnableReason::HostMemory));
    let short = RunSpec {
        fuel: 1000,
        ..spec()
    };
    let end = engine.run(&program, short);
    assert!(
        matches!(&end, RunEnd::Finished { outcome, .. } if outcome.status == Status::OutOfFuel),
        "{end:?}"
    );
    assert_ne!(idle(&engine), [killed]);
}

pub(super) fn is_compiled_for_all(program: &CompiledProgram) -> bool {
    matches!(&program.code, Code::Elsewhere(program) if program.is_compiled())
}

fn with_fuel(fuel: u64) -> RunSpec {
    RunSpec {
        fuel,
        wall: None,
        ..spec()
    }
}

/// Whether a process has executable memory that is of no file (`proc_pid_maps(5)`).
#[cfg(target_os = "linux")]
fn has_machine_code(process: u32) -> bool {
    let maps = std::fs::read_to_string(format!("/proc/{process}/maps")).unwrap();
    let is_code = |line: &str| line.contains(" r-xp ") && line.split_whitespace().count() == 5;
    maps.lines().any(is_code)
}

#[cfg(target_os = "linux")]
#[test]
fn a_program_is_compiled_once_and_further_processes_begin_with_its_machine_code() {
    let engine = engine();
    let program = program(&engine, "1", ENDLESS, "");
    let first = idle(&engine)[0];
    let short = engine.run(&program, with_fuel(1000));
    assert!(!is_compiled_for_all(&program) && !has_machine_code(first));
    let endless = RunSpec {
        wall: Some(Duration::from_mins(1)),
        ..with_fuel(MAX_FUEL)
    };
    let stop = Arc::clone(&endless.stop);
    std::thread::scope(|scope| {
        let run = scope.spawn(|| engine.run(&program, endless));
        while !is_compiled_for_all(&program) {
            assert!(!run.is_finished(), "it stays interpreted");
            std::thread::park_timeout(Duration::from_millis(10));
        }
        // A second slot, whose run is far too short to be worth compiling.
        assert_eq!(engine.run(&program, with_fuel(1000)), short);
        let second = idle(&engine)[0];
        stop.store(true, std::sync::atomic::Ordering::Relaxed);
        assert!(second != first && has_machine_code(second));
    });
    assert_eq!(engine.take_warning(), None);
}

#[cfg(target_os = "linux")]
#[test]
fn a_suspended_guest_stands_still_until_it_is_resumed_or_stopped() {
    use std::sync::atomic::Ordering::Relaxed;
    let engine = interpreter();
    let program = program(&engine, "1", ENDLESS, "");
    let status = format!("/proc/{}/status", idle(&engine)[0]);
    let is_stopped = || {
        std::fs::read_to_string(&status)
            .unwrap()
            .contains("State:\tT")
    };
    let endless = with_fuel(MAX_FUEL);
    let (suspend, stop) = (Arc::clone(&endless.suspend), Arc::clone(&endless.stop));
    std::thread::scope(|scope| {
        let run = scope.spawn(|| engine.run(&program, endless));
        for is_suspended in [true, false, true] {
            suspend.store(is_suspended, Relaxed);
            while is_stopped() != is_suspended {
                assert!(!run.is_finished());
                std::thread::park_timeout(Duration::from_millis(10));
            }
        }
        stop.store(true, Relaxed);
        assert_eq!(run.join().unwrap(), RunEnd::Unable(UnableReason::Stopped));
    });
}

#[test]
fn machine_code_from_a_process_that_has_run_a_guest_is_refused() {
    let engine = engine();
    let program = program(&engine, "1", ENDLESS, "");
    let expected = engine.run(&program, with_fuel(1000));
    let other = rewrite(&wat::parse_str(COPY_COMMON).unwrap()).unwrap();
    let processes = engine.processes.as_ref().unwrap();
    processes.provoke_machine_code(&other.module);
    let end = engine.run(&program, with_fuel(1000));
    assert!(matches!(end, RunEnd::Unable(_)), "{end:?}");
    assert!(idle(&engine).is_empty() && !is_compiled_for_all(&program));
    assert_eq!(engine.run(&program, with_fuel(1000)), expected);
}

/// Copies `/common` to its output. Without such a file it copies its input, which is empty.
pub(super) const COPY_COMMON: &str = r#"(module
    (import "wasi_snapshot_preview1" "path_open"
        (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_read"
        (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write"
        (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1) (data (i32.const 100) "common")
    (func (export "_start")
        (drop (call $open (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 6) (i32.const 0)
            (i64.const 2) (i64.const 0) (i32.const 0) (i32.const 0)))
        (i32.store (i32.const 8) (i32.const 200)) (i32.store (i32.const 12) (i32.const 50))
        (drop (call $read (i32.load (i32.const 0)) (i32.const 8) (i32.const 1) (i32.const 16)))
        (i32.store (i32.const 12) (i32.load (i32.const 16)))
        (drop (call $write (i32.const 1) (i32.const 8) (i32.const 1) (i32.const 16)))))"#;

#[test]
fn each_run_in_a_process_has_its_own_common_file() {
    let engine = engine();
    let module = rewrite(&wat::parse_str(COPY_COMMON).unwrap()).unwrap();
    let program = engine.compile(&module.module).unwrap();
    let [one, two] = [b"one", b"two"].map(|file| Arc::<[u8]>::from(file.as_slice()));
    for (common, expected) in [
        (Some(&one), "one"),
        (Some(&one), "one"),
        (None, ""),
        (Some(&one), "one"),
        (Some(&two), "two"),
    ] {
        let common = common.cloned();
        let end = engine.run(&program, RunSpec { common, ..spec() });
        assert!(
            matches!(&end, RunEnd::Finished { output, .. } if output == expected.as_bytes()),
            "{end:?}"
        );
    }
}
