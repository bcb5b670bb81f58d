//! The program `python`, which the binary links, and what checks our files in Python.

use crate::cargo::workspace;
use crate::tools::{self, succeed};
use crate::wheels;
use anyhow::Result;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The pinned versions of all packages, for every supported Python.
pub(crate) const REQUIREMENTS: &str = "clients/python/requirements-test.txt";
const FOR_CLIENT_TESTS: &str = "ipython joblib matplotlib mpmath multiprocess nbclient pandas \
    pytest scikit-learn simpy sympy tqdm";
const IMPORTS: &str = "import IPython, pandas, pytest, sklearn.linear_model, tqdm.auto";
/// Folders that ruff checks.
const LINTED: [&str; 6] = [
    "examples",
    "crates/bench/python",
    "clients/python",
    "crates/python-build/src",
    "programs/python",
    "packaging/smoke",
];
/// Arguments of mypy. The benchmark imports packages without types.
const TYPED: [&str; 4] = [
    "crates/python-build/src --no-site-packages --ignore-missing-imports",
    "programs/python clients/python/hatch_build.py",
    "clients/python/src examples packaging/smoke",
    "crates/bench/python clients/python/src --ignore-missing-imports --allow-untyped-calls --no-warn-unused-ignores",
];

/// Links the program unless it is up to date, and returns the file of `python`. `flags` are those
/// of `program add-python`.
pub(crate) fn program(binary: &Path, target: &Path, flags: &[&str]) -> Result<PathBuf> {
    let data = target.join("python-program");
    let mut command = Command::new(binary);
    command
        .args(["program", "add-python", "--local"])
        .args(flags);
    command
        .arg("--data")
        .arg(&data)
        .arg("--cache")
        .arg(data.join("cache"));
    succeed(command.env("MANYHANDS_WHEELS", wheels::fill(target, false)?))?;
    Ok(data.join("python.wasm"))
}

/// Makes a virtual environment with the packages of the tests, and these. Returns its folder.
pub(crate) fn environment(target: &Path, more: &[&str]) -> Result<PathBuf> {
    let packages = [&["--requirement", REQUIREMENTS], more].concat();
    let interpreter = || tools::venv().map(|()| "python3".into());
    install(target.join("tools/python"), interpreter, &packages)
}

/// Like [`environment`], for a version such as `3.10`, and only with what the client's tests import.
pub(crate) fn environment_of(version: &str, target: &Path) -> Result<PathBuf> {
    let packages: Vec<&str> = FOR_CLIENT_TESTS.split(' ').collect();
    let interpreter = || tools::servers::python(version, target);
    install(
        target.join(format!("tools/python-{version}")),
        interpreter,
        &packages,
    )
}

/// Makes a virtual environment in `folder`, unless it has these packages in their pinned versions.
fn install(
    folder: PathBuf,
    interpreter: impl FnOnce() -> Result<PathBuf>,
    packages: &[&str],
) -> Result<PathBuf> {
    let wanted = std::fs::read_to_string(workspace().join(REQUIREMENTS))? + &packages.join("\n");
    let mark = folder.join("installed");
    if !std::fs::read_to_string(&mark).is_ok_and(|installed| installed.starts_with(&wanted)) {
        succeed(
            Command::new(interpreter()?)
                .args(["-m", "venv", "--clear"])
                .arg(&folder),
        )?;
        let mut pip = Command::new(folder.join("bin/pip"));
        pip.args(["install", "--quiet", "--disable-pip-version-check"]);
        pip.args(["--no-compile", "--constraint", REQUIREMENTS]);
        succeed(pip.args(packages).current_dir(workspace()))?;
        // Tests write no bytecode. This compiles the modules that they import most, in a fraction
        // of the time that pip needs for all.
        succeed(Command::new(folder.join("bin/python")).args(["-I", "-c", IMPORTS]))?;
        std::fs::write(mark, wanted)?;
    }
    Ok(folder)
}

/// Runs ruff and mypy.
pub(crate) fn lint(target: &Path) -> Result<()> {
    let environment = environment(target, &[])?;
    let tool = |name: &str| {
        let mut command = Command::new(environment.join("bin").join(name));
        command.current_dir(workspace());
        command
    };
    succeed(tool("ruff").args(["check", "--no-cache"]).args(LINTED))?;
    succeed(
        tool("ruff")
            .args(["format", "--no-cache", "--check"])
            .args(LINTED),
    )?;
    TYPED.iter().try_for_each(|args| {
        let mut mypy = tool("mypy");
        mypy.args(["--strict", "--cache-dir"])
            .arg(target.join("mypy"));
        succeed(mypy.args(args.split(' ')))
    })
}
