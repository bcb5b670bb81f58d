//! The service on Windows: a task of the Task Scheduler, created by `schtasks` from a file in
//! Microsoft's "Task Scheduler Schema".

use super::service::{Service, Step, config_in, xml_text};
use crate::failure::usage;
use crate::volunteer::join::NODE_KEY;
use anyhow::Result;

const NAME: &str = "Manyhands volunteer";
/// Well-known SIDs. The names of these accounts depend on the language of Windows.
const LOCAL_SERVICE: &str = "S-1-5-19";
const ADMINISTRATORS: &str = "S-1-5-32-544";
/// Starts a volunteer again that has ended. While one runs, `IgnoreNew` makes this do nothing.
const REPETITION: &str = "<Repetition><Interval>PT5M</Interval></Repetition>";

/// `user` is a SID. It is part of the name, because all users share one list of tasks.
pub(super) fn of_user(program: &str, home: &str, user: &str) -> Service {
    let id = format!("<UserId>{user}</UserId>");
    service(
        program,
        format!("{NAME} {user}"),
        format!(r"{home}\AppData\Local\manyhands-volunteer\"),
        &format!("<LogonTrigger>{REPETITION}{id}</LogonTrigger>"),
        &format!("{id}<LogonType>InteractiveToken</LogonType>"),
    )
}

/// Its files are in `program_files`. In ProgramData, any user could create their folder first.
pub(super) fn of_machine(program: &str, program_files: &str) -> Service {
    let task = service(
        program,
        NAME.to_owned(),
        format!(r"{program_files}\manyhands-volunteer\"),
        &format!("<BootTrigger>{REPETITION}</BootTrigger>"),
        &format!("<UserId>{LOCAL_SERVICE}</UserId>"),
    );
    let data = format!("{}data", task.folder);
    let key = format!(r"{data}\{NODE_KEY}");
    let [own, admins] = [LOCAL_SERVICE, ADMINISTRATORS].map(|id| format!("*{id}:(OI)(CI)F"));
    let reader = format!("*{LOCAL_SERVICE}:R");
    Service {
        grant: vec![
            Step::new(&["icacls", &data, "/inheritance:r", "/grant:r", &own, &admins]),
            Step::new(&["icacls", &key, "/grant", &reader]),
        ],
        cache: Some(format!(r"{data}\cache")),
        data: Some(data),
        ..task
    }
}

/// The Task Scheduler replaces `%NAME%` and `$(NAME)` in a command, and documents no way to escape
/// them ("Exec (actionGroup) Element", "Task Actions"). A single `%` stays as it is.
pub(super) fn check_is_literal(path: &str) -> Result<()> {
    if path.matches('%').count() > 1 || path.contains("$(") {
        return Err(usage(format!(
            "a scheduled task cannot use {path}, because Windows would take a part of it for a \
             variable; use a folder without % and $( in its path"
        )));
    }
    Ok(())
}

/// By default, a task would end after three days, and on battery. It would also run below normal
/// priority, even with `--priority normal`; 4 is normal ("Priority (settingsType) Element").
fn service(program: &str, name: String, folder: String, trigger: &str, account: &str) -> Service {
    // Paths on Windows have no quotation marks.
    let task = format!(
        r#"<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <Triggers>
    <RegistrationTrigger>{REPETITION}</RegistrationTrigger>
    {trigger}
  </Triggers>
  <Principals><Principal id="Account">{account}</Principal></Principals>
  <Settings>
    <MultipleInstancesPolicy>IgnoreNew</MultipleInstancesPolicy>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
    <Priority>4</Priority>
  </Settings>
  <Actions Context="Account">
    <Exec>
      <Command>"{}"</Command>
      <Arguments>volunteer --config "{}"</Arguments>
    </Exec>
  </Actions>
</Task>
"#,
        xml_text(program),
        xml_text(&config_in(&folder))
    );
    // UTF-16 with a byte order mark, as the Task Scheduler exports tasks.
    let units = std::iter::once(0xFEFF).chain(task.encode_utf16());
    let path = format!("{folder}task.xml");
    let end = || Step::optional(&["schtasks", "/End", "/TN", &name]);
    let create = Step::new(&["schtasks", "/Create", "/F", "/TN", &name, "/XML", &path]);
    let delete = Step::new(&["schtasks", "/Delete", "/F", "/TN", &name]);
    Service {
        advice: format!(
            "To see its messages, end the task and run this under its account: \
             manyhands volunteer --config \"{}\"",
            config_in(&folder)
        ),
        folder,
        data: None,
        cache: None,
        definition_path: path,
        definition: Some(units.flat_map(u16::to_le_bytes).collect()),
        grant: Vec::new(),
        start: vec![end(), create],
        stop: vec![end(), delete],
        name,
    }
}

#[cfg(test)]
mod tests {
    use super::super::service::lines;
    use super::*;

    fn text(service: &Service) -> String {
        let bytes = service.definition.as_deref().unwrap();
        let (pairs, _) = bytes.strip_prefix(b"\xff\xfe").unwrap().as_chunks::<2>();
        let units: Vec<u16> = pairs.iter().copied().map(u16::from_le_bytes).collect();
        String::from_utf16(&units).unwrap()
    }

    #[test]
    fn a_path_that_windows_would_expand_is_refused() {
        check_is_literal(r"C:\100%\$a (b)\manyhands.exe").unwrap();
        for path in [r"C:\%TEMP%\manyhands.exe", r"C:\$(Arg0)\volunteer.toml"] {
            assert!(check_is_literal(path).is_err(), "{path}");
        }
    }

    #[test]
    fn a_task_starts_at_its_users_login_or_at_boot_without_privileges() {
        let user = "S-1-5-21-7";
        let own = text(&of_user(r"C:\R&D\manyhands.exe", r"C:\Users\Zoë", user));
        for part in [
            "<UserId>S-1-5-21-7</UserId></LogonTrigger>",
            "<Priority>4</Priority>",
            r#"<Command>"C:\R&amp;D\manyhands.exe"</Command>"#,
            r#"--config "C:\Users\Zoë\AppData\Local\manyhands-volunteer\volunteer.toml"<"#,
        ] {
            assert!(own.contains(part), "{part}: {own}");
        }

        let machine = of_machine(r"C:\Tools\manyhands.exe", r"C:\Program Files");
        let task = text(&machine);
        assert!(task.contains("<BootTrigger>") && task.contains("<UserId>S-1-5-19</UserId>"));
        let create = format!(
            "schtasks /Create /F /TN {NAME} /XML {}",
            machine.definition_path
        );
        assert_eq!(lines(&machine.start).last(), Some(&create));
    }
}
