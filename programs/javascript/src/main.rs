//! Runs a function in JavaScript over values, lines or rows. The script is the common file.
//!
//! This file has the way from argv and stdin to stdout. The engine is QuickJS.

mod bytes;
mod files;
mod globals;
mod input;
mod jit;
mod messages;
mod number;
mod prelude;
mod random;
mod replay;
mod script;
mod side_module;
mod stages;
mod steps;
mod text_check;
mod values;
mod webassembly;

use rquickjs::{Context, Runtime};
use std::ffi::OsString;
use std::io::{self, ErrorKind, Write as _};
use std::process::ExitCode;
use std::{env, fs, mem};
use steps::Steps;

/// Where a guest finds the job's common file.
const COMMON: &str = "/common";

/// Exit code for a script that fails, and for invalid args or input.
const FAILED: u8 = 2;

/// Memory for calls that nest in C, such as callbacks (`engine/calls.h`). A script that needs more
/// gets a RangeError. The sandbox would end the program a little later, at 32,768 words of
/// WebAssembly locals (GUEST.md, section 3, item 4).
const STACK_BYTES: usize = 62_000;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("{problem}");
            ExitCode::from(FAILED)
        }
    }
}

/// Runs the stage that argv names, from stdin to stdout.
fn run() -> Result<(), String> {
    let words = env::args_os().skip(1).map(OsString::into_string);
    let words: Vec<String> = words
        .collect::<Result<_, _>>()
        .map_err(|word| format!("the argument {} is not UTF-8", word.display()))?;
    let (stage, args) = words.leak().split_first().ok_or("the stage is missing")?;
    let stage = match stage.as_str() {
        "entry" => stages::entry,
        "map" => stages::map,
        "reduce" => stages::reduce,
        _ => return Err("the first argument must be map, reduce or entry".to_owned()),
    };
    let source: &'static str = source(args)?.leak();
    let steps = Box::leak(Box::default());
    let (runtime, context) =
        engine(steps).map_err(|error| format!("cannot start QuickJS: {error}"))?;
    let compile = compile_mode(args);
    let compiler = jit::start(&context, compile);
    let job = stages::Job {
        source,
        seed: arg(args, "seed=").unwrap_or_default(),
        is_table: arg(args, "table=") == Some("true"),
        input: match arg(args, "input=") {
            Some("range") => stages::Input::Range,
            Some("sweep") => stages::Input::Sweep,
            _ => stages::Input::Data,
        },
        values: arg(args, "values=").filter(|form| !form.is_empty()),
        warnings: Box::leak(Box::default()),
        steps,
        is_summed: arg(args, "summed=") == Some("true"),
        now: 0.0,
        is_replay: false,
        compile,
        may_load: may_load(args),
    };
    let output = context.with(|ctx| stage(&ctx, &job));
    job.warnings.write(output.is_err());
    // The program ends here. Freeing every object of the script would only cost time.
    mem::forget((compiler, context, runtime));
    let mut stdout = io::stdout().lock();
    let written = stdout.write_all(output?.as_bytes());
    let written = written.and_then(|()| stdout.flush());
    written.map_err(|error| format!("cannot write the output: {error}"))
}

fn engine(steps: &'static Steps) -> rquickjs::Result<(Runtime, Context)> {
    let runtime = Runtime::new()?;
    runtime.set_max_stack_size(STACK_BYTES);
    runtime.set_loader(globals::JobModules, globals::JobModules);
    runtime.set_interrupt_handler(Some(Box::new(|| steps.tick())));
    runtime.set_host_promise_rejection_tracker(Some(Box::new(
        |ctx, promise, reason, is_handled| {
            prelude::track_rejection(&ctx, promise, reason, is_handled);
        },
    )));
    let context = Context::full(&runtime)?;
    Ok((runtime, context))
}

/// Whether the job allows loading code (GUEST.md section 3, item 10).
fn may_load(args: &[String]) -> bool {
    arg(args, "load-code=") == Some("true")
}

fn compile_mode(args: &[String]) -> jit::Mode {
    match arg(args, "compile=") {
        Some("hot") if may_load(args) => jit::Mode::Hot,
        Some("always") if may_load(args) => jit::Mode::Always,
        _ => jit::Mode::Never,
    }
}

/// The value of the arg that begins with `prefix`.
fn arg<'a>(args: &'a [String], prefix: &str) -> Option<&'a str> {
    args.iter().find_map(|arg| arg.strip_prefix(prefix))
}

/// The script: the common file, or the arg `code`.
fn source(args: &[String]) -> Result<String, String> {
    match fs::read(COMMON) {
        Ok(source) => String::from_utf8(source)
            .map_err(|_| format!("{} is not text in UTF-8: save it as UTF-8", script::NAME)),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let code = arg(args, "code=").filter(|code| !code.is_empty());
            let code = code.ok_or("there is no script: give it as the job's common file")?;
            Ok(code.to_owned())
        }
        Err(error) => Err(format!("cannot read {COMMON}: {error}")),
    }
}
