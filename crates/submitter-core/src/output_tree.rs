//! Where the outputs of tasks go below a folder or in a zip (docs/files.md, "Results as files").

mod portable_names;
#[cfg(test)]
mod tests;

use crate::equal_runs::Answer;
use crate::folding::Piece;
use portable_names::PortableNames;
use shared::guest::files::TaskLabel;
use std::collections::BTreeMap;

/// Name of a task's standard output beside the files that it has written.
const STDOUT: &str = "stdout";

/// The verified output of a task, unpacked. `P` is the place of stored bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredOutput<P> {
    pub task: u32,
    pub label: TaskLabel,
    pub stdout: P,
    /// Paths below `out/`, and contents.
    pub files: Vec<(String, P)>,
    /// Whether `stdout` [is plain text](is_plain_text). Only known in a job with files.
    pub is_plain_text: bool,
    /// For comparing the runs of a sweep.
    pub answer: Answer,
}

/// Where the files go.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Destination {
    /// `--output-dir`, on whose names scripts rely.
    Folder,
    /// The zip of a page. Printed text that would be named like a picture gets the ending `.txt`.
    /// Beside a file such as `out/{}.png`, it is a file too, and not in a folder of its own.
    Zip,
}

/// A file of the result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutputFile<P> {
    /// Relative on every system, with `/` between its names.
    pub path: String,
    /// Input and parameters of the tasks that made it, as [`label_text`] writes them.
    pub input: String,
    /// Its content, to be joined like the outputs of the job.
    pub pieces: Vec<P>,
}

/// The files for `outputs`, which are in task order. No two paths differ only by case, and none is
/// the folder of another.
///
/// Tasks are named by their input and parameters, otherwise by their number. If no task has written
/// a file, that name is a file with their standard output. Otherwise it is a folder, which a file
/// such as `out/{}.png` does not need.
pub fn lay_out<P: Piece>(
    outputs: &[StoredOutput<P>],
    task_count: u32,
    destination: Destination,
) -> Vec<OutputFile<P>> {
    let digits = task_count.saturating_sub(1).to_string().len();
    let number = |output: &StoredOutput<P>| format!("{:0digits$}", output.task);
    let mut groups: BTreeMap<Vec<String>, Vec<&StoredOutput<P>>> = BTreeMap::new();
    for output in outputs {
        let mut names = names_of(&output.label);
        if names.is_empty() && task_count > 1 {
            names.push(number(output));
        }
        groups.entry(names).or_default().push(output);
    }
    let has_files = outputs.iter().any(|output| !output.files.is_empty());
    let mut taken = PortableNames::default();
    let mut files = Vec::new();
    let mut add = |folder: &[String], below: &str, input: &str, pieces: Vec<P>| {
        let wanted = folder
            .iter()
            .map(String::as_str)
            .chain(below.split_terminator('/'));
        let path = taken.add_file(wanted);
        files.push(OutputFile {
            path,
            input: input.to_owned(),
            pieces,
        });
    };
    for (names, group) in &groups {
        let input = group.first().map(|output| label_text(&output.label));
        let input = input.unwrap_or_default();
        let mut has_named_file = false;
        for output in group {
            let TaskLabel { name, parameters } = &output.label;
            let is_whole_input = group.len() == 1 && parameters.is_empty() && !name.is_empty();
            let mut folder = names.clone();
            // The tasks of one input write files of the same names.
            folder.extend((group.len() > 1).then(|| number(output)));
            for (path, content) in &output.files {
                let is_named = is_whole_input && path.starts_with(name);
                has_named_file |= is_named;
                add(
                    if is_named { &[] } else { folder.as_slice() },
                    path,
                    &input,
                    vec![content.clone()],
                );
            }
        }
        let stdout: Vec<P> = group.iter().map(|output| output.stdout.clone()).collect();
        if !has_files && let Some((name, folder)) = names.split_last() {
            let is_misnamed = destination == Destination::Zip
                && promises_other_format(name)
                && group.iter().all(|output| output.is_plain_text);
            let ending = if is_misnamed { ".txt" } else { "" };
            add(
                &[folder, &[format!("{name}{ending}")]].concat(),
                "",
                &input,
                stdout,
            );
        } else if !has_files || stdout.iter().any(|piece| piece.len_bytes() > 0) {
            match names.split_last() {
                Some((name, folder)) if has_named_file && destination == Destination::Zip => {
                    let is_text = group.iter().all(|output| output.is_plain_text);
                    let ending = if is_text { ".txt" } else { "" };
                    add(folder, &format!("{name}.{STDOUT}{ending}"), &input, stdout);
                }
                _ => add(names, STDOUT, &input, stdout),
            }
        }
    }
    files
}

/// The names in the path of the input, then one for all parameters.
fn names_of(label: &TaskLabel) -> Vec<String> {
    let names = label.name.split('/').map(str::to_owned);
    let names = names.chain([point_text(label)]);
    names.filter(|name| !name.is_empty()).collect()
}

/// Input and parameters of a task, for messages. Empty if it has neither.
pub fn label_text(label: &TaskLabel) -> String {
    let mut parts = vec![label.name.clone(), point_text(label)];
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

/// The parameters of a task, such as `rate=0.1,seed=7`.
fn point_text(label: &TaskLabel) -> String {
    let pairs = label.parameters.iter();
    let pairs: Vec<_> = pairs
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    pairs.join(",")
}

/// Endings of pictures, sound, video, documents and archives.
const NOT_TEXT: &str = "avif bmp gif heic ico jpeg jpg jxl png psd svg tif tiff webp \
    aac flac m4a mp3 ogg opus wav avi mkv mov mp4 webm \
    doc docx epub odp ods odt pdf ppt pptx xls xlsx \
    7z bz2 gz tar xz zip zst npy npz parquet sqlite wasm";

/// Whether these bytes are text, and not SVG or PDF, which can be written as text too.
pub fn is_plain_text(bytes: &[u8]) -> bool {
    str::from_utf8(bytes).is_ok_and(|text| {
        let start = text.trim_start_matches('\u{feff}').trim_start();
        !text.contains('\0') && !start.starts_with('<') && !start.starts_with("%PDF")
    })
}

/// Whether a file of this name is expected to be something other than plain text. Standard output
/// is named after the input, so the message `3806 bytes` must not become the file `photo.jpg`.
fn promises_other_format(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, ending)| {
        let mut known = NOT_TEXT.split(' ');
        known.any(|known| known.eq_ignore_ascii_case(ending))
    })
}
