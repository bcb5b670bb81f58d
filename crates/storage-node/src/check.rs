//! Checks a block against the rules of LEDGER.md section 2, with facts loaded from the database.

use super::checks::Checks;
use super::db::{Db, InlineLists};
use super::error::Result;
use super::wire::Append;
use server::signatures::SignatureMemory;
use shared::crypto::Signed;
use shared::ids::{ChainId, Digest};
use shared::ledger::entry::Entry;
use shared::ledger::entry::votes::votes_of;
use shared::ledger::facts::{Facts, Needs};
use shared::ledger::rules::{self, Block, Refusal};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A block that keeps every rule, with the facts after it.
#[derive(Debug)]
pub(super) struct Checked {
    pub(super) block: Arc<Block>,
    pub(super) facts: Arc<Facts>,
    /// Names the facts that the block may have changed.
    pub(super) needs: Needs,
    /// Leaf lists of the block's jobs and sources: from root to blob.
    pub(super) leaf_lists: BTreeMap<Digest, Digest>,
    /// Outputs that the block names and that no storage node still has.
    pub(super) gone: Vec<Digest>,
}

/// A rule that a block breaks, and where.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Broken {
    /// Position in the block; the number of entries stands for the header.
    pub(super) entry: u32,
    pub(super) rule: String,
}

impl Broken {
    pub(super) fn new(entry: usize, rule: impl Into<String>) -> Self {
        Self {
            entry: u32::try_from(entry).unwrap_or(u32::MAX),
            rule: rule.into(),
        }
    }
}

impl From<Refusal> for Broken {
    fn from(refusal: Refusal) -> Self {
        Self::new(refusal.entry, refusal.rule.to_string())
    }
}

/// Decodes the entries and verifies the votes in them on all cores. Blocks the thread.
pub(super) fn decode(
    chain: ChainId,
    append: &Append,
    signatures: &SignatureMemory,
) -> Result<Vec<Entry>, Refusal> {
    let decoded = rules::decode(&Facts::new(chain, true), &append.entries)?;
    let votes = decoded.iter().flat_map(|entry| votes_of(entry, chain));
    signatures.verify_all(&votes.collect::<Vec<Signed>>());
    Ok(decoded)
}

/// Checks a block that follows `facts`, in which chain, tip and policy are set.
pub(super) async fn check(
    db: &Db,
    mut facts: Facts,
    append: Arc<Append>,
    decoded: Arc<[Entry]>,
    leaf_lists: BTreeMap<Digest, Digest>,
    inline_lists: &InlineLists,
    checks: Arc<Checks>,
) -> Result<Result<Checked, Broken>> {
    let needs = db.load_facts(&mut facts, &decoded, inline_lists).await?;
    let checking = tokio::task::spawn_blocking(move || {
        let (block, facts) = checks.check(facts, &append, &decoded)?;
        Ok(Checked {
            block,
            facts,
            needs,
            leaf_lists,
            gone: Vec::new(),
        })
    });
    Ok(checking.await?)
}

/// Blobs named by an entry that storage nodes promise to keep. `leaf_lists` maps input roots to the
/// blobs with the leaves.
pub(super) fn blobs_of(entry: &Entry, leaf_lists: &BTreeMap<Digest, Digest>) -> Vec<Digest> {
    match entry {
        Entry::Cert(cert) if cert.outcome.output_len > 0 => vec![cert.outcome.output_sha256],
        Entry::Prog(prog) => vec![
            prog.original_sha256,
            prog.module_sha256,
            prog.manifest_sha256,
        ],
        Entry::Job(signed) => {
            let list = leaf_lists.get(&signed.job().input_root);
            list.copied().into_iter().collect()
        }
        Entry::Source(source) => {
            let list = leaf_lists.get(&source.root);
            list.copied().into_iter().collect()
        }
        _ => Vec::new(),
    }
}
