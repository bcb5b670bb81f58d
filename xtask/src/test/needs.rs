//! Installs and builds the prerequisites of tests.

use super::{Engines, build_with_lints};
use crate::cargo::{self, compiled_once};
use crate::programs::TARGET;
use crate::step::step;
use crate::{
    axe, build, client_only, dist, emulators, examples, harness, javascript, node_client, python,
    python_runtime, tools, wheels,
};
use anyhow::{Context as _, Result, ensure};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::Command;

/// Packages whose unit tests also run as guests.
const RULES: [&str; 5] = [
    "guest-abi",
    "page-protocol",
    "private-sums",
    "shared",
    "submitter-core",
];
/// Versions of Python, with the variables that name their environments.
const OTHER_PYTHONS: [(&str, &str); 2] = [
    ("MANYHANDS_OLDEST_PYTHON", "3.10"),
    ("MANYHANDS_NEWEST_PYTHON", "3.15"),
];

/// A prerequisite of tests. They are prepared in this order, and those after `Pages` use the binary.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Postgres,
    /// Browsers, their drivers, and axe-core.
    Browsers,
    Curl,
    /// Any Python that can check signatures.
    Python,
    /// This machine's Python with the packages of the tests.
    PythonEnvironment,
    /// The oldest and the newest Python that the client supports.
    OtherPythons,
    /// scipy, pandas, scikit-learn and matplotlib for WebAssembly.
    ScientificWheels,
    Clang,
    Compilers,
    BuildSystems,
    Go,
    /// What the tests of `clients/javascript` use: its packages from npm, and ps.
    NodeModules,
    /// The command, for `examples/rust-function`.
    WasmBindgen,
    /// The examples in Rust, built as the guides show.
    Examples,
    /// The program `javascript`, built from its source.
    Javascript,
    RulesInWasm,
    /// The current pages, embedded in the binary and the test programs.
    Pages,
    PythonProgram,
    Numpy,
    /// The tarball, the Debian package, the wheel and the npm package.
    Packages,
    /// The binary without the feature `server`.
    ClientOnly,
    /// The whole binary under Wine, with Python for Windows, and for aarch64 under qemu.
    Emulators,
}

impl Need {
    /// This prerequisite, and those that must be prepared with it.
    pub(super) fn with_its_needs(self) -> Vec<Self> {
        let direct: &[Self] = match self {
            Self::Browsers => &[Self::Pages],
            Self::BuildSystems => &[Self::Compilers],
            Self::Javascript => &[Self::Clang],
            Self::PythonProgram => &[Self::Compilers, Self::Curl],
            Self::Numpy => &[Self::PythonProgram],
            Self::Packages | Self::Emulators => &[Self::Pages, Self::PythonProgram],
            _ => &[],
        };
        let all = direct.iter().flat_map(|need| need.with_its_needs());
        all.chain([self]).collect()
    }
}

/// What has been prepared.
pub(super) struct Supplies {
    /// Cargo's target directory.
    pub(super) target: PathBuf,
    engines: Engines,
    /// Whether tests try all of their variants.
    is_full: bool,
    pub(super) prepared: BTreeSet<Need>,
    variables: BTreeMap<&'static str, PathBuf>,
}

impl Supplies {
    pub(super) const fn new(engines: Engines, is_full: bool, target: PathBuf) -> Self {
        Self {
            target,
            engines,
            is_full,
            prepared: BTreeSet::new(),
            variables: BTreeMap::new(),
        }
    }

    pub(super) fn binary(&self) -> PathBuf {
        self.target.join("debug/manyhands")
    }

    /// Installs or builds what is missing or out of date.
    pub(super) fn add(&mut self, need: Need) -> Result<()> {
        if self.prepared.contains(&need) {
            return Ok(());
        }
        let (target, examples) = (&self.target, self.target.join("examples"));
        match need {
            Need::Postgres => step("PostgreSQL", tools::postgresql)?,
            Need::Browsers => {
                self.engines.install(target)?;
                let file = step("axe-core", || axe::fetch(target))?;
                self.variables.insert("MANYHANDS_AXE", file);
            }
            Need::Curl => step("curl", tools::curl)?,
            Need::Python => step("Python", tools::python)?,
            Need::PythonEnvironment => {
                let folder = step("packages for Python", || python::environment(target, &[]))?;
                self.variables
                    .insert("MANYHANDS_PYTHON_ENVIRONMENT", folder);
            }
            Need::OtherPythons => {
                for (variable, version) in OTHER_PYTHONS {
                    let install = || python::environment_of(version, target);
                    let folder = step(&format!("Python {version}"), install)?;
                    self.variables.insert(variable, folder);
                }
            }
            Need::ScientificWheels => {
                drop(step("scientific wheels", || wheels::fill(target, true))?);
            }
            Need::Clang => step("clang for WASI", tools::c_for_wasi)?,
            Need::Compilers => {
                step("zig and esbuild", || tools::compilers(target))?;
                self.variables.insert("MANYHANDS_EXAMPLES", examples);
            }
            Need::BuildSystems => step("build systems for C", tools::build_systems)?,
            Need::Go => step("Go", || tools::go(target))?,
            Need::NodeModules => {
                step("ps", tools::ps)?;
                step("packages for Node.js", node_client::install)?;
            }
            Need::WasmBindgen => step("wasm-bindgen", || tools::wasm_bindgen(target))?,
            Need::Examples => {
                step("the examples in Rust", || examples::build(&examples))?;
                self.variables.insert("MANYHANDS_EXAMPLES", examples);
            }
            Need::Javascript => {
                let module = step("the program javascript", javascript::build_module)?;
                self.variables.insert("MANYHANDS_JAVASCRIPT", module);
            }
            Need::RulesInWasm => {
                let built = step("tests of the rules, for wasm", tests_in_wasm)?;
                let list = std::env::join_paths(built);
                let list = list.context("the target directory cannot stand in a search path")?;
                self.variables.insert("MANYHANDS_WASM_TESTS", list.into());
            }
            Need::Pages => {
                build::web_part()?;
                step("embedding", build_with_lints)?;
            }
            Need::PythonProgram => {
                step("the runtime of Python", || python_runtime::check(target))?;
                let wheels = step("Pyodide and wheels", || wheels::fill(target, false))?;
                self.variables.insert("MANYHANDS_WHEELS", wheels);
                let build = || python::program(&self.binary(), target, &[]);
                let file = step("the program python", build)?;
                self.variables.insert("MANYHANDS_PYTHON", file);
                self.variables.insert("MANYHANDS_EXAMPLES", examples);
            }
            Need::Numpy => {
                let build = || python::program(&self.binary(), target, &["--numpy"]);
                step("the program python-numpy", build)?;
            }
            Need::ClientOnly => {
                let binary = step("manyhands without the server", || {
                    client_only::build(target, cargo::linted)
                })?;
                self.variables.insert("MANYHANDS_CLIENT_ONLY", binary);
            }
            Need::Emulators => {
                let install = || emulators::wine(&self.binary(), target);
                let script = step("manyhands under Wine", install)?;
                self.variables.insert("MANYHANDS_WINE", script);
                let script = step("Python under Wine", || emulators::python_under_wine(target))?;
                self.variables.insert("MANYHANDS_WINE_PYTHON", script);
                let install = || emulators::qemu(&self.binary(), target);
                let script = step("manyhands under qemu", install)?;
                self.variables.insert("MANYHANDS_QEMU", script);
            }
            Need::Packages => {
                let folder = dist::pack_for_tests(&self.binary(), target)?;
                self.variables.insert("MANYHANDS_PACKAGES", folder);
            }
        }
        self.prepared.insert(need);
        Ok(())
    }

    /// Tells a test program where everything is, and what its tests may use (`tests::require`).
    pub(super) fn tell(&self, tests: &mut Command, needs: &BTreeSet<Need>) -> Result<()> {
        let names: Vec<String> = needs.iter().map(|need| format!("{need:?}")).collect();
        tests.env("MANYHANDS_NEEDS", names.join(","));
        tests.envs(&self.variables);
        if self.is_full {
            tests.env("MANYHANDS_FULL", "1");
        }
        tests.env("CARGO_BIN_EXE_manyhands", self.binary());
        self.engines.tell(tests, &self.target)
    }
}

/// Builds the test programs of the rules as guests, and says where they are. With one call of cargo
/// they share their dependencies.
fn tests_in_wasm() -> Result<Vec<PathBuf>> {
    let args = ["test", "--locked", "--lib", "--target", TARGET];
    let mut build = compiled_once(cargo::command(&args));
    for package in RULES {
        // Without optimisation, a test program would be too large for a guest.
        let level = format!("profile.dev.package.{package}.opt-level=1");
        build.args(["--package", package, "--config", &level]);
    }
    // With debug information it comes close to the 16 MiB that a module may have.
    build.env("CARGO_PROFILE_DEV_DEBUG", "false");
    let harnesses = harness::build(build)?.into_iter();
    let programs: Vec<PathBuf> = harnesses.map(|harness| harness.executable).collect();
    ensure!(
        programs.len() == RULES.len(),
        "cargo names the test programs {programs:?}"
    );
    Ok(programs)
}
