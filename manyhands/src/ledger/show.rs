//! `ledger show`: prints a block, an entry, or the entries that contain a hash.
//!
//! Proves that they are on the ledger. Only `ledger verify` checks its rules.

use super::place::LedgerSourceArgs;
use crate::console::Console;
use crate::failure::{Exit, with_exit};
use crate::print::{plain, table, time};
use anyhow::Result;
use clap::Args;
use serde_json::{Value, json};
use shared::ids::{ChainId, Digest};
use shared::ledger::entry::Entry;
use shared::ledger::log::policy_text::CertifiedCheckpoint;
use shared::text::plural::counted;
use std::str::FromStr;
use submitter::ledger::error::LedgerError;
use submitter::ledger::finding::{Block, block_at_height, find, newest_block, proven_entry};
use submitter::ledger::reader::{self, LogReader};
use submitter::log::blocks;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands ledger show\n  \
    manyhands ledger show 12\n  \
    manyhands ledger show @345\n  \
    manyhands ledger show 1f2e3d4c";

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// HEIGHT of a block, @INDEX of an entry, or HASH of a job, volunteer, module or block (its
    /// first digits are enough) [default: the newest block]
    #[arg(value_name = "HEIGHT|@INDEX|HASH")]
    what: Option<What>,
    #[command(flatten)]
    place: LedgerSourceArgs,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum What {
    Height(u64),
    Index(u64),
    /// All digits of the hash, or the first ones.
    Hash(String),
}

impl FromStr for What {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let wrong = "give the height of a block, @ and the index of an entry, or at least 4 hex digits of a hash";
        if let Some(index) = text.strip_prefix('@') {
            return index.parse().map(Self::Index).map_err(|_| wrong);
        }
        // Decimal digits are a height. To find a hash that begins with them, give more of its
        // digits.
        if let Ok(height) = text.parse() {
            return Ok(Self::Height(height));
        }
        let is_hex = text.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_hex && (4..=64).contains(&text.len()) {
            return Ok(Self::Hash(text.to_ascii_lowercase()));
        }
        Err(wrong)
    }
}

impl ShowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let source = self.place.source(console)?;
        let (note, checkpoint) = reader::newest(&source).await?;
        let (_, policy) = reader::policy_text(&source).await?;
        let certified = match policy.certify(&note) {
            Ok(certified) => certified,
            Err(error) => {
                blocks::check_not_behind(&source, checkpoint.size).await?;
                return Err(LedgerError::broken("certificate", error).into());
            }
        };
        self.place.compare(&source, &note).await?;
        let chain = ChainId::of_origin(policy.origin());
        let mut reader = LogReader::new(&source, certified.checkpoint.size);
        let print = self.place.print();
        match &self.what {
            None => {
                let block = newest_block(&mut reader, chain, &certified).await?;
                let json = json!({
                    "origin": certified.checkpoint.origin,
                    "size": certified.checkpoint.size,
                    "root": certified.checkpoint.root,
                    "cosigned": cosigned(&certified),
                    "block": block_json(chain, &block),
                });
                print.show(&json, || head_text(chain, &certified, &block))
            }
            Some(What::Height(height)) => {
                let block = block_at_height(&mut reader, chain, &certified, *height).await?;
                print.show(&block_json(chain, &block), || block_text(chain, &block))
            }
            Some(What::Index(index)) => {
                let entry = proven_entry(&mut reader, &certified, *index).await?;
                print.show(&entry_json(chain, *index, &entry), || {
                    entry_text(chain, *index, &entry)
                })
            }
            Some(What::Hash(hash)) => {
                let indexes = find(&source, &reader, chain, hash).await?;
                if indexes.is_empty() {
                    let words = format!("no entry of this ledger contains {hash}");
                    return Err(with_exit(Exit::NotFound, words));
                }
                let mut entries = Vec::new();
                for index in indexes {
                    let entry = proven_entry(&mut reader, &certified, index).await?;
                    entries.push((index, entry));
                }
                let json: Vec<Value> = entries
                    .iter()
                    .map(|(index, entry)| entry_json(chain, *index, entry))
                    .collect();
                print.show(&json, || list_text(chain, &entries))
            }
        }
    }
}

fn cosigned(certified: &CertifiedCheckpoint) -> Vec<&str> {
    let names = certified.cosigned.iter();
    names.map(|one| one.witness.as_str()).collect()
}

fn kind(chain: ChainId, entry: &[u8]) -> &'static str {
    Entry::decode(chain, entry).map_or("not an entry of this ledger", |entry| entry.kind())
}

fn entry_json(chain: ChainId, index: u64, entry: &[u8]) -> Value {
    json!({
        "index": index,
        "kind": kind(chain, entry),
        "bytes": entry.len(),
        "sha256": Digest::of(entry),
        "entry": shared::ids::to_hex(entry),
    })
}

fn entry_text(chain: ChainId, index: u64, entry: &[u8]) -> String {
    let words = match Entry::decode(chain, entry) {
        Ok(entry) => format!("{entry:#?}"),
        Err(error) => error.to_string(),
    };
    let words: Vec<String> = words.lines().map(plain).collect();
    format!("Entry {index}, {} bytes\n{}", entry.len(), words.join("\n"))
}

fn list_text(chain: ChainId, entries: &[(u64, Vec<u8>)]) -> String {
    let rows = entries.iter().map(|(index, entry)| {
        vec![
            index.to_string(),
            kind(chain, entry).to_owned(),
            entry.len().to_string(),
        ]
    });
    table(&["INDEX", "KIND", "BYTES"], rows)
}

fn block_json(chain: ChainId, block: &Block) -> Value {
    let header = &block.header;
    let entries = block.entries.iter();
    json!({
        "height": header.height,
        "epoch": header.epoch,
        "first_index": header.first_index,
        "count": header.count,
        "header_hash": header.hash(chain),
        "prev_header_hash": header.prev_header_hash,
        "time_ms": header.time_ms,
        "leader_key": header.leader_key,
        "policy_sha256": header.policy_sha256,
        "entries": entries
            .map(|(index, entry)| json!({ "index": index, "kind": kind(chain, entry), "bytes": entry.len() }))
            .collect::<Vec<_>>(),
    })
}

fn block_text(chain: ChainId, block: &Block) -> String {
    let header = &block.header;
    format!(
        "Block {} of {} UTC, epoch {}\n  hash {}\n  before {}\n  policy {}\n\n{}",
        header.height,
        time(header.time_ms),
        header.epoch,
        header.hash(chain),
        header.prev_header_hash,
        header.policy_sha256,
        list_text(chain, &block.entries)
    )
}

fn head_text(chain: ChainId, certified: &CertifiedCheckpoint, block: &Block) -> String {
    let checkpoint = &certified.checkpoint;
    format!(
        "{}: {}\n  root {}\n  cosigned by {}\n\n{}",
        plain(&checkpoint.origin),
        counted(checkpoint.size, "entry"),
        checkpoint.root,
        cosigned(certified).join(", "),
        block_text(chain, block)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_height_an_index_and_the_beginning_of_a_hash_are_told_apart() {
        assert_eq!("12".parse(), Ok(What::Height(12)));
        assert_eq!("@345".parse(), Ok(What::Index(345)));
        assert_eq!("1F2e".parse(), Ok(What::Hash("1f2e".to_owned())));
        let digits = "1".repeat(64);
        assert_eq!(digits.parse(), Ok(What::Hash(digits.clone())));
        for bad in ["", "abc", "12xy", "@", "@ff", &"a".repeat(65)] {
            assert!(bad.parse::<What>().is_err(), "{bad}");
        }
    }
}
