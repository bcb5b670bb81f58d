//! Legacy encodings of input files, by their labels in the WHATWG Encoding Standard. Browsers
//! decode by the same standard.

use std::str::FromStr;
use submitter_core::input::{LegacyDecoder, NewDecoder, UNCHANGED_ENCODING};

/// Names that Python has for encodings (its module `encodings.aliases`), without `-` and `_`, and
/// their labels. The standard's Shift_JIS, GBK, EUC-KR and Big5 cover the code pages of Windows.
const PYTHON_NAMES: [(&str, &str); 13] = [
    ("cp874", "windows-874"),
    ("cp932", "shift_jis"),
    ("cp936", "gbk"),
    ("cp949", "euc-kr"),
    ("cp950", "big5"),
    ("eucjp", "euc-jp"),
    ("euckr", "euc-kr"),
    ("maccyrillic", "x-mac-cyrillic"),
    ("macroman", "macintosh"),
    ("shiftjis", "shift_jis"),
    ("uhc", "euc-kr"),
    ("utf16", "utf-16"),
    ("utf8sig", "utf-8"),
];

/// An encoding that is not Unicode, or none if the bytes stay as they are.
#[derive(Debug, Clone, Copy)]
pub struct InputEncoding(Option<&'static encoding_rs::Encoding>);

impl FromStr for InputEncoding {
    type Err = String;

    fn from_str(label: &str) -> Result<Self, String> {
        if label == UNCHANGED_ENCODING {
            return Ok(Self(None));
        }
        let bare = label.to_ascii_lowercase().replace(['-', '_'], "");
        let known = PYTHON_NAMES.iter().find(|(name, _)| *name == bare);
        // Python also writes `latin-1` for `latin1`, and `koi8_r` for `koi8-r`.
        let labels = [
            label,
            &label.replace('_', "-"),
            known.map_or(bare.as_str(), |(_, label)| *label),
        ];
        let find = |label: &str| encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        let Some(encoding) = labels.into_iter().find_map(find) else {
            return Err("unknown encoding; use one such as windows-1252, windows-1251, gbk, big5, shift_jis or euc-kr".into());
        };
        if encoding.output_encoding() == encoding_rs::UTF_8 {
            return Err("UTF-8 and UTF-16 are recognised without this option".into());
        }
        Ok(Self(Some(encoding)))
    }
}

impl InputEncoding {
    /// `None` if the bytes stay as they are.
    pub fn decoders(self) -> Option<NewDecoder<'static>> {
        let encoding = self.0?;
        Some(Box::new(move || {
            Box::new(Decoder(encoding.new_decoder_without_bom_handling()))
        }))
    }
}

struct Decoder(encoding_rs::Decoder);

impl LegacyDecoder for Decoder {
    fn decode(&mut self, piece: &[u8], is_last: bool) -> String {
        let most = self.0.max_utf8_buffer_length(piece.len());
        let mut text = String::with_capacity(most.expect("a piece is far smaller than the memory"));
        // With this capacity the decoder reads all of the piece (`Decoder::max_utf8_buffer_length`).
        let _ = self.0.decode_to_string(piece, &mut text, is_last);
        text
    }
}

#[cfg(test)]
mod tests {
    use super::InputEncoding;

    #[test]
    fn the_names_of_python_are_known() {
        for (name, standard) in [
            ("cp932", "Shift_JIS"),
            ("CP936", "GBK"),
            ("cp949", "EUC-KR"),
            ("euc_kr", "EUC-KR"),
            ("latin-1", "windows-1252"),
            ("mac_roman", "macintosh"),
            ("iso8859_15", "ISO-8859-15"),
        ] {
            assert_eq!(
                name.parse::<InputEncoding>().unwrap().0.unwrap().name(),
                standard
            );
        }
        let refused = |name: &str| name.parse::<InputEncoding>().unwrap_err();
        assert!(refused("utf-8-sig").contains("without this option"));
        assert!(refused("cp437").contains("unknown"));
    }
}
