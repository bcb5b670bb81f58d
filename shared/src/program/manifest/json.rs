//! JSON form of a manifest. Unknown and repeated fields are refused.

use crate::job::ArgvMode;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How map outputs become the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reduce {
    /// The result is the joined outputs.
    None,
    /// The program reduces all outputs at once.
    Final,
    /// Reduce output is valid map output, so groups of consecutive outputs may be reduced, and then
    /// reduced again.
    Associative,
}

/// Media type of a program's result. None of them can run code in a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MediaType {
    #[serde(rename = "text/plain")]
    Text,
    #[serde(rename = "text/tab-separated-values")]
    TabSeparated,
    #[serde(rename = "application/json")]
    Json,
    #[serde(rename = "image/png")]
    Png,
    #[serde(rename = "image/jpeg")]
    Jpeg,
    #[serde(rename = "application/octet-stream")]
    Bytes,
}

impl MediaType {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Text => "text/plain",
            Self::TabSeparated => "text/tab-separated-values",
            Self::Json => "application/json",
            Self::Png => "image/png",
            Self::Jpeg => "image/jpeg",
            Self::Bytes => "application/octet-stream",
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ManifestJson {
    pub name: String,
    pub version: String,
    pub summary: String,
    pub licence: String,
    pub source: Option<String>,
    pub argv_mode: ArgvMode,
    pub reduce: Reduce,
    pub splits: SplitsJson,
    #[serde(default)]
    pub args: Vec<ArgJson>,
    pub output: MediaType,
    #[serde(default)]
    pub limits: LimitsJson,
    pub example: ExampleJson,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SplitsJson {
    pub accepted: Vec<String>,
    pub default: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ArgJson {
    pub name: String,
    pub help: String,
    #[serde(rename = "type")]
    pub kind: ArgTypeJson,
    pub default: Option<serde_json::Value>,
    pub min: Option<serde_json::Number>,
    pub max: Option<serde_json::Number>,
    pub max_bytes: Option<usize>,
    pub choices: Option<Vec<String>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ArgTypeJson {
    Integer,
    Number,
    Text,
    Choice,
    Boolean,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LimitsJson {
    pub fuel: Option<u64>,
    pub memory_pages: Option<u32>,
    pub output_bytes: Option<u32>,
    pub wall_ms: Option<u32>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExampleJson {
    pub input: Option<String>,
    pub range: Option<RangeJson>,
    #[serde(default)]
    pub args: BTreeMap<String, String>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RangeJson {
    pub start: i64,
    pub end: i64,
    pub chunk: u64,
}
