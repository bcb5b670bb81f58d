//! The files of the folder `docs`. Each has its path below `/docs`, so that the links between them
//! work on a server too.

use rust_embed::Embed;
use std::borrow::Cow;
use std::sync::LazyLock;

/// The manual's first page, which lists the others.
pub(super) const FIRST_PAGE: &str = "/docs/README.md";

/// Pages that list further pages. Release 0.2.0 has whole guides at these addresses.
pub(super) const CONTENTS: [&str; 2] = ["/docs/operations.md", "/docs/writing-programs.md"];

#[derive(Embed)]
#[folder = "../../docs"]
struct Docs;

/// A page of the manual.
#[derive(Debug)]
pub(super) struct Guide {
    pub(super) path: String,
    pub(super) markdown: &'static str,
}

#[derive(Debug)]
pub(super) struct Picture {
    pub(super) path: String,
    pub(super) media_type: &'static str,
    pub(super) bytes: &'static [u8],
}

impl Guide {
    /// Its first heading.
    pub(super) fn title(&self) -> &'static str {
        let heading = self.markdown.lines().next().unwrap_or_default();
        heading.trim_start_matches("# ")
    }

    /// The guide to which a relative link on this page leads.
    pub(super) fn follow(&self, link: &str) -> Option<&'static Self> {
        let file = link.split('#').next()?;
        let mut parts: Vec<&str> = self.path.split('/').collect();
        parts.pop();
        for part in file.split('/') {
            if part == ".." {
                parts.pop();
            } else {
                parts.push(part);
            }
        }
        guide(&parts.join("/"))
    }
}

pub(super) fn guides() -> &'static [Guide] {
    static GUIDES: LazyLock<Vec<Guide>> = LazyLock::new(|| {
        let as_guide = |(path, bytes)| {
            let markdown = str::from_utf8(bytes).expect("the manual is UTF-8");
            Guide { path, markdown }
        };
        with_ending(".md").map(as_guide).collect()
    });
    &GUIDES
}

pub(super) fn guide(path: &str) -> Option<&'static Guide> {
    guides().iter().find(|guide| guide.path == path)
}

pub(super) fn pictures() -> Vec<Picture> {
    let mut pictures = Vec::new();
    for (ending, media_type) in [(".png", "image/png"), (".svg", "image/svg+xml")] {
        pictures.extend(with_ending(ending).map(|(path, bytes)| Picture {
            path,
            media_type,
            bytes,
        }));
    }
    pictures
}

/// The address and the content of each file with this ending.
fn with_ending(ending: &str) -> impl Iterator<Item = (String, &'static [u8])> {
    let names = Docs::iter().filter(move |name| name.ends_with(ending));
    names.filter_map(|name| match Docs::get(&name)?.data {
        Cow::Borrowed(bytes) => Some((format!("/docs/{name}"), bytes)),
        // With the feature `debug-embed`, no file is read from the disk.
        Cow::Owned(_) => None,
    })
}
