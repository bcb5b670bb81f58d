//! Programs that are compiled while they run, and machine code from the cache.

use super::processes::{ARGS, engine, idle, is_compiled_for_all, settings};
use super::*;
use crate::local_run::LocalJob;
use shared::guest::argv::Stage;
use shared::program::manifest::Manifest;
use std::path::{Path, PathBuf};
use std::process::Command;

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
    let engine = engine();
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
    assert!(is_compiled_for_all(&program));
    assert_eq!(engine.take_warning(), None);
}

#[test]
fn a_program_is_compiled_ahead_without_a_run() {
    let engine = engine();
    let program = program(&engine, "1", &counting(1), "");
    assert!(!is_compiled_for_all(&program) && !engine.is_compiling());
    let began = Instant::now();
    while !program.compile_ahead() || engine.is_compiling() {
        assert!(began.elapsed() < TIMEOUT, "it never ends");
        std::thread::park_timeout(Duration::from_millis(10));
    }
    assert!(is_compiled_for_all(&program));
}

#[test]
fn short_runs_add_up_until_the_program_is_compiled_and_then_none_is_interpreted() {
    let engine = engine();
    // More than wasmi runs between two looks at the clock.
    let program = program(&engine, "1", &counting(1_000_000), "");
    let interpreting = idle(&engine)[0];
    run_until(&engine, &program, || is_compiled_for_all(&program));
    let _ = engine.run(&program, with_input());
    assert!(!idle(&engine).contains(&interpreting));
}

#[test]
fn a_program_that_cannot_be_compiled_stays_interpreted_with_one_warning() {
    let engine = engine();
    let code = "(drop (v128.const i64x2 0 0))".repeat(12_000);
    let too_large = format!("(func (local {}) {code})", "i64 ".repeat(4_900));
    let program = program(&engine, "1", &counting(1_000_000), &too_large);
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
    let engine = engine();
    let program = program(&engine, "1", &start, &deep);
    run_until(&engine, &program, || engine.take_warning().is_some());
    let end = engine.run(&program, with_input());
    assert!(matches!(end, RunEnd::Finished { output, .. } if output == b"inputinput"));
}

fn with_cache(choice: EngineChoice, cache: &Path) -> ProcessSettings {
    ProcessSettings {
        cache: Some(cache.to_owned()),
        ..settings(choice)
    }
}

/// Has another engine compile a module into the cache. Returns how its run ends.
fn fill_cache(cache: &Path, module: &[u8]) -> RunEnd {
    let engine = Engine::in_processes(with_cache(EngineChoice::Jit, cache)).unwrap();
    engine.run(&engine.compile(module).unwrap(), with_input())
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "it reads /proc")]
fn a_later_engine_begins_with_cached_machine_code_that_its_process_cannot_write() {
    let (cache, module) = (tempfile::tempdir().unwrap(), module("1", &counting(1), ""));
    let expected = fill_cache(cache.path(), &module);
    let engine = Engine::in_processes(with_cache(EngineChoice::Auto, cache.path())).unwrap();
    let program = engine.compile(&module).unwrap();
    assert_eq!(engine.run(&program, with_input()), expected);
    assert!(is_compiled_for_all(&program));
    // The permissions of this link say how the file is open (`proc_pid_fd(5)`).
    let link = format!("/proc/{}/fd/1", idle(&engine)[0]);
    let link = Path::new(&link);
    assert!(link.is_file() && link.symlink_metadata().unwrap().permissions().readonly());

    let settings = with_cache(EngineChoice::Interpreter, cache.path());
    let interpreted = Engine::in_processes(settings).unwrap().compile(&module);
    assert!(!is_compiled_for_all(&interpreted.unwrap()));
}

#[test]
fn a_cache_that_cannot_be_written_costs_only_a_warning() {
    let no_folder = tempfile::NamedTempFile::new().unwrap();
    let engine = Engine::in_processes(with_cache(EngineChoice::Jit, no_folder.path())).unwrap();
    let end = engine.run(&program(&engine, "1", &counting(1), ""), with_input());
    assert!(matches!(end, RunEnd::Finished { output, .. } if output == b"inputinput"));
    assert!(engine.take_warning().unwrap().contains("--cache"));
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux limits addresses")]
fn a_compiled_program_is_interpreted_when_addresses_are_short() {
    let (cache, module) = (tempfile::tempdir().unwrap(), module("1", &counting(1), ""));
    let expected = fill_cache(cache.path(), &module);
    let settings = ProcessSettings {
        command: || {
            let mut shell = Command::new("sh");
            // Less than the 4 GiB that an instance of machine code reserves.
            shell.args(["-c", r#"ulimit -v 3000000 && exec "$0" "$@""#]);
            shell.arg(std::env::current_exe()?).args(ARGS);
            Ok(shell)
        },
        ..with_cache(EngineChoice::Auto, cache.path())
    };
    let engine = Engine::in_processes(settings).unwrap();
    let program = engine.compile(&module).unwrap();
    assert_eq!(engine.run(&program, with_input()), expected);
    assert!(engine.take_warning().is_some());
}

/// Takes the compiler's lock on the only machine code in a cache. Returns its path, and the lock.
fn lock_machine_code(cache: &Path) -> (PathBuf, std::fs::File) {
    let mut listed = cache.join("machine-code").read_dir().unwrap();
    let code = listed.next().unwrap().unwrap().path();
    let lock = std::fs::File::create(code.with_extension("lock")).unwrap();
    lock.lock().unwrap();
    (code, lock)
}

#[test]
fn a_run_of_a_large_program_waits_for_the_code_that_another_process_compiles() {
    static HAS_WAITED: AtomicBool = AtomicBool::new(false);
    let more = format!("(func {})", "nop ".repeat(600_000));
    let module = module("1", &counting(400_000_000), &more);
    let cache = tempfile::tempdir().unwrap();
    let expected = fill_cache(cache.path(), &module);
    // The test is that other process: it has the lock, and the code is not there yet.
    let (code, lock) = lock_machine_code(cache.path());
    std::fs::rename(&code, code.with_extension("tmp")).unwrap();
    let settings = ProcessSettings {
        on_long_wait: || HAS_WAITED.store(true, Ordering::Relaxed),
        ..with_cache(EngineChoice::Auto, cache.path())
    };
    let engine = Engine::in_processes(settings).unwrap();
    let program = engine.compile(&module).unwrap();
    let patient = RunSpec {
        compiler_wait: TIMEOUT,
        ..with_input()
    };
    let phases = std::sync::Mutex::new(Vec::new());
    let note = |phase: RunPhase| phases.lock().unwrap().push(phase);
    std::thread::scope(|scope| {
        let run = scope.spawn(|| engine.run_with_phases(&program, patient, &note));
        while !HAS_WAITED.load(Ordering::Relaxed) {
            assert!(!run.is_finished(), "it does not wait");
            std::thread::park_timeout(Duration::from_millis(10));
        }
        let impatient = engine.run(&program, RunSpec { fuel: 9, ..spec() });
        assert!(matches!(impatient, RunEnd::Finished { .. }) && !is_compiled_for_all(&program));
        std::fs::rename(code.with_extension("tmp"), &code).unwrap();
        let inode = || std::os::unix::fs::MetadataExt::ino(&code.metadata().unwrap());
        let before = inode();
        lock.unlock().unwrap();
        assert_eq!(run.join().unwrap(), expected);
        assert_eq!(inode(), before, "it was compiled again");
    });
    let twice = [RunPhase::Waiting, RunPhase::Running].repeat(2);
    assert_eq!(*phases.lock().unwrap(), twice);
}

#[test]
fn a_trial_waits_for_the_compiler_so_that_the_cache_gets_its_code() {
    static HAS_WAITED: AtomicBool = AtomicBool::new(false);
    let more = format!("(func {})", "nop ".repeat(600_000));
    let module = module("1", &counting(400_000_000), &more);
    let cache = tempfile::tempdir().unwrap();
    fill_cache(cache.path(), &module);
    // The compiler cannot begin while the test has its lock.
    let (code, lock) = lock_machine_code(cache.path());
    std::fs::remove_file(&code).unwrap();

    let settings = ProcessSettings {
        on_long_wait: || HAS_WAITED.store(true, Ordering::Relaxed),
        ..with_cache(EngineChoice::Auto, cache.path())
    };
    let engine = Engine::in_processes(settings).unwrap();
    let program = engine.compile(&module).unwrap();
    let manifest = include_bytes!("../../../../programs/wordcount/manifest.json");
    let manifest = Manifest::parse(manifest).unwrap();
    let job = LocalJob::new(engine, program, &manifest, Vec::new());
    std::thread::scope(|scope| {
        let trial = scope.spawn(|| job.try_stage(Stage::Map, b"input".to_vec(), spec().fuel));
        while !HAS_WAITED.load(Ordering::Relaxed) {
            assert!(!trial.is_finished(), "it does not wait");
            std::thread::park_timeout(Duration::from_millis(10));
        }
        lock.unlock().unwrap();
        assert!(matches!(trial.join().unwrap(), RunEnd::Finished { .. }));
    });
    assert!(is_compiled_for_all(&job.program));
}

#[test]
fn a_run_of_a_small_program_reports_a_wait_only_if_it_needs_a_new_process() {
    let engine = super::processes::interpreter();
    // Four processes are kept, so the first program loses its own.
    let programs = [1, 2, 3, 4, 5].map(|turns| program(&engine, "1", &counting(turns), ""));
    let phases = std::sync::Mutex::new(Vec::new());
    let note = |phase: RunPhase| phases.lock().unwrap().push(phase);
    for _ in 0..2 {
        let _ = engine.run_with_phases(&programs[0], with_input(), &note);
    }
    let once = [RunPhase::Waiting, RunPhase::Running];
    assert_eq!(*phases.lock().unwrap(), once);
}

#[test]
fn a_long_lived_engine_compiles_a_large_program_in_the_pause_after_its_short_runs() {
    let settings = ProcessSettings {
        compiler_threads: 2,
        is_long_lived: true,
        ..settings(EngineChoice::Auto)
    };
    let engine = Engine::in_processes(settings).unwrap();
    let more = format!("(func {})", "nop ".repeat(600_000));
    let program = program(&engine, "1", &counting(100_000), &more);
    let Code::Elsewhere(inner) = &program.code else {
        panic!("it runs in this process");
    };
    run_until(&engine, &program, || inner.is_worth_compiling());
    let began = Instant::now();
    while !is_compiled_for_all(&program) {
        assert!(began.elapsed() < TIMEOUT, "it stays interpreted");
        std::thread::park_timeout(Duration::from_millis(10));
    }
    assert_eq!(engine.take_warning(), None);
}
