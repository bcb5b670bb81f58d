//! `source check`: compares a file with a version, and replaces the chunks that differ.

use super::behind::{accept, warn_if_behind};
use super::chunk_numbers::ranges;
use super::on_ledger::chunks_of;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, unreadable, usage, with_exit};
use crate::job::progress::UploadBars;
use crate::print::size;
use crate::screening_args::ScreeningArgs;
use crate::table_args::TableArgs;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::job::split::SplitSpec;
use shared::source::assembly::Assembly;
use shared::source::difference::Difference;
use std::fs::File;
use std::io::Read as _;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::input_chunks::{hash_leaves, or_empty};
use submitter::input_files::{InputEncoding, InputFiles};
use submitter::reader::Accept;
use submitter::source_data::{CutFile, JoinedFile, repair};
use submitter::submission::Progress;
use submitter_core::input::Packing;
use submitter_core::input::ReadOptions;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source check logs --input my-copy.log\n  \
    manyhands source check logs@7 --input my-copy.log --repair";

/// Bytes at the beginning of a file that show whether it is compressed.
const HEAD_BYTES: u64 = 16;

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// NAME, NAME@VERSION or the ID of a version
    source: String,
    /// File, directory (read recursively) or - for standard input; can be repeated
    #[arg(long, value_name = "FILE", required = true)]
    input: Vec<PathBuf>,
    /// Convert the input to UTF-8 from this older encoding, such as windows-1252, gbk or shift_jis.
    /// With unchanged, bytes that are not UTF-8 are passed on
    #[arg(
        long,
        value_name = "NAME",
        requires = "input",
        conflicts_with = "repair"
    )]
    encoding: Option<InputEncoding>,
    /// Sheet to read from an .xlsx file [default: the first visible sheet]
    #[arg(long, value_name = "NAME", conflicts_with = "repair")]
    sheet: Option<String>,
    #[command(flatten)]
    table: TableArgs,
    #[command(flatten)]
    screening: ScreeningArgs,
    /// Replace the parts of the file that differ from the published data; only those parts are
    /// downloaded
    #[arg(long, conflicts_with_all = ["header_row", "doubtful_rows"])]
    repair: bool,
    /// With --repair: also take the data of a version that is known to be wrong
    #[arg(long, requires = "repair")]
    accept_doubt: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl CheckArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_as_submitter(console).await?;
        let client = &session.client;
        let (view, version) = client.find_version(&self.source).await?;
        let name = version.source.label();
        let split = version.source.split.parse::<SplitSpec>();
        let split = split.map_err(|error| usage(format!("{name} cannot be compared: {error}")))?;
        let accepted = if self.repair {
            self.check_repairable(&split)?;
            let choice = Accept::of_flag(self.accept_doubt);
            Some(accept(&session, &version, Some(&view), choice).await?)
        } else {
            None
        };
        warn_if_behind(console, &view);
        let joined = match self.input.as_slice() {
            [path] if path.is_file() && self.encoding.is_none() && self.table.given().is_none() => {
                Some(path).zip(Assembly::new(&split))
            }
            _ => None,
        };
        let chunks = chunks_of(&session, &view.version).await?;
        // The limit may have been higher when the data was published.
        let most = client.status().limits.chunk_bytes;
        let most = most.max(split.size().unwrap_or_default());
        let screening = self.screening.on_this_machine().screening()?;
        let files = InputFiles::open_screened(&self.input, split, most, &screening)?;
        let files = files.in_encoding(self.encoding)?;
        // A damaged copy is compared, and not refused.
        let files = files.with_options(ReadOptions {
            accepts_doubts: true,
            ..self.table.options()
        })?;
        let files = Arc::new(files.with_sheet(self.sheet.as_deref())?);
        if self.repair && files.has_workbook() {
            return Err(usage(
                "--repair cannot write a workbook: save its sheet as CSV first",
            ));
        }
        let bars = Arc::new(UploadBars::new(console, files.total_bytes()));
        let progress = Arc::clone(&bars) as Arc<dyn Progress>;
        // The places of the chunks are only needed to repair the file.
        let (found, file) = match joined.clone().filter(|_| self.repair) {
            Some((path, assembly)) => {
                let (found, file) =
                    CutFile::read(path, Arc::clone(&files), assembly, progress).await?;
                (found, Some(file))
            }
            None => (
                or_empty(hash_leaves(Arc::clone(&files), progress).await)?,
                None,
            ),
        };
        if files.has_workbook() {
            console.say(&files.notes().join("\n"));
        }
        let mut difference = Difference::between(&chunks, &found);
        if let Some((path, assembly)) = joined.filter(|_| !difference.is_empty())
            && JoinedFile::find(path, &chunks, assembly).await?.is_some()
        {
            difference = Difference::default();
        }
        let is_equal = difference.is_empty();
        let repaired = match file.zip(accepted).filter(|_| !is_equal) {
            Some((file, version)) => {
                bars.to_upload(version.source.bytes);
                let on_chunk = |bytes| bars.uploaded(bytes);
                Some(repair(client, &version, &chunks, &file, on_chunk).await?)
            }
            None => None,
        };
        bars.finish();
        let [missing, other, reordered] = groups(&difference);
        let summary = json!({
            "equal": is_equal,
            "missing": missing,
            "other": other,
            "reordered": reordered,
        });
        session.print.show(&summary, || words(&difference))?;
        match repaired {
            Some(new_bytes) => {
                let fetched = size(new_bytes);
                console.say(&format!(
                    "The file has the data of {name} now: {fetched} were downloaded."
                ));
                Ok(())
            }
            None if is_equal => Ok(()),
            None if files.has_workbook() => Err(with_exit(
                Exit::VerificationFailed,
                format!("the sheet's data is not that of {name}"),
            )),
            None => Err(with_exit(
                Exit::VerificationFailed,
                format!("the data is not that of {name}; --repair replaces what differs"),
            )),
        }
    }

    /// Fails unless there is one file that can be replaced by data with this split.
    fn check_repairable(&self, split: &SplitSpec) -> Result<()> {
        if Assembly::new(split).is_none() {
            return Err(usage(format!(
                "--repair does not work for data that was cut as {split}: get it with manyhands source follow"
            )));
        }
        let [path] = self.input.as_slice() else {
            return Err(usage("--repair works for one file"));
        };
        let about = std::fs::metadata(path).map_err(|error| unreadable(path, &error))?;
        if !about.is_file() {
            return Err(usage(
                "--repair works for a file, not for directories and pipes",
            ));
        }
        let mut head = Vec::new();
        let file = File::open(path).map_err(|error| unreadable(path, &error))?;
        let taken = file.take(HEAD_BYTES).read_to_end(&mut head);
        taken.map_err(|error| unreadable(path, &error))?;
        // Text is unpacked before it is compared.
        let is_text = matches!(split, SplitSpec::Lines { .. } | SplitSpec::Csv { .. });
        if let Some(packing) = Packing::of(&head).filter(|_| is_text) {
            let path = path.display();
            let words = format!("{path} is compressed ({packing}): unpack it before --repair");
            return Err(usage(words));
        }
        Ok(())
    }
}

/// Published chunks that are missing, chunks that were not published, and chunks that are only in
/// another order.
fn groups(difference: &Difference) -> [&[u32]; 3] {
    let (first, second) = (difference.first.as_slice(), difference.second.as_slice());
    if difference.is_reordered {
        // The numbers are the same in both lists.
        [&[], &[], first]
    } else {
        [first, second, &[]]
    }
}

fn words(difference: &Difference) -> String {
    if difference.is_empty() {
        return "equal".to_owned();
    }
    let names = [
        "published chunks that are missing",
        "chunks that were not published",
        "published chunks that are in another order",
    ];
    let lines = names.iter().zip(groups(difference));
    let lines = lines.filter(|(_, chunks)| !chunks.is_empty());
    let lines = lines.map(|(name, chunks)| format!("{name}: {}", ranges(chunks)));
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::Digest;
    use shared::job::leaf::Leaf;

    #[test]
    fn chunks_in_another_order_are_not_called_missing() {
        let list = |text: &str| -> Vec<Leaf> {
            let leaf = |byte: u8| Leaf::Chunk {
                sha256: Digest::of(&[byte]),
                len: 1,
            };
            text.bytes().map(leaf).collect()
        };
        let said = |file: &str| words(&Difference::between(&list("abcd"), &list(file)));
        assert_eq!(said("abcd"), "equal");
        let reordered = "published chunks that are in another order: 1-2";
        assert_eq!(said("acbd"), reordered);
        let other = "published chunks that are missing: 1\nchunks that were not published: 1-2";
        assert_eq!(said("axxcd"), other);
    }
}
