//! Decides which packages a program has inside, in which versions, and which travel with the job.
//!
//! The installer resolves the requirements with the versions of linked packages pinned. If it finds
//! more packages that must be linked, they are pinned too, and it runs again.

use super::installations::{self, Failure, Outcome};
use super::installer::{Distribution, Kind};
use super::package_files::{self, Files};
use super::packages::{Packages, Requirements, Resolution};
use super::release::{Pins, Release, TESTED, TZDATA, is_common_native, is_tested};
use super::requirement_list::{Named, RequirementList};
use super::sources::{Sources, Wheel};
use super::specifiers::is_version;
use anyhow::{Context as _, Result};
use shared::program::notes::PythonSet;
use std::collections::{BTreeSet, VecDeque};
use terminal::failure::usage;

/// Pyodide has wheels of these, but importing them registers a ctypes callback for their log
/// (lightgbm's `basic.py`, xgboost's `core.py`).
const NEED_CALLBACKS: [&str; 2] = ["lightgbm", "xgboost"];

#[derive(Debug)]
pub(super) struct Resolver<'a> {
    list: RequirementList,
    imports: &'a BTreeSet<String>,
    sources: &'a Sources,
}

/// Where the versions of linked packages come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Versions {
    /// The wheels that we test with 3.14.
    Tested,
    Lock,
}

impl<'a> Resolver<'a> {
    pub(super) fn new(requirements: &'a Requirements, sources: &'a Sources) -> Result<Self> {
        let list = RequirementList::read(requirements)?;
        for named in list.named().filter(|named| named.marker.is_none()) {
            check_can_work(&named.name, || named.name.clone())?;
        }
        Ok(Self {
            list,
            imports: &requirements.imports,
            sources,
        })
    }

    /// A failure of the installer is left for [`Self::resolve`] to report.
    pub(super) fn in_sets(&self, sets: &[PythonSet]) -> Option<(usize, Option<Packages>)> {
        if self.list.is_met_by(&Pins::new()) {
            return None;
        }
        let named = self.named_native(sets);
        let mut sets: Vec<(usize, &PythonSet)> = sets.iter().enumerate().collect();
        sets.sort_by_key(|(_, set)| set.packages.len());
        let has_named = |set: &PythonSet| named.iter().all(|name| set.packages.contains_key(name));
        sets.retain(|(_, set)| is_version(&set.version) && has_named(set));
        let (_, smallest) = sets.first()?;
        let is_met = |set: &PythonSet| self.list.is_met_by(&set.packages);
        // The other packages of a set must do no harm. A job that only names joblib should not get
        // the program of scikit-learn, and a pure package can travel in the version of its pin.
        let is_harmless = |(name, version): (&String, &String)| {
            let is_unavoidable = !named.is_empty() && smallest.packages.contains_key(name);
            let is_other_pin = |one: Named| one.name == *name && one.other_pin(version).is_some();
            is_unavoidable || !(is_common_native(name) || self.list.named().any(is_other_pin))
        };
        let take = |(index, set): &(usize, &PythonSet)| {
            self.warn(&set.version, &set.packages);
            (*index, None)
        };
        let mut met = sets.iter().filter(|(_, set)| is_met(set));
        if let Some(found) = met.find(|(_, set)| set.packages.iter().all(is_harmless)) {
            return Some(take(found));
        }

        let newest = Release::Python314;
        let mut pins = first_pins(newest, self.first_versions(newest));
        // The installer would download a native package that has no pin.
        for (name, version) in &smallest.packages {
            if named.contains(name) && !is_common_native(name) {
                pins.insert(name.clone(), version.clone());
            }
        }
        let first = match self.install(newest.python(), &pins) {
            Ok(installed) => Some(installed),
            Err(failure) if failure.is_conflict => None,
            Err(_) => return sets.iter().find(|(_, set)| is_met(set)).map(take),
        };
        let native = first
            .as_deref()
            .map(|installed| native_names(installed, newest));
        if native.as_ref().is_some_and(Vec::is_empty) {
            return None;
        }
        let native = native.unwrap_or_default();
        sets.iter().find_map(|(index, set)| {
            if !native.iter().all(|name| set.packages.contains_key(*name)) {
                return None;
            }
            let installed = match &first {
                Some(first) if set.version == newest.python() && fits(first, set) => first.clone(),
                _ => {
                    let mut pins = pins.clone();
                    pins.extend(set.packages.clone());
                    self.install(&set.version, &pins)
                        .ok()
                        .filter(|all| fits(all, set))?
                }
            };
            self.warn(&set.version, &set.packages);
            Some((*index, self.pure_packages(&installed)))
        })
    }

    pub(super) fn resolve(&self, release: Release, all_inside: bool) -> Result<Resolution> {
        let mut versions = self.first_versions(release);
        let mut conflict: Option<Failure> = None;
        let mut added = Pins::new();
        loop {
            let mut pins = first_pins(release, versions);
            pins.extend(all_inside.then(|| (TZDATA.name.to_owned(), TZDATA.version.to_owned())));
            pins.extend(added.clone());
            let installed = match self.install(release.python(), &pins) {
                Ok(installed) => installed,
                Err(failure) if failure.is_conflict && versions == Versions::Tested => {
                    (versions, added, conflict) = (Versions::Lock, Pins::new(), Some(failure));
                    continue;
                }
                Err(failure) => {
                    self.sources.installations.give_up(&self.list, &failure);
                    let first = conflict.filter(|_| failure.is_conflict);
                    return Err(first.unwrap_or(failure).into_error());
                }
            };
            for package in &installed {
                check_can_work(&package.name, || self.describe(package, &installed))?;
            }
            let native = native_names(&installed, release);
            if versions == Versions::Tested && !native.iter().copied().all(is_tested) {
                (versions, added) = (Versions::Lock, Pins::new());
                // Without tested packages, other pins would not change the installation.
                if native.iter().copied().any(is_tested) {
                    continue;
                }
            }
            let linked = self.wheels(&native, release, versions)?;
            let is_installed = |name: &str| installed.iter().any(|one| one.name == name);
            let is_settled = |wheel: &Wheel| {
                !is_installed(&wheel.name) || pins.get(&wheel.name) == Some(&wheel.version)
            };
            if linked.iter().all(is_settled) {
                return self.finish(&installed, linked, release, all_inside);
            }
            added.extend(linked.into_iter().map(|wheel| (wheel.name, wheel.version)));
        }
    }

    fn install(&self, python: &str, pins: &Pins) -> Outcome {
        installations::install(&self.list, python, pins, self.sources)
    }

    /// The packages that are certainly needed and native, without asking the installer.
    fn named_native(&self, sets: &[PythonSet]) -> Vec<String> {
        let is_in_set = |name: &String| sets.iter().any(|set| set.native.contains(name));
        let certain = self.list.named().filter(|named| named.marker.is_none());
        certain
            .map(|named| named.name)
            .filter(|name| is_common_native(name) || is_in_set(name))
            .collect()
    }

    fn first_versions(&self, release: Release) -> Versions {
        let are_tested = self.named_native(&[]).iter().all(|name| is_tested(name));
        if release == Release::Python314 && are_tested {
            Versions::Tested
        } else {
            Versions::Lock
        }
    }

    /// The known wheels of these packages and of their dependencies.
    fn wheels(&self, names: &[&str], release: Release, versions: Versions) -> Result<Vec<Wheel>> {
        if names.is_empty() {
            return Ok(Vec::new());
        }
        if versions == Versions::Lock {
            let lock = self.sources.lock(release);
            let lock = lock.with_context(|| format!("cannot look up {}", names.join(", ")))?;
            return lock.with_dependencies(names, release);
        }
        let wanted = TESTED.iter().filter(|wheel| names.contains(&wheel.name));
        let needed: Vec<&str> = wanted.filter_map(|wheel| wheel.needs).collect();
        let all = TESTED
            .iter()
            .filter(|one| names.contains(&one.name) || needed.contains(&one.name));
        all.map(Wheel::from_index).collect()
    }

    fn finish(
        &self,
        installed: &[Distribution],
        mut linked: Vec<Wheel>,
        release: Release,
        all_inside: bool,
    ) -> Result<Resolution> {
        let is_linked = |name: &str| linked.iter().any(|wheel| wheel.name == name);
        let rest: Vec<&Distribution> = installed
            .iter()
            .filter(|one| !is_linked(&one.name))
            .collect();
        let foreign = rest.iter().filter(|one| one.kind == Kind::Foreign);
        let foreign: Vec<String> = foreign.map(|one| self.describe(one, installed)).collect();
        if !foreign.is_empty() {
            return Err(usage(format!(
                "volunteers cannot run the native code of {}: there is no WebAssembly wheel for \
                 Python {}. If a package also works without its native code, install it with pip \
                 install --target into the folder of the function, and leave out --with",
                foreign.join(", "),
                release.minor()
            )));
        }
        for package in rest {
            if package.kind == Kind::WebAssembly || (all_inside && package.kind == Kind::Pure) {
                linked.push(self.sources.keep(package)?);
            }
        }
        linked.sort_by(|one, other| one.name.cmp(&other.name));
        let pinned = installed.iter().filter(|one| one.kind == Kind::Pinned);
        let pinned = pinned.map(|one| (one.name.clone(), one.version.clone()));
        self.warn(release.python(), &pinned.collect());
        let packages = if all_inside {
            None
        } else {
            self.pure_packages(installed)
        };
        Ok(Resolution { linked, packages })
    }

    fn pure_packages(&self, installed: &[Distribution]) -> Option<Packages> {
        let pure = installed.iter().filter(|one| one.kind == Kind::Pure);
        let files: Files = pure.flat_map(|one| one.files.clone()).collect();
        Packages::of(
            package_files::needed(&files),
            installations::folder(self.sources),
        )
    }

    /// Its name and version, and the user's requirement and import that need it.
    fn describe(&self, package: &Distribution, installed: &[Distribution]) -> String {
        let is_named = |name: &String| self.list.named().any(|named| named.name == *name);
        let (mut top, mut seen) = (&package.name, BTreeSet::from([&package.name]));
        while !is_named(top) {
            let unseen = installed.iter().filter(|one| !seen.contains(&one.name));
            let users = unseen.filter(|one| one.needs.contains(top));
            let Some(user) = users.max_by_key(|one| is_named(&one.name)) else {
                break;
            };
            top = &user.name;
            seen.insert(top);
        }
        let (name, version) = (&package.name, &package.version);
        let import = self.import_of(package, installed);
        let mut reasons = Vec::from_iter((top != name).then(|| format!("needed by {top}")));
        reasons.extend(import.map(|module| format!("the function imports {module}")));
        if reasons.is_empty() {
            format!("{name} {version}")
        } else {
            format!("{name} {version} ({})", reasons.join("; "))
        }
    }

    /// The function's import of this package, or else of the nearest package that depends on it.
    fn import_of(&self, package: &Distribution, installed: &[Distribution]) -> Option<&'a String> {
        let (mut open, mut seen) = (VecDeque::from([package]), BTreeSet::from([&package.name]));
        while let Some(next) = open.pop_front() {
            let modules = package_files::top_level_modules(&next.files);
            let found = self.imports.iter().find(|import| {
                let top = import.split('.').next();
                modules.iter().any(|module| top == Some(module.as_str()))
            });
            if found.is_some() {
                return found;
            }
            for user in installed {
                if user.needs.contains(&next.name) && seen.insert(&user.name) {
                    open.push_back(user);
                }
            }
        }
        None
    }

    /// Says where the packages inside the program differ from what the user has asked for.
    fn warn(&self, python: &str, inside: &Pins) {
        let mut warnings = BTreeSet::new();
        for named in self.list.named() {
            let Some((name, version)) = inside.get_key_value(&named.name) else {
                continue;
            };
            if let Some(pin) = named.other_pin(version) {
                warnings.insert(format!(
                    "Warning: with Python {python}, volunteers have {name} {version}, which is \
                     used instead of {name} {pin}."
                ));
            }
            if named.has_extras {
                warnings.insert(format!(
                    "Warning: the extras of {name} are not installed. Name the packages that you \
                     need of them."
                ));
            }
        }
        for warning in warnings {
            self.sources.console.say(&warning);
        }
    }
}

fn check_can_work(name: &str, describe: impl FnOnce() -> String) -> Result<()> {
    if NEED_CALLBACKS.contains(&name) {
        return Err(usage(format!(
            "volunteers cannot run {}: it needs ctypes callbacks, which tasks do not have. For \
             gradient boosting, use sklearn.ensemble",
            describe()
        )));
    }
    Ok(())
}

/// The pins with which the installer starts.
fn first_pins(release: Release, versions: Versions) -> Pins {
    let mut pins = release.common_pins();
    if versions == Versions::Tested {
        let native = TESTED.iter().filter(|wheel| is_common_native(wheel.name));
        pins.extend(native.map(|wheel| (wheel.name.to_owned(), wheel.version.to_owned())));
    }
    pins
}

/// The packages that a program must have beyond those of every program.
fn native_names(installed: &[Distribution], release: Release) -> Vec<&str> {
    let native = installed.iter().filter(|one| one.kind != Kind::Pure);
    let names = native.map(|one| one.name.as_str());
    names.filter(|name| !release.always_has(name)).collect()
}

/// Whether each package is either in the set with its version, or pure and not in the set.
fn fits(installed: &[Distribution], set: &PythonSet) -> bool {
    let release = Release::of_python(&set.version);
    installed
        .iter()
        .all(|one| match set.packages.get(&one.name) {
            Some(version) => one.kind == Kind::Pinned && one.version == *version,
            None => one.kind == Kind::Pure || release.is_some_and(|it| it.always_has(&one.name)),
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use terminal::console::Console;

    /// Runs `check` with these requirements. None of them needs an installer or a download.
    fn resolving(packages: &str, check: impl FnOnce(&Resolver)) {
        let cache = tempfile::tempdir().unwrap();
        // An empty variable gives an empty place.
        let places = vec![String::new(), cache.path().display().to_string()];
        let engine = guest_runner::ProcessSettings {
            cache: Some(cache.path().into()),
            ..Default::default()
        };
        let sources = Sources::new(engine, places, &Console::default()).unwrap();
        let requirements = Requirements {
            packages: packages.split_whitespace().map(str::to_owned).collect(),
            ..Requirements::default()
        };
        check(&Resolver::new(&requirements, &sources).unwrap());
        assert_eq!(cache.path().read_dir().unwrap().count(), 0);
    }

    #[test]
    fn the_smallest_published_set_with_the_named_packages_is_chosen() {
        let set = |packages: &[(&str, &str)]| PythonSet {
            version: "3.12.7".to_owned(),
            packages: packages
                .iter()
                .map(|&(name, version)| (name.into(), version.into()))
                .collect(),
            modules: BTreeSet::new(),
            native: BTreeSet::new(),
        };
        let numpy = ("numpy", "2.0.2");
        let sets = [
            set(&[numpy, ("scipy", "1.14.1")]),
            set(&[numpy]),
            set(&[("mpmath", "1.3.0"), ("sympy", "1.14.0")]),
            set(&[numpy, ("simpy", "4.1.1")]),
        ];
        for (packages, expected) in [
            ("NumPy>=2", Some(1)),
            ("numpy==2.5.5", Some(1)),
            ("numpy scipy", Some(0)),
            ("sympy==1.14", Some(2)),
            ("numpy simpy", Some(3)),
            ("numpy<2", None),
            ("pandas", None),
            ("", None),
        ] {
            resolving(packages, |resolver| {
                let found = resolver.in_sets(&sets).map(|(index, _)| index);
                assert_eq!(found, expected, "{packages}");
            });
        }
    }

    #[test]
    fn only_a_native_package_selects_a_set_with_other_native_packages() {
        let set = |native: &[&str]| PythonSet {
            version: "3.12.7".to_owned(),
            packages: ["joblib"]
                .iter()
                .chain(native)
                .map(|&name| (name.to_owned(), "1.0".to_owned()))
                .collect(),
            modules: BTreeSet::new(),
            native: native.iter().copied().map(str::to_owned).collect(),
        };
        let sets = [
            set(&["numpy", "scikit-learn", "shapely"]),
            set(&["numpy", "shapely"]),
        ];
        for packages in ["Shapely", "shapely joblib"] {
            resolving(packages, |resolver| {
                let found = resolver.in_sets(&sets).map(|(index, _)| index);
                assert_eq!(found, Some(1), "{packages}");
            });
        }
        // For a pure package the installer decides.
        resolving("joblib", |resolver| {
            assert!(resolver.named_native(&sets).is_empty());
        });
    }

    #[test]
    fn tested_packages_are_linked_with_their_dependencies() {
        resolving("contourpy pydantic_core==2.0.1", |resolver| {
            let linked = resolver.resolve(Release::Python314, false).unwrap().linked;
            let names: Vec<&str> = linked.iter().map(|wheel| wheel.name.as_str()).collect();
            assert_eq!(
                names,
                ["contourpy", "numpy", "pydantic-core", "typing-extensions"]
            );
        });
        resolving("numpy<2", |resolver| {
            let refused = resolver.resolve(Release::Python314, false).unwrap_err();
            assert!(
                refused
                    .to_string()
                    .ends_with("volunteers have numpy 2.6.0rc1")
            );
        });
    }
}
