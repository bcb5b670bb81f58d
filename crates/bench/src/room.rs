//! Python jobs on thirty laptops, in real time: a real server, the real client, and stand-in
//! volunteers that wait instead of computing.

mod crowd;
mod downloads;
mod figures;
mod scenarios;
mod stand_in;
mod task;
mod user;

use crate::process::{Server, empty_folder};
use anyhow::{Context as _, Result, anyhow, ensure};
use clap::builder::PossibleValuesParser;
use downloads::Downloads;
use figures::{Figures, Log};
use futures_util::{StreamExt as _, stream};
use scenarios::{SCENARIOS, Scenario};
use std::cell::RefCell;
use std::net::SocketAddr;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};

/// Pause between two looks at the log.
const LOOK_EVERY: Duration = Duration::from_millis(50);

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Scenarios to run [default: all]
    #[arg(value_parser = PossibleValuesParser::new(SCENARIOS.iter().map(|(name, _)| *name)))]
    scenarios: Vec<String>,
    /// How many scenarios run side by side, each with its own server
    #[arg(long, default_value = "1")]
    at_once: NonZeroUsize,
    /// Neither trust the room nor preload the program in any scenario
    #[arg(long)]
    defaults: bool,
    /// Seed of the times of calls and visits
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

/// What the parts of a running scenario share.
struct Room {
    scenario: Scenario,
    folder: PathBuf,
    server: SocketAddr,
    downloads: Downloads,
    log: RefCell<Log>,
}

impl Room {
    async fn until(&self, holds: impl Fn(&Log) -> bool) {
        while !holds(&self.log.borrow()) {
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Prints each scenario as it ends. Fails at the end if one of them has failed.
pub(crate) async fn run(options: &Options, json: bool) -> Result<()> {
    eprintln!("The stand-ins invent their fuel, so all jobs run with --recompute 0.");
    let chosen = &options.scenarios;
    let starting = &Mutex::new(());
    let rows = SCENARIOS.iter();
    let rows = rows.filter(|(name, _)| chosen.is_empty() || chosen.iter().any(|one| one == name));
    let runs = rows.map(|&(name, flags)| async move {
        let scenario = Scenario::new(flags, options.seed, options.defaults);
        (name, Box::pin(measure(name, scenario, starting)).await)
    });
    let mut runs = stream::iter(runs).buffer_unordered(options.at_once.get());
    let mut failed = Vec::new();
    while let Some((name, measured)) = runs.next().await {
        if !measured
            .as_ref()
            .is_ok_and(|figures| figures.error.is_none())
        {
            failed.push(name);
        }
        match measured {
            Ok(figures) if json => println!("{}", serde_json::to_string(&figures)?),
            Ok(figures) => print!("{figures}"),
            Err(error) => eprintln!("{name}: cannot start: {error:#}"),
        }
    }
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

/// Starting a server and posting a job need a whole core, so scenarios take turns at `starting`.
async fn measure(name: &'static str, scenario: Scenario, starting: &Mutex<()>) -> Result<Figures> {
    let turn = starting.lock().await;
    let folder = empty_folder(&format!("bench-room/{name}"))?;
    let server = Server::serve(&folder.join("data"), &[]).await?;
    let room = Room {
        scenario,
        folder,
        server: server.address(),
        downloads: Downloads::new()?,
        log: RefCell::default(),
    };
    room.log.borrow_mut().home_slots = f64::from(room.scenario.home) * room.scenario.slowdown;
    user::publish(&room).await?;
    drop(turn);
    let user = async {
        crowd::gather(&room).await?;
        let turn = starting.lock().await;
        eprintln!("{name} begins; logs are in {}", room.folder.display());
        let watch = async {
            let mut turn = Some(turn);
            loop {
                sleep(LOOK_EVERY).await;
                let mut log = room.log.borrow_mut();
                log.sample();
                drop(turn.take_if(|_| !log.first_seats.is_empty()));
            }
        };
        let limit = Duration::from_mins(room.scenario.minutes);
        tokio::select! {
            ended = timeout(limit, user::run_maps(&room)) => ended.context("unfinished")?,
            never = watch => never,
        }
    };
    let ended: Result<()> = tokio::select! {
        ended = Box::pin(user) => ended,
        left = Box::pin(crowd::attend(&room)) => left.and(Err(anyhow!("all volunteers have left"))),
    };
    let figures = room
        .log
        .borrow()
        .figures(name, room.scenario.target, ended.err());
    Ok(figures)
}
