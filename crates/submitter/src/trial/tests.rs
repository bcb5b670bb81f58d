//! Trials with a sandbox whose stages are functions over texts.

use super::*;
use crate::input::tests::reader;
use futures_util::FutureExt as _;
use shared::ids::Digest;
use shared::job::MAX_FUEL;
use shared::job::leaf::RangeInput;
use shared::program::JAVASCRIPT;
use std::convert::Infallible;
use submitter_core::reports::LikelyFault;
use submitter_core::sizing::QUICK_FUEL;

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
}

fn trial(sandbox: Stages, input: &TrialInput) -> Trial<'_, Stages> {
    Trial {
        sandbox,
        input,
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
        // It takes its first line for a header.
        (
            with_map(|lines| Some((lines[2..].into(), 1))),
            Some(LikelyFault::DependsOnCut),
        ),
        (
            with_map(|lines| (lines.len() > 2).then(|| (lines.into(), 1))),
            Some(LikelyFault::DependsOnCut),
        ),
    ] {
        let input = two_tasks();
        let trial = trial(stages, &input);
        let report = found(trial.check_function(JAVASCRIPT, "")).function;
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

#[test]
fn a_sum_of_fractions_does_not_depend_on_the_cut() {
    let add = |lines: &str| {
        let sum: f64 = lines.lines().flat_map(str::parse::<f64>).sum();
        Some((format!("{sum}\n"), 1))
    };
    // In one task the sum is 0.7000000000000001. Cut in the middle, it is 0.7.
    let amounts = b"0.1\n0.1\n0.4\n0.1\n".to_vec();
    let input = TrialInput::of_source("lines:1MiB".parse().unwrap(), amounts, "data");
    let stages = Stages {
        map: add,
        reduce: add,
    };
    let report = found(trial(stages, &input).check_function(JAVASCRIPT, "")).function;
    assert_eq!(report.map_faults, []);
}

#[test]
fn the_second_task_is_tried_if_the_first_may_give_only_one_result() {
    let input = two_tasks();
    let result = |source| found(trial(COPY, &input).check_function(JAVASCRIPT, source)).reduce;
    assert_eq!(result("line => line").unwrap().output, b"1\n2\n");
    assert_eq!(result("function mapLines").unwrap().output, b"1\n2\n3\n4\n");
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
