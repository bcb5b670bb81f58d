//! Functions in Python, as one `map`: by python3, by Dask's local cluster, and by volunteers.

use super::{Measured, Volunteers, with_cpu_s};
use ::tests::python_program::{python_program, with_client};
use anyhow::{Context as _, Result, ensure};
use std::process::{Command, Stdio};

pub(super) const NAMES: [&str; 5] = ["simpy", "mpmath", "sympy", "integers", "numpy"];

pub(super) fn measure(name: &'static str, calls: u8) -> Result<Measured> {
    eprintln!("{name}: python3, then Dask");
    let (expected, ordinary_cpu_s) = with_cpu_s(|| results(&mut script(name, calls, "plain")))?;
    let (of_dask, dask_cpu_s) = with_cpu_s(|| results(&mut script(name, calls, "dask")))?;
    ensure!(of_dask == expected, "Dask has other results than python3");
    eprintln!("{name}: the volunteers");
    let volunteers = Volunteers::start();
    let cluster = &volunteers.cluster;
    let file = if name == "numpy" {
        "python-numpy.wasm"
    } else {
        "python.wasm"
    };
    let program = python_program().with_file_name(file);
    let _ = cluster
        .run(&["program", "add", program.to_str().context("no UTF-8")?])
        .ended(0);
    let mut job = script(name, calls, &cluster.url());
    job.env("MANYHANDS_DATA", cluster.user.data());
    let (voted, cpu_s) = volunteers.with_cpu_s(|| results(&mut job))?;
    ensure!(
        voted == expected,
        "volunteers give {voted}, and python3 gives {expected}"
    );
    Ok(Measured {
        dask_cores: Some(dask_cpu_s / ordinary_cpu_s),
        ..Measured::new(name, ordinary_cpu_s, cpu_s)
    })
}

fn script(name: &str, calls: u8, way: &str) -> Command {
    let mut python = with_client();
    python.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/python/workloads.py"));
    python.args([name, &calls.to_string(), way]);
    python
}

fn results(script: &mut Command) -> Result<String> {
    let ran = script.stderr(Stdio::inherit()).output()?;
    ensure!(ran.status.success(), "the script has failed");
    Ok(String::from_utf8(ran.stdout)?)
}
