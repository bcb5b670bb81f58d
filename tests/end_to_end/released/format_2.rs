//! Data of format 2 is still read completely, and its open work goes on. The README in each archive
//! says what it has.

use super::archive::{
    assert_writes, finishes_open_work, has_results, has_rights_as_given, has_sources, job_titled,
    run, serve,
};
use super::data::unpack;
use shared::api::programs::ProgramView;
use shared::ids::Digest;
use tests::cluster::Cluster;

/// Programs that were corrected since, with the hashes of their released modules.
const CORRECTED: [(&str, &str); 2] = [
    (
        "csv-stats@1.0.0",
        "2301723aa7e6288a54e1a5b08232973d7190148562239093bc573592c0c1b24d",
    ),
    (
        "javascript@1.0.0",
        "b8199f6ec61623221b3ae30c341e58b91cb37672ea0f28b7c241f48772376172",
    ),
];

fn has_programs_as_published(cluster: &Cluster) {
    for (name, sha256) in CORRECTED {
        let (_, program) = cluster.get(&format!("/api/v1/programs/{name}")).unwrap();
        let program: ProgramView = serde_json::from_slice(&program).unwrap();
        assert_eq!(program.module_sha256.to_string(), sha256, "{name}");
        assert_eq!(program.withdrawn, None, "{name}");
        let (_, module) = cluster
            .get(&format!("/api/v1/programs/{sha256}.wasm"))
            .unwrap();
        assert_eq!(Digest::of(&module), program.module_sha256, "{name}");
    }
}

fn goes_on(cluster: &mut Cluster) {
    cluster.add_interpreting_volunteers(&["volunteer", "bob", "eve"]);
    finishes_open_work(cluster);
    let job = "job submit --program csv-stats@1.0.0 --source air --wait";
    assert_writes(cluster, job, "air-stats-4.tsv");
    let _ = run(cluster, "ledger verify").ended(0);
}

fn opens_whole(mut cluster: Cluster) {
    has_results(&cluster, 8);
    has_programs_as_published(&cluster);
    has_rights_as_given(&cluster, 3);
    has_sources(&cluster);
    goes_on(&mut cluster);
}

#[test]
fn format_2_on_sqlite_opens_whole_and_goes_on() {
    opens_whole(serve(unpack("format-2").0, &[]));
}

#[test]
fn a_backup_of_format_2_is_restored_and_served() {
    let (user, home) = unpack("format-2");
    std::fs::remove_dir_all(home.join("coordinator")).unwrap();
    let _ = user
        .run(&["restore", "--data", "coordinator", "backup.tar"])
        .ended(0);
    let cluster = serve(user, &["--declare-restored", "a test"]);
    let job = job_titled(&cluster, "reused results").job_id;
    assert_writes(&cluster, &format!("job results {job}"), "reused.tsv");
}

mod postgres {
    use super::*;

    #[test]
    fn format_2_on_postgresql_opens_whole_and_goes_on() {
        let (user, home) = unpack("format-2-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        opens_whole(serve(user, &["--database", &database]));
    }
}
