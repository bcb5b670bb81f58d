//! Batch statements with a VALUES list. Each exists for 1, 8 and 64 rows, so few texts are
//! prepared.
//!
//! PostgreSQL numbers its parameters (`$1`). SQLite takes `$1` for a name, and looking up a
//! thousand names takes quadratic time, so its statements use `?`.

use super::Dialect;
use std::fmt::Write as _;

/// Rows of the three statements, largest first: [`Batch::cut`] takes the first one that fits.
const SIZES: [usize; 3] = [64, 8, 1];

/// A statement for any number of rows.
#[derive(Debug)]
pub struct Batch {
    sqlite: [String; SIZES.len()],
    postgres: [String; SIZES.len()],
}

impl Batch {
    /// Builds `head VALUES (…), …, (…) tail` with `columns` parameters for each row.
    pub fn new(head: &str, columns: usize, tail: &str) -> Self {
        let of = |dialect| SIZES.map(|rows| statement(dialect, head, columns, rows, tail));
        Self {
            sqlite: of(Dialect::Sqlite),
            postgres: of(Dialect::Postgres),
        }
    }

    /// Splits `rows` into as few statements as possible.
    pub fn cut<'a, T>(
        &'static self,
        dialect: Dialect,
        mut rows: &'a [T],
    ) -> impl Iterator<Item = (&'static str, &'a [T])> {
        let statements = match dialect {
            Dialect::Sqlite => &self.sqlite,
            Dialect::Postgres => &self.postgres,
        };
        std::iter::from_fn(move || {
            let mut fitting = SIZES.iter().zip(statements);
            let (size, sql) = fitting.find(|(size, _)| **size <= rows.len())?;
            let (now, later) = rows.split_at(*size);
            rows = later;
            Some((sql.as_str(), now))
        })
    }
}

fn statement(dialect: Dialect, head: &str, columns: usize, rows: usize, tail: &str) -> String {
    let mut sql = format!("{head} VALUES ");
    for row in 0..rows {
        sql.push_str(if row == 0 { "(" } else { ", (" });
        for column in 0..columns {
            let comma = if column == 0 { "" } else { ", " };
            match dialect {
                Dialect::Sqlite => write!(sql, "{comma}?"),
                Dialect::Postgres => write!(sql, "{comma}${}", row * columns + column + 1),
            }
            .expect("writing to a String cannot fail");
        }
        sql.push(')');
    }
    sql.push(' ');
    sql.push_str(tail);
    sql
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::LazyLock;

    #[test]
    fn every_row_has_its_own_parameters() {
        let of = |dialect| statement(dialect, "INSERT INTO t (a, b)", 2, 3, "RETURNING a");
        assert_eq!(
            of(Dialect::Postgres),
            "INSERT INTO t (a, b) VALUES ($1, $2), ($3, $4), ($5, $6) RETURNING a"
        );
        assert_eq!(
            of(Dialect::Sqlite),
            "INSERT INTO t (a, b) VALUES (?, ?), (?, ?), (?, ?) RETURNING a"
        );
    }

    #[test]
    fn rows_are_cut_into_64_8_and_1() {
        static BATCH: LazyLock<Batch> = LazyLock::new(|| Batch::new("I", 1, "T"));
        let rows = [0; 64 + 64 + 8 + 1 + 1];
        let sizes = BATCH.cut(Dialect::Sqlite, &rows);
        let sizes: Vec<_> = sizes.map(|(_, rows)| rows.len()).collect();
        assert_eq!(sizes, [64, 64, 8, 1, 1]);
    }
}
