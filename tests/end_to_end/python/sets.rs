//! Functions with native packages: linking, snapshots, and the sets that a server has.

mod scientific;

use super::client::succeeds;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use tests::cluster::Cluster;
use tests::command_line::{Ran, manyhands};
use tests::python_program::{python_program, with_client, with_pip};

/// Draws random numbers in every way, throws in C++, prints in C, and uses files.
const CONTOURS: &str = "
import os, random, shelve, time, uuid, zipfile
early = random.random()
import contourpy, numpy as np
from contourpy import contour_generator
top = np.random.rand(), np.random.default_rng().random(), time.monotonic()

def map(line):
    import numpy.polynomial
    heights = np.random.default_rng().normal(size=(9, 9)) + np.random.rand()
    np.nditer(heights).debug_print()
    np.save('tmp/heights', heights)
    zipfile.ZipFile('tmp/a.zip', 'w').writestr('a', line)
    with shelve.open('tmp/shelf') as shelf: shelf[line] = np.load('tmp/heights.npy')
    with shelve.open('tmp/shelf', 'r') as shelf: contours = contour_generator(z=shelf[line])
    try: contours.filled(2, 1)
    except ValueError as error: yield str(error)
    yield [early, top, random.random(), str(uuid.uuid4()), hash(line), time.monotonic()]
    yield [contours.lines(0.5)[0].sum(), os.path.exists('site-packages/.snapshot')]
";

/// Has the library's bytecode, which takes long to make.
fn prepared_cache() -> PathBuf {
    python_program().with_file_name("cache")
}

fn prepare(command: &mut Command, cluster: &Cluster) {
    command
        .current_dir(cluster.user.home())
        .env("MANYHANDS_URL", cluster.url())
        .env("MANYHANDS_DATA", cluster.user.data())
        .env("MANYHANDS_WHEELS", tests::prepared("MANYHANDS_WHEELS"))
        .env("PIP_NO_INDEX", "1")
        .env("npm_config_offline", "true");
}

fn run(cluster: &Cluster, args: &str, cache: PathBuf) -> Ran {
    let mut command = with_pip(manyhands());
    prepare(&mut command, cluster);
    command.args(args.split(' ')).env("MANYHANDS_CACHE", cache);
    let output = command.output().unwrap();
    Ran {
        code: output.status.code().unwrap(),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

#[test]
fn a_package_in_cpp_is_linked_and_gives_the_same_with_and_without_a_snapshot() {
    let mut cluster = Cluster::start(&["--submitters", "open"]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("own.py", CONTOURS);
    cluster.user.file("lines", "one\ntwo\n");
    let linking = |args: &str| run(&cluster, args, prepared_cache()).ended(0);
    let made = linking("program add-python --with contourpy --local --json --data stranger");
    let made: serde_json::Value = serde_json::from_slice(&made.stdout).unwrap();
    let file = made["file"].as_str().unwrap();
    let seeded = "--input lines --seed 7 --engine wasmi";
    let without = linking(&format!(
        "program run {file} --common own.py --files own.py {seeded}"
    ));
    assert!(without.text().contains("upper"), "{}", without.text());
    assert_eq!(without.text().matches("false]").count(), 2);
    assert!(without.stderr.contains("ITERATOR DUMP") && !without.text().contains("ITERATOR"));
    let expected = without.text().replace("false]", "true]");

    // A stranger's set is not used, whatever its notes claim.
    let notes = file.replace(".wasm", ".notes");
    let _ = linking(&format!("program add {}", python_program().display()));
    let added = linking(&format!(
        "program add {file} --notes {notes} --data stranger"
    ));
    let submit =
        format!("job submit --function own.py --with contourpy --wait --recompute 0 {seeded}");
    let first = linking(&submit);
    assert_eq!(first.text(), expected);
    let name = added.text().split('@').next().unwrap().to_owned();
    let publishing = format!("Publishing {name}");
    assert!(first.stderr.contains(&publishing), "{}", first.stderr);

    // The set is published once, and counts as a program for functions under its generated name.
    let failing = format!("{CONTOURS}def map(line): raise ValueError(line)");
    cluster.user.file("own.py", failing);
    let again = run(&cluster, &format!("{submit} --no-trial"), prepared_cache());
    let said = again.ended(1).stderr;
    assert!(said.contains("see: manyhands job log"), "{said}");
    for unwanted in ["Publishing", "--success-exit-codes"] {
        assert!(!said.contains(unwanted), "{said}");
    }
}

#[test]
fn a_submitter_needs_no_wheels_for_a_published_set_with_numpy() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let added = run(&cluster, "program add-python --numpy", prepared_cache());
    assert_eq!(added.ended(0).text(), "python-numpy@2.4.0\n");
    let script = "import numpy as np\nmap_row = lambda row: np.arange(row['n']).sum()";
    cluster.user.file("own.py", script);
    let home = cluster.user.home();
    fs::create_dir(home.join("none")).unwrap();
    let submit = "job submit --function own.py --with numpy==2.5.5 --sweep n=3,100000 --wait";
    let submit = format!("{submit} --wheels none --engine wasmi");
    let ran = run(&cluster, &submit, home.join("cache")).ended(0);
    assert_eq!(ran.text(), "n\tresult\n3\t3\n100000\t4999950000\n");
    let said = ran.stderr;
    assert!(said.contains("instead of numpy 2.5.5"), "{said}");
    assert!(!said.contains("32 bits"), "{said}");
    assert!(!home.join("cache/python-wheels").exists());
}

#[test]
fn a_pool_maps_over_numpy_arrays_and_gets_the_values_of_this_machine() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let _ = run(&cluster, "program add-python --numpy", prepared_cache()).ended(0);
    let script = "
import numpy as np
from manyhands import Pool

def gram(matrix):
    return matrix.T @ matrix + np.arange(100_000).sum() + (np.arange(2) * 2000) ** 3

matrices = [np.arange(6.0).reshape(3, 2) + shift for shift in range(3)]
with Pool(recompute=0) as pool:
    results = pool.map(gram, matrices)
np.testing.assert_array_equal(results, [gram(matrix) for matrix in matrices], strict=True)
print(type(results[0]).__name__, pool.jobs[0].status()['program'])
";
    let mut python = with_client();
    prepare(&mut python, &cluster);
    let printed = succeeds(python.arg(cluster.user.file("gram.py", script)));
    assert!(printed.starts_with("ndarray python-numpy@"), "{printed}");
}
