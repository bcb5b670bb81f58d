//! Keeps files that probably hold secrets on this machine, unless the user has named them
//! (docs/reference/secrets.md).

use super::collecting::FoundFiles;
use super::workbook_file::read_start;
use super::{FoundFile, InputError, WorkbookFile, unreadable};
use crate::input::secrets::{HEAD_BYTES, credentials_in};
use shared::text::shell::quoted;
use std::collections::BTreeSet;
use std::fs;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};
use submitter_core::input::{HiddenCells, Secret};

/// Number of files that messages name. The others are only counted.
const MOST_NAMES: usize = 20;

/// Where a command takes its files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Destination {
    /// A likely secret stops the command.
    #[default]
    Server,
    /// A likely secret causes a warning.
    ThisMachine,
}

/// What the user has said about the files of a command.
#[derive(Debug, Clone, Default)]
pub struct Screening {
    /// The real paths of files and folders.
    included: Vec<PathBuf>,
    excluded: Vec<PathBuf>,
    /// Paths as they were given, which the user has not typed.
    unnamed: BTreeSet<PathBuf>,
    hidden_cells: Option<HiddenCells>,
    destination: Destination,
    /// Stands for the working directory. Empty if that is the process's own.
    working_folder: PathBuf,
}

struct Finding {
    path: String,
    secret: Secret,
}

impl Screening {
    /// Fails if a path does not exist, because a typing error must not let a file through.
    pub fn new(
        included: &[PathBuf],
        excluded: &[PathBuf],
        hidden_cells: Option<HiddenCells>,
        destination: Destination,
    ) -> Result<Self, InputError> {
        let real = |path: &PathBuf| fs::canonicalize(path).map_err(|why| unreadable(path, &why));
        Ok(Self {
            included: included.iter().map(real).collect::<Result<_, _>>()?,
            excluded: excluded.iter().map(real).collect::<Result<_, _>>()?,
            unnamed: BTreeSet::new(),
            hidden_cells,
            destination,
            working_folder: PathBuf::new(),
        })
    }

    /// Treats these files like those in a folder. A pattern or an import has found them.
    pub fn add_unnamed(&mut self, paths: impl IntoIterator<Item = PathBuf>) {
        self.unnamed.extend(paths);
    }

    /// Files below this folder get the names that they would have if it were the working directory.
    pub fn set_working_folder(&mut self, folder: PathBuf) {
        self.working_folder = folder;
    }

    /// The path as the user has given it.
    pub fn as_given<'a>(&self, path: &'a Path) -> &'a Path {
        path.strip_prefix(&self.working_folder).unwrap_or(path)
    }

    /// `None` refuses a sheet that has hidden cells.
    pub(super) fn hidden_cells(&self) -> Option<HiddenCells> {
        match self.destination {
            Destination::Server => self.hidden_cells,
            Destination::ThisMachine => self.hidden_cells.or(Some(HiddenCells::Include)),
        }
    }

    pub fn excludes(&self, path: &Path) -> bool {
        is_below(path, &self.excluded)
    }

    /// Refuses the files of credentials at and below `paths`. Returns warnings about those that
    /// are taken all the same.
    pub fn check_credentials(&self, paths: &[PathBuf]) -> Result<Vec<String>, InputError> {
        let mut found = Vec::new();
        let mut named = Vec::new();
        for file in self.undecided(paths)? {
            let path = &file.path;
            let head = read_start(path, HEAD_BYTES).map_err(|why| unreadable(path, &why))?;
            let name = self
                .as_given(path)
                .to_string_lossy()
                .replace(MAIN_SEPARATOR, "/");
            let Some(secret) = credentials_in(&name, &head) else {
                continue;
            };

            if file.is_named() && !self.unnamed.contains(path) {
                named.push(fs::canonicalize(path).map_err(|why| unreadable(path, &why))?);
            }
            found.push((file, secret));
        }

        let (taken, doubted): (Vec<_>, Vec<_>) = found
            .into_iter()
            .partition(|(file, _)| is_below(&file.path, &named));
        let mut said = self.stop_or_warn(&findings(doubted))?;
        said.extend(warnings(&findings(taken)));
        Ok(said)
    }

    /// The same for workbooks that are sent whole. Whoever names one has not seen its hidden cells,
    /// so that is not enough.
    pub fn check_workbooks(&self, paths: &[PathBuf]) -> Result<Vec<String>, InputError> {
        if self.hidden_cells == Some(HiddenCells::Include) {
            return Ok(Vec::new());
        }

        let mut found = Vec::new();
        for file in self.undecided(paths)? {
            if let Some(workbook) = WorkbookFile::at(&file.path)
                && workbook.has_hidden_cells()?
            {
                found.push((file, Secret::HiddenCells));
            }
        }
        self.stop_or_warn(&findings(found))
    }

    /// The files that the user has neither included nor excluded. A pipe can be read only once.
    fn undecided(&self, paths: &[PathBuf]) -> Result<Vec<FoundFile>, InputError> {
        let mut files = FoundFiles::below(paths, self)?.files;
        files.retain(|file| file.pipe.is_none() && !is_below(&file.path, &self.included));
        Ok(files)
    }

    fn stop_or_warn(&self, found: &[Finding]) -> Result<Vec<String>, InputError> {
        match (found.first(), self.destination) {
            (Some(first), Destination::Server) => Err(refusal(first, found)),
            _ => Ok(warnings(found)),
        }
    }
}

/// Whether `path` is one of these real paths, or in one of them.
fn is_below(path: &Path, places: &[PathBuf]) -> bool {
    if places.is_empty() {
        return false;
    }
    let real = fs::canonicalize(path);
    real.is_ok_and(|real| places.iter().any(|place| real.starts_with(place)))
}

/// Sorted, and each file once.
fn findings(found: Vec<(FoundFile, Secret)>) -> Vec<Finding> {
    let finding = |(file, secret): (FoundFile, Secret)| Finding {
        path: file.path.display().to_string(),
        secret,
    };
    let mut findings: Vec<_> = found.into_iter().map(finding).collect();
    findings.sort_by(|one, other| one.path.cmp(&other.path));
    findings.dedup_by(|one, other| one.path == other.path);
    findings
}

fn lines(found: &[Finding]) -> Vec<String> {
    let line = |one: &Finding| format!("{} has {}", one.path, one.secret.words());
    let mut lines: Vec<_> = found.iter().take(MOST_NAMES).map(line).collect();
    if found.len() > MOST_NAMES {
        lines.push(format!(
            "{} more files are similar",
            found.len() - MOST_NAMES
        ));
    }
    lines
}

fn warnings(found: &[Finding]) -> Vec<String> {
    let warning = |line| format!("Warning: {line}; other people can read what you post or publish");
    lines(found).into_iter().map(warning).collect()
}

/// Clients respell the options in this message (`terminal::remedy`).
fn refusal(first: &Finding, found: &[Finding]) -> InputError {
    let list = lines(found).join("\n  ");
    let path = quoted(&first.path);
    let others = match found {
        [_] => "",
        _ => "\nGive one of these options for each file, or for a folder that has several.",
    };
    InputError::Refused(format!(
        "nothing was sent, because other people could read what looks like a secret:\n  {list}\n\
         To leave a file out, add --exclude {path}\n\
         To send it anyway, add --include-secret {path}{others}"
    ))
}
