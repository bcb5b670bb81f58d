//! Benchmark of other people's tools and packages. A new browser and a new native volunteer vote on
//! every task together, and the outputs must be those of the tool's ordinary run.

mod inputs;
mod python;
mod tools;

use crate::process::target;
use crate::volunteer_pair::{NEW, VolunteerPair, with_cpu_s};
use ::tests::command_line::manyhands;
use anyhow::{Context as _, Result, ensure};
use clap::builder::PossibleValuesParser;
use serde::Serialize;
use shared::ids::Digest;
use std::fmt::{self, Display, Formatter};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use tools::{TOOLS, Tasks, Tool};

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The tools to measure [default: all]
    #[arg(value_parser = PossibleValuesParser::new(names()))]
    tools: Vec<String>,
    /// Tasks of each job
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u8).range(1..))]
    tasks: u8,
}

fn names() -> Vec<&'static str> {
    let tools = TOOLS.iter().map(|tool| tool.name);
    tools
        .chain(python::FUNCTIONS)
        .chain(python::ANALYSES)
        .collect()
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures(Vec<Measured>);

#[derive(Debug, Serialize)]
struct Measured {
    tool: &'static str,
    ordinary_cpu_s: f64,
    /// All processes of both volunteers, with their transfers and compiling. For an analysis,
    /// a warm-up has done most of these two.
    volunteers_cpu_s: f64,
    /// Volunteer cores that equal one core with the ordinary tool.
    cores: f64,
    /// The same for Dask's local cluster, which runs each task once and checks nothing.
    dask_cores: Option<f64>,
}

impl Measured {
    fn new(tool: &'static str, ordinary_cpu_s: f64, volunteers_cpu_s: f64) -> Self {
        Self {
            tool,
            ordinary_cpu_s,
            volunteers_cpu_s,
            cores: volunteers_cpu_s / ordinary_cpu_s,
            dask_cores: None,
        }
    }
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "tool         ordinary CPU  volunteers' CPU  volunteer cores for one  Dask's"
        )?;
        self.0.iter().try_for_each(|row| {
            let Measured {
                tool,
                ordinary_cpu_s,
                volunteers_cpu_s,
                cores,
                dask_cores,
            } = row;
            let dask = dask_cores.map_or_else(String::new, |cores| format!("{cores:8.1}"));
            writeln!(
                f,
                "{tool:12} {ordinary_cpu_s:10.1} s {volunteers_cpu_s:14.1} s {cores:24.1}{dask}"
            )
        })
    }
}

pub(crate) fn run(options: &Options) -> Result<Figures> {
    let is_chosen =
        |name: &str| options.tools.is_empty() || options.tools.iter().any(|one| one == name);
    let tools = TOOLS.iter().filter(|tool| is_chosen(tool.name));
    let tools = tools.map(|tool| measure(tool, options.tasks).context(tool.name));
    let functions = python::FUNCTIONS.into_iter().chain(python::ANALYSES);
    let functions = functions.filter(|name| is_chosen(name));
    let rows =
        tools.chain(functions.map(|name| python::measure(name, options.tasks).context(name)));
    Ok(Figures(rows.collect::<Result<_>>()?))
}

fn measure(tool: &Tool, tasks: u8) -> Result<Measured> {
    let folder = target("workloads")?.join(tool.name);
    install(tool, &folder)?;
    eprintln!("{}: the ordinary run", tool.name);
    let (expected, ordinary_cpu_s) = with_cpu_s(|| run_ordinarily(tool, &folder, tasks))?;
    eprintln!("{}: the volunteers", tool.name);
    let volunteers_cpu_s = run_as_job(tool, &folder, tasks)?;
    ensure!(
        hashes_below(&folder.join("results"))? == expected,
        "the outputs in {}/results differ from those of the ordinary run",
        folder.display()
    );
    Ok(Measured::new(tool.name, ordinary_cpu_s, volunteers_cpu_s))
}

/// Keeps what the same commands have installed before.
fn install(tool: &Tool, folder: &Path) -> Result<()> {
    let (commands, mark) = (tool.install.join("\n"), folder.join("installed"));
    let mut state = commands.clone();
    if tool.module.contains("--run") {
        // Make would keep the objects of another version of our compiler.
        state.push_str(&Digest::of(&fs::read(manyhands())?).to_string());
    }
    if fs::read_to_string(&mark).ok().as_ref() != Some(&state) {
        eprintln!("{}: installing", tool.name);
        make_empty(folder)?;
        shell(folder, &commands)?;
        fs::write(mark, state)?;
    }
    shell(folder, tool.module)?;
    if let Some((name, content)) = tool.made_file {
        fs::write(folder.join(name), content())?;
    }
    Ok(())
}

/// Writes the inputs and runs the tasks one after the other. Returns the hashes of their outputs.
fn run_ordinarily(tool: &Tool, folder: &Path, tasks: u8) -> Result<Vec<Digest>> {
    make_empty(&folder.join("in"))?;
    let mut outputs = Vec::new();
    for task in 1..=tasks {
        let args = match tool.tasks {
            Tasks::Seeds => tool.args.replace("{seed}", &task.to_string()),
            Tasks::Files(ending, content) => {
                let name = format!("in/{task}.{ending}");
                fs::write(folder.join(&name), content(task.into()))?;
                tool.args.replace("{}", &name)
            }
        };
        make_empty(&folder.join("out"))?;
        shell(folder, &format!("{} {args} > out/stdout", tool.ordinary))?;
        let made = hashes_below(&folder.join("out"))?;
        ensure!(!made.is_empty(), "the ordinary run has no output");
        outputs.extend(made);
    }
    outputs.sort();
    Ok(outputs)
}

/// Returns the volunteers' CPU time.
fn run_as_job(tool: &Tool, folder: &Path, tasks: u8) -> Result<f64> {
    let volunteers = VolunteerPair::start(NEW);
    let cluster = &volunteers.cluster;
    let input = match tool.tasks {
        Tasks::Seeds => format!("--sweep seed=1..{}", u16::from(tasks) + 1),
        Tasks::Files(..) => "--input in --split files".to_owned(),
    };
    let (url, Tool { flags, args, .. }) = (cluster.url(), tool);
    let line = format!(
        "job submit --url {url} --program tool.wasm {input} {flags} --wait --output-dir results -- {args}"
    );
    let mut submit = cluster
        .user
        .command(&line.split_whitespace().collect::<Vec<_>>());
    make_empty(&folder.join("results"))?;
    submit.current_dir(folder).stdout(std::io::stderr());
    let (status, cpu) = volunteers.with_cpu(|| Ok(submit.status()?))?;
    ensure!(status.success(), "the job has failed");
    Ok(cpu.total_s())
}

/// Sorted hashes of the files that are not empty.
fn hashes_below(folder: &Path) -> Result<Vec<Digest>> {
    let mut hashes = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            hashes.extend(hashes_below(&path)?);
        } else if path.metadata()?.len() > 0 {
            hashes.push(Digest::of(&fs::read(path)?));
        }
    }
    hashes.sort();
    Ok(hashes)
}

fn make_empty(folder: &Path) -> std::io::Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder)?;
    }
    fs::create_dir_all(folder)
}

fn shell(folder: &Path, commands: &str) -> Result<()> {
    let ran = Command::new("sh")
        .args(["-euc", commands])
        .current_dir(folder)
        .env("MANYHANDS", manyhands())
        .env("MANYHANDS_DATA", folder.with_file_name("data"))
        .stdin(Stdio::null())
        .output()?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{commands}\n{said}");
    Ok(())
}
