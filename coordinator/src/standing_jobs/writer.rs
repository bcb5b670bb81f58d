//! Which standing job may publish a source: only the newest one, and none that would undo what the
//! owner has decided since signing it.

use crate::store::{OrderRecord, Store, VersionRecord, WhichSource};
use server::problem::ApiError;
use shared::ids::{OrderId, SubmitterKey};
use shared::order::{PublishedAs, SignedOrder};

/// The newer standing job that has taken over the source which `old` publishes.
pub(crate) async fn successor(
    store: &Store,
    old: &OrderRecord,
) -> Result<Option<OrderId>, ApiError> {
    let Some(name) = &old.order.publishes else {
        return Ok(None);
    };
    let writer = store.order_writing(name, old.order.submitter_key, None);
    let writer = writer.await?.filter(|writer| writer.num > old.num);
    Ok(writer.map(|writer| writer.order.id))
}

/// What a version of this standing job would undo, in words. Reach and `keep` of the newest version
/// apply to all versions.
pub(crate) async fn conflict(
    store: &Store,
    signed: &SignedOrder,
    newest: &VersionRecord,
) -> Result<Option<String>, ApiError> {
    let Some(published) = &signed.order().publishes else {
        return Ok(None);
    };
    let allowed = published.within(&newest.source);
    if allowed == *published || !store.order_precedes(signed.id(), newest.id).await? {
        return Ok(None);
    }
    let what = if allowed.reach == published.reach {
        "keeps more versions than this standing job would"
    } else {
        "is only for its readers, and this standing job would let everybody read it"
    };
    let label = newest.source.label();
    Ok(Some(format!(
        "{label} {what}; renew the standing job, so that it leaves that as it is"
    )))
}

/// The standing job whose [`conflict`] a new one would repeat. Older clients renew a standing job
/// with the reach and `keep` that it had.
pub(crate) async fn repeated_conflict(
    store: &Store,
    new: &PublishedAs,
    key: SubmitterKey,
) -> Result<Option<OrderId>, ApiError> {
    let newest = store.source_find(WhichSource::Newest(&new.name)).await?;
    let Some(newest) = newest.filter(|newest| new.within(&newest.source) != *new) else {
        return Ok(None);
    };
    let Some(old) = store.order_writing(&new.name, key, None).await? else {
        return Ok(None);
    };
    let old = SignedOrder::read(&old.order.signed).map_err(ApiError::internal)?;
    Ok(conflict(store, &old, &newest).await?.map(|_| old.id()))
}

/// The standing job from which `new` takes over, unless that has ended.
pub(crate) async fn replaced(
    store: &Store,
    new: &OrderRecord,
) -> Result<Option<OrderId>, ApiError> {
    let Some(name) = &new.order.publishes else {
        return Ok(None);
    };
    let old = store.order_writing(name, new.order.submitter_key, Some(new.num));
    let old = old.await?.filter(|old| old.end.is_none());
    Ok(old.map(|old| old.order.id))
}
