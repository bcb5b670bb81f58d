//! Advice for submitters on the command line: odds and costs before a job is posted, and a hint
//! when tasks are too short.

use tests::cluster::Cluster;

#[test]
fn short_tasks_bring_advice_from_the_second_job_on() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 40_000);
    let submit = ["job", "submit", "--program", "wordcount"];
    let submit = [
        &submit[..],
        &["--input", "input.txt", "--split", "lines:1KiB"],
    ]
    .concat();
    let first = cluster.run(&submit).ended(0);
    assert!(
        !first.stderr.contains("next time"),
        "nobody knows yet: {}",
        first.stderr
    );
    let job = first.json()["job_id"]
        .as_str()
        .expect("a job id")
        .to_owned();
    let _ = cluster.result(&job);
    let second = cluster.run(&submit).ended(0);
    let advice = "next time use larger tasks, such as --split lines:2KiB";
    assert!(second.stderr.contains(advice), "{}", second.stderr);
    let time = "Time with the connected volunteers: ";
    assert!(second.stderr.contains(time), "{}", second.stderr);
}

#[test]
fn odds_and_price_are_said_before_the_job_is_posted() {
    let cluster = Cluster::start(&[]);
    let job = ["--program", "primes", "--range", "0..100", "--trust", "5"];
    let posted = cluster.run(&[&["job", "submit"], &job[..]].concat());
    let said = posted.ended(0).stderr;
    let odds = said.find(
        "about 3.2 runs of each task. If 5 of 100 volunteers cheated together, about 1 task in 863",
    );
    let posted = said.find("Job ");
    let time = said.find("Time: not enough data yet.");
    assert!(odds.is_some() && odds < posted, "{said}");
    assert!(time.is_some() && time < posted, "{said}");
}
