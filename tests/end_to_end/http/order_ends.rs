//! What keeps a standing job from going on: its time, a late cancel, and a withdrawn program.

use super::order_outputs::{correct, nth_run};
use super::order_runs::{complete, decide, end, run_once, users};
use super::orders::{order, post, published_as, signed_cancel, until};
use super::programs::withdrawal;
use super::table_lock::TableLock;
use platform::clock::Clock;
use shared::api::orders::{OrderEnd, OrderProblem, OrderState, OrderView};
use shared::api::problem::ProblemCode;
use shared::order::Order;
use tests::server::TestServer;

#[tokio::test]
async fn a_standing_job_ends_when_its_time_is_over() {
    let clock = Clock::manual(Clock::System.now());
    let server = TestServer::builder().clock(clock).start().await;
    let (ann, first, bob, program) = users(&server).await;
    let order = Order {
        until_ms: server.clock.now().plus(60_000),
        ..order(&server, &bob, &program, first.id(&ann))
    };
    let id = run_once(&server, &bob, &order, &[b"one", b"two"]).await;
    server.clock.advance(60_000);
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    let view = until(&bob, id, "its end", |view| view.end.is_some()).await;
    assert_eq!((view.end, view.runs), (Some(OrderEnd::Until), 1));
    assert_eq!((view.state, view.problem), (OrderState::Ended, None));
}

#[tokio::test]
async fn no_run_begins_if_the_time_ends_while_the_newest_version_is_looked_up() {
    let clock = Clock::manual(Clock::System.now());
    let server = TestServer::builder().clock(clock).on_postgres();
    let server = server.start().await;
    let (ann, first, bob, program) = users(&server).await;
    let order = Order {
        until_ms: server.clock.now().plus(60_000),
        ..order(&server, &bob, &program, first.id(&ann))
    };
    let id = post(&bob, &order).await.order_id;
    let run = nth_run(&bob, id, 1).await;
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    decide(&server, &bob, run, &[b"one", b"two"]).await;
    // The run ends between two rounds of the engine. So the engine's next query of `sources` is for
    // the newest version, and not for an event.
    let mut next_round = TableLock::take(&server, "orders").await;
    next_round.until_waited_for().await;
    end(&server, run).await;
    let mut sources = TableLock::take(&server, "sources").await;
    next_round.release().await;
    sources.until_waited_for().await;
    server.clock.advance(60_000);
    sources.release().await;
    let is_decided = |view: &OrderView| view.end.is_some() || view.runs > 1;
    let view = until(&bob, id, "its end", is_decided).await;
    assert_eq!((view.end, view.runs), (Some(OrderEnd::Until), 1));
}

#[tokio::test]
async fn a_cancel_after_the_last_run_withdraws_the_right_to_publish() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let order = Order {
        runs: 1,
        publishes: Some(published_as("letters")),
        ..order(&server, &bob, &program, first.id(&ann))
    };
    let id = post(&bob, &order).await.order_id;
    let run = nth_run(&bob, id, 1).await;
    complete(&server, &bob, run, &[b"one", b"two"]).await;
    until(&bob, id, "its end", |view| view.end == Some(OrderEnd::Runs)).await;

    let path = format!("orders/{id}/cancel");
    let view: OrderView = bob.post(&path, &signed_cancel(&bob, id)).await.ok();
    assert_eq!(view.end, Some(OrderEnd::Cancelled));
    correct(&server, &bob, run, b"one", b"v").await;
    let view: OrderView = bob.get(&format!("orders/{id}")).await.ok();
    assert_eq!(view.end, Some(OrderEnd::Cancelled), "it is not open again");
    assert_eq!(view.newest_runs[0].published, Some(1));
    let again = bob.post(&path, &signed_cancel(&bob, id)).await;
    assert_eq!(again.code(), ProblemCode::JobEnded);
}

#[tokio::test]
async fn a_standing_job_whose_program_is_withdrawn_is_blocked() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let order = order(&server, &bob, &program, first.id(&ann));
    let id = run_once(&server, &bob, &order, &[b"one", b"two"]).await;
    let wish = withdrawal(&bob, "1.0.0", "it counts wrong");
    let withdrawn = bob.post("programs/nothing@1.0.0/withdraw", &wish).await;
    assert_eq!(withdrawn.status, 200);
    server.until_stored().await;
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    let view = until(&bob, id, "the problem", |view| view.problem.is_some()).await;
    assert_eq!(view.problem, Some(OrderProblem::ProgramWithdrawn));
    assert_eq!((view.state, view.runs), (OrderState::Blocked, 1));
}
