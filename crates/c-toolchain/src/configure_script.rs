//! Finds out whether a script named `configure` has started the compiler. Nothing else tells the
//! checks of a handwritten script from the small programs of a project.

use std::fs;
use std::path::Path;
use std::process::Command;

/// Variable with the id of the process of `program build`, where the search ends.
pub(crate) const BUILD_PROCESS: &str = "MANYHANDS_BUILD_PROCESS";
/// What a script compiles with these is a part of the project, such as a bundled library.
const BUILD_TOOLS: [&str; 3] = ["gmake", "make", "ninja"];
/// Bounds the search if the build is no ancestor, as with a compiler's cache server.
const MAX_ANCESTORS: usize = 32;

pub(super) fn is_running() -> bool {
    let build = std::env::var_os(BUILD_PROCESS);
    let Some(build) = build.and_then(|id| id.to_str()?.parse::<u32>().ok()) else {
        return false;
    };
    let describe = |id| Process::from_proc(id).or_else(|| Process::from_ps(id));
    let parent = |child: &Process| (child.parent != build).then(|| describe(child.parent))?;
    let ancestors = std::iter::successors(describe(std::process::id()), parent);
    let mut ancestors = ancestors.take(MAX_ANCESTORS);
    ancestors.find_map(|process| is_configure(&process.words)) == Some(true)
}

struct Process {
    parent: u32,
    /// Its command line.
    words: Vec<String>,
}

impl Process {
    /// For Linux (`proc_pid_status(5)` and `proc_pid_cmdline(5)`), where `ps` may be missing.
    fn from_proc(id: u32) -> Option<Self> {
        let read = |name: &str| {
            let bytes = fs::read(format!("/proc/{id}/{name}")).ok()?;
            Some(String::from_utf8_lossy(&bytes).into_owned())
        };
        let (status, line) = (read("status")?, read("cmdline")?);
        let parent = status.lines().find_map(|line| line.strip_prefix("PPid:"))?;
        Some(Self {
            parent: parent.trim().parse().ok()?,
            words: line.split_terminator('\0').map(str::to_owned).collect(),
        })
    }

    /// For other systems, with the options of POSIX.
    fn from_ps(id: u32) -> Option<Self> {
        let mut ps = Command::new("ps");
        ps.args(["-o", "ppid=", "-o", "args=", "-p", &id.to_string()]);
        let said = ps.output().ok()?.stdout;
        let said = String::from_utf8_lossy(&said);
        let mut words = said.split_whitespace();
        Some(Self {
            parent: words.next()?.parse().ok()?,
            words: words.map(str::to_owned).collect(),
        })
    }
}

/// `None` if the command is neither such a script nor a build tool, so that its parent decides.
fn is_configure(words: &[String]) -> Option<bool> {
    // After `-c` or `-ec`, a shell has commands instead of a script.
    let words = words.iter();
    let words = words.take_while(|word| !(word.starts_with('-') && word.ends_with('c')));
    // The program and, if that is an interpreter, its script.
    let paths = words.filter(|word| !word.starts_with('-')).take(2);
    let mut names = paths.filter_map(|path| Path::new(path).file_stem()?.to_str());
    names.find_map(|name| {
        let is_script = name.eq_ignore_ascii_case("configure");
        (is_script || BUILD_TOOLS.contains(&name)).then_some(is_script)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_script_is_told_from_commands_that_only_mention_it() {
        for (line, expected) in [
            ("/bin/sh|-e|../configure|--prefix=/usr", Some(true)),
            ("python3|configure.py", Some(true)),
            ("/usr/bin/make|configure", Some(false)),
            ("sh|-c|cc tool.c && ./configure", None),
            ("sh|build.sh|configure", None),
        ] {
            let words: Vec<_> = line.split('|').map(str::to_owned).collect();
            assert_eq!(is_configure(&words), expected, "{line}");
        }
    }
}
