//! Runs the commands of docs/tutorial.md. Each machine is a home folder. The wheel stands in for the
//! README's installation, which gives the same command and client after a long build.

use super::installed::package;
use crate::python::client::succeeds;
use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, read_to_string};
use std::process::{ChildStdout, Stdio};
use tests::command_line::CommandLine;
use tests::ports::free_address;
use tests::python_program::with_pip;
use tests::running::Running;

const PAGE: &str = include_str!("../../../docs/tutorial.md");

/// All code blocks with this label, joined.
fn code(label: &str) -> String {
    let blocks = PAGE.split("```").skip(1).step_by(2);
    let code: String = blocks
        .filter_map(|block| block.strip_prefix(label)?.strip_prefix('\n'))
        .collect();
    assert!(!code.is_empty(), "no block has the label {label}");
    code
}

/// Starts the commands of one terminal, with `local` in place of the page's `address`.
fn start(user: &CommandLine, terminal: &str, address: &str, local: &str) -> (Running, ChildStdout) {
    let script = code(&format!("sh {terminal}"));
    assert!(script.contains(address), "{script}");
    let mut script = script.trim_end().replace(address, local);
    // The last command replaces the shell, so that dropping `Running` stops it.
    script.insert_str(script.rfind('\n').map_or(0, |end| end + 1), "exec ");
    let log = user.home().join(format!("{terminal}.log"));
    let mut shell = user.command(&["-ec", &script]);
    // The installation must be enough: neither Rust nor another `manyhands` is on this path.
    shell.env("PATH", user.home().join("hands/bin"));
    shell.stdout(Stdio::piped());
    let mut process = shell.stderr(File::create(&log).unwrap()).spawn().unwrap();
    let output = process.stdout.take().unwrap();
    (Running::new(process, log), output)
}

fn install() -> CommandLine {
    let mut user = CommandLine::default();
    user.use_binary(Some("/bin/sh".into()));
    let environment = user.home().join("hands");
    succeeds(with_pip("python3").args(["-m", "venv"]).arg(&environment));
    let mut pip = with_pip(environment.join("bin/pip"));
    succeeds(pip.arg("install").arg(package(".whl")));
    user
}

#[test]
fn the_tutorial_leads_to_a_verified_map_with_a_second_machine() {
    let (first, second) = (install(), install());
    let address = free_address().to_string();
    // On the page's address, keys need approval by default.
    let listen = format!("{address} --submitters approved");
    let (server, output) = start(&first, "server", "0.0.0.0:8443", &listen);
    let mut urls = BufReader::new(output).lines();
    assert!(urls.next().is_some(), "{}", server.messages());
    second.file("tls.pem", fs::read(first.data().join("tls.pem")).unwrap());
    let _volunteer = start(&second, "second", "192.168.1.5:8443", &address);

    first.file("primes.py", code("python"));
    let (terminal, output) = start(&first, "first", "127.0.0.1:8443", &address);
    terminal.until_ended(0);
    let output = read_to_string(output).unwrap();
    let (_, nodes) = output.split_once(&code("text")).expect(&output);
    let rows = nodes.lines().map(|row| row.split_whitespace().nth(4));
    let accepted: Vec<_> = rows.flatten().collect();
    // The three calls are quick, so they share one task.
    assert_eq!(accepted, ["ACCEPTED", "1", "1"], "{nodes}");
}
