//! Policy changes. A new policy counts only with a checkpoint of its block that the previous policy
//! certifies.

use super::error::LedgerError;
use super::reader::{LogReader, find_certificate};
use super::{LogPaths, blocks};
use shared::api::ledger::BlockView;
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::leaf_hash;
use shared::ids::{ChainId, Digest};
use shared::ledger::bundle::MAX_CHANGES;
use shared::ledger::entry::Entry;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::{PinnedLedger, PinnedPolicy};
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::rules::check_policy;

/// The policy that certifies a checkpoint of this size.
pub fn certifier(kept: &PinnedLedger, size: u64) -> Result<QuorumPolicy, LedgerError> {
    kept.certifier(size).ok_or_else(|| {
        let words = "the policy that is in force cannot be read";
        LedgerError::broken("policy_text", words)
    })
}

/// Adds newer policies up to a head of `size` entries. If the server has no certificate for a
/// change, the old policies stay in force.
pub async fn follow<S: LogPaths>(
    source: &S,
    kept: &mut PinnedLedger,
    size: u64,
) -> Result<(), LedgerError> {
    match add_policies(source, kept, size).await {
        // The source itself has named every block and entry that is asked for.
        Err(LedgerError::NoLedger { path, .. }) => Err(source.lacks(path)),
        Err(LedgerError::NotFound(_)) => Err(source.lacks("all of its blocks")),
        added => added,
    }
}

async fn add_policies<S: LogPaths>(
    source: &S,
    kept: &mut PinnedLedger,
    size: u64,
) -> Result<(), LedgerError> {
    for _ in 0..MAX_CHANGES {
        let Some(newest) = blocks::newest(source).await? else {
            return Ok(());
        };
        if kept.newest.is_none() {
            kept.newest = find_start(source, kept, &newest).await?;
        }
        let Some(from) = kept.newest else {
            return Ok(());
        };
        let changed = last_block_under(source, from, &newest).await?;
        let Some(certificate) = find_certificate(source, changed).await? else {
            return Ok(());
        };
        let (policy, sha256) = change(source, kept, &certificate).await?;
        let is_behind = policy.above < size;
        kept.policies.push(policy);
        kept.newest = Some((changed.saturating_add(1), sha256));
        if !is_behind || changed == newest.height {
            return Ok(());
        }
    }
    let words = format!("more than {MAX_CHANGES} policies");
    Err(LedgerError::broken("policy_version", words))
}

/// Finds a block under the newest kept policy, from block 0 on. The command line keeps none, and a
/// restored ledger may have lost it. The server's word is enough: from a wrong block no certificate
/// of that policy is found.
async fn find_start<S: LogPaths>(
    source: &S,
    kept: &PinnedLedger,
    newest: &BlockView,
) -> Result<Option<(u64, Digest)>, LedgerError> {
    let text = kept.policies.last().map(|policy| &policy.text);
    // Block 0 is made under the policy that it holds.
    let (mut height, mut index) = (0, 0);
    for _ in 0..=MAX_CHANGES {
        let view = blocks::entry(source, index).await?;
        let Ok((_, policy)) = PolicyEntry::decode(&view.entry) else {
            return Ok(None);
        };
        let block = blocks::at(source, height).await?;
        let from = (block.height, block.policy_sha256);
        if text == Some(&policy.text) {
            return Ok(Some(from));
        }
        let changed = last_block_under(source, from, newest).await?;
        if changed == newest.height {
            return Ok(None);
        }
        index = blocks::at(source, changed).await?.first_index;
        height = changed.saturating_add(1);
    }
    Ok(None)
}

/// Binary search for the last block under the same policy as the given one. If there is a next
/// policy, that block contains it.
async fn last_block_under<S: LogPaths>(
    source: &S,
    (height, sha256): (u64, Digest),
    newest: &BlockView,
) -> Result<u64, LedgerError> {
    if newest.policy_sha256 == sha256 {
        return Ok(newest.height);
    }
    let (mut under, mut beyond) = (height, newest.height);
    while beyond.saturating_sub(under) > 1 {
        let middle = under.midpoint(beyond);
        if blocks::at(source, middle).await?.policy_sha256 == sha256 {
            under = middle;
        } else {
            beyond = middle;
        }
    }
    Ok(under)
}

/// Reads and checks a new policy. `certificate` is the certified checkpoint of its block.
async fn change<S: LogPaths>(
    source: &S,
    kept: &PinnedLedger,
    certificate: &Note,
) -> Result<(PinnedPolicy, Digest), LedgerError> {
    let old = kept.policies.last();
    let certified = certifier(kept, u64::MAX)?.certify(certificate);
    let certified = certified.map_err(|error| LedgerError::broken("certificate", error))?;
    let checkpoint = certified.checkpoint;
    // The Policy entry is alone in its block. Only the header follows it.
    let Some(index) = checkpoint.size.checked_sub(2) else {
        let words = "its block is too small to hold a Policy";
        return Err(LedgerError::broken("policy_block", words));
    };
    let view = blocks::entry(source, index).await?;
    let mut log = LogReader::new(source, checkpoint.size);
    let leaf = leaf_hash(&view.entry);
    log.check_inclusion(leaf, index, checkpoint.root).await?;
    let chain = ChainId::of_origin(&checkpoint.origin);
    let policy: PolicyEntry = match Entry::decode(chain, &view.entry) {
        Ok(Entry::Policy(policy)) => *policy,
        Ok(other) => {
            let words = format!("it is a {}", other.kind());
            return Err(LedgerError::broken("policy_entry", words));
        }
        Err(error) => return Err(LedgerError::broken("policy_entry", error)),
    };
    if policy.version <= old.and_then(|old| old.version).unwrap_or(0) {
        let words = format!("version {} is not newer", policy.version);
        return Err(LedgerError::broken("policy_version", words));
    }
    check_policy(chain, &policy)?;
    let sha256 = policy.sha256(chain);
    let policy = PinnedPolicy {
        version: Some(policy.version),
        text: policy.text,
        above: checkpoint.size,
    };
    Ok((policy, sha256))
}
