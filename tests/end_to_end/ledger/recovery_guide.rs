//! Follows docs/operations/recovery.md. The commands come from its text, with their placeholders and
//! addresses replaced.

use super::restoring::{BACKUP, lose_and_restore, offered};
use crate::released::data::{KEEP, unpack};
use shared::api::jobs::JobState;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use tests::cluster::{Cluster, get};
use tests::command_line::{CommandLine, Ran};
use tests::files::files_below;
use tests::ports::free_address;
use tests::running::Running;
use tests::storage_nodes::StorageNodes;

const GUIDE: &str = include_str!("../../../docs/operations/recovery.md");

const LOST_DATABASE: &str = "A lost database";
const OLDER_BACKUP: &str = "Storage nodes came from the backup too";
const RESTORED_NODES: &str = "Restore a single storage node";
const REHEARSAL: &str = "Rehearse a restore";
const RESCUE: &str = "Results while the coordinator is down";

/// The guide's address of a storage node, and that of a rehearsal.
const NODE_ADDRESS: &str = "127.0.0.1:9001";
const COPY_ADDRESS: &str = "127.0.0.1:8081";

/// A command of the guide, without the word `manyhands`.
#[derive(Debug, Clone)]
struct Step(String);

/// All commands below a heading. Fails if there are more or fewer than the test runs.
fn steps<const N: usize>(heading: &str) -> [Step; N] {
    let mut sections = GUIDE.split("\n## ");
    let section = sections.find(|section| section.starts_with(heading));
    let lines = section.expect(heading).lines();
    let commands = lines.filter_map(|line| line.trim().strip_prefix("manyhands "));
    let steps = commands.map(|line| Step(line.split(" #").next().unwrap().to_owned()));
    steps.collect::<Vec<_>>().try_into().expect(heading)
}

impl Step {
    fn with(&self, placeholder: &str, value: impl Display) -> Self {
        Self(self.0.replace(placeholder, &value.to_string()))
    }

    fn words(&self) -> Vec<&str> {
        for address in [NODE_ADDRESS, COPY_ADDRESS] {
            assert!(!self.0.contains(address), "{self:?} needs a free port");
        }
        let mut words = Vec::new();
        for (at, part) in self.0.split('"').enumerate() {
            if at % 2 == 0 {
                words.extend(part.split_whitespace());
            } else {
                words.push(part);
            }
        }
        words
    }

    fn run(&self, user: &CommandLine) -> Ran {
        user.run(&self.words())
    }

    /// Starts a server, and waits until `path` answers.
    fn start(&self, user: &CommandLine, address: SocketAddr, path: &str) -> Running {
        let mut server = user.start(&self.words(), &format!("{}.log", address.port()));
        while get(address, path).is_none_or(|(code, _)| code != 200) {
            assert_eq!(server.exit_code(), None, "{}", server.messages());
            std::thread::park_timeout(Duration::from_millis(50));
        }
        server
    }

    /// Starts the cluster's coordinator with this command, on the cluster's port.
    fn serve(&self, cluster: &mut Cluster) {
        let words = self.words();
        let flags = words.strip_prefix(&["serve", "--data", "DIR"]);
        cluster.set_serve_args(flags.expect("it starts the coordinator"));
        cluster.start_server();
    }

    /// Starts the standalone storage node `name` with this command, on its own port.
    fn start_node(&self, cluster: &Cluster, nodes: &StorageNodes, name: &str) -> Running {
        let address = nodes.address(name);
        let step = self.with("NODE", name).with(NODE_ADDRESS, address);
        step.start(&cluster.user, address, "/livez")
    }
}

/// Runs a job whose outputs are too large for the databases, and waits until all storage nodes have
/// all of it. Leaves the submitter's key where the guide expects it.
fn finish_job(cluster: &mut Cluster) -> String {
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(300_000);
    let job = cluster.count_words("lines:200KiB", &[]);
    cluster.assert_wordcount(&job);
    cluster.until("the job is complete", |cluster| {
        (cluster.job(&job).state == JobState::Complete).then_some(())
    });
    until_nodes_are_current(cluster);
    copy_key(&cluster.user);
    job
}

fn copy_key(user: &CommandLine) {
    user.file(
        "submitter.key",
        user.read(user.data().join("submitter.key")),
    );
}

fn until_nodes_are_current(cluster: &Cluster) {
    cluster.until(
        "all storage nodes take part and have all blocks",
        |cluster| {
            let status = cluster.run_as_admin(&["ledger", "policy", "status"]);
            let status = status.ended(0).json();
            let mut nodes = status["nodes"].as_array()?.iter();
            let is_current = |node: &serde_json::Value| {
                node["wiped"] == false && node["blocks"] == status["blocks"]
            };
            nodes.all(is_current).then_some(())
        },
    );
}

fn stop(cluster: &mut Cluster) {
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
}

fn restore_node(cluster: &Cluster, nodes: &StorageNodes, name: &str) {
    fs::remove_dir_all(nodes.directory(name)).unwrap();
    let backup = format!("{name}.tar");
    let _ = cluster
        .user
        .run(&["restore", &backup, "--data", name])
        .ended(0);
}

/// The hash of each file below a folder.
fn contents(folder: &Path) -> BTreeMap<PathBuf, Digest> {
    let hash = |file: PathBuf| (file.clone(), Digest::of(&fs::read(file).unwrap()));
    files_below(folder).into_iter().map(hash).collect()
}

/// Starts an embedded node with `start`, and returns the job's result as the guide reads it.
fn rescue(user: &CommandLine, start: &Step, job: &str) -> Vec<u8> {
    let [read, _, _] = steps(RESCUE);
    let address = free_address();
    let start = start.with("DIR", "coordinator").with(NODE_ADDRESS, address);
    let node = start.start(user, address, "/livez");
    let read = read.with("JOB", job).with(NODE_ADDRESS, address);
    let _ = read.run(user).ended(0);
    node.interrupt(0);
    user.read("counts.tsv")
}

#[test]
fn every_procedure_of_the_guide_has_a_test() {
    let headings = GUIDE.lines().filter_map(|line| line.strip_prefix("## "));
    assert_eq!(
        headings.collect::<Vec<_>>(),
        [
            LOST_DATABASE,
            OLDER_BACKUP,
            RESTORED_NODES,
            REHEARSAL,
            RESCUE
        ]
    );
}

#[test]
fn a_lost_database_is_rebuilt_from_embedded_storage_nodes() {
    let [from_embedded, _] = steps(LOST_DATABASE);
    let mut cluster = Cluster::start(&[]);
    let job = finish_job(&mut cluster);
    cluster.kill_server();
    cluster.coordinator.lose_database();

    from_embedded.serve(&mut cluster);
    cluster.assert_wordcount(&job);
}

#[test]
fn a_lost_database_is_rebuilt_from_one_named_storage_node_while_another_is_frozen() {
    let [_, from_node] = steps(LOST_DATABASE);
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    let job = finish_job(&mut cluster);
    cluster.kill_server();
    cluster.coordinator.lose_database();

    nodes.pause("s1");
    let from_node = from_node.with(NODE_ADDRESS, nodes.address("s2"));
    from_node.serve(&mut cluster);
    cluster.assert_wordcount(&job);
}

#[test]
fn a_declared_loss_lets_a_client_continue() {
    let [declare] = steps(OLDER_BACKUP);
    let mut cluster = Cluster::start(&[]);
    let kept = finish_job(&mut cluster);
    let _ = cluster.user.run(&BACKUP).ended(0);
    cluster.assert_wordcount(&cluster.count_words("lines:100KiB", &[]));
    let _ = lose_and_restore(&mut cluster);

    declare.serve(&mut cluster);
    let name = offered(&cluster.run(&["ledger", "verify"]).ended(7));
    let accept = ["ledger", "verify", "--accept-restored", &name];
    let _ = cluster.run(&accept).ended(0);
    cluster.assert_wordcount(&kept);
}

#[test]
fn one_restored_storage_node_rejoins_and_all_of_them_do_once_that_is_declared() {
    const NAMES: [&str; 3] = ["s1", "s2", "s3"];
    let [as_usual, declare_to_node, declare_to_coordinator] = steps(RESTORED_NODES);
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    let job = finish_job(&mut cluster);
    let _ = cluster.user.run(&BACKUP).ended(0);
    for name in NAMES {
        let backup = ["backup", &format!("{name}.tar"), "--data", name];
        let _ = cluster.user.run(&backup).ended(0);
    }

    nodes.kill("s1");
    restore_node(&cluster, &nodes, "s1");
    let restored = as_usual.start_node(&cluster, &nodes, "s1");
    until_nodes_are_current(&cluster);

    drop(restored);
    nodes.kill("s2");
    nodes.kill("s3");
    let _ = lose_and_restore(&mut cluster);
    for name in NAMES {
        restore_node(&cluster, &nodes, name);
    }
    let _restored = NAMES.map(|name| declare_to_node.start_node(&cluster, &nodes, name));
    let declare = declare_to_coordinator.with(NODE_ADDRESS, nodes.address("s1"));
    declare.serve(&mut cluster);
    cluster.assert_wordcount(&job);
    cluster.assert_wordcount(&cluster.count_words("lines:100KiB", &[]));
}

#[test]
fn a_rehearsal_runs_beside_the_original() {
    let mut cluster = Cluster::start(&["--blobs", "place"]);
    let job = finish_job(&mut cluster);
    let _ = cluster.user.run(&BACKUP).ended(0);
    let address = free_address();
    let [restore, serve, doctor, read] = steps(REHEARSAL).map(|step| {
        let step = step.with("/backup/monday.tar", "copy.tar");
        let step = step.with("COPY", "copy").with("PLACE", "place");
        step.with("JOB", &job).with(COPY_ADDRESS, address)
    });

    let _ = restore.run(&cluster.user).ended(0);
    let copy = serve.start(&cluster.user, address, "/readyz");
    let found = doctor.run(&cluster.user);
    assert!(found.text().contains("restored or copied"), "{found:?}");
    let result = read.run(&cluster.user).ended(0).stdout;
    assert_eq!(result, cluster.local("wordcount", "input.txt"));

    copy.interrupt(0);
    cluster.assert_wordcount(&job);
}

#[test]
fn an_embedded_node_serves_results_and_changes_no_blob() {
    let [_, start, _] = steps(RESCUE);
    for (args, store) in [
        (&[][..], "coordinator/storage.blobs"),
        (&["--blobs", "place"], "place/storage"),
    ] {
        let mut cluster = Cluster::start(args);
        let job = finish_job(&mut cluster);
        stop(&mut cluster);

        // An old object that only another embedded node could name.
        let store = cluster.user.home().join(store);
        fs::create_dir_all(store.join("00")).unwrap();
        let unknown = File::create(store.join("00").join("0".repeat(64))).unwrap();
        unknown.set_modified(SystemTime::UNIX_EPOCH).unwrap();
        let nodes = cluster.coordinator.directory().join("storage");
        let before = (contents(&store), files_below(&nodes));

        let expected = cluster.local("wordcount", "input.txt");
        for name in ["s1", "s2"] {
            let start = start.with("s1", name);
            assert_eq!(rescue(&cluster.user, &start, &job), expected, "{args:?}");
        }
        assert_eq!((contents(&store), files_below(&nodes)), before);

        cluster.start_server();
        cluster.assert_wordcount(&job);
        until_nodes_are_current(&cluster);
    }
}

#[test]
fn an_embedded_node_is_told_where_moved_blobs_are_and_refuses_other_options() {
    let [_, start, start_with_blobs] = steps(RESCUE);
    let mut cluster = Cluster::start(&["--blobs", "place"]);
    let job = finish_job(&mut cluster);
    stop(&mut cluster);
    let user = &cluster.user;
    let home = cluster.user.home();
    fs::rename(home.join("place"), home.join("moved")).unwrap();

    let start = start.with("DIR", "coordinator");
    let start = start.with(NODE_ADDRESS, free_address());
    for (more, advice) in [
        ("", "give the coordinator's --blobs"),
        ("--blobs moved/storage", "give the coordinator's --blobs"),
        ("--blobs moved --keep-days 1", "omit --keep-days"),
    ] {
        let refused = Step(format!("{} {more}", start.0)).run(user).ended(1);
        assert!(refused.stderr.contains(advice), "{refused:?}");
    }

    let result = rescue(user, &start_with_blobs.with("PLACE", "moved"), &job);
    assert_eq!(result, cluster.local("wordcount", "input.txt"));
}

#[test]
fn an_embedded_node_refuses_a_stolen_key() {
    let [read, start, _] = steps(RESCUE);
    let mut cluster = Cluster::start(&[]);
    let job = finish_job(&mut cluster);
    let key = cluster.submitter().submitter_key().to_string();
    let revoke = ["key", "revoke", &key, "--stolen"];
    let _ = cluster.run_as_admin(&revoke).ended(0);
    stop(&mut cluster);

    let address = free_address();
    let start = start.with("DIR", "coordinator").with(NODE_ADDRESS, address);
    let _node = start.start(&cluster.user, address, "/livez");
    let read = read.with("JOB", &job).with(NODE_ADDRESS, address);
    let _ = read.run(&cluster.user).ended(4);
}

#[test]
fn an_embedded_node_serves_the_results_of_released_versions() {
    let [_, start, _] = steps(RESCUE);
    // Version 0.2.0 has all blobs in its databases.
    for archive in ["format-2", "format-3", "format-6"] {
        let (user, _) = unpack(archive);
        copy_key(&user);
        let ids = user.read_text("ids.txt");
        let job = ids
            .lines()
            .find_map(|line| line.strip_suffix(" wordcount.tsv"));
        let job = job.expect(archive);

        let released = user.read("wordcount.tsv");
        assert_eq!(rescue(&user, &start, job), released, "{archive}");
        // Later archives name a standalone node, at a port that other tests use.
        if archive == "format-2" {
            assert_eq!(Cluster::start_in(user, &KEEP).result(job), released);
        }
    }
}
