//! What the leader of private sums checks by itself. These servers have no helper, so the test
//! plays its part.

use platform::clock::Clock;
use platform::entropy::random_bytes;
use private_sums::aggregator::Secrets;
use private_sums::encryption::HpkeSecret;
use private_sums::{PrivateSum, Step};
use reqwest::Method;
use shared::api::Page;
use shared::api::problem::ProblemCode;
use shared::api::quotas::{KeyUsage, Limit, SetQuota};
use shared::api::sums::{
    ChangeContributors, CloseQuestion, Contributor, PostQuestion, PostStudy, QuestionState,
    QuestionView, ReportState, ReportView, SignedAdmission, StudyView,
};
use shared::ids::{RequestNonce, UnixMs};
use shared::ledger::fixture::{ack_key, sums};
use shared::sum::{Admission, Epsilon, OpenQuestion, Question, Signed, Study};
use std::time::Duration;
use tests::asked::Answer;
use tests::server::TestServer;
use tests::small_disk::SmallDisk;
use tests::temp_dir::temp_dir;
use tests::user::TestUser;

/// Shorter than the lease of a test server.
const OPEN_MS: u64 = 1_800_000;

fn question(server: &TestServer, study: &Signed<Study>, collector: &TestUser) -> Signed<Question> {
    let question = Question {
        study_id: study.id(),
        nonce: random_bytes(),
        collector_key: collector.key(),
        closes_ms: server.clock.now().plus(OPEN_MS),
        ..sums::question(study, 0)
    };
    Signed::sign(question, server.chain, collector.secret())
}

/// Records the study `scores` and a question, which spends all its budget.
pub(super) async fn open_sum(server: &TestServer, owner: &TestUser) -> PrivateSum {
    let study = record_study(server, owner, 1).await;
    let sum = record_question(server, &study, owner).await;
    server.until_stored().await;
    sum
}

async fn record_study(server: &TestServer, owner: &TestUser, questions: u32) -> Signed<Study> {
    let study = Study {
        owner_key: owner.key(),
        epsilon: Epsilon(1000),
        budget: Epsilon(1000 * questions),
        ..sums::study()
    };
    let study = Signed::sign(study, server.chain, owner.secret());
    server.store.study_add(&server.lease, &study).await.unwrap();
    study
}

async fn record_question(
    server: &TestServer,
    study: &Signed<Study>,
    owner: &TestUser,
) -> PrivateSum {
    let (question, store) = (question(server, study, owner), &server.store);
    let secrets = Secrets {
        hpke_seed: [1; 32],
        verify_key: [2; 32],
    };
    let leader = HpkeSecret::derive(&secrets.hpke_seed).public();
    let (opening, _) = secrets
        .open(server.chain, question.id(), leader, &ack_key(3))
        .unwrap();
    let sum = PrivateSum::new(
        server.chain,
        study.clone(),
        OpenQuestion { question, opening },
    )
    .unwrap();
    let record = store.study_get("scores").await.unwrap().unwrap();
    store
        .question_add(&server.lease, &record, &sum, &secrets, server.clock.now())
        .await
        .unwrap();
    sum
}

async fn admit_owner(sum: &PrivateSum, owner: &TestUser) {
    let admitted = admission(sum, owner, owner);
    let path = "studies/scores/contributors";
    owner.post(path, &admitted).await.ok::<StudyView>();
}

/// The body with which `signer` admits a contributor.
pub(super) fn admission(
    sum: &PrivateSum,
    signer: &TestUser,
    contributor: &TestUser,
) -> ChangeContributors {
    let admission = Admission {
        study_id: sum.study.id(),
        contributor_key: contributor.key(),
        owner_key: signer.key(),
    };
    let admission = Signed::sign(admission, sum.chain, signer.secret())
        .bytes()
        .to_vec();
    ChangeContributors {
        admit: vec![SignedAdmission { admission }],
        remove: Vec::new(),
    }
}

fn report(sum: &PrivateSum, contributor: &TestUser) -> Vec<u8> {
    let Ok(Step::Measured(measurement)) = sum.plan.read("score\n42\n".into()) else {
        panic!("the file is right");
    };
    let made = sum
        .report(&measurement, contributor.key(), random_bytes())
        .unwrap();
    made.body(Signed::sign(made.report.clone(), sum.chain, contributor.secret()).bytes())
}

async fn send(sum: &PrivateSum, sender: &TestUser, report: &[u8]) -> Answer {
    let ask = sender.ask(Method::PUT, &format!("questions/{}/report", sum.open.id()));
    ask.body("application/octet-stream", report).send().await
}

#[tokio::test]
async fn a_question_takes_no_report_from_its_closing_time_on() {
    let clock = Clock::manual(UnixMs(1_800_000_000_000));
    let server = TestServer::builder().clock(clock).start().await;
    let owner = server.submitter();
    let sum = open_sum(&server, &owner).await;
    let path = format!("questions/{}", sum.open.id());
    let state = async || owner.get(&path).await.ok::<QuestionView>().state;
    assert_eq!(state().await, QuestionState::Open);
    admit_owner(&sum, &owner).await;
    server.clock.advance(OPEN_MS);
    assert_eq!(
        send(&sum, &owner, &report(&sum, &owner)).await.code(),
        ProblemCode::SumConflict
    );
}

#[tokio::test]
async fn questions_that_wait_for_their_helper_leave_turns_to_others() {
    /// The leader works on 32 at once.
    const QUESTIONS: u32 = 36;
    let server = TestServer::start().await;
    let owner = server.submitter();
    let study = record_study(&server, &owner, QUESTIONS).await;
    let mut sums = Vec::new();
    for _ in 0..QUESTIONS {
        sums.push(record_question(&server, &study, &owner).await);
    }
    server.until_stored().await;
    admit_owner(&sums[0], &owner).await;
    for sum in &sums {
        let sent = send(sum, &owner, &report(sum, &owner)).await;
        assert_eq!(sent.ok::<ReportView>().state, ReportState::Waiting);
    }
    let each_says_why_it_waits = async {
        let mut looks = tokio::time::interval(Duration::from_millis(20));
        for sum in &sums {
            let path = format!("questions/{}", sum.open.id());
            while owner.get(&path).await.ok::<QuestionView>().reason.is_none() {
                looks.tick().await;
            }
        }
    };
    let limit = Duration::from_mins(1);
    tokio::time::timeout(limit, each_says_why_it_waits)
        .await
        .unwrap();
}

#[tokio::test]
#[ignore = "needs the right to mount"]
async fn reports_are_refused_while_the_disk_is_nearly_full() {
    let directory = temp_dir();
    let disk = SmallDisk::mount(directory.path());
    let server = TestServer::builder().disk(directory.path()).start().await;
    let owner = server.submitter();
    let sum = open_sum(&server, &owner).await;
    admit_owner(&sum, &owner).await;
    let report = report(&sum, &owner);
    disk.fill();
    let problem = send(&sum, &owner, &report).await.problem();
    assert!(problem.detail.contains("nearly full"), "{problem:?}");
    disk.make_room();
    let sent = send(&sum, &owner, &report).await;
    assert_eq!(sent.ok::<ReportView>().state, ReportState::Waiting);
}

on_both_databases! {
    async fn each_admitted_key_sends_one_report_while_the_question_is_open(server) {
        let [owner, ann, bob, eve] = [(); 4].map(|()| server.submitter());
        let sum = open_sum(&server, &owner).await;
        let path = "studies/scores/contributors";
        let forged = owner.post(path, &admission(&sum, &eve, &eve)).await;
        assert_eq!(forged.code(), ProblemCode::SumInvalid);
        for contributor in [&ann, &ann, &bob, &eve] {
            owner.post(path, &admission(&sum, &owner, contributor)).await.ok::<StudyView>();
        }
        let removal = ChangeContributors { admit: Vec::new(), remove: vec![eve.key()] };
        assert_eq!(owner.post(path, &removal).await.ok::<StudyView>().admitted, 2);
        assert_eq!(send(&sum, &eve, &report(&sum, &eve)).await.code(), ProblemCode::Forbidden);

        let first = report(&sum, &ann);
        for _ in 0..2 {
            assert_eq!(send(&sum, &ann, &first).await.ok::<ReportView>().state, ReportState::Waiting);
        }
        assert_eq!(send(&sum, &ann, &report(&sum, &ann)).await.code(), ProblemCode::SumConflict);
        let mut damaged = report(&sum, &bob);
        *damaged.last_mut().unwrap() ^= 1;
        for wrong in [first.as_slice(), &damaged, b"", b"\xff\xff"] {
            assert_eq!(send(&sum, &bob, wrong).await.code(), ProblemCode::SumInvalid);
        }
        let id = sum.open.id();
        assert_eq!(server.store.question_get(id).await.unwrap().unwrap().view.waiting, 1);
        let answered = format!("{path}?question={id}");
        for one in owner.get(&answered).await.ok::<Page<Contributor>>().items {
            assert_eq!(one.answered, Some(one.key == ann.key()));
        }
        assert_eq!(ann.get(&answered).await.code(), ProblemCode::Forbidden);
        // Contributors take no room from the nonces of submitters.
        for _ in 0..2 {
            let own = ann.ask(Method::GET, &format!("questions/{id}/report"));
            let own = own.with_nonce(RequestNonce([7; 16])).send().await;
            assert_eq!(own.ok::<ReportView>().state, ReportState::Waiting);
        }

        let close = async |without_total| {
            owner.post(&format!("questions/{id}/close"), &CloseQuestion { without_total }).await
        };
        assert_eq!(close(false).await.code(), ProblemCode::SumConflict);
        assert_eq!(close(true).await.ok::<QuestionView>().state, QuestionState::TooFew);
        let own = ann.get(&format!("questions/{id}/report")).await;
        assert_eq!(own.ok::<ReportView>().state, ReportState::Refused);
        assert_eq!(send(&sum, &bob, &report(&sum, &bob)).await.code(), ProblemCode::SumConflict);
    }

    async fn studies_questions_and_admissions_count_towards_the_quota(server) {
        let [owner, ann] = [(); 2].map(|()| server.submitter());
        let sum = open_sum(&server, &owner).await;
        admit_owner(&sum, &owner).await;
        let of_ann = admission(&sum, &owner, &ann);
        let (question, share) = (sum.open.encode(), sum.empty_aggregate().share);
        let kept = [sum.study.bytes(), &question, &share, &of_ann.admit[0].admission].concat();
        let usage: KeyUsage = owner.get(&format!("keys/{}/usage", owner.key())).await.ok();
        assert_eq!(usage.used.stored_bytes, kept.len() as u64);

        let stored_bytes = Some(Limit::AtMost(usage.used.stored_bytes));
        let quota = SetQuota { stored_bytes, ..SetQuota::default() };
        server.store.set_quota(owner.key(), &quota).await.unwrap();
        let path = "studies/scores/contributors";
        assert_eq!(owner.post(path, &of_ann).await.code(), ProblemCode::QuotaExceeded);
        let removal = ChangeContributors { admit: Vec::new(), remove: vec![owner.key()] };
        owner.post(path, &removal).await.ok::<StudyView>();
        assert_eq!(owner.post(path, &of_ann).await.ok::<StudyView>().admitted, 1);
    }

    async fn the_leader_keeps_the_rules_without_the_helper(server) {
        let [owner, stranger] = [(); 2].map(|()| server.submitter());
        let sum = open_sum(&server, &owner).await;
        let ask = async |collector: &TestUser| {
            let question = question(&server, &sum.study, collector).bytes().to_vec();
            collector.post("studies/scores/questions", &PostQuestion { question }).await.problem()
        };
        assert_eq!(ask(&stranger).await.code, ProblemCode::Forbidden);
        let spent = ask(&owner).await.detail;
        assert!(spent.contains("budget of scores is spent"), "{spent}");

        let create = async |study: Study| {
            let study = Signed::sign(study, server.chain, owner.secret()).bytes().to_vec();
            owner.post("studies", &PostStudy { study }).await.problem()
        };
        let other = Study { min_contributors: 2, ..(*sum.study).clone() };
        assert_eq!(create(other.clone()).await.code, ProblemCode::NameTaken);
        let most = Epsilon(1_000_000_000);
        let weak = Study { name: "weak".to_owned(), is_open: true, epsilon: most, budget: most, ..other.clone() };
        let refusal = create(weak).await.detail;
        assert!(refusal.contains("epsilon is at most 10"), "{refusal}");
        let without_noise = Study { is_open: true, epsilon: Epsilon(0), budget: Epsilon(0), ..other };
        let refusal = create(without_noise).await.detail;
        assert!(refusal.contains("noise is compulsory"), "{refusal}");
    }
}
