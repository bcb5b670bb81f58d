//! Blocks: the committed ones, and at most one accepted block above them.

use super::{Db, Tx};
use crate::body;
use crate::error::{Result, StorageError};
use crate::wire::{self, CommitProof};
use server::query::{Columns as _, sql};
use shared::ids::Digest;
use sqlx::sqlite::SqliteRow;

/// A block without its body.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BlockRow {
    pub(crate) height: u64,
    pub(crate) first_index: u64,
    pub(crate) size: u64,
    pub(crate) header_hash: Digest,
    pub(crate) header: Vec<u8>,
    /// Ballot at which it was last accepted.
    pub(crate) ballot: u64,
    pub(crate) proof: Option<CommitProof>,
    /// The node's own cosignature line.
    pub(crate) cosignature: Option<String>,
    /// The checkpoint with the cosignatures of a quorum.
    pub(crate) certificate: Option<String>,
}

/// A newly accepted block.
#[derive(Debug)]
pub(crate) struct NewAccepted<'a> {
    pub(crate) height: u64,
    pub(crate) first_index: u64,
    pub(crate) size: u64,
    pub(crate) header_hash: Digest,
    pub(crate) ballot: u64,
    pub(crate) header: &'a [u8],
    pub(crate) body: &'a [u8],
}

/// What commits the accepted block.
#[derive(Debug)]
pub(crate) struct NewCommitted<'a> {
    pub(crate) height: u64,
    pub(crate) acks: &'a [Vec<u8>],
    pub(crate) log_note: &'a str,
    pub(crate) cosignature: &'a str,
}

macro_rules! select {
    ($rest:literal) => {
        concat!(
            "SELECT height, first_index, size, header_hash, header, ballot, acks, log_note, cosignature, certificate \
             FROM blocks ",
            $rest
        )
    };
}

const HEAD: &str = select!("WHERE committed = 1 ORDER BY height DESC LIMIT 1");
const CERTIFIED: &str =
    select!("WHERE committed = 1 AND certificate IS NOT NULL ORDER BY height DESC LIMIT 1");
const ACCEPTED: &str = select!("WHERE committed = 0");
const AT: &str = select!("WHERE height = ? AND committed = 1");
const OF: &str =
    select!("WHERE first_index <= ? AND committed = 1 ORDER BY first_index DESC LIMIT 1");
const BY_HASH: &str = select!("WHERE header_hash = ? AND committed = 1");
const BEFORE: &str = select!("WHERE height < ? AND committed = 1 ORDER BY height DESC LIMIT ?");
const BODY: &str = "SELECT body FROM block_bodies WHERE height = ?";
const DROP_ACCEPTED: &str = "DELETE FROM blocks WHERE committed = 0 AND header <> ?";
const ACCEPT: &str = "INSERT INTO blocks (height, first_index, size, header_hash, header, ballot, committed) \
     VALUES (?, ?, ?, ?, ?, ?, 0) ON CONFLICT (height) DO UPDATE SET ballot = excluded.ballot \
     WHERE committed = 0 AND header_hash = excluded.header_hash";
const ACCEPT_BODY: &str = "INSERT INTO block_bodies (height, body) VALUES (?, ?) \
     ON CONFLICT (height) DO UPDATE SET body = excluded.body";
const RAISE: &str = "UPDATE blocks SET ballot = ? WHERE height = ? AND committed = 0";
const COMMIT: &str = "UPDATE blocks SET committed = 1, acks = ?, log_note = ?, cosignature = ? \
     WHERE height = ? AND committed = 0";
const COSIGN: &str = "UPDATE blocks SET log_note = COALESCE(log_note, ?), cosignature = ? \
     WHERE height = ? AND committed = 1";
const CERTIFY: &str = "UPDATE blocks SET certificate = ? WHERE height = ? AND committed = 1";

fn of_row(row: &SqliteRow) -> Result<BlockRow> {
    let height = row.number("height")?;
    let header_hash = row.digest("header_hash")?;
    let acks = row.bytes_or_null("acks")?;
    let proof = match (acks, row.string_or_null("log_note")?) {
        (Some(acks), Some(log_note)) => Some(CommitProof {
            height,
            header_hash,
            acks: wire::decode_acks(&acks).map_err(|_| StorageError::Corrupt("acks"))?,
            log_note,
        }),
        _ => None,
    };
    Ok(BlockRow {
        height,
        first_index: row.number("first_index")?,
        size: row.number("size")?,
        header_hash,
        header: row.bytes("header")?,
        ballot: row.number("ballot")?,
        proof,
        cosignature: row.string_or_null("cosignature")?,
        certificate: row.string_or_null("certificate")?,
    })
}

impl Db {
    /// The last committed block.
    pub(crate) async fn head(&self) -> Result<Option<BlockRow>> {
        let row = sqlx::query(HEAD).fetch_optional(&self.reader).await?;
        row.as_ref().map(of_row).transpose()
    }

    /// The last block whose checkpoint has a quorum of cosignatures.
    pub(crate) async fn certified(&self) -> Result<Option<BlockRow>> {
        let row = sqlx::query(CERTIFIED).fetch_optional(&self.reader).await?;
        row.as_ref().map(of_row).transpose()
    }

    /// The accepted block above the committed ones.
    pub(crate) async fn accepted(&self) -> Result<Option<BlockRow>> {
        let row = sqlx::query(ACCEPTED).fetch_optional(&self.reader).await?;
        row.as_ref().map(of_row).transpose()
    }

    /// The committed block of this height.
    pub(crate) async fn block(&self, height: u64) -> Result<Option<BlockRow>> {
        let row = sql!(AT, height).fetch_optional(&self.reader).await?;
        row.as_ref().map(of_row).transpose()
    }

    /// The committed block that holds this entry, which may be the block's header.
    pub(crate) async fn block_of(&self, index: u64) -> Result<Option<BlockRow>> {
        let row = sql!(OF, index).fetch_optional(&self.reader).await?;
        let block = row.as_ref().map(of_row).transpose()?;
        Ok(block.filter(|block| index < block.size))
    }

    /// The committed block with this header.
    pub(crate) async fn block_by_hash(&self, hash: Digest) -> Result<Option<BlockRow>> {
        let row = sql!(BY_HASH, hash).fetch_optional(&self.reader).await?;
        row.as_ref().map(of_row).transpose()
    }

    /// Committed blocks below a height, newest first.
    pub(crate) async fn blocks_before(&self, height: u64, limit: u32) -> Result<Vec<BlockRow>> {
        let rows = sql!(BEFORE, height, limit).fetch_all(&self.reader).await?;
        rows.iter().map(of_row).collect()
    }

    /// All entries of a block, the header last. They are not compared with their hashes.
    pub(crate) async fn entries(&self, height: u64) -> Result<Vec<Vec<u8>>> {
        let body = self.body(height).await?;
        let entries = body.and_then(|body| body::decode(&body));
        entries.ok_or_else(|| StorageError::Damaged {
            what: format!("block {height}"),
        })
    }

    /// The encoded body of a block, unchecked.
    pub(crate) async fn body(&self, height: u64) -> Result<Option<Vec<u8>>> {
        let row = sql!(BODY, height).fetch_optional(&self.reader).await?;
        row.map(|row| row.bytes("body")).transpose()
    }
}

impl Tx {
    /// Stores the block above the committed ones. It replaces another one that is only accepted.
    pub(crate) async fn accept(&mut self, new: &NewAccepted<'_>) -> Result<()> {
        sql!(DROP_ACCEPTED, new.header).execute(self.conn()).await?;
        let accept = sql!(
            ACCEPT,
            new.height,
            new.first_index,
            new.size,
            new.header_hash,
            new.header,
            new.ballot
        );
        if accept.execute(self.conn()).await?.rows_affected() != 1 {
            // The caller knows the head. If this height is committed already, another process
            // writes here.
            return Err(StorageError::Corrupt("blocks"));
        }
        let body = sql!(ACCEPT_BODY, new.height, new.body);
        body.execute(self.conn()).await?;
        Ok(())
    }

    /// Raises the ballot of the accepted block.
    pub(crate) async fn raise_ballot(&mut self, height: u64, ballot: u64) -> Result<()> {
        sql!(RAISE, ballot, height).execute(self.conn()).await?;
        Ok(())
    }

    /// Marks the accepted block as committed.
    pub(crate) async fn commit_block(&mut self, new: &NewCommitted<'_>) -> Result<()> {
        let commit = sql!(
            COMMIT,
            wire::encode_acks(new.acks),
            new.log_note,
            new.cosignature,
            new.height
        );
        if commit.execute(self.conn()).await?.rows_affected() != 1 {
            return Err(StorageError::Corrupt("blocks"));
        }
        Ok(())
    }

    /// Stores the node's cosignature line for a committed block.
    pub(crate) async fn put_cosignature(
        &mut self,
        height: u64,
        log_note: &str,
        line: &str,
    ) -> Result<()> {
        let cosign = sql!(COSIGN, log_note, line, height);
        cosign.execute(self.conn()).await?;
        Ok(())
    }

    /// Stores the checkpoint of a committed block with the cosignatures of a quorum.
    pub(crate) async fn put_certificate(&mut self, height: u64, certificate: &str) -> Result<()> {
        let certify = sql!(CERTIFY, certificate, height);
        certify.execute(self.conn()).await?;
        Ok(())
    }
}
