//! Published programs. A name belongs to its first publisher, and `name@version` never changes.

use super::column::text;
use super::page::{Page, one_more};
use super::{Lease, Result, Store, Tx, blob, ledger};
use server::query::{Columns as _, sql};
use shared::api::programs::SignedNotes;
use shared::ids::{ChainId, Digest, SubmitterKey, UnixMs};
use shared::job::{Job, PolicyProgram};
use shared::ledger::entry::withdraw::{SignedWithdraw, Withdraw};
use shared::program::Prog;
use shared::program::notes::NotesStatement;
use shared::selection::PolicyManifest;
use sqlx::any::AnyRow;
use tokio::sync::watch;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProgramRecord {
    pub prog: Prog,
    /// The signed Prog, encoded as in LEDGER.md.
    pub signed: Vec<u8>,
    /// The exact bytes of the manifest.
    pub manifest: Vec<u8>,
    /// Length in bytes of the module that runs.
    pub module_len: u64,
    pub added_at_ms: UnixMs,
    /// Ledger index of its Prog, once stored.
    pub index: Option<u64>,
    /// Why the storage nodes refused it. It is not offered then.
    pub refused: Option<String>,
    /// Why it was withdrawn. It takes no new jobs then.
    pub withdrawn: Option<String>,
    /// Notes that the publisher has added to the manifest.
    pub notes: Option<SignedNotes>,
}

/// Result of [`Store::program_add`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProgramAdded {
    New,
    /// The same program was published before, perhaps with another version of the rewriter. It
    /// stays as it was.
    Existing(Box<ProgramRecord>),
    /// The name belongs to this other key.
    NameTaken(SubmitterKey),
    /// Another program was published under this name and version.
    VersionTaken,
}

const CLAIM_NAME: &str = "INSERT INTO program_names (name, publisher_key) VALUES ($1, $2) \
     ON CONFLICT (name) DO NOTHING";
const NAME_OWNER: &str = "SELECT publisher_key FROM program_names WHERE name = $1";
const PASS_NAME: &str = "UPDATE program_names SET publisher_key = $2 WHERE name = $1 \
     AND NOT EXISTS (SELECT 1 FROM programs WHERE name = $1 AND refused IS NULL)";
/// A program that the storage nodes refused is not on the ledger, so it can be published again.
const ADD: &str = "INSERT INTO programs (name, version, publisher_key, original_sha256, module_sha256, \
     manifest_sha256, rewriter, module_len, manifest, signed, added_at_ms, kind) \
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12) ON CONFLICT (name, version) DO UPDATE SET \
     publisher_key = excluded.publisher_key, original_sha256 = excluded.original_sha256, \
     module_sha256 = excluded.module_sha256, manifest_sha256 = excluded.manifest_sha256, \
     rewriter = excluded.rewriter, module_len = excluded.module_len, manifest = excluded.manifest, \
     signed = excluded.signed, added_at_ms = excluded.added_at_ms, kind = excluded.kind, refused = NULL, \
     withdrawn = NULL WHERE programs.refused IS NOT NULL";

macro_rules! select_programs {
    ($tail:literal) => {
        concat!(
            "SELECT name, version, publisher_key, original_sha256, module_sha256, manifest_sha256, rewriter, \
             module_len, manifest, signed, added_at_ms, idx, refused, withdrawn, notes, notes_statement FROM programs ",
            $tail
        )
    };
}
const GET: &str = select_programs!("WHERE name = $1 AND version = $2");
const VERSIONS: &str =
    "SELECT version FROM programs WHERE name = $1 AND refused IS NULL AND withdrawn IS NULL";
const LAST_WITHDRAWN: &str = select_programs!(
    "WHERE name = $1 AND refused IS NULL AND withdrawn IS NOT NULL ORDER BY added_at_ms DESC, version DESC LIMIT 1"
);
const BY_HASHES: &str = select_programs!(
    "WHERE module_sha256 = $1 AND manifest_sha256 = $2 \
     ORDER BY CASE WHEN refused IS NULL AND withdrawn IS NULL THEN 0 ELSE 1 END, added_at_ms, name, version LIMIT 1"
);
const PAGE: &str = select_programs!(
    "WHERE kind = 'program' AND refused IS NULL AND withdrawn IS NULL AND (name, version) > ($1, $2) \
     ORDER BY name, version LIMIT $3"
);
const POLICIES_PAGE: &str = select_programs!(
    "WHERE kind <> 'program' AND refused IS NULL AND withdrawn IS NULL AND (name, version) > ($1, $2) \
     AND NOT (version = '0.0.0' AND name LIKE 'x-________') ORDER BY name, version LIMIT $3"
);
const OFFERED: &str = "SELECT 1 AS yes FROM programs WHERE module_sha256 = $1 AND manifest_sha256 = $2 \
     AND refused IS NULL AND withdrawn IS NULL LIMIT 1";
/// Key in `meta`, set with the first job or standing job whose selection policy is a program.
const POLICIES_USED: &str = "feature policies";
const WITHDRAW: &str = "UPDATE programs SET withdrawn = $3 \
     WHERE name = $1 AND version = $2 AND refused IS NULL AND withdrawn IS NULL";
const SET_NOTES: &str = "UPDATE programs SET notes = $3, notes_statement = $4, notes_at_ms = $5 \
     WHERE name = $1 AND version = $2 AND refused IS NULL AND (notes_at_ms IS NULL OR notes_at_ms < $5)";
const MODULE: &str =
    "SELECT 1 AS yes FROM programs WHERE module_sha256 = $1 OR original_sha256 = $1 LIMIT 1";

impl Store {
    /// Changes whenever a program was published or withdrawn.
    pub fn program_status(&self) -> watch::Receiver<()> {
        self.program_status.subscribe()
    }

    /// Publishes a program and queues its Prog for the ledger. The modules, as uploaded and as it
    /// runs, must be stored as blobs already. The manifest becomes a blob here.
    pub async fn program_add(
        &self,
        lease: &Lease,
        program: &ProgramRecord,
    ) -> Result<ProgramAdded> {
        let prog = &program.prog;
        let mut tx = self.tx("program_add").await?;
        lease.check(&mut tx).await?;
        let claim = sql!(CLAIM_NAME, prog.name, prog.publisher_key);
        claim.execute(tx.conn()).await?;
        let owner = sql!(NAME_OWNER, prog.name).fetch_one(tx.conn()).await?;
        let owner: SubmitterKey = owner.id("publisher_key")?;
        if owner != prog.publisher_key {
            return Ok(ProgramAdded::NameTaken(owner));
        }
        let add = sql!(
            ADD,
            prog.name,
            prog.version,
            prog.publisher_key,
            prog.original_sha256,
            prog.module_sha256,
            prog.manifest_sha256,
            prog.rewriter,
            program.module_len,
            program.manifest,
            program.signed,
            program.added_at_ms,
            kind(&program.manifest)
        );
        if add.execute(tx.conn()).await?.rows_affected() == 1 {
            let (manifest, now) = (program.manifest.as_slice(), program.added_at_ms);
            blob::put_inline(&mut tx, &[(prog.manifest_sha256, manifest)], now).await?;
            ledger::queue::add_program(&mut tx, &prog.name, &prog.version).await?;
            self.commit_queued(tx).await?;
            self.program_status.send_replace(());
            return Ok(ProgramAdded::New);
        }
        let known = sql!(GET, prog.name, prog.version);
        let known = record(&known.fetch_one(tx.conn()).await?)?;
        Ok(if known.prog.is_same_program(prog) {
            ProgramAdded::Existing(Box::new(known))
        } else {
            ProgramAdded::VersionTaken
        })
    }

    /// The key to which a name belongs.
    pub async fn program_name_owner(&self, name: &str) -> Result<Option<SubmitterKey>> {
        let row = sql!(NAME_OWNER, name).fetch_optional(&self.reader).await?;
        row.map(|row| row.id("publisher_key")).transpose()
    }

    /// Gives a name to the publisher of `prog`, if all programs of that name were refused.
    pub async fn program_pass_name(&self, lease: &Lease, prog: &Prog) -> Result<()> {
        let mut tx = self.tx("program_pass_name").await?;
        lease.check(&mut tx).await?;
        let pass = sql!(PASS_NAME, prog.name, prog.publisher_key);
        pass.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Withdraws a program version, which then takes no new jobs, and queues its Withdraw for the
    /// ledger. Returns `false` if it is not offered.
    pub async fn program_withdraw(
        &self,
        lease: &Lease,
        signed: &SignedWithdraw,
        chain: ChainId,
    ) -> Result<bool> {
        let Withdraw {
            name,
            version,
            reason,
        } = &signed.withdraw;
        let mut tx = self.tx("program_withdraw").await?;
        lease.check(&mut tx).await?;
        let withdraw = sql!(WITHDRAW, name, version, text(reason));
        if withdraw.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(false);
        }
        let entry = signed.encode(chain);
        ledger::queue::add_withdraw(&mut tx, name, version, &entry).await?;
        self.commit_queued(tx).await?;
        self.program_status.send_replace(());
        Ok(true)
    }

    /// Sets the notes of a program version. Returns `false` unless they are newer than its present
    /// ones.
    pub async fn program_set_notes(
        &self,
        lease: &Lease,
        about: &NotesStatement,
        signed: &SignedNotes,
    ) -> Result<bool> {
        let mut tx = self.tx("program_set_notes").await?;
        lease.check(&mut tx).await?;
        let set = sql!(
            SET_NOTES,
            about.name,
            about.version,
            signed.notes,
            signed.statement,
            about.time_ms
        );
        let is_set = set.execute(tx.conn()).await?.rows_affected() == 1;
        tx.commit().await?;
        Ok(is_set)
    }

    /// Finds a program by name and version. Without a version, finds the highest one that takes
    /// jobs.
    pub async fn program_by_name(
        &self,
        name: &str,
        version: Option<&str>,
    ) -> Result<Option<ProgramRecord>> {
        let version = match version {
            Some(version) => version.to_owned(),
            None => match self.program_highest_version(name).await? {
                Some(version) => version,
                None => return Ok(None),
            },
        };
        if name.contains('\0') || version.contains('\0') {
            return Ok(None);
        }
        let query = sql!(GET, name, version);
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Among the withdrawn versions of a program, the one that was published last.
    pub async fn program_last_withdrawn(&self, name: &str) -> Result<Option<ProgramRecord>> {
        if name.contains('\0') {
            return Ok(None);
        }
        let row = sql!(LAST_WITHDRAWN, name)
            .fetch_optional(&self.reader)
            .await?;
        row.as_ref().map(record).transpose()
    }

    /// The highest version of a program that takes jobs. Versions that are not semantic versions
    /// are lower than all others.
    pub async fn program_highest_version(&self, name: &str) -> Result<Option<String>> {
        if name.contains('\0') {
            return Ok(None);
        }
        let rows = sql!(VERSIONS, name).fetch_all(&self.reader).await?;
        let versions = rows.iter().map(|row| row.string("version"));
        let versions: Vec<String> = versions.collect::<Result<_>>()?;
        let order = |text: &String| (semver::Version::parse(text).ok(), text.clone());
        Ok(versions.into_iter().max_by_key(order))
    }

    /// Finds the program that a job names by module and manifest. Of several, returns the first
    /// published one that is still offered, or else the first published one.
    pub async fn program_by_hashes(
        &self,
        module: Digest,
        manifest: Digest,
    ) -> Result<Option<ProgramRecord>> {
        let query = sql!(BY_HASHES, module, manifest);
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Whether this is the module of a program, as uploaded or as it runs. Both are public.
    pub async fn module_is_known(&self, module: Digest) -> Result<bool> {
        let query = sql!(MODULE, module);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Whether a job or standing job was recorded that needs the feature `policies`.
    pub async fn uses_policies_feature(&self) -> Result<bool> {
        Ok(self.meta_get(POLICIES_USED).await?.is_some())
    }

    /// Call this before a job or standing job is recorded.
    pub(super) async fn note_policies_feature(&self, job: &Job) -> Result<()> {
        if job.policy.program().is_some() {
            self.meta_claim(POLICIES_USED, "used").await?;
        }
        Ok(())
    }

    /// Offered programs for jobs after a pair of name and version, in that order. Versions are
    /// compared as text.
    pub async fn programs_page(
        &self,
        after: Option<(String, String)>,
        limit: u32,
    ) -> Result<Page<ProgramRecord, (String, String)>> {
        self.offered_page(PAGE, after, limit).await
    }

    /// The same for selection policies, without ad-hoc ones.
    pub async fn policies_page(
        &self,
        after: Option<(String, String)>,
        limit: u32,
    ) -> Result<Page<ProgramRecord, (String, String)>> {
        self.offered_page(POLICIES_PAGE, after, limit).await
    }

    async fn offered_page(
        &self,
        statement: &'static str,
        after: Option<(String, String)>,
        limit: u32,
    ) -> Result<Page<ProgramRecord, (String, String)>> {
        let (name, version) = after.unwrap_or_default();
        let query = sql!(statement, text(&name), text(&version), one_more(limit));
        let rows = query.fetch_all(&self.reader).await?;
        let programs = rows.iter().map(record).collect::<Result<_>>()?;
        let cursor = |last: &ProgramRecord| (last.prog.name.clone(), last.prog.version.clone());
        Ok(Page::cut(programs, limit, cursor))
    }
}

/// Whether new jobs may have this selection policy.
pub(super) async fn is_offered(tx: &mut Tx, policy: PolicyProgram) -> Result<bool> {
    let query = sql!(OFFERED, policy.module_sha256, policy.manifest_sha256);
    Ok(query.fetch_optional(tx.conn()).await?.is_some())
}

/// The value of the column `kind`.
fn kind(manifest: &[u8]) -> &'static str {
    if !PolicyManifest::is_policy(manifest) {
        "program"
    } else if PolicyManifest::parse(manifest).is_ok_and(|policy| policy.script.is_some()) {
        "script"
    } else {
        "policy"
    }
}

fn record(row: &AnyRow) -> Result<ProgramRecord> {
    let notes = row
        .bytes_or_null("notes")?
        .zip(row.bytes_or_null("notes_statement")?);
    Ok(ProgramRecord {
        prog: Prog {
            name: row.string("name")?,
            version: row.string("version")?,
            publisher_key: row.id("publisher_key")?,
            original_sha256: row.digest("original_sha256")?,
            module_sha256: row.digest("module_sha256")?,
            manifest_sha256: row.digest("manifest_sha256")?,
            rewriter: row.number("rewriter")?,
        },
        signed: row.bytes("signed")?,
        manifest: row.bytes("manifest")?,
        module_len: row.number("module_len")?,
        added_at_ms: row.time("added_at_ms")?,
        index: row.number_or_null("idx")?,
        refused: row.string_or_null("refused")?,
        withdrawn: row.string_or_null("withdrawn")?,
        notes: notes.map(|(notes, statement)| SignedNotes { statement, notes }),
    })
}

#[cfg(test)]
mod tests {
    use crate::store::fixture::{TestStore, job};
    use crate::store::{JobStage, NewJob};
    use shared::job::{Job, Policy};
    use shared::ledger::fixture::{self, BEGAN};

    #[tokio::test]
    async fn a_queued_job_stops_if_the_storage_nodes_refuse_its_policy() {
        let db = TestStore::new().await;
        let (store, lease) = (&db.store, &db.lease);
        let with_policy = Job {
            policy: Policy::Program(db.publish_policy().await),
            ..fixture::job()
        };
        let new = NewJob {
            signed: fixture::job_entry(&with_policy),
            ..job(1)
        };
        store.job_add(&new, &[]).await.unwrap();
        store.job_begin(lease, new.id, BEGAN).await.unwrap();
        let queued = store.ledger_uncut(9, u64::MAX).await.unwrap();
        assert_eq!(queued.len(), 2);

        let dropping = store.ledger_drop(lease, queued[0].num, "a rule", BEGAN);
        dropping.await.unwrap();
        let record = store.job_get(new.id).await.unwrap().unwrap();
        assert_eq!(record.stage, JobStage::Stopped);
        assert!(store.ledger_uncut(9, u64::MAX).await.unwrap().is_empty());
    }
}
