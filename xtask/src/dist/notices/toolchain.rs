//! Licences of what the Rust toolchain adds to programs: the standard library and, in the built-in
//! programs, wasi-libc. `cargo metadata` lists neither. A toolchain may lack the texts.

use super::{Notice, tidy};
use anyhow::{Context as _, Result};
use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

/// The toolchain's list of the packages in the standard library, with their licences.
const LIBRARY: &str = "COPYRIGHT-library.html";
/// Name of its copy.
const LIBRARY_COPY: &str = "RUST-LIBRARY-LICENSES.html";

const LIBC: &str = "https://github.com/WebAssembly/wasi-libc";
/// Name, licence and owners of each part of wasi-libc. The toolchain's texts name no owners.
const LIBC_PARTS: [(&str, &str, &str); 4] = [
    ("wasi-libc", "MIT", "its contributors"),
    ("wasi-libc: musl", "MIT", "2005-2020 Rich Felker, et al."),
    (
        "wasi-libc: cloudlibc",
        "BSD-2-Clause",
        "2015-2017 Nuxi and contributors",
    ),
    (
        "wasi-libc: libpreopen",
        "BSD-2-Clause",
        "2016-2018 Stanley Uche Godfrey and Jonathan Anderson",
    ),
];

/// The notices for a toolchain of this release, whose documents are in the folder `documents`.
pub(super) fn notices(documents: &Path, release: &str) -> Result<Vec<Notice>> {
    let mut origin = "https://github.com/rust-lang/rust".to_owned();
    if documents.join(LIBRARY).exists() {
        origin = format!("{origin}, with the packages in {LIBRARY_COPY}");
    }
    let name = format!("Rust standard library {release}");
    let library = notice(documents, name, "Apache-2.0 AND Unicode-3.0", origin);
    let libc = LIBC_PARTS.map(|(name, license, owners)| {
        let origin = format!("{LIBC}, Copyright {owners}");
        notice(documents, name.to_owned(), license, origin)
    });
    std::iter::once(library).chain(libc).collect()
}

/// Copies the list of the packages in the standard library into `folder`, if the toolchain has it.
pub(super) fn copy_library_list(documents: &Path, folder: &Path) -> Result<()> {
    let list = documents.join(LIBRARY);
    if !list.exists() {
        return Ok(());
    }
    let copied = fs::copy(&list, folder.join(LIBRARY_COPY));
    copied.with_context(|| format!("cannot copy {}", list.display()))?;
    Ok(())
}

/// A notice with the toolchain's texts of its licences.
fn notice(documents: &Path, name: String, license: &str, origin: String) -> Result<Notice> {
    let mut texts = BTreeSet::new();
    for one in license.split(" AND ") {
        let file = documents.join(format!("licenses/{one}.txt"));
        match fs::read_to_string(&file) {
            Ok(text) => {
                // Without the template's line for the owners.
                let lines = text.lines().filter(|line| !line.contains("<year>"));
                texts.insert(tidy(&lines.collect::<Vec<_>>().join("\n")));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                return Err(error).with_context(|| format!("cannot read {}", file.display()));
            }
        }
    }
    Ok(Notice {
        name,
        license: license.to_owned(),
        origin,
        texts,
    })
}

#[cfg(test)]
mod tests {
    use super::super::compose;
    use super::*;

    #[test]
    fn the_standard_library_and_wasi_libc_are_named_also_without_the_toolchains_texts() {
        let scratch = tempfile::tempdir().unwrap();
        let documents = scratch.path().join("toolchain");
        let copied = documents.join(LIBRARY_COPY);
        let listed = || compose(notices(&documents, "1.95.0").unwrap()).unwrap();
        let names = ["\nRust standard library 1.95.0: ", "\nwasi-libc: MIT, "];

        let without = listed();
        assert!(names.iter().all(|name| without.contains(name)), "{without}");
        assert!(!without.contains(LIBRARY_COPY));
        copy_library_list(&documents, &documents).unwrap();

        fs::create_dir_all(documents.join("licenses")).unwrap();
        let text = "Copyright (c) <year> <owner>\n\nThe words of BSD.\n";
        fs::write(documents.join("licenses/BSD-2-Clause.txt"), text).unwrap();
        fs::write(documents.join(LIBRARY), "the packages").unwrap();
        let with = listed();
        assert!(names.iter().all(|name| with.contains(name)), "{with}");
        assert!(with.contains("libpreopen\n\nThe words of BSD.\n"), "{with}");
        assert!(with.contains(LIBRARY_COPY));
        copy_library_list(&documents, &documents).unwrap();
        assert_eq!(fs::read_to_string(copied).unwrap(), "the packages");
    }
}
