//! The Python client as pip installs it: from the wheel that a server offers, and from a git URL.

use super::installed::package;
use crate::python::client::succeeds;
use shared::api::downloads::DownloadList;
use std::process::Command;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::downloads::write_checksums;
use tests::python_program::{client_folder, copy_python_program, with_pip};

/// The first example of the guide.
const GUIDE: &str = include_str!("../../../docs/python-client.md");

/// A program of the user's environment. With `path`, it finds other programs only there.
fn in_environment(user: &CommandLine, program: &str, path: Option<&str>) -> Command {
    let mut command = with_pip(user.home().join("environment/bin").join(program));
    command.env("MANYHANDS_DATA", user.data());
    command.envs(path.map(|path| ("PATH", path)));
    command.current_dir(user.home());
    command
}

/// Installs the client into a new environment, and runs the guide's first example on `local()`.
fn assert_installs(user: &CommandLine, requirement: &str, path: Option<&str>) {
    let environment = user.home().join("environment");
    succeeds(with_pip("python3").args(["-m", "venv"]).arg(&environment));
    let mut pip = in_environment(user, "pip", path);
    // pip 25.3 and later read the second variable for build dependencies (its changelog).
    let pins = client_folder().join("requirements-test.txt");
    pip.env("PIP_CONSTRAINT", &pins)
        .env("PIP_BUILD_CONSTRAINT", &pins);
    succeeds(pip.args(["install", "simpy", requirement]));
    let mut blocks = GUIDE.split("```").skip(1).step_by(2);
    let example = blocks
        .find_map(|block| block.strip_prefix("python\n"))
        .expect("an example");
    let shown = blocks.next().and_then(|block| block.strip_prefix("text\n"));
    let example = example.replace(r#"Executor("http://127.0.0.1:8080", "#, "local(");
    let mut python = in_environment(user, "python", path);
    python.arg(user.file("queues.py", example));
    assert_eq!(Some(&*succeeds(&mut python)), shown);
}

/// A coordinator whose configuration file offers the wheel, and the wheel's address as the page of
/// downloads gives it.
fn serve_wheel() -> (Cluster, String) {
    let wheel = package(".whl");
    let name = wheel.file_name().expect("a file").to_string_lossy();
    assert!(name.starts_with("manyhands_compute-") && name.contains("-py3-none-manylinux_2_"));
    let operator = CommandLine::default();
    let folder = operator.home().join("dist");
    std::fs::create_dir(&folder).expect("a new folder");
    std::fs::copy(&wheel, folder.join(&*name)).expect("the wheel is copied");
    write_checksums(&folder, &[&*name]);
    operator.file("server.toml", "[serve]\ndownloads = 'dist'\n");
    let cluster = Cluster::start_in(operator, &["--config", "server.toml"]);
    let (_, list) = cluster.get("/api/v1/downloads").expect("an answer");
    let list: DownloadList = serde_json::from_slice(&list).expect("a list");
    let sha256 = list.files.first().expect("the wheel is listed").sha256;
    let address = format!("{}/downloads/{name}#sha256={sha256}", cluster.url());
    (cluster, address)
}

#[test]
fn the_wheel_of_a_running_server_has_all_that_the_first_example_needs() {
    let (_cluster, address) = serve_wheel();
    // Neither Rust nor another `manyhands` is on this path.
    assert_installs(&CommandLine::default(), &address, Some("/nowhere"));
}

#[test]
fn the_client_of_a_git_url_uses_the_command_on_the_path() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    let clone = tests::workspace().canonicalize().expect("the clone");
    let url = format!("git+file://{}#subdirectory=clients/python", clone.display());
    assert_installs(&user, &url, None);
}
