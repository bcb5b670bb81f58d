//! Python gives the same bytes in every kind of browser and on native volunteers.

use crate::browser::engines::assert_function_gives_the_same_bytes;
use tests::cluster::Cluster;
use tests::python_program::python_program;

#[test]
fn a_function_in_python_gives_the_same_bytes_in_browsers_and_on_native_volunteers() {
    let program = python_program().to_str().expect("UTF-8");
    let cluster = Cluster::start(&[]);
    let _ = cluster.run(&["program", "add", program]).ended(0);
    let script = "
import json, random

def map(line):
    words = set(line.split())
    return json.dumps([random.random(), *words, hash(line) / 7])
";
    let (here, posted) = ([program, "--common", "own.py"], ["--function", "own.py"]);
    assert_function_gives_the_same_bytes(cluster, ("own.py", script), &here, &posted);
}

/// The local run has all lines in one task, so the random numbers must not depend on the cut.
#[test]
fn a_function_in_python_with_numpy_gives_the_same_bytes_in_browsers_and_on_native_volunteers() {
    let program = python_program().with_file_name("python-numpy.wasm");
    let program = program.to_str().expect("UTF-8");
    let cluster = Cluster::start(&[]);
    let _ = cluster.run(&["program", "add", program]).ended(0);
    let script = "
import hashlib, numpy as np

def products(kind):
    a = np.random.default_rng(1).normal(size=(9, 261)).astype(kind)
    a[0, :2], a[1, 0], a[2] = (np.inf, -np.inf), -np.nan, a[2] * np.finfo(kind).tiny
    return (a @ a.T).tobytes() + a.dot(a.T).tobytes()

counts = np.arange(2000)
wide = np.array([counts @ counts, (counts * counts * counts).sum(), counts[-1] ** 4])
assert wide.tolist() == [2664667000, 3996001000000, 15968023992001]
digest = hashlib.sha256(products('f') + products('d') + wide.tobytes()).hexdigest()

def map(line):
    a = np.random.default_rng().normal(size=(6, 6)) + np.random.rand()
    assert np.allclose(a @ np.linalg.inv(a), np.eye(6))
    assert np.array_equal(a @ a, a @ np.asfortranarray(a))
    assert np.allclose(np.fft.ifft(np.fft.fft(a)), a)
    nans = np.log(a), (a - a) / 0 * a, np.sqrt(a.astype('f4')) + 1
    return digest + b''.join(part.tobytes() for part in [*nans, *np.linalg.svd(a)]).hex()
";
    let here = [program, "--common", "own.py", "--engine", "jit"];
    let posted = ["--program", "python-numpy", "--common", "own.py"];
    assert_function_gives_the_same_bytes(cluster, ("own.py", script), &here, &posted);
}
