//! `program run` compares a module with its native build, and explains crashes.

use serde_json::json;
use std::process::Command;
use tests::bad_ends::command;
use tests::command_line::{CommandLine, Ran, words};

/// Copies stdin and the files that its further arguments name to stdout. `argv[1]` chooses a place
/// where the size of `long` makes the native build differ.
const TOOL: &str = r#"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
static void copy(FILE *from) { for (int c; (c = getc(from)) != EOF;) putchar(c); }
int main(int argc, char **argv) {
    const char *mode = argv[1];
    int bytes = sizeof(long), is_native = bytes == 8;
    printf("%s %s\n", argv[0], mode);
    copy(stdin);
    for (int i = 2; i < argc; i++) {
        FILE *file = fopen(argv[i], strstr(argv[i], "out/") ? "w" : "r");
        if (!file) return 9;
        if (strstr(argv[i], "out/")) fputc(strcmp(mode, "file") ? 0 : bytes * 32, file);
        else copy(file);
        fclose(file);
    }
    if (!strcmp(mode, "text")) printf("long: \033[1m%d\n", bytes);
    if (!strcmp(mode, "extra") && is_native) fclose(fopen("out/extra", "w"));
    if (!strcmp(mode, "hang")) while (is_native) sleep(1);
    if (!strcmp(mode, "flood")) while (is_native) puts("more");
    if (!strcmp(mode, "code")) return is_native ? 3 : 0;
    if (!strcmp(mode, "fails")) return is_native ? 0 : 3;
    return strcmp(mode, "minus") ? 0 : -1;
}"#;

/// Runs `program run`. The files that it keeps go into the user's home.
fn run(user: &CommandLine, line: &str) -> Ran {
    let mut command = user.command(&words(&format!("program run {line}")));
    let ran = command.env("TMPDIR", user.home()).output().unwrap();
    Ran {
        code: ran.status.code().unwrap(),
        stdout: ran.stdout,
        stderr: String::from_utf8(ran.stderr).unwrap(),
    }
}

fn user_with_tool() -> CommandLine {
    let user = CommandLine::default();
    user.compile_c("tool", TOOL);
    let mut native = Command::new("cc");
    native
        .args(["tool.c", "-o", "tool"])
        .current_dir(user.home());
    assert!(native.status().unwrap().success());
    std::fs::create_dir(user.home().join("in")).unwrap();
    for name in ["in/a", "in/b", "db", "empty"] {
        user.file(name, if name == "empty" { "" } else { name });
    }
    user
}

#[test]
fn the_native_tool_gets_the_arguments_input_and_files_of_each_kind_of_job() {
    let user = user_with_tool();
    for (job, tasks) in [
        ("--input db --common in/a -- same /common", 1),
        ("--input db --success-exit-codes any -- minus", 1),
        ("--range 0..9 --chunk 1 --compare-tasks 4 -- same", 4),
        ("--sweep n=1..9 --files db --files empty -- {n} db empty", 3),
        ("--input in --output-dir res -- same {} out/{}.x", 2),
    ] {
        let ran = run(&user, &format!("tool.wasm --compare ./tool --json {job}")).ended(0);
        let expected = json!({
            "tool": "./tool", "task_count": tasks, "differing_task": null, "difference": null
        });
        assert_eq!(ran.json()["comparison"], expected, "{job}");
        let count = ran.stderr.matches("No difference from ./tool").count();
        assert_eq!(count, 1, "{}", ran.stderr);
    }
}

#[test]
fn the_first_difference_from_the_native_tool_ends_the_run() {
    let user = user_with_tool();
    let job = "tool.wasm --compare ./tool --output result --limit output=1MiB";
    for (mode, expected) in [
        (
            "text",
            "task 1 (mode=text) differs from ./tool: stdout, line 2, column 11\n  \
             module: \"long: \\u{1b}[1m4\\n\"\n  native: \"long: \\u{1b}[1m8\\n\"",
        ),
        ("file", "out/x, at offset 0\n  module: [80] (of 1 bytes)"),
        ("extra", "out/extra\n  module: did not write this file"),
        ("code", "native: ended with exit code 3"),
        (
            "fails",
            "The native tool differs: it ended with exit code 0",
        ),
        ("minus", "The native tool fails too"),
        ("flood", "it wrote more than 1.00 MiB to stdout"),
    ] {
        let line = format!("{job} --sweep mode=same,{mode} -- {{mode}} out/x");
        let ran = run(&user, &line).ended(1);
        assert!(ran.stderr.contains(expected), "{mode}: {}", ran.stderr);
        assert!(!user.home().join("result").exists());
    }
    let ran = run(&user, &format!("{job} --input db --limit wall=1 -- hang")).ended(1);
    assert!(ran.stderr.contains("was stopped after"), "{}", ran.stderr);

    let summary = run(&user, &format!("{job} --input db --json -- text"))
        .ended(1)
        .json();
    assert_eq!(summary["comparison"]["differing_task"], 0);
    let kept = summary["comparison"]["difference"]["kept_in"]
        .as_str()
        .unwrap();
    let native = std::fs::read_to_string(format!("{kept}/native")).unwrap();
    assert_eq!(native, "program text\ndblong: \x1b[1m8\n");
}

#[test]
fn a_comparison_without_a_module_or_a_native_tool_is_refused() {
    let user = CommandLine::default();
    user.file("tool.wasm", command(""));
    user.file("text", "a line\n");
    for (line, code, expected) in [
        ("tool.wasm --compare ./absent", 3, "./absent"),
        ("tool.wasm --compare text", 3, "write ./text"),
        ("tool.wasm --compare ./text", 2, "not an executable"),
        ("tool.wasm --compare tool.wasm", 2, "a native program"),
        ("tool.wasm --compare-tasks 2", 2, "--compare <"),
        ("wordcount --compare /bin/sh", 2, "is for a .wasm file"),
        (
            "--function f.js --compare /bin/sh",
            2,
            "cannot be used with",
        ),
    ] {
        let ran = run(&user, &format!("{line} --input text")).ended(code);
        assert!(ran.stderr.contains(expected), "{line}: {}", ran.stderr);
    }
}

#[test]
fn a_crash_of_a_c_program_names_its_cause_and_function() {
    let user = CommandLine::default();
    let source = r"
        #undef NDEBUG
        #include <assert.h>
        #include <stdlib.h>
        #define KEPT __attribute__((noinline, optnone))
        KEPT int walk(int n) { return n ? walk(n - 1) + 1 : 0; }
        KEPT int large(int n) { char array[1 << 24]; array[n] = 1; return walk(array[n]); }
        KEPT int divide(int n) { return 7 / n; }
        KEPT int check(int n) { assert(n); return n; }
        int main(int argc, char **argv) {
            int (*all[])(int) = { walk, large, divide, check };
            int which = atoi(argv[1]);
            return all[which](which ? 0 : 9999);
        }";
    user.compile_c("crash", source);
    for (which, expected) in [
        "in walk: stack exhausted (calls are nested too deeply)\n  at walk (24 calls)",
        "in large: stack exhausted (local variables need more than",
        "in divide: division by zero\n  at divide\n  at main\n  at _start",
        "in check: abort; its stderr ends with: Assertion failed",
    ]
    .into_iter()
    .enumerate()
    {
        let ran = run(&user, &format!("crash.wasm --sweep n={which} -- {{n}}")).ended(1);
        let expected = format!("task 0 (n={which}) trapped {expected}");
        assert!(ran.stderr.contains(&expected), "{}", ran.stderr);
    }
}

#[test]
fn a_crash_without_names_gives_the_index_and_says_how_to_get_them() {
    let user = CommandLine::default();
    let module = r#"(module (memory (export "memory") 1) (func (export "_start") unreachable))"#;
    user.file("bare.wasm", wat::parse_str(module).unwrap());
    let said = run(&user, "bare.wasm --input bare.wasm --whole")
        .ended(1)
        .stderr;
    assert!(said.contains("trapped in function 0: abort"), "{said}");
    assert!(said.contains("link it without -s"), "{said}");
}
