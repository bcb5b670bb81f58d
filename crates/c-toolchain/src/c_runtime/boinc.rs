//! Our headers for BOINC applications. Their folder has the layouts of both a checkout and an
//! installation of BOINC, so a Makefile can use it in place of either.

use crate::gcc_flags::{Call, Input};
use std::path::{Path, PathBuf};

/// Folder in that of the runtime.
pub(crate) const FOLDER: &str = "boinc";
/// Empty archives for Makefiles that name the libraries by their paths.
pub(crate) const ARCHIVES: [&str; 5] = [
    "boinc/api/libboinc_api.a",
    "boinc/api/libboinc_graphics2.a",
    "boinc/lib/libboinc.a",
    "boinc/lib/libboinc_api.a",
    "boinc/lib/libboinc_graphics2.a",
];

pub(super) const HEADERS: &[(&str, &str)] = embedded![
    "boinc/api/boinc_api.h",
    "boinc/include/boinc/app_ipc.h",
    "boinc/include/boinc/boinc_api.h",
    "boinc/include/boinc/config.h",
    "boinc/include/boinc/diagnostics.h",
    "boinc/include/boinc/error_numbers.h",
    "boinc/include/boinc/filesys.h",
    "boinc/include/boinc/graphics2.h",
    "boinc/include/boinc/mfile.h",
    "boinc/include/boinc/str_replace.h",
    "boinc/include/boinc/str_util.h",
    "boinc/include/boinc/util.h",
    "boinc/include/boinc/version.h",
];

/// The folders that the compiler searches last, so that a real BOINC comes first.
///
/// Other projects have their own `config.h` and `util.h`, or check whether the system has them.
/// So a call finds ours only if it names our folder with `-I`, or a library of BOINC with `-l`.
pub(crate) fn header_folders(runtime: &Path, call: &Call) -> Vec<PathBuf> {
    let own = runtime.join(FOLDER);
    let mut folders = call.header_folders.iter();
    let names_folder = folders.any(|(_, folder)| Path::new(folder).starts_with(&own));
    let is_of_boinc =
        |input: &Input| matches!(input, Input::Library(name) if name.starts_with("boinc"));
    let wants_all = names_folder || call.inputs.iter().any(is_of_boinc);
    let all = wants_all.then_some("include/boinc");
    let names = ["api", "include"].into_iter().chain(all);
    names.map(|name| own.join(name)).collect()
}
