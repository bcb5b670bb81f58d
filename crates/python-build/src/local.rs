//! The programs that `program add-python` has put into the data directory. Packages of Manyhands
//! have `python` beside the binary.

use super::command;
use super::linking::{Linking, fingerprint};
use super::package_set::{MANIFEST, PackageSet};
use anyhow::{Context as _, Result};
use platform::private_file;
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use shared::program::notes::{Notes, PythonSet};
use shared::program::{PYTHON, is_python};
use std::fs;
use std::path::{Path, PathBuf};
use terminal::failure::{Exit, with_exit};
use terminal::small_file::read_module;

/// Where packages have the program, below the prefix of their installation.
const PACKAGED: &str = "share/manyhands";

/// The file of this installation's own `python`, if it has one.
pub fn packaged() -> Option<PathBuf> {
    packaged_with(&std::env::current_exe().ok()?)
}

fn packaged_with(binary: &Path) -> Option<PathBuf> {
    // On some systems `current_exe` is the link that was started, such as that of pipx (see its
    // documentation). The binary no longer exists if an update has replaced it.
    let binary = fs::canonicalize(binary).unwrap_or_else(|_| binary.to_owned());
    let folder = binary.parent()?;
    // `pip install --user` on Windows has `PREFIX/Python314/Scripts` (`nt_user` in Python's
    // sysconfig). Elsewhere, a folder that far up belongs to another installation.
    let levels = if folder.ends_with("Scripts") { 2 } else { 1 };

    let prefixes = folder.ancestors().skip(1).take(levels);
    let mut files = prefixes.map(|prefix| file_in(&prefix.join(PACKAGED), PYTHON));
    files.find(|file| file.is_file())
}

/// Whether the data directory has the current program of this set. Returns its file.
fn made(set: &PackageSet, data: &Path) -> Result<Option<PathBuf>> {
    let file = file_in(data, &set.name());
    let mark = fs::read_to_string(file.with_extension("built")).ok();
    Ok((mark == Some(fingerprint(set)?.to_string()) && file.is_file()).then_some(file))
}

/// Puts the program into the data directory, and returns its file.
pub fn keep(linking: Linking<'_>, data: &Path) -> Result<PathBuf> {
    if let Some(file) = made(linking.set, data)? {
        return Ok(file);
    }
    let made = private_file::make_folder(data);
    made.with_context(|| format!("cannot make the data directory {}", data.display()))?;
    let file = file_in(data, &linking.set.name());
    for (ending, bytes) in [
        ("wasm", linking.program()?),
        ("licenses", linking.licences()?.into()),
        ("notes", linking.set.notes()?),
        ("built", fingerprint(linking.set)?.to_string().into()),
    ] {
        let path = file.with_extension(ending);
        let written = private_file::replace(&path, &bytes);
        written.with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(file)
}

/// The program `name` on this machine. Refuses that of an unknown release, whose results can differ.
pub fn kept(name: &str, data: &Path) -> Result<LocalProgram> {
    let version = Manifest::parse(MANIFEST.as_bytes())?.version;
    let own = Some(file_in(data, name)).filter(|file| file.exists());
    let (mut unreadable, mut problem) = (None, "is not on this machine");
    for file in own.into_iter().chain(packaged().filter(|_| name == PYTHON)) {
        let program = read_module(&file, None);
        match program {
            Ok(program) if program.manifest.version == version => return Ok(program),
            Ok(_) => problem = "on this machine is of another release",
            Err(error) => unreadable = Some(Err(error)),
        }
    }
    unreadable.unwrap_or_else(|| {
        let command = command(name);
        Err(with_exit(
            Exit::NotFound,
            format!("the program {name} {problem}; make it with: {command} --local"),
        ))
    })
}

/// The programs with packages in the data directory, by name.
pub fn sets(data: &Path) -> Vec<(String, PythonSet)> {
    let entries = fs::read_dir(data).into_iter().flatten().flatten();
    let sets = entries.filter_map(|entry| {
        let name = entry
            .file_name()
            .to_str()?
            .strip_suffix(".wasm")?
            .to_owned();
        let notes = fs::read(entry.path().with_extension("notes")).ok()?;
        let set = Notes::parse(&notes).ok()?.python?;
        (is_python(&name) && !set.packages.is_empty()).then_some((name, set))
    });
    let mut sets: Vec<_> = sets.collect();
    sets.sort_by(|one, other| one.0.cmp(&other.0));
    sets
}

fn file_in(folder: &Path, name: &str) -> PathBuf {
    folder.join(name).with_extension("wasm")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::guest::custom_sections::with_manifest;

    #[cfg(unix)]
    #[test]
    fn the_packaged_python_is_found_through_a_link_and_above_scripts() {
        let root = tempfile::tempdir().unwrap();
        let root = fs::canonicalize(root.path()).unwrap();
        let create = |name: &str| {
            let path = root.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, "").unwrap();
            path
        };
        let python = create("prefix/share/manyhands/python.wasm");
        let binary = create("prefix/bin/manyhands");
        let link = root.join("link");
        std::os::unix::fs::symlink(&binary, &link).unwrap();

        for binary in [binary, link, create("prefix/Python314/Scripts/manyhands")] {
            assert_eq!(packaged_with(&binary).as_ref(), Some(&python));
        }
        assert_eq!(packaged_with(&create("prefix/other/bin/manyhands")), None);
    }

    #[test]
    fn a_program_that_another_release_has_made_is_not_used() {
        let data = tempfile::tempdir().unwrap();
        let kept = |manifest: &str| {
            let text = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
            let module = with_manifest(wat::parse_str(text).unwrap(), manifest.as_bytes());
            fs::write(data.path().join("python.wasm"), module).unwrap();
            kept(PYTHON, data.path())
        };
        kept(MANIFEST).unwrap();
        let version = Manifest::parse(MANIFEST.as_bytes()).unwrap().version;
        for other in ["2.0.0", "9.0.0"] {
            let refused = kept(&MANIFEST.replace(&version, other)).unwrap_err();
            assert!(refused.to_string().contains("of another release"));
        }
    }
}
