//! Options that say who runs a coordinator. The pages show them.

use crate::failure::{unreadable, usage};
use anyhow::Result;
use clap::Args;
use shared::api::status::Operator;
use shared::job::split::SplitSpec;
use shared::text::plain::{hidden_in, plain_lines};
use std::fs::File;
use std::path::{Path, PathBuf};
use submitter_core::input::{InputCutter, ReadOptions};

const MAX_LINE_CHARS: usize = 200;
const MAX_PRIVACY_BYTES: usize = 256 * 1024;

#[derive(Debug, Args)]
pub(super) struct OperatorArgs {
    /// Name of this server's operator, shown on the web pages
    #[arg(long, help_heading = "Operator", value_name = "NAME", value_parser = line)]
    operator_name: Option<String>,
    /// How users can reach the operator, such as an email address; shown on the web pages
    #[arg(long, help_heading = "Operator", value_name = "TEXT", value_parser = line)]
    operator_contact: Option<String>,
    /// Text file with the operator's privacy statement, shown on the Help page
    #[arg(long, help_heading = "Operator", value_name = "FILE")]
    privacy_file: Option<PathBuf>,
}

impl OperatorArgs {
    pub(super) fn read(self) -> Result<Operator> {
        let privacy = self.privacy_file.as_deref().map(read_text).transpose()?;
        Ok(Operator {
            name: self.operator_name.unwrap_or_default(),
            contact: self.operator_contact.unwrap_or_default(),
            privacy: privacy.unwrap_or_default(),
            ..Operator::default()
        })
    }
}

fn line(text: &str) -> Result<String, String> {
    let text = text.trim();
    if hidden_in(text).is_some() || text.chars().count() > MAX_LINE_CHARS {
        return Err(format!(
            "give one line of plain text, of at most {MAX_LINE_CHARS} characters"
        ));
    }
    Ok(text.to_owned())
}

/// Reads a text as the input of a job is read, whatever editor has saved it.
fn read_text(path: &Path) -> Result<String> {
    let refused =
        |why: &dyn std::fmt::Display| usage(format!("--privacy-file {}: {why}", path.display()));
    let file = File::open(path).map_err(|error| unreadable(path, &error))?;
    let cutter = InputCutter::new(&"lines:256KiB".parse::<SplitSpec>()?, MAX_PRIVACY_BYTES)?;
    let mut cutter = cutter.with_options(ReadOptions::UNCHECKED);
    let mut bytes = Vec::new();
    cutter.open("", file).map_err(|problem| refused(&problem))?;
    let mut has_more = true;
    while has_more {
        has_more = cutter
            .read_on(|chunk| bytes.extend(chunk))
            .map_err(|problem| refused(&problem))?;
        if bytes.len() > MAX_PRIVACY_BYTES {
            return Err(refused(&"it has more than 256 KiB"));
        }
    }
    let text = String::from_utf8(bytes)
        .map_err(|_| refused(&"it is not UTF-8: save it as plain text in UTF-8"))?;
    Ok(plain_lines(text.trim()))
}
