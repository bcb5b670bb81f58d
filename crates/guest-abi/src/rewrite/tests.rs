//! Runs programs before and after rewriting. Both must give the same results, and the fuel must be
//! as specified.

mod atomics;
mod exceptions;
mod hostile;
mod nans;
mod optimiser;
mod paths;
mod side_modules;
mod vectors;

use super::*;
use crate::module_check::check_module;
use wasmi::{Config, Engine, Instance, Linker, Store, Val};

/// More fuel than any test uses.
const PLENTY: i64 = 1_000_000_000;
const VERSIONS: [u16; 3] = [FIRST_REWRITER, 2, REWRITER];

/// A module with a memory of one page, `_start` and `rest`.
fn module(rest: &str) -> Vec<u8> {
    let text = format!(
        r#"(module
            (import "wasi_snapshot_preview1" "sched_yield" (func $yield (result i32)))
            (memory (export "memory") 1)
            (func (export "_start"))
            {rest})"#
    );
    wat::parse_str(text).expect("the test's own module is valid")
}

fn rewritten(original: &[u8]) -> RewrittenModule {
    rewrite(original).expect("it can be rewritten")
}

struct Run {
    store: Store<u32>,
    instance: Instance,
    names: Option<InjectedNames>,
}

impl Run {
    fn original(module: &[u8]) -> Self {
        Self::of(module, None)
    }

    fn rewritten(module: &[u8]) -> Self {
        Self::made_by(REWRITER, module)
    }

    fn made_by(version: u16, module: &[u8]) -> Self {
        let module = rewrite_by(version, module).expect("it can be rewritten");
        let module = module.module;
        let names = RunnableModule::read(&module).expect("it can be run").names;
        let mut run = Self::of(&module, Some(names));
        run.set_fuel(PLENTY);
        run.set("cap", Val::I32(16));
        run
    }

    fn of(module: &[u8], names: Option<InjectedNames>) -> Self {
        let mut config = Config::default();
        config.set_max_recursion_depth(8_192);
        let engine = Engine::new(&config);
        let module = wasmi::Module::new(&engine, module).expect("wasmi takes it");
        let mut store = Store::new(&engine, 0);
        let mut linker = Linker::new(&engine);
        linker
            .func_wrap(
                "wasi_snapshot_preview1",
                "sched_yield",
                |mut caller: wasmi::Caller<'_, u32>| {
                    *caller.data_mut() += 1;
                    0_i32
                },
            )
            .expect("a new name");
        linker
            .func_wrap(WasiFunction::MODULE, "fd_renumber", |from: i32, to: i32| {
                from * to
            })
            .expect("a new name");
        let instance = linker
            .instantiate_and_start(&mut store, &module)
            .expect("it can be instantiated");
        Self {
            store,
            instance,
            names,
        }
    }

    /// Calls an exported function; `None` if it traps.
    fn call(&mut self, name: &str, args: &[Val]) -> Option<Vec<Val>> {
        let function = self
            .instance
            .get_func(&self.store, name)
            .expect("it is exported");
        let results = function.ty(&self.store).results().len();
        let mut results = vec![Val::I32(0); results];
        function.call(&mut self.store, args, &mut results).ok()?;
        Some(results)
    }

    fn global(&self, which: &str) -> wasmi::Global {
        let names = self.names.as_ref().expect("it was rewritten");
        let name = match which {
            "fuel" => &names.fuel,
            "cap" => &names.cap,
            _ => &names.flag,
        };
        let found = self.instance.get_global(&self.store, name);
        found.expect("it is exported")
    }

    fn set(&mut self, which: &str, value: Val) {
        let global = self.global(which);
        global.set(&mut self.store, value).expect("it can be set");
    }

    fn set_fuel(&mut self, fuel: i64) {
        self.set("fuel", Val::I64(fuel));
    }

    fn fuel(&self) -> i64 {
        self.global("fuel").get(&self.store).i64().expect("an i64")
    }

    fn flag(&self) -> i32 {
        self.global("flag").get(&self.store).i32().expect("an i32")
    }

    /// As hosts see it.
    fn is_out_of_fuel(&self) -> bool {
        self.flag() == FLAG_OUT_OF_FUEL || self.fuel() < 0
    }

    /// Fuel that a call uses.
    fn used(&mut self, name: &str, args: &[Val]) -> i64 {
        self.set_fuel(PLENTY);
        self.call(name, args).expect("it does not trap");
        PLENTY - self.fuel()
    }
}

/// Results of the original and of the rewritten module, with their exact bits. Every version gives
/// the same.
fn both(rest: &str, args: &[Val]) -> [Option<Vec<String>>; 2] {
    let module = module(rest);
    let results = |mut run: Run| {
        let results = run.call("f", args)?;
        Some(results.iter().map(|value| format!("{value:?}")).collect())
    };
    let rewritten = VERSIONS.map(|version| results(Run::made_by(version, &module)));
    let [first, second, newest]: [Option<Vec<String>>; 3] = rewritten;
    assert_eq!([&first, &second], [&newest; 2], "{rest}");
    [results(Run::original(&module)), newest]
}

fn assert_same(rest: &str, args: &[Val]) {
    let [before, after] = both(rest, args);
    assert!(before.is_some(), "it traps: {rest}");
    assert_eq!(before, after, "{rest}");
}

#[test]
fn a_function_costs_its_instructions_outside_of_loops_once_and_those_of_a_loop_each_time() {
    let module = module(
        r#"(func (export "f") (param i32)
            (loop $more
                (local.set 0 (i32.sub (local.get 0) (i32.const 1)))
                (br_if $more (local.get 0))))
        (func (export "tiny") (result i32) (i32.add (i32.const 1) (i32.const 2)))
        (func (export "twice") (param i32)
            (loop $outer
                (drop (i32.const 5))
                (loop $inner (nop))
                (local.set 0 (i32.sub (local.get 0) (i32.const 1)))
                (br_if $outer (local.get 0))))"#,
    );
    for version in VERSIONS {
        let mut run = Run::made_by(version, &module);
        assert_eq!(run.used("f", &[Val::I32(1)]), 6);
        assert_eq!(run.used("f", &[Val::I32(10)]), 60);
        assert_eq!(run.used("tiny", &[]), 3);
        assert_eq!(run.used("twice", &[Val::I32(3)]), 24);
    }
}

#[test]
fn calls_are_counted_through_whatever_way_they_take() {
    let text = r#"(type $none (func))
        (table 2 funcref) (elem (i32.const 0) $leaf $yield2)
        (type $get (func (result i32)))
        (func $leaf (result i32) (i32.const 1))
        (func $yield2 (result i32) (call $yield))
        (func (export "direct") (drop (call $leaf)))
        (func (export "indirect") (param i32) (drop (call_indirect (type $get) (local.get 0))))
        (func (export "host") (drop (call $yield)))
        (func (export "loop") (param i32)
            (loop $more
                (drop (call $leaf))
                (local.set 0 (i32.sub (local.get 0) (i32.const 1)))
                (br_if $more (local.get 0))))"#;
    // The functions that are called have one instruction. Since version 2 a call costs 12 more, and
    // as many instructions of the function are free.
    for (version, call) in [(1, 1), (2, 12), (3, 12)] {
        let mut run = Run::made_by(version, &module(text));
        assert_eq!(run.used("direct", &[]), 2 + call);
        assert_eq!(run.used("indirect", &[Val::I32(0)]), 3 + call);
        assert_eq!(run.used("indirect", &[Val::I32(1)]), 3 + call + 100);
        assert_eq!(run.used("host", &[]), 2 + 100);
        assert_eq!(run.used("loop", &[Val::I32(7)]), 7 * (8 + call));
        assert_eq!(*run.store.data(), 2, "the host was called twice");
    }
}

#[test]
fn a_run_ends_when_the_fuel_does_and_the_host_is_not_called_again() {
    let module = module(
        r#"(func (export "endless") (loop $more (br $more)))
        (func $deep (export "deep") (call $deep))
        (func (export "host") (drop (call $yield)))"#,
    );
    for version in VERSIONS {
        for name in ["endless", "deep"] {
            let mut run = Run::made_by(version, &module);
            run.set_fuel(1_000);
            assert!(run.call(name, &[]).is_none(), "{name}");
            assert!(run.is_out_of_fuel(), "{name}");
        }
        for (fuel, is_called) in [(101, false), (102, true)] {
            let mut run = Run::made_by(version, &module);
            run.set_fuel(fuel);
            assert_eq!(run.call("host", &[]).is_some(), is_called);
            assert_eq!(*run.store.data(), u32::from(is_called), "with {fuel}");
        }
    }
}

#[test]
fn recursion_fails_at_a_depth_that_the_frames_decide_however_often_it_was_used_before() {
    let depth = |version, locals: &str| {
        let text = format!(
            r#"(global $depth (mut i32) (i32.const 0))
            (func $deep (export "deep") {locals}
                (global.set $depth (i32.add (global.get $depth) (i32.const 1))) (call $deep))
            (func $to (param i32) {locals}
                (if (local.get 0) (then (call $to (i32.sub (local.get 0) (i32.const 1))))))
            (func (export "often") (local i32)
                (loop $again (call $to (i32.const 100)) (call $to (i32.const 10))
                    (br_if $again (i32.lt_u (local.tee 0 (i32.add (local.get 0) (i32.const 1)))
                        (i32.const 1000)))))
            (func (export "depth") (result i32) (global.get $depth))"#
        );
        let mut run = Run::made_by(version, &module(&text));
        assert!(run.call("deep", &[]).is_none());
        assert!(!run.is_out_of_fuel(), "the stack is no matter of fuel");
        let depth = run.call("depth", &[]).expect("a getter");
        let mut again = Run::made_by(version, &module(&text));
        assert!(again.call("often", &[]).is_some(), "each call has as much");
        format!("{depth:?}")
    };
    for version in VERSIONS {
        // A frame has 8 words and 2 operands.
        let expected = format!("{:?}", [Val::I32(32_768 / 10)]);
        assert_eq!(depth(version, ""), expected);
        let expected = format!("{:?}", [Val::I32(32_768 / 13)]);
        assert_eq!(depth(version, "(local i64 i64 f64)"), expected);
    }
}

#[test]
fn growing_obeys_the_cap_and_costs_what_it_asks_for() {
    let mut run = Run::rewritten(&module(
        r#"(func (export "f") (param i32) (result i32) (memory.grow (local.get 0)))"#,
    ));
    let grow =
        |run: &mut Run, pages| format!("{:?}", run.call("f", &[Val::I32(pages)]).expect("no trap"));
    let is = |pages| format!("{:?}", [Val::I32(pages)]);
    assert_eq!(grow(&mut run, 0), is(1));
    assert_eq!(grow(&mut run, 15), is(1));
    assert_eq!((grow(&mut run, 0), run.flag()), (is(16), FLAG_NOTHING));
    assert_eq!((grow(&mut run, 1), run.flag()), (is(-1), FLAG_GROW_REFUSED));
    run.set("flag", Val::I32(FLAG_NOTHING));
    assert_eq!(
        (grow(&mut run, 65_000), run.flag()),
        (is(-1), FLAG_GROW_REFUSED),
        "more than any memory may have is more than the cap, too"
    );
    assert_eq!(run.used("f", &[Val::I32(3)]), 2 + 3 * 1024);
}

#[test]
fn a_program_that_declares_less_than_the_cap_itself_is_told_no_as_it_expects() {
    let text = r#"(module (memory (export "memory") 1 3) (func (export "_start"))
        (func (export "f") (param i32) (result i32) (memory.grow (local.get 0))))"#;
    let mut run = Run::rewritten(&wat::parse_str(text).expect("valid"));
    let mut grow = |pages| format!("{:?}", run.call("f", &[Val::I32(pages)]).expect("no trap"));
    assert_eq!(grow(3), format!("{:?}", [Val::I32(-1)]));
    assert_eq!(grow(2), format!("{:?}", [Val::I32(1)]));
    assert_eq!(run.flag(), FLAG_NOTHING);
}

#[test]
fn bulk_operators_cost_what_they_move() {
    let mut run = Run::rewritten(&module(
        r#"(func (export "f") (param i32) (memory.fill (i32.const 0) (i32.const 7) (local.get 0)))
        (func (export "loop") (param i32)
            (loop (memory.copy (i32.const 0) (i32.const 9) (local.get 0))))"#,
    ));
    assert_eq!(run.used("f", &[Val::I32(0)]), 4);
    assert_eq!(run.used("f", &[Val::I32(15)]), 4);
    assert_eq!(run.used("f", &[Val::I32(1_600)]), 4 + 100);
    assert_eq!(run.used("loop", &[Val::I32(320)]), 4 + 20);
    run.set_fuel(50);
    assert!(
        run.call("f", &[Val::I32(1_600)]).is_none(),
        "not enough for it"
    );
}

#[test]
fn every_way_out_of_a_function_gives_the_same_values() {
    for (body, results) in [
        ("(return (i32.const 4))", "i32"),
        ("(block (br 1 (i32.const 4))) (i32.const 5)", "i32"),
        ("(loop (br 1 (i32.const 4))) (i32.const 5)", "i32"),
        ("(br_table 0 1 0 (i32.const 4) (i32.const 1)) ", "i32"),
        (
            "(if (result i32) (i32.const 1) (then (return (i32.const 4))) (else (i32.const 6)))",
            "i32",
        ),
        (
            "(i32.const 1) (i64.const 2) (br_if 0 (i32.const 1))",
            "i32 i64",
        ),
        (
            "(return (i32.const 1) (f64.const 2) (i64.const 3))",
            "i32 f64 i64",
        ),
        (
            "(loop (result i32 i32) (drop (call $yield)) (i32.const 1) (i32.const 2))",
            "i32 i32",
        ),
        (
            "(loop $l (br_if $l (call $yield))) (loop) (i32.const 9)",
            "i32",
        ),
    ] {
        // `br_table` also names the block around it.
        let body = if body.starts_with("(br_table") {
            format!("(block (result i32) {body})")
        } else {
            body.to_owned()
        };
        assert_same(
            &format!(r#"(func (export "f") (result {results}) {body})"#),
            &[],
        );
        assert_same(
            &format!(
                r#"(func $g (result {results}) {body}) (func (export "f") (result {results}) (call $g))"#
            ),
            &[],
        );
    }
}

#[test]
fn a_program_cannot_name_what_is_added_and_keeps_its_own_exports() {
    let module = module(r#"(global (export "manyhands_fuel") i32 (i32.const 7))"#);
    let rewritten = rewritten(&module);
    let runnable = RunnableModule::read(&rewritten.module).expect("it can be run");
    assert_eq!(runnable.names.fuel, "manyhands_fuel_");
    let facts = check_module(&rewritten.module).expect("it is a program still");
    assert!(facts.exports.contains(&"manyhands_fuel".to_owned()));
}

#[test]
fn the_switch_passes_calls_about_files_to_the_host_for_the_same_fuel() {
    let text = r#"(module
        (import "wasi_snapshot_preview1" "fd_renumber" (func $renumber (param i32 i32) (result i32)))
        (memory (export "memory") 1) (func (export "_start"))
        (func (export "f") (result i32) (call $renumber (i32.const 9) (i32.const 11))))"#;
    let mut run = Run::rewritten(&wat::parse_str(text).unwrap());
    let switch = run.instance.get_global(&run.store, "manyhands_files");
    let answer = |run: &mut Run| (run.call("f", &[]).unwrap()[0].i32(), run.used("f", &[]));
    assert_eq!(answer(&mut run), (Some(8), 103), "the layer: 9 is not open");
    switch.unwrap().set(&mut run.store, Val::I32(1)).unwrap();
    assert_eq!(answer(&mut run), (Some(99), 103), "the test's host");
}

#[test]
fn memory_may_grow_to_2_gib_since_version_3() {
    let maxima = VERSIONS.map(|version| {
        let rewritten = rewrite_by(version, &module("")).unwrap().module;
        check_module(&rewritten).unwrap().memory_max_pages.unwrap()
    });
    assert_eq!(maxima, [16_384, 16_384, 32_768]);
}

#[test]
fn the_same_module_gives_the_same_bytes() {
    let module = module("(func (export \"f\") (result f64) (f64.div (f64.const 0) (f64.const 0)))");
    assert_eq!(rewritten(&module), rewritten(&module));
}

#[test]
fn vectors_take_two_words_and_a_leaf_with_a_large_frame_takes_its_words_too() {
    let depth_of = |body: &str, leaf_locals: &str| {
        let text = format!(
            r#"(global $depth (mut i32) (i32.const 0))
            (func $deep (export "deep") {body}
                (global.set $depth (i32.add (global.get $depth) (i32.const 1)))
                (call $leaf) (call $deep))
            (func $leaf (local {leaf_locals}))
            (func (export "depth") (result i32) (global.get $depth))"#
        );
        let [first, second, newest] = VERSIONS.map(|version| {
            let mut run = Run::made_by(version, &module(&text));
            assert!(run.call("deep", &[]).is_none());
            format!("{:?}", run.call("depth", &[]).expect("a getter"))
        });
        assert_eq!([&first, &second], [&newest; 2]);
        newest
    };
    let is = |depth| format!("{:?}", [Val::I32(depth)]);
    // 8 words, 2 operands of 2 words each, and the locals.
    assert_eq!(
        depth_of("(local v128 v128 v128)", ""),
        is(32_768 / (8 + 4 + 6))
    );
    assert_eq!(depth_of("", &"i64 ".repeat(120)), is(32_768 / 10));
    // Each frame has 10 words. The leaf has 1,000 more, which are not left for the last call.
    let leaf = "i64 ".repeat(1_000 - 8);
    assert_eq!(depth_of("", &leaf), is((32_768 - 1_000) / 10 + 1));
}
