//! Shared data by two people: published, read with permission, followed, compared, computed over.

use crate::operations::deleted;
use serde_json::Value;
use shared::api::sources::{Readers, SourceView};
use shared::job::{Input, SignedJob};
use std::path::Path;
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};
use tests::spreadsheet;

/// Chunks of about this size, so that short files have many.
const SPLIT: [&str; 2] = ["--split", "lines:2KiB"];

/// Runs a command of somebody else than the cluster's user.
fn run_as(user: &CommandLine, cluster: &Cluster, args: &[&str]) -> Ran {
    let url = cluster.url();
    user.run(&[args, &["--url", &url, "--json"]].concat())
}

fn publish(cluster: &Cluster, name: &str, more: &[&str]) -> Value {
    let publish = ["source", "publish", name, "--input", "input.txt"];
    cluster.run(&[&publish, more].concat()).ended(0).json()
}

/// A coordinator with the source `logs`, which is `input.txt` and has a few chunks.
fn with_logs(more: &[&str]) -> Cluster {
    with_logs_of(8_000, more)
}

/// The same with about 50 chunks, of which an edit changes few.
fn with_long_logs(more: &[&str]) -> Cluster {
    with_logs_of(100_000, more)
}

fn with_logs_of(bytes: usize, more: &[&str]) -> Cluster {
    let cluster = Cluster::start(&[]);
    cluster.text_file(bytes);
    let published = publish(&cluster, "logs", &[&SPLIT, more].concat());
    assert_eq!(published["version"], 1);
    cluster
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).expect("a text file")
}

/// Adds a line at the beginning of `input.txt`.
fn edit(cluster: &Cluster, line: &str) {
    let before = read(&cluster.user.home().join("input.txt"));
    cluster.user.file("input.txt", format!("{line}\n{before}"));
}

fn show(cluster: &Cluster, source: &str) -> Value {
    cluster.run(&["source", "show", source]).ended(0).json()
}

fn key_of(user: &CommandLine) -> String {
    let shown = user.run(&["key", "show"]).ended(0);
    shown.text().trim().to_owned()
}

#[test]
fn a_small_edit_uploads_few_chunks_and_what_is_not_said_stays() {
    let cluster = with_long_logs(&["--title", "Server logs", "--keep", "2"]);
    let same = publish(&cluster, "logs", &[]);
    assert_eq!(same["version"], 1);
    assert_eq!(same["new_chunks"], 0);
    edit(&cluster, "a new line");
    let next = publish(&cluster, "logs", &[]);
    assert_eq!(next["version"], 2);
    let count = |field: &str| next[field].as_u64().expect("a number");
    assert!(count("chunk_count") > 40, "{next}");
    assert!(count("new_chunks") * 4 < count("chunk_count"), "{next}");
    let shown = show(&cluster, "logs");
    assert_eq!(shown["source"]["version"]["title"], "Server logs");
    assert_eq!(shown["versions"].as_array().map(Vec::len), Some(2));
    edit(&cluster, "another one");
    let _ = publish(&cluster, "logs", &[]);
    let first = show(&cluster, "logs@1");
    assert_eq!(first["source"]["version"]["kept"], false);
    let check = ["source", "check", "logs@1", "--input", "input.txt"];
    let _ = cluster.run(&check).ended(3);
    let found = cluster.run(&["source", "list", "--search", "SERVER"]);
    assert_eq!(found.ended(0).json()[0]["version"]["version"], 3);
}

#[test]
fn a_name_belongs_to_its_first_key_and_options_are_checked_before_anything_is_sent() {
    let cluster = with_logs(&[]);
    let bob = CommandLine::default();
    bob.file("text", "one\n");
    let publish = ["source", "publish", "logs", "--input", "text"];
    let refused = run_as(&bob, &cluster, &publish).ended(5);
    assert!(
        refused.stderr.contains("belongs to key"),
        "{}",
        refused.stderr
    );
    for wrong in [
        &["source", "publish", "Logs", "--input", "text"][..],
        &["source", "publish", "logs"],
        &["source", "follow", "logs@1", "--into", "copy"],
        &[
            "source", "follow", "logs", "--into", "copy", "--room", "much",
        ],
        &["job", "submit", "--source", "logs", "--input", "text"],
        &["job", "submit", "--program", "wordcount", "--agreed", "2"],
    ] {
        let _ = run_as(&bob, &cluster, wrong).ended(2);
    }
}

#[test]
fn only_those_whom_the_owner_lets_in_read_the_data_and_only_until_that_is_taken_back() {
    let cluster = with_logs(&[]);
    let bob = CommandLine::default();
    let key = key_of(&bob);
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let refused = run_as(&bob, &cluster, &follow).ended(4);
    assert!(refused.stderr.contains("source ask"), "{}", refused.stderr);
    let ask = ["source", "ask", "logs", "--note", "Bob, for the report"];
    let asked = run_as(&bob, &cluster, &ask).ended(0).json();
    assert_eq!(asked["may_read"], false);
    let shown = show(&cluster, "logs");
    assert_eq!(shown["wishes"][0]["key"], key);
    assert_eq!(shown["wishes"][0]["note"], "Bob, for the report");

    let allow = ["source", "allow", "logs", &key[..8]];
    let allowed = cluster.run(&[&allow[..], &["--days", "1"]].concat());
    let allowed: Readers = serde_json::from_value(allowed.ended(0).json()).expect("readers");
    let reader = allowed.readers[0];
    assert_eq!(reader.key.to_string(), key);
    let now = cluster.status().expect("a status").server_time_ms;
    let minutes = reader.until_ms.expect("an end").since(now) / 60_000;
    assert!((1_400..=1_440).contains(&minutes), "{minutes}");
    let followed = run_as(&bob, &cluster, &follow).ended(0).json();
    assert_eq!(followed["path"], "copy/1");
    let copy = read(&bob.home().join("copy/1/data"));
    assert_eq!(copy, read(&cluster.user.home().join("input.txt")));

    let _ = cluster
        .run(&[&allow[..], &["--take-back"]].concat())
        .ended(0);
    edit(&cluster, "secret");
    let _ = publish(&cluster, "logs", &[]);
    let _ = run_as(&bob, &cluster, &follow).ended(4);
    assert!(!bob.home().join("copy/2").exists());
}

#[test]
fn who_waits_for_the_owner_hears_when_they_are_let_in() {
    let cluster = with_logs(&[]);
    let (bob, url) = (CommandLine::default(), cluster.url());
    let key = key_of(&bob);
    let ask = ["source", "ask", "logs", "--wait", "--url", &url];
    let asking = bob.start(&ask, "ask.log");
    cluster.until("the owner sees that Bob asks", |cluster| {
        let shown = show(cluster, "logs");
        (shown["wishes"][0]["key"] == key.as_str()).then_some(())
    });
    let _ = cluster.run(&["source", "allow", "logs", &key]).ended(0);
    asking.until_done();
}

#[test]
fn who_is_not_let_in_no_longer_waits() {
    let cluster = with_logs(&[]);
    let (bob, url) = (CommandLine::default(), cluster.url());
    let key = key_of(&bob);
    let ask = ["source", "ask", "logs", "--wait", "--url", &url];
    let take_back = ["allow", "logs", &key, "--take-back"];
    let (one, all) = (["decline", "logs", &key[..8]], ["decline", "logs", "--all"]);
    for refuse in [&take_back[..], &one, &all] {
        let refused = std::thread::scope(|scope| {
            let asking = scope.spawn(|| bob.run(&ask));
            cluster.until("the owner sees that Bob asks", |cluster| {
                let shown = show(cluster, "logs");
                (shown["wishes"][0]["key"] == key.as_str()).then_some(())
            });
            let _ = cluster.run(&[&["source"], refuse].concat()).ended(0);
            asking.join().expect("it ends by itself").ended(4)
        });
        let words = "did not let you in";
        assert!(refused.stderr.contains(words), "{}", refused.stderr);
    }
    let _ = cluster.run(&["source", "decline", "logs", &key]).ended(2);
}

#[test]
fn readers_are_let_in_with_the_publication() {
    let (bob, eve) = (CommandLine::default(), CommandLine::default());
    let cluster = with_logs(&["--readers", &key_of(&bob)]);
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    let _ = run_as(&eve, &cluster, &follow).ended(4);
}

#[test]
fn a_copy_gets_only_new_chunks_stays_within_its_room_and_runs_a_command_for_each_version() {
    let cluster = with_long_logs(&["--everybody"]);
    let bob = CommandLine::default();
    let run = "echo $MANYHANDS_SOURCE@$MANYHANDS_VERSION $(wc -l < $MANYHANDS_PATH/data) >> told";
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let follow = [&follow[..], &["--room", "250KiB", "--run", run]].concat();
    let first = run_as(&bob, &cluster, &follow).ended(0).json();
    let lines = read(&bob.home().join("copy/1/data")).lines().count();
    edit(&cluster, "second");
    let _ = publish(&cluster, "logs", &[]);
    let second = run_as(&bob, &cluster, &follow).ended(0).json();
    let fetched = |version: &Value| version["new_bytes"].as_u64().expect("a size");
    assert!(fetched(&second) * 4 < fetched(&first), "{second}");
    // It is told nothing twice.
    assert_eq!(run_as(&bob, &cluster, &follow).ended(0).text(), "");
    edit(&cluster, "third");
    let _ = publish(&cluster, "logs", &[]);
    bob.file("copy/notes", "of the user");
    let third = run_as(&bob, &cluster, &follow).ended(0);
    assert!(
        third.stderr.contains("logs@1 was deleted"),
        "{}",
        third.stderr
    );
    for (name, is_there) in [("1", false), ("2", true), ("3", true), ("notes", true)] {
        let path = bob.home().join("copy").join(name);
        assert_eq!(path.exists(), is_there, "{name}");
    }
    let told = format!(
        "logs@1 {lines}\nlogs@2 {}\nlogs@3 {}\n",
        lines + 1,
        lines + 2
    );
    assert_eq!(read(&bob.home().join("told")), told);

    edit(&cluster, "fourth");
    let _ = publish(&cluster, "logs", &[]);
    bob.file("copy/4", "of the user");
    let refused = run_as(&bob, &cluster, &follow).ended(1);
    assert!(
        refused.stderr.contains("move it away"),
        "{}",
        refused.stderr
    );
    assert_eq!(read(&bob.home().join("copy/4")), "of the user");
}

#[test]
fn a_follower_gets_every_version_that_it_has_missed() {
    let cluster = with_logs(&["--everybody"]);
    let bob = CommandLine::default();
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let run = ["--run", "echo $MANYHANDS_VERSION >> told"];
    let follow = [&follow[..], &run].concat();
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    let mut texts = Vec::new();
    for line in ["second", "third"] {
        edit(&cluster, line);
        texts.push(read(&cluster.user.home().join("input.txt")));
        let _ = publish(&cluster, "logs", &[]);
    }
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    assert_eq!(read(&bob.home().join("told")), "1\n2\n3\n");
    let copies = ["copy/2/data", "copy/3/data"].map(|copy| read(&bob.home().join(copy)));
    assert!(texts == copies, "the copies have other lines");
}

#[test]
fn a_follower_hears_that_a_copy_differs() {
    let cluster = Cluster::start(&["--copy-grace", "1"]);
    cluster.text_file(10_000);
    let _ = publish(&cluster, "logs", &["--everybody"]);
    let url = cluster.url();
    let follow = ["source", "follow", "logs", "--into", "copy", "--url", &url];
    let _follower = cluster.user.start(&follow, "follow.log");
    let until_there = |version: &str| {
        cluster.until("the follower has the version", |cluster| {
            let copy = cluster.user.home().join("copy").join(version);
            copy.exists().then_some(())
        });
    };
    until_there("1");
    // It gets the second version only once it listens to events.
    edit(&cluster, "second");
    let _ = publish(&cluster, "logs", &[]);
    until_there("2");

    let bob = CommandLine::default();
    bob.file("mine.log", "other lines\n");
    let copy = ["source", "publish", "mirror", "--copy-of", "logs"];
    let copy = [&copy[..], &["--input", "mine.log"]].concat();
    let _ = run_as(&bob, &cluster, &copy).ended(0);
    let said = cluster.until("the follower is told", |cluster| {
        let said = read(&cluster.user.home().join("follow.log"));
        said.contains("differs from logs").then_some(said)
    });
    let words = "Chunks that it lacks: 1 (0). Chunks that only it has: 1";
    assert!(said.contains(words), "{said}");
}

#[test]
fn a_version_by_another_key_is_not_followed() {
    let cluster = with_logs(&["--everybody"]);
    let bob = CommandLine::default();
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    // As if somebody else had owned the name when the first version was fetched.
    let state = bob.home().join("copy/.follow/state.json");
    let (owner, other) = (key_of(&cluster.user), key_of(&bob));
    let before = read(&state);
    assert!(before.contains(&owner), "{before}");
    bob.file("copy/.follow/state.json", before.replace(&owner, &other));
    edit(&cluster, "second");
    let _ = publish(&cluster, "logs", &[]);
    let refused = run_as(&bob, &cluster, &follow).ended(7);
    assert!(refused.stderr.contains(&owner), "{}", refused.stderr);
    assert!(!bob.home().join("copy/2").exists());
}

#[test]
fn a_version_that_the_coordinator_holds_back_is_missed_by_who_has_verified_the_ledger() {
    let cluster = with_logs(&["--everybody"]);
    let path = "/api/v1/sources/logs";
    let (_, answer) = cluster.get(path).expect("the first version");
    let old: &'static [u8] = answer.leak();
    let url = between(&cluster, move |asked| {
        if asked.ends_with(path) {
            Deed::Instead(old)
        } else {
            Deed::Honest
        }
    });
    let bob = CommandLine::default();
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let follow = [&follow[..], &["--url", &url]].concat();
    let _ = bob.run(&follow).ended(0);
    edit(&cluster, "second");
    let _ = publish(&cluster, "logs", &[]);
    let _ = bob.run(&follow).ended(0);
    assert!(!bob.home().join("copy/2").exists());
    let found = cluster.until("the newest checkpoint has the version", |cluster| {
        let _ = bob
            .run(&["ledger", "verify", "--url", &cluster.url()])
            .ended(0);
        let ran = bob.run(&follow);
        (ran.code != 0).then_some(ran)
    });
    let said = found.ended(7).stderr;
    assert!(said.contains("holds back logs@2"), "{said}");
}

#[test]
fn a_file_that_differs_is_named_by_its_chunks_and_repaired() {
    let cluster = with_long_logs(&["--everybody"]);
    let original = read(&cluster.user.home().join("input.txt"));
    let bob = CommandLine::default();
    let mut ends = original.match_indices('\n');
    let (at, _) = ends.nth(100).expect("many lines");
    let damaged = format!("{}\nnot logged{}", &original[..at], &original[at..]);
    bob.file("mine.log", damaged);
    let check = ["source", "check", "logs", "--input", "mine.log"];
    let found = run_as(&bob, &cluster, &check).ended(7).json();
    assert_eq!(found["equal"], false);
    let missing = found["missing"].as_array().map(Vec::len);
    assert!(missing >= Some(1) && missing < Some(20), "{found}");
    let _ = run_as(&bob, &cluster, &[&check[..], &["--repair"]].concat()).ended(0);
    assert_eq!(read(&bob.home().join("mine.log")), original);
    let found = run_as(&bob, &cluster, &check).ended(0).json();
    assert_eq!(found["equal"], true);
}

#[test]
fn data_of_several_files_or_of_a_sheet_is_the_same_in_one_file() {
    let cluster = Cluster::start(&[]);
    let user = &cluster.user;
    std::fs::create_dir(user.home().join("tables")).expect("a new folder");
    let rows = |first: u32| {
        let numbers = (first..first + 500).map(|number| number.to_string());
        format!("id\n{}\n", numbers.collect::<Vec<_>>().join("\n"))
    };
    user.file("tables/a.csv", rows(0));
    user.file("tables/b.csv", rows(1000));
    let publish = ["source", "publish", "tables", "--input", "tables"];
    let publish = [&publish[..], &["--split", "csv:1KiB", "--everybody"]].concat();
    let _ = cluster.run(&publish).ended(0);
    let bob = CommandLine::default();
    let follow = ["source", "follow", "tables", "--into", "copy", "--once"];
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    let whole = rows(0) + rows(1000).strip_prefix("id\n").expect("a header");
    assert_eq!(read(&bob.home().join("copy/1/data")), whole);
    let check = ["source", "check", "tables", "--input", "copy/1/data"];
    assert_eq!(
        run_as(&bob, &cluster, &check).ended(0).json()["equal"],
        true
    );
    let copy = ["source", "publish", "mirror", "--copy-of", "tables"];
    let copy = [&copy[..], &["--input", "copy/1/data"]].concat();
    let _ = run_as(&bob, &cluster, &copy).ended(0);
    let copies = &show(&cluster, "tables")["source"]["copies"];
    assert_eq!(copies[0]["name"], "mirror");
    assert_eq!(copies[0]["difference"], Value::Null);

    let sales = ["'Day'|'Amount'", "2025-03-01|1.5"];
    let sheets = [("Notes", &["'Read me'"][..]), ("Sales", &sales[..])];
    user.file("book.xlsx", spreadsheet::workbook(&sheets));
    user.file("sales.csv", "Day,Amount\n2025-03-01,1.5\n");
    for (words, code, said) in [
        (
            "publish sales --input book.xlsx --sheet Sales",
            0,
            "sheet \"Sales\"",
        ),
        ("check sales --input sales.csv", 0, ""),
        (
            "check sales --input book.xlsx --sheet Sales",
            0,
            "sheet \"Sales\"",
        ),
        (
            "check sales --input book.xlsx --sheet Notes",
            7,
            "the sheet's data is not",
        ),
        (
            "check sales --input book.xlsx --repair",
            2,
            "cannot write a workbook",
        ),
    ] {
        let args: Vec<_> = ["source"].into_iter().chain(words.split(' ')).collect();
        let ran = cluster.run(&args).ended(code);
        assert!(ran.stderr.contains(said), "{words}: {}", ran.stderr);
    }
}

/// The version that a job reads.
fn version_of(cluster: &Cluster, job: &str) -> String {
    let chain = cluster.status().expect("a status").chain_id;
    let signed = SignedJob::decode(chain, &cluster.job(job).job);
    match signed.expect("a signed job").job().input {
        Input::Source { source } => source.to_string(),
        other => panic!("the job reads {other:?}"),
    }
}

#[test]
fn a_job_takes_the_newest_version_that_enough_owners_have_signed() {
    let cluster = with_logs(&["--everybody"]);
    let submit = ["--program", "wordcount", "--source"];
    let submit = |more: &[&str]| cluster.run(&[&["job", "submit"], &submit[..], more].concat());
    let _ = submit(&["logs", "--agreed", "2"]).ended(1);
    let bob = CommandLine::default();
    bob.file("mine.log", read(&cluster.user.home().join("input.txt")));
    let copy = ["source", "publish", "mirror", "--copy-of", "logs"];
    let copy = [&copy[..], &["--input", "mine.log"]].concat();
    let _ = run_as(&bob, &cluster, &copy).ended(0);
    edit(&cluster, "only in the original");
    let _ = publish(&cluster, "logs", &[]);

    let id_of = |source: &str| {
        let view = show(&cluster, source)["source"].take();
        let view: SourceView = serde_json::from_value(view).expect("a source");
        view.version.source_id.to_string()
    };
    for (more, version) in [
        (&["logs"][..], "logs@2"),
        (&["logs", "--agreed", "2"][..], "logs@1"),
        (&["logs@1", "--agreed", "2"][..], "logs@1"),
    ] {
        let job = submit(more).ended(0).json();
        let job = job["job_id"].as_str().expect("an id").to_owned();
        assert_eq!(version_of(&cluster, &job), id_of(version), "{more:?}");
    }
    let refused = submit(&["logs@2", "--agreed", "2"]).ended(1);
    assert!(refused.stderr.contains("logs@2"), "{}", refused.stderr);
}

#[test]
fn the_result_over_a_source_is_that_over_its_file_and_can_be_published_itself() {
    let mut cluster = with_logs(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let submit = ["--program", "wordcount", "--source", "logs"];
    let job = cluster.submit(&[&submit[..], &["--deadline", "2h"]].concat());
    let view = cluster.job(&job);
    let minutes = view.deadline_ms.since(view.created_at_ms) / 60_000;
    assert!((110..=130).contains(&minutes), "{minutes}");
    assert!(cluster.result(&job) == cluster.local("wordcount", "input.txt"));
    let publish = ["source", "publish", "counts", "--outputs-of", &job];
    let published = cluster.run(&publish).ended(0).json();
    assert_eq!(published["chunk_count"], view.task_count);
    let counts = show(&cluster, "counts");
    assert_eq!(counts["source"]["version"]["made_by"], job);
    let jobs = show(&cluster, "logs");
    assert_eq!(jobs["jobs"][0]["job_id"], job);
}

#[test]
fn data_that_was_taken_down_takes_no_jobs_until_it_is_published_again() {
    let cluster = with_logs(&["--title", "Server logs", "--everybody"]);
    let remove = ["source", "remove", "logs", "--reason", "it has names"];
    let removed = cluster.run(&remove).ended(0).json();
    assert_eq!(removed["chunk_count"], 0);
    let submit = ["job", "submit", "--program", "wordcount", "--source"];
    let _ = cluster.run(&[&submit[..], &["logs"]].concat()).ended(3);
    let bob = CommandLine::default();
    let follow = ["source", "follow", "logs", "--into", "copy", "--once"];
    let told = run_as(&bob, &cluster, &follow).ended(0);
    assert!(told.stderr.contains("it has names"), "{}", told.stderr);
    let again = publish(&cluster, "logs", &[]);
    assert_eq!(again["version"], 3);
    let shown = show(&cluster, "logs");
    assert_eq!(shown["source"]["version"]["title"], "Server logs");
    assert_eq!(shown["source"]["version"]["about"], "");
    let _ = run_as(&bob, &cluster, &follow).ended(0);
    let remove = ["source", "remove", "logs", "--reason", "spam"];
    let remove = [&remove[..], &["--key", "other.key"]].concat();
    let _ = cluster.run_as_admin(&remove).ended(0);
    let shown = show(&cluster, "logs");
    assert_eq!(shown["source"]["version"]["about"], "spam");
}

#[test]
fn a_name_that_an_admin_took_down_is_closed_and_one_that_its_owner_deleted_is_not() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let run = |line: &str| cluster.run(&line.split(' ').collect::<Vec<_>>());
    let publish = |name| run(&format!("source publish {name} --input input.txt"));
    for name in ["own", "removed", "deleted"] {
        let _ = publish(name).ended(0);
    }
    deleted(&cluster, || run("source delete own"));
    let _ = publish("own").ended(0);

    // Neither an owner who is faster nor the wording of the reason keeps the name open.
    let _ = run("source remove removed --reason mine").ended(0);
    let reason = "--reason=deleted on request";
    let remove = ["source", "remove", "removed", reason, "--key=other.key"];
    let _ = cluster.run_as_admin(&remove).ended(0);
    let delete = ["source", "delete", "deleted", "--key=other.key"];
    deleted(&cluster, || cluster.run_as_admin(&delete));
    cluster.until_results_are_shared();
    for name in ["removed", "deleted"] {
        deleted(&cluster, || run(&format!("source delete {name}")));
        let standing =
            format!("job submit --program wordcount --source own --standing --publish {name}");
        for refused in [publish(name), run(&standing)] {
            let words = format!("an admin has taken {name} down");
            assert!(refused.code != 0, "{refused:?}");
            assert!(refused.stderr.contains(&words), "{refused:?}");
        }
    }
}
