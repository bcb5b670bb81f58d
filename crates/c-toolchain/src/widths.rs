//! Finds code that needs a `long` or `size_t` of 64 bits, from clang's warnings.
//!
//! The places are kept in a custom section of each object, and wasm-ld joins these sections (tool
//! conventions, Linking.md). So the report covers the objects that are linked, even if an earlier
//! build has compiled them or the build hides the compiler's messages.

use super::debug_info::{self, MODULE_START};
use anyhow::{Context as _, Result};
use shared::guest::custom_sections::with_custom_section;
use shared::text::plain::plain;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// Flags for a run of the compiler that only prints these warnings. zig then fails for lack of an
/// output, so it never answers from its cache, which has no warnings.
pub(super) const FLAGS: &str = "-S -Xclang -fsyntax-only -Wno-everything -Wformat \
    -Wshift-count-overflow -Wshift-overflow -Wshift-sign-overflow -Winteger-overflow \
    -Wconstant-conversion -Wliteral-conversion -fno-color-diagnostics -fmessage-length=0";
/// Each of its lines has a problem, a line number and a path, separated by tabs.
const SECTION: &str = "manyhands.widths";

const FORMAT: &str = "A format such as %ld does not have the width of its argument (use PRId64)";
const SHIFT: &str = "A value is shifted by its width or more (use uint64_t)";
const CONSTANT: &str = "A constant does not fit into its type (use int64_t, or the suffix LL)";

/// Whether a flag of the build would hide the warnings, make errors of them or change their form.
pub(super) fn affects_warnings(flag: &str) -> bool {
    let starts = [
        "-W",
        "-pedantic",
        "-fdiagnostics-",
        "-fno-diagnostics-",
        "-fno-show-",
    ];
    ["-w", "--no-warnings"].contains(&flag)
        || (starts.iter().any(|start| flag.starts_with(start)) && !flag.starts_with("-Wp,"))
}

/// Adds the places that the compiler's messages name to an object.
pub(super) fn record(messages: &str, object: &Path) -> Result<()> {
    let places = places(messages).concat();
    if places.is_empty() {
        return Ok(());
    }
    let bytes = fs::read(object)?;
    // It may be a precompiled header.
    if bytes.starts_with(MODULE_START) {
        fs::write(
            object,
            with_custom_section(bytes, SECTION, places.as_bytes()),
        )?;
    }
    Ok(())
}

/// Removes the places from a linked module. Returns the module, and a report if it had any.
pub fn take_report(module: &[u8]) -> Result<(Vec<u8>, Option<String>)> {
    let taken = debug_info::take_sections(module, SECTION);
    let (module, sections) = taken.context("the build has made no module")?;
    let places = String::from_utf8_lossy(&sections.concat()).into_owned();
    let mut problems = BTreeMap::<&str, BTreeMap<&str, BTreeSet<u32>>>::new();
    for place in places.lines() {
        if let [problem, line, path] = *place.splitn(3, '\t').collect::<Vec<_>>() {
            let lines = problems.entry(problem).or_default().entry(path);
            lines.or_default().extend(line.parse::<u32>());
        }
    }
    let mut list = Vec::new();
    for (problem, files) in problems {
        list.push(format!("  {}:", plain(problem)));
        for (path, lines) in files {
            let lines: Vec<String> = lines.iter().map(u32::to_string).collect();
            list.push(format!("    {}:{}", plain(path), lines.join(", ")));
        }
    }
    let report = format!(
        "the tool may give wrong output or crash. In a module, long and size_t have 32 \
         bits, but these lines seem to assume 64:\n{}",
        list.join("\n")
    );
    Ok((module, (!list.is_empty()).then_some(report)))
}

/// The lines for [`SECTION`].
fn places(messages: &str) -> Vec<String> {
    let mut found = Vec::new();
    // Backwards, so that the innermost macro comes first, and its warning last.
    let mut in_macro = None;
    for line in messages.lines().rev() {
        if let Some((place, _)) = line.split_once(": note: expanded from macro") {
            in_macro = in_macro.or(Some(place));
        } else if let Some((place, message)) = line.split_once(": warning: ") {
            let (definition, Some(problem)) = (in_macro.take(), problem_of(message)) else {
                continue;
            };
            for place in definition.into_iter().chain([place]) {
                if let [_column, line, path] = *place.rsplitn(3, ':').collect::<Vec<_>>() {
                    let path = path.trim_start_matches("./");
                    found.push(format!("{problem}\t{line}\t{path}\n"));
                }
            }
        }
    }
    found
}

/// `None` for a warning that is harmless, or that has the same effect on a 64-bit machine. clang
/// names a type as in `'int64_t' (aka 'long long')`.
fn problem_of(message: &str) -> Option<&'static str> {
    let is_wide = |text: &str| text.contains("long long");
    let (text, flag) = message.strip_suffix(']')?.rsplit_once(" [")?;
    match flag {
        "-Wshift-count-overflow" => Some(SHIFT),
        "-Wformat" => {
            let (expected, given) = text.split_once(" but ")?;
            (is_wide(expected) != is_wide(given)).then_some(FORMAT)
        }
        _ => {
            let target = text.split_once(" to '").map_or(text, |(_, target)| target);
            (target.contains("long'") && !is_wide(target)).then_some(CONSTANT)
        }
    }
}
