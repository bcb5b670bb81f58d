//! Finds the separator of a table. The header names the candidates, and the rows decide among them.

use crate::SAMPLE_ROWS;
use crate::number::Reading;
use crate::record::{NO_SEPARATOR, Record, Records};
use std::cmp::Reverse;

/// Of two that fit equally well, the later one counts.
pub(crate) const SEPARATORS: [u8; 3] = *b";,\t";

/// How well a separator suits a table. Earlier fields weigh more.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    /// Whether it cuts most rows, and not into more cells than the header has.
    cuts_rows: bool,
    keeps_brackets: bool,
    /// Texts that still have a separator or a quote.
    leftovers: Reverse<usize>,
    /// Rows with as many cells as the header.
    whole_rows: usize,
    /// A comma before a space is more likely part of a name.
    is_unpadded: bool,
    columns: usize,
}

/// The separator of a text that begins with its header.
pub(crate) fn separator_of(text: &str) -> u8 {
    let candidate = |separator| {
        let mut records = Records::new(text, separator);
        let header = records.next()?;
        (header.cells.len() > 1 + cuts_in_brackets(&header)).then_some((header, records))
    };
    let candidates: Vec<_> = SEPARATORS.into_iter().filter_map(candidate).collect();
    let best = match candidates.as_slice() {
        [only] => Some(only),
        all => all.iter().max_by_key(|(header, body)| fit(header, body)),
    };
    best.map_or(NO_SEPARATOR, |(_, body)| body.separator)
}

fn fit(header: &Record<'_>, body: &Records<'_>) -> Fit {
    let rows = body.clone().filter(|row| row.width() > 0);
    let rows: Vec<_> = rows.take(SAMPLE_ROWS).collect();
    let columns = header.cells.len();
    let is_cut = |row: &&Record<'_>| row.cells.len() > 1 && row.width() <= columns;
    let is_leftover =
        |cell: &&str| cell.contains([',', ';', '\t', '"']) && !Reading::of(cell).is_number();
    let cells = rows.iter().chain([header]).flat_map(Record::texts);
    let padded = format!("{} ", char::from(body.separator));
    Fit {
        cuts_rows: 2 * rows.iter().filter(is_cut).count() >= rows.len(),
        keeps_brackets: cuts_in_brackets(header) == 0,
        leftovers: Reverse(cells.filter(is_leftover).count()),
        whole_rows: rows.iter().filter(|row| row.cells.len() == columns).count(),
        is_unpadded: !header.text.contains(&padded),
        columns,
    }
}

/// Number of cuts within names such as `rain (mm, total)`.
fn cuts_in_brackets(header: &Record<'_>) -> usize {
    let (mut opened, mut closed, mut cuts) = (0, 0, 0);
    for name in header.texts() {
        cuts += usize::from(opened > closed);
        opened += name.matches(['(', '[']).count();
        closed += name.matches([')', ']']).count();
    }
    if opened == closed { cuts } else { 0 }
}
