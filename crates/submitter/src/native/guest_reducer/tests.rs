//! Tests of the native reduce stage.

use super::*;
use crate::collection::Received;
use shared::api::jobs::TaskResult;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::guest::rewrite::rewrite;
use shared::ids::{ChainId, Digest, JobSeed};
use shared::job::Input;
use shared::job::leaf::{RangeInput, input_root, range_line};
use shared::job::verified_job::VerifiedJob;
use shared::ledger::fixture;
use shared::program::manifest::Reduce;
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::outcome::{Outcome, Status};

/// Copies stdin to stdout, 64 KiB at a time: as a reduce stage it joins.
const JOIN: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 2)
    (func (export "_start")
        (i32.store (i32.const 0) (i32.const 16))
        (loop $more
            (i32.store (i32.const 4) (i32.const 65536))
            (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
            (i32.store (i32.const 4) (i32.load (i32.const 8)))
            (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))
            (br_if $more (i32.load (i32.const 8))))))"#;
const FAIL: &str = r#"(module
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 1)
    (func (export "_start") (call $exit (i32.const 9))))"#;

fn chain() -> ChainId {
    ChainId::of_origin("test")
}

/// A range job with one number per task, and a directory for its outputs.
struct Sample {
    job: Arc<VerifiedJob>,
    module: Vec<u8>,
    directory: tempfile::TempDir,
}

impl Sample {
    fn new(tasks: u32, module: &str) -> Self {
        let module = rewrite(&wat::parse_str(module).unwrap()).unwrap().module;
        let key = SecretKey::from_seed(&[1; 32]);
        let range = RangeInput {
            start: 0,
            end: tasks.into(),
            chunk: 1,
        };
        let job = Job {
            submitter_key: key.submitter_key(),
            module_sha256: Digest::of(&module),
            input: Input::Range(range),
            task_count: tasks,
            input_root: input_root(range.leaves()),
            referee_allowed: false,
            seed: JobSeed([0; 32]),
            ..fixture::job()
        };
        let signed = job.sign(chain(), &key).unwrap();
        let job = VerifiedJob::new(chain(), signed.id(), &signed.encode(), &[]).unwrap();
        Self {
            job: Arc::new(job),
            module,
            directory: tempfile::tempdir().unwrap(),
        }
    }

    fn collection(&self) -> SpooledCollection {
        let spool = Spool::new(self.directory.path()).unwrap();
        Collection::on(spool, Arc::clone(&self.job))
    }

    fn reduction(&self, mode: Reduce) -> SpooledReduction {
        let codes = SuccessCodes::default();
        let job = self.job.job().clone();
        let engine = Engine::new();
        let reducer = GuestReducer::new(job, &self.module, None, codes, engine).unwrap();
        Reduction::new(mode, Joining::Lines, Some(reducer))
    }

    /// Task `task` with its certificate: two honest votes for `outcome`.
    fn received(&self, task: u32, outcome: Outcome, output: Option<Vec<u8>>) -> Received {
        let line = range_line(task.into(), i64::from(task) + 1);
        let mut cert = Cert {
            job_id: self.job.id(),
            task,
            attempt: 1,
            chosen: 3,
            relaxed: Relaxed::NONE,
            input_sha256: Digest::of(line.as_bytes()),
            module_sha256: Digest::of(&self.module),
            outcome,
            agree: Vec::new(),
            dissent: Vec::new(),
            referee: None,
        };
        fixture::add_votes(&mut cert, chain(), &[10, 11]);
        let entry = cert.encode(chain());
        let result = TaskResult {
            task,
            entry,
            failed: false,
            index: Some(0),
            earlier_job: None,
            output: None,
        };
        Received { result, output }
    }

    fn ok(&self, task: u32) -> Received {
        let output = format!("{task}\n").into_bytes();
        self.received(task, Outcome::ok(&output, 0), Some(output))
    }
}

fn lines(tasks: impl Iterator<Item = u32>) -> Vec<u8> {
    tasks
        .flat_map(|task| format!("{task}\n").into_bytes())
        .collect()
}

async fn result(
    reduction: SpooledReduction,
    mut collection: SpooledCollection,
) -> Result<Vec<u8>, ReduceError> {
    let pieces = reduction.finish(&mut collection, true).await?;
    Ok(collection.host().read(reduction.joining(), &pieces)?)
}

#[tokio::test]
async fn outputs_are_reduced_in_task_order_however_they_arrive() {
    let sample = Sample::new(200, JOIN);
    for mode in [Reduce::None, Reduce::Final, Reduce::Associative] {
        let (mut collection, mut reduction) = (sample.collection(), sample.reduction(mode));
        // The second half comes first, so no group is full until the first half is there.
        for tasks in [100..200, 0..100_u32] {
            let received = tasks.rev().map(|task| sample.ok(task)).collect();
            collection.take(sample.job.id(), received).await.unwrap();
            reduction.advance(&mut collection).await.unwrap();
        }
        // Groups have 64 tasks; the rest waits for the end.
        let folded = if mode == Reduce::Associative { 192 } else { 0 };
        assert_eq!(reduction.tasks_reduced(), folded, "{mode:?}");
        let reduced = result(reduction, collection).await.unwrap();
        assert_eq!(reduced, lines(0..200), "{mode:?}");
    }
}

#[tokio::test]
async fn a_result_without_some_task_is_refused_unless_it_may_be_partial() {
    let sample = Sample::new(3, JOIN);
    let mut collection = sample.collection();
    let trapped = Outcome::failed(Status::Trap, 0);
    let received = vec![sample.ok(0), sample.received(1, trapped, None)];
    collection.take(sample.job.id(), received).await.unwrap();
    let refused = sample
        .reduction(Reduce::Final)
        .finish(&mut collection, false)
        .await;
    let Err(ReduceError::Incomplete(without)) = refused else {
        panic!("{refused:?}");
    };
    assert_eq!((without.missing, without.first), (2, 1));
    assert!(without.to_string().contains("trapped"), "{without}");
    let partial = result(sample.reduction(Reduce::Final), collection)
        .await
        .unwrap();
    assert_eq!(partial, lines(0..1));
}

#[tokio::test]
async fn a_reduce_stage_that_fails_is_told_with_its_exit_code() {
    let sample = Sample::new(1, FAIL);
    let mut collection = sample.collection();
    collection
        .take(sample.job.id(), vec![sample.ok(0)])
        .await
        .unwrap();
    let failed = result(sample.reduction(Reduce::Final), collection).await;
    let words = failed.unwrap_err().to_string();
    assert_eq!(words, "the reduce stage ended with exit code 9");
}

#[tokio::test]
async fn outputs_without_a_last_line_feed_are_read_line_by_line() {
    let sample = Sample::new(130, JOIN);
    for mode in [Reduce::None, Reduce::Final, Reduce::Associative] {
        let (mut collection, mut reduction) = (sample.collection(), sample.reduction(mode));
        let open = |task: u32| {
            let output = task.to_string().into_bytes();
            sample.received(task, Outcome::ok(&output, 0), Some(output))
        };
        let received = (0..130).map(open).collect();
        collection.take(sample.job.id(), received).await.unwrap();
        reduction.advance(&mut collection).await.unwrap();
        let reduced = result(reduction, collection).await.unwrap();
        let whole = lines(0..130);
        assert_eq!(
            Some(reduced.as_slice()),
            whole.strip_suffix(b"\n"),
            "{mode:?}"
        );
    }
}

#[tokio::test]
async fn an_exit_code_that_is_an_answer_gives_its_output() {
    let sample = Sample::new(3, JOIN);
    let received = || {
        let tasks = [(0, 10, "sat\n"), (1, 20, "unsat\n"), (2, 10, "sat\n")];
        let tasks = tasks.map(|(task, code, output)| {
            let outcome = Outcome::exit(code, output.as_bytes(), 0);
            sample.received(task, outcome, Some(output.into()))
        });
        tasks.into_iter().collect()
    };
    for (codes, expected) in [
        ("10,20", "sat\nunsat\nsat\n"),
        ("10", "sat\nsat\n"),
        ("1", ""),
    ] {
        let mut collection = sample.collection();
        collection.accept(codes.parse().unwrap());
        collection.take(sample.job.id(), received()).await.unwrap();
        let partial = result(sample.reduction(Reduce::None), collection).await;
        assert_eq!(partial.unwrap(), expected.as_bytes(), "{codes}");
    }
}

#[tokio::test]
async fn an_output_that_is_not_what_was_voted_for_is_never_kept() {
    let sample = Sample::new(1, JOIN);
    let mut collection = sample.collection();
    let outcome = Outcome::ok(b"truth", 0);
    for output in [Some(b"lying".to_vec()), Some(b"tru".to_vec()), None] {
        let received = sample.received(0, outcome, output);
        assert!(
            collection
                .take(sample.job.id(), vec![received])
                .await
                .is_err()
        );
        assert_eq!(collection.decided(sample.job.id()), 0);
    }
}
