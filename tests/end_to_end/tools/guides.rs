//! Follows docs/programs: writes the files of its examples, runs its commands and
//! compares what they print.
//!
//! `cargo xtask test` names a folder for them in `MANYHANDS_EXAMPLES`.

mod go;
#[path = "../../../xtask/src/examples/guide.rs"]
mod guide;
mod rust;

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use tests::cluster::Cluster;
use tests::command_line::{manyhands, shared_cache};
use tests::verifier::python;

const API_PAGE: &str = include_str!("../../../docs/api.md");
const SWEEP_PAGE: &str = include_str!("../../../docs/sweeps.md");
const STAGES_PAGE: &str = include_str!("../../../docs/stages.md");

const JAVASCRIPT: &str = "## A function in JavaScript";
pub(crate) const PYTHON: &str = "## A function in Python";
const TABLE: &str = "## A function over a table";
const SWEEP: &str = "## Sweep a function";
const STAGES: &str = "## Group by key in two stages";
const RUST: &str = "## In Rust, from nothing to a running job";
const C: &str = "## In C";
const RUST_TOOL: &str = "## A Rust tool as it is published";
const C_TOOL: &str = "## A C tool from Debian's sources";
const GO_TOOL: &str = "## A Go tool";
const ANSWERING_TOOL: &str = "## A tool whose exit code is the answer";

fn pages() -> String {
    guide::read(tests::workspace()).expect("readable pages")
        + "\n#"
        + SWEEP_PAGE
        + "\n#"
        + STAGES_PAGE
}

/// An example: its folder and what its commands see.
pub(crate) struct Example {
    heading: &'static str,
    folder: PathBuf,
    environment: Vec<(String, String)>,
}

impl Example {
    /// The example with this heading.
    pub(crate) fn titled(heading: &'static str) -> Self {
        let folder = tests::prepared("MANYHANDS_EXAMPLES");
        let folder = PathBuf::from(folder).join(guide::folder_name(heading));
        fs::create_dir_all(&folder).expect("a folder for the example");
        Self {
            heading,
            folder,
            environment: Vec::new(),
        }
    }

    /// Starts a coordinator with three volunteers, which the commands then use.
    pub(crate) fn starts_volunteers(&mut self) -> Cluster {
        let mut cluster = Cluster::start(&[]);
        cluster.add_interpreting_volunteers(&["ann", "bob", "eve"]);
        let data = cluster.user.data();
        let data = data.to_str().expect("UTF-8").to_owned();
        self.environment = vec![
            ("MANYHANDS_URL".to_owned(), cluster.url()),
            ("MANYHANDS_DATA".to_owned(), data),
        ];
        cluster
    }

    /// Writes the files, runs the commands, and compares what they print.
    pub(crate) fn does_what_is_shown(&self) {
        let pages = pages();
        let blocks = guide::blocks(&pages, self.heading);
        let mut shown = 0;
        for (at, block) in blocks.iter().enumerate() {
            block.write_into(&self.folder).expect("a writable folder");
            if block.kind == "sh" {
                let commands = block.text.lines().filter(|line| !guide::runs_cargo(line));
                let printed = self.run(&commands.collect::<Vec<_>>().join("\n"));
                if let Some(expected) = blocks.get(at + 1).filter(|next| next.kind == "text") {
                    assert_eq!(printed.trim_end(), expected.text, "{}", block.text);
                    shown += 1;
                }
            }
        }
        assert!(shown > 0, "{} shows no result", self.heading);
    }

    /// What the commands print; each must succeed.
    fn run(&self, script: &str) -> String {
        let binary = manyhands()
            .parent()
            .expect("it lies in a folder")
            .to_owned();
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = [binary].into_iter().chain(std::env::split_paths(&path));
        let output = Command::new("sh")
            .args(["-euc", script])
            .current_dir(&self.folder)
            .env(
                "PATH",
                std::env::join_paths(folders).expect("a search path"),
            )
            .env("MANYHANDS_DATA", self.folder.with_file_name("data"))
            .env("MANYHANDS_CACHE", shared_cache())
            .envs(self.environment.iter().map(|(name, value)| (name, value)))
            .stdin(Stdio::null())
            .output()
            .expect("a shell");
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{script}\n{errors}");
        String::from_utf8(output.stdout).expect("text")
    }
}

#[test]
fn a_function_in_javascript_is_tried_here_and_computed_by_volunteers() {
    let mut example = Example::titled(JAVASCRIPT);
    let _cluster = example.starts_volunteers();
    example.does_what_is_shown();
}

#[test]
fn functions_over_a_table_give_what_is_shown() {
    Example::titled(TABLE).does_what_is_shown();
}

#[test]
fn volunteers_compute_the_table_of_a_sweep() {
    let mut example = Example::titled(SWEEP);
    let _cluster = example.starts_volunteers();
    example.does_what_is_shown();
}

#[test]
fn volunteers_group_by_key_in_two_stages() {
    let mut example = Example::titled(STAGES);
    let _cluster = example.starts_volunteers();
    example.does_what_is_shown();
}

#[test]
fn the_c_example_is_built_and_run() {
    Example::titled(C).does_what_is_shown();
}

#[test]
fn a_c_tool_that_others_wrote_runs_as_it_is() {
    Example::titled(C_TOOL).does_what_is_shown();
}

#[test]
fn a_tool_whose_exit_code_is_the_answer_gives_its_output() {
    Example::titled(ANSWERING_TOOL).does_what_is_shown();
}

/// What C programs ask of a directory and of `freopen` is answered.
#[test]
fn a_c_program_finds_the_common_file_in_its_directory_and_reads_it_as_standard_input() {
    let example = Example::titled("Files in C");
    let source = r#"
        #include <dirent.h>
        #include <stdio.h>
        #include <sys/stat.h>

        int main(void) {
            struct stat root;
            if (stat("/", &root) != 0 || !S_ISDIR(root.st_mode)) return 1;
            DIR *directory = opendir("/");
            if (directory == NULL) return 2;
            for (struct dirent *entry; (entry = readdir(directory)) != NULL;) puts(entry->d_name);
            if (closedir(directory) != 0) return 3;
            if (freopen("/./common", "r", stdin) == NULL) return 4;
            for (int byte; (byte = getchar()) != EOF;) putchar(byte);
            return ferror(stdin);
        }"#;
    fs::write(example.folder.join("files.c"), source).expect("a file can be written");
    let printed = example.run(
        "clang --target=wasm32-wasi -O2 -o files.wasm files.c
        echo 'for all tasks' > common.txt
        echo 'for one task' > input.txt
        manyhands program run files.wasm --common common.txt --input input.txt",
    );
    assert_eq!(printed, "common\nfor all tasks\n");
}

#[test]
fn every_example_of_the_page_has_a_test() {
    let tested = [
        C,
        RUST_TOOL,
        C_TOOL,
        GO_TOOL,
        ANSWERING_TOOL,
        JAVASCRIPT,
        PYTHON,
        RUST,
        TABLE,
        SWEEP,
        STAGES,
    ];
    assert_eq!(guide::headings_with_commands(&pages()), tested);
}

#[test]
fn the_client_of_the_page_about_the_api_counts_words_as_the_command_line_does() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    // Several tasks: the client cuts at 1,000 lines.
    let lines = (0..2500).map(|line| format!("line {} of ten\n", line % 10));
    cluster.user.file("input.txt", lines.collect::<String>());
    let (_, client) = API_PAGE.split_once("\n```python\n").expect("a client");
    let client = client.split("\n```").next().unwrap_or_default();
    cluster.user.file("client.py", client);
    let ran = Command::new(python())
        .args(["client.py", &cluster.url(), "input.txt"])
        .current_dir(cluster.user.home())
        .output()
        .expect("Python starts");
    let said = String::from_utf8_lossy(&ran.stderr);
    assert!(ran.status.success(), "{said}");
    assert_eq!(
        ran.stdout,
        cluster.local("wordcount", "input.txt"),
        "{said}"
    );
}
