//! What `manyhands volunteer` prints.

use serde_json::Value;
use tests::cluster::Cluster;

#[test]
fn a_volunteer_prints_a_json_object_for_each_event_and_ends_with_its_numbers() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let url = cluster.url();
    let args = ["volunteer", "--json", "--data", "bob", "--url", &url];
    let bob = cluster.user.start_with_output(&args, "bob.log", "bob.json");
    cluster.text_file(100);
    // The verdict on the first job reaches bob before the second job does.
    for _ in 0..2 {
        let _ = cluster.result(&cluster.count_words("lines:2KiB", &["--fresh"]));
    }
    bob.terminate();
    bob.until_done();

    let printed = std::fs::read_to_string(cluster.user.home().join("bob.json")).unwrap();
    let events = printed.lines().map(|line| line.parse().unwrap());
    let events: Vec<Value> = events.collect();
    assert_eq!(events[0]["event"], "starts");
    assert_eq!(events[0]["url"], url);
    let last = events.last().unwrap();
    assert_eq!(last["event"], "ends");
    let number = |name: &str| {
        last[name]
            .as_u64()
            .unwrap_or_else(|| panic!("{name}: {last}"))
    };
    assert!(number("verified") >= 1, "{last}");
    assert_eq!(number("verified") + number("pending"), 2, "{last}");
    assert!(number("stored") <= number("verified"), "{last}");
    for name in ["rejected", "superseded", "cancelled", "unable"] {
        assert_eq!(number(name), 0, "{name}");
    }
}
