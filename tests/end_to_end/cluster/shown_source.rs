//! A result over shared data, for somebody who may not read that data.

use tests::cluster::Cluster;
use tests::command_line::CommandLine;

#[test]
fn a_friend_verifies_a_result_over_data_that_only_its_submitter_may_read() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    let publish = ["source", "publish", "diary", "--input", "input.txt"];
    let publish = [&publish[..], &["--split", "lines:4KiB"]].concat();
    let _ = cluster.run(&publish).ended(0);
    let job = cluster.submit(&["--program", "wordcount", "--source", "diary"]);
    let result = cluster.result(&job);

    let (friend, url) = (CommandLine::default(), cluster.url());
    let shared = cluster.run(&["job", "share", &job]).ended(0).json();
    let link = shared["url"].as_str().expect("it has a link");
    let by_link = ["job", "results", "--link", link, "--output", "by-link"];
    let verified = friend.run(&by_link).ended(0).stderr;
    assert!(verified.contains("Agreed by volunteers."), "{verified}");

    let listing = ["--title", "Words of a diary", "--show", "result"];
    let _ = cluster
        .run(&[&["job", "publish", &job], &listing[..]].concat())
        .ended(0);
    let by_key = ["job", "results", &job, "--url", &url, "--output", "by-key"];
    let _ = friend.run(&by_key).ended(0);
    for file in ["by-link", "by-key"] {
        let written = std::fs::read(friend.home().join(file)).expect("a result");
        assert!(written == result, "{file} has another result");
    }

    let export = ["job", "export", &job, "--url", &url, "--output", "exported"];
    let refused = friend.run(&export).ended(4).stderr;
    assert!(refused.contains("may not read"), "{refused}");
    assert!(!friend.home().join("exported").exists());
}
