//! `job watch --run`: notices about one job, a standing job, and all jobs of a key.

use std::fs;
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::running::Running;

/// Adds a line to the file `notices`.
const NOTE: &str = r#"echo "$MANYHANDS_EVENT $MANYHANDS_JOB_ID $MANYHANDS_TITLE" >> notices"#;

fn read(cluster: &Cluster, file: &str) -> String {
    fs::read_to_string(cluster.user.home().join(file)).unwrap_or_default()
}

fn until_in(cluster: &Cluster, file: &str, text: &str) {
    cluster.until(&format!("{file} has {text:?}"), |cluster| {
        read(cluster, file).contains(text).then_some(())
    });
}

/// Starts `job watch`, and waits until it watches.
fn watch(cluster: &Cluster, options: &str, command: &str) -> Running {
    let line = format!("job watch {options} --url {} --run", cluster.url());
    let args = [&words(&line)[..], &[command]].concat();
    let watching = cluster.user.start(&args, "watch.log");
    until_in(cluster, "watch.log", "Watching");
    watching
}

#[test]
fn a_job_gets_notices_across_an_outage_and_its_title_stays_text() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", "one two\n");
    let title = r#""; touch injected; $(touch injected) '"#;
    let job = cluster.count_words("lines:1KiB", &["--title", title]);
    let watching = watch(&cluster, &format!("{job} --waiting-after 0"), NOTE);
    until_in(&cluster, "notices", "waiting");

    cluster.kill_server();
    until_in(&cluster, "watch.log", "(trying again)");
    cluster.start_server();
    let _ = cluster.run(&["job", "cancel", &job]).ended(0);
    let _ = watching.until_done();
    let expected = format!("waiting {job} {title}\ncancelled {job} {title}\n");
    assert_eq!(read(&cluster, "notices"), expected);
    assert!(!cluster.user.home().join("injected").exists());

    let failing = ["job", "watch", &job, "--run", "echo noise; false"];
    let failed = cluster.run(&failing).ended(1);
    assert_eq!(
        failed.json()["event"],
        "cancelled",
        "stdout has only notices"
    );
    assert!(failed.stderr.contains("noise"), "{}", failed.stderr);
    let of_other_key = ["job", "watch", &job, "--notices", "--key", "other.key"];
    let _ = cluster.run(&of_other_key).ended(3);
}

#[test]
fn all_jobs_of_a_key_get_notices_even_if_they_come_and_go_between_two_polls() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("input.txt", "one two\n");
    let post = || cluster.count_words("lines:1KiB", &["--no-trial"]);
    let cancel = |job: &str| {
        let _ = cluster.run(&["job", "cancel", job]).ended(0);
    };
    let until_ended = |job: &str| {
        let _ = cluster.run(&["job", "watch", job]).ended(0);
    };
    let (oldest, earlier, first) = (post(), post(), post());
    cancel(&earlier);
    until_ended(&earlier);

    // No poll happens while a command runs, and this one runs until the pipe is written.
    let _ = cluster.user.run_script("mkfifo gate", "").ended(0);
    let gated = format!("{NOTE}; test $MANYHANDS_JOB_ID != {first} || cat gate");
    let watching = watch(&cluster, "--all", &gated);
    cancel(&first);
    until_in(&cluster, "notices", &first);
    // The next poll reads two pages of five jobs, and `oldest` is on neither.
    let mut later: Vec<String> = (0..8).map(|_| post()).collect();
    later.insert(0, oldest);
    for job in &later {
        cancel(job);
    }
    until_ended(later.last().unwrap());
    fs::write(cluster.user.home().join("gate"), "open\n").unwrap();

    for job in &later {
        until_in(&cluster, "notices", &format!("cancelled {job}"));
    }
    watching.interrupt(130);
    let notices = read(&cluster, "notices");
    assert_eq!(notices.lines().count(), later.len() + 1, "{notices}");
}

#[test]
fn a_standing_job_gets_a_notice_for_its_run_and_for_its_end() {
    let mut cluster = Cluster::start(&["--block-timeout", "20"]);
    cluster.until_results_are_shared();
    cluster.user.file("input.txt", "one two\n");
    let publish = words("source publish log --input input.txt");
    let _ = cluster.run(&publish).ended(0);
    let id = cluster.submit_standing(&words("--program wordcount --source log --runs 1"));
    let unrelated = cluster.count_words("lines:1KiB", &[]);
    let note = r#"echo "$MANYHANDS_EVENT $MANYHANDS_STANDING_ID" >> notices"#;
    let watching = watch(&cluster, &format!("--standing {id}"), note);
    let _ = cluster.run(&["job", "cancel", &unrelated]).ended(0);
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = watching.until_done();

    let notices = read(&cluster, "notices");
    let mut notices: Vec<&str> = notices.lines().collect();
    notices.sort_unstable();
    assert_eq!(notices, [format!("done {id}"), format!("ended {id}")]);
    let of_other_key = ["job", "watch", "--standing", &id, "--key", "other.key"];
    let _ = cluster.run(&of_other_key).ended(3);
}
