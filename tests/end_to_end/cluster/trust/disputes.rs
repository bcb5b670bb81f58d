//! No dissent is lost, even if it comes late, the coordinator restarts, or the referee is off.

use super::scene::{LIARS, LYING, assert_verified, cluster_with_liars, join, post, results, voids};
use crate::cluster::restarts::{next, next_assignment, restart};
use crate::jobs::staged::until_voted;
use shared::api::doubts::Obstacle;
use shared::ids::NodeKey;
use shared::volunteer::protocol::ToNode;
use shared::vote::outcome::Outcome;
use tests::bad_ends::ENDLESS_FUEL;
use tests::cluster::{Cluster, SEATS_TOGETHER};

const HONEST: [&str; 2] = ["ann", "bob"];

#[test]
fn a_dispute_is_settled_after_restarts_although_the_honest_voter_has_left() {
    let mut cluster = cluster_with_liars();
    // A dispute about an endless task occupies the referee until its job is cancelled.
    cluster.volunteer("loner", &["--misbehave", "wrong-output"]);
    let (endless, _) = post(&cluster, "z", 1, &[ENDLESS_FUEL]);
    for name in ["eve", "mallory", "loner"] {
        until_voted(&cluster, name, 1);
    }
    cluster.kill_volunteer("loner");
    cluster.volunteer("ann", &[]);
    let (job, right) = post(&cluster, "whale", 1, &[]);
    for (name, seats) in [("eve", 2), ("mallory", 2), ("ann", 1)] {
        until_voted(&cluster, name, seats);
    }
    assert_eq!(cluster.decided(&job), 0, "the majority awaits the ruling");
    cluster.assert_unpunished(&["eve", "mallory", "ann"]);

    cluster.kill_volunteer("ann");
    restart(&mut cluster);
    cluster.restart_server();
    let _ = cluster.run(&["job", "cancel", &endless]).ended(0);
    cluster.until_banned(&LIARS);
    cluster.add_volunteers(&HONEST);
    assert_verified(&cluster, &job, &right);
    assert_eq!(voids(&cluster), 0, "the lie was never sealed");
    cluster.assert_unpunished(&HONEST);
}

/// A job whose only task the liars had decided when the right vote came.
struct Contradicted {
    job: String,
    right: Vec<u8>,
    dissenter: NodeKey,
}

impl Contradicted {
    /// No volunteer is connected afterwards.
    async fn on(cluster: &mut Cluster, is_sealed: bool) -> Self {
        // The right vote needs the right fuel, which is the same for lines of equal length.
        cluster.add_volunteers(&HONEST);
        let _ = cluster.voted_result(&post(cluster, "shark", 1, &[]).0);
        let fuel = cluster.certs()[0].outcome.fuel;
        for name in HONEST {
            cluster.kill_volunteer(name);
        }

        cluster.volunteer("eve", &LYING);
        let (job, right) = post(cluster, "whale", 1, &[SEATS_TOGETHER]);
        let mut slow = join(cluster, 1).await;
        let seat = next_assignment(&mut slow).await;
        // Mallory gets the slow volunteer's seat once that is late, and its vote cancels that run.
        cluster.spawn_volunteer("mallory", "127.0.9.1", &LYING);
        next(&mut slow, |message| {
            matches!(message, ToNode::Cancel { .. }).then_some(())
        })
        .await;
        if is_sealed {
            cluster.until("the lie is stored", |cluster| {
                (cluster.job(&job).tasks.stored == 1).then_some(())
            });
        }
        slow.vote(&seat, Outcome::ok(&right, fuel), &right)
            .await
            .unwrap();
        next(&mut slow, |message| {
            matches!(message, ToNode::Settled { .. }).then_some(())
        })
        .await;
        for name in LIARS {
            cluster.kill_volunteer(name);
        }
        Self {
            job,
            right,
            dissenter: slow.key.node_key(),
        }
    }

    #[track_caller]
    fn assert_repaired(&self, cluster: &Cluster) {
        assert_verified(cluster, &self.job, &self.right);
        cluster.assert_unpunished(&HONEST);
        let dissenter = cluster.node_of_key(self.dissenter).unwrap().reputation;
        assert_eq!(
            (dissenter.rests_until_ms, dissenter.banned_until_ms),
            (None, None)
        );
    }
}

#[tokio::test]
async fn a_late_dissent_voids_the_sealed_lie() {
    let mut cluster = Cluster::start(&[]);
    let contradicted = Contradicted::on(&mut cluster, true).await;
    cluster.until_banned(&LIARS);
    cluster.until("the lie is void", |cluster| {
        (voids(cluster) == 1).then_some(())
    });
    cluster.add_volunteers(&HONEST);
    contradicted.assert_repaired(&cluster);
}

/// A certificate that is in no block yet is dropped without a Void.
#[tokio::test]
async fn a_dissent_right_after_the_verdict_overturns_the_lie() {
    let mut cluster = Cluster::start(&[]);
    let contradicted = Contradicted::on(&mut cluster, false).await;
    cluster.until_banned(&LIARS);
    cluster.add_volunteers(&HONEST);
    contradicted.assert_repaired(&cluster);
}

#[tokio::test]
async fn without_a_referee_a_contradicted_result_stays_in_doubt_until_a_rerun_replaces_it() {
    let mut cluster = Cluster::start(&["--referee", "off"]);
    let contradicted = Contradicted::on(&mut cluster, true).await;
    let job = &contradicted.job;
    cluster.until("the result is in doubt", |cluster| {
        let doubts = cluster.job(job).doubts?;
        ((doubts.contradicted, doubts.obstacle) == (1, Some(Obstacle::RefereeOff))).then_some(())
    });
    cluster.restart_server();
    cluster.add_volunteers(&HONEST);

    let read = results(&cluster, job, &["--wait"]).ended(7);
    for part in [Obstacle::RefereeOff.words(), "--rerun", "--accept-doubt"] {
        assert!(read.stderr.contains(part), "{}", read.stderr);
    }
    cluster.assert_unpunished(&LIARS);

    cluster.submit(&["--rerun", job, "--tasks", "0"]);
    contradicted.assert_repaired(&cluster);
}
