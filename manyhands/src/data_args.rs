//! `--data`: the directory with this user's keys, tokens and known servers.

use crate::failure::usage;
use anyhow::Result;
use clap::Args;
use platform::remote::address::Address;
use platform::remote::tls::SELF_SIGNED_CERTIFICATE;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

#[derive(Debug, Clone, Args)]
pub(super) struct DataArgs {
    /// Directory for keys and state [default: $XDG_DATA_HOME/manyhands or ~/.local/share/manyhands]
    #[arg(long, value_name = "DIR", env = "MANYHANDS_DATA")]
    data: Option<PathBuf>,
    // Not a path, because clap refuses an empty one.
    #[arg(long, env = "XDG_DATA_HOME", hide = true, hide_env = true)]
    xdg_data_home: Option<OsString>,
}

impl DataArgs {
    /// The data directory. It may not exist yet.
    pub(super) fn directory(&self) -> Result<PathBuf> {
        if let Some(data) = &self.data {
            return Ok(data.clone());
        }
        let xdg = self.xdg_data_home.as_ref().map(PathBuf::from);
        // The XDG specification says to ignore empty and relative paths.
        let xdg = xdg.filter(|path| path.is_absolute());
        let base = xdg.or_else(|| Some(std::env::home_dir()?.join(".local").join("share")));
        let base = base.ok_or_else(|| {
            usage("this user has no home directory: give --data DIR for keys and state")
        })?;
        Ok(base.join("manyhands"))
    }

    /// More certificates to trust at `server`: those that the user named, or the one that a
    /// coordinator has made for itself in this directory. It has many addresses, and only the owner
    /// of the directory has the certificate's key, so the address does not matter.
    pub(super) fn ca(&self, named: Option<&Path>, server: &Address) -> Option<PathBuf> {
        if named.is_some() || !server.is_tls() {
            return named.map(Path::to_owned);
        }
        let own = self.directory().ok()?.join(SELF_SIGNED_CERTIFICATE);
        own.exists().then_some(own)
    }

    /// The directory given with `--data`, or the folder `name` in the default one.
    pub(super) fn directory_or(&self, name: &str) -> Result<PathBuf> {
        let directory = self.directory()?;
        Ok(if self.data.is_some() {
            directory
        } else {
            directory.join(name)
        })
    }
}
