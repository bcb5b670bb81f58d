//! `restore`: fills an empty data directory from a backup, and tells how to start it.

use super::copy_progress::{Bar, interrupted};
use crate::data_args::DataArgs;
use crate::failure::{Exit, in_words, unreadable, with_exit};
use crate::print::{Printer, plain, table, time};
use crate::signals::stop_on_signal;
use anyhow::Result;
use clap::Args;
use coordinator::backup::{ALSO_REVERTED, Next, NotEmpty, Restored, restore};
use serde_json::json;
use std::path::{Path, PathBuf};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands restore --data ./data /backup/manyhands-monday.tar";

const BLOB_STORE: &str = "An external blob store (--blobs) and standalone storage nodes still belong to the original server. This copy \
    deletes and overwrites nothing there, so its deletions stay pending. If it replaces the original permanently, run \
    the start command once with --take-over-blobs.\n\nTo rehearse a restore while the original runs, never give --take-over-blobs";

#[derive(Debug, Args)]
pub(crate) struct RestoreArgs {
    /// Backup file, written by `manyhands backup`
    file: PathBuf,
    #[command(flatten)]
    data: DataArgs,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl RestoreArgs {
    pub(super) async fn run(self) -> Result<()> {
        let data = self.data.directory()?;
        std::fs::metadata(&self.file).map_err(|error| unreadable(&self.file, &error))?;
        let stop = stop_on_signal()?;
        let bar = Bar::new("restoring");
        let restored = restore(&self.file, &data, &stop, &|done, all| bar.set(done, all)).await;
        drop(bar);
        let restored = match interrupted(&stop, restored) {
            Err(error) if error.is::<NotEmpty>() => {
                return Err(with_exit(Exit::Conflict, in_words(&error)));
            }
            restored => restored?,
        };
        let (next, advice) = advice(&restored.next, &data);
        let advice = format!("{advice}\n\n{BLOB_STORE}{}", rehearsal(&restored.next));
        let value = json!({
            "data": data,
            "made_at_ms": restored.made_at_ms,
            "next": next,
            "advice": advice,
            "permissions": restored.permissions,
            "warning": (restored.next != Next::StorageNode).then_some(ALSO_REVERTED),
        });
        Printer::new(self.json).show(&value, || text(&restored, &data, &advice))
    }
}

fn text(restored: &Restored, data: &Path, advice: &str) -> String {
    format!(
        "Restored in {}, as it was on {} UTC.\n\n{}{advice}",
        data.display(),
        time(restored.made_at_ms),
        warning(restored)
    )
}

/// Warns that revoked access is valid again, and lists what is valid. Empty for a storage node.
fn warning(restored: &Restored) -> String {
    let readers = match restored.next {
        Next::StorageNode => return String::new(),
        Next::GoOnFromCopy { .. } => {
            " Readers of shared data, data that was taken down, bans, and withdrawals of programs and policies are also as they were then."
        }
        Next::Start | Next::Recover { .. } => "",
    };
    let list = match &restored.permissions {
        Some(permissions) => {
            let rows = permissions.iter().map(|one| {
                vec![one.kind.words().to_owned(), plain(&one.id), plain(&one.name)]
            });
            table(&["VALID", "ID", "NAME"], rows)
        }
        None => "At the start with --recover-from, the log lists the valid tokens, approved keys, members of groups, \
                 trusted volunteers, links and public jobs."
            .to_owned(),
    };
    format!(
        "WARNING: access that was revoked after the backup is valid again. Revoke it again before others can reach the \
         coordinator.{readers}\n\n{}\n\n{ALSO_REVERTED}\n\n",
        list.trim_end()
    )
}

/// The rest of the sentence on rehearsals: what the copy must not reach.
const fn rehearsal(next: &Next) -> &'static str {
    match next {
        Next::StorageNode => ", and use another --listen address, which the ledger does not know.",
        Next::Start | Next::GoOnFromCopy { .. } | Next::Recover { .. } => {
            ", and use another --listen address. Keep the copy away from the original's database and from storage nodes on \
             other machines: it would lead their ledger and delete data there."
        }
    }
}

/// What to do next: a word for programs, and instructions for the user.
fn advice(next: &Next, data: &Path) -> (&'static str, String) {
    let serve = format!("  manyhands serve --data {}", data.display());
    let database = |lacks: &bool| {
        if *lacks {
            (
                "This backup does not contain the coordinator's database. Restore that first; a PostgreSQL database from its pg_dump.\n",
                " --database URL",
            )
        } else {
            ("", "")
        }
    };
    match next {
        Next::Start => (
            "start",
            format!("Start it with the same flags as before:\n{serve}"),
        ),
        Next::GoOnFromCopy { lacks_database } => {
            let (first, flag) = database(lacks_database);
            let recover = if *lacks_database {
                " --recover-from embedded"
            } else {
                ""
            };
            let words = format!(
                "{first}The ledger's storage nodes were restored from this backup too: everything recorded after the backup is lost. \
                 Start with the same flags as before:\n{serve}{flag}{recover}\n\n\
                 If anything was recorded after the backup, clients that saw it refuse the ledger from now on. Declare the loss with \
                 its reason; then each client can accept it once:\n{serve}{flag}{recover} --declare-restored \"the disk failed\""
            );
            ("go_on_from_copy", words)
        }
        Next::Recover {
            storage,
            lacks_database,
        } => {
            let (first, flag) = database(lacks_database);
            let url = storage.first().map_or("URL", String::as_str);
            let words = format!(
                "{first}The ledger's storage nodes are elsewhere and have newer entries. Start once with the address of one of them: the \
                 coordinator reads from it what its database lacks, and nothing that they have is lost.\n{serve}{flag} --recover-from {url}"
            );
            ("recover", words)
        }
        Next::StorageNode => (
            "storage_node",
            format!(
                "The storage node may have made promises after the backup. Start it with the same flags as before: it counts again once \
                 enough of the others have told it what it promised.\n  manyhands storage --data {} --listen ADDRESS:PORT\n\n\
                 If most of the ledger's storage nodes come from backups, this cannot happen: then start each of them \
                 with --declare-restored, and the coordinator once with --declare-restored REASON.",
                data.display()
            ),
        ),
    }
}
