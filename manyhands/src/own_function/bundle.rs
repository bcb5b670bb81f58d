//! Makes one script of a function and what it imports, with the user's esbuild. The flags are those
//! of <https://esbuild.github.io/api/>.

mod assets;
mod externals;
mod modules;

use crate::console::Console;
use crate::failure::usage;
use anyhow::{Context as _, Result};
use externals::Externals;
use modules::Module;
use platform::tools::ESBUILD;
use std::collections::BTreeSet;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

const MAP_NAMES: [&str; 6] = [
    "map", "mapLines", "mapRow", "mapRows", "mapValue", "mapBatch",
];

/// Flags for a bundle that is a script. Its last lines offer the exports as global functions, and
/// the default export as the last expression. `module` cannot do that: the program withholds it if
/// any package has `typeof module`.
const AS_SCRIPT: [&str; 3] = [
    "--format=iife",
    "--global-name=bundled",
    "--footer:js=/* exported */ for (const name of \
     ['map', 'mapLines', 'mapRow', 'mapRows', 'reduce', 'mapValue', 'mapBatch', 'reduceValues']) {\n  \
       const value = bundled?.[name] ?? bundled?.default?.[name];\n  \
       if (typeof value == 'function') globalThis[name] = value;\n\
     }\n\
     bundled?.default ?? bundled;",
];
/// Flags for a bundle that is a module, as `await` at its top level needs. All its code is strict.
/// The program reads a module's variables with this export, and must not find those of packages.
const AS_MODULE: [&str; 2] = [
    "--format=esm",
    "--footer:js=export const manyhandsReadVariable = (name) => globalThis[name];",
];
/// Flags that choose a package's files without regard to browsers.
const NOT_FOR_BROWSERS: [&str; 2] = ["--platform=neutral", "--main-fields=main,module"];

/// A function in JavaScript or TypeScript as tasks get it.
pub(super) struct Bundle {
    pub(super) script: String,
    /// The files whose code is in the script.
    pub(super) sources: Vec<PathBuf>,
    /// The files that it loads while it runs, each with the path that tasks see.
    pub(super) files: Vec<(String, PathBuf)>,
}

/// Bundles the script at `path`, unless it can run as it is.
pub(super) fn prepare(path: &Path, script: &str, console: &Console) -> Result<Bundle> {
    let mut folder = std::fs::canonicalize(path)?;
    folder.pop();
    let esbuild = Esbuild {
        path,
        folder: &folder,
        script,
    };

    if is_needed(path, script) {
        return esbuild.bundle();
    }
    if may_load_modules(script) && names_its_function(script) {
        match esbuild.bundle() {
            Ok(bundle) => return Ok(bundle),
            Err(error) => console.say(&format!(
                "Warning: the function runs without the modules that it names: {error}"
            )),
        }
    }

    let whole = Module {
        name: "",
        code: script,
    };
    let files = assets::find(&folder, &[whole], &BTreeSet::new());
    Ok(Bundle {
        script: script.to_owned(),
        sources: Vec::new(),
        files: files.into_iter().collect(),
    })
}

/// Whether a script cannot run as it is.
fn is_needed(path: &Path, script: &str) -> bool {
    // A bundle that the user has made still has calls of `require`, but none at its top level.
    let imports = |line: &str| match words(line).next() {
        Some("import") => line
            .trim_start()
            .strip_prefix("import")
            .is_some_and(|rest| {
                rest.starts_with([' ', '{', '*']) && rest.contains(['{', '"', '\''])
            }),
        Some("export") if line.starts_with("export *") || line.starts_with("export {") => {
            words(line).any(|word| word == "from") && line.contains(['"', '\''])
        }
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

/// Whether a script calls `require` or `import` anywhere, perhaps in code that never runs. A pasted
/// library or a bundle asks whether it has modules, and is left alone.
fn may_load_modules(script: &str) -> bool {
    let mut pairs = words(script).zip(words(script).skip(1));
    let asks = pairs.any(|pair| matches!(pair, ("typeof", "require" | "module" | "exports")));
    let loads = |line: &str, call: &str| {
        line.match_indices(call).any(|(at, _)| {
            let (before, rest) = line.split_at(at);
            let is_other_name = before.ends_with(|char| is_in_word(char) || char == '.');
            let argument = rest.split_at(call.len()).1.trim_start().strip_prefix('(');
            let module = argument.and_then(|text| text.trim_start().strip_prefix(['"', '\'', '`']));
            let name = module.and_then(|text| text.split(['"', '\'', '`']).next());
            !is_other_name
                && !before.contains("//")
                && name.is_some_and(|name| !matches!(name, "fs" | "node:fs"))
        })
    };
    script
        .lines()
        .filter(|line| !line.trim_start().starts_with(['/', '*']))
        // A line that begins with a brace ends a declaration at the top level.
        .filter(|line| !asks || line.starts_with("} = require"))
        .any(|line| loads(line, "require") || loads(line, "import"))
}

/// A bundle loses a function that is only the script's last expression, such as `line => line`.
fn names_its_function(script: &str) -> bool {
    !offer_unexported(script).is_empty()
        || words(script).any(|word| matches!(word, "export" | "exports"))
}

/// Runs esbuild for the `script` at `path`, which is in `folder`.
struct Esbuild<'a> {
    path: &'a Path,
    folder: &'a Path,
    script: &'a str,
}

impl Esbuild<'_> {
    fn bundle(&self) -> Result<Bundle> {
        let mut format = &AS_SCRIPT[..];
        let (mut made, mut externals) = self.run_with_externals(format)?;
        if String::from_utf8_lossy(&made.stderr).contains("Top-level await") {
            format = &AS_MODULE;
            (made, externals) = self.run_with_externals(format)?;
        }
        if requires_empty_module(&made.stdout) {
            let flags = [format, &NOT_FOR_BROWSERS[..]].concat();
            let (other, its_externals) = self.run_with_externals(&flags)?;
            if other.status.success() && !requires_empty_module(&other.stdout) {
                (made, externals) = (other, its_externals);
            }
        }
        if !made.status.success() {
            let said = String::from_utf8_lossy(&made.stderr);
            let lines: Vec<_> = said.trim().lines().map(own_advice).collect();
            return Err(usage(format!(
                "esbuild cannot bundle {}:\n{}",
                self.path.file_name().unwrap_or_default().display(),
                lines.join("\n")
            )));
        }

        let text = String::from_utf8_lossy(&made.stdout);
        let modules = modules::split(self.folder, &text);
        let files = assets::find(self.folder, &modules, &externals.files);
        Ok(Bundle {
            script: modules::with_places(&modules),
            sources: modules::sources(self.folder, &modules),
            files: files.into_iter().collect(),
        })
    }

    /// Tries again as long as the errors name further modules that the program can load.
    fn run_with_externals(&self, flags: &[&str]) -> Result<(Output, Externals)> {
        let mut externals = Externals::default();
        loop {
            let tried = externals.flags();
            let made = self.run(flags, &tried)?;
            externals.add_missed(self.folder, &String::from_utf8_lossy(&made.stderr));
            if externals.flags() == tried {
                return Ok((made, externals));
            }
        }
    }

    fn run(&self, flags: &[&str], externals: &[String]) -> Result<Output> {
        let Self {
            path,
            folder,
            script,
        } = *self;
        let name = path.file_name().unwrap_or_default().display();
        let mut installed = folder
            .ancestors()
            .map(|above| above.join("node_modules/.bin").join(ESBUILD));
        let binary = installed.find(|binary| binary.is_file());
        let mut esbuild = Command::new(binary.unwrap_or_else(|| ESBUILD.into()));
        // Names in the bundle are relative to this folder. So it is the same wherever the command
        // runs, and earlier results can be reused.
        esbuild
            .current_dir(folder)
            .args(["--bundle", "--target=es2022"])
            .args(["--log-level=error", "--log-limit=0"])
            .args(modules::DEFINE_PLACE)
            .args(flags)
            .args(externals)
            .arg(if is_typescript(path) {
                "--loader=ts"
            } else {
                "--loader=js"
            })
            .arg(format!("--sourcefile={name}"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());

        let missing =
            || format!("{name} needs esbuild for TypeScript or imports: npm install esbuild");
        let mut process = esbuild.spawn().with_context(missing)?;
        // esbuild reads all of its input before it writes.
        let mut input = process.stdin.take().context("esbuild has no input")?;
        let written = write!(input, "{script}\n{}", offer_unexported(script));
        drop(input);
        let made = process.wait_with_output()?;
        if made.status.success() {
            written?;
        }
        Ok(made)
    }
}

/// Whether a `require` in the bundle gets a module that exports nothing. That happens if a package
/// of `"type": "module"` offers browsers a file that is none, as simple-statistics 8.0.0 does.
fn requires_empty_module(bundle: &[u8]) -> bool {
    let bundle = String::from_utf8_lossy(bundle);
    let calls = bundle.split("(), __toCommonJS(").skip(1);
    let mut names = calls.filter_map(|rest| words(rest).next());
    let is_filled = |name| {
        ["__export", "__reExport"]
            .iter()
            .any(|call| bundle.contains(&format!("{call}({name},")))
    };
    !names.all(is_filled)
}

/// Replaces advice of esbuild that names a flag, because the user cannot give one.
fn own_advice(line: &str) -> &str {
    if line.contains("You can mark the path") {
        "  Install it beside the function with npm."
    } else {
        line
    }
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
        .chain(["reduce", "reduceValues"]);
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
    let parts = text.split(|char| !is_in_word(char));
    parts.filter(|word| !word.is_empty())
}

fn is_in_word(char: char) -> bool {
    char.is_alphanumeric() || "_$".contains(char)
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
    fn a_call_of_require_is_found_anywhere_but_in_a_pasted_library() {
        for (script, expected) in [
            ("const {\n  a,\n} = require(\"x\");", true),
            ("const {\n  a,\n} = require('x'); typeof module", true),
            ("function map(l) {\n  return require ( 'x' ).f(l)\n}", true),
            ("const map = async l => (await import('x')).f(l)", true),
            ("const map = l => require('node:fs').readFileSync(l)", false),
            ("f() // require('x')\n/*\n * require('x')\n */", false),
            ("a.require('x'); __require('x'); require(name)", false),
            ("if (typeof module == 'object') require('x')", false),
        ] {
            assert_eq!(may_load_modules(script), expected, "{script}");
        }
    }

    #[test]
    fn a_function_without_a_name_is_not_bundled_on_suspicion() {
        for (script, expected) in [
            ("line => line.includes(\"require('x')\")", false),
            ("line => [line].map(require('x'))", false),
            ("function map(line) { return require('x')(line) }", true),
            ("export default line => require('x')(line)", true),
            ("module.exports = line => require('x')(line)", true),
        ] {
            assert_eq!(names_its_function(script), expected, "{script}");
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
            ("export { a as map } from 'x'", true),
            ("export { from as map }", false),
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
