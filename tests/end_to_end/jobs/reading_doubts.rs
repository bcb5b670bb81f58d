//! What commands do with results whose signers have been caught.

use super::recompute::{JOB, LIARS, LINES, assert_refused, read, run, start};
use super::staged::store_all_but_first_task;
use std::sync::atomic::{AtomicBool, Ordering};
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::running::Running;
use volunteer::{Kind, Misbehaviour};

/// Starts a command whose output goes to the file `out`, and its messages to `log`.
pub(super) fn spawn(cluster: &Cluster, line: &str) -> Running {
    let line = format!("{line} --json --url {}", cluster.url());
    cluster.user.start_with_output(&words(&line), "log", "out")
}

pub(super) fn catch(cluster: &Cluster, name: &str) {
    let key = cluster.node(name).expect("it has joined").node_key;
    let _ = cluster
        .run_as_admin(&words(&format!("node ban {key} --doubt")))
        .ended(0);
}

/// Posts the job, and waits for its end.
pub(super) fn finished(cluster: &Cluster) -> String {
    let job = cluster.submit(&words(JOB));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    job
}

#[test]
fn commands_refuse_what_caught_liars_have_signed_until_others_confirm_it() {
    let mut cluster = start("", "");
    cluster.until_results_are_shared();
    let first = finished(&cluster);
    let _ = run(
        &cluster,
        &format!("source publish lines --outputs-of {first}"),
    )
    .ended(0);
    // This job reuses the results, under other task numbers.
    cluster.user.file("lines.txt", "four\nthree\ntwo\none\n");
    let job = finished(&cluster);
    let results = format!("job results {job} --recompute 0");
    catch(&cluster, "eve");
    assert_refused(run(&cluster, &results), "doubt", &[0, 1, 2, 3]);
    let anyway = format!("{results} --proof bundle --verbose --accept-doubt");
    let warned = run(&cluster, &anyway).ended(0);
    assert_eq!(warned.json()["verified"], false);
    assert!(
        warned.stderr.contains("Warning: In doubt. 4 results are"),
        "{warned:?}"
    );
    assert!(!warned.stderr.contains("Verified"), "{warned:?}");
    let proof = cluster
        .user
        .run(&words("ledger verify --proof bundle"))
        .ended(0);
    assert!(
        proof.text().contains("unknown whether a signer"),
        "{proof:?}"
    );

    catch(&cluster, "mallory");
    for command in [
        results.clone(),
        format!("{results} --stream --partial"),
        format!("job export {job} --output saved --recompute 0"),
        format!("source publish more --outputs-of {first} --recompute 0"),
    ] {
        let ran = run(&cluster, &command);
        assert_eq!(ran.text(), "", "{command}");
        assert_refused(ran, "caught_liars", &[0, 1, 2, 3]);
    }
    let _ = run(&cluster, "source result lines --recompute 0").ended(7);
    let _ = run(&cluster, "job submit --program echo.wasm --source lines").ended(7);
    for (command, in_doubt) in [
        ("source result lines --accept-doubt".to_owned(), 4),
        (format!("{results} --wait --accept-doubt"), 4),
        (format!("job watch {job} --notices"), 4),
        (format!("job results {job} --wait --recompute all"), 0),
    ] {
        assert_eq!(
            run(&cluster, &command).ended(0).json()["in_doubt"],
            in_doubt,
            "{command}"
        );
    }
    for command in [
        format!("job show {job}"),
        format!("job watch {job}"),
        "job list".to_owned(),
    ] {
        cluster.until(&format!("{command} reports the doubt"), |cluster| {
            let ran = cluster
                .user
                .run(&words(&format!("{command} --url {}", cluster.url())));
            [ran.text(), &ran.stderr]
                .concat()
                .to_lowercase()
                .find("known to be wrong")
        });
    }

    cluster.add_volunteers(&["ann", "bob"]);
    let confirmed = run(&cluster, &format!("{results} --wait")).ended(0).json();
    assert_eq!(confirmed["verified"], true);
    assert_eq!(confirmed["reuse"]["taken"], 4);
}

#[test]
fn the_next_stage_waits_for_the_repair_of_its_input_and_reads_it_again() {
    let mut cluster = start("", "--misbehave wrong-output");
    let job = finished(&cluster);
    let _ = run(
        &cluster,
        &format!("source publish lies --outputs-of {job} --recompute 0"),
    )
    .ended(0);
    for name in LIARS {
        catch(&cluster, name);
    }
    let next = spawn(
        &cluster,
        &format!("job submit --program echo.wasm --input-from {job} --wait --output result"),
    );
    cluster.until("it says why it waits", |cluster| {
        read(cluster, "log").find("no other volunteer")
    });
    cluster.add_volunteers(&["ann", "bob"]);
    next.until_ended(0);
    let said = read(&cluster, "log");
    assert!(said.contains("reading the results again"), "{said}");
    assert_eq!(read(&cluster, "result"), LINES);
    // The job is right now, but what was published of it is not.
    let _ = run(&cluster, "source result lies").ended(7);
}

#[test]
fn a_stream_names_every_printed_task_of_the_liars_when_one_is_revoked() {
    let mut cluster = start("", "--misbehave wrong-output");
    let job = finished(&cluster);
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    // The rerun keeps the stream open.
    let _ = cluster.submit(&["--rerun", &job, "--tasks", "2"]);
    let stream = spawn(&cluster, &format!("job results {job} --wait --stream"));
    cluster.until("all tasks are printed", |cluster| {
        (read(cluster, "out").lines().count() == 4).then_some(())
    });
    cluster.add_volunteers(&["ann", "bob"]);
    stream.until_ended(7);
    let said = read(&cluster, "log");
    for field in [r#""cause":"revoked""#, r#""tasks":[0,1,2,3]"#] {
        assert!(said.contains(field), "{said}");
    }
}

#[test]
fn a_stream_prints_results_in_doubt_only_after_their_repair() {
    let mut cluster = start("", "--misbehave wrong-output");
    let job = finished(&cluster);
    catch(&cluster, "eve");
    let stream = spawn(&cluster, &format!("job results {job} --wait --stream"));
    cluster.until("it waits", |cluster| {
        read(cluster, "log").find("In doubt. 4 results are")
    });
    cluster.add_volunteers(&["ann", "bob"]);
    stream.until_ended(0);
    let printed = read(&cluster, "out");
    assert_eq!(printed.lines().count(), 5, "{printed}");
    for line in LINES.lines() {
        assert!(printed.contains(&format!(r#""text":"{line}"#)), "{printed}");
    }
}

#[test]
fn a_round_of_checks_that_begins_during_the_sample_keeps_the_result_back() {
    let cluster = start("", "");
    let job = finished(&cluster);
    let is_reviewed = AtomicBool::new(false);
    let url = between(&cluster, move |asked| {
        if asked.contains("/doubts") && is_reviewed.swap(true, Ordering::Relaxed) {
            Deed::Instead(br#"{"items":[],"doubts":{"round":true}}"#)
        } else if asked.contains("/blobs/") && is_reviewed.load(Ordering::Relaxed) {
            Deed::Stalled
        } else {
            Deed::Honest
        }
    });
    let line = format!("job results {job} --recompute-budget 1,600,0 --json --url {url}");
    let said = assert_refused(cluster.user.run(&words(&line)), "doubt", &[]);
    assert!(said.contains("being checked again"), "{said}");
}

#[test]
fn accepting_doubt_ends_the_wait_for_a_job_that_runs_only_for_its_checks() {
    let mut cluster = start("", "");
    cluster.kill_volunteer("eve");
    let job = cluster.submit(&words(&format!("{JOB} --policy fast")));
    store_all_but_first_task(&mut cluster, "trudy", &job);
    catch(&cluster, "trudy");
    // With mallory, this volunteer decides the first task, but it answers no check of the others.
    let id = cluster.job(&job).job_id;
    let mut all = (0..1_000_000).map(|seed| Misbehaviour {
        kind: Kind::Silent,
        seed,
        percent: 75,
    });
    let silent = all
        .find(|how| (0..4).all(|task| how.applies(id, task) == (task > 0)))
        .unwrap();
    cluster.volunteer("ann", &["--slots", "4", "--misbehave", &silent.to_string()]);
    let summary = run(
        &cluster,
        &format!("job results {job} --wait --accept-doubt --recompute 0"),
    )
    .ended(0)
    .json();
    assert_eq!(summary["state"], "running");
    assert_eq!(summary["in_doubt"], 3);
}
