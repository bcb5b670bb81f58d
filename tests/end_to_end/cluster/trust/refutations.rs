//! Keys that only the referee contradicts, on a server without other volunteers.

use super::key;
use super::scene::{LIARS, assert_verified, cluster_with_liars, post, results};
use tests::cluster::Cluster;

/// Two finished jobs of the liars. The owner's sample has found one lie in the second.
struct Refuted {
    cluster: Cluster,
    earlier: String,
    right: Vec<u8>,
}

impl Refuted {
    fn start() -> Self {
        let cluster = cluster_with_liars();
        let (earlier, right) = post(&cluster, "whale", 3, &[]);
        let (appealed, _) = post(&cluster, "shark", 1, &[]);
        let _ = cluster.voted_result(&earlier);
        let _ = cluster.voted_result(&appealed);
        let read = [
            "job",
            "results",
            &appealed,
            "--recompute=1",
            "--output=result",
        ];
        let _ = cluster.run(&read).ended(7);
        let refuted = Self {
            cluster,
            earlier,
            right,
        };
        refuted.until_in_doubt(3);
        refuted
    }

    fn until_in_doubt(&self, count: u32) {
        self.cluster
            .until(&format!("{count} results are in doubt"), |cluster| {
                let doubts = cluster.job(&self.earlier).doubts.unwrap_or_default();
                (!doubts.counting && (doubts.results, doubts.only_liars) == (count, count))
                    .then_some(())
            });
    }
}

#[test]
fn their_votes_are_in_doubt_for_that_owner_at_once_and_they_are_banned_once_a_volunteer_agrees() {
    let Refuted {
        mut cluster,
        earlier,
        right,
    } = Refuted::start();
    cluster.restart_server();
    let _ = results(&cluster, &earlier, &[]).ended(7);
    let (next, next_right) = post(&cluster, "orca", 1, &[]);
    cluster.until("the next job says why it does not begin", |cluster| {
        cluster.job(&next).waiting?.lacking()?.refuted.then_some(())
    });

    let (other, _) = post(&cluster, "seal", 1, &["--key=other.key"]);
    let read = results(&cluster, &other, &["--key=other.key", "--wait"]).ended(0);
    assert_eq!(read.json()["in_doubt"], 0);
    cluster.assert_unpunished(&LIARS);
    assert_eq!(cluster.decided(&next), 0);

    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_banned(&LIARS);
    assert_verified(&cluster, &earlier, &right);
    assert_verified(&cluster, &next, &next_right);
    cluster.assert_unpunished(&["ann", "bob"]);
}

/// To the server, these liars look like honest volunteers beside a faulty referee.
#[test]
fn their_votes_count_again_after_an_unban_or_without_the_referee() {
    for is_switched_off in [false, true] {
        let mut refuted = Refuted::start();
        let cluster = &mut refuted.cluster;
        if is_switched_off {
            cluster.set_serve_args(&["--referee", "off"]);
            cluster.restart_server();
        } else {
            for name in LIARS {
                let _ = cluster
                    .run_as_admin(&["node", "unban", &key(cluster, name)])
                    .ended(0);
            }
        }
        let _ = cluster.voted_result(&post(cluster, "orca", 1, &[]).0);
        refuted.until_in_doubt(0);
    }
}

#[test]
fn their_votes_stay_in_doubt_when_the_referee_loses_its_key() {
    let mut refuted = Refuted::start();
    let cluster = &mut refuted.cluster;
    std::fs::remove_file(cluster.coordinator.directory().join("keys/referee.key")).unwrap();
    cluster.restart_server();
    let (next, _) = post(cluster, "orca", 1, &[]);
    cluster.until("the liars get no task of this owner", |cluster| {
        cluster.job(&next).waiting?.lacking()?.refuted.then_some(())
    });
    refuted.until_in_doubt(3);
}
