//! `token` commands: API tokens, for access without a key.

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::failure::{Exit, usage, with_exit};
use super::print::{plain, table, time};
use anyhow::{Context as _, Result};
use clap::{Args, Subcommand};
use platform::private_file;
use shared::api::tokens::{ADMIN_TOKEN_NAME, CreateToken, RevokeToken, Scope, TokenView};
use std::io::{IsTerminal as _, stderr, stdin};
use std::path::PathBuf;

/// Digits in the id of a token, after `mh_`.
const ID_DIGITS: usize = 8;

#[derive(Debug, Subcommand)]
pub(super) enum TokenCommand {
    /// Create a token; its secret is written to a file once and never shown again
    #[command(before_help = "Examples:\n  \
        manyhands token create --scope jobs:write --name ci --output ci.token\n  \
        manyhands token create --scope metrics:read --name dashboard --expires 90 --output metrics.token")]
    Create(CreateArgs),
    /// List tokens, without their secrets
    #[command(before_help = "Examples:\n  manyhands token list\n  manyhands token list --json")]
    List(CoordinatorArgs),
    /// Revoke a token, and list the tokens that it has created
    #[command(
        before_help = "Examples:\n  manyhands token revoke mh_1a2b3c4d\n  manyhands token revoke 1a2b --recursive"
    )]
    Revoke(RevokeArgs),
}

#[derive(Debug, Args)]
pub(super) struct CreateArgs {
    /// Permission: jobs:write, jobs:read, programs:write, nodes:write, metrics:read or admin; can
    /// be repeated
    #[arg(long = "scope", value_name = "SCOPE", required = true)]
    scopes: Vec<Scope>,
    /// What the token is for, in 1 to 100 characters
    #[arg(long, value_parser = name)]
    name: String,
    /// Days until the token expires [default: it never expires]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..))]
    expires: Option<u32>,
    /// File to create for the secret; only you can read it
    #[arg(long, value_name = "FILE")]
    output: PathBuf,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct RevokeArgs {
    /// ID of the token, or its first digits, as listed by `token list`
    id: String,
    /// Also revoke the tokens that it has created, directly or through others. This works even if
    /// the token itself is revoked already
    #[arg(long)]
    recursive: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl TokenCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Create(args) => create(args, console).await,
            Self::List(args) => list(args, console).await,
            Self::Revoke(args) => revoke(args, console).await,
        }
    }
}

fn name(text: &str) -> Result<String, String> {
    match text.chars().count() {
        1..=100 => Ok(text.to_owned()),
        _ => Err("say in 1 to 100 characters what the token is for".to_owned()),
    }
}

async fn create(args: &CreateArgs, console: &Console) -> Result<()> {
    if args.output.exists() {
        let path = args.output.display();
        let words = format!("{path} already exists; name a new file");
        // Exit code of the first release, which scripts may rely on.
        return Err(with_exit(Exit::Usage, words));
    }
    let session = args.coordinator.connect(console).await?;
    let request = CreateToken {
        name: args.name.clone(),
        scopes: args.scopes.clone(),
        expires_in_days: args.expires,
    };
    let created = session.client.create_token(&request).await?;
    let written = private_file::create(&args.output, format!("{}\n", created.secret).as_bytes());
    let is_new = written.with_context(|| {
        let (path, id) = (args.output.display(), &created.token.id);
        format!("cannot write {path}; the token {id} exists now and its secret is lost: revoke it")
    })?;
    if !is_new {
        let (path, id) = (args.output.display(), &created.token.id);
        return Err(usage(format!(
            "{path} was created by another program in the meantime; the secret of token {id} is lost: revoke it"
        )));
    }
    session.print.show(&created.token, || {
        format!(
            "token {} written to {}",
            plain(&created.token.id),
            args.output.display()
        )
    })
}

async fn list(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let tokens = session.client.tokens().await?;
    session.print.show(&tokens, || token_table(&tokens))
}

fn token_table(tokens: &[TokenView]) -> String {
    let head = [
        "ID",
        "NAME",
        "SCOPES",
        "CREATED",
        "EXPIRES",
        "LAST USED",
        "REVOKED",
        "CREATED BY",
    ];
    table(&head, tokens.iter().map(row))
}

fn row(token: &TokenView) -> Vec<String> {
    let scopes: Vec<_> = token.scopes.iter().map(|scope| scope.as_str()).collect();
    let or_dash = |at: Option<_>| at.map_or_else(|| "-".to_owned(), time);
    vec![
        plain(&token.id),
        plain(&token.name),
        scopes.join(","),
        time(token.created_at_ms),
        token.expires_at_ms.map_or_else(|| "never".to_owned(), time),
        or_dash(token.last_used_at_ms),
        or_dash(token.revoked_at_ms),
        plain(token.created_by.as_deref().unwrap_or("-")),
    ]
}

async fn revoke(args: &RevokeArgs, console: &Console) -> Result<()> {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-');
    // An empty prefix would match every token.
    if matches!(args.id.as_str(), "" | "mh_") || !args.id.bytes().all(is_part) {
        return Err(usage(format!(
            "{:?} is not the id of a token; see: manyhands token list",
            args.id
        )));
    }
    let session = args.coordinator.connect(console).await?;
    let mut candidates = session.client.tokens().await?;
    candidates.retain(|token| args.recursive || token.revoked_at_ms.is_none());
    let id = match args.id.strip_prefix("mh_") {
        Some(digits) if digits.len() >= ID_DIGITS => args.id.clone(),
        digits => find(&candidates, digits.unwrap_or(&args.id))?,
    };
    let is_admins = |token: &TokenView| {
        token.id == id && token.name.starts_with(ADMIN_TOKEN_NAME) && token.revoked_at_ms.is_none()
    };
    if candidates.iter().any(is_admins) && !revokes_own(&id, console)? {
        return Ok(());
    }

    let request = RevokeToken {
        recursive: args.recursive,
    };
    let revocation = session.client.revoke_token_and_list(&id, &request).await?;
    let created = revocation.created;
    let answer = serde_json::json!({ "id": id, "revoked": true, "created": created });
    session.print.show(&answer, || match created.as_slice() {
        [] => format!("token {id} is revoked"),
        created if args.recursive => format!(
            "token {id} is revoked, and so are the tokens that it has created:\n{}",
            token_table(created)
        ),
        created => format!(
            "token {id} is revoked. The tokens that it has created still work:\n{}\nTo revoke them too: manyhands token revoke {id} --recursive",
            token_table(created).trim_end()
        ),
    })
}

/// Finds a token by the first digits of its id.
fn find(tokens: &[TokenView], digits: &str) -> Result<String> {
    let fits = |id: &String| id.trim_start_matches("mh_").starts_with(digits);
    let found: Vec<String> = tokens
        .iter()
        .map(|token| token.id.clone())
        .filter(fits)
        .collect();
    match found.as_slice() {
        [only] => Ok(only.clone()),
        [] => {
            let words = format!("no valid token begins with {digits}; see: manyhands token list");
            Err(with_exit(Exit::NotFound, words))
        }
        several => Err(usage(format!(
            "{} tokens begin with {digits}: {}; give more digits",
            several.len(),
            plain(&several.join(", "))
        ))),
    }
}

/// Warns before the coordinator's own admin token is revoked. Asks for confirmation on a terminal.
fn revokes_own(id: &str, console: &Console) -> Result<bool> {
    console.say(&format!(
        "{id} is the admin token in the coordinator's data directory. Once it is revoked, commands that use it are refused. The \
         coordinator writes a new one to that file at its next start."
    ));
    if !(stdin().is_terminal() && stderr().is_terminal()) {
        return Ok(true);
    }
    eprint!("Revoke it? [y/N] ");
    let mut answer = String::new();
    stdin().read_line(&mut answer)?;
    Ok(matches!(answer.trim(), "y" | "Y" | "yes"))
}
