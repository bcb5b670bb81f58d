//! `backup`: saves a data directory to one file, while a coordinator or storage node uses it.

use super::copy_progress::{Bar, interrupted};
use super::serve::database;
use crate::config_file::ServerConfigArgs;
use crate::data_args::DataArgs;
use crate::failure::{Exit, with_exit};
use crate::print::{Printer, size};
use crate::signals::stop_on_signal;
use anyhow::Result;
use clap::Args;
use coordinator::backup::{Rotated, Rotation, last, write};
use coordinator::store::StoreTarget;
use platform::clock::Clock;
use serde_json::json;
use std::path::PathBuf;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands backup --data ./data /backup/manyhands-monday.tar\n  \
    manyhands backup --data ./data --keep 7 /backup/daily\n  \
    manyhands backup --data ./s1 /backup/s1.tar";

#[derive(Debug, Args)]
pub(crate) struct BackupArgs {
    /// Backup file to create, or a directory with --keep. Anyone who can read a backup can sign
    /// blocks of the ledger, so protect it as you would the server's private keys
    file: PathBuf,
    /// Treat FILE as a directory: add a backup that is named after the current time, and keep only
    /// the newest N, or fewer if the disk is short of space
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    keep: Option<u16>,
    #[command(flatten)]
    data: DataArgs,
    #[command(flatten)]
    _config: ServerConfigArgs,
    /// The coordinator's database, as given to `serve`, if it is not in the data directory. A
    /// SQLite file is included in the backup; back up PostgreSQL with pg_dump
    #[arg(long, value_name = "URL", value_parser = database)]
    database: Option<StoreTarget>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl BackupArgs {
    pub(super) async fn run(self) -> Result<()> {
        let data = self.data.directory()?;
        if !data.is_dir() {
            let words = format!(
                "there is no directory {}; name the data directory with --data",
                data.display()
            );
            return Err(with_exit(Exit::NotFound, words));
        }
        if self.keep.is_none() && self.file.exists() {
            let file = self.file.display();
            let words = format!("{file} already exists; name a new file");
            return Err(with_exit(Exit::Conflict, words));
        }
        let database = match &self.database {
            Some(StoreTarget::Sqlite(file)) => Some(file.clone()),
            Some(StoreTarget::Postgres(_)) | None => None,
        };
        let stop = stop_on_signal()?;
        let (from, to, told) = (data.clone(), self.file.clone(), stop.clone());
        let (keep, now) = (self.keep.map(usize::from), Clock::System.now());
        let writing = tokio::task::spawn_blocking(move || {
            let (bar, database) = (Bar::new("saving"), database.as_deref());
            let progress = |done: u64, all: u64| bar.set(done, all);
            if let Some(keep) = keep {
                return Rotation::new(&to, keep).write(&from, database, now, &told, &progress);
            }
            let written = write(&from, database, &to, now, &told, &progress)?;
            Ok(Rotated {
                file: to,
                written,
                deleted: Vec::new(),
            })
        });
        let made = interrupted(&stop, writing.await?)?;
        if let Err(error) = last::save(&data, now, &made.written) {
            eprintln!(
                "The backup is complete, but `manyhands doctor` will not know of it: cannot write to {}: {error:#}",
                data.display()
            );
        }
        self.tell(&made)
    }

    fn tell(&self, made: &Rotated) -> Result<()> {
        let (file, written) = (made.file.display(), &made.written);
        for old in &made.deleted {
            eprintln!("Deleted the old backup {}", old.display());
        }
        if written.lacks_database {
            eprintln!(
                "This backup does not contain the coordinator's database, because it is not in the data directory. Save a PostgreSQL \
                 database with pg_dump; add a SQLite file with --database sqlite:FILE."
            );
        }
        for store in &written.lacks_blobs {
            eprintln!(
                "This backup does not contain the blob store {store}. Copy that after this backup, with the tools of the store."
            );
        }
        let value = json!({
            "file": made.file,
            "deleted": made.deleted,
            "bytes": written.bytes,
            "databases": written.databases,
            "files": written.files,
            "lacks_database": written.lacks_database,
            "blobs": written.blobs,
            "lacks_blobs": written.lacks_blobs,
        });
        Printer::new(self.json).show(&value, || {
            let (databases, files) = (written.databases.len(), written.files);
            format!(
                "{file}: {}. Databases: {databases}, all from the same moment. Blobs: {}. Keys and other files: {files}.",
                size(written.bytes),
                written.blobs
            )
        })
    }
}
