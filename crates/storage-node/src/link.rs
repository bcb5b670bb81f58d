//! One interface to a storage node, in this process or elsewhere, for leaders and other storage
//! nodes.

use super::error::{LinkError, StorageError};
use super::node::StorageNode;
use super::remote::RemoteNode;
use super::wire::{
    Append, AppendAnswer, Approval, Blocks, CommitProof, Committed, Delete, Deleted, Heartbeat,
    HeartbeatAnswer, Identity, IsApproved, Missing, Prepare, PrepareAnswer, PutBlobs, ReadBlocks,
    StoreOwnership, WhichMissing,
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::Deserialize;
use shared::api::problem::Problem;
use shared::api::status::Status;
use shared::ids::{AckKey, Digest, JobId, SubmitterKey, UnixMs};
use shared::ledger::feature;
use std::sync::Arc;

/// Prefix of the public routes of the ledger.
const LEDGER: &str = "/api/v1/ledger/";
/// Route that says whether a storage node can do its work.
const READY: &str = "/readyz";
/// Route that says, among others, which features of the ledger a storage node knows.
const STATUS: &str = "/api/v1/status";

/// The part of a status that leaders read.
#[derive(Debug, Deserialize)]
struct Features {
    /// The first release omits it.
    #[serde(default)]
    ledger_features: Vec<String>,
}

/// A storage node; cheap to clone.
#[derive(Debug, Clone)]
pub enum Link {
    /// In this process.
    Embedded(Arc<StorageNode>),
    /// In another process, over HTTP.
    Remote(Arc<RemoteNode>),
    /// It belongs in this process, but cannot be opened. Every request fails as unreachable.
    Keyless(Arc<KeylessNode>),
}

/// An embedded storage node whose keys are lost or unreadable.
#[derive(Debug)]
pub struct KeylessNode {
    pub name: String,
    /// As the policy names it.
    pub ack_key: AckKey,
    /// What is wrong with its keys.
    pub reason: String,
}

impl KeylessNode {
    fn unreachable<T>(&self) -> Result<T> {
        Err(LinkError::Unreachable {
            node: self.name.clone(),
            reason: self.reason.clone(),
        })
    }
}

type Result<T> = std::result::Result<T, LinkError>;
/// Boxed so that a storage node's code is compiled once, in this crate. The body of an `async fn`
/// is compiled again in each crate that awaits it.
type Answer<'a, T> = BoxFuture<'a, Result<T>>;

impl Link {
    /// The node's name in the policy, or its address.
    pub fn label(&self) -> &str {
        match self {
            Self::Embedded(node) => node.name(),
            Self::Remote(node) => node.label(),
            Self::Keyless(node) => &node.name,
        }
    }

    /// The key that signs the node's answers, if known.
    pub fn ack_key(&self) -> Option<AckKey> {
        match self {
            Self::Embedded(node) => Some(node.ack_key()),
            Self::Remote(node) => node.ack_key(),
            Self::Keyless(node) => Some(node.ack_key),
        }
    }

    pub fn identity(&self) -> Answer<'_, Identity> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => Ok(node.identity()),
                Self::Remote(node) => node.identity().await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Why the node cannot do its work although it answers, in a few words.
    pub fn error(&self) -> BoxFuture<'_, Option<String>> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => node.check_writable().await.err().map(str::to_owned),
                Self::Remote(node) => {
                    let read = node.read_public(READY).await.ok()?;
                    // Older storage nodes do not have this route.
                    if read.status != 503 {
                        return None;
                    }
                    let problem = serde_json::from_slice::<Problem>(&read.body);
                    let detail =
                        problem.map_or_else(|_| "it is not ready".to_owned(), |said| said.detail);
                    Some(detail.trim().to_owned())
                }
                Self::Keyless(node) => Some(node.reason.clone()),
            }
        })
    }

    /// Features of the ledger that the node knows, of [`feature::KNOWN`]. Fails as long as the node
    /// has no ledger.
    pub fn ledger_features(&self) -> Answer<'_, Vec<String>> {
        Box::pin(async move {
            match self {
                // If its keys come back, it runs in this process again.
                Self::Embedded(_) | Self::Keyless(_) => Ok(feature::known()),
                Self::Remote(node) => {
                    let read = node.read_public(STATUS).await?;
                    match serde_json::from_slice::<Features>(&read.body) {
                        Ok(status) if read.status == 200 => Ok(status.ledger_features),
                        _ => Err(LinkError::BadAnswer {
                            node: node.label().to_owned(),
                            reason: format!("{STATUS} with status {} is none", read.status),
                        }),
                    }
                }
            }
        })
    }

    /// The clock of a node elsewhere, if it answers.
    pub fn clock(&self) -> BoxFuture<'_, Option<UnixMs>> {
        Box::pin(async move {
            let Self::Remote(node) = self else {
                return None;
            };
            let read = node.read_public(STATUS).await.ok()?;
            let status = serde_json::from_slice::<Status>(&read.body).ok()?;
            Some(status.server_time_ms)
        })
    }

    /// Whether the node owns its blob store.
    pub fn store_ownership(&self) -> Answer<'_, StoreOwnership> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.store_ownership().await),
                Self::Remote(node) => node.ask("ownership", &()).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Tells the node when this coordinator took over from another copy of itself, and asks whether
    /// a copy has taken over since. Embedded nodes have no other coordinator, and nodes up to
    /// release 0.3.0 cannot tell.
    pub fn is_replaced(&self, handover: UnixMs) -> Answer<'_, bool> {
        Box::pin(async move {
            let Self::Remote(node) = self else {
                return Ok(false);
            };
            match node.ask("handover", &handover).await {
                Err(error) if error.is_unknown_request() => Ok(false),
                answer => answer.map(|newest: UnixMs| newest > handover),
            }
        })
    }

    /// Whether the node's operator has approved a policy.
    pub fn is_approved<'a>(&'a self, question: &'a IsApproved) -> Answer<'a, Approval> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => Ok(Approval {
                    approved: node.approved(question.policy_sha256),
                }),
                Self::Remote(node) => node.ask("approved", question).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// What the node has promised and accepted, for a wiped node that recovers. Unlike PREPARE,
    /// this promises nothing.
    pub fn promised(&self) -> Answer<'_, PrepareAnswer> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.promised().await),
                Self::Remote(node) => node.ask("promised", &()).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    pub fn prepare<'a>(&'a self, prepare: &'a Prepare) -> Answer<'a, PrepareAnswer> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.prepare(prepare.clone()).await),
                Self::Remote(node) => node.ask("prepare", prepare).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    pub fn append<'a>(&'a self, append: &'a Arc<Append>) -> Answer<'a, AppendAnswer> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.append(append.clone()).await),
                Self::Remote(node) => node.ask("append", append.as_ref()).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    pub fn commit<'a>(&'a self, proof: &'a CommitProof) -> Answer<'a, Committed> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.commit(proof).await),
                Self::Remote(node) => node.ask("commit", proof).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Has the node cosign the head again.
    pub fn heartbeat<'a>(&'a self, heartbeat: &'a Heartbeat) -> Answer<'a, HeartbeatAnswer> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.heartbeat(heartbeat).await),
                Self::Remote(node) => node.ask("heartbeat", heartbeat).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Which of these blobs the node lacks.
    pub fn which_missing<'a>(&'a self, question: &'a WhichMissing) -> Answer<'a, Missing> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => {
                    let blobs = inside(node, node.blobs.missing(&question.blobs).await)?;
                    Ok(Missing { blobs })
                }
                Self::Remote(node) => node.ask("missing", question).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    pub fn put_blob(&self, sha256: Digest, bytes: Vec<u8>) -> Answer<'_, ()> {
        Box::pin(async move {
            let bytes = Bytes::from(bytes);
            match self {
                Self::Embedded(node) => inside(node, node.blobs.put_bytes(sha256, bytes).await),
                Self::Remote(node) => node.put_blob(sha256, bytes).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Stores blobs that fit into one message together.
    pub fn put_blobs(&self, blobs: Vec<Vec<u8>>) -> Answer<'_, ()> {
        Box::pin(async move {
            let remote = match self {
                Self::Embedded(node) => return inside(node, node.blobs.put_all(&blobs).await),
                Self::Remote(node) => node,
                Self::Keyless(node) => return node.unreachable(),
            };
            let request = PutBlobs { blobs };
            match remote.ask("put", &request).await {
                Err(error) if error.is_unknown_request() => {}
                answer => return answer,
            }
            for blob in request.blobs {
                remote.put_blob(Digest::of(&blob), blob.into()).await?;
            }
            Ok(())
        })
    }

    pub fn delete<'a>(&'a self, request: &'a Delete) -> Answer<'a, Deleted> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.delete(request).await),
                Self::Remote(node) => node.ask("delete", request).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Reads a blob and checks its hash. `None` when the node does not have it.
    pub fn read_blob(&self, sha256: Digest) -> Answer<'_, Option<Vec<u8>>> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.blobs.read(sha256).await),
                Self::Remote(node) => node.read_blob(sha256).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Certificate of a block that holds a Policy, from a public route. It is not verified.
    pub fn certificate(&self, height: u64) -> Answer<'_, Option<String>> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.certificates.of_policy(height).await),
                Self::Remote(node) => public_text(node, &format!("certificates/{height}")).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// The newest checkpoint, from a public route. It is not verified.
    pub fn checkpoint(&self) -> Answer<'_, Option<String>> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.log.checkpoint().await),
                Self::Remote(node) => public_text(node, "checkpoint").await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Gives the node the signed notices of a restored ledger, which it publishes. Nodes of earlier
    /// releases do not know this request.
    pub fn note_restored<'a>(&'a self, signed: &'a [Vec<u8>]) -> Answer<'a, ()> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.notices.keep(signed).await),
                Self::Remote(node) => node.ask("restored", &signed).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Tells the node for each of these keys whether it is stolen. An embedded node serves
    /// submitters while its coordinator is down. Nodes up to release 0.5.0 do not know this request.
    pub fn note_stolen_keys<'a>(&'a self, marks: &'a [(SubmitterKey, bool)]) -> Answer<'a, ()> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.db().note_stolen_keys(marks).await),
                Self::Remote(node) => node.ask("stolen", &marks).await,
                // Without its keys it cannot be started.
                Self::Keyless(_) => Ok(()),
            }
        })
    }

    /// Gives the node signed notes on the ends of jobs. Nodes up to release 0.6.0 know neither this
    /// request nor the next.
    pub fn keep_job_ends<'a>(&'a self, notes: &'a [(JobId, Vec<u8>)]) -> Answer<'a, ()> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.db().keep_job_ends(notes).await),
                Self::Remote(node) => node.ask("ended", &notes).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Reads the notes on the next jobs, in the order of their ids. Empty after the last one.
    pub fn job_ends(&self, after: JobId) -> Answer<'_, Vec<Vec<u8>>> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.db().job_ends(after).await),
                Self::Remote(node) => node.ask("ends", &after).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }

    /// Reads committed blocks in order.
    pub fn read_blocks<'a>(&'a self, question: &'a ReadBlocks) -> Answer<'a, Blocks> {
        Box::pin(async move {
            match self {
                Self::Embedded(node) => inside(node, node.log.blocks(question.from).await),
                Self::Remote(node) => node.ask("blocks", question).await,
                Self::Keyless(node) => node.unreachable(),
            }
        })
    }
}

/// Reads a public text. `None` when the node does not have it.
async fn public_text(node: &RemoteNode, path: &str) -> Result<Option<String>> {
    let read = node.read_public(&format!("{LEDGER}{path}")).await?;
    let is_there = read.status == 200;
    Ok(is_there.then(|| String::from_utf8_lossy(&read.body).into_owned()))
}

fn inside<T>(node: &StorageNode, answer: std::result::Result<T, StorageError>) -> Result<T> {
    answer.map_err(|error| {
        let node = node.name().to_owned();
        match error {
            StorageError::Refused(refusal) => LinkError::Refused { node, refusal },
            error => LinkError::Failed { node, error },
        }
    })
}
