//! Tests of raised limits and automatic reruns.

use super::*;
use shared::ids::{JobNonce, UnixMs};
use shared::job::Policy;
use shared::ledger::fixture;
use shared::vote::outcome::Outcome;

const ID: JobId = JobId([1; 32]);

fn limits(options: &str) -> Limits {
    let args: Vec<LimitArg> = options
        .split_whitespace()
        .map(|arg| arg.parse().unwrap())
        .collect();
    job_request::limits(Limits::default(), &args)
}

fn fate(needs: &str, given: Limits) -> TaskFate<()> {
    let failed = |status| TaskFate::NotOk(Outcome::failed(status, 0));
    let lacks =
        |kind: &LimitKind| needs.contains(kind.name()) && kind.of(limits(needs)) > kind.of(given);
    match LimitKind::ALL.into_iter().find(lacks) {
        None => TaskFate::Ok(()),
        Some(LimitKind::Fuel) => failed(Status::OutOfFuel),
        Some(LimitKind::Memory) => failed(Status::OutOfMemory),
        Some(LimitKind::Output) => failed(Status::OutputTooLarge),
        Some(LimitKind::Wall) => TaskFate::Failed(FailReason::Unable),
    }
}

/// All reruns of a job with the user's limits `set`, whose tasks have these needs.
fn reruns_on(offered: &ServerLimits, set: &str, needs: &[&str]) -> Vec<String> {
    let parent = Job {
        limits: limits(set),
        deadline_ms: UnixMs(9),
        ..fixture::job()
    };
    let mut fates: Vec<_> = needs
        .iter()
        .map(|needs| fate(needs, parent.limits))
        .collect();
    let (mut posted, mut lines) = (Vec::<Rerun>::new(), Vec::new());
    loop {
        let earlier = posted.iter().map(|one| (&one.job, &*one.tasks)).collect();
        let overruns = Overruns::new(&parent, earlier, &fates);
        let ceiling = overruns.ceiling(Limits::default(), &[], offered);
        let Some(next) = overruns.next_rerun(ID, ceiling, offered) else {
            return lines;
        };
        subset::check(&next.job, ID, &parent, &next.tasks).unwrap();
        offered.check_limits(&next.job.limits).unwrap();
        assert_eq!(next.job.deadline_ms, parent.deadline_ms);
        assert!(posted.len() < 10, "{lines:?}");
        for &task in &next.tasks {
            fates[task as usize] = fate(needs[task as usize], next.job.limits);
        }
        let values: Vec<_> = options(parent.limits, next.job.limits)
            .into_values()
            .collect();
        lines.push(format!("{:?} {}", next.tasks, values.join(" ")));
        posted.push(next);
    }
}

fn reruns(set: &str, needs: &[&str]) -> Vec<String> {
    reruns_on(&ServerLimits::default(), set, needs)
}

#[test]
fn one_task_tries_each_higher_limit_before_the_rest() {
    for slow in ["fuel=2e12", "wall=5min"] {
        assert_eq!(reruns("", &[slow; 3]), ["[0] 20min", "[1, 2] 20min"]);
    }
    assert_eq!(
        reruns("", &["memory=400MiB", "memory=900MiB", "memory=800MiB"]),
        ["[0] 512MiB", "[1, 2] 512MiB", "[1] 1024MiB", "[2] 1024MiB"]
    );
    assert_eq!(
        reruns("", &["", "fuel=2e12 memory=400MiB", "fuel=2e12"]),
        ["[1] 20min", "[1] 512MiB 20min", "[2] 512MiB 20min"]
    );
}

#[test]
fn an_endless_loop_costs_one_more_task_whichever_limit_ends_it() {
    for endless in ["fuel=1e18", "wall=6h", "fuel=2e12 wall=6h"] {
        assert_eq!(reruns("", &[endless; 3]), ["[0] 20min"]);
    }
}

#[test]
fn reruns_stop_at_the_maximum_of_the_server() {
    assert!(reruns("", &["output=20MiB"]).is_empty());
    let offered = ServerLimits {
        memory_pages: 600 * 16,
        output_bytes: 32 << 20,
        wall_ms: 240_000,
        ..ServerLimits::default()
    };
    let tried = |needs| reruns_on(&offered, "", &[needs; 2]);
    assert_eq!(tried("memory=1GiB"), ["[0] 512MiB", "[0] 600MiB"]);
    assert_eq!(tried("output=20MiB"), ["[0] 32MiB", "[1] 32MiB"]);
    assert_eq!(tried("wall=1h"), ["[0] 4min"]);
}

#[test]
fn only_limits_that_the_user_has_not_set_are_raised() {
    assert_eq!(
        reruns("memory=300MiB", &["memory=400MiB", "wall=5min"]),
        ["[1] 20min"]
    );
    assert_eq!(
        reruns("wall=4min", &["wall=5min", "fuel=3e12"]),
        ["[1] 10000000000000"]
    );
    assert_eq!(
        reruns("fuel=1000", &["fuel=2000", "wall=5min"]),
        ["[1] 1000 20min"]
    );
}

#[test]
fn the_choices_of_a_manual_rerun_are_kept() {
    let (parent, offered) = (fixture::job(), ServerLimits::default());
    let mut manual = subset::again(
        &parent,
        ID,
        &[0],
        limits("memory=300MiB"),
        JobNonce([7; 16]),
    );
    (manual.trust, manual.policy) = (5, Policy::Proven);
    let next = |needs, kept: &[LimitKind]| {
        let overruns = Overruns::new(
            &parent,
            vec![(&manual, &[0])],
            &[fate(needs, manual.limits)],
        );
        overruns.next_rerun(
            ID,
            overruns.ceiling(parent.limits, kept, &offered),
            &offered,
        )
    };
    assert!(next("memory=400MiB", &[]).is_none());
    assert!(next("fuel=2e12", &[LimitKind::Fuel]).is_none());
    let job = next("fuel=2e12", &[]).unwrap().job;
    assert_eq!(job.limits, limits("memory=300MiB wall=20min"));
    assert_eq!((job.trust, job.policy), (5, Policy::Proven));
}
