//! Error messages: text with advice for people, JSON for programs.

use crate::cli::fake::{Fake, problem, status};
use crate::cli::signed::SignedWork;
use serde_json::Value;
use shared::api::events::JobEvent;
use shared::api::jobs::{JobState, TaskCounts};
use shared::api::problem::ProblemCode;
use shared::ids::UnixMs;
use std::io::{Read as _, Write as _};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};

const STATUS: &str = "/api/v1/status";

/// The error of a command that was asked for JSON.
fn error(ran: &Ran) -> Value {
    let last = ran.stderr.lines().last().unwrap_or_default();
    let said: Value = serde_json::from_str(last).unwrap_or_else(|_| panic!("{}", ran.stderr));
    assert_eq!(said["error"]["exit_code"], ran.code);
    assert_eq!(ran.text(), "", "stdout is data");
    said["error"].clone()
}

#[test]
fn with_json_errors_are_json_too() {
    let user = CommandLine::default();
    let fake = Fake::start();
    fake.answers(STATUS, 200, status("one"));
    let jobs = "/api/v1/jobs?page_size=200";
    fake.answers(jobs, 403, problem(ProblemCode::NotApproved));
    let refused = user.run(&["job", "list", "--json", "--url", fake.url()]);
    let refused = error(&refused.ended(4));
    assert_eq!(refused["kind"], "auth");
    assert_eq!(refused["problem"]["code"], "not_approved");
    let away = user.run(&["node", "list", "--json", "--url", "http://127.0.0.1:1"]);
    assert_eq!(error(&away.ended(6))["kind"], "unreachable");
    let typo = error(&user.run(&["job", "list", "--json", "--urk", "x"]).ended(2));
    assert_eq!(typo["kind"], "usage");
    assert!(
        typo["message"].as_str().unwrap().contains("--urk"),
        "{typo}"
    );
    // After `--` the flag belongs to the guest.
    let guest = user.run(&[
        "program",
        "run",
        "none.wasm",
        "--input",
        "none",
        "--",
        "--json",
    ]);
    assert!(guest.ended(3).stderr.starts_with("error: "));
}

#[test]
fn a_file_that_is_no_event_log_is_called_that() {
    let user = CommandLine::default();
    for text in ["", "some words, and some more of them\n"] {
        user.file("book.txt", text);
        let ran = user.run(&["doctor", "replay", "book.txt"]).ended(2);
        assert!(
            ran.stderr.contains("book.txt is not an event log"),
            "{ran:?}"
        );
    }
}

#[test]
fn a_command_that_lies_elsewhere_is_named() {
    let user = CommandLine::default();
    for (typed, meant) in [("submit", "'job submit'"), ("revoke", "'token revoke'")] {
        let ran = user.run(&[typed]).ended(2);
        assert!(ran.stderr.contains(meant), "{}", ran.stderr);
    }
}

#[test]
fn a_coordinator_behind_a_proxy_may_be_away_for_a_while() {
    let user = CommandLine::default();
    let fake = Fake::start();
    for away in [502, 503, 504] {
        fake.answers(STATUS, away, "<html>Nobody is behind this proxy</html>");
    }
    fake.answers(STATUS, 200, status("one"));
    fake.answers("/api/v1/nodes?page_size=200", 200, r#"{ "items": [] }"#);
    let _ = user.run(&["node", "list", "--url", fake.url()]).ended(0);
    assert_eq!(fake.asked(STATUS), 4);
    fake.answers(STATUS, 502, "<html>Nobody is behind this proxy</html>");
    let ran = user.run(&["node", "list", "--url", fake.url()]).ended(6);
    assert!(ran.stderr.contains("502 Bad Gateway"), "{}", ran.stderr);
}

#[test]
fn the_refusal_of_the_users_proxy_names_that_proxy() {
    // Does not count as loopback. Only the proxy sees this address.
    const OUTSIDE: &str = "http://0.0.0.0:9";
    let proxy = Fake::start();
    proxy.answers(&format!("{OUTSIDE}{STATUS}"), 403, "<html>Denied</html>");
    let user = CommandLine::default();
    let mut list = user.command(&["node", "list", "--url", OUTSIDE]);
    let ran = list.env("http_proxy", proxy.url()).output().unwrap();
    let said = String::from_utf8_lossy(&ran.stderr);
    let expected = format!("(through the proxy {}) did not answer", proxy.url());
    assert!(said.contains(&expected), "{said}");
}

#[test]
fn a_job_is_still_watched_when_a_proxy_has_no_coordinator_for_a_while() {
    let user = CommandLine::default();
    let fake = Fake::start();
    fake.answers(STATUS, 200, status("test"));
    let view = SignedWork::new().view(UnixMs(0));
    let job = format!("/api/v1/jobs/{}", view.job_id);
    fake.answers(&job, 200, serde_json::to_string(&view).unwrap());
    let events = format!("{job}/events");
    for away in [502, 503, 504, 504] {
        fake.answers(&events, away, "<html>Nobody is behind this proxy</html>");
    }
    let end = JobEvent::JobState {
        state: JobState::Complete,
        tasks: TaskCounts::default(),
        reason: None,
        program_withdrawn: None,
        program_newer: None,
    };
    let end = serde_json::to_string(&end).unwrap();
    fake.answers(&events, 200, format!("id: 7\ndata: {end}\n\n"));
    let id = view.job_id.to_string();
    let watched = user.run(&["job", "watch", &id, "--url", fake.url()]);
    // The outage is longer than the time for which the client repeats a request.
    assert!(watched.stderr.contains("(trying again)"), "{watched:?}");
    assert!(watched.ended(0).text().starts_with("complete: "));
    assert_eq!(fake.asked(&events), 5);
}

#[test]
fn http_and_https_are_told_apart() {
    let plain = Fake::start();
    let user = CommandLine::default();
    let url = plain.url().replace("http://", "https://");
    let ran = user.run(&["node", "list", "--url", &url]).ended(6);
    assert!(ran.stderr.contains("try http://"), "{}", ran.stderr);
    let secure = Cluster::start_tls();
    let url = secure.url().replace("https://", "http://");
    let ran = user.run(&["node", "list", "--url", &url]).ended(6);
    assert!(ran.stderr.contains("try https://"), "{}", ran.stderr);
    let ran = user.run(&["node", "list", "--url", &secure.url()]).ended(6);
    assert!(ran.stderr.contains("with --ca"), "{}", ran.stderr);
}

#[test]
fn a_volunteer_ends_at_once_when_something_else_than_a_coordinator_answers() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    // As `python3 -m http.server` answers.
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = stream.unwrap();
            let _ = stream.read(&mut [0; 4096]);
            let answer = "HTTP/1.0 404 File not found\r\nContent-Type: text/html\r\n\r\n<html>";
            let _ = stream.write_all(answer.as_bytes());
        }
    });
    let user = CommandLine::default();
    let ran = user.run(&["volunteer", "--url", &url]).ended(1);
    assert!(ran.stderr.contains("answer like a"), "{}", ran.stderr);
}
