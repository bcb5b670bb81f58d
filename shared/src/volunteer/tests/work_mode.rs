//! Tests of [`WorkMode`]: finishing, pausing and resuming.

use super::*;

fn is_unable(effect: &Effect, number: u8) -> bool {
    let reason = UnableReason::Stopped;
    let assignment = nonce(number);
    *effect == sent(ToCoordinator::Unable { assignment, reason })
}

/// Two tasks run, one is prepared.
fn busy() -> Shell {
    let mut shell = Shell::joined(4);
    shell.handle(assign([1, 2, 3]));
    for number in 1..=3 {
        shell.handle(Event::Prepared(nonce(number)));
    }
    shell
}

#[test]
fn a_volunteer_that_finishes_keeps_running_guests_and_gives_back_the_rest() {
    let mut shell = busy();
    let effects = shell.handle(Event::SetMode(WorkMode::Draining));
    assert!(effects.iter().any(|effect| is_unable(effect, 3)));
    assert!(!effects.contains(&Effect::Halt(nonce(1))));
    assert!(effects.contains(&sent(ToCoordinator::Slots { free: 0 })));
    for number in 1..=2 {
        assert!(!shell.volunteer.holds_nothing());
        shell.handle(Event::Ran(nonce(number), done(b"x")));
        shell.handle(Event::Signed(nonce(number), Signature([3; 64])));
    }
    assert!(shell.volunteer.holds_nothing());
}

#[test]
fn a_paused_volunteer_halts_its_guests_and_takes_no_tasks_until_it_resumes() {
    let mut shell = busy();
    let effects = shell.handle(Event::SetMode(WorkMode::Paused));
    for number in 1..=2 {
        assert!(effects.contains(&Effect::Halt(nonce(number))));
        assert!(effects.iter().any(|effect| is_unable(effect, number)));
    }
    let effects = shell.handle(assign([7]));
    assert!(effects.iter().any(|effect| is_unable(effect, 7)));
    let effects = shell.handle(Event::SetMode(WorkMode::Active));
    assert!(effects.contains(&sent(ToCoordinator::Slots { free: 4 })));
}

#[test]
fn a_wait_before_the_next_try_can_be_cut_short() {
    let mut shell = Shell::joined(4);
    let why = "gone".into();
    shell.handle(Event::Closed { why, jitter: 0 });
    assert_eq!(shell.handle(Event::Retry), [Effect::Open]);
    assert_eq!(shell.handle(Event::Retry), []);
}

#[test]
fn a_volunteer_that_is_started_again_sends_its_unsettled_votes() {
    let mut shell = Shell::joined(4);
    shell.vote(1, b"x");
    shell.handle(Event::Stop);
    let why = "gone".into();
    shell.handle(Event::Closed { why, jitter: 0 });
    assert_eq!(shell.handle(Event::Start), [Effect::Open]);
    shell.greet();
    shell.handle(Event::Received(challenge(ORIGIN)));
    shell.handle(Event::Proved(proof()));
    let effects = shell.handle(Event::Received(welcome(4)));
    let resent = |effect: &Effect| matches!(effect, Effect::SendVotes(votes) if votes.len() == 1);
    assert!(effects.iter().any(resent));
}
