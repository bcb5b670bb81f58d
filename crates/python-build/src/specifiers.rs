//! Whether a version meets specifiers such as `>=3.10,<3.13` (the Python Packaging User Guide,
//! "Version specifiers").

/// `None` if the specifiers are not valid or name other versions than final releases, or if the
/// answer depends on a suffix of the version, such as `rc1`.
pub(super) fn allow(specifiers: &str, version: &str) -> Option<bool> {
    let clauses = specifiers.split(',').map(str::trim);
    clauses
        .filter(|clause| !clause.is_empty())
        .try_fold(true, |all, clause| Some(allows(clause, version)? && all))
}

/// Whether pip and uv accept this version in the name of a wheel. Rare forms are left out.
pub(super) fn is_version(text: &str) -> bool {
    let mut suffixes = [".post", ".dev", "rc", "a", "b"].into_iter();
    let split = suffixes.find_map(|suffix| text.split_once(suffix));
    let (release, number) = split.unwrap_or((text, "0"));
    numbers(release).is_some() && number.parse::<u32>().is_ok() && !text.contains('+')
}

fn allows(clause: &str, version: &str) -> Option<bool> {
    let named = clause.trim_start_matches(['<', '>', '=', '!', '~']);
    let (operator, named) = (clause.strip_suffix(named)?, named.trim());
    let prefix = named.strip_suffix(".*");
    let release = version.split(char::is_alphabetic).next()?;
    let mut ours = numbers(release.trim_end_matches('.'))?;
    let mut theirs = numbers(prefix.unwrap_or(named))?;
    ours.resize(theirs.len().max(ours.len()), 0);
    if prefix.is_some() {
        let is_match = ours.starts_with(&theirs);
        return match operator {
            "==" => Some(is_match),
            "!=" => Some(!is_match),
            _ => None,
        };
    }
    let is_same_series = ours.starts_with(theirs.split_last()?.1);
    theirs.resize(ours.len(), 0);
    if ours == theirs && release != version {
        return None;
    }
    Some(match operator {
        "==" | "===" => ours == theirs,
        "!=" => ours != theirs,
        "<" => ours < theirs,
        "<=" => ours <= theirs,
        ">" => ours > theirs,
        ">=" => ours >= theirs,
        "~=" => is_same_series && ours >= theirs,
        _ => return None,
    })
}

fn numbers(version: &str) -> Option<Vec<u32>> {
    version.split('.').map(|part| part.parse().ok()).collect()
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
            ("2.6.0rc1", Some(true), ">=2|<3|==2.6.*"),
            ("2.6.0rc1", Some(false), "<2|==2.5.5"),
            ("2.6.0rc1", None, "<2.6|>=2.6.0|>=2.6.0b1"),
            ("2024.1", Some(true), "==2024.1.0|==2024.1.0.*"),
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
