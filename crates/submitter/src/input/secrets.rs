//! The rule that recognises files of credentials, for jobs and sources, on the command line and in
//! browsers (docs/reference/secrets.md).
//!
//! A name alone never counts, because a finding stops the user. It only says how to read the file.

mod keys;
mod settings;
#[cfg(test)]
mod tests;
mod tokens;

use submitter_core::input::Secret;

/// Bytes at the beginning of a file that [`credentials_in`] needs. A key may follow a chain of
/// certificates.
pub const HEAD_BYTES: u64 = 32 << 10;

/// Words in the names of files that show the form of credentials, as in `.env.example`.
const TEMPLATE_WORDS: [&str; 7] = [
    "dist", "example", "examples", "sample", "template", "tmpl", "tpl",
];
/// The ends of paths where tools keep credentials among other settings. Git, kubectl and the AWS
/// command line each have a `config`.
const SETTINGS_PATHS: [&str; 16] = [
    ".boto",
    ".docker/config.json",
    ".dockercfg",
    ".git-credentials",
    ".gitconfig",
    ".my.cnf",
    ".npmrc",
    ".pypirc",
    ".s3cfg",
    ".tfstate",
    ".tfvars",
    ".yarnrc.yml",
    "/config",
    "/kaggle.json",
    "/rclone.conf",
    "kubeconfig",
];
/// With one of [`SETTINGS_ENDINGS`], these words make the name of a file of settings.
const SETTINGS_WORDS: [&str; 5] = ["credential", "credentials", "secret", "secrets", "token"];
const SETTINGS_ENDINGS: [&str; 9] = [
    "",
    "cfg",
    "conf",
    "ini",
    "json",
    "properties",
    "toml",
    "yaml",
    "yml",
];

/// What the file at `path` holds, if it is a file of credentials. `head` is its beginning, and `/`
/// separates the names in `path`.
pub fn credentials_in(path: &str, head: &[u8]) -> Option<Secret> {
    let name = FileName::of(path);
    // Without its NUL bytes, the ASCII in UTF-16 is plain text. PowerShell writes such files.
    let text = String::from_utf8_lossy(head).replace('\0', "");

    if keys::is_in_text(&text) || keys::is_binary_key(name.ending(), head) {
        Some(Secret::PrivateKey)
    } else if name.has_word(&TEMPLATE_WORDS) {
        None
    } else if tokens::has_known_token(&text) || has_password(&name, &text) {
        Some(Secret::Password)
    } else {
        None
    }
}

fn has_password(name: &FileName, text: &str) -> bool {
    let mut lines = text.lines().filter(|line| !line.starts_with('#'));
    match name.last() {
        ".netrc" | "_netrc" => lines.any(has_netrc_password),
        ".htpasswd" | ".pgpass" | "pgpass.conf" => lines.any(|line| line.contains(':')),
        _ if name.is_of_environment() => settings::has_secret_variable(text),
        _ if is_lone_password(name, text.trim()) => true,
        _ => name.is_of_settings() && settings::has_password(text),
    }
}

fn has_netrc_password(line: &str) -> bool {
    let mut words = line.split_whitespace();
    words.any(|word| word == "password") && words.next().is_some_and(settings::is_filled_in)
}

/// Whether the file is named after a credential and has nothing else, like `master.key`.
fn is_lone_password(name: &FileName, text: &str) -> bool {
    let is_plain = ["", "key", "password", "secret", "token", "txt"].contains(&name.ending());
    let is_one_word = text.len() >= 6 && text.bytes().all(|byte| byte.is_ascii_graphic());
    if !is_plain || !is_one_word || name.has_word(&["pub", "public"]) {
        return false;
    }

    if name.has_word(&["password", "secret"]) {
        settings::is_filled_in(text)
    } else {
        name.has_word(&["apikey", "key", "token"]) && tokens::looks_generated(text)
    }
}

/// A path in lower case that begins with `/`.
struct FileName(String);

impl FileName {
    fn of(path: &str) -> Self {
        Self(format!("/{}", path.to_ascii_lowercase()))
    }

    fn last(&self) -> &str {
        self.0.rsplit('/').next().unwrap_or_default()
    }

    /// Empty for `credentials` and for `.secrets`.
    fn ending(&self) -> &str {
        let parts = self.last().trim_start_matches('.').rsplit_once('.');
        parts.map_or("", |(_, ending)| ending)
    }

    fn has_word(&self, wanted: &[&str]) -> bool {
        let mut words = self.last().split(|char: char| !char.is_ascii_alphabetic());
        words.any(|word| wanted.contains(&word))
    }

    /// Whether it is a list of environment variables.
    fn is_of_environment(&self) -> bool {
        let name = self.last();
        [".env", ".envrc", ".flaskenv", ".renviron"].contains(&name)
            || [".env.", ".env-", ".env_"]
                .iter()
                .any(|start| name.starts_with(start))
            || self.ending() == "env"
    }

    fn is_of_settings(&self) -> bool {
        SETTINGS_PATHS.iter().any(|end| self.0.ends_with(end))
            || (self.has_word(&SETTINGS_WORDS) && SETTINGS_ENDINGS.contains(&self.ending()))
    }
}
