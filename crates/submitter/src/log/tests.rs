//! What a client accepts and keeps of a ledger, from the first visit on.

mod outages;

use super::error::{HeadError, LedgerError};
use super::growth::{Shortfall, by_size, check_growth, judge_rollback};
use super::head::{accept_newest, compare, newest};
use super::{CatchUp, LogPaths, restored};
use crate::error::ClientError;
use bytes::Bytes;
use futures_util::FutureExt as _;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, UnixMs};
use shared::ledger::fixture::{
    ORIGIN, ShownLedger, TestLedger, ban, chain, cosign_key, leader, log_key, policy_of_three,
    quorum_policy,
};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::cosignature::cosign;
use shared::ledger::log::pinned::PinnedLedger;
use shared::ledger::log::restore_notice::{Restoration, RestoreNotice};
use shared::ledger::verify::{Contradiction, ContradictionKind};
use std::cell::Cell;
use std::time::Duration;

const NOW: UnixMs = UnixMs(1_800_000_000_000);

impl LogPaths for ShownLedger {
    async fn read(&self, path: &str, _max: u64) -> Result<Option<Bytes>, ClientError> {
        Ok(self.answer(path).map(Bytes::from))
    }

    fn name(&self) -> String {
        "the test".to_owned()
    }

    fn catch_up(&self) -> CatchUp {
        CatchUp {
            pauses: 1,
            pause: Duration::ZERO,
        }
    }

    async fn wait(&self, _time: Duration) {}
}

fn at_once<T>(future: impl Future<Output = T>) -> T {
    let output = future.now_or_never();
    output.expect("the test's ledger answers at once")
}

/// A ledger with a job and a block for each of these bans.
fn ledger(bans: &[u8]) -> ShownLedger {
    let mut book = TestLedger::with_job();
    for number in bans {
        book.add(&[ban(*number)]);
    }
    ShownLedger::new(book)
}

/// What is kept after a visit.
fn visit(kept: Option<&PinnedLedger>, shown: &ShownLedger) -> Result<PinnedLedger, HeadError> {
    let (_, accepted) = at_once(accept_newest(shown, kept.cloned(), NOW))?;
    Ok(accepted.pinned)
}

fn contradiction(kept: &PinnedLedger, shown: &ShownLedger) -> Contradiction {
    match visit(Some(kept), shown) {
        Err(HeadError::Contradiction(contradiction)) => {
            assert_eq!(contradiction.kept.to_string(), kept.certificate);
            assert_eq!(contradiction.found.to_string(), shown.head());
            *contradiction
        }
        other => panic!("{other:?}"),
    }
}

fn explained(kept: &PinnedLedger, shown: &ShownLedger) -> Option<(Restoration, u64)> {
    at_once(async {
        let (found, _) = newest(shown, None).await.unwrap();
        restored::explain(shown, kept, &found).await.unwrap()
    })
}

#[test]
fn the_first_visit_pins_the_policy_that_certifies_the_head() {
    let mut shown = ledger(&[1]);
    let kept = visit(None, &shown).unwrap();
    assert_eq!(kept.texts(), [quorum_policy().to_string()]);
    assert_eq!((kept.certificate, kept.at_ms), (shown.head(), NOW));
    shown.cosigners = vec![2];
    let refused = visit(None, &shown);
    assert!(matches!(refused, Err(HeadError::Uncertified(_))));
}

/// A ledger whose first answer about the policy does not fit the checkpoint that was read before.
struct ChangingLedger {
    shown: ShownLedger,
    first_policy: Cell<Option<String>>,
}

impl LogPaths for ChangingLedger {
    async fn read(&self, path: &str, max: u64) -> Result<Option<Bytes>, ClientError> {
        let other = (path == "policy").then(|| self.first_policy.take());
        match other.flatten() {
            Some(text) => Ok(Some(text.into())),
            None => self.shown.read(path, max).await,
        }
    }

    fn name(&self) -> String {
        self.shown.name()
    }

    fn catch_up(&self) -> CatchUp {
        self.shown.catch_up()
    }

    async fn wait(&self, _time: Duration) {}
}

#[test]
fn a_policy_that_changes_during_the_first_visit_is_read_again() {
    let changing = ChangingLedger {
        shown: ledger(&[1]),
        first_policy: Cell::new(Some(policy_of_three(1).text)),
    };
    let (found, accepted) = at_once(accept_newest(&changing, None, NOW)).unwrap();
    assert_eq!(found.to_string(), changing.shown.head());
    assert_eq!(accepted.pinned.texts(), [quorum_policy().to_string()]);
}

#[test]
fn a_newer_head_is_kept_if_it_is_certified() {
    let kept = visit(None, &ledger(&[1])).unwrap();
    let mut grown = ledger(&[1, 2]);
    let now = visit(Some(&kept), &grown).unwrap();
    assert_eq!(now.certificate, grown.head());
    assert_eq!(now.texts(), kept.texts());
    grown.cosigners = vec![3];
    let refused = visit(Some(&kept), &grown);
    assert!(matches!(refused, Err(HeadError::Uncertified(_))));
}

#[test]
fn an_older_head_another_root_and_a_rewritten_log_contradict_the_kept_head() {
    let kept = visit(None, &ledger(&[1, 2])).unwrap();
    for (found, kind) in [
        (ledger(&[1]), ContradictionKind::Rollback),
        (ledger(&[1, 3]), ContradictionKind::Fork),
        (ledger(&[1, 3, 4]), ContradictionKind::Fork),
    ] {
        assert_eq!(contradiction(&kept, &found).kind, kind);
    }
}

#[test]
fn a_proof_may_have_an_older_head_of_the_same_log() {
    let shown = ledger(&[1, 2]);
    let kept = visit(None, &shown).unwrap();
    let compared = |found: &ShownLedger| {
        let note = found.book.certified(found.book.size());
        at_once(compare(&shown, Some(kept.clone()), &note, NOW))
    };
    assert_eq!(compared(&ledger(&[1])).unwrap(), kept);
    let forked = compared(&ledger(&[3]));
    assert!(matches!(forked, Err(HeadError::Contradiction(_))));
}

#[test]
fn the_head_of_a_proof_belongs_to_the_log_of_the_newest_head_or_is_refused() {
    let [older, newest, forked] = [ledger(&[1]), ledger(&[1, 2]), ledger(&[3])];
    let compared = |one: &ShownLedger, other: &ShownLedger| {
        let [one, other] = [one, other].map(|shown| shown.book.certified(shown.book.size()));
        let [old, new] = by_size(&one, &other).unwrap();
        at_once(check_growth(&newest, &quorum_policy(), old, new))
    };
    compared(&newest, &older).unwrap();
    compared(&older, &newest).unwrap();
    let refused = compared(&newest, &forked);
    assert!(matches!(refused, Err(HeadError::Contradiction(_))));
}

#[test]
fn another_ledger_is_not_taken_for_the_kept_one() {
    let shown = ledger(&[1]);
    let other = Checkpoint {
        origin: "other.example/ledger".to_owned(),
        size: 1,
        root: Digest([1; 32]),
    };
    let kept = PinnedLedger {
        certificate: other.sign(&log_key()).unwrap().to_string(),
        ..visit(None, &shown).unwrap()
    };
    let refused = visit(Some(&kept), &shown);
    assert!(matches!(refused, Err(HeadError::OtherLedger { .. })));
}

#[test]
fn a_newer_policy_counts_only_with_the_certificate_of_the_old_one() {
    let mut shown = ledger(&[1]);
    let first = visit(None, &shown).unwrap();
    let kept = visit(Some(&first), &shown).unwrap();
    assert!(kept.newest.is_some(), "the search begins at this block");
    shown.book.add(&[policy_of_three(1).encode(chain())]);
    let changed = shown.book.size();
    shown.book.add(&[ban(2)]);
    // Without its certificate the old policy stays in force.
    let old = visit(Some(&kept), &shown).unwrap();
    assert_eq!(old.policies, kept.policies);
    let forged = shown.book.cosigned(changed, &[2]).to_string();
    shown.certificates.insert(3, forged);
    let Err(HeadError::Ledger(LedgerError::Broken { rule, .. })) = visit(Some(&kept), &shown)
    else {
        panic!("the old quorum has not signed it");
    };
    assert_eq!(rule, "certificate");

    let certificate = shown.book.certified(changed).to_string();
    shown.certificates.insert(3, certificate);
    let refused = visit(Some(&kept), &shown);
    assert!(matches!(refused, Err(HeadError::Uncertified(_))));
    shown.cosigners = vec![1, 2, 3];
    let new = visit(Some(&kept), &shown).unwrap();
    assert_eq!(
        new.texts(),
        [quorum_policy().to_string(), policy_of_three(1).text]
    );
    // The command line keeps no block, and a browser none from its first visit.
    assert_eq!(first.newest, None);
    let found = visit(Some(&first), &shown).unwrap();
    assert_eq!(found.policies, new.policies);
}

#[test]
fn a_new_leader_with_its_own_epoch_changes_nothing_for_clients() {
    let mut shown = ledger(&[1]);
    let kept = visit(None, &shown).unwrap();
    let (book, entries) = (&mut shown.book, [ban(2)]);
    let (policy, now) = (book.policy_sha256(), book.now());
    let tip = &book.facts.tip;
    let cut = tip.cut(&entries, policy, leader().leader_key(), 2, now);
    let header = cut.header.sign(chain(), &leader());
    let (facts, _) = book.check(&header, &entries).unwrap();
    book.facts = facts;
    book.log.extend(entries);
    book.log.push(header);
    let now = visit(Some(&kept), &shown).unwrap();
    assert_eq!(now.certificate, shown.head());
}

/// What the operator of a ledger that goes on from this copy declares.
fn notice(copy: &ShownLedger) -> RestoreNotice {
    RestoreNotice {
        epoch: 7,
        time_ms: NOW,
        size: copy.book.size(),
        root: copy.book.facts.tip.tree.root(),
        reason: "the disk failed".to_owned(),
    }
}

#[test]
fn a_declared_loss_can_be_accepted_and_excuses_no_later_one() {
    let (whole, copy) = (ledger(&[1, 2, 3]), ledger(&[1]));
    let kept = visit(None, &whole).unwrap();
    let mut shown = ledger(&[1, 4, 5, 6]);
    assert_eq!(contradiction(&kept, &shown).kind, ContradictionKind::Fork);
    assert_eq!(explained(&kept, &shown), None);
    shown.notices = vec![notice(&copy)];
    let (restoration, lost) = explained(&kept, &shown).unwrap();
    assert_eq!(lost, whole.book.size() - copy.book.size());
    let found = shown.book.certified(shown.book.size());
    let accepting = restored::accept(&shown, kept.clone(), &restoration, &found, NOW);
    let accepted = at_once(accepting).unwrap().pinned;
    assert_eq!(accepted.texts(), kept.texts());
    assert_eq!(
        (&accepted.certificate, accepted.restored),
        (&shown.head(), 7)
    );
    visit(Some(&accepted), &shown).unwrap();

    let mut again = ledger(&[1, 7, 8]);
    again.notices = shown.notices;
    let lost = contradiction(&accepted, &again);
    assert_eq!(lost.kind, ContradictionKind::Rollback);
    assert_eq!(explained(&accepted, &again), None);
}

#[test]
fn a_notice_that_is_older_than_the_kept_head_excuses_no_loss() {
    // This client had seen nothing of what was lost.
    let first = visit(None, &ledger(&[])).unwrap();
    let mut shown = ledger(&[1, 2]);
    shown.notices = vec![notice(&ledger(&[1]))];
    let kept = visit(Some(&first), &shown).unwrap();
    let mut rewritten = ledger(&[1, 3, 4]);
    rewritten.notices = shown.notices;
    let found = contradiction(&kept, &rewritten);
    assert_eq!(found.kind, ContradictionKind::Fork);
    assert_eq!(explained(&kept, &rewritten), None);
}

const ROLLBACK: Shortfall = Shortfall::Contradiction(ContradictionKind::Rollback);

/// What a rollback is for a client that can ask these other servers.
fn judged(others: &[&ShownLedger], lost: &Contradiction) -> Shortfall {
    let others = others.iter().map(|other| (*other).clone());
    at_once(judge_rollback(others, &quorum_policy(), lost)).unwrap()
}

#[test]
fn a_server_is_only_behind_if_another_one_has_the_rest_and_nobody_has_cosigned_since() {
    let (whole, short) = (ledger(&[1, 2, 3]), ledger(&[1, 2]));
    let kept = visit(None, &whole).unwrap();
    let lost = contradiction(&kept, &short);
    assert_eq!(judged(&[&short, &whole], &lost), Shortfall::Behind);
    assert_eq!(judged(&[&short], &lost), ROLLBACK);
    assert_eq!(judged(&[], &lost), ROLLBACK);
    let forked = contradiction(&kept, &ledger(&[4]));
    assert_eq!(
        judged(&[&whole], &forked),
        Shortfall::Contradiction(ContradictionKind::Fork)
    );

    assert_eq!(judged(&[&whole], &cosigned_later(&short, lost)), ROLLBACK);
}

/// The loss, if storage nodes have cosigned the `short` ledger after the kept one.
fn cosigned_later(short: &ShownLedger, lost: Contradiction) -> Contradiction {
    let mut later = short.book.cosigned(short.book.size(), &[]);
    for number in [1, 3] {
        let name = format!("{ORIGIN}/s{number}");
        let line = cosign(&name, &cosign_key(number), later.text(), u32::MAX.into());
        later.push(line.unwrap());
    }
    Contradiction {
        found: later,
        ..lost
    }
}
