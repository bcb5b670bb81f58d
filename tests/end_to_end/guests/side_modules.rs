//! Guests that load side modules (GUEST.md section 3, item 10).

use shared::guest::wasi::LOAD_CODE_ARG;
use shared::vote::outcome::Status;
use tests::guest_case::Case;

/// Loads its input, and exits with the answer unless that is 0. Then it calls slot 4, and writes the
/// eight bytes of the result. It offers side modules three functions of its own.
pub(crate) const LOADER: &str = r#"(module
    (import "manyhands" "load" (func $load (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 1)
    (table 8 funcref)
    (elem (i32.const 1) $grow $call_side $load)
    (data (i32.const 0) "\00\10\00\00\00\10\00\00" "\18\00\00\00\08\00\00\00")
    (func $grow (result i32) (memory.grow (i32.const 1)))
    (func $call_side (result i64) (call_indirect (result i64) (i32.const 4)))
    (func (export "_start") (local $answer i32)
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 16)))
        (local.set $answer (call $load (i32.const 4096) (i32.load (i32.const 16))))
        (if (local.get $answer) (then (call $exit (local.get $answer))))
        (i64.store (i32.const 24) (call $call_side))
        (drop (call $write (i32.const 1) (i32.const 8) (i32.const 1) (i32.const 16)))))"#;

/// Adds the numbers up to 1,000.
pub(crate) const SUM: &str = "(local $n i64) (local $sum i64)
    (loop $more
        (local.set $sum (i64.add (local.get $sum) (local.tee $n (i64.add (local.get $n) (i64.const 1)))))
        (br_if $more (i64.lt_u (local.get $n) (i64.const 1000))))
    (local.get $sum)";

/// A side module whose function for slot 4 has this body.
pub(crate) fn side_module(body: &str) -> Vec<u8> {
    let text = format!(
        r#"(module (import "env" "memory" (memory 0)) (import "env" "table" (table 8 funcref))
            (elem (i32.const 4) $side) (func $side (result i64) {body}))"#
    );
    wat::parse_str(text).unwrap()
}

/// How a case must end.
pub(crate) enum End {
    Returns(u64),
    Exits(u32),
    Fails(Status),
}

pub(crate) fn cases() -> Vec<(Case, End)> {
    let loading = |name: &str, module: Vec<u8>| {
        let mut case = Case::text(name, LOADER).reads(module).fuel(10_000_000);
        case.argv.push(LOAD_CODE_ARG.into());
        case
    };
    let grow = "(drop (call_indirect (result i32) (i32.const 1)))";
    let use_new_page = "(i64.store (i32.const 70000) (i64.const 9)) (i64.load (i32.const 70000))";
    let nan = "(i64.reinterpret_f64 (f64.div (f64.load (i32.const 64)) (f64.load (i32.const 72))))";
    // The second time, it finds its mark in the memory.
    let load_again = "(if (i32.load (i32.const 64)) (then (return (i64.const 5))))
        (i32.store (i32.const 64) (i32.const 1))
        (drop (call_indirect (param i32 i32) (result i32)
            (i32.const 4096) (i32.load (i32.const 16)) (i32.const 3)))
        (call_indirect (result i64) (i32.const 4))";

    let bodies = [
        ("a loop", SUM, End::Returns(500_500)),
        ("the same loop, from the cache", SUM, End::Returns(500_500)),
        ("a NaN", nan, End::Returns(0x7ff8 << 48)),
        (
            "grown memory",
            &format!("{grow} {use_new_page}"),
            End::Returns(9),
        ),
        ("loading from loaded code", load_again, End::Returns(5)),
        ("out of bounds", use_new_page, End::Fails(Status::Trap)),
        (
            "endless recursion",
            "(call $side)",
            End::Fails(Status::Trap),
        ),
        (
            "recursion through the program",
            "(call_indirect (result i64) (i32.const 2))",
            End::Fails(Status::Trap),
        ),
        (
            "a wrong signature",
            "(call_indirect (result i64) (i32.const 1))",
            End::Fails(Status::Trap),
        ),
        (
            "an endless loop",
            "(loop (br 0)) (i64.const 0)",
            End::Fails(Status::OutOfFuel),
        ),
        ("a counter", "(global.get 0)", End::Exits(45)),
    ];
    let mut cases: Vec<_> = bodies
        .into_iter()
        .map(|(name, body, end)| (loading(name, side_module(body)), end))
        .collect();

    let not_allowed = Case::text("not allowed", LOADER).reads(side_module(SUM));
    let too_little_fuel = loading("too little fuel to load", side_module(SUM)).fuel(10_000);
    cases.push((not_allowed, End::Exits(63)));
    cases.push((too_little_fuel, End::Fails(Status::OutOfFuel)));
    cases
}
