//! Each kind of trap gets its cause and its calls, the same in both engines.

use super::*;
use crate::EngineChoice;
use crate::tests::processes::interpreter;
use shared::guest::custom_sections::without_custom_sections;
use shared::guest::rewrite::{FIRST_REWRITER, REWRITER, rewrite, rewrite_by};
use shared::ids::JobSeed;
use shared::job::Limits;

/// `_start` calls a function that returns, and then `$failing` with this body.
fn module(body: &str, more: &str) -> Vec<u8> {
    let text = format!(
        r#"(module
            (import "wasi_snapshot_preview1" "sched_yield" (func $yield (result i32)))
            (memory (export "memory") 1)
            (global $sp (mut i32) (i32.const 8192))
            (table 2 funcref) (elem (i32.const 1) $returning)
            (func $returning (drop (call $yield)))
            (func $failing (param $zero i32) (local i64) (call $returning) {body})
            (func $start (export "_start") (call $returning) (call $failing (i32.const 0)))
            {more})"#
    );
    wat::parse_str(text).unwrap()
}

fn spec() -> RunSpec {
    RunSpec::task(vec![], vec![], JobSeed([0; 32]), 0, &Limits::default())
}

fn crash_by(version: u16, original: &[u8]) -> Crash {
    let rewritten = rewrite_by(version, original).unwrap().module;
    let [interpreted, compiled] = [EngineChoice::Interpreter, EngineChoice::Jit].map(|choice| {
        let engine = Engine::with(choice).unwrap();
        Crash::diagnose(&engine, spec(), &rewritten, Some(original)).unwrap()
    });
    assert_eq!(interpreted, compiled);
    interpreted
}

fn crash(body: &str, more: &str) -> Crash {
    crash_by(REWRITER, &module(body, more))
}

fn names(crash: &Crash) -> Vec<&str> {
    let names = crash.calls.iter().map(|call| call.name.as_deref());
    names.map(Option::unwrap).collect()
}

#[test]
fn each_trap_has_its_cause_and_names_the_active_functions() {
    for (body, cause) in [
        ("unreachable", Cause::Abort),
        ("(drop (i32.load (i32.const -4)))", Cause::OutOfBounds),
        (
            "(drop (i32.rem_u (i32.const 1) (local.get $zero)))",
            Cause::DivisionByZero,
        ),
        (
            "(drop (i32.div_s (i32.const 0x80000000) (i32.const -1)))",
            Cause::IntegerOverflow,
        ),
        (
            "(drop (i32.trunc_f32_s (f32.const nan)))",
            Cause::IntegerOverflow,
        ),
        ("(call_indirect (i32.const 0))", Cause::InvalidCall),
        ("(call_indirect (i32.const 9))", Cause::InvalidCall),
        (
            "(drop (call_indirect (result i32) (i32.const 1)))",
            Cause::WrongSignature,
        ),
    ] {
        let crash = crash(body, "");
        assert_eq!(crash.cause, cause, "{body}");
        assert_eq!(names(&crash), ["failing", "start"], "{body}");
        assert!(!crash.has_more_calls);
    }
}

#[test]
fn deep_recursion_is_told_from_an_abort_with_every_rewriter() {
    let endless = module("(call $failing (i32.const 0))", "");
    let aborting = module(
        "(if (i32.eq (local.get $zero) (i32.const 30)) (then unreachable))
        (call $failing (i32.add (local.get $zero) (i32.const 1)))",
        "",
    );
    for version in FIRST_REWRITER..=REWRITER {
        for (module, cause) in [(&endless, Cause::CallDepth), (&aborting, Cause::Abort)] {
            let crash = crash_by(version, module);
            assert_eq!(crash.cause, cause, "version {version}");
            // The stack may also run out in the call of `$returning`.
            assert_eq!(names(&crash)[1..21], ["failing"; 20]);
            assert!(crash.has_more_calls);
        }
    }
}

#[test]
fn an_overflow_of_the_stack_in_memory_is_found_in_both_layouts() {
    let frame = |bytes: u32| {
        format!(
            "(global.set $sp (i32.sub (global.get $sp) (i32.const {bytes})))
            (i32.store (global.get $sp) (i32.const 1)) unreachable"
        )
    };
    let data_at = |address: u32| format!(r#"(data (i32.const {address}) "data")"#);
    for (frame_bytes, data, cause) in [
        (9000, 8192, Cause::StackMemory { bytes: 8192 }),
        (6000, 8192, Cause::Abort),
        (6000, 4092, Cause::StackMemory { bytes: 4096 }),
        (2000, 4092, Cause::Abort),
    ] {
        assert_eq!(crash(&frame(frame_bytes), &data_at(data)).cause, cause);
    }
}

#[test]
fn an_uncaught_exception_names_the_functions_that_threw_it() {
    let crash = crash(
        "(call $__cxa_throw)",
        "(tag $error) (func $__cxa_throw (throw $error))",
    );
    assert_eq!(crash.cause, Cause::UncaughtException);
    assert_eq!(names(&crash), ["__cxa_throw", "failing", "start"]);
}

#[test]
fn a_stub_of_the_linker_and_a_segment_that_does_not_fit_are_no_abort() {
    for (stub, cause) in [
        ("$signature_mismatch:f", Cause::WrongSignature),
        ("$undefined_weak:f", Cause::MissingFunction),
    ] {
        let crash = crash(
            &format!("(call {stub})"),
            &format!("(func {stub} unreachable)"),
        );
        assert_eq!(crash.cause, cause);
    }
    let cause = crash("", r#"(data (i32.const 65535) "data")"#).cause;
    assert_eq!(cause, Cause::BadSegment);
}

#[test]
fn names_of_rust_are_demangled() {
    let (legacy, v0) = (
        "$_ZN2ex1m4pick17h53304aed066c7fd7E",
        "$_RNvNtCsdHhIpgkcIfN_4core9panicking9panic_fmt",
    );
    let functions = format!("(func {legacy} (call {v0})) (func {v0} unreachable)");
    let crash = crash(&format!("(call {legacy})"), &functions);
    let expected = ["core::panicking::panic_fmt", "ex::m::pick"];
    assert_eq!(names(&crash)[..2], expected);
}

#[test]
fn a_confined_process_reports_the_indices_of_a_module_without_names() {
    let original = without_custom_sections(module("unreachable", ""));
    let rewritten = rewrite(&original).unwrap().module;
    let crash = Crash::diagnose(&interpreter(), spec(), &rewritten, Some(&original)).unwrap();
    let unnamed = [2, 3].map(|index| Function { index, name: None });
    assert_eq!(crash.calls, unnamed);
}

#[test]
fn tracing_does_not_change_the_outcome() {
    let original = module("(call $failing (i32.const 0))", "");
    let rewritten = rewrite(&original).unwrap().module;
    let traced = TracedModule::new(&rewritten, None).unwrap().module;
    let [plain, traced] = [rewritten, traced].map(|module| {
        let engine = Engine::new();
        match engine.run(&engine.compile(&module).unwrap(), spec()) {
            RunEnd::Finished { outcome, trace, .. } => (outcome, trace.is_some()),
            RunEnd::Unable(reason) => panic!("{reason:?}"),
        }
    });
    assert_eq!((plain.1, traced), (false, (plain.0, true)));
}
