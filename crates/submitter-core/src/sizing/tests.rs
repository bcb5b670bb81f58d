//! Tests of sizing, with programs whose fuel is a formula.

use super::*;
use proptest::prelude::*;
use shared::job::leaf::RangeInput;
use shared::job::split::{SplitSpec, Splitter};
use shared::job::{Limits, MAX_TASKS};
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

/// A second of a plain Python loop on a laptop.
const LAPTOP: u64 = 7_000_000_000;
/// Each line says how much fuel it needs.
const CALLS: Program = Program {
    start: LAPTOP / 16,
    line_fuel: |fuel| fuel,
    ..HEAVY
};
const POOL: PoolCalls = PoolCalls {
    single: 16,
    shared: 1,
    most: u64::MAX,
    known_fuel: None,
};

fn numbers(text: &[u8]) -> Vec<u64> {
    let words = str::from_utf8(text).unwrap().split_whitespace();
    words.map(|word| word.parse().unwrap()).collect()
}

fn chunks(lines: &[u64], split: &SplitSpec) -> Vec<Vec<u8>> {
    let (mut splitter, mut chunks) = (Splitter::new(split, 1 << 20).unwrap(), Vec::new());
    splitter
        .push(&text(lines.iter().copied()), |chunk| chunks.push(chunk))
        .unwrap();
    splitter.finish(|chunk| chunks.push(chunk)).unwrap();
    chunks
}

fn ready(choosing: impl Future<Output = Choice>) -> Choice {
    match pin!(choosing).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(choice) => choice,
        Poll::Pending => panic!("nothing waits"),
    }
}

struct Tried {
    choice: Choice,
    /// The lines of each task.
    tasks: Vec<Vec<u64>>,
    /// Fuel of the trial.
    spent: u64,
}

impl Program {
    fn tried(self, lines: &[u64], split: &str, limit: u64, pool: Option<PoolCalls>) -> Tried {
        let mut split: SplitSpec = split.parse().unwrap();
        let uncut = chunks(lines, &split);
        let (mut tasks, mut units, mut spent) = (Vec::new(), 0, 0);
        for chunk in &uncut {
            let task = TaskUnits::of_chunk(chunk, &split, units);
            units += task.units();
            tasks.push(task);
        }
        let run = async |stage: Stage, input: Vec<u8>, given: u64| {
            let numbers = numbers(&input);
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
        let sizer = Sizer::new(&tasks, units, limit, run);
        let choice = match pool {
            Some(pool) => ready(sizer.spread(pool, MAX_TASKS)),
            None => ready(sizer.choose(Some(MAX_TASKS))),
        };
        if let Some(counts) = &choice.counts {
            split = split.with_count(counts.clone());
        }
        let tasks = chunks(lines, &split)
            .iter()
            .map(|chunk| numbers(chunk))
            .collect();
        Tried {
            choice,
            tasks,
            spent,
        }
    }

    /// The counts or why there are none, the fuel of a task, and the fuel of the trial.
    fn sized(self, lines: u64) -> (String, TaskFuel, u64) {
        let lines: Vec<u64> = (0..lines).collect();
        let Tried { choice, spent, .. } =
            self.tried(&lines, "lines:1MiB", Limits::default().fuel, None);
        let size = match choice.counts {
            Some(counts) => counts.to_string(),
            None => format!("{:?}", choice.size),
        };
        (size, choice.fuel.unwrap(), spent)
    }

    fn mapped(self, calls: &[u64], pool: PoolCalls) -> Tried {
        self.tried(calls, "lines:1MiB", Limits::default().fuel, Some(pool))
    }
}

fn with_fuel(line_fuel: fn(u64) -> u64) -> Program {
    Program { line_fuel, ..HEAVY }
}

/// Stretches of lines, from trivial ones to some that outlast any sample.
fn uneven_lines() -> impl Strategy<Value = Vec<u64>> {
    let stretch = (18..37_u32, 1..150_u64);
    proptest::collection::vec(stretch, 1..8).prop_map(|stretches| {
        let lines = |(bits, len): (u32, u64)| (0..len).map(move |line| (1 + line % 3) << bits);
        stretches.into_iter().flat_map(lines).collect()
    })
}

proptest! {
    #[test]
    fn appended_lines_change_only_the_last_task(
        lines in uneven_lines(),
        more in uneven_lines(),
        split in "lines:(300|1MiB)",
        pool in proptest::option::of(Just(POOL)),
    ) {
        let tasks = |lines: &[u64]| CALLS.tried(lines, &split, u64::MAX, pool).tasks;
        let mut before = tasks(&lines);
        before.pop();
        prop_assert!(tasks(&[lines, more].concat()).starts_with(&before));
    }

    #[test]
    fn a_longer_range_changes_only_the_last_task(
        fuels in uneven_lines(),
        more in uneven_lines(),
        chunk in prop_oneof![Just(1_u64 << 16), 2..200_u64],
        list in prop_oneof![Just(RangeList::IfNeeded), Just(RangeList::IfUseful)],
    ) {
        let (_, mut before) = cut_range(&fuels, chunk, list);
        before.pop();
        prop_assert!(cut_range(&[fuels, more].concat(), chunk, list).1.starts_with(&before));
    }

    #[test]
    fn a_higher_limit_never_makes_tasks_coarser(
        lines in uneven_lines(),
        bits in 28..42_u32,
        factor in 2..100_u64,
        pool in proptest::option::of(Just(POOL)),
    ) {
        let tasks = |limit: u64| CALLS.tried(&lines, "lines:1MiB", limit, pool).tasks;
        let low = tasks(1 << bits);
        prop_assert!(low.len() == 1 || low == tasks(factor << bits));
    }
}

#[test]
fn heavy_work_is_cut_alike_however_long_the_input_is() {
    for lines in [320, 640, 12_800] {
        let (size, task, spent) = HEAVY.sized(lines);
        assert_eq!((&*size, task.fuel), ("64", 1000 + 64 * SECOND / 10));
        assert!(spent < 6 * SECOND, "{spent}");
    }
}

#[test]
fn lines_that_outlast_the_trial_get_a_task_each_whatever_the_limit() {
    for (count, limit) in [(2, Limits::default().fuel), (120, u64::MAX)] {
        let tried = CALLS.tried(&vec![30 * LAPTOP; count], "lines:1MiB", limit, None);
        assert_eq!(tried.tasks.len(), count);
        assert_eq!(tried.choice.size, TaskSize::Smaller { is_checked: false });
    }
}

#[test]
fn a_pool_cuts_ordinary_maps_well_after_a_short_trial() {
    let even = |calls: u64, fuel: u64| (0..calls).map(|call| fuel + call).collect::<Vec<_>>();
    let rising = (0..1000).map(|call| call * 12 * LAPTOP / 1000).collect();
    let cheap_first = [vec![0], even(999, 8 * LAPTOP)].concat();
    for (calls, tasks, seconds) in [
        (even(100, 8 * LAPTOP), 100..=100, 1),
        (even(500, 20 * LAPTOP), 500..=500, 2),
        (even(1000, LAPTOP), 1000..=1000, 2),
        (cheap_first, 1000..=1000, 2),
        (rising, 990..=1000, 4),
        (even(100_000, LAPTOP / 10), 3125..=3500, 3),
        (even(5000, 1000), 30..=40, 1),
    ] {
        let tried = CALLS.mapped(&calls, POOL);
        assert!(tasks.contains(&tried.tasks.len()), "{:?}", tried.choice);
        assert!(tried.spent < seconds * LAPTOP, "{}", tried.spent);
    }
}

#[test]
fn one_sample_confirms_a_known_fuel_unless_the_calls_have_become_heavier() {
    let calls = vec![LAPTOP / 10; 4000];
    let first = CALLS.mapped(&calls, POOL);
    let pool = PoolCalls {
        known_fuel: first.choice.call_fuel,
        ..POOL
    };
    let second = CALLS.mapped(&calls, pool);
    assert_eq!(second.tasks, first.tasks);
    assert_eq!(second.spent, 2 * CALLS.start + LAPTOP / 10);
    assert_eq!(CALLS.mapped(&[8 * LAPTOP; 500], pool).tasks.len(), 500);
}

#[test]
fn the_first_calls_of_a_pool_share_a_task_only_if_all_of_them_are_quick() {
    let pool = PoolCalls { shared: 16, ..POOL };
    let sizes = |program: Program, calls: &[u64]| -> Vec<usize> {
        let tasks = program.mapped(calls, pool).tasks;
        tasks.iter().map(Vec::len).collect()
    };
    assert_eq!(sizes(CALLS, &[1; 10]), [10]);
    assert_eq!(sizes(CALLS, &[1; 100]), [16, 16, 32, 36]);
    assert_eq!(sizes(CALLS, &[1, 1, LAPTOP]), [1, 1, 1]);
    assert!(CALLS.mapped(&[60 * LAPTOP; 10], pool).spent <= SHARED_FUEL);

    let large = Program {
        map: |calls| vec![u64::MAX; 30_000 * calls.len()],
        ..CALLS
    };
    assert_eq!(sizes(large, &[1; 3]), [1, 1, 1]);
}

#[test]
fn a_pool_keeps_its_own_bounds_and_large_results_apart() {
    let pool = PoolCalls {
        single: 100,
        most: 3,
        ..POOL
    };
    let counts = CALLS.mapped(&[1; 1000], pool).choice.counts;
    assert_eq!(counts.unwrap().to_string(), "1,3@128");
    let large = Program {
        map: |calls| vec![u64::MAX; 30_000 * calls.len()],
        ..CALLS
    };
    assert_eq!(large.mapped(&[1; 100], POOL).tasks.len(), 100);
}

#[test]
fn a_single_line_is_measured_for_five_seconds() {
    let (_, task, _) = with_fuel(|_| 3 * SECOND).sized(1);
    assert_eq!((task.fuel, task.is_lower_bound), (1000 + 3 * SECOND, false));
    let (_, task, _) = with_fuel(|_| 6 * SECOND).sized(1);
    assert_eq!((task.fuel, task.is_lower_bound), (5 * SECOND, true));
}

#[test]
fn light_work_keeps_its_split_after_a_short_trial() {
    for lines in [1, 100, 10_000] {
        let (size, task, spent) = with_fuel(|_| 100_000).sized(lines);
        assert_eq!((&*size, task.fuel), ("Default", 1000 + lines * 100_000));
        assert!(spent < QUICK_FUEL / 2, "{spent}");
    }
}

#[test]
fn a_long_start_is_not_taken_for_heavy_lines() {
    for start in [2 * SECOND, 60 * SECOND] {
        let program = Program {
            start,
            ..with_fuel(|_| 1000)
        };
        assert_eq!(program.sized(10_000).0, "Default");
    }
    let start = 4 * SECOND;
    assert_eq!(Program { start, ..HEAVY }.sized(1000).0, "128");
}

#[test]
fn a_sample_decides_the_cuts_after_it() {
    let light_first = with_fuel(|line| if line < 2 { 10 } else { 60 * SECOND });
    assert_eq!(light_first.sized(10_000).0, "4,1@4");
    let heavy_first = with_fuel(|line| if line == 0 { 22 * SECOND } else { 10 });
    assert_eq!(heavy_first.sized(60).0, "1,4@8,16@16,32@32");
}

#[test]
fn heavy_lines_are_cut_also_if_only_some_outlast_the_trial() {
    let program = with_fuel(|line| if line % 2 == 0 { 6 * SECOND } else { SECOND });
    assert_eq!(program.sized(1000).0, "1");
}

/// The counts for a range from 0 whose numbers need this fuel, and the inputs of its tasks.
fn cut_range(fuels: &[u64], chunk: u64, list: RangeList) -> (String, Vec<Vec<u64>>) {
    let end = i64::try_from(fuels.len()).unwrap();
    let range = RangeInput {
        start: 0,
        end,
        chunk,
    };
    let run = async |_: Stage, input: Vec<u8>, given: u64| {
        let part = RangeInput::of_line(&input).map_or(0..0, |part| part.start..part.end);
        match part.map(|at| fuels[usize::try_from(at).unwrap()]).sum() {
            fuel if fuel <= given => TrialEnd::done(fuel, b"", false),
            _ => TrialEnd::OutOfFuel,
        }
    };
    let tasks = [TaskUnits::of_range(range)];
    let sizer = Sizer::new(&tasks, fuels.len() as u64, u64::MAX, run).with_range_list(list);
    let choice = ready(sizer.choose(Some(MAX_TASKS)));
    let mut counts = choice.counts.unwrap_or(chunk.into());
    let shown = counts.to_string();
    // A change beyond the end lists a range of one size too.
    counts.set_after(1 << 40, u64::MAX);
    let (list, _) = counts.list_range(range).unwrap();
    (
        shown,
        list.lines().map(|line| numbers(line.as_bytes())).collect(),
    )
}

#[test]
fn a_range_keeps_its_first_size_unless_later_numbers_are_far_heavier() {
    for (factor, expected) in [
        (2, ["64", "64", "64"]),
        (5, ["64", "64", "64,16@1024"]),
        (32, ["1", "64,1@1024", "64,1@1024"]),
    ] {
        let fuels = [vec![SECOND / 10; 1000], vec![factor * SECOND / 10; 4000]].concat();
        let lists = [RangeList::Never, RangeList::IfNeeded, RangeList::IfUseful];
        assert_eq!(
            lists.map(|list| cut_range(&fuels, 1 << 16, list).0),
            expected
        );
    }
}

#[test]
fn a_rising_range_is_listed_in_tasks_of_less_than_a_minute() {
    let fuel = |number: u64| number * 12 * LAPTOP / 1000;
    let (counts, tasks) = cut_range(
        &(0..1000).map(fuel).collect::<Vec<_>>(),
        1 << 16,
        RangeList::IfUseful,
    );
    assert!(tasks.iter().flat_map(|task| task[0]..task[1]).eq(0..1000));
    for task in tasks {
        assert!(
            (task[0]..task[1]).map(fuel).sum::<u64>() < 60 * SECOND,
            "{counts}"
        );
    }
}

#[test]
fn a_result_that_depends_on_the_cut_keeps_its_split() {
    let sum: fn(Vec<u64>) -> Vec<u64> = |lines| vec![lines.iter().sum()];
    let sort: fn(Vec<u64>) -> Vec<u64> = |mut lines| {
        lines.sort_unstable();
        lines
    };
    for map in [sum, sort] {
        assert_eq!(Program { map, ..HEAVY }.sized(1000).0, "DependsOnCut");
        let reduced = Program {
            map,
            reduce: Some(map),
            ..HEAVY
        };
        assert_eq!(reduced.sized(1000).0, "64");
    }
}

#[test]
fn a_part_of_a_table_has_the_header_and_a_part_of_a_range_is_a_range() {
    let table = TaskUnits::of_chunk(b"h\n1\n\"2\n\"\n3", &"csv:99".parse().unwrap(), 0);
    assert_eq!(
        (table.units(), table.input(1..3)),
        (3, b"h\n\"2\n\"\n3".to_vec())
    );
    let range = TaskUnits::of_range(RangeInput {
        start: -2,
        end: 5,
        chunk: 100,
    });
    assert_eq!((range.units(), range.input(1..3)), (7, b"-1 1\n".to_vec()));
}

#[test]
fn slow_lines_that_depend_on_each_other_stay_together() {
    let sum = Program {
        map: |lines| vec![lines.iter().sum()],
        ..CALLS
    };
    for seconds in [[8, 8, 8], [19, 30, 8], [100, 0, 0], [0, 100, 0]] {
        let lines = seconds.map(|one| one * SECOND);
        let size = |program: Program| {
            let tried = program.tried(&lines, "lines:1MiB", Limits::default().fuel, None);
            tried.choice.size
        };
        assert_eq!(size(sum), TaskSize::DependsOnCut);
        assert_eq!(size(CALLS), TaskSize::Smaller { is_checked: true });
    }
}

#[test]
fn warming_up_hardly_changes_the_size_and_the_estimate_of_long_tasks() {
    const UNIT: u64 = 100_000;
    const COMPILING: u64 = 50_000_000;
    let (start, end, chunk) = (0, 1 << 24, 1 << 22);
    let tasks = [TaskUnits::of_range(RangeInput { start, end, chunk })];
    let run = async |_: Stage, input: Vec<u8>, given: u64| {
        let ends = numbers(&input);
        let units = ends[1] - ends[0];
        let fuel = match units.checked_sub(4) {
            Some(compiled) => 4 * 10 * UNIT + COMPILING + compiled * UNIT,
            None => units * 10 * UNIT,
        };
        if fuel > given {
            return TrialEnd::OutOfFuel;
        }
        TrialEnd::done(fuel, b"", false)
    };
    let sizer = || Sizer::new(&tasks, end.unsigned_abs(), Limits::default().fuel, run);
    let work_and_estimate = |choice: Choice| {
        let work = choice.counts.unwrap().first() * UNIT;
        (work, choice.fuel.unwrap().fuel)
    };

    let (work, estimate) = work_and_estimate(ready(sizer().with_warm_up().choose(Some(MAX_TASKS))));
    assert!((TASK_FUEL / 2..=TASK_FUEL).contains(&work), "{work}");
    assert!((work..work + work / 7).contains(&estimate), "{estimate}");

    let (work, estimate) = work_and_estimate(ready(sizer().choose(Some(MAX_TASKS))));
    assert!(
        estimate > 3 * work,
        "short samples overestimate: {estimate}"
    );
}
