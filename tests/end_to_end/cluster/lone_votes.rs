//! Native volunteers that help a project one after the other.

use tests::cluster::Cluster;
use tests::command_line::words;

#[test]
fn lone_votes_for_a_project_outlast_a_crash_and_are_confirmed_by_a_later_volunteer() {
    let mut cluster = Cluster::start(&[]);
    let unknown = cluster
        .run(&words("volunteer --data ann --project owls"))
        .ended(2);
    assert!((unknown.stderr.clone() + unknown.text()).contains("has no project owls"));
    let _ = cluster
        .run(&words("project create owls --title Owls --purpose Count"))
        .ended(0);
    let private = cluster.submit(&words("--program primes --range 0..10"));
    let job = cluster.submit(&words(
        "--program primes --range 0..400 --chunk 100 --title Owls --project owls",
    ));
    let until_all_wait = |cluster: &Cluster| {
        cluster.until("four results wait for confirmation", |cluster| {
            cluster
                .job(&job)
                .activity
                .filter(|activity| activity.unconfirmed == 4)
        });
    };
    let only = words("--project owls --engine wasmi");
    cluster.volunteer_at("ann", "127.0.1.1", &only);
    until_all_wait(&cluster);
    cluster.kill_volunteer("ann");
    // This returns after a commit, which saves the votes too.
    let ann = cluster.node("ann").unwrap().node_key.to_string();
    let _ = cluster.run_as_admin(&["node", "untrust", &ann]).ended(0);
    cluster.restart_server();
    until_all_wait(&cluster);
    cluster.until_connected(0);
    for (id, words) in [(&job, "now or later"), (&private, "2 are needed")] {
        cluster.until(words, |cluster| {
            let reason = cluster.job(id).waiting?;
            reason.to_string().contains(words).then_some(())
        });
    }

    cluster.volunteer_at("bob", "127.0.2.1", &only);
    assert!(!cluster.result(&job).is_empty());
    cluster.until("the absent volunteer has its credit", |cluster| {
        cluster.node("ann").filter(|ann| ann.record.accepted == 4)
    });

    cluster.volunteer_at("eve", "127.0.3.1", &words("--project owls --help-others"));
    cluster.until("only one of the two takes the private job", |cluster| {
        let reason = cluster.job(&private).waiting?;
        (reason.lacking()?.other_project && reason.missing_volunteers() == Some(1)).then_some(())
    });
}
