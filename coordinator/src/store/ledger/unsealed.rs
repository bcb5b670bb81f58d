//! Discards decisions and entries that no storage quorum has, before the store is rebuilt from the
//! storage nodes.

use crate::store::job::queued_state;
use crate::store::names::named;
use crate::store::{Lease, Result, Store};

/// Jobs with certificates or results that are void.
macro_rules! with_void {
    () => {
        "num IN (SELECT job FROM void_certificates WHERE void_idx IS NULL UNION ALL SELECT job FROM lost)"
    };
}
/// The order matters: several statements use rows that a later one deletes.
const STATEMENTS: [&str; 30] = [
    "DELETE FROM disputes WHERE EXISTS (SELECT 1 FROM decisions d \
     WHERE d.job = disputes.job AND d.task = disputes.task AND d.idx IS NULL)",
    "DELETE FROM task_logs WHERE EXISTS (SELECT 1 FROM decisions d \
     WHERE d.job = task_logs.job AND d.task = task_logs.task AND d.idx IS NULL)",
    named!(
        "UPDATE reviews SET state = CASE WHEN state = {ReviewState::Disputed} THEN {ReviewState::Disputed} \
         ELSE {ReviewState::Settled} END, missing = 0, only_liars = 0, caught = NULL, checks = NULL, \
         is_disproved = 0, is_upheld = 0, void_index = NULL \
         WHERE EXISTS (SELECT 1 FROM decisions d \
         WHERE d.job = reviews.job AND d.task = reviews.task AND d.idx IS NULL)"
    ),
    // The referee examines certificates again whose Void or rival is discarded here.
    named!(
        "UPDATE reviews SET state = {ReviewState::Disputed} WHERE state = {ReviewState::Comparing} \
         OR (job, task) IN (SELECT job, task FROM void_certificates WHERE void_idx IS NULL)"
    ),
    "DELETE FROM decisions WHERE idx IS NULL",
    // A void certificate counts again unless its Void is stored, also where its result was taken.
    named!(
        "INSERT INTO decisions (job, task, seq, kind, attempt, status, code, fuel, relaxed, reason, output_len, \
         output_sha256, \
         decided_at_ms, votes, dissent, idx, entry, output) SELECT job, task, seq, {DecisionKind::Cert}, attempt, \
         status, code, fuel, relaxed, 0, \
         output_len, output_sha256, decided_at_ms, votes, dissent, idx, entry, output \
         FROM void_certificates WHERE void_idx IS NULL"
    ),
    named!(
        "INSERT INTO decisions (job, task, seq, kind, attempt, status, code, fuel, relaxed, reason, output_len, \
         output_sha256, \
         decided_at_ms, votes, dissent, idx, entry, output, of_job, of_task) SELECT l.job, l.task, l.seq, \
         {DecisionKind::Cert}, v.attempt, \
         v.status, v.code, v.fuel, v.relaxed, 0, v.output_len, v.output_sha256, v.decided_at_ms, 0, 0, l.idx, \
         v.entry, \
         l.output, l.of_job, l.of_task FROM lost l JOIN void_certificates v ON v.job = l.of_job \
         AND v.task = l.of_task \
         WHERE v.void_idx IS NULL AND l.idx IS NOT NULL"
    ),
    named!(
        "UPDATE jobs SET stored = (SELECT COUNT(*) FROM decisions d \
         WHERE d.job = jobs.num AND d.kind = {DecisionKind::Cert} AND d.status = {Status::Ok}) \
         WHERE ",
        with_void!()
    ),
    named!(
        "UPDATE programs SET withdrawn = NULL WHERE EXISTS (SELECT 1 FROM ledger_queue q \
         WHERE q.kind = {EntryKind::Withdraw} AND q.name = programs.name AND q.version = programs.version)"
    ),
    // Jobs, programs, sources with their Grants, and standing jobs stay queued: they still go onto
    // the ledger if it does not have them.
    named!(
        "DELETE FROM ledger_queue WHERE kind NOT IN ({EntryKind::Job}, {EntryKind::Prog}, {EntryKind::Source}, \
         {EntryKind::Grant}, {EntryKind::StandingJob})"
    ),
    "DELETE FROM studies WHERE idx IS NULL",
    "UPDATE questions SET state = 'failed', reason = 'the coordinator was restored before it was on the ledger', \
     ended_at_ms = asked_at_ms WHERE state = 'recording'",
    // The helper gives the same Total again.
    "UPDATE questions SET total = NULL WHERE total_idx IS NULL",
    "UPDATE ledger_queue SET height = NULL",
    "DELETE FROM ledger_policies WHERE idx IS NULL",
    named!("DELETE FROM ledger_blocks WHERE state = {BlockState::Cut}"),
    // Also for a job that an earlier release let wait: its Job may share a block with its Certs.
    concat!(
        "UPDATE jobs SET state = CASE WHEN idx IS NULL THEN ",
        queued_state!(),
        " ELSE 'running' END, reason = NULL, end_reason = NULL, cancel = NULL \
         WHERE state IN ('recording', 'closing')"
    ),
    "UPDATE orders SET state = CASE WHEN idx IS NULL THEN 'recording' ELSE 'open' END, end_reason = NULL \
     WHERE state = 'closing'",
    named!(
        "UPDATE jobs SET accepted = stored, failed = (SELECT COUNT(*) FROM decisions d \
         WHERE d.job = jobs.num AND (d.kind = {DecisionKind::Fail} OR d.status <> {Status::Ok})) \
         WHERE state IN ('recording', 'running') OR ",
        with_void!()
    ),
    concat!(
        "UPDATE jobs SET votes = (SELECT COALESCE(SUM(d.votes), 0) FROM decisions d WHERE d.job = jobs.num), \
         dissent = (SELECT COALESCE(SUM(d.dissent), 0) FROM decisions d WHERE d.job = jobs.num) \
         WHERE state IN ('recording', 'running') OR ",
        with_void!()
    ),
    "DELETE FROM void_certificates WHERE void_idx IS NULL",
    "DELETE FROM lost WHERE idx IS NULL OR EXISTS \
     (SELECT 1 FROM decisions d WHERE d.job = lost.job AND d.task = lost.task)",
    // What is known about computations follows from the decisions.
    named!(
        "DELETE FROM results WHERE (problem IS NULL OR problem <> {ResultProblem::Void}) \
         AND NOT EXISTS (SELECT 1 FROM decisions d WHERE d.job = results.job AND d.task = results.task)"
    ),
    named!(
        "UPDATE results SET problem = NULL WHERE problem = {ResultProblem::Void} AND EXISTS (SELECT 1 \
         FROM decisions d \
         WHERE d.job = results.job AND d.task = results.task AND d.kind = {DecisionKind::Cert} \
         AND d.status = {Status::Ok} AND d.of_job IS NULL)"
    ),
    "UPDATE results SET holder = job, holder_task = task \
     WHERE NOT EXISTS (SELECT 1 FROM decisions d WHERE d.job = results.holder AND d.task = results.holder_task)",
    "DELETE FROM contradictions WHERE NOT EXISTS \
     (SELECT 1 FROM decisions d WHERE d.job = contradictions.job AND d.task = contradictions.task)",
    // Versions that wait for chunks. A first one has the name of its source, which may be another
    // key's on the ledger.
    named!(
        "DELETE FROM source_chunks WHERE version = 0 AND source IN (SELECT source FROM source_versions \
         WHERE state = {VersionState::Waiting})"
    ),
    named!(
        "UPDATE source_chunks SET waiting = 0 WHERE waiting = 1 \
         AND source IN (SELECT source FROM source_versions WHERE state = {VersionState::Waiting})"
    ),
    named!("DELETE FROM source_versions WHERE state = {VersionState::Waiting}"),
    "DELETE FROM sources WHERE version = 0 AND NOT EXISTS (SELECT 1 FROM source_versions v WHERE v.source = sources.num)",
];

impl Store {
    /// Discards all decisions and ends of jobs that are not stored. The tasks run again unless the
    /// storage nodes have their results. Queued Jobs stay queued. Versions of sources that wait for
    /// chunks are forgotten.
    pub async fn ledger_take_back(&self, lease: &Lease) -> Result<()> {
        let mut tx = self.tx("ledger_take_back").await?;
        lease.check(&mut tx).await?;
        for statement in STATEMENTS {
            sqlx::query(statement).execute(tx.conn()).await?;
        }
        tx.commit().await
    }
}
