//! Standing jobs (docs/spec/SOURCES.md section 6). Their runs are jobs like any other.

pub(super) mod recording;

use super::column::{concat, text, with_digests};
use super::names::named;
use super::page::{Page, one_more};
use super::{Lease, Result, Store, StoreError, Tx, ledger, program};
use recording::release_file;
use server::query::{Columns as _, bind, sql};
use shared::api::jobs::Priority;
use shared::api::standing_jobs::{StandingJobEnd, StandingJobProblem};
use shared::ids::{Digest, JobId, SourceId, StandingJobId, SubmitterKey, UnixMs};
use shared::standing_job::SignedStandingJob;
use sqlx::any::AnyRow;

/// A run counts once its Job is stored or queued. Each is over a newer version than those before it.
///
/// The range keeps PostgreSQL on the index of runs. With `=`, it reads all jobs backwards if most
/// of them belong to one standing job.
macro_rules! select_standing_jobs {
    ($tail:literal) => {
        concat!(
            "SELECT o.num, o.id, o.submitter_key, o.signed, o.title, o.program, o.reads, o.publishes, o.version, \
             o.created_at_ms, o.state, o.problem, o.end_reason, o.published_job, o.published_version, o.published_root, \
             o.published_taken_back, o.priority, o.refuses_wrong_input, o.stored_runs + (SELECT COUNT(*) FROM jobs j \
             WHERE j.order_id = o.id AND j.idx IS NULL AND j.state IN ('recording', 'closing')) AS runs, \
             COALESCE((SELECT v.version FROM jobs j JOIN source_versions v ON v.id = j.source \
             WHERE j.order_id >= o.id AND j.order_id <= o.id AND (j.idx IS NOT NULL OR j.state IN ('recording', 'closing')) \
             ORDER BY j.order_id DESC, j.num DESC LIMIT 1), o.version) AS last_version FROM orders o WHERE ",
            $tail
        )
    };
}

const GET: &str = select_standing_jobs!("o.id = $1");
const OPEN: &str = select_standing_jobs!("o.state <> 'ended' ORDER BY o.num");
const ALL: &str = select_standing_jobs!("o.num < $1 ORDER BY o.num DESC LIMIT $2");
const OF: &str =
    select_standing_jobs!("o.submitter_key = $1 AND o.num < $2 ORDER BY o.num DESC LIMIT $3");
const READING: &str =
    select_standing_jobs!("o.reads = $1 AND o.num < $2 ORDER BY o.num DESC LIMIT $3");
const PUBLISHING: &str =
    select_standing_jobs!("o.publishes = $1 AND o.num < $2 ORDER BY o.num DESC LIMIT $3");
const WRITER: &str = select_standing_jobs!(
    "o.publishes = $1 AND o.submitter_key = $2 AND o.num < $3 AND (o.idx IS NOT NULL OR o.state = 'recording') \
     AND (o.end_reason IS NULL OR o.end_reason IN ($4, $5)) ORDER BY o.num DESC LIMIT 1"
);
/// The time counts too, as a standing job may wait long for its common file.
const PRECEDES: &str = "SELECT 1 AS yes FROM orders o, source_versions v WHERE o.id = $1 AND v.id = $2 \
     AND (o.idx < v.idx OR o.created_at_ms < v.added_at_ms)";

/// A standing job to be recorded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewStandingJob {
    pub id: StandingJobId,
    pub submitter_key: SubmitterKey,
    /// The signed standing job.
    pub signed: Vec<u8>,
    pub title: String,
    /// `name@version`.
    pub program: String,
    /// Name of the source.
    pub reads: String,
    pub publishes: Option<String>,
    /// Number of the version before the first run.
    pub version: u64,
    pub created_at_ms: UnixMs,
    /// The priority with which its runs begin.
    pub priority: Priority,
    /// Whether it waits while its input is known to be wrong.
    pub refuses_wrong_input: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StandingJobStage {
    /// Waits for its common file.
    Uploading,
    /// Its entry waits for the storage quorum.
    Recording,
    Open,
    /// Its Done waits for the storage quorum.
    Closing,
    Ended,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandingJobRecord {
    pub posted: NewStandingJob,
    /// Grows with each recorded standing job; the cursor of [`Store::standing_jobs_page`].
    pub num: i64,
    pub stage: StandingJobStage,
    /// Number of runs that are on the ledger or on their way there.
    pub runs: u32,
    /// The newest version that was run.
    pub last_version: u64,
    pub published: Option<PublishedRun>,
    /// Why it does not run, or did not publish.
    pub problem: Option<StandingJobProblem>,
    pub end: Option<StandingJobEnd>,
}

/// Outputs that were published.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublishedRun {
    pub job: JobId,
    pub version: u64,
    pub root: Digest,
    /// `JobRecord::taken_back` then.
    pub taken_back: u64,
}

impl StandingJobStage {
    const ALL: [Self; 5] = [
        Self::Uploading,
        Self::Recording,
        Self::Open,
        Self::Closing,
        Self::Ended,
    ];

    /// The value in the database.
    const fn word(self) -> &'static str {
        match self {
            Self::Uploading => "uploading",
            Self::Recording => "recording",
            Self::Open => "open",
            Self::Closing => "closing",
            Self::Ended => "ended",
        }
    }

    fn of_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|stage| stage.word() == word)
    }
}

const ADD: &str = "INSERT INTO orders (id, submitter_key, signed, title, program, reads, publishes, version, \
     created_at_ms, priority, refuses_wrong_input, state) \
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, 'uploading') \
     ON CONFLICT (id) DO NOTHING";
const ADD_BLOBS: &str = with_digests!(
    "INSERT INTO order_blobs (order_num, sha256) SELECT o.num, d.sha256 FROM orders o, digests d WHERE o.id = $3 \
     ON CONFLICT (order_num, sha256) DO NOTHING"
);
/// Takes uploads that came before the standing job out of the submitter's quota.
const REFER: &str = named!(
    "UPDATE blob_owners SET referenced = {Reference::Job} WHERE owner = $1 AND sha256 IN \
     (SELECT k.sha256 FROM order_blobs k JOIN orders o ON o.num = k.order_num WHERE o.id = $2 AND o.state <> 'ended')"
);
const MISSING: &str = "SELECT k.sha256 FROM order_blobs k JOIN orders o ON o.num = k.order_num WHERE o.id = $1 \
     AND NOT EXISTS (SELECT 1 FROM blob_owners b WHERE b.owner = o.submitter_key AND b.sha256 = k.sha256) \
     ORDER BY k.sha256";
const BEGIN: &str = "UPDATE orders SET state = 'recording' WHERE id = $1 AND state = 'uploading' \
     AND NOT EXISTS (SELECT 1 FROM order_blobs k WHERE k.order_num = orders.num AND NOT EXISTS \
     (SELECT 1 FROM blob_owners b WHERE b.owner = orders.submitter_key AND b.sha256 = k.sha256)) \
     RETURNING num, signed";
const UPLOADING: &str = "SELECT num, signed FROM orders WHERE id = $1 AND state = 'uploading'";
const BEGIN_AGAIN: &str = "UPDATE orders SET state = 'recording' WHERE id = $1 AND state = 'uploading' \
     RETURNING num, signed";
const SET_PROBLEM: &str = "UPDATE orders SET problem = $2 WHERE id = $1";
const CONFIRM: &str = "INSERT INTO confirming_runs (made_by, root, job_id) VALUES ($1, $2, $3) \
     ON CONFLICT (made_by, root) DO UPDATE SET job_id = excluded.job_id";
const CONFIRMING: &str = "SELECT job_id FROM confirming_runs WHERE made_by = $1 AND root = $2";
const SET_PUBLISHED: &str = "UPDATE orders SET published_job = $2, published_version = $3, published_root = $4, \
     published_taken_back = $5 WHERE id = $1";
/// Only a standing job that is on the ledger, or on its way there, can have a Done. One that ended
/// by itself ($4, $5) has none yet, and could still publish corrected outputs.
const END: &str = "UPDATE orders SET end_reason = $2, \
     state = CASE WHEN $3 = 1 AND state <> 'uploading' THEN 'closing' ELSE 'ended' END \
     WHERE id = $1 AND (state IN ('uploading', 'recording', 'open') \
     OR ($3 = 1 AND state = 'ended' AND idx IS NOT NULL AND end_reason IN ($4, $5))) RETURNING num, state";

impl Store {
    /// Adds a standing job. The same one again only gets the chunks of a file list that was not
    /// stored before.
    pub async fn standing_add(&self, standing: &NewStandingJob) -> Result<()> {
        let blobs = self.prepare_standing(standing).await?;
        let mut tx = self.tx("order_add").await?;
        add(&mut tx, standing, &blobs).await?;
        tx.commit().await
    }

    /// Records which ledger features a standing job needs. Returns its [`Store::common_blobs`].
    async fn prepare_standing(&self, standing: &NewStandingJob) -> Result<Vec<Digest>> {
        let signed = SignedStandingJob::read(&standing.signed);
        let signed = signed.map_err(|_| StoreError::Corrupt("orders.signed"))?;
        let job = &signed.standing_job().job;
        self.note_files_feature(job).await?;
        self.note_policies_feature(job).await?;
        self.common_blobs(job).await
    }

    /// Blobs of a standing job that its submitter has still to upload.
    pub async fn standing_missing(&self, id: StandingJobId) -> Result<Vec<Digest>> {
        let rows = sql!(MISSING, id).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Queues its entry if none of its blobs is missing. Returns whether it waited until now.
    /// It ends instead if its selection policy was withdrawn meanwhile.
    pub async fn standing_begin(&self, lease: &Lease, id: StandingJobId) -> Result<bool> {
        let mut tx = self.tx("order_begin").await?;
        lease.check(&mut tx).await?;
        if let Some(num) = without_policy(&mut tx, id).await? {
            let reason = "its selection policy was withdrawn before its files were there";
            recording::stop(&mut tx, num, reason).await?;
            tx.commit().await?;
            return Ok(false);
        }
        let begun = begin(&mut tx, BEGIN, id).await?;
        if begun {
            self.commit_queued(tx).await?;
        }
        Ok(begun)
    }

    /// Adds a standing job whose entry is on the ledger and queues that again, to rebuild a store.
    /// Its common file may be missing.
    pub(crate) async fn standing_add_again(
        &self,
        lease: &Lease,
        standing: &NewStandingJob,
    ) -> Result<()> {
        let blobs = match self.prepare_standing(standing).await {
            // The rebuilding repairs the file list later, and then adds its blobs.
            Err(error) if error.is_damage() => Vec::new(),
            prepared => prepared?,
        };
        let mut tx = self.tx("order_add_again").await?;
        lease.check(&mut tx).await?;
        add(&mut tx, standing, &blobs).await?;
        begin(&mut tx, BEGIN_AGAIN, standing.id).await?;
        self.commit_queued(tx).await
    }

    /// Records why the standing job does not run or did not publish, or that there is no problem.
    pub async fn standing_problem(
        &self,
        lease: &Lease,
        id: StandingJobId,
        problem: Option<&StandingJobProblem>,
    ) -> Result<()> {
        let mut tx = self.tx("order_problem").await?;
        lease.check(&mut tx).await?;
        let set = sql!(SET_PROBLEM, id, problem.map(json));
        set.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Records that a later `run` has the outputs with this root, which `made_by` has published.
    pub async fn outputs_confirm(&self, made_by: JobId, root: Digest, run: JobId) -> Result<()> {
        let mut tx = self.tx("outputs_confirm").await?;
        sql!(CONFIRM, made_by, root, run).execute(tx.conn()).await?;
        tx.commit().await
    }

    /// The newest run that has confirmed these outputs.
    pub async fn confirming_run(&self, made_by: JobId, root: Digest) -> Result<Option<JobId>> {
        let row = sql!(CONFIRMING, made_by, root)
            .fetch_optional(&self.reader)
            .await?;
        row.map(|row| row.id("job_id")).transpose()
    }

    /// Records the outputs that were published last.
    pub async fn standing_published(
        &self,
        lease: &Lease,
        id: StandingJobId,
        published: PublishedRun,
    ) -> Result<()> {
        let mut tx = self.tx("order_published").await?;
        lease.check(&mut tx).await?;
        let set = sql!(
            SET_PUBLISHED,
            id,
            published.job,
            published.version,
            published.root,
            published.taken_back
        );
        set.execute(tx.conn()).await?;
        tx.commit().await
    }

    /// Ends it. `done` is the Done to queue; `None` if runs or time are used up, which needs none.
    /// A standing job that still waits for its common file ends without one. One whose runs or time
    /// are used up still takes a Done. Returns `false` if nothing was left to end.
    pub async fn standing_end(
        &self,
        lease: &Lease,
        id: StandingJobId,
        end: StandingJobEnd,
        done: Option<&[u8]>,
    ) -> Result<bool> {
        let mut tx = self.tx("order_end").await?;
        lease.check(&mut tx).await?;
        let ending = sql!(
            END,
            id,
            json(&end),
            done.is_some(),
            json(&StandingJobEnd::Runs),
            json(&StandingJobEnd::Until)
        );
        let Some(row) = ending.fetch_optional(tx.conn()).await? else {
            return Ok(false);
        };
        let num = row.signed("num")?;
        match done {
            Some(done) if row.string("state")? == StandingJobStage::Closing.word() => {
                ledger::queue::add_standing(&mut tx, ledger::EntryKind::StandingJobDone, num, done)
                    .await?;
            }
            _ => release_file(&mut tx, num).await?,
        }
        self.commit_queued(tx).await?;
        Ok(true)
    }

    /// The newest standing job before the number `before` that publishes the source `name` of
    /// `owner`. It has begun, and nobody has cancelled it. Its runs or its time may be used up.
    pub async fn standing_writing(
        &self,
        name: &str,
        owner: SubmitterKey,
        before: Option<i64>,
    ) -> Result<Option<StandingJobRecord>> {
        let query = sql!(
            WRITER,
            text(name),
            owner,
            before.unwrap_or(i64::MAX),
            json(&StandingJobEnd::Runs),
            json(&StandingJobEnd::Until)
        );
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Whether a standing job was posted before this version was published.
    pub async fn standing_precedes(&self, id: StandingJobId, version: SourceId) -> Result<bool> {
        let query = sql!(PRECEDES, id, version);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    pub async fn standing_get(&self, id: StandingJobId) -> Result<Option<StandingJobRecord>> {
        let row = sql!(GET, id).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Standing jobs that have not ended, oldest first.
    pub async fn standing_jobs_open(&self) -> Result<Vec<StandingJobRecord>> {
        let rows = sqlx::query(OPEN).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Standing jobs before the number `before`, newest first, also those that have ended.
    pub async fn standing_jobs_page(
        &self,
        which: WhichStandingJobs<'_>,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<StandingJobRecord, i64>> {
        let query = match which {
            WhichStandingJobs::All => sqlx::query(ALL),
            WhichStandingJobs::Of(key) => sql!(OF, key),
            WhichStandingJobs::Reading(name) => sql!(READING, text(name)),
            WhichStandingJobs::Publishing(name) => sql!(PUBLISHING, text(name)),
        };
        let query = bind!(query, before.unwrap_or(i64::MAX), one_more(limit));
        let rows = query.fetch_all(&self.reader).await?;
        let standing_jobs = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(
            standing_jobs,
            limit,
            |last: &StandingJobRecord| last.num,
        ))
    }
}

async fn add(tx: &mut Tx, standing: &NewStandingJob, blobs: &[Digest]) -> Result<()> {
    let add = sql!(
        ADD,
        standing.id,
        standing.submitter_key,
        standing.signed,
        text(&standing.title),
        text(&standing.program),
        text(&standing.reads),
        standing.publishes.as_deref().map(text),
        standing.version,
        standing.created_at_ms,
        standing.priority.as_str(),
        standing.refuses_wrong_input
    );
    add.execute(tx.conn()).await?;
    if !blobs.is_empty() {
        let add = sql!(ADD_BLOBS, concat(blobs), blobs.len(), standing.id);
        add.execute(tx.conn()).await?;
        let refer = sql!(REFER, standing.submitter_key, standing.id);
        refer.execute(tx.conn()).await?;
    }
    Ok(())
}

/// The number of a standing job that waits for its files, if its selection policy is no longer
/// offered. The storage nodes would refuse its entry.
async fn without_policy(tx: &mut Tx, id: StandingJobId) -> Result<Option<i64>> {
    let Some(row) = sql!(UPLOADING, id).fetch_optional(tx.conn()).await? else {
        return Ok(None);
    };
    let signed = SignedStandingJob::read(&row.bytes("signed")?);
    let signed = signed.map_err(|_| StoreError::Corrupt("orders.signed"))?;
    if let Some(policy) = signed.standing_job().job.policy.program()
        && !program::is_offered(tx, policy).await?
    {
        return Ok(Some(row.signed("num")?));
    }
    Ok(None)
}

/// Queues its entry. Returns `false` if the standing job does not wait for that.
async fn begin(tx: &mut Tx, sql: &'static str, id: StandingJobId) -> Result<bool> {
    let begin = sql!(sql, id);
    let Some(row) = begin.fetch_optional(tx.conn()).await? else {
        return Ok(false);
    };
    let (num, signed) = (row.signed("num")?, row.bytes("signed")?);
    ledger::queue::add_standing(tx, ledger::EntryKind::StandingJob, num, &signed).await?;
    Ok(true)
}

fn json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("it has no map keys or floats")
}

fn record(row: &AnyRow) -> Result<StandingJobRecord> {
    let stage = StandingJobStage::of_word(&row.string("state")?);
    let priority = Priority::of_name(&row.string("priority")?);
    Ok(StandingJobRecord {
        posted: NewStandingJob {
            id: row.id("id")?,
            submitter_key: row.id("submitter_key")?,
            signed: row.bytes("signed")?,
            title: row.string("title")?,
            program: row.string("program")?,
            reads: row.string("reads")?,
            publishes: row.string_or_null("publishes")?,
            version: row.number("version")?,
            created_at_ms: row.time("created_at_ms")?,
            priority: priority.ok_or(StoreError::Corrupt("orders.priority"))?,
            refuses_wrong_input: row.flag("refuses_wrong_input")?,
        },
        num: row.signed("num")?,
        stage: stage.ok_or(StoreError::Corrupt("orders.state"))?,
        runs: row.number("runs")?,
        last_version: row.number("last_version")?,
        published: published(row)?,
        problem: row.json_or_null("problem")?,
        end: row.json_or_null("end_reason")?,
    })
}

fn published(row: &AnyRow) -> Result<Option<PublishedRun>> {
    let Some(job) = row.id_or_null("published_job")? else {
        return Ok(None);
    };
    Ok(Some(PublishedRun {
        job,
        version: row.number("published_version")?,
        root: row.digest("published_root")?,
        taken_back: row.number("published_taken_back")?,
    }))
}

/// Which standing jobs a page has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WhichStandingJobs<'a> {
    All,
    Of(SubmitterKey),
    /// Those that read the source with this name.
    Reading(&'a str),
    /// Those whose outputs are versions of the source with this name.
    Publishing(&'a str),
}
