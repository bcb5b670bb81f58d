//! Data of format 4 is still read completely, and its open work goes on. Each archive has what those
//! of format 3 have, and more. Its README lists the contents.

use super::archive::{
    assert_writes, finishes_open_work, has_results, has_rights_as_given, has_sources, job_titled,
    open_link, read, run, serve,
};
use super::data::unpack;
use super::format_3::{
    finishes_private_sums, has_people, has_results_of_new_kinds, restores_backup,
    resumes_paused_job,
};
use shared::api::jobs::Priority;
use shared::api::programs::ProgramView;
use std::sync::{Mutex, PoisonError};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};

/// Held by each server of the archive with SQLite, because all of them call the same port for
/// their fourth storage node.
static FOURTH_NODE: Mutex<()> = Mutex::new(());

pub(super) fn has_policies_and_priorities(cluster: &Cluster) {
    for (title, policy, priority) in [
        ("a published policy", "native-only@1.0.0", Priority::High),
        ("a policy as a module", "equal@1.0.0", Priority::Low),
        ("a paused job", "native-only@1.0.0", Priority::Low),
    ] {
        let job = job_titled(cluster, title);
        assert_eq!(job.policy_program.as_deref(), Some(policy), "{title}");
        assert_eq!(job.priority, priority, "{title}");
    }
    assert_eq!(
        job_titled(cluster, "in a private group").policy,
        "pool:lab3"
    );
    let (_, retired) = cluster.get("/api/v1/programs/retired@1.0.0").unwrap();
    let retired: ProgramView = serde_json::from_slice(&retired).unwrap();
    assert!(retired.withdrawn.is_some());
    let proof = words("ledger verify --proof policy-script.proof --policy policy.txt");
    let _ = cluster.user.run(&proof).ended(0);
}

pub(super) fn has_rights_only_until_they_expire(cluster: &Cluster) {
    for (link, result) in [
        ("link-inputs.txt", "cities.csv"),
        ("link-expiring.txt", "stage-2.txt"),
    ] {
        assert_eq!(
            open_link(cluster, link).ended(0).text(),
            read(cluster, result)
        );
    }
    let expired = open_link(cluster, "link-expired.txt").ended(3).stderr;
    assert!(expired.contains("this link does not work"), "{expired}");
    let submit = "job submit --program primes --range 0..10 --data";
    let _ = run(cluster, &format!("{submit} former-guest")).ended(4);
    let _ = run(cluster, &format!("{submit} guest")).ended(0);
}

pub(super) fn has_invitations(cluster: &Cluster) {
    let join = |data: &str, invitation: &str| {
        run(
            cluster,
            &format!("volunteer join --data {data} --invitation {invitation}.invitation"),
        )
    };
    let _ = join("removed-volunteer", "lab3").ended(4);
    let revoked = join("newcomer", "revoked").ended(4).stderr;
    assert!(revoked.contains("was revoked"), "{revoked}");
    assert_eq!(join("newcomer", "lab3").ended(0).json()["pool"], "lab3");
    let members = cluster.run_as_admin(&words("node pool list lab3")).ended(0);
    assert_eq!(members.json().as_array().unwrap().len(), 3);
}

/// Only one volunteer is connected, so the majority needs the saved vote of the other.
pub(super) fn finishes_long_task(cluster: &mut Cluster) {
    cluster.add_volunteers(&["volunteer-2"]);
    let job = job_titled(cluster, "a long task").job_id;
    assert_writes(cluster, &format!("job results {job} --wait"), "long.json");
}

fn opens_whole(user: CommandLine, more: &[&str]) {
    let _aggregator = user.start(&["storage", "--config", "manyhands.toml"], "aggregator.log");
    let mut cluster = serve(user, more);
    has_people(&cluster);
    finishes_long_task(&mut cluster);
    has_results(&cluster, 21);
    has_results_of_new_kinds(&cluster);
    has_policies_and_priorities(&cluster);
    has_rights_as_given(&cluster, 3);
    has_rights_only_until_they_expire(&cluster);
    has_invitations(&cluster);
    has_sources(&cluster);
    finishes_private_sums(&cluster);
    cluster.add_interpreting_volunteers(&["volunteer", "bob"]);
    finishes_open_work(&cluster);
    resumes_paused_job(&cluster);
    let _ = run(&cluster, "ledger verify").ended(0);
}

#[test]
fn format_4_on_sqlite_opens_whole_and_goes_on() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    opens_whole(unpack("format-4").0, &[]);
}

#[test]
fn a_backup_of_format_4_is_restored_and_served() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    restores_backup("format-4");
}

mod postgres {
    use super::*;

    #[test]
    fn format_4_on_postgresql_opens_whole_and_goes_on() {
        let (user, home) = unpack("format-4-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        opens_whole(user, &["--database", &database]);
    }
}
