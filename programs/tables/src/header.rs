//! Tells the header of a table from titles and comments above it, and from a first row of data.

use crate::record::{Record, Records};
use crate::row_kind::is_missing;
use crate::separator::{SEPARATORS, separator_of};
use std::collections::BTreeSet;

/// Records at the beginning of a file among which the header is looked for.
const MAX_RECORDS: usize = 40;

/// Whether the first record of a table can be its header: it has no number.
#[must_use]
pub fn begins_with_header(head: &str) -> bool {
    let mut first = Records::new(head, separator_of(head));
    !first.next().is_some_and(|row| has_number(&row))
}

/// Number of lines with titles and comments above the header of a table that begins with `head`. 0
/// if the first record can be the header.
#[must_use]
pub fn lines_above_header(head: &str) -> usize {
    let find = |text: &str| {
        let found = SEPARATORS.map(|separator| {
            let rows: Vec<_> = Records::new(text, separator).take(MAX_RECORDS).collect();
            header_line(&rows, true).or_else(|| header_line(&rows, false))
        });
        found.into_iter().flatten().min().map(|line| line - 1)
    };
    let lines = || head.split_inclusive('\n');
    let comments = lines().take_while(|line| line.starts_with('#')).count();
    let after = |count| head.split_at(lines().take(count).map(str::len).sum()).1;
    // Instruments write more comments than `MAX_RECORDS`. The last one may be the header.
    let below_many = || {
        let skipped = (comments > MAX_RECORDS / 2).then(|| comments - 1)?;
        Some(skipped + find(after(skipped))?)
    };
    // A header with one name, or with a name too few, is known only by the numbers below it.
    let above_numbers = || {
        let rest = after(comments);
        let rows = Records::new(rest, separator_of(rest)).take(MAX_RECORDS);
        let rows: Vec<_> = rows.filter(|row| row.width() > 0).collect();
        let (header, below) = rows.split_first()?;
        (comments > 0 && !has_number(header) && have_numbers(below))
            .then(|| comments + header.line - 1)
    };
    let found = if is_sentence(head) {
        below_many().or_else(|| find(head))
    } else {
        find(head).or_else(below_many)
    };
    found.or_else(above_numbers).unwrap_or(0)
}

/// The separator that is missing before the header, if the rows begin with their names. R's
/// `write.table` gives that column no cell in the header.
#[must_use]
pub fn separator_before_header(head: &str) -> Option<u8> {
    // The last line may be cut off.
    let (head, _) = head.rsplit_once('\n')?;
    SEPARATORS.into_iter().find(|separator| {
        let rows = Records::new(head, *separator).take(MAX_RECORDS);
        let rows: Vec<_> = rows.filter(|row| row.width() > 0).collect();
        let Some((header, below)) = rows.split_first() else {
            return false;
        };
        let width = header.cells.len() + 1;
        let is_quoted = |row: &Record<'_>| row.cells.first().is_some_and(|cell| cell.is_quoted);
        // Without R's quotes, the extra cell may come from a comma in a number or in a text.
        let has_quotes =
            || header.cells.iter().all(|cell| cell.is_quoted) && below.iter().all(is_quoted);
        let names: BTreeSet<&str> = below.iter().map(|row| row.cell(0)).collect();
        (*separator == b'\t' || has_quotes())
            && below.len() > 1
            && names.len() == below.len()
            && !header.cell(0).is_empty()
            && below.iter().all(|row| row.cells.len() == width)
            && below.iter().any(|row| row.width() == width)
    })
}

/// Line of the first row that has several cells, and as many as most rows below it. `None` if it
/// may be data, or if a row above it may be the header.
///
/// Spreadsheets pad notes with empty cells to the width of the table. `skips_padded` passes over
/// rows that are narrower without these cells than the rows of numbers below them.
fn header_line(rows: &[Record<'_>], skips_padded: bool) -> Option<usize> {
    let (above, header, below) = (0..rows.len()).find_map(|at| {
        let (above, rest) = rows.split_at(at);
        let (header, below) = rest.split_first()?;
        let others = below
            .iter()
            .filter(|row| row.width() > 0 && !is_sentence(row.text));
        let alike = others
            .clone()
            .filter(|row| row.cells.len() == header.cells.len());
        let wider = others.clone().filter(|row| row.width() > header.width());
        let is_padded =
            skips_padded && 2 * wider.count() > others.clone().count() && have_numbers(below);
        let is_header = !is_padded
            && filled(header) > 1
            && 2 * alike.count() > others.count()
            && !is_note(header, below);
        is_header.then_some((above, header, below))
    })?;
    // Below a header with an unnamed column, a row such as `Ulm,NA,wet` is data.
    if skips_padded
        && header
            .texts()
            .any(|cell| !cell.is_empty() && is_missing(cell))
    {
        return None;
    }
    let Some(last) = above.last() else {
        return Some(1);
    };
    let is_title = |row: &Record<'_>| row.width() < 2 || is_comment(row) || has_label(row);
    let is_narrow = |row: &Record<'_>| filled(row) < filled(header);
    let are_titles = if last.width() == 0 && has_number(header) {
        // Below an empty row, a header may have years.
        above.iter().all(is_title) && !is_numeric(header.cell(0))
    } else if last.width() == 0 {
        above.iter().all(|row| is_title(row) || is_narrow(row))
    } else {
        // "Smith, John" is a cell of a table with one column.
        let is_prose = header.cells.iter().any(|cell| cell.is_padded);
        let is_fact = |row: &Record<'_>| is_narrow(row) && has_number(row) && have_numbers(below);
        let has_names = !has_number(header) || (has_years(header) && !below.iter().any(has_years));
        // `place,2024,` at the top is more likely a header than a padded note.
        let may_skip = !skips_padded || above.first().is_some_and(is_title);
        may_skip && above.iter().all(|row| is_title(row) || is_fact(row)) && has_names && !is_prose
    };
    are_titles.then_some(header.line)
}

/// Whether a row such as `# 3 May, 2026` or `Station:,12` only happens to be as wide as the table,
/// because a better header follows. `#id,name` and `# x,y` above numbers are headers.
fn is_note(row: &Record<'_>, below: &[Record<'_>]) -> bool {
    let is_other = |row: &Record<'_>| row.width() > 0 && !is_comment(row) && !has_label(row);
    let rest = below.iter().position(is_other);
    let Some((next, data)) = rest.and_then(|at| below.get(at..)?.split_first()) else {
        return false;
    };
    let is_remark = is_sentence(row.text) || has_label(row);
    !is_other(row) && !has_number(next) && (has_number(row) || (is_remark && have_numbers(data)))
}

/// Whether a text begins as comments do, and not as `#id` or `#fff`.
fn is_sentence(text: &str) -> bool {
    text.starts_with("# ") || text.starts_with("##")
}

fn is_comment(row: &Record<'_>) -> bool {
    row.text.starts_with('#')
}

/// Whether a row is like `Station:,12`. In a header, all names would have the colon.
fn has_label(row: &Record<'_>) -> bool {
    let has_colon = |column| row.cell(column).ends_with([':', '：']);
    has_colon(0) && !has_colon(1)
}

fn filled(row: &Record<'_>) -> usize {
    row.texts().filter(|cell| !cell.is_empty()).count()
}

fn has_number(row: &Record<'_>) -> bool {
    row.texts().any(is_numeric)
}

/// Whether a row is like `place,2023,2024`: it has several numbers, and all are different years.
fn has_years(row: &Record<'_>) -> bool {
    let numbers = || row.texts().filter(|cell| is_numeric(cell));
    let is_year = |cell: &&str| matches!(cell.parse::<u16>(), Ok(1900..=2100));
    let years: BTreeSet<&str> = numbers().filter(is_year).collect();
    years.len() > 1 && years.len() == numbers().count()
}

/// Whether most of these rows have a number.
fn have_numbers(rows: &[Record<'_>]) -> bool {
    let rows = rows.iter().filter(|row| row.width() > 0);
    2 * rows.clone().filter(|row| has_number(row)).count() > rows.count()
}

/// Whether a cell has digits and no letters, as numbers and dates do.
fn is_numeric(cell: &str) -> bool {
    let is_letter = |byte: u8| byte.is_ascii_alphabetic() || !byte.is_ascii();
    cell.bytes().any(|byte| byte.is_ascii_digit()) && !cell.bytes().any(is_letter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_are_found_and_no_header_is_taken_for_one() {
        let many = "## made by, a tool\n".repeat(99);
        for (titles, table) in [
            ("Sales\n", "item,sold\nsalt,1"),
            ("Sales;\r\nMay 2026;\r\n;\r\n", "item;sold\r\nsalt;1,5\r\n"),
            ("\"Sales,\nall\"\n", "item\tsold\nsalt\t1\n"),
            ("Sales, 2026\n", "item;sold\nsalt;1\n"),
            ("Made on,2026-05-01\n\n", "item,sold,left\nsalt,1,2\n"),
            ("Sales\n\n", "item,2025,2026\nsalt,1,2\n"),
            ("Rain,,\n", "place,2023,2024\nUlm,10,1\n"),
            (
                "Station,North,\nYear,2025,\n,,\n",
                "place,rain,days\nUlm,10,1\nRome,20,2\n",
            ),
            ("Rain,,\n", "place,rain,\nUlm,10,wet\nRome,20,dry\n"),
            ("", "place,2024,\nUlm,NA,wet\nRome,20,dry\nOslo,3,x\n"),
            (
                "",
                "place,2024,\nUlm,closed,repair\nRome,20,ok\nOslo,30,ok\n",
            ),
            ("", "name,,\nAnn,1950,2020\nBob,1960,2021\n"),
            ("", "place,rain,\nUlm,none,dry\nRome,20,wet\nOslo,30,wet\n"),
            ("# station 12\n# 3 May, 2026\n", "place,rain\nUlm,3.5\n"),
            ("# rain, daily\n", "place;rain\nUlm;3,5\nRome;2,5\n"),
            ("# station 12\n", "rain\n3.5\n2\n"),
            ("# made by numpy\n", "# x,y\n1,2\n3,4\n"),
            ("Station:,12\n", "place,rain\nUlm,3.5\n"),
            ("Station:,Ulm\nYear,2026\n", "day,rain,wind\n1,3.5,2\n"),
            (&many, "#CHROM\tPOS\nX\t7\nY\t9\n"),
            (&many, "place,rain\nUlm,3.5\n"),
            ("", "item,sold\n\nsalt,none\ntea,2\n"),
            ("", "rain\n3,5\n2,5\n1,5\n"),
            ("", "rain\n\n3,5\n2,5\n1,5\n"),
            ("", "name\nSmith, John\nDoe, Jane\n"),
            ("", "id;tags\nx;a,b\ny;c,d\n"),
            ("", ",kind\na,b\nc,d\n"),
            ("", "item,\nsalt,1\ntea,2\n"),
            ("", "item,kind\nsalt,fine,\ntea,green,\n"),
            ("", "#id,sold\nsalt,none\ntea,2\nrice,3\n"),
            ("", "#hex,name\n#fff,white\n#000,black\n"),
            ("", "# rain\n3.5\n2\n"),
            ("", "kind,text\n# 1,a\n# 2,b\n"),
            ("", "Name:,Age:\nAnn,none\nBob,7\n"),
        ] {
            let text = format!("{titles}{table}");
            assert_eq!(lines_above_header(&text), titles.lines().count(), "{text}");
        }
    }

    #[test]
    fn row_names_are_told_from_a_separator_within_a_cell() {
        for (table, separator) in [
            ("\"a\",\"b\"\n\"1\",3,4\n\"2\",5,6\n", Some(b',')),
            ("a\tb\nx\t3\t4\ny\t5\t6\nz\t7", Some(b'\t')),
            ("city,rain\nUlm,3,5\nRome,2,5\n", None),
            ("a\tb\nx\t3\t\ny\t5\t\n", None),
            ("a\tb\nx\t3\t4\nx\t5\t6\n", None),
            ("a\tb\nx\t3\t4\ny\t5\n", None),
        ] {
            assert_eq!(separator_before_header(table), separator, "{table}");
        }
    }

    #[test]
    fn a_first_row_with_a_number_is_no_header() {
        assert!(begins_with_header("day,pm10\n2026-03-01,7\n"));
        assert!(!begins_with_header("Ulm;3.5\nRome;2\n"));
    }
}
