//! Joining outputs: where a missing line feed is added between two of them (GUEST.md section 1).
//! The reduce stage reads the joined outputs. Without a reduce stage they are the result.

use super::Piece;
use shared::job::Job;
use shared::job::split::SplitSpec;
use shared::job::whole_lines::{cuts_lines, has_whole_lines};
use shared::program::local::plain_tool_sha256;
use shared::program::manifest::{Manifest, MediaType};

/// How the outputs of a job are joined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Joining {
    /// Without any change.
    #[default]
    Bytes,
    /// With a line feed after each text that does not end its last line, if another output follows.
    Lines,
}

impl Joining {
    /// For a job with this split; `None` means a range. `output` is the media type in the manifest.
    /// `None` means that there is no manifest, and outputs may be text.
    pub const fn new(split: Option<&SplitSpec>, output: Option<MediaType>) -> Self {
        let cuts_lines = match split {
            Some(split) => cuts_lines(split),
            None => false,
        };
        Self::when(!cuts_lines, output)
    }

    /// For a signed job. Outputs are joined without any change if the nonce does not say how the
    /// input was cut.
    pub fn of_job(job: &Job, manifest: &Manifest) -> Self {
        let is_stated = job.manifest_sha256 != plain_tool_sha256();
        Self::when(has_whole_lines(job), is_stated.then_some(manifest.output))
    }

    const fn when(has_whole_lines: bool, output: Option<MediaType>) -> Self {
        let may_be_text = matches!(
            output,
            None | Some(MediaType::Text | MediaType::TabSeparated | MediaType::Json)
        );
        if has_whole_lines && may_be_text {
            Self::Lines
        } else {
            Self::Bytes
        }
    }
}

/// Whether an output is text that does not end its last line. Text is UTF-8 without control
/// characters except white space, backspace and escape, so that binary numbers do not count as
/// text.
pub fn is_open_text(output: &[u8]) -> bool {
    let is_binary = |char: char| {
        char.is_control() && !char.is_whitespace() && !matches!(char, '\u{8}' | '\u{1b}')
    };
    let is_open = output.last().is_some_and(|last| *last != b'\n');
    is_open && str::from_utf8(output).is_ok_and(|text| !text.contains(is_binary))
}

/// Part of the joined outputs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part<'a, P> {
    Output(&'a P),
    /// The line feed that the previous output lacks.
    LineFeed,
}

/// Finds out where line feeds are missing.
#[derive(Debug, Clone, Copy, Default)]
pub struct LineFeedTracker {
    is_open: bool,
}

impl LineFeedTracker {
    /// Whether a line feed belongs before this output. Call it for each output in order.
    pub fn before<P: Piece>(&mut self, joining: Joining, output: &P) -> bool {
        if output.len_bytes() == 0 {
            return false;
        }
        let is_open = joining == Joining::Lines && output.is_open_text();
        std::mem::replace(&mut self.is_open, is_open)
    }
}

impl Joining {
    /// Joins outputs, with the line feeds that belong between them.
    pub fn join<P: Piece>(self, outputs: &[P]) -> impl Iterator<Item = Part<'_, P>> {
        let mut joint = LineFeedTracker::default();
        outputs.iter().flat_map(move |output| {
            let line_feed = joint.before(self, output).then_some(Part::LineFeed);
            line_feed.into_iter().chain([Part::Output(output)])
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Piece for Vec<u8> {
        fn len_bytes(&self) -> u64 {
            self.len() as u64
        }

        fn is_open_text(&self) -> bool {
            is_open_text(self)
        }
    }

    fn joined(joining: Joining, outputs: &[&[u8]]) -> Vec<u8> {
        let outputs: Vec<Vec<u8>> = outputs.iter().map(|output| output.to_vec()).collect();
        let parts = joining.join(&outputs).map(|part| match part {
            Part::Output(output) => output.as_slice(),
            Part::LineFeed => b"\n",
        });
        parts.collect::<Vec<_>>().concat()
    }

    #[test]
    fn a_text_that_does_not_end_its_line_does_not_run_into_the_next() {
        let lines = |outputs: &[&[u8]]| joined(Joining::Lines, outputs);
        assert_eq!(lines(&[b"100", b"200"]), b"100\n200");
        assert_eq!(lines(&[b"100\n", b"200\n"]), b"100\n200\n");
        assert_eq!(lines(&[b"", b"100", b"", b"", b"200", b""]), b"100\n200");
        assert_eq!(lines(&["é".as_bytes(), b"x"]), "é\nx".as_bytes());
        assert_eq!(joined(Joining::Bytes, &[b"100", b"200"]), b"100200");
    }

    #[test]
    fn what_is_no_text_stays_as_it_is() {
        for binary in [&b"a\0b"[..], b"\xff\xfe", b"\x05", b"half of \xc3"] {
            let both = [binary, b"next"].concat();
            assert_eq!(joined(Joining::Lines, &[binary, b"next"]), both);
        }
    }

    #[test]
    fn only_text_of_a_split_that_keeps_lines_is_joined_by_lines() {
        let joining = |split: &str, output| Joining::new(Some(&split.parse().unwrap()), output);
        let text = Some(MediaType::Text);
        for split in ["lines:9", "csv:9", "fasta:9", "files"] {
            assert_eq!(joining(split, text), Joining::Lines, "{split}");
            assert_eq!(joining(split, None), Joining::Lines, "{split}");
            assert_eq!(joining(split, Some(MediaType::Png)), Joining::Bytes);
            assert_eq!(joining(split, Some(MediaType::Bytes)), Joining::Bytes);
        }
        for split in ["bytes:9", "records:;:9"] {
            assert_eq!(joining(split, text), Joining::Bytes, "{split}");
            assert_eq!(joining(split, None), Joining::Bytes, "{split}");
        }
        assert_eq!(Joining::new(None, text), Joining::Lines, "a range");
    }
}
