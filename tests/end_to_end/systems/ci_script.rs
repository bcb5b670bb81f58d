//! `.ci/run` in a small repository, with a script in place of cargo that shows what it would test.

use std::process::Command;
use tests::files::write_script;
use tests::temp_dir::temp_dir;

/// Prints the source and all files, then leaves files behind as a test run does.
const CARGO: &str = r#"#!/bin/sh
echo "$*:" $(cat source) $CARGO_TARGET_DIR $(find * -type f | sort)
mkdir -p target/debug/manyhands-cache target/debug/build target/python-program
touch stray target/debug/manyhands target/debug/build/library target/debug/manyhands-cache/code
touch target/python-program/python.wasm
status=$(grep -c broken source)
echo overwritten > source
exit "$status"
"#;

#[test]
fn ci_tests_exactly_the_commit_and_keeps_only_compiled_crates() {
    let home = temp_dir();
    write_script(&home.path().join("bin/cargo"), CARGO);
    let script = include_str!("../../../.ci/run");
    write_script(&home.path().join("clone/.ci/run"), script);
    let run = |commands: &str| {
        let prelude = r#"PATH="$HOME/bin:$PATH"
            commit() { git add -A; git -c user.name=test -c user.email= commit -qm test; }"#;
        let output = Command::new("sh")
            .args(["-ec", &format!("{prelude}\n{commands}\n.ci/run")])
            .current_dir(home.path().join("clone"))
            .env("HOME", home.path())
            .env("XDG_CACHE_HOME", home.path().join("cache"))
            .env("CARGO_TARGET_DIR", "elsewhere")
            .output()
            .unwrap();
        println!("{}", String::from_utf8_lossy(&output.stderr));
        let printed = String::from_utf8(output.stdout).unwrap();
        format!("{} ({})", printed.trim(), output.status.code().unwrap())
    };
    assert_eq!(
        run("git init -q; echo target > .gitignore; echo first > source; touch removed; commit"),
        "xtask test --ci: first removed source (0)"
    );
    assert_eq!(
        run("echo broken > source; rm removed; commit; echo uncommitted > source; touch new"),
        "xtask test --ci: broken source target/debug/build/library (1)"
    );
    // After the clock has gone back, cargo would take changed files for old ones.
    assert_eq!(
        run("touch -d tomorrow ../cache/manyhands-ci/checkout/target/debug/build/library"),
        "xtask test --ci: broken source (1)"
    );
}
