//! `volunteer join`: makes this machine's volunteer a member of a private group, by an invitation.

use crate::data_args::DataArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::print::{Printer, plain};
use crate::small_file;
use anyhow::Result;
use clap::Args;
use platform::data_dir::load_or_make_key;
use platform::remote::address::Address;
use shared::api::invitations::id_of;
use shared::api::nodes::PoolMember;
use shared::crypto::key_file::KeyRole;
use shared::ids::NodeKey;
use std::path::{Path, PathBuf};
use submitter::connection::accept_invitation;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands volunteer join --url https://hands.example.org --invitation lab3.invitation";

/// File with the volunteer's key in its data directory.
pub(super) const NODE_KEY: &str = "node.key";

#[derive(Debug, Args)]
pub(super) struct JoinArgs {
    /// File with an invitation from `node pool invite`
    #[arg(long, value_name = "FILE")]
    invitation: PathBuf,
    #[command(flatten)]
    target: TargetArgs,
}

/// Which volunteer a command is about, and its coordinator.
#[derive(Debug, Args)]
pub(super) struct TargetArgs {
    /// Address of the coordinator
    #[arg(long, value_name = "URL", env = "MANYHANDS_URL")]
    pub(super) url: Address,
    /// PEM file with additional certificates to trust for https [default: tls.pem in the data
    /// directory, on the coordinator's machine]
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    #[command(flatten)]
    data: DataArgs,
    /// Print JSON
    #[arg(long)]
    pub(super) json: bool,
}

impl JoinArgs {
    pub(super) async fn run(self) -> Result<()> {
        let target = &self.target;
        let secret = read_invitation(&self.invitation, &target.url)?;
        let member = target.accept(node_key(&target.data()?)?, secret).await?;
        Printer::new(target.json).show(&member, || membership(&member))
    }
}

impl TargetArgs {
    /// The data directory that `volunteer` uses with the same options.
    pub(super) fn data(&self) -> Result<PathBuf> {
        self.data.directory_or("volunteer")
    }

    pub(super) fn ca(&self) -> Option<PathBuf> {
        self.data.ca(self.ca.as_deref(), &self.url)
    }

    pub(super) async fn accept(&self, node: NodeKey, secret: String) -> Result<PoolMember> {
        let ca = self.ca();
        Ok(accept_invitation(&self.url, ca.as_deref(), node, secret).await?)
    }
}

/// Reads the secret of an invitation that is to be sent to `url`.
pub(super) fn read_invitation(path: &Path, url: &Address) -> Result<String> {
    let bytes = small_file::read_at_most(path, 1024, "is it an invitation?")?;
    let secret = String::from_utf8_lossy(&bytes).trim().to_owned();
    // This also keeps a token that was named by mistake from being sent.
    if id_of(&secret).is_none() {
        return Err(usage(format!(
            "{} is not an invitation; an admin creates one with: manyhands node pool invite",
            path.display()
        )));
    }
    if url.is_exposed() {
        let words = format!("an invitation is not sent to {url} over plain http; use https");
        return Err(with_exit(Exit::Auth, words));
    }
    Ok(secret)
}

/// The key in a data directory, created if there is none. The volunteer may be running.
pub(super) fn node_key(data: &Path) -> Result<NodeKey> {
    Ok(load_or_make_key(&data.join(NODE_KEY), KeyRole::Node)?.node_key())
}

pub(super) fn membership(member: &PoolMember) -> String {
    let (key, pool) = (member.node_key, plain(&member.pool));
    format!("node {key} is a member of {pool}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::invitations::secret_of;

    #[test]
    fn only_an_invitation_is_sent_and_not_over_plain_http() {
        let read = |text: &str, url: &str| {
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(&file, format!("{text}\r\n")).unwrap();
            read_invitation(file.path(), &url.parse().unwrap()).map_err(|error| error.to_string())
        };
        let secret = secret_of(&[1; 32]);
        assert_eq!(read(&secret, "https://hands.example.org").unwrap(), secret);
        let exposed = read(&secret, "http://hands.example.org").unwrap_err();
        assert!(exposed.contains("use https"), "{exposed}");
        let token = read("mh_1a2b", "https://hands.example.org").unwrap_err();
        assert!(token.contains("is not an invitation") && !token.contains("mh_1a2b"));
    }
}
