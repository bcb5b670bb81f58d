//! The binary that is built without the feature `server`.

use tests::cluster::Cluster;

#[test]
fn it_submits_verifies_and_volunteers_and_says_where_the_servers_are() {
    let mut cluster = Cluster::start(&[]);
    let binary = tests::prepared("MANYHANDS_CLIENT_ONLY");
    cluster.user.use_binary(Some(binary.into()));
    // A file that a server shares with its volunteers.
    let config = "[serve]\nkeep-days = 90\n[volunteer]\nengine = 'wasmi'\n";
    cluster.user.file("shared.toml", config);
    for name in ["ann", "bob", "eve"] {
        cluster.volunteer(name, &["--config", "shared.toml"]);
    }
    cluster.text_file(10_000);
    cluster.assert_wordcount(&cluster.count_words("lines:4KiB", &[]));
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let _ = cluster.run_as_admin(&["token", "list"]).ended(0);

    let run = |line: &str| cluster.user.run(&line.split(' ').collect::<Vec<_>>());
    for line in [
        "serve --config shared.toml",
        "backup --help",
        "doctor replay log",
    ] {
        let refusal = run(line).ended(2).stderr;
        assert!(refusal.contains("cargo install"), "{line}: {refusal}");
    }
    assert!(run("--help").ended(0).text().contains("Not included"));
    assert!(run("completions bash").ended(0).text().contains("submit"));
    let _ = run("man pages").ended(0);
    assert!(cluster.user.home().join("pages/manyhands-job.1").exists());
}
