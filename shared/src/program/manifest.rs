//! Program manifests: what a program is, what it takes, and how it runs (GUEST.md section 1).
//!
//! A manifest is JSON, in a file beside the module or in its custom section `manyhands`. The hash
//! of its exact bytes is in Prog and in every Job.

mod args;
mod check;
mod json;
mod splits;

#[cfg(test)]
mod tests;

pub use args::{ArgError, ArgKind, ArgSpec};
pub(crate) use check::check_heading;
pub use json::{MediaType, Reduce};
pub use splits::{AcceptedSplits, DefaultSplit, SplitKind};

use super::compiling::optional_args;
use crate::guest::module_check::ModuleFacts;
use crate::job::leaf::RangeInput;
use crate::job::{ArgvMode, Limits};
use crate::selection::PolicyManifest;
use crate::text::plain::hidden_in;

/// Largest manifest, bytes.
pub const MAX_MANIFEST_BYTES: usize = 64 * 1024;

/// Finds the first hidden character (see [`plain`](crate::text::plain)) in a manifest. The example
/// is not checked, because its input may be any text. Only new programs are checked, so that
/// published ones still run.
#[must_use]
pub fn hidden_character(manifest: &[u8]) -> Option<String> {
    fn hidden(value: &serde_json::Value) -> Option<String> {
        match value {
            serde_json::Value::String(text) => hidden_in(text),
            serde_json::Value::Array(values) => values.iter().find_map(hidden),
            serde_json::Value::Object(fields) => fields.values().find_map(hidden),
            _ => None,
        }
    }
    let manifest: serde_json::Map<_, _> = serde_json::from_slice(manifest).ok()?;
    let mut shown = manifest.iter().filter(|(name, _)| *name != "example");
    shown.find_map(|(_, value)| hidden(value))
}

/// A checked manifest.
#[derive(Debug, Clone, PartialEq)]
pub struct Manifest {
    /// `[a-z][a-z0-9-]{1,39}`.
    pub name: String,
    /// Semantic version, such as 1.0.0.
    pub version: String,
    /// What the program does, in a sentence of at most 200 characters.
    pub summary: String,
    /// Such as an SPDX expression; at most 100 characters.
    pub licence: String,
    /// URL of the source, https only; absent when the source is not public.
    pub source: Option<String>,
    pub argv_mode: ArgvMode,
    pub reduce: Reduce,
    pub splits: AcceptedSplits,
    /// Args in the order in which the program gets them.
    pub args: Vec<ArgSpec>,
    /// Media type of the result.
    pub output: MediaType,
    /// Limits of a task when the submitter sets none.
    pub limits: Limits,
    /// A job to try the program with.
    pub example: Example,
}

/// A job to try a program with.
#[derive(Debug, Clone, PartialEq)]
pub struct Example {
    pub input: ExampleInput,
    /// Args by name.
    pub args: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum ExampleInput {
    /// At most 16 KiB.
    Text(String),
    Range(RangeInput),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    #[error("the manifest has {0} bytes, at most {MAX_MANIFEST_BYTES} are allowed")]
    TooLarge(usize),
    #[error("the manifest cannot be read: {0}")]
    Json(String),
    #[error("this is a selection policy, not a program for jobs: use it with --policy")]
    Policy,
    #[error("the manifest's field {field}: {problem}")]
    Field {
        /// The field, such as `args[2].default`.
        field: String,
        /// What is wrong and what is allowed.
        problem: String,
    },
}

impl ManifestError {
    pub(crate) fn field(field: impl Into<String>, problem: impl Into<String>) -> Self {
        Self::Field {
            field: field.into(),
            problem: problem.into(),
        }
    }
}

impl Manifest {
    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestError> {
        if bytes.len() > MAX_MANIFEST_BYTES {
            return Err(ManifestError::TooLarge(bytes.len()));
        }
        let json: json::ManifestJson = serde_json::from_slice(bytes).map_err(|error| {
            if PolicyManifest::is_policy(bytes) {
                ManifestError::Policy
            } else {
                ManifestError::Json(error.to_string())
            }
        })?;
        check::check(json)
    }

    /// Bytes of the manifest in the module's custom section `manyhands`.
    pub fn in_module<'a>(module: &'a [u8], facts: &ModuleFacts) -> Option<&'a [u8]> {
        module.get(facts.manifest.clone()?)
    }

    /// Builds the args of a job from named values, in the order of the schema and with defaults.
    /// The [optional args](super::compiling) of `javascript` follow, unless they have their defaults.
    pub fn args_from_named(&self, named: &[(String, String)]) -> Result<Vec<Vec<u8>>, ArgError> {
        let optional = optional_args(self);
        let schema = [self.args.as_slice(), &optional].concat();
        let mut args = args::from_named(&schema, named)?;

        let defaults = args::from_named(&optional, &[])?;
        args.retain(|arg| !defaults.contains(arg));
        Ok(args)
    }
}
