//! Steady cuts (content-defined chunking): the content decides where a chunk ends. Soon after an
//! edited place the cuts are the same as before, so only a few chunks change.

use crate::ids::Digest;
use std::collections::VecDeque;

/// A shorter record is marked together with what is before it, because short records are often
/// equal: `yes` and `no`, for example.
const CONTEXT_BYTES: usize = 64;

/// Finds the record behind which a full chunk ends. That is the one with the lowest mark among the
/// whole records that fit and end more than a quarter of SIZE behind the beginning of the chunk. Of
/// equal marks, the last one counts. Without such a record, the chunk has all that fit.
///
/// The mark of a record is the first 8 bytes of a SHA-256: over the record, or over the last 64
/// bytes of the file's records up to its end if it is shorter.
#[derive(Debug)]
pub(super) struct SteadyCuts {
    /// A quarter of SIZE.
    least: usize,
    /// Length of the whole records since the chunk began, bytes.
    len: usize,
    /// Last bytes of the records so far.
    context: Vec<u8>,
    /// Records that can end this chunk or a later one, with ascending marks.
    ends: VecDeque<RecordEnd>,
}

#[derive(Debug)]
struct RecordEnd {
    /// Where the record ends, counted from the beginning of the chunk.
    at: usize,
    mark: [u8; 8],
}

impl SteadyCuts {
    pub(super) const fn new(size: usize) -> Self {
        Self {
            least: size / 4,
            len: 0,
            context: Vec::new(),
            ends: VecDeque::new(),
        }
    }

    /// Adds the next record of the file.
    pub(super) fn push(&mut self, record: &[u8]) {
        let mark = self.mark(record);
        self.len += record.len();
        if self.len <= self.least {
            return;
        }
        while self.ends.back().is_some_and(|last| last.mark >= mark) {
            self.ends.pop_back();
        }
        let at = self.len;
        self.ends.push_back(RecordEnd { at, mark });
    }

    fn mark(&mut self, record: &[u8]) -> [u8; 8] {
        let hash = if record.len() < CONTEXT_BYTES {
            self.context.extend_from_slice(record);
            let old = self.context.len().saturating_sub(CONTEXT_BYTES);
            self.context.drain(..old);
            Digest::of(&self.context)
        } else {
            let (_, last) = record.split_at(record.len() - CONTEXT_BYTES);
            self.context = last.to_vec();
            Digest::of(record)
        };
        hash.0.first_chunk().copied().unwrap_or_default()
    }

    /// Ends the chunk. Returns the length of its records, bytes. The records behind it belong to
    /// the next chunk.
    pub(super) fn cut(&mut self) -> usize {
        let len = self.ends.front().map_or(self.len, |end| end.at);
        self.len -= len;
        for end in &mut self.ends {
            end.at -= len;
        }
        while self.ends.front().is_some_and(|end| end.at <= self.least) {
            self.ends.pop_front();
        }
        len
    }

    /// Begins the next file.
    pub(super) fn start_file(&mut self) {
        self.len = 0;
        self.context.clear();
        self.ends.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::job::split::{SplitSpec, Splitter};
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    /// Cuts lines, which are pushed in pieces of `piece` bytes.
    fn cut(lines: &[String], size: u64, piece: usize) -> Vec<String> {
        cut_as(true, lines, size, piece)
    }

    /// Like [`cut`], with steady cuts or with chunks that are as full as possible.
    fn cut_as(steady: bool, lines: &[String], size: u64, piece: usize) -> Vec<String> {
        let mut splitter = Splitter::new(
            &SplitSpec::Lines {
                size,
                steady,
                count: None,
            },
            10_000,
        )
        .unwrap();
        let mut chunks = Vec::new();
        let mut emit = |chunk| chunks.push(String::from_utf8(chunk).unwrap());
        for piece in lines.concat().as_bytes().chunks(piece) {
            splitter.push(piece, &mut emit).unwrap();
        }
        splitter.end_file(&mut emit).unwrap();
        chunks
    }

    /// The same, straight from the rule.
    fn expected(lines: &[String], size: usize) -> Vec<String> {
        let mut chunks = Vec::new();
        let mut begin = 0;
        while begin < lines.len() {
            let (mut len, mut end, mut fit) = (0, None, begin);
            for (at, line) in lines.iter().enumerate().skip(begin) {
                len += line.len();
                if len > size {
                    break;
                }
                fit = at + 1;
                let marked = if line.len() < CONTEXT_BYTES {
                    let text = lines[..=at].concat();
                    text[text.len().saturating_sub(CONTEXT_BYTES)..].to_owned()
                } else {
                    line.clone()
                };
                let mark = Digest::of(marked.as_bytes()).0[..8].to_vec();
                if len > size / 4 && end.as_ref().is_none_or(|(least, _)| mark <= *least) {
                    end = Some((mark, at + 1));
                }
            }
            let next = match end {
                _ if fit == lines.len() => fit,
                Some((_, end)) => end,
                None => fit.max(begin + 1),
            };
            chunks.push(lines[begin..next].concat());
            begin = next;
        }
        chunks
    }

    /// Lines of 9 to 58 bytes, all different.
    fn log(lines: u32) -> Vec<String> {
        let line = |number: u32| {
            let hash = Digest::of(&number.to_be_bytes()).to_string();
            let len = 8 + number % 50;
            format!("{}\n", &hash[..len as usize])
        };
        (0..lines).map(line).collect()
    }

    /// How many chunks each of 60 small edits changes.
    fn changed_by_edits(steady: bool) -> Vec<usize> {
        let lines = log(2000);
        let cut = |lines: &[String]| cut_as(steady, lines, 1000, 4096);
        let before: BTreeSet<String> = cut(&lines).into_iter().collect();
        assert!(before.len() > 60);
        let new = &["new\n".to_owned()][..];
        let mut changed = Vec::new();
        for at in (0..2000).step_by(100) {
            let inserted = [&lines[..at], new, &lines[at..]].concat();
            let removed = [&lines[..at], &lines[at + 1..]].concat();
            let replaced = [&lines[..at], new, &lines[at + 1..]].concat();
            for edited in [inserted, removed, replaced] {
                let chunks = cut(&edited);
                let chunks = chunks.iter().filter(|chunk| !before.contains(*chunk));
                changed.push(chunks.count());
            }
        }
        changed
    }

    #[test]
    fn after_an_edit_the_cuts_meet_again() {
        let changed = changed_by_edits(true);
        assert!(changed.iter().all(|chunks| *chunks <= 4), "{changed:?}");
        assert!(changed.iter().sum::<usize>() < 100, "{changed:?}");
        let of_full_chunks = changed_by_edits(false);
        assert!(of_full_chunks.iter().any(|chunks| *chunks > 20));
    }

    #[test]
    fn equal_lines_fill_their_chunks() {
        // Marks are equal once 64 bytes are before a line.
        let chunks = cut(&vec!["0,0\n".to_owned(); 1000], 40, 7);
        let full = chunks.iter().filter(|chunk| chunk.len() == 40);
        assert!(full.count() > 95, "{chunks:?}");
    }

    proptest! {
        #[test]
        fn chunks_end_behind_the_lowest_mark(
            lines in prop::collection::vec("[ab]{0,4}|[a-z]{0,90}", 1..60),
            size in 1_u64..300,
            piece in 1_usize..50,
        ) {
            let lines: Vec<String> = lines.into_iter().map(|line| line + "\n").collect();
            let size_bytes = usize::try_from(size).unwrap();
            prop_assert_eq!(cut(&lines, size, piece), expected(&lines, size_bytes));
        }
    }
}
