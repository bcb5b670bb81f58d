//! Which definition an import gets, and what stays in the program.

use super::{End, FIXED_MAIN, extension, link, link_to, log_of, module, module_with, parse, run};

/// Like that of Pyodide 0.27, with the symbols of [`FIXED_MAIN`].
pub(super) fn relocatable_main() -> Vec<u8> {
    module(
        r#"(global (export "answer") i32 (i32.const 4))
        (elem (global.get $table) $seven)
        (func $seven (export "seven") (result i32) (i32.const 7))
        (func (export "__wasm_apply_data_relocs")
          (i32.store offset=4 (global.get $memory) (i32.const 42)))
        (func (export "setThrew") (param i32 i32) (call $log (local.get 0)))
        (func (export "main"))"#,
    )
}

/// Defines `value` and `get`, which both give `number`.
fn definitions(number: u8) -> String {
    format!(
        r#"(global (export "value") i32 (i32.const 8))
        (data (offset (i32.add (global.get $memory) (i32.const 8))) "\{number:02x}\00")
        (func $own (export "get") (result i32) (i32.const {number}))"#
    )
}

const IMPORTS: &str = r#"(import "env" "get" (func $get (result i32)))
    (import "GOT.func" "get" (global $get (mut i32)))
    (import "GOT.mem" "value" (global $value (mut i32)))"#;
const USES: &str = "(call $log (call $get))
    (call $log (call_indirect (result i32) (global.get $get)))
    (call $log (i32.load (global.get $value)))";

pub(super) fn user_of_own_symbols(number: u8) -> Vec<u8> {
    let slot = "(elem (global.get $table) $own)";
    extension(&format!("{IMPORTS} {} {slot}", definitions(number)), USES)
}

#[test]
fn side_modules_use_the_symbols_and_the_stack_of_either_kind_of_main_module() {
    let side = extension(
        r#"(import "GOT.mem" "answer" (global $answer (mut i32)))
        (import "GOT.func" "seven" (global $seven (mut i32)))"#,
        "(call $log (i32.load (global.get $answer)))
        (call $log (global.get $seven))
        (call $log (call_indirect (result i32) (global.get $seven)))
        (call $log (global.get $stack))
        (call $log (i32.ge_u (global.get $memory) (global.get $stack)))",
    );
    let stack_end = 1024 + 16 + (5 << 20);
    for (main, stack) in [(parse(FIXED_MAIN), 8192), (relocatable_main(), stack_end)] {
        let log = log_of(link_to(&main, &[("a.so", &side)]));
        assert_eq!(log, [42, 1, 7, stack, 1]);
    }
}

#[test]
fn a_symbol_has_the_same_address_in_all_modules() {
    let imports = format!(r#"{IMPORTS} (import "GOT.func" "log" (global $log (mut i32)))"#);
    let code = "(call $log (global.get $value)) (call $log (global.get $get))
        (call $log (global.get $log))";
    let library = module(&format!(
        r#"{imports} {} (elem (global.get $table) $own)
        (func (export "own_addresses")
          (call $log (i32.add (global.get $memory) (i32.const 8)))
          (call $log (global.get $table))
          (call $log (global.get $log)))"#,
        definitions(1)
    ));
    let a = extension(&imports, code);
    let b = extension(r#"(import "env" "own_addresses" (func $f))"#, "(call $f)");
    let log = log_of(link(&[("a.so", &a), ("b.so", &b), ("lib.so", &library)]));
    assert_eq!(log[..3], log[3..]);
    assert!(!log.contains(&0) && log[1] != log[2], "{log:?}");
}

#[test]
fn extension_modules_do_not_see_each_other() {
    let [a, b] = [1, 2].map(user_of_own_symbols);
    assert_eq!(
        log_of(link(&[("a.so", &a), ("b.so", &b)])),
        [1, 1, 1, 2, 2, 2]
    );
    let linked = link(&[("a.so", &a), ("b.so", &extension(IMPORTS, USES))]).unwrap();
    assert_eq!(
        run(&linked),
        (vec![1, 1, 1], End::Missing("get".to_owned()))
    );
}

#[test]
fn a_needed_library_comes_before_the_others() {
    let [one, two] = [1, 2].map(|number| module(&definitions(number)));
    let code = format!(r#"{IMPORTS} (func (export "PyInit_a") {USES})"#);
    for (needed, number) in [("", 1), (r#"(needed "lib2.so")"#, 2)] {
        let side = module_with(needed, &code);
        let linked = link(&[("a.so", &side), ("x/lib1.so", &one), ("x/lib2.so", &two)]);
        assert_eq!(log_of(linked), [number; 3]);
    }
}

/// Logs `-number` when it is relocated, and `number` when it is constructed.
fn logging(number: i32, needed: &str, fields: &str) -> Vec<u8> {
    let fields = format!(
        r#"{fields} (func (export "__wasm_apply_data_relocs") (call $log (i32.const -{number})))
        (func (export "__wasm_call_ctors") (call $log (i32.const {number})))"#
    );
    module_with(&format!("(needed {needed})"), &fields)
}

#[test]
fn libraries_are_constructed_once_and_before_their_users() {
    let a = logging(
        9,
        r#""1.so" "2.so" "3.so""#,
        r#"(func (export "PyInit_a"))"#,
    );
    let (one, two) = (logging(1, r#""4.so""#, ""), logging(2, "", ""));
    let (three, four) = (logging(3, r#""1.so""#, ""), logging(4, r#""4.so""#, ""));
    let libraries = [
        ("1.so", &*one),
        ("2.so", &two),
        ("3.so", &three),
        ("4.so", &four),
    ];
    let log = log_of(link(&[&libraries[..], &[("a.so", &a)]].concat()));
    assert_eq!(log, [-9, -4, 4, -3, -1, 1, 3, -2, 2, 9]);
}

#[test]
fn a_library_is_loaded_for_a_module_that_uses_it_without_naming_it() {
    let a = logging(9, "", &format!(r#"{IMPORTS} (func (export "PyInit_a"))"#));
    let (used, other) = (logging(1, "", &definitions(1)), logging(2, "", ""));
    let log = log_of(link(&[("a.so", &a), ("1.so", &used), ("2.so", &other)]));
    assert_eq!(log, [-9, -1, 1, 9]);
}

#[test]
fn missing_symbols_are_reported_unless_weak_and_a_stub_names_itself() {
    let side = module_with(
        r#"(import-info "env" "weak" binding-weak)"#,
        r#"(import "env" "absent" (func $absent)) (import "env" "weak" (func))
        (import "env" "seven" (func (result i64)))
        (import "GOT.func" "absent" (global (mut i32)))
        (import "GOT.func" "weak" (global $weak (mut i32)))
        (import "GOT.mem" "datum" (global $datum (mut i32)))
        (func (export "PyInit_a")
          (call $log (global.get $weak)) (call $log (global.get $datum)) (call $absent))"#,
    );
    let linked = link(&[("a.so", &side)]).unwrap();
    let missing = linked.missing.iter().map(|one| (&*one.path, &*one.name));
    let expected = ["absent", "seven", "datum"].map(|name| ("a.so", name));
    assert_eq!(missing.collect::<Vec<_>>(), expected);
    assert_eq!(
        run(&linked),
        (vec![0, 0], End::Missing("absent".to_owned()))
    );
}

#[test]
fn functions_that_cannot_be_reached_are_dropped() {
    let unused = r#"(func $unused (export "unused") (drop (f64.const 0x1.23456789abcdep0)))"#;
    let constant = 0x3ff2_3456_789a_bcde_u64.to_le_bytes();
    for (code, is_kept) in [("", false), ("(call $unused)", true)] {
        let linked = link(&[("a.so", &extension(unused, code))]).unwrap();
        let found = linked.module.windows(8).any(|bytes| bytes == constant);
        assert_eq!(found, is_kept);
    }
}

#[test]
fn the_order_of_side_modules_does_not_change_the_bytes() {
    let [a, b] = [1, 2].map(user_of_own_symbols);
    let library = module(&definitions(3));
    let mut modules = [("a.so", &*a), ("b.so", &b), ("lib.so", &library)];
    let first = link(&modules).unwrap().module;
    for swapped in [1, 2, 1, 2, 1] {
        modules.swap(0, swapped);
        assert_eq!(link(&modules).unwrap().module, first);
    }
}
