//! A set of packages, and how its program is named and described.

use super::release::Release;
use super::sources::{Origin, Wheel};
use anyhow::Result;
use serde_json::{Value, json};
use shared::ids::Digest;
use shared::program::notes::PythonSet;
use shared::program::{PYTHON, PYTHON_NUMPY, PYTHON_WITH};

pub(super) const MANIFEST: &str = include_str!("../../../programs/python/manifest.json");
const NOTES: &str = include_str!("../../../programs/python/notes.json");
/// If a set has some of these, only they are in its name and title.
const WELL_KNOWN: [&str; 4] = ["matplotlib", "pandas", "scikit-learn", "scipy"];
/// Characters for packages in a name, which may have 40.
const NAMED_CHARS: usize = 21;

#[derive(Debug, Clone)]
pub struct PackageSet {
    pub release: Release,
    /// Sorted by name.
    pub wheels: Vec<Wheel>,
}

impl PackageSet {
    /// Names its release and the exact files of its packages.
    pub(super) fn key(&self) -> String {
        let hashes = self.wheels.iter().map(|wheel| wheel.sha256.to_string());
        let hashes: Vec<String> = hashes.collect();
        format!("{} {}", self.release.pyodide(), hashes.join(" "))
    }

    /// What a name and version mean never changes, so most names end with a hash of the set.
    pub fn name(&self) -> String {
        match (self.release, self.wheels.as_slice()) {
            (Release::Python314, []) => return PYTHON.to_owned(),
            (Release::Python314, [only])
                if only.name == "numpy" && only.origin == Origin::Index =>
            {
                return PYTHON_NUMPY.to_owned();
            }
            _ => {}
        }
        let names = self.main_packages().join("-").replace("scikit-", "sk");
        let names: String = names.chars().take(NAMED_CHARS).collect();
        let hash = Digest::of(self.key().as_bytes()).to_string();
        let hash: String = hash.chars().take(6).collect();
        let names = names.trim_end_matches('-');
        format!("{PYTHON_WITH}{names}-{hash}").replace("--", "-")
    }

    fn main_packages(&self) -> Vec<&str> {
        let rules: [fn(&Wheel) -> bool; 3] = [
            |wheel| WELL_KNOWN.contains(&wheel.name.as_str()),
            Wheel::is_native,
            |_| true,
        ];
        let chosen = rules.map(|rule| {
            let wheels = self.wheels.iter().filter(|wheel| rule(wheel));
            wheels.map(|wheel| wheel.name.as_str()).collect::<Vec<_>>()
        });
        let mut chosen = chosen.into_iter();
        chosen.find(|names| !names.is_empty()).unwrap_or_default()
    }

    pub fn manifest(&self) -> Result<String> {
        let name = self.name();
        if name == PYTHON {
            return Ok(MANIFEST.to_owned());
        }
        // The text is changed, because the order of a JSON object may depend on the build.
        let plain: Value = serde_json::from_str(MANIFEST)?;
        let licence = plain.get("licence").and_then(Value::as_str);
        let pages = if name == PYTHON_NUMPY { 4096 } else { 8192 };
        Ok(MANIFEST
            .replacen(PYTHON, &name, 1)
            .replacen("in Python", "in Python with native packages", 1)
            .replacen(
                licence.unwrap_or_default(),
                "those of the program python and of the packages inside",
                1,
            )
            .replacen("_pages\": 4096", &format!("_pages\": {pages}"), 1))
    }

    pub fn contents(&self) -> PythonSet {
        let packages = self.wheels.iter().filter(|wheel| !wheel.is_library);
        let versions = packages.clone();
        let native = packages.clone().filter(|wheel| wheel.is_native());
        PythonSet {
            version: self.release.python().to_owned(),
            packages: versions
                .map(|wheel| (wheel.name.clone(), wheel.version.clone()))
                .collect(),
            modules: packages.flat_map(|wheel| wheel.imports.clone()).collect(),
            native: native.map(|wheel| wheel.name.clone()).collect(),
        }
    }

    pub fn notes(&self) -> Result<Vec<u8>> {
        let names = self.main_packages().into_iter().take(WELL_KNOWN.len());
        let title = match names.collect::<Vec<_>>().join(", ") {
            names if names.is_empty() => "Python".to_owned(),
            names => format!("Python + {names}"),
        };
        let notes = NOTES
            .replace("own Python\"", &format!("own {title}\""))
            .replace("的 Python 函数\"", &format!("的 {title} 函数\""));
        let mut notes: serde_json::Map<String, Value> = serde_json::from_str(&notes)?;
        notes.insert("python".to_owned(), json!(self.contents()));
        Ok(serde_json::to_vec(&notes)?)
    }
}

#[cfg(test)]
mod tests {
    use super::super::release::TESTED;
    use super::*;
    use shared::program::is_python;
    use shared::program::manifest::Manifest;
    use shared::program::notes::Notes;

    #[test]
    fn notes_name_the_native_packages_but_need_not() {
        let wheels = TESTED.map(|wheel| Wheel::from_index(&wheel).unwrap());
        let set = PackageSet {
            release: Release::Python314,
            wheels: wheels.into(),
        };
        let native = |notes: &[u8]| Notes::parse(notes).unwrap().python.unwrap().native;
        assert_eq!(
            Vec::from_iter(native(&set.notes().unwrap())),
            ["contourpy", "numpy", "pydantic-core"]
        );
        let without = br#"{"python": {"version": "3.14.2", "packages": {}, "modules": []}}"#;
        assert!(native(without).is_empty());
    }

    #[test]
    fn each_set_has_a_valid_name_of_its_own() {
        let [contourpy, numpy, ..] = TESTED.map(|wheel| Wheel::from_index(&wheel).unwrap());
        let named = |name: &str| Wheel {
            name: name.to_owned(),
            ..contourpy.clone()
        };
        let mut stack = Vec::from(WELL_KNOWN.map(named));
        stack.insert(1, numpy.clone());
        for (release, wheels, start) in [
            (Release::Python314, vec![], "python"),
            (Release::Python314, vec![numpy.clone()], "python-numpy"),
            (Release::Python312, vec![], "python-with-"),
            (Release::Python312, vec![numpy], "python-with-numpy-"),
            (
                Release::Python312,
                stack,
                "python-with-matplotlib-pandas-skl-",
            ),
        ] {
            let set = PackageSet { release, wheels };
            let manifest = Manifest::parse(set.manifest().unwrap().as_bytes()).unwrap();
            let hash = manifest.name.strip_prefix(start).unwrap();
            assert_eq!(hash.len(), if start.ends_with('-') { 6 } else { 0 });
            assert!(is_python(&manifest.name));
            let notes = Notes::parse(&set.notes().unwrap()).unwrap();
            assert_eq!(notes.python, Some(set.contents()));
            let titles = notes.translations.into_values().filter_map(|one| one.title);
            let with_packages = titles.filter(|title| title.contains("Python + "));
            assert_eq!(with_packages.count(), 2 * set.wheels.len().min(1));
        }
    }
}
