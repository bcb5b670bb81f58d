//! The types that the submitter has decided for the columns of a job's tables. Tasks get them as an
//! arg, so every task reads a column in the same way (GUEST.md section 1, "Functions on values").
//!
//! Args are public. So a table is named by a checksum of its header, and a column by its position.

use crate::column_type::ColumnType;
use crate::record::NO_SEPARATOR;
use crate::table::Table;
use std::fmt;

const SEPARATORS: [(char, u8); 4] = [('c', b','), ('s', b';'), ('t', b'\t'), ('n', NO_SEPARATOR)];
const TYPES: [(char, Option<ColumnType>); 12] = [
    ('t', Some(ColumnType::Text)),
    ('i', Some(ColumnType::Integer)),
    ('n', Some(ColumnType::Number)),
    ('c', Some(ColumnType::DecimalComma)),
    ('b', Some(ColumnType::Boolean)),
    ('D', Some(ColumnType::Date)),
    ('d', Some(ColumnType::DayFirst)),
    ('m', Some(ColumnType::MonthFirst)),
    ('s', Some(ColumnType::ExactText)),
    ('f', Some(ColumnType::DayFirstText)),
    ('v', Some(ColumnType::Any)),
    ('a', None),
];

/// How the tables with one header are read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Schema {
    pub header: HeaderKey,
    /// For each column. `None` if it is ambiguous, so that reading it is an error.
    pub types: Vec<Option<ColumnType>>,
}

/// Recognises a header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeaderKey {
    checksum: u32,
    separator: u8,
}

impl HeaderKey {
    #[must_use]
    pub fn of(table: &Table<'_>) -> Self {
        // The quotes tell a typed table from another with the same names.
        let checksum = match table.typed_header {
            Some(header) => crc32(header.as_bytes()),
            None => crc32(table.names.join("\n").as_bytes()),
        };
        Self {
            checksum,
            separator: table.body.separator,
        }
    }

    /// A field of JSON objects is named like a table with only that column.
    #[must_use]
    pub fn of_field(name: &str) -> Self {
        Self {
            checksum: crc32(name.as_bytes()),
            separator: NO_SEPARATOR,
        }
    }

    /// Reads a text that has one of these headers, and returns the position of that header.
    #[must_use]
    pub fn find<'a>(keys: &[Self], text: &'a str) -> Option<(usize, Table<'a>)> {
        let is_used = |separator: &u8| keys.iter().any(|key| key.separator == *separator);
        let separators = SEPARATORS.into_iter().map(|(_, separator)| separator);
        separators.filter(is_used).find_map(|separator| {
            let table = if separator == b',' && crate::is_exact(text) {
                Table::new(text)
            } else {
                Table::with_separator(text, separator)
            };
            let found = Self::of(&table);
            Some((
                keys.iter().position(|key| *key == found)?,
                table.for_values(),
            ))
        })
    }
}

impl Schema {
    /// Reads what [`Display`](fmt::Display) has written. The result has at most `most` columns.
    #[must_use]
    pub fn parse(text: &str, most: usize) -> Option<Self> {
        let mut parts = text.split(':');
        let checksum = u32::from_str_radix(parts.next()?, 16).ok()?;
        let separator = meaning(&SEPARATORS, parts.next()?.parse().ok()?)?;
        let (mut types, mut count) = (Vec::new(), 0_usize);
        for char in parts.next()?.chars() {
            if let Some(digit) = char.to_digit(10) {
                count = count.saturating_mul(10).saturating_add(digit as usize);
                continue;
            }
            let len = types.len().saturating_add(count.max(1));
            types.resize(len.min(most), meaning(&TYPES, char)?);
            count = 0;
        }
        let header = HeaderKey {
            checksum,
            separator,
        };
        Some(Self { header, types })
    }
}

/// `0a1b2c3d:s:t3n` is a table with semicolons, one column of text and three of numbers.
impl fmt::Display for Schema {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = letter(&SEPARATORS, &self.header.separator);
        write!(f, "{:08x}:{separator}:", self.header.checksum)?;
        for run in self.types.chunk_by(PartialEq::eq) {
            if run.len() > 1 {
                write!(f, "{}", run.len())?;
            }
            if let Some(first) = run.first() {
                write!(f, "{}", letter(&TYPES, first))?;
            }
        }
        Ok(())
    }
}

fn meaning<T: Copy>(letters: &[(char, T)], wanted: char) -> Option<T> {
    let (_, meaning) = letters.iter().find(|(letter, _)| *letter == wanted)?;
    Some(*meaning)
}

fn letter<T: PartialEq>(letters: &[(char, T)], wanted: &T) -> char {
    let found = letters.iter().find(|(_, meaning)| meaning == wanted);
    found.map_or('?', |(letter, _)| *letter)
}

/// The checksum of zlib (RFC 1952, section 8). The program `javascript` compiles this crate without
/// dependencies.
fn crc32(bytes: &[u8]) -> u32 {
    let step = |crc: u32, _| (crc >> 1) ^ (0xedb8_8320 * (crc & 1));
    let add = |crc: u32, byte: &u8| (0..8).fold(crc ^ u32::from(*byte), step);
    !bytes.iter().fold(!0, add)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schema_is_written_short_and_finds_its_table_whatever_the_line_ends() {
        let mut types = vec![Some(ColumnType::Number); 12];
        types.extend([Some(ColumnType::Text), None]);
        let header = HeaderKey::of(&Table::new("123456789\n"));
        let schema = Schema { header, types };
        assert_eq!(schema.to_string(), "cbf43926:n:12nta");
        assert_eq!(Schema::parse("cbf43926:n:12nta", 99), Some(schema));

        let keys = [header, HeaderKey::of(&Table::new("a;b\n1;2\n"))];
        let place = |text| HeaderKey::find(&keys, text).map(|(place, _)| place);
        assert_eq!(place("\"a\";b\r\n1,5;2\r\n"), Some(1));
        assert_eq!(place("b;a\n1;2\n"), None);
    }
}
