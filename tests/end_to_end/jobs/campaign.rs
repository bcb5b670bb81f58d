//! A project that runs for 400 days, and the commands that repeat only missing work.

use super::reading_doubts::catch;
use super::recompute::{LIARS, assert_refused, run};
use platform::clock::Clock;
use serde_json::{Value, json};
use shared::api::jobs::JobState;
use shared::ids::{DAY_MS, UnixMs};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use std::path::{Path, PathBuf};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::Program;

const HONEST: [&str; 2] = ["ann", "bob"];
const FOLLOW: &str = "project follow owls --into results --once";

/// Prints its input. Version 1.0.0 crashes if that begins with a 7.
pub(crate) fn publish(cluster: &Cluster, version: &str) {
    let crashes_on = if version == "1.0.0" { b'7' } else { 0 };
    let text = format!(
        r#"(module
        (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
        (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
        (memory (export "memory") 1)
        (func (export "_start")
            (i32.store (i32.const 0) (i32.const 1024))
            (i32.store (i32.const 4) (i32.const 4096))
            (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 4)))
            (if (i32.eq (i32.load8_u (i32.const 1024)) (i32.const {crashes_on})) (then unreachable))
            (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 12)))))"#
    );
    let program = Program::from_text("unit", version, &text);
    cluster.user.file("unit.wasm", program.module);
    cluster.user.file("unit.json", program.manifest);
    let _ = run(cluster, "program add unit.wasm --manifest unit.json").ended(0);
}

fn start() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.until_results_are_shared();
    publish(&cluster, "1.0.0");
    let _ = run(
        &cluster,
        "project create owls --title Owls --purpose Science",
    )
    .ended(0);
    cluster.add_volunteers(&HONEST);
    cluster
}

/// Posts a job of the project with a task for each number.
fn post(cluster: &Cluster, range: &str) -> String {
    let line = format!("--project owls --program unit --chunk 1 --no-trial --range {range}");
    cluster.submit(&words(&line))
}

fn until_ended(cluster: &Cluster, job: &str) {
    cluster.until("the job ends", |cluster| cluster.job(job).ended_at_ms);
}

fn project(cluster: &Cluster) -> Value {
    let (_, body) = cluster.get("/api/v1/projects/owls").expect("an answer");
    serde_json::from_slice(&body).expect("JSON")
}

/// Waits until the project's page has these numbers of finished, failed and all tasks.
#[track_caller]
fn until_progress(cluster: &Cluster, expected: [u64; 3]) {
    cluster.until(&format!("the progress is {expected:?}"), |cluster| {
        let view = project(cluster);
        let numbers = ["tasks_done", "tasks_failed", "task_count"].map(|name| view[name].clone());
        (numbers == expected.map(Value::from)).then_some(())
    });
}

fn published(cluster: &Cluster) -> Vec<String> {
    let path = "/api/v1/jobs/public?project=owls&published=true&page_size=1";
    let page: Value = serde_json::from_slice(&cluster.get(path).expect("an answer").1).unwrap();
    let jobs = page["items"].as_array().expect("a list").iter();
    jobs.map(|job| job["job_id"].as_str().unwrap().to_owned())
        .collect()
}

/// The jobs that `project follow` has fetched.
fn follow(cluster: &Cluster, flags: &str) -> Vec<String> {
    let ran = run(cluster, format!("{FOLLOW} {flags}").trim_end()).ended(0);
    let lines = ran.text().lines();
    let jobs = lines.map(|line| serde_json::from_str::<Value>(line).unwrap()["job_id"].clone());
    jobs.map(|job| job.as_str().unwrap().to_owned()).collect()
}

/// The subfolder of a job in the results.
fn batch(cluster: &Cluster, job: &str) -> Option<PathBuf> {
    let folders = std::fs::read_dir(cluster.user.home().join("results")).unwrap();
    let mut folders = folders.map(|folder| folder.unwrap().path());
    folders.find(|path| path.to_string_lossy().ends_with(&job[..8]))
}

/// Restarts the coordinator on this day, as if it and its storage nodes had run until then.
fn go_to_day(cluster: &mut Cluster, day: u64) {
    cluster.kill_server();
    let now = Clock::System.now().plus(day * DAY_MS);
    cluster.user.set_clock(Some(now));
    let data = cluster.coordinator.directory();
    let nodes = std::fs::read_dir(data.join("storage")).unwrap();
    let nodes = nodes.map(|node| node.unwrap().path().join("storage.sqlite"));
    let record = format!("'{} 0'", now.0);
    for file in nodes.filter(|file| file.is_file()) {
        let sql =
            format!("REPLACE INTO meta (name, value) VALUES ('time', CAST({record} AS BLOB))");
        execute(&file, sql);
    }
    let sql = format!("REPLACE INTO meta (key, value) VALUES ('time', {record})");
    execute(&data.join("manyhands.sqlite"), sql);
    cluster.start_server();
}

fn execute(database: &Path, sql: String) {
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let options = SqliteConnectOptions::new().filename(database);
        let mut connection = options.connect().await.unwrap();
        let query = sqlx::query(sqlx::AssertSqlSafe(sql));
        query.execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    });
}

fn send_home(cluster: &mut Cluster, names: [&str; 2]) {
    for name in names {
        cluster.kill_volunteer(name);
    }
}

#[test]
fn a_project_keeps_its_results_and_numbers_for_400_days() {
    let mut cluster = start();
    let private = cluster.submit(&words("--program unit --range 90..91 --chunk 1 --no-trial"));
    let crashing = post(&cluster, "0..10 --show result");
    let shown = post(&cluster, "10..14 --show result");
    until_progress(&cluster, [13, 1, 14]);
    for job in [&private, &crashing, &shown] {
        until_ended(&cluster, job);
    }
    send_home(&mut cluster, HONEST);
    let waiting = post(&cluster, "20..26");
    let late = post(&cluster, "30..34 --deadline 2d");
    cluster.until_on_ledger(&late);
    assert_eq!(follow(&cluster, "--recompute 0"), [&*crashing, &*shown]);

    go_to_day(&mut cluster, 40);
    cluster.until("other jobs expire", |cluster| {
        cluster.job(&private).outputs_expired.then_some(())
    });
    until_ended(&cluster, &late);
    until_progress(&cluster, [13, 1, 24]);
    cluster.add_volunteers(&HONEST);
    until_ended(&cluster, &waiting);
    repeat_missing_work(&cluster, &late, &crashing);
    until_progress(&cluster, [24, 0, 24]);
    assert_eq!(follow(&cluster, ""), [&*crashing, &*waiting, &*late]);

    send_home(&mut cluster, HONEST);
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-output"]);
    let forged = post(&cluster, "40..44");
    until_ended(&cluster, &forged);
    assert_eq!(follow(&cluster, "--recompute 0"), [&*forged]);
    send_home(&mut cluster, LIARS);
    let last = post(&cluster, "50..52");
    cluster.until_on_ledger(&last);

    go_to_day(&mut cluster, 200);
    for name in LIARS {
        catch(&cluster, name);
    }
    cluster.until("the result is known to be wrong", |cluster| {
        cluster.job(&forged).verdict().is_wrong().then_some(())
    });
    let _ = run(&cluster, FOLLOW).ended(7);
    assert_eq!(batch(&cluster, &forged), None);
    cluster.add_volunteers(&HONEST);
    cluster.until("the job is repaired", |cluster| {
        let view = cluster.job(&forged);
        let is_sound = view.verdict().evidence.replaced == 4 && !view.verdict().is_doubted();
        (is_sound && view.state.has_ended()).then_some(())
    });
    until_ended(&cluster, &last);
    assert_eq!(follow(&cluster, ""), [&*forged, &*last]);
    let heirs = hand_over(&cluster);
    let _ = run(&cluster, &format!("job delete {waiting}")).ended(0);
    send_home(&mut cluster, HONEST);

    go_to_day(&mut cluster, 400);
    cluster.until("the project's private data expires", |cluster| {
        cluster.job(&last).outputs_expired.then_some(())
    });
    until_progress(&cluster, [32, 0, 32]);
    assert_eq!(project(&cluster)["helper_count"], 2);
    assert_eq!(published(&cluster), [&*shown]);
    let corrected = format!("job results {crashing} --with-corrections");
    let _ = run(&cluster, &corrected).ended(0);
    let visit = format!("job results {shown} --key visitor.key --output shown.txt");
    let _ = run(&cluster, &visit).ended(0);
    assert!(follow(&cluster, "").is_empty());
    for (job, range) in [
        (crashing, "0..10"),
        (shown, "10..14"),
        (waiting, "20..26"),
        (late, "30..34"),
        (forged, "40..44"),
        (last, "50..52"),
        (heirs, "60..62"),
    ] {
        let line = format!("program run unit.wasm --manifest unit.json --range {range} --chunk 1");
        let local = cluster.user.run(&words(&line)).ended(0).stdout;
        let kept = std::fs::read(batch(&cluster, &job).unwrap().join("result"));
        assert_eq!(kept.unwrap(), local, "{range}");
    }
    let _ = run(&cluster, "ledger verify").ended(0);
}

fn repeat_missing_work(cluster: &Cluster, expired: &str, crashing: &str) {
    assert_eq!(cluster.job(expired).state, JobState::Expired);
    let refused = run(cluster, &format!("job submit --rerun {expired}")).ended(1);
    assert!(refused.stderr.contains("--tasks missing"), "{refused:?}");
    let rerun = format!("job submit --rerun {expired} --tasks missing --wait");
    assert_eq!(run(cluster, &rerun).ended(0).json()["missing"], 0);

    publish(cluster, "1.0.1");
    let correct = format!("job submit --rerun {crashing} --program unit@1.0.1 --wait");
    let ran = run(cluster, &correct).ended(0);
    let correction = &ran.json()["corrections"][0];
    assert_eq!(correction["program"], "unit@1.0.1");
    assert_eq!(correction["tasks"], json!([7]));
    assert!(ran.stderr.contains("unit@1.0.0 has computed the other"));
}

/// Returns a job of the new owner, who has fetched it into the same folder.
fn hand_over(cluster: &Cluster) -> String {
    let as_heir = |line: &str| run(cluster, &format!("{line} --key heir.key"));
    let _ = as_heir("project accept owls").ended(4);
    let key = cluster.user.run(&words("key show --key heir.key")).ended(0);
    let offer = format!("project hand-over owls --to {}", key.text().trim());
    let _ = run(cluster, &offer).ended(0);
    let _ = as_heir("project accept owls").ended(0);
    let _ = run(cluster, "project post owls --text Mine").ended(4);
    let job = post(cluster, "60..62 --key heir.key");
    let _ = as_heir(&format!("job results {job} --wait")).ended(0);
    assert_eq!(follow(cluster, "--key heir.key"), [&*job]);
    let quiet = as_heir("project follow owls --into quiet --once --quiet").ended(0);
    assert!(
        quiet.text().contains(&job) && !quiet.stderr.contains("Fetching"),
        "{quiet:?}"
    );
    job
}

#[test]
fn a_task_that_is_posted_again_counts_once() {
    let cluster = start();
    // A change of the project renews its page at once.
    let assert_progress = |expected: [u64; 3]| {
        let _ = run(&cluster, "project edit owls --by Ana").ended(0);
        let view = project(&cluster);
        let numbers = ["tasks_done", "tasks_failed", "task_count"].map(|name| view[name].clone());
        assert_eq!(numbers, expected.map(Value::from));
    };
    let mut jobs = Vec::new();
    for (range, expected) in [
        ("0..10", [9, 1, 10]),
        ("0..10", [9, 1, 10]),
        ("0..10 --fresh", [9, 1, 10]),
        ("0..30", [29, 1, 30]),
    ] {
        let job = post(&cluster, range);
        until_ended(&cluster, &job);
        let rerun = cluster.submit(&["--rerun", &job]);
        until_ended(&cluster, &rerun);
        assert_progress(expected);
        jobs.push(job);
    }
    let _ = cluster.submit(&words("--program unit --range 0..1 --chunk 1 --no-trial"));
    let listed = run(&cluster, "job list --project owls").ended(0).json();
    assert_eq!(listed.as_array().map(Vec::len), Some(8));
    let _ = run(&cluster, "job list --project bats").ended(3);

    publish(&cluster, "1.0.1");
    for job in [&jobs[0], &jobs[3]] {
        let correct = format!("job submit --rerun {job} --program unit --wait");
        let _ = run(&cluster, &correct).ended(0);
        assert_progress([30, 0, 30]);
    }
    for job in &jobs[..3] {
        let _ = run(&cluster, &format!("job delete {job}")).ended(0);
    }
    assert_progress([30, 0, 30]);
}

#[test]
fn a_job_stops_after_its_failures_and_a_correction_finishes_it() {
    let cluster = start();
    let lines: Vec<String> = (0..500).map(|number| format!("7{number}\n")).collect();
    cluster.user.file("units.txt", lines.concat());
    let submit = "--program unit --input units.txt --split lines:count=1 --no-trial";
    let job = cluster.submit(&words(&format!("{submit} --max-failures 2")));
    until_ended(&cluster, &job);
    let view = cluster.job(&job);
    assert_eq!(view.state, JobState::Stopped);
    assert_eq!(
        view.reason.as_deref(),
        Some("too many of its tasks have failed")
    );
    assert!((2..500).contains(&view.tasks.failed), "{view:?}");

    let again = |flags: &str| run(&cluster, &format!("job submit --rerun {job} {flags}"));
    assert!(
        again("--program unit")
            .ended(2)
            .stderr
            .contains("leave out --program")
    );
    publish(&cluster, "1.0.1");
    let first = again("--program unit --tasks 0,499").ended(0).json();
    until_ended(&cluster, first["job_id"].as_str().unwrap());
    assert!(
        again("--program unit --tasks 0")
            .ended(2)
            .stderr
            .contains("has an output")
    );
    let _ = again("--program unit --tasks 1-3 --wait --partial").ended(0);

    let read = format!("job results {job} --output some.txt");
    assert!(
        run(&cluster, &read)
            .ended(1)
            .stderr
            .contains("--with-corrections")
    );
    let merged = run(&cluster, &format!("{read} --with-corrections --partial")).ended(0);
    assert_eq!(merged.json()["missing"], 495);
    assert_eq!(cluster.user.read_text("some.txt"), "70\n71\n72\n73\n7499\n");

    let _ = run(&cluster, &format!("job delete {job}")).ended(0);
    assert!(
        cluster
            .job(first["job_id"].as_str().unwrap())
            .outputs_expired
    );
}

#[test]
fn a_wrong_correction_makes_the_merged_result_wrong() {
    let mut cluster = start();
    let job = post(&cluster, "6..8");
    until_ended(&cluster, &job);
    send_home(&mut cluster, HONEST);
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-output"]);
    publish(&cluster, "1.0.1");
    let correction = cluster.submit(&["--rerun", &job, "--program", "unit"]);
    until_ended(&cluster, &correction);
    send_home(&mut cluster, LIARS);
    let read = format!("job results {job} --with-corrections --output all.txt");
    let export = format!("job export {job} --output exported");
    let _ = run(&cluster, &export).ended(7);
    assert!(!cluster.user.home().join("exported").exists());
    let _ = run(&cluster, &read).ended(7);
    let _ = run(&cluster, FOLLOW).ended(7);
    assert!(!cluster.user.home().join("all.txt").exists());
    assert_eq!(batch(&cluster, &job), None);
}

#[test]
fn the_void_results_of_a_correction_give_its_verdict_or_are_waited_for() {
    let mut cluster = start();
    let job = post(&cluster, "6..8");
    until_ended(&cluster, &job);
    send_home(&mut cluster, HONEST);
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-output"]);
    publish(&cluster, "1.0.1");
    let correction = cluster.submit(&["--rerun", &job, "--program", "unit"]);
    until_ended(&cluster, &correction);
    send_home(&mut cluster, LIARS);
    let read = format!("job results {job} --with-corrections --output all.txt");
    let _ = run(&cluster, &read).ended(7);
    cluster.until("the result is void", |cluster| {
        let view = cluster.job(&correction);
        (view.verdict().evidence.void == 1 && view.tasks.stored == 0).then_some(())
    });

    let said = assert_refused(run(&cluster, &read), "revoked", &[1]);
    assert!(said.contains("--with-corrections --wait"), "{said}");
    let partial = run(&cluster, &format!("{read} --partial")).ended(0).json();
    assert_eq!(partial["verdict"]["level"], "in_doubt");
    let _ = run(&cluster, &format!("job export {job} --output exported")).ended(0);
    let offline = run(&cluster, "job results --from exported --with-corrections");
    assert_refused(offline, "revoked", &[1]);

    let wait = format!("{read} --wait --url {}", cluster.url());
    let waiting = cluster.user.start(&words(&wait), "wait.log");
    cluster.until("it waits for volunteers", |_| {
        waiting.messages().contains("volunteer").then_some(())
    });
    cluster.add_volunteers(&HONEST);
    waiting.until_ended(0);
    assert_eq!(cluster.user.read_text("all.txt"), "6 7\n7 8\n");
}

#[test]
fn an_export_has_the_corrections_of_its_job() {
    let mut cluster = start();
    let job = post(&cluster, "6..9");
    until_ended(&cluster, &job);
    publish(&cluster, "1.0.1");
    let correction = cluster.submit(&["--rerun", &job, "--program", "unit"]);
    until_ended(&cluster, &correction);
    let exported = run(&cluster, &format!("job export {job} --output exported")).ended(0);
    assert_eq!(exported.json()["corrections"][0]["tasks"], json!([1]));
    cluster.kill_server();

    let alone = run(&cluster, "job results --from exported").ended(1).stderr;
    assert!(alone.contains("--with-corrections"), "{alone}");
    let read = "job results --from exported --with-corrections --output all.txt";
    let merged = run(&cluster, read).ended(0).json();
    assert_eq!(merged["corrections"][0]["program"], "unit@1.0.1");
    assert_eq!(cluster.user.read_text("all.txt"), "6 7\n7 8\n8 9\n");

    let place = format!("exported/corrections/{correction}");
    cluster.user.file(&format!("{place}/outputs/0"), "7 9\n");
    let _ = run(&cluster, read).ended(7);
    std::fs::remove_dir_all(cluster.user.home().join(place)).unwrap();
    let _ = run(&cluster, read).ended(6);
}

#[test]
fn a_server_cannot_pass_another_job_off_as_a_correction() {
    let cluster = start();
    let job = post(&cluster, "6..8");
    publish(&cluster, "1.0.1");
    cluster.user.file("unit.txt", "7 8\n");
    let other = cluster.submit(&words("--program unit --input unit.txt --no-trial"));
    for job in [&job, &other] {
        until_ended(&cluster, job);
    }
    let link = format!("INSERT INTO corrections VALUES (x'{other}', x'{job}')");
    execute(
        &cluster.coordinator.directory().join("manyhands.sqlite"),
        link,
    );
    let read = format!("job results {job} --with-corrections");
    let refused = run(&cluster, &read).ended(7);
    assert!(refused.stderr.contains("has not signed"), "{refused:?}");
}

#[test]
fn a_follower_repeats_a_command_that_was_killed_and_warns_before_a_deadline() {
    let mut cluster = start();
    let job = post(&cluster, "0..2");
    until_ended(&cluster, &job);
    send_home(&mut cluster, HONEST);
    let _ = post(&cluster, "2..4 --deadline 2d");
    let deadline = cluster.until("the project has a deadline", |cluster| {
        project(cluster)["deadline_ms"].as_u64().map(UnixMs)
    });
    let with_command =
        |command: &str| cluster.run(&[&words(FOLLOW)[..], &["--run", command]].concat());
    let url = cluster.url();
    let killed = [
        &words(FOLLOW)[..],
        &["--url", &url, "--run", "kill -9 $PPID"],
    ]
    .concat();
    let status = cluster.user.command(&killed).output().unwrap().status;
    assert_eq!(status.code(), None);
    let _ = with_command("false").ended(1);
    for _ in 0..2 {
        let ran = with_command(r#"cat "$MANYHANDS_PATH/result" >> all.txt"#).ended(0);
        assert!(!ran.stderr.contains("Fetching"), "{ran:?}");
        assert!(ran.stderr.contains("reaches its deadline"), "{ran:?}");
    }
    assert_eq!(cluster.user.read_text("all.txt"), "0 1\n1 2\n");

    let watch = ["job", "watch", "--all", "--json", "--url", &url];
    let _watching = cluster.user.start_with_output(&watch, "log", "notices");
    cluster.until("the notice", |cluster| {
        let notices = cluster.user.read_text("notices");
        notices.contains(r#""event":"deadline""#).then_some(())
    });
    assert_eq!(deadline.since(Clock::System.now()).div_ceil(DAY_MS), 2);
}

#[test]
fn a_result_that_needs_private_files_is_published_only_with_them() {
    let cluster = start();
    cluster.user.file("notes.txt", "owl bat owl\n");
    cluster.user.file("secret.txt", "hidden\n");
    let submit = "job submit --project owls --show result --program wordcount --input notes.txt --files secret.txt --wait";
    let ran = run(&cluster, submit).ended(0);
    let job = ran.json()["job_id"].as_str().unwrap().to_owned();
    let share = format!("job share {job} --inputs everybody");
    assert!(ran.stderr.contains(&share), "{ran:?}");
    assert!(published(&cluster).is_empty());
    let _ = run(&cluster, &format!("{share} --yes")).ended(0);
    cluster.until("it is published", |cluster| {
        (published(cluster) == [&*job]).then_some(())
    });
}
