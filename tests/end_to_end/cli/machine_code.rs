//! Wherever a program runs for long, it runs as machine code, in a confined process.

use coordinator::referee::{self, IdleProcesses, ReadChunk, RefereeTask, encode};
use shared::guest::rewrite::rewrite;
use shared::ids::JobId;
use shared::ids::JobSeed;
use shared::job::{ArgvMode, Limits, MAX_FUEL};
use std::fs::{read_dir, read_to_string};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use tests::bad_ends::command;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, manyhands};
use tests::guests::Guest;
use tests::programs::hard_working;
use tests::running::{Started, open_file_limits};

const ENDLESS: &str = "(loop $again (br $again))";

/// Its tasks end at once, and its reduce stage never does.
const ENDLESS_REDUCE: &str = r#"(module
    (import "wasi_snapshot_preview1" "args_get" (func $args (param i32 i32) (result i32)))
    (memory (export "memory") 1)
    (func (export "_start")
        (drop (call $args (i32.const 0) (i32.const 1024)))
        (loop $again ;; 114 is the "r" of "reduce".
            (br_if $again (i32.eq (i32.load8_u (i32.load (i32.const 4))) (i32.const 114))))))"#;

/// Whether a confined process, this one or one that it has started, has executable memory that is
/// of the cache or of no file. The file is the sixth field in `proc_pid_maps(5)`.
fn has_machine_code(process: &str) -> bool {
    let read = |file| read_to_string(format!("/proc/{process}/{file}")).unwrap_or_default();
    let is_code = |line: &str| {
        let file = line.split_whitespace().nth(5);
        line.contains(" r-xp ") && file.is_none_or(|file| file.contains("/machine-code/"))
    };
    // 1000 makes it the first process that Linux kills when memory is short.
    let is_confined = open_file_limits(&format!("/proc/{process}")) == Some([0, 0])
        && read("oom_score_adj") == "1000\n";
    let is_child = |other: &String| {
        let status = read_to_string(format!("/proc/{other}/status")).unwrap_or_default();
        status.contains(&format!("\nPPid:\t{process}\n"))
    };
    let all = read_dir("/proc").unwrap().flatten();
    let all = all.filter_map(|entry| entry.file_name().into_string().ok());
    (is_confined && read("maps").lines().any(is_code))
        || all.filter(is_child).any(|child| has_machine_code(&child))
}

fn assert_compiles(mut command: Command) {
    // The cache of the other tests may have the program already.
    command.env_remove("MANYHANDS_CACHE");
    command.stdout(Stdio::null()).stderr(Stdio::null());
    until_compiled(&mut Started(command.spawn().unwrap()));
}

fn until_compiled(started: &mut Started) {
    let began = Instant::now();
    while !has_machine_code(&started.0.id().to_string()) {
        assert_eq!(started.0.try_wait().unwrap(), None, "it has ended");
        assert!(began.elapsed() < Duration::from_mins(2), "it interprets");
        std::thread::park_timeout(Duration::from_millis(50));
    }
}

#[test]
fn program_run_compiles_a_program_that_runs_for_long() {
    let user = CommandLine::default();
    user.file("endless.wasm", command(ENDLESS));
    user.file("text", "a line\n");
    let run = ["program", "run", "endless.wasm", "--input", "text"];
    assert_compiles(user.command(&[&run[..], &["--whole"]].concat()));
}

fn referee_task(module: &[u8]) -> RefereeTask {
    RefereeTask {
        module: rewrite(module).unwrap().module,
        argv_mode: ArgvMode::Plain,
        args: Vec::new(),
        input: Vec::new(),
        common: None,
        file_list: None,
        seed: JobSeed([7; 32]),
        random_task: 0,
        limits: Limits {
            fuel: MAX_FUEL,
            ..Limits::default()
        },
        is_policy: false,
    }
}

#[tokio::test]
async fn the_tasks_of_one_job_share_a_process_of_the_referee_and_other_jobs_do_not() {
    let ask = async |program: &Path, input: &str, idle: &IdleProcesses| {
        let mut command = Command::new(program);
        command.arg(referee::COMMAND).env_clear();
        let task = RefereeTask {
            input: input.into(),
            ..referee_task(&hard_working())
        };
        let no_files: ReadChunk = Box::new(|_| unreachable!("there are no files"));
        let most = Duration::from_mins(2);
        let result = referee::ask_process(command, task, most, no_files, idle.clone()).await;
        result
            .ok()
            .map(|result| String::from_utf8(result.output).unwrap())
    };
    let all = IdleProcesses::default();
    let [job, other] = [1, 2].map(|byte| all.of_job(JobId([byte; 32])));
    let missing = Path::new("/no/such/program");
    assert_eq!(ask(manyhands(), "first", &job).await.unwrap(), "first");
    assert_eq!(ask(missing, "second", &job).await.unwrap(), "second");
    assert_eq!(ask(missing, "third", &other).await, None);
    // The idle process was ended to make room for the other job's.
    assert_eq!(ask(missing, "fourth", &job).await, None);
}

#[test]
fn the_referee_compiles_a_program_that_runs_for_long_and_ends_with_its_parent() {
    let task = referee_task(&command(ENDLESS));
    let user = CommandLine::default();
    let request = user.file("order", encode(&(task, Duration::from_mins(2))).unwrap());
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", r#""$0" referee < "$1" & wait"#]);
    shell.arg(manyhands()).arg(request).env_clear();
    let mut parent = Started(shell.stdout(Stdio::piped()).spawn().unwrap());
    let mut reports = parent.0.stdout.take().unwrap();
    until_compiled(&mut parent);
    drop(parent);
    let killed = Instant::now();
    // The pipe closes when the referee ends.
    let reported = std::io::copy(&mut reports, &mut std::io::sink()).unwrap();
    assert_eq!(reported, 0);
    assert!(killed.elapsed() < Duration::from_mins(1), "it ran on");
}

#[test]
fn a_reduce_stage_that_runs_for_long_is_compiled() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 10);
    let user = &cluster.user;
    user.file("endless.wasm", wat::parse_str(ENDLESS_REDUCE).unwrap());
    user.file("manifest.json", Guest::Headed.manifest());
    let program = ["--program", "endless.wasm", "--manifest", "manifest.json"];
    let input = ["--input", "input.txt", "--split", "lines:1KiB"];
    let job = cluster.submit(&[program, input].concat());
    let results = ["job", "results", &job, "--wait", "--url", &cluster.url()];
    assert_compiles(user.command(&results));
}
