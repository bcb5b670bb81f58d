//! The guides under `/docs`: files of the folder `docs`, rendered as HTML.

mod page;
mod problems;

use axum::Router;
use axum::routing::get;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};
use std::path::Path;

/// The address and the text of each of these files in the folder `docs`.
macro_rules! pages {
    ($($file:literal,)*) => {
        &[$((concat!("/docs/", $file), include_str!(concat!("../../../docs/", $file)))),*]
    };
}

/// Pages have the paths of their files below `/docs`, so that links between them work here too.
const PAGES: &[(&str, &str)] = pages![
    "README.md",
    "api.md",
    "benchmarks.md",
    "campaigns.md",
    "comparison.md",
    "files.md",
    "glossary.md",
    "jobs.md",
    "ledger-rules.md",
    "moving-from-boinc.md",
    "notices.md",
    "operations.md",
    "operations/access.md",
    "operations/admin-page.md",
    "operations/backup.md",
    "operations/bans.md",
    "operations/blobs.md",
    "operations/cluster.md",
    "operations/deletion.md",
    "operations/downloads.md",
    "operations/install.md",
    "operations/keys.md",
    "operations/lab.md",
    "operations/limits.md",
    "operations/moderation.md",
    "operations/monitoring.md",
    "operations/network.md",
    "operations/postgresql.md",
    "operations/quotas.md",
    "operations/recovery.md",
    "operations/room.md",
    "operations/storage-nodes.md",
    "operations/troubleshooting.md",
    "operations/upgrade.md",
    "operations/volunteers.md",
    "operations/windows.md",
    "policies.md",
    "private-sums.md",
    "programs/build.md",
    "programs/built-in.md",
    "programs/c-library.md",
    "programs/c.md",
    "programs/debugging.md",
    "programs/existing-tools.md",
    "programs/javascript.md",
    "programs/publishing.md",
    "programs/python.md",
    "programs/rules.md",
    "programs/rust.md",
    "programs/tables.md",
    "programs/text-functions.md",
    "programs/values.md",
    "projects.md",
    "python-auto.md",
    "python-client.md",
    "python-differences.md",
    "python-privacy.md",
    "reference/api.md",
    "reference/commands.md",
    "reference/jobs.md",
    "reference/private-sums.md",
    "reference/python-auto.md",
    "reference/python-client.md",
    "reference/python-packages.md",
    "reference/python-values.md",
    "reference/results.md",
    "reference/sources.md",
    "reference/tables.md",
    "reference/volunteer.md",
    "sharing-data.md",
    "sharing-jobs.md",
    "spec/DESIGN.md",
    "spec/EVENT-LOG.md",
    "spec/GUEST.md",
    "spec/LEDGER.md",
    "spec/README.md",
    "spec/SOURCES.md",
    "spec/SUMS.md",
    "spec/TRUST.md",
    "stages.md",
    "sweeps.md",
    "threat-model.md",
    "tutorial.md",
    "volunteering.md",
    "writing-programs.md",
];

/// Tables of contents. Release 0.2.0 has whole guides at these addresses, and a browser does not
/// send the fragment, so no redirect can find the section. Instead, the link to each section has
/// the id that its heading had.
const CONTENTS: [&str; 2] = ["/docs/operations.md", "/docs/writing-programs.md"];

/// The guides, and the page that lists the problem codes.
pub fn router() -> Router {
    let problems = Router::new().route("/docs/problems", get(problems::problems));
    PAGES.iter().fold(problems, |pages, (path, text)| {
        let heading = text.lines().next().unwrap_or_default();
        let title = heading.trim_start_matches("# ");
        let answer = move || async move { page::answer(title, &as_html(path, text)) };
        pages.route(path, get(answer))
    })
}

/// Links to pages that are not served become text. In a table of contents, links get ids.
fn as_html(path: &str, markdown: &str) -> String {
    let is_contents = CONTENTS.contains(&path);
    let markdown = with_heading_ids(markdown);
    let options = Options::ENABLE_TABLES | Options::ENABLE_HEADING_ATTRIBUTES;
    let mut is_link = false;
    let events = Parser::new_ext(&markdown, options).filter_map(|event| match &event {
        Event::Start(Tag::Link { dest_url, .. }) => {
            is_link = leads_on(path, dest_url);
            is_link.then_some(event)
        }
        Event::End(TagEnd::Link) => std::mem::take(&mut is_link).then_some(event),
        Event::Text(text) if is_link && is_contents => {
            let marked = format!("<span id=\"{}\">{text}</span>", heading_id(text));
            Some(Event::InlineHtml(marked.into()))
        }
        _ => Some(event),
    });
    let mut text = String::new();
    html::push_html(&mut text, events);
    // Wide code and tables scroll sideways, which must work with the keyboard too. The class keeps
    // the columns of a table on phones.
    text.replace("<pre>", "<pre tabindex=\"0\">")
        .replace("<table>", "<table class=\"stay\" tabindex=\"0\">")
}

/// Whether a link on the page at `from` leads to another site, a heading, or a page that is served.
fn leads_on(from: &str, link: &str) -> bool {
    let file = link.split('#').next().unwrap_or_default();
    let folder = Path::new(from)
        .ancestors()
        .nth(1 + file.matches("../").count());
    let target = folder.map(|folder| folder.join(file.trim_start_matches("../")));
    let is_served = |(path, _): &(&str, &str)| target.as_deref() == Some(Path::new(path));
    file.is_empty() || link.contains("://") || PAGES.iter().any(is_served)
}

/// Gives each heading the id to which links lead, as GitHub does.
fn with_heading_ids(markdown: &str) -> String {
    let mut is_code = false;
    let lines = markdown.lines().map(|line| {
        if line.starts_with("```") {
            is_code = !is_code;
        }
        if is_code || !line.starts_with('#') {
            return format!("{line}\n");
        }
        let heading = line.trim_start_matches('#').trim();
        format!("{line} {{#{}}}\n", heading_id(heading))
    });
    lines.collect()
}

fn heading_id(heading: &str) -> String {
    let id = heading.to_ascii_lowercase().replace(' ', "-");
    id.replace(
        |sign: char| !sign.is_alphanumeric() && !"-_".contains(sign),
        "",
    )
}

#[cfg(test)]
mod tests {
    use super::as_html;

    #[test]
    fn links_lead_to_headings_and_served_pages_and_others_are_text() {
        let page = "# In Rust, at `last`\n\n```sh\n# a comment\n```\n\n\
            [A](#in-rust-at-last) [B](jobs.md#more) [C](../README.md) [D](https://rustup.rs)\n";
        let html = as_html("/docs/files.md", page);
        for part in [
            "<h1 id=\"in-rust-at-last\">In Rust, at <code>last</code></h1>",
            "# a comment\n",
            "<a href=\"#in-rust-at-last\">A</a> <a href=\"jobs.md#more\">B</a> C <a",
        ] {
            assert!(html.contains(part), "{part}: {html}");
        }
    }
}
