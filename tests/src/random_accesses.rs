//! Random functions that access a memory near its end, on all kinds of paths. They test code that
//! checks addresses itself, and leaves out the checks that it thinks redundant.

use crate::random_modules::random_bytes;
use arbitrary::Unstructured;
use wasmi::{Engine, Linker, Module, Store};

const POINTERS: [&str; 3] = ["$a", "$b", "$c"];
const LOADS: [&str; 4] = ["load8_u", "load16_s", "load32_u", "load"];
const STORES: [&str; 4] = ["store8", "store16", "store32", "store"];
const END: &str = "(i32.shl (memory.size) (i32.const 16))";

/// `digest` covers what was loaded, and all bytes that a function can have stored.
const SHARED: &str = r#"
    (memory 1 4)
    (global $sum (mut i64) (i64.const 1))
    (global $turns (mut i32) (i32.const 0))
    (func $grow (result i64) (i64.extend_i32_u (memory.grow (i32.const 1))))
    (func $add (param i64)
      (global.set $sum (i64.add (i64.mul (global.get $sum) (i64.const 31)) (local.get 0))))
    (func (export "digest") (result i64) (local $at i32)
      (loop
        (call $add (i64.load (local.get $at)))
        (local.set $at (i32.add (local.get $at) (i32.const 8)))
        (if (i32.eq (i32.and (local.get $at) (i32.const 65535)) (i32.const 256))
          (then (local.set $at (i32.add (local.get $at) (i32.const 65024)))))
        (br_if 0 (i32.lt_u (local.get $at) (i32.shl (memory.size) (i32.const 16)))))
      (global.get $sum))"#;

struct Writer<'a>(Unstructured<'a>);

impl Writer<'_> {
    fn below(&mut self, end: usize) -> usize {
        self.0.choose_index(end).unwrap_or(0)
    }

    fn pick(&mut self, choices: &[&'static str]) -> &'static str {
        self.0.choose(choices).expect("there are choices")
    }

    fn function(&mut self, number: u32) -> String {
        let body = [(); 4].map(|()| self.statements(0)).concat();
        format!(
            r#"(func (export "f{number}") (local $a i32) (local $b i32) (local $c i32) {body})"#
        )
    }

    /// `depth` is the number of blocks around them.
    fn statements(&mut self, depth: usize) -> String {
        let count = 1 + self.below(3);
        (0..count).map(|_| self.statement(depth)).collect()
    }

    fn statement(&mut self, depth: usize) -> String {
        let inner = depth + 1;
        match self.below(if depth < 3 { 12 } else { 8 }) {
            0 | 1 => format!("(local.set {} {})", self.pick(&POINTERS), self.pointer()),
            2..=4 => format!(
                "(global.set $sum (i64.add (global.get $sum) {}))",
                self.value()
            ),
            5 | 6 => format!(
                "(i64.{} {} {})",
                self.pick(&STORES),
                self.address(),
                self.value()
            ),
            7 => format!("(br_if {} {})", self.below(inner), self.condition()),
            8 => format!("(block {})", self.statements(inner)),
            9 => format!(
                "(if {} (then {}))",
                self.condition(),
                self.statements(inner)
            ),
            10 => format!(
                "(if {} (then {} (br_table {} {} {})) (else {}))",
                self.condition(),
                self.statements(inner),
                self.below(inner),
                self.below(inner),
                self.condition(),
                self.statements(inner)
            ),
            // Each turn is counted at the head, because any branch may lead there.
            _ => format!(
                "(loop (global.set $turns (i32.add (global.get $turns) (i32.const 1)))
                   (if (i32.gt_u (global.get $turns) (i32.const 12)) (then return))
                   {} (br_if 0 {}))",
                self.statements(inner),
                self.condition()
            ),
        }
    }

    fn condition(&mut self) -> String {
        let bits = self.below(8);
        format!("(i32.and (i32.add (global.get $turns) (i32.const {bits})) (i32.const 1))")
    }

    fn pointer(&mut self) -> String {
        let distance = self.below(24);
        let local = self.pick(&POINTERS);
        match self.below(12) {
            0 => format!("(i32.const {})", 65_536 - distance),
            1 => format!("(i32.const -{distance})"),
            2..=4 => format!("(i32.add (local.get {local}) (i32.const {distance}))"),
            5 | 6 => format!("(i32.const {distance})"),
            _ => format!("(i32.sub {END} (i32.const {distance}))"),
        }
    }

    /// With its offset.
    fn address(&mut self) -> String {
        let local = self.pick(&POINTERS);
        let pointer = match self.below(8) {
            0 => self.pointer(),
            1 => format!("(local.tee {local} {})", self.pointer()),
            2 => format!(
                "(i32.add (local.get {local}) (i32.const {}))",
                self.below(8)
            ),
            _ => format!("(local.get {local})"),
        };
        let offset = if self.below(40) == 0 {
            65_536
        } else {
            self.below(8)
        };
        format!("offset={offset} {pointer}")
    }

    /// It may change the pointer or move the memory while the address of a store waits.
    fn value(&mut self) -> String {
        match self.below(12) {
            0 => "(call $grow)".to_owned(),
            1 => "(i64.extend_i32_u (memory.grow (i32.const 1)))".to_owned(),
            2 => format!(
                "(i64.extend_i32_u (local.tee {} {}))",
                self.pick(&POINTERS),
                self.pointer()
            ),
            3 => format!(
                "(i64.extend_i32_u (i32.div_s {} {}))",
                self.pointer(),
                self.pointer()
            ),
            4 => format!("(block (result i64) {})", self.value()),
            5 | 6 => format!("(i64.const {})", self.below(200)),
            _ => format!("(i64.{} {})", self.pick(&LOADS), self.address()),
        }
    }
}

/// A module with the functions `f0`, `f1` and so on, and `digest`.
#[derive(Debug)]
pub struct RandomAccesses {
    /// Their text.
    pub functions: Vec<String>,
}

impl RandomAccesses {
    /// So many functions, from the seed of the tests.
    pub fn new(count: u32) -> Self {
        let function = |number| {
            let bytes = random_bytes(crate::seed(), number);
            Writer(Unstructured::new(&bytes)).function(number)
        };
        Self {
            functions: (0..count).map(function).collect(),
        }
    }

    /// The text of the module.
    pub fn text(&self) -> String {
        format!("(module {SHARED} {})", self.functions.concat())
    }

    /// For each function in a new instance: whether it returns, a space, and the digest afterwards.
    pub fn run_in_wasmi(&self) -> Vec<String> {
        let engine = Engine::default();
        let module = wat::parse_str(self.text()).expect("it is WebAssembly");
        let module = Module::new(&engine, module).expect("wasmi takes it");

        let run = |number| {
            let mut store = Store::new(&engine, ());
            let instance = Linker::new(&engine).instantiate_and_start(&mut store, &module);
            let instance = instance.expect("it has no imports");
            let function = instance.get_typed_func::<(), ()>(&store, &format!("f{number}"));
            let function = function.expect("it is exported");
            let has_returned = function.call(&mut store, ()).is_ok();

            let digest = instance.get_typed_func::<(), i64>(&store, "digest");
            let digest = digest.and_then(|digest| digest.call(&mut store, ()));
            format!("{has_returned} {}", digest.expect("it does not trap"))
        };
        (0..self.functions.len()).map(run).collect()
    }
}
