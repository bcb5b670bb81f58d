//! Finds blocks and entries by height, index or hash. Each is proven to be under a certified
//! checkpoint.

use super::source::LogSource;
use crate::error::ClientError;
use crate::log::LogPaths as _;
use crate::log::error::LedgerError;
use crate::log::reader::LogReader;
use shared::api::ledger::Found;
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::leaf_hash;
use shared::ids::{ChainId, Digest};
use shared::ledger::entry::Entry;
use shared::ledger::entry::header::Header;
use shared::ledger::log::policy_text::CertifiedCheckpoint;
use shared::ledger::rules::MAX_BLOCK_ENTRIES;

const MAX_FOUND_BYTES: u64 = 16 << 20;
/// Maximum number of results of a search by hash.
const MAX_FOUND: usize = 500;

/// A block with its entries.
#[derive(Debug)]
pub struct Block {
    pub header: Header,
    /// The entries with their indexes, without the header.
    pub entries: Vec<(u64, Vec<u8>)>,
}

/// Reads an entry and checks that it is under the checkpoint.
pub async fn proven_entry(
    reader: &mut LogReader<'_, LogSource>,
    certified: &CertifiedCheckpoint,
    index: u64,
) -> Result<Vec<u8>, LedgerError> {
    let (size, root) = (certified.checkpoint.size, certified.checkpoint.root);
    if index >= size {
        let words = format!("there is no entry {index}: the ledger has {size}");
        return Err(LedgerError::NotFound(words));
    }
    let entry = reader.entry(index).await?;
    reader
        .check_inclusion(leaf_hash(&entry), index, root)
        .await?;
    Ok(entry)
}

pub async fn newest_block(
    reader: &mut LogReader<'_, LogSource>,
    chain: ChainId,
    certified: &CertifiedCheckpoint,
) -> Result<Block, LedgerError> {
    let last = certified.checkpoint.size.saturating_sub(1);
    let header = header_from(reader, chain, certified, last).await?;
    block_of(reader, certified, header).await
}

/// Binary search for the block of this height.
pub async fn block_at_height(
    reader: &mut LogReader<'_, LogSource>,
    chain: ChainId,
    certified: &CertifiedCheckpoint,
    height: u64,
) -> Result<Block, LedgerError> {
    let (mut from, mut to) = (0, certified.checkpoint.size);
    while from < to {
        let middle = from + (to - from) / 2;
        let header = header_from(reader, chain, certified, middle).await?;
        if header.height == height {
            return block_of(reader, certified, header).await;
        }
        if header.height < height {
            from = header.size().max(middle.saturating_add(1));
        } else {
            to = header.first_index.min(middle);
        }
    }
    Err(LedgerError::NotFound(format!(
        "there is no block {height} yet"
    )))
}

/// Header of the block that contains the entry at `index`.
async fn header_from(
    reader: &mut LogReader<'_, LogSource>,
    chain: ChainId,
    certified: &CertifiedCheckpoint,
    index: u64,
) -> Result<Header, LedgerError> {
    let end = index.saturating_add(MAX_BLOCK_ENTRIES as u64);
    for at in index..=end.min(certified.checkpoint.size.saturating_sub(1)) {
        let entry = reader.entry(at).await?;
        if entry.starts_with(Header::LABEL) {
            let entry = proven_entry(reader, certified, at).await?;
            let header = Header::decode_signed(chain, &entry)
                .map_err(|error| LedgerError::broken("header", format!("entry {at}: {error}")))?;
            return Ok(header);
        }
    }
    let words = format!("no header follows entry {index}");
    Err(LedgerError::broken("count", words))
}

async fn block_of(
    reader: &mut LogReader<'_, LogSource>,
    certified: &CertifiedCheckpoint,
    header: Header,
) -> Result<Block, LedgerError> {
    let mut entries = Vec::new();
    for index in header.first_index..header.index() {
        entries.push((index, proven_entry(reader, certified, index).await?));
    }
    Ok(Block { header, entries })
}

/// Indexes of entries that name a hash, newest first. A server also finds the beginning of a hash.
/// A folder is searched entry by entry for a whole hash.
pub async fn find(
    source: &LogSource,
    reader: &LogReader<'_, LogSource>,
    chain: ChainId,
    hash: &str,
) -> Result<Vec<u64>, LedgerError> {
    if matches!(source, LogSource::Folder(_)) {
        let whole = hash.parse().map_err(|_| {
            let words = "a folder is searched for a whole hash: give all 64 digits";
            LedgerError::NotFound(words.to_owned())
        })?;
        return search(reader, chain, &whole).await;
    }
    let path = format!("find?hash={hash}");
    let Some(bytes) = source.read(&path, MAX_FOUND_BYTES).await? else {
        return Ok(Vec::new());
    };
    let found: Found =
        serde_json::from_slice(&bytes).map_err(|error| ClientError::NotUnderstood {
            url: source.name(),
            reason: format!("{path}: {error}"),
        })?;
    Ok(found.indexes.into_iter().take(MAX_FOUND).collect())
}

async fn search(
    reader: &LogReader<'_, LogSource>,
    chain: ChainId,
    hash: &Digest,
) -> Result<Vec<u64>, LedgerError> {
    let mut indexes = Vec::new();
    for n in (0..reader.bundles()).rev() {
        let entries = reader.bundle(n).await?;
        for (at, entry) in entries.iter().enumerate().rev() {
            if names(chain, entry, hash) {
                indexes.push(n * 256 + at as u64);
            }
            if indexes.len() == MAX_FOUND {
                return Ok(indexes);
            }
        }
    }
    Ok(indexes)
}

/// Whether an entry is, or names, a job, node, module or block with this hash.
fn names(chain: ChainId, entry: &[u8], hash: &Digest) -> bool {
    if entry.starts_with(Header::LABEL) {
        let body = entry.split_last_chunk::<64>();
        return body.is_some_and(|(body, _)| Digest::of(body) == *hash);
    }
    let id = match Entry::decode(chain, entry) {
        Err(_) | Ok(Entry::Evidence(_) | Entry::Policy(_) | Entry::Header(_)) => return false,
        Ok(Entry::Job(signed)) => Some(signed.id().0),
        Ok(Entry::StandingJob(signed)) => Some(signed.id().0),
        Ok(_) => None,
    };
    // Entries contain keys and other ids byte for byte.
    id == Some(hash.0) || entry.windows(32).any(|bytes| bytes == hash.0)
}
