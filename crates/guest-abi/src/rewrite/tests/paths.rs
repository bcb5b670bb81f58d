//! Paths through programs of version 2: all that runs is paid for, and the counters are right
//! wherever a loop is left.

use super::*;
use proptest::collection::vec;
use proptest::prelude::*;

/// Fuel after which a random program has run for too long.
const LIMIT: i64 = 3_000_000;

/// A piece of a program that counts its own instructions. Conditions are pseudorandom.
#[derive(Debug, Clone)]
enum Piece {
    /// So many instructions, times two.
    Work(usize),
    Call,
    /// Jumps out of so many blocks with a chance of an eighth, or to the beginning of a loop.
    MayLeave(usize),
    /// Jumps out of so many blocks, loops not counted.
    Leave(usize),
    /// Jumps out of one of these numbers of blocks, or leaves the function.
    Switch(Vec<usize>),
    Block(Vec<Self>),
    /// Runs again with a chance of one half.
    Loop(Vec<Self>),
    If(Vec<Self>, Vec<Self>),
}

fn pieces() -> impl Strategy<Value = Vec<Piece>> {
    let simple = prop_oneof![
        (0_usize..60).prop_map(Piece::Work),
        Just(Piece::Call),
        (0_usize..5).prop_map(Piece::MayLeave),
        (0_usize..5).prop_map(Piece::Leave),
        vec(0_usize..5, 3).prop_map(Piece::Switch),
    ];
    let piece = simple.prop_recursive(5, 60, 4, |piece| {
        prop_oneof![
            vec(piece.clone(), 0..5).prop_map(Piece::Block),
            vec(piece.clone(), 0..5).prop_map(Piece::Loop),
            (vec(piece.clone(), 0..4), vec(piece, 0..4))
                .prop_map(|(first, second)| Piece::If(first, second)),
        ]
    });
    vec(piece, 1..7)
}

/// Code of a function.
#[derive(Default)]
struct Text {
    code: String,
    /// Whether each open block is a loop.
    open: Vec<bool>,
}

impl Text {
    fn add(&mut self, code: &str) {
        self.code.push_str(code);
    }

    /// Counts instructions. This takes four.
    fn count(&mut self, instructions: usize) {
        let count = "(global.set $done (i64.add (global.get $done) (i64.const ";
        self.add(&format!("{count}{})))\n", instructions + 4));
    }

    /// Makes a random number of so many bits. This takes nine instructions.
    fn random(&mut self, bits: u32) -> String {
        self.add(
            "(global.set $random (i64.add (i64.const 1442695040888963407)
            (i64.mul (global.get $random) (i64.const 6364136223846793005))))\n",
        );
        format!("(i64.shr_u (global.get $random) (i64.const {}))", 64 - bits)
    }

    /// Depth of a jump out of so many blocks, or to a loop if it `may_repeat`.
    fn depth(&self, blocks: usize, may_repeat: bool) -> usize {
        let open = self.open.iter().rev().enumerate().skip(blocks);
        let mut targets = open.filter(|(_, is_loop)| may_repeat || !**is_loop);
        targets.next().map_or(self.open.len(), |(depth, _)| depth)
    }

    fn inside(&mut self, is_loop: bool, pieces: &[Piece]) {
        self.open.push(is_loop);
        for piece in pieces {
            self.write(piece);
        }
        self.open.pop();
    }

    fn write(&mut self, piece: &Piece) {
        match piece {
            Piece::Work(pairs) => {
                self.count(2 * pairs);
                self.add(&"(drop (i32.const 1)) ".repeat(*pairs));
            }
            Piece::Call => {
                self.count(1);
                self.add("(call $work)\n");
            }
            Piece::MayLeave(blocks) => {
                self.count(11);
                let number = self.random(3);
                let depth = self.depth(*blocks, true);
                self.add(&format!("(br_if {depth} (i64.eqz {number}))\n"));
            }
            Piece::Leave(blocks) => {
                self.count(1);
                let depth = self.depth(*blocks, false);
                self.add(&format!("(br {depth})\n"));
            }
            Piece::Switch(blocks) => {
                self.count(11);
                let number = self.random(2);
                let depths = blocks.iter().map(|blocks| self.depth(*blocks, true));
                let depths: Vec<_> = depths.map(|depth| depth.to_string()).collect();
                let (depths, out) = (depths.join(" "), self.open.len());
                self.add(&format!(
                    "(br_table {depths} {out} (i32.wrap_i64 {number}))\n"
                ));
            }
            Piece::Block(pieces) => {
                self.add("(block\n");
                self.inside(false, pieces);
                self.add(")\n");
            }
            Piece::Loop(pieces) => {
                self.add("(loop\n");
                self.inside(true, pieces);
                self.count(11);
                let number = self.random(1);
                self.add(&format!("(br_if 0 (i64.eqz {number})))\n"));
            }
            Piece::If(first, second) => {
                self.count(11);
                let number = self.random(1);
                self.add(&format!("(if (i64.eqz {number}) (then\n"));
                self.inside(false, first);
                self.add(") (else\n");
                self.inside(false, second);
                self.add("))\n");
            }
        }
    }
}

/// How many instructions the program has counted.
fn done(run: &mut Run) -> i64 {
    let done = run.call("done", &[]).expect("a getter");
    let done = done.first().and_then(Val::i64);
    done.expect("an i64")
}

proptest! {
    #[test]
    fn all_that_runs_is_paid_for(pieces in pieces()) {
        let (mut body, mut called) = (Text::default(), Text::default());
        for piece in &pieces {
            body.write(piece);
        }
        called.write(&Piece::Work(20));
        let module = module(&format!(
            r#"(global $done (mut i64) (i64.const 0)) (global $random (mut i64) (i64.const 7))
            (func $work {})
            (func (export "f") {})
            (func (export "done") (result i64) (global.get $done))"#,
            called.code, body.code
        ));
        let mut run = Run::rewritten(&module);
        run.set_fuel(LIMIT);
        let has_ended = run.call("f", &[]).is_some();
        prop_assume!(has_ended && run.fuel() >= 0, "it runs for too long");
        let (used, done_now) = (LIMIT - run.fuel(), done(&mut run));
        prop_assert!(used >= done_now, "{used} for {done_now} instructions");
        let mut original = Run::original(&module);
        prop_assert!(original.call("f", &[]).is_some());
        prop_assert_eq!(done(&mut original), done_now);
    }
}

#[test]
fn the_counter_is_right_on_every_way_out_of_a_loop_that_keeps_it_in_a_local() {
    let text = r#"(func (export "f") (param $left i32) (param $way i32) (result i32)
        (loop $outer
            (block $exit
                (block $other
                    (if (local.get $left) (then
                        (loop $more
                            (br_if $more
                                (local.tee $left (i32.sub (local.get $left) (i32.const 1))))
                            (br_table $exit $other 3 4 $exit (local.get $way)))))
                    (return (i32.const 1)))
                (drop (call $yield))
                (return (i32.const 2)))
            (br_if $outer (i32.eqz (local.tee $way (i32.add (local.get $way) (i32.const 5))))))
        (local.get $way))"#;
    let mut run = Run::rewritten(&module(text));
    for way in 0..4 {
        let mut used = |left| run.used("f", &[Val::I32(left), Val::I32(way)]);
        // An iteration has five instructions, and two more may follow before the loop is left.
        assert_eq!(used(1_001) - used(1), 1_000 * 7, "way {way}");
    }
}

#[test]
fn where_fuel_and_stack_are_both_used_up_the_fuel_counts() {
    let text = r#"(table 1 funcref) (elem (i32.const 0) $deep)
        (func $deep (export "deep") (call_indirect (i32.const 0)))"#;
    for (fuel, is_out) in [(PLENTY, false), (1_000, true)] {
        let mut run = Run::rewritten(&module(text));
        run.set_fuel(fuel);
        assert!(run.call("deep", &[]).is_none(), "recursion has an end");
        assert_eq!(run.is_out_of_fuel(), is_out);
    }
}

#[test]
fn calls_that_double_at_each_level_end_with_the_fuel() {
    let level = |level| format!("(func $f{level} (call $f{0}) (call $f{0}))", level + 1);
    let levels: Vec<String> = (0..60).map(level).collect();
    let text = format!(
        r#"{} (func $f60) (func (export "f") (call $f0))"#,
        levels.concat()
    );
    let mut run = Run::rewritten(&module(&text));
    run.set_fuel(100_000);
    assert!(run.call("f", &[]).is_none());
    assert!(run.is_out_of_fuel());
}

#[test]
fn many_calls_in_a_row_end_soon_after_the_fuel_is_used_up() {
    let work = "(drop (i32.const 1)) ".repeat(450);
    let deep = "(func $called (param i32) (if (local.get 0) (then
        (call $called (i32.sub (local.get 0) (i32.const 1))))))";
    let leaf = format!("(func $called (param i32) {work})");
    for (called, calls) in [(deep, 100), (&leaf, 2_000)] {
        let calls = "(call $called (i32.const 1000)) ".repeat(calls);
        let text = format!(r#"{called} (func (export "f") {calls})"#);
        let mut run = Run::rewritten(&module(&text));
        run.set_fuel(40_000);
        assert!(run.call("f", &[]).is_none(), "{called}");
        assert!((-10_000..0).contains(&run.fuel()), "{}", run.fuel());
    }
}

#[test]
fn a_large_frame_counts_even_if_it_calls_nothing_this_time() {
    let text = format!(
        r#"(func $f (export "f") (param i32) (local {}) (if (local.get 0) (then
            (call $f (i32.sub (local.get 0) (i32.const 1))))))"#,
        "i64 ".repeat(5_000)
    );
    // There are 32,768 words, enough for six frames.
    for (calls, fits) in [(5, true), (6, false)] {
        let mut run = Run::rewritten(&module(&text));
        assert_eq!(run.call("f", &[Val::I32(calls)]).is_some(), fits);
    }
}
