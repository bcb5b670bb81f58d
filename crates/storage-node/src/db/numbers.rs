//! The enums that the database stores as numbers, and their names for SQL. Released databases have
//! these numbers, so a variant keeps its own for ever.

use server::sql_names::Name;

/// `blobs.gone`.
enum BlobState {
    Present = 0,
    /// Nobody had its bytes when this node took the block that names it.
    Missing = 1,
    /// It was deleted on request, so the node does not look for it.
    Deleted = 2,
}

/// `jobs.files` and `orders.files`, if the common file is a file list. Otherwise they are 0.
#[derive(Debug, Clone, Copy)]
pub(super) enum FileListState {
    Incomplete = 1,
    /// This node has had all its chunks.
    Complete = 2,
}

pub(super) const NAMES: &[Name] = server::sql_names! {
    BlobState { Present, Missing, Deleted }
    FileListState { Incomplete, Complete }
};

/// Replaces the [`NAMES`] in braces by their numbers.
macro_rules! named {
    ($sql:expr) => {
        server::sql_with_names!($crate::db::numbers::NAMES; $sql)
    };
}
pub(super) use named;
