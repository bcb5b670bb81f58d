//! Programs that version 1 of the rewriter made give the outputs and use the fuel that their
//! released ledger has.

use super::data::unpack;
use coordinator::store::{Store, StoreTarget};
use guest_runner::EngineChoice;
use shared::crypto::codec::Canonical as _;
use shared::guest::argv::{Stage, argv};
use shared::ids::{ChainId, Digest};
use shared::job::leaf::{Leaf, range_line};
use shared::job::{Input, SignedJob};
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::collections::BTreeMap;
use tests::guest_case::{Answer, Case};

/// Larger than every released module and input.
const MAX_BYTES: u64 = 1 << 24;

/// The tasks of all released jobs, with the outcomes in their certificates.
async fn certified_tasks() -> Vec<(Case, Outcome)> {
    let (_user, home) = unpack("format-1");
    let target = StoreTarget::Sqlite(home.join("coordinator/manyhands.sqlite"));
    let store = Store::open(&target).await.expect("the released database");
    let origin = store.meta_get("origin").await.unwrap();
    let chain = ChainId::of_origin(&origin.expect("the name of its ledger"));
    let jobs = store.jobs_page(None, &[], None, 100).await.unwrap().items;
    let jobs: Vec<SignedJob> = jobs
        .iter()
        .map(|record| SignedJob::decode(chain, &record.job.signed).expect("a job"))
        .collect();
    let blob = async |sha256: Digest| {
        let bytes = store.blob_bytes(sha256, MAX_BYTES).await.unwrap();
        bytes.expect("a module, an input or a common file")
    };
    // Inputs of ranges are not stored.
    let mut lines = BTreeMap::new();
    for job in &jobs {
        if let Input::Range(range) = job.job().input {
            for leaf in range.leaves() {
                if let Leaf::Range { start, end } = leaf {
                    let line = range_line(start, end).into_bytes();
                    lines.insert(Digest::of(&line), line);
                }
            }
        }
    }
    let mut tasks = Vec::new();
    for signed in &jobs {
        let (id, job) = (signed.id(), signed.job());
        let decided = store.decisions_after(id, None, 100, false).await.unwrap();
        for decision in decided.items {
            let (_, cert) = Cert::decode(&decision.entry).expect("a certificate");
            let case = Case {
                name: format!("task {} of {id}", cert.task),
                module: blob(job.module_sha256).await,
                argv: argv(job.argv_mode, Stage::Map, &job.args),
                stdin: match lines.get(&cert.input_sha256) {
                    Some(line) => line.clone(),
                    None => blob(cert.input_sha256).await,
                },
                common: if job.common_sha256.is_none() {
                    None
                } else {
                    Some(blob(job.common_sha256).await)
                },
                seed: job.seed,
                // The only job that runs tasks of another again runs all of them.
                random_task: cert.task,
                fuel: job.limits.fuel,
                memory_pages: job.limits.memory_pages,
                output_limit: job.limits.output_bytes.into(),
            };
            tasks.push((case, cert.outcome));
        }
    }
    tasks
}

#[tokio::test]
async fn released_programs_end_as_their_ledger_says() {
    assert_all_end_as_certified(|cases| Case::all_natively(cases, EngineChoice::Interpreter)).await;
}

/// Runs the released tasks with `run`, and compares their outcomes with the certificates.
pub(crate) async fn assert_all_end_as_certified(run: fn(&[Case]) -> Vec<Answer>) {
    let tasks = certified_tasks().await;
    assert_eq!(tasks.len(), 27);
    let (cases, certified): (Vec<Case>, Vec<Outcome>) = tasks.into_iter().unzip();
    let answers = run(&cases);
    for ((case, certified), answer) in cases.iter().zip(&certified).zip(&answers) {
        let is_same = matches!(answer, Answer::Finished(outcome, _) if outcome == certified);
        assert!(is_same, "{}: {answer:?}, not {certified:?}", case.name);
    }
}
