//! Rules for the paths in lists, labels and outputs.

use super::{FilesError, MAX_FILES, MAX_NAME_BYTES, MAX_PATH_BYTES};

/// Checks that `path` is names with `/` between them, and stays below the folder that it is joined
/// to.
pub fn check_path(path: &str) -> Result<(), FilesError> {
    let problem = if path.len() > MAX_PATH_BYTES {
        Some("has more than 1024 bytes")
    } else if path.starts_with('/') {
        Some("is not relative")
    } else {
        path.split('/').find_map(problem_of_name)
    };
    problem.map_or(Ok(()), |problem| Err(refusal(path, problem)))
}

fn problem_of_name(name: &str) -> Option<&'static str> {
    Some(match name {
        "" => "has an empty name",
        "." => "contains `.` as a name",
        ".." => "leaves its folder with `..`",
        _ if name.len() > MAX_NAME_BYTES => "has a name of more than 255 bytes",
        // Windows reads it as a separator when it unpacks results.
        _ if name.contains('\\') => "contains a backslash",
        _ if name.contains(char::is_control) => "contains a control character",
        _ => return None,
    })
}

/// Checks that the paths are sorted by their bytes and can be the files of one tree.
pub(super) fn check_tree(paths: &[&str]) -> Result<(), FilesError> {
    if paths.len() > MAX_FILES {
        return Err(FilesError::TooManyFiles);
    }
    let (mut previous, mut folders) = ("", 0);
    for &path in paths {
        check_path(path)?;
        if path <= previous {
            return Err(refusal(path, "is repeated or out of order"));
        }
        // The paths below a folder are neighbours, so only the first of them counts it.
        let pairs = path.bytes().zip(previous.bytes());
        let shared = pairs.take_while(|(left, right)| left == right).count();
        for (end, _) in path.match_indices('/').filter(|(end, _)| *end >= shared) {
            let (folder, _) = path.split_at(end);
            if paths.binary_search(&folder).is_ok() {
                return Err(refusal(folder, "is both a file and a folder"));
            }
            folders += 1;
        }
        if folders > MAX_FILES {
            return Err(FilesError::TooManyFolders);
        }
        previous = path;
    }
    Ok(())
}

pub(super) fn refusal(path: &str, problem: &'static str) -> FilesError {
    let path = path.chars().take(MAX_PATH_BYTES).collect();
    FilesError::Path { path, problem }
}
