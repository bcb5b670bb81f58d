//! A map task in a job with files: its label, its input as a file, the braces in its arguments, and
//! its output.

use super::tree::{Content, ROOT, Tree};
use super::{Errno, Wasi};
use crate::files::{MAX_FILES, MAX_PATH_BYTES, OUTPUT_FOLDER, TaskLabel, TaskOutput};

/// Name of an input that has none.
const INPUT_NAME: &str = "input";
/// Maximum size of all values that replace braces, bytes.
const MAX_REPLACED_BYTES: usize = 1 << 20;

impl Wasi {
    pub(super) fn begin_task(&mut self, labelled: bool) {
        let mut input = self.stdin.pieces().collect::<Vec<_>>().concat();
        // An input without a valid label is all data.
        let split = labelled.then(|| TaskLabel::split(&input).ok()).flatten();
        let (label, data) = split.unwrap_or((TaskLabel::default(), &input));
        let mut path = input_path(&self.tree, &label.name, data.len() as u64);
        self.tree.provide(&path, Content::Own(data.into()));
        if let Some((folder, _)) = path.rsplit_once('/') {
            // For arguments such as `out/{}.png`. Few tools create folders.
            self.tree
                .provide_directory(&format!("{OUTPUT_FOLDER}/{folder}"));
        }
        if path.starts_with('-') {
            path.insert_str(0, "./"); // or tools take it for an option
        }
        let mut room = MAX_REPLACED_BYTES;
        self.argv = self.argv.take().and_then(|argv| {
            let replace = |arg: &Vec<u8>| replace_braces(arg, &path, &label, &mut room);
            argv.iter().map(replace).collect()
        });
        let label_len = input.len() - data.len();
        input.drain(..label_len);
        self.stdin = input.into();
        self.label = Some(label);
    }
}

/// Where the input is a file: at its name, unless that would hide something of the job.
fn input_path(tree: &Tree, name: &str, len: u64) -> String {
    let found = name
        .split('/')
        .try_fold(ROOT, |parent, name| tree.child(parent, name));
    let is_usable = match found.and_then(|inode| tree.node(inode)) {
        // The input is among the job's files too.
        Ok(node) => matches!(node.content, Content::Listed { .. }) && node.size() == len,
        Err(errno) => errno == Errno::Noent,
    };
    if is_usable && !matches!(name.split('/').next(), Some("" | OUTPUT_FOLDER)) {
        return name.to_owned();
    }
    let mut unused = INPUT_NAME.to_owned();
    while tree.child(ROOT, &unused).is_ok() {
        unused.push('_');
    }
    if name.is_empty() {
        unused
    } else {
        format!("{unused}/{name}")
    }
}

/// Replaces `{}` and the names of parameters in braces. `None` if the values need more than `room`.
fn replace_braces(arg: &[u8], path: &str, label: &TaskLabel, room: &mut usize) -> Option<Vec<u8>> {
    let value_of = |name: &[u8]| {
        if name.is_empty() {
            return Some(path);
        }
        let found = label
            .parameters
            .iter()
            .find(|(known, _)| known.as_bytes() == name);
        found.map(|(_, value)| value.as_str())
    };
    let mut parts = arg.split(|byte| *byte == b'{');
    let mut replaced = parts.next().unwrap_or_default().to_vec();
    for part in parts {
        let mut halves = part.splitn(2, |byte| *byte == b'}');
        if let (Some(name), Some(rest)) = (halves.next(), halves.next())
            && let Some(value) = value_of(name)
        {
            *room = room.checked_sub(value.len())?;
            replaced.extend(value.bytes());
            replaced.extend(rest);
        } else {
            replaced.push(b'{');
            replaced.extend(part);
        }
    }
    Some(replaced)
}

/// The encoded output. `None` if it has more than `limit` bytes, or too many or too long paths.
pub(super) fn output(tree: Tree, label: TaskLabel, stdout: &[u8], limit: u64) -> Option<Vec<u8>> {
    // The encoding has lengths of 32 bits.
    let limit = limit.min(u32::MAX.into());
    let files = output_files(&tree, limit)?;
    drop(tree);
    let files = files
        .iter()
        .map(|(path, bytes)| (path.as_str(), bytes.as_slice()));
    let output = TaskOutput {
        label,
        stdout,
        files: files.collect(),
    };
    output.check_files().ok()?;
    Some(output.encode()).filter(|bytes| bytes.len() as u64 <= limit)
}

/// The regular files below `out/`, sorted.
fn output_files(tree: &Tree, mut room: u64) -> Option<Vec<(String, Vec<u8>)>> {
    let mut files = Vec::new();
    let top = tree
        .child(ROOT, OUTPUT_FOLDER)
        .and_then(|inode| tree.directory(inode));
    let mut pending = Vec::from_iter(top.map(|directory| (String::new(), directory)));
    let mut names_left = 2 * MAX_FILES;
    while let Some((prefix, directory)) = pending.pop() {
        names_left = names_left.checked_sub(directory.entries.len())?;
        for (name, inode) in &directory.entries {
            let path = format!("{prefix}{name}");
            match &tree.node(*inode).ok()?.content {
                _ if path.len() > MAX_PATH_BYTES => return None,
                Content::Directory(directory) => pending.push((path + "/", directory)),
                Content::Own(blocks) => {
                    room = room.checked_sub(blocks.len())?;
                    files.push((path, blocks.to_vec()));
                }
                // Files of the job cannot be moved here.
                Content::Symlink(_) | Content::Listed { .. } | Content::Common(_) => {}
            }
        }
    }
    files.sort_unstable_by(|left, right| left.0.cmp(&right.0));
    Some(files)
}
