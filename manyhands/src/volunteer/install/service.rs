//! A service as files and commands, the same for all service managers, and how it is installed.

use crate::failure::usage;
use anyhow::{Context as _, Result, ensure};
use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

const CONFIG: &str = "volunteer.toml";
const RETRY_EVERY: Duration = Duration::from_millis(250);

/// Paths are text, because they are written into text files.
#[derive(Debug)]
pub(super) struct Service {
    /// What the service manager calls it.
    pub(super) name: String,
    /// Folder of the configuration file, with a separator at its end.
    pub(super) folder: String,
    /// Data directory of a service that has an account of its own.
    pub(super) data: Option<String>,
    /// Cache directory of such a service.
    pub(super) cache: Option<String>,
    /// File that describes the service to its manager.
    pub(super) definition_path: String,
    /// Contents of that file. `None` if the manager has one from a package.
    pub(super) definition: Option<Vec<u8>>,
    /// Commands that give the data directory and the key to the service's account.
    pub(super) grant: Vec<Step>,
    /// Commands that register and start the service, or restart it, once its files are written.
    pub(super) start: Vec<Step>,
    /// Commands that stop and unregister it.
    pub(super) stop: Vec<Step>,
    /// Tells the user how to find out why it does not connect.
    pub(super) advice: String,
}

/// A command of the system, found in the search path and run without a shell.
#[derive(Debug)]
pub(super) struct Step {
    words: Vec<String>,
    may_fail: bool,
    retries: u32,
}

impl Service {
    pub(super) fn config(&self) -> String {
        config_in(&self.folder)
    }

    /// The service's copy of `--ca`.
    pub(super) fn ca(&self) -> String {
        format!("{}ca.pem", self.folder)
    }

    pub(super) fn is_installed(&self) -> bool {
        Path::new(&self.config()).exists()
    }

    /// Refuses to replace a service of the same name that somebody has written or masked.
    pub(super) fn check_is_not_foreign(&self) -> Result<()> {
        let path = &self.definition_path;
        if !self.is_installed() && Path::new(path).exists() {
            return Err(usage(format!(
                "{path} was not written by this command; stop that service and move the file away"
            )));
        }
        Ok(())
    }

    pub(super) fn make_folder(&self) -> Result<()> {
        explained(std::fs::create_dir_all(&self.folder), &self.folder)
    }

    pub(super) fn hand_over(&self) -> Result<()> {
        run_all(&self.grant)
    }

    /// Writes the files and starts the service. A first installation that fails is undone.
    pub(super) fn install(&self, config: &str, certificates: Option<&[u8]>) -> Result<()> {
        let is_first = !self.is_installed();
        let installed = self.set_files(Some(config.as_bytes()), certificates);
        let installed = installed.and_then(|()| run_all(&self.start));
        if installed.is_err() && is_first {
            // The first error is the one to report.
            let _ = run_all(&self.stop);
            let _ = self.set_files(None, None);
        }
        installed
    }

    /// If the service cannot be stopped, its files stay, so that this can be repeated.
    pub(super) fn uninstall(&self) -> Result<()> {
        run_all(&self.stop)?;
        self.set_files(None, None)?;
        // This fails, as it should, if there are other files in it.
        let _ = std::fs::remove_dir(&self.folder);
        Ok(())
    }

    /// Writes the files of the service, or removes them if there is no `config`.
    fn set_files(&self, config: Option<&[u8]>, certificates: Option<&[u8]>) -> Result<()> {
        let definition = config.and(self.definition.as_deref());
        set_file(&self.definition_path, definition)?;
        set_file(&self.ca(), certificates)?;
        set_file(&self.config(), config)
    }
}

impl Step {
    pub(super) fn new(words: &[&str]) -> Self {
        Self {
            words: words.iter().copied().map(str::to_owned).collect(),
            may_fail: false,
            retries: 0,
        }
    }

    /// A command that fails if it has nothing to do, such as stopping what does not run.
    pub(super) fn optional(words: &[&str]) -> Self {
        Self {
            may_fail: true,
            ..Self::new(words)
        }
    }

    /// A command that fails until an earlier one has taken effect. It is tried for 30 seconds.
    pub(super) fn retried(words: &[&str]) -> Self {
        Self {
            retries: 120,
            ..Self::new(words)
        }
    }

    /// Returns what the command has printed.
    pub(super) fn run(&self) -> Result<String> {
        for _ in 0..self.retries {
            if let Ok(printed) = self.run_once() {
                return Ok(printed);
            }
            std::thread::sleep(RETRY_EVERY);
        }
        self.run_once()
    }

    fn run_once(&self) -> Result<String> {
        let (program, args) = self.words.split_first().expect("a command has a name");
        let mut command = Command::new(program);
        let output = command.args(args).stdin(Stdio::null()).output();
        let output = output.with_context(|| format!("cannot run {program}"))?;
        ensure!(
            self.may_fail || output.status.success(),
            "`{}` failed ({}): {}",
            self.words.join(" "),
            output.status,
            String::from_utf8_lossy(&output.stderr).trim()
        );
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

/// The configuration file in a [`Service::folder`].
pub(super) fn config_in(folder: &str) -> String {
    format!("{folder}{CONFIG}")
}

/// An absolute path as text that fits on a line of a file.
pub(super) fn text_of(path: &Path) -> Result<String> {
    let path = std::path::absolute(path)?;
    match path.to_str() {
        Some(text) if !text.contains(char::is_control) => Ok(text.to_owned()),
        _ => Err(usage(format!(
            "a service cannot use the path {}: it must be UTF-8 without control characters",
            path.display()
        ))),
    }
}

/// Text as the contents of an XML element (XML 1.0, section 2.4).
pub(super) fn xml_text(text: &str) -> String {
    let text = text.replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;")
}

fn run_all(steps: &[Step]) -> Result<()> {
    steps.iter().try_for_each(|step| step.run().map(drop))
}

fn set_file(path: &str, contents: Option<&[u8]>) -> Result<()> {
    let done = match contents {
        Some(bytes) => {
            let folder = Path::new(path).parent();
            let made = folder.map_or(Ok(()), std::fs::create_dir_all);
            made.and_then(|()| std::fs::write(path, bytes))
        }
        None => match std::fs::remove_file(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed,
        },
    };
    explained(done, path)
}

fn explained(done: io::Result<()>, path: &str) -> Result<()> {
    let is_denied = matches!(&done, Err(error) if error.kind() == ErrorKind::PermissionDenied);
    let advice = if is_denied {
        " (--system needs root or an administrator)"
    } else {
        ""
    };
    done.with_context(|| format!("cannot change {path}{advice}"))
}

/// The commands as lines, for tests.
#[cfg(test)]
pub(super) fn lines(steps: &[Step]) -> Vec<String> {
    steps.iter().map(|step| step.words.join(" ")).collect()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn only_a_retried_command_gets_a_second_attempt() {
        let folder = tempfile::tempdir().unwrap();
        let script = r#"test -e "$0" || { : > "$0"; exit 5; }"#;
        let [first, second] = ["a", "b"].map(|name| text_of(&folder.path().join(name)).unwrap());
        assert!(Step::new(&["sh", "-c", script, &first]).run().is_err());
        Step::retried(&["sh", "-c", script, &second]).run().unwrap();
    }
}
