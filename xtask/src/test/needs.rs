//! What each test needs beside its test program, and how that is prepared.

use super::{Engines, OWN_TESTS, linted};
use crate::cargo::{self, compiled_once};
use crate::programs::TARGET;
use crate::step::step;
use crate::{
    axe, build, client_only, dist, emulators, examples, harness, javascript, python,
    python_runtime, tools, wheels,
};
use anyhow::{Context as _, Result, ensure};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::Command;

/// Packages whose unit tests also run as guests.
const RULES: [&str; 3] = ["guest-abi", "private-sums", "shared"];

/// A prerequisite of tests. They are prepared in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Postgres,
    Browsers,
    Axe,
    Python,
    PythonEnvironment,
    Clang,
    Compilers,
    BuildSystems,
    Go,
    Programs,
    Examples,
    Javascript,
    RulesInWasm,
    Pages,
    /// The binary and the test programs, with the current programs and pages in them.
    Embedding,
    PythonProgram,
    Numpy,
    Packages,
    /// The binary without the feature `server`.
    ClientOnly,
    /// That binary for Windows.
    Wine,
    /// Python for Windows, with the wheel of that binary.
    PythonUnderWine,
    /// The binary without the server for Linux on aarch64.
    Qemu,
}

/// Parts of the names of the end-to-end tests that have each need, separated by spaces.
const END_TO_END: [(Need, &str); 18] = [
    (
        Need::Postgres,
        "postgres ::takeover:: a_coordinator_that_stands_by a_result_is_behind_new_data \
         no_run_begins_if a_run_neither_opens a_permission_that_ends_while",
    ),
    (
        Need::Browsers,
        "::browser:: ::engines:: _in_every_engine _in_a_browser_ ::guests::a_program_finds",
    ),
    (Need::Axe, "::browser::"),
    (
        Need::Python,
        "::ledger_verifier:: ::ledger::tools:: ::ledger::bundles:: the_client_of_the_page \
         the_page_gives_a_zip three_clinics_get",
    ),
    (
        Need::PythonProgram,
        "_in_python ::programs::python:: ::programs::functions:: ::python_",
    ),
    (Need::Numpy, "_with_numpy"),
    (Need::PythonEnvironment, "::python_"),
    (Need::Clang, "::a_c_program ::cli::debugging::"),
    (
        Need::Compilers,
        "::the_c_ ::a_c_tool ::a_tool_whose_exit_code ::programs::build::",
    ),
    (Need::BuildSystems, "::programs::build_systems::"),
    (Need::ClientOnly, "::client_only::"),
    (Need::Wine, "_under_wine"),
    (Need::PythonUnderWine, "_python_maps_under_wine"),
    (Need::Qemu, "_under_qemu"),
    (Need::Go, "::a_go_tool"),
    (Need::Examples, "::writing_programs::"),
    (
        Need::Javascript,
        "::programs::javascript:: ::programs::functions::",
    ),
    (Need::RulesInWasm, "::guests::rules::"),
];

impl Need {
    /// The needs of a test in the test program `harness`. `reason` is that of its `#[ignore]`.
    pub(super) fn of(harness: &str, test: &str, reason: Option<&str>) -> BTreeSet<Self> {
        let mut needs = BTreeSet::from_iter(reason.and_then(Self::named_in));
        if harness == "end_to_end" {
            let path = format!("::{test}");
            let is_named = |parts: &str| parts.split(' ').any(|part| path.contains(part));
            let rows = END_TO_END.iter().filter(|(_, parts)| is_named(parts));
            // Every coordinator publishes the built-in programs.
            needs.extend(rows.map(|(need, _)| *need).chain([Self::Programs]));
        }
        for (need, implied) in [
            (Self::Wine, Self::PythonProgram),
            (Self::Qemu, Self::PythonProgram),
            (Self::Packages, Self::PythonProgram),
            (Self::PythonProgram, Self::Compilers),
            (Self::BuildSystems, Self::Compilers),
            (Self::Javascript, Self::Clang),
            (Self::Browsers, Self::Pages),
            (Self::Pages, Self::Embedding),
            (Self::Programs, Self::Embedding),
        ] {
            if needs.contains(&need) {
                needs.insert(implied);
            }
        }
        needs
    }

    /// The need that the reason of an `#[ignore]` names.
    pub(super) fn named_in(reason: &str) -> Option<Self> {
        match reason.strip_suffix(": cargo xtask test")? {
            "needs the built-in programs" => Some(Self::Programs),
            "needs the pages" => Some(Self::Pages),
            "needs the packages" => Some(Self::Packages),
            _ => None,
        }
    }

    /// All that are neither part of the binary nor made of it. Only slow tests need Go and the
    /// rules in wasm.
    pub(super) fn beside_the_binary(is_full: bool) -> impl Iterator<Item = Self> {
        let all = END_TO_END.into_iter().map(|(need, _)| need);
        let is_slow = |need| matches!(need, Self::Go | Self::RulesInWasm);
        all.filter(move |need| *need < Self::Embedding && (is_full || !is_slow(*need)))
    }
}

/// What has been prepared.
pub(super) struct Supplies {
    /// Cargo's target directory.
    pub(super) target: PathBuf,
    engines: Engines,
    /// Whether the slowest tests run too.
    pub(super) is_full: bool,
    variables: BTreeMap<&'static str, PathBuf>,
}

impl Supplies {
    pub(super) const fn new(engines: Engines, is_full: bool, target: PathBuf) -> Self {
        Self {
            target,
            engines,
            is_full,
            variables: BTreeMap::new(),
        }
    }

    pub(super) fn binary(&self) -> PathBuf {
        self.target.join("debug/manyhands")
    }

    /// Installs or builds what is missing or out of date.
    pub(super) fn add(&mut self, need: Need) -> Result<()> {
        let (target, examples) = (&self.target, self.target.join("examples"));
        match need {
            Need::Postgres => step("PostgreSQL", tools::postgresql)?,
            Need::Browsers => self.engines.install(target)?,
            Need::Axe => step("axe-core", || axe::fetch(target))?,
            Need::Python => step("Python", tools::python)?,
            Need::PythonEnvironment => {
                let folder = step("packages for Python", || python::environment(target, &[]))?;
                self.variables
                    .insert("MANYHANDS_PYTHON_ENVIRONMENT", folder);
            }
            Need::Clang => step("clang for WASI", tools::c_for_wasi)?,
            Need::Compilers => {
                step("zig and esbuild", || tools::compilers(target))?;
                self.variables.insert("MANYHANDS_EXAMPLES", examples);
            }
            Need::BuildSystems => step("build systems for C", tools::build_systems)?,
            Need::Go => step("Go", || tools::go(target))?,
            Need::Programs => build::guest_programs()?,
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
            Need::Pages => build::web_part()?,
            Need::Embedding => drop(step("embedding", || harness::build(linted(OWN_TESTS)))?),
            Need::PythonProgram => {
                step("the runtime of Python", || python_runtime::check(target))?;
                step("curl", tools::curl)?;
                let wheels = step("Pyodide and wheels", || wheels::fill(target, self.is_full))?;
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
            Need::Wine => {
                let install = || emulators::wine(&self.binary(), target);
                let script = step("manyhands under Wine", install)?;
                self.variables.insert("MANYHANDS_WINE", script);
            }
            Need::PythonUnderWine => {
                let script = step("Python under Wine", || emulators::python_under_wine(target))?;
                self.variables.insert("MANYHANDS_WINE_PYTHON", script);
            }
            Need::Qemu => {
                let install = || emulators::qemu(&self.binary(), target);
                let script = step("manyhands under qemu", install)?;
                self.variables.insert("MANYHANDS_QEMU", script);
            }
            Need::Packages => {
                let folder = dist::pack_for_tests(&self.binary(), target)?;
                self.variables.insert("MANYHANDS_PACKAGES", folder);
            }
        }
        Ok(())
    }

    /// Tells a test program where everything is.
    pub(super) fn tell(&self, tests: &mut Command) -> Result<()> {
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

#[cfg(test)]
mod tests {
    use super::Need::{
        self, Axe, Browsers, Compilers, Embedding, Packages, Pages, Programs, PythonProgram,
    };

    #[test]
    fn a_test_gets_only_what_it_needs_and_the_binary_is_built_after_what_it_carries() {
        let of = |harness, test, reason| Vec::from_iter(Need::of(harness, test, reason));
        assert_eq!(of("bench", "browser::a", None), []);
        let in_browser = [Browsers, Axe, Programs, Pages, Embedding];
        assert_eq!(of("end_to_end", "browser::a", None), in_browser);
        let reason = Some("needs the packages: cargo xtask test");
        let installed = [Compilers, Programs, Embedding, PythonProgram, Packages];
        assert_eq!(of("end_to_end", "cli::a", reason), installed);
    }
}
