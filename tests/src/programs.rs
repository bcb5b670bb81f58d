//! Programs that tests publish, written as text.

use shared::guest::rewrite::{REWRITER, rewrite};
use shared::ids::{Digest, SubmitterKey};
use shared::job::{Policy, PolicyProgram};
use shared::program::Prog;
use shared::program::manifest::Manifest;
use shared::selection::{Class, Facts, PolicyManifest};

/// The args of [`Program::from_text`]'s manifest with their defaults.
pub const DEFAULT_ARGS: [&str; 2] = ["width=3", "title=none"];

/// Args of the example of a built-in program. The fractal is small: the one that people get takes
/// minutes.
pub fn example_args(manifest: &Manifest) -> Vec<(String, String)> {
    let mut args = manifest.example.args.clone();
    if manifest.name == "fractal" {
        let small = [("place", "whole"), ("width", "96"), ("height", "64")];
        args.extend(small.map(|(name, value)| (name.to_owned(), value.to_owned())));
    }
    args
}

/// A module and its manifest.
#[derive(Debug, Clone)]
pub struct Program {
    /// Its name.
    pub name: String,
    /// Its version.
    pub version: String,
    /// The WebAssembly module as it is uploaded.
    pub module: Vec<u8>,
    /// The manifest as JSON.
    pub manifest: Vec<u8>,
}

impl Program {
    /// From WebAssembly text.
    pub fn from_text(name: &str, version: &str, text: &str) -> Self {
        let manifest = serde_json::json!({
            "name": name,
            "version": version,
            "summary": "A program of a test.",
            "licence": "MIT",
            "argv_mode": "staged",
            "reduce": "none",
            "splits": {"accepted": ["range", "lines", "bytes", "files"], "default": "lines:64KiB"},
            "args": [
                {"name": "width", "help": "How wide.", "type": "integer", "min": 1, "max": 9, "default": 3},
                {"name": "title", "help": "How called.", "type": "text", "max_bytes": 10, "default": "none"}
            ],
            "output": "text/plain",
            "example": {"input": "an example", "args": {}}
        });
        Self {
            name: name.to_owned(),
            version: version.to_owned(),
            module: wat::parse_str(text).expect("the test's text is WebAssembly"),
            manifest: serde_json::to_vec(&manifest).expect("strings always serialise"),
        }
    }

    /// A selection policy from WebAssembly text.
    pub fn policy_from_text(name: &str, text: &str) -> Self {
        let manifest = PolicyManifest {
            name: name.to_owned(),
            version: "1.0.0".to_owned(),
            summary: "A policy of a test.".to_owned(),
            script: None,
        };
        Self {
            manifest: manifest.to_bytes(),
            ..Self::from_text(name, &manifest.version, text)
        }
    }

    /// How a job names it as its selection policy.
    pub fn as_policy(&self) -> Policy {
        Policy::Program(PolicyProgram {
            module_sha256: Digest::of(&self.running()),
            manifest_sha256: Digest::of(&self.manifest),
        })
    }

    /// The publication by `publisher`.
    pub fn prog(&self, publisher: SubmitterKey) -> Prog {
        Prog {
            name: self.name.clone(),
            version: self.version.clone(),
            publisher_key: publisher,
            original_sha256: Digest::of(&self.module),
            module_sha256: Digest::of(&self.running()),
            manifest_sha256: Digest::of(&self.manifest),
            rewriter: REWRITER,
        }
    }

    /// The rewritten module. A file that is no program stays as it is.
    pub fn running(&self) -> Vec<u8> {
        rewrite(&self.module).map_or_else(|_| self.module.clone(), |rewritten| rewritten.module)
    }
}

/// Ends at once and writes nothing.
pub fn nothing(name: &str, version: &str) -> Program {
    let text = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
    Program::from_text(name, version, text)
}

/// A selection policy that prints these weights, without reading its input.
pub fn policy(name: &str, weight: impl Fn(Facts) -> u16) -> Program {
    let lines: Vec<String> = Class::all()
        .map(|class| format!("{}\n", weight(class.facts())))
        .collect();
    let output = lines.concat();
    let len = output.len();
    let text = format!(
        r#"(module
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 1024) {output:?})
    (func (export "_start")
        (i32.store (i32.const 0) (i32.const 1024))
        (i32.store (i32.const 4) (i32.const {len}))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#
    );
    Program::policy_from_text(name, &text)
}

/// Copies its input and adds eight random bytes. An input that begins with an x needs a hundred
/// pages more.
pub fn echo() -> Vec<u8> {
    let text = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
    (memory (export "memory") 1)
    (func (export "_start")
        (i32.store (i32.const 0) (i32.const 1024))
        (i32.store (i32.const 4) (i32.const 4096))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (if (i32.eq (i32.load8_u (i32.const 1024)) (i32.const 120))
            (then (if (i32.eq (memory.grow (i32.const 100)) (i32.const -1)) (then unreachable))))
        (drop (call $random (i32.add (i32.const 1024) (i32.load (i32.const 8))) (i32.const 8)))
        (i32.store (i32.const 4) (i32.add (i32.load (i32.const 8)) (i32.const 8)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#;
    wat::parse_str(text).expect("the test's text is WebAssembly")
}

/// Copies its input. It uses more than [`HARD_WORK`] fuel if the input begins with an x, and
/// otherwise less. If the input begins with a z, it never ends.
pub fn hard_working() -> Vec<u8> {
    let text = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (func (export "_start") (local $left i32)
        (i32.store (i32.const 0) (i32.const 1024))
        (i32.store (i32.const 4) (i32.const 4096))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (if (i32.eq (i32.load8_u (i32.const 1024)) (i32.const 120))
            (then
                (local.set $left (i32.const 100000))
                (loop $more
                    (br_if $more (local.tee $left (i32.sub (local.get $left) (i32.const 1)))))))
        (if (i32.eq (i32.load8_u (i32.const 1024)) (i32.const 122)) (then (loop $ever (br $ever))))
        (i32.store (i32.const 4) (i32.load (i32.const 8)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#;
    wat::parse_str(text).expect("the test's text is WebAssembly")
}

/// Fuel limit that is enough for the easy inputs of [`hard_working`], but not for the hard ones.
pub const HARD_WORK: u64 = 100_000;

/// Has something of everything that is reported about a module before it runs: what was changed,
/// and what may fail.
pub fn everything() -> Vec<u8> {
    let text = r#"(module $named
    (import "wasi_snapshot_preview1" "clock_time_get" (func (param i32 i64 i32) (result i32)))
    (import "wasi_snapshot_preview1" "path_open"
        (func (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "random_get" (func (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "sock_shutdown" (func (param i32 i32) (result i32)))
    (memory (export "memory") 2 100)
    (func $deep (call $deep))
    (func (export "_start") (param) (local $x f64)
        (f64.store (i32.const 0) (f64.div (local.get $x) (local.get $x)))
        (i32.store (i32.const 8) (i32.extend8_s (i32.const 200)))
        (drop (memory.grow (i32.const 1)))
        (loop $again (br_if $again (i32.load (i32.const 8))))))"#;
    wat::parse_str(text).expect("the test's text is WebAssembly")
}

/// Adds the numbers of its input and prints the sum without ending the line, as beginners do.
pub fn total() -> Vec<u8> {
    let text = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 2)
    (func (export "_start") (local $at i32) (local $end i32) (local $char i32) (local $number i32) (local $sum i32)
        (i32.store (i32.const 0) (i32.const 1024))
        (i32.store (i32.const 4) (i32.const 65536))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (local.set $at (i32.const 1024))
        (local.set $end (i32.add (i32.const 1024) (i32.load (i32.const 8))))
        (loop $more
            (local.set $char (i32.sub (i32.load8_u (local.get $at)) (i32.const 48)))
            (if (i32.lt_u (local.get $char) (i32.const 10))
                (then (local.set $number
                    (i32.add (i32.mul (local.get $number) (i32.const 10)) (local.get $char))))
                (else
                    (local.set $sum (i32.add (local.get $sum) (local.get $number)))
                    (local.set $number (i32.const 0))))
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (br_if $more (i32.le_u (local.get $at) (local.get $end))))
        (local.set $at (i32.const 1000))
        (loop $digit
            (local.set $at (i32.sub (local.get $at) (i32.const 1)))
            (i32.store8 (local.get $at) (i32.add (i32.const 48) (i32.rem_u (local.get $sum) (i32.const 10))))
            (br_if $digit (local.tee $sum (i32.div_u (local.get $sum) (i32.const 10)))))
        (i32.store (i32.const 0) (local.get $at))
        (i32.store (i32.const 4) (i32.sub (i32.const 1000) (local.get $at)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#;
    wat::parse_str(text).expect("the test's text is WebAssembly")
}

/// Copies its input, like a solver that prints its answer. It ends with 10 if the input begins with
/// an s (sat), and with 20 if it begins with a u (unsat). An input that begins with a w also goes
/// to stderr, and the program ends with 0.
pub fn solver() -> Vec<u8> {
    let text = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 1)
    (func $begins_with (param $char i32) (result i32)
        (i32.eq (i32.load8_u (i32.const 1024)) (local.get $char)))
    (func (export "_start")
        (i32.store (i32.const 0) (i32.const 1024))
        (i32.store (i32.const 4) (i32.const 4096))
        (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (i32.store (i32.const 4) (i32.load (i32.const 8)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))
        (if (call $begins_with (i32.const 119))
            (then (drop (call $write (i32.const 2) (i32.const 0) (i32.const 1) (i32.const 12)))))
        (if (call $begins_with (i32.const 115)) (then (call $exit (i32.const 10))))
        (if (call $begins_with (i32.const 117)) (then (call $exit (i32.const 20))))))"#;
    wat::parse_str(text).expect("the test's text is WebAssembly")
}

/// The manifest of [`total`].
pub const TOTAL_MANIFEST: &str = r#"{ "name": "total", "version": "1.0.0", "summary": "Adds numbers.", "licence": "MIT",
  "argv_mode": "staged", "reduce": "associative", "output": "text/plain", "example": { "input": "1\n2\n" },
  "splits": { "accepted": ["lines", "files"], "default": "lines:1MiB" } }"#;
