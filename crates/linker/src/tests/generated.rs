//! Code that the linker writes itself.

use super::symbols::relocatable_main;
use super::{extension, link, link_to, log_of, module};

pub(super) fn invoking() -> Vec<u8> {
    extension(
        r#"(import "env" "invoke_ii" (func $invoke (param i32 i32) (result i32)))
        (import "env" "link_throw" (func $throw))
        (elem (global.get $table) $double $fail)
        (func $double (param i32) (result i32) (i32.add (local.get 0) (local.get 0)))
        (func $fail (param i32) (result i32)
          (global.set $stack (i32.const 0)) (call $throw) (i32.const 9))"#,
        "(global.set $stack (i32.const 4096))
        (call $log (call $invoke (global.get $table) (i32.const 4)))
        (call $log (call $invoke (i32.add (global.get $table) (i32.const 1)) (i32.const 4)))
        (call $log (global.get $stack))",
    )
}

#[test]
fn invoke_catches_an_exception_restores_the_stack_and_calls_set_threw() {
    let log = log_of(link_to(&relocatable_main(), &[("a.so", &invoking())]));
    assert_eq!(log, [8, 1, 0, 4096]);
}

pub(super) fn multiplying() -> Vec<u8> {
    // (1 + x)(1 - x) rounds to 1, so a fused operation would leave x².
    let shapes = [
        ("f32x4", 4, "0x1.0002p0", "0x0.fffep0"),
        ("f64x2", 2, "0x1.00000001p0", "0x0.ffffffffp0"),
    ];
    let mut code = Vec::new();
    for (shape, lanes, above, below) in shapes {
        let float = &shape[..3];
        let cases = [
            ("madd", ["2", "3", "4"]),
            ("nmadd", ["2", "3", "4"]),
            ("madd", [above, below, "-1"]),
        ];
        for (name, operands) in cases {
            let vector = |x| format!("(v128.const {shape} {})", vec![x; lanes].join(" "));
            code.push(format!(
                "{} {shape}.relaxed_{name} {shape}.extract_lane 1 local.tee ${float}
                i32.trunc_{float}_s call $log
                (call $log ({float}.eq (local.get ${float}) ({float}.const 0)))",
                operands.map(vector).concat()
            ));
        }
    }
    extension(
        "",
        &format!("(local $f32 f32) (local $f64 f64) {}", code.concat()),
    )
}

#[test]
fn multiply_add_rounds_twice() {
    let log = log_of(link(&[("a.so", &multiplying())]));
    assert_eq!(log, [10, 0, -2, 0, 0, 1].repeat(2));
}

#[test]
fn link_read_copies_resources_and_an_unknown_system_call_fails() {
    let side = extension(
        r#"(import "env" "link_read" (func $read (param i32 i32 i32)))
        (import "env" "__syscall_unknown" (func $unknown (param i64) (result i32)))"#,
        "(call $read (global.get $memory) (i32.const 1) (i32.const 2))
        (call $log (i32.load (global.get $memory)))
        (call $log (call $unknown (i64.const 0)))",
    );
    assert_eq!(log_of(link(&[("a.so", &side)])), [0x0302, -52]);
}

pub(super) fn calling() -> Vec<u8> {
    extension(
        r#"(import "env" "link_call" (func $call (param i32 i32 i32)))
        (import "GOT.mem" "link_info" (global $info (mut i32)))
        (elem (global.get $table) $subtract)
        (func $subtract (param i64 f64) (result f32)
          (f32.demote_f64 (f64.sub (f64.convert_i64_s (local.get 0)) (local.get 1))))"#,
        "(i64.store (global.get $memory) (i64.const 10))
        (f64.store offset=8 (global.get $memory) (f64.const 3))
        (call $call
          (i32.load16_u (i32.add (i32.load offset=8 (global.get $info))
            (i32.shl (global.get $table) (i32.const 1))))
          (global.get $table) (global.get $memory))
        (call $log (i32.trunc_f32_s (f32.load (global.get $memory))))
        (call $log (i32.load8_u
          (i32.add (i32.load offset=12 (global.get $info)) (global.get $table))))",
    )
}

#[test]
fn link_info_has_the_type_for_link_call_and_the_arity_of_a_function() {
    assert_eq!(log_of(link(&[("a.so", &calling())])), [7, 2]);
}

#[test]
fn a_function_that_checks_for_recursion_takes_stack_until_it_returns() {
    let main = module(
        r#"(func (export "PyUnstable_ThreadState_SetStackProtection"))
        (func $check (export "Py_EnterRecursiveCall") (call $log (global.get $stack)))
        (func $recursive (param i32) (result i32) (local i64)
          (call $check) (block (return (i32.const 3))) (i32.const 9))
        (func (export "main")
          (global.set $stack (i32.const 4096))
          (call $log (call $recursive (i32.const 0))) (call $log (global.get $stack)))"#,
    );
    assert_eq!(log_of(link_to(&main, &[])), [4096 - (2 + 44) * 16, 3, 4096]);
}
