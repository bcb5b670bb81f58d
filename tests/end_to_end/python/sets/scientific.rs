//! scipy, pandas, scikit-learn and matplotlib on volunteers.

use super::{prepare, run};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, shared_cache, words};
use tests::python_program::{client_folder, with_client};

#[test]
fn a_set_that_is_too_large_is_refused_before_its_bytecode_is_compiled() {
    let user = CommandLine::default();
    let line = "program add-python --local --python 3.12 --with scikit-learn --with matplotlib \
                --with pyarrow --wheels";
    let mut command = user.command(&words(line));
    let ran = command
        .arg(tests::prepared("MANYHANDS_WHEELS"))
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&ran.stderr);
    assert!(
        said.contains("too large") && said.contains("pyarrow ("),
        "{said}"
    );
    assert!(!ran.status.success() && !said.contains("Linking"), "{said}");
}

/// A result needs both votes. Only Python 3.12 has these wheels here.
#[test]
fn analyses_with_the_whole_stack_agree_in_a_browser_and_natively_and_at_home() {
    let mut cluster = Cluster::start(&[]);
    let stack = "--with scipy --with pandas --with scikit-learn --with matplotlib";
    let added = run(
        &cluster,
        &format!("program add-python {stack}"),
        shared_cache(),
    );
    let said = added.ended(0).stderr;
    assert!(said.contains("Warning: using Python 3.12"), "{said}");
    cluster.add_volunteers(&["ann"]);
    let _browser = Browser::start_volunteering(&cluster.url());
    let mut analyses = with_client();
    prepare(&mut analyses, &cluster);
    analyses.arg(client_folder().join("tests/analyses.py"));
    let ran = analyses.arg(cluster.url()).output().unwrap();
    let [printed, said] = [&ran.stdout, &ran.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(ran.status.success(), "{said}");
    assert_eq!(
        printed.matches("equal within rounding").count(),
        3,
        "{said}"
    );
}
