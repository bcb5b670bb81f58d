//! Expands `*` and `?` in the names of input files, which the shells of Windows leave to programs.

use glob::{MatchOptions, glob_with};
use std::ffi::OsString;
use std::path::PathBuf;

/// The options that are repeated for each match.
const OPTIONS: [&str; 2] = ["--input", "--files"];

/// Replaces each pattern with its matches. `args` starts with the program's name. A pattern without
/// a match stays, and is later reported as a file that cannot be read.
pub(super) fn expand(args: Vec<OsString>) -> Vec<OsString> {
    let has_sources = matches!(&*args, [_, one, two, ..] if one == "program" && two == "build");
    let mut expanded = Vec::new();
    let mut args = args.into_iter().peekable();
    // Arguments after `--` belong to another program.
    while let Some(arg) = args.next_if(|arg| arg != "--") {
        let text = arg.to_str().unwrap_or_default();
        let (option, attached) = match text.split_once('=') {
            Some((option, value)) => (option, Some(value)),
            None => (text, None),
        };
        let mut found = Vec::new();
        if OPTIONS.contains(&option) {
            let pattern = attached.or_else(|| args.peek()?.to_str());
            for path in matches_of(pattern.unwrap_or_default()) {
                let mut joined = OsString::from(format!("{option}="));
                joined.push(path);
                found.push(joined);
            }
            if attached.is_none() && !found.is_empty() {
                args.next();
            }
        } else if has_sources && !text.starts_with('-') {
            found = matches_of(text);
        }
        if found.is_empty() {
            found.push(arg);
        }
        expanded.append(&mut found);
    }
    expanded.extend(args);
    expanded
}

/// The paths that the patterns among this process's arguments stand for. Only Windows has any.
pub(super) fn matched_paths() -> Vec<PathBuf> {
    if !cfg!(windows) {
        return Vec::new();
    }
    let matches = std::env::args_os().flat_map(|arg| {
        let text = arg.to_str().unwrap_or_default();
        let attached = text
            .strip_prefix("--")
            .and_then(|text| text.split_once('='));
        matches_of(attached.map_or(text, |(_, value)| value))
    });
    matches.map(PathBuf::from).collect()
}

/// The paths that match, sorted. None if `pattern` has no wildcard, or if a folder cannot be read.
fn matches_of(pattern: &str) -> Vec<OsString> {
    // The `?` of a verbatim path is no wildcard.
    if !pattern.contains(['*', '?']) || pattern.starts_with(r"\\?\") {
        return Vec::new();
    }
    let options = MatchOptions {
        case_sensitive: false,
        require_literal_separator: true,
        // As in other shells, `*` does not send hidden files to strangers.
        require_literal_leading_dot: true,
    };
    // Brackets are plain characters on Windows.
    let Ok(paths) = glob_with(&pattern.replace('[', "[[]"), options) else {
        return Vec::new();
    };
    let paths: Result<Vec<_>, _> = paths.map(|path| path.map(OsString::from)).collect();
    let mut paths = paths.unwrap_or_default();
    // `.*` also matches `.` and `..`. No other name ends with a dot on Windows.
    paths.retain(|path| !path.as_encoded_bytes().ends_with(b"."));
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcards_are_expanded_in_the_names_of_inputs_and_nowhere_else() {
        let scratch = tempfile::tempdir().unwrap();
        for name in ["a.c", "b[1].C", ".hidden.c", "other"] {
            std::fs::write(scratch.path().join(name), "").unwrap();
        }
        let folder = scratch.path().to_str().unwrap();
        let args = |line: &str| -> Vec<OsString> {
            let words = line.split(' ');
            words.map(|word| word.replace('@', folder).into()).collect()
        };
        for (given, expected) in [
            ("m --input @/*.c -x", "m --input=@/a.c --input=@/b[1].C -x"),
            ("m --files=@/b[1].? x", "m --files=@/b[1].C x"),
            ("m program build @/?.c", "m program build @/a.c"),
        ] {
            assert_eq!(expand(args(given)), args(expected));
        }
        for kept in [
            "m --input @/*.none --input @/a.c --input",
            "m --files @/.*",
            "m --arg @/*.c -- --input @/*.c",
        ] {
            assert_eq!(expand(args(kept)), args(kept));
        }
    }
}
