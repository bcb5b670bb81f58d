//! Migrations of a database, from the texts of their files.
//!
//! `sqlx::migrate!` does the same, but its macros take a tenth of the whole build: they compile
//! sqlx and its drivers a second time, for the compiler.

use sqlx::SqlSafeStr as _;
use sqlx::migrate::{Migration, MigrationType, Migrator};

/// Makes the migrations of a folder. Each file is given by its name, such as `0002_standing.sql`,
/// and its text.
///
/// # Panics
///
/// If a name does not begin with a version.
pub fn migrator(files: &[(&'static str, &'static str)]) -> Migrator {
    let migrations = files.iter().map(|(name, sql)| {
        let (version, description) = name
            .trim_end_matches(".sql")
            .split_once('_')
            .and_then(|(version, words)| Some((version.parse().ok()?, words.replace('_', " "))))
            .expect("the names of migrations begin with a version");
        Migration::new(
            version,
            description.into(),
            MigrationType::Simple,
            sql.into_sql_str(),
            false,
        )
    });
    Migrator::with_migrations(migrations.collect())
}

/// Makes a [`Migrator`](sqlx::migrate::Migrator) of files. The first argument is their folder,
/// relative to the file that calls this.
#[macro_export]
macro_rules! migrations {
    ($folder:literal: $($name:literal),+ $(,)?) => {
        $crate::migrations::migrator(&[
            $(($name, include_str!(concat!($folder, "/", $name)))),+
        ])
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn migrations_have_the_versions_and_checksums_of_their_files() {
        let migrator = migrator(&[
            ("0002_more_rows.sql", "SELECT 2"),
            ("0001_a.sql", "SELECT 1"),
        ]);
        let found: Vec<_> = migrator.iter().collect();
        assert_eq!(found.len(), 2);
        assert_eq!((found[0].version, found[1].version), (1, 2));
        assert_eq!(found[1].description, "more rows");
        assert_eq!(found[1].sql.as_str(), "SELECT 2");
    }
}
