//! What a script in Python says that it needs: the packages of its inline metadata, and the user's
//! own modules that it imports.

use super::bytecode::files_below;
use super::requirement_list::is_in_name;
use super::specifiers::allow;
use anyhow::Result;
use serde::Deserialize;
use shared::program::python::imported_top_modules;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use terminal::failure::{unreadable, usage};

/// The block `# /// script` (PEP 723).
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Metadata {
    #[serde(default)]
    pub dependencies: Vec<String>,
    /// Any value, because an invalid one causes only a warning.
    requires_python: Option<toml::Value>,
}

impl Metadata {
    /// A warning if the script at `path` may not run in this version of Python.
    pub fn version_warning(&self, path: &Path, python: &str) -> Option<String> {
        let required = self.requires_python.as_ref()?;
        let problem = match required.as_str().and_then(|text| allow(text, python)) {
            Some(true) => return None,
            Some(false) => "excludes",
            None => "cannot be compared with",
        };
        Some(format!(
            "Warning: the requires-python of {} {problem} Python {python}, in which the function \
             runs.",
            path.display()
        ))
    }
}

/// Reads the script's inline metadata. Without a block it is empty.
pub fn metadata(path: &Path, script: &str) -> Result<Metadata> {
    let lines = script.lines().map(str::trim_end);
    let block = lines.skip_while(|line| *line != "# /// script").skip(1);
    let comments = block.map_while(|line| line.strip_prefix("# ").or((line == "#").then_some("")));
    let comments: Vec<&str> = comments.collect();
    // The last such line ends the block. One that never ends is ignored.
    let end = comments.iter().rposition(|line| *line == "///");
    let text = comments.get(..end.unwrap_or(0)).unwrap_or_default();
    let metadata: Metadata = toml::from_str(&text.join("\n")).map_err(|error| {
        let (path, why) = (path.display(), error.message());
        usage(format!(
            "{path}: its block `# /// script` is not valid: {why}"
        ))
    })?;
    // The installer would run the code of a project at a URL or a path.
    let is_named = |one: &&String| {
        let name = one.split(['[', '(', '<', '>', '=', '!', '~', ';']).next();
        let name = name.unwrap_or_default().trim();
        name.starts_with(char::is_alphanumeric)
            && name.chars().all(is_in_name)
            && !one.contains(['@', '/'])
            && !one.split(['[', ';']).any(is_archive)
    };
    if let Some(other) = metadata.dependencies.iter().find(|one| !is_named(one)) {
        let path = path.display();
        return Err(usage(format!(
            "{path}: its block `# /// script` may only name packages. If you trust {other:?}, move it to --with"
        )));
    }
    Ok(metadata)
}

/// Whether pip takes this name for a file (`ARCHIVE_EXTENSIONS` in its utils/filetypes.py).
fn is_archive(name: &str) -> bool {
    let ending = name
        .rsplit_once('.')
        .map(|(_, ending)| ending.trim().to_lowercase());
    let endings = "bz2 gz lz lzma tar tbz tgz tlz txz whl xz zip";
    ending.is_some_and(|ending| endings.split(' ').any(|one| one == ending))
}

/// The Python files beside the script that it imports, also through others, by their paths from
/// there.
pub fn own_modules(path: &Path, script: &str) -> Result<BTreeMap<String, PathBuf>> {
    let (mut found, mut seen) = (BTreeMap::new(), BTreeSet::new());
    let mut open: Vec<String> = imported_top_modules(script).collect();
    while let Some(name) = open.pop() {
        if !seen.insert(name.clone()) {
            continue;
        }
        for (name, file) in own_module(path, &name)? {
            let bytes = terminal::small_file::read(&file)?;
            open.extend(imported_top_modules(&String::from_utf8_lossy(&bytes)));
            found.insert(name, file);
        }
    }
    Ok(found)
}

/// The files of the module or package `name` beside the script.
fn own_module(script: &Path, name: &str) -> Result<Vec<(String, PathBuf)>> {
    let (folder, file) = (script.with_file_name(name), format!("{name}.py"));
    let module = script.with_file_name(&file);
    if module.is_file() && module != script && !folder.join("__init__.py").is_file() {
        return Ok(vec![(file, module)]);
    }
    let is_code = |path: &Path| path.extension() == Some("py".as_ref()) && path.is_file();
    // A folder of data may have the name of a module.
    let entries = std::fs::read_dir(&folder).into_iter().flatten().flatten();
    if !entries.into_iter().any(|entry| is_code(&entry.path())) {
        return Ok(Vec::new());
    }
    let files = files_below(&folder).map_err(|error| unreadable(&folder, &error))?;
    let is_module = |below: &str| !below.split('/').any(|part| part.starts_with('.'));
    let files = files.into_iter();
    let code = files.filter(|(below, path)| is_code(path) && is_module(below));
    Ok(code
        .map(|(below, path)| (format!("{name}/{below}"), path))
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn inline_metadata_is_read_as_editors_save_it() {
        let read = |script: &str| metadata(Path::new("own.py"), script).map(|all| all.dependencies);
        let block = "#!/usr/bin/env python\r\n# /// script\r\n# requires-python = '>=3.9'\r\n#\r\n\
                     # dependencies = [\r\n#   'simpy>=4',\r\n#   \"mpmath\",\r\n# ]\r\n# /// \r\n\
                     # A comment.\r\nimport simpy\r\n";
        assert_eq!(read(block).unwrap(), ["simpy>=4", "mpmath"]);
        for without in ["import os", "# /// script\n# dependencies = ['a']\nx = 1"] {
            assert!(read(without).unwrap().is_empty());
        }
        let refused = read("# /// script\n# dependencies = 'a'\n# ///").unwrap_err();
        assert!(refused.to_string().starts_with("own.py: its block"));
        for other in [
            ".",
            "./a",
            "a @ https://a.example",
            "a.tar.gz",
            "-e a",
            "file:a",
        ] {
            let refused = read(&format!(
                "# /// script\n# dependencies = ['{other}']\n# ///"
            ));
            assert!(
                refused.unwrap_err().to_string().contains("--with"),
                "{other}"
            );
        }
    }

    #[test]
    fn only_imported_modules_beside_the_script_come_along() {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in [
            ("simpy.py", ""),
            ("helper.py", "try: import numpy as np, shapes.round\n"),
            (
                "shapes/round.py",
                "from . import flat\nfrom helper import x",
            ),
            ("shapes/.ipynb_checkpoints/round.py", ""),
            ("shapes/notes.txt", ""),
            ("json/data.json", ""),
            ("private.py", ""),
        ] {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        let script = "'To do: import private data'\nimport json, simpy  # import private\n\
                      def f():\n\tfrom \\\n helper import a, private";
        let found = own_modules(&folder.path().join("simpy.py"), script).unwrap();
        assert!(found.keys().eq(["helper.py", "shapes/round.py"]));
    }
}
