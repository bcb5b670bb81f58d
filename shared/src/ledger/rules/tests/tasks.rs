//! Cert, Fail and Void entries.

use super::*;
use crate::ledger::entry::ban::Ban;
use crate::ledger::entry::done::DoneReason;
use crate::vote::cert::Cert;

fn good(task: u32) -> Cert {
    cert(&job(), task, &[0, 0, 1])
}

#[test]
fn a_banned_node_votes_again_when_its_ban_has_ended_or_is_taken_back() {
    let mut book = TestLedger::with_job();
    let entry = good(0).encode(chain());
    let ban = |banned, until_ms| {
        let ban = Ban {
            node_key: node(2).node_key(),
            banned,
            until_ms,
            evidence_index: None,
            reason: "it lied".to_owned(),
        };
        ban.encode(chain())
    };
    let now = book.now();
    book.clone().add(&[ban(true, Some(now)), entry.clone()]);
    book.add(&[ban(true, None)]);
    book.add(&[ban(false, None), entry]);
}

/// A Void for the Cert of task 0, which is entry `cert_index`.
fn void_at(cert_index: u64) -> Vec<u8> {
    void(&good(0), cert_index).encode(chain())
}

#[test]
fn a_void_lets_its_task_be_decided_once_more_even_after_the_end() {
    let mut book = TestLedger::with_job();
    let index = book.log.len() as u64;
    book.add(&[good(0).encode(chain())]);
    let done = done_of(id_of(&job()), 1, 0, DoneReason::Stopped);
    book.add(&[done.encode(chain())]);
    book.add(&[void_at(index)]);
    assert_eq!(book.facts.jobs[&id_of(&job())].accepted, 0);
    assert_eq!(book.refuses(&[void_at(index)]), "void_cert");
    assert_eq!(book.refuses(&[good(1).encode(chain())]), "after_done");
    book.add(&[good(0).encode(chain())]);
    assert_eq!(book.refuses(&[good(0).encode(chain())]), "task_once");
}

#[test]
fn a_cert_can_be_void_within_its_own_block() {
    let mut book = TestLedger::with_job();
    let index = book.log.len() as u64;
    let entries = [good(0).encode(chain()), void_at(index)];
    book.add(&entries);
    assert!(book.facts.tasks.get(&(id_of(&job()), 0)).unwrap().void);
}
