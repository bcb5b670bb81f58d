//! Where the program of a machine's service may be. A user who could replace it would get the
//! volunteer's key and the inputs of its private group.

use crate::failure::usage;
use anyhow::Result;
use platform::files::changeable_by_users;
use std::path::Path;

pub(super) fn check(program: &str) -> Result<()> {
    if cfg!(windows) {
        return check_on_windows(program, &super::program_files()?);
    }
    let refuse = |reason: &str| {
        Err(usage(format!(
            "a service of the machine cannot run {program}, because {reason}; as root, copy it to \
             a folder that only root can change, such as /usr/local/bin, and run that copy"
        )))
    };
    let private = ["/home", "/root", "/Users", "/tmp", "/var/tmp"];
    let path = Path::new(program);
    if let Some(folder) = private.iter().find(|folder| path.starts_with(folder)) {
        return refuse(&format!("its account has no access to {folder}"));
    }
    match changeable_by_users(path)? {
        Some(open) => refuse(&format!("other users can change {}", open.display())),
        None => Ok(()),
    }
}

/// By default, all users can change a folder that was created elsewhere, such as `C:\Tools`.
fn check_on_windows(program: &str, program_files: &str) -> Result<()> {
    let folder = format!(r"{}\", program_files.to_lowercase());
    if !program.to_lowercase().starts_with(&folder) {
        return Err(usage(format!(
            "a service of the machine cannot run {program}, because other users may be able to \
             change it; copy it to a folder in {program_files}, and run that copy"
        )));
    }
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_service_of_the_machine_runs_no_program_that_users_can_replace() {
        check("/bin/sh").unwrap();
        for (program, reason) in [
            ("/home/ana/bin/manyhands", "no access to /home"),
            ("/dev/null", "other users can change /dev/null"),
        ] {
            let refusal = check(program).unwrap_err().to_string();
            assert!(refusal.contains(reason), "{refusal}");
        }
        let on_windows = |program| check_on_windows(program, r"C:\Program Files");
        on_windows(r"c:\program files\m\manyhands.exe").unwrap();
        for program in [r"C:\Tools\m.exe", r"C:\Program Files 2\m.exe"] {
            assert!(on_windows(program).is_err(), "{program}");
        }
    }
}
