//! What others see: public jobs, links to results and names of volunteers. And why tasks failed.

use serde_json::Value;
use shared::api::public::{JobFailures, JobProgress, PublicJob};
use shared::job::Shown;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};

/// The public jobs with this text, for somebody without a key.
fn public(cluster: &Cluster, text: &str) -> Vec<PublicJob> {
    let list = ["job", "list", "--public", "--find", text, "--key", "no.key"];
    let listed = cluster.run(&list).ended(0).json();
    assert!(!cluster.user.home().join("no.key").exists());
    serde_json::from_value(listed).unwrap()
}

/// Waits until there are so many public jobs. The list may be a second old.
fn until_public(cluster: &Cluster, count: usize) {
    cluster.until("the public list has changed", |cluster| {
        (public(cluster, "").len() == count).then_some(())
    });
}

#[test]
fn everybody_sees_what_the_submitter_shows_and_the_operator_does_not_hide() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(5_000);
    let title = ["--title", "Words of a novel", "--by", "Ana"];
    let job = cluster.count_words(
        "lines:1KiB",
        &[&title[..], &["--show", "progress"]].concat(),
    );
    cluster.count_words("lines:2KiB", &["--title", "Words of a diary"]);
    let seen = public(&cluster, "novel");
    assert_eq!(seen.len(), 1, "{seen:?}");
    assert_eq!(seen[0].job_id.to_string(), job);
    assert_eq!(
        (seen[0].by.as_str(), seen[0].shown),
        ("Ana", Shown::Progress)
    );
    assert!(public(&cluster, "diary").is_empty());
    for (program, count) in [("wordcount", 1), ("grep", 0)] {
        let shown = cluster.run(&["program", "show", program]).ended(0).json();
        assert_eq!(shown["jobs"].as_array().map(Vec::len), Some(count));
    }
    let url = cluster.url();
    let text = ["job", "list", "--public", "--url", &url];
    let text = cluster.user.run(&text).ended(0);
    assert!(text.text().contains("Words of a novel"), "{}", text.text());

    let purpose = "For class 5b.\nThank you!";
    let publish = [
        "job",
        "publish",
        &job[..8],
        "--show",
        "result",
        "--purpose",
        purpose,
    ];
    let told = cluster.run(&publish).ended(0).json();
    let told: JobProgress = serde_json::from_value(told).unwrap();
    assert_eq!(
        (told.job.by.as_str(), told.job.shown),
        ("Ana", Shown::Result)
    );
    assert_eq!(told.job.title, "Words of a novel");
    assert_eq!(told.job.purpose, purpose);
    let show = ["job", "show", &job[..8], "--key", "no.key"];
    let shown: JobProgress = serde_json::from_value(cluster.run(&show).ended(0).json()).unwrap();
    assert_eq!(shown.job.purpose, purpose);
    assert!(!cluster.user.home().join("no.key").exists());
    let nothing = ["job", "publish", &job, "--show", "nothing"];
    let stranger = [&nothing[..], &["--key", "stranger.key"]].concat();
    let refused = cluster.run(&stranger).ended(4).stderr;
    assert!(refused.contains("another key"), "{refused}");

    let _ = cluster.run_as_admin(&["job", "hide", &job[..8]]).ended(0);
    until_public(&cluster, 0);
    let undo = ["job", "hide", &job, "--undo"];
    let _ = cluster.run_as_admin(&undo).ended(0);
    until_public(&cluster, 1);
    let _ = cluster.run(&nothing).ended(0);
    until_public(&cluster, 0);
    let hidden = cluster.run(&["job", "show", &job, "--key", "no.key"]);
    let hidden = hidden.ended(3).stderr;
    assert!(hidden.contains("there is no public job"), "{hidden}");
    let own = cluster.run(&["job", "show", &job[..8]]).ended(0).json();
    assert_eq!(own["job"]["job_id"], job);
}

#[test]
fn who_has_the_link_gets_the_result_without_a_key_until_it_is_taken_back() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "cleo"], 3_000);
    let job = cluster.count_words("lines:1KiB", &[]);
    let result = cluster.result(&job);
    let share = || cluster.run(&["job", "share", &job]).ended(0).json();
    let shared = share();
    let (link, url) = (
        shared["link"].as_str().unwrap(),
        shared["url"].as_str().unwrap(),
    );
    assert_eq!(url, format!("{}/jobs/{job}#{link}", cluster.url()));
    assert_eq!(share(), shared);

    let friend = CommandLine::default();
    let results = ["job", "results", "--link", url, "--output", "result"];
    let _ = friend.run(&results).ended(0);
    assert_eq!(std::fs::read(friend.home().join("result")).unwrap(), result);
    let _ = friend.run(&[&results[..], &["--header"]].concat()).ended(0);
    let named = std::fs::read(friend.home().join("result")).unwrap();
    assert_eq!(named, [&b"word\tcount\n"[..], &result].concat());
    let show = ["job", "show", "--link", url];
    let shown = friend.run(&show).ended(0);
    let is_told = shown.text().contains("state      done");
    assert!(is_told, "{}", shown.text());
    friend.file("link", format!("{url}\n"));
    let from_file = ["job", "results", "--link", "link"];
    assert_eq!(friend.run(&from_file).ended(0).stdout, result);
    assert!(!friend.data().join("submitter.key").exists());

    let inputs = ["job", "share", &job, "--inputs", "link"];
    let listed = cluster.run(&inputs).ended(2).stderr;
    assert!(listed.contains("the input of every task"), "{listed}");
    let confirmed = cluster.run(&[&inputs[..], &["--yes"]].concat());
    let with_inputs = confirmed.ended(0).json();
    assert_ne!(with_inputs["link"], link);
    let show_inputs = [
        "job",
        "show",
        "--link",
        with_inputs["url"].as_str().unwrap(),
    ];
    let _ = friend.run(&show_inputs).ended(0);

    let back = ["job", "share", &job, "--take-back"];
    assert_eq!(cluster.run(&back).ended(0).json()["link"], Value::Null);
    for command in [&results[..], &show, &show_inputs] {
        let refused = friend.run(command).ended(3).stderr;
        assert!(refused.contains("it may have been revoked"), "{refused}");
    }
    assert_ne!(share()["link"], link);
}

#[test]
fn a_user_who_looks_at_a_failed_job_reads_what_the_program_said_last() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "cleo"], 100);
    cluster.user.file("db.fa", ">one\nTTTTTACGTACG\n");
    let align = [
        "--program",
        "align",
        "--input",
        "db.fa",
        "--arg",
        "query=ACG TAC",
    ];
    let submit = [&["job", "submit", "--wait", "--output", "out"][..], &align].concat();
    let words = "the query has a character that is no residue: ' '";
    let waited = cluster.run(&submit).ended(1).stderr;
    assert!(waited.contains(words), "{waited}");
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    let job = listed[0]["job_id"].as_str().unwrap();

    let failures = cluster.run(&["job", "failures", job]).ended(0).json();
    let failures: JobFailures = serde_json::from_value(failures).unwrap();
    assert_eq!(failures.groups.len(), 1, "{failures:?}");
    assert_eq!((failures.groups[0].tasks, failures.groups[0].first), (1, 0));
    assert!(failures.groups[0].words.contains(words), "{failures:?}");
    for command in ["watch", "results"] {
        let said = cluster.run(&["job", command, job]).stderr;
        assert!(said.contains(words), "{command}: {said}");
    }
    // JSON has the released state, and people read that it failed.
    assert_eq!(listed[0]["state"], "complete");
    let url = cluster.url();
    let text = cluster.user.run(&["job", "list", "--url", &url]).ended(0);
    let row = text.text().lines().nth(1).unwrap();
    assert_eq!(row.split_whitespace().nth(1), Some("failed"), "{row}");
}

#[test]
fn a_volunteer_has_the_name_that_it_wants_unless_the_operator_hides_it() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &["--name", "Ana-Maria"]);
    let name = |cluster: &Cluster| cluster.node("ann")?.name;
    cluster.until("its name is known", |cluster| {
        (name(cluster).as_deref() == Some("Ana-Maria")).then_some(())
    });
    let key = cluster.node("ann").unwrap().node_key.to_string();
    let hide = ["node", "hide-name", &key[..8]];
    let hidden = cluster.run_as_admin(&hide).ended(0).json();
    assert_eq!(hidden["node_key"], key);
    assert_eq!(name(&cluster), None);
    let _ = cluster
        .run_as_admin(&[&hide[..], &["--undo"]].concat())
        .ended(0);
    assert_eq!(name(&cluster).as_deref(), Some("Ana-Maria"));
}

#[test]
fn a_submitter_who_shares_a_count_is_shown_the_rows_that_readers_get() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let count =
        "function map(line) { return line }\nfunction reduce(lines) { return lines.length }";
    cluster.user.file("count.js", count);
    cluster.user.file("pay.txt", "Ulm 284\nRom 17\n");
    let line = "job submit --function count.js --input pay.txt --title Pay --show result";
    let posted = cluster.run(&line.split(' ').collect::<Vec<_>>()).ended(0);
    let rows = "everybody can read what map returns:\n  Ulm 284\n  Rom 17\n";
    assert!(posted.stderr.contains(rows), "{}", posted.stderr);
    let job = posted.json()["job_id"].as_str().unwrap().to_owned();
    assert_eq!(cluster.result(&job), b"2\n");
    for (command, is_told) in [
        ("share", true),
        ("share --take-back", false),
        ("publish --show result", true),
        ("publish --show progress", false),
    ] {
        let line = format!("job {command} {job}");
        let said = cluster
            .run(&line.split(' ').collect::<Vec<_>>())
            .ended(0)
            .stderr;
        for part in ["every line that map returns", "  Ulm 284\n  Rom 17\n"] {
            assert_eq!(said.contains(part), is_told, "{command}: {said}");
        }
    }
}

#[test]
fn a_volunteer_of_one_project_counts_only_for_that_project() {
    let mut cluster = Cluster::start(&[]);
    let create = words("project create owls --title Owls --purpose Science");
    let _ = cluster.run(&create).ended(0);
    cluster.volunteer("ann", &["--project", "owls"]);
    let able =
        |cluster: &Cluster, line: &str| cluster.run(&words(line)).ended(0).json()["able"].clone();
    cluster.until("it takes the project's jobs", |cluster| {
        (able(cluster, "node count --project owls") == 1).then_some(())
    });
    assert_eq!(able(&cluster, "node count"), 0);
    assert_eq!(able(&cluster, "node count --project bats"), 0);
}

#[test]
fn a_project_is_run_from_the_command_line() {
    let cluster = Cluster::start(&[]);
    let run = |line: &str, code| cluster.run(&words(line)).ended(code);
    let show = || run("project show owls", 0).json();
    let created = run("project create owls --title Owls --purpose Science", 0).json();
    assert_eq!(created["url"], format!("{}/projects/owls", cluster.url()));
    for line in [
        "edit owls --by Ana",
        "post owls --text One",
        "post owls --text Two",
        "post owls --remove 1",
    ] {
        let _ = run(&format!("project {line}"), 0);
    }
    let shown = show();
    assert_eq!(shown["project"]["title"], "Owls");
    assert_eq!(shown["project"]["by"], "Ana");
    assert_eq!(shown["updates"].as_array().map(Vec::len), Some(1));
    assert_eq!(shown["risk"]["volunteers"], 0);

    cluster.user.file("in.txt", "a rose\n");
    let submit = "job submit --program wordcount --input in.txt --project owls";
    let _ = run(&format!("{submit} --show nothing"), 2);
    let standing = "job submit --program wordcount --source logs --standing --project owls";
    assert!(run(standing, 2).stderr.contains("start without you"));
    let _ = run(&format!("{submit} --key other.key"), 4);
    assert!(run("project show owls --key other.key", 0).json()["risk"].is_null());
    let job = run(submit, 0).json()["job_id"].as_str().unwrap().to_owned();
    assert_eq!(public(&cluster, "")[0].title, "Owls");
    for (flag, project) in [
        ("--by Ana", Some("owls")),
        ("--no-project", None),
        ("--project owls", Some("owls")),
    ] {
        let progress = run(&format!("job publish {job} --show progress {flag}"), 0).json();
        assert_eq!(progress["project"].as_str(), project);
    }

    let allow = |rest: &str| cluster.run_as_admin(&words(&format!("project allow owls {rest}")));
    let refused = allow("https://*.example.org").ended(2);
    assert!(refused.stderr.contains("each subdomain"), "{refused:?}");
    for (rest, origins) in [
        (
            "https://Owls.example.org/",
            &["https://owls.example.org"][..],
        ),
        ("https://owls.example.org --undo", &[]),
    ] {
        let _ = allow(rest).ended(0);
        assert_eq!(show()["project"]["origins"], serde_json::json!(origins));
    }

    let listed = || run("project list", 0).json().as_array().unwrap().len();
    for (line, count) in [("project hide owls", 0), ("project hide owls --undo", 1)] {
        let _ = cluster.run_as_admin(&words(line)).ended(0);
        assert_eq!(listed(), count);
    }
    let key = shown["project"]["owner_key"].as_str().unwrap();
    let _ = cluster
        .run_as_admin(&["key", "delete", key, "--yes"])
        .ended(0);
    assert_eq!(listed(), 0);
}
