//! Assigns each test to a suite, and lists its prerequisites. Both follow from its folder.
//!
//! A test's path is its full name, with the crate in front unless it is an end-to-end test:
//! `http::jobs::NAME`, `shared::vote::tests::NAME`.

use super::needs::Need::{
    self, Browsers, BuildSystems, Clang, ClientOnly, Compilers, Emulators, Examples, Go,
    Javascript, NodeModules, Numpy, OtherPythons, Packages, Pages, Postgres, PythonEnvironment,
    PythonProgram, RulesInWasm, ScientificWheels, WasmBindgen,
};
use anyhow::{Context as _, Result};
use clap::ValueEnum;
use std::collections::BTreeSet;

/// The test program whose folders must all be in [`FOLDERS`].
const END_TO_END: &str = "end_to_end";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Suite {
    /// Unit tests, the store and API on SQLite, released data, and jobs with native volunteers.
    Core,
    /// The pages, and programs in browsers.
    Browser,
    /// The command line, PostgreSQL, storage nodes, crashes, operations and private sums.
    Cluster,
    /// Python functions, their packages, and the Python client.
    Python,
    /// Programs in C, Rust, Go and JavaScript, build systems, the guides' examples, and the npm
    /// package.
    Tools,
    /// Packages and services, Windows under Wine, and aarch64 under qemu.
    Systems,
}

impl Suite {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Core => "core",
            Self::Browser => "browser",
            Self::Cluster => "cluster",
            Self::Python => "python",
            Self::Tools => "tools",
            Self::Systems => "systems",
        }
    }

    /// The paths of its folders.
    pub(super) fn folders(self) -> impl Iterator<Item = &'static str> {
        let own = FOLDERS.iter().filter(move |(_, suite, _)| *suite == self);
        own.map(|(folder, ..)| *folder)
    }
}

type Folder = (&'static str, Suite, &'static [Need]);

/// The innermost row decides a test's suite, and it gets the prerequisites of all rows that contain
/// it. Rows for single files keep CI from preparing what it does not use.
#[rustfmt::skip]
const FOLDERS: &[Folder] = &[
    ("http", Suite::Core, &[]),
    ("jobs", Suite::Core, &[]),
    ("programs", Suite::Core, &[]),
    ("released", Suite::Core, &[]),
    ("store", Suite::Core, &[]),

    ("browser", Suite::Browser, &[Browsers, Clang, Need::Python]),
    ("browser::posting::editor", Suite::Browser, &[PythonProgram]),
    ("browser::roles::researcher", Suite::Browser, &[Numpy]),
    ("bundle::web::tests::built_pages", Suite::Browser, &[Pages]),
    ("guests", Suite::Browser, &[Browsers]),
    ("guests::rules", Suite::Browser, &[RulesInWasm]),

    ("cli", Suite::Cluster, &[]),
    ("cluster", Suite::Cluster, &[Postgres, Clang]),
    ("ledger", Suite::Cluster, &[Postgres, Need::Python]),
    ("operations", Suite::Cluster, &[Postgres, Pages, Need::Curl]),
    ("sums", Suite::Cluster, &[Postgres, Need::Python]),

    ("python", Suite::Python, &[Browsers, Numpy, PythonEnvironment]),
    ("python::client_alone", Suite::Python, &[OtherPythons]),
    ("python::functions", Suite::Python, &[Javascript]),
    ("python::private_data", Suite::Python, &[OtherPythons]),
    ("python::sets::scientific", Suite::Python, &[ScientificWheels]),

    ("node_client", Suite::Tools, &[NodeModules]),
    ("programs::javascript", Suite::Tools, &[Javascript]),
    ("tools", Suite::Tools, &[Clang, Compilers, Need::Python]),
    ("tools::build_systems", Suite::Tools, &[BuildSystems]),
    ("tools::guides::go", Suite::Tools, &[Go]),
    ("tools::guides::rust", Suite::Tools, &[Examples]),

    ("systems", Suite::Systems, &[Packages, PythonEnvironment, PythonProgram]),
    ("systems::client_only", Suite::Systems, &[ClientOnly]),
    ("systems::demo", Suite::Systems, &[Browsers, WasmBindgen]),
    ("systems::emulated", Suite::Systems, &[Emulators]),
];

/// Applies to a module of this name at any depth, so that a test's variant for PostgreSQL can stay
/// next to the one for SQLite.
const POSTGRES: Folder = ("postgres", Suite::Cluster, &[Postgres]);

pub(super) fn path_of(harness: &str, test: &str) -> String {
    if harness == END_TO_END {
        test.to_owned()
    } else {
        format!("{harness}::{test}")
    }
}

/// Whether `path` is `outer` or lies below it.
pub(super) fn is_within(path: &str, outer: &str) -> bool {
    let rest = path.strip_prefix(outer);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

/// The rows that contain a path, from the outermost to the innermost.
fn rows(path: &str) -> Vec<&'static Folder> {
    let containing = FOLDERS
        .iter()
        .filter(|(folder, ..)| is_within(path, folder));
    let mut rows: Vec<_> = containing.collect();
    rows.sort_by_key(|(folder, ..)| folder.len());
    if !rows.is_empty() && path.split("::").any(|module| module == POSTGRES.0) {
        rows.push(&POSTGRES);
    }
    rows
}

/// Fails for an end-to-end test in an unknown folder. Other tests are core tests unless listed.
pub(super) fn suite_of(harness: &str, path: &str) -> Result<Suite> {
    let listed = rows(path).last().map(|(_, suite, _)| *suite);
    listed
        .or((harness != END_TO_END).then_some(Suite::Core))
        .with_context(|| format!("{path} has no suite: add its folder to {}", file!()))
}

/// The prerequisites of these tests or folders, including indirect ones.
pub(super) fn needs_of<'a>(paths: impl Iterator<Item = &'a str>) -> BTreeSet<Need> {
    let listed = paths.flat_map(rows).flat_map(|(.., needs)| *needs);
    listed.flat_map(|need| need.with_its_needs()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_innermost_folder_decides_the_suite_and_the_name_of_a_test_does_not() {
        let suite = |harness, test| suite_of(harness, &path_of(harness, test)).ok();
        for (test, expected) in [
            ("store::jobs::sqlite::a", Some(Suite::Core)),
            ("store::jobs::postgres::a", Some(Suite::Cluster)),
            ("http::postgres_in_a_browser", Some(Suite::Core)),
            ("programs::javascript::a", Some(Suite::Tools)),
            ("browsers::a", None),
            ("new::postgres::a", None),
        ] {
            assert_eq!(suite(END_TO_END, test), expected, "{test}");
        }
        assert_eq!(suite("bench", "browser::postgres::a"), Some(Suite::Core));
    }

    #[test]
    fn a_test_gets_the_prerequisites_of_all_its_folders_and_core_tests_get_none() {
        let needs = |path| Vec::from_iter(needs_of([path].into_iter()));
        assert_eq!(needs("guests::a"), [Browsers, Pages]);
        assert_eq!(needs("guests::rules::a"), [Browsers, RulesInWasm, Pages]);
        assert!(needs_of(Suite::Core.folders()).is_empty());
    }
}
