//! What followers of shared data get: the result of a job for all who took part in it, and never
//! more than there is room for.

use shared::ids::Digest;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

/// Size of a chunk of [`data`], bytes.
const CHUNK: u64 = 2048;
/// Room for one version of 30 chunks but not for two, bytes.
const ROOM: u64 = 72 << 10;

/// Follows a source until its newest version is there.
fn follow<'a>(name: &'a str, url: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    let follow = ["source", "follow", name, "--into", "copy", "--once"];
    [&follow[..], &["--url", url], more].concat()
}

/// The files of the first version in a follower's copy, joined.
fn first_version(user: &CommandLine) -> Vec<u8> {
    let files = std::fs::read_dir(user.home().join("copy/1")).expect("the version is there");
    let mut files: Vec<PathBuf> = files.map(|file| file.unwrap().path()).collect();
    files.sort();
    let read = |file: &PathBuf| std::fs::read(file).expect("a file of the version");
    files.iter().flat_map(read).collect()
}

#[test]
fn all_participants_get_the_result_of_a_job_and_nobody_else_does() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    // Each line has this word.
    let grep = ["--program", "grep", "--arg", "pattern=Wort"];
    let input = ["--input", "input.txt", "--split", "lines:4KiB"];
    let job = cluster.submit(&[&grep[..], &input].concat());
    let result = cluster.result(&job);
    let participants = [CommandLine::default(), CommandLine::default()];
    let keys = participants.each_ref().map(|user| {
        let key = user.run(&["key", "show"]).ended(0);
        key.text().trim().to_owned()
    });
    let readers = keys.join(",");
    let publish = ["source", "publish", "found", "--outputs-of", &job];
    let publish = [&publish[..], &["--readers", &readers]].concat();
    let _ = cluster.run(&publish).ended(0);
    let url = cluster.url();
    for user in &participants {
        let _ = user.run(&follow("found", &url, &[])).ended(0);
        assert!(first_version(user) == result, "another result");
    }
    let stranger = CommandLine::default();
    let _ = stranger.run(&follow("found", &url, &[])).ended(4);
}

#[test]
fn a_version_that_is_larger_than_the_room_is_not_fetched() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100_000);
    let publish = ["source", "publish", "logs", "--input", "input.txt"];
    let _ = cluster
        .run(&[&publish[..], &["--everybody"]].concat())
        .ended(0);
    let (bob, url) = (CommandLine::default(), cluster.url());
    let refused = bob.run(&follow("logs", &url, &["--room", "50KiB"]));
    let refused = refused.ended(2).stderr;
    assert!(refused.contains("--room is only 50"), "{refused}");
    assert!(!bob.home().join("copy/1").exists());
    let _ = bob
        .run(&follow("logs", &url, &["--room", "100KiB"]))
        .ended(0);
    let original = cluster.user.read("input.txt");
    assert!(first_version(&bob) == original, "the copy has other lines");
}

/// Data with a chunk for each number.
fn data(chunks: &[u32]) -> String {
    let chunk = |number| format!("{number:07}\n").repeat(256);
    chunks.iter().map(chunk).collect()
}

/// Publishes the next version of `logs`. Only that one is kept.
fn publish(cluster: &Cluster, chunks: &[u32]) {
    cluster.user.file("data", data(chunks));
    let publish = ["source", "publish", "logs", "--input", "data"];
    let options = ["--split", "bytes:2KiB", "--keep", "1", "--everybody"];
    let _ = cluster.run(&[&publish[..], &options].concat()).ended(0);
}

/// Size of all files below a path. `.part-N` is read before `.follow`, so that a chunk that moves
/// meanwhile is not counted twice.
fn size(path: &Path) -> u64 {
    let Ok(entries) = std::fs::read_dir(path) else {
        return path.metadata().map_or(0, |file| file.len());
    };
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    paths.iter().rev().map(|path| size(path)).sum()
}

/// Follows `logs` within [`ROOM`], through a proxy that measures the folder at each download.
struct Follower {
    user: CommandLine,
    url: String,
    /// The largest size, bytes.
    peak: Arc<AtomicU64>,
}

impl Follower {
    /// The proxy never gives the chunk with this number.
    const WITHHELD: u32 = 999;

    fn new(cluster: &Cluster) -> Self {
        let (user, peak) = (CommandLine::default(), Arc::new(AtomicU64::new(0)));
        let (copy, noted) = (user.home().join("copy"), Arc::clone(&peak));
        let withheld = Digest::of(data(&[Self::WITHHELD]).as_bytes()).to_string();
        let url = between(cluster, move |asked| {
            if asked.contains("/blobs/") {
                noted.fetch_max(size(&copy), Ordering::SeqCst);
            }
            if asked.contains(&withheld) {
                return Deed::Withheld;
            }
            Deed::Honest
        });
        Self { user, url, peak }
    }

    /// Fetches the newest version from `url`. Fails unless it has these chunks, and `new` of them
    /// were downloaded. Returns the messages.
    fn fetch(&self, url: &str, chunks: &[u32], new: u64) -> String {
        let args = follow("logs", url, &["--room", "72KiB", "--json"]);
        let ran = self.user.run(&args).ended(0);
        let told = ran.json();
        assert_eq!(told["new_bytes"], new * CHUNK);
        let folder = self.user.home().join(told["path"].as_str().unwrap());
        let copy = std::fs::read_to_string(folder.join("data")).unwrap();
        assert!(copy == data(chunks), "the copy has other lines");
        ran.stderr
    }

    /// Kills the command once it has written the chunks of a version before [`Self::WITHHELD`].
    fn kill_after(&self, cluster: &Cluster, version: u64, chunks: u64) {
        let args = follow("logs", &self.url, &["--room", "72KiB"]);
        let _running = self.user.start(&args, "follow.log");
        let list = format!("copy/.follow/{version}.chunks");
        cluster.until("the list has a record for each chunk", |_| {
            (size(&self.user.home().join(&list)) == chunks * 64).then_some(())
        });
    }

    /// Fails if the folder was ever too large, or has more than this version.
    fn assert_only(&self, version: &str) {
        let copy = self.user.home().join("copy");
        let peak = self.peak.load(Ordering::SeqCst).max(size(&copy));
        assert!(peak <= ROOM, "{peak} bytes");
        let names = |folder: &Path| {
            let entries = std::fs::read_dir(folder).unwrap().flatten();
            let mut names: Vec<_> = entries.map(|entry| entry.file_name()).collect();
            names.sort();
            names
        };
        assert_eq!(names(&copy), [".follow", version]);
        let list = format!("{version}.chunks");
        assert_eq!(
            names(&copy.join(".follow")),
            [list.as_str(), "lock", "state.json"]
        );
    }
}

#[test]
fn a_version_gives_way_to_the_next_if_both_do_not_fit_and_only_new_chunks_are_downloaded() {
    let cluster = Cluster::start(&[]);
    let bob = Follower::new(&cluster);
    let mut chunks: Vec<u32> = (0..30).collect();
    publish(&cluster, &chunks);
    bob.fetch(&bob.url, &chunks, 30);
    // Old and new chunks come in another order, and some of them twice.
    chunks.reverse();
    (chunks[0], chunks[10], chunks[20], chunks[29]) = (100, 100, 28, 101);
    publish(&cluster, &chunks);
    let said = bob.fetch(&bob.url, &chunks, 2);
    bob.assert_only("2");
    assert!(said.contains("logs@1 is replaced by logs@2"), "{said}");

    let changed = data(&chunks) + "a line of Bob's\n";
    let own = bob.user.file("copy/2/data", &changed);
    chunks[5] = 102;
    publish(&cluster, &chunks);
    let said = bob.fetch(&bob.url, &chunks, 1);
    assert!(said.contains("changed or added stay in copy/2"), "{said}");
    assert!(std::fs::read_to_string(own).unwrap() == changed, "his file");
}

#[test]
fn a_follower_that_is_killed_after_a_version_gave_way_loses_no_chunks_and_leaves_nothing() {
    let cluster = Cluster::start(&[]);
    let bob = Follower::new(&cluster);
    let mut chunks: Vec<u32> = (0..30).collect();
    publish(&cluster, &chunks);
    bob.fetch(&bob.url, &chunks, 30);
    chunks[15] = Follower::WITHHELD;
    publish(&cluster, &chunks);
    bob.kill_after(&cluster, 2, 15);
    // The unfinished version is no longer kept, and the next one is interrupted too.
    chunks.swap(15, 20);
    chunks[25] = 100;
    publish(&cluster, &chunks);
    bob.kill_after(&cluster, 3, 20);
    bob.fetch(&cluster.url(), &chunks, 2);
    bob.assert_only("3");
}
