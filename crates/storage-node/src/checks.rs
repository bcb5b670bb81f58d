//! Cache of block checks, shared by the storage nodes of one process (LEDGER.md section 5). The
//! result of a check depends only on the block's bytes and on the facts before it. Each node asks
//! with its own facts and gets the cached result only if both are equal.

mod rewritten;

use super::check;
use super::wire::Append;
use rewritten::RewrittenModules;
use server::signatures::SignatureMemory;
use shared::guest::rewrite::{REWRITER, RewriteError};
use shared::ids::{ChainId, Digest};
use shared::ledger::entry::Entry;
use shared::ledger::facts::Facts;
use shared::ledger::rules::{self, Block, Refusal};
use shared::program::Prog;
use shared::program::built_in::BuiltIn;
use std::sync::{Arc, Mutex, PoisonError};

/// Remembers verified signatures, rewritten modules and the check of the newest block. A node that
/// asks during a check waits for its result.
#[derive(Debug, Default)]
pub struct Checks {
    signatures: Arc<SignatureMemory>,
    newest: Mutex<Option<DecodedBlock>>,
    modules: RewrittenModules,
}

/// A block whose entries were decoded.
#[derive(Debug)]
struct DecodedBlock {
    chain: ChainId,
    bytes: Arc<Append>,
    entries: Arc<[Entry]>,
    /// Set once the block is known to keep the rules.
    valid: Option<Valid>,
}

/// Result of a successful check after the facts `before`.
#[derive(Debug, Clone)]
struct Valid {
    before: Arc<Facts>,
    block: Arc<Block>,
    after: Arc<Facts>,
}

impl DecodedBlock {
    fn is_of(&self, chain: ChainId, bytes: &Arc<Append>) -> bool {
        let ours = &self.bytes;
        self.chain == chain
            && (Arc::ptr_eq(ours, bytes)
                || (ours.header == bytes.header && ours.entries == bytes.entries))
    }
}

impl Checks {
    /// `signatures` may be shared with other parts of the process.
    pub const fn new(signatures: Arc<SignatureMemory>) -> Self {
        Self {
            signatures,
            newest: Mutex::new(None),
            modules: RewrittenModules::new(),
        }
    }

    /// For a storage node in a process of its own. It need not rewrite the programs that the build
    /// of its own binary has rewritten.
    pub(super) fn with_built_ins(programs: &[BuiltIn]) -> Self {
        let checks = Self::default();
        for program in programs {
            let (original, module) = (Digest::of(&program.module), Digest::of(&program.rewritten));
            checks.modules.remember(REWRITER, original, module);
        }
        checks
    }

    /// Spares the storage nodes the rewriting of a program that this process has rewritten itself,
    /// or that was rewritten when it was built.
    pub fn remember_program(&self, prog: &Prog) {
        let (original, module) = (prog.original_sha256, prog.module_sha256);
        self.modules.remember(prog.rewriter, original, module);
    }

    /// The result of [`Self::rewritten`] for the original with this hash, if it is known already.
    pub(super) fn known_rewritten(
        &self,
        version: u16,
        original: Digest,
    ) -> Option<Result<Digest, RewriteError>> {
        self.modules.known(version, original)
    }

    /// Hash of what this version of the rewriter makes of `original`. Blocks the thread.
    pub(super) fn rewritten(&self, version: u16, original: &[u8]) -> Result<Digest, RewriteError> {
        self.modules.of(version, original)
    }

    /// Decodes the entries and verifies the votes in them on all cores. Blocks the thread.
    pub(super) fn decode(
        &self,
        chain: ChainId,
        bytes: &Arc<Append>,
    ) -> Result<Arc<[Entry]>, Refusal> {
        let mut newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = newest.as_ref().filter(|known| known.is_of(chain, bytes)) {
            return Ok(known.entries.clone());
        }
        let entries: Arc<[Entry]> = check::decode(chain, bytes, &self.signatures)?.into();
        *newest = Some(DecodedBlock {
            chain,
            bytes: bytes.clone(),
            entries: entries.clone(),
            valid: None,
        });
        Ok(entries)
    }

    /// Checks the rules for a block that follows `before`. Returns the block and the facts after
    /// it. Blocks the thread.
    pub(super) fn check(
        &self,
        before: Facts,
        bytes: &Arc<Append>,
        entries: &Arc<[Entry]>,
    ) -> Result<(Arc<Block>, Arc<Facts>), Refusal> {
        let mut newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        let mut known = newest.as_mut();
        known = known.filter(|known| known.is_of(before.chain, bytes));
        let valid = known.as_ref().and_then(|known| known.valid.as_ref());
        if let Some(valid) = valid.filter(|valid| *valid.before == before) {
            return Ok((valid.block.clone(), valid.after.clone()));
        }
        let mut after = before.clone();
        let block = rules::check_block(
            &mut after,
            &bytes.header,
            &bytes.entries,
            entries.to_vec(),
            &*self.signatures,
        )?;
        let (block, after) = (Arc::new(block), Arc::new(after));
        if let Some(known) = known {
            known.valid = Some(Valid {
                before: Arc::new(before),
                block: block.clone(),
                after: after.clone(),
            });
        }
        Ok((block, after))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::codec::Canonical as _;
    use shared::ledger::fixture::{TestLedger, cert, chain, job};

    fn bytes(book: &TestLedger, entries: Vec<Vec<u8>>) -> Arc<Append> {
        Arc::new(Append {
            ballot: 1,
            header: book.header(&entries),
            entries,
            blobs: Vec::new(),
            leaf_lists: Vec::new(),
            previous: None,
            committed: None,
            gone: Vec::new(),
        })
    }

    #[test]
    fn a_built_in_program_is_known_as_the_build_has_rewritten_it() {
        let checks = Checks::with_built_ins(&[BuiltIn {
            name: "built-in".to_owned(),
            module: b"original".into(),
            rewritten: b"rewritten".into(),
            manifest: b"{}".into(),
            notes: None,
        }]);
        let known = checks.known_rewritten(REWRITER, Digest::of(b"original"));
        assert_eq!(known, Some(Ok(Digest::of(b"rewritten"))));
    }

    #[test]
    fn a_block_is_checked_once_for_all_who_know_the_same_and_again_for_each_other_node() {
        let book = TestLedger::with_job();
        let entry = cert(&job(), 0, &[0, 0, 0]).encode(chain());
        let (ours, theirs) = (
            bytes(&book, vec![entry.clone()]),
            bytes(&book, vec![entry.clone()]),
        );
        let checks = Checks::default();
        let entries = checks.decode(chain(), &ours).unwrap();
        assert!(Arc::ptr_eq(
            &entries,
            &checks.decode(chain(), &theirs).unwrap()
        ));
        let (block, _) = checks.check(book.facts.clone(), &ours, &entries).unwrap();
        let (again, after) = checks.check(book.facts.clone(), &theirs, &entries).unwrap();
        assert!(Arc::ptr_eq(&block, &again));

        let refused = checks.check(after.as_ref().clone(), &ours, &entries);
        assert_eq!(refused.unwrap_err().rule.name(), "height");
        let mut without_job = book.facts.clone();
        without_job.jobs.clear();
        let refused = checks.check(without_job, &ours, &entries);
        assert_eq!(refused.unwrap_err().rule.name(), "job_known");

        let other = bytes(&book, vec![entry.clone(), entry]);
        let entries = checks.decode(chain(), &other).unwrap();
        let refused = checks.check(book.facts.clone(), &other, &entries);
        assert_eq!(refused.unwrap_err().rule.name(), "task_once");
    }
}
