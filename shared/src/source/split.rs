//! How versions are cut into chunks unless their owner says otherwise. An edit of the data should
//! change few chunks, as only these are uploaded and fetched again.

use crate::job::split::SplitSpec;

/// Split of a source's first version.
pub const DEFAULT_SPLIT: SplitSpec = SplitSpec::Lines {
    size: 1 << 20,
    steady: true,
    count: None,
};
/// [`DEFAULT_SPLIT`] as text, for pages, which have no code that prints splits.
pub const DEFAULT_SPLIT_TEXT: &str = "lines:1MiB:steady";

/// Reads the split that an owner has named. It has no count: one new line would change all later
/// chunks, and older releases could not put the data together.
pub fn parse_split(text: &str) -> Result<SplitSpec, String> {
    match text.parse::<SplitSpec>() {
        Ok(split) if split.count().is_some() => {
            Err("shared data is cut by SIZE, not by count".to_owned())
        }
        parsed => parsed.map_err(|error| error.to_string()),
    }
}

/// Split of the next version: the one that its owner has `named`, with steady cuts, or else that of
/// the version before. `last` is its text, which may be anything.
pub fn next_split(named: Option<SplitSpec>, last: Option<&str>) -> SplitSpec {
    let last = || last.and_then(|last| last.parse::<SplitSpec>().ok());
    let named = named.map(SplitSpec::with_steady_cuts);
    named.or_else(last).unwrap_or(DEFAULT_SPLIT)
}

/// Whether a file is named like a workbook.
pub fn has_workbook_name(name: &str) -> bool {
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    ending.eq_ignore_ascii_case("xlsx") || ending.eq_ignore_ascii_case("xlsm")
}

/// Whether a file is named like a table, also a compressed one.
pub fn has_table_name(name: &str) -> bool {
    let mut endings = name.split('.').skip(1);
    has_workbook_name(name)
        || endings.any(|ending| ["csv", "tsv"].contains(&&*ending.to_ascii_lowercase()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_cut_as_named_or_as_before_or_by_steady_lines() {
        let next = |named: Option<&str>, last| {
            let named = named.map(|named| named.parse::<SplitSpec>().unwrap());
            next_split(named, last).to_string()
        };
        for (named, split) in [
            ("lines:5", "lines:5:steady"),
            ("records:a:5", "records:a:5:steady"),
            ("csv:5:steady", "csv:5:steady"),
            ("fasta:5", "fasta:5"),
            ("files", "files"),
        ] {
            assert_eq!(next(Some(named), Some("bytes:7")), split);
        }
        assert_eq!(next(None, Some("csv:7")), "csv:7");
        assert!(parse_split("csv:7").is_ok() && parse_split("csv:count=7").is_err());
        for unknown in [None, Some(""), Some("by hand")] {
            assert_eq!(next(None, unknown), DEFAULT_SPLIT_TEXT);
        }
    }
}
