//! Signals to a serving process, its limits, and commands whose output nobody reads.

use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::channel;
use std::time::Duration;
use tests::cluster;
use tests::command_line::CommandLine;
use tests::running::open_file_limits;

fn signal(process: &Child, name: &str) {
    let id = process.id().to_string();
    let sent = Command::new("kill").args(["-s", name, &id]).status();
    assert!(sent.expect("there is a program kill").success());
}

#[test]
fn two_requests_to_stop_within_a_moment_are_one() {
    let user = CommandLine::default();
    let mut command = user.command(&["serve", "--data", "c1", "--listen", "127.0.0.1:0"]);
    let log = user.home().join("log");
    command.stderr(File::create(&log).expect("a log"));
    let mut server = command.stdout(Stdio::piped()).spawn().expect("it starts");
    let mut stdout = BufReader::new(server.stdout.take().expect("a pipe"));
    // It tells its address once it serves.
    let read = stdout.read_line(&mut String::new());
    // A paused process gets both requests at the same moment. They differ, because the system makes
    // one signal of two equal ones that wait.
    for name in ["STOP", "TERM", "INT", "CONT"] {
        signal(&server, name);
    }
    let ended = server.wait().expect("our own process");
    let log = std::fs::read_to_string(log).expect("a text file");
    assert!(read.expect("its address is text") > 0, "{log}");
    assert_eq!(ended.code(), Some(0), "{log}");
}

#[test]
fn ctrl_c_ends_a_command_that_waits_for_a_file() {
    let user = CommandLine::default();
    let pipe = user.home().join("proof");
    let made = Command::new("mkfifo").arg(&pipe).status();
    assert!(made.expect("there is a program mkfifo").success());
    let mut verify = user.command(&["ledger", "verify", "--proof", "proof"]);
    let process = verify.stderr(Stdio::piped()).spawn().expect("it starts");
    // Opening returns once the command has opened the pipe too.
    let writer = File::create(pipe).expect("the pipe is there");
    signal(&process, "INT");
    let (ends, ended) = channel();
    std::thread::spawn(move || ends.send(process.wait_with_output()));
    let ended = ended.recv_timeout(Duration::from_mins(1));
    drop(writer);
    let ended = ended.expect("it ends at once").expect("our own process");
    assert_eq!(ended.status.code(), Some(130));
    assert!(ended.stderr.starts_with(b"Interrupted."));
}

#[test]
fn a_closed_stderr_changes_no_exit_code() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let user = CommandLine::default();
    let mut command = user.command(&["node", "list", "--url", "http://127.0.0.1:1"]);
    let status = command.stdout(Stdio::null()).stderr(writer).status();
    assert_eq!(status.expect("it starts").code(), Some(6));
}

/// The log of a coordinator that may open 1,024 files. By default it admits 20,000 volunteers.
const TOO_FEW_FILES: &str = "open files for 768 connections, and --max-nodes is 20000";

#[test]
fn a_server_raises_its_limit_of_open_files_and_goes_on_when_nobody_reads_what_it_prints() {
    let user = CommandLine::default();
    for (args, takes_volunteers) in [
        (["storage", "--data", "s1"], false),
        (["serve", "--data", "c1"], true),
    ] {
        let (reader, stdout) = std::io::pipe().expect("a pipe");
        drop(reader);
        let args = [&args[..], &["--listen", "127.0.0.1:0"]].concat();
        let mut command = user.command_with_open_files(256, 1024, &args);
        let started = command.stdout(stdout).stderr(Stdio::piped()).spawn();
        let mut server = started.expect("it starts");
        let stderr = BufReader::new(server.stderr.take().expect("a pipe"));
        let mut log = String::new();
        // The program writes to stderr after it has written to stdout.
        let address = stderr.lines().find_map(|line| {
            let line = line.ok()?;
            log.push_str(&line);
            log.push('\n');
            let (_, rest) = line.split_once(" on http://")?;
            let (address, _) = rest.split_once(". ")?;
            address.trim_end_matches('/').parse().ok()
        });
        // Now the reader of stderr is gone too.
        let answer = address.and_then(|address| cluster::get(address, "/livez"));
        let files = open_file_limits(&format!("/proc/{}", server.id()));
        server.kill().expect("our own process");
        server.wait().expect("a killed process ends");
        assert_eq!(answer.map(|(code, _)| code), Some(200), "{args:?}: {log}");
        assert_eq!(files, Some([1024, 1024]), "{args:?}");
        assert_eq!(log.contains(TOO_FEW_FILES), takes_volunteers, "{log}");
    }
}
