//! `--from`: takes the module from a build, or tells the user which programs the build has made.

use super::launcher::{is_executable_module, module_in};
use anyhow::Result;
use std::collections::VecDeque;
use std::fs;
use std::path::{Path, PathBuf};
use terminal::failure::{given_exit, unreadable, usage, with_exit};

pub const HOW_TO_SKIP_THE_BUILD: &str = "The build's files are kept. To use them without \
    building again, replace the build's command with --run true";
/// Folders with the programs of checks, and one that is large and has none.
const SKIPPED_FOLDERS: [&str; 3] = ["CMakeFiles", "meson-private", ".git"];
/// Keeps the search short in a folder such as the user's home.
const MAX_ENTRIES_SEARCHED: usize = 50_000;
const MAX_PROGRAMS_SHOWN: usize = 20;

/// The module of the program that a build has left at `path`.
pub fn module_from(path: &Path) -> Result<Vec<u8>> {
    read(path).map_err(|error| {
        let programs = describe(programs_below(Path::new(".")), path);
        let words = format!(
            "the build has succeeded, but --from does not name one of its programs.\n\
             {error}\n{programs}\n{HOW_TO_SKIP_THE_BUILD}"
        );
        with_exit(given_exit(&error), words)
    })
}

fn read(path: &Path) -> Result<Vec<u8>> {
    // The command may have changed its folder, but `path` starts from ours.
    let whole_path = std::path::absolute(path)?;
    let mut file = fs::read(path).map_err(|error| unreadable(&whole_path, &error))?;
    // For a program that uses its project's shared libraries, libtool leaves a script here.
    if module_in(&file).is_none()
        && let Some(name) = path.file_name()
        && let Ok(real) = fs::read(path.with_file_name(".libs").join(name))
    {
        file = real;
    }
    let module = module_in(&file).ok_or_else(|| {
        usage(format!(
            "{} was not linked by our compiler. If an earlier build has left it, remove that \
             build's files (make clean). If the build names its compiler with a folder or a \
             version, override that (make CC=cc CXX=c++).",
            path.display()
        ))
    })?;
    Ok(module.to_vec())
}

/// The programs that our compiler has linked, with paths that start from `top`.
fn programs_below(top: &Path) -> Vec<PathBuf> {
    let (mut programs, mut folders) = (Vec::new(), VecDeque::from([PathBuf::new()]));
    let mut searched = 0;
    while let Some(folder) = folders.pop_front() {
        let entries = fs::read_dir(top.join(&folder)).into_iter().flatten();
        for entry in entries.flatten().take(MAX_ENTRIES_SEARCHED - searched) {
            searched += 1;
            let (name, Ok(kind)) = (entry.file_name(), entry.file_type()) else {
                continue;
            };
            if kind.is_dir() && !SKIPPED_FOLDERS.iter().any(|skipped| name == *skipped) {
                folders.push_back(folder.join(name));
            } else if kind.is_file() && is_executable_module(&entry.path()) {
                programs.push(folder.join(name));
            }
        }
    }
    programs
}

/// Lists the programs. Those with the name of `wanted` come first, then those near the top.
fn describe(mut programs: Vec<PathBuf>, wanted: &Path) -> String {
    if programs.is_empty() {
        return "Found no program from our compiler in this folder or below it.".to_owned();
    }
    programs.sort();
    programs.sort_by_key(|path| (path.file_name() != wanted.file_name(), path.iter().count()));
    let shown = programs.iter().take(MAX_PROGRAMS_SHOWN);
    let mut lines: Vec<_> = shown.map(|path| path.display().to_string()).collect();
    if programs.len() > MAX_PROGRAMS_SHOWN {
        lines.push(format!("and {} more", programs.len() - MAX_PROGRAMS_SHOWN));
    }
    format!("Programs that --from can name:\n  {}", lines.join("\n  "))
}
