//! Whether a version meets specifiers such as `>=3.10,<3.13` (the Python Packaging User Guide,
//! "Version specifiers").

use pep440_rs::{Version, VersionSpecifier};

/// `None` if the specifiers or the version are not valid.
pub(super) fn allow(specifiers: &str, version: &str) -> Option<bool> {
    let version: Version = version.parse().ok()?;
    // `VersionSpecifier::contains` does not pad with zeros, so 2.1 would meet `==2.1.5.*`.
    let padded = [version.release(), &[0; 3]].concat();
    let version = version.with_release(padded);
    // `===` would compare the padded version as text.
    let specifiers = specifiers.replace("===", "==");
    let mut clauses = specifiers.split(',').filter(|one| !one.trim().is_empty());
    clauses.try_fold(true, |all, clause| {
        Some(clause.parse::<VersionSpecifier>().ok()?.contains(&version) && all)
    })
}

/// Whether pip and uv accept this version in the name of a wheel. Rare forms are left out.
pub(super) fn is_version(text: &str) -> bool {
    let is_plain = |sign: char| sign.is_ascii_alphanumeric() || sign == '.';
    text.chars().all(is_plain)
        && text.trim_matches(char::is_alphabetic) == text
        && text.parse::<Version>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_their_numbers() {
        for (version, expected, cases) in [
            (
                "3.13.5",
                Some(true),
                "|>=3.9|>= 3.10, <4|~=3.9|==3.13.*|>3.13|!=3.13",
            ),
            (
                "3.13.5",
                Some(false),
                ">=3.14|>=3.8,<3.13|~=3.12.1|!=3.*|<=3.13|==3.12.*",
            ),
            ("3.13.5", None, "3.13|>=three|>=3.*|=>3"),
            ("2.6.0rc1", Some(true), ">=2|<3|==2.6.*|>=2.6.0b1"),
            ("2.6.0rc1", Some(false), "<2|==2.5.5|<2.6|>=2.6.0"),
            ("2024.1", Some(false), "==2024.1.5.*"),
            (
                "2024.1",
                Some(true),
                "==2024.1.0|==2024.1.0.*|===2024.1|>=2024,",
            ),
        ] {
            for specifiers in cases.split('|') {
                assert_eq!(allow(specifiers, version), expected, "{specifiers}");
            }
        }
    }

    #[test]
    fn a_version_cannot_name_a_path_or_an_option() {
        for version in ["1", "2.6.0rc1", "2.9.0.post0"] {
            assert!(is_version(version), "{version}");
        }
        for other in ["", "1.1.1w", "1rc", "../1", "1a/2", "1\n-e x", "+1"] {
            assert!(!is_version(other), "{other}");
        }
    }
}
