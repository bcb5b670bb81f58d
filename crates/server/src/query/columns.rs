//! Reads the columns of a row by name.

use super::Id;
use serde::de::DeserializeOwned;
use shared::ids::{Digest, UnixMs};
use sqlx::{ColumnIndex, Decode, Row, Type};

/// A row whose database has a column type for `T`.
pub trait Decodes<T> {
    fn decode(&self, name: &'static str) -> Option<T>;
}

impl<R: Row, T: for<'r> Decode<'r, R::Database> + Type<R::Database>> Decodes<T> for R
where
    &'static str: ColumnIndex<R>,
{
    fn decode(&self, name: &'static str) -> Option<T> {
        self.try_get(name).ok()
    }
}

/// Each store implements this for its type of row, with its own error `E`.
pub trait Columns<E>:
    Decodes<i64>
    + Decodes<Option<i64>>
    + Decodes<Vec<u8>>
    + Decodes<Option<Vec<u8>>>
    + Decodes<String>
    + Decodes<Option<String>>
{
    /// The error for a column that is missing, has the wrong type or is out of range.
    fn corrupt(name: &'static str) -> E;

    fn signed(&self, name: &'static str) -> Result<i64, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn signed_or_null(&self, name: &'static str) -> Result<Option<i64>, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn bytes(&self, name: &'static str) -> Result<Vec<u8>, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn bytes_or_null(&self, name: &'static str) -> Result<Option<Vec<u8>>, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn string(&self, name: &'static str) -> Result<String, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn string_or_null(&self, name: &'static str) -> Result<Option<String>, E> {
        self.decode(name).ok_or_else(|| Self::corrupt(name))
    }

    fn array<const N: usize>(&self, name: &'static str) -> Result<[u8; N], E> {
        self.bytes(name)?
            .try_into()
            .map_err(|_| Self::corrupt(name))
    }

    fn number<T: TryFrom<i64>>(&self, name: &'static str) -> Result<T, E> {
        T::try_from(self.signed(name)?).map_err(|_| Self::corrupt(name))
    }

    fn number_or_null<T: TryFrom<i64>>(&self, name: &'static str) -> Result<Option<T>, E> {
        let value = self.signed_or_null(name)?.map(T::try_from);
        value.transpose().map_err(|_| Self::corrupt(name))
    }

    fn flag(&self, name: &'static str) -> Result<bool, E> {
        Ok(self.signed(name)? != 0)
    }

    fn time(&self, name: &'static str) -> Result<UnixMs, E> {
        self.number(name).map(UnixMs)
    }

    fn time_or_null(&self, name: &'static str) -> Result<Option<UnixMs>, E> {
        Ok(self.number_or_null(name)?.map(UnixMs))
    }

    fn id<T: Id>(&self, name: &'static str) -> Result<T, E> {
        T::from_column(&self.bytes(name)?).ok_or_else(|| Self::corrupt(name))
    }

    fn id_or_null<T: Id>(&self, name: &'static str) -> Result<Option<T>, E> {
        let read = |bytes: Vec<u8>| T::from_column(&bytes).ok_or_else(|| Self::corrupt(name));
        self.bytes_or_null(name)?.map(read).transpose()
    }

    fn digest(&self, name: &'static str) -> Result<Digest, E> {
        self.id(name)
    }

    fn json_or_null<T: DeserializeOwned>(&self, name: &'static str) -> Result<Option<T>, E> {
        let text = self.string_or_null(name)?;
        let value = text.map(|text| serde_json::from_str(&text));
        value.transpose().map_err(|_| Self::corrupt(name))
    }
}
