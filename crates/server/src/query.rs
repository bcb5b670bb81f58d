//! Typed parameters and columns of SQL statements, for the coordinator and storage nodes.
//!
//! Ids and keys are stored as their bytes. Numbers, times and flags are stored as signed 64-bit
//! integers.

mod batch;
mod columns;

pub use crate::{bind, sql};
pub use batch::Batch;
pub use columns::Columns;

use shared::ids::{
    AckKey, Digest, InvitationId, JobId, NodeKey, QuestionId, RequestNonce, SourceId,
    StandingJobId, StudyId, SubmitterKey, TeamId, UnixMs,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    Sqlite,
    Postgres,
}

/// A statement with its parameters, in order: `sql!(GET, job, task)`.
#[macro_export]
macro_rules! sql {
    ($statement:expr, $($value:expr),+ $(,)?) => {
        $crate::bind!(sqlx::query($statement), $($value),+)
    };
}

/// Adds further parameters to a statement. They are borrowed, and must be [`Parameter`]s.
#[macro_export]
macro_rules! bind {
    ($query:expr, $($value:expr),+ $(,)?) => {
        $query$(.bind($crate::query::Parameter::stored(&$value)))+
    };
}

/// A value that can be a parameter of a statement.
pub trait Parameter {
    /// The type that the database gets.
    type Stored<'a>
    where
        Self: 'a;

    fn stored(&self) -> Self::Stored<'_>;
}

/// An id, key or digest that can be read from a column.
pub trait Id: Sized {
    /// `None` if the length is wrong.
    fn from_column(bytes: &[u8]) -> Option<Self>;
}

/// Columns are signed: a larger number is stored as `i64::MAX`.
pub fn big(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

macro_rules! parameters {
    ($($type:ty),+ => $stored:ty, |$value:ident| $convert:expr) => {$(
        impl Parameter for $type {
            type Stored<'a> = $stored;

            fn stored(&self) -> Self::Stored<'_> {
                let $value = self;
                $convert
            }
        }
    )+};
}

parameters!(i64 => i64, |number| *number);
parameters!(bool, u8, u16, u32 => i64, |number| i64::from(*number));
parameters!(u64 => i64, |number| big(*number));
parameters!(usize => i64, |number| big(*number as u64));
parameters!(UnixMs => i64, |time| big(time.0));
parameters!(str, String => &'a str, |text| text);
parameters!([u8], Vec<u8>, [u8; 16], [u8; 32] => &'a [u8], |bytes| bytes);

macro_rules! ids {
    ($($id:ty),+) => {$(
        parameters!($id => &'a [u8], |id| &id.0);

        impl Id for $id {
            fn from_column(bytes: &[u8]) -> Option<Self> {
                Self::from_slice(bytes)
            }
        }
    )+};
}

ids!(Digest, JobId, QuestionId, SourceId, StandingJobId, StudyId);
ids!(AckKey, NodeKey, RequestNonce, SubmitterKey, TeamId);
ids!(InvitationId);

impl<T: Parameter + ?Sized> Parameter for &T {
    type Stored<'a>
        = T::Stored<'a>
    where
        Self: 'a;

    fn stored(&self) -> Self::Stored<'_> {
        T::stored(self)
    }
}

impl<T: Parameter> Parameter for Option<T> {
    type Stored<'a>
        = Option<T::Stored<'a>>
    where
        Self: 'a;

    fn stored(&self) -> Self::Stored<'_> {
        self.as_ref().map(T::stored)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sqlx::sqlite::SqliteConnectOptions;
    use sqlx::{ConnectOptions as _, Row as _};

    #[tokio::test]
    async fn ids_are_stored_as_bytes_and_numbers_as_integers_that_saturate() {
        let mut connection = SqliteConnectOptions::new().connect().await.unwrap();
        let statement = "SELECT concat_ws(' ', quote(?), quote(?), quote(?), quote(?), quote(?))";
        let query = sql!(
            statement,
            TeamId([1; 16]),
            None::<JobId>,
            UnixMs(7),
            true,
            u64::MAX
        );
        let stored: String = query.fetch_one(&mut connection).await.unwrap().get(0);
        let id = "01".repeat(16);
        assert_eq!(stored, format!("X'{id}' NULL 7 1 {}", i64::MAX));
    }
}
