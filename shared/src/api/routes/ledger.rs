//! The public routes of the ledger. Storage nodes serve them too.

use super::Who::Anyone;
use super::rows::rows;
use super::{Raw, Request};
use crate::api::ledger::{
    BlockContent, BlocksPage, EntryView, EvidenceList, Found, NodeEntries, RestoredList,
};
use crate::ids::NodeKey;

rows! {
    for [Anyone] {
        checkpoint() = GET "ledger/checkpoint" => Raw;
        ledger_policy() = GET "ledger/policy" => Raw;
        certificate(height: u64) = GET "ledger/certificates/{height}" => Raw;
        tile(path: &str) = GET "ledger/tile/{path}" => Raw;
        blocks() = GET "ledger/blocks" => BlocksPage, query(before: u64, limit: u32);
        block(height: u64) = GET "ledger/blocks/{height}" => BlockContent;
        entry(index: u64) = GET "ledger/entries/{index}" => EntryView;
        entry_proof(index: u64) = GET "ledger/proof/{index}" => Raw;
        find_entries() = GET "ledger/find" => Found, query(hash: str, before: u64);
        node_entries(key: NodeKey) = GET "ledger/nodes/{key}" => NodeEntries,
            query(size: u64, from: u64);
        evidence() = GET "ledger/evidence" => EvidenceList;
        restored() = GET "ledger/restored" => RestoredList;
    }
}

/// One of these routes, by its path in a copy of the log, such as `tile/0/000`. Readers use the
/// same paths for a server and for a folder.
pub fn log_file(path: &str) -> Request<Raw> {
    Request::new("GET", format!("ledger/{path}"))
}
