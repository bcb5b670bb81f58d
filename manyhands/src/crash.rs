//! Tells the user why and where a program has trapped, alike for `program run` and the trial.

use crate::console::Console;
use crate::print::{plain, size};
use guest_runner::crash::Crash;
use guest_runner::local_run::{GuestFailed, LocalJob};
use shared::guest::crash::{Cause, Function};
use shared::vote::outcome::Status;

const NO_NAMES: &str = "The module has no function names. To get them, build it with \
    `manyhands program build`, or link it without -s and do not strip it.";

/// A program whose traps can be explained.
pub(super) struct Debuggee<'a> {
    pub(super) job: &'a LocalJob,
    pub(super) rewritten: &'a [u8],
    /// Gets the module as it was built. `None` for the user's own function, where the calls are
    /// those of its interpreter.
    pub(super) original: Option<&'a dyn Fn() -> Option<Vec<u8>>>,
}

impl Debuggee<'_> {
    /// If `failed` is a trap, adds its cause and place. Returns further lines for the message, each
    /// after a line feed. Blocks.
    pub(super) fn explain(&self, failed: &mut GuestFailed, console: &Console) -> String {
        let has_trapped = matches!(failed.ended, Some((Status::Trap, _)));
        let Some(spec) = self.job.failed_run().filter(|_| has_trapped) else {
            return String::new();
        };
        let notice = "The program has crashed. Running it again to find the cause…";
        let found = console.say_if_slow(notice, || {
            let original = self.original.and_then(|read| read());
            Crash::diagnose(&self.job.engine, spec, self.rewritten, original.as_deref())
        });
        match found {
            Ok(crash) if self.original.is_none() => {
                failed.how = format!("{}: {}", failed.how, cause_words(crash.cause));
                String::new()
            }
            Ok(crash) => {
                let culprit = crash.calls.get(crash.cause.culprit(&crash.calls));
                let place = culprit.map(|function| format!(" in {}", name(function)));
                let (place, cause) = (place.unwrap_or_default(), cause_words(crash.cause));
                failed.how = format!("{}{place}: {cause}", failed.how);
                details(&crash)
            }
            Err(error) => format!("\nThe cause could not be found: {error}"),
        }
    }
}

fn cause_words(cause: Cause) -> String {
    let words = match cause {
        Cause::CallDepth => "stack exhausted (calls are nested too deeply)",
        Cause::StackMemory { bytes } => {
            let bytes = size(bytes.into());
            return format!("stack exhausted (local variables need more than {bytes})");
        }
        Cause::OutOfBounds => "memory access out of bounds",
        Cause::DivisionByZero => "division by zero",
        Cause::IntegerOverflow => "integer overflow in a division or a conversion from a float",
        Cause::InvalidCall => "call through a null or invalid function pointer",
        Cause::WrongSignature => "call of a function with the wrong signature",
        Cause::MissingFunction => "call of a function that was not linked",
        Cause::UncaughtException => "abort after an uncaught exception",
        Cause::Abort => "abort",
        Cause::BadSegment => "the module's initial data does not fit its memory or table",
    };
    words.to_owned()
}

const fn advice(cause: Cause) -> Option<&'static str> {
    Some(match cause {
        Cause::CallDepth => {
            "Calls can be nested at most 4,096 deep, and less in large functions. Replace the \
             recursion with a loop, or use smaller inputs."
        }
        Cause::StackMemory { .. } => {
            "Allocate large arrays on the heap, or link with -Wl,-z,stack-size=BYTES."
        }
        Cause::WrongSignature => {
            "WebAssembly requires the exact parameter and result types. Check the function's \
             declarations, and casts of function pointers."
        }
        _ => return None,
    })
}

/// The call stack, and advice.
fn details(crash: &Crash) -> String {
    let mut lines = vec![String::new()];
    let runs = crash.calls.chunk_by(|one, next| name(one) == name(next));
    lines.extend(runs.filter_map(|calls| {
        let first = calls.first()?;
        let name = name(first);
        // The C library's wrapper of `main` has the same name, and is not counted.
        Some(match calls.iter().filter(|call| *call == first).count() {
            1 => format!("  at {name}"),
            count => format!("  at {name} ({count} calls)"),
        })
    }));
    if crash.has_more_calls {
        lines.push("  …".to_owned());
    }
    lines.extend(advice(crash.cause).map(str::to_owned));
    let is_unnamed = crash.calls.iter().all(|call| call.name.is_none());
    if is_unnamed && !crash.calls.is_empty() {
        lines.push(NO_NAMES.to_owned());
    }
    lines.join("\n")
}

fn name(function: &Function) -> String {
    let name = function.short_name().map(|name| plain(&name));
    name.unwrap_or_else(|| format!("function {}", function.index))
}
