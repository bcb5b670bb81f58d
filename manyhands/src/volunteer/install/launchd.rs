//! The service on macOS: an agent or a daemon of launchd (launchd.plist(5), launchctl(1)).

use super::service::{Service, Step, config_in, xml_text};
use crate::volunteer::join::NODE_KEY;

const LABEL: &str = "manyhands.volunteer";
const FOLDER: &str = "/Library/Application Support/manyhands-volunteer/";
const DATA: &str = "/var/db/manyhands-volunteer";
/// Not in the data directory, where the daemon's account could replace it with a link.
const LOG: &str = "/Library/Logs/manyhands-volunteer.log";
/// Agents need this permission since macOS 15, but daemons and Terminal do not (Apple's TN3179).
const LOCAL_NETWORK: &str = " If the coordinator is in your local network, allow manyhands under \
    System Settings > Privacy & Security > Local Network, or install with --system.";
/// Programs have no sandbox on macOS, so the daemon runs as a user who owns nothing else.
const ACCOUNT: &str = "nobody";

/// `user` is the numeric id.
pub(super) fn of_user(program: &str, home: &str, user: &str) -> Service {
    let mut agent = service(program, home, &format!("gui/{user}"), None);
    agent.advice.push_str(LOCAL_NETWORK);
    agent
}

pub(super) fn of_machine(program: &str) -> Service {
    let mut daemon = service(program, "", "system", Some(ACCOUNT));
    // launchd refuses a definition that others can write, and the daemon must read its options.
    let modes = [
        "chmod",
        "-R",
        "u=rwX,go=rX",
        FOLDER,
        &daemon.definition_path,
    ];
    let modes = Step::new(&modes);
    daemon.start.insert(0, modes);
    let key = format!("{DATA}/{NODE_KEY}");
    Service {
        data: Some(DATA.to_owned()),
        cache: Some(format!("{DATA}/cache")),
        grant: vec![
            // The log has the titles of private jobs.
            Step::new(&["touch", LOG]),
            Step::new(&["chmod", "600", LOG]),
            Step::new(&["chown", "-h", ACCOUNT, DATA, &key, LOG]),
        ],
        ..daemon
    }
}

/// A service in the `Library` of `root`. With an account it is a daemon.
fn service(program: &str, root: &str, domain: &str, account: Option<&str>) -> Service {
    let folder = format!("{root}{FOLDER}");
    let kind = account.map_or("LaunchAgents", |_| "LaunchDaemons");
    let path = format!("{root}/Library/{kind}/{LABEL}.plist");
    let user = account.map(|name| format!("  <key>UserName</key><string>{name}</string>\n"));
    let log = xml_text(&format!("{root}{LOG}"));
    // launchd throttles every other `ProcessType`. The volunteer sets its own priority.
    let definition = format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0">
<dict>
  <key>Label</key><string>{LABEL}</string>
  <key>ProgramArguments</key>
  <array>
    <string>{}</string>
    <string>volunteer</string>
    <string>--config</string>
    <string>{}</string>
  </array>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>60</integer>
  <key>ProcessType</key><string>Interactive</string>
  <key>StandardOutPath</key><string>{log}</string>
  <key>StandardErrorPath</key><string>{log}</string>
{}</dict>
</plist>
"#,
        xml_text(program),
        xml_text(&config_in(&folder)),
        user.unwrap_or_default()
    );
    let unload = || Step::optional(&["launchctl", "bootout", domain, &path]);
    // `bootout` can return before the volunteer has ended. Until then, `bootstrap` fails.
    let load = Step::retried(&["launchctl", "bootstrap", domain, &path]);
    Service {
        name: LABEL.to_owned(),
        folder,
        data: None,
        cache: None,
        definition: Some(definition.into_bytes()),
        grant: Vec::new(),
        start: vec![unload(), load],
        stop: vec![unload()],
        advice: format!("Its messages are in {root}{LOG}."),
        definition_path: path,
    }
}

#[cfg(test)]
mod tests {
    use super::super::service::lines;
    use super::*;

    #[test]
    fn an_agent_keeps_a_log_and_is_not_throttled() {
        let agent = of_user("/opt/manyhands", "/Users/R&D", "501");
        assert!(agent.advice.contains("/Users/R&D/Library/Logs/"));
        let text = String::from_utf8(agent.definition.unwrap()).unwrap();
        assert!(text.contains("StandardErrorPath</key><string>/Users/R&amp;D/Library/Logs/"));
        assert!(text.contains("ProcessType</key><string>Interactive<"));
    }

    #[test]
    fn an_agent_runs_as_its_user_and_a_daemon_not_as_root() {
        let agent = of_user("/opt/R&D/manyhands", "/Users/ana", "501");
        let path = "/Users/ana/Library/LaunchAgents/manyhands.volunteer.plist";
        let load = format!("launchctl bootstrap gui/501 {path}");
        assert_eq!(lines(&agent.start).last(), Some(&load));
        let config = format!("<string>{}</string>", agent.config());
        let text = String::from_utf8(agent.definition.unwrap()).unwrap();
        assert!(text.contains("<string>/opt/R&amp;D/manyhands</string>"));
        assert!(text.contains(&config) && !text.contains("UserName"));

        let daemon = of_machine("/usr/local/bin/manyhands");
        let path = "/Library/LaunchDaemons/manyhands.volunteer.plist";
        let unload = format!("launchctl bootout system {path}");
        assert_eq!(lines(&daemon.stop), [unload]);
        let text = String::from_utf8(daemon.definition.unwrap()).unwrap();
        assert!(text.contains("<key>UserName</key><string>nobody</string>"));
    }
}
