//! Packages of a function in Python: which of the server's sets its imports select, and what the
//! server lacks.

use crate::submitter::form::newest_program;
use page_protocol::submit::{Draft, ProgramChoice, ProgramLine};
use shared::program::PYTHON;
use shared::program::notes::PythonSet;
use shared::program::python::imported_top_modules;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The command that publishes Python.
pub(crate) const ADD_PYTHON: &str = "manyhands program add-python";

/// Well-known modules and their packages. Other modules may be of the standard library, so only a
/// test run can tell that they are missing.
const WELL_KNOWN: [(&str, &str); 12] = [
    ("Bio", "biopython"),
    ("PIL", "pillow"),
    ("cv2", "opencv-python"),
    ("dateutil", "python-dateutil"),
    ("matplotlib", "matplotlib"),
    ("mpl_toolkits", "matplotlib"),
    ("numpy", "numpy"),
    ("pandas", "pandas"),
    ("scipy", "scipy"),
    ("skimage", "scikit-image"),
    ("sklearn", "scikit-learn"),
    ("yaml", "pyyaml"),
];

/// A draft with a function in Python, and the programs of the server.
#[derive(Debug)]
pub(crate) struct Packages<'a> {
    draft: &'a Draft,
    programs: &'a [ProgramLine],
    /// The draft's program, `NAME@VERSION`.
    chosen: &'a str,
    /// The imported modules that are known to come from packages.
    needed: BTreeSet<String>,
}

/// Packages that a function needs and its program does not have.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct MissingPackages {
    pub(crate) names: Vec<String>,
    /// Publishes one set with these and all other packages of the function.
    pub(crate) command: String,
}

impl<'a> Packages<'a> {
    /// `None` unless the draft has a function in Python.
    pub(crate) fn of(draft: &'a Draft, programs: &'a [ProgramLine]) -> Option<Self> {
        let ProgramChoice::Published(chosen) = &draft.program else {
            return None;
        };
        if !draft.has_python() {
            return None;
        }
        let mut needed: BTreeSet<String> = imported_top_modules(&draft.function).collect();
        needed.retain(|module| {
            let mut sets = programs.iter().filter_map(|line| line.python.as_ref());
            let is_package = sets.any(|set| set.modules.contains(module))
                || WELL_KNOWN.iter().any(|(known, _)| module == known);
            is_package && !is_among_files(draft, module)
        });
        Some(Self {
            draft,
            programs,
            chosen,
            needed,
        })
    }

    /// The packages inside the draft's program.
    pub(crate) fn chosen_set(&self) -> Option<&'a PythonSet> {
        let line = self.programs.iter().find(|line| line.name == self.chosen)?;
        line.python.as_ref()
    }

    /// The program that the imports select, if the draft has another one. That is the smallest of
    /// the sets that have most of the imported packages, or else plain Python.
    pub(crate) fn better_program(&self) -> Option<&'a str> {
        if !self.is_known() || self.draft.function.trim().is_empty() {
            return None;
        }
        let found = |set: &PythonSet| set.modules.intersection(&self.needed).count();
        let has_all = |set: &PythonSet| found(set) == self.needed.len();
        // The user's files may import further packages of this set.
        if !self.draft.task_files.is_empty() && self.chosen_set().is_some_and(has_all) {
            return None;
        }
        let lines = self.programs.iter();
        let sets = lines.filter_map(|line| Some((line, line.python.as_ref()?)));
        let useful = sets.filter(|&(_, set)| found(set) > 0);
        let best = useful.min_by_key(|&(_, set)| {
            let newest_first = Reverse(set.version.as_str());
            (Reverse(found(set)), set.packages.len(), newest_first)
        });
        let line = match best {
            Some((line, _)) => line,
            None if self.is_plain() => return None,
            None => newest_program(self.programs, PYTHON)?,
        };
        (line.name != self.chosen).then_some(line.name.as_str())
    }

    /// What the draft's program lacks. The last test run could not import the `reported` module.
    pub(crate) fn missing(&self, reported: Option<&str>) -> Option<MissingPackages> {
        let needed = self.needed.iter().map(String::as_str);
        let all = needed.clone().chain(reported);
        let inside = self.chosen_set().map(|set| &set.modules);
        let lacking = needed.filter(|_| self.is_known()).chain(reported);
        let lacking = lacking.filter(|module| !inside.is_some_and(|has| has.contains(*module)));
        let names = package_names(lacking);
        let command = format!(
            "{ADD_PYTHON} --with {}",
            package_names(all).join(" --with ")
        );
        let is_missing = !names.is_empty() && self.better_program().is_none();
        is_missing.then_some(MissingPackages { names, command })
    }

    fn is_plain(&self) -> bool {
        self.chosen.split('@').next() == Some(PYTHON)
    }

    /// Whether the packages of the draft's program are known. The copy of a job from the command
    /// line can have a set that its submitter published.
    fn is_known(&self) -> bool {
        self.is_plain() || self.chosen_set().is_some()
    }
}

/// Whether the user has added the module as a file, a folder or a wheel.
fn is_among_files(draft: &Draft, module: &str) -> bool {
    let names = draft.task_files.iter().map(|file| file.name.as_str());
    let mut stems = names.filter_map(|name| name.split(['/', '.', '-']).next());
    stems.any(|stem| stem == module)
}

/// The packages of these modules, sorted. Most packages are named like their module.
fn package_names<'a>(modules: impl Iterator<Item = &'a str>) -> Vec<String> {
    let names = modules.map(|module| {
        let found = WELL_KNOWN.into_iter().find(|(known, _)| *known == module);
        found.map_or(module, |(_, package)| package)
    });
    let names: BTreeSet<&str> = names.collect();
    names.into_iter().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::submit::{FileFacts, Findings};
    use std::collections::BTreeMap;
    use submitter_core::hint::Hint;

    const PLAIN: &str = "python@2.0.0";
    const NUMPY: &str = "python-numpy@2.0.0";
    const SCIPY: &str = "python-with-scipy-0a1b2c@2.0.0";
    const OWN_SET: &str = "python-with-pandas-3d4e5f@2.0.0";

    fn programs() -> [ProgramLine; 4] {
        let sets = [
            (SCIPY, "numpy scipy"),
            (NUMPY, "numpy"),
            (PLAIN, ""),
            (OWN_SET, ""),
        ];
        sets.map(|(name, modules)| {
            let names = modules.split(' ').map(str::to_owned);
            let set = PythonSet {
                version: "3.14.2".to_owned(),
                packages: names.clone().map(|name| (name, "1".to_owned())).collect(),
                modules: names.collect(),
                native: BTreeSet::new(),
            };
            ProgramLine {
                name: name.to_owned(),
                summary: String::new(),
                titles: BTreeMap::new(),
                python: (!modules.is_empty()).then_some(set),
            }
        })
    }

    fn draft(program: &str, function: &str) -> Draft {
        Draft {
            program: ProgramChoice::Published(program.to_owned()),
            function: function.to_owned(),
            ..Draft::default()
        }
    }

    #[test]
    fn imports_select_the_smallest_set_that_has_them() {
        let programs = programs();
        for (chosen, function, better) in [
            (PLAIN, "import json", None),
            ("python@1.3.0", "import json", None),
            (PLAIN, "import json, numpy as np", Some(NUMPY)),
            (NUMPY, "import numpy\nfrom scipy import stats", Some(SCIPY)),
            (SCIPY, "import numpy, pandas", Some(NUMPY)),
            (SCIPY, "# import scipy", Some(PLAIN)),
            (SCIPY, "import scipy", None),
            (OWN_SET, "import numpy", None),
        ] {
            let draft = draft(chosen, function);
            let packages = Packages::of(&draft, &programs).unwrap();
            assert_eq!(packages.better_program(), better, "{chosen}: {function}");
        }
        let mut with_file = draft(SCIPY, "import model");
        with_file.task_files.push(FileFacts::default());
        let packages = Packages::of(&with_file, &programs).unwrap();
        assert_eq!(packages.better_program(), None);
    }

    #[test]
    fn the_command_for_missing_packages_names_all_that_the_function_needs() {
        let programs = programs();
        let missing = |chosen, function, module: &str| {
            let hint = Hint::AddPackage.words();
            let stderr = format!("No module named '{module}', at function.py:1; {hint}");
            let found = Findings::of(&stderr, chosen).missing_module;
            let draft = draft(chosen, function);
            let packages = Packages::of(&draft, &programs).unwrap();
            packages.missing(found.as_deref())
        };
        let found = missing(NUMPY, "import os, numpy, sklearn, simpy", "simpy").unwrap();
        assert_eq!(found.names, ["scikit-learn", "simpy"]);
        assert_eq!(
            found.command,
            "manyhands program add-python --with numpy --with scikit-learn --with simpy"
        );
        assert_eq!(missing(NUMPY, "import numpy.typo", "numpy.typo"), None);
        assert_eq!(missing(OWN_SET, "import pandas", ""), None);
        assert_eq!(missing(PLAIN, "import os", "a; b"), None);
    }
}
