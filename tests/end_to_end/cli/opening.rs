//! A version for more readers opens no earlier version, unless its owner says so.

use shared::api::Page;
use shared::api::sources::VersionView;
use shared::ids::Digest;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};

pub(crate) const SALARIES: &str = "name,salary\nBoss,999999\n";
pub(crate) const CLEANED: &str = "team,size\nSales,12\n";

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

/// Publishes [`SALARIES`] as the first version of a private source.
pub(crate) fn publish_salaries(cluster: &Cluster, name: &str) {
    cluster.user.file("salaries.csv", SALARIES);
    cluster.user.file("cleaned.csv", CLEANED);
    let publish = format!("source publish {name} --input salaries.csv");
    let _ = run(cluster, &publish).ended(0);
}

pub(crate) fn versions(cluster: &Cluster, name: &str) -> Vec<VersionView> {
    let path = format!("/api/v1/sources/{name}/versions");
    let (_, body) = cluster.get(&path).unwrap();
    let page: Page<VersionView> = serde_json::from_slice(&body).unwrap();
    page.items
}

/// Whether a visitor without a key gets this chunk through any version of the source.
pub(crate) fn visitor_gets(cluster: &Cluster, name: &str, chunk: &str) -> bool {
    let sha256 = Digest::of(chunk.as_bytes());
    versions(cluster, name).iter().any(|version| {
        let path = format!("/api/v1/blobs/{sha256}?source={}", version.source_id);
        cluster.get(&path).unwrap() == (200, chunk.into())
    })
}

/// The versions over which the key in the folder `data` can post a job, oldest first.
pub(crate) fn versions_for_jobs(cluster: &Cluster, name: &str, data: &str) -> Vec<u64> {
    let all = versions(cluster, name).into_iter().rev();
    let mut numbers: Vec<u64> = all.map(|version| version.version).collect();
    numbers.retain(|number| {
        let submit = format!("job submit --program wordcount --source {name}@{number}");
        run(cluster, &format!("{submit} --data {data}")).code == 0
    });
    numbers
}

pub(crate) fn key_in(cluster: &Cluster, data: &str) -> String {
    let shown = run(cluster, &format!("key show --data {data}")).ended(0);
    shown.json()["public_key"].as_str().unwrap().to_owned()
}

#[test]
fn a_public_version_stops_until_the_earlier_ones_are_opened_or_deleted() {
    let cluster = Cluster::start(&[]);
    for name in ["opened", "dropped"] {
        publish_salaries(&cluster, name);
    }
    let publish = |name: &str, more: &str| {
        let line = format!("source publish {name} --input cleaned.csv --everybody {more}");
        run(&cluster, line.trim())
    };

    for more in ["", "--keep 2"] {
        let refused = publish("opened", more).ended(2).stderr;
        for part in [
            "earlier version 1 of opened",
            "another name",
            "--open-all-versions",
            "--keep 1",
        ] {
            assert!(refused.contains(part), "{refused}");
        }
    }
    assert_eq!(versions(&cluster, "opened").len(), 1);
    assert!(!visitor_gets(&cluster, "opened", SALARIES));

    let said = publish("dropped", "--keep 1").ended(0).stderr;
    assert!(said.contains("Everybody can read version 2 "), "{said}");
    assert!(visitor_gets(&cluster, "dropped", CLEANED));
    assert!(!visitor_gets(&cluster, "dropped", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "dropped", "visitor"), [2]);

    let said = publish("opened", "--open-all-versions").ended(0).stderr;
    assert!(said.contains("can read versions 1 to 2"), "{said}");
    assert!(visitor_gets(&cluster, "opened", SALARIES));
    assert_eq!(versions_for_jobs(&cluster, "opened", "visitor"), [1, 2]);

    // The readers are the same from now on.
    cluster.user.file("cleaned.csv", "team,size\n");
    assert_eq!(publish("opened", "").ended(0).json()["version"], 3);
}

#[test]
fn only_a_key_that_is_new_stops_a_version() {
    let cluster = Cluster::start(&[]);
    publish_salaries(&cluster, "people");
    let [known, new] = ["known", "new"].map(|data| key_in(&cluster, data));
    let allowed = run(&cluster, &format!("source allow people {known}")).ended(0);
    assert!(allowed.stderr.contains("version 1 of"), "{allowed:?}");
    let publish = "source publish people --input cleaned.csv --readers";

    let _ = run(&cluster, &format!("{publish} {known},{new}")).ended(2);
    assert_eq!(versions_for_jobs(&cluster, "people", "new"), [0; 0]);
    let _ = run(&cluster, &format!("{publish} {known}")).ended(0);

    let _ = run(&cluster, &format!("{publish} {new} --keep 1")).ended(0);
    assert_eq!(versions_for_jobs(&cluster, "people", "new"), [3]);
}

#[test]
fn a_standing_job_does_not_open_the_versions_before_its_outputs() {
    let cluster = Cluster::start(&[]);
    publish_salaries(&cluster, "people");
    let _ = run(&cluster, "source publish teams --input cleaned.csv").ended(0);
    let standing = "job submit --program wordcount --source teams --standing --publish people";

    let refused = run(&cluster, &format!("{standing} --everybody")).ended(2);
    assert!(
        refused.stderr.contains("version 1 of people"),
        "{refused:?}"
    );
    let listed = run(&cluster, "standing list").ended(0).json();
    assert_eq!(listed, serde_json::json!([]));

    for more in ["--keep 1", "--open-all-versions"] {
        let _ = run(&cluster, &format!("{standing} --everybody {more}")).ended(0);
    }
}

#[test]
fn opening_all_versions_needs_somebody_to_open_them_for() {
    let user = CommandLine::default();
    for line in [
        "source publish people --input cleaned.csv --open-all-versions",
        "job submit --program grep --source teams --standing --publish people --open-all-versions",
    ] {
        let refused = user.run(&words(line)).ended(2).stderr;
        assert!(refused.contains("--everybody"), "{refused}");
    }
}

#[test]
fn sharing_a_job_says_that_others_see_no_result_while_tasks_lack_one() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let job = cluster.count_words_later("lines:1KiB");
    let share = format!("job share {job}");
    let said = run(&cluster, &share).ended(0).stderr;
    assert!(said.contains("results of 0 of 1 task"), "{said}");

    cluster.add_volunteers(&["ann", "bob"]);
    let _ = cluster.result(&job);
    let said = run(&cluster, &share).ended(0).stderr;
    assert!(!said.contains("no whole result"), "{said}");
}
