//! Normalizes names and numbers, which people type in many ways.

use std::borrow::Cow;
use unicode_normalization::UnicodeNormalization as _;

/// Names are compared in this form, as people type them in many ways, and some programs save an
/// accent apart from its letter.
pub(crate) fn fold(name: &str) -> String {
    let words = name.split_whitespace().collect::<Vec<_>>().join(" ");
    if words.is_ascii() {
        return words.to_ascii_lowercase();
    }
    half_width(&words).to_lowercase().nfc().collect()
}

/// Replaces the full-width forms that East Asian input methods type by ASCII. They are U+FF01 to
/// U+FF5E, in the order of ASCII (UnicodeData.txt, `<wide>`). NFKC would also make `10²` into `102`.
pub(crate) fn half_width(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }
    let narrow = |char| match char {
        // Between digits it may be a mistyped separator of cells, and must not become a decimal mark.
        '，' => char,
        '！'..='～' => char::from_u32(u32::from(char) - 0xfee0).unwrap_or(char),
        _ => char,
    };
    text.chars().map(narrow).collect()
}
