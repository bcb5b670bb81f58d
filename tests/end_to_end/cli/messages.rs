//! How much an ordinary job prints around its answer, and the advice for a newcomer's mistakes.

use tests::cluster::Cluster;
use tests::command_line::{Ran, words};

const RAIN: &str = "town,rain\nOslo,3.5\nLima,0.5\n";

/// Runs a command as a person would: without `--json`.
fn run(cluster: &Cluster, line: &str) -> Ran {
    let line = format!("{line} --url {}", cluster.url());
    cluster.user.run(&words(&line))
}

#[test]
fn an_ordinary_job_prints_its_id_and_verdict_and_the_rest_on_request() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 2_000);
    let submit = |flag: &str| {
        let line =
            format!("job submit --program wordcount --input input.txt --wait --fresh {flag}");
        run(&cluster, line.trim_end()).ended(0)
    };
    let [ordinary, quiet, verbose] = ["", "--quiet", "--verbose"].map(submit);

    let said = &ordinary.stderr;
    // A slow machine gets more lines of progress.
    let lasting = said.lines().filter(|line| !line.contains(" answering"));
    assert!(
        lasting.flat_map(str::split_whitespace).count() <= 50,
        "{said}"
    );
    assert!(said.contains("Job "), "{said}");
    let closing = said.lines().last().unwrap();
    assert!(closing.contains("Agreed by volunteers"), "{said}");
    assert_eq!(quiet.stderr, "");
    for detail in ["cheated together", "Time", "Verified 2 votes of 1 task"] {
        assert!(verbose.stderr.contains(detail), "{}", verbose.stderr);
        assert!(!said.contains(detail), "{said}");
    }
    let expected = cluster.local("wordcount", "input.txt");
    for ran in [ordinary, quiet, verbose] {
        assert_eq!(ran.stdout, expected);
    }
}

#[test]
fn common_mistakes_get_the_advice_that_corrects_them() {
    let cluster = Cluster::start(&[]);
    let user = &cluster.user;
    user.file("a.csv", RAIN);
    user.file("b.csv", RAIN);
    user.file("typo.js", "function mapRow(row) { return row.Rain * 2; }");
    user.file(
        "twice.js",
        "function mapRow(row) { return row.rain + row.rain; }",
    );

    let refusal = run(&cluster, "job submit --program typo.js --input a.csv");
    assert!(refusal.ended(2).stderr.contains("--function typo.js"));

    let refusal = run(&cluster, "job submit --function typo.js --input a.csv").ended(2);
    for words in ["no column", "Nothing was posted"] {
        assert!(refusal.stderr.contains(words), "{}", refusal.stderr);
    }
    assert_eq!(cluster.run(&["job", "list"]).ended(0).text().trim(), "[]");

    let line = "job submit --function twice.js --input a.csv b.csv --quiet";
    let refusal = run(&cluster, line).ended(2).stderr;
    assert!(refusal.contains("mapValue"), "{refusal}");

    let line = format!(
        "job submit --program wordcount --input a.csv --wait --url {}",
        cluster.url()
    );
    let waiting = user.start(&words(&line), "waiting.log");
    let advice = format!("manyhands volunteer --url {}", cluster.url());
    cluster.until("the command that adds a volunteer is named", |_| {
        waiting.messages().contains(&advice).then_some(())
    });
}
