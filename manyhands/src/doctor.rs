//! `doctor`: checks a running coordinator, and says what to do about each fault.

mod checks;
mod ownership;
mod probe;

use super::config_file::ServerConfigArgs;
use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::failure::{Exit, with_exit};
use super::print::plain;
use super::servers::ReplayArgs;
use anyhow::Result;
use checks::{Finding, Observed, Severity};
use clap::{Args, Subcommand};
use platform::clock::Clock;
use platform::remote::address::Address;
use probe::{Probe, probe};
use submitter::error::ClientError;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands doctor --data ./data\n  \
    manyhands doctor --url https://hands.example.org --token-file admin.token --json\n  \
    manyhands doctor replay events.log";

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(super) struct DoctorArgs {
    #[command(subcommand)]
    command: Option<DoctorCommand>,
    #[command(flatten)]
    _config: ServerConfigArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Subcommand)]
enum DoctorCommand {
    /// Check an event log and replay who got which task
    #[command(before_help = "Examples:\n  manyhands doctor replay events.log")]
    #[command(hide = !cfg!(feature = "server"))]
    Replay(ReplayArgs),
}

impl DoctorArgs {
    pub(super) async fn run(self, console: &Console) -> Result<()> {
        if let Some(DoctorCommand::Replay(args)) = self.command {
            return tokio::task::spawn_blocking(move || args.replay()).await?;
        }
        let findings = self.examine(console).await?;
        let text = || findings.iter().map(lines).collect::<Vec<_>>().join("\n");
        self.coordinator.print().show(&findings, text)?;
        if findings.iter().any(|one| one.verdict == Severity::Failed) {
            return Err(with_exit(Exit::Failed, "a check has failed"));
        }
        Ok(())
    }

    async fn examine(&self, console: &Console) -> Result<Vec<Finding>> {
        let look = async |at: &Address| probe(at, self.coordinator.ca(at).as_deref()).await;
        // Other commands would wait for the end of an outage.
        let own = look(self.coordinator.url()).await;
        match own {
            Probe::Unavailable(cause) => return Ok(vec![checks::unavailable(cause)]),
            Probe::Expired => return Ok(vec![checks::expired()]),
            Probe::Certificate(_) | Probe::Nothing => {}
        }
        let session = self.coordinator.connect(console).await?;
        let health = match session.client.health().await {
            Err(ClientError::Refused(problem)) if problem.status == 503 => {
                return Ok(vec![checks::unavailable(problem.detail)]);
            }
            health => health?,
        };
        let now = Clock::System.now();
        let public = health.public_url.as_deref();
        let public = public.and_then(|url| url.parse::<Address>().ok());
        // A proxy has a certificate of its own.
        let shown = match &public {
            Some(public) if public.is_tls() => look(public).await,
            _ => own,
        };
        Ok(checks::all(&Observed {
            health,
            now,
            public,
            shown,
        }))
    }
}

fn lines(finding: &Finding) -> String {
    let verdict = match finding.verdict {
        Severity::Ok => "ok",
        Severity::Warning => "WARNING",
        Severity::Failed => "FAILED",
    };
    let first = format!("{verdict:<9}{:<13}{}", finding.check, plain(&finding.found));
    match finding.advice {
        Some(advice) => format!("{first}\n{:<22}{advice}", ""),
        None => first,
    }
}
