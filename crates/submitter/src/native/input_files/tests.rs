//! Directories, pipes and compressed files as inputs.

use super::*;
use std::io::Write as _;

/// Writes the input files of a test.
struct Scratch(tempfile::TempDir);

impl Scratch {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn file(&self, name: &str, bytes: impl AsRef<[u8]>) -> PathBuf {
        let path = self.0.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, bytes).unwrap();
        path
    }
}

const LINES: SplitSpec = lines(10);

const fn lines(size: u64) -> SplitSpec {
    let steady = false;
    SplitSpec::Lines {
        size,
        steady,
        count: None,
    }
}

fn open(path: &Path, split: SplitSpec) -> InputFiles {
    InputFiles::open(&[path.to_owned()], split, 100).unwrap()
}

fn chunks(files: &InputFiles) -> Result<Vec<String>, InputError> {
    let mut chunks = Vec::new();
    files.each_chunk(
        |_| {},
        |chunk| {
            chunks.push(String::from_utf8(chunk).unwrap());
            ControlFlow::Continue(())
        },
    )?;
    Ok(chunks)
}

#[test]
fn a_directory_is_its_files_in_the_order_of_their_paths() {
    let dir = Scratch::new();
    for (name, text) in [("b/z", "1"), ("a", "2"), ("c", "3")] {
        dir.file(name, text);
    }
    let files = open(dir.0.path(), SplitSpec::Files);
    assert_eq!(files.total_bytes(), 3);
    assert_eq!(chunks(&files).unwrap(), ["2", "1", "3"]);
    assert_eq!(files.notes(), [""; 0]);
}

#[test]
fn files_of_the_system_and_links_in_a_directory_are_left_out_and_named() {
    let dir = Scratch::new();
    dir.file("one.txt", "red\n");
    dir.file(".notes", "blue\n");
    dir.file("sub/Thumbs.db", "x");
    dir.file("sub/desktop.ini", "x");
    dir.file(".git/HEAD", "x");
    let hidden = dir.file(".DS_Store", "x\n");
    dir.file("._one.txt", "x");
    std::os::unix::fs::symlink(dir.0.path(), dir.0.path().join("loop")).unwrap();
    let files = open(dir.0.path(), LINES);
    assert_eq!(chunks(&files).unwrap(), ["blue\n", "red\n"]);
    let [note] = files.notes().try_into().unwrap();
    for part in [
        "system files left out: ",
        " and 2 more",
        "links left out: ",
        "/loop",
    ] {
        assert!(note.contains(part), "{note}");
    }
    assert_eq!(chunks(&open(&hidden, LINES)).unwrap(), ["x\n"]);
}

#[test]
fn a_missing_or_empty_input_is_named() {
    let dir = Scratch::new();
    let missing = InputFiles::open(&[dir.0.path().join("none")], LINES, 100).unwrap_err();
    assert!(
        matches!(missing, InputError::File { missing: true, .. }),
        "{missing}"
    );
    let error = chunks(&open(&dir.file("empty", ""), LINES)).unwrap_err();
    assert!(error.to_string().contains("empty"), "{error}");
}

#[test]
fn a_named_pipe_is_read_as_often_as_needed() {
    let dir = Scratch::new();
    let path = dir.0.path().join("pipe");
    let made = std::process::Command::new("mkfifo").arg(&path).status();
    assert!(made.unwrap().success());
    let files = open(&path, LINES);
    let writer = std::thread::spawn(move || {
        let mut pipe = std::fs::OpenOptions::new().write(true).open(path).unwrap();
        pipe.write_all(b"\xff\xfea\0\n\0").unwrap();
        pipe.write_all(b"b\0").unwrap();
    });
    assert_eq!(chunks(&files).unwrap(), ["a\nb"]);
    writer.join().unwrap();
    assert_eq!(chunks(&files).unwrap(), ["a\nb"]);
    assert_eq!(files.notes().len(), 1);
}

#[test]
fn text_files_that_one_task_reads_do_not_run_together() {
    let dir = Scratch::new();
    dir.file("a", "10\r\n20");
    dir.file("b", "30\n");
    dir.file("c", "40");
    let whole = |split| open(dir.0.path(), split).read_whole().unwrap();
    assert_eq!(whole(LINES), b"10\n20\n30\n40");
    assert_eq!(whole(SplitSpec::Files), b"10\r\n2030\n40");
}

#[test]
fn tables_that_one_task_reads_have_one_header() {
    let dir = Scratch::new();
    dir.file("a", "age,kg\n30,70");
    dir.file("b", "age,kg\n40,80\n");
    let whole = || open(dir.0.path(), "csv:9".parse().unwrap()).read_whole();
    assert_eq!(whole().unwrap(), b"age,kg\n30,70\n40,80\n");
    dir.file("c", "kg,age\n90,50\n");
    let error = whole().unwrap_err().to_string();
    assert!(error.contains("/c: its header is not"), "{error}");
}

#[test]
fn tasks_see_an_absolute_path_from_its_last_given_name() {
    let dir = Scratch::new();
    let (inner, outer) = (dir.file("in/a", "x"), dir.file("a", "z"));
    let label = |paths: &[PathBuf]| {
        let mut files = InputFiles::open(paths, LINES, 100).unwrap();
        let labels = Labels::new(None, false);
        files.label(&LocalFiles::default(), labels).map(|()| files)
    };
    let files = label(&[dir.0.path().join("in")]).unwrap();
    assert!(chunks(&files).unwrap().concat().contains("in/a"));
    assert_eq!(files.task_names().next().unwrap().0, "in/a");
    let error = label(&[inner, outer]).unwrap_err().to_string();
    assert!(error.contains("would see both"), "{error}");
    std::fs::create_dir(dir.0.path().join("empty")).unwrap();
    assert!(chunks(&label(&[dir.0.path().join("empty")]).unwrap()).is_err());
}
