//! The types that the cells of a column state in a typed table. Functions get each cell as it is
//! written, so these only name the column's type, and compare it with that in other files.

use super::column::Decision;
use tables::{ColumnType, Value};

#[derive(Debug, Clone, Default)]
pub(super) struct StatedTypes {
    /// `None` while all cells are null.
    common: Option<ColumnType>,
    pub(super) nulls: u64,
}

impl StatedTypes {
    pub(super) fn add(&mut self, value: &Value<'_>) {
        use ColumnType::{Any, Boolean, Integer, Number, Text};
        let own = match value {
            Value::Null => {
                self.nulls += 1;
                return;
            }
            Value::Text(_) => Text,
            Value::Integer(_) => Integer,
            Value::Number(_) => Number,
            Value::Boolean(_) => Boolean,
            Value::Json(_) => Any,
        };
        self.common = Some(match (self.common.unwrap_or(own), own) {
            (known, _) if known == own => own,
            (Integer | Number, Integer | Number) => Number,
            _ => Any,
        });
    }

    pub(super) fn decide(&self) -> Decision {
        self.common.map_or(Decision::Blank, Decision::Type)
    }
}
