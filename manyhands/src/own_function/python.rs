//! What a function in Python needs beside its script: a program, packages, and the user's own
//! modules.

use super::FunctionArgs;
use crate::console::Console;
use crate::engine_args::EngineArgs;
use crate::failure::{in_words, usage};
use crate::python_args::PythonArgs;
use anyhow::Result;
use bytes::Bytes;
use python_build::choice::{Choice, choose};
use python_build::imports::{Metadata, metadata, own_modules};
use python_build::packages::{FOLDER, Packages, Requirements};
use python_build::release::Release;
use python_build::snapshot;
use shared::guest::files::COMMON_PATH;
use shared::program::manifest::Manifest;
use shared::program::notes::PythonSet;
use shared::program::python::imported_modules;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

#[derive(Debug, Clone)]
pub(crate) struct PythonNeeds {
    path: PathBuf,
    pub(crate) options: PythonArgs,
    inline: Metadata,
    requirements: Requirements,
    /// The user's own modules, each with the path that tasks see.
    pub(super) modules: Vec<(String, PathBuf)>,
}

/// The packages of a function, once its program is chosen.
#[derive(Debug, Clone)]
pub(crate) struct ChosenPackages {
    needs: PythonNeeds,
    /// `None` for the program `python`.
    inside: Option<PythonSet>,
    beside: Option<Packages>,
}

impl PythonNeeds {
    pub(super) fn find(
        path: &Path,
        script: &str,
        args: &FunctionArgs,
        console: &Console,
    ) -> Result<Self> {
        let modules = own_modules(path, script)?;
        let inline = metadata(path, script)?;
        let mut imports = imported_modules(script);
        for file in modules.values() {
            let source = crate::small_file::read(file)?;
            imports.extend(imported_modules(&String::from_utf8_lossy(&source)));
        }
        let requirements = Requirements {
            // The script may be a stranger's.
            only_wheels: !inline.dependencies.is_empty(),
            packages: [args.with.as_slice(), &inline.dependencies].concat(),
            files: args.requirements.clone(),
            imports,
        };
        if !modules.is_empty() {
            let names: Vec<&str> = modules.keys().map(String::as_str).collect();
            let names = names.join(", ");
            console.say(&format!(
                "The function imports your {names}: tasks get them too."
            ));
        }
        let modules = modules.into_iter();
        Ok(Self {
            path: path.to_owned(),
            options: args.python.clone(),
            inline,
            requirements,
            modules: modules
                .map(|(name, file)| (task_path(name), file))
                .collect(),
        })
    }

    pub(super) fn has_requirements(&self) -> bool {
        !self.requirements.is_empty()
    }

    /// Whether it certainly runs in the program `python`.
    pub(crate) fn is_plain(&self) -> bool {
        !self.has_requirements() && self.options.python != Some(Release::Python312)
    }

    /// Chooses among these sets, or links another. Blocks.
    pub(crate) fn choose(
        &self,
        sets: &[PythonSet],
        engine: &EngineArgs,
        console: &Console,
    ) -> Result<(Choice, ChosenPackages)> {
        let (choice, beside) = if self.is_plain() {
            (Choice::Plain, None)
        } else {
            let sources = self.options.sources(engine, console)?;
            choose(self.options.python, &self.requirements, sets, &sources)?
        };
        let inside = match &choice {
            Choice::Plain => None,
            Choice::Existing(index) => sets.get(*index).cloned(),
            Choice::Linked(set, _) => Some(set.contents()),
        };
        let needs = self.clone();
        let packages = ChosenPackages {
            needs,
            inside,
            beside,
        };
        Ok((choice, packages))
    }
}

impl ChosenPackages {
    /// Refuses or warns if the chosen program has another Python than the user wants.
    pub(crate) fn check_version(&self, program: &Manifest, console: &Console) -> Result<()> {
        let python = match &self.inside {
            Some(set) => &set.version,
            None => Release::Python314.python(),
        };
        let needs = &self.needs;
        if needs.options.python.is_some_and(|it| it.python() != python) {
            let (name, version) = (&program.name, &program.version);
            return Err(usage(format!(
                "--python: {name}@{version} has Python {python}. Its publisher gets the newest \
                 version with: manyhands program add-python"
            )));
        }
        if let Some(warning) = needs.inline.version_warning(&needs.path, python) {
            console.say(&warning);
        }
        Ok(())
    }

    pub(crate) fn has_files(&self) -> bool {
        self.needs.has_requirements() && (self.inside.is_some() || self.beside.is_some())
    }

    /// The job's files for the program with this rewritten module. Blocks.
    pub(crate) fn files(
        &self,
        module: &[u8],
        engine: &EngineArgs,
        console: &Console,
    ) -> Result<Vec<(String, Bytes)>> {
        let (beside, engine) = (self.beside.as_ref(), &engine.settings());
        let files = beside.map(|packages| packages.compile(module, engine, console));
        let mut files = files.transpose()?.unwrap_or_default();
        let (Some(set), Some(cache)) = (&self.inside, engine.cache.clone()) else {
            return Ok(files);
        };
        let tops = files
            .iter()
            .filter_map(|(path, _)| path.split(['/', '.']).nth(1));
        let tops: BTreeSet<&str> = tops.chain(set.modules.iter().map(String::as_str)).collect();
        let imports = self.needs.requirements.imports.iter().map(String::as_str);
        let imports =
            imports.filter(|name| name.split('.').next().is_some_and(|top| tops.contains(top)));
        let imports: BTreeSet<&str> = imports.collect();
        if imports.is_empty() {
            return Ok(files);
        }
        match snapshot::take(module, (&imports, &files), (&cache, engine), console) {
            Ok(snapshot) => files.push(snapshot),
            Err(error) => console.say(&format!(
                "Warning: each task must import the packages itself, which is slower: {}",
                in_words(&error)
            )),
        }
        Ok(files)
    }
}

/// A module lies beside the files of `--files`, as at home, unless tasks use its folder's name.
fn task_path(name: String) -> String {
    match name.split_once('/') {
        Some((COMMON_PATH | "out" | "tmp", _)) => format!("{FOLDER}/{name}"),
        _ => name,
    }
}
