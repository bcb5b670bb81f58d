//! `source follow`: keeps the newest versions of a source in a directory, and runs a command of the
//! user's for each.

use super::behind::{accept, warn_if_behind};
use super::chunk_numbers::lacking;
use super::history::{check_newest, check_next, drop_lost_versions};
use super::name;
use super::on_ledger::chunks_of;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{BadResults, Exit, is_outage, usage, with_exit};
use crate::print::{line, plain, size, time};
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::api::behind::Behind;
use shared::api::problem::ProblemCode;
use shared::api::sources::{CopyView, SourceEvent, SourceView, VersionView};
use shared::api::verdict::Reason;
use shared::ids::SourceId;
use std::io::stderr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use submitter::error::ClientError;
use submitter::ledger::known::VerifiedAt;
use submitter::reader::Accept;
use submitter::source_data::{FolderEvent, KeptVersion, SourceFolder, room_for};
use submitter::sources::{SourceEvents, VerifiedSource};
use submitter_core::job_request;
use terminal::progress::byte_bar;
use tokio::process::Command;
use tokio::time::{sleep, timeout};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source follow logs --into logs --room 10GiB\n  \
    manyhands source follow logs --into logs --once\n  \
    manyhands source follow logs --into logs --run 'wc -l \"$MANYHANDS_PATH/data\"'";

/// Retry an unreachable coordinator this long before telling the user.
const RETRY_TIME: Duration = Duration::from_mins(10);
/// Look for new versions this often even without events.
const LONGEST_PAUSE: Duration = Duration::from_hours(1);
/// The same if jobs have computed the data. No event says that it has turned out to be wrong.
const COMPUTED_PAUSE: Duration = Duration::from_mins(1);
/// Look this often while the source is taken down: it has no events then.
const GONE_PAUSE: Duration = Duration::from_mins(1);
/// Time until the next look after an outage. No event says that it has ended.
const OUTAGE_PAUSE: Duration = Duration::from_secs(10);

#[derive(Debug, Args)]
pub(crate) struct FollowArgs {
    /// Name of the source
    #[arg(value_parser = name::parse)]
    name: String,
    /// Directory for the versions. Each version gets a numbered subdirectory that contains the file
    /// `data`, or one numbered file per chunk if the chunks are not parts of a single file
    #[arg(long, value_name = "DIR")]
    into: PathBuf,
    /// Maximum disk space for the directory, such as 500MiB or 10GiB; the oldest versions are
    /// deleted first. If the current and the next version do not both fit, the current version is
    /// deleted piece by piece while the next one is built [default: no limit]
    #[arg(long, value_name = "SIZE", value_parser = job_request::size)]
    room: Option<u64>,
    /// Shell command to run for each new version; MANYHANDS_PATH is the version's directory,
    /// MANYHANDS_SOURCE the source's name and MANYHANDS_VERSION the version number
    #[arg(long, value_name = "COMMAND")]
    run: Option<String>,
    /// Exit after fetching the newest version instead of waiting for the next one
    #[arg(long)]
    once: bool,
    /// Also take versions that are in doubt or wrong. Otherwise they are not fetched, and --run does
    /// not run for them
    #[arg(long)]
    accept_doubt: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl FollowArgs {
    /// Alternates between fetching the newest version and waiting for the source's events. After a
    /// temporary failure, it looks again. The folder keeps the versions that it has fetched, so the
    /// next start continues from there.
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self
            .coordinator
            .connect_with_retries(RETRY_TIME, console)
            .await?;
        // A wrong name leaves no folder behind.
        session.client.source(&self.name).await?;
        let folder = SourceFolder::open(&self.into, &self.name, session.client.chain())?;
        console.set("Run the same command again to continue.");
        let mut mirror = SourceMirror {
            args: self,
            session: &session,
            warned: (None, None),
            is_computed: false,
            folder,
            on_ledger: None,
            told: 0,
            has_command_failed: false,
        };
        // First, so that the user's command never runs on a lost version.
        mirror.check_history().await?;
        mirror.tell_new().await?;
        // The room may be smaller than the last time.
        let on_event = |event| self.tell_room(console, event, None);
        mirror.folder.trim(self.room(), &on_event)?;
        let mut events = SourceEvents::new(&session.client, &self.name);
        let mut is_start = true;
        loop {
            let looked = mirror.look(is_start).await;
            is_start &= looked.is_err();
            if self.once {
                looked?;
                if mirror.has_command_failed {
                    let words = "the command of --run failed; the next start runs it again, unless it has succeeded for a newer version";
                    return Err(with_exit(Exit::Failed, words));
                }
                return Ok(());
            }
            let has_outage = looked.as_ref().is_err_and(is_outage);
            if let Err(error) = looked {
                mirror.go_on_after(error)?;
            }
            // The first answer says that the stream is open. Nothing that comes later is missed.
            let pause = if has_outage {
                OUTAGE_PAUSE
            } else if mirror.is_computed {
                COMPUTED_PAUSE
            } else {
                LONGEST_PAUSE
            };
            match timeout(pause, events.next()).await {
                Ok(Ok(batch)) => {
                    for event in &batch {
                        mirror.tell(event);
                    }
                }
                // The source was taken down. Its owner may publish it again.
                Ok(Err(error)) if error.code() == Some(ProblemCode::VersionGone) => {
                    sleep(GONE_PAUSE).await;
                }
                Ok(Err(error)) => mirror.go_on_after(error.into())?,
                Err(_) => {}
            }
        }
    }

    fn room(&self) -> u64 {
        self.room.unwrap_or(u64::MAX)
    }

    const fn accept(&self) -> Accept {
        Accept::of_flag(self.accept_doubt)
    }

    /// Prints what happens to old versions. `next` is the version that needs the room.
    fn tell_room(&self, console: &Console, event: FolderEvent, next: Option<&str>) {
        let name = &self.name;
        console.say(&match (event, next) {
            (FolderEvent::Chunk(_), _) => return,
            (FolderEvent::GivesWay(old), Some(next)) => format!(
                "{name}@{old} is replaced by {next}, because --room is too small for both. Only new chunks are downloaded"
            ),
            (FolderEvent::Deleted(old), Some(next)) => {
                format!("{name}@{old} was deleted to free space for {next}")
            }
            (FolderEvent::Deleted(old) | FolderEvent::GivesWay(old), None) => {
                format!("{name}@{old} was deleted to stay within --room")
            }
            (FolderEvent::NotJoined(new), _) => format!(
                "{name}@{new} has files that cannot be joined, such as tables with different headers. Each chunk becomes a numbered file"
            ),
            (FolderEvent::Stays(path), _) => format!(
                "Files that you have changed or added stay in {}. They do not count toward --room",
                path.display()
            ),
        });
    }
}

struct SourceMirror<'a> {
    args: &'a FollowArgs,
    session: &'a Session,
    /// What the source was behind at the last look, and the reason against its newest version.
    warned: (Option<Vec<Behind>>, Option<Reason>),
    /// Whether jobs have computed its newest version.
    is_computed: bool,
    folder: SourceFolder,
    /// The newest version on the ledger, and when that was verified.
    on_ledger: Option<(VerifiedAt, Option<(u64, SourceId)>)>,
    /// Number of the last version that this process has printed.
    told: u64,
    has_command_failed: bool,
}

impl SourceMirror<'_> {
    fn say(&self, words: &str) {
        self.session.console.say(words);
    }

    /// Prints an error that passes by itself, and returns any other.
    fn go_on_after(&self, error: anyhow::Error) -> Result<()> {
        // The newest version may be wrong, and the user was warned. A correction may follow.
        if error.is::<BadResults>() {
            return Ok(());
        }
        if !is_outage(&error) {
            return Err(error);
        }
        self.say(&format!("{error} (trying again)"));
        Ok(())
    }

    /// Puts the versions into the folder that have come since the last look. A new folder gets only
    /// the newest one.
    async fn look(&mut self, is_start: bool) -> Result<()> {
        let (view, version) = self.check_history().await?;
        // After a loss, the newest version that is left is told again.
        self.tell_new().await?;
        let (client, name) = (&self.session.client, &self.args.name);
        let verdict = view.verdict();
        self.is_computed = verdict.is_some();
        let warning = (
            view.behind.clone(),
            verdict.and_then(|verdict| verdict.reason),
        );
        if self.warned != warning {
            warn_if_behind(&self.session.console, &view);
            self.warned = warning;
        }
        let newest = view.version.clone();
        let Some((seen, _)) = self.folder.newest() else {
            return self.take(&newest, true).await;
        };
        if newest.version == seen {
            accept(self.session, &version, Some(&view), self.args.accept()).await?;
        }
        // Only at the start: the user's command may move each version away.
        if is_start && newest.version == seen && newest.kept {
            return self.restore(&newest, &version).await;
        }
        let last = newest.version;
        let versions = match newest.version.saturating_sub(seen) {
            0 => Vec::new(),
            1 => vec![newest],
            _ => client.source_versions_after(name, seen).await?,
        };
        for version in &versions {
            self.take(version, version.version >= last).await?;
        }
        Ok(())
    }

    /// Finds the newest version, and checks that the ledger and the folder lead to it. Versions
    /// that a restored ledger has lost are set aside.
    async fn check_history(&mut self) -> Result<(SourceView, VerifiedSource)> {
        // Read first: a version that appears in between is no contradiction.
        let on_ledger = self.newest_on_ledger()?;
        let (view, newest) = self.session.client.find_version(&self.args.name).await?;
        check_newest(&newest, on_ledger)?;
        if Box::pin(drop_lost_versions(self.session, &mut self.folder, &newest)).await? {
            // The numbers of the lost versions are used again.
            self.told = 0;
        }
        Ok((view, newest))
    }

    /// Fetches a version again if the user has deleted it.
    async fn restore(&mut self, view: &VersionView, version: &VerifiedSource) -> Result<()> {
        let Some(place) = self.folder.find_deleted(version.id)? else {
            return Ok(());
        };
        let (name, path) = (version.source.label(), place.display());
        if place.exists() {
            self.say(&format!("Warning: files of {name} are missing in {path}; to fetch them again, move that folder away"));
            return Ok(());
        }
        self.say(&format!("{path} is missing: {name} is fetched again"));
        self.fetch(view, version).await
    }

    /// The newest version that `ledger verify` has seen.
    fn newest_on_ledger(&mut self) -> Result<Option<(u64, SourceId)>> {
        let (known, chain) = (&self.session.known, self.session.client.chain());
        let verified_at = known.verified_at(chain);
        if let Some((at, newest)) = self.on_ledger
            && at == verified_at
        {
            return Ok(newest);
        }
        let newest = known.verified_source(chain, &self.args.name)?;
        self.on_ledger = Some((verified_at, newest));
        Ok(newest)
    }

    /// A version that may be wrong is skipped. If it `is_newest`, this fails instead, so that
    /// the next look asks about it again.
    async fn take(&mut self, view: &VersionView, is_newest: bool) -> Result<()> {
        let client = &self.session.client;
        let version = client.verified_source(&view.source)?;
        let source = &version.source;
        if (&source.name, source.version) != (&self.args.name, view.version) {
            let reason = format!("it gives {} for another version", version.source.label());
            return Err(client.not_understood(reason).into());
        }
        check_next(&self.folder, &version)?;
        if source.takes_down() {
            let (name, reason) = (&source.name, plain(&source.about));
            self.say(&format!("{name} was taken down: {reason}"));
            let on_event = |event| self.args.tell_room(&self.session.console, event, None);
            self.folder.discard_unfinished(&on_event)?;
            return Ok(self.folder.skip(&version)?);
        }
        if view.kept {
            match self.fetch(view, &version).await {
                Err(error) if is_gone(&error) => {}
                Err(error) if error.is::<BadResults>() && !is_newest => {
                    let name = version.source.label();
                    self.say(&format!("{name} is skipped, because it may be wrong"));
                    return Ok(self.folder.skip(&version)?);
                }
                fetched => return fetched,
            }
        }
        let name = version.source.label();
        self.say(&format!("{name} is skipped, because it is no longer kept"));
        Ok(self.folder.skip(&version)?)
    }

    async fn fetch(&mut self, view: &VersionView, version: &VerifiedSource) -> Result<()> {
        let session = self.session;
        let client = &session.client;
        let version = accept(session, version, None, self.args.accept()).await?;
        let (name, bytes) = (version.source.label(), version.source.bytes);
        let chunks = chunks_of(session, view).await?;
        let args = self.args;
        let (needed, room) = (room_for(bytes, version.source.chunk_count), args.room());
        if needed > room {
            let (more, room) = (size(needed - bytes), size(room));
            return Err(usage(format!(
                "{name} has {} and needs {more} for the list of its chunks, and --room is only {room}",
                size(bytes)
            )));
        }
        let bar = byte_bar(&session.console, "fetching", bytes);
        let on_event = |event| match event {
            FolderEvent::Chunk(bytes) => bar.inc(bytes),
            event => {
                if matches!(event, FolderEvent::NotJoined(_)) {
                    bar.set_position(0);
                }
                args.tell_room(&session.console, event, Some(&name));
            }
        };
        let added = self
            .folder
            .add(client, &version, &chunks, room, &on_event)
            .await;
        bar.finish_and_clear();
        added?;
        self.tell_new().await
    }

    /// Prints the versions that are new in the folder, and runs the user's command for each.
    async fn tell_new(&mut self) -> Result<()> {
        while let Some(version) = self.folder.untold(self.told) {
            if self.args.run.is_some() && self.is_refused(&version).await? {
                let label = format!("{}@{}", self.args.name, version.version);
                self.say(&format!(
                    "The command is not run for {label}, because it may be wrong"
                ));
                self.told = version.version;
                continue;
            }
            self.told = version.version;
            let path = self.folder.path(&version);
            if self.session.print.is_json() {
                let summary = json!({
                    "version": version.version,
                    "source_id": version.source_id,
                    "path": path.to_string_lossy(),
                    "new_bytes": version.new_bytes,
                });
                line(&serde_json::to_string(&summary)?)?;
            } else {
                line(&path.display().to_string())?;
            }
            if let Some(command) = &self.args.run
                && !self.run_command(command, &version, &path).await
            {
                self.has_command_failed = true;
                continue;
            }
            self.folder.set_told(version.version)?;
        }
        Ok(())
    }

    /// Whether a version has come into doubt while it was fetched, or since an earlier start.
    async fn is_refused(&self, kept: &KeptVersion) -> Result<bool> {
        let session = self.session;
        let (view, version) = match session
            .client
            .find_version(&kept.source_id.to_string())
            .await
        {
            // A server that was restored from a backup may lack the version.
            Err(error) if error.code() == Some(ProblemCode::NotFound) => return Ok(false),
            found => found?,
        };
        match accept(session, &version, Some(&view), self.args.accept()).await {
            Err(error) if error.is::<BadResults>() => Ok(true),
            accepted => accepted.map(|_| false),
        }
    }

    /// Runs the user's command, and returns whether it succeeded.
    async fn run_command(&self, command: &str, version: &KeptVersion, path: &Path) -> bool {
        let mut shell = Command::from(platform::tools::shell(command));
        shell
            .env("MANYHANDS_SOURCE", &self.args.name)
            .env("MANYHANDS_VERSION", version.version.to_string())
            .env("MANYHANDS_PATH", path)
            .stdin(Stdio::null())
            // Scripts read the directories of new versions from stdout.
            .stdout(stderr());
        let problem = match shell.status().await {
            Ok(status) if status.success() => return true,
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        let (name, number) = (&self.args.name, version.version);
        self.say(&format!(
            "The command failed for {name}@{number}: {problem}"
        ));
        false
    }

    /// Prints an event that is no new version.
    fn tell(&self, event: &SourceEvent) {
        let name = &self.args.name;
        match event {
            SourceEvent::Version { .. }
            | SourceEvent::Grant { .. }
            | SourceEvent::Run { .. }
            | SourceEvent::Unknown => {}
            SourceEvent::Differs { copy } => self.say(&differs(name, copy)),
            SourceEvent::Agrees { copy } => {
                let copy = format!("{}@{}", copy.name, copy.version);
                self.say(&format!("The copy {copy} is equal to {name} again"));
            }
            SourceEvent::AccessRequest { request } => {
                let (key, note) = (request.key, &request.note);
                self.say(&format!(
                    "{key} asks to read {name}: {note:?}; to let it in: manyhands source allow {name} {key}"
                ));
            }
        }
    }
}

fn differs(name: &str, copy: &CopyView) -> String {
    let (other, owner) = (format!("{}@{}", copy.name, copy.version), copy.owner_key);
    let how = copy.difference.as_ref().map_or_else(String::new, |how| {
        let (since, missing, more) = (time(how.since_ms), lacking(how), how.other_chunks);
        format!(
            " since {since} UTC. Chunks that it lacks: {missing}. Chunks that only it has: {more}"
        )
    });
    format!("The copy {other} of key {owner} differs from {name}{how}")
}

/// Whether a version was dropped in the meantime.
fn is_gone(error: &anyhow::Error) -> bool {
    let error = error.downcast_ref::<ClientError>();
    error.and_then(ClientError::code) == Some(ProblemCode::VersionGone)
}
