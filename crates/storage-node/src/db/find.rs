//! Finds jobs, nodes, modules and blocks of the committed log by their hashes.

use super::Db;
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::{Digest, NodeKey};
use sqlx::sqlite::SqliteRow;
use std::ops::Range;

const JOB: &str = "SELECT idx, done_idx FROM jobs WHERE id = ?";
const MODULE: &str =
    "SELECT idx FROM programs WHERE module_sha256 = ? AND idx < ? ORDER BY idx DESC LIMIT ?";
const PROGRAM: &str = "SELECT idx, withdrawn FROM programs WHERE name = ? AND version = ?";
const PROGRAM_OF: &str = "SELECT name || '@' || version AS program FROM programs WHERE module_sha256 = ? AND manifest_sha256 = ? \
     ORDER BY idx LIMIT 1";
const BEGINNING: &str = "SELECT id AS hash FROM jobs WHERE id BETWEEN ?1 AND ?2 \
     UNION SELECT header_hash FROM blocks WHERE committed = 1 AND header_hash BETWEEN ?1 AND ?2 \
     UNION SELECT module_sha256 FROM programs WHERE module_sha256 BETWEEN ?1 AND ?2 \
     UNION SELECT node_key FROM nodes WHERE node_key BETWEEN ?1 AND ?2 LIMIT ?3";
const NODE: &str = "SELECT e.idx FROM node_entries e JOIN nodes n ON n.num = e.node \
     WHERE n.node_key = ? AND e.idx < ? ORDER BY e.idx DESC LIMIT ?";
const NODE_IN_RANGE: &str = "SELECT e.idx FROM node_entries e JOIN nodes n ON n.num = e.node \
     WHERE n.node_key = ? AND e.idx >= ? AND e.idx < ? ORDER BY e.idx LIMIT ?";
const NODE_VOIDS: &str = "SELECT v.idx FROM voids v WHERE v.idx > ?2 AND v.cert_idx >= ?2 AND v.cert_idx < ?3 \
     AND EXISTS (SELECT 1 FROM node_entries e JOIN nodes n ON n.num = e.node \
     WHERE n.node_key = ?1 AND e.idx = v.cert_idx)";

impl Db {
    /// Known hashes from `first` to `last`, at most `limit` of them.
    pub(crate) async fn hashes_between(
        &self,
        first: Digest,
        last: Digest,
        limit: u32,
    ) -> Result<Vec<Digest>> {
        let query = sql!(BEGINNING, first, last, limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("hash")).collect()
    }

    /// Indexes of a job's entry and of its Done.
    pub(crate) async fn find_job(&self, id: Digest) -> Result<Option<(u64, Option<u64>)>> {
        let row = sql!(JOB, id).fetch_optional(&self.reader).await?;
        row.map(|row| Ok((row.number("idx")?, row.number_or_null("done_idx")?)))
            .transpose()
    }

    /// Indexes below `before` of programs with this module, newest first.
    pub(crate) async fn find_module(
        &self,
        module: Digest,
        before: u64,
        limit: u32,
    ) -> Result<Vec<u64>> {
        let query = sql!(MODULE, module, before, limit);
        indexes(&query.fetch_all(&self.reader).await?)
    }

    /// Index of a program, and whether it was withdrawn.
    pub(crate) async fn find_program(
        &self,
        name: &str,
        version: &str,
    ) -> Result<Option<(u64, bool)>> {
        let query = sql!(PROGRAM, name, version);
        let row = query.fetch_optional(&self.reader).await?;
        row.map(|row| Ok((row.number("idx")?, row.flag("withdrawn")?)))
            .transpose()
    }

    /// `NAME@VERSION` of the first program with this module and manifest.
    pub(crate) async fn program_of(
        &self,
        module: Digest,
        manifest: Digest,
    ) -> Result<Option<String>> {
        let query = sql!(PROGRAM_OF, module, manifest);
        let row = query.fetch_optional(&self.reader).await?;
        row.map_or(Ok(None), |row| row.string_or_null("program"))
    }

    /// Indexes below `before` of entries about a node, newest first.
    pub(crate) async fn find_node(
        &self,
        node: Digest,
        before: u64,
        limit: u32,
    ) -> Result<Vec<u64>> {
        let query = sql!(NODE, node, before, limit);
        indexes(&query.fetch_all(&self.reader).await?)
    }

    /// The first indexes in `range` of entries about a node.
    pub(crate) async fn node_entries(
        &self,
        node: NodeKey,
        range: Range<u64>,
        limit: u32,
    ) -> Result<Vec<u64>> {
        let query = sql!(NODE_IN_RANGE, node, range.start, range.end, limit);
        indexes(&query.fetch_all(&self.reader).await?)
    }

    /// Indexes of the Voids of those Certs in `certs` that have a vote of the node.
    pub(crate) async fn node_voids(&self, node: NodeKey, certs: Range<u64>) -> Result<Vec<u64>> {
        let query = sql!(NODE_VOIDS, node, certs.start, certs.end);
        indexes(&query.fetch_all(&self.reader).await?)
    }
}

fn indexes(rows: &[SqliteRow]) -> Result<Vec<u64>> {
    rows.iter().map(|row| row.number("idx")).collect()
}
