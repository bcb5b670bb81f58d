//! Results in doubt: caught keys, checks, disputes and rounds.

use crate::store::fixture::{ANN, DAY, Database, NOW, on_both_databases, program, withdrawal};
use crate::store::sharing::{decision, input, sharing, signed, unsigned};
use coordinator::store::{
    CaughtKey, Commit, Contradicted, JobEnd, NodeDelta, OutputPlace, RefutationChange, RefutedKey,
    ReviewChange, ReviewState,
};
use shared::api::deletions::Target;
use shared::api::doubts::{Obstacle, TaskReview};
use shared::api::jobs::EarlierResult;
use shared::api::nodes::NodeRecord;
use shared::crypto::SecretKey;
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, SubmitterKey};
use shared::job::{NotReused, ReuseMode};
use shared::ledger::entry::ban::{BAN_REFUTED, BAN_TWO_VOTES};
use shared::ledger::fixture::chain;
use shared::vote::cert::{Dissent, SeatVote};
use shared::vote::outcome::Outcome;
use std::collections::HashSet;

pub(super) fn key(number: u8) -> NodeKey {
    SecretKey::from_seed(&[number; 32]).node_key()
}

pub(super) fn vote(number: u8) -> SeatVote {
    SeatVote {
        node_key: key(number),
        attempt: 1,
        seat: 0,
        nonce: SeatNonce([number; 16]),
        signature: Signature([0; 64]),
    }
}

fn checked(number: u8, output: &[u8]) -> ReviewChange {
    ReviewChange::Checked {
        outcome: Outcome::ok(output, 5),
        agree: vec![vote(number)],
        is_beyond_nodes: false,
    }
}

/// A complete job in which the nodes 1 and 2 have signed `output` for every task.
pub(super) async fn finished(db: &Database, number: u8, tasks: u32, output: &[u8]) -> JobId {
    let job = sharing(number, tasks, ReuseMode::Fresh);
    let id = db.submit(&job).await;
    db.store_all().await;
    let agree = signed(&job, 0, output).agree;
    let decisions = (0..tasks).map(|task| {
        let mut cert = unsigned(&job, task, Outcome::ok(output, 5));
        cert.agree.clone_from(&agree);
        decision(&cert, OutputPlace::Here(output.to_vec()))
    });
    db.decide(decisions.collect()).await;
    db.end(id, JobEnd::Complete).await;
    id
}

async fn catch(db: &Database, number: u8, job: Option<JobId>) {
    let mut commit = Commit::default();
    commit.caught.insert(CaughtKey {
        key: key(number),
        job,
    });
    db.store
        .commit_decisions(&db.lease().await, &commit, NOW)
        .await
        .unwrap();
}

async fn refutation(db: &Database, change: RefutationChange) {
    let mut commit = Commit::default();
    commit.refutations.push(change);
    db.store
        .commit_decisions(&db.lease().await, &commit, NOW)
        .await
        .unwrap();
}

pub(super) async fn change(db: &Database, job: JobId, task: u32, change: ReviewChange) {
    let mut commit = Commit::default();
    commit.reviews.push((job, task, change));
    db.store
        .commit_decisions(&db.lease().await, &commit, NOW)
        .await
        .unwrap();
}

/// Results in doubt once all searches are finished, and those that only liars have signed.
pub(super) async fn doubts(db: &Database, job: JobId) -> (u32, u32) {
    assert!(
        db.store
            .search_votes(&db.lease().await, None, 10)
            .await
            .unwrap()
    );
    let counts = db.store.doubt_counts(job).await.unwrap();
    counts.iter().fold((0, 0), |sum, one| {
        (sum.0 + one.results, sum.1 + one.only_liars)
    })
}

pub(super) async fn open(db: &Database, job: JobId) -> Vec<(u32, ReviewState)> {
    let open = db
        .store
        .open_reviews(job, ReviewState::InRound, &HashSet::new())
        .await
        .unwrap();
    open.iter().map(|one| (one.task, one.state)).collect()
}

pub(super) async fn void(db: &Database, job: JobId, task: u32) {
    let cert = db
        .store
        .decision_get(job, task)
        .await
        .unwrap()
        .unwrap()
        .entry;
    let contradicted = Contradicted {
        job,
        task,
        cert: &cert,
    };
    db.store
        .certificate_void(&db.lease().await, contradicted, |_| b"void".to_vec(), NOW)
        .await
        .unwrap();
}

pub(super) async fn review(db: &Database, job: JobId, task: u32) -> TaskReview {
    let page = db.store.reviews_page(job, task, 1).await.unwrap();
    page.items.into_iter().next().unwrap()
}

/// The referee settles a dispute by computing `x`.
pub(super) async fn uphold(db: &Database, job: JobId, task: u32) {
    for step in [
        ReviewChange::Disputed(Vec::new()),
        ReviewChange::Refereed(Outcome::ok(b"x", 5)),
        ReviewChange::Resolved,
    ] {
        change(db, job, task, step).await;
    }
}

on_both_databases! {
    async fn a_result_is_not_reused_from_the_ban_of_its_voter_until_a_check_agrees(db) {
        let first = finished(&db, 1, 3, b"x").await;
        let later = sharing(2, 3, ReuseMode::Full);
        let taker = db.submit(&later).await;
        db.store_all().await;
        assert_eq!(db.take(taker, first, 0..2).await, 2);
        assert!(!db.store.may_have_doubts(taker).await.unwrap());

        catch(&db, 1, None).await;
        assert!(db.store.may_have_doubts(taker).await.unwrap());
        for when in ["before the search", "after it"] {
            let inputs = [input(&later, 2)];
            let known = db.store.results_of(later.computation().unwrap(), &inputs, NOW).await;
            assert_eq!(known.unwrap()[0].problem, Some(NotReused::Audited), "{when}");
            assert_eq!(db.take(taker, first, [2]).await, 0, "{when}");
            assert_eq!([doubts(&db, first).await, doubts(&db, taker).await], [(3, 0), (2, 0)]);
        }
        for useless in [checked(3, b"another"), checked(2, b"x")] {
            change(&db, first, 2, useless).await;
            assert_eq!(db.take(taker, first, [2]).await, 0);
        }
        change(&db, first, 2, checked(3, b"x")).await;
        assert_eq!(db.take(taker, first, [2]).await, 1);

        void(&db, first, 0).await;
        let page = db.store.reviews_page(taker, 0, 2).await.unwrap();
        assert_eq!((page.items[0].outcome, page.next), (None, Some(2)));
        assert_eq!(page.items[1].caught, [key(1)]);
        let page = db.store.reviews_page(taker, 2, 2).await.unwrap();
        assert_eq!(page.items[0].checks, [vote(3).into()]);
    }

    async fn a_disproved_result_stays_so_until_the_referee_upholds_it_or_it_is_void(db) {
        let first = finished(&db, 1, 3, b"x").await;
        let taker = db.submit(&sharing(2, 3, ReuseMode::Full)).await;
        db.store_all().await;
        assert_eq!(db.take(taker, first, 0..2).await, 2);
        let lease = db.lease().await;
        let stale = [(0, Some(u64::from(u32::MAX)))].into();
        assert_eq!(db.store.results_disprove(&lease, taker, &stale).await.unwrap(), []);
        let tasks = [(0, None), (1, None)].into();
        let certificates = db.store.results_disprove(&lease, taker, &tasks).await.unwrap();
        assert_eq!(certificates, [(first, 0), (first, 1)]);
        assert_eq!(db.store.disproved_signers(first).await.unwrap(), [key(1), key(2)].into());
        assert_eq!(db.take(taker, first, [2]).await, 0, "it has the same signers");

        change(&db, first, 0, checked(3, b"x")).await;
        for job in [first, taker] {
            assert_eq!(db.store.disproved_counts(job).await.unwrap(), [(first, 2)]);
        }
        change(&db, first, 0, ReviewChange::Disputed(Vec::new())).await;
        change(&db, first, 0, ReviewChange::Refereed(Outcome::ok(b"y", 5))).await;
        change(&db, first, 0, ReviewChange::Resolved).await;
        assert_eq!(db.store.disproved_counts(first).await.unwrap(), [(first, 2)]);
        assert!(!review(&db, taker, 0).await.upheld);

        uphold(&db, first, 0).await;
        assert_eq!(db.store.disproved_counts(first).await.unwrap(), [(first, 1)]);
        assert!(review(&db, taker, 0).await.upheld);
        void(&db, first, 1).await;
        assert_eq!(db.store.disproved_counts(first).await.unwrap(), []);
        let num = db.store.job_get(first).await.unwrap().unwrap().num;
        assert_eq!(db.store.void_counts(num).await.unwrap(), (1, 0));
        assert_eq!(db.store.void_tasks(num).await.unwrap(), [1]);
    }

    async fn a_chain_of_stages_is_read_back_to_the_jobs_with_something_to_report(db) {
        let mut jobs = Vec::new();
        for number in 1..=4 {
            jobs.push(finished(&db, number, 2, b"x").await);
        }
        let link = |job| EarlierResult::new(job, Digest::of(b"root"), [1].into_iter());
        for pair in jobs.windows(2) {
            db.store.stage_links_add(pair[1], &[link(pair[0])]).await.unwrap();
        }
        let owner = db.store.job_get(jobs[3]).await.unwrap().unwrap().job.submitter_key;
        let chain = async |key| {
            let links = db.store.stage_links(jobs[3], key).await.unwrap().into_iter();
            links.map(|link| (link.earlier, link.read_by, link.is_of_others)).collect::<Vec<_>>()
        };
        assert_eq!(chain(owner).await, [(link(jobs[2]), jobs[3], false)]);
        void(&db, jobs[0], 0).await;
        assert_eq!(chain(owner).await[0], (link(jobs[0]), jobs[1], false));
        assert!(chain(SubmitterKey([9; 32])).await.iter().all(|link| link.2));

        assert_eq!(db.store.rerun_list(jobs[0]).await.unwrap(), None);
        db.store.rerun_list_add(jobs[0], b"list").await.unwrap();
        assert_eq!(db.store.rerun_list(jobs[0]).await.unwrap().unwrap(), b"list");

        let root = Digest::of(b"root");
        for run in [jobs[1], jobs[2]] {
            db.store.outputs_confirm(jobs[0], root, run).await.unwrap();
            assert_eq!(db.store.confirming_run(jobs[0], root).await.unwrap(), Some(run));
        }
    }

    async fn a_check_stops_counting_when_its_voter_is_caught_and_strangers_cost_no_search(db) {
        let job = finished(&db, 1, 1, b"x").await;
        catch(&db, 1, None).await;
        assert_eq!(doubts(&db, job).await, (1, 0));
        change(&db, job, 0, checked(3, b"x")).await;
        assert_eq!(doubts(&db, job).await, (0, 0));
        catch(&db, 9, None).await;
        assert!(db.store.search_votes(&db.lease().await, None, 0).await.unwrap());
        catch(&db, 3, None).await;
        assert_eq!(doubts(&db, job).await, (1, 0));
        change(&db, job, 0, checked(1, b"x")).await;
        assert_eq!(doubts(&db, job).await, (1, 0), "a signer cannot check its own result");
        change(&db, job, 0, checked(9, b"x")).await;
        assert_eq!(doubts(&db, job).await, (0, 0), "a vote after the end of a ban counts");
    }

    async fn a_result_that_its_own_signer_has_checked_is_in_doubt_after_the_upgrade(db) {
        let job = finished(&db, 1, 2, b"x").await;
        catch(&db, 1, None).await;
        assert_eq!(doubts(&db, job).await, (2, 0));
        for task in 0..2 {
            change(&db, job, task, checked(3, b"x")).await;
        }
        assert_eq!(doubts(&db, job).await, (0, 0));
        let (other, own) = (key(3), key(1));
        let forge = format!("UPDATE reviews SET checks = replace(checks, '{other}', '{own}') WHERE task = 1");
        for sql in [
            &*forge.leak(),
            "DROP INDEX caught_keys_node",
            "ALTER TABLE caught_keys DROP COLUMN owner_key",
            "ALTER TABLE caught_keys DROP COLUMN task",
            "ALTER TABLE caught_keys DROP COLUMN is_lifted",
            "DELETE FROM _sqlx_migrations WHERE version = 27",
        ] {
            db.execute(sql).await;
        }
        db.open_again().await.unwrap().close().await;
        assert_eq!(doubts(&db, job).await, (1, 0));
        assert_eq!(open(&db, job).await, [(1, ReviewState::LacksVotes)]);
    }

    async fn a_key_that_is_caught_during_a_search_is_searched_for_from_the_start(db) {
        let job = finished(&db, 1, 1100, b"x").await;
        catch(&db, 1, None).await;
        let (lease, of) = (db.lease().await, Some((job, db.store.last_catch().await.unwrap())));
        assert!(!db.store.search_votes(&lease, of, 1).await.unwrap());
        catch(&db, 2, None).await;
        assert!(db.store.search_votes(&lease, of, 1).await.unwrap(), "for an earlier reader");
        assert_eq!(doubts(&db, job).await, (1100, 1100));
    }

    async fn a_dispute_that_the_referee_cannot_settle_stays_and_is_tried_after_a_restart(db) {
        let job = finished(&db, 1, 1, b"x").await;
        let dissent = Dissent { vote: vote(3), outcome: Outcome::ok(b"y", 5) };
        change(&db, job, 0, ReviewChange::Disputed(vec![dissent, dissent])).await;
        change(&db, job, 0, ReviewChange::Unresolved).await;
        change(&db, job, 0, checked(4, b"x")).await;
        assert_eq!((doubts(&db, job).await, open(&db, job).await), ((1, 0), Vec::new()));
        db.store.repairs_retry(&db.lease().await).await.unwrap();
        let again = db.store.open_reviews(job, ReviewState::Disputed, &HashSet::new()).await;
        assert_eq!(again.unwrap()[0].dissent, [dissent]);
        change(&db, job, 0, ReviewChange::Resolved).await;
        assert_eq!(doubts(&db, job).await, (0, 0));
    }

    async fn certificates_that_contradict_each_other_are_in_doubt_until_they_are_compared(db) {
        let jobs = [finished(&db, 1, 2, b"x").await, finished(&db, 2, 2, b"y").await];
        assert_eq!(db.store.contradictions().await.unwrap(), [(jobs[1], 2)]);
        assert_eq!(doubts(&db, jobs[0]).await, (2, 0));
        for (task, is_compared) in [(0, true), (1, false)] {
            let first = db.store.contradiction_first(jobs[1]).await.unwrap();
            assert_eq!(first.unwrap().earlier, (jobs[0], task));
            let lease = db.lease().await;
            db.store.contradiction_end(&lease, (jobs[1], task), is_compared).await.unwrap();
        }
        for job in jobs {
            assert_eq!(doubts(&db, job).await, (1, 0));
            assert_eq!(open(&db, job).await, [(1, ReviewState::Disputed)]);
        }
    }

    async fn a_round_lasts_until_every_certificate_is_checked_and_remembers_a_void(db) {
        let (job, lease) = (finished(&db, 1, 2, b"x").await, db.lease().await);
        let repair = async || db.store.repair_get(job, NOW).await.unwrap().unwrap();
        for number in [8, 8, 9] {
            catch(&db, number, Some(job)).await;
        }
        let before = repair().await;
        assert_eq!((before.caught, before.rounds), (2, 0));
        db.store.round_advance(&lease, &before, 1).await.unwrap();
        db.store.repair_done(&lease, &before).await.unwrap();
        assert_eq!(db.store.repairs_due(NOW).await.unwrap(), [job]);
        change(&db, job, 0, checked(3, b"x")).await;
        assert_eq!(open(&db, job).await, [(1, ReviewState::InRound)]);
        assert_eq!((repair().await.is_in_round, doubts(&db, job).await), (true, (0, 0)));
        void(&db, job, 1).await;
        let after = repair().await;
        assert_eq!((after.rounds, after.is_in_round, after.has_voided), (1, false, true));
        for (round, has_voided) in [(2, false), (3, true), (4, false)] {
            db.store.round_advance(&lease, &repair().await, 1).await.unwrap();
            let begun = repair().await;
            assert_eq!((begun.rounds, begun.has_voided), (round, has_voided));
            if round == 2 {
                void(&db, job, 0).await;
            }
        }
    }

    async fn a_refutation_casts_doubt_only_for_its_owner_and_only_until_it_is_lifted(db) {
        let job = finished(&db, 1, 2, b"x").await;
        let owner = sharing(1, 2, ReuseMode::Fresh).submitter_key;
        let refuted = RefutedKey { key: key(1), owner, job, task: 0 };
        let elsewhere = RefutedKey { owner: SubmitterKey([9; 32]), ..refuted };
        refutation(&db, RefutationChange::Added(elsewhere)).await;
        assert!(!db.store.may_have_doubts(job).await.unwrap());

        for (is_caught_meanwhile, left) in [(false, 0), (true, 2)] {
            refutation(&db, RefutationChange::Added(refuted)).await;
            assert_eq!(doubts(&db, job).await, (2, 0));
            assert_eq!(db.store.refuted_keys().await.unwrap(), [elsewhere, refuted]);
            assert_eq!(db.store.repair_get(job, NOW).await.unwrap().unwrap().caught, 0);
            if is_caught_meanwhile {
                catch(&db, 1, None).await;
            }
            refutation(&db, RefutationChange::Lifted { key: key(1), owner }).await;
            assert_eq!(doubts(&db, job).await, (left, 0));
        }
        assert_eq!(db.store.refuted_keys().await.unwrap(), []);
    }

    async fn the_vote_of_a_caught_checker_is_kept_so_that_it_never_checks_the_task_again(db) {
        let job = finished(&db, 1, 1, b"x").await;
        for (caught, checker) in [(1, 3), (3, 3), (3, 1)] {
            catch(&db, caught, None).await;
            assert_eq!(doubts(&db, job).await, (1, 0));
            change(&db, job, 0, checked(checker, b"x")).await;
        }
        assert_eq!(doubts(&db, job).await, (1, 0));
        let open = db.store.open_reviews(job, ReviewState::InRound, &HashSet::new()).await.unwrap();
        assert!(open[0].signers().any(|vote| vote.node_key == key(3)));
        assert_eq!(db.store.reviews_page(job, 0, 10).await.unwrap().items[0].checks, []);
    }

    async fn a_round_can_check_a_sample(db) {
        let job = finished(&db, 1, 12, b"x").await;
        catch(&db, 9, Some(job)).await;
        let repair = db.store.repair_get(job, NOW).await.unwrap().unwrap();
        db.store.round_advance(&db.lease().await, &repair, 4).await.unwrap();
        assert_eq!((repair.task_count, open(&db, job).await.len()), (12, 3));
    }

    async fn a_deleted_job_keeps_its_doubts_and_is_not_repaired(db) {
        let job = finished(&db, 1, 1, b"x").await;
        change(&db, job, 0, ReviewChange::Disputed(Vec::new())).await;
        let obstacle = async || db.store.repair_get(job, NOW).await.unwrap().unwrap().obstacle;
        assert_eq!(obstacle().await, None);
        let owner = db.record(job).await.job.submitter_key;
        let deletion = db.store.deletion_add(&Target::Job(job), owner, NOW).await.unwrap();
        assert_eq!(obstacle().await, Some(Obstacle::Held));
        db.store.purge_job(deletion, job, NOW).await.unwrap();
        db.store.gc(NOW.plus(99 * DAY), 30).await.unwrap();
        assert_eq!(obstacle().await, Some(Obstacle::InputsDeleted));
        assert!(db.store.repairs_due(NOW).await.unwrap().is_empty());
        assert_eq!(doubts(&db, job).await, (1, 0));
    }

    async fn a_job_is_not_repaired_once_it_is_stopped_or_its_program_is_withdrawn(db) {
        let (lease, program) = (db.lease().await, program(ANN, "wordcount", "1.0.0", b"module"));
        db.store.blob_put(b"module", NOW).await.unwrap();
        db.store.program_add(&lease, &program).await.unwrap();
        let jobs = [finished(&db, 1, 1, b"x").await, db.running_job("stopped", 1).await];
        db.end(jobs[1], JobEnd::Stopped).await;
        for job in jobs {
            change(&db, job, 0, ReviewChange::Disputed(Vec::new())).await;
        }
        let obstacle = async |job| db.store.repair_get(job, NOW).await.unwrap().unwrap().obstacle;
        assert_eq!(obstacle(jobs[1]).await, Some(Obstacle::JobStopped));
        assert_eq!(db.store.repairs_due(NOW).await.unwrap(), [jobs[0]]);
        assert!(db.store.program_withdraw(&lease, &withdrawal(&program), chain()).await.unwrap());
        assert_eq!(obstacle(jobs[0]).await, Some(Obstacle::ProgramWithdrawn));
        assert!(db.store.repairs_due(NOW).await.unwrap().is_empty());
    }

    async fn keys_that_a_release_has_banned_for_lying_are_caught_after_the_upgrade(db) {
        let job = finished(&db, 1, 1, b"x").await;
        for (number, reason) in [(1, BAN_REFUTED), (2, "rude"), (3, BAN_TWO_VOTES)] {
            let ban = NodeDelta {
                node_key: key(number),
                add: NodeRecord::default(),
                reputation: None,
                ban_reason: Some(reason.to_owned()),
            };
            db.store.nodes_apply(&[ban], NOW).await.unwrap();
        }
        super::rulings::take_back_migration(&db).await;
        for sql in [
            "DROP TABLE caught_keys",
            "DROP TABLE vote_searches",
            "DROP TABLE reviews",
            "DROP TABLE repairs",
            "DROP TABLE stage_links",
            "DROP TABLE rerun_lists",
            "DROP TABLE confirming_runs",
            "ALTER TABLE void_certificates DROP COLUMN was_disproved",
            "ALTER TABLE orders DROP COLUMN refuses_wrong_input",
            "DELETE FROM _sqlx_migrations WHERE version IN (23, 27, 28)",
        ] {
            db.execute(sql).await;
        }
        db.open_again().await.unwrap().close().await;
        assert_eq!(doubts(&db, job).await, (1, 0));
        assert_eq!(db.count("SELECT COUNT(*) FROM caught_keys").await, 2);
    }
}
