//! Compiles a script's hot functions to WebAssembly while it runs (ADR 33).
//!
//! The engine watches such a function (`engine/jit/watching.h`), and [`translate`] turns its
//! bytecode and that [`feedback`] into code that guesses the same kinds of values. If a guess
//! fails, the code exits to the interpreter ([`transfer`]). [`compiler`] decides when to compile
//! again.
#![expect(
    clippy::indexing_slicing,
    reason = "indexes come from bytecode that the engine has made and checked"
)]

mod assembler;
mod bytecode;
mod compiler;
mod engine;
mod feedback;
mod graph;
mod layout;
mod liveness;
mod transfer;
mod translate;
mod value;

use crate::random::Random;
use compiler::Compiler;
use rquickjs::{Context, Function};
use std::cell::RefCell;
use std::rc::Rc;

/// The arg `compile`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    Never,
    Hot,
    /// Each function from its first call, and again after very little feedback. This is for
    /// comparisons with the interpreter.
    Always,
}

impl Mode {
    /// A stage may have many replays, which would use up the loads of the run.
    pub(crate) const fn for_replays(self) -> Self {
        match self {
            Self::Never => Self::Never,
            Self::Hot | Self::Always => Self::Hot,
        }
    }
}

thread_local! {
    /// One for each engine that compiles. That of a replay comes after the script's own.
    static COMPILERS: RefCell<Vec<Compiler>> = const { RefCell::new(Vec::new()) };
}

/// Compiling goes on until this is dropped, which must happen before its engine is freed.
#[derive(Debug)]
pub(crate) struct Compiling(());

impl Drop for Compiling {
    fn drop(&mut self) {
        COMPILERS.with_borrow_mut(Vec::pop);
        engine::stop();
    }
}

/// Begins to compile in an engine that has not run any script yet.
pub(crate) fn start(context: &Context, mode: Mode) -> Option<Compiling> {
    if mode == Mode::Never {
        return None;
    }

    engine::start(context, mode == Mode::Always);
    COMPILERS.with_borrow_mut(|compilers| compilers.push(Compiler::new(mode, compilers.last())));
    Some(Compiling(()))
}

/// Lets compiled code take its numbers straight from `random` when a script calls `function`.
pub(crate) fn introduce_random(function: &Function<'_>, random: Rc<Random>) {
    COMPILERS.with_borrow_mut(|compilers| {
        if let Some(compiler) = compilers.last_mut() {
            compiler.random = Some((engine::hold(function), random));
        }
    });
}

/// The compiler never runs a script, so these calls do not nest.
fn with_compiler<T>(work: impl FnOnce(&mut Compiler) -> T) -> T {
    COMPILERS.with_borrow_mut(|compilers| {
        work(
            compilers
                .last_mut()
                .expect("the engine calls only while it compiles"),
        )
    })
}
