//! The time of a job on simulated volunteers behind a slow network, beside the least possible.

use crate::job::{self, Load};
use crate::node::{Timing, Volunteers};
use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use anyhow::Result;
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

const LOAD: Load = Load {
    volunteers: 64,
    tasks: 1_000,
    trust: 3,
};
const TIMING: Timing = Timing {
    task: Duration::from_secs(1),
    delay: Duration::from_millis(50),
};

#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    /// From the submission until the last certificate is on the ledger.
    seconds: f64,
    /// If a majority ran each task, nobody else did, and nothing else took time.
    ideal_seconds: f64,
    executions_per_task: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Timing { task, delay } = TIMING;
        writeln!(
            f,
            "{LOAD}; one slot each, tasks of {task:?}, {delay:?} each way"
        )?;
        let beyond = (self.seconds / self.ideal_seconds - 1.0) * 100.0;
        let rows = [
            row("time of the job", self.seconds, "s"),
            row("ideal", self.ideal_seconds, "s"),
            row("beyond the ideal", beyond, "%"),
            row(
                "executions for 100 tasks",
                self.executions_per_task * 100.0,
                "",
            ),
        ];
        write_rows(f, &rows)
    }
}

pub(crate) async fn run() -> Result<Figures> {
    let folder = empty_folder("bench-makespan")?;
    let server = Server::serve(&folder.join("data"), &[]).await?;
    let client = job::client(&server, &folder).await?;
    let program = job::publish(&client).await?;
    let volunteers = Volunteers::start_timed(server.address(), LOAD.volunteers, TIMING).await?;
    let (seconds, _) = job::measure(&server, &client, &program, LOAD).await?;
    let done = volunteers.stop().await?;
    server.stop().await?;
    let runs = LOAD.tasks * u32::from(LOAD.trust / 2 + 1);
    Ok(Figures {
        seconds,
        ideal_seconds: (TIMING.task * runs.div_ceil(LOAD.volunteers)).as_secs_f64(),
        executions_per_task: f64::from(done.assignments) / f64::from(LOAD.tasks),
    })
}
