//! The label of a task: the name of its input and its parameters. It is part of the input and of
//! the output, so their hashes cover it.

use super::encoding::{Reader, put_bytes, put_count};
use super::{FilesError, MAX_PARAMETERS, check_path};

const LABEL: &[u8; 16] = b"manyhands/inpt/1";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TaskLabel {
    /// Relative path of the input, or empty.
    pub name: String,
    /// Names and values.
    pub parameters: Vec<(String, String)>,
}

impl TaskLabel {
    pub const fn is_empty(&self) -> bool {
        self.name.is_empty() && self.parameters.is_empty()
    }

    /// Refuses a label that [`TaskLabel::split`] would refuse.
    pub fn check(&self) -> Result<(), FilesError> {
        if !self.name.is_empty() {
            check_path(&self.name)?;
        }
        if self.parameters.len() > MAX_PARAMETERS {
            return Err(FilesError::TooManyParameters);
        }
        match self
            .parameters
            .iter()
            .find(|(_, value)| value.contains('\0'))
        {
            Some((name, _)) => Err(FilesError::NulInParameter(name.clone())),
            None => Ok(()),
        }
    }

    /// The input of a task with this label. It ends with `data`.
    pub fn wrap(&self, data: &[u8]) -> Vec<u8> {
        let mut input = LABEL.to_vec();
        self.write(&mut input);
        input.extend_from_slice(data);
        input
    }

    /// The label and the data of an input.
    pub fn split(input: &[u8]) -> Result<(Self, &[u8]), FilesError> {
        let mut reader = Reader::after(LABEL, input)?;
        Ok((Self::read(&mut reader)?, reader.rest))
    }

    pub(super) fn write(&self, to: &mut Vec<u8>) {
        put_bytes(to, self.name.as_bytes());
        put_count(to, self.parameters.len());
        for (name, value) in &self.parameters {
            put_bytes(to, name.as_bytes());
            put_bytes(to, value.as_bytes());
        }
    }

    pub(super) fn read(reader: &mut Reader<'_>) -> Result<Self, FilesError> {
        let label = Self {
            name: reader.text()?.to_owned(),
            parameters: reader.list(MAX_PARAMETERS, |reader| {
                Ok((reader.text()?.to_owned(), reader.text()?.to_owned()))
            })?,
        };
        label.check()?;
        Ok(label)
    }
}
