//! The packages of `cargo xtask dist`, unpacked into an empty directory.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use tests::cluster::{Cluster, get};
use tests::command_line::{CommandLine, words};

/// Files of both packages besides the binary.
const FILES: [&str; 12] = [
    "share/manyhands/python.wasm",
    "share/doc/manyhands/PYTHON-LICENSES",
    "lib/systemd/system/manyhands.service",
    STORAGE_UNIT,
    "lib/systemd/system/manyhands-backup.timer",
    "lib/systemd/system/manyhands-storage-backup.timer",
    "lib/systemd/system/manyhands-volunteer.service",
    "lib/sysusers.d/manyhands.conf",
    "share/bash-completion/completions/manyhands",
    "share/fish/vendor_completions.d/manyhands.fish",
    "share/doc/manyhands/operations.md",
    "share/doc/manyhands/operations/backup.md",
];

const STORAGE_UNIT: &str = "lib/systemd/system/manyhands-storage.service";

/// The licences of what is in the binary, the pages and the programs.
const NOTICES: &str = "share/doc/manyhands/THIRD-PARTY-LICENSES";

/// The package with this ending of its name, in the folder that `cargo xtask test` names.
pub(super) fn package(ending: &str) -> PathBuf {
    let folder = tests::prepared("MANYHANDS_PACKAGES");
    let files = std::fs::read_dir(folder).expect("the packages are there");
    let mut files = files.map(|file| file.expect("a readable folder").path());
    let package = files.find(|file| file.to_string_lossy().ends_with(ending));
    package.unwrap_or_else(|| panic!("no package ends with {ending}"))
}

fn unpack(command: &mut Command) {
    let status = command.status().expect("the unpacking program starts");
    assert!(status.success(), "{command:?} ended with {status}");
}

/// Runs the command of the storage node's unit, with a directory and a port of the test.
fn start_storage_node(user: &CommandLine, prefix: &Path) {
    let unit = std::fs::read_to_string(prefix.join(STORAGE_UNIT)).expect("the unit is there");
    let value = |name: &str| {
        let mut values = unit.lines().filter_map(|line| line.strip_prefix(name));
        values.next().expect("the unit has this setting")
    };
    let flags = value("Environment=\"ARGS=").trim_end_matches('"');
    let command = value("ExecStart=manyhands ").replace("$ARGS", flags);
    let command = command.replace(":9001", ":0").replace("/var/lib/", "");
    let args: Vec<&str> = command.split(' ').collect();
    let mut start = user.command(&args);
    let started = start.stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let mut node = started.expect("a storage node starts");
    let mut url = String::new();
    let said = node.stdout.take().expect("a pipe");
    let read = BufReader::new(said).read_line(&mut url);
    assert!(read.expect("its address is text") > 0, "{command}");
    let address = url.trim().strip_prefix("http://").expect("a URL");
    let answer = get(address.parse().expect("an address"), "/livez");
    node.kill().expect("our own process");
    node.wait().expect("a killed process ends");
    assert_eq!(answer.map(|(code, _)| code), Some(200), "{command}");
}

/// Runs the command of the backup unit of a server, with directories of the test.
fn back_up(user: &CommandLine, prefix: &Path, server: &str, data: &str) {
    let read = |name: String| {
        let unit = prefix.join("lib/systemd/system").join(name);
        std::fs::read_to_string(unit).expect("the unit is there")
    };
    let timer = format!("\nWants={server}-backup.timer\n");
    assert!(read(format!("{server}.service")).contains(&timer));
    let unit = read(format!("{server}-backup.service"));
    let value = |name: &str| {
        let mut values = unit.lines().filter_map(|line| line.strip_prefix(name));
        values.next().expect("the unit has this setting")
    };
    let flags = value("Environment=\"BACKUP_ARGS=").trim_end_matches('"');
    let command = value("ExecStart=manyhands ").replace("$BACKUP_ARGS", flags);
    let command = command.replace(&format!("/var/lib/{server}"), data);
    let ran = user.run(&words(&command.replace("/var/", ""))).ended(0);
    let file = format!("backups/{server}/manyhands-");
    assert!(ran.text().starts_with(&file), "{ran:?}");
}

/// Counts words with an installation: a coordinator, three volunteers and a submitter.
fn run_job(mut user: CommandLine, prefix: &Path, files: &[&str]) {
    for file in FILES.iter().chain(files) {
        assert!(prefix.join(file).is_file(), "{file} is not installed");
    }
    let notices = std::fs::read_to_string(prefix.join(NOTICES)).expect("the licences are there");
    let has_its_licence = notices.split(&"-".repeat(80)).any(|part| {
        part.contains("ed25519-dalek 3.")
            && part.contains("Redistribution and use in source and binary forms")
    });
    assert!(has_its_licence, "ed25519-dalek has no licence");
    for part in ["Rust standard library 1.", "wasi-libc: MIT"] {
        assert!(notices.contains(part), "{part} is not listed");
    }
    user.use_binary(Some(prefix.join("bin/manyhands")));
    start_storage_node(&user, prefix);
    back_up(&user, prefix, "manyhands-storage", "manyhands-storage");
    let mut cluster = Cluster::start_in(user, &[]);
    for name in ["ann", "bob", "eve"] {
        cluster.volunteer(name, &[]);
    }
    cluster.text_file(20_000);
    let job = cluster.count_words("lines:4KiB", &[]);
    cluster.assert_wordcount(&job);
    back_up(&cluster.user, prefix, "manyhands", "coordinator");
}

#[test]
fn a_job_runs_with_what_the_tarball_installs() {
    let user = CommandLine::default();
    let prefix = user.home().join("local");
    std::fs::create_dir(&prefix).expect("a new folder");
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--strip-components=1", "--file"]);
    unpack(tar.arg(package(".tar.gz")).arg("--directory").arg(&prefix));
    let files = [
        "share/man/man1/manyhands-job-submit.1",
        "share/zsh/site-functions/_manyhands",
    ];
    run_job(user, &prefix, &files);
}

#[test]
fn a_job_runs_with_what_the_debian_package_installs() {
    let user = CommandLine::default();
    let root = user.home().join("root");
    unpack(
        Command::new("dpkg-deb")
            .arg("--extract")
            .arg(package(".deb"))
            .arg(&root),
    );
    for settings in ["manyhands", "manyhands-storage"] {
        assert!(root.join("etc/default").join(settings).is_file());
    }
    let files = [
        "share/man/man1/manyhands-job-submit.1.gz",
        "share/zsh/vendor-completions/_manyhands",
    ];
    run_job(user, &root.join("usr"), &files);
}
