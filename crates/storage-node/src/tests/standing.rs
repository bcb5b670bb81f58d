//! Standing jobs: what is published for them is the outputs of a run, and their common files stay.

use super::cleaning::{done, put};
use super::sources::{note, with_source};
use super::world::{World, chain, later};
use crate::wire::AppendAnswer;
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, Digest, JobId};
use shared::job::Job;
use shared::job::leaf::{Leaf, input_root};
use shared::ledger::entry::done::DoneReason;
use shared::ledger::fixture::{
    self, chunks, grant, grant_entry, id_of, publication, reuse_entry, run, run_entry,
    signed_standing, source, source_entry, standing_entry, standing_job,
};
use shared::source::bytes_of;
use shared::standing_job::{PublishedOutputs, StandingJob};
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::outcome::Outcome;

/// The run over a version.
fn run_over(version: u64) -> Job {
    run(&standing_job(), &source(version)).job().unwrap()
}

/// One node with a standing job and its first run. Blocks may name the outputs `a` to `e`.
async fn with_run() -> World {
    let mut world = with_source(1).await;
    let outputs = ["a", "b", "c", "d", "e"].map(|output| output.as_bytes().to_vec());
    world.blobs.extend(outputs);
    let allowed = [
        grant_entry(&grant(1, None)),
        standing_entry(&standing_job()),
    ];
    world.add(1, &allowed).await;
    world
        .add(1, &[run_entry(&standing_job(), &source(1))])
        .await;
    world
}

/// The certificate of a run's task with this output.
fn answer(run: &Job, task: u32, output: &str) -> Cert {
    // Later versions begin with the same chunks.
    let input = chunks(2)[task as usize].input_sha256();
    let mut cert = Cert {
        job_id: id_of(run),
        task,
        attempt: 1,
        chosen: 3,
        relaxed: Relaxed::NONE,
        input_sha256: input.unwrap(),
        module_sha256: run.module_sha256,
        outcome: Outcome::ok(output.as_bytes(), 5),
        agree: Vec::new(),
        dissent: Vec::new(),
        referee: None,
    };
    fixture::add_votes(&mut cert, chain(), &[10, 11, 12]);
    cert
}

/// Certificates for the tasks of the first run, and its end.
fn finished(outputs: [&str; 3]) -> Vec<Vec<u8>> {
    let run = run_over(1);
    let answers = (0..).zip(outputs);
    let answers = answers.map(|(task, output)| answer(&run, task, output).encode(chain()));
    answers.chain([done(&run, 3)]).collect()
}

/// A version of the published source with these chunks, behind `before`.
fn version(
    world: &mut World,
    made_by: &Job,
    outputs: &[&str],
    before: Option<&PublishedOutputs>,
) -> PublishedOutputs {
    let chunks = outputs.iter().map(|output| Leaf::Chunk {
        sha256: Digest::of(output.as_bytes()),
        len: output.len() as u64,
    });
    let chunks: Vec<Leaf> = chunks.collect();
    note(world, &chunks);
    PublishedOutputs {
        chunk_count: u32::try_from(chunks.len()).unwrap(),
        bytes: bytes_of(&chunks),
        root: input_root(chunks),
        ..publication(&standing_job(), made_by, before)
    }
}

async fn refuses(world: &World, version: &PublishedOutputs, rule: &str) {
    let made = world.make(1, &[version.encode(chain())]);
    let answer = world.append(0, 1, &made).await;
    let AppendAnswer::Broken {
        entry: 0,
        rule: found,
    } = answer
    else {
        panic!("{answer:?}");
    };
    assert!(found.starts_with(&format!("rule {rule}: ")), "{found}");
}

#[tokio::test]
async fn only_the_outputs_of_a_run_are_published_for_it() {
    let mut world = with_run().await;
    let run = run_over(1);
    world.add(1, &finished(["a", "", "b"])).await;
    for wrong in [&["b", "a"][..], &["a"], &["a", "", "b"], &["a", "b", "c"]] {
        let wrong = version(&mut world, &run, wrong, None);
        refuses(&world, &wrong, "publ_outputs").await;
    }
    let right = version(&mut world, &run, &["a", "b"], None);
    world.add(1, &[right.encode(chain())]).await;
    world.restart(0).await;
    let again = version(&mut world, &run, &["a", "b"], Some(&right));
    refuses(&world, &again, "publ_run").await;
}

#[tokio::test]
async fn an_empty_version_is_published_only_if_all_outputs_are_empty() {
    let run = run_over(1);
    let mut world = with_run().await;
    world.add(1, &finished(["", "", "a"])).await;
    let hiding = version(&mut world, &run, &[""], None);
    refuses(&world, &hiding, "publ_outputs").await;

    let mut world = with_run().await;
    world.add(1, &finished(["", "", ""])).await;
    for wrong in [&["", ""][..], &["a"]] {
        let wrong = version(&mut world, &run, wrong, None);
        refuses(&world, &wrong, "publ_outputs").await;
    }
    let empty = version(&mut world, &run, &[""], None);
    world.add(1, &[empty.encode(chain())]).await;
}

#[tokio::test]
async fn corrected_and_taken_outputs_are_published() {
    let mut world = with_run().await;
    let run = run_over(1);
    let first = world.tip.size();
    world.add(1, &finished(["a", "b", "c"])).await;
    let wrong = version(&mut world, &run, &["a", "b", "c"], None);
    world.add(1, &[wrong.encode(chain())]).await;
    let void = fixture::void(&answer(&run, 0, "a"), first);
    world.add(1, &[void.encode(chain())]).await;
    let incomplete = version(&mut world, &run, &["b", "c"], Some(&wrong));
    refuses(&world, &incomplete, "source_made_by").await;
    // The new certificate is in the same block as the version that needs it.
    let right = version(&mut world, &run, &["d", "b", "c"], Some(&wrong));
    let corrected = [answer(&run, 0, "d").encode(chain()), right.encode(chain())];
    world.add(1, &corrected).await;

    let next = run_over(2);
    let begun = [
        source_entry(&source(2)),
        run_entry(&standing_job(), &source(2)),
    ];
    world.add(1, &begun).await;
    let taken = reuse_entry(&next, &run, 0, 0, 3);
    let new = answer(&next, 3, "e").encode(chain());
    world.add(1, &[taken, new, done(&next, 4)]).await;
    let latest = version(&mut world, &next, &["d", "b", "c", "e"], Some(&right));
    world.add(1, &[latest.encode(chain())]).await;
}

#[tokio::test]
async fn the_common_file_of_a_standing_job_stays_until_it_ends() {
    let mut world = with_source(1).await;
    world.add(1, &[grant_entry(&grant(1, None))]).await;
    let cancelled = put(&world, b"for the one that is cancelled").await;
    let over = put(&world, b"for the one that runs out of time").await;
    let standing_jobs = [cancelled, over].map(|common| StandingJob {
        until_ms: later(20 * DAY_MS),
        job: Job {
            common_sha256: common,
            ..standing_job().job
        },
        ..standing_job()
    });
    let entries = standing_jobs.each_ref().map(standing_entry);
    world.add(1, &entries).await;
    world.clock.advance(10 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 0);

    let end = fixture::done_of(
        JobId(signed_standing(&standing_jobs[0]).id().0),
        0,
        0,
        DoneReason::Stopped,
    );
    world.add(1, &[end.encode(chain())]).await;
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    assert_eq!(world.first().blobs.missing(&[over]).await.unwrap(), []);
    world.clock.advance(10 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
}
