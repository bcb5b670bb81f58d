//! Which programs can load side modules, and which side modules are accepted. `guest-runner` runs
//! them.

use super::*;
use crate::module_check::LOADER_SECTION;
use crate::wasi::LOAD_CODE_ARG;
use proptest::prelude::*;
use sha2::{Digest as _, Sha256};
use std::fmt::Write as _;

const LOAD: &str = r#"(import "manyhands" "load" (func $load (param i32 i32) (result i32)))"#;
const SOCK_SEND: &str = r#"(import "wasi_snapshot_preview1" "sock_send"
    (func (param i32 i32 i32 i32 i32) (result i32)))"#;
const TABLE: &str = "(table 8 funcref)";
const SHARED: &str =
    r#"(import "env" "memory" (memory 0)) (import "env" "table" (table 8 funcref))"#;

/// Uses all that the rewriter changes in a function.
const CODE: &str = "(elem (i32.const 2) $sum $root) (elem $later func $root)
    (func $root (param f64) (result f64) (f64.sqrt (local.get 0)))
    (func $sum (param $n i32) (result f64) (local $sum f64) (local $v v128)
        (loop $more
            (local.set $v (f32x4.mul (local.get $v) (v128.load (local.get $n))))
            (local.set $sum (f64.add (local.get $sum) (call $root (f64.load (local.get $n)))))
            (br_if $more (local.tee $n (i32.sub (local.get $n) (i32.const 8)))))
        (v128.store (i32.const 0) (local.get $v))
        (memory.fill (i32.const 0) (i32.const 0) (local.get $n))
        (table.init $later (i32.const 4) (i32.const 0) (i32.const 1))
        (call_indirect (param f64) (result f64) (local.get $sum) (i32.const 4)))";

fn program(parts: &str) -> Vec<u8> {
    let text = format!(r#"{parts} (memory (export "memory") 1) (func (export "_start"))"#);
    wat::parse_str(text).unwrap()
}

fn side(parts: &str) -> Vec<u8> {
    wat::parse_str(format!("(module {parts})")).unwrap()
}

fn runnable(version: u16, parts: &str) -> RunnableModule {
    RunnableModule::read(&rewrite_by(version, &program(parts)).unwrap().module).unwrap()
}

fn hash(bytes: &[u8]) -> String {
    let mut hex = String::new();
    for byte in Sha256::digest(bytes).iter().take(16) {
        write!(hex, "{byte:02x}").unwrap();
    }
    hex
}

/// Jobs of programs that were published with version 4 depend on these for ever.
#[test]
fn version_4_makes_the_same_bytes_of_a_loader_and_of_a_side_module() {
    let loader = rewrite_by(4, &program(&format!("{LOAD} {TABLE}"))).unwrap();
    let side = meter_side_module(&side(&format!("{SHARED} {CODE}"))).unwrap();
    assert_eq!(hash(&loader.module), "34d415b87e4dc0470a971e208e8c89d3");
    assert_eq!(hash(&side.module), "74d914595584c4e64d84c7232a31a0b4");
    assert_eq!(side.needs.work, 1_195);
}

#[test]
fn version_4_makes_what_version_3_makes_of_a_program_that_loads_nothing() {
    let program = program(&format!("{SOCK_SEND} {TABLE} {CODE}"));
    assert_eq!(rewrite_by(4, &program), rewrite_by(3, &program));
}

#[test]
fn a_loader_shares_its_table_and_counters_whatever_it_exports_itself() {
    let own = r#"(global (export "manyhands_stack") (mut i64) (i64.const 1))"#;
    let loader = runnable(REWRITER, &format!("{LOAD} {TABLE} {own}"));
    assert_eq!(loader.side_table, Some(8));
    assert_eq!(loader.shared_exports()["stack"], "manyhands_stack_");
    assert!(loader.loads_code(&[LOAD_CODE_ARG.into()]) && !loader.loads_code(&[]));
}

#[test]
fn a_program_cannot_pose_as_a_loader_with_a_stack_budget_of_its_own() {
    let posing = format!(
        r#"{SOCK_SEND} (table (export "manyhands_table") 8 funcref)
        (global (export "manyhands_stack") (mut i64) (i64.const 1))
        (@custom "{LOADER_SECTION}" "")"#
    );
    for version in FIRST_REWRITER..=REWRITER {
        assert_eq!(runnable(version, &posing).side_table, None, "{version}");
    }
}

#[test]
fn a_program_that_cannot_be_a_loader_is_refused_with_the_reason() {
    let other_type = r#"(import "manyhands" "load" (func (param i32)))"#;
    for (version, parts, words) in [
        (3, format!("{LOAD} {TABLE}"), "only functions of"),
        (4, LOAD.to_owned(), "no table"),
        (4, format!("{LOAD} {SOCK_SEND} {TABLE}"), "sock_send"),
        (4, format!("{other_type} {TABLE}"), "(i32, i32) -> (i32)"),
    ] {
        let refusal = rewrite_by(version, &program(&parts)).unwrap_err();
        assert!(refusal.to_string().contains(words), "{refusal}");
    }
}

#[test]
fn a_side_module_cannot_reach_the_counters_or_have_any_state() {
    let imports = "a memory and a table, and nothing else";
    let sections = "only types, imports, functions";
    for (parts, words) in [
        (r#"(import "program" "fuel" (global (mut i64)))"#, imports),
        (r#"(import "program" "f" (func))"#, imports),
        ("(func (global.set 0 (i64.const 1)))", "unknown global"),
        ("(func (call 2))", "unknown function"),
        ("(elem (i32.const 0) 1)", "unknown function"),
        ("(global i32 (i32.const 0))", sections),
        (r#"(data (i32.const 0) "x")"#, sections),
        (r#"(export "f" (func 0))"#, sections),
        ("(table 1 funcref)", sections),
        ("(start 0)", sections),
        ("(func (drop (memory.grow (i32.const 0))))", "memory.grow"),
        (
            "(func (drop (table.grow (ref.null func) (i32.const 1))))",
            "table.grow",
        ),
        ("(elem (i32.const 8) 0)", "passes the size"),
        ("(elem (i32.const -1) 0)", "passes the size"),
        ("(func (try_table))", "exception-handling"),
    ] {
        let module = side(&format!("{SHARED} {parts} (func)"));
        let refusal = meter_side_module(&module).unwrap_err();
        assert!(refusal.contains(words), "{parts}: {refusal}");
    }
    for parts in [SHARED, "(func)"] {
        meter_side_module(&side(parts)).unwrap_err();
    }
}

#[test]
fn a_side_module_that_would_take_long_to_compile_is_refused() {
    let function = |locals: usize, code: &str| {
        format!("(func (local i32 f64 {}) {code})", "i32 ".repeat(locals))
    };
    let repeated = |code: &str, times: usize| function(0, &code.repeat(times));
    let nested_loops = |depth| function(0, &("loop ".repeat(depth) + &"end ".repeat(depth)));
    let long_constant = "(drop (i64.const 0x7fffffffffffffff))";
    let branch = "(br_if 0 (local.get 0))";
    let mut set_all = String::new();
    for local in 2..152 {
        write!(set_all, "(local.set {local} (local.get 0))").unwrap();
    }
    let many_moves = format!("(loop {set_all} {})", branch.repeat(10_000));
    let wide_type = format!("(type (func (param {})))", "i32 ".repeat(1_000));
    let long_segment = format!("(elem func {})", "0 ".repeat(70_000));

    let complex = "too many branches, calls or locals";
    for (parts, words) in [
        (nested_loops(65), "nested too deeply"),
        (repeated("(loop (br_if 0 (local.get 0)))", 9_000), complex),
        (repeated("(call_indirect (local.get 0))", 9_000), complex),
        (
            repeated("(drop (i32.trunc_f64_s (local.get 1)))", 55_000),
            complex,
        ),
        (function(4_000, &branch.repeat(5_000)), complex),
        (function(150, &many_moves), complex),
        (repeated(long_constant, 88_000), "too long"),
        (long_segment + "(func)", "too long"),
        (
            function(4_000, &branch.repeat(3_000)).repeat(15),
            "too much code",
        ),
        (wide_type.repeat(180) + "(func)", "too much code"),
    ] {
        let refusal = meter_side_module(&side(&format!("{SHARED} {parts}"))).unwrap_err();
        assert!(refusal.contains(words), "{words}: {refusal}");
    }
    for parts in [
        nested_loops(64),
        function(4_000, &branch.repeat(3_000)).repeat(8),
    ] {
        meter_side_module(&side(&format!("{SHARED} {parts}"))).unwrap();
    }
}

/// Its work has all terms of the estimate, which version 4 fixes for ever.
#[test]
fn a_large_function_of_the_javascript_compiler_is_accepted() {
    let mut code = "block ".repeat(1_000);
    for step in 0..4_000 {
        let local = step % 150;
        let value = if step % 8 < 3 {
            "call_indirect (result i32)"
        } else {
            "i32.load"
        };
        write!(
            code,
            "(block (br_if 0 (local.get 0)) (local.set {local} ({value} (local.get {local}))))"
        )
        .unwrap();
        if step % 4 == 0 {
            code.push_str("(br_if 0 (local.get 1)) end ");
        }
    }
    let function = format!("(func (local {}) {code})", "i32 ".repeat(150));
    let side = meter_side_module(&side(&format!("{SHARED} {function}"))).unwrap();
    assert_eq!(side.needs.work, 1_800_694);
}

proptest! {
    /// Otherwise an engine could refuse a module that the rules accept.
    #[test]
    fn a_changed_side_module_is_refused_or_metered_to_a_valid_one(
        changes in proptest::collection::vec(any::<(prop::sample::Index, u8)>(), 1..3)
    ) {
        let mut module = side(&format!("{SHARED} {CODE}"));
        for (place, byte) in changes {
            *place.get_mut(&mut module) = byte;
        }
        if let Ok(side) = meter_side_module(&module) {
            let validated = Validator::new_with_features(FEATURES).validate_all(&side.module);
            prop_assert!(validated.is_ok(), "{:?}", validated.err());
        }
    }
}
