//! An embedded storage node that `manyhands storage` starts while its coordinator is down, so that
//! submitters can read their results.
//!
//! The node shares its large blobs with the other embedded nodes, whose databases it does not see.
//! It therefore only serves reads: it claims, deletes and repairs nothing.

use crate::db::{Db, Objects};
use crate::keys::DATABASE;
use crate::opening;
use crate::serve::StorageConfig;
use anyhow::{Context as _, Result, bail, ensure};
use platform::data_dir::DataDir;
use server::blob_store::Location;
use shared::ids::{AckKey, LeaderKey, UnixMs};
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::path::PathBuf;

/// The store of the embedded nodes, inside the place that a coordinator's `--blobs` names.
pub const SHARED_BLOBS: &str = "storage";

/// What an embedded node's database says about it.
#[derive(Debug)]
pub(super) struct EmbeddedNode {
    pub(super) name: String,
    /// The leader in the ledger's first policy.
    founder: LeaderKey,
    /// Where the coordinator last had its blobs, unless that was the default.
    blobs: Option<String>,
    has_large_blobs: bool,
}

/// The owner that the shared store of this ledger's embedded nodes names.
pub fn shared_blobs_owner(founder: LeaderKey) -> String {
    format!("storage nodes of {founder}")
}

impl EmbeddedNode {
    /// `None` unless a policy of the node's ledger lists it without an address.
    pub(super) async fn find(data: &DataDir, now: UnixMs) -> Result<Option<Self>> {
        if !data.join(DATABASE).exists() {
            return Ok(None);
        }
        // The name is only needed to sign.
        let (db, keys, _) = opening::open(data, "unknown", now).await?;
        let found = Self::read(&db, keys.ack.ack_key()).await;
        db.close().await;
        found
    }

    async fn read(db: &Db, key: AckKey) -> Result<Option<Self>> {
        let policies = db.policies().await?;
        let newest_seat = policies.iter().rev().find_map(|one| seat_in(one, key));
        let (Some(first), Some((name, None))) = (policies.first(), newest_seat) else {
            return Ok(None);
        };

        Ok(Some(Self {
            name,
            founder: first.leader_key,
            blobs: db.named_blob_store().await?,
            has_large_blobs: db.has_objects().await?,
        }))
    }

    /// Refuses the options that have no effect on a node that only serves reads.
    pub(super) fn check_options(&self, config: &StorageConfig) -> Result<()> {
        let is_renamed = config.name.as_ref().is_some_and(|name| *name != self.name);
        let options = [
            ("--name", is_renamed),
            ("--ca", config.ca.is_some()),
            ("--keep-days", config.keep_days.is_some()),
            ("--declare-restored", config.declare_restored),
            ("--aggregator", config.is_aggregator),
        ];
        if let Some((option, _)) = options.iter().find(|(_, is_given)| *is_given) {
            bail!(
                "{} is an embedded storage node, which only serves results without its coordinator; omit {option}",
                self.name
            );
        }
        Ok(())
    }

    /// Opens the shared blobs. Here `--blobs` means what it means to the coordinator.
    pub(super) async fn objects(&self, config: &StorageConfig) -> Result<Objects> {
        let location = match (&config.blobs, &self.blobs) {
            (Some(named), _) => named.join(SHARED_BLOBS),
            (None, Some(bucket)) if bucket.starts_with("s3://") => bail!(
                "the blobs of this embedded storage node are in {bucket}; give the coordinator's --blobs and --s3-… options"
            ),
            (None, Some(folder)) => Location::Folder(PathBuf::from(folder)),
            (None, None) => {
                let directory = config.data.canonicalize()?;
                let nodes = directory.parent();
                Location::beside(nodes.context("the data directory has no parent")?)
            }
        };

        let not_there = || {
            format!(
                "the blobs of this embedded storage node are not in {location}; give the coordinator's --blobs"
            )
        };
        // Opening would make the folder. Versions before 0.3.0 had all blobs in the database.
        if location.folder().is_some_and(|folder| !folder.is_dir()) {
            ensure!(!self.has_large_blobs, not_there());
            return Objects::read_only(&Location::Folder(config.data.clone()));
        }

        let objects = Objects::read_only(&location)?;
        let owner = shared_blobs_owner(self.founder);
        let is_ours = objects.store().is_claimed_by(&owner).await?;
        ensure!(is_ours || !self.has_large_blobs, not_there());
        Ok(objects)
    }
}

/// The name and address of the node with this key, if the policy lists it.
fn seat_in(policy: &PolicyEntry, key: AckKey) -> Option<(String, Option<String>)> {
    let place = policy.ack.iter().position(|member| member.ack_key == key)?;
    let text = QuorumPolicy::parse(&policy.text).ok()?;
    let witness = text.witnesses().get(place)?;
    Some((witness.name.clone(), witness.url.clone()))
}
