//! Jobs with files: downloads, the cache on disk, and the owner's limits.

use super::*;
use shared::guest::files::{FileChunk, FileEntry, FileList};

/// Copies the beginning of the file `data` to its output.
const COPY_DATA: &str = r#"(module
  (import "wasi_snapshot_preview1" "path_open"
    (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (memory (export "memory") 1) (data (i32.const 100) "data")
  (func (export "_start")
    (drop (call $open (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 4) (i32.const 0)
      (i64.const 2) (i64.const 0) (i32.const 0) (i32.const 0)))
    (i32.store (i32.const 8) (i32.const 200)) (i32.store (i32.const 12) (i32.const 6))
    (drop (call $read (i32.load (i32.const 0)) (i32.const 8) (i32.const 1) (i32.const 16)))
    (drop (call $write (i32.const 1) (i32.const 8) (i32.const 1) (i32.const 16)))))"#;

/// A task whose file `data` has these chunks.
fn task(coordinator: &Coordinator, number: u8, chunks: &[&str]) -> Assignment {
    let file = FileEntry {
        path: "data".to_owned(),
        len: chunks.concat().len() as u64,
    };
    let chunks = chunks.iter().map(|chunk| FileChunk {
        sha256: coordinator.put(chunk.as_bytes()).0,
        len: chunk.len().try_into().unwrap(),
    });
    let list = FileList::new(vec![file], chunks.collect(), false).unwrap();
    let input = AssignedInput::Inline(Vec::new());
    Assignment {
        common_sha256: coordinator.put(&list.encode()),
        ..assignment(number, wasm(coordinator, COPY_DATA), input)
    }
}

async fn outputs(node: &mut Node, tasks: &[Assignment]) -> Vec<Vec<u8>> {
    node.send(&ToNode::AssignWithFiles(tasks.to_vec())).await;
    let mut votes = Vec::new();
    while votes.len() < tasks.len() {
        votes.extend(next_votes(node).await);
    }
    votes.into_iter().map(|vote| vote.output).collect()
}

async fn refusal(node: &mut Node, task: Assignment) -> UnableReason {
    node.send(&ToNode::AssignWithFiles(vec![task])).await;
    next_unable(node).await.1
}

async fn next_capacity(node: &mut Node) -> (Capacity, Vec<Digest>) {
    let capacity = |message| match message {
        ToCoordinator::Capacity {
            capacity,
            file_lists,
        } => Some((capacity, file_lists)),
        _ => None,
    };
    node.next(capacity).await
}

async fn restart(running: Running, coordinator: &Coordinator) -> Running {
    running.shutdown.cancel();
    running.ended.await.unwrap().unwrap();
    start_with(Clock::System, running.data, config(coordinator))
}

#[tokio::test]
async fn files_are_fetched_once_for_all_slots_and_after_a_restart_only_if_damaged() {
    let mut coordinator = Coordinator::start().await;
    let tasks = [1, 2].map(|number| task(&coordinator, number, &["one", "two", "one"]));
    let list = tasks[0].common_sha256;
    let blobs = [list, Digest::of(b"one"), Digest::of(b"two")];
    let running = start(VolunteerConfig {
        slots: 2,
        ..config(&coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    assert_eq!(outputs(&mut node, &tasks).await, [b"onetwo"; 2]);
    assert_eq!(blobs.map(|blob| coordinator.downloads(blob)), [1, 1, 1]);

    let cached = running.data.path().join("job-files").read_dir().unwrap();
    let mut cached = cached.map(|file| file.unwrap().path());
    let two = cached.find(|file| std::fs::read(file).unwrap() == b"two");
    std::fs::write(two.unwrap(), "too").unwrap();
    let running = restart(running, &coordinator).await;
    let mut node = coordinator.welcome(LIMITS).await;
    assert_eq!(next_capacity(&mut node).await.1, [list]);
    assert_eq!(outputs(&mut node, &tasks).await, [b"onetwo"; 2]);
    assert_eq!(blobs.map(|blob| coordinator.downloads(blob)), [1, 1, 2]);

    let mut other = Coordinator::start().await;
    let running = restart(running, &other).await;
    let mut node = other.welcome(LIMITS).await;
    assert!(next_capacity(&mut node).await.1.is_empty());
    running.stop().await.unwrap();
}

#[tokio::test]
async fn a_cache_that_the_owner_removes_is_filled_again() {
    let mut coordinator = Coordinator::start().await;
    let [first, second] = [1, 2].map(|number| task(&coordinator, number, &["one", "two"]));
    let running = start(config(&coordinator));
    let mut node = coordinator.welcome(LIMITS).await;
    outputs(&mut node, &[first]).await;
    std::fs::remove_dir_all(running.data.path().join("job-files")).unwrap();
    assert_eq!(outputs(&mut node, &[second]).await, [b"onetwo"]);
    running.stop().await.unwrap();
}

#[tokio::test]
async fn files_above_a_limit_are_not_fetched_and_the_download_limit_pauses_the_volunteer() {
    let mut coordinator = Coordinator::start().await;
    let running = start(VolunteerConfig {
        capacity: Capacity {
            files_bytes: 100_000,
            ..Capacity::UNLIMITED
        },
        daily_download_bytes: Some(65_536),
        ..config(&coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    let (offered, _) = next_capacity(&mut node).await;
    assert_eq!([offered.module_bytes, offered.files_bytes], [65_536; 2]);
    for (number, len, reason) in [
        (1, 100_001, UnableReason::Capability),
        (2, 70_000, UnableReason::Stopped),
    ] {
        let chunk = "x".repeat(len);
        let task = task(&coordinator, number, &[&chunk]);
        assert_eq!(refusal(&mut node, task).await, reason);
        assert_eq!(coordinator.downloads(Digest::of(chunk.as_bytes())), 0);
    }
    let input = AssignedInput::Fetch {
        sha256: coordinator.put(&vec![0; 70_000]),
        len: 70_000,
    };
    let large = Assignment {
        input,
        ..task(&coordinator, 3, &["one"])
    };
    assert_eq!(refusal(&mut node, large).await, UnableReason::Stopped);
    let paused = |message| matches!(message, ToCoordinator::Slots { free: 0 }).then_some(());
    node.next(paused).await;
    running.stop().await.unwrap();
}

#[tokio::test]
async fn jobs_whose_files_do_not_fit_together_take_turns() {
    let mut coordinator = Coordinator::start().await;
    let running = start(VolunteerConfig {
        slots: 2,
        disk_bytes: Some(8 << 20),
        ..config(&coordinator)
    });
    let mut node = coordinator.welcome(LIMITS).await;
    let tasks =
        [1, 2].map(|number| task(&coordinator, number, &[&number.to_string().repeat(4 << 20)]));
    let mut found = outputs(&mut node, &tasks).await;
    found.sort();
    assert_eq!(found, [b"111111", b"222222"]);
    let cached = running.data.path().join("job-files").read_dir().unwrap();
    let bytes: u64 = cached
        .map(|file| file.unwrap().metadata().unwrap().len())
        .sum();
    assert!(bytes < 8 << 20, "{bytes}");
    running.stop().await.unwrap();
}
