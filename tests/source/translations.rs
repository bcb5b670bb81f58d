//! The Chinese guides keep in step with their originals, and the Chinese pages lead to them.

use crate::documents::{code, heading_id, links, pages, read};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use tests::workspace as root;

/// The sections of the manual's first page that come before its lists of guides. The Chinese page
/// lists only translations.
const INTRODUCTION: usize = 4;

/// What a section has in every language.
#[derive(Debug, Default, PartialEq)]
struct Shape {
    heading_level: usize,
    paragraphs: usize,
    items_and_rows: usize,
    /// The lines of its code blocks, without their comments.
    code_lines: Vec<String>,
    inline_code: BTreeSet<String>,
    /// The files that it links to, by their English names, each with the number of the heading.
    links: BTreeSet<(String, Option<usize>)>,
}

fn translations() -> Vec<PathBuf> {
    let mut found = pages(&root().join("docs"));
    found.retain(|page| page.to_string_lossy().ends_with(".zh-CN.md"));
    assert!(found.len() > 1, "{found:?}");
    found
}

/// The English name of a guide or picture.
fn original(name: &str) -> String {
    name.replace(".zh-CN.", ".").replace("-zh-CN.", "-en.")
}

/// The number of the heading that a link leads to. Panics if there is none with its id.
fn heading_number(page: &Path, id: &str) -> usize {
    let text = read(page);
    let mut headings = text.lines().filter(|line| line.starts_with('#'));
    let number = headings.position(|heading| heading_id(heading) == id);
    number.unwrap_or_else(|| panic!("{} has no heading {id}", page.display()))
}

/// The target of a link, in a form that is the same in both languages.
fn target(page: &Path, link: &str) -> (String, Option<usize>) {
    match link.split_once('#') {
        Some(("", id)) => (String::new(), Some(heading_number(page, id))),
        Some((file, id)) if !link.contains("://") => {
            let number = heading_number(&page.with_file_name(file), id);
            (original(file), Some(number))
        }
        _ => (original(link), None),
    }
}

fn shapes(page: &Path) -> Vec<Shape> {
    let mut shapes: Vec<Shape> = Vec::new();
    for block in read(page).split("\n\n") {
        if block.starts_with('#') {
            shapes.push(Shape {
                heading_level: block.find(' ').expect("a heading has words"),
                ..Shape::default()
            });
        }
        let shape = shapes.last_mut().expect("a page begins with its title");

        if block.starts_with("    ") || block.starts_with("```") {
            for line in block.lines() {
                let command = line.split(" # ").next().unwrap_or_default();
                shape.code_lines.push(command.trim().to_owned());
            }
            continue;
        }

        let is_item =
            |line: &&str| line.starts_with("- ") || line.starts_with('|') || is_step(line);
        shape.paragraphs += 1;
        shape.items_and_rows += block.lines().filter(is_item).count();

        let unwrapped = block.split_whitespace().collect::<Vec<_>>().join(" ");
        shape.inline_code.extend(code(&unwrapped).map(String::from));
        shape.links.extend(links(block).map(|to| target(page, to)));
    }
    shapes
}

/// Whether a line begins an item of a numbered list.
fn is_step(line: &str) -> bool {
    let number = line.split_once(". ").map(|(number, _)| number);
    number.is_some_and(|number| number.parse::<u8>().is_ok())
}

#[test]
fn a_translation_has_the_headings_paragraphs_code_and_links_of_its_original() {
    for translation in translations() {
        let name = translation.display().to_string();
        let mut english = shapes(Path::new(&original(&name)));
        let mut chinese = shapes(&translation);
        if name.ends_with("README.zh-CN.md") {
            english.truncate(INTRODUCTION);
            chinese.truncate(INTRODUCTION);
        }

        assert_eq!(chinese.len(), english.len(), "headings of {name}");
        for (number, (chinese, english)) in (1..).zip(chinese.iter().zip(&english)) {
            assert_eq!(chinese, english, "section {number} of {name}");
        }
    }
}

/// Whether this is an English guide that has a translation.
fn is_translated(page: &Path) -> bool {
    page.with_extension("zh-CN.md").exists()
}

#[test]
fn a_translation_links_to_the_other_translations_and_the_first_page_lists_it() {
    let first = root().join("docs/README.zh-CN.md");
    let first_text = read(&first);
    let files = links(&first_text).filter_map(|link| link.split('#').next());
    let listed: Vec<PathBuf> = files.map(|file| first.with_file_name(file)).collect();

    for translation in translations() {
        let name = translation.display();
        assert!(
            translation == first || listed.contains(&translation),
            "README.zh-CN.md lacks {name}"
        );

        // The English first page lists the guides that have no translation.
        for link in links(&read(&translation)).filter(|link| *link != "README.md") {
            let file = link.split('#').next().unwrap_or_default();
            let is_missed = is_translated(&translation.with_file_name(file));
            assert!(!is_missed, "{name}: {link} has a translation");
        }
    }
}

/// The addresses of guides among the texts of the pages, with their keys.
fn guides_in_texts(language: &str) -> BTreeSet<(String, String)> {
    let mut found = BTreeSet::new();
    for file in std::fs::read_dir(root().join("web-ui/locales").join(language)).unwrap() {
        let text = read(&file.unwrap().path());
        let messages = text.lines().filter_map(|line| line.split_once(" = "));
        for (key, link) in messages.filter(|(key, _)| key.ends_with("-guide-file")) {
            found.insert((key.to_owned(), link.to_owned()));
        }
    }
    found
}

#[test]
fn the_chinese_pages_link_to_translations_of_what_the_english_pages_link_to() {
    let manual = root().join("docs/README.md");
    let (english, chinese) = (guides_in_texts("en"), guides_in_texts("zh-CN"));
    assert!(!english.is_empty() && english.len() == chinese.len());

    for ((key, english), (_, chinese)) in english.iter().zip(&chinese) {
        let file = english.split('#').next().unwrap_or_default();
        assert!(is_translated(&manual.with_file_name(file)), "{key}");
        assert!(chinese.contains(".zh-CN.md"), "{key}");
        assert_eq!(target(&manual, chinese), target(&manual, english), "{key}");
    }
}
