//! Data of format 1 is still read completely: jobs and results, ledger, keys, records.

use coordinator::hub::node_reputation;
use coordinator::store::{Store, StoreTarget};
use platform::known_ledgers::LedgersFile;
use shared::api::jobs::{JobState, JobView};
use shared::api::programs::ProgramView;
use shared::api::public::JobProgress;
use shared::ids::UnixMs;
use shared::program::picture::PictureShape;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use xz4rust::XzReader;

/// Keeps the outputs of the released jobs for as long as possible.
pub(crate) const KEEP: [&str; 2] = ["--keep-days", "3650"];
/// The start of 2027-01-15: after the archives were written, and before their open work expires.
const TODAY: UnixMs = UnixMs(1_799_971_200_000);
/// The volunteer that an admin has banned, and the end of that ban.
const BANNED: &str = "6db51d5a2b8c53d06fd8c7c269f0a0805dab45d8a756605bee271098dee6cd07";
const BANNED_UNTIL: UnixMs = UnixMs(1_798_389_906_044);

/// Unpacks released data into a new home: the coordinator's directory, and the submitter's where
/// commands look for it. All processes of that user run on [`TODAY`].
pub(crate) fn unpack(name: &str) -> (CommandLine, PathBuf) {
    let mut user = CommandLine::default();
    let released = tests::workspace().join("tests/released");
    let file = File::open(released.join(name).with_extension("tar.xz")).expect("an archive");
    let mut archive = tar::Archive::new(XzReader::new(file));
    archive.unpack(user.home()).expect("the archive is intact");
    for entry in std::fs::read_dir(user.home().join(name)).expect("its top folder") {
        let entry = entry.expect("our own folder");
        std::fs::rename(entry.path(), user.home().join(entry.file_name())).expect("our own file");
    }
    user.set_clock(Some(TODAY));
    let data = user.data();
    std::fs::create_dir_all(data.parent().expect("it lies in the home")).expect("a folder");
    std::fs::rename(user.home().join("submitter"), data).expect("the submitter's folder");
    let home = user.home().to_owned();
    (user, home)
}

pub(crate) fn jobs(cluster: &Cluster) -> Vec<JobView> {
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    serde_json::from_value(listed).expect("a list of jobs")
}

/// Checks that each result is unchanged and that the ledger verifies from its first block on.
fn has_results(cluster: &Cluster, home: &Path, results: &[(&str, &str)]) {
    let jobs = jobs(cluster);
    for (program, file) in results {
        // Failed tasks of one job were run again by another: the result belongs to both.
        let mut of_program = jobs.iter().filter(|job| job.program.starts_with(program));
        let done = of_program
            .find(|job| job.parent.is_none() && (job.tasks.failed == 0 || !job.subsets.is_empty()));
        let done = done.unwrap_or_else(|| panic!("a job of {program}: {jobs:?}"));
        assert_eq!(done.state, JobState::Complete);
        let expected = std::fs::read(home.join(file)).expect("a released result");
        assert_eq!(cluster.result(&done.job_id.to_string()), expected, "{file}");
    }
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// Runs a new job beside the old ones, and another one that takes its results.
fn goes_on(cluster: &mut Cluster) {
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.until_results_are_shared();
    cluster.text_file(20_000);
    let counted = cluster.local("wordcount", "input.txt");
    let jobs = [(); 2].map(|()| {
        let job = cluster.count_words("lines:8KiB", &[]);
        assert_eq!(cluster.result(&job), counted);
        cluster.job(&job)
    });
    let taken = jobs.each_ref().map(|job| job.reuse.as_ref().unwrap().taken);
    assert_eq!(taken, [0, jobs[0].task_count]);
}

/// Runs a released job again, with the program that version 1 of the rewriter made.
fn released_program_takes_jobs(cluster: &Cluster, home: &Path) {
    let program = cluster.get("/api/v1/programs/primes@1.0.0");
    let (_, program) = program.expect("an answer");
    let program: ProgramView = serde_json::from_slice(&program).expect("a program");
    assert_eq!(program.rewriter, 1);
    let job = ["--program", "primes@1.0.0", "--range", "0..2000000"];
    let job = cluster.submit(&[&job[..], &["--chunk", "500000"]].concat());
    let expected = std::fs::read(home.join("primes.json")).expect("a released result");
    assert_eq!(cluster.result(&job), expected);
}

/// Draws a picture with a released command, whose tasks compute rows.
fn released_command_draws_in_rows(cluster: &Cluster) {
    let program = ["--program", "mandelbrot"];
    let rows = ["--arg", "height=64", "--range", "0..64", "--chunk", "16"];
    let shown = ["--title", "Rows", "--show", "progress"];
    let job = cluster.submit(&[&program[..], &rows, &shown].concat());
    assert!(cluster.result(&job).starts_with(b"\x89PNG"));
    let progress = cluster.get(&format!("/api/v1/jobs/{job}/progress"));
    let (_, progress) = progress.expect("an answer");
    let progress: JobProgress = serde_json::from_slice(&progress).expect("its progress");
    let shape = PictureShape {
        width: 384,
        height: 64,
        columns: 1,
        rows: 64,
        tiles_per_task: 16,
    };
    assert_eq!(progress.job.picture, Some(shape));
}

/// Checks the ban as it is shown just before its end. The API no longer shows it after that.
fn has_ban(home: &Path) {
    let file = StoreTarget::Sqlite(home.join("coordinator/manyhands.sqlite"));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime starts");
    let node = runtime.block_on(async {
        let store = Store::open(&file).await.expect("the database opens");
        let node = store.node_get(BANNED.parse().unwrap()).await;
        store.close().await;
        node.unwrap().expect("the volunteer is known")
    });
    let (_, reputation) = node_reputation(&node, UnixMs(BANNED_UNTIL.0 - 1));
    assert_eq!(reputation.banned_until_ms, Some(BANNED_UNTIL));
    assert_eq!(reputation.ban_reason.as_deref(), Some("unstable memory"));
}

#[test]
fn a_released_coordinator_on_sqlite_opens_with_all_that_it_knew() {
    let (user, home) = unpack("format-1");
    let mut cluster = Cluster::start_in(user, &KEEP);
    assert_eq!(jobs(&cluster).len(), 6);
    let results = [
        ("wordcount@", "wordcount.tsv"),
        ("mandelbrot@", "mandelbrot.png"),
        ("primes@", "primes.json"),
        ("align@", "align.tsv"),
    ];
    has_results(&cluster, &home, &results);

    let proof = ["ledger", "verify", "--proof", "wordcount.proof"];
    let _ = cluster.user.run(&proof).ended(0);
    let tokens = cluster.run_as_admin(&["token", "list"]).ended(0);
    assert!(tokens.text().contains("\"ci\""), "{}", tokens.text());
    let _ = cluster.run_as_admin(&["node", "show", BANNED]).ended(0);
    let withdrawn = [
        "job",
        "submit",
        "--program",
        "mygrep@0.9.0",
        "--input",
        "wordcount.tsv",
        "--arg",
        "pattern=a",
    ];
    let refused = cluster.run(&withdrawn);
    assert_ne!(refused.code, 0);
    assert!(
        refused.stderr.contains("replaced by grep"),
        "{}",
        refused.stderr
    );

    // The released volunteer comes back with its key and its record.
    cluster.volunteer("volunteer", &[]);
    let volunteer = cluster.node("volunteer").unwrap();
    assert!(volunteer.record.accepted > 0, "{volunteer:?}");
    // It also knows the ledger that it joined then, at an address of that time.
    let known = LedgersFile::new(home.join("volunteer"));
    let joined = known.joined("http://127.0.0.1:25001").unwrap();
    assert_eq!(joined.as_deref(), Some("manyhands.local/5b5e561adde3ef1a"));
    goes_on(&mut cluster);
    released_program_takes_jobs(&cluster, &home);
    released_command_draws_in_rows(&cluster);
    cluster.kill_server();
    has_ban(&home);
}

#[test]
fn a_backup_of_released_data_is_restored_as_it_was() {
    let (user, home) = unpack("format-1");
    // Without the storage nodes inside, the coordinator's database is asked who keeps the ledger.
    std::fs::remove_dir_all(home.join("coordinator/storage")).unwrap();
    let backup = ["backup", "--data", "coordinator", "released.tar"];
    let _ = user.run(&backup).ended(0);
    let restore = ["restore", "--data", "restored", "released.tar"];
    let _ = user.run(&restore).ended(0);
    let saved = Command::new("tar")
        .args(["--extract", "--to-stdout", "--file", "released.tar"])
        .arg("manyhands.sqlite")
        .current_dir(&home)
        .output()
        .unwrap();
    let restored = std::fs::read(home.join("restored/manyhands.sqlite")).unwrap();
    assert!(saved.stdout == restored, "the database was changed");
}

/// Gives a user of the released coordinator the name of a program that was built in later.
fn take_name(home: &Path) {
    let file = home.join("coordinator/manyhands.sqlite");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime starts");
    runtime.block_on(async {
        let options = SqliteConnectOptions::new().filename(file);
        let mut database = options.connect().await.expect("the database opens");
        let sql = "INSERT INTO program_names SELECT 'csv-stats', publisher_key \
                   FROM program_names WHERE name = 'mygrep'";
        let done = sqlx::query(sql).execute(&mut database).await;
        assert_eq!(done.expect("it can be changed").rows_affected(), 1);
        database.close().await.expect("it closes");
    });
}

#[test]
fn a_coordinator_starts_without_a_new_built_in_program_whose_name_a_user_has() {
    let (user, home) = unpack("format-1");
    take_name(&home);
    let cluster = Cluster::start_in(user, &[]);
    let warning = "the name csv-stats belongs to key 38d66e8a";
    assert!(cluster.log().contains(warning), "{}", cluster.log());
    let status_of = |program: &str| {
        let answer = cluster.get(&format!("/api/v1/programs/{program}"));
        answer.expect("an answer").0
    };
    assert_eq!(status_of("csv-stats"), 404);
    assert_eq!(status_of("javascript"), 200, "the next one is published");
}

mod postgres {
    use super::*;

    #[test]
    fn a_released_coordinator_on_postgresql_opens_with_all_that_it_knew() {
        let (user, home) = unpack("format-1-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        let args = [&["--database", &database], &KEEP[..]].concat();
        let mut cluster = Cluster::start_in(user, &args);
        let results = [("wordcount@", "wordcount.tsv"), ("primes@", "primes.json")];
        has_results(&cluster, &home, &results);
        goes_on(&mut cluster);
    }
}
