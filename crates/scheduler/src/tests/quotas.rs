//! Reputation: how a node becomes proven and may hold more tasks, and how it loses both.

use crate::{Reputation, Source};
use shared::ids::{SubmitterKey, UnixMs};

const HOUR: u64 = 60 * 60 * 1000;
const DAY: u64 = 24 * HOUR;
const ALICE: SubmitterKey = SubmitterKey([1; 32]);
const BOB: SubmitterKey = SubmitterKey([2; 32]);

fn at(day: u64) -> UnixMs {
    UnixMs(20_000 * DAY + day * DAY)
}

fn vote(reputation: &mut Reputation, now: UnixMs, submitter: &SubmitterKey, times: u32) {
    for _ in 0..times {
        reputation.accepted(now, Source::Submitter(submitter), 100);
    }
}

/// Six counted votes on each of the first two days.
fn proven() -> Reputation {
    let mut reputation = Reputation::default();
    for day in 0..2 {
        vote(&mut reputation, at(day), &ALICE, 3);
        vote(&mut reputation, at(day), &BOB, 3);
    }
    assert!(reputation.is_proven(at(1)));
    reputation
}

#[test]
fn one_submitter_alone_proves_nobody_however_many_tasks_it_posts() {
    let mut reputation = Reputation::default();
    for day in 0..30 {
        vote(&mut reputation, at(day), &ALICE, 50);
    }
    assert!(reputation.streak(at(29)) >= 10);
    assert!(!reputation.is_proven(at(29)));
    vote(&mut reputation, at(29), &BOB, 1);
    assert!(reputation.is_proven(at(29)));
}

#[test]
fn a_node_learns_how_many_votes_it_lacks_and_whether_for_another_submitter() {
    let mut reputation = Reputation::default();
    assert_eq!(reputation.missing(at(0)), (10, false));
    vote(&mut reputation, at(0), &ALICE, 3);
    assert_eq!(reputation.missing(at(0)), (7, true));
    vote(&mut reputation, at(0), &BOB, 3);
    assert_eq!(reputation.missing(at(0)), (4, false));
    assert_eq!(proven().missing(at(1)), (0, false));
}

#[test]
fn a_submitter_adds_three_votes_a_day_to_a_streak_and_a_canary_counts_as_another_source() {
    let mut reputation = Reputation::default();
    vote(&mut reputation, at(0), &ALICE, 50);
    assert_eq!(reputation.streak(at(0)), 3);
    reputation.accepted(at(0), Source::Canary, 100);
    assert_eq!(reputation.streak(at(0)), 4);
    vote(&mut reputation, at(1), &ALICE, 50);
    vote(&mut reputation, at(2), &ALICE, 50);
    vote(&mut reputation, at(3), &ALICE, 50);
    assert!(reputation.is_proven(at(3)));
}

#[test]
fn nobody_is_proven_within_ten_minutes_however_many_tasks_it_wins() {
    let mut reputation = Reputation::default();
    for submitter in 0..20 {
        vote(&mut reputation, at(0), &SubmitterKey([submitter; 32]), 3);
    }
    assert!(!reputation.is_proven(at(0).plus(599_999)));
    assert!(reputation.is_proven(at(0).plus(600_000)));
}

#[test]
fn a_streak_halves_in_fourteen_days() {
    let mut reputation = Reputation::default();
    for submitter in 0..20 {
        vote(&mut reputation, at(0), &SubmitterKey([submitter; 32]), 2);
    }
    assert_eq!(reputation.streak(at(0)), 40);
    assert_eq!(reputation.streak(at(14).plus(HOUR)), 20);
    assert!(reputation.is_proven(at(27)) && !reputation.is_proven(at(29)));
    assert_eq!(reputation.streak(at(4000)), 0);
}

#[test]
fn a_new_node_holds_one_task_and_twice_as_many_after_every_ten_valid_votes() {
    let mut reputation = Reputation::default();
    let mut quotas = Vec::new();
    for _ in 0..5 {
        quotas.push(reputation.quota(at(0), 6));
        for _ in 0..10 {
            reputation.accepted(at(0), Source::Submitter(&ALICE), 6);
        }
    }
    assert_eq!(quotas, [1, 2, 4, 6, 6]);
}

#[test]
fn a_wrong_vote_ends_the_streak_and_makes_the_node_rest_each_time_twice_as_long() {
    let mut reputation = proven();
    for minutes in [10, 20, 40] {
        reputation.wrong(at(1));
        assert_eq!(reputation.rests_until(), at(1).plus(minutes * 60 * 1000));
        assert_eq!(reputation.quota(at(1), 6), 0);
        assert_eq!(reputation.quota(reputation.rests_until(), 6), 1);
    }
    assert_eq!(reputation.streak(at(1)), 0);
    assert!(!reputation.is_proven(at(1)));
}

#[test]
fn an_unban_ends_the_rest_too() {
    let mut reputation = proven();
    reputation.wrong(at(1));
    reputation.lied(at(1));
    reputation.unban();
    assert_eq!(reputation.quota(at(1), 6), 1);
}

#[test]
fn a_node_that_cannot_run_tasks_gets_fewer_and_half_of_them_when_that_happens_often() {
    let mut reputation = Reputation::default();
    vote(&mut reputation, at(0), &ALICE, 40);
    assert_eq!(reputation.quota(at(0), 100), 16);
    reputation.unable();
    assert_eq!(reputation.quota(at(0), 100), 15);
    for _ in 0..5 {
        reputation.unable();
    }
    assert_eq!(reputation.quota(at(0), 100), 10, "6 of 20 are 30 %");
    reputation.unable();
    assert_eq!(reputation.quota(at(0), 100), 4, "half of 9");
    for _ in 0..20 {
        reputation.unable();
    }
    assert_eq!(reputation.quota(at(0), 100), 1);
}

#[test]
fn a_node_is_proven_by_the_admins_word_and_by_nothing_while_it_is_banned() {
    let mut reputation = Reputation::trusted();
    assert!(reputation.is_proven(at(0)));
    assert_eq!(reputation.quota(at(0), 6), 6);
    let until = reputation.lied(at(0));
    assert!(until > at(29) && !reputation.is_proven(at(0)));
    assert_eq!(reputation.quota(at(0), 6), 0);
    assert!(reputation.lied(until) > until.plus(59 * DAY));
    reputation.ban_until(UnixMs(0));
    assert!(reputation.is_proven(at(0)));
}

#[test]
fn a_reputation_is_read_back_as_it_was_written() {
    let mut reputation = proven();
    reputation.wrong(at(2));
    let bytes = postcard::to_vec(&reputation).unwrap();
    assert_eq!(
        postcard::from_bytes::<Reputation>(&bytes).unwrap(),
        reputation
    );
}
