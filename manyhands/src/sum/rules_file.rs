//! The rules of a study in a TOML file (docs/private-sums.md).

use crate::failure::usage;
use crate::own_function::read_text;
use anyhow::Result;
use serde::Deserialize;
use shared::ids::SubmitterKey;
use shared::sum::form::{Column, Form, Function, Options, Range, Values};
use shared::sum::{Epsilon, Rules};
use std::path::{Path, PathBuf};
use submitter_core::job_request::duration_ms;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    title: String,
    helper: Option<String>,
    #[serde(default)]
    anybody: bool,
    min_contributors: u32,
    max_rows: u32,
    every: Option<String>,
    epsilon: Option<f64>,
    budget: Option<f64>,
    #[serde(default)]
    collectors: Vec<SubmitterKey>,
    statistics: Option<bool>,
    max_bins: Option<u32>,
    group_by: Option<Vec<String>>,
    #[serde(default)]
    exactly_one_row: bool,
    #[serde(default)]
    share_total: bool,
    column: Vec<ColumnTable>,
    #[serde(default)]
    function: Vec<FunctionTable>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct ColumnTable {
    name: String,
    choices: Option<Vec<String>>,
    min: Option<f64>,
    max: Option<f64>,
    decimals: Option<u8>,
    #[serde(default)]
    optional: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct FunctionTable {
    file: PathBuf,
    numbers: Vec<String>,
    min: f64,
    max: f64,
    #[serde(default)]
    decimals: u8,
}

pub(super) fn read(path: &Path, name: &str) -> Result<Rules> {
    let wrong = |words: String| usage(format!("{}: {words}", path.display()));
    let file: File = toml::from_str(&text(path)?).map_err(|error| wrong(error.to_string()))?;
    let epsilon = |what: &str, number| {
        Epsilon::from_number(number).ok_or_else(|| {
            wrong(format!(
                "{what} is from 0.001 to 1,000,000, with at most 3 decimals"
            ))
        })
    };
    let (epsilon, budget) = match (file.epsilon, file.budget) {
        (Some(each), Some(all)) => (epsilon("epsilon", each)?, epsilon("budget", all)?),
        (None, None) => Default::default(),
        _ => {
            return Err(wrong(
                "noise needs both epsilon, for each question, and budget, for all of them"
                    .to_owned(),
            ));
        }
    };
    if file.statistics == Some(false) && file.function.is_empty() {
        return Err(wrong(
            "with statistics = false, the rules need a function".to_owned(),
        ));
    }
    let interval_ms = file
        .every
        .as_deref()
        .map_or(Ok(0), duration_ms)
        .map_err(wrong)?;
    let columns = file
        .column
        .into_iter()
        .map(|table| table.column().map_err(wrong));
    let folder = path.parent().unwrap_or(Path::new(""));
    let functions = file
        .function
        .into_iter()
        .map(|table| table.function(folder));
    Ok(Rules {
        name: name.to_owned(),
        title: file.title,
        helper: file.helper,
        is_open: file.anybody,
        min_contributors: file.min_contributors,
        interval_s: u32::try_from(interval_ms / 1000)
            .map_err(|_| wrong("every is too long".to_owned()))?,
        epsilon,
        budget,
        collectors: file.collectors,
        has_statistics: file.statistics.unwrap_or(true),
        form: Form {
            max_rows: file.max_rows,
            columns: columns.collect::<Result<_>>()?,
            functions: functions.collect::<Result<_>>()?,
            options: Options {
                max_bins: file.max_bins,
                group_by: file.group_by,
                exactly_one_row: file.exactly_one_row,
                share_total: file.share_total,
            },
        },
    })
}

fn text(path: &Path) -> Result<String> {
    Ok(String::from_utf8(read_text(path)?.0)?)
}

impl ColumnTable {
    fn column(self) -> Result<Column, String> {
        let values = match (self.choices, self.min, self.max, self.decimals) {
            (Some(choices), None, None, None) => Values::Choices(choices),
            (None, Some(min), Some(max), decimals) => Values::Numbers(Range {
                min,
                max,
                decimals: decimals.unwrap_or(0),
            }),
            _ => {
                return Err(format!(
                    "column {:?} needs either choices, or min and max",
                    self.name
                ));
            }
        };
        Ok(Column {
            name: self.name,
            values,
            optional: self.optional,
        })
    }
}

impl FunctionTable {
    fn function(self, folder: &Path) -> Result<Function> {
        let path = folder.join(&self.file);
        if !path
            .extension()
            .is_some_and(|ending| ending == "js" || ending == "mjs")
        {
            return Err(usage(format!(
                "{}: a study's function is one file in JavaScript (.js, .mjs)",
                path.display()
            )));
        }
        Ok(Function {
            name: path
                .file_stem()
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned(),
            script: text(&path)?,
            numbers: self.numbers,
            range: Range {
                min: self.min,
                max: self.max,
                decimals: self.decimals,
            },
        })
    }
}
