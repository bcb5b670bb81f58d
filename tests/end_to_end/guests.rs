//! The same guest ends alike in every engine: status, code, fuel and output in wasmi, in wasmtime
//! and in the sandbox of every browser.
//!
//! Chromium is always tested, Firefox and WebKit with `--engines all`.

mod ends;
mod files;
mod floats;
mod lowering;
mod programs;
mod random;
mod rules;
pub(crate) mod side_modules;
mod wasi_table;

use crate::released::outcomes::assert_all_end_as_certified;
use bundle::builtin::MISSING;
use guest_runner::EngineChoice;
use shared::vote::outcome::{Outcome, Status};
use tests::browser::{Browser, Engine, Settings};
use tests::cluster::Cluster;
use tests::guest_case::{Answer, Case};

/// Runs the cases on both native engines, then in every browser, and compares. Returns how they
/// end.
fn assert_all_end_alike(cases: &[Case]) -> Vec<Answer> {
    let expected = Case::all_natively(cases, EngineChoice::Interpreter);
    for (case, answer) in cases.iter().zip(&expected) {
        assert!(
            matches!(answer, Answer::Finished(..)),
            "{}: wasmi was {answer:?}",
            case.name
        );
    }
    let compare = |engine: &str, answers: &[Answer]| {
        let wrong: Vec<_> = cases
            .iter()
            .zip(&expected)
            .zip(answers)
            .filter(|((_, expected), found)| expected != found)
            .map(|((case, expected), found)| {
                format!("{}:\n  wasmi {expected:?}\n  {engine} {found:?}", case.name)
            })
            .collect();
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    };
    compare("wasmtime", &Case::all_natively(cases, EngineChoice::Jit));
    in_every_browser(|engine, browser| compare(engine.name(), &browser.runs_guests(cases)));
    expected
}

/// Opens a page of a coordinator in each kind of browser that is wanted.
fn in_every_browser(look: impl Fn(Engine, &Browser)) {
    let cluster = Cluster::start(&[]);
    for engine in Engine::wanted() {
        let browser = Browser::with(Settings {
            engine,
            ..Settings::default()
        });
        browser.open(&cluster.url());
        look(engine, &browser);
    }
}

#[test]
fn every_float_operation_gives_the_same_bits_in_every_engine() {
    assert_all_end_alike(&floats::cases());
}

#[test]
fn a_program_finds_the_common_file_by_every_name_and_keeps_it_under_another_number() {
    let mut cases = Vec::new();
    for (case, expected) in files::cases() {
        assert_eq!(case.output(), expected, "{}", case.name);
        cases.push(case);
    }
    assert_all_end_alike(&cases);
}

#[test]
fn every_call_of_wasi_answers_alike_in_every_engine() {
    assert_all_end_alike(&wasi_table::cases());
}

#[test]
fn real_programs_use_the_same_fuel_in_every_engine() {
    let built_in = programs::built_in_cases();
    assert!(!built_in.is_empty(), "{MISSING}");
    let kernels = programs::kernel_cases();
    assert_eq!(
        kernels.len(),
        11,
        "`cargo xtask programs` builds the kernels"
    );
    let cases = [built_in, kernels].concat();
    for (case, answer) in cases.iter().zip(assert_all_end_alike(&cases)) {
        let is_ok = matches!(answer, Answer::Finished(outcome, _) if outcome.status == Status::Ok);
        assert!(is_ok, "{} over its example: {answer:?}", case.name);
    }
}

#[test]
fn every_way_to_end_is_the_same_in_every_engine() {
    assert_all_end_alike(&ends::cases());
}

#[test]
fn loaded_code_has_the_same_result_and_fuel_in_every_engine() {
    use side_modules::End;

    let (cases, ends): (Vec<_>, Vec<_>) = side_modules::cases().into_iter().unzip();
    let answers = assert_all_end_alike(&cases);
    assert_eq!(answers[0], answers[1], "the cache changes the fuel");
    for ((case, end), answer) in cases.iter().zip(ends).zip(answers) {
        let Answer::Finished(outcome, _) = answer else {
            unreachable!("all have ended alike");
        };
        let expected = match end {
            End::Returns(value) => Outcome::ok(&value.to_le_bytes(), outcome.fuel),
            End::Exits(code) => Outcome::exit(code, b"", outcome.fuel),
            End::Fails(status) => Outcome::failed(status, outcome.fuel),
        };
        assert_eq!(outcome, expected, "{}", case.name);
    }
}

/// Leaves out wasmi, which fills all new pages with zeros. The others touch only two pages.
#[test]
fn a_guest_uses_the_last_bytes_of_2_gib_alike_in_wasmtime_and_browsers() {
    // Writes the last eight bytes, a copy of them, and the results of both `memory.grow`.
    let body = "(i32.store (i32.const 72) (memory.grow (i32.const 32767)))
        (i32.store (i32.const 76) (memory.grow (i32.const 1)))
        (i64.store (i32.const 0x7ffffff8) (i64.load (i32.const 32)))
        (call $write (i32.const 1) (i32.const 0x7ffffff8) (i32.const 8))
        (i64.store (i32.const 64) (i64.load (i32.const 0x7ffffff8)))
        (call $write (i32.const 1) (i32.const 64) (i32.const 16))";
    let mut case = ends::guest("2 GiB", body, r#"(data (i32.const 32) "the end.")"#);
    case.memory_pages = 32_768;
    let native = case.natively(EngineChoice::Jit);
    let Answer::Finished(outcome, _) = &native else {
        panic!("wasmtime was {native:?}");
    };
    let output = b"the end.the end.\x01\x00\x00\x00\xff\xff\xff\xff";
    assert_eq!(*outcome, Outcome::ok(output, outcome.fuel));
    let (cases, expected) = ([case], [native]);
    in_every_browser(|engine, browser| {
        assert_eq!(browser.runs_guests(&cases), expected, "{}", engine.name());
    });
}

#[tokio::test]
async fn released_programs_end_in_every_engine_as_their_ledger_says() {
    assert_all_end_as_certified(assert_all_end_alike).await;
}
