//! The archives of `cargo xtask dist --target`, together with processes for this machine: that for
//! Windows under Wine, and that for Linux on aarch64 under qemu.

use crate::jobs::job_files::JOIN;
use crate::sums::{SCORES, create, sum, with_helper};
use serde_json::json;
use shared::api::jobs::JobView;
use shared::job::SignedJob;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};
use tests::python_program::python_program;

const SPIN: &str =
    r#"(module (memory (export "memory") 1) (func (export "_start") (loop (br 0))))"#;

const SQUARES: &str = "\
import sys
from manyhands import Pool, local

def square(number: int) -> int:
    return number * number

print(sys.platform)
with Pool(url=sys.argv[1]) as pool:
    print(pool.map(square, [1, 2, 3]))
with local() as executor:
    print(executor.submit(square, 4).result())
";

#[test]
fn the_client_for_windows_works_under_wine() {
    let windows = PathBuf::from(tests::prepared("MANYHANDS_WINE"));
    let (mut cluster, _nodes) = with_helper(&[]);
    add_volunteers(&mut cluster, &windows);
    assert_counts_words(&mut cluster, &windows);
    let home = cluster.user.home().display().to_string().replace('/', "\\");
    let paths = format!(r"--files data\* --output-dir Z:{home}\emulated");
    assert_makes_the_same_job(&mut cluster, &windows, &paths);
    assert_shares_data(&mut cluster, &windows);
    assert_contributes(&cluster, &windows);
    assert_guests_end_with_their_parent(&cluster, &windows);
    assert_a_guest_limits_its_memory(&windows);
    using(&mut cluster, &windows, |cluster| {
        assert_handles_special_names(cluster);
        assert_cmd_gets_a_title_as_text(cluster);
        assert_owner_controls_a_volunteer(cluster);
        assert_measures_the_load(cluster);
        assert_installs_a_task_for_the_user(cluster);
        assert_ctrl_c_ends_the_wait_for_a_job(cluster);
    });
}

#[test]
fn the_server_for_windows_bans_a_liar_and_survives_a_kill_and_a_restore_under_wine() {
    let windows = PathBuf::from(tests::prepared("MANYHANDS_WINE"));
    let mut user = CommandLine::default();
    user.use_binary(Some(windows.clone()));
    let mut cluster = Cluster::start_in(user, &[]);
    cluster.user.use_binary(None);
    cluster.volunteer("ann", &[]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file(18_000);
    let first = cluster.count_words("lines:4KiB", &[]);
    cluster.until_banned(&["eve"]);

    using(&mut cluster, &windows, Cluster::restart_server);
    cluster.volunteer("bob", &[]);
    cluster.assert_wordcount(&first);

    using(&mut cluster, &windows, |cluster| {
        let backup = words("backup copy.tar --data coordinator");
        let _ = cluster.user.run(&backup).ended(0);
        cluster.kill_server();
        fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
        let restore = words("restore copy.tar --data coordinator");
        let _ = cluster.user.run(&restore).ended(0);
        cluster.set_serve_args(&["--declare-restored", "a test"]);
        cluster.start_server();
    });
    cluster.assert_wordcount(&first);
    let second = cluster.count_words("lines:8KiB", &[]);
    cluster.assert_wordcount(&second);
    cluster.until_banned(&["eve"]);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn the_client_for_aarch64_works_under_qemu() {
    let arm = PathBuf::from(tests::prepared("MANYHANDS_QEMU"));
    let mut cluster = Cluster::start(&[]);
    add_volunteers(&mut cluster, &arm);
    assert_counts_words(&mut cluster, &arm);
    let paths = "--files data/x --files data/y --output-dir emulated";
    assert_makes_the_same_job(&mut cluster, &arm, paths);
}

#[test]
fn a_pool_of_windows_python_maps_under_wine() {
    let windows = PathBuf::from(tests::prepared("MANYHANDS_WINE"));
    let mut cluster = Cluster::start(&[]);
    let program = python_program().to_str().unwrap();
    let _ = cluster.run(&["program", "add", program]).ended(0);
    add_volunteers(&mut cluster, &windows);
    cluster.user.file("squares.py", SQUARES);
    let (python, url) = (tests::prepared("MANYHANDS_WINE_PYTHON"), cluster.url());
    let ran = using(&mut cluster, Path::new(&python), |cluster| {
        cluster.user.run(&["squares.py", &url]).ended(0)
    });
    let lines: Vec<&str> = ran.text().lines().collect();
    assert_eq!(lines, ["win32", "[1, 4, 9]", "16"]);
}

/// Lets the cluster's user run `binary` during `work`.
fn using<T>(cluster: &mut Cluster, binary: &Path, work: impl FnOnce(&mut Cluster) -> T) -> T {
    cluster.user.use_binary(Some(binary.to_owned()));
    let done = work(cluster);
    cluster.user.use_binary(None);
    done
}

/// Starts two volunteers, so that each result needs the same vote from both systems.
///
/// Call this before any other use of Wine. Its services inherit stderr from its first process and
/// outlive it, so that a pipe would stay open.
fn add_volunteers(cluster: &mut Cluster, binary: &Path) {
    cluster.volunteer("native", &[]);
    using(cluster, binary, |cluster| cluster.volunteer("other", &[]));
}

fn assert_counts_words(cluster: &mut Cluster, binary: &Path) {
    cluster.text_file(10_000);
    let expected = cluster.local("wordcount", "input.txt");
    using(cluster, binary, |cluster| {
        let job = cluster.count_words("lines:4KiB", &[]);
        assert_eq!(cluster.result(&job), expected);
        let _ = cluster.run(&["ledger", "verify"]).ended(0);
        for engine in ["wasmi", "jit"] {
            let line = format!("program run wordcount --input input.txt --whole --engine {engine}");
            let ran = cluster.user.run(&words(&line)).ended(0);
            assert_eq!(ran.stdout, expected, "{engine}");
        }
    });
    cluster.until("the other system's votes have counted", |cluster| {
        let record = cluster.node("other")?.record;
        assert_eq!(record.outvoted, 0);
        (record.accepted > 0).then_some(())
    });
}

/// Runs a job with files on both systems. `paths` names the files and the folder `emulated` as the
/// other system's users do.
fn assert_makes_the_same_job(cluster: &mut Cluster, binary: &Path, paths: &str) {
    for folder in ["in", "data"] {
        fs::create_dir(cluster.user.home().join(folder)).unwrap();
    }
    // Windows sorts these inputs in another order than their bytes.
    for (name, text) in [
        ("in/a", "A"),
        ("in/B", "B"),
        ("data/x", "X"),
        ("data/y", "Y"),
    ] {
        cluster.user.file(name, text);
    }
    cluster
        .user
        .file("join.wasm", wat::parse_str(JOIN).unwrap());
    let run = |cluster: &Cluster, name: &str, paths: &str| {
        let line = format!(
            "job submit --wait --fresh --title {name} --program join.wasm --input in {paths} \
             --sweep d=x,y -o {name}.csv -- out/all {{}} data/{{d}}"
        );
        let _ = cluster.run(&words(&line)).ended(0);
        assert_eq!(cluster.user.read_text(format!("{name}/in/B/d=x/all")), "BX");
    };
    run(
        cluster,
        "here",
        "--files data/x --files data/y --output-dir here",
    );
    using(cluster, binary, |cluster| run(cluster, "emulated", paths));
    assert_eq!(
        cluster.user.read_text("emulated.csv"),
        cluster.user.read_text("here.csv")
    );

    let chain = cluster.status().unwrap().chain_id;
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    let jobs: Vec<JobView> = serde_json::from_value(listed).unwrap();
    let [here, emulated] = ["here", "emulated"].map(|title| {
        let view = jobs.iter().find(|view| view.title == title).unwrap();
        let signed = SignedJob::decode(chain, &view.job).unwrap();
        let job = signed.job();
        let hashes = [job.module_sha256, job.manifest_sha256, job.common_sha256];
        (hashes, view.leaves_sha256.unwrap(), job.args.clone())
    });
    assert_eq!(emulated, here);
}

fn assert_shares_data(cluster: &mut Cluster, binary: &Path) {
    using(cluster, binary, |cluster| {
        for (version, text) in [(1, "one\n"), (2, "one\ntwo\n")] {
            cluster.user.file("log.txt", text);
            for line in [
                "source publish logs --input log.txt",
                "source follow logs --into copy --once",
            ] {
                let _ = cluster.run(&words(line)).ended(0);
            }
            assert_eq!(cluster.user.read_text(format!("copy/{version}/data")), text);
        }
    });
}

fn assert_contributes(cluster: &Cluster, binary: &Path) {
    let [mut ann, bob] = create(cluster, "scores", &SCORES.replace("= 3", "= 2"));
    ann.user.use_binary(Some(binary.to_owned()));
    let _ = sum(cluster, "ask scores --sum score").ended(0);
    ann.contributes("score\r\n5\r\n");
    bob.contributes("score\n-2\n");
    let total = sum(cluster, "total scores --wait").ended(0).json();
    assert_eq!(total["figures"][1]["value"], "3", "{total}");
}

fn assert_handles_special_names(cluster: &Cluster) {
    let submit = |options: &str| {
        let line = format!("job submit --wait --program wordcount {options}");
        cluster.run(&words(&line))
    };
    let _ = submit("--input *.none").ended(3);
    let _ = submit("--input in/a -o NUL").ended(0);
    for folder in ["NUL", r"con\results", r"new\a|b"] {
        let refusal = submit(&format!("--input in/a --output-dir {folder}"));
        let refusal = refusal.ended(1).stderr;
        assert!(refusal.contains("allows no folder named"), "{refusal}");
    }
}

fn assert_cmd_gets_a_title_as_text(cluster: &Cluster) {
    let count = words("--program wordcount --input in/a --title");
    let job = cluster.submit(&[&count[..], &["a&mkdir injected"]].concat());
    let note = "echo %MANYHANDS_EVENT% %MANYHANDS_TITLE%>notice.txt";
    let _ = cluster.run(&["job", "watch", &job, "--run", note]).ended(0);
    assert_eq!(
        cluster.user.read_text("notice.txt").trim(),
        "done a_mkdir injected"
    );
    assert!(!cluster.user.home().join("injected").exists());
}

/// Wine registers a task, but never starts it.
fn assert_installs_a_task_for_the_user(cluster: &Cluster) {
    let run = |line: &str| cluster.user.run(&words(&format!("volunteer {line}")));
    let install = format!("install --json --url {}", cluster.url());
    let installed = run(&install).ended(0).json();
    let _ = run("uninstall").ended(0);
    let name = installed["service"].as_str().unwrap();
    assert!(name.starts_with("Manyhands volunteer S-1-5-"), "{name}");
    let refusal = run(&format!("{install} --system")).ended(2).stderr;
    assert!(refusal.contains("Program Files"), "{refusal}");
}

/// Whether it then pauses depends on the other tests. Its status follows its first measurement.
fn assert_measures_the_load(cluster: &Cluster) {
    let url = cluster.url();
    let line = format!("volunteer --data idle --only-idle --priority lowest --url {url}");
    let volunteer = cluster.user.start(&words(&line), "idle.log");
    until_logged(cluster, "idle.log", "joined the ledger");
    let status = cluster.user.run(&words("volunteer status --data idle"));
    let _ = status.ended(0);
    volunteer.interrupt(0);
}

/// Wine turns SIGINT into the console's Ctrl-C event.
fn assert_owner_controls_a_volunteer(cluster: &Cluster) {
    let line = format!("volunteer --data third --slots 1 --url {}", cluster.url());
    let volunteer = cluster.user.start(&words(&line), "third.log");
    until_logged(cluster, "third.log", "joined the ledger");
    let second = cluster.user.run(&words(&line)).ended(1).stderr;
    assert!(second.contains("another manyhands process"), "{second}");

    let control = |action: &str| {
        let line = format!("volunteer {action} --data third --json");
        cluster.user.run(&words(&line))
    };
    let paused = |action: &str| control(action).ended(0).json()["paused"].clone();
    assert_eq!(paused("pause"), json!(["request"]));
    assert_eq!(paused("resume"), json!([]));
    volunteer.interrupt(0);
    let _ = control("status").ended(3);
}

/// The job cannot finish, because it needs more volunteers than there are.
fn assert_ctrl_c_ends_the_wait_for_a_job(cluster: &Cluster) {
    let line = format!(
        "job submit --wait --fresh --trust 15 --program wordcount --input in/a --url {}",
        cluster.url()
    );
    let submit = cluster.user.start(&words(&line), "submit.log");
    until_logged(cluster, "submit.log", "waiting for volunteers");
    submit.interrupt(130);
    let log = cluster.user.read_text("submit.log");
    assert!(log.contains("Interrupted. Job "), "{log}");
}

fn until_logged(cluster: &Cluster, log: &str, text: &str) {
    cluster.until(text, |cluster| {
        cluster.user.read_text(log).contains(text).then_some(())
    });
}

/// Wine accepts a memory limit, but neither keeps nor enforces it (`NtSetInformationJobObject` in
/// its ntdll). Its trace shows that the compiler's process sets extended limits, which are class 9,
/// and then puts itself into that job object.
fn assert_a_guest_limits_its_memory(binary: &Path) {
    let mut user = CommandLine::default();
    user.use_binary(Some(binary.to_owned()));
    user.file("input", "x");
    let mut run = user.command(&words("program run wordcount --input input --engine jit"));
    let ran = run.env("WINEDEBUG", "-all,trace+sync").output().unwrap();
    assert!(ran.status.success());
    let trace = String::from_utf8_lossy(&ran.stderr);
    let calls = trace.lines().filter(|line| line.contains("JobObject"));
    let calls: Vec<&str> = calls.collect();
    let thread = |call: &str| call.split(':').next().map(str::to_owned);
    // The handle -1 is the calling process.
    let is_own = |call: &&&str| call.contains("0xffffffffffffffff)");
    let own = calls.iter().find(is_own).expect("a process joins a job");
    let sets_limits = |call: &&str| thread(call) == thread(own) && call.contains(", 9, ");
    assert!(calls.iter().any(sets_limits), "{calls:#?}");
}

/// A busy guest does not read its input, so only its job object can end it.
fn assert_guests_end_with_their_parent(cluster: &Cluster, binary: &Path) {
    let mut user = CommandLine::default();
    user.use_binary(Some(binary.to_owned()));
    user.file("spin.wasm", wat::parse_str(SPIN).unwrap());
    user.file("input", "x");
    let line = "program run spin.wasm --input input --engine wasmi --limit fuel=1e12";
    let parent = user.start(&words(line), "spin.log");
    cluster.until("a guest has computed for three seconds", |_| {
        let ticks = guest_ticks(&user);
        ticks.iter().any(|ticks| *ticks > 300).then_some(())
    });
    drop(parent);
    let killed = Instant::now();
    cluster.until("the guests have ended", |_| {
        guest_ticks(&user).is_empty().then_some(())
    });
    assert!(killed.elapsed() < Duration::from_secs(30));
}

/// Processor time of each guest process of this user, in hundredths of a second (`utime` in
/// proc_pid_stat(5)). Wine detaches new processes, so they are found by their environment.
fn guest_ticks(user: &CommandLine) -> Vec<u64> {
    let home = format!("HOME={}", user.home().display());
    let ticks = |process: PathBuf| {
        let has = |file: &str, word: &str| {
            let bytes = fs::read(process.join(file)).unwrap_or_default();
            let mut all = bytes.split(|byte| *byte == 0);
            all.any(|one| one == word.as_bytes())
        };
        (has("cmdline", "guest") && has("environ", &home)).then_some(())?;
        let stat = fs::read_to_string(process.join("stat")).ok()?;
        let (_, after_name) = stat.rsplit_once(") ")?;
        after_name.split(' ').nth(11)?.parse::<u64>().ok()
    };
    let processes = fs::read_dir("/proc").unwrap().flatten();
    processes
        .map(|entry| entry.path())
        .filter_map(ticks)
        .collect()
}
