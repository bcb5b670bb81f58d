//! Following vectors through locals moves the places where NaNs become canonical, and changes no
//! bit that a program sees.

use super::*;
use proptest::prelude::*;
use wasmparser::{Operator, Parser, Payload};

/// Has NaNs that are not canonical, as f32x4 and as f64x2.
const ODD: &str = "(v128.const i32x4 0xffa00001 0x7ff40002 0x7fc00003 0x40000000)";

/// For each place where a vector is made canonical: the number of loops around it.
fn depths(version: u16, body: &str) -> Vec<usize> {
    let original = module(&format!("(func (param $n i32) (local $v v128) {body})"));
    let rewritten = rewrite_by(version, &original).unwrap().module;
    let (mut loops, mut depths) = (Vec::new(), Vec::new());
    for payload in Parser::new(0).parse_all(&rewritten) {
        let Payload::CodeSectionEntry(body) = payload.unwrap() else {
            continue;
        };
        for operator in body.get_operators_reader().unwrap() {
            match operator.unwrap() {
                Operator::Block { .. } | Operator::If { .. } => loops.push(0),
                Operator::Loop { .. } => loops.push(1),
                Operator::End => loops.truncate(loops.len().saturating_sub(1)),
                Operator::V128Bitselect => depths.push(loops.iter().sum()),
                _ => {}
            }
        }
    }
    depths
}

#[test]
fn a_sum_becomes_canonical_after_its_loop() {
    let load = "(local.set $v (v128.load (local.get $n)))";
    let add = "(local.set $v (f32x4.add (local.get $v) (v128.load (local.get $n))))";
    let store = "(v128.store (local.get $n) (local.get $v))";
    let sum = format!("(loop {add} (br_if 0 (local.get $n)))");
    for body in [
        format!("{sum} {store}"),
        format!("{sum} {store} {load} {store}"),
        format!("{load} (if (local.get $n) (then {sum})) {store}"),
        format!("(block (loop (br_if 1 (local.get $n)) {add} (br 0))) {store}"),
    ] {
        assert_eq!(depths(2, &body), [1], "{body}");
        assert_eq!(depths(3, &body), [0], "{body}");
    }
    let (locals, blocks) = ("v128 ".repeat(1_000), "(block)".repeat(1_000));
    let too_many_steps = format!("(local {locals}) {blocks} {sum} {store}");
    assert_eq!(depths(3, &too_many_steps), [1]);
}

#[test]
fn only_sixteen_locals_become_canonical_after_one_loop() {
    let each = |code: &str| -> String {
        (2..22)
            .map(|local: u32| code.replace("$v", &local.to_string()))
            .collect()
    };
    let locals = each("(local v128)");
    let load = each("(local.set $v (v128.load (local.get $n)))");
    let root = each("(local.set $v (f32x4.sqrt (local.get $v)))");
    let store = each("(v128.store (local.get $n) (local.get $v))");
    let roots = format!("(loop {root} (br_if 0 (local.get $n)))");
    let body = format!("{locals} {load} (if (local.get $n) (then {roots})) {store}");
    assert_eq!(depths(3, &body), [vec![1; 4], vec![0; 16]].concat());
}

fn vector() -> impl Strategy<Value = String> {
    let leaf = prop_oneof![
        6 => (0..3).prop_map(|local| format!("(local.get {local})")),
        2 => Just(ODD.to_owned()),
        1 => Just("(v128.const f32x4 1 2 3 4)".to_owned()),
    ];
    let around = prop_oneof![
        6 => Just("f32x4.sqrt"),
        1 => Just("f64x2.sqrt"),
        1 => Just("local.tee 1"),
        1 => Just("block (result v128)"),
    ];
    (leaf, prop::collection::vec(around, 0..3)).prop_map(|(leaf, around)| {
        let wrap = |inner, operator| format!("({operator} {inner})");
        around.into_iter().fold(leaf, wrap)
    })
}

/// Statements that need three labels around them.
fn statements() -> impl Strategy<Value = String> {
    let list =
        |one: BoxedStrategy<String>| prop::collection::vec(one, 1..4).prop_map(|all| all.concat());
    let simple = prop_oneof![
        6 => (0..3, vector()).prop_map(|(local, value)| format!("(local.set {local} {value})")),
        1 => vector().prop_map(|value| format!("(call $see {value})")),
        2 => (0..3).prop_map(|label| format!("(br_if {label} (call $coin))")),
        1 => (0..3).prop_map(|label| format!("(br_table $out {label} (call $coin))")),
    ];
    list(simple.boxed()).prop_recursive(4, 64, 2, move |inner| {
        let nested = (0..6, inner.clone(), inner).prop_map(|(kind, one, other)| match kind {
            0 => format!("(block $out {one}) {other}"),
            1 => format!("(if (call $coin) (then {one})) {other}"),
            2 => format!("(if (call $coin) (then {one}) (else {other}))"),
            3 => format!("(if $out (call $coin) (then {one} (br 0) {other}))"),
            _ => format!("(loop {one} (br_if 0 (call $coin))) {other}"),
        });
        list(nested.boxed())
    })
}

/// A hash of the bits that a program sees, for each sequence of coins. wasmi makes every NaN
/// canonical by itself. So `neg`, which keeps odd bits, replaces `sqrt` after rewriting.
fn seen(version: u16, original: &[u8], coins: &[i64]) -> Vec<Option<i64>> {
    let mut rewritten = rewrite_by(version, original).unwrap().module;
    for at in 0..rewritten.len() {
        if let [0xfd, sqrt @ (0xe3 | 0xef), 1, ..] = &mut rewritten[at..] {
            *sqrt -= 2;
        }
    }
    let names = RunnableModule::read(&rewritten).unwrap().names;
    let mut run = Run::of(&rewritten, Some(names));
    run.set_fuel(PLENTY);
    let hash = |coins: &i64| run.call("f", &[Val::I64(*coins)]).unwrap()[0].i64();
    coins.iter().map(hash).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_program_sees_the_same_bits_as_when_every_local_is_canonical(
        body in statements(),
        coins: [i64; 8],
    ) {
        let original = module(&format!(
            r#"(global $coins (mut i64) (i64.const 0)) (global $hash (mut i64) (i64.const 0))
            (func $coin (result i32)
                (global.set $coins (i64.shr_u (global.get $coins) (i64.const 1)))
                (i32.and (i32.wrap_i64 (global.get $coins)) (i32.const 1)))
            (func $see (param v128)
                (global.set $hash (i64.add (i64.rotl (global.get $hash) (i64.const 7))
                    (i64.sub (i64x2.extract_lane 0 (local.get 0)) (i64x2.extract_lane 1 (local.get 0))))))
            (func $body (param v128) (local v128 v128)
                (block (block (block $out {body}))) (call $see (local.get 0)) (call $see (local.get 1)))
            (func (export "f") (param i64) (result i64)
                (global.set $coins (local.get 0)) (call $body {ODD}) (global.get $hash))"#
        ));
        prop_assert_eq!(seen(2, &original, &coins), seen(3, &original, &coins));
    }
}
