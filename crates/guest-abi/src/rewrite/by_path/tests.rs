//! Where functions are charged and how much, and where they look at their counters.

use super::*;
use crate::module_check::FEATURES;
use crate::rewrite::REWRITER;
use wasmparser::{FuncValidatorAllocations, Parser, ValidPayload, Validator};

/// Plans of functions without parameters or with i32 ones. Function 0 is imported.
fn plans(functions: &str) -> Vec<Plan> {
    let text = format!(
        r#"(module (import "wasi_snapshot_preview1" "sched_yield" (func $yield (result i32)))
        (memory 1) (table 1 funcref) {functions})"#
    );
    let module = wat::parse_str(text).expect("the test's own module is valid");
    let mut validator = Validator::new_with_features(FEATURES);
    let mut plans = Vec::new();
    for payload in Parser::new(0).parse_all(&module) {
        let payload = payload.expect("it is a module");
        let payload = validator.payload(&payload).expect("it is valid");
        if let ValidPayload::Func(function, body) = payload {
            let mut validator = function.into_validator(FuncValidatorAllocations::default());
            let mut flow = Flow::new(1, false);
            let shape =
                Shape::read(&mut validator, &body, 0, REWRITER, &mut flow).expect("it is valid");
            plans.push(flow.finish(shape));
        }
    }
    plans
}

/// So many instructions.
fn work(instructions: usize) -> String {
    assert!(instructions.is_multiple_of(2));
    "(drop (i32.const 1)) ".repeat(instructions / 2)
}

/// Fuel of each charge in the function `(param i32)` with this body, and whether it is of a loop.
fn charges(body: &str) -> Vec<(u64, bool)> {
    let plans = plans(&format!("(func (param i32) {body}) (func $f)"));
    let charges = plans[0].prices.charges.iter();
    charges
        .map(|charge| (charge.fuel, charge.is_loop))
        .collect()
}

/// A loop that jumps to one of these pieces of work, as interpreters do.
fn interpreter(pieces: &[usize]) -> String {
    let blocks = "(block ".repeat(pieces.len());
    let depths = (0..pieces.len()).map(|depth| format!("{depth} "));
    let depths: String = depths.collect();
    let pieces = pieces
        .iter()
        .map(|size| format!(") {} (br $top)", work(*size)));
    let pieces: String = pieces.collect();
    format!("(loop $top {blocks} (br_table {depths} (local.get 0)) {pieces})")
}

#[test]
fn a_function_pays_at_its_entry_for_what_its_caller_has_not_paid() {
    assert_eq!(charges(&work(12)), []);
    assert_eq!(charges(&work(500)), [(488, false)]);
}

#[test]
fn an_iteration_over_a_hundred_small_pieces_costs_as_much_as_the_largest() {
    let mut sizes = [10; 100];
    assert_eq!(charges(&interpreter(&sizes)), [(2 + 10 + 1, true)]);
    sizes[70] = 30;
    assert_eq!(charges(&interpreter(&sizes)), [(2 + 30 + 1, true)]);
}

#[test]
fn a_large_piece_is_charged_only_when_it_runs() {
    let mut sizes = [10; 100];
    sizes[70] = 2_000;
    let expected = [(2 + 10 + 1, true), (2_001, false)];
    assert_eq!(charges(&interpreter(&sizes)), expected);
}

#[test]
fn what_follows_an_early_return_is_charged_ahead_if_it_is_little() {
    let body = |rest| format!("(if (local.get 0) (then (return))) {}", work(rest));
    assert_eq!(charges(&body(90)), [(2 + 90 - 12, false)]);
    assert_eq!(charges(&body(100)), [(100, false)]);
}

#[test]
fn code_that_runs_anyway_is_charged_with_what_comes_before_it() {
    let block = format!("(block (br_if 0 (local.get 0)) {}) {}", work(20), work(400));
    assert_eq!(charges(&block), [(2 + 20 + 400 - 12, false)]);
}

#[test]
fn of_two_branches_the_dearer_one_counts() {
    let branches = format!("(if (local.get 0) (then {}) (else {}))", work(20), work(60));
    assert_eq!(charges(&branches), [(2 + 60 - 12, false)]);
}

#[test]
fn code_after_a_loop_is_charged_before_it_and_not_at_each_iteration() {
    let body = |jump| {
        format!(
            "(block $out (loop $more (br_if $out (local.get 0)) {jump} (br $more))) {}",
            work(40)
        )
    };
    let expected = |iteration| [(40 - 12, false), (iteration, true)];
    assert_eq!(charges(&body("")), expected(3));
    // With another path out, the code after the block may not run.
    assert_eq!(charges(&body("(br_if 2 (local.get 0))")), expected(5));
}

#[test]
fn nested_blocks_add_nothing_and_code_that_is_never_reached_is_free() {
    let nested = format!("(block (block (loop (block {}))))", work(30));
    assert_eq!(charges(&nested), [(30, true)]);
    let dead = format!("(unreachable) {0} (block {0} (loop {0})) {0}", work(500));
    assert_eq!(charges(&dead), []);
    let dead = format!("(block (br 0) {0} (loop (br 0))) {0}", work(50));
    assert_eq!(charges(&dead), [(1 + 50 - 12, false)]);
}

#[test]
fn the_little_that_is_done_before_a_trap_is_free() {
    let body = |last| {
        format!(
            "(block (br_if 0 (local.get 0)) {} (unreachable)) {}",
            work(last),
            work(100)
        )
    };
    let rest = (2 + 100 - 12, false);
    assert_eq!(charges(&body(20)), [rest]);
    assert_eq!(charges(&body(200)), [rest, (201, false)]);
}

#[test]
fn a_long_way_to_a_trap_is_charged_although_each_piece_of_it_is_little() {
    let pieces = format!("(br_if 0 (local.get 0)) {}", work(60)).repeat(10);
    let charged = charges(&format!("(block {pieces}) (unreachable)"));
    let charged: u64 = charged.iter().map(|(fuel, _)| fuel).sum();
    assert!(charged >= 10 * 62 - MOST_AHEAD - CALL_FUEL, "{charged}");
}

#[test]
fn many_small_charges_on_one_way_are_looked_at_together() {
    let pieces = format!("(br_if 0 (local.get 0)) {}", work(200)).repeat(20);
    let plans = plans(&format!("(func (param i32) {pieces})"));
    let charges = &plans[0].prices.charges;
    for between_looks in charges.split(|charge| charge.is_checked) {
        let fuel: u64 = between_looks.iter().map(|charge| charge.fuel).sum();
        assert!(fuel <= MOST_UNCHECKED, "{charges:?}");
    }
}

#[test]
fn the_counters_are_looked_at_before_all_calls_and_only_on_the_way_to_them() {
    for (body, place) in [
        ("(drop (call $yield))", None),
        ("(if (local.get 0) (then (call $f)))", Some(2)),
        ("(br_if 0 (local.get 0)) (call $f)", Some(2)),
        ("(br_if 0 (local.get 0)) (loop (call $f))", Some(2)),
        ("(loop $l (br_if $l (local.get 0)) (call $f))", Some(0)),
        (
            "(if (local.get 0) (then (call $f)) (else (call $f)))",
            Some(0),
        ),
        (
            "(block (br_if 0 (local.get 0)) (call $f)) (call $f)",
            Some(0),
        ),
        (
            "(br_if 0 (local.get 0)) (block (br_if 0 (local.get 0)) (call $f)) (call $f)",
            Some(2),
        ),
        ("(return) (call $f)", None),
    ] {
        let plans = plans(&format!("(func (param i32) {body}) (func $f)"));
        assert_eq!(plans[0].calls.place_before(), place, "{body}");
    }
}

#[test]
fn the_outermost_loops_without_calls_that_return_keep_the_counter_in_a_local() {
    let loops = |body: &str| {
        let plans = plans(&format!("(func (param i32) {body}) (func $f)"));
        let prices = &plans[0].prices;
        (prices.cached_loops.clone(), prices.exits.clone())
    };
    let inner = "(loop $l (loop $m (br_if $m (local.get 0))) (br_if $l (local.get 0)))";
    assert_eq!(loops(inner), (vec![0], vec![]));
    let called = format!("(loop {inner} (call $f) {inner})");
    assert_eq!(loops(&called), (vec![1, 10], vec![]));
    let trap =
        "(block $trap (loop $l (br_if $trap (local.get 0)) (br $l))) (call $f) (unreachable)";
    assert_eq!(loops(trap), (vec![1], vec![0]));
    let inside = "(loop $l (br_if $l (local.get 0)) (call $f) (unreachable))";
    assert_eq!(loops(inside), (vec![0], vec![]));
}

#[test]
fn functions_that_take_little_with_all_that_they_call_need_no_stack_budget() {
    let many = "i64 ".repeat(130);
    let plans = plans(&format!(
        "(func $leaf) (func $two (call $leaf) (call $later)) (func $later (drop (call $yield)))
        (func $deep (call $deep)) (func $to_deep (call $deep))
        (func $indirect (call_indirect (i32.const 0))) (func $large (local {many}))"
    ));
    let small = SmallFunctions::find(1, &plans);
    let found: Vec<u32> = (0..8).filter(|function| small.has(*function)).collect();
    assert_eq!(found, [0, 1, 2, 3]);
}
