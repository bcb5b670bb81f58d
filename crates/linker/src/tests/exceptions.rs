//! Legacy exceptions mean the same after their translation.

use super::{End, extension, link, link_to, log_of, module, run};

const TAGS: &str = r#"(import "env" "__cpp_exception" (tag $a (param i32)))
    (import "env" "__c_longjmp" (tag $b (param i32)))"#;

/// The code of a function that returns an i32, and the result. The caller adds 100 to the payload
/// of an exception. `throw $a 1` is short for `i32.const 1 throw $a`.
const CASES: [(&str, i32); 17] = [
    // The first handler that fits runs.
    ("TRY throw $a 1 catch $a catch $b drop i32.const 9 end", 1),
    ("TRY throw $b 2 catch $a drop i32.const 9 catch $b end", 2),
    ("TRY throw $b 2 catch $a catch_all i32.const 3 end", 3),
    ("TRY throw $a 1 catch $b end", 101),
    ("TRY i32.const 4 catch $a catch_all i32.const 9 end", 4),
    // A handler is outside its own `try`.
    (
        "TRY throw $a 1 catch $a throw $a 2 catch_all i32.const 9 end",
        102,
    ),
    // `delegate` skips the handlers up to a try, a block, a handler or the caller.
    (
        "TRY TRY TRY throw $a 1 delegate 1 catch_all i32.const 9 end catch $a end",
        1,
    ),
    (
        "TRY BLOCK TRY TRY throw $a 1 delegate 1 catch_all i32.const 9 end end catch $a end",
        1,
    ),
    (
        "TRY TRY throw $a 1 catch $a drop TRY throw $a 2 delegate 0 catch_all i32.const 9 end
      catch $a end",
        2,
    ),
    (
        "TRY TRY throw $a 1 delegate 1 catch_all i32.const 9 end",
        101,
    ),
    (
        "TRY TRY TRY TRY throw $a 1 delegate 0 delegate 1 catch_all i32.const 9 end catch $a end",
        1,
    ),
    ("TRY i32.const 5 return delegate 0", 5),
    // `rethrow` names the inner or the outer exception.
    (
        "TRY throw $a 1 catch_all TRY throw $a 2 catch_all rethrow 0 end end",
        102,
    ),
    (
        "TRY throw $a 1 catch_all TRY throw $a 2 catch_all rethrow 1 end end",
        101,
    ),
    (
        "TRY throw $a 1 catch_all try throw $b 2 catch_all end rethrow 0 end",
        101,
    ),
    // Branches leave a body and a handler.
    (
        "BLOCK TRY throw $a 6 catch $a br 1 catch_all i32.const 9 end drop i32.const 9 end",
        6,
    ),
    (
        "BLOCK TRY i32.const 7 i32.const 1 br_table 0 1 2 catch $a end drop i32.const 9 end",
        7,
    ),
];

fn function(name: &str, code: &str) -> String {
    let mut code = code.replace("TRY", "try (result i32)");
    code = code.replace("BLOCK", "block (result i32)");
    for (tag, payload) in [('a', 1), ('a', 2), ('a', 6), ('b', 2)] {
        let long = format!("i32.const {payload} throw ${tag}");
        code = code.replace(&format!("throw ${tag} {payload}"), &long);
    }
    format!("(func {name} (result i32) {code})")
}

/// The functions of the cases, and code that logs their results.
fn functions_and_calls<'a>(cases: impl Iterator<Item = &'a str>) -> (String, String) {
    let both = cases.enumerate().map(|(number, code)| {
        let call = format!(
            "try (result i32) call $f{number} catch $a i32.const 100 i32.add end call $log "
        );
        (function(&format!("$f{number}"), code), call)
    });
    both.unzip()
}

pub(super) fn all_cases() -> Vec<u8> {
    let (functions, calls) = functions_and_calls(CASES.iter().map(|case| case.0));
    extension(&format!("{TAGS} {functions}"), &calls)
}

/// A main module that runs the cases.
fn main_with(cases: &[&str]) -> Vec<u8> {
    let (functions, calls) = functions_and_calls(cases.iter().copied());
    module(&format!(
        r#"(tag $a (param i32)) (tag $b (param i32)) {functions} (func (export "main") {calls})"#
    ))
}

pub(super) fn all_cases_in_main() -> Vec<u8> {
    main_with(&CASES.map(|case| case.0))
}

#[test]
fn handlers_delegates_rethrows_and_branches_keep_their_meaning() {
    let log = log_of(link(&[("a.so", &all_cases())]));
    assert_eq!(log, CASES.map(|case| case.1));
}

#[test]
fn without_side_modules_no_handler_runs_and_throwing_is_a_trap() {
    let (throwing, quiet): (Vec<_>, Vec<_>) = CASES.iter().partition(|one| one.0.contains("throw"));
    let (mut cases, results): (Vec<&str>, Vec<i32>) = quiet.into_iter().copied().unzip();
    cases.extend(throwing.iter().map(|case| case.0));
    let linked = link_to(&main_with(&cases), &[]).unwrap();
    assert_eq!(run(&linked), (results, End::Trapped));
    let facts = guest_abi::module_check::check_module(&linked.module).unwrap();
    assert!(!facts.features.contains(&"exception-handling"));
}

#[test]
fn an_exception_of_a_library_is_caught_by_its_user() {
    let library = module(
        r#"(tag (export "own") (param i32))
        (func (export "fail") (throw 0 (i32.const 5)))"#,
    );
    let side = extension(
        &format!(
            r#"{TAGS} (import "env" "own" (tag $own (param i32)))
            (import "env" "fail" (func $fail))"#
        ),
        "try call $fail catch $a drop catch $own call $log end",
    );
    assert_eq!(log_of(link(&[("a.so", &side), ("lib.so", &library)])), [5]);
}
