//! Other people's scripts on a native volunteer and in Chromium, beside node.

use crate::volunteer_pair::{NEW, VolunteerPair, with_cpu_s};
use ::tests::command_line::words;
use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Follows the script in node, and runs a task for each argument. It is valid in a module too.
const WRAPPER: &str = r"
(async () => {
  for (const line of process.argv.slice(2)) {
    for (const output of await mapLines([line])) console.log(output);
  }
})();
";
const SUBMIT: &str =
    "job submit --split lines:count=1 --no-trial --fresh --recompute 0 --wait --quiet";

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Measure these scripts instead. Each has a function mapLines, and beside it a file of the same
    /// name with the ending .txt. Each line of that is a task
    #[arg(value_name = "SCRIPT")]
    pub(crate) scripts: Vec<PathBuf>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    /// The first script, on volunteers that have never run JavaScript.
    on_new_volunteers: Measured,
    scripts: Vec<Measured>,
}

/// The CPU time of all processes of each volunteer is a multiple of node's.
#[derive(Debug, Serialize)]
struct Measured {
    script: String,
    node_cpu_s: f64,
    native: f64,
    browser: f64,
}

pub(crate) fn run(options: &Options) -> Result<Figures> {
    let volunteers = VolunteerPair::start(NEW);
    let (_, node_start_s) = with_cpu_s(|| in_node("", Path::new("."), ""))?;
    let measure = |script: &PathBuf| {
        measure(script, &volunteers, node_start_s).with_context(|| script.display().to_string())
    };

    let first = options.scripts.first().context("name a script")?;
    Ok(Figures {
        on_new_volunteers: measure(first)?,
        scripts: options.scripts.iter().map(measure).collect::<Result<_>>()?,
    })
}

fn measure(script: &Path, volunteers: &VolunteerPair, node_start_s: f64) -> Result<Measured> {
    let script = std::path::absolute(script)?;
    let input = script.with_extension("txt");
    let folder = script.parent().context("it lies in no folder")?;
    let name = script.file_stem().unwrap_or_default().display().to_string();
    eprintln!("{name}");

    let source = fs::read_to_string(&script)?;
    let lines = fs::read_to_string(&input).context("cannot read its input")?;
    let (expected, node_cpu_s) = with_cpu_s(|| in_node(&source, folder, &lines))?;
    let node_cpu_s = node_cpu_s - node_start_s;

    let mut submit = volunteers.cluster.user.command(&words(SUBMIT));
    submit.arg("--url").arg(volunteers.cluster.url());
    submit.arg("--function").arg(&script);
    submit.arg("--input").arg(&input);
    let (ran, cpu) = volunteers.with_cpu(|| Ok(submit.stderr(Stdio::inherit()).output()?))?;
    ensure!(ran.status.success(), "the job has failed");
    ensure!(ran.stdout == expected, "the result differs from node's");

    Ok(Measured {
        script: name,
        node_cpu_s,
        native: cpu.native_s / node_cpu_s,
        browser: cpu.browser_s / node_cpu_s,
    })
}

/// Returns the output. Node resolves the imports of its standard input from `folder`.
fn in_node(source: &str, folder: &Path, lines: &str) -> Result<Vec<u8>> {
    let mut node = Command::new("node");
    node.arg("-").args(lines.lines()).current_dir(folder);
    let mut node = node.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    write!(
        node.stdin.take().expect("it is piped"),
        "{source};{WRAPPER}"
    )?;

    let ran = node.wait_with_output()?;
    ensure!(ran.status.success(), "it has failed in node");
    Ok(ran.stdout)
}

impl Figures {
    fn geometric_mean(&self, of: impl Fn(&Measured) -> f64) -> f64 {
        let logarithms = self.scripts.iter().map(|measured| of(measured).ln());
        let count = u32::try_from(self.scripts.len()).unwrap_or(u32::MAX);
        (logarithms.sum::<f64>() / f64::from(count)).exp()
    }
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "CPU time as a multiple of node's")?;
        writeln!(f, "{:40}    native  Chromium      node", "")?;
        for measured in &self.scripts {
            measured.write_row(f, "")?;
        }

        let native = self.geometric_mean(|measured| measured.native);
        let browser = self.geometric_mean(|measured| measured.browser);
        writeln!(f, "{:40}{native:10.1}{browser:10.1}", "geometric mean")?;
        self.on_new_volunteers.write_row(f, " on new volunteers")
    }
}

impl Measured {
    fn write_row(&self, f: &mut Formatter<'_>, remark: &str) -> fmt::Result {
        let name = format!("{}{remark}", self.script);
        write!(f, "{name:40}{:10.1}{:10.1}", self.native, self.browser)?;
        writeln!(f, "{:8.2} s", self.node_cpu_s)
    }
}
