//! Values as the rows of a table. The keys of objects are columns, and so are the items of lists if
//! all values are lists. Any other value is in the column `value`.

use shared::text::json;
use std::collections::BTreeMap;

const VALUE: &str = "value";
const NULL: &str = "null";
/// A table may have so many cells for each byte of its values, besides [`FREE_CELLS`]. Otherwise
/// objects with ever new keys would make it grow with the square of its rows.
const CELLS_PER_BYTE: usize = 16;
const FREE_CELLS: usize = 1 << 24;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ValueColumns {
    /// The place of each key.
    places: BTreeMap<String, usize>,
    objects: usize,
    lists: usize,
    rows: usize,
    bytes: usize,
}

impl ValueColumns {
    /// The columns of an exact result.
    pub fn of(values: &str) -> Self {
        let mut columns = Self::default();
        values.lines().for_each(|value| columns.add(value));
        columns
    }

    pub fn add(&mut self, value: &str) {
        self.add_and_visit(value, |_, _, _| ());
    }

    /// Also gives `visit` the place, the name and the JSON of each cell. The column `value` has no
    /// place until all keys are known.
    pub(super) fn add_and_visit(
        &mut self,
        value: &str,
        mut visit: impl FnMut(Option<usize>, &str, &str),
    ) {
        self.rows += 1;
        self.bytes = self.bytes.saturating_add(value.len());
        self.objects += usize::from(value.starts_with('{'));
        self.lists += usize::from(value.starts_with('['));
        if !value.starts_with('{') {
            return visit(None, VALUE, value);
        }

        for (key, field) in json::object_fields(value).unwrap_or_default() {
            let known = self.places.get(&key).copied();
            let place = known.unwrap_or(self.places.len());
            visit(Some(place), &key, field);
            if known.is_none() {
                self.places.insert(key, place);
            }
        }
    }

    /// Whether all values are lists. These have no header.
    pub const fn are_lists(&self) -> bool {
        self.lists == self.rows
    }

    /// Whether all values are objects, or all are lists.
    pub const fn are_rows(&self) -> bool {
        self.rows > 0 && (self.objects == self.rows || self.are_lists())
    }

    pub fn is_mostly_empty(&self) -> bool {
        let most = self.bytes.saturating_mul(CELLS_PER_BYTE);
        self.rows.saturating_mul(self.places.len()) > most.max(FREE_CELLS)
    }

    /// Objects without any key get it too, because a table without a header would lose a row.
    fn has_value_column(&self) -> bool {
        !self.are_lists() && (self.objects < self.rows || self.places.is_empty())
    }

    pub fn header(&self) -> Vec<String> {
        let mut keys: Vec<_> = self.places.iter().collect();
        keys.sort_by_key(|(_, place)| **place);
        let mut header: Vec<String> = keys.into_iter().map(|(key, _)| key.clone()).collect();
        if self.has_value_column() {
            let mut name = VALUE.to_owned();
            while self.places.contains_key(&name) {
                name.push_str(" (2)");
            }
            header.push(name);
        }
        header
    }

    /// The row of a value. Each cell is a JSON value.
    pub fn cells<'a>(&self, value: &'a str) -> Vec<&'a str> {
        if self.are_lists() {
            return json::array_items(value).unwrap_or_default();
        }
        let mut cells = vec![NULL; self.places.len()];
        for (key, field) in json::object_fields(value).unwrap_or_default() {
            if let Some(cell) = self.places.get(&key).and_then(|at| cells.get_mut(*at)) {
                *cell = field;
            }
        }
        if self.has_value_column() {
            cells.push(if value.starts_with('{') { NULL } else { value });
        }
        cells
    }
}
