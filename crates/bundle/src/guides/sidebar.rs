//! The sidebar: the guides that the first page in the reader's language lists, under its headings.

use super::files::{self, CONTENTS, FIRST_PAGE, Guide};
use super::language::Language;
use super::markdown::sections;
use crate::web::escaped;
use std::fmt::Write as _;
use std::sync::LazyLock;

struct Group {
    heading: String,
    guides: Vec<&'static Guide>,
}

fn groups(language: Language) -> &'static [Group] {
    static ENGLISH: LazyLock<Vec<Group>> = LazyLock::new(|| read_groups(Language::English));
    static CHINESE: LazyLock<Vec<Group>> = LazyLock::new(|| read_groups(Language::Chinese));
    match language {
        Language::English => &ENGLISH,
        Language::Chinese => &CHINESE,
    }
}

fn read_groups(language: Language) -> Vec<Group> {
    let first = files::guide(&language.address(FIRST_PAGE)).expect("the manual has its first page");
    let mut groups = Vec::new();
    for section in sections(first) {
        let mut guides = Vec::new();
        for guide in section.listed.iter().filter_map(|link| first.follow(link)) {
            add(&mut guides, guide);
        }
        if !guides.is_empty() {
            let heading = section.heading;
            groups.push(Group { heading, guides });
        }
    }
    groups
}

/// Adds a guide once. A table of contents is followed by the guides in subfolders that it lists.
fn add(guides: &mut Vec<&'static Guide>, guide: &'static Guide) {
    if guides.iter().any(|listed| listed.path == guide.path) {
        return;
    }
    guides.push(guide);
    if CONTENTS.contains(&guide.path.as_str()) {
        let links = sections(guide).into_iter().flat_map(|one| one.listed);
        for below in links.filter_map(|link| guide.follow(&link)) {
            if below.path.trim_start_matches("/docs/").contains('/') {
                add(guides, below);
            }
        }
    }
}

/// The sidebar as HTML. The first group that has the page at `current` is open.
pub(super) fn as_html(current: &str) -> String {
    let groups = groups(Language::of(current));
    let has_current = |group: &Group| group.guides.iter().any(|guide| guide.path == current);
    let open = groups.iter().position(has_current);

    let mut html = shortcuts(current);
    for (index, group) in groups.iter().enumerate() {
        let state = if open == Some(index) { " open" } else { "" };
        let heading = escaped(&group.heading);
        let links: String = group.guides.iter().map(|one| item(one, current)).collect();
        writeln!(
            html,
            "<details{state}><summary>{heading}</summary><ul role=\"list\">{links}</ul></details>"
        )
        .expect("writing to a String cannot fail");
    }
    html
}

/// The links above the groups. The last leads to the same guide in the other language, or to the
/// first page if there is no translation.
fn shortcuts(current: &str) -> String {
    let language = Language::of(current);
    let mut html = String::from("<ul role=\"list\">");
    for (path, label) in language.words().shortcuts {
        write!(html, "<li><a href=\"{path}\">{label}</a></li>")
            .expect("writing to a String cannot fail");
    }

    let other = language.other();
    let mut path = other.address(current);
    if files::guide(&path).is_none() {
        path = other.address(FIRST_PAGE);
    }
    let (tag, name) = (other.tag(), other.words().own_name);
    format!("{html}<li><a href=\"{path}\" lang=\"{tag}\">{name}</a></li></ul>\n")
}

fn item(guide: &Guide, current: &str) -> String {
    let (path, title) = (&guide.path, escaped(&guide.title().replace('`', "")));
    let mark = if path == current {
        " aria-current=\"page\""
    } else {
        ""
    };
    format!("<li><a href=\"{path}\"{mark}>{title}</a></li>")
}

#[cfg(test)]
mod tests {
    use super::as_html;

    #[test]
    fn a_chinese_guide_has_a_chinese_sidebar_that_leads_to_its_original() {
        let html = as_html("/docs/jobs.zh-CN.md");
        assert!(html.contains("<a href=\"/docs/volunteering.zh-CN.md\">"));
        assert!(html.contains("<a href=\"/docs/jobs.md\" lang=\"en\">"));
        let english_links = html.matches(".md").count() - html.matches(".zh-CN.md").count();
        assert_eq!(english_links, 1, "{html}");
    }

    #[test]
    fn an_english_guide_leads_to_its_translation_or_to_the_first_page_in_chinese() {
        assert!(as_html("/docs/jobs.md").contains("/docs/jobs.zh-CN.md"));
        assert!(as_html("/docs/spec/LEDGER.md").contains("/docs/README.zh-CN.md"));
    }
}
