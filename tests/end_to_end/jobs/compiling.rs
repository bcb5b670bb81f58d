//! Whether a job in JavaScript is compiled: the default, the option, and volunteers that cannot load
//! code.

use shared::api::nodes::Supply;
use shared::program::compiling::Compile;
use shared::volunteer::protocol::ToCoordinator;
use std::net::Ipv4Addr;
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::peer::Peer;

const JOB: &str = "job submit --function double.js --range 0..3";

fn cluster() -> Cluster {
    let cluster = Cluster::start(&[]);
    cluster
        .user
        .file("double.js", "const mapValue = (n) => 2 * n;");
    cluster.until_results_are_shared();
    cluster
}

/// The id of the job, its mode, and what the command has said.
fn submit(cluster: &Cluster, options: &str) -> (String, Compile, String) {
    let ran = cluster.run(&words(&format!("{JOB} {options}"))).ended(0);
    let id = ran.json()["job_id"].as_str().unwrap().to_owned();
    let mode = Compile::of(&cluster.job(&id).args);
    (id, mode, ran.stderr)
}

/// Joins like a volunteer of version 0.6.0, which cannot load code.
async fn released_volunteer(cluster: &Cluster) -> Peer {
    let mut peer = Peer::connect(cluster.address(), Ipv4Addr::LOCALHOST)
        .await
        .unwrap();
    let free = peer.join(4).await.unwrap().window;
    peer.send(&ToCoordinator::Slots { free }).await.unwrap();
    cluster.until("the volunteer counts", |cluster| {
        let (_, body) = cluster.get("/api/v1/supply?loads_code=true")?;
        let supply: Supply = serde_json::from_slice(&body).ok()?;
        supply.lacking?.loads_code.then_some(())
    });
    peer
}

#[tokio::test(flavor = "multi_thread")]
async fn a_job_is_compiled_unless_released_volunteers_are_needed_and_says_why_it_waits() {
    let cluster = cluster();
    let (compiled, mode, _) = submit(&cluster, "--no-trial");
    assert_eq!(mode, Compile::Hot);

    let _released = released_volunteer(&cluster).await;
    cluster.until("the job names the option", |cluster| {
        let reason = cluster.job(&compiled).waiting?;
        reason.to_string().contains("--no-compile").then_some(())
    });

    let (interpreted, _, said) = submit(&cluster, "--no-trial");
    assert!(said.contains("too few volunteers"), "{said}");
    assert_eq!(cluster.job(&interpreted).args.len(), 5);
    let (_, forced, _) = submit(&cluster, "--no-trial --arg compile=hot");
    assert_eq!(forced, Compile::Hot);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_job_with_webassembly_loads_code_in_every_mode_and_waits_for_able_volunteers() {
    let mut cluster = cluster();
    let module = wat::parse_str(
        r#"(module (func (export "double") (param i32) (result i32)
             (i32.add (local.get 0) (local.get 0))))"#,
    );
    let script = format!(
        "const {{ instance }} = await WebAssembly.instantiate(new Uint8Array({:?}));
         export const mapValue = (n) => instance.exports.double(n);",
        module.unwrap()
    );
    cluster.user.file("double.js", &script);
    let released = released_volunteer(&cluster).await;

    let (_, mode, said) = submit(&cluster, "--no-trial");
    assert_eq!(mode, Compile::Hot, "{said}");
    let (id, mode, _) = submit(&cluster, "--no-compile");
    assert_eq!(mode, Compile::Never);
    let reason = cluster.until("the job says why it waits", |cluster| {
        let reason = cluster.job(&id).waiting?.to_string();
        reason.contains("uses WebAssembly").then_some(reason)
    });
    assert!(!reason.contains("--no-compile"), "{reason}");

    let refused = cluster.run(&words(&format!("{JOB} --arg load-code=false")));
    let said = refused.ended(2).stderr;
    assert!(said.contains("may not load WebAssembly"), "{said}");

    drop(released);
    cluster.add_volunteers(&["ann", "bob"]);
    assert_eq!(cluster.result(&id), b"0\n2\n4\n");
}

#[test]
fn a_repeated_job_keeps_the_earlier_choice_and_a_fresh_one_chooses_again() {
    let mut cluster = cluster();
    cluster.add_volunteers(&["ann", "bob"]);
    let (first, mode, _) = submit(&cluster, "--no-compile");
    assert_eq!(mode, Compile::Never);
    let result = cluster.result(&first);

    let (_, mode, said) = submit(&cluster, "--no-trial");
    assert_eq!(mode, Compile::Never);
    assert!(said.contains("results of your earlier job"), "{said}");

    let (fresh, mode, _) = submit(&cluster, "--fresh");
    assert_eq!(mode, Compile::Hot);
    assert_eq!(cluster.result(&fresh), result);
    let rerun = cluster.submit(&["--rerun", &fresh, "--tasks", "0"]);
    assert_eq!(Compile::of(&cluster.job(&rerun).args), Compile::Hot);
}

#[test]
fn the_option_is_refused_where_it_cannot_be_honoured() {
    let cluster = cluster();
    for (command, expected) in [
        (
            "job submit --program wordcount --input double.js",
            "is for functions in JavaScript",
        ),
        ("job submit --rerun 00000000", "cannot be used with"),
        (&format!("{JOB} --arg compile=always"), "contradicts"),
    ] {
        let said = cluster
            .run(&words(&format!("{command} --no-compile")))
            .ended(2)
            .stderr;
        assert!(said.contains(expected), "{command}: {said}");
    }
}
