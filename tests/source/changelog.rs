//! The form of CHANGELOG.md.

#[test]
fn every_version_begins_with_five_highlights() {
    let changelog = include_str!("../../CHANGELOG.md");
    let (_, versions) = changelog.split_once("\n## ").unwrap();
    for version in versions.split("\n## ") {
        let opening = version.split("\n\n").nth(1).unwrap();
        let highlights = opening.lines().filter(|line| line.starts_with("- "));
        assert_eq!(highlights.count(), 5, "{opening}");
    }
}
