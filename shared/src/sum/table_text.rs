//! A contributor's table, after it has been unpacked and decoded.

/// The text of a table, and what was changed in it.
#[derive(Debug, Clone, Default)]
pub struct TableText {
    pub text: String,
    /// Number of lines above the text that were left out.
    pub lines_above: u64,
    /// Whether the header got a cell for a first column of row names.
    pub has_row_names: bool,
}

impl From<&str> for TableText {
    fn from(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            ..Self::default()
        }
    }
}
