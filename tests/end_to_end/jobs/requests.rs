//! The requests that a small job needs from its posting to its verified result.

use super::recompute::LINES;
use tests::between::recording;
use tests::cluster::Cluster;
use tests::command_line::words;

/// The method and the path of a request, without its query and its ids.
fn route(request: &str) -> String {
    let path = request.split('?').next().unwrap().replace("/api/v1/", "");
    let parts = path.split('/');
    let parts = parts.map(|part| if part.len() == 64 { "{id}" } else { part });
    parts.collect::<Vec<_>>().join("/")
}

#[test]
fn a_tiny_job_is_posted_in_one_request_and_read_on_one_stream() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let script = "function map(text) { return text.toUpperCase(); }";
    cluster.user.file("upper.js", script);
    cluster.until_results_are_shared();
    let (url, requests) = recording(&cluster);

    let built_in = vec!["GET programs/wordcount"];
    let function = vec![
        "GET keys/{id}/reusable",
        "GET programs/javascript",
        "GET supply",
    ];
    for (program, mut expected) in [
        ("--program wordcount", built_in),
        ("--function upper.js", function),
    ] {
        let common = ["GET status", "GET ledger/checkpoint", "POST jobs"];
        expected.extend(common.into_iter().chain(["GET jobs/{id}/feed"]));
        expected.sort_unstable();

        // The first round downloads the module. In a later one the ledger may have grown, or a
        // process may stall, and then the reader rightly asks for more.
        let mut rounds: Vec<Vec<String>> = Vec::new();
        while rounds.last().is_none_or(|asked| *asked != expected) {
            assert!(rounds.len() < 6, "{program}: {rounds:#?}");
            let input = format!("{LINES}{}\n", rounds.len());
            cluster.user.file("in.txt", input);
            let line = format!("job submit {program} --input in.txt --wait --json --url {url}");
            let summary = cluster.user.run(&words(&line)).ended(0).json();
            assert_eq!(summary["verified"], true);
            assert_eq!(summary["recomputed"]["tasks"], 1);

            let mut asked: Vec<_> = requests.try_iter().map(|one| route(&one.what())).collect();
            asked.sort();
            rounds.push(asked);
        }
    }
}
