//! Doubt follows data from job to job.

use super::super::reading_doubts::{catch, finished};
use super::super::recompute::{LIARS, assert_refused, read, run};
use super::scene::{Scene, get, replace_liars};
use super::{LIE, start};
use serde_json::Value;
use shared::api::verdict::{Level, Reason};
use tests::asked::Who;
use tests::cluster::Cluster;
use tests::command_line::words;

/// Posts a job over the result of an earlier one, and waits for its end.
pub(super) fn next_stage(cluster: &Cluster, earlier: &str) -> String {
    let input = format!("--input-from {earlier} --split bytes:16 --recompute 0");
    ended(cluster, &input)
}

fn ended(cluster: &Cluster, input: &str) -> String {
    let line = format!("--program stage.wasm --no-trial --fresh {input}");
    let job = cluster.submit(&words(&line));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    job
}

#[track_caller]
fn until_reason(cluster: &Cluster, job: &str, reason: Option<Reason>) {
    cluster.until(&format!("the reason is {reason:?}"), |cluster| {
        (cluster.job(job).verdict().reason == reason).then_some(())
    });
}

#[test]
fn doubt_passes_through_sources_and_stages_and_outlasts_the_earlier_jobs() {
    let mut scene = Scene::new(start("", LIE));
    replace_liars(&mut scene.cluster);
    let cluster = &scene.cluster;
    let source = format!("outputs-{:.8}", scene.job);
    let second = ended(cluster, &format!("--source {source}"));
    let third = next_stage(cluster, &second);
    let _ = run(
        cluster,
        &format!("job publish {third} --title Third --show result"),
    )
    .ended(0);
    let publish = format!("source publish third --outputs-of {third} --recompute 0");
    let _ = run(cluster, &publish).ended(0);
    until_reason(cluster, &third, None);

    scene.repair(&scene.job);
    for job in [&scene.job, &second] {
        let _ = run(cluster, &format!("job delete {job}")).ended(0);
    }
    let said = assert_refused(run(cluster, &format!("job results {third}")), "input", &[]);
    let command = format!(
        "manyhands source publish {source} --outputs-of {}",
        scene.job
    );
    assert!(said.contains(&command), "{said}");

    // Visitors learn the verdict, but nothing about the earlier jobs.
    let standing =
        cluster.submit_standing(&words("--program stage.wasm --source third --no-trial"));
    let of_job = ["", "/progress", "/doubts"].map(|path| format!("jobs/{third}{path}"));
    let others = ["sources/third".to_owned(), format!("orders/{standing}")];
    for path in of_job.iter().chain(&others) {
        let text = cluster.until("visitors get the verdict", |cluster| {
            let text = get(cluster, &Who::Anyone, path).ok::<Value>().to_string();
            text.contains("has since been corrected").then_some(text)
        });
        for secret in [&scene.job, &second, &source] {
            assert!(!text.contains(secret.as_str()), "{text}");
        }
    }
}

#[test]
fn a_stage_stays_sound_when_an_earlier_job_with_a_rerun_is_deleted() {
    let mut cluster = start("--referee off", LIE);
    let first = finished(&cluster);
    replace_liars(&mut cluster);
    let before = next_stage(&cluster, &first);
    let publish = format!("source publish lines --outputs-of {first} --recompute 0");
    let _ = run(&cluster, &publish).ended(0);
    let rerun = format!("job submit --rerun {first} --tasks 0-3 --wait --recompute 0");
    let _ = run(&cluster, &rerun).ended(0);
    let after = next_stage(&cluster, &first);
    let said = run(&cluster, "source result lines").ended(7).stderr;
    assert!(said.contains(&format!("post job {first} again")), "{said}");
    let _ = run(&cluster, &format!("job delete {first}")).ended(0);
    cluster.restart_server();
    until_reason(&cluster, &before, Some(Reason::InputCorrected));
    let summary = run(&cluster, &format!("job results {after}"))
        .ended(0)
        .json();
    assert_eq!(summary["verdict"]["level"], "sampled");
}

#[test]
fn the_word_of_one_owner_only_casts_doubt_on_the_jobs_of_another() {
    let cluster = start("--referee off", LIE);
    let first = finished(&cluster);
    let publish = format!("source publish lies --outputs-of {first} --everybody --recompute 0");
    let _ = run(&cluster, &publish).ended(0);
    let _ = run(&cluster, &format!("job results {first}")).ended(7);
    let post = "job submit --program stage.wasm --source lies --no-trial";
    let _ = run(&cluster, post).ended(7);

    let waiting = format!("{post} --wait --recompute 0 --key other.key");
    let _ = run(&cluster, &waiting).ended(7);
    let anyway = format!("{waiting} --accept-doubt");
    let summary = run(&cluster, &anyway).ended(0).json();
    assert_eq!(summary["verdict"]["level"], Level::InDoubt.as_str());
    assert_eq!(summary["verdict"]["reason"], "input_in_doubt");
}

#[test]
fn a_standing_job_and_a_follower_wait_for_the_correction_of_a_wrong_version() {
    let mut cluster = start("", LIE);
    let first = finished(&cluster);
    let publish = format!("source publish lines --outputs-of {first} --recompute 0");
    let _ = run(&cluster, &publish).ended(0);
    for name in LIARS {
        catch(&cluster, name);
    }
    until_reason(&cluster, &first, Some(Reason::OnlyLiars));
    let url = cluster.url();
    let follow = ["source", "follow", "lines", "--into", "kept", "--url", &url];
    let command = ["--run", "echo $MANYHANDS_VERSION >> ran"];
    let follower = cluster
        .user
        .start(&[&follow[..], &command].concat(), "follower.log");
    let standing =
        cluster.submit_standing(&words("--program stage.wasm --source lines --no-trial"));
    cluster.until("both wait", |cluster| {
        let view = cluster.standing_job(&standing)?;
        assert!(view.newest_runs.is_empty(), "{view:?}");
        follower.messages().find("Known to be wrong")?;
        view.problem
    });

    cluster.add_volunteers(&["ann", "bob"]);
    let _ = run(&cluster, &format!("job results {first} --wait")).ended(0);
    cluster.until("the repair ends", |cluster| cluster.job(&first).ended_at_ms);
    let _ = run(&cluster, &publish).ended(0);
    let runs = cluster.until("both go on", |cluster| {
        cluster.user.home().join("ran").exists().then_some(())?;
        Some(cluster.standing_job(&standing)?.newest_runs).filter(|runs| !runs.is_empty())
    });
    assert!(runs.iter().map(|run| run.version).eq([2]), "{runs:?}");
    cluster.until("the command has ended", |cluster| {
        read(cluster, "ran").find('\n')
    });
    assert_eq!(read(&cluster, "ran"), "2\n");
}

#[test]
fn a_watcher_gets_a_notice_when_a_finished_job_turns_out_wrong() {
    let cluster = start("", LIE);
    let line = format!("job watch --all --notices --json --url {}", cluster.url());
    let _watcher = cluster.user.start_with_output(&words(&line), "log", "out");
    cluster.until("it watches", |cluster| {
        read(cluster, "log").find("Watching")
    });
    let _ = finished(&cluster);
    cluster.until("the end is reported", |cluster| {
        read(cluster, "out").find(r#""verdict":"agreed""#)
    });
    for name in LIARS {
        catch(&cluster, name);
    }
    cluster.until("the lie is reported", |cluster| {
        read(cluster, "out").find("Known to be wrong")
    });
}
