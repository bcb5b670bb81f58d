//! Functions in Python, as one `map`: by python3, by Dask's local cluster, and by volunteers.

use super::Measured;
use crate::volunteer_pair::{NEW, VolunteerPair, with_cpu_s};
use ::tests::python_program::{client_folder, python_program, with_client};
use anyhow::{Context as _, Result, ensure};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(super) const FUNCTIONS: [&str; 5] = ["simpy", "mpmath", "sympy", "integers", "numpy"];
/// Rows that need the whole scientific stack. `xtask/src/bench.rs` names them too.
pub(super) const ANALYSES: [&str; 3] = ["scipy", "pandas", "scikit-learn"];
/// Calls of the job that lets the volunteers download and compile the stack.
const WARM_UP: u8 = 2;
/// Relative difference that rounding may cause in an analysis, as in `analyses.py`.
const TOLERANCE: f64 = 1e-5;

pub(super) fn measure(name: &'static str, calls: u8) -> Result<Measured> {
    let is_analysis = ANALYSES.contains(&name);
    let check = |who: &str, found: &str, expected: &str| -> Result<()> {
        ensure!(
            found == expected || (is_analysis && are_close(found, expected)?),
            "{who}: {found}, but python3: {expected}"
        );
        Ok(())
    };
    eprintln!("{name}: python3, then Dask");
    let (expected, ordinary_cpu_s) = with_cpu_s(|| results(&mut script(name, calls, "plain")?))?;
    let (of_dask, dask_cpu_s) = with_cpu_s(|| results(&mut script(name, calls, "dask")?))?;
    check("Dask", &of_dask, &expected)?;

    eprintln!("{name}: the volunteers");
    // With `jit`, the warm-up cannot end before the compiler does.
    let volunteers = VolunteerPair::start(if is_analysis {
        ["--engine", "jit"]
    } else {
        NEW
    });
    let cluster = &volunteers.cluster;
    for program in programs(name) {
        let notes = program.with_extension("notes");
        let add = ["program", "add", text(&program)?, "--notes", text(&notes)?];
        let _ = cluster.run(&add).ended(0);
    }
    let run_job = |calls: u8| -> Result<String> {
        let mut job = script(name, calls, &cluster.url())?;
        results(job.env("MANYHANDS_DATA", cluster.user.data()))
    };
    if is_analysis {
        run_job(WARM_UP)?;
    }
    let (voted, cpu) = volunteers.with_cpu(|| run_job(calls))?;
    let cpu_s = cpu.total_s();
    check("volunteers", &voted, &expected)?;
    Ok(Measured {
        dask_cores: Some(dask_cpu_s / ordinary_cpu_s),
        ..Measured::new(name, ordinary_cpu_s, cpu_s)
    })
}

/// The files of `python`, and of the set of packages that this row needs.
fn programs(name: &str) -> Vec<PathBuf> {
    let mut files = vec![python_program().to_owned()];
    if name == "numpy" {
        files.push(python_program().with_file_name("python-numpy.wasm"));
    } else if ANALYSES.contains(&name) {
        files.push(::tests::prepared("MANYHANDS_PYTHON_STACK").into());
    }
    files
}

fn text(path: &Path) -> Result<&str> {
    path.to_str().context("a path is not UTF-8")
}

fn script(name: &str, calls: u8, way: &str) -> Result<Command> {
    let mut python = with_client();
    if ANALYSES.contains(&name) {
        let folders = ["src", "tests"].map(|folder| client_folder().join(folder));
        python.env("PYTHONPATH", std::env::join_paths(folders)?);
        // Idle threads of OpenBLAS and OpenMP spin, which would count as native CPU time.
        python.envs([("OPENBLAS_NUM_THREADS", "1"), ("OMP_NUM_THREADS", "1")]);
        python.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/python/stack.py"));
    } else {
        python.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/python/workloads.py"));
    }
    python.args([name, &calls.to_string(), way]);
    Ok(python)
}

fn results(script: &mut Command) -> Result<String> {
    let ran = script.stderr(Stdio::inherit()).output()?;
    ensure!(ran.status.success(), "the script has failed");
    Ok(String::from_utf8(ran.stdout)?)
}

/// Compares two JSON arrays of numbers.
fn are_close(found: &str, expected: &str) -> Result<bool> {
    let found: Vec<f64> = serde_json::from_str(found)?;
    let expected: Vec<f64> = serde_json::from_str(expected)?;
    let mut pairs = found.iter().zip(&expected);
    Ok(found.len() == expected.len()
        && pairs.all(|(one, other)| (one - other).abs() <= TOLERANCE * other.abs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn analyses_may_differ_only_by_rounding() {
        assert!(are_close("[1.000001, -2]", "[1, -2]").unwrap());
        assert!(!are_close("[1.001, -2]", "[1, -2]").unwrap());
        assert!(!are_close("[1]", "[1, -2]").unwrap());
    }
}
