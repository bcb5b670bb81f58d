//! Spells paths as Linux does, so that a job has the same hashes wherever it is prepared.

use std::io::{self, ErrorKind};
use std::path::{Component, Path, Prefix};

/// The path with `/` between its names.
pub fn with_slashes(path: &str) -> String {
    if cfg!(windows) {
        slashes_for_backslashes(path)
    } else {
        path.to_owned()
    }
}

/// The same without a drive letter.
pub fn without_drive(path: &str) -> String {
    if cfg!(windows) {
        after_drive(&slashes_for_backslashes(path)).to_owned()
    } else {
        path.to_owned()
    }
}

/// The bytes of a path, with `/` between its names.
pub fn sort_key(path: &Path) -> Vec<u8> {
    match path.to_str() {
        Some(text) => with_slashes(text).into_bytes(),
        None => path.as_os_str().as_encoded_bytes().to_vec(),
    }
}

/// Whether the error says that there is no such file. Windows calls a name invalid if it has a
/// wildcard, as a pattern without a match does (`ERROR_INVALID_NAME`).
pub fn is_missing(error: &io::Error) -> bool {
    error.kind() == ErrorKind::NotFound
        || (cfg!(windows) && error.kind() == ErrorKind::InvalidFilename)
}

/// Whether this is a device of Windows, such as `NUL` or `CON`. Unlike `/dev/null`, it has no
/// metadata that shows this. Which names are devices depends on the version, so Windows is asked:
/// it makes them absolute as `\\.\NUL` ("File path formats on Windows systems").
pub fn is_windows_device(path: &Path) -> bool {
    let is_device = |part: Component<'_>| match part {
        Component::Prefix(prefix) => matches!(prefix.kind(), Prefix::DeviceNS(_)),
        _ => false,
    };
    cfg!(windows)
        && std::path::absolute(path)
            .is_ok_and(|path| path.file_name().is_none() && path.components().any(is_device))
}

/// Fails if Windows could not create a folder with this path, because of a name in it.
pub fn check_folder_names(path: &Path) -> io::Result<()> {
    let is_refused = |folder: &&Path| {
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        // `\\.\C:` is a device too, but it has folders.
        let is_root_above = name.is_empty() && *folder != path;
        (is_windows_device(folder) && !is_root_above)
            || (cfg!(windows) && name.contains(['<', '>', ':', '"', '|', '?', '*']))
    };
    match path.ancestors().find(is_refused) {
        Some(folder) => Err(io::Error::new(
            ErrorKind::InvalidFilename,
            format!("Windows allows no folder named {}", folder.display()),
        )),
        None => Ok(()),
    }
}

/// Also drops the prefix of verbatim paths (see [`std::path::Prefix`]).
fn slashes_for_backslashes(path: &str) -> String {
    let plain = match path.strip_prefix(r"\\?\UNC\") {
        Some(share) => format!(r"\\{share}"),
        None => path.strip_prefix(r"\\?\").unwrap_or(path).to_owned(),
    };
    plain.replace('\\', "/")
}

fn after_drive(path: &str) -> &str {
    let rest = path.strip_prefix(|letter: char| letter.is_ascii_alphabetic());
    rest.and_then(|rest| rest.strip_prefix(':')).unwrap_or(path)
}

/// Text as the functions of Windows take it: UTF-16 that ends with NUL.
#[cfg(windows)]
pub(crate) fn wide(text: &std::ffi::OsStr) -> io::Result<Vec<u16>> {
    use std::os::windows::ffi::OsStrExt as _;
    let mut units: Vec<u16> = text.encode_wide().collect();
    if units.contains(&0) {
        return Err(ErrorKind::InvalidInput.into());
    }
    units.push(0);
    Ok(units)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::job::task_path::task_path;

    #[test]
    fn tasks_see_a_file_of_windows_under_the_path_that_it_has_on_linux() {
        for path in [
            r"data\a",
            r".\data/a",
            r"..\data\b\..\a",
            r"C:\data\a",
            r"c:data\a",
            r"\\?\C:\data\a",
            r"\\data\a",
            r"\\?\UNC\data\a",
        ] {
            let seen = task_path(after_drive(&slashes_for_backslashes(path)));
            assert_eq!(seen, "data/a", "{path}");
        }
    }

    #[test]
    fn files_of_windows_are_sorted_as_on_linux() {
        // Digits and capital letters come after `/` and before `\`.
        let mut paths = ["aB", "a1", r"a\z"].map(slashes_for_backslashes);
        paths.sort_unstable();
        assert_eq!(paths, ["a/z", "a1", "aB"]);
    }

    #[cfg(unix)]
    #[test]
    fn elsewhere_colons_and_backslashes_are_parts_of_names() {
        assert_eq!(without_drive(r"C:\a"), r"C:\a");
        assert_eq!(sort_key(Path::new(r"a\z")), br"a\z");
        check_folder_names(Path::new("NUL/a:b")).unwrap();
    }
}
