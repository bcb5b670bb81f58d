//! Reads the examples of docs/programs. `tests/end_to_end/tools/guides.rs` includes
//! this file too.

use std::path::Path;
use std::{fs, io};

/// All pages as one text, in the order of their names.
pub(crate) fn read(workspace: impl AsRef<Path>) -> io::Result<String> {
    let entries = fs::read_dir(workspace.as_ref().join("docs/programs"))?;
    let mut files = entries.collect::<io::Result<Vec<_>>>()?;
    files.sort_by_key(fs::DirEntry::file_name);
    // Titles get one more `#`, which tells them from lines such as `#include`.
    let pages = files.iter().map(|file| fs::read_to_string(file.path()));
    pages.map(|page| Ok(format!("\n#{}", page?))).collect()
}

/// Whether a line of an example runs cargo. `cargo xtask test` runs these lines before the tests.
pub(crate) fn runs_cargo(line: &str) -> bool {
    line.starts_with("cargo ")
}

/// Name of the folder for the example below this heading.
pub(crate) fn folder_name(heading: &str) -> String {
    let words = heading.split(|sign: char| !sign.is_ascii_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join("-").to_ascii_lowercase()
}

/// The headings below which there are commands to run.
pub(crate) fn headings_with_commands(page: &str) -> Vec<&str> {
    let (mut heading, mut is_code) = ("", false);
    let mut found = Vec::new();
    for line in page.lines() {
        if let Some(kind) = line.strip_prefix("```") {
            is_code = !is_code;
            if kind == "sh" && found.last() != Some(&heading) {
                found.push(heading);
            }
        } else if line.starts_with('#') && !is_code {
            heading = line;
        }
    }
    found
}

/// A block of code between fences.
#[derive(Debug)]
pub(crate) struct Block<'a> {
    /// The word after the opening fence.
    pub(crate) kind: &'a str,
    pub(crate) text: &'a str,
    /// Name of its file, if the paragraph before begins with one in backticks.
    file: Option<&'a str>,
}

impl Block<'_> {
    /// Writes the block into `folder`, if it is a file.
    pub(crate) fn write_into(&self, folder: &Path) -> io::Result<()> {
        let Some(file) = self.file else {
            return Ok(());
        };
        let path = folder.join(file);
        fs::create_dir_all(path.parent().unwrap_or(folder))?;
        let text = format!("{}\n", self.text);
        fs::write(path, text)
    }
}

/// The blocks between this heading and the next one.
pub(crate) fn blocks<'a>(page: &'a str, heading: &str) -> Vec<Block<'a>> {
    let section = page.split(&format!("\n{heading}\n")).nth(1);
    let section = section.and_then(|rest| rest.split("\n##").next());
    let mut parts = section.unwrap_or_default().split("\n```");
    let mut before = parts.next().unwrap_or_default();
    let mut blocks = Vec::new();
    while let (Some(block), Some(after)) = (parts.next(), parts.next()) {
        let (kind, text) = block.split_once('\n').unwrap_or((block, ""));
        let paragraph = before.trim_end().rsplit("\n\n").next().unwrap_or_default();
        let named = paragraph
            .trim_start()
            .strip_prefix('`')
            .and_then(|rest| rest.split_once('`'));
        let file = named
            .map(|(name, _)| name)
            .filter(|_| !["sh", "text"].contains(&kind));
        blocks.push(Block { kind, text, file });
        before = after;
    }
    blocks
}
