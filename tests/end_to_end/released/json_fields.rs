//! Every field that a released command printed with `--json` is there and has the same type.

use crate::sums::{SCORES, make_helper};
use serde_json::Value;
use std::collections::BTreeSet;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};
use tests::guests::Guest;
use tests::storage_nodes::StorageNodes;

/// What each format has added. A line for each field: the command, the field's path and its type.
const RELEASED: [&str; 6] = [
    include_str!("../../released/json-fields.txt"),
    include_str!("../../released/json-fields-2.txt"),
    include_str!("../../released/json-fields-3.txt"),
    include_str!("../../released/json-fields-4.txt"),
    include_str!("../../released/json-fields-5.txt"),
    include_str!("../../released/json-fields-6.txt"),
];

/// A coordinator, and the fields that commands have printed so far.
struct Recorder {
    cluster: Cluster,
    fields: BTreeSet<String>,
}

impl Recorder {
    /// Runs a command with more arguments against the coordinator.
    fn run(&mut self, command: &str, more: &[&str]) -> Value {
        let ran = self.cluster.run(&words(command, more));
        self.record(command, &ran)
    }

    fn run_as_admin(&mut self, command: &str, more: &[&str]) -> Value {
        let ran = self.cluster.run_as_admin(&words(command, more));
        self.record(command, &ran)
    }

    fn run_offline(&mut self, command: &str, more: &[&str]) {
        let all = words(command, &[more, &["--json"]].concat());
        let ran = self.cluster.user.run(&all);
        self.record(command, &ran);
    }

    /// Records the fields of all values that a command has printed. Returns the last value.
    fn record(&mut self, command: &str, ran: &Ran) -> Value {
        assert_eq!(ran.code, 0, "{command}: {}", ran.stderr);
        let mut last = Value::Null;
        for value in serde_json::Deserializer::from_slice(&ran.stdout).into_iter() {
            last = value.unwrap_or_else(|error| panic!("{command}: {error}"));
            add_fields(&format!("{command}: "), &last, &mut self.fields);
        }
        last
    }
}

fn words<'a>(command: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    command.split(' ').chain(more.iter().copied()).collect()
}

fn add_fields(path: &str, value: &Value, fields: &mut BTreeSet<String>) {
    let kind = match value {
        Value::Null => return,
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(items) => {
            for item in items {
                add_fields(&format!("{path}[]"), item, fields);
            }
            "array"
        }
        Value::Object(members) => {
            for (name, member) in members {
                add_fields(&format!("{path}.{name}"), member, fields);
            }
            return;
        }
    };
    fields.insert(format!("{path} {kind}"));
}

fn text(value: &Value, pointer: &str) -> String {
    let found = value.pointer(pointer).and_then(Value::as_str);
    found.unwrap_or_else(|| panic!("{pointer}: {value}")).into()
}

fn programs(recorder: &mut Recorder) {
    let user = &recorder.cluster.user;
    user.file("copying.wasm", Guest::Text.module());
    recorder.run("program inspect copying.wasm", &[]);
    recorder.run("program add copying.wasm", &[]);
    recorder.run("program list", &[]);
    recorder.run("program inspect wordcount", &[]);
    recorder.run("program withdraw copying@1.0.0", &["--reason", "a test"]);
    let files = ["--input", "input.txt", "--output", "alone"];
    recorder.run_offline("program run wordcount", &files);
}

fn jobs(recorder: &mut Recorder) {
    // No volunteer has joined yet.
    let waiting = recorder.cluster.count_words_later("lines:1KiB");
    recorder.run("job cancel", &[&waiting]);
    recorder.cluster.add_volunteers(&["ann", "bob"]);
    let count = ["--program", "wordcount", "--input", "input.txt"];
    let job = text(&recorder.run("job submit", &count), "/job_id");
    let files = ["--output", "result", "--proof", "proof"];
    recorder.run(
        "job results --wait",
        &[&[job.as_str()], &files[..]].concat(),
    );
    recorder.run("job watch", &[&job]);
    recorder.run("job log", &[&job, "--task", "0"]);
    recorder.run("job export", &[&job, "--output", "exported"]);
    recorder.run_offline("job results --from exported", &["--output", "again"]);
    recorder.run("job submit --wait --output other", &count);
    recorder.run("job list", &[]);
    recorder.run("ledger show", &[&job]);
}

fn ledger(recorder: &mut Recorder) {
    recorder.run("ledger verify", &[]);
    recorder.run_offline("ledger verify --proof proof", &[]);
    recorder.run("ledger show 0", &[]);
    recorder.run("ledger show @1", &[]);
    recorder.run("ledger export copy", &[]);
    recorder.run_as_admin("ledger policy status", &[]);
    let mut nodes = StorageNodes::start(&recorder.cluster.user, 0);
    nodes.add(&recorder.cluster.user, "s4");
    recorder.run_as_admin("ledger policy add", &[&nodes.url("s4")]);
    recorder.run_as_admin("ledger policy withdraw", &[]);
}

fn storage(recorder: &mut Recorder) {
    let user = &recorder.cluster.user;
    let args = words(
        "storage --json --data s5 --name s5",
        &["--listen", "127.0.0.1:0"],
    );
    let node = user.start_with_output(&args, "s5.log", "s5.json");
    let printed = recorder.cluster.until("the storage node listens", |_| {
        let printed = std::fs::read(user.home().join("s5.json")).ok()?;
        serde_json::from_slice(&printed).ok()
    });
    node.terminate();
    node.until_done();
    add_fields("storage: ", &printed, &mut recorder.fields);
}

fn keys_and_tokens(recorder: &mut Recorder) {
    let shown = recorder.run("key show", &[]);
    recorder.run("key export mine.key", &[]);
    recorder.run("key import mine.key", &["--data", "elsewhere"]);
    recorder.run_as_admin(
        "key approve",
        &[&text(&shown, "/public_key"), "--note", "me"],
    );
    recorder.run_as_admin("key list", &[]);
    let token = ["--scope", "jobs:read", "--name", "ci", "--output", "ci"];
    let token = recorder.run_as_admin("token create --expires 9", &token);
    recorder.run_as_admin("token list", &[]);
    recorder.run_as_admin("token revoke", &[&text(&token, "/id")]);
}

fn volunteers(recorder: &mut Recorder) {
    let ann = recorder.cluster.node("ann").unwrap().node_key.to_string();
    recorder.run_as_admin("node pool add", &[&ann, "lab"]);
    recorder.run_as_admin("node trust", &[&ann]);
    recorder.run_as_admin("node list", &[]);
    recorder.run_as_admin("node show", &[&ann]);
    recorder.run_as_admin("node pairs", &[]);
    recorder.run_as_admin("node untrust", &[&ann]);
    recorder.run_as_admin("node pool remove", &[&ann, "lab"]);
    recorder.run_as_admin("node ban", &[&ann, "--reason", "a test", "--days", "1"]);
    recorder.run_as_admin("node unban", &[&ann, "--reason", "a test"]);
}

/// Commands that format 2 has added.
fn sharing(recorder: &mut Recorder) {
    let job = recorder.cluster.count_words("lines:1KiB", &[]);
    let _ = recorder.cluster.result(&job);
    recorder.run("job share", &[&job]);
    recorder.run(
        "job publish",
        &[&job, "--show", "result", "--title", "Words"],
    );
    recorder.run("job show", &[&job]);
    recorder.run("job list --public", &[]);
    recorder.run_as_admin("job hide", &[&job]);
    recorder.run("program show wordcount", &[]);

    recorder.run("source publish book", &["--input", "input.txt"]);
    recorder.run("source ask book", &["--data", "reader"]);
    let reader = text(
        &recorder.run("key show", &["--data", "reader"]),
        "/public_key",
    );
    recorder.run("source allow book", &[&reader, "--days", "1"]);
    recorder.run("source check book", &["--input", "input.txt"]);
    recorder.run("source follow book", &["--into", "followed", "--once"]);
    let counting = [
        "--program",
        "wordcount",
        "--source",
        "book",
        "--publish",
        "counts",
    ];
    let standing = text(
        &recorder.run("job submit --standing", &counting),
        "/order_id",
    );
    recorder.cluster.until("the run is published", |cluster| {
        (cluster.get("/api/v1/sources/counts@1")?.0 == 200).then_some(())
    });
    recorder.run("source result counts", &["--output", "counts"]);
    recorder.run("source list", &[]);
    recorder.run("source show book", &[]);
    recorder.run("source show book --tree", &[]);
    recorder.run("standing list", &[]);
    recorder.run("standing show", &[&standing]);
    let renewed = text(&recorder.run("standing renew", &[&standing]), "/order_id");
    recorder.run("standing cancel", &[&renewed]);
    recorder.run("source remove book", &["--reason", "a test"]);
    recorder.run_as_admin("audit", &[]);
    recorder.run_offline("backup", &["--data", "coordinator", "saved.tar"]);
    recorder.run_offline("restore", &["--data", "restored", "saved.tar"]);
}

/// Commands that format 3 has added.
fn operations(recorder: &mut Recorder) {
    let job = recorder.cluster.count_words_later("lines:1KiB");
    recorder.run("job pause", &[&job]);
    recorder.run("job resume", &[&job]);
    recorder.run("job delete", &[&job]);
    recorder.run("source publish notes", &["--input", "input.txt"]);
    recorder.run("source ask notes", &["--data", "reader"]);
    recorder.run("source decline notes", &["--all"]);
    recorder.run("source delete notes", &[]);
    let asking = recorder.run("key show", &["--data", "reader"]);
    let asking = text(&asking, "/public_key");
    recorder.run("key ask", &["--note", "me", "--data", "reader"]);
    recorder.run_as_admin("key requests", &[]);
    recorder.run_as_admin("key decline", &[&asking]);
    recorder.run_as_admin(
        "key quota",
        &[&asking, "--bytes=1GiB", "--tasks=9", "--fuel=9"],
    );
    recorder.run("key usage", &["--data", "reader"]);
    recorder.run_as_admin("doctor", &[]);
}

fn private_sums(recorder: &mut Recorder) {
    let rules = SCORES.replace("min_contributors = 3", "min_contributors = 2");
    recorder.cluster.user.file("rules.toml", rules);
    recorder.cluster.user.file("scores.csv", "score\n3\n4\n");
    recorder.run("sum helpers", &[]);
    recorder.run("sum create scores", &["--rules", "rules.toml"]);
    recorder.run("sum invite scores", &[]);
    for party in ["one", "two"] {
        let key = text(&recorder.run("key show", &["--data", party]), "/public_key");
        recorder.run("sum admit scores", &[&key]);
    }
    recorder.run("sum ask scores", &["--sum", "score"]);
    for party in ["one", "two"] {
        recorder.run(
            "sum contribute scores",
            &["--input", "scores.csv", "--yes", "--data", party],
        );
    }
    recorder.run("sum contributors scores", &[]);
    recorder.run("sum close scores", &[]);
    recorder.run("sum total scores", &["--wait"]);
    recorder.run("sum show scores", &[]);
    recorder.run("sum list", &[]);
}

/// Commands that format 4 has added.
fn priorities_and_invitations(recorder: &mut Recorder) {
    // With two volunteers, this job keeps waiting.
    let waiting = words("--program primes --range 0..10 --trust 5", &[]);
    let job = recorder.cluster.submit(&waiting);
    recorder.run("job priority", &[&job, "low"]);
    let _ = recorder.cluster.run(&["job", "cancel", &job]).ended(0);
    let invitation = recorder.run_as_admin(
        "node pool invite",
        &["room", "--machines=1", "--output=invitation"],
    );
    recorder.run(
        "volunteer join",
        &["--invitation=invitation", "--data=invited"],
    );
    recorder.run_as_admin("node pool list", &["room"]);
    recorder.run_as_admin("node pool revoke", &[&text(&invitation, "/id")]);
    recorder.run_as_admin("node pool invitations", &[]);
    for command in ["volunteer status", "volunteer pause", "volunteer resume"] {
        recorder.run_offline(command, &["--data", "bob"]);
    }
}

/// Commands that format 5 has added.
fn projects(recorder: &mut Recorder) {
    recorder.run("project create owls", &["--title=Owls", "--purpose=Why"]);
    recorder.run("project edit owls", &["--by=Ana"]);
    recorder.run("project post owls", &["--text=News"]);
    let job = recorder
        .cluster
        .count_words("lines:1KiB", &["--project=owls"]);
    let _ = recorder.cluster.result(&job);
    recorder.run("project show owls", &[]);
    recorder.run("project list", &[]);
    recorder.run_as_admin("project hide owls", &[]);
    recorder.run("project delete owls", &[]);
    recorder.run_as_admin("program preload primes", &[]);
}

/// Commands that format 6 has added.
fn campaigns_and_thefts(recorder: &mut Recorder) {
    recorder.run("project create moths", &["--title=Moths", "--purpose=Why"]);
    let job = recorder
        .cluster
        .count_words("lines:1KiB", &["--project=moths"]);
    let _ = recorder.cluster.result(&job);
    recorder.run("project follow moths", &["--into=campaign", "--once"]);
    let heir = text(&recorder.run("key show", &["--data=heir"]), "/public_key");
    recorder.run("project hand-over moths", &["--to", &heir]);
    recorder.run("project accept moths", &["--data=heir"]);
    recorder.run("ledger check", &[]);

    recorder.run_as_admin("key revoke --stolen", &[&heir]);
    let token = ["--scope", "admin", "--name", "deputy", "--output", "deputy"];
    let token = recorder.run_as_admin("token create --expires 9", &token);
    recorder.run_as_admin("token revoke --recursive", &[&text(&token, "/id")]);
}

/// The fields of the commands that format 3 has added. They need a server of another kind.
fn fields_of_format_3(user: CommandLine) -> BTreeSet<String> {
    let approved = ["--submitters", "approved"];
    let (cluster, mut nodes) = Cluster::start_in_with_storage(user, 1, &approved);
    make_helper(&cluster, &mut nodes, "s1");
    cluster.text_file(3_000);
    let fields = BTreeSet::new();
    let mut recorder = Recorder { cluster, fields };
    let own = text(&recorder.run("key show", &[]), "/public_key");
    recorder.run_as_admin("key approve", &[&own]);
    private_sums(&mut recorder);
    operations(&mut recorder);
    recorder.run_as_admin("key delete", &[&own, "--yes"]);
    recorder.fields
}

/// Runs the commands of a format with the binary of such users. Returns the recorded fields that
/// they did not print.
pub(super) fn missing_fields(user: fn() -> CommandLine, format: usize) -> Vec<&'static str> {
    let cluster = Cluster::start_in(user(), &["--event-log", "events.log"]);
    cluster.text_file(3_000);
    if format >= 2 {
        cluster.until_results_are_shared();
    }
    let fields = BTreeSet::new();
    let mut recorder = Recorder { cluster, fields };
    jobs(&mut recorder);
    if format >= 2 {
        sharing(&mut recorder);
    }
    if format >= 4 {
        priorities_and_invitations(&mut recorder);
    }
    if format >= 5 {
        projects(&mut recorder);
    }
    if format >= 6 {
        campaigns_and_thefts(&mut recorder);
    }
    for commands in [programs, ledger, storage, keys_and_tokens, volunteers] {
        commands(&mut recorder);
    }
    if format >= 5 {
        // It changes which fields the earlier commands print about volunteers.
        recorder.run_as_admin("node trust-room", &["--hours=1", "--yes"]);
    }
    // It comes last, because the embedded storage nodes approve it by themselves at any moment.
    recorder.run_as_admin("ledger policy remove", &["s3"]);
    recorder.cluster.coordinator.terminate();
    assert!(recorder.cluster.coordinator.until_ended().success());
    recorder.run_offline("doctor replay events.log", &[]);
    if format >= 3 {
        recorder.fields.extend(fields_of_format_3(user()));
    }
    // For a new recording: `tests/released/README.md`.
    for field in &recorder.fields {
        println!("{field}");
    }
    let is_missing = |field: &&str| !recorder.fields.contains(*field);
    let released = RELEASED.into_iter().take(format).flat_map(str::lines);
    released.filter(is_missing).collect()
}

#[test]
fn every_released_field_of_json_is_printed_with_its_type() {
    let missing = missing_fields(CommandLine::default, RELEASED.len());
    assert!(missing.is_empty(), "{missing:#?}");
}
