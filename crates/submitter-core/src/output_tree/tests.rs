//! Tests of the names of result files.

use super::*;

/// Input name, value of the parameter `n`, standard output, and paths of written files.
type Task<'a> = (&'a str, Option<&'a str>, &'a str, &'a [&'a str]);

/// Each file as `path: content`. A written file contains the number of its task.
fn laid_out(tasks: &[Task<'_>], task_count: u32) -> Vec<String> {
    laid_out_in(Destination::Folder, tasks, task_count)
}

fn laid_out_in(destination: Destination, tasks: &[Task<'_>], task_count: u32) -> Vec<String> {
    let mut outputs = Vec::new();
    for (&(name, value, stdout, files), task) in tasks.iter().zip(0_u32..) {
        let parameter = value.map(|value| ("n".to_owned(), value.to_owned()));
        let file = |path: &&str| ((*path).to_owned(), task.to_string().into_bytes());
        outputs.push(StoredOutput {
            task,
            label: TaskLabel {
                name: name.to_owned(),
                parameters: parameter.into_iter().collect(),
            },
            stdout: stdout.as_bytes().to_vec(),
            files: files.iter().map(file).collect(),
            is_plain_text: is_plain_text(stdout.as_bytes()),
            answer: Answer::NONE,
        });
    }
    let line = |file: OutputFile<Vec<u8>>| {
        format!(
            "{}: {}",
            file.path,
            String::from_utf8_lossy(&file.pieces.concat())
        )
    };
    lay_out(&outputs, task_count, destination)
        .into_iter()
        .map(line)
        .collect()
}

#[test]
fn standard_output_is_named_by_input_parameters_or_number() {
    let tasks: [Task<'_>; 5] = [
        ("", None, "v", &[]),
        ("in/a", Some("1"), "w", &[]),
        ("in/b", None, "", &[]),
        ("in/a", Some("1"), "x", &[]),
        ("", Some("2"), "y", &[]),
    ];
    assert_eq!(
        laid_out(&tasks, 11),
        ["00: v", "in/a/n=1: wx", "in/b: ", "n=2: y"]
    );
    assert_eq!(laid_out(&tasks[..1], 1), ["stdout: v"]);
}

#[test]
fn written_files_are_in_a_folder_of_their_task() {
    let tasks: [Task<'_>; 4] = [
        ("a", None, "", &["d/x"]),
        ("b", None, "w", &["x"]),
        ("b", None, "x", &["x"]),
        ("c", None, "y", &["stdout"]),
    ];
    let expected = [
        "a/d/x: 0",
        "b/1/x: 1",
        "b/2/x: 2",
        "b/stdout: wx",
        "c/stdout: 3",
        "c/stdout (2): y",
    ];
    assert_eq!(laid_out(&tasks, 4), expected);
    assert_eq!(laid_out(&[("", None, "", &["d/x"])], 1), ["d/x: 0"]);
    assert_eq!(
        laid_out(&[("d/a", None, "", &["d/a.png"])], 2),
        ["d/a.png: 0"]
    );
}

#[test]
fn names_differ_also_without_case() {
    let files = ["A (2).txt", "A.txt", "D", "a.txt", "d/x", "d/y", "ς", "σ"];
    let expected = [
        "A (2).txt",
        "A.txt",
        "D",
        "a (3).txt",
        "d (2)/x",
        "d (2)/y",
        "ς",
        "σ (2)",
    ];
    let expected = expected.map(|path| format!("{path}: 0"));
    assert_eq!(laid_out(&[("", None, "", &files)], 1), expected);
}

#[test]
fn no_name_leaves_the_folder_or_means_a_device() {
    let long = "é".repeat(200);
    for (name, value, expected) in [
        ("../x", None, ".._/x"),
        ("C:/x. ", None, "C_/x. _"),
        ("aux.txt/Com1", None, "_aux.txt/_Com1"),
        ("", Some("/../..\\x\n"), "n=_.._.._x_"),
        (long.as_str(), None, &long[..240]),
    ] {
        assert_eq!(
            laid_out(&[(name, value, "", &[])], 1),
            [format!("{expected}: ")]
        );
    }
}

#[test]
fn no_name_is_that_of_a_git_folder() {
    for (name, expected) in [
        (".git", "_.git"),
        ("a/.GiT", "a/_.GiT"),
        ("GIT~1", "_GIT~1"),
        (".g\u{200c}it\u{206f}", "_.g\u{200c}it\u{206f}"),
        ("\u{feff}.git\u{202a}", "_.git_"),
        (".git. ", ".git. _"),
        (".git::$INDEX_ALLOCATION", ".git__$INDEX_ALLOCATION"),
        (
            ".github/.gitignore/a.git/git",
            ".github/.gitignore/a.git/git",
        ),
    ] {
        for destination in [Destination::Folder, Destination::Zip] {
            let path = format!("{name}/config");
            let written = laid_out_in(destination, &[("", None, "", &[&path])], 1);
            assert_eq!(written, [format!("{expected}/config: 0")]);
            let printed = laid_out_in(destination, &[(name, None, "x", &[])], 1);
            assert_eq!(printed, [format!("{expected}: x")]);
        }
    }
}

#[test]
fn printed_text_is_not_named_like_a_picture_in_a_zip() {
    for (name, printed, ending) in [
        ("in/IMG_0.JPG", "3806 bytes", ".txt"),
        ("a.png", "", ".txt"),
        ("a.svg", "done", ".txt"),
        ("a.svg", "<svg/>", ""),
        ("a.pdf", "%PDF-1.4", ""),
        ("a.gif", "GIF89a\0", ""),
        ("a.csv", "1,2", ""),
    ] {
        let tasks: [Task<'_>; 1] = [(name, None, printed, &[])];
        let in_zip = laid_out_in(Destination::Zip, &tasks, 1);
        assert_eq!(in_zip, [format!("{name}{ending}: {printed}")]);
        assert_eq!(laid_out(&tasks, 1), [format!("{name}: {printed}")]);
    }
    assert!(!is_plain_text(b"\xff\xd8\xff"));
}

#[test]
fn printed_text_stands_beside_the_file_of_its_input_in_a_zip() {
    let tasks: [Task<'_>; 1] = [("d/a.jpg", None, "done", &["d/a.jpg"])];
    let in_zip = laid_out_in(Destination::Zip, &tasks, 1);
    assert_eq!(in_zip, ["d/a.jpg: 0", "d/a.jpg.stdout.txt: done"]);
    assert_eq!(
        laid_out(&tasks, 1),
        ["d/a.jpg: 0", "d/a (2).jpg/stdout: done"]
    );
}
