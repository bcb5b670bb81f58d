//! Encodings from before Unicode. The same bytes can be text in several of them, so a guess is
//! only a suggestion, and a text is converted only on request.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Converts one file from the encoding that the user has named to UTF-8. Browsers have their own
/// decoders, so the tables are not part of this crate.
pub trait LegacyDecoder {
    /// Converts the next piece. Invalid bytes become U+FFFD.
    fn decode(&mut self, piece: &[u8], is_last: bool) -> String;
}

/// Makes a decoder for each file.
pub type NewDecoder<'a> = Box<dyn Fn() -> Box<dyn LegacyDecoder> + 'a>;

/// An encoding from before Unicode.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LegacyEncoding {
    /// Western European. Latin-1 has the same letters.
    Windows1252,
    /// Simplified Chinese.
    Gbk,
    /// Japanese.
    ShiftJis,
    /// Korean.
    EucKr,
}

impl fmt::Display for LegacyEncoding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Windows1252 => "Windows-1252",
            Self::Gbk => "GBK",
            Self::ShiftJis => "Shift-JIS",
            Self::EucKr => "EUC-KR",
        })
    }
}

impl LegacyEncoding {
    /// Guesses from a part of a text that is not UTF-8. `None` if it looks like none of these.
    pub(super) fn guess(text: &[u8]) -> Option<Self> {
        let (mut runs, mut bytes, mut single, mut paired) = (0, 0, 0, 0);
        let mut beyond_hangul = 0;
        for run in text.split(u8::is_ascii).filter(|run| !run.is_empty()) {
            runs += 1;
            bytes += run.len();
            single += usize::from(run.len() == 1);
            // Both bytes of the common Chinese characters (GB 2312) are at least 0xA1.
            if run.len().is_multiple_of(2) && run.iter().all(|byte| *byte >= 0xa1) {
                paired += run.len();
                // The first byte of Hangul in EUC-KR is at most 0xC8. That of the common Chinese
                // characters goes up to 0xD7.
                beyond_hangul += run.iter().step_by(2).filter(|byte| **byte > 0xc8).count();
            }
        }
        // Hiragana and katakana. Other encodings hardly use these bytes in text.
        let kana = text
            .windows(2)
            .filter(|pair| matches!(pair, [0x82, 0x9f..=0xf1] | [0x83, 0x40..=0x96]));
        if bytes == 0 {
            None
        } else if kana.count() * 10 >= bytes {
            Some(Self::ShiftJis)
        } else if single * 2 > runs {
            // Accented letters stand alone between ASCII letters.
            Some(Self::Windows1252)
        } else if paired * 10 >= bytes * 9 && bytes > runs * 2 {
            // Runs of two bytes alone could also be Western, as in "Größe".
            if beyond_hangul * 20 > paired {
                Some(Self::Gbk)
            } else {
                // A few Chinese characters may all look like Hangul.
                (paired >= 12).then_some(Self::EucKr)
            }
        } else {
            None
        }
    }

    /// Its label in the WHATWG Encoding Standard, section 4.2.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Windows1252 => "windows-1252",
            Self::Gbk => "gbk",
            Self::ShiftJis => "shift_jis",
            Self::EucKr => "euc-kr",
        }
    }

    /// Command that converts a text in this encoding to UTF-8.
    pub const fn command(self) -> &'static str {
        match self {
            Self::Windows1252 => "iconv -f WINDOWS-1252 -t UTF-8",
            Self::Gbk => "iconv -f GBK -t UTF-8",
            // For iconv, SHIFT_JIS has a yen sign in place of the backslash. CP932 is what Windows
            // calls Shift-JIS.
            Self::ShiftJis => "iconv -f CP932 -t UTF-8",
            Self::EucKr => "iconv -f CP949 -t UTF-8",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::LegacyEncoding::{self, EucKr, Gbk, ShiftJis, Windows1252};

    #[test]
    fn text_from_western_europe_china_japan_and_korea_is_told_apart() {
        for (text, expected) in [
            (&b"prix,qualit\xe9\ncaf\xe9,1\n"[..], Some(Windows1252)),
            (
                b"\xbc\xdb\xb8\xf1,\xca\xfd\xc1\xbf\n\xc6\xbb\xb9\xfb,\xc8\xfd\n",
                Some(Gbk),
            ),
            (
                b"\x96\xbc\x91O,\x90\x94\n\x82\xe8\x82\xf1\x82\xb2,\x8eO\n\x83o\x83i\x83i",
                Some(ShiftJis),
            ),
            (
                b"\xc0\xcc\xb8\xa7,\xb5\xb5\xbd\xc3\n\xb1\xe8\xc3\xb6\xbc\xf6,\xbc\xad\xbf\xef\n",
                Some(EucKr),
            ),
        ] {
            assert_eq!(LegacyEncoding::guess(text), expected, "{text:x?}");
        }
    }

    #[test]
    fn other_text_gets_no_name() {
        let russian = b"\xe8\xec\xff,\xf7\xe8\xf1\xeb\xee\n\xf5\xeb\xe5\xe1,\xf2\xf0\xe8\n";
        let one_word = b"Gr\xf6\xdfe,Preis\n";
        let damaged = ["é à ü ".as_bytes(), b"\xff\n"].concat();
        for text in [&russian[..], one_word, &damaged, b"ASCII"] {
            assert_eq!(LegacyEncoding::guess(text), None, "{text:x?}");
        }
    }
}
