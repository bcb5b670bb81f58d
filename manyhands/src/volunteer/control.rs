//! `volunteer status`, `pause` and `resume`: control the volunteer that runs in a data directory.

use crate::data_args::DataArgs;
use crate::failure::{Exit, with_exit};
use crate::print::{Printer, plain};
use anyhow::Result;
use clap::Args;
use shared::text::plural::counted;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::time::{Instant, sleep};
use volunteer::{Control, PauseReason, Status, describe_progress};

/// How long to wait for the volunteer. It usually reacts within a second.
const TIMEOUT: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(50);

#[derive(Debug, Args)]
pub(super) struct ControlArgs {
    #[command(flatten)]
    data: DataArgs,
    /// The volunteer's configuration file, used to find its data directory
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl ControlArgs {
    pub(super) async fn show_status(&self) -> Result<()> {
        let data = self.data.directory_or("volunteer")?;
        self.print(&wait_for_status(&data, |_| true).await?)
    }

    /// Returns once the volunteer has reacted.
    pub(super) async fn set_paused(&self, is_paused: bool) -> Result<()> {
        let data = self.data.directory_or("volunteer")?;
        // Changes nothing unless a volunteer runs there.
        wait_for_status(&data, |_| true).await?;
        let requested = Control::of(&data).set_paused(is_paused);
        requested.map_err(|error| control_error(&data, &error))?;
        let has_reacted =
            |status: &Status| status.paused.contains(&PauseReason::Request) == is_paused;
        self.print(&wait_for_status(&data, has_reacted).await?)
    }

    fn print(&self, status: &Status) -> Result<()> {
        Printer::new(self.json).show(status, || describe(status))
    }
}

async fn wait_for_status(data: &Path, is_wanted: impl Fn(&Status) -> bool) -> Result<Status> {
    let (control, began) = (Control::of(data), Instant::now());
    let failed = |error: io::Error| control_error(data, &error);
    while began.elapsed() < TIMEOUT {
        if !control.is_running().map_err(failed)? {
            let message = format!(
                "no volunteer is running in {}; if yours has another data directory, give it with \
                 --data",
                data.display()
            );
            return Err(with_exit(Exit::NotFound, message));
        }
        if let Some(status) = control.status().map_err(failed)?
            && is_wanted(&status)
        {
            return Ok(status);
        }
        sleep(LOOK_EVERY).await;
    }
    let message = format!(
        "the volunteer in {} does not answer; it may be suspended, or its disk may be full",
        data.display()
    );
    Err(with_exit(Exit::Failed, message))
}

fn control_error(data: &Path, error: &io::Error) -> anyhow::Error {
    let data = data.display();
    if error.kind() == ErrorKind::PermissionDenied {
        let message = format!("only the owner of {data} can control its volunteer");
        return with_exit(Exit::Auth, message);
    }
    let message = format!("cannot control the volunteer in {data}: {error}");
    with_exit(Exit::Failed, message)
}

fn describe(status: &Status) -> String {
    let mut activity = if !status.paused.is_empty() {
        PauseReason::describe(&status.paused)
    } else if status.running + status.preparing > 0 {
        let slots = counted(status.slots, "slot");
        format!("computing on {} of {slots}", status.running)
    } else {
        "waiting for tasks".to_owned()
    };
    if let Some(progress) = status.progress {
        activity = format!("{activity}; {}", describe_progress(progress));
    }
    let link = if status.connected {
        "connected to"
    } else {
        "trying to reach"
    };
    format!(
        "{activity}\nnode {}, {link} {}\n{} verified since it started; credit {}",
        status.node_key,
        plain(&status.url),
        counted(status.verified, "task"),
        status.credit
    )
}
