//! The parts of a line of JSON, as they are written. Numbers keep all their digits, which they
//! would not as a `serde_json::Value`.
//!
//! A line may also have `NaN` and the infinities, as Python's `json.dumps` writes them, and `5n` for
//! a BigInt of JavaScript (GUEST.md section 1, "Functions on values"). Bytes are a string with a
//! mark in its spelling, so the parts of a line keep them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::de::IgnoredAny;
use std::borrow::Cow;
use tables::BYTES_START;

const NOT_FINITE: [&str; 3] = ["NaN", "Infinity", "-Infinity"];

/// Whether a text is one value.
pub fn is_value(text: &str) -> bool {
    let is_json = |text: &str| serde_json::from_str::<IgnoredAny>(text).is_ok();
    is_json(text) || {
        let unmarked = without_bigint_marks(text);
        // Within a string, this changes nothing about the syntax.
        let finite = NOT_FINITE.iter().rev();
        is_json(&finite.fold(unmarked.into_owned(), |text, word| {
            text.replace(word, " 0 ")
        }))
    }
}

/// Makes `5` of each `5n` outside strings.
pub fn without_bigint_marks(text: &str) -> Cow<'_, str> {
    let (mut unmarked, mut copied) = (String::new(), 0);
    for (at, byte) in outside_strings(text) {
        let (before, _) = text.as_bytes().split_at(at);
        if byte == b'n' && before.last().is_some_and(u8::is_ascii_digit) {
            unmarked.push_str(text.get(copied..at).unwrap_or_default());
            copied = at + 1;
        }
    }
    if copied == 0 {
        return text.into();
    }
    (unmarked + text.split_at(copied).1).into()
}

/// Whether a value has `NaN` or an infinity, which strict readers of JSON refuse.
pub fn has_non_finite(value: &str) -> bool {
    outside_strings(value).any(|(_, byte)| matches!(byte, b'N' | b'I'))
}

/// Whether a value is bytes. Its [text](text_of) is `base64:` and their digits.
pub fn is_bytes(value: &str) -> bool {
    value.starts_with(BYTES_START)
}

/// `None` for any other value.
pub fn bytes_of(value: &str) -> Option<Vec<u8>> {
    let digits = value.strip_prefix(BYTES_START)?.strip_suffix('"')?;
    STANDARD.decode(digits).ok()
}

/// A text as a JSON string.
pub fn string(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// The names and values of an object, in their order. `None` for other texts, and for `{}`.
pub fn object_fields(text: &str) -> Option<Vec<(String, &str)>> {
    let parts = parts(text, ('{', '}'))?;
    let (fields, _) = parts.as_chunks();
    Some(
        fields
            .iter()
            .map(|[name, value]| (text_of(name), *value))
            .collect(),
    )
}

/// The items of an array. `None` for other texts, and for `[]`.
pub fn array_items(text: &str) -> Option<Vec<&str>> {
    parts(text, ('[', ']'))
}

/// A value as a cell: a string without its quotes, nothing for `null`, anything else as it is.
pub fn text_of(value: &str) -> String {
    let text = serde_json::from_str::<Option<String>>(value);
    text.map_or_else(|_| value.to_owned(), Option::unwrap_or_default)
}

/// What stands between the commas and colons of an array or object that is not empty.
fn parts(text: &str, (open, close): (char, char)) -> Option<Vec<&str>> {
    let inside = text.trim().strip_prefix(open)?.strip_suffix(close)?;
    if inside.trim().is_empty() || !is_value(text.trim()) {
        return None;
    }
    let (mut parts, mut start, mut depth) = (Vec::new(), 0, 0_usize);
    for (at, byte) in outside_strings(inside) {
        match byte {
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            b',' | b':' if depth == 0 => {
                parts.push(inside.get(start..at)?.trim());
                start = at + 1;
            }
            _ => {}
        }
    }
    parts.push(inside.get(start..)?.trim());
    Some(parts)
}

/// The bytes that belong to no string, each after its position.
fn outside_strings(text: &str) -> impl Iterator<Item = (usize, u8)> {
    let (mut is_in_string, mut is_escaped) = (false, false);
    text.bytes().enumerate().filter(move |(_, byte)| {
        let was_in_string = is_in_string;
        is_in_string ^= *byte == b'"' && !is_escaped;
        is_escaped = was_in_string && *byte == b'\\' && !is_escaped;
        !was_in_string && !is_in_string
    })
}
