//! The table of `jobs::verdicts`, during outages and after losses.

use super::published_results::until_current;
use super::trust::scene::{join, vote_after_first_task};
use crate::jobs::recompute::{JOB, LINES, prepare, run};
use crate::jobs::verdicts::scene::{Scene, elsewhere};
use crate::jobs::verdicts::ways::{Expected, Kind, Subject, WAYS, Way};
use crate::jobs::verdicts::{LIE, start};
use shared::api::jobs::JobState;
use shared::api::verdict::{Level, Reason};
use shared::vote::outcome::{Outcome, Status};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::running::Running;
use tests::small_disk::SmallDisk;
use tests::storage_nodes::StorageNodes;

const REFUTED: Expected = Expected::because(Level::Wrong, Reason::OnlyLiars).being_repaired();

fn with_programs(mut cluster: Cluster, volunteer_args: &str) -> Cluster {
    prepare(&mut cluster, volunteer_args);
    cluster.user.file("stage.wasm", tests::programs::echo());
    cluster
}

fn standalone(volunteer_args: &str) -> (Cluster, StorageNodes) {
    let (cluster, nodes) = Cluster::start_with_storage(3, &[]);
    // Shared data needs an answer of every storage node before its first use.
    cluster.until_results_are_shared();
    (with_programs(cluster, volunteer_args), nodes)
}

fn readers_of_job() -> impl Iterator<Item = &'static Way> {
    WAYS.iter()
        .filter(|way| way.subject == Subject::Job && way.reads())
}

/// A command of the table that has begun during an outage.
struct Begun {
    way: &'static Way,
    running: Running,
    /// The name of the file that it may write.
    new: String,
}

impl Begun {
    fn new(scene: &Scene, way: &'static Way, line: &str) -> Self {
        let flags = if way.reads() { " --recompute 0" } else { "" };
        let (running, new) = scene.start(&format!("{line}{flags}"));
        Self { way, running, new }
    }

    /// Begins every command that asks the server.
    fn all(scene: &Scene) -> Vec<Self> {
        let online = WAYS.iter().filter(|way| way.subject != Subject::Export);
        online.map(|way| Self::new(scene, way, way.line)).collect()
    }

    /// Whether it gives up during an outage. The others may wait for its end.
    fn only_reads(&self) -> bool {
        self.way.kind == Kind::Reads && self.way.line.starts_with("job results")
    }

    fn assert_ends(&mut self, scene: &Scene, codes: &[i32]) {
        let line = self.way.line;
        let code = scene.cluster.until(line, |_| self.running.exit_code());
        let said = self.running.messages();
        assert!(codes.contains(&code), "{line}: exit code {code}: {said}");

        let file = scene.cluster.user.home().join(&self.new);
        if code != 0 {
            assert!(!file.exists(), "{line}: {said}");
        } else if line.starts_with("job results") && line.contains("--output") {
            assert_eq!(scene.cluster.user.read_text(&self.new), LINES, "{line}");
        }
    }
}

#[test]
fn an_honest_result_is_agreed_while_the_ledger_is_stalled() {
    let (cluster, mut nodes) = standalone("");
    let scene = Scene::new(cluster);
    nodes.kill("s1");
    nodes.kill("s2");

    let mut begun = Begun::all(&scene);
    for one in begun.iter_mut().filter(|one| one.only_reads()) {
        one.assert_ends(&scene, &[0, 6]);
    }

    nodes.start_again(&scene.cluster.user, "s1");
    for one in &mut begun {
        one.assert_ends(&scene, &[0, 6]);
    }
    scene.assert_verdicts(Expected::AGREED, Expected::AGREED);
}

#[test]
fn an_honest_result_is_unavailable_while_only_a_lagging_storage_node_answers() {
    let (cluster, mut nodes) = standalone("");
    nodes.kill("s3");
    let scene = Scene::new(cluster);
    let user = &scene.cluster.user;
    nodes.kill("s1");
    nodes.kill("s2");
    nodes.start_again(user, "s3");

    let mut begun = Begun::all(&scene);
    for one in begun.iter_mut().filter(|one| one.only_reads()) {
        one.assert_ends(&scene, &[6]);
    }
    let is_reader = |one: &&mut Begun| one.way.subject == Subject::Job && one.way.reads();
    for one in begun.iter_mut().filter(is_reader) {
        assert_ne!(one.running.exit_code(), Some(0), "{}", one.way.line);
    }

    nodes.start_again(user, "s1");
    for one in &mut begun {
        one.assert_ends(&scene, &[0, 6]);
    }
    scene.assert_verdicts(Expected::AGREED, Expected::AGREED);
}

#[test]
fn a_follower_of_shared_data_waits_while_only_a_lagging_storage_node_answers() {
    let (cluster, mut nodes) = standalone("");
    let user = &cluster.user;
    nodes.kill("s3");
    user.file("birds.txt", "owl\n");
    let _ = run(&cluster, "source publish birds --input birds.txt").ended(0);
    // A follower looks for the outputs of a standing job on the ledger.
    let job = "job submit --standing --program echo.wasm --source birds --no-trial";
    let _ = run(&cluster, &format!("{job} --publish copies --everybody")).ended(0);
    until_current(&cluster, "copies");
    nodes.kill("s1");
    nodes.kill("s2");
    nodes.start_again(user, "s3");

    let follow = format!("source follow copies --into copy --url {}", cluster.url());
    let mut follower = user.start(&words(&follow), "follow.log");
    cluster.until("the follower notices the outage", |_| {
        assert_eq!(follower.exit_code(), None, "{}", follower.messages());
        follower.messages().contains("trying again").then_some(())
    });
    let copy = user.home().join("copy/1/000000");
    assert!(!copy.exists());

    nodes.start_again(user, "s1");
    let data = cluster.until("the version is there", |_| std::fs::read(&copy).ok());
    assert_eq!(data, b"owl\n");
}

#[test]
#[ignore = "needs the right to mount"]
fn a_result_stays_wrong_if_the_disk_was_full_during_its_appeal() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    let disk = SmallDisk::mount(&cluster.coordinator.directory());
    cluster.start_server();
    let scene = Scene::new(with_programs(cluster, LIE));

    // SQLite notices a full disk only when its log must grow.
    let busy = "--program primes --range 0..1000000 --chunk 50 --key other.key";
    let busy = scene.cluster.submit(&words(busy));
    scene.cluster.until("the database is full", |cluster| {
        disk.fill();
        cluster.log().contains("disk is full").then_some(())
    });
    let _ = scene
        .run(&elsewhere("job results {job} --recompute 1"))
        .ended(7);
    let readers = readers_of_job().filter(|way| way.kind == Kind::Reads);
    let mut begun: Vec<_> = readers
        .map(|way| Begun::new(&scene, way, &elsewhere(way.line)))
        .collect();
    for one in begun.iter_mut().filter(|one| one.only_reads()) {
        one.assert_ends(&scene, &[7]);
    }
    assert!(!scene.cluster.job(&scene.job).verdict().is_doubted());

    disk.make_room();
    let cancel = format!("job cancel {busy} --key other.key");
    let _ = run(&scene.cluster, &cancel).ended(0);
    for one in &mut begun {
        one.assert_ends(&scene, &[7]);
    }
    let _ = scene
        .run(&elsewhere("job results {job} --recompute 0"))
        .ended(7);
    scene.until_void();
    scene.assert_verdicts(REFUTED, REFUTED);
}

#[test]
fn a_result_stays_wrong_in_a_rebuilt_database_also_if_it_is_signed_again_without_a_referee() {
    let mut scene = Scene::new(start("", LIE));
    scene.refute();

    let cluster = &mut scene.cluster;
    cluster.kill_server();
    cluster.coordinator.lose_database();
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
    scene.share();
    scene.assert_verdicts(REFUTED, REFUTED);

    scene.cluster.set_serve_args(&["--referee", "off"]);
    scene.cluster.restart_server();
    scene.cluster.until("the liars sign it again", |cluster| {
        let view = cluster.job(&scene.job);
        (view.state.has_ended() && view.verdict().evidence.void == 0).then_some(())
    });
    let disproved = Expected::because(Level::Wrong, Reason::Disproved);
    scene.assert_verdicts(disproved, disproved);
    let verdict = scene.cluster.job(&scene.job).verdict();
    assert_eq!(verdict.evidence.replaced, 0);
}

#[test]
fn a_result_stays_wrong_after_a_backup_from_before_its_appeal_is_restored() {
    let (cluster, nodes) = standalone(LIE);
    let mut scene = Scene::new(cluster);
    let backup = words("backup copy.tar --data coordinator");
    let _ = scene.cluster.user.run(&backup).ended(0);
    scene.refute();

    let cluster = &mut scene.cluster;
    cluster.kill_server();
    std::fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    let restore = words("restore copy.tar --data coordinator");
    let _ = cluster.user.run(&restore).ended(0);
    cluster.set_serve_args(&["--recover-from", &nodes.url("s1")]);
    cluster.start_server();

    assert_eq!(cluster.log().matches("restored a refutation").count(), 2);
    scene.assert_verdicts(REFUTED, REFUTED);
}

#[test]
fn false_crashes_that_have_stopped_a_job_at_its_limit_are_refuted_and_replaced() {
    let mut cluster = start("", "--misbehave wrong-status");
    cluster.kill_volunteer("mallory");
    let job = cluster.submit(&words(&format!("{JOB} --max-failures 3")));
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let mut accomplice = join(&cluster, 1).await;
        vote_after_first_task(&mut accomplice, 4, Outcome::failed(Status::Trap, 0)).await;
    });
    cluster.until("the job stops", |cluster| {
        (cluster.job(&job).state == JobState::Stopped).then_some(())
    });
    let mut scene = Scene::without_copies(cluster, job);

    let appeal = "job results {job} --partial --recompute 1";
    let _ = scene.run(&elsewhere(appeal)).ended(7);
    scene.until_void();
    let verdict = scene.cluster.until("the referee has ruled", |cluster| {
        let verdict = cluster.job(&scene.job).verdict();
        let evidence = &verdict.evidence;
        (evidence.only_liars == evidence.results && evidence.check.is_none()).then_some(verdict)
    });
    scene.assert_routes(Subject::Job, &verdict);
    for way in readers_of_job() {
        let ran = scene.run(&format!("{} --recompute 0", way.line));
        assert_ne!(ran.code, 0, "{}: {ran:?}", way.line);
        scene.assert_nothing_left(way);
    }

    scene.cluster.add_volunteers(&["ann", "bob"]);
    scene.cluster.until_banned(&["eve"]);
    let rerun = "job submit --rerun {job} --tasks 0-3 --no-trial";
    let rerun = scene.run(rerun).ended(0).json();
    let rerun = rerun["job_id"].as_str().unwrap();
    scene
        .cluster
        .until("the rerun ends", |cluster| cluster.job(rerun).ended_at_ms);

    let read = "job results {job} --output whole";
    let summary = scene.run(read).ended(0).json();
    assert_eq!(summary["verdict"]["level"], "sampled");
    assert_eq!(scene.cluster.user.read_text("whole"), LINES);
}
