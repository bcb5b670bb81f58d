//! The helper of private sums, against a leader that asks for whatever it likes.

use super::over_http::serve;
use super::world::{World, chain, settings};
use crate::error::{Result, StorageError};
use crate::helper::{Helper, distrust_if_copied};
use crate::wire::{HelperTotal, MakeTotal, OpenSum, Refusal, ReportCheck, VerifyReports};
use crate::{LinkError, RemoteNode, RemoteSettings};
use private_sums::aggregator::{Aggregator, Rejection, Secrets, Waiting};
use private_sums::encryption::HpkeSecret;
use private_sums::{PrivateSum, Step};
use shared::api::problem::ProblemCode;
use shared::ids::Digest;
use shared::ledger::fixture::{self, sums};
use shared::sum::{Admission, Epsilon, OpenQuestion, Signed, Study};

const LEADER_SEED: [u8; 32] = [5; 32];

/// A ledger with a study whose helper is its only storage node.
struct WithStudy {
    world: World,
    study: Study,
}

impl WithStudy {
    async fn new(mut study: Study) -> Self {
        let mut world = World::begun(1).await;
        "s1".clone_into(&mut study.helper.name);
        study.helper.key = world.first().ack_key();
        world
            .add(1, &[sums::signed_study(&study).bytes().to_vec()])
            .await;
        Self { world, study }
    }

    fn helper(&self) -> Helper<'_> {
        Helper {
            node: self.world.first(),
            chain: chain(),
        }
    }

    /// The leader of a question whose keys the helper has signed.
    async fn open(&self, nonce: u8) -> Result<Aggregator> {
        let study = sums::signed_study(&self.study);
        let question = Signed::sign(
            sums::question(&self.study, nonce),
            chain(),
            &fixture::submitter(),
        );
        let request = OpenSum {
            study: study.bytes().to_vec(),
            question: question.bytes().to_vec(),
            leader_hpke_key: HpkeSecret::derive(&LEADER_SEED).public(),
        };
        let opened = self.helper().open(request).await?;
        let opening = Signed::decode(chain(), &opened.opening).unwrap();
        let secrets = Secrets::of_leader(LEADER_SEED, &opening, &opened.verify_key).unwrap();
        let sum = PrivateSum::new(chain(), study, OpenQuestion { question, opening });
        Ok(Aggregator::new(sum.unwrap(), &secrets))
    }

    /// Like [`open`](Self::open), with the question on the ledger.
    async fn ask(&mut self, nonce: u8) -> Aggregator {
        let leader = self.open(nonce).await.unwrap();
        self.world.add(1, &[leader.sum.open.encode()]).await;
        leader
    }

    async fn verify(&self, leader: &Aggregator, reports: &[Waiting]) -> Result<Vec<ReportCheck>> {
        let reports = reports
            .iter()
            .map(|report| report.for_helper.clone().into())
            .collect();
        self.helper()
            .verify(VerifyReports {
                question: leader.sum.open.id(),
                reports,
            })
            .await
    }

    /// Asks for the total of these reports.
    async fn total(
        &self,
        leader: &Aggregator,
        reports: &[Waiting],
        share: &[u8],
    ) -> Result<HelperTotal> {
        let xor = |at: usize| {
            reports
                .iter()
                .fold(0, |sum, report| sum ^ report.hash.0[at])
        };
        let request = MakeTotal {
            question: leader.sum.open.id(),
            reports: reports.len().try_into().unwrap(),
            checksum: Digest(std::array::from_fn(xor)),
            leader_share_sha256: Digest::of(share),
        };
        self.helper().total(request).await
    }
}

/// A new report of an admitted contributor, after the leader's first step.
fn report(leader: &Aggregator, contributor: u8, is_forged: bool) -> Waiting {
    let (sum, key) = (&leader.sum, fixture::node(contributor));
    let Ok(Step::Measured(measurement)) = sum.plan.read("score\n42\n".into()) else {
        panic!("the file is right");
    };
    let shard = if is_forged {
        PrivateSum::forged_report
    } else {
        PrivateSum::report
    };
    let made = shard(
        sum,
        &measurement,
        key.submitter_key(),
        platform::entropy::random_bytes(),
    )
    .unwrap();
    let admission = Admission {
        study_id: sum.study.id(),
        contributor_key: key.submitter_key(),
        owner_key: sum.study.owner_key,
    };
    let admission = Signed::sign(admission, chain(), &fixture::submitter());
    let body = made.body(Signed::sign(made.report.clone(), chain(), &key).bytes());
    leader.receive(&body, admission.bytes().to_vec()).unwrap()
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(answer: Result<T>, part: &str) {
    let error = answer.unwrap_err();
    assert!(
        matches!(&error, StorageError::Refused(Refusal::Sum(words)) if words.contains(part)),
        "{error}"
    );
}

#[tokio::test]
async fn each_key_counts_once_and_a_repeated_report_gets_the_same_answer() {
    let mut with = WithStudy::new(sums::study()).await;
    let leader = with.ask(1).await;
    let honest = [1, 2, 3].map(|contributor| report(&leader, contributor, false));
    let first = with.verify(&leader, &honest).await.unwrap();
    assert!(first.iter().all(ReportCheck::is_ok), "{first:?}");
    with.world.restart(0).await;
    assert_eq!(with.verify(&leader, &honest).await.unwrap(), first);

    let mut stranger = report(&leader, 5, false);
    stranger
        .for_helper
        .admission
        .clone_from(&honest[0].for_helper.admission);
    let others = [
        report(&leader, 1, false),
        report(&leader, 4, true),
        stranger,
    ];
    assert_eq!(
        with.verify(&leader, &others).await.unwrap(),
        [
            Rejection::Duplicate,
            Rejection::Invalid,
            Rejection::NotAdmitted
        ]
        .map(Err)
    );
    with.total(&leader, &honest, b"share").await.unwrap();
}

#[tokio::test]
async fn there_is_one_total_of_enough_reports() {
    let mut with = WithStudy::new(sums::study()).await;
    let leader = with.ask(1).await;
    let all = [1, 2, 3, 4].map(|contributor| report(&leader, contributor, false));
    with.verify(&leader, &all[..2]).await.unwrap();
    assert_refused(
        with.total(&leader, &all[..2], b"share").await,
        "the study demands 3",
    );
    assert_refused(
        with.total(&leader, &all[..3], b"share").await,
        "different reports",
    );
    with.verify(&leader, &all[2..3]).await.unwrap();
    assert_refused(
        with.total(&leader, &all[1..], b"share").await,
        "different reports",
    );

    let total = with.total(&leader, &all[..3], b"share").await.unwrap();
    with.world.restart(0).await;
    assert_eq!(
        with.total(&leader, &all[..3], b"share").await.unwrap(),
        total
    );
    assert_refused(
        with.total(&leader, &all[..3], b"another").await,
        "has its total",
    );
    assert_refused(with.verify(&leader, &all[3..]).await, "has its total");
    assert_refused(with.total(&leader, &all, b"share").await, "has its total");
}

#[tokio::test]
async fn an_older_database_gives_no_second_total() {
    let mut with = WithStudy::new(sums::study()).await;
    let (recorded, restored) = (with.ask(1).await, with.ask(2).await);
    let total = sums::total_entry(&recorded.sum.open, 3, &with.world.first().keys().ack);
    with.world.add(1, &[total]).await;
    assert_refused(with.verify(&recorded, &[]).await, "has its total");

    with.verify(&restored, &[]).await.unwrap();
    with.world.first().close().await;
    let database = settings(&with.world.folder, 1)
        .directory
        .join("storage.sqlite");
    crate::distrust_copy(&database).await.unwrap();
    with.world.restart(0).await;
    assert_refused(with.verify(&restored, &[]).await, "no longer has the keys");
}

#[tokio::test]
async fn a_copied_folder_gives_no_total() {
    let mut with = WithStudy::new(sums::study()).await;
    let leader = with.ask(1).await;
    let (own, other) = (
        settings(&with.world.folder, 1).directory,
        with.world.folder.path(),
    );
    for _ in 0..2 {
        distrust_if_copied(with.world.first(), &own).await.unwrap();
    }
    with.verify(&leader, &[]).await.unwrap();
    std::fs::copy(own.join("place"), other.join("place")).unwrap();
    distrust_if_copied(with.world.first(), other).await.unwrap();
    assert_refused(with.verify(&leader, &[]).await, "no longer has the keys");
}

#[tokio::test]
async fn the_helper_keeps_the_budget_whatever_the_leader_asks() {
    let study = Study {
        epsilon: Epsilon(1000),
        budget: Epsilon(1999),
        ..sums::study()
    };
    let mut with = WithStudy::new(study).await;
    // The leader gets more keys while there is budget, and keeps them off the ledger.
    let (unrecorded, same_question) = (with.open(2).await.unwrap(), with.open(1).await.unwrap());
    let leader = with.ask(1).await;
    assert_refused(with.open(3).await, "budget of scores is spent");

    let error = with
        .verify(&unrecorded, &[report(&unrecorded, 1, false)])
        .await
        .unwrap_err();
    assert!(
        matches!(error, StorageError::Refused(Refusal::Behind)),
        "{error}"
    );
    let verdicts = with
        .verify(&leader, &[report(&same_question, 1, false)])
        .await;
    assert_eq!(verdicts.unwrap(), [Err(Rejection::Malformed)]);
}

#[tokio::test]
async fn only_the_leader_may_ask_and_only_a_node_that_is_an_aggregator() {
    let mut with = WithStudy::new(sums::study()).await;
    with.world.clock = platform::clock::Clock::System;
    with.world.restart(0).await;
    let address = serve(with.world.nodes[0].clone()).await;
    let question = sums::open_question(&with.study, 1);
    let ask = async |key| {
        let settings = RemoteSettings {
            address: address.clone(),
            ca: None,
            chain: chain(),
            key,
            ack_key: None,
        };
        let node = RemoteNode::new(settings).unwrap();
        let open = OpenSum {
            study: Vec::new(),
            question: Vec::new(),
            leader_hpke_key: question.opening.leader_hpke_key,
        };
        let verify = VerifyReports {
            question: question.id(),
            reports: Vec::new(),
        };
        let total = MakeTotal {
            question: question.id(),
            reports: 3,
            checksum: Digest::NONE,
            leader_share_sha256: Digest::NONE,
        };
        [
            node.check_is_helper().await.unwrap_err(),
            node.open_sum(&open).await.unwrap_err(),
            node.verify_reports(&verify).await.unwrap_err(),
            node.make_total(&total).await.unwrap_err(),
        ]
    };
    for error in ask(fixture::leader()).await {
        assert!(
            matches!(
                error,
                LinkError::Refused {
                    refusal: Refusal::NoAggregator,
                    ..
                }
            ),
            "{error}"
        );
    }
    for key in [fixture::submitter(), with.world.first().keys().ack.clone()] {
        for error in ask(key).await {
            assert!(
                matches!(&error, LinkError::Problem { problem, .. } if problem.code == ProblemCode::Forbidden),
                "{error}"
            );
        }
    }
}
