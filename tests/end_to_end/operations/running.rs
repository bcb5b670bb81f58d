//! The configuration file, the time for which results are kept, `doctor` and the alert rules.

use super::words;
use std::process::Command;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

fn alert_rules() -> std::path::PathBuf {
    tests::workspace().join("packaging/alerts.yml")
}

#[test]
fn doctor_and_backup_find_the_coordinator_in_its_file() {
    let cluster = Cluster::start(&[]);
    let file = format!(
        "[serve]\ndata = 'coordinator'\nlisten = '{}'\n",
        cluster.address()
    );
    cluster.user.file("hands.toml", file);
    let run = |line| cluster.user.run(&words(line));
    let _ = run("backup saved.tar --config hands.toml").ended(0);
    assert!(run("doctor --config hands.toml").text().contains("quorum"));
}

#[test]
fn doctor_knows_the_last_backup_and_only_the_newest_are_kept() {
    let cluster = Cluster::start(&[]);
    let finding = || {
        let findings = cluster.run_as_admin(&["doctor"]).ended(0).json();
        let mut findings = findings.as_array().unwrap().iter();
        findings
            .find(|one| one["check"] == "backup")
            .unwrap()
            .clone()
    };
    assert_eq!(finding()["verdict"], "warning");
    std::fs::create_dir(cluster.user.home().join("daily")).unwrap();
    let old = ["01", "02"].map(|day| format!("daily/manyhands-2020-01-{day}T033000Z.tar"));
    let files = old.each_ref().map(|name| cluster.user.file(name, "old"));
    let backup = words("backup --data coordinator --keep 2 daily --json");
    let made = cluster.user.run(&backup).ended(0).json();
    assert_eq!(made["deleted"], serde_json::json!([old[0]]));
    assert_eq!(files.map(|file| file.exists()), [false, true]);
    let restore = ["restore", made["file"].as_str().unwrap(), "--data", "new"];
    let _ = cluster.user.run(&restore).ended(0);
    let after = finding();
    assert_eq!(after["verdict"], "ok", "{after}");
    assert!(after["found"].as_str().unwrap().contains("the last one is"));
}

#[test]
fn empty_variables_do_not_name_the_data_directory() {
    let user = CommandLine::default();
    // `backup` names the directory that it does not find, and creates nothing.
    let told = |variables: &[&str]| {
        let mut command = user.command(&["backup", "/dev/null"]);
        command.envs(variables.iter().map(|name| (name, "")));
        String::from_utf8(command.output().unwrap().stderr).unwrap()
    };
    let told_without_xdg = told(&["XDG_DATA_HOME", "XDG_CACHE_HOME"]);
    let directory = user.home().join(".local/share/manyhands");
    let directory = directory.to_str().unwrap();
    assert!(told_without_xdg.contains(directory), "{told_without_xdg}");
    let told_without_home = told(&["HOME"]);
    assert!(
        !told_without_home.contains(" .local"),
        "{told_without_home}"
    );
}

#[test]
fn the_audit_log_has_neither_debug_output_nor_signed_bytes() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let job = cluster.count_words("lines:1KiB", &[]);
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    cluster.add_volunteers(&["ann"]);
    let ann = cluster.node("ann").unwrap().node_key;
    let ban = format!("node ban {ann} --days 3650 --reason spam");
    let _ = cluster.run_as_admin(&words(&ban)).ended(0);
    let audit = cluster.run_as_admin(&["audit"]).ended(0).json();
    assert_eq!(
        audit[0]["detail"],
        format!("{ann} banned=true days=3650: spam")
    );
    assert_eq!(audit[1]["detail"], job);
}

#[test]
fn flags_win_over_the_file_and_a_start_without_either_keeps_the_promised_days() {
    let mut cluster = Cluster::start(&[]);
    let file = "[serve]\nkeep-days = 400\nmax-chunk = 2\nlisten = '127.0.0.1:9'\n";
    cluster.user.file("hands.toml", file);
    let mut limits = |flags: &[&str]| {
        cluster.kill_server();
        cluster.set_serve_args(flags);
        cluster.start_server();
        let limits = cluster.status().unwrap().limits;
        (limits.keep_days, limits.chunk_bytes >> 20)
    };
    assert_eq!(
        limits(&["--config", "hands.toml", "--max-chunk", "3"]),
        (400, 3)
    );
    assert_eq!(limits(&[]), (400, 16));
    assert_eq!(limits(&["--keep-days", "7"]), (7, 16));

    cluster.user.file("hands.toml", "[serve]\nkeep-day = 400\n");
    let refused = cluster
        .user
        .run(&words("serve --config hands.toml"))
        .ended(2);
    assert!(
        refused
            .stderr
            .contains("hands.toml: unknown key \"keep-day\""),
        "{refused:?}"
    );
    let _ = cluster
        .user
        .run(&words("storage --config missing.toml"))
        .ended(3);
}

#[test]
fn doctor_names_a_lost_quorum_and_the_alert_rules_use_metrics_that_exist() {
    let (cluster, mut nodes) = Cluster::start_with_storage(3, &["--tls", "self-signed"]);
    let doctor = || {
        let line = format!("doctor --data coordinator --url {}", cluster.url());
        cluster.user.run(&words(&line))
    };
    let healthy = doctor().text().to_owned();
    for found in [
        "ok       quorum       3 of 3",
        "ok       clock",
        "ok       certificate  valid until",
    ] {
        assert!(healthy.contains(found), "{healthy}");
    }
    let _ = cluster.run(&["doctor"]).ended(4);

    let metrics = Command::new("curl")
        .args([
            "--silent",
            "--noproxy",
            "*",
            "--cacert",
            "coordinator/tls.pem",
        ])
        .arg(format!("{}/metrics", cluster.url()))
        .current_dir(cluster.user.home())
        .output();
    let metrics = String::from_utf8(metrics.unwrap().stdout).unwrap();
    let rules = std::fs::read_to_string(alert_rules()).unwrap();
    let names = rules.split(|char: char| !char.is_ascii_lowercase() && char != '_');
    for name in names.filter(|name| name.starts_with("manyhands_")) {
        assert!(metrics.contains(&format!("\n{name}")), "{name}: {metrics}");
    }

    nodes.kill("s1");
    nodes.kill("s3");
    let failed = doctor().ended(1);
    for found in [
        "FAILED   quorum       1 of 3",
        "storage node s3 does not answer",
        "Start it",
    ] {
        assert!(failed.text().contains(found), "{}", failed.text());
    }
}

#[test]
fn doctor_does_not_wait_for_postgres_or_stumble_over_an_ended_certificate() {
    let database = tests::postgres::OwnServer::start();
    let cluster = Cluster::start(&["--database", &database.url]);
    database.stop("immediate");
    let found = cluster.run_as_admin(&["doctor"]).ended(1).json();
    assert_eq!(
        (&found[0]["check"], &found[0]["verdict"]),
        (&"store".into(), &"failed".into())
    );

    let cluster = Cluster::start_tls();
    cluster.renew_with_ended_certificate();
    cluster.coordinator.hang_up();
    cluster.until("it is named", |cluster| {
        let found = cluster.run_as_admin(&["doctor"]);
        found.text().contains("it has expired").then_some(())
    });
}

#[test]
#[ignore = "needs promtool, from Debian"]
fn promtool_accepts_the_alert_rules() {
    let mut check = Command::new("promtool");
    let checked = check
        .args(["check", "rules"])
        .arg(alert_rules())
        .output()
        .unwrap();
    assert!(checked.status.success(), "{checked:?}");
}
