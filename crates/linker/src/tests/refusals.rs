//! Each kind of damaged or unsupported module gets an error that names it.

use super::{FIXED_MAIN, extension, link, link_to, module, module_with, parse};

#[track_caller]
fn assert_refused(side: &[u8], problem: &str) {
    let error = link(&[("x/a.so", side)])
        .map(drop)
        .expect_err(problem)
        .to_string();
    assert!(error.starts_with("cannot link x/a.so: "), "{error}");
    assert!(error.contains(problem), "{error}");
}

#[test]
fn a_damaged_module_is_refused() {
    let whole = extension("", "");
    for bytes in [
        b"",
        &b"\x7fELF\x02\x01\x01\0"[..],
        &whole[..whole.len() - 1],
        &extension("", "i32.add"),
    ] {
        assert_refused(bytes, "it is damaged");
    }
    for (text, problem) in [
        (r#"(@custom "dylink.0" "\01\05\00")"#, "it is damaged"),
        ("", "it needs the section dylink.0"),
        (
            "(@dylink.0 (mem-info (memory 0xffffffff 0)))",
            "too much data",
        ),
        ("(@dylink.0 (mem-info (memory 0 31)))", "too much data"),
        ("(@dylink.0 (mem-info (memory 0 32)))", "too much data"),
        (
            "(@dylink.0 (mem-info (table 0xffffffff 0)))",
            "too many function pointers",
        ),
    ] {
        assert_refused(&parse(&format!("(module {text})")), problem);
    }
    assert_refused(
        &module_with(r#"(needed "libz.so")"#, ""),
        "it needs the library libz.so",
    );
}

#[test]
fn an_unsupported_definition_is_refused() {
    for (fields, problem) in [
        ("(memory 1)", "a feature that volunteers lack"),
        ("(table 1 funcref)", "several tables of functions"),
        ("(elem func $log)", "an unusual segment of elements"),
        (r#"(data "a")"#, "passive data"),
        (
            r#"(data (i32.const 0) "a")"#,
            "a segment outside its own space",
        ),
        (
            "(elem (global.get $table) $log $log $log)",
            "a segment outside its own space",
        ),
        (
            "(global i64 (i64.const 0))",
            "a constant that is no address",
        ),
        (
            "(global i32 i32.const 1 i32.const 2 i32.add i32.const 3 i32.add)",
            "a constant that is no address",
        ),
        (
            r#"(import "env" "g" (global f32))"#,
            "a global that is no address",
        ),
        (
            r#"(import "env" "g" (global (mut i32)))
            (global (export "g") (mut i32) (i32.const 0))"#,
            "a global variable that modules share",
        ),
        ("(tag (param i64))", "an exception that is no pointer"),
        (
            r#"(import "env" "t" (tag (param i32)))"#,
            "it needs the tag t",
        ),
        ("(func (param funcref))", "a reference as a value"),
        (
            r#"(func (export "__wasm_call_ctors") (param i32))"#,
            "with its usual type",
        ),
    ] {
        assert_refused(&module(fields), problem);
    }
}

#[test]
fn an_unsupported_instruction_is_refused() {
    let fields = r#"(import "GOT.mem" "answer" (global $answer (mut i32)))
        (data (global.get $memory) "a")"#;
    for (code, problem) in [
        ("(global.set $answer (i32.const 0))", "a symbol that moves"),
        ("(drop (ref.null func))", "a reference as a value"),
        ("(try_table)", "the new encoding of exceptions"),
        (
            "i32.const 0 try (param i32) drop end",
            "a try with parameters",
        ),
        ("(data.drop 0)", "code that uses a data segment"),
        ("(drop (table.size))", "code that reads or changes a table"),
        (
            "unreachable f32x4.relaxed_min drop",
            "relaxed SIMD other than multiply-add",
        ),
    ] {
        assert_refused(&extension(fields, code), problem);
    }
}

#[test]
fn two_modules_with_one_path_are_refused() {
    let error = link(&[("a.so", &module("")), ("a.so", &module("(func)"))])
        .map(drop)
        .unwrap_err();
    assert_eq!(
        error.to_string(),
        "cannot link a.so: another module has the same path"
    );
}

#[test]
fn a_fixed_main_module_must_say_where_its_data_ends() {
    let error = link_to(&parse(&FIXED_MAIN.replace("__heap_base", "other")), &[]).unwrap_err();
    let expected = "cannot link the main module: it needs the export __heap_base, which is missing";
    assert_eq!(error.to_string(), expected);
}

#[test]
fn a_function_that_outgrows_a_limit_of_webassembly_is_refused() {
    let code = format!("(local {}) try catch_all end", "i32 ".repeat(50_000));
    let error = link(&[("a.so", &extension("", &code))])
        .map(drop)
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("the linked module would be invalid: too many locals"),
        "{error}"
    );
}
