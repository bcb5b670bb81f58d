//! Programs that are compiled while they run.

use super::*;

/// Longest wait for a program to be compiled.
const TIMEOUT: Duration = Duration::from_mins(1);

/// Copies its input to stdout and stderr, counts to `turns`, and writes the input once more.
fn counting(turns: u32) -> String {
    format!(
        "(local $n i32)
        (i32.store (i32.const 0) (i32.const 64)) (i32.store (i32.const 4) (i32.const 100))
        (drop (call $fd_read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
        (call $write (i32.const 1) (i32.const 5)) (call $write (i32.const 2) (i32.const 5))
        (loop $again
            (local.set $n (i32.add (local.get $n) (i32.const 1)))
            (br_if $again (i32.lt_u (local.get $n) (i32.const {turns}))))
        (call $write (i32.const 1) (i32.const 5))"
    )
}

fn with_input() -> RunSpec {
    RunSpec {
        stdin: b"input".to_vec().into(),
        ..spec()
    }
}

/// Runs a program again and again until `is_done`.
fn run_until(engine: &Engine, program: &CompiledProgram, is_done: impl Fn() -> bool) {
    let began = Instant::now();
    let first = engine.run(program, with_input());
    while !is_done() {
        assert!(began.elapsed() < TIMEOUT, "it never happens");
        assert_eq!(engine.run(program, with_input()), first);
    }
}

#[test]
fn a_run_that_changes_engines_ends_as_if_it_had_not() {
    // Many seconds for wasmi.
    let start = counting(300_000_000);
    let [_, jit] = &*ENGINES;
    let expected = jit.run(&program(jit, "1", &start, ""), with_input());
    let engine = Engine::new();
    let program = program(&engine, "1", &start, "");
    let end = engine.run(&program, with_input());
    assert_eq!(end, expected);
    let RunEnd::Finished {
        output,
        stderr_tail,
        ..
    } = end
    else {
        panic!("{end:?}");
    };
    assert_eq!(
        (output.as_slice(), stderr_tail.as_slice()),
        (b"inputinput".as_slice(), b"input".as_slice())
    );
    let is_compiled = matches!(&program.code, Code::Tiered(_, tiers) if tiers.compiled().is_some());
    assert!(is_compiled);
    assert_eq!(engine.take_warning(), None);
}

#[test]
fn short_runs_add_up_until_the_program_is_compiled_and_then_none_is_interpreted() {
    let engine = Engine::new();
    // More than wasmi runs between two looks at the clock.
    let program = program(&engine, "1", &counting(1_000_000), "");
    let Code::Tiered(interpreted, tiers) = &program.code else {
        panic!("it is never compiled");
    };
    run_until(&engine, &program, || tiers.compiled().is_some());
    let watch = RunWatchdog::start(Arc::default(), None);
    let runnable = &program.runnable;
    let end = instance::run::<InterpretedInstance>(interpreted, runnable, with_input(), watch);
    assert_eq!(end, None);
}

#[test]
fn a_program_that_cannot_be_compiled_stays_interpreted_with_one_warning() {
    let engine = Engine::new();
    let module = module("1", &counting(1_000_000), "");
    let tiers = Arc::new(Tiers::new(Arc::clone(&engine.jit), b"no module".to_vec()));
    let interpreted = interpreter::Program::new(&module, Some(Arc::clone(&tiers))).unwrap();
    let program = CompiledProgram {
        runnable: Arc::new(RunnableModule::read(&module).unwrap()),
        code: Code::Tiered(interpreted, tiers),
    };
    run_until(&engine, &program, || engine.take_warning().is_some());
    let end = engine.run(&program, with_input());
    assert!(matches!(end, RunEnd::Finished { output, .. } if output == b"inputinput"));
    assert_eq!(engine.take_warning(), None);
}

/// `$deep` multiplies before and after it calls itself. The compiler keeps the 300 products for the
/// time of the call, in a frame for which the stack budget counts no more than 20 words.
#[test]
fn a_program_whose_machine_code_needs_too_much_stack_is_interpreted_after_all() {
    let products = |operator: &str| -> String {
        let product = |n: i32| {
            let factor = 1_000_003 + 2 * n;
            format!(
                "(local.set $sum (i32.{operator} (local.get $sum)
                    (i32.mul (local.get $n) (i32.const {factor}))))"
            )
        };
        (0..300).map(product).collect()
    };
    let deep = format!(
        "(func $deep (param $n i32) (result i32) (local $sum i32)
            (if (i32.eqz (local.get $n)) (then (return (i32.const 0))))
            {} (i32.store (i32.const 200) (local.get $sum))
            (local.set $sum (call $deep (i32.sub (local.get $n) (i32.const 1))))
            {} (local.get $sum))",
        products("xor"),
        products("add")
    );
    let start = format!(
        "{} (drop (call $deep (i32.const 1500)))",
        counting(1_000_000)
    );
    let engine = Engine::new();
    let program = program(&engine, "1", &start, &deep);
    run_until(&engine, &program, || engine.take_warning().is_some());
    let end = engine.run(&program, with_input());
    assert!(matches!(end, RunEnd::Finished { output, .. } if output == b"inputinput"));
}
