//! Lowered exceptions: what they cost, how they end a run, and what is refused. An end-to-end test
//! compares their meaning with that in a browser.

use super::*;

const THROWER: &str = r#"(tag $number (export "tag") (param i32)) (tag $plain)
    (func $throw_if (param i32) (if (local.get 0) (then (throw $number (local.get 0)))))"#;

fn result(body: &str) -> Option<i32> {
    let mut run = Run::rewritten(&module(&format!(
        r#"{THROWER} (global $kept (mut exnref) (ref.null exn))
        (func $every_type (result i32 i64 f32 f64 v128 funcref) (throw $number (i32.const 3)))
        (func (export "f") (result i32) (local $e exnref) {body})"#
    )));
    run.call("f", &[])?[0].i32()
}

#[test]
fn a_handler_gets_the_payload_and_an_exnref_keeps_it() {
    for (body, expected) in [
        (
            "(try_table (catch $number 0) (call $throw_if (i32.const -7))) (i32.const 1)",
            -7,
        ),
        (
            "(try_table (catch $number 0) (call $throw_if (i32.const 0))) (i32.const 1)",
            1,
        ),
        (
            "(try_table (catch $number 0) (call $every_type) (unreachable)) (i32.const 1)",
            3,
        ),
        (
            "(i32.const 5) (try_table (param i32) (result i32) (catch $number 0) (throw $number))",
            5,
        ),
        (
            "(global.set $kept (block (result exnref)
                (try_table (catch_all_ref 0) (call $throw_if (i32.const 9))) (unreachable)))
            (block (try_table (catch $number 1) (catch $plain 0) (throw $plain)))
            (try_table (catch $number 0) (throw_ref (global.get $kept))) (i32.const 1)",
            9,
        ),
        (
            "(i32.add (ref.is_null (local.get $e)) (ref.is_null (ref.null func)))",
            2,
        ),
        (
            "(ref.is_null (block (result exnref)
                (try_table (catch_all_ref 0) (throw $number (i32.const 0))) (unreachable)))",
            0,
        ),
        (
            "(ref.is_null (select (result exnref) (local.get $e) (ref.null exn) (i32.const 0)))",
            1,
        ),
    ] {
        assert_eq!(result(body), Some(expected), "{body}");
    }
}

#[test]
fn traps_are_not_caught_and_an_exception_that_leaves_start_is_one() {
    for trap in ["(unreachable)", "(throw_ref (local.get $e))"] {
        let body = format!("(block (try_table (catch_all 0) {trap})) (i32.const 1)");
        assert_eq!(result(&body), None, "{trap}");
    }
    for (payload, returns) in [(0, true), (1, false)] {
        let text = format!(
            r#"(module (memory (export "memory") 1) {THROWER}
            (func $start (export "_start") (drop (ref.func $start)) (call $throw_if (i32.const {payload}))))"#
        );
        let mut run = Run::rewritten(&wat::parse_str(text).unwrap());
        assert_eq!(run.call("_start", &[]).is_some(), returns);
    }
}

#[test]
fn only_calls_that_may_throw_cost_more_and_throwing_for_ever_uses_the_fuel_up() {
    let mut run = Run::rewritten(&module(&format!(
        r#"{THROWER} (func $quiet (param i32))
        (func (export "quiet") (call $quiet (i32.const 0)))
        (func (export "may throw") (call $throw_if (i32.const 0)))
        (func (export "endless") (loop (try_table (catch_all 0) (throw $plain))))"#
    )));
    assert_eq!(run.used("quiet", &[]), 2 + 12);
    // Two for the look at the flag, and one for the jump over the landing.
    assert_eq!(run.used("may throw", &[]), 2 + 12 + 3);
    run.set_fuel(1_000);
    assert!(run.call("endless", &[]).is_none());
    assert!(run.is_out_of_fuel());
}

#[test]
fn every_use_of_exceptions_is_found_and_earlier_versions_refuse_it() {
    for rest in [
        "(tag)",
        "(func (local exnref))",
        "(func (try_table))",
        "(func (unreachable) (throw_ref))",
        "(func (drop (ref.null exn)))",
        "(type (func (result exnref)))",
        "(global exnref (ref.null exn))",
    ] {
        let original = module(rest);
        let features = rewritten(&original).facts.features;
        assert!(features.contains(&"exception-handling"), "{rest}");
        for version in [1, 2] {
            let error = rewrite_by(version, &original).unwrap_err().to_string();
            assert!(error.contains("of version 3"), "{rest}: {error}");
        }
    }
}

#[test]
fn what_cannot_be_lowered_is_refused_by_name_and_offset() {
    for (rest, expected) in [
        ("(tag (param i64))", "payload is not one i32"),
        ("(tag (param i32 i32))", "payload is not one i32"),
        ("(table 1 exnref)", "a table of exnref"),
        ("(elem exnref (ref.null exn))", "a segment of exnref"),
        ("(func (param exnref))", "takes or returns exnref"),
        (
            "(table 1 funcref) (func (drop (call_indirect (result exnref) (i32.const 0))))",
            "takes or returns exnref",
        ),
        ("(tag) (func try catch 0 end)", "-wasm-use-legacy-eh=false"),
    ] {
        let error = rewrite(&module(rest)).unwrap_err().to_string();
        assert!(error.contains(expected), "{rest}: {error}");
        assert!(error.contains("offset 0x"), "{rest}: {error}");
    }
}
