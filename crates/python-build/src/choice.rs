//! Chooses the program for a function's packages: plain Python, a set that exists, or a new one.

use super::linking::Linking;
use super::package_set::PackageSet;
use super::packages::{Packages, Requirements};
use super::release::Release;
use super::sources::Sources;
use crate::console::Console;
use crate::engine_args::EngineArgs;
use crate::failure::in_words;
use anyhow::Result;
use clap::Args;
use shared::program::PYTHON;
use shared::program::notes::PythonSet;

#[derive(Debug, Clone, Args)]
pub(crate) struct PythonArgs {
    /// Version of Python [default: 3.14, or 3.12 if the native packages are unavailable or do not
    /// work in 3.14]
    #[arg(long, value_name = "VERSION")]
    pub(crate) python: Option<Release>,
    /// Directory or URL with Pyodide's wheels, used instead of Pyodide's server; can be repeated
    #[arg(
        long,
        value_name = "DIR|URL",
        env = "MANYHANDS_WHEELS",
        hide_env_values = true
    )]
    pub(crate) wheels: Vec<String>,
}

#[derive(Debug)]
pub(crate) enum Choice {
    Plain,
    /// The index of one of the given sets.
    Existing(usize),
    /// A set that was linked on this machine, and its module.
    Linked(PackageSet, Vec<u8>),
}

impl PythonArgs {
    pub(crate) fn sources(&self, engine: &EngineArgs, console: &Console) -> Result<Sources> {
        Sources::new(engine.cache(), self.wheels.clone(), console)
    }

    /// Also returns the packages that the program lacks. Blocks.
    pub(crate) fn choose(
        &self,
        requirements: &Requirements,
        sets: &[PythonSet],
        (sources, engine): (&Sources, &EngineArgs),
    ) -> Result<(Choice, Option<Packages>)> {
        let is_allowed =
            |set: &PythonSet| self.python.is_none_or(|one| set.version == one.python());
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
        self.with_fallback(requirements, false, sources, |set, packages| {
            if set.name() == PYTHON {
                return Ok((Choice::Plain, packages));
            }
            // Python 3.12 without packages.
            if set.wheels.is_empty()
                && let Some(index) = sets.iter().position(|one| *one == set.contents())
            {
                return Ok((Choice::Existing(index), packages));
            }
            let linking = Linking {
                set: &set,
                sources,
                engine,
            };
            let module = linking.program()?;
            Ok((Choice::Linked(set, module), packages))
        })
    }

    /// Calls `make` with the set for the chosen Python. If none is chosen, that is 3.14 and, if
    /// that fails for native packages, 3.12. With `all_inside`, pure packages are in the set too.
    pub(crate) fn with_fallback<T>(
        &self,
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
        let first = resolve(self.python.unwrap_or(Release::Python314));
        let is_plain = first.as_ref().is_ok_and(|(set, _)| set.wheels.is_empty());
        let error = match first.and_then(|(set, packages)| make(set, packages)) {
            Err(error) if self.python.is_none() && !is_plain => error,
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
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;
    use shared::program::python::released_numpy;

    #[derive(Debug, Parser)]
    struct Line {
        #[command(flatten)]
        python: PythonArgs,
        #[command(flatten)]
        engine: EngineArgs,
    }

    #[test]
    fn a_published_python_without_packages_is_chosen_only_by_its_version() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path().to_str().unwrap();
        let empty = |release| {
            let wheels = Vec::new();
            PackageSet { release, wheels }.contents()
        };
        let sets = [
            released_numpy(),
            empty(Release::Python314),
            empty(Release::Python312),
        ];
        let choose = |flags: &[&str]| {
            let start = ["submit", "--cache", folder, "--wheels", folder];
            let Line { python, engine } = Line::parse_from(start.iter().chain(flags));
            let sources = python.sources(&engine, &Console::default()).unwrap();
            let chosen = python.choose(&Requirements::default(), &sets, (&sources, &engine));
            chosen.unwrap().0
        };
        assert!(matches!(choose(&["--python", "3.12"]), Choice::Existing(2)));
        assert!(matches!(choose(&[]), Choice::Plain));
    }
}
