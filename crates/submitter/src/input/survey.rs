//! Reads the input of a function on values for its [`InputSurvey`].

use super::{InputFile, ReadError, TaskReader};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use futures_util::{StreamExt as _, stream};
use shared::ids::{Digest, SourceId};
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::program::function::TABLE_SPLIT;
use std::pin::pin;
use submitter_core::input::{InputCutter, InputProblem, InputSurvey, ReadOptions, has_lists};

/// Enough for the header and the first rows of a table.
const HEAD_BYTES: u64 = 256 << 10;
const MAX_LINE_BYTES: usize = 16 << 20;
const FETCHES_AT_ONCE: usize = 4;

/// How an input begins.
#[derive(Debug)]
pub enum Beginning {
    /// As a result file of lists.
    Lists,
    /// With these lines, as a table would have them. Empty if it cannot be one.
    Lines(Vec<u8>),
}

impl Beginning {
    pub fn of_text(text: &str) -> Self {
        if has_lists(text.as_bytes()) {
            Self::Lists
        } else {
            Self::Lines(text.into())
        }
    }

    pub fn of_files(files: Vec<impl InputFile>) -> Self {
        let options = ReadOptions {
            unpacks_arrays: true,
            ..ReadOptions::UNCHECKED
        };
        let cutter = InputCutter::new(&TABLE_SPLIT.with_size(HEAD_BYTES), MAX_LINE_BYTES)
            .expect("the size is below the limit")
            .with_options(options);
        match TaskReader::new(files, cutter).next() {
            Some(Ok(task)) => Self::Lines(task.bytes),
            Some(Err(ReadError::Unfit {
                problem: InputProblem::Lists,
                ..
            })) => Self::Lists,
            Some(Err(_)) | None => Self::Lines(Vec::new()),
        }
    }
}

/// The split and the chunk limit with which files are surveyed, given those of their job. In a small
/// chunk of a table, the separator would be found among fewer rows.
pub fn survey_split(split: &SplitSpec, chunk_limit: u64) -> (SplitSpec, u64) {
    match (split, TABLE_SPLIT.size()) {
        (SplitSpec::Csv { .. }, Some(size)) => (TABLE_SPLIT, chunk_limit.max(size)),
        _ => (split.clone(), chunk_limit),
    }
}

/// Downloads the chunks of shared data into `survey`. `on_chunk` gets the length of each, and
/// returns whether to continue. Returns whether the survey is complete.
pub async fn survey_source<T: Transport>(
    client: &Client<T>,
    id: SourceId,
    survey: &mut InputSurvey,
    mut on_chunk: impl FnMut(u64) -> bool,
) -> Result<bool, ClientError> {
    let mut is_stopped = false;
    let take = |chunk: &[u8]| {
        survey.add(chunk, None);
        is_stopped = !on_chunk(chunk.len() as u64);
        survey.wants_more() && !is_stopped
    };
    read_source(client, id, take).await?;
    Ok(!is_stopped)
}

/// Downloads the first and the last chunk of a shared table, where its units and totals are.
/// Messages call it `name`.
pub async fn survey_source_ends<T: Transport>(
    client: &Client<T>,
    id: SourceId,
    name: &str,
) -> Result<InputSurvey, ClientError> {
    let chunks = chunks_of(client, id).await?;
    let mut survey = InputSurvey::new(&TABLE_SPLIT, name);
    if let [(sha256, len), ..] = *chunks {
        survey.add(&client.source_blob(id, sha256, len).await?, None);
    }
    if let [_, .., (sha256, len)] = *chunks {
        survey.continue_in(&format!("{name}, chunk {}", chunks.len()));
        survey.add(&client.source_blob(id, sha256, len).await?, None);
    }
    Ok(survey)
}

/// Gives `take` the chunks of shared data in their order, for as long as it returns `true`.
pub async fn read_source<T: Transport>(
    client: &Client<T>,
    id: SourceId,
    mut take: impl FnMut(&[u8]) -> bool,
) -> Result<(), ClientError> {
    let wanted = stream::iter(chunks_of(client, id).await?);
    let fetched = wanted.map(|(sha256, len)| client.source_blob(id, sha256, len));
    let mut fetched = pin!(fetched.buffered(FETCHES_AT_ONCE));
    while let Some(chunk) = fetched.next().await {
        if !take(&chunk?) {
            break;
        }
    }
    Ok(())
}

/// The hash and the length of each chunk.
async fn chunks_of<T: Transport>(
    client: &Client<T>,
    id: SourceId,
) -> Result<Vec<(Digest, u64)>, ClientError> {
    let view = client.source(&id.to_string()).await?;
    let leaves = client.source_chunks(&view.version).await?;
    let chunks = leaves.iter().filter_map(|leaf| match *leaf {
        Leaf::Chunk { sha256, len } => Some((sha256, len)),
        Leaf::Range { .. } | Leaf::Subset { .. } => None,
    });
    Ok(chunks.collect())
}
