//! The optimiser changes nothing that a host can see, at whatever point the fuel ends.

use super::*;

/// Counts parameter 0 down, and repeats the loop `$more` until it is 0.
const REPEAT: &str = "(br_if $more (local.tee 0 (i32.sub (local.get 0) (i32.const 1))))";
/// Shows in memory how many iterations have begun.
const COUNT: &str = "(i32.store (i32.const 0) (i32.add (i32.load (i32.const 0)) (i32.const 1)))";

/// Rewrites `(func (export "f") (param i32) (result i32) (local i64) BODY)`.
fn with_body(body: &str) -> Vec<u8> {
    let text = format!(r#"(func (export "f") (param i32) (result i32) (local i64) {body})"#);
    rewritten(&module(&text)).module
}

/// Compares results, counter and memory, for every limit up to the fuel of the longest run.
fn assert_optimised_alike(rewritten: &[u8]) {
    let names = RunnableModule::read(rewritten).unwrap().names;
    let optimised = optimise(rewritten).unwrap();
    let mut runs = [rewritten, &optimised].map(|module| Run::of(module, Some(names.clone())));
    for iterations in [1, 2, 4, 9] {
        for fuel in (0..700).chain([PLENTY]) {
            let [before, after] = runs.each_mut().map(|run| {
                let memory = run.instance.get_memory(&run.store, "memory").unwrap();
                memory.data_mut(&mut run.store)[..32].fill(0);
                run.set_fuel(fuel);
                let results = format!("{:?}", run.call("f", &[Val::I32(iterations)]));
                (results, run.fuel(), memory.data(&run.store)[..32].to_vec())
            });
            assert_eq!(before, after, "{iterations} iterations with {fuel} fuel");
        }
    }
}

#[test]
fn an_unrolled_loop_ends_in_the_same_iteration_with_the_same_counter() {
    let is = |number| format!("(i32.eq (local.get 0) (i32.const {number}))");
    let (is_3, is_5) = (is(3), is(5));
    let costly = COUNT.repeat(6);
    for body in [
        format!("(loop $more {COUNT} {REPEAT}) (i32.const 7)"),
        // It jumps out with a value, also from an inner block.
        format!(
            "(block $out (result i32)
                (loop $more {COUNT}
                    (if {is_5} (then (br $out (i32.const 8))))
                    (drop (br_if $out (i32.const 9) {is_3}))
                    {REPEAT})
                (i32.const 7))"
        ),
        // It repeats from an inner block, and returns.
        format!("(loop $more {COUNT} (block {REPEAT} (return (i32.const 8)))) (i32.const 7)"),
        // A branch has a charge of its own.
        format!(
            "(loop $more (if (i32.ne (local.get 0) (i32.const 3)) (then {costly})) {REPEAT})
            (i32.const 7)"
        ),
        // It traps.
        format!(
            "(loop $more {COUNT} (drop (i32.div_u (i32.const 1) (i32.eqz {is_3}))) {REPEAT})
            (i32.const 7)"
        ),
        // It repeats an outer loop.
        format!(
            "(loop $outer (loop $more {COUNT}
                (local.set 1 (i64.add (local.get 1) (i64.const 1)))
                (br_if $outer (i64.eq (local.get 1) (i64.const 3)))
                {REPEAT}))
            (i32.const 7)"
        ),
    ] {
        let rewritten = with_body(&body);
        assert!(
            optimise(&rewritten).unwrap().len() > rewritten.len(),
            "{body}"
        );
        assert_optimised_alike(&rewritten);
    }
}

#[test]
fn loops_with_a_variable_charge_or_a_jump_table_are_not_unrolled() {
    for inside in [
        "(memory.fill (i32.const 4) (i32.const 1) (local.get 0))",
        "(block $next (br_table $next $out (local.get 0)))",
    ] {
        let rewritten = with_body(&format!(
            "(block $out (loop $more {inside} {REPEAT})) (i32.const 7)"
        ));
        assert_eq!(optimise(&rewritten).unwrap(), rewritten, "{inside}");
    }
}

#[test]
fn a_stored_float_keeps_its_bits_unless_it_is_a_nan() {
    for ty in ["f32", "f64"] {
        // The dividend is 0 in one iteration. The others give both infinities.
        let store = format!(
            "({ty}.store offset=4 (i32.const 4) ({ty}.div
                ({ty}.convert_i32_s (i32.sub (local.get 0) (i32.const 3))) (local.get 1)))"
        );
        for body in [store.clone(), format!("(loop $more {store} {REPEAT})")] {
            let text = format!(r#"(func (export "f") (param i32) (local {ty}) {body})"#);
            let rewritten = rewritten(&module(&text)).module;
            assert_ne!(optimise(&rewritten).unwrap(), rewritten, "{body}");
            // wasmi's own NaNs are canonical, so the test makes the program store another value.
            let nan = if ty == "f32" {
                [0x41, 0x80, 0x80, 0x80, 0xfe, 0x07].as_slice()
            } else {
                &[
                    0x42, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0xfc, 0xff, 0x00,
                ]
            };
            let start = rewritten.windows(nan.len()).position(|bytes| bytes == nan);
            let mut marked = rewritten;
            marked[start.expect("the constant of the canonical NaN") + 1] += 1;
            assert_optimised_alike(&marked);
        }
    }
}

#[test]
fn a_module_of_nothing_but_short_loops_grows_by_a_bounded_share() {
    let loops = format!("(loop $more {REPEAT})").repeat(10_000);
    let rewritten = with_body(&format!("{loops} (i32.const 7)"));
    let optimised = optimise(&rewritten).unwrap();
    assert!(optimised.len() > rewritten.len());
    assert!(optimised.len() < rewritten.len() * 4 / 3);
    RunnableModule::read(&optimised).unwrap();
}
