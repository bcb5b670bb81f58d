//! `--output-dir`: writes the files of tasks below a folder, and never through a symbolic link in
//! it.

use crate::console::Console;
use crate::failure::{Exit, usage, with_exit};
use crate::print::size;
use crate::read_files::ReadFiles;
use anyhow::{Context as _, Result};
use platform::output_folder::OutputFolder;
use platform::paths::check_folder_names;
use shared::text::plural::{counted, counted_as};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use submitter::input_files::is_same_file;
use submitter::spool::{Piece, Spool};
use submitter_core::folding::joining::Joining;
use submitter_core::output_tree::{Destination, OutputFile, StoredOutput, lay_out};
use terminal::progress::byte_bar;

/// Checks that `folder` can be made or written to, before anything is computed.
pub(super) fn check_output_dir(folder: &Path) -> Result<()> {
    let existing = folder.ancestors().find(|path| path.exists());
    let existing = existing.unwrap_or(Path::new("."));
    let checked = check_folder_names(folder).and_then(|()| OutputFolder::check(existing));
    checked.map_err(|error| {
        let words = format!("cannot write to --output-dir {}: {error}", folder.display());
        with_exit(Exit::Failed, words)
    })
}

/// Fails if results for the input `name` would take the place of that input, which is at `path`.
pub(super) fn check_spares_input(folder: &Path, name: &str, path: &Path) -> Result<()> {
    if !is_same_file(&folder.join(name), path) {
        return Ok(());
    }
    Err(usage(format!(
        "results are named like their inputs, so they would replace {}: choose another --output-dir",
        path.display()
    )))
}

/// As [`check_spares_input`], where only the input's name is known. A file of that name in the
/// current folder cannot be told from an earlier result.
pub(super) fn check_spares_possible_input(folder: &Path, name: &str) -> Result<()> {
    if !is_same_file(&folder.join(name), Path::new(name)) {
        return Ok(());
    }
    Err(usage(format!(
        "results would replace {name}, which may be an input of the job or an earlier result: move it away, or choose another --output-dir"
    )))
}

/// Writes the outputs of a job with `task_count` tasks, and returns the number of files.
pub(super) fn write_output_dir(
    folder: &Path,
    outputs: &[StoredOutput<Piece>],
    task_count: u32,
    (spool, joining): (&Spool, Joining),
    read: &ReadFiles,
    console: &Console,
) -> Result<usize> {
    let files = lay_out(outputs, task_count, Destination::Folder);
    // Tasks choose these names, so they cannot be checked before the job runs.
    for file in &files {
        read.check_in_output_dir(&folder.join(&file.path))?;
    }
    let len = |pieces: &[Piece]| pieces.iter().map(|piece| piece.len).sum::<u64>();
    let bytes = files.iter().map(|file| len(&file.pieces)).sum();
    let cannot_write = |path: &Path| format!("cannot write {}", path.display());
    let root = OutputFolder::open(folder).with_context(|| cannot_write(folder))?;
    let bar = byte_bar(console, "writing", bytes);
    let mut replaced = 0_usize;
    for file in &files {
        let written = root.write(&file.path, |out| spool.copy(joining, &file.pieces, out));
        let path = folder.join(&file.path);
        replaced += usize::from(written.with_context(|| cannot_write(&path))?);
        read.record_result(Some(&path));
        bar.inc(len(&file.pieces));
    }
    bar.finish_and_clear();
    let replaced = match replaced {
        0 => String::new(),
        count => format!(" ({count} replaced)"),
    };
    let others = match count_others(folder, &files) {
        0 => String::new(),
        count => format!(
            "; {} from before",
            counted_as(
                count,
                "other file or folder is there",
                "other files or folders are there"
            )
        ),
    };
    let is_empty = bytes == 0 && outputs.iter().all(|output| output.files.is_empty());
    let (count, bytes, folder) = (counted(files.len(), "file"), size(bytes), folder.display());
    console.status(&format!(
        "Wrote {count} with {bytes} in all to {folder}{replaced}{others}"
    ));
    if is_empty && !files.is_empty() {
        console.say(
            "Warning: no task has printed anything or written a file below out/. Files in other \
             places are lost.",
        );
    }
    Ok(files.len())
}

/// Counts what lies beside the written files and their folders, such as the result of an input that
/// has been renamed since.
fn count_others(folder: &Path, files: &[OutputFile<Piece>]) -> usize {
    let paths = files.iter().map(|file| Path::new(&file.path));
    let written: BTreeSet<&Path> = paths.flat_map(Path::ancestors).collect();
    let parents: BTreeSet<&Path> = written.iter().filter_map(|path| path.parent()).collect();
    let others_in = |parent: &Path| {
        let entries = fs::read_dir(folder.join(parent))
            .into_iter()
            .flatten()
            .flatten();
        let names = entries.map(|entry| entry.file_name());
        let visible = names.filter(|name| !name.as_encoded_bytes().starts_with(b"."));
        visible
            .filter(|name| !written.contains(&*parent.join(name)))
            .count()
    };
    parents.into_iter().map(others_in).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_named_like_an_input_may_be_an_earlier_result() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let check = |name: &str| check_spares_possible_input(Path::new("."), name);
        let refused = check(file.path().to_str().unwrap())
            .unwrap_err()
            .to_string();
        assert!(refused.contains("or an earlier result"), "{refused}");
        check("missing").unwrap();
    }
}
