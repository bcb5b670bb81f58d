//! What numpy adds to the build of the program `python`. `programs/python/numpy/prepare.py`
//! generates its sources, and says how they are compiled.

use super::sources::Source;
use anyhow::{Context as _, Result, ensure};
use std::path::Path;
use std::process::{Command, Stdio};

pub(super) const VERSION: &str = "2.5.5";

pub(super) const SOURCES: [Source; 2] = [
    Source {
        name: "numpy",
        sha256: "5cddc243c75114ba845f01b1f87aca1572dbf7b6c2d88636ed3e1d2bccd7f1bf",
        urls: &[
            "https://files.pythonhosted.org/packages/4e/3a/8770c288c47f0b5c2a786d3c20e79f66fd245f2d42cd232d7cd5e00e83e5/numpy-2.5.5.tar.gz",
        ],
    },
    Source {
        name: "cython",
        sha256: "93ebae3f7d1cd0ce5e49cdc8df2e83c54596fe2f1971767738efb78f43e4032b",
        urls: &[
            "https://files.pythonhosted.org/packages/27/c1/b51acd1bb1f807c6a8b7ac3b2f1cd9b65bdea8a54daa4423e4bd4060c66d/cython-3.3.2-py3-none-any.whl",
        ],
    },
];

pub(super) const PREPARE: &str = include_str!("../../../programs/python/numpy/prepare.py");

/// Its modules in C.
pub(super) const MODULES: &str = "numpy._core._multiarray_umath numpy.fft._pocketfft_umath \
    numpy.linalg._umath_linalg numpy.linalg.lapack_lite numpy.random._bounded_integers \
    numpy.random._common numpy.random._generator numpy.random._mt19937 numpy.random._pcg64 \
    numpy.random._philox numpy.random._sfc64 numpy.random.bit_generator numpy.random.mtrand";

/// Folders that are left out of the library: tests, and tools for building.
pub(super) const LEFT_OUT: &str =
    "tests _build_utils _examples _pyinstaller code_generators f2py lapack_lite src";

pub(super) const LICENCES: &str = "numpy/LICENSE.txt numpy/numpy/fft/pocketfft/LICENSE.md \
    numpy/numpy/linalg/lapack_lite/LICENSE.txt numpy/numpy/random/LICENSE.md";

/// Generates the sources in the folder of the build. Returns each with its flags.
pub(super) fn prepare(work: &Path) -> Result<Vec<(String, String)>> {
    let mut python = Command::new("python3");
    python.args(["-c", PREPARE]).current_dir(work);
    let ran = python.stderr(Stdio::inherit()).output();
    let ran = ran.context("building numpy needs python3: install it")?;
    ensure!(ran.status.success(), "python3 has failed: see above");
    let lines = str::from_utf8(&ran.stdout)?.lines();
    let pairs = lines.filter_map(|line| line.split_once(' '));
    Ok(pairs
        .map(|(source, flags)| (source.to_owned(), flags.to_owned()))
        .collect())
}
