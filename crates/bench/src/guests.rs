//! Benchmark of rewritten programs. Each kernel runs as it was compiled and as volunteers run it,
//! by turns in the same engine.

mod browser;
pub(crate) mod instructions;
mod native;
mod shown;
mod sizes;
mod wasmi;
mod wasmtime;

use ::tests::browser::Engine;
use browser::InBrowser;
use serde::Serialize;
use shared::guest::rewrite::{InjectedNames, RunnableModule, rewrite};
use sizes::Size;
use std::collections::BTreeMap;
use wasmi::InWasmi;
use wasmtime::InWasmtime;

/// The kernels, by their names in `programs/kernels`.
pub(crate) const KERNELS: [&str; 11] = [
    "sha256",
    "sieve",
    "fib",
    "matmul",
    "mandelbrot",
    "nbody",
    "sort",
    "btree",
    "edit-distance",
    "interpreter",
    "float-simd",
];
/// How often each form runs, by turns with the other. The shortest time counts.
const RUNS: usize = 9;
/// Approximate length of a run.
const RUN_MS: f64 = 150.0;
/// Runs of each form before it is measured, because engines compile code again that runs often.
const WARM_UPS: usize = 3;

/// Length of a kernel's output.
const CHECKSUM_DIGITS: usize = 16;

/// What is measured.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// The kinds of browsers, beside wasmi and wasmtime
    #[arg(long, value_enum, default_value_t = Browsers::Chromium)]
    engines: Browsers,
    /// Count machine instructions in wasmtime instead of timing, also for Python. Needs valgrind
    #[arg(long, conflicts_with = "engines")]
    pub(crate) instructions: bool,
    /// The process that --instructions starts under valgrind
    #[arg(long, hide = true, exclusive = true)]
    pub(crate) run_task: bool,
}

/// Kinds of browsers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Browsers {
    /// Chromium alone.
    Chromium,
    /// Chromium, Firefox and WebKit.
    All,
}

impl Browsers {
    const fn engines(self) -> &'static [Engine] {
        match self {
            Self::Chromium => &[Engine::Chromium],
            Self::All => &Engine::ALL,
        }
    }
}

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Figures by the engine's name.
    pub(crate) engines: BTreeMap<String, EngineFigures>,
    /// Sizes of programs by name, and of kernels as `kernel-NAME`.
    pub(crate) sizes: BTreeMap<String, Size>,
}

/// Figures of one engine.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct EngineFigures {
    /// Figures by the kernel's name.
    pub(crate) kernels: BTreeMap<String, KernelFigures>,
    /// Additional time of the rewritten form, percent: the geometric mean over all kernels.
    pub(crate) overhead_percent: f64,
}

/// Figures of one kernel. Of each pair, the first is the original form and the second the rewritten
/// one.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct KernelFigures {
    /// Time of the shortest run.
    pub(crate) run_ms: [f64; 2],
    /// Time before the first run.
    #[serde(flatten)]
    pub(crate) loading: Loading,
}

/// Time before the first run. Of each pair, the first is the original form and the second the
/// rewritten one.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct Loading {
    /// The shortest compilation (in browsers the mean of ten). Some engines compile more during the
    /// run.
    pub(crate) compile_ms: [f64; 2],
    /// The shortest instantiation (in browsers the mean of ten).
    pub(crate) instantiate_ms: [f64; 2],
}

impl Default for Loading {
    fn default() -> Self {
        Self {
            compile_ms: [f64::INFINITY; 2],
            instantiate_ms: [f64::INFINITY; 2],
        }
    }
}

impl Loading {
    fn keep_shorter(&mut self, compile_ms: [f64; 2], instantiate_ms: [f64; 2]) {
        for (shortest, ms) in [
            (&mut self.compile_ms, compile_ms),
            (&mut self.instantiate_ms, instantiate_ms),
        ] {
            for (shortest, ms) in shortest.iter_mut().zip(ms) {
                *shortest = shortest.min(ms);
            }
        }
    }
}

/// A kernel in both forms.
#[derive(Debug, Clone)]
struct Kernel {
    name: &'static str,
    /// The original, then the rewritten module.
    forms: [Vec<u8>; 2],
    names: InjectedNames,
}

/// One run: how long it took, ms, and what it printed.
struct Run {
    ms: f64,
    output: String,
}

/// An engine that runs kernels.
trait Runner {
    /// Compiles and instantiates a kernel.
    fn load(&mut self, kernel: &Kernel) -> Loading;
    /// Runs both forms of the loaded kernel, one after the other.
    fn run(&mut self, rounds: u32) -> [Run; 2];
}

/// Measures one engine after the other.
pub(crate) fn run(options: &Options) -> Figures {
    let kernels = KERNELS.map(kernel);
    let mut engines = BTreeMap::new();
    engines.insert("wasmi".to_owned(), measure(&mut InWasmi::new(), &kernels));
    let compiled = measure(&mut InWasmtime::new(), &kernels);
    engines.insert("wasmtime".to_owned(), compiled);
    for engine in options.engines.engines() {
        let mut runner = InBrowser::start(*engine, kernels.to_vec());
        engines.insert(engine.name().to_owned(), measure(&mut runner, &kernels));
    }
    let mut sizes =
        sizes::of_programs(&::tests::workspace().join("crates/bundle/embedded/programs"));
    for kernel in &kernels {
        sizes.insert(format!("kernel-{}", kernel.name), sizes::of(&kernel.forms));
    }
    Figures { engines, sizes }
}

fn kernel_module(name: &str) -> Vec<u8> {
    let folder = ::tests::workspace().join("target/programs/wasm32-wasip1/release");
    let path = folder.join(format!("kernel-{name}.wasm"));
    std::fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn kernel(name: &'static str) -> Kernel {
    let original = kernel_module(name);
    let rewritten = rewrite(&original).expect("a kernel can be rewritten");
    let runnable = RunnableModule::read(&rewritten.module).expect("what is rewritten can be run");
    Kernel {
        name,
        forms: [original, rewritten.module],
        names: runnable.names,
    }
}

fn measure(runner: &mut impl Runner, kernels: &[Kernel]) -> EngineFigures {
    let mut figures = BTreeMap::new();
    for kernel in kernels {
        figures.insert(kernel.name.to_owned(), measure_kernel(runner, kernel));
    }
    EngineFigures {
        overhead_percent: overhead_percent(figures.values()),
        kernels: figures,
    }
}

/// Additional time of the rewritten forms, percent: the geometric mean.
fn overhead_percent<'a>(kernels: impl Iterator<Item = &'a KernelFigures>) -> f64 {
    mean_overhead_percent(kernels.map(|kernel| kernel.run_ms))
}

/// How much the second of each pair exceeds the first, percent: the geometric mean.
fn mean_overhead_percent(pairs: impl Iterator<Item = [f64; 2]>) -> f64 {
    let (mut sum, mut count) = (0.0, 0.0);
    for [original, rewritten] in pairs {
        sum += (rewritten / original).ln();
        count += 1.0;
    }
    ((sum / count).exp() - 1.0) * 100.0
}

fn measure_kernel(runner: &mut impl Runner, kernel: &Kernel) -> KernelFigures {
    let loading = runner.load(kernel);
    for _ in 0..WARM_UPS {
        let _ = runner.run(1);
    }
    let [original, _] = runner.run(1);
    let rounds = rounds(original.ms);
    for _ in 0..WARM_UPS {
        let _ = runner.run(rounds);
    }
    let mut run_ms = [f64::INFINITY; 2];
    for _ in 0..RUNS {
        let runs = runner.run(rounds);
        let [original, rewritten] = runs.each_ref().map(|run| run.output.trim_end());
        assert_eq!(original.len(), CHECKSUM_DIGITS, "{}", kernel.name);
        assert_eq!(original, rewritten, "{}", kernel.name);
        for (shortest, run) in run_ms.iter_mut().zip(runs) {
            *shortest = shortest.min(run.ms);
        }
    }
    KernelFigures { run_ms, loading }
}

/// Number of rounds that take about [`RUN_MS`].
fn rounds(once_ms: f64) -> u32 {
    let mut rounds = 1;
    while f64::from(rounds) * once_ms < RUN_MS && rounds < 10_000 {
        rounds += 1;
    }
    rounds
}
