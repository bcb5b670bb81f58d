//! The service on Linux: a unit of systemd (systemd.service(5), systemctl(1)).

use super::service::{Service, Step, config_in};
use crate::volunteer::join::NODE_KEY;
use std::path::Path;

const UNIT: &str = "manyhands-volunteer.service";
/// The hardened unit, which the packages have too. It names the account and the folders below.
const MACHINE_UNIT: &str = include_str!("../../../../packaging/manyhands-volunteer.service");
const OWNER: &str = "manyhands-volunteer:manyhands-volunteer";
const FOLDER: &str = "/etc/manyhands-volunteer/";
const DATA: &str = "/var/lib/manyhands-volunteer";
const CACHE: &str = "/var/cache/manyhands-volunteer";

/// A user's own manager cannot apply most of the hardening on all distributions. The reasons for
/// the settings are in the machine's unit.
pub(super) fn of_user(program: &str, home: &str) -> Service {
    let folder = format!("{home}/.config/manyhands-volunteer/");
    // Variables are expanded in arguments, but not in the path of the program.
    let config = quoted(&config_in(&folder)).replace('$', "$$");
    let unit = format!(
        "[Unit]\nDescription=Manyhands volunteer\n\n\
         [Service]\nType=exec\nExecStart={} volunteer --config {config}\n\
         Restart=on-failure\nRestartSec=60\nKillMode=mixed\nOOMPolicy=continue\n\
         Slice=-.slice\nCPUWeight=1\nNoNewPrivileges=yes\n\n\
         [Install]\nWantedBy=default.target\n",
        quoted(program)
    );
    Service {
        name: UNIT.to_owned(),
        folder,
        data: None,
        cache: None,
        definition_path: format!("{home}/.config/systemd/user/{UNIT}"),
        definition: Some(unit.into_bytes()),
        grant: Vec::new(),
        start: start("--user").into(),
        stop: stop("--user"),
        advice: format!("See its messages with: journalctl --user -u {UNIT}"),
    }
}

/// With `is_packaged`, the package's unit is used, so that upgrades of the package change it.
pub(super) fn of_machine(program: &str, is_packaged: bool) -> Service {
    let command = format!("ExecStart={} ", quoted(program));
    let unit = MACHINE_UNIT.replace("ExecStart=manyhands ", &command);
    let account = format!("u manyhands-volunteer - \"Manyhands volunteer\" {DATA}");
    let key = format!("{DATA}/{NODE_KEY}");
    // The umask of root must not keep the service from reading its options.
    let mut steps = vec![Step::new(&["chmod", "-R", "u=rwX,go=rX", FOLDER])];
    steps.extend(start("--system"));
    Service {
        name: UNIT.to_owned(),
        folder: FOLDER.to_owned(),
        data: Some(DATA.to_owned()),
        cache: Some(CACHE.to_owned()),
        definition_path: format!("/etc/systemd/system/{UNIT}"),
        definition: (!is_packaged).then(|| unit.into_bytes()),
        grant: vec![
            Step::new(&["systemd-sysusers", "--inline", &account]),
            // The service may have replaced its key with a link, which must not be followed.
            Step::new(&["chown", "-h", OWNER, DATA, &key]),
        ],
        start: steps,
        stop: stop("--system"),
        advice: format!("See its messages with: journalctl --system -u {UNIT}"),
    }
}

/// Whether this is the program of the Debian package.
pub(super) fn is_packaged(program: &str) -> bool {
    program == "/usr/bin/manyhands" && Path::new("/usr/lib/systemd/system").join(UNIT).exists()
}

fn start(manager: &str) -> [Step; 3] {
    [
        Step::new(&["systemctl", manager, "daemon-reload"]),
        Step::new(&["systemctl", manager, "enable", UNIT]),
        Step::new(&["systemctl", manager, "restart", UNIT]),
    ]
}

fn stop(manager: &str) -> Vec<Step> {
    vec![Step::new(&["systemctl", manager, "disable", "--now", UNIT])]
}

/// One word of a command (systemd.syntax(7), Quoting; systemd.unit(5), Specifiers).
fn quoted(word: &str) -> String {
    let word = word.replace('\\', "\\\\").replace('"', "\\\"");
    format!("\"{}\"", word.replace('%', "%%"))
}

#[cfg(test)]
mod tests {
    use super::super::service::lines;
    use super::*;

    #[test]
    fn paths_in_a_unit_stay_single_words_and_are_not_expanded() {
        let service = of_user("/opt/my tools/50%/manyhands", "/home/$a\"b");
        let unit = String::from_utf8(service.definition.unwrap()).unwrap();
        let command = r#"ExecStart="/opt/my tools/50%%/manyhands" volunteer --config "/home/$$a\"b/.config/manyhands-volunteer/volunteer.toml""#;
        assert!(unit.lines().any(|line| line == command), "{unit}");
    }

    #[test]
    fn the_unit_of_the_machine_has_the_installed_paths_and_lets_guests_be_compiled() {
        let service = of_machine("/usr/local/bin/manyhands", false);
        let command = format!(
            "ExecStart=\"/usr/local/bin/manyhands\" volunteer --config {} --data {DATA} --cache {CACHE}",
            service.config()
        );
        let unit = String::from_utf8(service.definition.unwrap()).unwrap();
        for setting in [command.as_str(), "User=manyhands-volunteer"] {
            assert!(unit.lines().any(|line| line == setting), "{setting}");
        }
        let forbids_code = |line: &str| line.starts_with("MemoryDenyWriteExecute");
        assert!(!unit.lines().any(forbids_code));
        let grant = lines(&service.grant);
        let account = grant[0].strip_prefix("systemd-sysusers --inline ").unwrap();
        let packaged = include_str!("../../../../packaging/sysusers.conf");
        assert!(packaged.lines().any(|line| line == account), "{account}");
        assert_eq!(of_machine("/usr/bin/manyhands", true).definition, None);
    }
}
