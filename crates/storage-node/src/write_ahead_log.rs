//! Damaged SQLite write-ahead logs. SQLite reads its log up to the first frame with a wrong
//! checksum and ignores the rest. That is right for a torn last write, which was never
//! acknowledged. One flipped bit further up would silently drop acknowledged blocks and promises.
//! In the very last transaction it cannot be told from a torn write.

/// Header sizes of the log and of each frame, bytes.
const HEADER: usize = 32;
const FRAME_HEADER: usize = 24;
/// Page size in bytes: SQLite's default.
const PAGE: usize = 4096;
const FRAME: usize = FRAME_HEADER + PAGE;
/// First bytes of a log whose checksums use big-endian words. Otherwise they are little-endian.
const BIG_ENDIAN: [u8; 4] = 0x377f_0683_u32.to_be_bytes();

type Sums = (u32, u32);

/// Whether SQLite would stop reading the log before its last transaction.
pub(super) fn is_damaged(log: &[u8]) -> bool {
    let Some((header, frames)) = log.split_first_chunk::<HEADER>() else {
        return false;
    };
    let (frames, _) = frames.as_chunks::<FRAME>();
    let Some(first) = frames.first() else {
        return false;
    };
    // After a checkpoint SQLite begins again at the start of the file, with a new header, which is
    // synced first, and new salts. Older frames remain behind the new ones.
    let is_big = header.starts_with(&BIG_ENDIAN);
    let (head, salts) = (header.get(..24), header.get(16..24));
    let sums = head.map(|head| sum(head, (0, 0), is_big));
    if sums != sums_in(header, 24) {
        // One flipped bit leaves at least one of the two salts intact. If neither fits the first
        // frame, a new header was being written.
        let is_of_first = (16..24).step_by(4).any(|at| {
            let salt = header.get(at..at + 4);
            salt == first.get(at - 8..at - 4)
        });
        return is_of_first && frames.iter().any(is_commit);
    }
    let good = count_good(frames, salts, sums.unwrap_or_default(), is_big);
    let behind = frames.iter().skip(good);
    let commits = behind.filter(|frame| frame.get(8..16) == salts && is_commit(frame));
    // The transaction with the bad frame has a commit frame too.
    commits.count() > 1
}

/// How many frames SQLite would read.
fn count_good(frames: &[[u8; FRAME]], salts: Option<&[u8]>, mut sums: Sums, is_big: bool) -> usize {
    let is_good = |frame: &&[u8; FRAME]| {
        let (place, page) = (frame.get(..8), frame.get(FRAME_HEADER..));
        let (Some(place), Some(page)) = (place, page) else {
            return false;
        };
        sums = sum(page, sum(place, sums, is_big), is_big);
        frame.get(8..16) == salts && sums_in(*frame, 16) == Some(sums)
    };
    frames.iter().take_while(is_good).count()
}

/// Whether a frame ends a transaction: only then does it hold the database's size in pages.
fn is_commit(frame: &[u8; FRAME]) -> bool {
    frame.get(4..8).is_some_and(|pages| pages != [0; 4])
}

fn sums_in(bytes: &[u8], at: usize) -> Option<Sums> {
    let word = |at: usize| Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?));
    Some((word(at)?, word(at + 4)?))
}

/// SQLite's checksum over pairs of words.
fn sum(bytes: &[u8], sums: Sums, is_big: bool) -> Sums {
    let word = |bytes: [u8; 4]| {
        if is_big {
            u32::from_be_bytes(bytes)
        } else {
            u32::from_le_bytes(bytes)
        }
    };
    let (words, _) = bytes.as_chunks::<4>();
    let (pairs, _) = words.as_chunks::<2>();
    pairs.iter().fold(sums, |(one, two), [first, second]| {
        let one = one.wrapping_add(word(*first)).wrapping_add(two);
        let two = two.wrapping_add(word(*second)).wrapping_add(one);
        (one, two)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode};
    use sqlx::{ConnectOptions as _, Connection as _};

    /// Write-ahead log of a new database after single inserts. It is restarted before each round
    /// but the first.
    async fn log_of(name: &str, rows: usize, rounds: usize) -> Vec<u8> {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join(name);
        let options = SqliteConnectOptions::new()
            .filename(&path)
            .create_if_missing(true)
            .journal_mode(SqliteJournalMode::Wal);
        let mut connection = options.connect().await.unwrap();
        let mut run = async |sql: &'static str| {
            sqlx::query(sql).execute(&mut connection).await.unwrap();
        };
        run("CREATE TABLE t (a BLOB)").await;
        for round in 0..rounds {
            if round > 0 {
                run("PRAGMA wal_checkpoint(RESTART)").await;
            }
            for _ in 0..rows / (round + 1) {
                run("INSERT INTO t VALUES (randomblob(5000))").await;
            }
        }
        let log = std::fs::read(format!("{}-wal", path.display())).unwrap();
        connection.close().await.unwrap();
        log
    }

    #[tokio::test]
    async fn a_whole_log_and_one_that_was_torn_at_its_end_are_not_damaged() {
        for rounds in [1, 2] {
            let log = log_of(&format!("whole{rounds}"), 6, rounds).await;
            assert!(!is_damaged(&log));
            if rounds == 1 {
                for torn in [1, 3000, FRAME_HEADER + PAGE] {
                    assert!(!is_damaged(&log[..log.len() - torn]));
                }
            }
        }
        assert!(!is_damaged(&[]));
        assert!(!is_damaged(&[0; 100]));
    }

    #[tokio::test]
    async fn one_flipped_bit_before_the_last_transaction_is_noticed_wherever_it_is() {
        let mut log = log_of("flipped", 6, 1).await;
        let last = 3 * (FRAME_HEADER + PAGE);
        for at in (0..log.len() - last).step_by(101).chain(0..HEADER) {
            log[at] ^= 4;
            assert!(is_damaged(&log), "{at}");
            log[at] ^= 4;
        }
    }
}
