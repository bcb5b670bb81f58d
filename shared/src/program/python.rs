//! Python programs with packages: which of them a function may run in, and what it imports. The
//! command line and the pages use the same rules.

pub mod source;

use super::function::is_outdated;
use super::notes::{Notes, PythonSet};
use super::{PYTHON, is_python};
use crate::api::programs::ProgramView;
use crate::ids::SubmitterKey;
use source::Import;
use std::collections::BTreeSet;

/// Those of [`trusted_pythons`] that have packages.
pub fn trusted_sets(
    programs: Vec<ProgramView>,
    own_key: Option<SubmitterKey>,
) -> Vec<(ProgramView, PythonSet)> {
    let mut sets = trusted_pythons(programs, own_key);
    sets.retain(|(_, set)| !set.packages.is_empty());
    sets
}

/// The newest version of each program that a function may run in unasked. Anybody can publish a
/// program that claims to have scipy, so only the publisher of `python` and the user count.
pub fn trusted_pythons(
    mut programs: Vec<ProgramView>,
    own_key: Option<SubmitterKey>,
) -> Vec<(ProgramView, PythonSet)> {
    let plain = programs.iter().find(|program| program.name == PYTHON);
    let trusted = [plain.map(|program| program.publisher_key), own_key];
    programs.retain(|program| {
        is_python(&program.name)
            && program.withdrawn.is_none()
            && !is_outdated(&program.name, &program.version)
            && trusted.contains(&Some(program.publisher_key))
    });
    programs.sort_by_cached_key(|program| {
        let version = semver::Version::parse(&program.version).ok();
        (program.name.clone(), std::cmp::Reverse(version))
    });
    programs.dedup_by(|later, first| later.name == first.name);
    let sets = programs.into_iter().filter_map(|program| {
        let set = Notes::parse(&program.notes.as_ref()?.notes).ok()?.python?;
        Some((program, set))
    });
    sets.collect()
}

/// The first names of the modules in `import` statements.
pub fn imported_top_modules(script: &str) -> impl Iterator<Item = String> + use<> {
    let modules = imported_modules(script).into_iter();
    modules.filter_map(|module| module.split('.').next().map(str::to_owned))
}

/// The full names of the modules in `import` statements. `from scipy import stats` also gives
/// `scipy.stats`, whether or not that is a module.
pub fn imported_modules(script: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for Import { module, member } in source::imports(script) {
        // This leaves out relative imports, which stay inside a package.
        if module == "*" || module.split('.').any(str::is_empty) {
            continue;
        }
        let member = member.filter(|name| name != "*" && !module.contains('.'));
        names.extend(member.map(|name| format!("{module}.{name}")));
        names.insert(module);
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_gets_the_full_names_of_modules() {
        let script = "import numpy as np, scipy.stats\nfrom PIL import (Image as I, ImageOps,\n\
                      from sklearn.svm import SVC\nfrom . import a\nfrom pandas import *";
        let expected = "PIL PIL.Image PIL.ImageOps numpy pandas scipy.stats sklearn.svm";
        assert_eq!(Vec::from_iter(imported_modules(script)).join(" "), expected);
    }
}
