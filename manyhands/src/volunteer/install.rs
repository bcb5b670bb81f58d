//! `volunteer install` and `uninstall`: a volunteer that starts with the login or the machine.
//!
//! The service runs `manyhands volunteer --config FILE`, so all options are in that file. An
//! invitation is used during the installation and is written nowhere.

mod connection;
mod launchd;
mod options;
mod program_file;
mod service;
mod systemd;
mod task_scheduler;

use super::join::{TargetArgs, membership, node_key, read_invitation};
use crate::failure::{Exit, usage, with_exit};
use crate::print::Printer;
use crate::small_file;
use anyhow::{Context as _, Result};
use clap::Args;
use platform::private_file::user_id;
use serde_json::json;
use service::{Service, text_of};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use submitter::connection::check_is_reachable;
use volunteer::Control;

pub(super) const INSTALL_EXAMPLES: &str = "Examples:\n  \
    manyhands volunteer install --url https://hands.example.org -- --slots 2 --name Ana\n  \
    sudo manyhands volunteer install --system --url https://hands.example.org --invitation lab3.invitation";
pub(super) const UNINSTALL_EXAMPLES: &str = "Examples:\n  \
    manyhands volunteer uninstall\n  \
    sudo manyhands volunteer uninstall --system";

#[derive(Debug, Args)]
pub(super) struct InstallArgs {
    #[command(flatten)]
    target: TargetArgs,
    /// Start with the machine, under a separate account; needs root or an administrator [default:
    /// start when you log in, under your account]
    #[arg(long, conflicts_with = "data")]
    system: bool,
    /// File with an invitation to a private group; it is used now and is not stored
    #[arg(long, value_name = "FILE")]
    invitation: Option<PathBuf>,
    /// Further options for the volunteer, as listed by `volunteer --help`
    #[arg(last = true, value_name = "OPTION")]
    options: Vec<OsString>,
}

#[derive(Debug, Args)]
pub(super) struct UninstallArgs {
    /// Remove the service that starts with the machine; needs root or an administrator
    #[arg(long)]
    system: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl InstallArgs {
    pub(super) async fn run(self) -> Result<()> {
        let target = &self.target;
        let mut settings = options::table(&self.options, self.system)?;
        let invitation = self.invitation.as_deref();
        let secret = invitation.map(|path| read_invitation(path, &target.url));
        let secret = secret.transpose()?;
        let ca = target.ca();
        let certificates = ca.as_deref().map(read_certificates).transpose()?;
        let program = own_program()?;
        if self.system {
            program_file::check(&program)?;
        }
        let service = service_of(&program, self.system)?;
        service.check_is_not_foreign()?;
        if cfg!(windows) {
            task_scheduler::check_is_literal(&program)?;
            task_scheduler::check_is_literal(&service.config())?;
        }
        let data = match &service.data {
            Some(data) => data.clone(),
            None => text_of(&target.data()?)?,
        };
        // The service would report a wrong address or an untrusted certificate only in its log.
        check_is_reachable(&target.url, ca.as_deref()).await?;

        service.make_folder()?;
        let key = node_key(Path::new(&data))?;
        // At once, so that the key belongs to the service even if the invitation is refused.
        service.hand_over()?;
        let member = match secret {
            Some(secret) => Some(target.accept(key, secret).await?),
            None => None,
        };
        for (name, value) in [
            ("url", Some(target.url.text())),
            ("data", Some(data.clone())),
            ("cache", service.cache.clone()),
            ("ca", certificates.as_ref().map(|_| service.ca())),
        ] {
            settings.extend(value.map(|value| (name.to_owned(), toml::Value::String(value))));
        }
        let config = format!("[volunteer]\n{settings}");
        let is_connected = start(&service, &config, certificates.as_deref(), &data).await?;
        let priority = settings.get("priority").and_then(toml::Value::as_str);
        if std::env::consts::OS == "linux" && priority == Some("normal") {
            eprintln!(
                "The unit still has the lowest CPUWeight. To raise it, use `systemctl edit`."
            );
        }

        let starts = if self.system { "boot" } else { "login" };
        let answer = json!({
            "service": service.name,
            "starts_at": starts,
            "connected": is_connected,
            "config": service.config(),
            "data": data,
            "node_key": key,
            "pool": member.as_ref().map(|member| &member.pool),
        });
        Printer::new(target.json).show(&answer, || {
            let (name, config) = (&service.name, service.config());
            let node = member.as_ref();
            let node = node.map_or_else(|| format!("node {key}"), membership);
            let state = if is_connected {
                format!("Installed and started {name}. It is connected, and starts again")
            } else {
                format!("Installed {name}, but it has not reported a connection. It starts")
            };
            format!("{state} at each {starts}.\noptions: {config}\ndata: {data}\n{node}")
        })
    }
}

impl UninstallArgs {
    pub(super) fn run(&self) -> Result<()> {
        let service = service_of(&own_program()?, self.system)?;
        if !service.is_installed() {
            let words = if self.system {
                "no volunteer is installed for this machine; omit --system to remove your own"
            } else {
                "no volunteer is installed for this user; add --system to remove the machine's"
            };
            return Err(with_exit(Exit::NotFound, words));
        }
        service.uninstall()?;
        let answer = json!({ "service": service.name, "removed": true });
        Printer::new(self.json).show(&answer, || {
            let name = &service.name;
            format!("Stopped and removed {name}. The volunteer's key and data are kept.")
        })
    }
}

/// Installs the service, and returns whether it has connected. If not, it stays and keeps trying.
async fn start(
    service: &Service,
    config: &str,
    certificates: Option<&[u8]>,
    data: &str,
) -> Result<bool> {
    let control = Control::of(Path::new(data));
    // The status of another volunteer would be taken for that of the service.
    let is_occupied = !service.is_installed() && matches!(control.is_running(), Ok(true));
    service.install(config, certificates)?;
    if is_occupied {
        eprintln!(
            "Warning: another volunteer is running in {data}. Stop it, so that the service can start."
        );
        return Ok(false);
    }
    eprintln!("Waiting for the service to connect…");
    let connected = connection::wait(&control, connection::TIMEOUT).await;
    if let Err(error) = &connected {
        eprintln!("Warning: {error:#}. {}", service.advice);
    }
    Ok(connected.is_ok())
}

fn own_program() -> Result<String> {
    text_of(&std::env::current_exe().context("cannot find this program's file")?)
}

/// The service for this machine's system. All three are compiled everywhere, so that their tests
/// run everywhere.
fn service_of(program: &str, is_system: bool) -> Result<Service> {
    let home = || text_of(&std::env::home_dir().context("this user has no home directory")?);
    Ok(match (std::env::consts::OS, is_system) {
        ("linux", false) => systemd::of_user(program, &home()?),
        ("linux", true) => systemd::of_machine(program, systemd::is_packaged(program)),
        ("macos", false) => launchd::of_user(program, &home()?, &user_id()?),
        ("macos", true) => launchd::of_machine(program),
        ("windows", false) => task_scheduler::of_user(program, &home()?, &user_id()?),
        ("windows", true) => task_scheduler::of_machine(program, &program_files()?),
        (other, _) => {
            return Err(usage(format!(
                "no service manager is known on {other}; have yours run: manyhands volunteer"
            )));
        }
    })
}

fn program_files() -> Result<String> {
    let folder = std::env::var_os("ProgramFiles").context("ProgramFiles is not set")?;
    text_of(Path::new(&folder))
}

/// Reads `--ca`, of which the service gets a copy that other users may be able to read.
fn read_certificates(path: &Path) -> Result<Vec<u8>> {
    let bytes = small_file::read(path)?;
    if String::from_utf8_lossy(&bytes).contains("PRIVATE KEY-----") {
        let path = path.display();
        return Err(usage(format!(
            "{path} contains a private key; give --ca a file with certificates only"
        )));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_private_key_is_not_copied_with_certificates() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "-----BEGIN CERTIFICATE-----").unwrap();
        assert!(read_certificates(file.path()).is_ok());
        std::fs::write(&file, "-----BEGIN EC PRIVATE KEY-----").unwrap();
        assert!(read_certificates(file.path()).is_err());
    }
}
