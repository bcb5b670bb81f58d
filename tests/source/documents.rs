//! Documents: links, named files, tests and commands exist.

use std::path::{Path, PathBuf};
use tests::workspace as root;

pub(crate) fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// All pages in a folder and below.
pub(crate) fn pages(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).expect("a readable folder") {
        let path = entry.expect("a readable folder").path();
        if path.is_dir() {
            found.extend(pages(&path));
        } else if path.extension().is_some_and(|ending| ending == "md") {
            found.push(path);
        }
    }
    found
}

fn all_pages() -> Vec<PathBuf> {
    let top = [
        "README.md",
        "CONTRIBUTING.md",
        "ARCHITECTURE.md",
        "CHANGELOG.md",
        "SECURITY.md",
        "clients/javascript/README.md",
        "clients/python/README.md",
    ];
    let mut pages = pages(&root().join("docs"));
    pages.extend(self::pages(&root().join("examples")));
    pages.extend(top.map(|name| root().join(name)));
    pages
}

/// The targets of `[text](target)`.
pub(crate) fn links(text: &str) -> impl Iterator<Item = &str> {
    text.split("](")
        .skip(1)
        .filter_map(|rest| Some(rest.split_once(')')?.0))
}

/// The id that a heading gets.
pub(crate) fn heading_id(line: &str) -> String {
    let is_dropped = |sign: char| !sign.is_alphanumeric() && !" -_".contains(sign);
    let words = line.to_lowercase().replace(is_dropped, "");
    words.trim().replace(' ', "-")
}

fn has_heading(page: &str, id: &str) -> bool {
    let mut headings = page.lines().filter(|line| line.starts_with('#'));
    headings.any(|heading| heading_id(heading) == id)
}

#[test]
fn links_between_pages_lead_to_something() {
    let mut broken = Vec::new();
    for page in all_pages() {
        let text = read(&page);
        for link in links(&text).filter(|link| !link.contains("://")) {
            let (file, id) = link.split_once('#').unwrap_or((link, ""));
            let target = match file {
                "" => page.clone(),
                file => page.with_file_name(file),
            };
            if !(target.exists() && (id.is_empty() || has_heading(&read(&target), id))) {
                broken.push(format!("{}: {link}", page.display()));
            }
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

/// The pages that `text`, a part of `page`, lists directly or through a table of contents.
fn listed(page: &Path, text: &str) -> Vec<PathBuf> {
    let contents = ["operations.md", "writing-programs.md", "spec/README.md"];
    let mut found = Vec::new();
    for link in links(text) {
        let target = page.with_file_name(link.split('#').next().unwrap_or_default());
        if target.is_dir() {
            found.extend(pages(&target));
        } else if contents.contains(&link) {
            found.extend(listed(&target, &read(&target)));
        }
        found.push(target);
    }
    found
}

#[test]
fn the_manual_lists_every_page_for_its_reader() {
    let docs = root().join("docs");
    let manual = docs.join("README.md");
    let text = read(&manual);
    // README.zh-CN.md lists the translations.
    let is_original = |page: &&PathBuf| !page.to_string_lossy().ends_with(".zh-CN.md");
    let pages = pages(&docs);
    for page in pages
        .iter()
        .filter(is_original)
        .filter(|page| **page != manual)
    {
        let name = page.strip_prefix(&docs).unwrap().iter().next().unwrap();
        let entrance = match name.to_str().unwrap().trim_end_matches(".md") {
            "tutorial" | "comparison" | "glossary" => "# The Manyhands manual",
            "volunteering" => "Volunteers",
            "operations" | "threat-model" | "ledger-rules" => "Operators",
            "reference" => "Reference",
            "spec" | "adr" => "Contributors",
            _ => "Submitters",
        };
        let section = text.split("\n## ").find(|part| part.starts_with(entrance));
        let is_listed = listed(&manual, section.unwrap()).contains(page);
        assert!(is_listed, "{entrance} lacks {}", page.display());
    }
}

#[test]
fn the_operators_contents_list_every_section() {
    let docs = root().join("docs");
    let contents = read(&docs.join("operations.md"));
    let mut missing = Vec::new();
    for page in pages(&docs.join("operations")) {
        let name = page.file_name().unwrap().to_string_lossy();
        if name.ends_with(".zh-CN.md") {
            continue;
        }

        // "More" only links to other pages.
        let is_section = |line: &&str| line.starts_with("## ") && *line != "## More";
        for heading in read(&page).lines().filter(is_section) {
            let link = format!("(operations/{name}#{})", heading_id(heading));
            if !contents.contains(&link) {
                missing.push(link);
            }
        }
    }
    assert!(missing.is_empty(), "operations.md lacks {missing:?}");
}

/// What stands in backticks.
pub(crate) fn code(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

#[test]
fn every_test_that_the_design_names_exists() {
    let text = read(&root().join("docs/spec/DESIGN.md"));
    let (_, section) = text
        .split_once("## 8. What must always hold")
        .expect("the section is there");
    let section = section.split("\n## ").next().unwrap_or_default();
    let mut named = 0;
    for (file, test) in code(section).filter_map(|code| code.rsplit_once("::")) {
        let source = read(&root().join(file));
        assert!(
            source.contains(&format!("fn {test}(")),
            "{file} has no test {test}"
        );
        named += 1;
    }
    assert!(named >= 10, "DESIGN.md names only {named} tests");
}

#[test]
fn every_file_that_architecture_names_exists() {
    let text = read(&root().join("ARCHITECTURE.md"));
    let is_path = |code: &&str| {
        let is_plain = code
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_-./".contains(c));
        is_plain
            && (Path::new(code)
                .extension()
                .is_some_and(|ending| ending == "rs")
                || code.ends_with('/'))
    };
    for path in code(&text).filter(is_path) {
        assert!(root().join(path).exists(), "no file {path}");
    }
}

#[test]
fn every_file_that_contributing_names_exists() {
    let text = read(&root().join("CONTRIBUTING.md"));
    let is_path = |code: &&str| {
        let (folder, rest) = code.split_once('/').unwrap_or_default();
        // NAME stands for the name of something new.
        let is_folder = !folder.is_empty() && root().join(folder).is_dir();
        is_folder && !rest.contains("NAME")
    };
    let mut named = 0;
    for path in code(&text).filter(is_path) {
        assert!(root().join(path).exists(), "no file {path}");
        named += 1;
    }
    assert!(named > 20, "CONTRIBUTING.md names only {named} files");
}

#[test]
fn every_rule_of_the_ledger_is_explained() {
    let text = read(&root().join("docs/ledger-rules.md"));
    for broken in shared::ledger::fixture::broken::all() {
        let name = format!("`{}`", broken.rule);
        assert!(text.contains(&name), "{name}: {}", broken.how);
    }
}

/// The commands in what stands in backticks or on a line of code: `manyhands job list`, or a list
/// such as `job list|watch`.
fn commands(text: &str) -> impl Iterator<Item = Vec<&str>> {
    let lines = text.lines().map(str::trim_start);
    let lines = lines.map(|line| line.trim_start_matches("$ "));
    let all = lines.chain(code(text));
    all.filter_map(|code| {
        let is_word = |word: &&str| {
            let mut letters = word.chars();
            !word.starts_with('-') && letters.all(|c| c.is_ascii_lowercase() || "-|".contains(c))
        };
        if let Some(rest) = code.strip_prefix("manyhands ") {
            return Some(rest.split_whitespace().take_while(is_word).collect());
        }
        let words: Vec<_> = code.split_whitespace().collect();
        let is_list = matches!(words.as_slice(), [group, list]
            if is_word(group) && is_word(list) && list.contains('|'));
        is_list.then_some(words)
    })
}

/// The first word that is no command; what follows a command without subcommands is an argument.
fn unknown<'a>(mut command: &clap::Command, words: &[&'a str]) -> Option<&'a str> {
    for word in words {
        if !command.has_subcommands() {
            return None;
        }
        let mut found = None;
        for one in word.split('|') {
            match command.find_subcommand(one) {
                Some(sub) => found = Some(sub),
                None => return Some(word),
            }
        }
        command = found?;
    }
    None
}

#[test]
fn every_command_that_a_page_names_exists() {
    let mut manyhands = manyhands::command();
    manyhands.build();
    let mut wrong = Vec::new();
    let mut named = 0;
    for page in all_pages() {
        for words in commands(&read(&page)) {
            named += 1;
            if let Some(word) = unknown(&manyhands, &words) {
                wrong.push(format!("{}: {word} in {}", page.display(), words.join(" ")));
            }
        }
    }
    assert!(named > 50, "{named}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
