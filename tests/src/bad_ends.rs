//! Guests that end badly, each in another way, with the outcome that every engine must give.

use shared::vote::outcome::Status;

/// A guest that ends badly, whatever its input is.
#[derive(Debug, Clone, Copy)]
pub struct BadEnd {
    /// Name of the case.
    pub name: &'static str,
    /// Code of its `_start`.
    body: &'static str,
    /// How it ends.
    pub status: Status,
    /// Text that users see.
    pub words: &'static str,
}

/// Small limits, so that a guest soon reaches them. The fuel is enough for all guests except the
/// one that never ends.
pub const LIMITS: [&str; 6] = [
    "--limit",
    "fuel=1e8",
    "--limit",
    "memory=8MiB",
    "--limit",
    "output=1MiB",
];

/// One guest for each kind of end.
pub const BAD_ENDS: [BadEnd; 7] = [
    BadEnd {
        name: "trap",
        body: "unreachable",
        status: Status::Trap,
        words: "trapped",
    },
    BadEnd {
        name: "exit",
        body: "(call $exit (i32.const 3))",
        status: Status::Exit,
        words: "ended with exit code 3",
    },
    BadEnd {
        name: "flood",
        body: "(i32.store (i32.const 0) (i32.const 16)) (i32.store (i32.const 4) (i32.const 65000))
            (loop $more (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8))) (br $more))",
        status: Status::OutputTooLarge,
        words: "wrote more output than the job allows",
    },
    BadEnd {
        name: "hungry",
        body: "(if (i32.eq (memory.grow (i32.const 65535)) (i32.const -1)) (then unreachable))",
        status: Status::OutOfMemory,
        words: "wanted more memory than the job allows",
    },
    BadEnd {
        name: "bomb",
        body: "(local $had i32)
            (loop $more
                (local.set $had (memory.grow (i32.const 16)))
                (if (i32.eq (local.get $had) (i32.const -1)) (then unreachable))
                (i32.store (i32.shl (local.get $had) (i32.const 16)) (i32.const -1))
                (br $more))",
        status: Status::OutOfMemory,
        words: "wanted more memory than the job allows",
    },
    BadEnd {
        name: "deep",
        body: "(call $deep (i32.const 0))",
        status: Status::Trap,
        words: "trapped",
    },
    BadEnd {
        name: "endless",
        body: "(loop $again (br $again))",
        status: Status::OutOfFuel,
        words: "ran out of fuel: its limit is 100.00 million instructions",
    },
];

impl BadEnd {
    /// Its module.
    pub fn module(&self) -> Vec<u8> {
        command(self.body)
    }
}

/// Limit that [`endless`] does not reach during a test.
pub const ENDLESS_FUEL: &str = "--limit=fuel=1e15";

/// A guest that never ends. The trial of `job submit` runs it for a fixed amount of fuel. Dropped
/// constants cost fuel but no time, so that trial is far shorter than with an empty loop.
pub fn endless() -> Vec<u8> {
    let waste = "(drop (i32.const 0))".repeat(50);
    command(&format!("(loop $again {waste} (br $again))"))
}

/// A module with this `_start`, a page of memory, two functions of WASI, and a function that calls
/// itself without end.
pub fn command(body: &str) -> Vec<u8> {
    let text = format!(
        r#"(module
            (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
            (memory (export "memory") 1)
            (func $deep (param i32) (call $deep (i32.add (local.get 0) (i32.const 1))))
            (func (export "_start") {body}))"#
    );
    wat::parse_str(text).expect("the test's own module is valid")
}
