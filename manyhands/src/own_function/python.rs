//! What a function in Python needs beside its script: a program, packages, and the user's own
//! modules.

use super::FunctionArgs;
use crate::console::Console;
use crate::engine_args::EngineArgs;
use crate::failure::{in_words, unreadable, usage};
use crate::python_args::PythonArgs;
use anyhow::Result;
use bytes::Bytes;
use python_build::choice::{Choice, choose};
use python_build::imports::{Metadata, metadata, own_modules};
use python_build::packages::{FOLDER, Packages, Requirements};
use python_build::release::Release;
use python_build::snapshot;
use shared::guest::files::COMMON_PATH;
use shared::ids::Digest;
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
    preloaded: Option<Preloaded>,
}

/// The module of `--preload`, with the files of its package.
#[derive(Debug, Clone)]
struct Preloaded {
    module: String,
    /// Whether it needs a snapshot even in the program `python`.
    is_alone: bool,
    /// Those beside the script, and those of `--preload-from`.
    files: Vec<(String, Bytes)>,
    client_files: Vec<(String, Bytes)>,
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
        let mut preloaded = Preloaded::of(args)?;
        for (name, file) in &modules {
            let source = crate::small_file::read(file)?;
            imports.extend(imported_modules(&String::from_utf8_lossy(&source)));
            if let Some(preloaded) = preloaded.as_mut().filter(|one| one.needs(name)) {
                preloaded.files.push((name.clone(), source.into()));
            }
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
            preloaded,
        })
    }

    /// The files of `--preload-from`, each with the path that tasks see.
    pub(crate) fn client_files(&self) -> &[(String, Bytes)] {
        self.preloaded.as_ref().map_or(&[], |one| &one.client_files)
    }

    /// Equal for functions that get the same program and packages. `None` if these come from files
    /// of the user, which may have changed.
    pub(crate) fn key(&self) -> Option<Digest> {
        let Requirements {
            packages, files, ..
        } = &self.requirements;
        let is_path =
            |package: &String| package.contains(['/', '\\']) || Path::new(package).exists();
        if !files.is_empty() || packages.iter().any(is_path) {
            return None;
        }

        let mut key = format!(
            "{:?} {:?} {:?}",
            self.options, self.inline, self.requirements
        );
        if let Some(Preloaded {
            module,
            is_alone,
            files,
            client_files,
        }) = &self.preloaded
        {
            let hashes = files
                .iter()
                .chain(client_files)
                .map(|(name, source)| (name, Digest::of(source)));
            key = format!("{key} {module} {is_alone} {:?}", hashes.collect::<Vec<_>>());
        }
        Some(Digest::of(key.as_bytes()))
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
        let mut needs = self.clone();
        let (choice, beside) = if self.is_plain() {
            (Choice::Plain, None)
        } else {
            // Only now, because a pool remembers the choice, and searching takes time.
            for (_, source) in self.client_files() {
                let imported = imported_modules(&String::from_utf8_lossy(source));
                needs.requirements.imports.extend(imported);
            }
            let sources = self.options.sources(engine, console)?;
            choose(self.options.python, &needs.requirements, sets, &sources)?
        };
        let inside = match &choice {
            Choice::Plain => None,
            Choice::Existing(index) => sets.get(*index).cloned(),
            Choice::Linked(set, _) => Some(set.contents()),
        };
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
        let has_packages = self.inside.is_some() || self.beside.is_some();
        (self.needs.has_requirements() && has_packages) || self.preloaded().is_some()
    }

    /// The module of `--preload`, if the job gets a snapshot with it.
    fn preloaded(&self) -> Option<&Preloaded> {
        let preloaded = self.needs.preloaded.as_ref();
        preloaded.filter(|preloaded| preloaded.is_alone || self.inside.is_some())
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
        let mut imports = self.native_imports(&files);
        let mut imported_files = files.clone();
        if let Some(preloaded) = self.preloaded() {
            imports.push(&preloaded.module);
            imported_files.extend_from_slice(&preloaded.files);
            imported_files.extend_from_slice(&preloaded.client_files);
        }
        let Some(cache) = engine.cache.as_ref().filter(|_| !imports.is_empty()) else {
            return Ok(files);
        };

        match snapshot::take(
            module,
            (&imports, &imported_files),
            (cache, engine),
            console,
        ) {
            Ok(snapshot) => files.push(snapshot),
            Err(error) => console.say(&format!(
                "Warning: each task must import the packages itself, which is slower: {}",
                in_words(&error)
            )),
        }
        Ok(files)
    }

    /// The modules of packages that the function imports, if its program has native packages.
    /// `files` are those of the pure ones.
    fn native_imports(&self, files: &[(String, Bytes)]) -> Vec<&str> {
        let Some(set) = &self.inside else {
            return Vec::new();
        };
        let tops = files
            .iter()
            .filter_map(|(path, _)| path.split(['/', '.']).nth(1));
        let tops: BTreeSet<&str> = tops.chain(set.modules.iter().map(String::as_str)).collect();

        let imports = self.needs.requirements.imports.iter().map(String::as_str);
        let is_of_package =
            |name: &&str| name.split('.').next().is_some_and(|top| tops.contains(top));
        imports.filter(is_of_package).collect()
    }
}

impl Preloaded {
    fn of(args: &FunctionArgs) -> Result<Option<Self>> {
        let Some(module) = args.preload.clone() else {
            return Ok(None);
        };
        let mut client_files = Vec::new();
        if let Some(folder) = &args.preload_from {
            let (package, _) = module
                .rsplit_once('.')
                .ok_or_else(|| usage("--preload-from needs a module of a package"))?;
            client_files = sources_in(folder, &package.replace('.', "/"))?;
        }
        Ok(Some(Self {
            module,
            is_alone: args.preload_alone,
            files: Vec::new(),
            client_files,
        }))
    }

    /// Whether the file with this name belongs to its package.
    fn needs(&self, name: &str) -> bool {
        name.split(['/', '.']).next() == self.module.split('.').next()
    }
}

/// The Python files of a folder, sorted, by their paths in the folder `seen_as`.
fn sources_in(folder: &Path, seen_as: &str) -> Result<Vec<(String, Bytes)>> {
    let failed = |error| unreadable(folder, &error);
    let mut sources = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        if entry
            .path()
            .extension()
            .is_some_and(|ending| ending == "py")
        {
            let name = format!("{seen_as}/{}", entry.file_name().display());
            sources.push((name, crate::small_file::read(&entry.path())?.into()));
        }
    }
    sources.sort();
    Ok(sources)
}

/// A module lies beside the files of `--files`, as at home, unless tasks use its folder's name.
fn task_path(name: String) -> String {
    match name.split_once('/') {
        Some((COMMON_PATH | "out" | "tmp", _)) => format!("{FOLDER}/{name}"),
        _ => name,
    }
}
