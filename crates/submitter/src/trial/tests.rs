//! Trials with a sandbox whose stages are functions over texts.

use super::*;
use crate::input::tests::reader;
use futures_util::FutureExt as _;
use shared::ids::Digest;
use shared::job::MAX_FUEL;
use shared::job::leaf::RangeInput;
use shared::program::JAVASCRIPT;
use shared::program::compiling::Compile;
use std::convert::Infallible;
use submitter_core::function::EntryPoint;
use submitter_core::reports::LikelyFault;
use submitter_core::sizing::{QUICK_FUEL, TaskSize};

/// Each stage returns its output and its fuel, or `None` if it fails.
#[derive(Clone, Copy)]
struct Stages {
    map: fn(&str) -> Option<(String, u64)>,
    reduce: fn(&str) -> Option<(String, u64)>,
}

const COPY: Stages = Stages {
    map: |lines| Some((lines.to_owned(), 1)),
    reduce: |lines| Some((lines.to_owned(), 1)),
};

impl Sandbox for Stages {
    type Error = Infallible;

    async fn run(
        &self,
        stage: Stage,
        _: u32,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, Infallible> {
        let run = if stage == Stage::Map {
            self.map
        } else {
            self.reduce
        };
        let (status, output, fuel) = match run(str::from_utf8(&input).unwrap()) {
            Some((output, needed)) if needed <= fuel => (Status::Ok, output, needed),
            Some(_) => (Status::OutOfFuel, String::new(), fuel),
            None => (Status::Exit, String::new(), 1),
        };
        let outcome = Outcome {
            status,
            code: 0,
            fuel,
            output_len: output.len() as u64,
            output_sha256: Digest::of(output.as_bytes()),
        };
        Ok(Run {
            outcome,
            is_success: status == Status::Ok,
            output: output.into(),
            stderr: String::new(),
        })
    }

    async fn run_with_args(
        &self,
        _: Vec<Vec<u8>>,
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, Infallible> {
        self.run(stage, 0, input, fuel).await
    }
}

fn trial<S>(sandbox: S, input: &TrialInput) -> Trial<'_, S> {
    Trial {
        sandbox,
        input,
        args: &[],
        fuel_limit: MAX_FUEL,
        has_files: false,
        has_reduce: true,
    }
}

/// The lines 1 to 4, in two tasks.
fn two_tasks() -> TrialInput {
    let tasks = reader(&[("a", "1\n2\n3\n4\n")], "lines:count=2").map(Result::unwrap);
    TrialInput::of_tasks("lines:count=2".parse().unwrap(), tasks).unwrap()
}

fn found(check: impl Future<Output = Result<Findings, Infallible>>) -> Findings {
    check.now_or_never().unwrap().unwrap()
}

#[test]
fn the_quick_and_the_full_check_find_the_same_faults() {
    let with_map = |map| Stages { map, ..COPY };
    for (stages, expected) in [
        (COPY, None),
        (
            with_map(|_| Some((String::new(), 1))),
            Some(LikelyFault::Nothing),
        ),
    ] {
        let input = two_tasks();
        let trial = trial(stages, &input);
        let report = found(trial.check_function(JAVASCRIPT, EntryPoint::Map)).function;
        assert_eq!(
            found(trial.check_function_quickly(JAVASCRIPT)).function,
            report
        );
        assert_eq!(
            [report.map_faults, report.reduce_faults].concat(),
            expected.as_slice()
        );
    }
}

fn split_check(stages: Stages, input: &TrialInput, source: &str, size: TaskSize) -> SplitCheck {
    let trial = trial(stages, input);
    let checking = trial.check_split(source, size);
    checking.now_or_never().unwrap().unwrap()
}

fn input_of(text: &'static str, split: &str) -> TrialInput {
    let tasks = reader(&[("a", text)], split).map(Result::unwrap);
    TrialInput::of_tasks(split.parse().unwrap(), tasks).unwrap()
}

#[test]
fn a_result_may_depend_on_the_cut_only_by_rounding_or_in_a_job_of_one_task() {
    let add = |lines: &str| {
        let sum: f64 = lines.lines().flat_map(str::parse::<f64>).sum();
        Some((format!("{sum}\n"), 1))
    };
    let mean = |lines: &str| {
        let numbers: Vec<f64> = lines.lines().flat_map(str::parse).collect();
        let count: f64 = numbers.iter().map(|_| 1.0).sum();
        Some((format!("{}\n", numbers.iter().sum::<f64>() / count), 1))
    };
    let amounts = "0.1\n0.1\n0.4\n0.1\n0.7\n0.2\n";
    let check = |map: fn(&str) -> _, reduce: fn(&str) -> _, split| {
        let input = input_of(amounts, split);
        split_check(Stages { map, reduce }, &input, "", TaskSize::Default)
    };
    assert_eq!(check(add, add, "lines:16"), SplitCheck::Passed);
    assert_eq!(check(mean, mean, "lines:16"), SplitCheck::DependsOnCut);
    assert_eq!(check(mean, mean, "lines:99"), SplitCheck::Passed);
}

#[test]
fn records_that_a_count_keeps_together_are_not_cut() {
    let map = |lines: &str| {
        let names = lines.lines().step_by(4).flat_map(|name| [name, "\n"]);
        Some((names.collect(), 1))
    };
    let records: &str = "@a\nAC\n+\nII\n@b\nGT\n+\nII\n".repeat(3).leak();
    let check = |split| {
        let input = input_of(records, split);
        split_check(Stages { map, ..COPY }, &input, "", TaskSize::Default)
    };
    assert_eq!(check("lines:count=8"), SplitCheck::Passed);
    assert_eq!(check("lines:22"), SplitCheck::DependsOnCut);
}

#[test]
fn a_function_that_is_too_slow_to_be_tried_is_judged_by_its_source() {
    let slow = Stages {
        map: |_| Some((String::new(), QUICK_FUEL + 1)),
        ..COPY
    };
    let smaller = TaskSize::Smaller { is_checked: false };
    let check = |source| split_check(slow, &input_of("1\n2\n", "lines:99"), source, smaller);
    let random = check("Math.random()");
    assert!(matches!(random, SplitCheck::NeedsDistinctRows(_)));
    assert_eq!(check("Math.sqrt(2)"), SplitCheck::Passed);
    let seeded = "rng = Random(1)\ndef map(line):\n  return rng.random()";
    assert_eq!(check(seeded), SplitCheck::DependsOnCut);
}

#[test]
fn a_row_is_repeated_in_another_task_or_in_one_that_will_be_cut() {
    let find = |tasks: &[&str], is_resized| {
        let mut rows = RepeatedRows::new("csv:99".parse().unwrap(), is_resized);
        let _ = tasks.iter().all(|task| rows.add(task.as_bytes()));
        rows.found()
    };
    assert_eq!(find(&["n\na\na\n\n", "n\nb\n\n"], false), None);
    assert_eq!(find(&["n\na\na\n"], true).unwrap(), "a");
    assert_eq!(find(&["n\na\n", "n\nb\n", "n\nc\na"], false).unwrap(), "a");
}

#[test]
fn the_second_task_is_tried_if_the_first_may_give_only_one_result() {
    let input = two_tasks();
    let result = |entry| found(trial(COPY, &input).check_function(JAVASCRIPT, entry)).reduce;
    assert_eq!(result(EntryPoint::Map).unwrap().output, b"1\n2\n");
    assert_eq!(
        result(EntryPoint::MapLines).unwrap().output,
        b"1\n2\n3\n4\n"
    );
}

#[test]
fn a_quick_check_uses_the_whole_task_only_if_the_function_fails_on_its_beginning() {
    let lines = "line\n".repeat(10_000).into();
    let input = TrialInput::of_source("lines:1MiB".parse().unwrap(), lines, "data");
    let check = |map| {
        let found = found(trial(Stages { map, ..COPY }, &input).check_function_quickly(JAVASCRIPT));
        (found.is_whole_task, found.map.outcome.status)
    };
    assert_eq!(check(COPY.map), (false, Status::Ok));
    assert_eq!(
        check(|all| (all.len() == 50_000).then(|| (all.into(), 1))),
        (true, Status::Ok)
    );
    assert_eq!(
        check(|_| Some((String::new(), QUICK_FUEL + 1))),
        (false, Status::OutOfFuel)
    );
}

#[test]
fn heavy_numbers_are_cut_into_no_more_tasks_than_allowed() {
    let map = |line: &str| {
        let ends: Vec<u64> = line.split_whitespace().flat_map(str::parse).collect();
        Some((String::new(), (ends[1] - ends[0]) * 30 * QUICK_FUEL))
    };
    let (start, end, chunk) = (0, 64, 64);
    let input = TrialInput::of_range(RangeInput { start, end, chunk });
    let trial = trial(Stages { map, ..COPY }, &input);
    assert_eq!(counts(&trial, Some(64)).unwrap(), "1");
    assert_eq!(counts(&trial, Some(16)).unwrap(), "4");
    assert_eq!(counts(&trial, None), None);
}

fn counts(trial: &Trial<'_, Stages>, max_tasks: Option<u32>) -> Option<String> {
    let sizing = trial.size_tasks(max_tasks, None).now_or_never().unwrap();
    Some(sizing.choice.counts?.to_string())
}

#[test]
fn slow_lines_are_found_in_a_later_file() {
    let map = |lines: &str| {
        let slow = lines.matches("slow").count() as u64;
        Some((lines.to_owned(), slow * 30 * QUICK_FUEL))
    };
    let files = [("a", "1\n"), ("b", "2\n3\n"), ("c", "slow\nslow\nslow\n")];
    let tasks = reader(&files, "lines:99").map(Result::unwrap);
    let input = TrialInput::of_tasks("lines:99".parse().unwrap(), tasks).unwrap();
    let trial = trial(Stages { map, ..COPY }, &input);
    assert_eq!(counts(&trial, Some(64)).unwrap(), "4,1@4");
}

/// Has other stages for each mode of compiling.
struct ByMode(fn(Compile) -> Stages);

impl Sandbox for ByMode {
    type Error = Infallible;

    async fn run(&self, _: Stage, _: u32, _: Vec<u8>, _: u64) -> Result<Run, Infallible> {
        panic!("a comparison names its args");
    }

    async fn run_with_args(
        &self,
        args: Vec<Vec<u8>>,
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> Result<Run, Infallible> {
        let stages = self.0(Compile::of(&args));
        stages.run(stage, 0, input, fuel).await
    }
}

fn finds_miscompiling(input: &TrialInput, mode: Compile, stages: fn(Compile) -> Stages) -> bool {
    let args = mode.apply(&["code=", "seed=", "table=", "input=", "values="].map(Vec::from));
    let trial = Trial {
        args: &args,
        ..trial(ByMode(stages), input)
    };
    trial.finds_miscompiling().now_or_never().unwrap()
}

const WRONG_MAP: Stages = Stages {
    map: |_| Some(("wrong".to_owned(), 1)),
    ..COPY
};

#[test]
fn both_stages_are_compared_with_compiling_forced() {
    let input = two_tasks();
    let wrong_map = |mode| {
        if mode == Compile::Always {
            WRONG_MAP
        } else {
            COPY
        }
    };
    let failing_reduce = |mode| match mode {
        Compile::Always => Stages {
            reduce: |_| None,
            ..COPY
        },
        _ => COPY,
    };
    assert!(!finds_miscompiling(&input, Compile::Hot, |_| COPY));
    assert!(finds_miscompiling(&input, Compile::Hot, wrong_map));
    assert!(finds_miscompiling(&input, Compile::Hot, failing_reduce));
    assert!(!finds_miscompiling(&input, Compile::Never, |_| panic!(
        "nothing runs"
    )));
}

#[test]
fn a_job_that_the_trial_runs_whole_is_compared_in_its_own_mode() {
    let input = input_of("1\n2\n", "lines:99");
    let wrong = |mode| {
        if mode == Compile::Hot {
            WRONG_MAP
        } else {
            COPY
        }
    };
    assert!(finds_miscompiling(&input, Compile::Hot, wrong));
}

#[test]
fn a_slow_function_is_compared_on_fewer_lines_and_running_out_of_fuel_is_no_difference() {
    let input = input_of("1\n".repeat(40).leak(), "lines:99");
    let slow = |mode| match mode {
        Compile::Never => Stages {
            map: |lines| Some((lines.to_owned(), QUICK_FUEL * lines.lines().count() as u64)),
            ..COPY
        },
        _ => WRONG_MAP,
    };
    let too_slow = |mode| match mode {
        Compile::Never => Stages {
            map: |lines| Some((lines.to_owned(), MAX_FUEL)),
            ..COPY
        },
        _ => WRONG_MAP,
    };
    assert!(finds_miscompiling(&input, Compile::Hot, slow));
    assert!(!finds_miscompiling(&input, Compile::Hot, too_slow));
}
