//! Advice about tasks without an output. Suggests only what can help.

use shared::api::jobs::{JobState, JobView};
use shared::api::status::ServerLimits;
use shared::ids::JobId;
use shared::job::Limits;
use shared::job::results::TaskFate;
use shared::vote::outcome::Status;
use submitter_core::raising::{Overrun, highest, options, raise};

/// Advice for job `id`, some of whose tasks have no output. `first` is the first of them. `view` is
/// the job as the coordinator reports it.
pub(super) fn advice<P>(
    id: JobId,
    view: Option<&JobView>,
    is_function: bool,
    tasks: &[TaskFate<P>],
    first: u32,
    about_limits: Vec<String>,
) -> String {
    match view {
        Some(view) if !view.state.has_ended() => match &view.reason {
            Some(reason) => return reason.clone(),
            None => return "add --wait to wait for the rest".to_owned(),
        },
        Some(view) if view.state != JobState::Complete => {
            let state = view.state.as_str();
            return match &view.reason {
                Some(reason) => format!("the job is {state}: {reason}"),
                None => format!("the job is {state}"),
            };
        }
        _ => {}
    }
    let mut advice = vec![format!("see: manyhands job log {id} --task {first}")];
    // A function that has failed has written only a part of its output.
    if !is_function {
        advice.extend(codes(tasks));
    }
    advice.extend(about_limits);
    advice.join("; ")
}

/// Whether volunteers have left a task undecided. One whose guest has failed would fail anywhere.
pub(super) fn lacks_volunteers<P>(tasks: &[TaskFate<P>]) -> bool {
    let mut fates = tasks.iter();
    fates.any(|fate| matches!(fate, TaskFate::Open | TaskFate::Failed(_)))
}

/// An exit code other than 0 may be a normal result of the program.
fn codes<P>(tasks: &[TaskFate<P>]) -> Option<String> {
    let code = tasks.iter().find_map(|fate| match fate {
        TaskFate::NotOk(outcome) if outcome.status == Status::Exit => Some(outcome.code),
        _ => None,
    })?;
    Some(format!(
        "if exit code {code} is a normal result of the program, add --success-exit-codes {code}"
    ))
}

/// Suggests higher limits. If a limit is already at its maximum, suggests smaller tasks.
pub(super) fn more(
    id: JobId,
    server: &ServerLimits,
    limits: Limits,
    worst: &[Overrun],
    is_owner: bool,
) -> Option<String> {
    if let Some(one) = worst
        .iter()
        .find(|one| one.kind.is_highest(one.limits, server))
    {
        let name = one.kind.name();
        return Some(format!(
            "the limit of {name} is already the highest: submit the input again with smaller tasks (--split or --chunk)"
        ));
    }
    let raised: Vec<_> = worst
        .iter()
        .map(|one| raise(one.limits, &[one.kind], server))
        .collect();
    let flags = options(limits, highest(&raised)).into_iter();
    let flags: Vec<_> = flags
        .map(|(name, value)| format!(" --limit {name}={value}"))
        .collect();
    let (who, flags) = (
        if is_owner { "" } else { "the submitter can " },
        flags.concat(),
    );
    (!worst.is_empty()).then(|| {
        format!("{who}run them again with other limits: manyhands job submit --rerun {id}{flags}")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::vote::outcome::Outcome;
    use submitter_core::raising::LimitKind;

    fn advice_for(outcome: Outcome, limits: Limits) -> String {
        let tasks: [TaskFate<()>; 2] = [TaskFate::Ok(()), TaskFate::NotOk(outcome)];
        let server = ServerLimits::default();
        let id = JobId([1; 32]);
        let worst = LimitKind::passed_by(&tasks[1]).map(|kind| Overrun {
            task: 1,
            kind,
            limits,
        });
        let more = more(id, &server, limits, worst.as_slice(), true);
        advice(id, None, false, &tasks, 1, more.into_iter().collect())
    }

    #[test]
    fn higher_limits_are_advised_only_where_there_are_higher_ones() {
        let too_large = Outcome::failed(Status::OutputTooLarge, 1);
        let highest = advice_for(too_large, Limits::default());
        assert!(highest.contains("smaller tasks (--split"), "{highest}");
        assert!(!highest.contains("other limits"), "{highest}");
        let low = Limits {
            output_bytes: 1000,
            ..Limits::default()
        };
        let low = advice_for(too_large, low);
        assert!(low.contains("--limit output=16MiB"), "{low}");
        let slow = advice_for(Outcome::failed(Status::OutOfFuel, 1), Limits::default());
        assert!(slow.ends_with("01 --limit wall=20min"), "{slow}");
        let trap = advice_for(Outcome::failed(Status::Trap, 1), Limits::default());
        assert!(trap.ends_with("--task 1"), "no limit helps: {trap}");
    }

    #[test]
    fn an_exit_code_may_be_an_answer() {
        let solver = advice_for(Outcome::exit(10, b"sat\n", 1), Limits::default());
        assert!(solver.ends_with("--success-exit-codes 10"), "{solver}");
    }
}
