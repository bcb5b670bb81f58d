//! Finds the cause and the place of a trap in the trial, from what the browser says about it.
//!
//! The command line repeats the run with a traced module instead (`crates/guest-runner/src/crash.rs`).

mod module;
#[cfg(test)]
mod tests;

pub(super) use module::with_stack_exports;

use crate::run_request::Trap;
use module::Functions;
use shared::text::plain::plain;
use submitter::crash::{MAX_NAME_CHARS, only_aborts};

/// Functions that the page gets.
const MAX_CALLS: usize = 8;

/// An exhausted stack budget is a plain `unreachable`, and leaves less than the frame needs, which
/// is unknown here. So any `unreachable` in the last sixteenth of the budget counts as one
/// (GUEST.md section 3, item 4).
const LOW_BUDGET_WORDS: i64 = 2048;
/// A function that calls no other may use so much stack without moving the stack pointer
/// (`RedZoneSize` in LLVM's `WebAssemblyFrameLowering.h`).
const RED_ZONE_BYTES: i64 = 128;
/// A first global that starts below this is no stack pointer.
const MIN_STACK_BYTES: i64 = 1024;

/// Causes, each with words of the engines' messages. The first match counts, because tables and
/// conversions can be "out of bounds" too. The messages are in `src/common/message-template.h` of
/// V8, `js/public/friend/ErrorNumbers.msg` of SpiderMonkey, and `wasm/WasmExceptionType.h` of
/// JavaScriptCore.
const CAUSES: [(&str, &[&str]); 5] = [
    ("abort", &["unreachable"]),
    ("division", &["by zero"]),
    (
        "overflow",
        &["overflow", "unrepresentable", "conversion", "trunc"],
    ),
    ("call", &["signature", "indirect", "null function", "table"]),
    ("bounds", &["out of bounds"]),
];

/// Describes a trap for the page. The first line is the key of its cause, or empty if that is
/// unknown. Each further line is an active function, beginning with the one to look at first.
/// `original` is the module as it was built.
pub(super) fn describe(trap: &Trap, original: Option<&[u8]>) -> String {
    let functions = original.map(Functions::read).unwrap_or_default();
    let frames = frames(&trap.stack);
    let own = frames.iter().filter(|index| functions.is_own(**index));
    let mut calls: Vec<String> = own.map(|index| name(&functions, *index)).collect();
    calls.dedup();
    let cause = match (cause(trap), calls.first()) {
        // Only the `_start` that lowering adds is left (GUEST.md section 3, item 8).
        ("abort", None) if !frames.is_empty() => "exception",
        // wasm-ld and LLVM replace calls that cannot work with functions that only trap.
        ("abort", Some(name)) if name.starts_with("undefined_weak:") => "missing",
        ("abort", Some(name))
            if name.starts_with("signature_mismatch:") || name.contains("_bitcast_invalid") =>
        {
            "call"
        }
        (cause, _) => cause,
    };
    let is_culprit = |name: &String| cause != "abort" || !only_aborts(name);
    let first = calls.iter().position(is_culprit).unwrap_or(0);
    let shown = calls.iter().skip(first).take(MAX_CALLS);
    let lines: Vec<&str> = [cause]
        .into_iter()
        .chain(shown.map(String::as_str))
        .collect();
    lines.join("\n")
}

fn cause(trap: &Trap) -> &'static str {
    let message = trap.message.to_lowercase();
    let matches = |words: &[&str]| words.iter().any(|word| message.contains(word));
    let found = CAUSES.iter().find(|(_, words)| matches(words));
    let found = found.map_or("", |(cause, _)| cause);
    if found == "abort" && trap.stack_budget < LOW_BUDGET_WORDS {
        return "depth";
    }
    match trap.stack_pointer {
        // The stack grows downwards. Memory has at most 2 GiB, so a pointer past 0 is negative.
        Some((top, now)) if top >= MIN_STACK_BYTES && top % 16 == 0 && now < RED_ZONE_BYTES => {
            "stack"
        }
        _ => found,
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

fn name(functions: &Functions<'_>, index: u32) -> String {
    match functions.name(index) {
        None | Some("") => format!("wasm-function[{index}]"),
        // clang renames `main` after its parameters.
        Some("__main_argc_argv" | "__main_void" | "__original_main") => "main".to_owned(),
        Some(name) => {
            // Other names than those of Rust stay as they are. `#` leaves out the hash.
            let name = format!("{:#}", rustc_demangle::demangle(name));
            let mut shown: String = name.chars().take(MAX_NAME_CHARS).collect();
            if shown.len() < name.len() {
                shown.push('…');
            }
            plain(&shown)
        }
    }
}
