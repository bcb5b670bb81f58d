//! Results in doubt (TRUST.md). A task has a review once it is disputed, checked, declared void or
//! signed by a caught or refuted key. A reused result has the review of the task with its
//! certificate.
//!
//! Every change holds the lease's lock, so reading a review and writing it back is safe.

/// Whether the row `$table` is about the job `$1`, or about one whose results it may have reused.
macro_rules! concerns_job {
    ($table:literal) => {
        concat!(
            "(",
            $table,
            ".job = (SELECT num FROM jobs WHERE id = $1) OR ",
            $table,
            ".computation = (SELECT computation FROM jobs WHERE id = $1))"
        )
    };
}

/// Whether the certificate with the job and task of `$table` is in doubt, or may turn out to be.
/// While one of the job's results is disproved, any other may have the same signers.
macro_rules! is_doubtful {
    ($table:literal) => {
        concat!(
            "(EXISTS (SELECT 1 FROM reviews v WHERE v.job = ", $table, ".job AND v.task = ", $table,
            ".task AND v.state IN ({ReviewState::IN_DOUBT})) OR EXISTS (SELECT 1 FROM vote_searches s WHERE s.job = ",
            $table, ".job) OR EXISTS (SELECT 1 FROM reviews v WHERE v.job = ", $table, ".job AND v.is_disproved = 1))"
        )
    };
}
pub(super) use is_doubtful;

pub(super) mod appeal;
pub(super) mod caught;
pub(super) mod pardon;
pub(super) mod reading;
pub(super) mod refuted;
pub(super) mod repair;
pub(super) mod repeated;
pub(super) mod restoring;

use super::names::named;
use super::numbers::variant_or_null;
use super::{Result, Tx};
use serde::Serialize;
use server::query::{Batch, Columns as _, bind, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey};
use shared::vote::cert::{Cert, Dissent, SeatVote};
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use sqlx::any::AnyRow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The numbers are those of `reviews.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReviewState {
    Settled = 0,
    /// The certificate of another job contradicts it, and the referee is to compare the two.
    Comparing = 1,
    BeyondReferee = 2,
    BeyondVolunteers = 3,
    Disputed = 4,
    LacksVotes = 5,
    InRound = 6,
    /// It is disproved, and the referee has not been asked.
    Disproved = 7,
}

/// Something that has become known about a task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReviewChange {
    /// Opens a dispute, or adds votes to it. An appeal has none.
    Disputed(Vec<Dissent>),
    /// The job's owner has computed another outcome.
    Disproved,
    /// The certificate has the outcome of the void one at this ledger index.
    Repeated {
        void_index: u64,
        /// False if an unban or the referee has cleared that outcome.
        is_disproved: bool,
    },
    /// The referee has computed this outcome.
    Refereed(Outcome),
    /// An admin has unbanned a key whose vote is in the dispute. Equal votes go too: the referee
    /// would run the task for them, and refute the key's next vote.
    VoteWithdrawn(NodeKey),
    /// An admin has unbanned a signer of the void certificate that this one repeats.
    Pardoned,
    Resolved,
    /// The referee cannot settle the dispute.
    Unresolved,
    /// A check has ended. Ignored unless the task's certificate has this outcome.
    Checked {
        outcome: Outcome,
        agree: Vec<SeatVote>,
        is_beyond_nodes: bool,
    },
}

/// What has changed about the votes of a key in one job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Standing {
    Struck,
    /// Its refutation is lifted.
    Restored,
}

/// A task with its review.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Review {
    job: i64,
    pub task: u32,
    pub state: ReviewState,
    pub is_decided: bool,
    /// `None` if the task is undecided, has failed or has a reused result.
    pub cert: Option<Cert>,
    /// The signers whose votes do not count.
    caught: Vec<NodeKey>,
    checks: Vec<SeatVote>,
    pub dissent: Vec<Dissent>,
    is_disproved: bool,
    is_upheld: bool,
    /// The ledger index of a void certificate with the same outcome.
    void_index: Option<u64>,
}

static LOAD: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (id, task) AS (",
        2,
        named!(
            ") SELECT j.id, j.num, w.task, d.kind, CASE \
             WHEN d.kind = {DecisionKind::Cert} AND d.of_job IS NULL THEN d.entry END AS entry, \
             r.state, r.caught, r.checks, r.dissent, r.is_disproved, r.is_upheld, r.void_index \
             FROM wanted w CROSS JOIN jobs j \
             LEFT JOIN decisions d ON d.job = j.num AND d.task = w.task \
             LEFT JOIN reviews r ON r.job = j.num AND r.task = w.task WHERE j.id = w.id"
        ),
    )
});
static SAVE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO reviews (job, task, state, missing, only_liars, caught, checks, dissent, is_disproved, \
         is_upheld, void_index)",
        11,
        "ON CONFLICT (job, task) DO UPDATE SET state = excluded.state, missing = excluded.missing, \
         only_liars = excluded.only_liars, caught = excluded.caught, checks = excluded.checks, dissent = excluded.dissent, \
         is_disproved = excluded.is_disproved, is_upheld = excluded.is_upheld, void_index = excluded.void_index",
    )
});
/// `job_helpers` tells which jobs must be searched when a key is caught.
static ADD_CHECKERS: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO job_helpers (job, node_key, results)",
        3,
        "ON CONFLICT (job, node_key) DO NOTHING",
    )
});
/// A dispute stays open, because its votes may still convict somebody.
const RESET: &str = named!(
    "INSERT INTO reviews (job, task, state) VALUES ($1, $2, {ReviewState::Settled}) \
     ON CONFLICT (job, task) DO UPDATE \
     SET state = CASE WHEN reviews.state = {ReviewState::Disputed} THEN {ReviewState::Disputed} \
     ELSE {ReviewState::Settled} END, dissent = CASE \
     WHEN reviews.state = {ReviewState::Disputed} THEN reviews.dissent END, \
     missing = 0, only_liars = 0, caught = NULL, checks = NULL, is_disproved = 0, is_upheld = 0, void_index = NULL"
);
const SET_VOID: &str = "UPDATE reviews SET was_void = $3 WHERE job = $1 AND task = $2";
const CONTRADICT: &str = named!(
    "INSERT INTO reviews (job, task, state) VALUES ($1, $2, $3) ON CONFLICT (job, task) DO UPDATE \
     SET state = excluded.state WHERE excluded.state <> {ReviewState::Comparing} \
     OR reviews.state NOT IN ({ReviewState::BeyondReferee}, {ReviewState::Disputed})"
);

impl ReviewState {
    /// The states of a result that is in doubt. A round alone puts none in doubt.
    pub(super) const IN_DOUBT: [Self; 6] = [
        Self::Comparing,
        Self::BeyondReferee,
        Self::BeyondVolunteers,
        Self::Disputed,
        Self::LacksVotes,
        Self::Disproved,
    ];

    /// A task without a review is settled.
    fn read(row: &AnyRow) -> Result<Self> {
        Ok(variant_or_null(row, "state")?.unwrap_or(Self::Settled))
    }

    pub const fn is_contradicted(self) -> bool {
        matches!(self, Self::Comparing | Self::BeyondReferee | Self::Disputed)
    }
}

impl Review {
    /// All known votes for the certificate's outcome, including those that do not count.
    pub fn signers(&self) -> impl Iterator<Item = &SeatVote> {
        self.cert
            .iter()
            .flat_map(|cert| &cert.agree)
            .chain(&self.checks)
    }

    /// The votes that count for the certificate's outcome, one for each key.
    fn agree(&self) -> impl Iterator<Item = &SeatVote> {
        self.signers()
            .filter(|vote| !self.caught.contains(&vote.node_key))
    }

    /// Votes that the result lacks for a majority. The referee's signature makes up for all.
    pub fn missing(&self) -> u8 {
        let cert = self.cert.as_ref().filter(|cert| cert.referee.is_none());
        let votes = u8::try_from(self.agree().count()).unwrap_or(u8::MAX);
        cert.map_or(0, |cert| majority(cert.chosen).saturating_sub(votes))
    }

    fn change(&mut self, change: &ReviewChange) {
        match change {
            ReviewChange::Disputed(votes) => {
                self.state = ReviewState::Disputed;
                for new in votes {
                    if self
                        .dissent
                        .iter()
                        .all(|old| old.vote.nonce != new.vote.nonce)
                    {
                        self.dissent.push(*new);
                    }
                }
            }
            ReviewChange::Disproved => {
                self.is_disproved = self.cert.is_some();
                self.is_upheld = false;
            }
            ReviewChange::Repeated {
                void_index,
                is_disproved,
            } => {
                self.void_index = Some(*void_index);
                if *is_disproved {
                    self.is_disproved = true;
                    self.state = ReviewState::Disputed;
                }
            }
            ReviewChange::Refereed(outcome) if self.has_outcome(outcome) => {
                self.is_disproved = false;
                self.is_upheld = true;
            }
            ReviewChange::VoteWithdrawn(key) => {
                let own = self.dissent.iter().filter(|one| one.vote.node_key == *key);
                let outcomes: Vec<Outcome> = own.map(|one| one.outcome).collect();
                self.dissent.retain(|one| !outcomes.contains(&one.outcome));
                self.end_if_groundless();
            }
            ReviewChange::Pardoned => {
                self.is_disproved = false;
                self.end_if_groundless();
            }
            // A dispute can end without a ruling. A disproved result then stays so, and the owner's
            // next read appeals again.
            ReviewChange::Resolved if self.state == ReviewState::Disputed => {
                self.dissent.clear();
                self.state = self.settled_or(ReviewState::LacksVotes);
            }
            ReviewChange::Refereed(_) | ReviewChange::Resolved => {}
            ReviewChange::Unresolved => self.state = ReviewState::BeyondReferee,
            ReviewChange::Checked {
                outcome,
                agree,
                is_beyond_nodes,
            } => {
                if !self.has_outcome(outcome) {
                    return;
                }
                for new in agree {
                    if self.signers().all(|old| old.node_key != new.node_key) {
                        self.checks.push(*new);
                    }
                }
                if !self.state.is_contradicted() {
                    self.state = self.settled_or(if *is_beyond_nodes {
                        ReviewState::BeyondVolunteers
                    } else {
                        ReviewState::LacksVotes
                    });
                }
            }
        }
    }

    fn has_outcome(&self, outcome: &Outcome) -> bool {
        let cert = self.cert.as_ref();
        cert.is_some_and(|cert| cert.outcome == *outcome)
    }

    /// Ends a dispute that was only about a void certificate, once nothing is left of that.
    fn end_if_groundless(&mut self) {
        let is_about_void = self.cert.is_none() || self.void_index.is_some();
        let has_grounds = self.is_disproved || !self.dissent.is_empty();
        if is_about_void && !has_grounds && self.state != ReviewState::Comparing {
            self.state = self.settled_or(ReviewState::LacksVotes);
        }
    }

    /// The state to store. A disproved result is never settled.
    const fn stored_state(&self) -> ReviewState {
        match self.state {
            ReviewState::Settled | ReviewState::InRound if self.is_disproved => {
                ReviewState::Disproved
            }
            state => state,
        }
    }

    fn settled_or(&self, lacking: ReviewState) -> ReviewState {
        if self.missing() == 0 {
            ReviewState::Settled
        } else {
            lacking
        }
    }

    /// Whether a vote counts that must not, or the other way round.
    fn is_changed_by(&self, standings: &BTreeMap<NodeKey, Standing>) -> bool {
        self.signers()
            .any(|vote| match standings.get(&vote.node_key) {
                Some(Standing::Struck) => !self.caught.contains(&vote.node_key),
                Some(Standing::Restored) => self.caught.contains(&vote.node_key),
                None => false,
            })
    }

    /// Stops counting the votes of some keys, and counts those of others again.
    fn recount(&mut self, standings: &BTreeMap<NodeKey, Standing>) {
        let is_struck = |key: &NodeKey| standings.get(key) == Some(&Standing::Struck);
        let struck: Vec<_> = self
            .agree()
            .map(|vote| vote.node_key)
            .filter(is_struck)
            .collect();
        self.caught
            .retain(|key| standings.get(key) != Some(&Standing::Restored));
        self.caught.extend(struck);
        if self.missing() > 0 && !self.state.is_contradicted() {
            self.state = ReviewState::LacksVotes;
        } else if matches!(
            self.state,
            ReviewState::LacksVotes | ReviewState::BeyondVolunteers
        ) {
            self.state = ReviewState::Settled;
        }
    }

    fn read(row: &AnyRow) -> Result<Self> {
        // An error would block all further commits. Readers refuse such a certificate anyway.
        let cert = row.bytes_or_null("entry")?.and_then(|entry| {
            Cert::decode(&entry)
                .inspect_err(|error| tracing::error!(%error, "a stored certificate is damaged"))
                .ok()
        });
        Ok(Self {
            job: row.signed("num")?,
            task: row.number("task")?,
            state: ReviewState::read(row)?,
            is_decided: row.signed_or_null("kind")?.is_some(),
            cert: cert.map(|(_, cert)| cert),
            caught: row.json_or_null("caught")?.unwrap_or_default(),
            checks: row.json_or_null("checks")?.unwrap_or_default(),
            dissent: row.json_or_null("dissent")?.unwrap_or_default(),
            is_disproved: row.signed_or_null("is_disproved")? == Some(1),
            is_upheld: row.signed_or_null("is_upheld")? == Some(1),
            void_index: row.number_or_null("void_index")?,
        })
    }
}

/// Applies changes in their order. Without any it sends no statement.
pub(super) async fn apply(tx: &mut Tx, changes: &[(JobId, u32, ReviewChange)]) -> Result<()> {
    let tasks: Vec<_> = changes.iter().map(|(job, task, _)| (*job, *task)).collect();
    let mut reviews = load(tx, &tasks).await?;
    let mut checkers = BTreeSet::new();
    for (job, task, change) in changes {
        if let Some(review) = reviews.get_mut(&(*job, *task)) {
            review.change(change);
            checkers.extend(review.checks.iter().map(|vote| (review.job, vote.node_key)));
        }
    }
    let checkers: Vec<_> = checkers.into_iter().collect();
    for (sql, chunk) in ADD_CHECKERS.cut(tx.dialect, &checkers) {
        let mut query = sqlx::query(sql);
        for (job, key) in chunk {
            query = bind!(query, job, key, 0_i64);
        }
        query.execute(tx.conn()).await?;
    }
    save(tx, reviews).await
}

/// Forgets what was known about a decision that is deleted. The row tells readers of the old
/// result that it no longer counts.
pub(super) async fn reset(tx: &mut Tx, job: i64, task: u32) -> Result<()> {
    sql!(RESET, job, task).execute(tx.conn()).await?;
    repair::note_change(tx, job).await
}

/// Records whether a result that readers could get is void. The task must have a review.
pub(super) async fn set_void(tx: &mut Tx, job: i64, task: u32, is_void: bool) -> Result<()> {
    sql!(SET_VOID, job, task, is_void)
        .execute(tx.conn())
        .await?;
    Ok(())
}

/// Puts a certificate in doubt without a vote against it. A comparison does not replace a dispute.
pub(super) async fn contradict(
    tx: &mut Tx,
    (job, task): (i64, u32),
    state: ReviewState,
) -> Result<()> {
    sql!(CONTRADICT, job, task, state as u8)
        .execute(tx.conn())
        .await?;
    repair::note_change(tx, job).await
}

async fn load(tx: &mut Tx, tasks: &[(JobId, u32)]) -> Result<BTreeMap<(JobId, u32), Review>> {
    let mut reviews = BTreeMap::new();
    for (sql, chunk) in LOAD.cut(tx.dialect, tasks) {
        let mut query = sqlx::query(sql);
        for (job, task) in chunk {
            query = bind!(query, job, task);
        }
        for row in query.fetch_all(tx.conn()).await? {
            let review = Review::read(&row)?;
            reviews.insert((row.id("id")?, review.task), review);
        }
    }
    Ok(reviews)
}

async fn save(tx: &mut Tx, reviews: BTreeMap<(JobId, u32), Review>) -> Result<()> {
    let reviews: Vec<Review> = reviews.into_values().collect();
    let mut jobs = BTreeSet::new();
    for (sql, chunk) in SAVE.cut(tx.dialect, &reviews) {
        let mut query = sqlx::query(sql);
        for one in chunk {
            let missing = one.missing();
            let only_liars = missing > 0 && one.agree().next().is_none();
            query = bind!(
                query,
                one.job,
                one.task,
                one.stored_state() as u8,
                missing,
                only_liars
            );
            query = bind!(
                query,
                json(&one.caught),
                json(&one.checks),
                json(&one.dissent),
                one.is_disproved,
                one.is_upheld,
                one.void_index
            );
            jobs.insert(one.job);
        }
        query.execute(tx.conn()).await?;
    }
    for job in jobs {
        repair::note_change(tx, job).await?;
    }
    Ok(())
}

fn json(list: &[impl Serialize]) -> String {
    serde_json::to_string(list).expect("keys and votes always serialise")
}
