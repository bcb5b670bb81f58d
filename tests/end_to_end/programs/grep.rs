//! grep: finds lines of this project's documents, however they are split.

use crate::programs::job::{Job, assert_refused};

const TEXT: &str = include_str!("../../../docs/spec/LEDGER.md");

#[test]
fn the_lines_found_are_those_of_a_plain_search_however_the_text_is_split() {
    let args = [("pattern", r"\bhash\b"), ("ignore-case", "true")];
    let job = Job::of("grep", &args);
    let has = |line: &&str| {
        let mut words = line.split(|char: char| !char.is_alphanumeric() && char != '_');
        words.any(|word| word.to_lowercase() == "hash")
    };
    let search = |text: &str| -> String {
        let found = text.lines().filter(has);
        found.flat_map(|line| [line, "\n"]).collect()
    };
    let expected = search(TEXT);
    assert!(expected.lines().count() > 5);
    for split in ["files", "lines:4KiB"] {
        assert_eq!(job.text(TEXT.as_bytes(), split), expected, "{split}");
    }
    // Each task compiles the pattern, so only some lines become a task each.
    let some = TEXT.lines().skip_while(|line| !has(line)).take(20);
    let some: String = some.flat_map(|line| [line, "\n"]).collect();
    assert_eq!(job.text(some.as_bytes(), "lines:1"), search(&some));
}

#[test]
fn counts_add_up_and_bytes_that_are_no_utf_8_do_not_matter() {
    let args = [("pattern", "^a"), ("count", "true"), ("invert", "true")];
    let job = Job::of("grep", &args);
    let text = b"a\xff\n\xff\xfe\nb\na\nlast".as_slice();
    for split in ["files", "lines:2", "lines:5"] {
        assert_eq!(job.text(text, split), "3\n", "{split}");
    }
}

#[test]
fn a_bad_pattern_is_refused_and_explained() {
    let job = Job::of("grep", &[("pattern", "a(b")]);
    assert_refused(job.run(b"text\n", "files").1, "unclosed group");
}
