//! Opens an address in the user's browser, which stays open when Ctrl-C ends the demo.

const NO_BROWSER: &str = "No browser could be started. Open the address yourself.";

#[cfg(windows)]
pub(super) fn open(url: &str) {
    if opener::open_browser(url).is_err() {
        eprintln!("{NO_BROWSER}");
    }
}

/// Returns at once, because `xdg-open` may run for as long as the browser does.
#[cfg(unix)]
pub(super) fn open(url: &str) {
    let usual: &[&str] = if cfg!(target_os = "macos") {
        &["open"]
    } else {
        // Under WSL, the second one starts the browser of Windows.
        &["xdg-open", "wslview"]
    };
    let mut programs: Vec<_> = std::env::var_os("BROWSER").into_iter().collect();
    programs.extend(usual.iter().map(std::ffi::OsString::from));

    let url = url.to_owned();
    tokio::spawn(async move {
        for program in programs {
            if succeeds(&program, url.as_ref()).await {
                return;
            }
        }
        eprintln!("{NO_BROWSER}");
    });
}

#[cfg(unix)]
async fn succeeds(program: &std::ffi::OsStr, argument: &std::ffi::OsStr) -> bool {
    use std::process::Stdio;

    let mut command = tokio::process::Command::new(program);
    command
        .arg(argument)
        // The terminal sends Ctrl-C to our whole process group.
        .process_group(0)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    command.status().await.is_ok_and(|status| status.success())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_browser_has_its_own_process_group_and_its_failure_is_noticed() {
        let script = tempfile::NamedTempFile::new().unwrap();
        // Succeeds if there is a process group with the shell's id.
        std::fs::write(&script, "kill -s 0 -- -$$").unwrap();
        for (program, expected) in [("sh", true), ("false", false), ("/no/browser", false)] {
            let succeeded = succeeds(program.as_ref(), script.path().as_os_str()).await;
            assert_eq!(succeeded, expected, "{program}");
        }
    }
}
