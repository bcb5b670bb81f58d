//! Which jobs have a reader at the moment. The results of all other jobs can wait for a fuller
//! block (LEDGER.md section 4).

use crate::store::{JobRecord, Store};
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// How long after its last request a reader is assumed to be there. Clients that wait ask more
/// often. A script that looks at a job now and then should not keep its blocks small.
const READER_STAYS: Duration = Duration::from_secs(3);

/// When each job was read last, by its number.
#[derive(Debug, Default)]
pub(in crate::store) struct Readers(Mutex<HashMap<i64, Instant>>);

impl Readers {
    fn lock(&self) -> MutexGuard<'_, HashMap<i64, Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn await_job(&self, job: i64) -> bool {
        let last_read = self.lock().get(&job).copied();
        last_read.is_some_and(|at| at.elapsed() < READER_STAYS)
    }
}

impl Store {
    /// Whether somebody is reading the job with this number.
    pub fn ledger_has_reader(&self, job: i64) -> bool {
        self.readers.await_job(job)
    }

    /// Records that somebody is reading this job, so that its results are stored without delay.
    pub fn ledger_note_reader(&self, job: &JobRecord) {
        let is_new = !self.readers.await_job(job.num);
        let mut last_reads = self.readers.lock();
        last_reads.insert(job.num, Instant::now());
        if is_new {
            last_reads.retain(|_, at| at.elapsed() < READER_STAYS);
            self.queue_grew.notify_one();
        }
    }
}
