//! Publishes the built-in programs and policies under the leader's key when a coordinator starts.
//!
//! A name belongs to its first key for good. So after the leader's key was replaced, new versions
//! are still signed by the former one.

use crate::store::{Lease, ProgramAdded, ProgramRecord, Store};
use anyhow::{Context as _, Result};
use shared::api::programs::SignedNotes;
use shared::crypto::SecretKey;
use shared::guest::rewrite::REWRITER;
use shared::ids::{ChainId, Digest, SubmitterKey, UnixMs};
use shared::program::built_in::{BuiltIn, MISSING};
use shared::program::manifest::Manifest;
use shared::program::notes::NotesStatement;
use shared::program::{JAVASCRIPT, Prog};
use shared::selection::PolicyManifest;
use storage_node::Checks;

/// The selection policies that are shipped as examples: name, version, summary and script. A
/// published version never changes, so raise it with every change.
const POLICIES: [[&str; 4]; 2] = [
    [
        "careful",
        "1.0.0",
        "Prefers proven volunteers with a long record, and excludes only unknown engines.",
        include_str!("../../../programs/policies/careful.js"),
    ],
    [
        "workstations",
        "1.0.0",
        "Admits only native volunteers that are not slow and offer at least 1 GiB for a task.",
        include_str!("../../../programs/policies/workstations.js"),
    ],
];

/// What publishing needs.
pub(super) struct Publisher<'a> {
    pub(super) store: &'a Store,
    pub(super) lease: &'a Lease,
    pub(super) chain: ChainId,
    /// The leader's present key, which gets the names that are new.
    pub(super) leader: &'a SecretKey,
    /// All keys of the leader that are here.
    pub(super) all_leaders: &'a [SecretKey],
    pub(super) now: UnixMs,
    pub(super) checks: &'a Checks,
}

impl Publisher<'_> {
    /// Publishes the built-in programs that are not published yet. A version that exists with other
    /// bytes stays as it is, because versions never change. A program whose name belongs to another
    /// key is skipped.
    pub(super) async fn publish_at_start(&self, programs: &[BuiltIn]) -> Result<()> {
        if programs.is_empty() {
            tracing::warn!("{MISSING}");
        }
        self.store.repair_built_ins_from(programs);
        self.publish_all(programs).await
    }

    /// The secret of a publisher, if that is or was the leader. Otherwise the present leader's.
    fn signer(&self, publisher: SubmitterKey) -> &SecretKey {
        let mut held = self.all_leaders.iter();
        let found = held.find(|key| key.submitter_key() == publisher);
        found.unwrap_or(self.leader)
    }

    /// The key that publishes under this name.
    async fn publisher_of(&self, name: &str) -> Result<SubmitterKey> {
        let owner = self.store.program_name_owner(name).await?;
        let signer = owner.map_or(self.leader, |owner| self.signer(owner));
        Ok(signer.submitter_key())
    }

    async fn publish_all(&self, programs: &[BuiltIn]) -> Result<()> {
        for program in programs {
            let prog = self.publication(program).await?;
            // Also if an earlier start has published it: the storage nodes may not have it yet.
            self.checks.remember_program(&prog);
            if !self.is_published(&prog).await? {
                self.publish(program, &prog).await?;
            }
            self.annotate(program, &prog).await?;
        }
        self.publish_policies().await
    }

    /// Publishes the scripts with the module of `javascript`. One that is published already keeps
    /// the module that it has, so a newer `javascript` or rewriter needs no new version of it.
    async fn publish_policies(&self) -> Result<()> {
        let javascript = self.store.program_by_name(JAVASCRIPT, None).await?;
        let key = self.publisher_of(JAVASCRIPT).await?;
        let Some(javascript) = javascript.filter(|one| one.prog.publisher_key == key) else {
            return Ok(());
        };
        for [name, version, summary, script] in POLICIES {
            let manifest = PolicyManifest {
                name: name.to_owned(),
                version: version.to_owned(),
                summary: summary.to_owned(),
                script: Some(script.to_owned()),
            };
            let bytes = manifest.to_bytes();
            let known = self.store.program_by_name(name, Some(version)).await?;
            if known.is_some_and(|known| known.manifest == bytes) {
                continue;
            }
            let prog = Prog {
                name: manifest.name,
                version: manifest.version,
                publisher_key: self.publisher_of(name).await?,
                manifest_sha256: Digest::of(&bytes),
                ..javascript.prog.clone()
            };
            self.add(&prog, bytes, javascript.module_len).await?;
        }
        Ok(())
    }

    async fn publication(&self, program: &BuiltIn) -> Result<Prog> {
        let manifest = Manifest::parse(&program.manifest)
            .with_context(|| format!("the manifest of the built-in program {}", program.name))?;
        Ok(Prog {
            publisher_key: self.publisher_of(&manifest.name).await?,
            name: manifest.name,
            version: manifest.version,
            original_sha256: Digest::of(&program.module),
            module_sha256: Digest::of(&program.rewritten),
            manifest_sha256: Digest::of(&program.manifest),
            rewriter: REWRITER,
        })
    }

    /// Whether an earlier start has published the very same program. Then its modules need not be
    /// stored again.
    async fn is_published(&self, prog: &Prog) -> Result<bool> {
        let known = self.store.program_by_name(&prog.name, Some(&prog.version));
        let is_same = |known: ProgramRecord| known.prog.is_same_program(prog);
        Ok(known.await?.is_some_and(is_same))
    }

    async fn publish(&self, program: &BuiltIn, prog: &Prog) -> Result<()> {
        self.store.blob_put(&program.module, self.now).await?;
        let module = self.store.blob_put(&program.rewritten, self.now).await?;
        self.add(prog, program.manifest.to_vec(), module.len).await
    }

    /// Records a program whose modules are stored.
    async fn add(&self, prog: &Prog, manifest: Vec<u8>, module_len: u64) -> Result<()> {
        let name = &prog.name;
        let record = ProgramRecord {
            signed: prog.sign(self.chain, self.signer(prog.publisher_key))?,
            prog: prog.clone(),
            module_len,
            manifest,
            added_at_ms: self.now,
            index: None,
            refused: None,
            withdrawn: None,
            notes: None,
        };
        match self.store.program_add(self.lease, &record).await? {
            ProgramAdded::New => tracing::info!(program = %name, "published a built-in program"),
            ProgramAdded::Existing(_) => {}
            ProgramAdded::VersionTaken => {
                let version = &prog.version;
                tracing::warn!(
                    "{name}@{version} was published with other bytes and stays as it is; \
                     this binary's own {name} is not used"
                );
            }
            ProgramAdded::NameTaken(owner) => {
                tracing::warn!(
                    "the name {name} belongs to key {owner}; \
                     this binary's own {name} is not used"
                );
            }
        }
        Ok(())
    }

    /// Gives a published program the notes that the binary has for it, unless it has them already.
    async fn annotate(&self, program: &BuiltIn, prog: &Prog) -> Result<()> {
        let Some(notes) = &program.notes else {
            return Ok(());
        };
        let known = self.store.program_by_name(&prog.name, Some(&prog.version));
        let Some(known) = known.await? else {
            return Ok(());
        };
        let is_own = known.prog.publisher_key == prog.publisher_key
            && known.prog.original_sha256 == prog.original_sha256;
        let has_them = known.notes.is_some_and(|known| known.notes == **notes);
        if !is_own || has_them {
            return Ok(());
        }
        let about = NotesStatement {
            name: prog.name.clone(),
            version: prog.version.clone(),
            time_ms: self.now,
            notes_sha256: Digest::of(notes),
        };
        let signed = SignedNotes {
            statement: about.sign(self.chain, self.signer(prog.publisher_key)),
            notes: notes.to_vec(),
        };
        let setting = self.store.program_set_notes(self.lease, &about, &signed);
        setting.await?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::StoreTarget;
    use platform::data_dir::DataDir;
    use shared::ledger::fixture::{self, BEGAN};
    use tempfile::TempDir;

    /// No modules, because nothing here may rewrite or run them.
    const MODULE: &[u8] = b"as its author built it";
    const REWRITTEN: &[u8] = b"as volunteers run it";

    fn built_in(name: &str) -> BuiltIn {
        let manifest = format!(
            r#"{{"name": "{name}", "version": "1.0.0", "summary": "Does nothing.", "licence": "MIT",
            "argv_mode": "staged", "reduce": "none", "output": "text/plain",
            "splits": {{"accepted": ["lines"], "default": "lines:1KiB"}}, "example": {{"input": "a"}}}}"#
        );
        BuiltIn {
            name: name.to_owned(),
            module: MODULE.into(),
            rewritten: REWRITTEN.into(),
            manifest: manifest.into_bytes().into(),
            notes: Some(br#"{"success_exit_codes": [1]}"#.as_slice().into()),
        }
    }

    /// A new database, and the leader's lease on it.
    async fn begin(folder: &TempDir) -> (Store, Lease) {
        // Makes the folder.
        DataDir::open(folder.path()).unwrap();
        let target = StoreTarget::Sqlite(folder.path().join("store.sqlite"));
        let store = Store::open(&target).await.unwrap();
        let lease = store.lease_take("leader", "test", BEGAN, 60_000).await;
        (store, lease.unwrap().unwrap())
    }

    #[tokio::test]
    async fn a_program_is_published_as_the_build_has_rewritten_it() {
        let folder = tempfile::tempdir().unwrap();
        let (store, lease) = begin(&folder).await;
        let publisher = Publisher {
            store: &store,
            lease: &lease,
            chain: fixture::chain(),
            leader: &fixture::leader(),
            all_leaders: &[],
            now: BEGAN,
            checks: &Checks::default(),
        };
        let all = publisher.publish_all(&[built_in("rewritten")]).await;
        all.unwrap();
        let known = store.program_by_name("rewritten", None).await;
        let record = known.unwrap().unwrap();
        assert_eq!(record.prog.rewriter, REWRITER);
        for (sha256, bytes) in [
            (record.prog.original_sha256, MODULE),
            (record.prog.module_sha256, REWRITTEN),
        ] {
            let stored = store.blob_bytes(sha256, 1000).await.unwrap();
            assert_eq!(stored.as_deref(), Some(bytes));
        }
    }

    #[tokio::test]
    async fn the_policies_keep_their_module_when_javascript_gets_a_new_version() {
        let folder = tempfile::tempdir().unwrap();
        let (store, lease) = begin(&folder).await;
        let publisher = Publisher {
            store: &store,
            lease: &lease,
            chain: fixture::chain(),
            leader: &fixture::leader(),
            all_leaders: &[],
            now: BEGAN,
            checks: &Checks::default(),
        };
        let older = built_in(JAVASCRIPT);
        let manifest = String::from_utf8_lossy(&older.manifest).replace("1.0.0", "2.0.0");
        let newer = BuiltIn {
            rewritten: b"a newer engine".as_slice().into(),
            manifest: manifest.into_bytes().into(),
            ..older.clone()
        };
        for javascript in [older, newer] {
            publisher.publish_all(&[javascript]).await.unwrap();
        }
        let policies = store.policies_page(None, 10).await.unwrap().items;
        assert_eq!(policies.len(), POLICIES.len());
        for policy in policies {
            assert_eq!(policy.prog.module_sha256, Digest::of(REWRITTEN));
            let manifest = PolicyManifest::parse(&policy.manifest).unwrap();
            assert_eq!(manifest.name, policy.prog.name);
        }
        assert_eq!(store.programs_page(None, 10).await.unwrap().items.len(), 2);
    }

    #[tokio::test]
    async fn a_program_whose_name_is_taken_is_skipped_and_the_next_one_is_published() {
        let folder = tempfile::tempdir().unwrap();
        let (store, lease) = begin(&folder).await;
        let (somebody, leader) = (fixture::submitter(), fixture::leader());
        let checks = Checks::default();
        let publisher = |key| Publisher {
            store: &store,
            lease: &lease,
            chain: fixture::chain(),
            leader: key,
            all_leaders: &[],
            now: BEGAN,
            checks: &checks,
        };
        let [taken, free] = ["taken", "untaken"].map(built_in);
        let theirs = publisher(&somebody);
        let prog = theirs.publication(&taken).await.unwrap();
        theirs.publish(&taken, &prog).await.unwrap();

        let all = publisher(&leader).publish_all(&[taken, free]).await;
        all.expect("the server starts");
        let known = store.program_by_name("taken", None).await.unwrap().unwrap();
        assert_eq!(known.prog.publisher_key, somebody.submitter_key());
        assert_eq!(
            known.notes, None,
            "the leader's notes are not its publisher's"
        );
        let known = store.program_by_name("untaken", None).await.unwrap();
        let known = known.unwrap();
        assert_eq!(known.prog.publisher_key, leader.submitter_key());
        assert!(known.notes.is_some());
    }
}
