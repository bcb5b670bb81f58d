//! Functions in Python with packages and own modules, on the command line and on the page. The
//! wheels are made here, so that no index is needed.

use crate::cli::fake::Fake;
use shared::ids::Digest;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran, manyhands};
use tests::files::write_script;
use tests::python_program::{copy_python_program, python_program, with_pip};

const GREET: &str = "import greet\ndef map(line): return greet.greet(line)\n";
const PURE: &str = "py3-none-any";
/// Every pip takes it on this machine.
const NATIVE: &str = "py3-none-linux_x86_64.linux_aarch64";

/// Writes a wheel of one package into the user's folder `wheels`.
fn wheel(user: &CommandLine, (name, tag): (&str, &str), needs: &str, code: &str) -> PathBuf {
    let (tree, info) = (user.home().join("tree"), format!("{name}-1.0.dist-info"));
    let tags = tag.replace('.', "\nTag: py3-none-");
    let files = [
        (format!("{name}/__init__.py"), code.to_owned()),
        (format!("{name}/word.txt"), "Hello".to_owned()),
        (format!("{name}/tests/runner.py"), "RUNS = 7".to_owned()),
        (
            format!("{name}/contrib/emscripten.py"),
            "import js".to_owned(),
        ),
        (
            format!("{name}/python2.py"),
            "print 'never imported'".to_owned(),
        ),
        (
            format!("{info}/METADATA"),
            format!("Metadata-Version: 2.1\nName: {name}\nVersion: 1.0\n{needs}"),
        ),
        (
            format!("{info}/WHEEL"),
            format!("Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {tags}\n"),
        ),
    ];
    let record = files.iter().map(|(path, _)| format!("{path},,\n"));
    let record = (
        format!("{info}/RECORD"),
        record.collect::<Vec<_>>().concat(),
    );
    for (path, text) in files.iter().chain([&record]) {
        write(&tree.join(path), text);
    }
    let wheel = user.home().join(format!("wheels/{name}-1.0-{tag}.whl"));
    write(&wheel, "");
    let mut zip = with_pip("python3");
    zip.args(["-m", "zipfile", "-c"])
        .arg(&wheel)
        .args([name, &info]);
    assert!(zip.current_dir(&tree).status().unwrap().success());
    fs::remove_dir_all(tree).unwrap();
    wheel
}

fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// `greet` reads a data file and needs `mark`, which has a native and a pure wheel. Its metadata
/// works only if it is evaluated for the volunteers' Python.
fn add_greet(user: &CommandLine) -> [PathBuf; 2] {
    let code = "import mark, os, random\n\
        word = open(os.path.dirname(__file__) + '/word.txt').read()\n\
        def greet(name): return f'{word} {name}{mark.MARK}'";
    wheel(user, ("mark", NATIVE), "", "MARK = ' natively'");
    user.file("names", "Ann\nBob\n");
    let needs = "Requires-Python: ==3.14.*\n\
        Requires-Dist: mark; sys_platform == 'emscripten' and python_version == '3.14'\n\
        Requires-Dist: nowhere; sys_platform != 'emscripten'\n";
    [
        wheel(user, ("greet", PURE), needs, code),
        wheel(user, ("mark", PURE), "", "MARK = '!'"),
    ]
}

/// A set in the data directory that fails if it is used. Returns its file.
fn add_set_with_older_greet(user: &CommandLine) -> PathBuf {
    let file = user.data().join("python-with-greet-000000.wasm");
    write(&file, "not a program");
    let notes = r#"{"python": {"version": "3.14.2", "packages": {"greet": "0.9"}, "modules": []}}"#;
    write(&file.with_extension("notes"), notes);
    file
}

/// Runs `manyhands` with an empty cache of packages, and with the user's wheels as the only index.
/// Without `has_pip` it finds only uv.
fn run(user: &CommandLine, args: &str, has_pip: bool) -> Ran {
    run_as(with_pip(manyhands()), user, args, has_pip)
}

fn run_as(mut command: Command, user: &CommandLine, args: &str, has_pip: bool) -> Ran {
    let cache = tempfile::tempdir_in(user.home()).unwrap();
    command
        .args(args.split(' '))
        .args(["--engine", "wasmi", "--cache"])
        .arg(cache.path());
    command
        .current_dir(user.home())
        .env("MANYHANDS_DATA", user.data());
    command
        .env("PIP_NO_INDEX", "1")
        .env("PIP_FIND_LINKS", "wheels");
    command.env(
        "UV_CONFIG_FILE",
        user.file("uv.toml", "no-index = true\nfind-links = ['wheels']"),
    );
    command.env("UV_CACHE_DIR", cache.path().join("uv"));
    command
        .env("MANYHANDS_WHEELS", tests::prepared("MANYHANDS_WHEELS"))
        .env("npm_config_offline", "true")
        .env("npm_config_cache", cache.path().join("npm"));
    if !has_pip {
        write(&user.home().join("no-pip/pip.py"), "raise SystemExit(1)");
        command.env("PYTHONPATH", user.home().join("no-pip"));
    }
    let output = command.output().unwrap();
    Ran {
        code: output.status.code().unwrap(),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    let program = python_program().to_str().unwrap();
    let _ = cluster.run(&["program", "add", program]).ended(0);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster
}

#[test]
fn packages_are_the_same_bytes_however_they_are_named_and_whoever_installs_them() {
    let cluster = cluster();
    cluster.until_results_are_shared();
    let user = &cluster.user;
    add_greet(user);
    user.file(
        "own.py",
        format!("# /// script\n# dependencies = ['mark']\n# ///\n{GREET}"),
    );
    user.file("list.txt", "\u{feff}# saved on Windows\r\ngreet>=1\r\n");
    let url = cluster.url();
    let submit =
        format!("job submit --url {url} --function own.py --input names --wait --recompute 0");
    let first = run(user, &format!("{submit} --with greet"), true).ended(0);
    assert_eq!(first.text(), "Hello Ann!\nHello Bob!\n");
    let second = run(user, &format!("{submit} --requirements list.txt"), false).ended(0);
    assert_eq!(second.text(), first.text());
    assert!(second.stderr.contains("there already"), "{}", second.stderr);
}

#[test]
fn own_modules_and_inline_metadata_come_along_and_errors_name_the_cause() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    add_greet(&user);
    write(
        &user.home().join("work/helper.py"),
        "from common.loud import loud",
    );
    write(&user.home().join("work/common/loud.py"), "loud = str.upper");
    let script = "# /// script\n# dependencies = ['greet==1.0']\n# requires-python = '<3.13'\n\
                  # ///\nimport greet, helper\n\
                  def map(line): return helper.loud(greet.greet(line))";
    user.file("work/own.py", script);
    // The pin of a pure package counts more than a set with another version.
    let set = add_set_with_older_greet(&user);
    let ran = run(
        &user,
        "program run --function work/own.py --input names",
        true,
    )
    .ended(0);
    assert_eq!(ran.text(), "HELLO ANN!\nHELLO BOB!\n");
    fs::remove_file(set).unwrap();
    for said in [
        "your common/loud.py, helper.py",
        "Warning: the requires-python of work/own.py excludes Python 3.14",
    ] {
        assert!(ran.stderr.contains(said), "{}", ran.stderr);
    }

    wheel(&user, ("fast", NATIVE), "", "");
    wheel(&user, ("wrapper", PURE), "Requires-Dist: fast\n", "");
    wheel(&user, ("old", PURE), "Requires-Dist: numpy<2\n", "");
    user.file("own.py", GREET);
    let built = user.home().join("built");
    let setup = format!("open({:?}, 'w')", built.display().to_string());
    write(&user.home().join("stranger-1.0/setup.py"), &setup);
    let mut zip = with_pip("python3");
    zip.args([
        "-m",
        "zipfile",
        "-c",
        "wheels/stranger-1.0.zip",
        "stranger-1.0",
    ]);
    assert!(zip.current_dir(user.home()).status().unwrap().success());
    user.file(
        "stranger.py",
        "# /// script\n# dependencies = ['stranger']\n# ///",
    );
    user.file("wraps.py", "import os\nfrom wrapper.inner import run");
    user.file("empty.txt", "# nothing yet\n");
    user.file("own.js", "const map = line => line");
    let native = format!("own.py --files fast-1.0-{NATIVE}.whl");
    user.file(&format!("fast-1.0-{NATIVE}.whl"), "a wheel");
    for (args, code, said) in [
        (
            "own.py",
            1,
            "No module named 'greet', at <module> (own.py:1); give a package with --with",
        ),
        (
            "wraps.py --with wrapper --python 3.14",
            2,
            "native code of fast 1.0 (needed by wrapper; the function imports wrapper.inner)",
        ),
        (&native, 2, "native code in the wheel of fast"),
        (
            "stranger.py",
            2,
            "No matching distribution found for stranger",
        ),
        (
            "own.py --requirements empty.txt",
            1,
            "No module named 'greet'",
        ),
        ("own.py --with nowhere", 2, "nowhere"),
        (
            "own.py --with numpy<2 --python 3.14",
            2,
            "volunteers have numpy 2.6.0rc1",
        ),
        (
            "own.py --with old --python 3.14",
            2,
            "volunteers have numpy 2.6.0rc1",
        ),
        ("own.py --requirements missing.txt", 3, "missing.txt"),
        ("own.js --with greet", 2, "are for Python"),
    ] {
        let ran = run(
            &user,
            &format!("program run --input names --function {args}"),
            true,
        );
        assert!(
            ran.code == code && ran.stderr.contains(said),
            "{args}: {ran:?}"
        );
    }
    assert!(!built.exists(), "a script has had a package built");
}

#[test]
fn a_package_may_import_its_tests_and_its_support_for_browsers() {
    let user = CommandLine::default();
    copy_python_program(&user.data());
    // The imports of astropy, pyarrow and urllib3.
    let code = "from .tests.runner import RUNS\nimport unix_timezones\n\
                from .contrib.emscripten import inject_into_urllib3\ninject_into_urllib3()";
    let name = format!("urllib3-1.0-{PURE}.whl");
    user.file(
        &name,
        fs::read(wheel(&user, ("urllib3", PURE), "", code)).unwrap(),
    );
    user.file("own.py", "import urllib3\ndef map(n): return urllib3.RUNS");
    for option in ["--with urllib3", &format!("--files {name}")] {
        let args = format!("program run --function own.py --range 0..1 {option}");
        assert_eq!(run(&user, &args, true).ended(0).text(), "7\n");
    }
    user.file("own.py", "import js");
    let said = run(&user, "program run --function own.py --range 0..1", true).stderr;
    assert!(said.contains("; tasks have no JavaScript"), "{said}");
}

#[test]
fn a_package_that_cannot_work_is_refused_by_name_with_any_installer() {
    let user = CommandLine::default();
    wheel(&user, ("lightgbm", NATIVE), "", "");
    wheel(&user, ("wrapper", PURE), "Requires-Dist: lightgbm\n", "");
    let args = "program add-python --local --python 3.14 --with";
    let said = run(&user, &format!("{args} XGBoost"), true).ended(2).stderr;
    assert!(
        said.contains("cannot run xgboost") && !said.contains("Installing"),
        "{said}"
    );

    for (module, code) in [
        // This pip is too old, so uv takes over.
        ("pip", "print('pip 20.3.4 from here')"),
        // This makes pip believe that it is outside a virtual environment.
        ("sitecustomize", "import sys; sys.base_prefix = sys.prefix"),
    ] {
        let folder = user.home().join(module);
        write(&folder.join(format!("{module}.py")), code);
        let mut command = with_pip(manyhands());
        command
            .env("PYTHONPATH", folder)
            .env("PIP_REQUIRE_VIRTUALENV", "1");
        let said = run_as(command, &user, &format!("{args} wrapper"), true)
            .ended(2)
            .stderr;
        assert!(
            said.contains("cannot run lightgbm 1.0 (needed by wrapper)"),
            "{said}"
        );
    }
}

/// Serves what plain Python needs of the prepared wheels, and other bytes for numpy.
fn serve_wheels_with_wrong_numpy() -> Fake {
    let server = Fake::start();
    for entry in fs::read_dir(tests::prepared("MANYHANDS_WHEELS")).unwrap() {
        let entry = entry.unwrap();
        let target = format!("/{}", entry.file_name().display());
        if target.starts_with("/numpy-") {
            server.answers(&target, 200, "not numpy");
        } else if target.starts_with("/pyodide-") || target.starts_with("/tzdata-") {
            server.answers_bytes(&target, fs::read(entry.path()).unwrap());
        }
    }
    server
}

#[test]
fn an_exact_pin_gives_way_to_the_linked_version_whose_hash_is_checked() {
    let user = CommandLine::default();
    let [greet, mark] = add_greet(&user).map(|wheel| Digest::of(&fs::read(wheel).unwrap()));
    user.file("own.py", GREET);
    let more = format!("greet==1.0 --hash=sha256:{greet}\nmark==1.0 --hash=sha256:{mark}\n");
    write(&user.home().join("lists/more.txt"), &more);
    let numpy = Digest::of(b"another numpy");
    let frozen = format!("numpy==2.5.5 --hash=sha256:{numpy}\n-r more.txt\n");
    user.file("lists/frozen.txt", frozen);
    let server = serve_wheels_with_wrong_numpy();
    let url = server.url();
    let args = format!("program run --function own.py --input names --python 3.14 --wheels {url}");
    for has_pip in [true, false] {
        let pinned = format!("{args} --requirements lists/frozen.txt");
        let ran = run(&user, &pinned, has_pip).ended(1);
        for said in [
            "numpy 2.6.0rc1, which is used instead of numpy 2.5.5",
            ".whl has the SHA-256",
        ] {
            assert!(ran.stderr.contains(said), "{}", ran.stderr);
        }
    }
    // Only the lock file, which must come from that server, knows this wheel's name.
    let ran = run(&user, &format!("{args} --with kiwisolver"), true).ended(1);
    let said = "no folder or server of --wheels has kiwisolver-1.5.0-cp314";
    assert!(ran.stderr.contains(said), "{}", ran.stderr);
}

#[test]
fn nothing_in_the_working_directory_runs_outside_the_sandbox() {
    let user = CommandLine::default();
    let home = user.home();
    let executable = |path: &str, line: &str| {
        write_script(&home.join(path), &format!("#!/bin/sh\n{line}\n"));
    };
    // Like Python 3.10, this one ignores the variable. No zig is found before it.
    executable(
        "bin/python3",
        r#"unset PYTHONSAFEPATH; PATH=${PATH#*:} exec python3 "$@""#,
    );
    executable("bin/zig", "exit 1");
    executable("bin/python-zig", "exit 1");
    let manyhands = || {
        let mut shell = with_pip("sh");
        shell.args(["-c", r#"PATH=$0:$PATH exec "$@""#]);
        shell.arg(home.join("bin")).arg(manyhands());
        shell.env_remove("VIRTUAL_ENV").current_dir(home);
        shell
    };

    for module in ["pip", "runpy", "ziglang"] {
        user.file(&format!("{module}.py"), "open('has-run', 'w')");
    }
    executable(".venv/bin/python", "touch has-run");
    executable(".venv/bin/python3", "touch has-run");
    user.file(".venv/pyvenv.cfg", "home = /usr/bin");
    wheel(&user, ("fast", NATIVE), "", "");
    user.file(
        "own.py",
        "# /// script\n# dependencies = ['fast']\n# ///\nimport fast",
    );
    for has_pip in [true, false] {
        let args = "program run --function own.py --input own.py --python 3.14";
        let said = run_as(manyhands(), &user, args, has_pip).stderr;
        let refusal = "the native code of fast 1.0 (the function imports fast)";
        assert!(said.contains(refusal), "{said}");
    }
    user.file("a.c", "");
    let mut command = manyhands();
    let built = command.args(["program", "build", "a.c", "-o", "a.wasm"]);
    let said = String::from_utf8(built.output().unwrap().stderr).unwrap();
    assert!(said.contains("pip install 'ziglang"), "{said}");
    assert!(!home.join("has-run").exists());
}

#[test]
fn a_function_imports_the_wheels_that_are_added_in_a_browser_to_its_files() {
    let cluster = cluster();
    let wheels = add_greet(&cluster.user);
    let native = wheel(&cluster.user, ("fast", NATIVE), "", "");
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.press("Python");
    browser.until_text("#task-count", "task");
    browser.fill("#function", GREET);
    browser.press("Files");
    browser.upload("#files", &cluster.user.home().join("names"));
    browser.click("#more-files summary");
    browser.upload("#task-files", &native);
    browser.until_text("main", "The package fast has native code");
    browser.assert_is_in_order_in_both_languages("submit-wheels");
    browser.click("#more-files .chosen-file button");
    for wheel in wheels {
        browser.upload("#task-files", &wheel);
        browser.until_text("#more-files", wheel.file_name().unwrap().to_str().unwrap());
    }
    let job = browser.agrees_and_submits();
    assert_eq!(browser.result_as(&job, "txt"), b"Hello Ann!\nHello Bob!\n");
}
