//! Which entries form the next block.

use super::*;
use crate::store::EntryKind::{Cert, Done, Reuse, Void};
use crate::store::WaitingJob;
use shared::ids::UnixMs;

const ANN: u8 = 1;
const BOB: u8 = 2;

const fn waiting_job(key: u8, job: u8) -> WaitingJob {
    WaitingJob {
        num: job as i64,
        id: JobId([job; 32]),
        submitter: SubmitterKey([key; 32]),
    }
}

fn job(key: u8, job: u8) -> WaitingFact {
    rerun(key, job, None)
}

fn rerun(key: u8, job: u8, parent: Option<u8>) -> WaitingFact {
    WaitingFact::Job {
        job: waiting_job(key, job),
        parent: parent.map(|parent| JobId([parent; 32])),
        program: "count@1.0.0".to_owned(),
        has_policy_program: false,
        waits_for_block: false,
        deadline_ms: UnixMs(u64::MAX),
    }
}

const fn of(kind: EntryKind, key: u8, job: u8) -> WaitingFact {
    WaitingFact::OfJob(kind, waiting_job(key, job))
}

/// Queues entries of this size. Their numbers begin at 1.
fn queue(backlog: &mut Backlog, bytes: u64, facts: impl IntoIterator<Item = WaitingFact>) {
    let numbered = (backlog.last_num() + 1..).zip(facts);
    let entries = numbered.map(|(num, fact)| Waiting { num, bytes, fact });
    backlog.add(entries.collect(), Instant::now());
}

fn backlog(facts: impl IntoIterator<Item = WaitingFact>) -> Backlog {
    let mut backlog = Backlog::default();
    queue(&mut backlog, 100, facts);
    backlog
}

/// Cuts the next block while the inputs of the entries `copying` are on their way.
fn cut(backlog: &mut Backlog, copying: &[i64]) -> Vec<i64> {
    let nums = backlog.next_block(|num| !copying.contains(&num)).nums();
    backlog.remove(&nums);
    nums
}

#[test]
fn results_wait_for_their_job_and_then_share_its_block() {
    let mut backlog = backlog([
        job(ANN, 1),
        of(Reuse, ANN, 1),
        of(Cert, ANN, 1),
        job(ANN, 2),
        of(Done, ANN, 1),
        of(Cert, ANN, 2),
    ]);

    assert_eq!(cut(&mut backlog, &[1]), [4, 6]);
    assert_eq!(cut(&mut backlog, &[]), [1, 2, 3, 5]);
}

#[test]
fn a_rerun_with_its_results_and_a_withdrawal_wait_for_the_block_of_an_earlier_job() {
    let mut backlog = backlog([
        job(ANN, 1),
        WaitingFact::Withdraw("count@1.0.0".to_owned()),
        rerun(ANN, 2, Some(1)),
        of(Cert, ANN, 2),
        WaitingFact::Withdraw("other@1.0.0".to_owned()),
    ]);

    assert_eq!(cut(&mut backlog, &[1]), [5]);
    assert_eq!(cut(&mut backlog, &[]), [1]);
    assert_eq!(cut(&mut backlog, &[]), [2, 3, 4]);
}

#[test]
fn a_small_job_is_in_the_next_block_however_many_entries_of_another_key_wait() {
    let mut backlog = backlog(vec![of(Cert, ANN, 1); 2000]);
    queue(
        &mut backlog,
        100,
        [job(BOB, 2), of(Cert, BOB, 2), of(Done, BOB, 2)],
    );

    let expected: Vec<i64> = (1..=497).chain(2001..=2003).collect();
    assert_eq!(cut(&mut backlog, &[]), expected);
}

#[test]
fn keys_whose_entries_fill_a_block_each_take_turns() {
    let mut backlog = Backlog::default();
    queue(&mut backlog, 3 << 20, vec![of(Cert, ANN, 1); 3]);
    queue(&mut backlog, 100, vec![of(Cert, BOB, 2); 600]);

    let sizes = [(); 5].map(|()| cut(&mut backlog, &[]).len());
    assert_eq!(sizes, [1, 500, 1, 100, 1]);
}

#[test]
fn a_job_does_not_overtake_a_program() {
    let mut backlog = backlog([of(Cert, ANN, 1)]);
    queue(&mut backlog, 3 << 20, [WaitingFact::Other]);
    queue(&mut backlog, 100, [job(BOB, 2)]);

    assert_eq!([(); 3].map(|()| cut(&mut backlog, &[])), [[1], [2], [3]]);
}

#[test]
fn a_ban_waits_for_earlier_votes_and_later_votes_wait_for_its_end() {
    let mut backlog = backlog(vec![of(Cert, ANN, 1); 600]);
    let later = [
        WaitingFact::Ban,
        of(Cert, BOB, 2),
        WaitingFact::Unban,
        of(Cert, BOB, 2),
    ];
    queue(&mut backlog, 100, later);

    let first: Vec<i64> = (1..=499).chain([602]).collect();
    assert_eq!(cut(&mut backlog, &[]), first);
    let second: Vec<i64> = (500..=601).chain([603, 604]).collect();
    assert_eq!(cut(&mut backlog, &[]), second);
}

#[test]
fn evidence_and_bans_wait_for_a_job_that_is_being_copied_only_if_they_must() {
    let mut backlog = backlog([
        job(ANN, 1),
        WaitingFact::Ban,
        WaitingFact::Evidence(Some(JobId([1; 32]))),
    ]);
    assert_eq!(cut(&mut backlog, &[1]), [2]);

    let mut backlog = self::backlog([
        job(ANN, 1),
        of(Cert, ANN, 1),
        WaitingFact::Ban,
        of(Cert, BOB, 2),
        WaitingFact::Unban,
        of(Cert, BOB, 2),
    ]);
    assert_eq!(cut(&mut backlog, &[1]), [4]);
    assert_eq!(cut(&mut backlog, &[]), [1, 2, 3, 5, 6]);
}

#[test]
fn a_void_and_the_new_certificate_wait_for_a_job_that_took_the_old_one() {
    let mut backlog = backlog([
        job(ANN, 2),
        of(Reuse, ANN, 2),
        of(Void, ANN, 1),
        of(Cert, ANN, 1),
        of(Void, BOB, 3),
    ]);

    assert_eq!(cut(&mut backlog, &[1]), [5]);
    assert_eq!(cut(&mut backlog, &[]), [1, 2, 3, 4]);
}
