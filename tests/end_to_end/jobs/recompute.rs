//! The submitter's machine recomputes a secret sample, against dishonest volunteers and servers.

use serde_json::{Value, json};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};
use tests::between::{Deed, between, recording};
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};
use tests::programs::{echo, hard_working};

/// Each task prints its line, so the right result is the input.
pub(crate) const JOB: &str =
    "--program echo.wasm --input lines.txt --split lines:count=1 --no-trial";
pub(crate) const LINES: &str = "one\ntwo\nthree\nfour\n";
pub(crate) const LIARS: [&str; 2] = ["eve", "mallory"];

pub(super) fn start(serve_args: &str, volunteer_args: &str) -> Cluster {
    let mut cluster = Cluster::start(&serve_args.split_whitespace().collect::<Vec<_>>());
    prepare(&mut cluster, volunteer_args);
    cluster
}

/// Writes the files of [`JOB`], and starts the two volunteers.
pub(crate) fn prepare(cluster: &mut Cluster, volunteer_args: &str) {
    cluster.user.file("echo.wasm", hard_working());
    cluster.user.file("lines.txt", LINES);
    cluster.add_volunteers_with(
        &LIARS,
        &volunteer_args.split_whitespace().collect::<Vec<_>>(),
    );
}

pub(crate) fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

fn run_at(cluster: &Cluster, url: &str, line: &str) -> Ran {
    cluster
        .user
        .run(&words(&format!("{line} --json --url {url}")))
}

/// Checks that a command has refused these tasks, and returns its message.
#[track_caller]
pub(super) fn assert_refused(ran: Ran, cause: &str, tasks: &[u32]) -> String {
    let stderr = ran.ended(7).stderr;
    let last: Value = serde_json::from_str(stderr.lines().last().expect("an error")).expect("JSON");
    assert_eq!(
        last.pointer("/error/cause"),
        Some(&json!(cause)),
        "{stderr}"
    );
    assert_eq!(
        last.pointer("/error/tasks"),
        Some(&json!(tasks)),
        "{stderr}"
    );
    stderr
}

pub(super) fn read(cluster: &Cluster, name: &str) -> String {
    cluster.user.read_text(name)
}

/// The task whose input a request asks for.
fn input_in(request: &str) -> Option<usize> {
    let mut hashes = LINES
        .split_inclusive('\n')
        .map(|line| Digest::of(line.as_bytes()));
    hashes.position(|hash| request.starts_with(&format!("GET /api/v1/blobs/{hash}")))
}

#[test]
fn a_server_that_signs_wrong_results_with_its_own_keys_is_found_out() {
    // The operator holds all voting keys, reports no doubts, withholds inputs and ignores appeals.
    let cluster = start("", "--misbehave wrong-output");
    let url = between(&cluster, |asked| {
        if asked.contains("/doubts") {
            Deed::Instead(br#"{"items":[]}"#)
        } else if asked.contains("/appeals") || input_in(asked).is_some() {
            Deed::Missing
        } else {
            Deed::Honest
        }
    });
    let ran = run_at(
        &cluster,
        &url,
        &format!("job submit {JOB} --wait --output result"),
    );
    let said = assert_refused(ran, "difference", &[0, 1, 2, 3]);
    assert!(said.contains("The referee could not be asked"), "{said}");
    assert!(!cluster.user.home().join("result").exists());

    // A client that posts and reads with two commands is as safe.
    let job = cluster.submit(&words(&format!("{JOB} --keep-sample kept")));
    let results = |flags: &str| run_at(&cluster, &url, &format!("job results {job} {flags}"));
    assert_refused(
        results("--wait --stream --sample kept --recompute-lock lock"),
        "difference",
        &[0, 1, 2, 3],
    );

    assert_refused(results("--wait"), "difference", &[0, 1, 2, 3]);
    std::fs::remove_dir_all(cluster.user.data().join("findings")).unwrap();

    // Signatures and the ledger alone show nothing, and the summary admits that.
    let blind = results("--wait").ended(0);
    let words = "recomputed 0 of 4 tasks (the inputs are not available), so you rely on";
    assert!(blind.stderr.contains(words), "{blind:?}");
    let _ = results("--recompute 1").ended(6);
}

#[test]
fn the_server_can_neither_learn_the_sample_early_nor_skip_a_task_of_it() {
    let cluster = start("", "");
    let (url, requests) = recording(&cluster);
    let asked = || {
        requests
            .try_iter()
            .map(|one| one.what())
            .collect::<Vec<_>>()
    };
    let job = cluster.submit(&words(JOB));
    let results = format!("job results {job} --wait --recompute all");
    // Eight equal orders have a chance of 2e-10.
    let mut orders = BTreeSet::new();
    let varies = (0..8).any(|_| {
        let _ = run_at(&cluster, &url, &results).ended(0);
        let asked = asked();
        let fixed = asked
            .iter()
            .rposition(|one| one.contains("/results?") || one.contains("/proof?"));
        assert!(
            fixed.unwrap()
                < asked
                    .iter()
                    .position(|one| input_in(one).is_some())
                    .unwrap()
        );
        assert!(asked.iter().all(|one| one.starts_with("GET ")), "{asked:?}");
        orders.insert(
            asked
                .iter()
                .filter_map(|one| input_in(one))
                .collect::<Vec<_>>(),
        );
        orders.len() > 1
    });
    assert!(varies, "{orders:?}");

    let posted = run_at(&cluster, &url, &format!("job submit {JOB} --wait"))
        .ended(0)
        .json();
    assert_eq!(posted["recomputed"]["tasks"], 1);
    assert_eq!(asked().iter().find_map(|one| input_in(one)), None);

    for (deed, code) in [
        (Deed::Missing, 0),
        (Deed::Stalled, 0),
        (Deed::Instead(b"five\n"), 7),
    ] {
        let inputs = AtomicU32::new(0);
        let url = between(&cluster, move |asked| {
            let is_second =
                input_in(asked).is_some() && inputs.fetch_add(1, Ordering::Relaxed) == 1;
            if is_second { deed } else { Deed::Honest }
        });
        let grace_ms = if deed == Deed::Stalled { 500 } else { 600_000 };
        let ran = run_at(
            &cluster,
            &url,
            &format!("job results {job} --verbose --recompute-budget 4,{grace_ms},1"),
        )
        .ended(code);
        assert_eq!(
            ran.stderr.contains("recomputed 1 of 4 tasks"),
            code == 0,
            "{ran:?}"
        );
    }
}

#[test]
fn a_sample_that_runs_out_of_time_says_so_and_names_the_option_that_continues_it() {
    let cluster = start("", "");
    let job = cluster.submit(&words(JOB));
    let downloads = std::sync::Arc::new(AtomicU32::new(0));
    let inputs = downloads.clone();
    let url = between(&cluster, move |asked| {
        let is_second = input_in(asked).is_some() && inputs.fetch_add(1, Ordering::Relaxed) == 1;
        if is_second {
            Deed::Stalled
        } else {
            Deed::Honest
        }
    });
    let read = |flags: &str| {
        let line = format!("job results {job} --wait {flags}");
        let ran = run_at(&cluster, &url, &line).ended(0);
        let sample = &ran.json()["recomputed"];
        let numbers = json!([sample["tasks"], sample["drawn"], sample["timed_out"]]);
        assert_eq!(sample["problem"], Value::Null);
        (numbers, ran.stderr)
    };

    let (numbers, said) = read("--recompute-budget 3,0,1");
    assert_eq!(numbers, json!([1, 3, true]));
    assert!(said.contains("1 of 4 tasks (time ran out)"), "{said}");
    assert!(said.contains("with --recompute 3."), "{said}");

    // The first of these continues the sample, and the second draws a new one.
    for new_inputs in [2, 3] {
        let before = downloads.load(Ordering::Relaxed);
        assert_eq!(read("--recompute 3").0, json!([3, 3, false]));
        assert_eq!(downloads.load(Ordering::Relaxed) - before, new_inputs);
    }

    let (_, said) = read("--recompute 0 --verbose");
    assert!(!said.contains("Verified"), "{said}");
}

#[test]
fn a_finished_job_says_how_long_it_took_and_how_long_this_machine_would_take() {
    let cluster = start("", "");
    let posted = run(&cluster, &format!("job submit {JOB} --wait --verbose")).ended(0);
    let summary = posted.json();
    let (job, time) = (summary["job_id"].as_str().unwrap(), &summary["time"]);
    let view = cluster.job(job);
    assert_eq!(
        time["took_ms"],
        view.ended_at_ms.unwrap().since(view.created_at_ms)
    );
    let message = time["message"].as_str().unwrap();
    assert!(message.contains("This machine alone would take about"));
    assert_eq!(posted.stderr.matches(message).count(), 1, "{posted:?}");

    let later = run(&cluster, &format!("job results {job} --recompute 0"))
        .ended(0)
        .json();
    assert_eq!(later["time"]["took_ms"], time["took_ms"]);
    assert_eq!(later["time"]["alone_ms"], Value::Null);
    let shown = run(&cluster, &format!("job show {job}")).ended(0).json();
    assert_eq!(shown["took_ms"], time["took_ms"]);
}

#[test]
fn honest_results_match_with_files_ranges_and_exports() {
    let cluster = start("", "");
    // This program also draws random numbers.
    cluster.user.file("echo.wasm", echo());
    cluster.user.file("extra.txt", "extra");
    for (folder, flags, offline) in [
        ("files", format!("{JOB} --files extra.txt"), 0),
        (
            "range",
            "--program primes --range 0..400 --chunk 100 --no-trial".to_owned(),
            1,
        ),
    ] {
        let posted = run(
            &cluster,
            &format!("job submit {flags} --wait --recompute 9"),
        )
        .ended(0)
        .json();
        assert_eq!(posted["recomputed"]["tasks"], 4);
        assert_eq!(
            (&posted["verified"], &posted["in_doubt"]),
            (&json!(true), &json!(0))
        );
        let job = posted["job_id"].as_str().unwrap();
        let named = run(
            &cluster,
            &format!("job results {job} --stream --recompute 0 --recompute-task 2,3"),
        )
        .ended(0);
        assert!(named.text().contains(r#""named":[2,3]"#), "{named:?}");
        assert!(
            named.stderr.contains("Nothing was recomputed here."),
            "{named:?}"
        );
        let _ = run(&cluster, &format!("job export {job} --output {folder}")).ended(0);
        let saved = run(&cluster, &format!("job results --from {folder}")).ended(0);
        assert_eq!(saved.json()["recomputed"]["tasks"], offline);
        assert!(
            saved.stderr.contains("unknown whether a signer"),
            "{saved:?}"
        );
    }
    let _ = run(&cluster, &format!("job submit {JOB} --recompute 1")).ended(2);
}

#[test]
fn a_difference_asks_the_referee_and_the_next_reader_gets_the_repaired_result() {
    let mut cluster = start("", "--misbehave wrong-output");
    let job = cluster.submit(&words(JOB));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    cluster.add_volunteers(&["ann", "bob"]);
    let said = assert_refused(
        run(&cluster, &format!("job results {job}")),
        "difference",
        &[0, 1, 2, 3],
    );
    assert!(said.contains("The referee was asked"), "{said}");
    let repaired = run(
        &cluster,
        &format!("job results {job} --wait --output result"),
    )
    .ended(0);
    assert_eq!(cluster.user.read_text("result"), LINES, "{repaired:?}");
}

#[test]
fn without_a_referee_a_contradicted_result_stays_wrong_until_a_rerun() {
    let mut cluster = start("--referee off", "--misbehave wrong-output");
    let job = cluster.submit(&words(JOB));
    let said = assert_refused(
        run(&cluster, &format!("job results {job} --wait")),
        "difference",
        &[0, 1, 2, 3],
    );
    let rerun = format!("job submit --rerun {job} --tasks 0-3");
    assert!(
        said.contains("referee is off") && said.contains(&rerun),
        "{said}"
    );
    let again = run(&cluster, &format!("job results {job} --wait --recompute 0"));
    assert_refused(again, "difference", &[0, 1, 2, 3]);
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
    let summary = run(&cluster, &format!("{rerun} --wait --output result"))
        .ended(0)
        .json();
    assert_eq!(
        (&summary["verified"], &summary["recomputed"]["tasks"]),
        (&json!(true), &json!(1))
    );
    assert_eq!(cluster.user.read_text("result"), LINES);
}
