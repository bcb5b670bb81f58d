//! Lowered exceptions and atomics mean what those of a browser mean, and end alike in every engine.

use super::assert_all_end_alike;
use super::ends::guest;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use shared::ids::Digest;
use shared::vote::outcome::Status;
use tests::browser::Browser;
use tests::guest_case::{Answer, Case};

/// Number of functions in the random program.
const FUNCTIONS: u8 = 60;
/// A function calls only earlier ones of its group, which keeps the run short.
const GROUP: u8 = 4;
const CLAUSES: [&str; 7] = [
    "(catch $one $number)",
    "(catch $other $number)",
    "(catch $empty $plain)",
    "(catch_ref $one $both)",
    "(catch_ref $empty $ref)",
    "(catch_all $plain)",
    "(catch_all_ref $ref)",
];

/// Writes a random program that throws, catches and jumps, and prints a byte at each place that it
/// passes. wasm-smith does not serve here: it gives tags payloads of any type.
struct Generator {
    state: Digest,
    function: u8,
}

impl Generator {
    fn below(&mut self, end: u8) -> u8 {
        self.state = Digest::of(&self.state.0);
        let [first, ..] = self.state.0;
        first % end
    }

    fn module(mut self) -> String {
        let functions = (0..FUNCTIONS).map(|number| {
            self.function = number;
            let body = self.handlers(2);
            format!(
                "(func $f{number} (result i32) (local $e exnref) (block $out {body}) (i32.const 1))
                (elem (i32.const {number}) $f{number})"
            )
        });
        let functions = functions.collect::<Vec<_>>().concat();
        format!(
            r#"(module
            (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
            (memory (export "memory") 16) (table {FUNCTIONS} funcref)
            (tag $one (param i32)) (tag $other (param i32)) (tag $empty)
            (global $length (mut i32) (i32.const 0)) (global $coin (mut i32) (i32.const 1))
            (func $log (param i32)
                (i32.store8 offset=16 (global.get $length) (local.get 0))
                (global.set $length (i32.add (global.get $length) (i32.const 1))))
            (func $coin (result i32)
                (global.set $coin (i32.mul (global.get $coin) (i32.const 747796405)))
                (i32.shr_u (global.get $coin) (i32.const 31)))
            {functions}
            (func (export "_start") (local $n i32)
                (loop $next
                    (if (i32.lt_u (local.tee $n (i32.add (local.get $n) (i32.const 1))) (i32.const 1000))
                        (then (try_table (catch_all $next)
                            (call $log (call_indirect (result i32) (i32.rem_u (local.get $n) (i32.const {FUNCTIONS}))))
                            (br $next)))))
                (i32.store (i32.const 0) (i32.const 16)) (i32.store (i32.const 4) (global.get $length))
                (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))))"#
        )
    }

    /// A `try_table` with a parameter and a result, and a label for each kind of clause.
    fn handlers(&mut self, depth: u8) -> String {
        let clauses = (0..self.below(4)).filter_map(|_| CLAUSES.get(usize::from(self.below(7))));
        let clauses: String = clauses.copied().collect();
        let (body, after) = (self.statements(depth), self.statements(0));
        format!(
            "(block $done (block $plain
                (call $log (block $number (result i32)
                    (local.set $e (block $ref (result exnref)
                        (block $both (result i32 exnref)
                            (i32.const 2) (try_table (param i32) (result i32) {clauses} {body})
                            (call $log) (br $done))
                        (local.set $e) (br $number)))
                    (i32.const 3))))
                {after})"
        )
    }

    fn statements(&mut self, depth: u8) -> String {
        [(); 3].map(|()| self.statement(depth)).concat()
    }

    fn statement(&mut self, depth: u8) -> String {
        let mark = format!("(i32.const {})", self.below(u8::MAX));
        let maybe = |what: &str| format!("(if (call $coin) (then {what}))");
        let callee = (!self.function.is_multiple_of(GROUP)).then(|| self.function - 1);
        let statement = match (self.below(if depth > 0 { 14 } else { 9 }), callee) {
            (0, _) => maybe(&format!("(throw $one {mark})")),
            (1, _) => maybe(&format!("(throw $other {mark})")),
            (2, _) => maybe("(throw $empty)"),
            (3, _) => "(if (ref.is_null (local.get $e)) (then) (else (throw_ref (local.get $e))))"
                .to_owned(),
            (4, _) => maybe("(br_table $done $out (call $coin))"),
            (5 | 6, Some(callee)) => format!("(call $log (i32.add {mark} (call $f{callee})))"),
            (7, Some(callee)) => {
                format!("(call $log (call_indirect (result i32) (i32.const {callee})))")
            }
            (..=8, _) => "(br_if $out (call $coin))".to_owned(),
            (9, _) => format!(
                "(loop {} (br_if 0 (call $coin)))",
                self.statements(depth - 1)
            ),
            (10, _) => format!(
                "(try_table $out (catch $empty $done) {})",
                self.statements(depth - 1)
            ),
            _ => self.handlers(depth - 1),
        };
        format!("{statement} (call $log {mark})")
    }
}

/// A program that prints the results of every atomic access, and the memory around it.
fn atomics() -> String {
    const BEFORE: &str = "0xf1e2d3c4b5a69788";
    let forms = [
        ("i32", ""),
        ("i64", ""),
        ("i32", "8"),
        ("i32", "16"),
        ("i64", "8"),
        ("i64", "16"),
        ("i64", "32"),
    ];
    let accesses = forms.into_iter().flat_map(|(ty, bits)| {
        let sign = if bits.is_empty() { "" } else { "_u" };
        let (at, value) = ("offset=8 (local.get 0)", format!("({ty}.const -0x1234567)"));
        let same = format!("({ty}.load {at})");
        let changes = ["add", "sub", "and", "or", "xor", "xchg"].map(|name| (name, ""));
        let changes = changes
            .into_iter()
            .chain([("cmpxchg", &*same), ("cmpxchg", &*value)]);
        changes
            .map(|(name, expected)| {
                format!("({ty}.atomic.rmw{bits}.{name}{sign} {at} {expected} {value})")
            })
            .chain([
                format!("({ty}.atomic.load{bits}{sign} {at})"),
                format!("({ty}.atomic.store{bits} {at} {value}) {same}"),
            ])
            .map(|access| {
                format!(
                    "(local.set 0 (i32.add (local.get 0) (i32.const 16)))
                    (i64.store {at} (i64.const {BEFORE})) ({ty}.store (local.get 0) {access})"
                )
            })
            .collect::<Vec<_>>()
    });
    let accesses: String = accesses.collect();
    format!(
        r#"(module
        (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
        (memory (export "memory") 1)
        (func (export "_start") (local i32) {accesses}
            (i32.store (i32.const 0) (i32.const 16)) (i32.store (i32.const 4) (local.get 0))
            (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))))"#
    )
}

/// Runs one of these programs as it is, and returns what it prints.
const RUN: &str = r"
    const [text, done] = arguments;
    const imports = { wasi_snapshot_preview1: { fd_write: () => 0 } };
    WebAssembly.instantiate(Uint8Array.from(atob(text), (char) => char.charCodeAt(0)), imports)
        .then(({ instance: { exports } }) => {
            exports._start();
            const [at, length] = new Uint32Array(exports.memory.buffer);
            return [...new Uint8Array(exports.memory.buffer, at, length)];
        })
        .then(done, (error) => done(String(error)));
";

/// Throws from the bottom of a recursion, a hundred times.
fn recursion(depth: u32) -> Case {
    let body = format!(
        "(local $n i32) (loop $again
            (br_if 1 (i32.gt_u (local.tee $n (i32.add (local.get $n) (i32.const 1))) (i32.const 100)))
            (try_table (catch_all $again) (call $down (i32.const {depth}))))"
    );
    let down = "(tag $bottom) (func $down (param i32)
        (if (i32.eqz (local.get 0)) (then (throw $bottom)))
        (call $down (i32.sub (local.get 0) (i32.const 1))))";
    guest(&format!("a throw at depth {depth}"), &body, down)
}

#[test]
fn lowered_programs_mean_what_they_do_in_chromium_and_end_alike_in_every_engine() {
    let state = Digest::of(&tests::seed().to_be_bytes());
    let random = Generator { state, function: 0 }.module();
    let browser = Browser::start();
    let [random, atomics] = [("exceptions", random), ("atomics", atomics())].map(|(name, text)| {
        let original = wat::parse_str(text).unwrap();
        let case = Case::new(name, &original);
        let output = case.output();
        assert!(output.len() > 1_000, "{name}: {} bytes", output.len());
        let native = browser.script_async(RUN, &json!([BASE64_STANDARD.encode(original)]));
        assert_eq!(native, json!(output), "{name}");
        case
    });
    drop(browser);

    let endless = "(loop (try_table (catch_all 0) (throw 0)))";
    let (cases, statuses): (Vec<_>, Vec<_>) = [
        (random, Status::Ok),
        (atomics, Status::Ok),
        // A frame has 11 words, so the budget ends between these two.
        (recursion(2_970), Status::Ok),
        (recursion(2_980), Status::Trap),
        (guest("not caught", "(throw 0)", "(tag)"), Status::Trap),
        (
            guest("endless", endless, "(tag)").fuel(10_000),
            Status::OutOfFuel,
        ),
    ]
    .into_iter()
    .unzip();
    for (answer, status) in assert_all_end_alike(&cases).iter().zip(statuses) {
        let fits = matches!(answer, Answer::Finished(outcome, _) if outcome.status == status);
        assert!(fits, "{answer:?} is not {status:?}");
    }
}
