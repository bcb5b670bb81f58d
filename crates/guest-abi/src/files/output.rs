//! The output of a task in a job with files, in the one form that is voted on.

use super::encoding::{Reader, put_bytes, put_count};
use super::path::check_tree;
use super::{FilesError, MAX_FILES, TaskLabel};

const LABEL: &[u8; 16] = b"manyhands/outp/1";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TaskOutput<'a> {
    pub label: TaskLabel,
    pub stdout: &'a [u8],
    /// Paths below `out/`, without that prefix and sorted by their bytes, and contents.
    pub files: Vec<(&'a str, &'a [u8])>,
}

impl<'a> TaskOutput<'a> {
    /// The name in the label and all paths of the result pass [`super::check_path`].
    pub fn decode(bytes: &'a [u8]) -> Result<Self, FilesError> {
        let Ok(mut reader) = Reader::after(LABEL, bytes) else {
            return Ok(Self {
                stdout: bytes,
                ..Self::default()
            });
        };
        let output = Self {
            label: TaskLabel::read(&mut reader)?,
            stdout: reader.bytes()?,
            files: reader.list(MAX_FILES, |reader| Ok((reader.text()?, reader.bytes()?)))?,
        };
        reader.finish()?;
        output.check_files()?;
        if output.is_plain() {
            return Err(FilesError::Encoding);
        }
        Ok(output)
    }

    pub fn encode(&self) -> Vec<u8> {
        if self.is_plain() {
            return self.stdout.to_vec();
        }
        let mut bytes = LABEL.to_vec();
        self.label.write(&mut bytes);
        put_bytes(&mut bytes, self.stdout);
        put_count(&mut bytes, self.files.len());
        for (path, content) in &self.files {
            put_bytes(&mut bytes, path.as_bytes());
            put_bytes(&mut bytes, content);
        }
        bytes
    }

    pub(crate) fn check_files(&self) -> Result<(), FilesError> {
        let paths: Vec<_> = self.files.iter().map(|(path, _)| *path).collect();
        check_tree(&paths)
    }

    /// Whether the encoding is just standard output.
    fn is_plain(&self) -> bool {
        self.label.is_empty() && self.files.is_empty() && !self.stdout.starts_with(LABEL)
    }
}
