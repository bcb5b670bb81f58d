//! Counts the machine instructions that rewriting adds in wasmtime, with valgrind's cachegrind.
//! Unlike times, counts are repeatable, also on a virtual machine without performance counters.

use super::wasmtime::run_module;
use super::{KERNELS, kernel_module, mean_overhead_percent, native};
use crate::functions::python_jobs;
use crate::table::{row, write_rows};
use ::wasmtime::{Engine, Module};
use anyhow::{Context as _, Result, ensure};
use guest_runner::jit_config;
use serde::{Deserialize, Serialize};
use shared::guest::rewrite::{InjectedNames, RunnableModule, optimise, rewrite};
use shared::guest::wasi::{Wasi, WasiConfig};
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::process::Command;

/// Cranelift's settings for instructions that valgrind cannot run (`infer_native_flags` in
/// cranelift-native).
const UNSUPPORTED_ON_X86: [&str; 7] = [
    "has_avx_vnni",
    "has_avx512bitalg",
    "has_avx512dq",
    "has_avx512f",
    "has_avx512vbmi",
    "has_avx512vl",
    "has_avx512vnni",
];
// Files that the process under valgrind reads.
const CODE: &str = "code";
const TASK: &str = "task.json";

/// Instructions of the original module, the rewritten one, and the rewritten one after `optimise`.
type Counts = [f64; 3];

/// What was counted.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    kernels: BTreeMap<&'static str, Counts>,
    /// Jobs of `bench functions`.
    python: BTreeMap<&'static str, Counts>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Task {
    args: Vec<String>,
    stdin: String,
    common: Option<String>,
    /// Only a rewritten module has them.
    names: Option<InjectedNames>,
}

pub(crate) fn run() -> Result<Figures> {
    let mut kernels = BTreeMap::new();
    for name in KERNELS {
        let [idle, task] = ["0", "1"].map(|rounds| Task {
            args: vec![rounds.to_owned()],
            ..Task::default()
        });
        kernels.append(&mut count(&kernel_module(name), &idle, &[(name, task)])?);
    }
    let jobs = python_jobs()?;
    let task = |stdin| Task {
        args: vec!["map".to_owned(), "code=".to_owned()],
        stdin,
        common: Some(jobs.script.to_owned()),
        names: None,
    };
    let tasks = jobs.inputs.map(|(name, input)| (name, task(input)));
    let idle = task(jobs.idle_input.to_owned());
    let python = count(&fs::read(jobs.module)?, &idle, &tasks)?;
    Ok(Figures { kernels, python })
}

/// Counts the instructions of each task, less those of a task that only starts and ends.
fn count(
    original: &[u8],
    idle: &Task,
    tasks: &[(&'static str, Task)],
) -> Result<BTreeMap<&'static str, Counts>> {
    let rewritten = rewrite(original)?.module;
    let names = RunnableModule::read(&rewritten)?.names;
    let optimised = optimise(&rewritten)?;
    let forms = [
        (original, None),
        (&rewritten, Some(names.clone())),
        (&optimised, Some(names)),
    ];
    let folder = ::tests::workspace().join("target/instructions");
    fs::create_dir_all(&folder)?;
    let (mut counts, mut outputs) = (BTreeMap::<_, Counts>::new(), BTreeMap::new());
    for (form, (module, names)) in forms.into_iter().enumerate() {
        let code = engine().precompile_module(module);
        fs::write(folder.join(CODE), code.expect("wasmtime takes it"))?;
        let run = |task: &Task| {
            let names = names.clone();
            under_valgrind(
                &folder,
                &Task {
                    names,
                    ..task.clone()
                },
            )
        };
        let (start, _) = run(idle)?;
        for (name, task) in tasks {
            let (count, output) = run(task)?;
            let first = outputs.entry(name).or_insert_with(|| output.clone());
            ensure!(
                *first == output,
                "the forms of {name} print different results"
            );
            let slot = counts.entry(*name).or_default().get_mut(form);
            *slot.context("there are three forms")? = count - start;
        }
    }
    fs::remove_dir_all(folder)?;
    Ok(counts)
}

/// Runs [`run_task`] in a new process. Returns its instructions and its output.
fn under_valgrind(folder: &Path, task: &Task) -> Result<(f64, Vec<u8>)> {
    fs::write(folder.join(TASK), serde_json::to_vec(task)?)?;
    let ran = Command::new("valgrind")
        .args([
            "--tool=cachegrind",
            "--cache-sim=no",
            "--cachegrind-out-file=counts",
        ])
        .arg(std::env::current_exe()?)
        .args(["guests", "--run-task"])
        .current_dir(folder)
        .output()
        .context("cannot start valgrind")?;
    ensure!(
        ran.status.success(),
        "{}",
        String::from_utf8_lossy(&ran.stderr)
    );
    let counts = fs::read_to_string(folder.join("counts"))?;
    let total = counts
        .lines()
        .find_map(|line| line.strip_prefix("summary:"));
    let total = total.context("cachegrind wrote no summary")?;
    Ok((total.trim().parse()?, ran.stdout))
}

/// Runs the task that [`count`] has put into the working directory, and prints its output.
#[expect(unsafe_code, reason = "wasmtime cannot check machine code")]
pub(crate) fn run_task() -> Result<()> {
    let task: Task = serde_json::from_slice(&fs::read(TASK)?)?;
    // SAFETY: the file is the unchanged output of `precompile_module`.
    let module = unsafe { Module::deserialize_file(&engine(), CODE) };
    let mut argv = vec![b"program".to_vec()];
    argv.extend(task.args.into_iter().map(String::into_bytes));
    let wasi = Wasi::new(WasiConfig {
        argv,
        stdin: task.stdin.into_bytes().into(),
        common: task.common.map(|text| text.into_bytes().into()),
        ..native::config(0)
    });
    let run = run_module(module.expect("this engine made it"), task.names, wasi);
    Ok(io::stdout().write_all(run.output.as_bytes())?)
}

/// The engine of volunteers, limited to instructions that valgrind knows.
#[expect(unsafe_code, reason = "wasmtime does not check Cranelift's settings")]
fn engine() -> Engine {
    let mut config = jit_config();
    if cfg!(target_arch = "x86_64") {
        for setting in UNSUPPORTED_ON_X86 {
            // SAFETY: code that uses fewer extensions runs on the same processors.
            unsafe { config.cranelift_flag_set(setting, "false") };
        }
    }
    Engine::new(&config).expect("this machine has the JIT")
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (title, counts) in [("kernels", &self.kernels), ("Python", &self.python)] {
            writeln!(
                f,
                "{title:<16}{:>16}{:>12}{:>12}",
                "original", "rewritten", "optimised"
            )?;
            for (name, [original, rewritten, optimised]) in counts {
                let [rewritten, optimised] =
                    [rewritten, optimised].map(|count| (count / original - 1.0) * 100.0);
                writeln!(
                    f,
                    "  {name:<14}{original:>16.0}{rewritten:>+10.1} %{optimised:>+10.1} %"
                )?;
            }
            let mean =
                |pair: fn(&Counts) -> [f64; 2]| mean_overhead_percent(counts.values().map(pair));
            write_rows(
                f,
                &[
                    row(
                        "geometric mean, rewritten",
                        mean(|counts| [counts[0], counts[1]]),
                        "%",
                    ),
                    row(
                        "geometric mean, optimised",
                        mean(|counts| [counts[0], counts[2]]),
                        "%",
                    ),
                ],
            )?;
        }
        Ok(())
    }
}
