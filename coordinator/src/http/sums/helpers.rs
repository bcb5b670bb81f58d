//! Storage nodes as second aggregators (`GET helpers`).

use super::super::{Api, ApiError};
use super::invalid;
use crate::background::sums::helpers::HelperError;
use axum::Json;
use axum::extract::State;
use futures_util::future::join_all;
use shared::api::Page;
use shared::api::problem::ProblemCode;
use shared::sum::Helper;
use std::sync::Arc;
use std::time::Duration;
use storage_node::Link;

/// Time for a storage node to say whether it serves as a helper.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Storage nodes that serve as the second aggregator of private sums, and answer now.
///
/// Those inside the coordinator never do. The list has one page.
#[utoipa::path(get, path = "/api/v1/helpers", tag = "sums", responses((status = 200, body = Page<Helper>)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
) -> Result<Json<Page<Helper>>, ApiError> {
    let mut slot = api.sums.helpers.slot((), 1, api.clock.steady_ms()).await;
    if !slot.is_recent(api.clock.steady_ms()) {
        let asked = api
            .policy
            .nodes()
            .await?
            .into_iter()
            .map(|(name, key, link)| async move {
                let Link::Remote(node) = link else {
                    return None;
                };
                tokio::time::timeout(TIMEOUT, node.check_is_helper())
                    .await
                    .ok()?
                    .ok()?;
                Some(Helper {
                    name,
                    url: node.label().to_owned(),
                    key,
                })
            });
        slot.value = join_all(asked).await.into_iter().flatten().collect();
        slot.set_made(api.clock.steady_ms());
    }
    Ok(Json(Page {
        items: slot.value.clone(),
        next_page_token: String::new(),
    }))
}

impl From<HelperError> for ApiError {
    fn from(error: HelperError) -> Self {
        match error {
            HelperError::Final(words) => invalid(words),
            HelperError::Temporary(words) => Self::later(ProblemCode::Busy, 1, words),
        }
    }
}
