//! The user's requirements, line by line (pip's "Requirements File Format", and PEP 508).

use super::packages::Requirements;
use super::release::Pins;
use super::specifiers::allow;
use anyhow::Result;
use shared::ids::Digest;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

/// Options whose paths pip looks up from the folder of the file that has them.
const WITH_PATH: [&str; 6] = [
    "--requirement",
    "--constraint",
    "--find-links",
    "-r",
    "-c",
    "-f",
];

#[derive(Debug)]
pub(super) struct RequirementList {
    packages: Vec<String>,
    /// Each file with its lines, without comments.
    files: Vec<(PathBuf, Vec<String>)>,
    only_wheels: bool,
}

/// A requirement that names a package, and neither a path nor a URL.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Named<'a> {
    /// Normalised.
    pub(super) name: String,
    pub(super) has_extras: bool,
    pub(super) specifiers: &'a str,
    pub(super) marker: Option<&'a str>,
    pub(super) has_hash: bool,
}

impl RequirementList {
    pub(super) fn read(requirements: &Requirements) -> Result<Self> {
        let mut files = Vec::new();
        for file in &requirements.files {
            files.push((
                file.clone(),
                logical_lines(&terminal::small_file::read(file)?),
            ));
        }
        Ok(Self {
            packages: requirements.packages.clone(),
            files,
            only_wheels: requirements.only_wheels,
        })
    }

    pub(super) fn named(&self) -> impl Iterator<Item = Named<'_>> {
        self.lines().filter_map(Named::parse)
    }

    /// Whether these packages alone meet it for certain. Exact pins of other versions count as met.
    pub(super) fn is_met_by(&self, pins: &Pins) -> bool {
        self.lines().all(|line| {
            let named = Named::parse(line).filter(|named| named.marker.is_none());
            named.is_some_and(|named| {
                pins.get(&named.name).is_some_and(|version| {
                    named.exact().is_some() || allow(named.specifiers, version) == Some(true)
                })
            })
        })
    }

    /// Whether no line may name a file, a folder or a URL, whose content can change.
    pub(super) fn can_be_cached(&self) -> bool {
        self.lines().all(|line| {
            !line.starts_with('-') && !line.contains(['/', '@', '$']) && !Path::new(line).exists()
        })
    }

    pub(super) fn digest(&self) -> Digest {
        let lines: Vec<&str> = self.lines().collect();
        Digest::of(format!("{}\n{}", self.only_wheels, lines.join("\n")).as_bytes())
    }

    /// The arguments of `pip install`. `replace` may give another line for a requirement. A file
    /// with such a line is copied into `scratch`.
    pub(super) fn arguments(
        &self,
        replace: impl Fn(&Named) -> Option<String>,
        scratch: &Path,
    ) -> Result<Vec<OsString>> {
        let replaced = |line: &String| {
            let other = Some(without_numba(line)).filter(|other| other != line);
            replace(&Named::parse(other.unwrap_or(line))?).or(other.map(str::to_owned))
        };
        let mut arguments = Vec::<OsString>::new();
        for (number, (file, lines)) in self.files.iter().enumerate() {
            arguments.push("-r".into());
            // A pipe cannot be read twice.
            if file.is_file() && lines.iter().all(|line| replaced(line).is_none()) {
                arguments.push(file.into());
                continue;
            }
            let changed = lines.iter().map(|line| {
                let other = replaced(line).or_else(|| with_absolute_path(line, file));
                other.unwrap_or_else(|| line.clone())
            });
            let copy = scratch.join(format!("requirements-{number}.txt"));
            fs::write(&copy, changed.collect::<Vec<_>>().join("\n"))?;
            arguments.push(copy.into());
        }
        arguments.extend(
            self.only_wheels
                .then(|| OsString::from("--only-binary=:all:")),
        );
        // After `--`, no name is taken for a flag.
        arguments.push("--".into());
        for line in &self.packages {
            arguments.push(replaced(line).unwrap_or_else(|| line.clone()).into());
        }
        Ok(arguments)
    }

    fn lines(&self) -> impl Iterator<Item = &str> {
        let of_files = self.files.iter().flat_map(|(_, lines)| lines);
        let all = self.packages.iter().chain(of_files);
        all.map(|line| without_numba(line))
    }
}

/// The programs have a stand-in for numba and its compiler, which needs only numpy.
fn without_numba(line: &str) -> &str {
    match Named::parse(line) {
        Some(named) if ["llvmlite", "numba"].contains(&named.name.as_str()) => "numpy",
        _ => line,
    }
}

impl<'a> Named<'a> {
    pub(super) fn parse(line: &'a str) -> Option<Self> {
        let (line, options) = line.split_once(" --").unwrap_or((line, ""));
        let mut parts = line.splitn(2, ';').map(str::trim);
        let (line, marker) = (parts.next()?, parts.next());
        let rest = line.trim_start_matches(is_in_name);
        let name = line.strip_suffix(rest)?;
        let after_extras = rest.trim_start().strip_prefix('[');
        let after_extras = after_extras.and_then(|rest| Some(rest.split_once(']')?.1));
        let specifiers = after_extras
            .unwrap_or(rest)
            .trim_matches([' ', '\t', '(', ')']);
        let is_valid = name.starts_with(char::is_alphanumeric)
            && (specifiers.is_empty() || specifiers.starts_with(['<', '>', '=', '!', '~']));
        is_valid.then(|| Self {
            name: normalise(name),
            has_extras: after_extras.is_some(),
            specifiers,
            marker,
            has_hash: options.contains("hash"),
        })
    }

    /// The version of a pin such as `==2.5.5`.
    pub(super) fn exact(&self) -> Option<&'a str> {
        let version = self.specifiers.strip_prefix("==")?;
        (!version.contains([',', '*'])).then(|| version.trim_start_matches('=').trim())
    }

    /// The version of an exact pin that `version` does not meet.
    pub(super) fn other_pin(&self, version: &str) -> Option<&'a str> {
        let is_allowed = allow(self.specifiers, version) == Some(true);
        self.exact().filter(|pin| *pin != version && !is_allowed)
    }
}

/// The name of a package as PEP 503 compares it.
pub(super) fn normalise(name: &str) -> String {
    let parts = name.split(['-', '_', '.']).filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join("-").to_ascii_lowercase()
}

pub(super) fn is_in_name(sign: char) -> bool {
    sign.is_ascii_alphanumeric() || "-_.".contains(sign)
}

fn logical_lines(bytes: &[u8]) -> Vec<String> {
    // `pip freeze > FILE` writes UTF-16 in Windows PowerShell.
    let text = match bytes.strip_prefix(b"\xff\xfe") {
        Some(wide) => {
            let (pairs, _) = wide.as_chunks::<2>();
            let units: Vec<u16> = pairs.iter().copied().map(u16::from_le_bytes).collect();
            String::from_utf16_lossy(&units)
        }
        None => String::from_utf8_lossy(bytes).into_owned(),
    };
    let text = text.trim_start_matches('\u{feff}').replace('\t', " ");
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let code: Vec<&str> = lines.filter_map(|line| line.split(" #").next()).collect();
    let joined = code.join("\n").replace("\\\n", "");
    let lines = joined
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty());
    lines.map(str::to_owned).collect()
}

/// An option of `file` that names a path beside it, as a copy in another folder needs it.
fn with_absolute_path(line: &str, file: &Path) -> Option<String> {
    let mut options = WITH_PATH.into_iter();
    let (option, rest) = options.find_map(|option| Some((option, line.strip_prefix(option)?)))?;
    let path = file
        .parent()?
        .join(rest.trim_matches([' ', '=', '"', '\'']));
    // pip would take backslashes for escapes.
    let path = platform::paths::with_slashes(&path.canonicalize().ok()?.to_string_lossy());
    Some(format!("{option} \"{path}\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_single_version_is_an_exact_pin() {
        for (line, exact) in [
            ("NumPy==2.5.5", Some("2.5.5")),
            ("numpy[all] (== 2.5.5) ; os_name == 'posix'", Some("2.5.5")),
            ("numpy===2.5.5 --hash=sha256:00", Some("2.5.5")),
            ("numpy==2.5.*", None),
            ("numpy==2.5.5,<3", None),
            ("numpy", None),
        ] {
            let named = Named::parse(line).unwrap();
            assert_eq!((named.name.as_str(), named.exact()), ("numpy", exact));
        }
        for other in ["", "-r numpy", "./numpy", "numpy/", "numpy @ file:///a"] {
            assert_eq!(Named::parse(other), None, "{other}");
        }
    }

    #[test]
    fn files_are_read_as_tools_write_them() {
        let text = "\u{feff}# a\r\na==1 \\\r\n  --hash=b\r\n  # via c\r\n\r\nd\t# e\r\n";
        let wide: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.as_bytes(), wide.as_slice()] {
            assert_eq!(logical_lines(bytes), ["a==1   --hash=b", "d"]);
        }
    }
}
