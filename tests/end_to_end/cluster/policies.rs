//! Selection policies as programs, from the command line to the volunteers that vote.

use serde_json::{Value, json};
use shared::api::jobs::PolicyWait;
use shared::ledger::feature;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};

const GUIDE: &str = include_str!("../../../docs/policies.md");
const ROOMY: &str = "function weight(volunteer) { return volunteer.memory_mib >= 1024 ? 1 : 0; }";
const JOB: &str = "job submit --program wordcount --input input.txt --split lines:256";
const MEANING: &str = "chose the volunteers by its own rule";

/// A cluster with these volunteers, whom `roomy.js` admits, and `small`, whom it excludes.
fn cluster_with(admitted: &[&str]) -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("small", &["--engine", "wasmi", "--memory", "256"]);
    for name in admitted {
        add_admitted(&mut cluster, name);
    }
    cluster.text_file(2_000);
    cluster.user.file("roomy.js", ROOMY);
    until_policies_are_taken(&cluster);
    cluster
}

fn add_admitted(cluster: &mut Cluster, name: &str) {
    cluster.volunteer(name, &["--engine", "wasmi", "--memory", "1024"]);
}

fn until_policies_are_taken(cluster: &Cluster) {
    cluster.until("jobs can have a policy program", |cluster| {
        let mut features = cluster.status()?.ledger_features.into_iter();
        features.any(|name| name == feature::POLICIES).then_some(())
    });
}

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

fn text_of(json: &Value, field: &str) -> String {
    json[field].as_str().expect("the field is text").to_owned()
}

/// Posts a job, and returns its id and what the command said.
fn post(cluster: &Cluster, line: &str) -> (String, String) {
    let ran = run(cluster, line).ended(0);
    (text_of(&ran.json(), "job_id"), ran.stderr)
}

fn assert_small_had_no_seat(cluster: &Cluster) {
    let small = cluster.node("small").expect("it has joined");
    assert_eq!(small.record.assigned, 0);
}

#[test]
fn a_job_waits_for_volunteers_that_its_policy_admits_and_its_readers_see_the_policy() {
    let mut cluster = cluster_with(&["ann"]);
    let (job, said) = post(&cluster, &format!("{JOB} --policy ./roomy.js"));
    assert!(said.contains("Warning: the policy x-"), "{said}");
    assert!(said.contains("admits 1 of 2 connected"), "{said}");
    cluster.until("the job says whom its policy excludes", |cluster| {
        let wait = cluster.job(&job).waiting?.policy()?;
        (wait == PolicyWait::Excludes { volunteers: 1 }).then_some(())
    });
    add_admitted(&mut cluster, "bob");
    cluster.assert_wordcount(&job);
    assert_small_had_no_seat(&cluster);

    let view = cluster.job(&job);
    let name = view.policy_program.expect("the policy has a name");
    let sharing = run(&cluster, &format!("job share {job}")).ended(0).json();
    let (url, reader) = (text_of(&sharing, "url"), CommandLine::default());
    let _ = run(&cluster, &format!("job export {job} --output saved")).ended(0);
    let read = format!("job results --link {url} --output out --proof proof");
    for (user, line, has_name) in [
        (&reader, read.as_str(), true),
        (&reader, format!("job show --link {url}").as_str(), true),
        (&reader, "ledger verify --proof proof", false),
        (&cluster.user, "job results --from saved --output out", true),
    ] {
        let ran = user.run(&words(line)).ended(0);
        let all = format!("{}{}", ran.text(), ran.stderr);
        assert!(all.contains(&view.policy) && all.contains(MEANING), "{all}");
        assert_eq!(all.contains(&name), has_name, "{all}");
    }
    let shown = run(&cluster, &format!("program show {}", view.policy)).ended(0);
    assert_eq!(text_of(&shown.json(), "script").trim(), ROOMY);
}

#[test]
fn a_policy_that_fails_posts_and_publishes_nothing() {
    let cluster = cluster_with(&[]);
    let count = |kind: &str| cluster.entries().filter(|entry| entry.kind == kind).count();

    for (script, expected) in [
        ("function weight(v) { throw 'no rule yet'; }", "no rule yet"),
        ("function weight(v) { return v.memory; }", "memory_mib"),
        ("function weight(v) { for (;;); }", "fuel"),
        ("function weight(v) { return 0; }", "every"),
    ] {
        cluster.user.file("bad.js", script);
        let said = run(&cluster, &format!("{JOB} --policy bad.js"))
            .ended(1)
            .stderr;
        assert!(said.contains("bad.js was not published"), "{said}");
        assert!(said.contains(expected), "{said}");
    }
    for (policy, expected) in [("carful", "no policy carful"), ("grep", "program for jobs")] {
        let said = run(&cluster, &format!("{JOB} --policy {policy}"))
            .ended(2)
            .stderr;
        assert!(said.contains(expected), "{said}");
    }
    assert_eq!(run(&cluster, "job list").ended(0).json(), json!([]));
    let listed = |line| run(&cluster, line).ended(0).json().as_array().map(Vec::len);
    let built_in = listed("program list").zip(listed("program list --policies"));
    let (programs, policies) = built_in.expect("both are lists");
    // Entries are stored in order, so a failed policy would come before this job.
    let _ = post(&cluster, JOB);
    cluster.until("the job is stored", |_| (count("Job") == 1).then_some(()));
    assert_eq!(count("Prog"), programs + policies);
}

#[test]
fn a_policy_still_excludes_after_a_restart_of_the_coordinator() {
    let mut cluster = cluster_with(&["ann"]);
    let (job, _) = post(&cluster, &format!("{JOB} --policy roomy.js"));
    cluster.restart_server();
    cluster.until_connected(2);
    cluster.until("the policy has run again", |cluster| {
        let wait = cluster.job(&job).waiting?.policy()?;
        (wait == PolicyWait::Excludes { volunteers: 1 }).then_some(())
    });
    add_admitted(&mut cluster, "bob");
    cluster.assert_wordcount(&job);
    assert_small_had_no_seat(&cluster);
}

#[test]
fn results_are_reused_only_under_the_same_policy() {
    let cluster = cluster_with(&["ann", "bob"]);
    let finished = |policy: &str| {
        let (job, _) = post(&cluster, &format!("{JOB} --policy {policy}"));
        cluster.assert_wordcount(&job);
        let view = cluster.job(&job);
        (view.policy, view.reuse.expect("it shares results").taken)
    };
    let (first, _) = finished("roomy.js");
    cluster.user.file("copy.mjs", ROOMY);
    for same in ["copy.mjs", first.as_str()] {
        let (policy, taken) = finished(same);
        assert!(policy == first && taken > 0, "{same}: {policy}, {taken}");
    }
    cluster.user.file("other.js", ROOMY.replace("? 1", "? 2"));
    for other in ["other.js", "balanced"] {
        assert_eq!(finished(other).1, 0, "{other}");
    }
}

#[test]
fn a_rerun_keeps_its_policy_and_readers_see_that_of_every_rerun() {
    let cluster = cluster_with(&["ann", "bob"]);
    let (job, _) = post(&cluster, &format!("{JOB} --policy roomy.js"));
    cluster.assert_wordcount(&job);
    let rerun = format!("job submit --rerun {job} --tasks 0");
    let (same, said) = post(&cluster, &rerun);
    assert!(said.contains("admits 2 of 3"), "{said}");
    assert_eq!(cluster.job(&same).policy, cluster.job(&job).policy);
    cluster.assert_wordcount(&job);
    let _ = post(&cluster, &format!("{rerun} --policy careful"));
    for command in ["job results --wait", "job show"] {
        let told = run(&cluster, &format!("{command} {job}")).ended(0).json();
        let policies = &told["selection_policies"];
        assert_eq!(policies.as_array().map(Vec::len), Some(2), "{told}");
        assert!(policies.to_string().contains("careful@"), "{told}");
    }
}

#[test]
fn a_standing_job_runs_under_its_policy_and_keeps_it_when_renewed() {
    let cluster = cluster_with(&["ann", "bob"]);
    let _ = run(
        &cluster,
        "source publish log --input input.txt --split lines:256",
    )
    .ended(0);
    let options = "--program wordcount --source log --publish counts --policy roomy.js";
    let first = cluster.submit_standing(&words(options));
    cluster.until("its outputs are published", |cluster| {
        cluster.standing_job(&first)?.newest_runs.first()?.published
    });
    assert_small_had_no_seat(&cluster);
    let policy_in = |line: &str| {
        let told = run(&cluster, line).ended(0).json();
        text_of(&told["selection_policies"][0], "name")
    };
    let name = policy_in("source result counts");
    let renew = |options: &str| {
        let renewed = run(&cluster, &format!("standing renew {options}")).ended(0);
        assert!(renewed.stderr.contains(" admits "), "{}", renewed.stderr);
        text_of(&renewed.json(), "order_id")
    };
    let second = renew(&first);
    assert_eq!(policy_in(&format!("standing show {second}")), name);

    let _ = run(&cluster, &format!("program withdraw {name} --reason old")).ended(0);
    let refused = run(&cluster, &format!("standing renew {second}")).ended(3);
    assert!(refused.stderr.contains("--policy"), "{}", refused.stderr);
    let third = renew(&format!("{second} --policy careful"));
    assert!(policy_in(&format!("standing show {third}")).starts_with("careful@"));
}

#[test]
fn a_policy_that_admits_enough_raises_no_doubt_and_a_withdrawn_one_gives_its_reason() {
    let cluster = cluster_with(&["ann", "bob"]);
    // The estimate uses the server's status, which can be a second old.
    cluster.until_connected(3);
    let _ = run(
        &cluster,
        "program add --policy roomy.js --name roomy --version 1.0.0 --summary Roomy",
    )
    .ended(0);
    cluster.user.file("one.js", "function map(x) { return 1; }");
    let submit = "job submit --function one.js --range 0..2 --policy roomy --verbose";
    let said = run(&cluster, submit).ended(0).stderr;
    assert!(
        said.contains("that the policy admits") && !said.contains("Too few"),
        "{said}"
    );
    let _ = run(&cluster, "program withdraw roomy@1.0.0 --reason unfair").ended(0);
    for (line, code) in [(submit, 2), ("program show roomy", 3)] {
        let said = run(&cluster, line).ended(code).stderr;
        assert!(
            said.contains("roomy@1.0.0 was withdrawn") && said.contains("unfair"),
            "{said}"
        );
    }
}

/// The guide's blocks in a language.
fn blocks(language: &str) -> Vec<&'static str> {
    let all = GUIDE.split("\n```").skip(1).step_by(2);
    let all = all.filter_map(|block| block.split_once('\n'));
    let found = all.filter(|(name, _)| *name == language);
    found.map(|(_, code)| code).collect()
}

#[test]
fn a_c_program_and_a_script_are_policies_as_the_guide_says() {
    let cluster = cluster_with(&["ann", "bob"]);
    let user = &cluster.user;
    user.file("book.txt", "to be or not to be\n");
    user.file("mine.js", blocks("js").concat());
    user.compile_c("native", &blocks("c").concat());
    let done = user.run_script(&blocks("sh").join("\n"), &cluster.url());
    let done = done.ended(0);
    for admitted in ["admits 2 of 3", "admits 3 of 3"] {
        assert!(done.stderr.contains(admitted), "{}", done.stderr);
    }
    assert!(done.text().contains("function weight("), "{}", done.text());
    let expected = cluster.local("wordcount", "book.txt");
    for name in ["counts.tsv", "native.tsv", "roomy.tsv"] {
        let result = user.read(name);
        assert_eq!(result, expected, "{name}");
    }
}
