//! Tests of capacity, files, and resumed connections.

use super::*;
use crate::volunteer::protocol::{LEASE_MS, Pause, RESUME_MS, RefuseReason, SHORT_WALL_MS};

const SMALL: Capacity = Capacity {
    module_bytes: 1,
    files_bytes: 2,
    wall_ms: SHORT_WALL_MS,
    ..Capacity::UNLIMITED
};

fn told(capacity: Capacity, file_lists: &[Digest]) -> Effect {
    let file_lists = file_lists.to_vec();
    sent(ToCoordinator::Capacity {
        capacity,
        file_lists,
    })
}

const NO_PROJECT: Effect = Effect::Send(ToCoordinator::Project(None));

fn alive(running: Vec<SeatNonce>) -> Effect {
    sent(ToCoordinator::Alive { running })
}

/// Runs the long task 1 and the short task 2.
fn running() -> Shell {
    let mut shell = Shell::new(settings());
    shell.join_with_token("first");
    shell.handle(Event::Received(ToNode::Assign(vec![
        long(1),
        assignment(2),
    ])));
    shell.handle(Event::Prepared(nonce(1)));
    shell.handle(Event::Prepared(nonce(2)));
    shell
}

#[test]
fn the_capacity_is_sent_before_the_slots_and_after_each_change() {
    let mut shell = Shell::new(settings());
    let slots = sent(ToCoordinator::Slots { free: 4 });
    let effects = shell.join_with_token("first");
    assert!(effects.ends_with(&[told(Capacity::UNLIMITED, &[]), slots]));
    assert_eq!(
        shell.handle(Event::Capacity(SMALL)),
        [NO_PROJECT, told(SMALL, &[])]
    );
    let [one, two] = [Digest([1; 32]), Digest([2; 32])];
    assert_eq!(
        shell.handle(Event::FileLists(vec![one, two])),
        [NO_PROJECT, told(SMALL, &[one, two])]
    );
    assert_eq!(shell.handle(Event::FileLists(vec![two, one])), []);
    let effects = shell.handle(Event::Received(ToNode::Assign(vec![long(1)])));
    assert!(effects.contains(&unable(1, UnableReason::Capability)));
}

#[test]
fn the_kind_of_message_says_that_a_task_has_files() {
    let mut shell = running();
    let effects = shell.handle(Event::Received(ToNode::AssignWithFiles(vec![assignment(
        3,
    )])));
    assert!(matches!(effects.as_slice(), [Effect::Prepare(task)] if task.files));
}

#[test]
fn a_long_task_is_suspended_for_at_most_its_wall_clock_limit_in_all() {
    let mut shell = running();
    let wall_ms = u64::from(long(1).limits.wall_ms);
    let mut wait = |mode, ms: u64| {
        let mut effects = shell.handle(Event::SetMode(mode));
        for _ in 0..ms / 10_000 {
            shell.now = shell.now.plus(10_000);
            effects.extend(shell.handle(Event::Pinged));
        }
        effects
    };
    let effects = wait(WorkMode::Suspended, wall_ms - 60_000);
    assert!(effects.contains(&unable(2, UnableReason::Stopped)));
    assert!(effects.contains(&alive(vec![nonce(1)])));
    assert!(!effects.contains(&Effect::Halt(nonce(1))));
    // The task still has its whole time.
    let effects = wait(WorkMode::Active, wall_ms - 60_000);
    assert!(!effects.contains(&Effect::Halt(nonce(1))));
    let effects = wait(WorkMode::Suspended, 70_000);
    assert!(effects.contains(&unable(1, UnableReason::Stopped)));
}

#[test]
fn a_long_task_goes_on_while_the_volunteer_reconnects() {
    let mut shell = running();
    shell.handle(Event::Received(ToNode::Cancel {
        assignment: nonce(2),
    }));
    let mut effects = shell.lose_connection();
    effects.extend(shell.after(RESUME_MS));
    effects.extend(shell.join_with_token("first"));
    let blob_token = "first".into();
    assert!(effects.contains(&sent(ToCoordinator::Resume { blob_token })));
    assert!(effects.contains(&alive(vec![nonce(1)])));
    assert!(!effects.contains(&Effect::Halt(nonce(1))));
}

#[test]
fn a_short_task_that_has_begun_is_finished_while_the_coordinator_restarts() {
    let mut shell = Shell::new(settings());
    shell.join_with_token("first");
    shell.handle(assign([1, 2]));
    shell.handle(Event::Prepared(nonce(1)));

    let effects = shell.lose_connection();
    assert!(!effects.contains(&Effect::Halt(nonce(1))));
    assert!(effects.contains(&Effect::Discard(nonce(2))));

    shell.handle(Event::Ran(nonce(1), done(b"one")));
    shell.handle(Event::Signed(nonce(1), Signature([3; 64])));
    let effects = shell.join_with_token("first");
    let blob_token = "first".into();
    assert!(effects.contains(&sent(ToCoordinator::Resume { blob_token })));
    assert_eq!(votes(&effects), [nonce(1)]);
}

#[test]
fn a_vote_that_was_signed_offline_is_sent_before_the_list_of_what_is_held() {
    let mut shell = running();
    shell.lose_connection();
    shell.handle(Event::Ran(nonce(1), done(b"one")));
    assert_eq!(
        shell.handle(Event::Signed(nonce(1), Signature([3; 64]))),
        []
    );
    let effects = shell.join_with_token("first");
    let list = effects
        .iter()
        .position(|effect| *effect == alive(vec![nonce(2)]));
    assert_eq!(votes(&effects[..list.unwrap()]), [nonce(1)]);
}

#[test]
fn a_long_task_is_halted_once_its_connection_cannot_be_resumed() {
    let ends: [fn(&mut Shell) -> Vec<Effect>; 2] = [
        |shell| shell.join_with_token("second"),
        |shell| shell.handle(Event::Stop),
    ];
    for end in ends {
        let mut shell = running();
        shell.lose_connection();
        assert!(end(&mut shell).contains(&Effect::Halt(nonce(1))));
    }
    let reason = RefuseReason::ShuttingDown;
    let effects = running().handle(Event::Received(ToNode::Refuse { reason }));
    assert!(effects.contains(&Effect::Halt(nonce(1))));
}

#[test]
fn a_long_task_and_a_vote_outlast_hours_in_which_no_coordinator_lets_the_volunteer_in() {
    for has_voted in [false, true] {
        let mut shell = running();
        if has_voted {
            shell.handle(Event::Ran(nonce(1), done(b"one")));
            shell.handle(Event::Signed(nonce(1), Signature([3; 64])));
        }
        let mut effects = shell.lose_connection();
        for reason in [RefuseReason::Busy, RefuseReason::ShuttingDown] {
            // The socket does not open, as with a 503. The next one is refused.
            effects.extend(shell.after(3_600_000));
            effects.extend(shell.lose_connection());
            for event in [
                Event::Retry,
                Event::Opened,
                Event::Received(ToNode::Refuse { reason }),
            ] {
                effects.extend(shell.handle(event));
            }
            effects.extend(shell.lose_connection());
        }
        effects.extend(shell.join_with_token("first"));
        let blob_token = "first".into();
        assert!(effects.contains(&sent(ToCoordinator::Resume { blob_token })));
        assert!(!effects.contains(&Effect::Halt(nonce(1))));
        if has_voted {
            assert_eq!(votes(&effects), [nonce(1)]);
        } else {
            assert!(effects.contains(&alive(vec![nonce(1)])));
        }
    }
}

#[test]
fn a_long_task_outlasts_a_short_sleep_of_the_machine() {
    let mut shell = running();
    shell.now = shell.now.plus(2 * LEASE_MS);
    let effects = shell.handle(Event::Pinged);
    assert!(effects.contains(&unable(2, UnableReason::Frozen)));
    assert!(effects.contains(&alive(vec![nonce(1)])));
}

#[test]
fn the_coordinator_learns_that_a_node_pauses_and_whether_it_is_on_battery() {
    let mut shell = Shell::new(settings());
    shell.join_with_token("first");
    let paused = |pause| {
        told(
            Capacity {
                pause,
                ..Capacity::UNLIMITED
            },
            &[],
        )
    };
    assert!(
        shell
            .handle(Event::SetMode(WorkMode::Paused))
            .contains(&paused(Some(Pause::Other)))
    );
    assert_eq!(
        shell.handle(Event::OnBattery(true)),
        [NO_PROJECT, paused(Some(Pause::Battery))]
    );
    assert_eq!(shell.handle(Event::OnBattery(true)), []);
    assert!(
        shell
            .handle(Event::SetMode(WorkMode::Active))
            .contains(&paused(None))
    );
}

#[test]
fn a_node_names_its_project_before_it_asks_for_tasks() {
    let choice = Some(crate::volunteer::protocol::ProjectChoice {
        name: "tides".into(),
        helps_others: true,
    });
    let named = sent(ToCoordinator::Project(choice.clone()));
    let asks = sent(ToCoordinator::Slots { free: 4 });
    let mut shell = Shell::new(settings());
    shell.handle(Event::Project(choice));

    let mut effects = shell.join_with_token("token");
    effects.retain(|effect| [&named, &asks].contains(&effect));
    assert_eq!(effects, [named, asks]);
    let effects = shell.handle(Event::Project(None));
    assert!(effects.contains(&sent(ToCoordinator::Project(None))));
}
