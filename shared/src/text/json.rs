//! The parts of a line of JSON, as they are written. Numbers keep all their digits, which they
//! would not as a `serde_json::Value`.

use serde::de::IgnoredAny;

/// The names and values of an object, in their order. `None` for other texts, and for `{}`.
pub fn object_fields(text: &str) -> Option<Vec<(String, &str)>> {
    let mut rest = text.trim().strip_prefix('{')?.strip_suffix('}')?;
    let mut fields = Vec::new();
    loop {
        let (name, after) = split_value(rest)?;
        let (value, after) = split_value(after.strip_prefix(':')?)?;
        fields.push((serde_json::from_str(name).ok()?, value));
        if after.is_empty() {
            return Some(fields);
        }
        rest = after.strip_prefix(',')?;
    }
}

/// The items of an array. `None` for other texts, and for `[]`.
pub fn array_items(text: &str) -> Option<Vec<&str>> {
    let mut rest = text.trim().strip_prefix('[')?.strip_suffix(']')?;
    let mut items = Vec::new();
    loop {
        let (item, after) = split_value(rest)?;
        items.push(item);
        if after.is_empty() {
            return Some(items);
        }
        rest = after.strip_prefix(',')?;
    }
}

/// A value as a cell: a string without its quotes, nothing for `null`, anything else as it is.
pub fn text_of(value: &str) -> String {
    let text = serde_json::from_str::<Option<String>>(value);
    text.map_or_else(|_| value.to_owned(), Option::unwrap_or_default)
}

/// The JSON value with which a text begins, and what follows it.
fn split_value(text: &str) -> Option<(&str, &str)> {
    /// Python's `json.dumps` writes these too.
    const NOT_FINITE: [&str; 3] = ["NaN", "Infinity", "-Infinity"];
    let text = text.trim_start();
    let len = if let Some(word) = NOT_FINITE.into_iter().find(|word| text.starts_with(word)) {
        word.len()
    } else {
        let mut values = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
        values.next()?.ok()?;
        values.byte_offset()
    };
    let (value, rest) = text.split_at_checked(len)?;
    Some((value, rest.trim_start()))
}
