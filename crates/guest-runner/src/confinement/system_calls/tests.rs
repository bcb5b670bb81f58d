//! The filter alone, as on a kernel without Landlock.

#![expect(unsafe_code, reason = "some calls have no safe form")]

use super::*;
use rustix::fs::XattrFlags;
use rustix::process::{Pid, Resource, getrlimit, prlimit, test_kill_process};
use std::ffi::CString;
use std::fs::{self, Permissions};
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::{PermissionsExt as _, chown, symlink};
use std::process::{Command, Stdio};

/// A filter covers only the thread that asks for it.
fn on_another_thread(test: impl FnOnce() + Send) {
    std::thread::scope(|scope| scope.spawn(test).join().unwrap());
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(result: Result<T, impl Into<io::Error>>) {
    let error: io::Error = result.unwrap_err().into();
    assert_eq!(error.raw_os_error(), Some(libc::EPERM));
}

#[test]
fn the_filter_alone_keeps_a_file_as_it_is() {
    const FCHMODAT2: libc::c_long = 452;
    let scratch = tempfile::tempdir().unwrap();
    let key = scratch.path().join("filtered");
    let other = key.with_extension("other");
    fs::write(&key, "secret").unwrap();
    let open = fs::File::open(&key).unwrap();
    on_another_thread(|| {
        assert!(forbid().unwrap());
        assert_refused(fs::read(&key));
        assert_refused(fs::set_permissions(&key, Permissions::from_mode(0o644)));
        assert_refused(open.set_permissions(Permissions::from_mode(0o666)));
        assert_refused(chown(&key, None, None));
        assert_refused(rustix::fs::setxattr(
            &key,
            "user.a",
            b"b",
            XattrFlags::empty(),
        ));
        assert_refused(fs::hard_link(&key, &other));
        assert_refused(symlink(&key, &other));
        assert_refused(fs::create_dir(&other));
        assert_refused(fs::rename(&key, &other));
        assert_refused(fs::remove_file(&key));
        let name = CString::new(key.to_str().unwrap()).unwrap();
        // SAFETY: the calls only read the name, which outlives them.
        unsafe {
            assert_refused(nix::Error::result(libc::truncate(name.as_ptr(), 0)));
            assert_refused(nix::Error::result(libc::utimes(
                name.as_ptr(),
                std::ptr::null(),
            )));
            let newer = libc::syscall(FCHMODAT2, libc::AT_FDCWD, name.as_ptr(), 0o644, 0);
            assert_eq!(nix::Error::result(newer), Err(nix::Error::ENOSYS));
        }
    });
    assert_eq!(fs::read(&key).unwrap(), b"secret");
}

#[test]
fn the_filter_alone_keeps_signals_and_limits_from_another_process() {
    let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().unwrap();
    let pipe = child.stdin.as_ref().unwrap().as_raw_fd();
    let (other, id) = (Pid::from_child(&child), child.id());
    on_another_thread(|| {
        test_kill_process(other).unwrap();
        assert!(forbid().unwrap());
        assert_refused(test_kill_process(other));
        let limit = getrlimit(Resource::Cpu);
        assert_refused(prlimit(Some(other), Resource::Cpu, limit));
        prlimit(None, Resource::Cpu, limit).unwrap();
        let own = std::process::id();
        // SAFETY: the calls take no pointers. Signal 0 only asks for permission.
        unsafe {
            assert_refused(nix::Error::result(libc::fcntl(pipe, libc::F_SETOWN, id)));
            assert_refused(nix::Error::result(libc::syscall(
                libc::SYS_tgkill,
                id,
                id,
                0,
            )));
            assert_eq!(libc::syscall(libc::SYS_tgkill, own, own, 0), 0);
        }
    });
    assert!(child.wait().unwrap().success());
}

#[test]
fn a_filter_that_an_outer_one_forbids_is_reported_as_missing() {
    on_another_thread(|| {
        assert!(refuse(always(&[libc::SYS_seccomp]), libc::EPERM).unwrap());
        assert!(crate::confinement::forbid_side_effects(None).is_err());
        assert!(!forbid().unwrap());
    });
}
