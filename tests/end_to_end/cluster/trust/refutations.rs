//! Keys that only the referee contradicts, on a server without other volunteers.

use super::key;
use super::scene::{LIARS, assert_verified, cluster_with_liars, post, results};
use shared::api::verdict::Reason;
use tests::cluster::Cluster;
use tests::command_line::words;

/// Two finished jobs of the liars. The owner's sample has found one lie in the second.
struct Refuted {
    cluster: Cluster,
    earlier: String,
    appealed: String,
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
            appealed,
            right,
        };
        refuted.until_in_doubt(3);
        refuted
    }

    fn unban(&self, name: &str) -> String {
        let url = self.cluster.url();
        let key = key(&self.cluster, name);
        let unban = [
            "node",
            "unban",
            &key,
            "--url",
            &url,
            "--data",
            "coordinator",
        ];
        self.cluster.user.run(&unban).ended(0).text().to_owned()
    }

    fn rebuild(&mut self) {
        self.cluster.kill_server();
        self.cluster.coordinator.lose_database();
        self.cluster.set_serve_args(&["--recover-from", "embedded"]);
        self.cluster.start_server();
    }

    /// Waits until the liars have signed the void outcome again, with this verdict.
    fn until_signed_again(&self, reason: Option<Reason>) {
        self.cluster.until("the task is decided again", |cluster| {
            let view = cluster.job(&self.appealed);
            let verdict = view.verdict();
            let is_decided = view.state.has_ended() && verdict.evidence.void == 0;
            (is_decided && (verdict.reason, verdict.evidence.replaced) == (reason, 0)).then_some(())
        });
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
        ..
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
fn an_unban_says_what_it_lifts_and_lasts_through_a_restart_and_a_rebuilding() {
    let mut refuted = Refuted::start();
    let reputation = refuted.cluster.node("eve").unwrap().reputation;
    assert_eq!(reputation.refutations, 1);
    assert_eq!(reputation.refuted_in.unwrap().to_string(), refuted.appealed);

    let said = refuted.unban("eve");
    assert!(
        said.contains("count again in the jobs of 1 submitter"),
        "{said}"
    );
    assert!(said.contains("its 1 void result"), "{said}");
    refuted.unban("mallory");
    refuted.until_in_doubt(0);
    refuted.until_signed_again(None);

    let assert_unbanned = |refuted: &Refuted, word| {
        let cluster = &refuted.cluster;
        let _ = cluster.voted_result(&post(cluster, word, 1, &[]).0);
        refuted.until_in_doubt(0);
        refuted.until_signed_again(None);
        let reputation = cluster.node("eve").unwrap().reputation;
        assert!(reputation.refutations == 0 && reputation.unbanned_at_ms.is_some());
    };
    refuted.cluster.restart_server();
    assert_unbanned(&refuted, "orca");
    refuted.rebuild();
    assert_unbanned(&refuted, "seal");
}

#[test]
fn without_the_referee_their_votes_count_again_but_the_void_outcome_needs_an_unban() {
    let mut refuted = Refuted::start();
    refuted.cluster.set_serve_args(&["--referee", "off"]);
    refuted.cluster.restart_server();
    refuted.until_in_doubt(0);
    refuted.until_signed_again(Some(Reason::Disproved));

    refuted.unban("eve");
    refuted.until_signed_again(None);
}

#[test]
fn a_rebuilt_database_refutes_them_again_and_bans_them_once_a_volunteer_agrees() {
    let mut refuted = Refuted::start();
    refuted.cluster.until("the Void is stored", |cluster| {
        (super::scene::voids(cluster) == 1).then_some(())
    });
    refuted.rebuild();

    let log = refuted.cluster.log();
    for name in LIARS {
        let key = key(&refuted.cluster, name);
        let is_listed = |line: &str| line.contains("restored a refutation") && line.contains(&key);
        assert!(log.lines().any(is_listed), "{log}");
    }
    refuted.until_in_doubt(3);
    refuted.cluster.assert_unpunished(&LIARS);

    refuted.cluster.add_volunteers(&["ann", "bob"]);
    refuted.cluster.until_banned(&LIARS);
    assert_verified(&refuted.cluster, &refuted.earlier, &refuted.right);
}

fn back_up_and_restore(cluster: &mut Cluster) {
    let backup = words("backup copy.tar --data coordinator");
    let _ = cluster.user.run(&backup).ended(0);

    cluster.kill_server();
    std::fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    let restore = words("restore copy.tar --data coordinator");
    let _ = cluster.user.run(&restore).ended(0);
    cluster.start_server();
}

#[test]
fn a_backup_of_database_and_ledger_keeps_them_refuted() {
    let mut refuted = Refuted::start();
    let cluster = &mut refuted.cluster;
    back_up_and_restore(cluster);

    assert_eq!(cluster.node("eve").unwrap().reputation.refutations, 1);
    refuted.until_in_doubt(3);
}

#[test]
fn a_restore_derives_the_refutations_that_the_backup_lacks() {
    let mut refuted = Refuted::start();
    let cluster = &mut refuted.cluster;
    cluster.until("the Void is stored", |cluster| {
        (super::scene::voids(cluster) == 1).then_some(())
    });
    cluster.set_serve_args(&["--referee", "off"]);
    cluster.restart_server();
    assert_eq!(cluster.node("eve").unwrap().reputation.refutations, 0);

    cluster.set_serve_args(&[]);
    back_up_and_restore(cluster);

    let eve = key(cluster, "eve");
    let log = cluster.log();
    let is_listed = |line: &str| line.contains("restored a refutation") && line.contains(&eve);
    assert!(log.lines().any(is_listed), "{log}");
    refuted.until_in_doubt(3);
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
