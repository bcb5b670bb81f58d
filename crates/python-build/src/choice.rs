//! Chooses the program for a function's packages: plain Python, a set that exists, or a new one.

use super::linking::Linking;
use super::package_set::PackageSet;
use super::packages::{Packages, Requirements};
use super::release::Release;
use super::sources::Sources;
use anyhow::Result;
use shared::program::PYTHON;
use shared::program::notes::PythonSet;
use terminal::failure::in_words;

#[derive(Debug)]
pub enum Choice {
    Plain,
    /// The index of one of the given sets.
    Existing(usize),
    /// A set that was linked on this machine, and its module.
    Linked(PackageSet, Vec<u8>),
}

/// Also returns the packages that the program lacks. Blocks.
pub fn choose(
    python: Option<Release>,
    requirements: &Requirements,
    sets: &[PythonSet],
    sources: &Sources,
) -> Result<(Choice, Option<Packages>)> {
    let is_allowed = |set: &PythonSet| python.is_none_or(|one| set.version == one.python());
    let mut allowed: Vec<_> = sets.iter().enumerate().collect();
    allowed.retain(|(_, set)| is_allowed(set) && !set.packages.is_empty());
    // Of sets of one size, the first is taken.
    allowed.sort_by_key(|(_, set)| set.version != Release::Python314.python());
    let candidates: Vec<PythonSet> = allowed.iter().map(|(_, set)| (*set).clone()).collect();
    if let Some((number, packages)) = requirements.in_sets(&candidates, sources)?
        && let Some((index, _)) = allowed.get(number)
    {
        return Ok((Choice::Existing(*index), packages));
    }
    with_fallback(python, requirements, false, sources, |set, packages| {
        if set.name() == PYTHON {
            return Ok((Choice::Plain, packages));
        }
        // Python 3.12 without packages.
        if set.wheels.is_empty()
            && let Some(index) = sets.iter().position(|one| *one == set.contents())
        {
            return Ok((Choice::Existing(index), packages));
        }
        let module = Linking { set: &set, sources }.program()?;
        Ok((Choice::Linked(set, module), packages))
    })
}

/// Calls `make` with the set for the chosen Python. If none is chosen, that is 3.14 and, if
/// that fails for native packages, 3.12. With `all_inside`, pure packages are in the set too.
pub fn with_fallback<T>(
    python: Option<Release>,
    requirements: &Requirements,
    all_inside: bool,
    sources: &Sources,
    make: impl Fn(PackageSet, Option<Packages>) -> Result<T>,
) -> Result<T> {
    let resolve = |release| -> Result<_> {
        let (mut wheels, mut packages) = (Vec::new(), None);
        if !requirements.is_empty() {
            let resolution = requirements.resolve(release, all_inside, sources)?;
            (wheels, packages) = (resolution.linked, resolution.packages);
        }
        Ok((PackageSet { release, wheels }, packages))
    };
    let first = resolve(python.unwrap_or(Release::Python314));
    let is_plain = first.as_ref().is_ok_and(|(set, _)| set.wheels.is_empty());
    let error = match first.and_then(|(set, packages)| make(set, packages)) {
        Err(error) if python.is_none() && !is_plain => error,
        ended => return ended,
    };
    match resolve(Release::Python312) {
        Ok((set, packages)) if !set.wheels.is_empty() => {
            sources.console.say(&format!(
                "Warning: using Python 3.12, because the packages fail with Python 3.14: {}",
                in_words(&error)
            ));
            make(set, packages)
        }
        _ => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use guest_runner::ProcessSettings;
    use terminal::console::Console;

    #[test]
    fn a_published_python_without_packages_is_chosen_only_by_its_version() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path().to_str().unwrap();
        let empty = |release| {
            let wheels = Vec::new();
            PackageSet { release, wheels }.contents()
        };
        let sets = [
            PythonSet {
                version: "3.14.2".to_owned(),
                packages: [("numpy".to_owned(), "2.5.5".to_owned())].into(),
                modules: ["numpy".to_owned()].into(),
                native: ["numpy".to_owned()].into(),
            },
            empty(Release::Python314),
            empty(Release::Python312),
        ];
        let engine = ProcessSettings {
            cache: Some(folder.into()),
            ..ProcessSettings::default()
        };
        let sources = Sources::new(engine, vec![folder.into()], &Console::default()).unwrap();
        let choose = |python| {
            let chosen = choose(python, &Requirements::default(), &sets, &sources);
            chosen.unwrap().0
        };
        assert!(matches!(
            choose(Some(Release::Python312)),
            Choice::Existing(2)
        ));
        assert!(matches!(choose(None), Choice::Plain));
    }
}
