//! Splits that a program accepts.

use super::ManifestError;
use super::json::SplitsJson;
use crate::job::split::SplitSpec;

/// Kind of split. For data, it is the word before the colon.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SplitKind {
    /// `lines:SIZE`
    Lines,
    /// `bytes:SIZE`
    Bytes,
    /// `records:SEP:SIZE`
    Records,
    /// `csv:SIZE`
    Csv,
    /// `fasta:SIZE[:overlap=N]`
    Fasta,
    /// `files`
    Files,
    /// A range of numbers: START..END with a chunk.
    Range,
}

impl SplitKind {
    const ALL: [Self; 7] = [
        Self::Lines,
        Self::Bytes,
        Self::Records,
        Self::Csv,
        Self::Fasta,
        Self::Files,
        Self::Range,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Lines => "lines",
            Self::Bytes => "bytes",
            Self::Records => "records",
            Self::Csv => "csv",
            Self::Fasta => "fasta",
            Self::Files => "files",
            Self::Range => "range",
        }
    }

    fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// Split that is used when the submitter chooses none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DefaultSplit {
    Data(SplitSpec),
    /// A range, `range:CHUNK`.
    Range {
        /// Numbers in each task.
        chunk: u64,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AcceptedSplits {
    /// At least one kind, each once.
    pub accepted: Vec<SplitKind>,
    /// Its kind is in `accepted`.
    pub default: DefaultSplit,
}

impl AcceptedSplits {
    /// Whether the program accepts data with this split.
    pub fn takes(&self, split: &SplitSpec) -> bool {
        self.accepted.iter().any(|kind| kind.name() == split.kind())
    }

    /// Names of the accepted kinds, for a message.
    pub fn names(&self) -> String {
        let names: Vec<_> = self.accepted.iter().map(|kind| kind.name()).collect();
        names.join(", ")
    }

    pub fn takes_data(&self) -> bool {
        self.accepted.iter().any(|kind| *kind != SplitKind::Range)
    }

    pub fn takes_range(&self) -> bool {
        self.accepted.contains(&SplitKind::Range)
    }

    pub(super) fn check(json: &SplitsJson) -> Result<Self, ManifestError> {
        let mut accepted = Vec::with_capacity(json.accepted.len().min(SplitKind::ALL.len()));
        for (name, index) in json.accepted.iter().zip(0..) {
            let wrong = |problem: String| {
                ManifestError::field(format!("splits.accepted[{index}]"), problem)
            };
            let kind = SplitKind::from_name(name).ok_or_else(|| {
                let names = SplitKind::ALL.map(SplitKind::name).join(", ");
                wrong(format!("{name:?} is no split, use {names}"))
            })?;
            if accepted.contains(&kind) {
                return Err(wrong(format!("{name} stands there twice")));
            }
            accepted.push(kind);
        }
        let default = parse_default(&json.default)
            .map_err(|problem| ManifestError::field("splits.default", problem))?;
        let splits = Self { accepted, default };
        let is_accepted = match &splits.default {
            DefaultSplit::Data(split) => splits.takes(split),
            DefaultSplit::Range { .. } => splits.takes_range(),
        };
        if !is_accepted {
            let problem = format!("{:?} is not one of splits.accepted", json.default);
            return Err(ManifestError::field("splits.default", problem));
        }
        Ok(splits)
    }
}

fn parse_default(text: &str) -> Result<DefaultSplit, String> {
    let Some(chunk) = text.strip_prefix("range:") else {
        return match text.parse::<SplitSpec>() {
            // Older releases could not read such a manifest.
            Ok(split) if split.count().is_some() => {
                Err("only the split of a job can have a count".to_owned())
            }
            Ok(split) => Ok(DefaultSplit::Data(split)),
            Err(error) => Err(error.to_string()),
        };
    };
    match chunk.parse() {
        Ok(0) | Err(_) => Err(format!("{text:?} should be range:CHUNK, CHUNK at least 1")),
        Ok(chunk) => Ok(DefaultSplit::Range { chunk }),
    }
}
