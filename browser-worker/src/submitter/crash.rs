//! Finds the cause and the place of a trap in the trial, from what the browser says about it.
//!
//! The command line repeats the run with a traced module instead (`guest_runner::crash`).

#[cfg(test)]
mod tests;

use crate::run_request::{STACK_BUDGET, STACK_POINTER, Trap};
use shared::guest::crash::stack::{self, BudgetGlobals, POINTER_GLOBAL};
use shared::guest::crash::{Cause, Function, FunctionNames, TrapKind};
use shared::text::plain::plain;

/// Functions that the page gets.
const MAX_CALLS: usize = 8;

/// An exhausted stack budget is a plain `unreachable`, and leaves less than the frame needs, which
/// is unknown here. So any `unreachable` in the last sixteenth of the budget counts as one
/// (GUEST.md section 3, item 4).
const LOW_BUDGET_WORDS: i64 = 2048;

/// Traps, each with words of the engines' messages. The first match counts, because tables and
/// conversions can be "out of bounds" too. The messages are in `src/common/message-template.h` of
/// V8, `js/public/friend/ErrorNumbers.msg` of SpiderMonkey, and `wasm/WasmExceptionType.h` of
/// JavaScriptCore.
const TRAPS: [(TrapKind, &[&str]); 5] = [
    (TrapKind::Unreachable, &["unreachable"]),
    (TrapKind::DivisionByZero, &["by zero"]),
    (
        TrapKind::IntegerOverflow,
        &["overflow", "unrepresentable", "conversion", "trunc"],
    ),
    (
        TrapKind::InvalidCall,
        &["signature", "indirect", "null function", "table"],
    ),
    (TrapKind::OutOfBounds, &["out of bounds"]),
];

/// Describes a trap for the page. The first line is the key of its cause, or empty if that is
/// unknown. Each further line is an active function, beginning with the one to look at first.
/// `original` is the module as it was built.
pub(super) fn describe(trap: &Trap, original: Option<&[u8]>) -> String {
    let names = original.map_or_default(FunctionNames::read);
    let frames = frames(&trap.stack);
    let cause = cause(trap, &frames, &names);
    let calls = names.own(&frames);
    let first = cause.map_or(0, |cause| cause.culprit(&calls));
    let mut lines: Vec<String> = calls.iter().skip(first).map(name).collect();
    lines.dedup();
    lines.truncate(MAX_CALLS);
    lines.insert(0, cause.map_or("", key).to_owned());
    lines.join("\n")
}

/// A copy of a rewritten module that also exports [`STACK_BUDGET`] and [`STACK_POINTER`]. `None` if
/// the bytes are no rewritten module.
pub(super) fn with_stack_exports(rewritten: &[u8]) -> Option<Vec<u8>> {
    let budget = BudgetGlobals::of(rewritten)?.budget;
    let globals = [(STACK_BUDGET, budget), (STACK_POINTER, POINTER_GLOBAL)];
    stack::with_exports(rewritten, globals).ok()
}

fn cause(trap: &Trap, frames: &[u32], names: &FunctionNames<'_>) -> Option<Cause> {
    let message = trap.message.to_lowercase();
    let matches = |words: &[&str]| words.iter().any(|word| message.contains(word));
    let found = TRAPS.iter().find(|(_, words)| matches(words));
    let kind = found.map(|(kind, _)| *kind);
    if kind == Some(TrapKind::Unreachable) && trap.stack_budget < LOW_BUDGET_WORDS {
        return Some(Cause::CallDepth);
    }
    let exhausted = trap.stack_pointer.and_then(|(top, now)| {
        stack::exhausted_bytes(top.try_into().ok()?, now.try_into().ok()?, 0)
    });
    Some(match exhausted {
        Some(bytes) => Cause::StackMemory { bytes },
        None => Cause::of(kind?, frames, names),
    })
}

const fn key(cause: Cause) -> &'static str {
    match cause {
        Cause::CallDepth => "depth",
        Cause::StackMemory { .. } => "stack",
        Cause::OutOfBounds | Cause::BadSegment => "bounds",
        Cause::DivisionByZero => "division",
        Cause::IntegerOverflow => "overflow",
        Cause::InvalidCall | Cause::WrongSignature => "call",
        Cause::MissingFunction => "missing",
        Cause::UncaughtException => "exception",
        Cause::Abort => "abort",
    }
}

/// Indices of the guest's active functions, innermost first. All three engines write
/// `wasm-function[INDEX]` (WebAssembly Web API, "Developer-Facing Display Conventions"). A line of
/// JavaScript separates them from the sandbox's own functions.
fn frames(stack: &str) -> Vec<u32> {
    let indices = stack.lines().map(|line| {
        let (_, rest) = line.split_once("wasm-function[")?;
        rest.split_once(']')?.0.parse::<u32>().ok()
    });
    let indices = indices.skip_while(Option::is_none);
    indices.map_while(|index| index).collect()
}

fn name(function: &Function) -> String {
    let name = function.short_name().map(|name| plain(&name));
    name.unwrap_or_else(|| format!("wasm-function[{}]", function.index))
}
