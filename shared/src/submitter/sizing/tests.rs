//! Tests of sizing, with programs whose fuel is a formula.

use super::*;
use crate::job::Limits;
use crate::job::leaf::RangeInput;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

const SECOND: u64 = USUAL_FUEL_PER_SECOND;

/// A program over lines with numbers.
#[derive(Clone, Copy)]
struct Program {
    start: u64,
    line_fuel: fn(u64) -> u64,
    map: fn(Vec<u64>) -> Vec<u64>,
    reduce: Option<fn(Vec<u64>) -> Vec<u64>>,
}

const HEAVY: Program = Program {
    start: 1000,
    line_fuel: |_| SECOND / 10,
    map: |lines| lines,
    reduce: None,
};

fn text(numbers: impl IntoIterator<Item = u64>) -> Vec<u8> {
    numbers
        .into_iter()
        .flat_map(|number| format!("{number}\n").into_bytes())
        .collect()
}

impl Program {
    /// The size, the fuel of such a task, and the fuel of the trial.
    fn sized(self, lines: u64) -> (TaskSize, TaskFuel, u64) {
        let chunk = text(0..lines);
        let task = FirstTask::of_chunk(&chunk, &"lines:1MiB".parse().unwrap());
        let mut spent = 0;
        let run = async |stage: Stage, input: Vec<u8>, given: u64| {
            let input = String::from_utf8(input).unwrap();
            let numbers: Vec<u64> = input.lines().map(|line| line.parse().unwrap()).collect();
            if stage == Stage::Reduce {
                let reduced = self.reduce.map(|reduce| text(reduce(numbers)));
                return reduced.map_or(TrialEnd::Failed, |text| TrialEnd::done(1, &text, false));
            }
            let fuel = self.start + numbers.iter().copied().map(self.line_fuel).sum::<u64>();
            spent += fuel.min(given);
            if fuel > given {
                return TrialEnd::OutOfFuel;
            }
            TrialEnd::done(fuel, &text((self.map)(numbers)), false)
        };
        let choosing = Sizer::new(task, Limits::default().fuel, run).choose();
        let polled = pin!(choosing).poll(&mut Context::from_waker(Waker::noop()));
        let Poll::Ready((size, fuel)) = polled else {
            panic!("nothing waits")
        };
        (size, fuel.unwrap(), spent)
    }
}

#[test]
fn heavy_work_is_cut_alike_however_long_the_input_is() {
    for lines in [300, 301, 10_000] {
        let (size, task, spent) = HEAVY.sized(lines);
        assert_eq!(size, TaskSize::Units(64));
        assert_eq!(task.fuel, 1000 + 64 * SECOND / 10);
        assert!(spent < 3 * SECOND, "{spent}");
    }
}

#[test]
fn a_few_heavy_lines_are_cut_like_many() {
    let program = Program {
        line_fuel: |_| 12 * SECOND,
        ..HEAVY
    };
    for lines in [2, 4, 7, 8] {
        let (size, task, _) = program.sized(lines);
        assert_eq!(size, TaskSize::Units(1), "{lines}");
        assert_eq!(task.fuel, 1000 + 12 * SECOND);
    }
}

#[test]
fn a_single_line_of_some_seconds_is_measured() {
    let program = Program {
        line_fuel: |_| 3 * SECOND,
        ..HEAVY
    };
    let (_, task, _) = program.sized(1);
    assert_eq!((task.fuel, task.is_lower_bound), (1000 + 3 * SECOND, false));
}

#[test]
fn light_work_keeps_its_split_after_a_short_trial() {
    let light = Program {
        line_fuel: |_| 100_000,
        ..HEAVY
    };
    for lines in [1, 100, 10_000] {
        let (size, task, spent) = light.sized(lines);
        assert_eq!(
            (size, task.fuel),
            (TaskSize::Default, 1000 + lines * 100_000)
        );
        assert!(spent < QUICK_FUEL / 10, "{spent}");
    }
}

#[test]
fn a_long_start_is_not_taken_for_heavy_lines() {
    for start in [2 * SECOND, 60 * SECOND] {
        let program = Program {
            start,
            line_fuel: |_| 1000,
            ..HEAVY
        };
        assert_eq!(program.sized(10_000).0, TaskSize::Default);
    }
    assert_eq!(
        Program {
            start: 4 * SECOND,
            ..HEAVY
        }
        .sized(1000)
        .0,
        TaskSize::Units(128)
    );
}

#[test]
fn light_first_lines_do_not_hide_heavy_ones() {
    let program = Program {
        line_fuel: |line| if line < 2 { 10 } else { 60 * SECOND },
        ..HEAVY
    };
    assert_eq!(program.sized(10_000).0, TaskSize::Units(1));
}

#[test]
fn a_heavy_first_line_before_light_ones_keeps_the_split() {
    let program = Program {
        start: 2 * SECOND,
        line_fuel: |line| if line == 0 { 22 * SECOND } else { 10 },
        ..HEAVY
    };
    let (size, task, _) = program.sized(1000);
    assert_eq!((size, task.is_lower_bound), (TaskSize::Default, true));
    assert!(task.fuel < 22 * SECOND, "{task:?}");
}

#[test]
fn heavy_lines_are_cut_also_if_only_some_outlast_the_trial() {
    let program = Program {
        line_fuel: |line| if line % 2 == 0 { 6 * SECOND } else { SECOND },
        ..HEAVY
    };
    assert_eq!(program.sized(10_000).0, TaskSize::Units(1));
}

#[test]
fn a_result_that_depends_on_the_cut_keeps_its_split() {
    let sum: fn(Vec<u64>) -> Vec<u64> = |lines| vec![lines.iter().sum()];
    let sort: fn(Vec<u64>) -> Vec<u64> = |mut lines| {
        lines.sort_unstable();
        lines
    };
    for map in [sum, sort] {
        assert_eq!(
            Program { map, ..HEAVY }.sized(1000).0,
            TaskSize::DependsOnCut
        );
        let reduced = Program {
            map,
            reduce: Some(map),
            ..HEAVY
        };
        assert_eq!(reduced.sized(1000).0, TaskSize::Units(64));
    }
}

#[test]
fn a_line_that_outlasts_the_trial_is_cut_off_only_if_the_job_would_fail_otherwise() {
    let program = Program {
        line_fuel: |_| 22 * SECOND,
        ..HEAVY
    };
    for (lines, expected) in [
        (3, TaskSize::Default),
        (10, TaskSize::Default),
        (20, TaskSize::Units(1)),
    ] {
        let (size, task, _) = program.sized(lines);
        assert_eq!((size, task.is_lower_bound), (expected, true), "{lines}");
    }
}

#[test]
fn a_part_of_a_table_has_the_header_and_a_part_of_a_range_is_a_range() {
    let table = FirstTask::of_chunk(b"h\n1\n\"2\n\"\n3", &"csv:99".parse().unwrap());
    assert_eq!(
        (table.units(), table.input(1..3)),
        (3, b"h\n\"2\n\"\n3".to_vec())
    );
    let range = FirstTask::of_range(RangeInput {
        start: -2,
        end: 5,
        chunk: 100,
    });
    assert_eq!((range.units(), range.input(1..3)), (7, b"-1 1\n".to_vec()));
}

#[test]
fn a_point_is_tried_for_twenty_seconds_unless_it_is_the_whole_job() {
    for (is_only, fuel) in [(true, 5 * SECOND), (false, 20 * SECOND)] {
        let run = async |_: Stage, _: Vec<u8>, _: u64| TrialEnd::OutOfFuel;
        let measuring = Sizer::new(FirstTask::whole(b""), u64::MAX, run).measure(is_only);
        let polled = pin!(measuring).poll(&mut Context::from_waker(Waker::noop()));
        assert_eq!(
            polled,
            Poll::Ready(Some(TaskFuel {
                fuel,
                is_lower_bound: true
            }))
        );
    }
}
