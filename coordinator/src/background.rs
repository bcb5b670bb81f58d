//! Work that no request waits for. Each loop runs for as long as this coordinator leads, and keeps
//! its progress in the database, so that the next leader continues it.

pub(crate) mod blob_health;
pub(crate) mod deletions;
mod failure_limits;
pub(crate) mod history;
mod holds;
pub(crate) mod job_ends;
pub(crate) mod stolen_keys;
pub(crate) mod stopping;
pub(crate) mod sums;

use crate::hub::Hub;
use crate::sealer::StorageMembership;
use crate::space::{Accounts, Ballast, Room};
use crate::store::{Lease, Store};
use deletions::{Deleting, TakeDown};
use platform::clock::Clock;
use shared::api::quotas::Quota;
use shared::crypto::SecretKey;
use shared::ids::ChainId;
use tokio::sync::{Mutex, Notify};

/// The parts of the coordinator that the loops use.
pub(crate) struct Context<'a> {
    pub(crate) store: &'a Store,
    pub(crate) hub: &'a Hub,
    pub(crate) lease: &'a Lease,
    pub(crate) clock: &'a Clock,
    pub(crate) chain: ChainId,
    pub(crate) leader: &'a SecretKey,
    pub(crate) policy: &'a StorageMembership,
    pub(crate) keep_days: u32,
    /// The quota of keys without one of their own.
    pub(crate) quota: Quota,
    pub(crate) accounts: &'a Accounts,
    pub(crate) room: &'a Room,
    pub(crate) ballast: Option<&'a Ballast>,
    pub(crate) deleting: &'a Deleting,
    /// Notified when a question of a private sum has work to do.
    pub(crate) sums_due: &'a Notify,
    /// Locked while the list of stolen keys is sent, so that an older list cannot overtake it.
    pub(crate) telling_stolen_keys: &'a Mutex<()>,
    pub(crate) told_job_ends: &'a Mutex<job_ends::Told>,
}

/// Runs all loops. Never returns.
pub(crate) async fn run(cx: &Context<'_>, sources: &impl TakeDown) {
    tokio::join!(
        holds::watch(cx),
        Box::pin(failure_limits::watch(cx)),
        Box::pin(blob_health::watch(cx)),
        deletions::work(cx, sources),
        stolen_keys::work(cx),
        Box::pin(job_ends::work(cx)),
        sums::work(cx),
        history::record(cx),
    );
}
