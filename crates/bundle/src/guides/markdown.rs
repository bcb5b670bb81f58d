//! Renders a guide as HTML, and divides it into sections.

use super::files::{CONTENTS, Guide};
use super::language::Language;
use crate::web::escaped;
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};
use std::fmt::Write as _;

/// Shorter pages need no table of contents.
const MIN_LISTED_SECTIONS: usize = 2;

/// A heading with what follows it, up to the next heading of any level.
#[derive(Debug)]
pub(super) struct Section {
    pub(super) level: HeadingLevel,
    pub(super) heading: String,
    /// The words without their markup.
    pub(super) text: String,
    /// The targets of the links in its bulleted lists and tables.
    pub(super) listed: Vec<String>,
}

impl Section {
    pub(super) fn id(&self) -> String {
        heading_id(&self.heading)
    }
}

pub(super) fn sections(guide: &Guide) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    let (mut is_heading, mut is_listing) = (false, false);
    for event in Parser::new_ext(guide.markdown, Options::ENABLE_TABLES) {
        if let Event::Start(Tag::Heading { level, .. }) = event {
            is_heading = true;
            sections.push(Section {
                level,
                heading: String::new(),
                text: String::new(),
                listed: Vec::new(),
            });
        }
        let Some(section) = sections.last_mut() else {
            continue;
        };
        match event {
            Event::Text(words) | Event::Code(words) if is_heading => section.heading += &words,
            Event::Text(words) | Event::Code(words) => section.text += &words,
            Event::End(TagEnd::Heading(_)) => is_heading = false,
            Event::Start(Tag::List(None) | Tag::Table(_)) => is_listing = true,
            Event::End(TagEnd::List(_) | TagEnd::Table) => is_listing = false,
            Event::Start(Tag::Link { dest_url, .. }) if is_listing => {
                section.listed.push(dest_url.into_string());
            }
            Event::SoftBreak | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell) => {
                section.text.push(' ');
            }
            _ => {}
        }
    }
    sections
}

/// The guide with its table of contents. Links to files that are not served become text.
///
/// A browser does not send the fragment of an address, so no redirect can find a section that has
/// moved out of one of the [`CONTENTS`]. Instead, the link to it has the id that its heading had.
pub(super) fn as_html(guide: &Guide) -> String {
    let is_contents = CONTENTS.contains(&guide.path.as_str());
    let markdown = with_heading_ids(guide.markdown);
    let options = Options::ENABLE_TABLES | Options::ENABLE_HEADING_ATTRIBUTES;
    let mut is_link = false;
    let events = Parser::new_ext(&markdown, options).filter_map(|event| match &event {
        Event::Start(Tag::Link { dest_url, .. }) => {
            is_link = dest_url.starts_with('#')
                || dest_url.contains("://")
                || guide.follow(dest_url).is_some();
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
    let after_title = format!("</h1>\n{}", table_of_contents(guide));
    // Wide code and tables scroll sideways, which must work with the keyboard too. The class keeps
    // the columns of a table on phones.
    text.replacen("</h1>\n", &after_title, 1)
        .replace("<pre>", "<pre tabindex=\"0\">")
        .replace("<table>", "<table class=\"stay\" tabindex=\"0\">")
}

fn table_of_contents(guide: &Guide) -> String {
    let mut sections = sections(guide);
    sections.retain(|section| section.level == HeadingLevel::H2);
    if sections.len() < MIN_LISTED_SECTIONS {
        return String::new();
    }
    let label = Language::of(&guide.path).words().on_this_page;
    let mut list = format!("<nav class=\"contents\" aria-label=\"{label}\"><ul role=\"list\">\n");
    for section in sections {
        let (id, heading) = (section.id(), escaped(&section.heading));
        writeln!(list, "<li><a href=\"#{id}\">{heading}</a></li>")
            .expect("writing to a String cannot fail");
    }
    list + "</ul></nav>\n"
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
    use super::{Guide, as_html};

    #[test]
    fn links_lead_to_headings_and_served_pages_and_others_are_text() {
        let html = as_html(&Guide {
            path: "/docs/files.md".to_owned(),
            markdown: "# In Rust, at `last`\n\n```sh\n# a comment\n```\n\n\
                [A](#in-rust-at-last) [B](jobs.md#more) [C](../README.md) [D](https://rustup.rs)\n\n\
                ## One `<T>`\n\n### Below\n\n## Two\n",
        });
        for part in [
            "<h1 id=\"in-rust-at-last\">In Rust, at <code>last</code></h1>\n<nav",
            "<li><a href=\"#one-t\">One &lt;T&gt;</a></li>\n<li><a href=\"#two\">Two</a></li>",
            "# a comment\n",
            "<a href=\"#in-rust-at-last\">A</a> <a href=\"jobs.md#more\">B</a> C <a",
        ] {
            assert!(html.contains(part), "{part}: {html}");
        }
    }
}
