//! Waiting commands rerun the tasks that exceed a limit which the user did not set.

use super::staged::hold_first_task;
use serde_json::{Value, json};
use shared::api::jobs::JobState;
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};
use tests::programs::{self, HARD_WORK};
use tests::running::Running;

/// The flags of a job with a task for each line.
pub(crate) const JOB: &str = "--program p.wasm --manifest p.json --input in.txt --split lines:4";
/// Tasks 1, 3 and 4 need more fuel, or more memory.
pub(crate) const LINES: &str = "a one\nx two\na three\nx four\nx five\n";

/// Writes the files of [`JOB`]. The program's own limits are low, so tasks soon exceed them.
pub(crate) fn prepare(cluster: &Cluster, module: Vec<u8>, lines: &str) {
    // Growing the memory costs fuel too.
    let limits = if module == programs::echo() {
        json!({"memory_pages": 32})
    } else {
        json!({"fuel": HARD_WORK})
    };
    let manifest = json!({
        "name": "low", "version": "1.0.0", "summary": "Has low limits.", "licence": "MIT",
        "argv_mode": "staged", "reduce": "none", "args": [], "output": "application/octet-stream",
        "splits": {"accepted": ["lines"], "default": "lines:1KiB"},
        "limits": limits,
        "example": {"input": "a\n", "args": {}},
    });
    cluster.user.file("p.json", manifest.to_string());
    cluster.user.file("p.wasm", module);
    cluster.user.file("in.txt", lines);
}

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

/// Starts to stream the results into the file `name`.
fn stream(cluster: &Cluster, job: &str, name: &str) -> Running {
    let line = format!("job results {job} --wait --stream --url {}", cluster.url());
    cluster
        .user
        .start_with_output(&words(&line), &format!("{name}.log"), name)
}

fn streamed(cluster: &Cluster, name: &str) -> Vec<Value> {
    let text = cluster.user.read_text(name);
    text.lines()
        .filter_map(|line| serde_json::from_str(line).ok())
        .collect()
}

/// The number of tasks of each rerun.
fn reruns(cluster: &Cluster, job: &str) -> Vec<u32> {
    let ids = cluster.job(job).subsets.into_iter();
    ids.map(|id| cluster.job(&id.to_string()).task_count)
        .collect()
}

#[test]
fn a_job_survives_a_default_limit_with_the_same_random_numbers_unless_the_user_has_set_it() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    prepare(&cluster, programs::echo(), LINES);
    let submit = format!("job submit {JOB} --wait --output result --recompute all");
    let said = run(&cluster, &format!("{submit} --limit memory=2MiB"))
        .ended(1)
        .stderr;
    let named = r#"task 1 (line 2 of in.txt, \"x two\") failed with memory=2MiB"#;
    assert!(
        said.contains(named) && said.contains("--limit memory=4MiB"),
        "{said}"
    );
    assert!(!said.contains("Rerun:"), "{said}");
    let coarse = submit.replace("lines:4", "lines:12 --limit memory=2MiB");
    cluster.user.file("in.txt", "x one\na two\n");
    let said = run(&cluster, &coarse).ended(1).stderr;
    let named = r#"2MiB: line 1 of in.txt, \"x one\" alone exceeds this limit"#;
    assert!(said.contains(named), "{said}");
    let said = run(&cluster, &coarse.replace("all", "0")).ended(1).stderr;
    assert!(said.contains("count=1 gives each line"), "{said}");
    cluster.user.file("in.txt", LINES);

    let ran = run(&cluster, &submit).ended(0);
    let notice = "Rerun: running 2 more tasks again with memory=8MiB. This excludes volunteers";
    assert!(ran.stderr.contains(notice), "{}", ran.stderr);
    let summary = ran.json();
    assert_eq!(summary["recomputed"]["tasks"], 5);
    assert_eq!(
        reruns(&cluster, summary["job_id"].as_str().unwrap()),
        [1, 1, 2]
    );
    let local = JOB.replace("--program", "program run --limit memory=8MiB");
    assert_eq!(
        cluster.user.read("result"),
        cluster.user.run(&words(&local)).ended(0).stdout
    );
}

#[test]
fn a_repeated_command_reuses_its_reruns_without_volunteers() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    prepare(&cluster, programs::hard_working(), LINES);
    let job = cluster.submit(&words(JOB));
    let folder = cluster.user.data().join("reruns");
    std::fs::create_dir(&folder).unwrap();
    let [old, _] = ["old", "new"].map(|name| std::fs::File::create(folder.join(name)).unwrap());
    old.set_modified(std::time::UNIX_EPOCH).unwrap();
    assert_eq!(cluster.result(&job), LINES.as_bytes());
    assert!(!folder.join("old").exists() && folder.join("new").exists());
    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");

    assert_eq!(cluster.submit(&words(JOB)), job);
    assert_eq!(cluster.result(&job), LINES.as_bytes());
    let same_limit = format!("--limit fuel={HARD_WORK}");
    for flags in ["--fresh", "--title other", "--seed 1", &same_limit] {
        let other = cluster.submit(&words(&format!("{JOB} {flags}")));
        assert_ne!(other, job, "{flags}");
    }
}

#[test]
fn only_the_waiting_owner_reruns_and_two_commands_share_their_reruns() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    prepare(&cluster, programs::hard_working(), LINES);
    let job = cluster.submit(&words(JOB));
    let shared = run(&cluster, &format!("job share {job}")).ended(0).json();
    let by_link = [
        "job",
        "results",
        "--wait",
        "--link",
        shared["url"].as_str().unwrap(),
    ];
    let said = cluster.user.run(&by_link).ended(1).stderr;
    assert!(
        said.contains("the submitter can run them again") && !said.contains("x two"),
        "{said}"
    );
    for flags in ["", " --wait --keep-limit fuel"] {
        let _ = run(&cluster, &format!("job results {job}{flags}")).ended(1);
    }
    assert!(reruns(&cluster, &job).is_empty());

    let other = stream(&cluster, &job, "lines");
    let stage = format!("job submit --program wordcount --input-from {job}");
    let _ = run(&cluster, &stage).ended(0);
    other.until_ended(0);
    let lines = streamed(&cluster, "lines");
    assert!(
        lines.len() == 5 && lines.iter().all(|line| line["state"] == "ok"),
        "{lines:?}"
    );
    assert_eq!(cluster.result(&job), LINES.as_bytes());
    assert_eq!(reruns(&cluster, &job), [1, 2]);
}

#[test]
fn an_endless_loop_is_tried_only_once_more_and_while_the_job_still_runs() {
    let mut cluster = Cluster::start(&[]);
    prepare(
        &cluster,
        programs::hard_working(),
        "a one\nz two\nz three\n",
    );
    let job = cluster.submit(&words(JOB));
    cluster.add_volunteers(&["ann"]);
    hold_first_task(&mut cluster, "bob", &job);
    let first = stream(&cluster, &job, "first");
    cluster.until("one task is tried", |cluster| {
        cluster.job(&job).subsets.pop()
    });
    drop(first);
    cluster.kill_volunteer("bob");
    cluster.add_volunteers(&["eve"]);

    stream(&cluster, &job, "restarted").until_ended(1);
    let lines = streamed(&cluster, "restarted");
    let failed = lines.iter().filter(|line| line["limit"]["name"] == "fuel");
    let suggested: Vec<_> = failed.map(|line| &line["limit"]["suggested"]).collect();
    assert_eq!(suggested, [&json!({"fuel": "10000000"}); 2]);
    assert_eq!(reruns(&cluster, &job), [1]);
}

#[test]
fn cancelling_a_job_ends_a_rerun_that_no_volunteer_can_take() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers_with(&["ann", "bob"], &["--memory", "2"]);
    prepare(&cluster, programs::echo(), LINES);
    let job = cluster.submit(&words(JOB));
    let command = stream(&cluster, &job, "lines");
    let rerun = cluster.until("only the rerun is left", |cluster| {
        let view = cluster.job(&job);
        view.subsets
            .first()
            .copied()
            .filter(|_| view.state.has_ended())
    });
    cluster.until("the command says why it waits", |cluster| {
        let said = cluster.user.read_text("lines.log");
        said.find("Rerun: waiting for volunteers")
    });
    let _ = run(&cluster, &format!("job cancel {job}")).ended(0);
    command.until_ended(1);
    assert_eq!(cluster.job(&rerun.to_string()).state, JobState::Cancelled);
    let said = run(&cluster, &format!("job results {job}")).ended(1).stderr;
    assert!(said.contains("failed with memory=2MiB"), "{said}");
    assert_eq!(
        (streamed(&cluster, "lines").len(), reruns(&cluster, &job)),
        (5, vec![1])
    );
}

#[test]
fn a_rerun_over_the_quota_is_reported_and_leaves_the_partial_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    prepare(&cluster, programs::hard_working(), LINES);
    let job = cluster.submit(&words(JOB));
    let quota = format!("key quota {} --tasks 1", cluster.job(&job).submitter_key);
    let _ = cluster.run_as_admin(&words(&quota)).ended(0);
    let ran = run(&cluster, &format!("job results {job} --wait --partial")).ended(0);
    assert!(
        ran.stderr.contains("could not be posted again"),
        "{}",
        ran.stderr
    );
    assert_eq!(ran.json()["missing"], 2);
}

#[test]
fn a_final_error_names_the_line_row_or_number_that_never_ends() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let user = &cluster.user;
    user.file("f.js", "function map(n) { while (n == 7); return n }");
    user.file(
        "g.js",
        "function mapRow(row) { while (row.n == 7); return 1 }",
    );
    user.file("in.csv", "n\n3\n4\n5\n6\n7\n8\n");
    for (flags, call) in [
        ("f.js --range 5..9", "number 7"),
        (
            "f.js --input in.csv --split lines:count=4",
            r#"line 6 of in.csv, \"7\""#,
        ),
        (
            "g.js --input in.csv --split csv:count=3",
            r#"line 6 of in.csv, \"7\""#,
        ),
    ] {
        let line =
            format!("job submit --no-trial --limit fuel=100000000 --wait --function {flags}");
        let said = run(&cluster, &line).ended(1).stderr;
        assert!(said.contains(&format!(": {call} alone exceeds")), "{said}");
        assert!(said.contains("--limit fuel=1000000000"), "{said}");
    }
}

#[test]
fn cancelling_and_deleting_a_job_reach_its_single_calls_and_no_other_job() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    prepare(&cluster, programs::hard_working(), "a one\n");
    let flags = format!("{JOB} --files p.json --fresh");
    let job = cluster.submit(&words(&flags));
    let _ = cluster.result(&job);
    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");
    let post = format!("job singles {job} --input in.txt --name calls --post");
    let singles = cluster.until("the job is complete", |cluster| {
        let posted = run(cluster, &post).ended(0).json();
        posted["job_id"].as_str().map(str::to_owned)
    });
    let other = cluster.submit(&words(&flags));

    let _ = run(&cluster, &format!("job cancel {job}")).ended(0);
    cluster.until("the single calls are cancelled", |cluster| {
        (cluster.job(&singles).state == JobState::Cancelled).then_some(())
    });
    let _ = run(&cluster, &format!("job delete {job}")).ended(0);
    cluster.until("the single calls are deleted", |cluster| {
        cluster.job(&singles).deleted_at_ms
    });
    assert!(!cluster.job(&other).state.has_ended());
}
