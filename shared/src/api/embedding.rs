//! A project on other sites: the origins that the operator allows for it, and its card.

use serde::{Deserialize, Serialize};

/// Maximum number of allowed origins of a project. All of them go into one header, and proxies
/// allow as little as 4 KiB for all headers.
pub const MAX_ORIGINS: u32 = 16;
/// Longest origin, characters.
const MAX_ORIGIN_CHARS: usize = 128;
/// Height of the card's frame, CSS pixels.
const CARD_HEIGHT: u32 = 400;
/// Browsers compute only in a secure context, and so must be every page around a frame. Without
/// https that leaves the user's own machine (W3C Secure Contexts, section 3.1).
const HOSTS_WITHOUT_HTTPS: [&str; 2] = ["localhost", "127.0.0.1"];

/// Request to allow an origin for a project, or to take that back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AllowOrigin {
    /// Scheme, host and optional port, such as `https://owls.example.org`. Only `localhost` and
    /// `127.0.0.1` may have `http`.
    pub origin: String,
    /// Whether its pages may show the project's card, and read what is public of the project.
    pub allowed: bool,
}

/// What the card of a project shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectCard {
    /// Plain text.
    pub title: String,
    /// Who runs the project, in their own words: plain text.
    pub by: String,
    /// Plain text and line feeds.
    pub purpose: String,
    /// Whether it has a job that has not ended.
    pub has_work: bool,
    /// Number of the tasks of all its jobs.
    pub task_count: u64,
    /// Number of those that have a result.
    pub tasks_done: u64,
    /// Path and query of the thumbnail of its newest public picture. They change with the picture.
    pub picture: Option<String>,
}

/// The origin in the form that browsers send in `Origin` (RFC 6454, section 6.2). It is safe in a
/// header and in a content security policy. The error is a sentence for the user.
pub fn parse_origin(text: &str) -> Result<String, String> {
    let text = text.strip_suffix('/').unwrap_or(text).to_ascii_lowercase();
    if text.len() > MAX_ORIGIN_CHARS {
        return Err(format!(
            "an origin has at most {MAX_ORIGIN_CHARS} characters"
        ));
    }

    let (scheme, default_port, rest) = match text.split_once("://") {
        Some(("https", rest)) => ("https", 443, rest),
        Some(("http", rest)) => ("http", 80, rest),
        _ => return Err("an origin begins with https://, as in https://owls.example.org".into()),
    };
    if rest.contains(['/', '?', '#']) {
        return Err("an origin ends with its host or port; leave out the path".into());
    }

    let (host, port) = match rest.split_once(':') {
        Some((host, port)) => (host, Some(port)),
        None => (rest, None),
    };
    check_host(host)?;
    if scheme == "http" && !HOSTS_WITHOUT_HTTPS.contains(&host) {
        return Err("browsers compute only on https:// sites, and on http://localhost".into());
    }

    match port.map_or(Ok(default_port), str::parse::<u16>) {
        Ok(0) | Err(_) => Err("the port of an origin is a number from 1 to 65535".into()),
        Ok(port) if port == default_port => Ok(format!("{scheme}://{host}")),
        Ok(port) => Ok(format!("{scheme}://{host}:{port}")),
    }
}

/// Accepts the `host-part` of Content Security Policy Level 3 (section 2.3.1), without wildcards.
fn check_host(host: &str) -> Result<(), String> {
    let is_host_char = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    let is_label = |label: &str| !label.is_empty() && label.bytes().all(is_host_char);
    if host.split('.').all(is_label) {
        return Ok(());
    }
    Err(
        "the host of an origin has only a-z, 0-9, hyphens and dots; allow each subdomain \
         separately, and write an international name in its xn-- form"
            .into(),
    )
}

/// The line of HTML that shows the card of a project. `site` is the server's own origin.
pub fn card_line(site: &str, name: &str, title: &str) -> String {
    let title = title
        .replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;");
    format!(
        "<iframe src=\"{site}/embed/{name}\" title=\"{title}\" width=\"100%\" \
         height=\"{CARD_HEIGHT}\" style=\"border: 0; max-width: 800px\" \
         allow=\"screen-wake-lock; compute-pressure\"></iframe>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_gets_the_form_that_browsers_send() {
        for (text, origin) in [
            ("https://owls.example.org", "https://owls.example.org"),
            ("HTTPS://Owls.Example.org:443/", "https://owls.example.org"),
            (
                "https://xn--bcher-kva.example:80",
                "https://xn--bcher-kva.example:80",
            ),
            ("https://192.0.2.7:08443", "https://192.0.2.7:8443"),
            ("http://localhost:80", "http://localhost"),
            ("http://127.0.0.1:8000", "http://127.0.0.1:8000"),
        ] {
            assert_eq!(parse_origin(text).as_deref(), Ok(origin));
        }
    }

    #[test]
    fn anything_but_one_secure_origin_is_refused() {
        let long = format!("https://{}.example", "a".repeat(120));
        for (text, reason) in [
            ("", "begins with"),
            ("*", "begins with"),
            ("null", "begins with"),
            ("owls.example.org", "begins with"),
            ("ftp://owls.example.org", "begins with"),
            ("https://:8443", "the host"),
            ("https://*.example.org", "the host"),
            ("https://owls..example.org", "the host"),
            ("https://owls.example.org.", "the host"),
            ("https://ann@owls.example.org", "the host"),
            ("https://bücher.example", "the host"),
            ("https://[::1]", "the host"),
            ("https://a.example *", "the host"),
            ("https://a.example;sandbox", "the host"),
            ("https://a.example,b.example", "the host"),
            ("https://a.example\r\nx", "the host"),
            ("https://a.example/blog", "the path"),
            ("https://a.example?x", "the path"),
            ("https://a.example:*", "the port"),
            ("https://a.example:", "the port"),
            ("https://a.example:0", "the port"),
            ("https://a.example:65536", "the port"),
            ("http://a.example", "only on https"),
            ("http://localhost.example", "only on https"),
            (&long, "at most"),
        ] {
            let error = parse_origin(text).unwrap_err();
            assert!(error.contains(reason), "{text:?}: {error}");
        }
    }

    #[test]
    fn a_title_stays_text_in_the_line() {
        let line = card_line("https://hands.example.org", "owls", "\"><b>&");
        assert!(line.contains(" title=\"&quot;>&lt;b>&amp;\" "), "{line}");
    }
}
