//! Native volunteers preload the operator's programs, and show how far a download is.

use std::fs;
use tests::between::{Deed, recording, tamper_with};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::Program;

/// Publishes `large@1.0.0`, whose module has 1.2 MiB.
pub(crate) fn publish_large(cluster: &Cluster) {
    let numbers: Vec<_> = (100_000..310_000).map(|one: u32| one.to_string()).collect();
    let text = format!(
        r#"(module (memory (export "memory") 20) (data (i32.const 0) "{}") (func (export "_start")))"#,
        numbers.concat()
    );
    let program = Program::from_text("large", "1.0.0", &text);
    cluster.user.file("large.wasm", program.module);
    cluster.user.file("large.json", program.manifest);
    let _ = cluster
        .run(&words("program add large.wasm --manifest large.json"))
        .ended(0);
}

pub(crate) fn preload(cluster: &Cluster, names: &str) {
    let line = format!("program preload {names}");
    let _ = cluster.run_as_admin(&words(&line)).ended(0);
}

pub(crate) fn submit_large(cluster: &Cluster) -> String {
    cluster.user.file("line.txt", "one line\n");
    cluster.submit(&words("--program large --input line.txt --policy fast"))
}

fn until_logged(cluster: &Cluster, name: &str, text: &str) {
    cluster.until(&format!("{name} says {text}"), |cluster| {
        cluster
            .user
            .read_text(format!("{name}.log"))
            .contains(text)
            .then_some(())
    });
}

#[test]
fn volunteers_fetch_and_compile_a_named_program_before_its_job_and_within_their_limits() {
    let mut cluster = Cluster::start(&[]);
    publish_large(&cluster);
    let _ = cluster
        .run_as_admin(&words("program preload larg"))
        .ended(3);
    preload(&cluster, "large");
    let (url, requests) = recording(&cluster);
    let new_downloads = || {
        requests
            .try_iter()
            .filter(|asked| asked.what().contains(".wasm"))
            .count()
    };
    cluster.add_volunteers_with(&["ann", "bob"], &["--url", &url, "--cache", "code"]);
    for name in ["ann", "bob"] {
        until_logged(&cluster, name, "ready to run large@1.0.0");
    }
    assert_eq!(new_downloads(), 2);
    let cache = fs::read_dir(cluster.user.home().join("code"));
    assert!(cache.expect("the compiler creates its cache").count() > 0);
    cluster.result(&submit_large(&cluster));
    assert_eq!(new_downloads(), 0);

    cluster.kill_volunteer("ann");
    cluster.kill_volunteer("bob");

    // The list is loaded in its order, so these have passed over the first program.
    preload(&cluster, "large primes");
    for (name, limit) in [("cat", "--max-module=1"), ("dan", "--max-download=1")] {
        cluster.volunteer(name, &["--url", &url, "--engine=wasmi", limit]);
        until_logged(&cluster, name, "ready to run primes@");
    }
    assert_eq!(new_downloads(), 2);
    preload(&cluster, "--none");
    let list = cluster.run(&words("program preload")).ended(0).json();
    assert_eq!(list["programs"], serde_json::json!([]));
}

#[test]
fn a_slow_preload_shows_its_progress_holds_up_no_task_and_ends_with_a_pause() {
    let mut cluster = Cluster::start(&[]);
    publish_large(&cluster);
    preload(&cluster, "large");
    let (deed, url) = tamper_with(&cluster, "/api/v1/programs/");
    *deed.lock().unwrap() = Deed::Halved;
    cluster.volunteer("ann", &["--url", &url]);
    cluster.volunteer("bob", &[]);
    until_logged(&cluster, "ann", " KiB of 1.2 MiB");
    let progress_after = |action: &str| {
        let ran = cluster
            .user
            .run(&["volunteer", action, "--data=ann", "--json"]);
        ran.ended(0).json()["progress"].clone()
    };
    cluster.until("the status has the progress", |_| {
        progress_after("status")["downloading"]["total_bytes"].as_u64()
    });

    *deed.lock().unwrap() = Deed::Honest;
    cluster.text_file(1_000);
    cluster.assert_wordcount(&cluster.count_words("lines:16KiB", &[]));
    cluster.until("the download is cancelled", |_| {
        progress_after("pause").is_null().then_some(())
    });
    progress_after("resume");
    until_logged(&cluster, "ann", "ready to run large@1.0.0");
}
