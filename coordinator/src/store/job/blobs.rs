//! Blobs that a job uses, and whether its submitter has uploaded all inputs.

use crate::store::blob::MissingBlobs;
use crate::store::column::{concat, with_digests};
use crate::store::names::named;
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store, Tx};
use server::query::{Columns as _, big, sql};
use shared::ids::{Digest, JobId, SubmitterKey};
use std::collections::BTreeSet;

/// Do not reorder: `job_blobs.role` has the positions of the variants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum BlobRole {
    /// A task reads it.
    Input,
    /// Every task can read it: the common file, the file list, or a chunk of files.
    Common,
    /// The list of leaves.
    Leaves,
    /// A task wrote it, and it is too large for the row of its decision.
    Output,
    /// A task reads it, and it belongs to a source. The submitter need not have uploaded it.
    OfSource,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlobUse {
    pub sha256: Digest,
    pub role: BlobRole,
}

impl BlobRole {
    /// The blobs that the submitter must upload.
    pub(in crate::store) const UPLOADED: [Self; 2] = [Self::Input, Self::Common];

    pub(in crate::store) const fn number(self) -> i64 {
        self as i64
    }

    fn is_of_submitter(self) -> bool {
        Self::UPLOADED.contains(&self)
    }
}

const ADD: &str = with_digests!(
    "INSERT INTO job_blobs (job, sha256, role) SELECT $3, d.sha256, $4 FROM digests d WHERE 1 = 1 \
     ON CONFLICT (job, sha256) DO NOTHING"
);
const REFER: &str = named!(with_digests!(
    "UPDATE blob_owners SET referenced = {Reference::Job} WHERE owner = $3 AND referenced <> {Reference::Job} \
     AND sha256 IN (SELECT d.sha256 FROM digests d)"
));
/// The submitter uploads these blobs again if they are lost.
const MISSING: MissingBlobs = MissingBlobs {
    missing: named!(
        "SELECT b.sha256 FROM job_blobs b JOIN jobs j ON j.num = b.job \
         WHERE j.id = $1 AND b.role IN ({BlobRole::UPLOADED}) AND b.sha256 >= $2 AND NOT EXISTS \
         (SELECT 1 FROM blob_owners o WHERE o.owner = j.submitter_key AND o.sha256 = b.sha256 \
         AND NOT EXISTS (SELECT 1 FROM blobs x WHERE x.sha256 = o.sha256 AND x.lost = 1)) \
         ORDER BY b.sha256 LIMIT $3"
    ),
    total: named!(
        "SELECT COUNT(*) AS total FROM job_blobs b JOIN jobs j ON j.num = b.job \
         WHERE j.id = $1 AND b.role IN ({BlobRole::UPLOADED}) AND NOT EXISTS \
         (SELECT 1 FROM blob_owners o WHERE o.owner = j.submitter_key AND o.sha256 = b.sha256 \
         AND NOT EXISTS (SELECT 1 FROM blobs x WHERE x.sha256 = o.sha256 AND x.lost = 1))"
    ),
    wait_for: "UPDATE jobs SET waits_for = $2 WHERE id = $1 AND state = 'uploading'",
    waiting_for: with_digests!(
        "SELECT id, waits_for FROM jobs WHERE submitter_key = $3 AND state = 'uploading' \
         AND waits_for IN (SELECT d.sha256 FROM digests d)"
    ),
};
const MISSING_COMMON: &str = named!(
    "SELECT b.sha256 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE j.id = $1 AND b.role = {BlobRole::Common} AND NOT EXISTS \
     (SELECT 1 FROM blob_owners o WHERE o.owner = j.submitter_key AND o.sha256 = b.sha256 \
     AND NOT EXISTS (SELECT 1 FROM blobs x WHERE x.sha256 = o.sha256 AND x.lost = 1))"
);
const IS_COMMON: &str = named!(
    "SELECT 1 AS yes FROM job_blobs WHERE job = $1 AND sha256 = $2 AND role = {BlobRole::Common}"
);
const IS_INPUT: &str = named!(
    "SELECT 1 AS yes FROM job_blobs WHERE job = $1 AND sha256 = $2 AND role = {BlobRole::Input}"
);
const IS_COMMON_OF_ANY: &str = named!(
    "SELECT 1 AS yes FROM job_blobs WHERE sha256 = $1 AND role = {BlobRole::Common} LIMIT 1"
);
/// Storage nodes may have deleted the chunks of a version that is no longer kept. A job that runs
/// tasks over it again brings them back.
const INPUTS: &str = named!(
    "SELECT b.sha256 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE j.id = $1 AND b.role IN ({BlobRole::Input}, {BlobRole::Common}, {BlobRole::OfSource}) AND b.sha256 >= $2 \
     ORDER BY b.sha256 LIMIT $3"
);

/// Maximum number of digests in one statement.
const CHUNK: usize = 4096;

impl Store {
    /// Inputs that the submitter has still to upload, in byte order.
    pub async fn job_missing_inputs(
        &self,
        job: JobId,
        after: Option<Digest>,
        limit: u32,
    ) -> Result<Page<Digest, Digest>> {
        let from = after.map_or_default(right_after);
        let missing = self.missing_from(&MISSING, job.0, from, one_more(limit));
        Ok(Page::cut(missing.await?, limit, |last| *last))
    }

    /// Those of them with the role [`BlobRole::Common`].
    pub async fn job_missing_common(&self, job: JobId) -> Result<BTreeSet<Digest>> {
        let rows = sql!(MISSING_COMMON, job).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Whether the job with the number `num` has this blob in the role [`BlobRole::Common`].
    pub async fn job_has_common(&self, num: i64, sha256: Digest) -> Result<bool> {
        let query = sql!(IS_COMMON, num, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Whether the job with the number `num` has this blob in the role [`BlobRole::Input`].
    pub async fn job_has_input(&self, num: i64, sha256: Digest) -> Result<bool> {
        let query = sql!(IS_INPUT, num, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Whether any job has this blob in the role [`BlobRole::Common`].
    pub async fn blob_is_common(&self, sha256: Digest) -> Result<bool> {
        let query = sql!(IS_COMMON_OF_ANY, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// The first `limit` blobs after `after` that the tasks read, uploaded or not, in byte order.
    pub async fn job_inputs(
        &self,
        job: JobId,
        after: Option<Digest>,
        limit: u32,
    ) -> Result<Vec<Digest>> {
        let query = sql!(INPUTS, job, after.map_or_default(right_after), limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Number of inputs that the submitter has still to upload.
    pub async fn job_missing_total(&self, job: JobId) -> Result<u64> {
        self.missing_total(&MISSING, job.0).await
    }

    /// Whether the submitter has uploaded all inputs. Checks them from the first one on.
    pub async fn job_has_all_inputs(&self, job: JobId) -> Result<bool> {
        self.has_all_from(&MISSING, job.0, Vec::new()).await
    }

    /// Uploading jobs of `owner` that waited for one of `uploaded` and have all their inputs now.
    pub async fn jobs_completed_by(
        &self,
        owner: SubmitterKey,
        uploaded: &[Digest],
    ) -> Result<Vec<JobId>> {
        let complete = self.completed_by(&MISSING, owner, uploaded).await?;
        Ok(complete.into_iter().map(JobId).collect())
    }
}

/// Makes a new job wait for its first missing input. Returns `false` if none is missing.
pub(super) async fn wait_for_missing(tx: &mut Tx, job: JobId) -> Result<bool> {
    let first = sql!(MISSING.missing, job, Vec::<u8>::new(), 1_i64);
    let Some(row) = first.fetch_optional(tx.conn()).await? else {
        return Ok(false);
    };
    let wait = sql!(MISSING.wait_for, job, row.digest("sha256")?);
    wait.execute(tx.conn()).await?;
    Ok(true)
}

/// The smallest byte string above a digest.
pub(in crate::store) fn right_after(digest: Digest) -> Vec<u8> {
    [&digest.0[..], &[0]].concat()
}

/// Adds blobs to a job. Marks its inputs as referenced, which takes them out of the submitter's
/// quota.
pub(in crate::store) async fn add(
    tx: &mut Tx,
    job: i64,
    submitter: SubmitterKey,
    role: BlobRole,
    digests: &[Digest],
) -> Result<()> {
    for chunk in digests.chunks(CHUNK) {
        let list = concat(chunk);
        let count = big(chunk.len() as u64);
        let add = sql!(ADD, list, count, job, role.number());
        add.execute(tx.conn()).await?;
        if role.is_of_submitter() {
            let refer = sql!(REFER, list, count, submitter);
            refer.execute(tx.conn()).await?;
        }
    }
    Ok(())
}
