//! Avoids runs of the installer. The cache keeps what was installed for a day, and bytecode for a
//! month. Failures are kept until the command ends.

use super::bytecode::FileStream;
use super::installer::{self, Distribution};
use super::release::{Pins, STANDARD_MODULES};
use super::requirement_list::{RequirementList, is_in_name, normalise};
use super::sources::Sources;
use super::specifiers::allow;
use anyhow::Result;
use shared::ids::Digest;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use terminal::event::Code;
use terminal::failure::{Exit, given_exit, in_words, with_exit};

const RESOLVED_FOR: Duration = Duration::from_hours(24);
const KEPT_FOR: Duration = Duration::from_hours(30 * 24);

pub(super) type Outcome = Result<Vec<Distribution>, Failure>;

/// The installations of this command.
#[derive(Debug, Default)]
pub(super) struct Installations(Mutex<BTreeMap<Digest, Outcome>>);

#[derive(Debug, Clone)]
pub(super) struct Failure {
    exit: Exit,
    text: String,
    /// Whether it names a pinned package, so that other pins may work.
    pub(super) is_conflict: bool,
}

/// Installs for this version of Python, unless the outcome is known.
pub(super) fn install(
    list: &RequirementList,
    python: &str,
    pins: &Pins,
    sources: &Sources,
) -> Outcome {
    if let Some(outcome) = without_installer(list, python, pins) {
        return outcome;
    }
    let ours = env!("CARGO_PKG_VERSION");
    let key = Digest::of(format!("{ours} {}\n{python}\n{pins:?}", list.digest()).as_bytes());
    let known = &sources.installations;
    if let Some(outcome) = known.get(key).or_else(|| known.get(list.digest())) {
        return outcome;
    }
    let outcome = install_with_cache(list, python, pins, key, sources);
    let outcome = outcome.map_err(|error| Failure::of(&error, python, pins));
    known.insert(key, outcome.clone());
    outcome
}

/// The folder of installations and their bytecode.
pub(super) fn folder(sources: &Sources) -> PathBuf {
    sources.cache().join("python-packages")
}

impl Installations {
    /// Makes all later installations of the list fail alike, unless other pins or another Python
    /// could help.
    pub(super) fn give_up(&self, list: &RequirementList, failure: &Failure) {
        // How pip and uv mention a package's `Requires-Python` and the tags of its wheels.
        let hints = [
            "different python",
            "requires-python",
            "python<",
            "python>",
            "wasm32",
        ];
        let text = failure.text.to_lowercase();
        if !failure.is_conflict && !hints.iter().any(|hint| text.contains(hint)) {
            self.insert(list.digest(), Err(failure.clone()));
        }
    }

    fn get(&self, key: Digest) -> Option<Outcome> {
        let outcomes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        outcomes.get(&key).cloned()
    }

    fn insert(&self, key: Digest, outcome: Outcome) {
        let mut outcomes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        outcomes.insert(key, outcome);
    }
}

impl Failure {
    pub(super) fn into_error(self) -> anyhow::Error {
        with_exit(self.exit, self.text)
    }

    /// Adds the versions of the pinned packages that the error names.
    fn of(error: &anyhow::Error, python: &str, pins: &Pins) -> Self {
        let text = in_words(error);
        let words: BTreeSet<String> = text
            .split(|sign| !is_in_name(sign))
            .map(normalise)
            .collect();
        // Errors of the network mention `ssl`.
        let named = pins.iter().filter(|(name, _)| {
            words.contains(*name) && !STANDARD_MODULES.contains(&name.as_str())
        });
        let named: Vec<String> = named
            .map(|(name, version)| format!("{name} {version}"))
            .collect();
        let text = if named.is_empty() {
            text
        } else {
            format!(
                "{text}\nWith Python {python}, volunteers have {}.",
                named.join(", ")
            )
        };
        Self {
            exit: given_exit(error),
            text,
            is_conflict: !named.is_empty(),
        }
    }
}

/// The outcome if the list excludes a pinned version, or needs nothing but pinned packages.
fn without_installer(list: &RequirementList, python: &str, pins: &Pins) -> Option<Outcome> {
    let mut installed = BTreeMap::new();
    for named in list.named().filter(|named| named.marker.is_none()) {
        let Some((name, version)) = pins.get_key_value(&named.name) else {
            continue;
        };
        if named.exact().is_none() && allow(named.specifiers, version) == Some(false) {
            return Some(Err(Failure {
                exit: Exit::Usage,
                text: format!(
                    "{name}{} cannot be met: with Python {python}, volunteers have {name} \
                     {version}",
                    named.specifiers
                ),
                is_conflict: true,
            }));
        }
        installed.insert(name, Distribution::pinned(name, version));
    }
    list.is_met_by(pins)
        .then(|| Ok(installed.into_values().collect()))
}

fn install_with_cache(
    list: &RequirementList,
    python: &str,
    pins: &Pins,
    key: Digest,
    sources: &Sources,
) -> Result<Vec<Distribution>> {
    let cache = folder(sources);
    let kept = list
        .can_be_cached()
        .then(|| cache.join(format!("{key}.sources")));
    let fresh = kept
        .as_deref()
        .filter(|path| is_younger(path, RESOLVED_FOR));
    if let Some(installed) = fresh.and_then(read) {
        return Ok(installed);
    }
    sources
        .console
        .report(Code::State, "Installing the packages…");
    remove_old(&cache);
    let scratch = sources.scratch()?;
    let installed = installer::install(list, python, pins, scratch.path())?;
    if let Some(path) = kept {
        write(&installed, &path)?;
    }
    Ok(installed)
}

/// The first file lists the packages in JSON. The path of each other file begins with the index of
/// its package.
fn write(installed: &[Distribution], path: &Path) -> Result<()> {
    let mut stream = FileStream::default();
    stream.push("packages", &serde_json::to_vec(installed)?);
    for (index, package) in installed.iter().enumerate() {
        for (name, content) in &package.files {
            stream.push(&format!("{index}/{name}"), content);
        }
    }
    stream.write(path)
}

fn read(path: &Path) -> Option<Vec<Distribution>> {
    let stream = FileStream::read(path)?;
    let mut files = stream.files();
    let mut installed: Vec<Distribution> = serde_json::from_slice(&files.next()?.1).ok()?;
    for (name, content) in files {
        let (index, name) = name.split_once('/')?;
        let package = installed.get_mut(index.parse::<usize>().ok()?)?;
        package.files.insert(name.to_owned(), content);
    }
    Some(installed)
}

fn is_younger(path: &Path, age: Duration) -> bool {
    let changed = fs::metadata(path).and_then(|about| about.modified());
    changed.is_ok_and(|time| time.elapsed().is_ok_and(|since| since < age))
}

/// What stays is tried again with the next installation.
fn remove_old(cache: &Path) {
    for entry in fs::read_dir(cache).into_iter().flatten().flatten() {
        let path = entry.path();
        let is_bytecode = path.extension() == Some("bytecode".as_ref());
        if !is_younger(&path, if is_bytecode { KEPT_FOR } else { RESOLVED_FOR }) {
            let _ = fs::remove_file(path);
        }
    }
}
