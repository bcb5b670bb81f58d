//! Large blobs move from the tables of a database to its blob store, and a kill loses none.

use super::download;
use crate::released::data::{KEEP, jobs, unpack};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use tests::cluster::{Cluster, metric};
use tests::coordinator_process::Coordinator;
use tests::files::files_below;
use tests::postgres;

/// The objects in the blob stores below a folder.
fn objects(folder: &Path) -> Vec<Vec<u8>> {
    let is_object = |file: &std::path::PathBuf| {
        let name = file.file_name().unwrap().to_string_lossy();
        name.len() >= 32 && name.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let files = files_below(folder).into_iter().filter(is_object);
    files.filter_map(|file| fs::read(file).ok()).collect()
}

fn hashes(folder: &Path) -> BTreeSet<Digest> {
    objects(folder)
        .iter()
        .map(|blob| Digest::of(blob))
        .collect()
}

#[test]
fn released_blobs_move_although_the_coordinator_is_killed_again_and_again() {
    let moved = |kills: usize| {
        let (user, home) = unpack("format-2");
        let data = home.join("coordinator");
        let mut killed = Coordinator::new(&user, "coordinator", KEEP.map(String::from).into());
        for _ in 0..kills {
            let before = files_below(&data).len();
            killed.start(&user);
            // The file of an object appears before the database names it.
            let is_over =
                |log: String| log.contains("Listening") && rows_of_large_blobs(&data) == 0;
            while files_below(&data).len() <= before && !is_over(killed.log()) {
                assert_eq!(killed.ended(), None, "{}", killed.log());
                std::thread::yield_now();
            }
            killed.kill();
        }
        let cluster = Cluster::start_in(user, &KEEP);
        cluster.until("no large blob is in a table", |_| {
            (rows_of_large_blobs(&data) == 0).then_some(())
        });
        (cluster, data)
    };
    let (_undisturbed, expected) = moved(0);
    let (cluster, data) = moved(12);
    for store in ["manyhands.blobs", "storage.blobs"] {
        cluster.until("it has what an undisturbed one has", |_| {
            let expected = hashes(&expected.join(store));
            assert!(expected.len() > 5);
            hashes(&data.join(store))
                .is_superset(&expected)
                .then_some(())
        });
    }
    for job in jobs(&cluster).iter().filter(|job| job.state.has_ended()) {
        let job = job.job_id.to_string();
        let _ = cluster
            .run(&["job", "export", &job, "--output", &job])
            .ended(0);
    }
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let damaged = metric(cluster.address(), "manyhands_blobs_damaged");
    assert_eq!(damaged, Some(0.0));
}

/// In the databases of the coordinator and its storage nodes. One that is busy counts as one row.
fn rows_of_large_blobs(data: &Path) -> i64 {
    use sqlx::ConnectOptions as _;
    let count = async |file: std::path::PathBuf| {
        let options = sqlx::sqlite::SqliteConnectOptions::new().filename(file);
        let mut database = options.read_only(true).connect().await?;
        let count = sqlx::query_scalar::<_, i64>("SELECT COUNT(*) FROM blob_pieces");
        count.fetch_one(&mut database).await
    };
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let files = files_below(data).into_iter();
    let databases = files.filter(|file| file.extension().is_some_and(|it| it == "sqlite"));
    databases
        .map(|file| runtime.block_on(count(file)).unwrap_or(1))
        .sum()
}

#[test]
fn postgres_keeps_its_blobs_until_a_store_is_named() {
    let database = postgres::new_database();
    let mut cluster = Cluster::start(&["--database", &database]);
    let (job, blob) = super::post_one_blob(&cluster, 600_000);
    let rows = || postgres::ask(&database, "SELECT 1 FROM blob_pieces").len();
    assert!(rows() > 0);
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    let home = cluster.user.home();
    fs::create_dir(home.join("blobs")).unwrap();
    let of_nodes = home.join("coordinator/storage.blobs");
    fs::rename(of_nodes, home.join("blobs/storage")).unwrap();
    cluster.set_serve_args(&["--database", &database, "--blobs", "blobs"]);
    cluster.start_server();
    cluster.until("the blobs have moved", |_| (rows() == 0).then_some(()));
    assert!(objects(&cluster.user.home().join("blobs/coordinator")).contains(&blob));
    assert!(download(&cluster, &blob) == (200, blob), "the blob differs");
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&job);
}
