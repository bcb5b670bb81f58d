//! A machine keeps what it has proved wrong, whether or not the server has heard of it.

use super::recompute::{JOB, LIARS, LINES, assert_refused, run, start};
use serde_json::{Value, json};
use std::path::PathBuf;
use tests::between::{Deed, between};
use tests::cluster::{Cluster, get};
use tests::command_line::{CommandLine, Ran, words};
use tests::programs::hard_working;

const ALL: [u32; 4] = [0, 1, 2, 3];

fn finished_job(cluster: &Cluster, flags: &str) -> String {
    let job = cluster.submit(&words(format!("{JOB} {flags}").trim_end()));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    job
}

/// Returns a function that runs the owner's commands while no appeal reaches the server.
fn without_appeals(cluster: &Cluster) -> impl Fn(&Cluster, &str) -> Ran + use<> {
    let url = between(cluster, |asked| {
        if asked.contains("/appeals") {
            Deed::Missing
        } else {
            Deed::Honest
        }
    });
    move |cluster, line| {
        let line = format!("{line} --json --url {url}");
        cluster.user.run(&words(&line))
    }
}

/// Finds all results wrong, without the server learning of it.
fn disprove_unheard(cluster: &Cluster, job: &str) -> String {
    let line = format!("job results {job} --recompute all");
    let said = assert_refused(without_appeals(cluster)(cluster, &line), "difference", &ALL);
    assert!(!cluster.job(job).verdict().is_doubted());
    said
}

#[test]
fn a_reader_with_a_link_keeps_its_findings_and_makes_no_appeal() {
    let cluster = start("", "--misbehave wrong-output");
    let job = finished_job(&cluster, "");
    let shared = run(&cluster, &format!("job share {job} --inputs link --yes"));
    let shared = shared.ended(0).json();
    let link = shared["url"].as_str().unwrap();
    let friend = CommandLine::default();
    let read = |flags: &str| friend.run(&words(&format!("job results --link {link} {flags}")));

    for flags in ["--recompute all", "--recompute 0", "--recompute 0 --wait"] {
        let said = read(&format!("{flags} --output out")).ended(7).stderr;
        assert!(said.contains("Only the job's owner can ask"), "{said}");
        assert!(!said.contains("token"), "{said}");
    }
    assert!(!friend.home().join("out").exists());
    assert_eq!(read("--recompute 0 --stream").ended(7).text(), "");

    let anyway = read("--recompute 0 --accept-doubt").ended(0);
    assert!(anyway.stderr.contains("Known to be wrong"), "{anyway:?}");
    assert_eq!(read("--compute-here").ended(0).text(), LINES);
    assert!(!cluster.job(&job).verdict().is_doubted());
}

#[test]
fn an_appeal_that_was_not_recorded_is_repeated_by_the_next_read() {
    let mut cluster = start("", "--misbehave wrong-output");
    let job = finished_job(&cluster, "");
    disprove_unheard(&cluster, &job);

    cluster.add_volunteers(&["ann", "bob"]);
    let line = format!("job results {job} --recompute 0 --wait --output result");
    let _ = run(&cluster, &line).ended(0);
    assert_eq!(cluster.user.read_text("result"), LINES);
}

#[test]
fn exports_later_stages_and_jobs_that_reuse_a_disproved_result_are_refused() {
    let cluster = start("", "--misbehave wrong-output");
    cluster.until_results_are_shared();
    let job = finished_job(&cluster, "");
    let export = format!("job export {job} --recompute 0 --output");
    let _ = run(&cluster, &format!("{export} before")).ended(0);
    disprove_unheard(&cluster, &job);
    let reusing = finished_job(&cluster, "--title Again");
    assert_ne!(reusing, job);

    let run_unheard = without_appeals(&cluster);
    for line in [
        format!("{export} after"),
        "job results --from before".to_owned(),
        format!("job results {reusing} --recompute 0"),
        format!("job submit --program wordcount --input-from {job} --recompute 0"),
    ] {
        let said = assert_refused(run_unheard(&cluster, &line), "difference", &ALL);
        assert!(said.contains("an earlier command"), "{line}: {said}");
    }

    // The export takes the findings to other machines.
    let _ = run_unheard(&cluster, &format!("{export} anyway --accept-doubt")).ended(0);
    let elsewhere = "job results --from anyway --data elsewhere";
    let _ = cluster.user.run(&words(elsewhere)).ended(7);
}

#[test]
fn a_projects_follower_leaves_out_a_result_that_this_machine_has_disproved() {
    let cluster = start("", "--misbehave wrong-output");
    let _ = run(&cluster, "project create owls --title Owls --purpose Count").ended(0);
    let job = finished_job(&cluster, "--project owls");
    disprove_unheard(&cluster, &job);

    let follow = "project follow owls --into results --once --recompute 0";
    let followed = without_appeals(&cluster)(&cluster, follow).ended(7);
    assert_eq!(followed.text(), "");
}

#[test]
fn a_command_says_so_if_it_cannot_save_a_difference() {
    let cluster = start("", "--misbehave wrong-output");
    let job = finished_job(&cluster, "");
    std::fs::write(cluster.user.data().join("findings"), "not a folder").unwrap();

    let said = disprove_unheard(&cluster, &job);
    assert_eq!(said.matches("could not be saved").count(), 1, "{said}");
}

#[test]
fn a_storage_node_gives_out_no_result_that_was_signed_again_after_its_void() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.user.file("echo.wasm", hard_working());
    cluster.user.file("lines.txt", "one\n");
    cluster.add_volunteers_with(&LIARS, &["--misbehave", "wrong-output"]);
    let job = finished_job(&cluster, "");
    let _ = run(&cluster, &format!("job results {job}")).ended(7);
    cluster.until("the result is void", |cluster| {
        cluster.entries().find(|entry| entry.kind == "Void")
    });

    let mut flags = nodes.serve_args();
    flags.extend(["--referee", "off"].map(str::to_owned));
    cluster.set_serve_args(&flags.iter().map(String::as_str).collect::<Vec<_>>());
    cluster.restart_server();
    cluster.add_volunteers_with(&["trudy", "oscar"], &["--misbehave", "wrong-output"]);
    cluster.until("a storage node has the second certificate", |cluster| {
        let (code, body) = get(nodes.address("s2"), &format!("/api/v1/jobs/{job}/proof"))?;
        let proof = String::from_utf8_lossy(&body);
        let is_whole = code == 200 && !proof.contains("\npartial\n");
        (is_whole && cluster.certs().len() == 2).then_some(())
    });

    let stranger = CommandLine::default();
    let key = cluster.user.data().join("submitter.key");
    let line = format!(
        "job results {job} --recompute 0 --url {} --key {}",
        nodes.url("s2"),
        key.display()
    );
    let said = stranger.run(&words(&line)).ended(7).stderr;
    assert!(said.contains("or the server has computed"), "{said}");
    let _ = stranger
        .run(&words(&format!("{line} --accept-doubt")))
        .ended(0);
}

fn findings_file(user: &CommandLine) -> PathBuf {
    let entries = std::fs::read_dir(user.data().join("findings")).expect("findings were saved");
    let mut paths = entries.flatten().map(|entry| entry.path());
    let file = paths.find(|path| path.extension().is_some());
    file.expect("findings were saved")
}

#[test]
fn the_findings_of_a_faulty_machine_end_when_the_referee_upholds_the_results() {
    let mut cluster = start("", "--misbehave wrong-output");
    disprove_unheard(&cluster, &finished_job(&cluster, ""));
    let file = findings_file(&cluster.user);
    let mut findings: Vec<Value> = serde_json::from_slice(&cluster.user.read(&file)).unwrap();
    for finding in &mut findings {
        finding["computed"]["fuel"] = json!(1);
    }
    std::fs::write(&file, json!(findings).to_string()).unwrap();

    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
    let honest = finished_job(&cluster, "--fresh");
    let read = format!("job results {honest} --recompute 0");
    let _ = without_appeals(&cluster)(&cluster, &read).ended(7);

    let upheld = run(&cluster, &format!("{read} --wait --output result")).ended(0);
    assert!(upheld.stderr.contains("referee has upheld"), "{upheld:?}");
    assert_eq!(cluster.user.read_text("result"), LINES);
    assert_eq!(cluster.user.read_text(&file), "[]");
}
