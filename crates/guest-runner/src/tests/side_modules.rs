//! Guests that load side modules in confined processes. `tests/end_to_end/guests` compares engines.

use super::processes::{idle, interpreter, settings};
use super::*;
use shared::guest::wasi::LOAD_CODE_ARG;
use shared::ids::JobId;

/// Loads its input, and exits with the answer or with the result of the function in slot 1.
const LOADER: &str = r#"
    (import "manyhands" "load" (func $load (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 8)
    (table 2 funcref)
    (data (i32.const 0) "\40\00\00\00\00\00\07\00")
    (func (export "_start") (local $answer i32)
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (local.set $answer (call $load (i32.const 64) (i32.load (i32.const 8))))
        (if (local.get $answer) (then (call $exit (local.get $answer))))
        (call $exit (call_indirect (result i32) (i32.const 1))))"#;

fn loader() -> Vec<u8> {
    rewrite(&wat::parse_str(LOADER).unwrap()).unwrap().module
}

/// A task of this job that loads a function with this body, and these further functions.
fn loading(job: u8, body: &str, more: &str) -> RunSpec {
    let side = format!(
        r#"(import "" "" (memory 0)) (import "" "" (table 2 funcref))
        (elem (i32.const 1) 0) (func (result i32) {body}) {more}"#
    );
    RunSpec {
        job: Some(JobId([job; 32])),
        argv: vec![LOAD_CODE_ARG.into()],
        stdin: wat::parse_str(side).unwrap().into(),
        ..spec()
    }
}

fn exit_code(end: &RunEnd) -> u32 {
    match end {
        RunEnd::Finished { outcome, .. } if outcome.status == Status::Exit => outcome.code,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_process_that_loads_code_serves_only_one_job_in_both_engines() {
    for choice in [EngineChoice::Interpreter, EngineChoice::Jit] {
        let engine = Engine::in_processes(settings(choice)).unwrap();
        let program = engine.compile(&loader()).unwrap();
        let process_of = |spec: RunSpec, expected: u32| {
            assert_eq!(exit_code(&engine.run(&program, spec)), expected);
            idle(&engine).pop().unwrap()
        };
        let not_allowed = || RunSpec {
            argv: Vec::new(),
            ..loading(1, "(i32.const 7)", "")
        };

        let shared = process_of(not_allowed(), 63);
        let first = process_of(loading(1, "(i32.const 7)", ""), 7);
        let second = process_of(loading(2, "(i32.const 7)", ""), 7);
        assert!(shared != first && first != second && second != shared);
        assert_eq!(process_of(loading(1, "(i32.const 8)", ""), 8), first);
        assert_eq!(process_of(not_allowed(), 63), shared);
    }
}

#[test]
fn a_process_ends_when_it_has_loaded_much_code() {
    let engine = interpreter();
    let program = engine.compile(&loader()).unwrap();
    // Nearly all that a run may load, in few bytes.
    let large = format!("(type (func (param {})))", "i64 ".repeat(1_000)).repeat(150);
    for (code, processes) in [(1, 2), (2, 2), (3, 1)] {
        let spec = loading(1, &format!("(i32.const {code})"), &large);
        assert_eq!(exit_code(&engine.run(&program, spec)), code);
        assert_eq!(idle(&engine).len(), processes, "{code}");
    }
}

#[test]
fn a_host_that_cannot_load_code_has_no_outcome_instead_of_another_one() {
    for engine in &*ENGINES {
        let mut program = engine.compile(&loader()).unwrap();
        // That is all that a released host knows of the program.
        Arc::make_mut(&mut program.runnable).side_table = None;
        let end = engine.run(&program, loading(1, "(i32.const 7)", ""));
        assert!(matches!(end, RunEnd::Unable(_)), "{end:?}");
    }
}

/// The rules accept this module, although it is written to keep wasmtime busy.
#[test]
fn compiling_counts_for_the_wall_clock_limit() {
    let engine = Engine::in_processes(settings(EngineChoice::Jit)).unwrap();
    let branches = "(br_if 0 (local.get 0))".repeat(3_000);
    let slow = format!("(func (local {}) {branches})", "i32 ".repeat(4_000));
    let spec = RunSpec {
        fuel: shared::job::MAX_FUEL,
        wall: Some(Duration::from_millis(100)),
        ..loading(1, "(i32.const 7)", &slow.repeat(8))
    };

    let end = engine.run(&engine.compile(&loader()).unwrap(), spec);
    assert_eq!(end, RunEnd::Unable(UnableReason::WallClock));
}

#[test]
fn loaded_code_that_does_not_end_is_stopped_at_the_wall_clock_limit() {
    for choice in [EngineChoice::Interpreter, EngineChoice::Jit] {
        let engine = Engine::in_processes(settings(choice)).unwrap();
        let spec = RunSpec {
            fuel: shared::job::MAX_FUEL,
            wall: Some(Duration::from_millis(100)),
            ..loading(1, "(loop (br 0)) (i32.const 0)", "")
        };
        let end = engine.run(&engine.compile(&loader()).unwrap(), spec);
        assert_eq!(end, RunEnd::Unable(UnableReason::WallClock));
    }
}
