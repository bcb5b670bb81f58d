//! Rules for Source and Grant entries, and for jobs that read a source.

use super::{At, LedgerRule, broken};
use crate::crypto::Signatures;
use crate::crypto::codec::Canonical as _;
use crate::ids::{JobId, SourceId, SubmitterKey};
use crate::job::Job;
use crate::ledger::facts::{SourceFact, VersionFact};
use crate::source::{SignedGrant, SignedSource, Source};

impl<S: Signatures> At<'_, S> {
    pub(super) fn source(self, source: &SignedSource) -> Result<(), LedgerRule> {
        let name = &source.name;
        let id = source.id(self.facts.chain);
        let before = self.facts.sources.get(name).copied();
        if let Some(before) = before {
            let is_leader = source.owner_key.0 == self.leader_key.0;
            let may_take_down = is_leader && source.takes_down();
            if source.owner_key != before.owner_key && !may_take_down {
                let words = format!("the name {name} belongs to key {}", before.owner_key);
                return broken("source_owner", words);
            }
        }
        let next = before.map_or(1, |before| before.version.saturating_add(1));
        if source.version != next || source.before != before.map(|before| before.id) {
            let words = format!("version {next} of {name} comes next, behind the newest one");
            return broken("source_version", words);
        }
        if let Some(original) = source.copy_of {
            self.copy(source, original)?;
        }
        if let Some(job) = source.made_by {
            self.made_by(source, job)?;
        }
        if let Some(publication) = source.publication() {
            let run = self.publication(publication)?;
            if let Some(standing) = self.facts.standing_jobs.get_mut(&publication.standing.id()) {
                standing.published = Some((run, source.root));
            }
        }
        let fact = SourceFact {
            owner_key: before.map_or(source.owner_key, |before| before.owner_key),
            version: source.version,
            id,
            reach: source.reach,
            first_kept: source
                .first_kept()
                .max(before.map_or(1, |before| before.first_kept)),
            last_grant: before.map_or(0, |before| before.last_grant),
        };
        self.facts.sources.insert(name.clone(), fact);
        let version = VersionFact::new(self.index, source);
        self.facts.versions.insert(id, version);
        Ok(())
    }

    /// Only readers can publish copies, and a copy has a name of its own.
    fn copy(&self, source: &Source, original: SourceId) -> Result<(), LedgerRule> {
        const RULE: &str = "source_copy";
        let Some(version) = self.facts.versions.get(&original) else {
            return broken(RULE, format!("the original {original} is not earlier"));
        };
        if version.name == source.name {
            return broken(RULE, "a version is no copy of its own source");
        }
        let (name, key) = (&version.name, source.owner_key);
        if !self.facts.may_read(name, key, self.time_ms) {
            return broken(RULE, format!("the key {key} may not read {name}"));
        }
        Ok(())
    }

    /// Whether the chunks are the job's outputs does not follow from the ledger's entries alone.
    fn made_by(&self, source: &Source, id: JobId) -> Result<(), LedgerRule> {
        let job = self.facts.jobs.get(&id);
        let is_fine = job.is_some_and(|fact| {
            fact.job.submitter_key == source.owner_key
                && fact.done.is_some()
                && fact.accepted == fact.job.task_count
        });
        if is_fine {
            return Ok(());
        }
        let words = format!("job {id} is not the owner's, or is not complete without a failure");
        broken("source_made_by", words)
    }

    pub(super) fn grant(self, signed: &SignedGrant) -> Result<(), LedgerRule> {
        let grant = &signed.grant;
        let name = &grant.name;
        let message = grant.encode(self.facts.chain);
        let Some(source) = self.facts.sources.get_mut(name) else {
            return broken("grant_source", format!("there is no earlier source {name}"));
        };
        if !self
            .signatures
            .verify(&source.owner_key.0, &message, &signed.signature)
        {
            let words = format!("the signature is not that of key {}", source.owner_key);
            return broken("grant_signature", words);
        }
        let next = source.last_grant.saturating_add(1);
        if grant.number != next {
            let words = format!("Grant {next} of {name} comes next, not {}", grant.number);
            return broken("grant_number", words);
        }
        source.last_grant = next;
        for key in &grant.keys {
            let reader = (name.clone(), *key);
            self.facts.grants.insert(reader, grant.until_ms);
        }
        Ok(())
    }

    /// Checks that a job has the tasks of a version, and that its submitter may read it.
    pub(super) fn over_source(&self, job: &Job, id: SourceId) -> Result<(), LedgerRule> {
        const RULE: &str = "job_source";
        let Some(version) = self.facts.versions.get(&id) else {
            return broken(RULE, format!("the version {id} is not earlier"));
        };
        let source = self.facts.sources.get(&version.name);
        if source.is_none_or(|source| version.version < source.first_kept) {
            let (name, number) = (&version.name, version.version);
            return broken(RULE, format!("{name}@{number} is no longer kept"));
        }
        if (job.task_count, job.input_root) != (version.chunk_count, version.root) {
            return broken("input_root", "its tasks are not the chunks of the version");
        }
        self.reader(id, job.submitter_key)
    }

    /// Checks that a key may read the source of this version.
    pub(super) fn reader(&self, id: SourceId, key: SubmitterKey) -> Result<(), LedgerRule> {
        let name = self.facts.versions.get(&id).map(|version| &version.name);
        let name = name.map_or("", String::as_str);
        if self.facts.may_read(name, key, self.time_ms) {
            return Ok(());
        }
        broken("job_reader", format!("the key {key} may not read {name}"))
    }
}
