//! Random numbers of a local run. They follow the input, as in a job that shares its results.

use super::*;
use shared::job::ReuseMode;
use shared::ledger::fixture::sharing;

/// Length of an output, bytes.
const LENGTH: usize = 8;
/// Writes eight random bytes.
const DRAW: &str = r#"(module
    (import "wasi_snapshot_preview1" "random_get" (func $draw (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write"
        (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (func (export "_start")
        (drop (call $draw (i32.const 16) (i32.const 8)))
        (i32.store (i32.const 0) (i32.const 16))
        (i32.store (i32.const 4) (i32.const 8))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#;

/// What a program draws for each chunk.
fn drawn(chunks: &[&str]) -> Vec<Vec<u8>> {
    let mut out = Vec::new();
    let tasks = job_of(DRAW, Reduce::None).run(
        |feed: Feed<'_>| {
            let mut chunks = chunks.iter();
            chunks.try_for_each(|chunk| feed(chunk.as_bytes().to_vec()))
        },
        &mut out,
        &mut |_| {},
    );
    assert_eq!(tasks.unwrap() as usize, chunks.len());
    out.chunks(LENGTH).map(<[u8]>::to_vec).collect()
}

#[test]
fn equal_chunks_get_equal_numbers_wherever_they_are() {
    let before = drawn(&["a", "b", "a"]);
    assert_eq!(before[0], before[2]);
    assert_ne!(before[0], before[1]);
    let moved = drawn(&["b", "new", "a"]);
    assert_eq!([&moved[0], &moved[2]], [&before[1], &before[0]]);
}

#[test]
fn volunteers_draw_the_same_for_a_job_that_shares_its_results() {
    let local = job_of(DRAW, Reduce::None);
    let signed = sharing(1, ReuseMode::Full);
    let chunk = b"a".to_vec();
    let (seed, number) = signed.randomness(7, Digest::of(&chunk));
    let spec = RunSpec::task(Vec::new(), chunk, seed, number, &local.limits);
    let RunEnd::Finished { output, .. } = local.engine.run(&local.program, spec) else {
        panic!("the program can be run");
    };
    let job = LocalJob {
        seed: signed.seed,
        ..local
    };
    let mut out = Vec::new();
    job.run(|feed: Feed<'_>| feed(b"a".to_vec()), &mut out, &mut |_| {})
        .unwrap();
    assert_eq!(out, output);
}
