//! After a restore, neither submitters nor followers go on with what the ledger has lost.

use super::restoring::{BACKUP, lose_and_restore};
use serde_json::Value;
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

fn publish(cluster: &Cluster, text: &str) {
    cluster.user.file("rows", text);
    let _ = run(cluster, "source publish air --input rows --everybody").ended(0);
}

/// Follows with the data directory `who`. The command notes each version that it is run for.
fn follow(cluster: &Cluster, who: &str) -> Ran {
    let note = format!("cat \"$MANYHANDS_PATH/data\" >> {who}.seen");
    let follow = format!("source follow air --once --data {who} --into {who}-air");
    cluster.run(&[&words(&follow)[..], &["--run", &note]].concat())
}

fn ledger_check_of_doctor(cluster: &Cluster) -> Value {
    let findings = cluster.run_as_admin(&["doctor"]).ended(0).json();
    let mut findings = findings.as_array().unwrap().iter();
    let ledger = findings.find(|finding| finding["check"] == "ledger");
    ledger.unwrap()["verdict"].clone()
}

fn declare(cluster: &mut Cluster) {
    cluster.kill_server();
    cluster.set_serve_args(&["--declare-restored", "the disk failed"]);
    cluster.start_server();
}

/// Runs the command that a refusal names, in a shell.
fn accept_as_told(cluster: &Cluster, refused: &Ran) {
    let error: Value = serde_json::from_str(refused.stderr.lines().last().unwrap()).unwrap();
    let message = error["error"]["message"].as_str().unwrap();
    let (_, command) = message.split_once("accept the loss once: ").expect(message);
    // The address in the environment is wrong, so the command must name the right one.
    let _ = cluster
        .user
        .run_script(command, "http://127.0.0.1:1")
        .ended(0);
}

#[test]
fn a_submitter_notices_a_restore_before_posting_and_accepts_it_with_the_named_command() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 1_000);
    let kept = cluster.count_words("lines:1KiB", &[]);
    cluster.assert_wordcount(&kept);
    let _ = cluster.user.run(&BACKUP).ended(0);
    let lost = cluster.count_words("lines:1KiB", &[]);
    cluster.assert_wordcount(&lost);
    assert_eq!(ledger_check_of_doctor(&cluster), "ok");

    let restored = lose_and_restore(&mut cluster);
    for warning in [
        "Projects that were created since",
        "revoked as stolen",
        "hidden or erased",
    ] {
        assert!(restored.text().contains(warning), "{restored:?}");
    }
    cluster.start_server();
    assert_eq!(ledger_check_of_doctor(&cluster), "warning");
    let submit = "job submit --program wordcount --input input.txt";
    let refused = run(&cluster, submit).ended(7).stderr;
    assert!(refused.contains("rule rollback"), "{refused}");
    let all_jobs = cluster
        .run_as_admin(&words("job list --data admin"))
        .ended(0);
    assert_eq!(
        all_jobs.json().as_array().unwrap().len(),
        1,
        "nothing was posted"
    );
    // The owner can still take things back.
    let _ = run(&cluster, &format!("job share {} --take-back", &kept[..8])).ended(0);

    declare(&mut cluster);
    assert_eq!(ledger_check_of_doctor(&cluster), "ok");
    let _ = run(&cluster, &format!("job results {}", &lost[..8])).ended(7);
    let refused = run(&cluster, &format!("job results {lost}")).ended(7);
    accept_as_told(&cluster, &refused);
    let _ = run(&cluster, &format!("job results {lost}")).ended(3);
    cluster.assert_wordcount(&cluster.count_words("lines:1KiB", &[]));
}

#[test]
fn followers_set_a_lost_version_aside_and_go_on_with_the_one_that_replaces_it() {
    let mut cluster = Cluster::start(&[]);
    let followers = ["early", "same", "later", "verifying"];
    for text in ["one\n", "lost\n"] {
        publish(&cluster, text);
        for who in followers {
            let _ = follow(&cluster, who).ended(0);
        }
        if text == "one\n" {
            let _ = cluster.user.run(&BACKUP).ended(0);
        }
    }
    cluster.until("a follower has verified the second version", |cluster| {
        let verified = run(cluster, "ledger verify --data verifying")
            .ended(0)
            .json();
        let size = verified["size"].as_u64()?;
        cluster.entry(size).is_none().then_some(())
    });
    let _ = lose_and_restore(&mut cluster);
    cluster.start_server();
    let refused = follow(&cluster, "early").ended(7).stderr;
    assert!(refused.contains("--declare-restored"), "{refused}");

    declare(&mut cluster);
    let warning = follow(&cluster, "early").ended(0).stderr;
    assert!(warning.contains("air@2 was lost"), "{warning}");
    publish(&cluster, "corrected\n");
    let _ = follow(&cluster, "same").ended(0);
    publish(&cluster, "three\n");
    accept_as_told(&cluster, &follow(&cluster, "verifying").ended(7));

    for who in followers {
        let _ = follow(&cluster, who).ended(0);
        let seen = cluster.user.read_text(format!("{who}.seen"));
        assert_eq!(seen, "one\nlost\none\ncorrected\nthree\n", "{who}");
        assert_eq!(
            cluster.user.read_text(format!("{who}-air/2/data")),
            "corrected\n"
        );
        let folder = cluster.user.home().join(format!("{who}-air"));
        let [copy] = tests::files::files_with(&folder, "lost\n")
            .try_into()
            .unwrap();
        assert!(copy.to_string_lossy().contains("/lost-2-"), "{copy:?}");
    }
}
