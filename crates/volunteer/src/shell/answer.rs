//! Answers a prepared task: runs its guest, or misbehaves as planned.

use super::sleep_until;
use crate::fetch::Fetcher;
use crate::liar::Plan;
use crate::prepare::Prepared;
use crate::run::{GuestEnd, Halt, OnPhase, execute};
use guest_runner::Engine;
use platform::clock::Clock;

pub(super) struct AnswerContext {
    pub(super) engine: Engine,
    pub(super) clock: Clock,
    pub(super) fetcher: Fetcher,
    pub(super) on_phase: OnPhase,
}

/// Answers one task as planned.
pub(super) async fn answer(
    means: AnswerContext,
    prepared: Prepared,
    plan: Plan,
    halt: Halt,
) -> GuestEnd {
    let AnswerContext {
        engine,
        clock,
        fetcher,
        on_phase,
    } = means;
    match plan {
        Plan::Instead(answer) => GuestEnd::Done(answer),
        Plan::Peek(answer) => {
            let assignment = &prepared.assignment;
            let leaked = fetcher
                .peek_at_task(assignment.job_id, assignment.task)
                .await;
            if leaked.is_some() {
                tracing::warn!("the coordinator tells strangers about open tasks");
            }
            GuestEnd::Done(answer)
        }
        Plan::Honest => execute(engine, prepared, halt, on_phase).await,
        Plan::WrongFuel => match execute(engine, prepared, halt, on_phase).await {
            GuestEnd::Done(mut answer) => {
                answer.outcome.fuel = answer.outcome.fuel.saturating_add(1);
                GuestEnd::Done(answer)
            }
            ended => ended,
        },
        Plan::Delay(until) => {
            let ended = execute(engine, prepared, halt.clone(), on_phase).await;
            tokio::select! {
                () = sleep_until(clock.now(), Some(until)) => ended,
                () = halt.halted() => GuestEnd::Halted,
            }
        }
    }
}
