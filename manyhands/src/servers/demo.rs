//! `demo`: a server on this machine with all that one person needs to try it: volunteers, Python,
//! and a sample picture that waits for their browser.

mod browser;

use super::line_of_server;
use super::serve::ServeArgs;
use crate::data_args::DataArgs;
use crate::failure::usage;
use anyhow::{Context as _, Result, ensure};
use clap::{Args, FromArgMatches as _};
use coordinator::app::Listening;
use shared::api::jobs::JobView;
use shared::text::plain::plain_lines;
use std::ffi::OsString;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use tokio::process::Command;
use tracing_subscriber::filter::LevelFilter;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands demo\n  \
    manyhands demo --port 8090 --data ./demo";

/// The port that all other commands use unless they are given another address.
const USUAL_PORT: u16 = 8080;
const VOLUNTEERS: u8 = 3;
/// The demo's volunteers are one vote short of this trust level's majority. So the sample waits for
/// the visitor, and each of their votes completes a tile.
const SAMPLE_TRUST: u8 = 2 * VOLUNTEERS + 1;
/// A browser does not compute its own jobs, so the sample has a key of its own.
const SAMPLE_KEY: &str = "demo-sample.key";

#[derive(Debug, Args)]
pub(crate) struct DemoArgs {
    /// Port on 127.0.0.1; 0 picks a free one
    #[arg(long, default_value_t = USUAL_PORT)]
    port: u16,
    /// Do not open a browser
    #[arg(long)]
    no_browser: bool,
    /// Do not publish the program that runs Python functions. Unless it was installed with this
    /// command, the first start has to download and build it
    #[arg(long)]
    no_python: bool,
    #[command(flatten)]
    data: DataArgs,
}

impl DemoArgs {
    pub(super) async fn run(self) -> Result<()> {
        let port = self.port;
        TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(|error| {
            usage(format!(
                "cannot use port {port} ({error}). Stop the server that has it, or choose another with --port"
            ))
        })?;
        let data = self.data.directory()?;
        let serve = self.serve_args(&data)?;
        serve.log.start_at(LevelFilter::ERROR);
        let greet = async |listening: &Listening, _| {
            let url = listening.url.clone();
            self.greet(listening, &OwnCommands { url, data }).await
        };
        serve.serve(greet).await
    }

    /// The demo is `serve` with these options, so either can continue with the data of the other.
    fn serve_args(&self, data: &Path) -> Result<ServeArgs> {
        let words: [OsString; 5] = [
            "serve".into(),
            format!("--listen=127.0.0.1:{}", self.port).into(),
            format!("--volunteers={VOLUNTEERS}").into(),
            "--data".into(),
            data.into(),
        ];
        let command = ServeArgs::augment_args(clap::Command::new("serve"));
        Ok(ServeArgs::from_arg_matches(
            &command.try_get_matches_from(words)?,
        )?)
    }

    async fn greet(&self, listening: &Listening, commands: &OwnCommands) -> Result<()> {
        let url = &listening.url;
        let sample = commands.offer_sample().await;
        sample.context("cannot post the sample picture")?;
        line_of_server(url).context("cannot print the demo's address")?;
        eprintln!(
            "The demo runs at {url}. Press \"Start computing\" there to help draw a picture, \
             or post a job of your own. Press Ctrl-C to stop."
        );
        eprintln!(
            "Its {VOLUNTEERS} volunteers run on this machine, so their votes are not independent."
        );
        if listening.address.port() != USUAL_PORT {
            eprintln!("Other commands need the option --url {url}");
        }
        if !cfg!(target_os = "linux") {
            eprintln!("On this system, programs are confined only by their WebAssembly engine.");
        }
        if !self.no_browser {
            browser::open(url);
        }
        if !self.no_python {
            commands.offer_python().await;
        }
        Ok(())
    }
}

/// Runs this program against the demo's server, as a user would.
#[derive(Debug)]
struct OwnCommands {
    url: String,
    data: PathBuf,
}

impl OwnCommands {
    /// Posts the sample, unless that of an earlier start is unfinished.
    async fn offer_sample(&self) -> Result<()> {
        let key = self.data.join(SAMPLE_KEY);
        if key.exists() {
            let mut list = self.command(&["job", "list", "--json"])?;
            let jobs: Vec<JobView> =
                serde_json::from_slice(&output(list.arg("--key").arg(&key)).await?)?;
            if jobs.iter().any(|job| !job.state.has_ended()) {
                return Ok(());
            }
        }
        let mut submit = self.command(&["job", "submit", "--program=fractal", "--range=0..64"])?;
        submit
            .args(["--title=A sample picture", "--show=result"])
            // Small enough that four votes on a tile take one laptop about a second.
            .args(["--arg=width=768", "--arg=height=512"])
            .args(["--fresh", "--no-trial"])
            .arg(format!("--trust={SAMPLE_TRUST}"))
            .arg("--key")
            .arg(&key);
        output(&mut submit).await.map(drop)
    }

    /// The rest of the demo works without Python, so a failure is only reported.
    async fn offer_python(&self) {
        if python_build::local::packaged().is_none() {
            eprintln!("Preparing Python. The first time, this downloads and builds it.");
        }
        let published = async { output(&mut self.command(&["program", "add-python"])?).await };
        match published.await {
            Ok(_) => eprintln!("Python functions are ready."),
            Err(error) => eprintln!(
                "Python functions are not available. Try again with `manyhands program add-python`. It said: {error:#}"
            ),
        }
    }

    fn command(&self, args: &[&str]) -> Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        command
            .args(args)
            .args(["--url", &self.url, "--data"])
            .arg(&self.data)
            // This process is the server, whatever had its address before.
            .arg("--accept-new-ledger")
            .env_remove("MANYHANDS_CLIENT")
            .env_remove("MANYHANDS_TOKEN_FILE")
            .stdin(Stdio::null())
            .kill_on_drop(true);
        Ok(command)
    }
}

/// The standard output of a command. If it fails, the error has its messages.
async fn output(command: &mut Command) -> Result<Vec<u8>> {
    let ran = command.output().await?;
    let messages = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{}", plain_lines(messages.trim()));
    Ok(ran.stdout)
}
