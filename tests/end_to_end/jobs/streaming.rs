//! `job results --stream`: a line for each task while the job runs, also for tasks that fail.

use super::staged::hold_first_task;
use serde_json::{Value, json};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::solver;

/// The complete lines of a stream, sorted by task. A summary comes first.
fn parse(stream: &str) -> Vec<Value> {
    let lines = stream.split_inclusive('\n');
    let lines = lines.filter(|line| line.ends_with('\n'));
    let mut lines: Vec<Value> = lines
        .map(|line| serde_json::from_str(line).expect("a line is JSON"))
        .collect();
    lines.sort_by_key(|line| line.get("task").and_then(Value::as_u64));
    lines
}

#[test]
fn tasks_are_streamed_while_another_is_open_and_that_one_when_the_job_ends() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.file("solver.wasm", solver());
    cluster.user.file("lines.txt", b"one\nsat\n\xff\xff\xff\n");
    let job = cluster.submit(&words(
        "--program solver.wasm --input lines.txt --split lines:4 --no-trial",
    ));
    cluster.volunteer("ann", &[]);
    hold_first_task(&mut cluster, "eve", &job);
    let command = format!("job results {job} --url {} --stream", cluster.url());
    let waiting = format!("{command} --wait --partial --json");
    let running = cluster
        .user
        .start_with_output(&words(&waiting), "stream.log", "stream");
    let file = cluster.user.home().join("stream");
    let printed = || parse(&std::fs::read_to_string(&file).unwrap());
    let early = cluster.until("two tasks are printed", |_| {
        Some(printed()).filter(|lines| lines.len() == 2)
    });
    assert_eq!(early[0]["error"], "task 1 ended with exit code 10");
    assert_eq!(early[0]["input"], json!({ "text": "sat\n" }));
    assert_eq!(early[1]["stdout"], json!({ "base64": "////Cg==" }));

    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    let _ = running.until_done();
    let all = printed();
    assert_eq!(all[0]["summary"]["missing"], 2);
    assert_eq!(all[1]["state"], "undecided");
    assert_eq!(all[2..], early[..]);

    let run = |flags: &str| cluster.user.run(&words(&format!("{command} {flags}")));
    let again = parse(run("--with-input --success-exit-codes 10").ended(1).text());
    assert_eq!(again[0]["input"], json!({ "text": "one\n" }));
    assert_eq!(again[1]["stdout"], json!({ "text": "sat\n" }));
    for refused in ["--output x", "--output-dir x", "--header", "--format csv"] {
        let _ = run(refused).ended(2);
    }
    let _ = cluster
        .run(&["job", "export", &job, "--output", "saved"])
        .ended(0);
    let offline = words("job results --from saved --stream");
    assert_eq!(
        parse(cluster.user.run(&offline).ended(1).text())[2],
        early[1]
    );
}
