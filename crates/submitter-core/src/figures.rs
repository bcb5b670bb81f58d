//! The figures of a private sum as a table.

use crate::sweep::TableFormat;
use shared::sum::{Figure, rounded};
use shared::text::cell::Cell;

/// Figures as a file for spreadsheets.
pub fn table(figures: &[Figure], format: TableFormat) -> String {
    let head = [
        "group",
        "statistic",
        "column",
        "bin",
        "value",
        "noise",
        "max_shift",
    ];
    let line = |figure: &Figure| {
        format.row([
            Cell::string(figure.group.as_deref().unwrap_or_default()),
            Cell::string(figure.statistic.name()),
            Cell::string(&figure.column),
            Cell::string(figure.bin.as_deref().unwrap_or_default()),
            Cell::plain(&figure.value),
            Cell::plain(rounded(figure.noise)),
            Cell::plain(figure.max_shift.map_or_default(rounded)),
        ])
    };
    format.line(head.iter()) + &figures.iter().map(line).collect::<String>()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::sum::Statistic;

    #[test]
    fn names_stay_text_in_a_spreadsheet_and_numbers_stay_numbers() {
        let figure = Figure {
            group: Some("=1+1".to_owned()),
            statistic: Statistic::Sum,
            column: "pay, net".to_owned(),
            bin: None,
            value: "-2.50".to_owned(),
            noise: 0.012_345,
            max_shift: Some(12_000.0),
        };
        let table = table(&[figure], TableFormat::Csv);
        assert_eq!(
            table.lines().nth(1),
            Some("'=1+1,sum,\"pay, net\",,-2.50,0.0123,12000")
        );
    }
}
