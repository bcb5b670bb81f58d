//! `volunteer install`, `uninstall` and `join`. The only `systemctl` in the search path is a script
//! that records its arguments, so no real service is installed.

use std::fs::read_to_string;
use std::process::{Child, Stdio};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, words};
use tests::files::write_script;
use tests::running::Running;

const UNIT: &str = ".config/systemd/user/manyhands-volunteer.service";
const CONFIG: &str = ".config/manyhands-volunteer/volunteer.toml";

/// Runs `volunteer` with these arguments and a `systemctl` that ends with `exit`. Also returns the
/// calls of that.
fn volunteer(user: &CommandLine, line: &str, exit: u8) -> (Ran, String) {
    finish(user, start(user, line, exit))
}

/// Like [`volunteer`] for `install`, and runs the unit's command when systemd would.
fn install_and_run(cluster: &Cluster, line: &str) -> (Ran, String, Running) {
    let user = &cluster.user;
    let read = |name: &str| read_to_string(user.home().join(name)).expect("our own file");
    let installing = start(user, line, 0);
    cluster.until("the unit is started", |_| read("calls").find("restart"));
    let unit = read(UNIT);
    let command = unit
        .lines()
        .find_map(|line| line.strip_prefix("ExecStart=")?.split_once("\" "));
    let (_, args) = command.expect("the unit has a command");
    let running = user.start(&words(&args.replace('"', "")), "service.log");
    let (ran, calls) = finish(user, installing);
    (ran, calls, running)
}

fn start(user: &CommandLine, line: &str, exit: u8) -> Child {
    user.file("calls", "");
    let script = format!("#!/bin/sh\necho \"$*\" >> calls\necho no bus >&2\nexit {exit}\n");
    write_script(&user.home().join("systemctl"), &script);
    let mut command = user.command(&words(&format!("volunteer {line}")));
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.env("PATH", user.home());
    command.spawn().expect("manyhands starts")
}

fn finish(user: &CommandLine, process: Child) -> (Ran, String) {
    let output = process.wait_with_output().expect("manyhands ends");
    let calls = user.home().join("calls");
    let ran = Ran {
        code: output.status.code().expect("it ends by itself"),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    };
    (ran, read_to_string(calls).expect("our own file"))
}

#[test]
fn an_installed_volunteer_joins_its_group_by_an_invitation_that_is_stored_nowhere() {
    let cluster = Cluster::start(&[]);
    let (user, url) = (&cluster.user, cluster.url());
    let admin = |line: &str| cluster.run_as_admin(&words(line)).ended(0).json();
    let invitation = admin("node pool invite lab --machines 2 --output lab.invitation");
    let secret = read_to_string(user.home().join("lab.invitation")).unwrap();
    let (unit, config) = (user.home().join(UNIT), user.home().join(CONFIG));
    user.file("options.toml", "[volunteer]\nmax-wall = 120\n");
    let target = format!("--url {url} --invitation lab.invitation --json");
    let install = format!("install {target} -- --slots 3 --config options.toml");

    let failed = volunteer(user, &install, 1).0.ended(1);
    assert!(failed.stderr.contains("no bus"), "{}", failed.stderr);
    assert!(!unit.exists() && !config.exists());

    std::fs::write(&unit, "the user's own").unwrap();
    let _ = volunteer(user, &install, 0).0.ended(2);
    assert_eq!(read_to_string(&unit).unwrap(), "the user's own");
    std::fs::remove_file(&unit).unwrap();

    let (ran, calls, running) = install_and_run(&cluster, &install);
    let installed = ran.ended(0).json();
    assert_eq!(installed["connected"], true);
    assert_eq!(installed["pool"], "lab");
    assert_eq!(
        calls,
        "--user daemon-reload\n--user enable manyhands-volunteer.service\n\
         --user restart manyhands-volunteer.service\n"
    );
    let [unit_text, config_text] = [&unit, &config].map(|file| read_to_string(file).unwrap());
    assert!(config_text.contains("max-wall = \"120\""), "{config_text}");
    for text in [&unit_text, &config_text] {
        assert!(!text.contains(secret.trim()) && !text.contains("lab.invitation"));
    }

    // The unit's command starts the volunteer that was admitted, with its options.
    let key = installed["node_key"].as_str().unwrap().parse().unwrap();
    cluster.until("the volunteer has joined", |cluster| {
        cluster.node_of_key(key).filter(|node| node.slots == 3)
    });
    running.terminate();
    running.until_done();

    // Both installations together have taken one place.
    let join = |name: &str| volunteer(user, &format!("join --data {name} {target}"), 0).0;
    assert_eq!(join("bob").ended(0).json()["pool"], "lab");
    let full = join("eve").ended(4);
    assert!(full.stderr.contains("all of its machines"), "{full:?}");
    assert_eq!(admin("node pool invitations")[0]["admitted"], 2);
    let id = invitation["id"].as_str().unwrap();
    admin(&format!("node pool revoke {}", &id[..8]));
    let revoked = join("eve").ended(4);
    assert!(revoked.stderr.contains("was revoked"), "{revoked:?}");
    assert_eq!(admin("node pool list lab").as_array().unwrap().len(), 2);

    let _ = volunteer(user, "uninstall", 1).0.ended(1);
    assert!(unit.exists());
    let (ran, calls) = volunteer(user, "uninstall --json", 0);
    assert_eq!(ran.ended(0).json()["removed"], true);
    assert_eq!(calls, "--user disable --now manyhands-volunteer.service\n");
    assert!(!unit.exists() && !config.exists());
    assert!(user.data().join("volunteer/node.key").exists());
    let _ = volunteer(user, "uninstall", 0).0.ended(3);
}

#[test]
fn no_service_is_installed_that_could_not_reach_its_coordinator() {
    let mut cluster = Cluster::start(&["--tls", "self-signed"]);
    let install = format!("install --url {}", cluster.url());
    let (ran, calls) = volunteer(&cluster.user, &install, 0);
    let untrusted = ran.ended(6).stderr;
    assert!(untrusted.contains("--ca"), "{untrusted}");
    assert!(calls.is_empty() && !cluster.user.home().join(CONFIG).exists());

    let install = format!("{install} --ca coordinator/tls.pem");
    let (ran, _, _running) = install_and_run(&cluster, &install);
    assert!(ran.ended(0).text().contains("It is connected"));

    // Our `systemctl` stops nothing, so that volunteer is now in the way of a new service.
    let _ = volunteer(&cluster.user, "uninstall", 0).0.ended(0);
    let ran = volunteer(&cluster.user, &format!("{install} --json"), 0)
        .0
        .ended(0);
    assert!(ran.stderr.contains("another volunteer"), "{ran:?}");
    assert_eq!(ran.json()["connected"], false);
    cluster.kill_server();
    let _ = volunteer(&cluster.user, &install, 0).0.ended(6);
}
