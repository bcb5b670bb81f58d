//! `manyhands pool`: its protocol, and what it leaves behind.

use serde_json::{Value, json};
use shared::api::jobs::JobState;
use std::io::{BufRead as _, BufReader, Lines, Write as _};
use std::process::{Child, ChildStdout, Stdio};
use tests::cluster::Cluster;
use tests::command_line::words;

/// Its tasks wait, because the clusters of these tests have too few volunteers.
const ENDLESS: &str = "job submit --program wordcount --input input.txt --trust 7 --no-trial";

struct Pool {
    process: Child,
    lines: Lines<BufReader<ChildStdout>>,
    /// The replies that have been read and not taken.
    replies: Vec<Value>,
}

impl Pool {
    fn start(cluster: &Cluster) -> Self {
        let mut command = cluster.user.command(&["pool", "--url", &cluster.url()]);
        let command = command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = command.spawn().unwrap();
        let mut pool = Self {
            lines: BufReader::new(process.stdout.take().unwrap()).lines(),
            process,
            replies: Vec::new(),
        };
        assert_eq!(pool.take(&Value::Null, "ready")["protocol"], 1);
        pool
    }

    fn send(&mut self, line: impl std::fmt::Display) {
        writeln!(self.process.stdin.as_mut().unwrap(), "{line}").unwrap();
    }

    fn run(&mut self, id: u64, line: &str) {
        self.send(json!({ "id": id, "run": words(line) }));
    }

    /// Waits for the next reply to a request that has this field, and returns the field.
    fn take(&mut self, id: &Value, field: &str) -> Value {
        loop {
            let is_wanted = |reply: &Value| reply["id"] == *id && reply.get(field).is_some();
            if let Some(at) = self.replies.iter().position(is_wanted) {
                return self.replies.remove(at)[field].take();
            }
            let has_ended = |reply: &Value| reply["id"] == *id && reply.get("error").is_some();
            assert!(!self.replies.iter().any(has_ended), "{:?}", self.replies);

            let line = self.lines.next().expect("the pool goes on").unwrap();
            self.replies.push(serde_json::from_str(&line).unwrap());
        }
    }

    fn post(&mut self, id: u64, line: &str, own: bool) -> String {
        self.send(json!({ "id": id, "run": words(line), "own": own }));
        let posted = self.take(&json!(id), "value");
        assert_eq!(self.take(&json!(id), "done"), true);
        posted["job_id"].as_str().unwrap().to_owned()
    }

    fn close(mut self) {
        drop(self.process.stdin.take());
        // It must not need a reader either.
        drop(self.lines);
        assert!(self.process.wait().unwrap().success());
    }
}

#[test]
fn a_pool_runs_requests_at_once_and_cancels_only_the_jobs_that_it_owns() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("input.txt", "never\n");
    let mut pool = Pool::start(&cluster);
    let owned = pool.post(1, ENDLESS, true);
    let free = pool.post(1, &format!("{ENDLESS} --seed 1"), false);
    let disowned = pool.post(1, &format!("{ENDLESS} --seed 2"), true);
    pool.send(json!({ "disown": disowned }));
    pool.run(2, &format!("job results {owned} --wait --stream"));

    // While that request waits, another one posts the files of its own folder.
    let folder = cluster.user.home().join("folder");
    std::fs::create_dir_all(folder.join("texts")).unwrap();
    std::fs::write(folder.join("texts/a.txt"), "b a b\n").unwrap();
    let line = words("job submit --program wordcount --input texts --keep-files");
    pool.send(json!({ "id": 3, "run": line, "folder": folder, "own": true }));
    let job = pool.take(&json!(3), "value")["job_id"].take();
    let job = job.as_str().unwrap();
    pool.run(4, &format!("job results {job} --wait --stream"));
    let task = pool.take(&json!(4), "value");
    assert_eq!(task["name"], "texts/a.txt");
    assert_eq!(task["stdout"]["text"], "a\t1\nb\t2\n");
    assert_eq!(pool.take(&json!(4), "value")["summary"]["verified"], true);

    pool.run(2, "node count");
    let refusal = pool.take(&Value::Null, "error");
    assert_eq!(
        refusal["message"],
        "request 2 is still running: use another id"
    );
    pool.send(json!({ "cancel": 2 }));
    assert_eq!(pool.take(&json!(2), "error")["kind"], "cancelled");
    assert_eq!(cluster.job(&owned).state, JobState::Running);

    pool.close();
    cluster.until("the job is cancelled", |cluster| {
        (cluster.job(&owned).state == JobState::Cancelled).then_some(())
    });
    assert_eq!(cluster.job(&free).state, JobState::Running);
    assert_eq!(cluster.job(&disowned).state, JobState::Running);
}

#[test]
fn a_pool_refuses_a_bad_request_with_a_code_and_goes_on() {
    let cluster = Cluster::start(&[]);
    let mut pool = Pool::start(&cluster);
    pool.send("{\"id\":");
    assert_eq!(pool.take(&Value::Null, "error")["kind"], "usage");
    for request in [
        json!({ "id": 1, "run": ["node", "count"], "owns": true }),
        json!({ "id": 1, "run": ["node", "count"], "folder": "relative" }),
        json!({ "id": 1, "run": ["node", "count", "--key=other"] }),
        json!({ "id": 1, "run": ["node", "count", "--help"] }),
        json!({ "id": 1, "run": ["key", "export"] }),
        json!({ "id": 1, "run": words("job submit --program wordcount --input -") }),
        json!({ "id": 1, "run": [] }),
    ] {
        pool.send(&request);
        assert_eq!(pool.take(&json!(1), "error")["kind"], "usage", "{request}");
    }

    let folder = cluster.user.home().join("folder");
    std::fs::create_dir_all(folder.join("my data")).unwrap();
    std::fs::write(folder.join("my data/.env"), "PASSWORD=kY7w2LqP9x\n").unwrap();
    let line = ["job", "submit", "--program=wordcount", "--input=my data"];
    pool.send(json!({ "id": 2, "run": line, "folder": folder }));
    let remedies = pool.take(&json!(2), "error")["remedies"].take();
    let exclude = json!([{ "name": "exclude", "value": "my data/.env" }]);
    assert_eq!(remedies[0]["options"], exclude);

    pool.run(3, "node count");
    assert_eq!(pool.take(&json!(3), "value")["able"], 0);
    pool.close();
}
