//! Makes one script of a function and what it imports, with the user's esbuild. The flags are those
//! of <https://esbuild.github.io/api/>.

use crate::failure::usage;
use anyhow::{Context as _, Result};
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

const MAP_NAMES: [&str; 4] = ["map", "mapLines", "mapRow", "mapRows"];
/// The program has its own `fs`. Packages often name the others in code that never runs.
const EXTERNAL: [&str; 7] = [
    "fs",
    "node:*",
    "crypto",
    "os",
    "path",
    "util",
    "worker_threads",
];

/// Whether a script in JavaScript or TypeScript cannot run as it is.
pub(super) fn is_needed(path: &Path, script: &str) -> bool {
    // A bundle that the user has made still has calls of `require`, but none at its top level.
    let imports = |line: &str| match words(line).next() {
        Some("import") => line
            .trim_start()
            .strip_prefix("import")
            .is_some_and(|rest| {
                rest.starts_with([' ', '{', '*']) && rest.contains(['{', '"', '\''])
            }),
        Some(word @ ("const" | "let" | "var")) if line.starts_with(word) => {
            let required = requires(line).next();
            // In a minified bundle, the line goes on with functions that may never run.
            required.is_some_and(|(declared, name)| {
                let is_minified = declared.contains('(') && !declared.ends_with(' ');
                !is_minified && !words(name).take(2).any(|word| word == "fs")
            })
        }
        _ => false,
    };
    is_typescript(path) || script.lines().any(imports)
}

pub(super) fn make(path: &Path, script: &str) -> Result<Vec<u8>> {
    let name = path.file_name().unwrap_or_default().display();
    let mut folder = std::fs::canonicalize(path)?;
    folder.pop();
    let mut installed = folder
        .ancestors()
        .map(|above| above.join("node_modules/.bin/esbuild"));
    let binary = installed.find(|binary| binary.is_file());
    let mut esbuild = Command::new(binary.unwrap_or_else(|| "esbuild".into()));
    // Names in the bundle are relative to this folder. So it is the same wherever the command runs,
    // and earlier results can be reused.
    esbuild
        .current_dir(folder)
        .args([
            "--bundle",
            "--format=iife",
            "--global-name=bundled",
            "--target=es2022",
        ])
        .args([
            "--footer:js=if (bundled) module.exports = bundled;",
            "--log-level=error",
        ])
        .arg(if is_typescript(path) {
            "--loader=ts"
        } else {
            "--loader=js"
        })
        .arg(format!("--sourcefile={name}"))
        .args(EXTERNAL.map(|module| format!("--external:{module}")))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let missing = || format!("{name} needs esbuild for TypeScript or imports: npm install esbuild");
    let mut process = esbuild.spawn().with_context(missing)?;
    // esbuild reads all of its input before it writes.
    let mut input = process.stdin.take().context("esbuild has no input")?;
    let written = write!(input, "{script}\n{}", offer_unexported(script));
    drop(input);
    let made = process.wait_with_output()?;
    if !made.status.success() {
        let said = String::from_utf8_lossy(&made.stderr);
        return Err(usage(format!(
            "esbuild cannot bundle {name}:\n{}",
            said.trim()
        )));
    }
    written?;
    Ok(made.stdout)
}

/// Code that makes the script's own functions global, because a bundle hides what is not exported.
/// As in a module, a `reduce` with two parameters is a helper.
fn offer_unexported(script: &str) -> String {
    let declares = |name: &&str| {
        let mut pairs = words(script).zip(words(script).skip(1));
        let is_imported = script
            .lines()
            .flat_map(requires)
            .any(|(declared, _)| words(declared).last() == Some(*name));
        !is_imported
            && pairs.any(|(first, second)| {
                matches!(first, "function" | "const" | "let" | "var") && second == *name
            })
    };
    let mut exports = script.lines().filter(|line| line.starts_with("export"));
    let exports_map = exports.any(|line| {
        words(line)
            .take(4)
            .any(|word| word == "default" || MAP_NAMES.contains(&word))
    });
    let names = MAP_NAMES
        .into_iter()
        .filter(|_| !exports_map)
        .chain(["reduce"]);
    let offer = |name| {
        let more = if name == "reduce" {
            " && reduce.length < 2"
        } else {
            ""
        };
        format!(";if (typeof {name} == 'function'{more}) globalThis.{name} = {name};")
    };
    names
        .filter(declares)
        .map(offer)
        .collect::<Vec<_>>()
        .join("\n")
}

/// The text before and after each `= require(` of a line, with any spacing.
fn requires(line: &str) -> impl Iterator<Item = (&str, &str)> {
    line.match_indices('=').filter_map(move |(at, _)| {
        let (declared, rest) = line.split_at(at);
        let value = rest.strip_prefix('=')?.trim_start();
        let call = value.strip_prefix("require")?.trim_start();
        Some((declared, call.strip_prefix('(')?))
    })
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|char: char| !char.is_alphanumeric() && !"_$".contains(char));
    parts.filter(|word| !word.is_empty())
}

fn is_typescript(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default();
    ending.eq_ignore_ascii_case("ts") || ending.eq_ignore_ascii_case("mts")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_own_function_is_offered() {
        let own = "const sum = require('./a').reduce(add)\nfunction reduce(lines) {}";
        assert!(offer_unexported(own).contains("globalThis.reduce"));
        for script in [
            "const map = require('lodash/map')",
            "const map=require('lodash/map')",
            "const a = require('a'); const map =  require ('lodash/map')",
        ] {
            assert_eq!(offer_unexported(script), "", "{script}");
        }
    }

    #[test]
    fn a_script_that_runs_as_it_is_needs_no_esbuild() {
        for (script, expected) in [
            ("import x from 'x'; const map = (l) => l", true),
            ("  import {\n a } from 'x'", true),
            ("import*as a from'node:path'", true),
            ("const { a } = require('x')", true),
            ("const a=require('x')", true),
            ("var f=()=>{var a=require('x')}", false),
            ("const fs = require('node:fs')", false),
            ("  var a = require('x')", false),
            ("// import x from 'x'", false),
            ("/*\nimport and export of goods\n*/", false),
            ("const kinds = {\n  import: 'a',\n  important: 'b' }", false),
        ] {
            assert_eq!(is_needed(Path::new("a.js"), script), expected, "{script}");
        }
    }
}
