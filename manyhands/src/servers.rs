//! Commands that need the feature `server`. Without it, `no_servers.rs` takes this module's place.

mod backup;
mod blob_args;
mod copy_progress;
mod demo;
mod log;
mod referee;
mod replay;
mod restore;
mod serve;
mod storage;

pub(super) use replay::ReplayArgs;

use crate::print::write_line;
use anyhow::Result;
use clap::Subcommand;
use std::io;
use std::sync::Arc;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

#[derive(Debug, Subcommand)]
pub(super) enum ServerCommand {
    /// Try Manyhands alone: start a server with its own volunteers, and open it in your browser
    #[command(before_help = demo::EXAMPLES)]
    Demo(demo::DemoArgs),
    /// Run a coordinator
    #[command(before_help = serve::EXAMPLES)]
    Serve(Box<serve::ServeArgs>),
    /// Run a storage node, which keeps and countersigns a ledger
    #[command(before_help = storage::EXAMPLES)]
    Storage(Box<storage::StorageArgs>),
    /// Back up a data directory to one file, even while it is in use
    #[command(before_help = backup::EXAMPLES)]
    Backup(backup::BackupArgs),
    /// Restore a data directory from a backup
    #[command(before_help = restore::EXAMPLES)]
    Restore(restore::RestoreArgs),
    /// Run one task for the coordinator that started this process
    #[command(hide = true, before_help = referee::EXAMPLES)]
    Referee(referee::RefereeArgs),
}

impl ServerCommand {
    pub(super) const fn is_referee(&self) -> bool {
        matches!(self, Self::Referee(_))
    }

    pub(super) async fn run(self) -> Result<()> {
        match self {
            Self::Demo(args) => args.run().await,
            Self::Serve(args) => args.run().await,
            Self::Storage(args) => args.run().await,
            Self::Backup(args) => args.run().await,
            Self::Restore(args) => args.run().await,
            Self::Referee(_) => referee::run(),
        }
    }
}

/// Prints what a server says at its start. The server goes on if the reader has closed the pipe:
/// a script often reads no more than the address.
fn line_of_server(text: &str) -> Result<()> {
    match write_line(text) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => Ok(written?),
    }
}

/// Notifies on SIGHUP, which `systemctl reload` sends when a certificate was renewed. If SIGHUP
/// means that the terminal was closed, the process stops cleanly instead.
#[cfg(unix)]
fn reload_on_signal(stop: CancellationToken) -> Result<Arc<Notify>> {
    use std::io::IsTerminal as _;
    let reload = Arc::new(Notify::new());
    let told = reload.clone();
    let mut hangup = crate::signals::listen(tokio::signal::unix::SignalKind::hangup())?;
    let has_terminal = || io::stdin().is_terminal() || io::stderr().is_terminal();
    let began_with_one = has_terminal();
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            if began_with_one && !has_terminal() {
                stop.cancel();
            } else {
                told.notify_one();
            }
        }
    });
    Ok(reload)
}

/// Windows has no such signal, so a renewed certificate needs a restart.
#[cfg(windows)]
#[expect(clippy::unnecessary_wraps, reason = "has the signature for Unix")]
fn reload_on_signal(_stop: CancellationToken) -> Result<Arc<Notify>> {
    Ok(Arc::default())
}
