//! Tells a quote that encloses a cell from one that is part of its text. Plain TSV has no quoting,
//! so a title may begin with a quote that is closed in the middle of the cell, or never.

/// What the quote at the start of a cell is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Quote {
    /// It encloses the cell, which has so many bytes up to and including the closing quote.
    Encloses(usize),
    /// It is text, because more text follows the quote that would close it.
    Text,
    /// No quote closes it.
    Open,
}

impl Quote {
    /// `rest` begins with the quote. A cell ends with one of the `separators`, or with its line.
    #[must_use]
    pub fn at_start_of(rest: &[u8], separators: &[u8]) -> Self {
        let is_end = |byte: &u8| *byte == b'\n' || separators.contains(byte);
        let mut bytes = rest.iter().enumerate().skip(1).peekable();
        while let Some((at, _)) = bytes.find(|(_, byte)| **byte == b'"') {
            // Two quotes stand for one.
            if bytes.next_if(|(_, byte)| **byte == b'"').is_some() {
                continue;
            }
            let (_, after) = rest.split_at(at + 1);
            let (tail, _) = after.split_at(after.iter().position(is_end).unwrap_or(after.len()));
            return if str::from_utf8(tail).is_ok_and(|tail| tail.trim().is_empty()) {
                Self::Encloses(at + 1)
            } else {
                Self::Text
            };
        }
        Self::Open
    }
}

#[cfg(test)]
mod tests {
    use crate::Table;

    fn rows(text: &str) -> Vec<String> {
        let joined = |record: crate::Record<'_>| record.texts().collect::<Vec<_>>().join("|");
        Table::new(text).records().map(joined).collect()
    }

    #[test]
    fn a_quote_counts_only_if_it_closes_at_the_end_of_its_cell() {
        let titles = "id\ttitle\n1\t\"Open end\n2\tA 12\" record\n3\t\"Best\" of all\n4\t\"Last";
        let expected = [
            "1|\"Open end",
            "2|A 12\" record",
            "3|\"Best\" of all",
            "4|\"Last",
        ];
        assert_eq!(rows(titles), expected);
        let quoted = "a,b\r\n \"x,\"\"y\"\"\" ,\"two\r\nlines\"\r\n\"\",\"\"\"\"\r\n";
        assert_eq!(rows(quoted), ["x,\"y\"|two\nlines", "|\""]);
    }

    #[test]
    fn a_quoted_cell_that_covers_whole_rows_is_refused_between_tabs_and_doubted_elsewhere() {
        let text = "id\ttitle\tvotes\n1\t\"Open\t10\n2\tPlain\t20\n3\tA 12\"\t30\n";
        let table = Table::new(text);
        assert!(table.check(&table.records().next().unwrap()).is_err());
        let with_gap = text.replace("20\n", "20\t\n\n");
        let table = Table::new(&with_gap);
        assert!(table.check(&table.records().next().unwrap()).is_err());
        let text = text.replace('\t', ",");
        let table = Table::new(&text);
        let record = table.records().next().unwrap();
        assert_eq!(table.check(&record), Ok(()));
        let doubt = crate::RowCheck::of(&table).doubt(&record);
        assert_eq!(doubt, Some(crate::RowDoubt::Quotes));
    }
}
