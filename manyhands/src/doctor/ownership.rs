//! Judges servers that do not own their blob stores: copies, and those that a copy has replaced.

use super::checks::Severity;
use shared::api::health::UnownedBlobStore;

/// A verdict, what was found and the advice: once for all copies, and once for all former owners.
pub(super) fn judge(stores: &[UnownedBlobStore]) -> Vec<(Severity, String, &'static str)> {
    let kinds = [
        (
            false,
            Severity::Warning,
            "restored or copied, so deletions in the blob store stay pending",
            "In a rehearsal, no action is needed. If the copy replaces the original, stop it and run its command once with --take-over-blobs.",
        ),
        (
            true,
            Severity::Failed,
            "the blob store was handed over to a copy, so nothing large can be stored",
            "Stop this server, and use the copy that has taken over.",
        ),
    ];
    let judged = kinds.into_iter();
    let judged = judged.filter_map(|(was_handed_over, verdict, fault, advice)| {
        let servers = stores
            .iter()
            .filter(|store| store.was_handed_over == was_handed_over);
        let names = servers.map(|store| match &store.storage_node {
            Some(name) => format!("storage node {name}"),
            None => "the coordinator".to_owned(),
        });
        let names = names.collect::<Vec<_>>().join(", ");
        (!names.is_empty()).then(|| (verdict, format!("{names}: {fault}"), advice))
    });
    judged.collect()
}
