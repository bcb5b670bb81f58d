//! What a client makes of a server whose storage nodes are behind or silent.

use super::*;
use crate::error::MissingEvidence;
use crate::log::reader::{self, LogReader};
use shared::api::problem::{Problem, ProblemCode};
use shared::ledger::log::policy_text::{QuorumPolicy, Witness};

/// A server that gives each path its own answer.
struct Server<F> {
    name: &'static str,
    answer: F,
}

impl<F: Fn(&str) -> Result<Option<Vec<u8>>, ClientError>> LogPaths for Server<F> {
    async fn read(&self, path: &str, _max: u64) -> Result<Option<Bytes>, ClientError> {
        Ok((self.answer)(path)?.map(Bytes::from))
    }

    fn name(&self) -> String {
        self.name.to_owned()
    }

    fn catch_up(&self) -> CatchUp {
        CatchUp {
            pauses: 0,
            pause: Duration::ZERO,
        }
    }

    async fn wait(&self, _time: Duration) {}
}

fn busy() -> ClientError {
    ClientError::Refused(Box::new(Problem::new(ProblemCode::Busy, "")))
}

/// A coordinator that knows the `newest` checkpoint, and reads the rest from a `lagging` node.
fn coordinator(newest: &ShownLedger, lagging: &ShownLedger) -> impl LogPaths {
    Server {
        name: "the coordinator",
        answer: |path: &str| match path {
            "checkpoint" => Ok(newest.answer(path)),
            _ => Ok(lagging.answer(path)),
        },
    }
}

#[track_caller]
fn assert_lacks<T: std::fmt::Debug>(read: Result<T, impl Into<LedgerError>>, wanted: &str) {
    let error = read.map_err(Into::into).unwrap_err();
    match error.missing_evidence() {
        Some(MissingEvidence::Part { part, .. }) => assert!(part.starts_with(wanted), "{part}"),
        _ => panic!("{error:?}"),
    }
}

#[test]
fn the_parts_that_a_lagging_node_lacks_are_missing_and_break_no_rule() {
    let (newest, lagging) = (ledger(&[1, 2, 3]), ledger(&[1]));
    let kept = visit(None, &lagging).unwrap();
    let server = coordinator(&newest, &lagging);

    assert_lacks(at_once(accept_newest(&server, Some(kept), NOW)), "tile/0/");
    let log = LogReader::new(&server, newest.book.size());
    assert_lacks(at_once(log.bundle(0)), "tile/entries/");
    assert_lacks(at_once(reader::certificate(&server, 3)), "certificates/3");
}

#[test]
fn a_head_is_not_refused_for_the_policy_of_a_lagging_node() {
    let mut lagging = ledger(&[1]);
    lagging.book.add(&[policy_of_three(1).encode(chain())]);
    let mut newest = lagging.clone();
    newest.book.add(&[ban(2)]);
    // The policy of the lagging node asks for three cosignatures, and the head has two.
    let server = coordinator(&newest, &lagging);
    assert_lacks(at_once(accept_newest(&server, None, NOW)), "the blocks");

    let refused = visit(None, &newest);
    assert!(matches!(refused, Err(HeadError::Uncertified(_))));
}

#[test]
fn notices_that_cannot_be_read_are_not_taken_for_none() {
    let shown = ledger(&[1]);
    let server = Server {
        name: "the coordinator",
        answer: |path: &str| match path {
            "restored" => Err(busy()),
            _ => Ok(shown.answer(path)),
        },
    };
    let visited = at_once(accept_newest(&server, None, NOW));
    assert!(matches!(
        visited,
        Err(HeadError::Ledger(LedgerError::Client(_)))
    ));
}

#[test]
fn a_rollback_is_not_proven_while_a_quorum_of_storage_nodes_is_silent() {
    const URLS: [&str; 3] = ["http://s1", "http://s2", "http://s3"];
    let embedded = quorum_policy();
    let nodes = embedded.witnesses().iter().zip(URLS);
    let nodes = nodes.map(|(node, url)| Witness {
        url: Some(url.to_owned()),
        ..node.clone()
    });
    let policy = QuorumPolicy::new(embedded.log().clone(), nodes.collect(), "storage", 2).unwrap();

    let short = ledger(&[1, 2]);
    let kept = visit(None, &ledger(&[1, 2, 3])).unwrap();
    let lost = contradiction(&kept, &short);
    let judged = |silent: &[&'static str], lost: &Contradiction| {
        let others = silent.iter().map(|name| Server {
            name,
            answer: |_: &str| Err(busy()),
        });
        at_once(judge_rollback(others, &policy, lost)).unwrap()
    };
    assert_eq!(judged(&URLS[..2], &lost), Shortfall::Unconfirmed);
    assert_eq!(judged(&[URLS[0], "http://former"], &lost), ROLLBACK);
    assert_eq!(judged(&URLS, &cosigned_later(&short, lost)), ROLLBACK);
}
