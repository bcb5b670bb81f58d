//! Compressed input files: finds out how a file is compressed, and unpacks all its members as a
//! stream.

mod zstd;

use super::InputProblem;
use flate2::bufread::GzDecoder;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::io::{self, BufRead, BufReader, Read};
use xz4rust::{XzDecoder, XzError, XzNextBlockResult};
use zstd::ZstdFrames;

/// Maximum memory that a decoder takes for its window, bytes. Files made with `xz -9` need 64 MiB,
/// and with `zstd --ultra -22` 128 MiB.
const MAX_WINDOW_BYTES: usize = 128 << 20;

/// A supported compression.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Packing {
    /// RFC 1952, including files made by bgzip.
    Gzip,
    /// RFC 8878.
    Zstd,
    /// The container of LZMA2.
    Xz,
    /// Including files made by pbzip2.
    Bzip2,
}

impl fmt::Display for Packing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Gzip => "gzip",
            Self::Zstd => "zstd",
            Self::Xz => "xz",
            Self::Bzip2 => "bzip2",
        })
    }
}

impl Packing {
    /// Finds out how a file is compressed from its first bytes.
    pub fn of(head: &[u8]) -> Option<Self> {
        match head {
            // 8 is deflate, the only method.
            [0x1f, 0x8b, 8, ..] => Some(Self::Gzip),
            // A frame, or a skippable frame, which some tools write first.
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Self::Zstd),
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Self::Xz),
            // These six bytes begin the first block, or the end of an empty file.
            [
                b'B',
                b'Z',
                b'h',
                b'1'..=b'9',
                0x31,
                0x41,
                0x59,
                0x26,
                0x53,
                0x59,
                ..,
            ]
            | [
                b'B',
                b'Z',
                b'h',
                b'1'..=b'9',
                0x17,
                0x72,
                0x45,
                0x38,
                0x50,
                0x90,
                ..,
            ] => Some(Self::Bzip2),
            _ => None,
        }
    }

    /// Unpacks the compressed bytes as they are read.
    pub fn unpack<'a>(self, packed: impl Read + 'a) -> Box<dyn Read + 'a> {
        let packed = BufReader::new(packed);
        match self {
            Self::Gzip => Box::new(GzipMembers::new(packed)),
            Self::Zstd => Box::new(ZstdFrames::new(packed)),
            Self::Xz => Box::new(XzMembers::new(packed)),
            Self::Bzip2 => Box::new(bzip2::bufread::MultiBzDecoder::new(packed)),
        }
    }

    /// Converts a decoder's error.
    pub(super) fn damaged(self, error: &io::Error) -> InputProblem {
        let reason = match error.kind() {
            io::ErrorKind::UnexpectedEof => "its end is missing".to_owned(),
            _ => error.to_string(),
        };
        InputProblem::Damaged {
            packing: self,
            reason,
        }
    }
}

/// Skips the padding behind a member. Returns whether anything follows.
fn skip_zeros(packed: &mut impl BufRead) -> io::Result<bool> {
    loop {
        let bytes = packed.fill_buf()?;
        match bytes.iter().take_while(|byte| **byte == 0).count() {
            0 => return Ok(!bytes.is_empty()),
            zeros => packed.consume(zeros),
        }
    }
}

/// Reads all members of a gzip file, and skips the zeros with which `tar` and `dd` fill the last
/// block. Holds the current member; `None` after the last.
struct GzipMembers<R>(Option<GzDecoder<R>>);

impl<R: BufRead> GzipMembers<R> {
    fn new(packed: R) -> Self {
        Self(Some(GzDecoder::new(packed)))
    }
}

impl<R: BufRead> Read for GzipMembers<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let made = member.read(out)?;
            if made > 0 || out.is_empty() {
                return Ok(made);
            }
            // `bufread::GzDecoder` consumes nothing behind its member (its documentation).
            let has_more = skip_zeros(member.get_mut())?;
            let ended = self.0.take().filter(|_| has_more);
            self.0 = ended.map(|member| GzDecoder::new(member.into_inner()));
        }
        Ok(0)
    }
}

/// First size of the dictionary, bytes. A file may ask for more.
const FIRST_WINDOW_BYTES: usize = 64 << 10;

/// Reads all streams of an xz file, and skips the zeros that may lie between them.
struct XzMembers<R> {
    packed: R,
    decoder: Box<XzDecoder<'static>>,
    /// Whether a stream has ended and another may follow.
    is_between: bool,
}

impl<R: BufRead> XzMembers<R> {
    fn new(packed: R) -> Self {
        Self {
            packed,
            decoder: XzDecoder::in_heap_with_alloc_dict_size(FIRST_WINDOW_BYTES, MAX_WINDOW_BYTES),
            is_between: false,
        }
    }

    /// Skips the padding. Returns whether another stream follows.
    fn next_stream(&mut self) -> io::Result<bool> {
        let has_more = skip_zeros(&mut self.packed)?;
        if has_more {
            self.decoder.reset();
            self.is_between = false;
        }
        Ok(has_more)
    }
}

impl<R: BufRead> Read for XzMembers<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if out.is_empty() {
            return Ok(0);
        }
        loop {
            if self.is_between && !self.next_stream()? {
                return Ok(0);
            }
            let bytes = self.packed.fill_buf()?;
            if bytes.is_empty() {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            let (taken, made) = match self.decoder.decode(bytes, out) {
                Ok(XzNextBlockResult::NeedMoreData(taken, made)) => (taken, made),
                Ok(XzNextBlockResult::EndOfStream(taken, made)) => {
                    self.is_between = true;
                    (taken, made)
                }
                Err(XzError::DictionaryTooLarge(_)) => {
                    return Err(io::Error::other("it needs more than 128 MiB of memory"));
                }
                Err(error) => return Err(io::Error::other(format!("it is damaged ({error})"))),
            };
            self.packed.consume(taken);
            if made > 0 {
                return Ok(made);
            }
        }
    }
}
