//! Names of files that Linux, macOS and Windows all accept and tell apart.

use shared::text::plain::is_plain;
use std::collections::BTreeMap;

/// Longest name, bytes. Systems allow 255, and a number may be added.
const NAME_BYTES: usize = 240;
/// Characters that Windows does not allow in a name.
const FORBIDDEN: &str = r#"<>:"/\|?*"#;

/// The paths that are given out.
#[derive(Debug, Default)]
pub(super) struct PortableNames {
    /// The path of each folder, by the path of its parent and the name that was wanted for it.
    folders: BTreeMap<(String, String), String>,
    /// Paths without case, and how often each was wanted.
    taken: BTreeMap<String, u32>,
}

impl PortableNames {
    /// A new path for a file. `wanted` are the names of its folders, then its own.
    pub(super) fn add_file<'a>(
        &mut self,
        mut wanted: impl DoubleEndedIterator<Item = &'a str>,
    ) -> String {
        let name = wanted.next_back().unwrap_or_default();
        let mut parent = String::new();
        for folder in wanted {
            let entry = self.folders.entry((parent.clone(), folder.to_owned()));
            let path = entry.or_insert_with(|| take(&mut self.taken, &parent, folder) + "/");
            parent.clone_from(path);
        }
        take(&mut self.taken, &parent, name)
    }
}

/// Takes a free path in `parent`: `a.txt`, otherwise `a (2).txt` and so on.
fn take(taken: &mut BTreeMap<String, u32>, parent: &str, wanted: &str) -> String {
    // Both ways, because some letters have two forms of one case, such as σ and ς.
    let without_case = |path: &str| path.to_lowercase().to_uppercase();
    let name = portable(wanted);
    let dot = name.rfind('.').filter(|dot| *dot > 0);
    let (stem, ending) = name.split_at(dot.unwrap_or(name.len()));
    let mut path = format!("{parent}{name}");
    let first = without_case(&path);
    while taken.contains_key(&without_case(&path)) {
        let count = taken.entry(first.clone()).or_default();
        *count += 1;
        path = format!("{parent}{stem} ({count}){ending}");
    }
    taken.insert(without_case(&path), 1);
    path
}

/// The name with `_` for what a system refuses or reads as something else.
fn portable(wanted: &str) -> String {
    let (kept, _) = wanted.split_at(wanted.floor_char_boundary(NAME_BYTES));
    let mut name = kept.replace(|char| !is_plain(char) || FORBIDDEN.contains(char), "_");
    // Windows drops these from the end. This also covers `.` and `..`.
    if name.is_empty() || name.ends_with(['.', ' ']) {
        name.push('_');
    }
    if is_device(&name) || is_git_folder(&name) {
        name.insert(0, '_');
    }
    name
}

/// Whether Windows opens a device for this name, with whatever ending. Python's
/// `ntpath.isreserved` knows the same names and characters.
fn is_device(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or(name);
    let stem = stem.trim_end().to_ascii_uppercase();
    let port = stem.strip_suffix(|char| matches!(char, '1'..='9' | '¹' | '²' | '³'));
    matches!(port, Some("COM" | "LPT"))
        || matches!(&*stem, "CON" | "PRN" | "AUX" | "NUL" | "CONIN$" | "CONOUT$")
}

/// Whether a system takes this name for `.git`, whose `config` and hooks would let a task run
/// commands at the user's next `git`. NTFS also knows it by a short name such as `GIT~1`, and HFS+
/// ignores some characters (git's `is_ntfs_dotgit` and `is_hfs_dotgit`). The other spellings that
/// git refuses have been changed before.
fn is_git_folder(name: &str) -> bool {
    let is_ignored = |char| matches!(char, '\u{200C}'..='\u{200F}' | '\u{206A}'..='\u{206F}');
    let name = name.replace(is_ignored, "").to_ascii_lowercase();
    name == ".git" || name.strip_suffix(|char: char| char.is_ascii_digit()) == Some("git~")
}
