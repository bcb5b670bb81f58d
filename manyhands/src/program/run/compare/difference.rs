//! Finds the first difference between a task's output and that of the native tool, and shows it.

use super::native::NativeRun;
use crate::print::plain;
use anyhow::{Context as _, Result};
use serde::Serialize;
use shared::guest::files::{OUTPUT_FOLDER, TaskOutput};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::{fmt, fs};

/// Of a long line, so many characters are shown before the difference, and so many from it on.
const SHOWN_CHARS: usize = 50;
/// Bytes in a row of binary data.
const ROW_BYTES: usize = 16;

/// It is also the JSON of a difference.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct Difference {
    /// `exit code`, `stdout`, or the path of a file.
    place: String,
    /// Of the first byte that differs, from 0.
    offset: Option<usize>,
    /// In text, from 1. The column counts characters.
    line: Option<usize>,
    column: Option<usize>,
    /// What each side has there, for people.
    module: String,
    native: String,
    /// Folder with both versions in full, as the files `module` and `native`.
    kept_in: Option<PathBuf>,
}

impl Difference {
    /// Compares the exit codes, then stdout, then the files in the order of their paths.
    pub(super) fn find(
        (exit_code, module): (u32, &TaskOutput<'_>),
        native: &NativeRun,
    ) -> Result<Option<Self>> {
        if !native.has_ended_with(Some(exit_code)) {
            let how = format!("ended with exit code {exit_code}");
            return Ok(Some(Self::of_ends(how, native)));
        }
        if let Some(found) = Self::of_contents("stdout", module.stdout, &native.stdout()?)? {
            return Ok(Some(found));
        }
        let module_files: BTreeMap<_, _> = module.files.iter().copied().collect();
        let native_files = native.files()?;
        let mut names: BTreeSet<_> = module_files.keys().copied().collect();
        names.extend(native_files.keys().map(String::as_str));
        for name in names {
            let place = format!("{OUTPUT_FOLDER}/{name}");
            let (ours, theirs) = (module_files.get(name), native_files.get(name));
            let (Some(ours), Some(theirs)) = (ours, theirs) else {
                let words = |has: bool| if has { "wrote" } else { "did not write" };
                return Ok(Some(Self {
                    place,
                    module: format!("{} this file", words(ours.is_some())),
                    native: format!("{} this file", words(theirs.is_some())),
                    ..Self::default()
                }));
            };
            let theirs = native.read(theirs).with_context(|| place.clone())?;
            if let Some(found) = Self::of_contents(&place, ours, &theirs)? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Of runs that ended differently. `module` says how the module did.
    pub(super) fn of_ends(module: String, native: &NativeRun) -> Self {
        Self {
            place: "exit code".to_owned(),
            module,
            native: native.end_words(),
            ..Self::default()
        }
    }

    /// Keeps both versions if they differ: a harmless first difference may hide others.
    fn of_contents(place: &str, module: &[u8], native: &[u8]) -> Result<Option<Self>> {
        let Some(found) = Self::of_bytes(module, native) else {
            return Ok(None);
        };
        let folder = tempfile::tempdir()?;
        fs::write(folder.path().join("module"), module)?;
        fs::write(folder.path().join("native"), native)?;
        Ok(Some(Self {
            place: place.to_owned(),
            kept_in: Some(folder.keep()),
            ..found
        }))
    }

    fn of_bytes(module: &[u8], native: &[u8]) -> Option<Self> {
        if module == native {
            return None;
        }
        let pairs = module.iter().zip(native);
        let offset = pairs.take_while(|(left, right)| left == right).count();
        let mut found = Self {
            offset: Some(offset),
            ..Self::default()
        };
        if let (Some(module), Some(native)) = (as_text(module), as_text(native)) {
            // Two characters may begin with the same bytes.
            let at = module.floor_char_boundary(offset);
            let (before, _) = module.split_at(at);
            let line_start = before.rsplit('\n').next().unwrap_or_default();
            found.line = Some(before.matches('\n').count() + 1);
            found.column = Some(line_start.chars().count() + 1);
            [found.module, found.native] =
                [module, native].map(|text| excerpt(line_start, text.split_at(at).1));
        } else {
            [found.module, found.native] = [module, native].map(|bytes| hex_row(bytes, offset));
        }
        Some(found)
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain(&self.place))?;
        match (self.line.zip(self.column), self.offset) {
            (Some((line, column)), _) => write!(f, ", line {line}, column {column}")?,
            (None, Some(offset)) => write!(f, ", at offset {offset}")?,
            (None, None) => {}
        }
        write!(f, "\n  module: {}\n  native: {}", self.module, self.native)?;
        if let Some(folder) = &self.kept_in {
            let [module, native] = ["module", "native"].map(|name| folder.join(name));
            let (module, native) = (module.display(), native.display());
            write!(f, "\nBoth versions are kept: {module} {native}")?;
        }
        Ok(())
    }
}

fn as_text(bytes: &[u8]) -> Option<&str> {
    str::from_utf8(bytes)
        .ok()
        .filter(|text| !text.contains('\0'))
}

/// The line around a difference, in quotes. Escapes make line ends and invisible characters
/// readable, and keep them from the terminal.
fn excerpt(line_start: &str, rest: &str) -> String {
    if line_start.is_empty() && rest.is_empty() {
        return "(end of the output)".to_owned();
    }
    let line_end = rest.split_inclusive('\n').next().unwrap_or_default();
    let skipped = line_start.chars().count().saturating_sub(SHOWN_CHARS);
    let shown = line_start.chars().skip(skipped);
    let shown: String = shown.chain(line_end.chars().take(SHOWN_CHARS)).collect();
    let dots = |is_cut: bool| if is_cut { "…" } else { "" };
    let is_end_cut = line_end.chars().nth(SHOWN_CHARS).is_some();
    format!("{}{shown:?}{}", dots(skipped > 0), dots(is_end_cut))
}

/// The row of a hex dump that has `offset`, with that byte in brackets.
fn hex_row(bytes: &[u8], offset: usize) -> String {
    let row = bytes.iter().enumerate().skip(offset - offset % ROW_BYTES);
    let cells = row.take(ROW_BYTES).map(|(at, byte)| {
        if at == offset {
            format!("[{byte:02x}]")
        } else {
            format!("{byte:02x}")
        }
    });
    let end = (offset == bytes.len()).then(|| "[end]".to_owned());
    let cells: Vec<_> = cells.chain(end).collect();
    format!("{} (of {} bytes)", cells.join(" "), bytes.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(module: impl AsRef<[u8]>, native: impl AsRef<[u8]>) -> Vec<String> {
        let found = Difference::of_bytes(module.as_ref(), native.as_ref()).unwrap();
        let text = found.to_string();
        let lines = text.lines().map(|line| line.split_once(' ').unwrap().1);
        lines.map(|line| line.trim().to_owned()).collect()
    }

    #[test]
    fn text_is_shown_by_its_line_with_escapes() {
        assert_eq!(
            shown("a\näé\x1b[2J\u{202e}\nz", "a\näè\r\nz"),
            [
                "line 2, column 2",
                r#"module: "äé\u{1b}[2J\u{202e}\n""#,
                r#"native: "äè\r\n""#
            ]
        );
        assert_eq!(
            shown("a\n", "a\nb"),
            [
                "line 2, column 1",
                "module: (end of the output)",
                r#"native: "b""#
            ]
        );
    }

    #[test]
    fn a_long_line_is_cut_around_the_difference() {
        let (long, short) = ("x".repeat(999), "x".repeat(SHOWN_CHARS - 1));
        let lines = shown(format!("{long}a{long}"), format!("{long}b"));
        assert_eq!(lines[1], format!("module: …\"x{short}a{short}\"…"));
        assert_eq!(lines[2], format!("native: …\"x{short}b\""));
    }

    #[test]
    fn binary_data_is_shown_in_hex() {
        assert_eq!(
            shown([&[0; 17][..], b"\xff\x1b"].concat(), [0; 17]),
            [
                "at offset 17",
                "module: 00 [ff] 1b (of 19 bytes)",
                "native: 00 [end] (of 17 bytes)"
            ]
        );
    }
}
