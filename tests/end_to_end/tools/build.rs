//! `program build` and functions with imports, with the real compilers.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use tests::command_line::CommandLine;

/// Runs a command as a user who has the compilers. Their caches outlast the test.
pub(super) fn with_tools(user: &CommandLine, line: &str) -> Result<String, String> {
    let data = PathBuf::from(tests::prepared("MANYHANDS_EXAMPLES")).join("data");
    let mut command = user.command(&line.split(' ').collect::<Vec<_>>());
    command
        .envs(std::env::vars_os())
        .env("MANYHANDS_DATA", data);
    let ran = command.output().expect("manyhands starts");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    if ran.status.success() {
        Ok(text(ran.stdout))
    } else {
        Err(text(ran.stderr))
    }
}

fn build_and_run(user: &CommandLine, files: &str, input: &str) -> String {
    with_tools(user, &format!("program build --output tool.wasm {files}")).expect("it builds");
    user.file("input.txt", input);
    let ran = user.run(&["program", "run", "tool.wasm", "--input", "input.txt"]);
    ran.ended(0).text().to_owned()
}

#[test]
fn c_gets_an_allocator_threads_setjmp_zlib_and_sse() {
    let user = CommandLine::default();
    user.file("tool.c", include_str!("build/runtime.c"));
    let line = "program build tool.c -o tool.wasm -- -msse2 -lz -pthread -Wall -Wextra -Werror";
    with_tools(&user, line).unwrap();
    user.file("input.txt", "21\n");
    let line = "program run tool.wasm --input input.txt --files tool.c";
    assert_eq!(with_tools(&user, line).unwrap(), "42 22\n");
}

#[test]
fn c_that_relies_on_glibc_and_openmp_prints_what_the_build_of_gcc_does() {
    let user = CommandLine::default();
    user.file("tool.c", include_str!("build/glibc.c"));
    let line = "program build tool.c -o tool.wasm -- -fopenmp -w -ffast-math -lwasi-emulated-mman";
    with_tools(&user, line).unwrap();
    user.file("input.txt", "input\n");
    let line = "program run tool.wasm --input input.txt --files tool.c";
    let printed = with_tools(&user, line).unwrap();
    assert_eq!(printed, include_str!("build/glibc.txt"));
}

#[test]
fn a_seed_from_the_clock_follows_the_point_and_the_seed_of_the_job() {
    let user = CommandLine::default();
    user.file("tool.c", include_str!("build/clock_seed.c"));
    with_tools(&user, "program build tool.c -o tool.wasm").unwrap();
    let run = |seed: u32| {
        let line = format!("program run tool.wasm --sweep run=0..3 --seed {seed} -- {{run}}");
        with_tools(&user, &line).unwrap()
    };
    let (first, second) = (run(1), run(2));
    assert_eq!(first, run(1));
    let words = first.split_whitespace().chain(second.split_whitespace());
    let drawn: BTreeSet<_> = words.filter(|word| word.starts_with("drawn")).collect();
    assert_eq!(drawn.len(), 2 * 3 * 3, "{first}{second}");
}

#[test]
fn a_job_without_files_has_devices_and_a_tool_keeps_its_own_names() {
    let user = CommandLine::default();
    user.file("tool.c", include_str!("build/own_names.c"));
    assert_eq!(build_and_run(&user, "tool.c", "7\n"), "7 4 1 2\n");
    user.file(
        "tool.c",
        "int fork(void);\nint main(void) { return fork(); }",
    );
    let said = with_tools(&user, "program build tool.c -o tool.wasm").unwrap_err();
    assert!(said.contains("undefined symbol: fork"), "{said}");
}

#[test]
fn standard_input_is_a_file_whose_copy_gives_way_to_the_program() {
    let user = CommandLine::default();
    user.file("tool.c", include_str!("build/input.c"));
    let printed = build_and_run(&user, "tool.c -- -Werror", "1\n2\n3\n4\n");
    assert_eq!(printed, "2.5 2.5\n");
    user.file("large.txt", "x".repeat(3 << 20));
    let run = |memory: &str, mode: &str| {
        let line = "program run tool.wasm --input large.txt --split files --limit";
        with_tools(&user, &format!("{line} memory={memory} -- {mode}"))
    };
    // The stack has 8 MiB, and the program allocates 2. The copy fits at first, or never.
    for memory in ["12MiB", "11MiB"] {
        assert_eq!(run(memory, "once").unwrap(), "3145728\n");
    }
    assert_eq!(run("16MiB", "again").unwrap(), "3211264\n");
    let said = run("12MiB", "again").unwrap_err();
    assert!(said.contains("cannot read standard input again"), "{said}");
}

#[test]
fn a_tool_with_fixed_file_names_takes_one_work_unit_a_task() {
    let user = CommandLine::default();
    fs::create_dir_all(user.home().join("data/units")).unwrap();
    user.file("data/units/a", "2");
    user.file("data/units/b", "3");
    user.file("data/factor", "7");
    user.file("tool.c", include_str!("build/fixed_names.c"));
    with_tools(&user, "program build tool.c -o tool.wasm --work-unit in").unwrap();
    let line = "program run tool.wasm --input data/units";
    let said = with_tools(&user, &format!("{line} --split lines:1KiB --keep-files")).unwrap_err();
    assert!(said.contains("files"), "{said}");
    let said = with_tools(&user, line).unwrap_err();
    assert!(said.contains("needs a job with files"), "{said}");
    with_tools(&user, &format!("{line} --files data --output-dir results")).unwrap();
    assert_eq!(user.read_text("results/data/units/a/out"), "14\n");
    assert_eq!(user.read_text("results/data/units/b/out"), "21\n");
}

#[test]
fn a_thread_that_waits_forever_gets_advice_for_thread_pools() {
    let user = CommandLine::default();
    let source = "#include <pthread.h>
        pthread_mutex_t lock;
        pthread_cond_t changed;
        int main(void) { return pthread_cond_wait(&changed, &lock); }";
    user.file("tool.c", source);
    with_tools(&user, "program build tool.c -o tool.wasm").unwrap();
    let said = with_tools(&user, "program run tool.wasm --input tool.c").unwrap_err();
    assert!(said.contains("replace the pool by a loop"), "{said}");
}

#[test]
fn with_fcommon_two_files_share_a_variable() {
    let user = CommandLine::default();
    user.file(
        "a.c",
        "int unset, set; void start(void) { unset = set + 1; }",
    );
    let source = r#"#include <stdio.h>
        int unset, set = 4;
        void start(void);
        int main(void) { start(); printf("%d", unset); }"#;
    user.file("b.c", source);
    assert_eq!(build_and_run(&user, "a.c b.c -- -fcommon", "a\n"), "5");
}

#[test]
fn cpp_catches_what_its_library_throws() {
    let user = CommandLine::default();
    user.file("tool.cpp", include_str!("build/throwing.cpp"));
    let printed = build_and_run(
        &user,
        "tool.cpp -- -fopenmp -Wall -Wextra -Werror",
        "7\nseven\n",
    );
    assert_eq!(printed, "left 7\nleft no number\n2 even\n");
}

#[test]
fn a_cargo_project_gets_simd_and_names_its_binaries() {
    let user = CommandLine::default();
    fs::create_dir_all(user.home().join("src/bin")).unwrap();
    user.file("Cargo.toml", "[package]\nname = 'tool'\nedition = '2024'");
    let main = r#"fn main() { println!("{}", cfg!(target_feature = "simd128")) }"#;
    user.file("src/main.rs", main);
    user.file("src/bin/other.rs", "fn main() {}");
    let said = with_tools(&user, "program build . --output tool.wasm").unwrap_err();
    assert!(said.contains("other, tool: choose one"), "{said}");
    assert_eq!(build_and_run(&user, ". -- --bin tool", "a\n"), "true\n");
}

#[test]
fn a_function_in_typescript_imports_a_package() {
    let user = CommandLine::default();
    fs::create_dir_all(user.home().join("node_modules/twice")).unwrap();
    // The package's own `map` and `reduce` are not the job's.
    let package = "function map(n) { return 2 * n }\nfunction reduce() {}\nexports.twice = map";
    user.file("node_modules/twice/index.js", package);
    user.file("rows.csv", "n\n1\n2\n");
    let run = || with_tools(&user, "program run --function own.ts --input rows.csv");
    for export in ["export ", ""] {
        let function = "function mapRow(row: { n: string }) { return twice(+row.n) }";
        user.file(
            "own.ts",
            format!("import {{ twice }} from 'twice'\n{export}{function}"),
        );
        assert_eq!(run().unwrap(), "2\n4\n");
    }
    user.file("own.ts", "import 'absent'");
    let said = run().unwrap_err();
    assert!(said.contains(r#"resolve "absent""#), "{said}");
}

#[test]
fn a_function_loads_a_package_in_every_usual_way() {
    let user = CommandLine::default();
    fs::create_dir_all(user.home().join("node_modules/twice")).unwrap();
    fs::create_dir_all(user.home().join("node_modules/own-names")).unwrap();
    // Like lodash and dayjs, it asks whether there is a `module`.
    let package = "if (typeof module == 'object') module.exports = { twice: n => 2 * n }";
    user.file("node_modules/twice/index.js", package);
    let package = "export function reduce() { return 1 }";
    user.file("node_modules/own-names/index.js", package);
    // Like simple-statistics, it has a file for browsers that is no module.
    fs::create_dir_all(user.home().join("node_modules/odd")).unwrap();
    let package =
        r#"{ "type": "module", "exports": { "browser": "./b.js", "require": "./n.cjs" } }"#;
    user.file("node_modules/odd/package.json", package);
    user.file("node_modules/odd/b.js", "globalThis.odd = {}");
    user.file("node_modules/odd/n.cjs", "exports.twice = n => 2 * n");
    user.file("n.txt", "1\n2\n");
    let run = |script: &str| {
        user.file("own.js", script);
        with_tools(&user, "program run --function own.js --input n.txt")
    };
    for script in [
        "import _ from 'twice'\nexport const map = l => _.twice(l)",
        "import _ from 'twice'\nexport default l => _.twice(l)",
        "const _ = require('twice')\nmodule.exports = { map: _.twice }",
        "const {\n  twice,\n} = require('odd')\nconst map = l => twice(l)",
        "function map(l) {\n  return require('twice').twice(l)\n}",
        "import _ from 'twice'\nimport { reduce as one } from 'own-names'\nimport fs from 'fs'\n\
         const n = await one(fs.existsSync)\nconst map = l => _.twice(l * n)",
    ] {
        assert_eq!(run(script).as_deref(), Ok("2\n4\n"), "{script}");
    }
}

#[test]
fn a_missing_tool_is_named_with_its_installation() {
    let user = CommandLine::default();
    for (file, line, advice) in [
        ("a.c", "program build a.c -o a.wasm", "pip install 'ziglang"),
        ("Cargo.toml", "program build . -o a.wasm", "rustup.rs"),
        (
            "a.ts",
            "program run --function a.ts --input a.ts",
            "npm install esbuild",
        ),
    ] {
        user.file(file, "text");
        let mut command = user.command(&line.split(' ').collect::<Vec<_>>());
        let ran = command.env("PATH", user.home()).output().unwrap();
        let said = String::from_utf8_lossy(&ran.stderr);
        assert!(!ran.status.success() && said.contains(advice), "{said}");
    }
}
