//! Makes the program of a set of packages, and checks it before anybody uses it.
//!
//! A first program has the standard library as source. It compiles the library and the packages to
//! bytecode, in the sandbox. The second one has that bytecode and the native modules. So no step
//! depends on the user's Python, and every machine makes the same bytes.

use super::archive::Archive;
use super::bytecode::FileStream;
use super::cache::get_or_make;
use super::package_set::PackageSet;
use super::size::{self, Shares};
use super::sources::{Interpreter, Sources, Wheel};
use super::stage::Stage;
use anyhow::{Context as _, Result, bail};
use bytes::Bytes;
use guest_runner::Engine;
use guest_runner::local_run::LocalRunError;
use linker::{Linked, Parts, SideModule};
use shared::guest::custom_sections::with_manifest;
use shared::ids::Digest;
use shared::program::local::LocalProgram;
use shared::text::plain::plain;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use terminal::event::Code;

macro_rules! embedded {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../../programs/python/", $name)))),*]
    };
}

/// `cargo xtask python-runtime` builds it.
const RUNTIME: &[u8] = include_bytes!("../../../programs/python/runtime.wasm");
const NOTICE: &str = include_str!("../../../programs/python/NOTICE");
/// Our modules in the library.
const HARNESS: &[(&str, &str)] = embedded![
    "harness.py",
    "harness_check.py",
    "harness_clock.py",
    "harness_codec.py",
    "harness_date_uses.py",
    "harness_dates.py",
    "harness_dbm.py",
    "harness_entry.py",
    "harness_hints.py",
    "harness_imports.py",
    "harness_int32.py",
    "harness_integers.py",
    "harness_linalg.py",
    "harness_numba.py",
    "harness_numba_integers.py",
    "harness_numpy.py",
    "harness_numpy_random.py",
    "harness_packages.py",
    "harness_points.py",
    "harness_random.py",
    "harness_records.py",
    "harness_stages.py",
    "harness_table.py",
    "harness_text_check.py",
    "harness_typed.py",
    "harness_undo.py",
    "harness_values.py",
];
/// Parts of Pyodide's library that need a browser or a terminal.
const LEFT_OUT: [&str; 5] = [
    "__hello__.py",
    "__phello__",
    "_pyodide",
    "antigravity.py",
    "pyodide",
];
const WASM_MAGIC: &[u8] = b"\0asm";

/// Makes programs, or takes them from the cache.
#[derive(Debug, Clone, Copy)]
pub struct Linking<'a> {
    pub set: &'a PackageSet,
    pub sources: &'a Sources,
}

/// Names all that the program of this set depends on.
pub(super) fn fingerprint(set: &PackageSet) -> Result<Digest> {
    let ours = (env!("CARGO_PKG_VERSION"), Digest::of(RUNTIME), HARNESS);
    let all = format!("{ours:?} {} {}", set.key(), set.manifest()?);
    Ok(Digest::of(all.as_bytes()))
}

impl Linking<'_> {
    /// The module with its manifest inside. Blocks.
    pub fn program(self) -> Result<Vec<u8>> {
        let key = format!("program {}", fingerprint(self.set)?);
        // The message of a failed check is kept too, because the check would fail again.
        let made = get_or_make(self.sources.cache(), &key, || {
            let original = self.link()?;
            Ok(self.check(&original)?.map_or(original, String::into_bytes))
        })?;
        if !made.starts_with(WASM_MAGIC) {
            let problem = plain(String::from_utf8_lossy(&made).trim());
            bail!("the linked packages fail their check: {problem}");
        }
        Ok(made)
    }

    /// The module that runs. Rewriting a large one takes many seconds.
    pub fn rewritten(self, original: &[u8]) -> Result<Vec<u8>> {
        let key = format!("rewritten {}", fingerprint(self.set)?);
        get_or_make(self.sources.cache(), &key, || {
            Ok(LocalProgram::new(original.to_vec(), None)?.module)
        })
    }

    /// The notice for Python, and the files with licences that the wheels have.
    pub(super) fn licences(self) -> Result<String> {
        let mut all = NOTICE.to_owned();
        for wheel in self.wheels()? {
            for (path, text) in self.sources.unpack(self.set.release, &wheel)?.files() {
                let name = path.to_lowercase();
                if name.contains(".dist-info/") && name.contains("/licen") {
                    let (line, text) = ("-".repeat(80), String::from_utf8_lossy(&text));
                    write!(all, "\n{line}\n{path}\n\n{text}")?;
                }
            }
        }
        Ok(all)
    }

    fn engine(self) -> Result<Engine> {
        Ok(Engine::in_processes(self.sources.engine.clone())?)
    }

    fn wheels(self) -> Result<Vec<Wheel>> {
        let mut wheels = self.sources.base_wheels(self.set.release)?;
        wheels.retain(|base| self.set.wheels.iter().all(|own| own.name != base.name));
        wheels.extend_from_slice(&self.set.wheels);
        Ok(wheels)
    }

    fn link(self) -> Result<Vec<u8>> {
        let (release, console) = (self.set.release, &self.sources.console);
        let library_folder = format!("/usr/local/lib/python{}", release.minor());
        let packages_folder = format!("{library_folder}/site-packages");
        // First, so that a missing wheel is noticed before any work is done.
        let (mut native, mut packages, mut unpacked) = (Vec::new(), Vec::new(), Shares::new());
        for wheel in self.wheels()? {
            let files = self.sources.unpack(release, &wheel)?;
            unpacked.insert(wheel.name, size::bytes_of(&files));
            packages.push(take_native(&files, &packages_folder, &mut native));
        }
        let Interpreter { module, library } = self.sources.interpreter(release)?;
        let library = with_harness(&library);
        if !self.set.wheels.is_empty() {
            // Linking takes seconds, and compiling the bytecode takes minutes.
            let without_files = link(&module, &native, &Archive::default())?;
            let pending: Vec<&FileStream> = packages.iter().chain([&library]).collect();
            size::check_program(&without_files, &pending, &unpacked)?;
        }
        console.report(
            Code::State,
            &format!(
                "Linking {} with Python {}, once on this machine…",
                self.set.name(),
                release.python()
            ),
        );

        let mut sources = Archive::default();
        sources.add(&library_folder, &library);
        let first = link(&module, &[], &sources)?.module;
        let (first_hash, engine) = (Digest::of(&first), self.engine()?);
        let rewritten = OnceCell::new();
        let mut archive = Archive::default();
        let packages = packages.iter().map(|files| (&packages_folder, files));
        for (folder, files) in packages.chain([(&library_folder, &library)]) {
            let key = format!("packed {first_hash} {folder} {}", files.digest());
            let packed = get_or_make(self.sources.cache(), &key, || {
                let compiler = rewritten.get_or_init(|| LocalProgram::new(first.clone(), None));
                let compiler = compiler.as_ref().map_err(Clone::clone)?;
                let args = ["pack", &format!("folder={folder}")];
                Stage::new(&engine, &compiler.module, &args)?.compile(files.parts(false), console)
            })?;
            archive.add_packed(folder, &packed.into())?;
        }

        let linked = link(&module, &native, &archive)?;
        size::check_program(&linked, &[], &unpacked)?;
        let mut by_file = BTreeMap::<_, Vec<_>>::new();
        for symbol in &linked.missing {
            let file = symbol.path.rsplit('/').next().unwrap_or_default();
            by_file.entry(file).or_default().push(symbol.name.as_str());
        }
        for (file, names) in by_file {
            console.say(&plain(&format!(
                "{file} refers to symbols that no package has: {}. A task fails if it uses one.",
                names.join(", ")
            )));
        }
        Ok(with_manifest(
            linked.module,
            self.set.manifest()?.as_bytes(),
        ))
    }

    /// Imports the packages and compares some answers. Returns what is wrong.
    fn check(self, original: &[u8]) -> Result<Option<String>> {
        self.sources
            .console
            .report(Code::State, "Checking the linked program…");
        let modules = Vec::from_iter(self.set.contents().modules).join(" ");
        let (engine, module) = (self.engine()?, self.rewritten(original)?);
        let stage = Stage::new(&engine, &module, &["check", &format!("modules={modules}")])?;
        match stage.with_files(&[])?.run() {
            Ok(_) => Ok(None),
            Err(LocalRunError::Guest(failed)) if failed.ended.is_some() => {
                let log = String::from_utf8_lossy(&failed.stderr_tail);
                let last_line = log.lines().last().map(str::to_owned);
                Ok(last_line.or_else(|| Some(format!("the check {}", failed.how))))
            }
            Err(error) => Err(error).context("cannot check the linked program"),
        }
    }
}

/// Moves the native modules to `native`. Each leaves an empty file, which Python must find.
fn take_native(files: &FileStream, folder: &str, native: &mut Vec<(String, Bytes)>) -> FileStream {
    let mut rest = FileStream::default();
    for (name, content) in files.files() {
        if name.split('.').skip(1).any(|part| part == "so") {
            rest.push(&name, &[]);
            native.push((format!("{folder}/{name}"), content));
        } else {
            rest.push(&name, &content);
        }
    }
    rest
}

fn with_harness(library: &FileStream) -> FileStream {
    let mut all = FileStream::default();
    for (name, content) in library.files() {
        if !LEFT_OUT.contains(&name.split('/').next().unwrap_or_default()) {
            all.push(&name, &content);
        }
    }
    for (name, text) in HARNESS {
        all.push(&name.replace("harness_dbm", "dbm"), text.as_bytes());
    }
    all
}

fn link(main: &[u8], native: &[(String, Bytes)], archive: &Archive) -> Result<Linked> {
    let side_modules = native
        .iter()
        .map(|(path, bytes)| SideModule { path, bytes });
    Ok(linker::link(&Parts {
        main,
        runtime: RUNTIME,
        side_modules: &side_modules.collect::<Vec<_>>(),
        resources: &archive.encode()?,
    })?)
}
