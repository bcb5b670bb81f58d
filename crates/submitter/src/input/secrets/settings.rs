//! Finds passwords in files of settings. One loose reader serves dotenv, INI, TOML, YAML and JSON,
//! because it gets only the beginning of a file, which no parser would accept.

use super::tokens::looks_generated;

/// In a name, these words mean a credential whatever its value is.
const CERTAIN_WORDS: [&str; 5] = ["apikey", "passphrase", "passwd", "password", "secret"];
/// So do these at the end of a name.
const CERTAIN_ENDS: [&str; 4] = ["pass", "pw", "pwd", "token"];
/// These also end ordinary names, such as `SORT_KEY`. Git's `extraheader` has an access token.
const POSSIBLE_ENDS: [&str; 7] = [
    "auth",
    "credential",
    "credentials",
    "extraheader",
    "key",
    "keydata",
    "salt",
];
/// As in `PASSWORD_FILE`, the value only describes something. Git's `signingkey` is a key's ID.
const DESCRIPTIVE_ENDS: [&str; 15] = [
    "checksum",
    "commit",
    "digest",
    "dir",
    "file",
    "hash",
    "id",
    "image",
    "length",
    "name",
    "path",
    "sha",
    "signingkey",
    "type",
    "version",
];
const NO_VALUES: [&str; 9] = [
    "", "false", "no", "none", "null", "off", "on", "true", "yes",
];
/// The beginnings of references to other values, and of text that the reader should replace.
const PLACEHOLDERS: [&str; 15] = [
    "${", "$(", "%(", "***", "...", "<", "[", "{", "change_", "change-", "changeme", "replace",
    "todo", "xxx", "your",
];

/// Whether a setting is named like a credential, or an address has one.
pub(super) fn has_password(text: &str) -> bool {
    settings(text).any(|setting| setting.is_credential()) || has_address_with_password(text)
}

/// Like [`has_password`]. Among environment variables, a generated value counts under any name.
pub(super) fn has_secret_variable(text: &str) -> bool {
    has_password(text) || settings(text).any(|setting| looks_generated(setting.value))
}

/// False for an empty value, a switch, a reference or a placeholder.
pub(super) fn is_filled_in(value: &str) -> bool {
    let is_variable = value.strip_prefix('$').is_some_and(|name| {
        name.chars()
            .all(|char| char.is_ascii_uppercase() || char == '_')
    });
    let value = value.to_ascii_lowercase();
    let is_placeholder = PLACEHOLDERS.iter().any(|start| value.starts_with(start));
    !is_variable && !is_placeholder && !NO_VALUES.contains(&value.as_str())
}

struct Setting<'a> {
    /// The letters of its name, in lower case.
    name: String,
    value: &'a str,
}

/// The settings that have a value, and that are neither public nor descriptive.
fn settings(text: &str) -> impl Iterator<Item = Setting<'_>> {
    let is_json = text.trim_start().starts_with('{');
    let entries = text.split(move |char| char == '\n' || (is_json && "{,}".contains(char)));
    entries.filter_map(Setting::of).filter(|setting| {
        is_filled_in(setting.value)
            && !setting.name.contains("public")
            && !setting.ends_with(&DESCRIPTIVE_ENDS)
    })
}

impl<'a> Setting<'a> {
    /// A setting that is commented out counts too, but a sentence in a comment does not.
    fn of(entry: &'a str) -> Option<Self> {
        let splits = ["=", ": ", "\":"].map(|separator| entry.split_once(separator));
        let splits = splits.into_iter().flatten();
        let (name, value) = splits.min_by_key(|(name, _)| name.len())?;

        let is_comment = name.trim_start().starts_with(['#', ';']);
        let name = name.trim_start_matches([' ', '\t', '#', ';', '-']);
        let name = name.strip_prefix("export ").unwrap_or(name).trim_end();
        let value = value.split(" #").next().unwrap_or_default();
        let value = value.trim().trim_matches(['"', '\'']);
        if name.contains(' ') || (is_comment && value.contains(' ')) {
            return None;
        }

        let letters = name.chars().filter(char::is_ascii_alphabetic);
        let name = letters.map(|char| char.to_ascii_lowercase()).collect();
        Some(Self { name, value })
    }

    fn is_credential(&self) -> bool {
        let value = self.value;
        let is_place = ["/", "./", "../", "~/", "http://", "https://"]
            .iter()
            .any(|start| value.starts_with(start));
        if is_place && !looks_generated(value) {
            return false;
        }

        let has_digit = value.contains(|char: char| char.is_ascii_digit());
        let is_long = value.len() >= 16 || (value.len() >= 8 && has_digit);
        CERTAIN_WORDS.iter().any(|word| self.name.contains(word))
            || self.ends_with(&CERTAIN_ENDS)
            || (self.ends_with(&POSSIBLE_ENDS) && is_long)
    }

    fn ends_with(&self, ends: &[&str]) -> bool {
        ends.iter().any(|end| self.name.ends_with(end))
    }
}

/// Finds `https://user:password@host`, and `https://token@host` as Git accepts it.
fn has_address_with_password(text: &str) -> bool {
    text.split("://").skip(1).any(|rest| {
        let mut parts = rest.split(|char: char| char.is_whitespace() || "/\"'".contains(char));
        let Some((user, _)) = parts.next().and_then(|host| host.rsplit_once('@')) else {
            return false;
        };
        match user.split_once(':') {
            Some((user, password)) => is_filled_in(password) || looks_generated(user),
            None => looks_generated(user),
        }
    })
}
