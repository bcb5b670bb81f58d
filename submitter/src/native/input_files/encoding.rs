//! Legacy encodings of input files, by their labels in the WHATWG Encoding Standard. Browsers
//! decode by the same standard.

use shared::job::input::{LegacyDecoder, NewDecoder};
use std::str::FromStr;

/// An encoding that is not Unicode.
#[derive(Debug, Clone, Copy)]
pub struct InputEncoding(&'static encoding_rs::Encoding);

impl FromStr for InputEncoding {
    type Err = String;

    fn from_str(label: &str) -> Result<Self, String> {
        let Some(encoding) = encoding_rs::Encoding::for_label_no_replacement(label.as_bytes())
        else {
            return Err("unknown encoding; use one such as windows-1252, windows-1251, gbk, big5, shift_jis or euc-kr".into());
        };
        if encoding.output_encoding() == encoding_rs::UTF_8 {
            return Err("UTF-8 and UTF-16 are recognised without this option".into());
        }
        Ok(Self(encoding))
    }
}

impl InputEncoding {
    pub(super) fn decoders(self) -> NewDecoder<'static> {
        Box::new(move || Box::new(Decoder(self.0.new_decoder_without_bom_handling())))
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
