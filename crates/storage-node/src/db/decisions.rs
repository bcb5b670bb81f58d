//! The newest decision of each task: a Cert, a Fail, or a Reuse entry with which the task took a
//! result of an earlier job. Loads decisions for the rules, and records those of a committed block.

use super::{Db, Tx};
use crate::error::{Result, StorageError};
use crate::taken::TakenCerts;
use server::query::{Batch, Columns as _, Dialect, big, bind, sql};
use shared::ids::JobId;
use shared::ledger::entry::Entry;
use shared::ledger::entry::reuse::{Reuse, ReuseRange};
use shared::ledger::facts::{Facts, Needs, TaskFact};
use shared::ledger::rules::Block;
use sqlx::sqlite::SqliteRow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

macro_rules! select {
    ($tasks:literal) => {
        concat!(
            ") SELECT t.job, t.task, t.idx, t.accepted, t.void, t.of_job, t.of_task, o.id AS of_id \
             FROM wanted w JOIN tasks t ON ",
            $tasks,
            " LEFT JOIN jobs o ON o.num = t.of_job"
        )
    };
}
static TASKS: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (job, task) AS (",
        2,
        select!("t.job = w.job AND t.task = w.task"),
    )
});
static RANGES: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (job, first, behind) AS (",
        3,
        select!("t.job = w.job AND t.task >= w.first AND t.task < w.behind"),
    )
});
static PUT: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO tasks (job, task, idx, accepted, void, of_job, of_task, cert_idx)",
        8,
        "ON CONFLICT (job, task) DO UPDATE SET idx = excluded.idx, accepted = excluded.accepted, \
         void = excluded.void, of_job = excluded.of_job, of_task = excluded.of_task, \
         cert_idx = excluded.cert_idx",
    )
});
static PUT_REPLACED: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO replaced_results (job, task, idx, of_job, cert_idx)",
        5,
        "",
    )
});
const PUT_TAKES: &str =
    "INSERT INTO takes (lender, taker) VALUES (?, ?) ON CONFLICT (lender, taker) DO NOTHING";

impl Db {
    /// Loads the newest decisions that the check reads. `nums` has the rows of the loaded jobs; the
    /// earlier jobs of taken results are added.
    pub(super) async fn load_decisions(
        &self,
        facts: &mut Facts,
        needs: &Needs,
        nums: &mut BTreeMap<i64, JobId>,
    ) -> Result<()> {
        let rows = rows_of(nums);
        let ranges = needs.task_ranges.iter();
        let ranges = ranges.filter_map(|(job, first, behind)| {
            let job = rows.get(job)?;
            Some((*job, *first, *behind))
        });
        let ranges: Vec<(i64, u32, u32)> = ranges.collect();
        for (sql, ranges) in RANGES.cut(Dialect::Sqlite, &ranges) {
            let mut query = sqlx::query(sql);
            for (job, first, behind) in ranges {
                query = bind!(query, job);
                query = bind!(query, first, behind);
            }
            add_rows(facts, nums, &query.fetch_all(&self.reader).await?)?;
        }
        self.load_tasks(facts, &needs.tasks, nums).await?;
        // Whether a taken result is void shows in the earlier job.
        let lenders = facts.missing_lenders(needs);
        self.load_tasks(facts, &lenders, nums).await
    }

    async fn load_tasks(
        &self,
        facts: &mut Facts,
        tasks: &BTreeSet<(JobId, u32)>,
        nums: &mut BTreeMap<i64, JobId>,
    ) -> Result<()> {
        let rows = rows_of(nums);
        let wanted = tasks.iter();
        let wanted: Vec<(i64, u32)> = wanted
            .filter_map(|(job, task)| Some((*rows.get(job)?, *task)))
            .collect();
        for (sql, wanted) in TASKS.cut(Dialect::Sqlite, &wanted) {
            let mut query = sqlx::query(sql);
            for (job, task) in wanted {
                query = bind!(query, job, task);
            }
            add_rows(facts, nums, &query.fetch_all(&self.reader).await?)?;
        }
        Ok(())
    }
}

fn rows_of(nums: &BTreeMap<i64, JobId>) -> BTreeMap<JobId, i64> {
    nums.iter().map(|(num, id)| (*id, *num)).collect()
}

/// Adds rows of `tasks` to the facts.
fn add_rows(facts: &mut Facts, nums: &mut BTreeMap<i64, JobId>, rows: &[SqliteRow]) -> Result<()> {
    for row in rows {
        let job = nums.get(&row.signed("job")?).copied();
        let job = job.ok_or(StorageError::Corrupt("tasks"))?;
        let of = match row.id_or_null("of_id")? {
            Some(lender) => {
                nums.insert(row.signed("of_job")?, lender);
                Some((lender, row.number("of_task")?))
            }
            None => None,
        };
        let fact = TaskFact {
            index: row.number("idx")?,
            accepted: row.flag("accepted")?,
            void: row.flag("void")?,
            of,
        };
        facts.tasks.insert((job, row.number("task")?), fact);
    }
    Ok(())
}

/// A row of `tasks`.
struct Decision {
    job: i64,
    task: u32,
    fact: TaskFact,
    /// The earlier job and the index of its Cert, if the result was taken.
    taken: Option<(i64, u64)>,
}

/// Finds the rows of jobs, and the Certs behind taken results.
struct Lookup<'a> {
    nums: &'a BTreeMap<JobId, i64>,
    certs: TakenCerts<'a>,
}

impl Lookup<'_> {
    fn num(&self, job: JobId) -> Result<i64> {
        let num = self.nums.get(&job).copied();
        num.ok_or(StorageError::Corrupt("jobs"))
    }

    /// Row of the earlier job, and index of the Cert that the Reuse entry at index `reuse` takes.
    fn taken(&self, of: (JobId, u32), reuse: u64) -> Result<(i64, u64)> {
        let cert = self.certs.find(of, reuse);
        Ok((self.num(of.0)?, cert.ok_or(StorageError::Corrupt("tasks"))?))
    }
}

impl Tx {
    /// Records the decisions of a committed block. `facts` are those after it, and `nums` has the
    /// rows of the jobs in `needs`.
    pub(super) async fn record_decisions(
        &mut self,
        facts: &Facts,
        needs: &Needs,
        block: &Block,
        nums: &BTreeMap<JobId, i64>,
    ) -> Result<()> {
        let certs = TakenCerts::new(facts, block);
        let lookup = Lookup { nums, certs };
        let decisions = changed(facts, needs, block, &lookup)?;
        for (sql, decisions) in PUT.cut(Dialect::Sqlite, &decisions) {
            let mut upsert = sqlx::query(sql);
            for one in decisions {
                let of_task = one.fact.of.map(|(_, task)| i64::from(task));
                upsert = bind!(
                    upsert,
                    one.job,
                    one.task,
                    one.fact.index,
                    one.fact.accepted,
                    one.fact.void,
                    one.taken.map(|(job, _)| job),
                    of_task,
                    one.taken.map(|(_, cert)| big(cert))
                );
            }
            upsert.execute(self.conn()).await?;
        }
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            if let Entry::Reuse(reuse) = entry {
                self.record_reuse(facts, index, reuse, &lookup).await?;
            }
        }
        Ok(())
    }

    /// Records from whom a job takes results, and those results that were replaced in the same
    /// block.
    async fn record_reuse(
        &mut self,
        facts: &Facts,
        index: u64,
        reuse: &Reuse,
        lookup: &Lookup<'_>,
    ) -> Result<()> {
        let taker = lookup.num(reuse.job_id)?;
        let insert = sql!(PUT_TAKES, lookup.num(reuse.of_job)?, taker);
        insert.execute(self.conn()).await?;
        let pairs = reuse.ranges.iter().flat_map(ReuseRange::pairs);
        let is_replaced = |(task, _): &(u32, u32)| {
            let newest = facts.decision(reuse.job_id, *task);
            newest.is_some_and(|newest| newest.index > index)
        };
        let replaced: Vec<(u32, u32)> = pairs.filter(is_replaced).collect();
        for (sql, replaced) in PUT_REPLACED.cut(Dialect::Sqlite, &replaced) {
            let mut insert = sqlx::query(sql);
            for (task, of_task) in replaced {
                let (lender, cert) = lookup.taken((reuse.of_job, *of_task), index)?;
                insert = bind!(insert, taker, task, index, lender, cert);
            }
            insert.execute(self.conn()).await?;
        }
        Ok(())
    }
}

/// Decisions that the block has made or declared void. The check has only read the others.
fn changed(
    facts: &Facts,
    needs: &Needs,
    block: &Block,
    lookup: &Lookup<'_>,
) -> Result<Vec<Decision>> {
    let ranges = needs.task_ranges.iter();
    let in_ranges =
        ranges.flat_map(|(job, first, behind)| (*first..*behind).map(move |task| (*job, task)));
    let mut changed = Vec::new();
    for (job, task) in needs.tasks.iter().copied().chain(in_ranges) {
        let fact = facts.decision(job, task);
        let first_index = block.header.first_index;
        let Some(fact) = fact.filter(|fact| fact.index >= first_index || fact.void) else {
            continue;
        };
        let taken = fact.of.map(|of| lookup.taken(of, fact.index));
        changed.push(Decision {
            job: lookup.num(job)?,
            task,
            fact,
            taken: taken.transpose()?,
        });
    }
    Ok(changed)
}
