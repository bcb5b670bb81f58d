//! The result of a sweep whose function works on values: an object for each answer, with the
//! parameters of its point as the first fields.

use super::TextParameters;
use super::table::RESULT;
use shared::text::cell::Cell;
use shared::text::json;
use std::io::{self, Write};

/// Writes the rows of a task that has printed these `values`. Without any, it has one row.
pub fn write_value_rows(
    parameters: &[(String, String)],
    texts: TextParameters,
    values: &[u8],
    out: &mut dyn Write,
) -> io::Result<()> {
    let typed = |(index, (name, value)): (usize, &(String, String))| {
        let is_text = texts.contains(index) || value.is_empty();
        let cell = if is_text {
            Cell::string(value)
        } else {
            Cell::plain(value)
        };
        (name.clone(), cell.to_json())
    };
    let point: Vec<(String, String)> = parameters.iter().enumerate().map(typed).collect();
    let values = String::from_utf8_lossy(values);
    let answers = if values.is_empty() { "{}" } else { &values };
    for answer in answers.lines() {
        let fields = row(&point, answer).into_iter();
        let fields: Vec<_> = fields
            .map(|(name, value)| format!("{}:{value}", json::string(&name)))
            .collect();
        writeln!(out, "{{{}}}", fields.join(","))?;
    }
    Ok(())
}

/// A field of the answer that only repeats a parameter is left out. One that differs gets another
/// name.
fn row<'a>(point: &'a [(String, String)], answer: &'a str) -> Vec<(String, &'a str)> {
    let fields = if answer.starts_with('{') {
        json::object_fields(answer).unwrap_or_default()
    } else {
        vec![(RESULT.to_owned(), answer)]
    };
    let parameter = |name: &str| point.iter().find(|(known, _)| known == name);
    let mut row: Vec<_> = point
        .iter()
        .map(|(name, value)| (name.clone(), &**value))
        .collect();
    for (name, value) in &fields {
        let mut name = name.clone();
        match parameter(&name) {
            Some((_, given)) if is_same(given, value) => continue,
            Some(_) => {
                while parameter(&name).is_some() || fields.iter().any(|(other, _)| *other == name) {
                    name.push_str(" (2)");
                }
            }
            None => {}
        }
        row.push((name, value));
    }
    row
}

/// A function prints the parameter `1.50` as `1.5`.
fn is_same(parameter: &str, value: &str) -> bool {
    let number = |text: &str| text.parse::<f64>().ok();
    let is_fraction = parameter.contains(['.', 'e', 'E']) && number(parameter).is_some();
    parameter == value || (is_fraction && number(parameter) == number(value))
}
