//! The sidebar: the guides that the manual's first page lists, under its headings.

use super::files::{self, CONTENTS, FIRST_PAGE, Guide};
use super::markdown::sections;
use crate::web::escaped;
use std::fmt::Write as _;
use std::sync::LazyLock;

struct Group {
    heading: String,
    guides: Vec<&'static Guide>,
}

static GROUPS: LazyLock<Vec<Group>> = LazyLock::new(|| {
    let first = files::guide(FIRST_PAGE).expect("the manual has its first page");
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
});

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

/// The groups as HTML. The first that has the page at `current` is open.
pub(super) fn as_html(current: &str) -> String {
    let has_current = |group: &Group| group.guides.iter().any(|guide| guide.path == current);
    let open = GROUPS.iter().position(has_current);
    let mut html = String::new();
    for (index, group) in GROUPS.iter().enumerate() {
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

fn item(guide: &Guide, current: &str) -> String {
    let (path, title) = (&guide.path, escaped(&guide.title().replace('`', "")));
    let mark = if path == current {
        " aria-current=\"page\""
    } else {
        ""
    };
    format!("<li><a href=\"{path}\"{mark}>{title}</a></li>")
}
