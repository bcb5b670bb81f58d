//! Writes a block into the store with the leader's own transactions: records the facts, cuts them
//! into the block, and records that it is stored.
//!
//! Runs of standing jobs are jobs like any other. Chunks of sources are fetched after the last
//! block. The verifier needs a certificate to check the block that declares it void.

mod shared_data;
mod standing_jobs;

use super::lists::Lists;
use super::{RebuildError, Rebuilding};
use crate::sealer::block::new_block;
use crate::sealer::waiting::in_queue;
use crate::store::{
    CaughtKey, Commit, Committed, Contradicted, EntryKind, INLINE_BYTES, JobAdded, JobEnd,
    NewDecision, NewJob, NodeDelta, OutputPlace, ProgramAdded, ProgramRecord, QueuedFact, Voided,
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use shared::api::jobs::{JobReason, Priority};
use shared::api::nodes::NodeRecord;
use shared::ids::{Digest, LeaderKey, UnixMs};
use shared::job::{DEFAULT_DEADLINE_MS, Input, Job, SignedJob};
use shared::ledger::entry::Entry;
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::done::{Done, DoneReason};
use shared::ledger::entry::reuse::Reuse;
use shared::ledger::entry::void::Void;
use shared::ledger::entry::withdraw::SignedWithdraw;
use shared::program::Prog;
use shared::vote::cert::Cert;
use storage_node::{Proven, VerifiedBlock, VoidPlace};

/// Outputs that are fetched at the same time.
const FETCHES_AT_ONCE: usize = 16;

/// The block whose entries are written. They get its time.
pub(super) struct BlockContext<'a> {
    height: u64,
    pub(super) time: UnixMs,
    pub(super) leader_key: LeaderKey,
    pub(super) lists: &'a Lists,
    /// Earlier certificates that the block declares void.
    pub(super) void: &'a [VoidPlace],
}

impl BlockContext<'_> {
    pub(super) fn does_not_fit(&self, what: impl Into<String>) -> RebuildError {
        let height = self.height;
        let what = what.into();
        RebuildError::DoesNotFit { height, what }
    }
}

impl Rebuilding {
    pub(super) async fn write(
        &mut self,
        followed: &VerifiedBlock,
        lists: &Lists,
        void: &[VoidPlace],
    ) -> Result<(), RebuildError> {
        if self.rebuilt.blocks == 0 {
            // Discards what was decided here and is not on the ledger, and what an interrupted
            // rebuilding left.
            self.store.ledger_take_back(&self.lease).await?;
        }

        let header = &followed.block.header;
        let at = BlockContext {
            height: header.height,
            time: header.time_ms,
            leader_key: header.leader_key,
            lists,
            void,
        };

        let mut decisions = Vec::new();
        for (entry, bytes) in followed.block.entries.iter().zip(&followed.bytes.entries) {
            if matches!(entry, Entry::Cert(_) | Entry::Fail(_)) {
                decisions.push((entry, bytes.as_slice()));
                continue;
            }
            self.decide(std::mem::take(&mut decisions), &at).await?;
            self.write_entry(entry, bytes, &at).await?;
        }
        self.decide(decisions, &at).await?;

        self.seal(followed, &at).await?;
        self.rebuilt.blocks += 1;
        Ok(())
    }

    async fn write_entry(
        &mut self,
        entry: &Entry,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let kind = match entry {
            Entry::Job(job) => return self.write_job(job, bytes, at).await,
            Entry::Done(done) => return self.write_done(done, bytes, at).await,
            Entry::Prog(prog) => return self.write_program(prog, bytes, at).await,
            Entry::Policy(policy) => {
                let proposing = self
                    .store
                    .ledger_propose(&self.lease, policy.version, bytes);
                if proposing.await? {
                    return Ok(());
                }
                let words = format!("it has another policy {}", policy.version);
                return Err(at.does_not_fit(words));
            }
            Entry::Withdraw(signed) => return self.write_withdraw(signed, at).await,
            Entry::Ban(ban) => {
                self.write_ban(ban, at).await?;
                EntryKind::Ban
            }
            Entry::Evidence(_) => EntryKind::Evidence,
            Entry::Void(void) => return self.write_void(void, bytes, at).await,
            Entry::Source(source) => return self.write_source(source, bytes, at).await,
            Entry::Grant(signed) => return self.write_grant(signed, bytes, at).await,
            Entry::Reuse(reuse) => return self.write_reuse(reuse, at).await,
            Entry::StandingJob(signed) => return self.write_standing(signed, bytes, at).await,
            Entry::Study(study) => return Ok(self.store.study_add(&self.lease, study).await?),
            Entry::Question(open) => {
                return Ok(self
                    .store
                    .question_restore(&self.lease, open, at.time)
                    .await?);
            }
            Entry::Total(total) => {
                return Ok(self.store.total_add(&self.lease, total, None).await?);
            }
            Entry::Cert(_) | Entry::Fail(_) | Entry::Header(_) => {
                let words = format!("this version does not rebuild what a {} says", entry.kind());
                return Err(at.does_not_fit(words));
            }
        };
        Ok(self.store.ledger_add(&self.lease, kind, bytes).await?)
    }

    /// The coordinator must know who is banned, because storage nodes refuse certificates with
    /// votes of banned nodes.
    async fn write_ban(&self, ban: &Ban, at: &BlockContext<'_>) -> Result<(), RebuildError> {
        let node = self.store.node_get(ban.node_key).await?;
        let banned = NodeDelta {
            node_key: ban.node_key,
            add: NodeRecord::default(),
            reputation: Some((self.with_ban)(node.as_ref(), ban)?),
            ban_reason: Some(ban.reason.clone()),
        };
        self.store.nodes_apply(&[banned], at.time).await?;
        if !ban.banned {
            let pardoning = self.store.node_pardon(&self.lease, ban.node_key, at.time);
            pardoning.await?;
        } else if ban.is_for_lying() {
            let mut commit = Commit::default();
            commit.caught.insert(CaughtKey {
                key: ban.node_key,
                job: None,
            });
            self.store
                .commit_decisions(&self.lease, &commit, at.time)
                .await?;
            // At once, because votes from after the end of the ban count.
            self.store.search_votes(&self.lease, None, u32::MAX).await?;
        }
        Ok(())
    }

    async fn write_job(
        &mut self,
        signed: &SignedJob,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let id = signed.id();
        let job = signed.job();
        let store = &self.store;
        let list = at.lists.get(&job.input_root).map(Vec::as_slice);
        let mut leaves_sha256 = None;
        if let Some(list) = list {
            leaves_sha256 = Some(store.blob_put(list, self.clock.now()).await?.sha256);
        }
        let program = self.program_of(job, at).await?;
        let source = self.source_of(job).await?;
        let is_open = job.deadline_ms == UnixMs(0);
        let new = NewJob {
            id,
            submitter_key: job.submitter_key,
            signed: bytes.to_vec(),
            // The ledger has no titles.
            title: String::new(),
            program,
            task_count: job.task_count,
            leaves_sha256,
            parent: match job.input {
                Input::Subset { parent } => Some(parent),
                Input::Chunks | Input::Range(_) | Input::Source { .. } => None,
            },
            source,
            created_at_ms: at.time,
            deadline_ms: if is_open {
                at.time.plus(DEFAULT_DEADLINE_MS)
            } else {
                job.deadline_ms
            },
            lasts_ms: is_open.then_some(DEFAULT_DEADLINE_MS),
            priority: Priority::Normal,
        };
        let uses = self.uses(job, list, source).await?;
        if let JobAdded::Existing(record) = store.job_add(&new, &uses).await? {
            tracing::debug!(job.id = %id, title = record.job.title, "the database knows the job");
        }
        store.job_begin(&self.lease, id, at.time).await?;
        self.rebuilt.jobs += 1;
        Ok(())
    }

    /// The program of a job as `name@version`.
    pub(super) async fn program_of(
        &self,
        job: &Job,
        at: &BlockContext<'_>,
    ) -> Result<String, RebuildError> {
        let (module, manifest) = (job.module_sha256, job.manifest_sha256);
        let program = self.store.program_by_hashes(module, manifest).await?;
        let Some(ProgramRecord { prog, .. }) = program else {
            return Err(at.does_not_fit(format!("it has no program with the module {module}")));
        };
        Ok(format!("{}@{}", prog.name, prog.version))
    }

    async fn write_done(
        &self,
        done: &Done,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        if self.store.standing_get(done.standing_id()).await?.is_some() {
            return self.write_standing_done(done, bytes, at).await;
        }
        let (end, reason) = match done.reason {
            DoneReason::Complete => (JobEnd::Complete, None),
            DoneReason::Cancelled => {
                let cancel = done.cancel.clone();
                (JobEnd::Cancelled { cancel }, None)
            }
            DoneReason::Expired => (JobEnd::Expired, Some(JobReason::Expired.words())),
            DoneReason::Stopped => (JobEnd::Stopped, None),
        };
        let closing = self
            .store
            .job_close(&self.lease, done.job_id, &end, reason, at.time);
        match closing.await? {
            Some(_) => Ok(()),
            None => Err(at.does_not_fit(format!("job {} has ended otherwise", done.job_id))),
        }
    }

    /// Takes the results that tasks took. Their certificates are in earlier blocks.
    async fn write_reuse(&self, reuse: &Reuse, at: &BlockContext<'_>) -> Result<(), RebuildError> {
        let store = &self.store;
        let lease = &self.lease;
        if store.results_take_again(lease, reuse, at.time).await? {
            return Ok(());
        }
        let (job, of) = (reuse.job_id, reuse.of_job);
        Err(at.does_not_fit(format!("job {job} cannot take results of job {of}")))
    }

    async fn write_program(
        &self,
        prog: &Prog,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        self.keep("the module", prog.original_sha256).await?;
        let module_len = self.keep("the module", prog.module_sha256).await?.len() as u64;
        let record = ProgramRecord {
            prog: prog.clone(),
            signed: bytes.to_vec(),
            manifest: self.keep("the manifest", prog.manifest_sha256).await?,
            module_len,
            added_at_ms: at.time,
            index: None,
            refused: None,
            withdrawn: None,
            notes: None,
        };
        let (name, version) = (&prog.name, &prog.version);
        // An older copy of the database may have queued a program that the ledger never got, such
        // as a built-in program of a newer release.
        match self.store.program_add(&self.lease, &record).await? {
            ProgramAdded::New | ProgramAdded::Existing(_) => return Ok(()),
            ProgramAdded::VersionTaken => self.drop_programs(name, Some(version), at).await?,
            ProgramAdded::NameTaken(_) => {
                self.drop_programs(name, None, at).await?;
                self.store.program_pass_name(&self.lease, prog).await?;
            }
        }
        match self.store.program_add(&self.lease, &record).await? {
            ProgramAdded::New => Ok(()),
            _ => Err(at.does_not_fit(format!("it has another program {name}@{version}"))),
        }
    }

    async fn write_withdraw(
        &self,
        signed: &SignedWithdraw,
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let withdrawing = self.store.program_withdraw(&self.lease, signed, self.chain);
        if withdrawing.await? {
            return Ok(());
        }
        let (name, version) = (&signed.withdraw.name, &signed.withdraw.version);
        Err(at.does_not_fit(format!("it does not offer {name}@{version}")))
    }

    /// Drops one queued version of a program, or all of them.
    async fn drop_programs(
        &self,
        program: &str,
        only: Option<&str>,
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let waiting = self.store.ledger_uncut(u32::MAX, u64::MAX).await?;
        let is_it = |fact: &QueuedFact| {
            matches!(fact, QueuedFact::Prog { name, version }
                if name == program && only.is_none_or(|only| version == only))
        };
        for queued in waiting.iter().filter(|queued| is_it(&queued.fact)) {
            let rule = "the ledger has another program of this name";
            self.store
                .ledger_drop(&self.lease, queued.num, rule, at.time)
                .await?;
        }
        Ok(())
    }

    /// Reads a blob that storage nodes never delete, and keeps it in the store.
    async fn keep(&self, what: &'static str, sha256: Digest) -> Result<Vec<u8>, RebuildError> {
        if let Some(bytes) = self.stored(sha256, u64::MAX).await? {
            return Ok(bytes);
        }
        let bytes = self.sources.blob(sha256).await;
        let bytes = bytes.ok_or_else(|| RebuildError::BlobGone {
            what,
            sha256,
            errors: self.sources.errors(),
        })?;
        self.store.blob_put(&bytes, self.clock.now()).await?;
        Ok(bytes)
    }

    /// Commits Certs and Fails.
    async fn decide(
        &mut self,
        entries: Vec<(&Entry, &[u8])>,
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        if entries.is_empty() {
            return Ok(());
        }
        let this = &*self;
        let decisions = stream::iter(entries).map(|(entry, bytes)| this.decision(entry, bytes));
        let decisions = decisions.buffered(FETCHES_AT_ONCE);
        let decisions: Vec<Option<(NewDecision, bool)>> = decisions.try_collect().await?;
        let (decisions, is_gone): (Vec<_>, Vec<_>) = decisions.into_iter().flatten().unzip();
        let commit = Commit {
            decisions,
            ..Commit::default()
        };
        let committing = self.store.commit_decisions(&self.lease, &commit, at.time);
        for (answer, decision) in committing.await?.into_iter().zip(&commit.decisions) {
            if !matches!(answer, Committed::First { .. }) {
                let (job, task) = (decision.job_id, decision.task);
                let words = format!("task {task} of job {job} cannot be decided: {answer:?}");
                return Err(at.does_not_fit(words));
            }
        }
        self.rebuilt.decisions += commit.decisions.len() as u64;
        self.rebuilt.outputs_gone += is_gone.into_iter().filter(|gone| *gone).count() as u64;
        Ok(())
    }

    /// The decision that an entry records, and whether its output is gone.
    async fn decision(
        &self,
        entry: &Entry,
        bytes: &[u8],
    ) -> Result<Option<(NewDecision, bool)>, RebuildError> {
        Ok(match entry {
            Entry::Cert(cert) => {
                let output = self.output(cert).await?;
                let is_gone = output.is_none();
                let output = output.unwrap_or(OutputPlace::Here(Vec::new()));
                let decision = NewDecision::of_cert(cert, bytes.to_vec(), output);
                Some((decision, is_gone))
            }
            Entry::Fail(fail) => Some((NewDecision::of_fail(fail, bytes.to_vec()), false)),
            _ => None,
        })
    }

    /// Fetches an output. Returns `None` if no storage node has it.
    async fn output(&self, cert: &Cert) -> Result<Option<OutputPlace>, RebuildError> {
        if cert.outcome.output_len == 0 {
            return Ok(Some(OutputPlace::Here(Vec::new())));
        }
        let Some(bytes) = self.sources.blob(cert.outcome.output_sha256).await else {
            return Ok(None);
        };
        if bytes.len() <= INLINE_BYTES {
            return Ok(Some(OutputPlace::Here(bytes)));
        }
        self.store.blob_put(&bytes, self.clock.now()).await?;
        Ok(Some(OutputPlace::Blob))
    }

    /// Cuts the facts into their block and records that it is stored.
    async fn seal(
        &self,
        followed: &VerifiedBlock,
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let store = &self.store;
        let lease = &self.lease;
        let header = &followed.block.header;

        let waiting = store.ledger_uncut(u32::MAX, u64::MAX).await?;
        let cut = in_queue(&waiting, &followed.bytes.entries);
        let cut = cut.ok_or_else(|| at.does_not_fit("some of its entries were refused here"))?;
        let signed = &followed.bytes.header;
        let block = new_block(header, self.chain, signed, &followed.tip);
        store.ledger_cut(lease, &block, &cut).await?;
        let certificate = self.certificate(followed).await;
        let nums = cut.iter().map(|entry| entry.num);
        let indexes: Vec<(i64, u64)> = nums.zip(header.first_index..).collect();
        store
            .ledger_stored(lease, at.height, &indexes, &certificate, at.time)
            .await?;
        Ok(())
    }

    /// The block's certified checkpoint. Only a block with a Policy needs the lines of its quorum
    /// here. The last block gets them with the first heartbeat.
    async fn certificate(&self, followed: &VerifiedBlock) -> String {
        let Some(proof) = &followed.bytes.committed else {
            return String::new();
        };
        let mut entries = followed.block.entries.iter();
        if entries.any(|entry| matches!(entry, Entry::Policy(_))) {
            return self.sources.certificate(followed, proof).await;
        }
        proof.log_note.clone()
    }

    /// Gives the verifier the earlier certificates that the block declares void. Returns their
    /// places.
    pub(super) async fn know_void(
        &mut self,
        proven: &Proven,
    ) -> Result<Vec<VoidPlace>, RebuildError> {
        let places = self.verifier.declared_void(proven);
        for VoidPlace { job, task, index } in &places {
            let cert = self.store.certificate_at(*job, *task, *index).await?;
            if let Some(cert) = cert {
                self.verifier.know(*index, cert);
            }
        }
        Ok(places)
    }

    /// Declares a certificate void, as the leader did.
    pub(super) async fn write_void(
        &self,
        void: &Void,
        bytes: &[u8],
        at: &BlockContext<'_>,
    ) -> Result<(), RebuildError> {
        let index = void.cert_index;
        let place = at.void.iter().find(|place| place.index == index);
        let Some(VoidPlace { job, task, .. }) = place.copied() else {
            let words = format!("the certificate {index} is declared void in its own block");
            return Err(at.does_not_fit(words));
        };

        let cert = self.store.certificate_at(job, task, index).await?;
        let contradicted = Contradicted {
            job,
            task,
            cert: &cert.unwrap_or_default(),
        };
        let voiding =
            self.store
                .certificate_void(&self.lease, contradicted, |_| bytes.to_vec(), at.time);
        match voiding.await? {
            Voided::Declared { .. } => Ok(()),
            other => {
                let words = format!("the certificate {index} cannot be declared void: {other:?}");
                Err(at.does_not_fit(words))
            }
        }
    }
}
