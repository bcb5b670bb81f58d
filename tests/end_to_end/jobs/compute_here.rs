//! `--compute-here`: the owner finishes a job on their own machine.

use super::reading_doubts::{finished, spawn};
use super::recompute::{JOB, LIARS, LINES, read, run, start};
use super::staged::store_all_but_first_task;
use serde_json::json;
use tests::command_line::words;

#[test]
fn a_standstill_names_the_option_and_it_computes_only_what_is_missing() {
    let mut cluster = start("", "");
    cluster.kill_volunteer("eve");
    let job = cluster.submit(&words(&format!("{JOB} --policy fast")));
    store_all_but_first_task(&mut cluster, "trudy", &job);
    for name in ["mallory", "trudy"] {
        cluster.kill_volunteer(name);
    }
    let remedy = format!("manyhands job results {job} --compute-here");
    let waiting = spawn(&cluster, &format!("job results {job} --wait"));
    cluster.until("the reader names the remedy", |_| {
        waiting.messages().find(&remedy)
    });
    let refused = run(&cluster, &format!("job results {job}")).ended(1);
    assert!(refused.stderr.contains(&remedy), "{refused:?}");

    let votes = cluster.job(&job).votes;
    for flags in ["", "--wait"] {
        let line = format!("job results {job} --compute-here --output result{flags} {flags}");
        let ran = run(&cluster, line.trim()).ended(0);
        assert_eq!(read(&cluster, &format!("result{flags}")), LINES);
        assert!(
            ran.stderr
                .contains("1 task was computed here, without a vote."),
            "{ran:?}"
        );
        let summary = ran.json();
        assert_eq!(
            (&summary["verified"], &summary["missing"]),
            (&json!(false), &json!(0))
        );
    }
    // The server has got nothing that a later job could reuse.
    let after = cluster.job(&job);
    assert_eq!((after.tasks.stored, after.votes), (3, votes));
}

#[test]
fn a_job_without_any_volunteer_is_computed_here_and_feeds_the_next_stage() {
    let mut cluster = start("", "");
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    let first = cluster.submit(&words(JOB));
    let next = format!("job submit --program echo.wasm --input-from {first} --no-trial");
    let ran = run(
        &cluster,
        &format!("{next} --wait --compute-here --output result"),
    )
    .ended(0);
    assert_eq!(read(&cluster, "result"), LINES);
    assert!(
        ran.stderr.contains("Computed here. 4 tasks were"),
        "{ran:?}"
    );
    assert_eq!(ran.json()["verdict"]["level"], "sampled");
}

#[test]
fn without_a_referee_the_owner_replaces_the_results_of_liars() {
    let cluster = start("--referee off", "--misbehave wrong-output");
    let job = finished(&cluster);
    // The sample finds one lie, and the same volunteers have signed all other tasks.
    let line = format!("job results {job} --compute-here --output result");
    let summary = run(&cluster, &line).ended(0).json();
    assert_eq!(read(&cluster, "result"), LINES);
    assert_eq!(summary["verdict"]["evidence"]["computed_here"], 4);
    // The coordinator still has the lies, and says so.
    let refused = run(&cluster, &format!("job results {job} --recompute 0")).ended(7);
    assert!(refused.stderr.contains("--compute-here"), "{refused:?}");
}

#[test]
fn it_outlasts_a_repair_that_declares_one_result_after_another_void() {
    let mut cluster = start("", "--misbehave wrong-output");
    let lines: Vec<String> = (0..40).map(|number| format!("{number}\n")).collect();
    cluster.user.file("lines.txt", lines.concat());
    let job = finished(&cluster);
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = run(&cluster, &format!("job results {job} --recompute 1")).ended(7);
    let line = format!("job results {job} --compute-here --output result");
    let _ = run(&cluster, &line).ended(0);
    assert_eq!(read(&cluster, "result"), lines.concat());
}
