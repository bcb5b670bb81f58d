//! Either aggregator is killed before and after the helper has done each of the leader's requests.

use super::{SCORES, create, make_helper, sum, values};
use std::sync::{Arc, Mutex};
use tests::between::Deed;
use tests::cluster::Cluster;
use tests::storage_nodes::StorageNodes;

/// The request that fails, how it fails, and how often it has.
type Failing = (&'static str, Deed, u32);

fn survives(kill: fn(&mut Cluster, &mut StorageNodes)) {
    let failing: Arc<Mutex<Failing>> = Arc::new(Mutex::new(("nothing", Deed::Honest, 0)));
    let now = Arc::clone(&failing);
    let (mut cluster, mut nodes) = Cluster::start_with_proxy(move |asked| {
        let (verb, deed, count) = &mut *now.lock().unwrap();
        if !asked.contains(&format!("/sums/{verb}")) {
            return Deed::Honest;
        }
        *count += 1;
        *deed
    });
    make_helper(&cluster, &mut nodes, "s3");
    let [ann, bob, eve] = create(&cluster, "scores", SCORES);
    let fail = |verb, deed| *failing.lock().unwrap() = (verb, deed, 0);
    // First the helper never hears the request. Then it does the work, and the leader gets no
    // valid answer. When the leader asks again, the request before has ended.
    let mut kill_around = |cluster: &mut Cluster, verb| {
        for deed in [Deed::Withheld, Deed::Damaged] {
            fail(verb, deed);
            cluster.until(verb, |_| (failing.lock().unwrap().2 >= 2).then_some(()));
            kill(cluster, &mut nodes);
        }
    };

    fail("open", Deed::Withheld);
    let asking = cluster.user.start(
        &[
            "sum",
            "ask",
            "scores",
            "--sum",
            "score",
            "--url",
            &cluster.url(),
        ],
        "ask.log",
    );
    kill_around(&mut cluster, "open");
    fail("nothing", Deed::Honest);
    asking.until_done();

    ann.contributes("score\n1\n");
    fail("verify", Deed::Withheld);
    bob.user.file("data.csv", "score\n20\n");
    let sending = bob.user.start(&bob.args(&["--yes"]), "contribute.log");
    kill_around(&mut cluster, "verify");
    fail("total", Deed::Withheld);
    sending.until_done();

    eve.contributes("score\n-50\n");
    kill_around(&mut cluster, "total");
    fail("nothing", Deed::Honest);
    let total = sum(&cluster, "total scores --wait").ended(0).json();
    assert_eq!(values(&total), ["3", "-29", "-9.67"]);
    let is_of_sum = |kind: &String| ["Question", "Total"].contains(&kind.as_str());
    assert_eq!(
        cluster
            .entries()
            .map(|entry| entry.kind)
            .filter(is_of_sum)
            .count(),
        2
    );
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn the_leader_may_be_killed_at_every_step() {
    survives(|cluster, _| {
        cluster.restart_server();
    });
}

#[test]
fn the_helper_may_be_killed_at_every_step() {
    survives(|cluster, nodes| nodes.restart_as_aggregator(&cluster.user, "s3"));
}
