//! Finds the helper of a private sum among the storage nodes, and explains its failures to users.

use crate::sealer::StorageMembership;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::ids::AckKey;
use std::sync::Arc;
use storage_node::wire::Refusal;
use storage_node::{Link, LinkError, RemoteNode};

/// The name of the storage node with this key, and the link to it.
pub(crate) async fn find(
    policy: &StorageMembership,
    key: AckKey,
) -> Result<(String, Arc<RemoteNode>), ApiError> {
    match policy
        .nodes()
        .await?
        .into_iter()
        .find(|(_, known, _)| *known == key)
    {
        Some((name, _, Link::Remote(node))) => Ok((name, node)),
        Some((name, ..)) => Err(ApiError::new(
            ProblemCode::SumInvalid,
            format!(
                "the storage node {name} runs inside the coordinator, so it cannot be the second aggregator"
            ),
        )),
        None => Err(ApiError::new(
            ProblemCode::SumInvalid,
            "the second aggregator is not a storage node of this ledger",
        )),
    }
}

/// What a failed request to a helper means for users. It names no address.
pub(crate) enum HelperError {
    Final(String),
    Temporary(&'static str),
}

impl From<LinkError> for HelperError {
    fn from(error: LinkError) -> Self {
        match error {
            LinkError::Refused {
                refusal: Refusal::Sum(words),
                ..
            } => Self::Final(format!("the second aggregator refuses: {words}")),
            LinkError::Refused {
                refusal: Refusal::NoAggregator,
                ..
            } => Self::Temporary("the second aggregator's storage node runs without --aggregator"),
            LinkError::Refused {
                refusal: Refusal::Behind | Refusal::Wiped,
                ..
            } => Self::Temporary("the second aggregator catches up with the ledger"),
            LinkError::Unreachable { .. } => {
                Self::Temporary("the second aggregator does not answer")
            }
            error => {
                tracing::warn!(%error, "the helper of a private sum has failed");
                Self::Temporary("the second aggregator has failed; the coordinator's log says why")
            }
        }
    }
}
