//! Tests of writing results.

use super::*;
use std::os::unix::fs::{FileTypeExt as _, PermissionsExt as _, symlink};
use std::process::Command;

struct Folder(tempfile::TempDir);

impl Folder {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<Written> {
        let output = Output::of(Some(&self.path(name)), true);
        output.check()?;
        output.write(|out| out.write_all(bytes))
    }

    fn count(&self) -> usize {
        fs::read_dir(self.0.path()).unwrap().count()
    }
}

#[test]
fn a_file_appears_only_when_everything_is_in_it() {
    let folder = Folder::new();
    let output = Output::of(Some(&folder.path("result")), true);
    let failed = output.write(|out| {
        out.write_all(b"half")?;
        Err(io::Error::other("broken"))
    });
    assert!(failed.is_err());
    assert_eq!(folder.count(), 0);
    let written = folder.write("result", b"whole").unwrap();
    let sha256 = Digest::of(b"whole");
    assert_eq!((written.bytes, written.sha256), (5, sha256));
    assert!(!written.replaced);
    assert_eq!(fs::read(folder.path("result")).unwrap(), b"whole");
    assert_eq!(folder.count(), 1);
}

#[test]
fn a_file_that_is_replaced_keeps_its_permissions_unless_it_is_protected() {
    let folder = Folder::new();
    let path = folder.path("x".repeat(255).as_str());
    let name = path.file_name().unwrap().to_str().unwrap();
    fs::write(&path, "before").unwrap();
    fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
    assert!(folder.write(name, b"after").unwrap().replaced);
    let about = fs::metadata(&path).unwrap();
    assert_eq!(about.permissions().mode() & 0o777, 0o600);
    fs::set_permissions(&path, Permissions::from_mode(0o400)).unwrap();
    let refused = folder.write(name, b"again").unwrap_err();
    assert_eq!(refused.kind(), io::ErrorKind::PermissionDenied);
    assert_eq!(fs::read(&path).unwrap(), b"after");
}

#[test]
fn links_stay_and_their_targets_have_the_result() {
    let folder = Folder::new();
    fs::write(folder.path("kept"), "before").unwrap();
    symlink("kept", folder.path("link")).unwrap();
    symlink("new", folder.path("early")).unwrap();
    for (link, target) in [("link", "kept"), ("early", "new")] {
        folder.write(link, b"result").unwrap();
        let about = fs::symlink_metadata(folder.path(link)).unwrap();
        assert!(about.is_symlink(), "{link}");
        assert_eq!(fs::read(folder.path(target)).unwrap(), b"result");
    }
    assert_eq!(folder.count(), 4);
}

#[test]
fn a_pipe_stays_a_pipe_and_its_reader_has_the_result() {
    let folder = Folder::new();
    let pipe = folder.path("pipe");
    assert!(
        Command::new("mkfifo")
            .arg(&pipe)
            .status()
            .unwrap()
            .success()
    );
    let reader = std::thread::spawn({
        let pipe = pipe.clone();
        move || fs::read(pipe).unwrap()
    });
    folder.write("pipe", b"result").unwrap();
    assert_eq!(reader.join().unwrap(), b"result");
    let about = fs::symlink_metadata(&pipe).unwrap();
    assert!(about.file_type().is_fifo());
}

/// Device nodes like /dev/null and /dev/full (null(4), full(4)).
#[test]
#[ignore = "needs the right to make devices"]
fn devices_stay_devices_and_a_full_one_is_an_error() {
    // Folders for temporary files are often mounted with `nodev`.
    let program = std::env::current_exe().unwrap();
    let folder = Folder(tempfile::tempdir_in(program.parent().unwrap()).unwrap());
    for (name, minor, is_full) in [("null", "3", false), ("full", "7", true)] {
        let node = folder.path(name);
        let mut making = Command::new("mknod");
        let made = making.arg(&node).args(["c", "1", minor]).status();
        assert!(made.unwrap().success(), "run this test as root");
        match folder.write(name, b"result") {
            Ok(written) => assert!(!is_full && written.bytes == 6),
            Err(error) => {
                assert!(is_full, "{name}: {error}");
                assert_eq!(error.kind(), io::ErrorKind::StorageFull);
            }
        }
        let about = fs::symlink_metadata(&node).unwrap();
        assert!(about.file_type().is_char_device(), "{name}");
    }
    assert_eq!(folder.count(), 2);
}

#[test]
fn what_cannot_be_written_is_known_before() {
    let folder = Folder::new();
    fs::create_dir(folder.path("folder")).unwrap();
    for (name, kind) in [
        ("folder", io::ErrorKind::IsADirectory),
        ("none/result", io::ErrorKind::NotFound),
    ] {
        let output = Output::of(Some(&folder.path(name)), true);
        assert_eq!(output.check().unwrap_err().kind(), kind, "{name}");
    }
    Output::of(Some(&folder.path("result")), true)
        .check()
        .unwrap();
    assert_eq!(folder.count(), 1, "looking leaves nothing");
}

#[test]
fn stdout_has_several_names() {
    for name in STDOUT {
        let of = |is_taken| Output::of(Some(Path::new(name)), is_taken);
        assert_eq!((of(false), of(true)), (Output::Stdout, Output::Nowhere));
    }
}
