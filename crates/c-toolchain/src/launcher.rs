//! Executable modules. A build expects to run what it has linked, but the system cannot start a
//! module. So the linker's output is a shell script of two lines, followed by the module. As one
//! file it survives `cp`, `mv` and `install`.

use super::debug_info::MODULE_START;
use anyhow::{Context as _, Result};
use shared::guest::rewrite::rewrite;
use std::fs;
use std::io::Read as _;
use std::path::Path;
use terminal::failure::unreadable;

const SHEBANG: &str = "#!/bin/sh\n";
/// More than the script can have, with a path of the greatest length.
const MAX_SCRIPT_BYTES: u64 = 8192;
/// What shells report for a program that has aborted: 128 + SIGABRT.
const CRASHED: i32 = 134;

/// The executable file for a module.
pub(super) fn wrap(module: &[u8]) -> Result<Vec<u8>> {
    let manyhands = quoted(&std::env::current_exe()?)?;
    let script = script(&format!(r#"exec {manyhands} toolchain --run="$0" -- "$@""#));
    Ok([script.as_bytes(), module].concat())
}

/// The module in an executable file, or the file itself if it is a module.
pub(crate) fn module_in(file: &[u8]) -> Option<&[u8]> {
    let start = file.iter().position(|byte| *byte == 0)?;
    let (script, module) = file.split_at(start);
    let is_ours = script.is_empty() || script.starts_with(SHEBANG.as_bytes());
    (is_ours && module.starts_with(MODULE_START)).then_some(module)
}

/// Whether a file was made by [`wrap`]. Reads only its beginning.
pub(crate) fn is_executable_module(path: &Path) -> bool {
    let mut start = Vec::new();
    let file = fs::File::open(path);
    let read = file.and_then(|file| file.take(MAX_SCRIPT_BYTES).read_to_end(&mut start));
    read.is_ok() && start.starts_with(SHEBANG.as_bytes()) && module_in(&start).is_some()
}

/// Runs an executable module and returns its exit code.
pub fn run(program: &Path, args: &[String]) -> Result<i32> {
    let name = program.display().to_string();
    let file = fs::read(program).map_err(|error| unreadable(program, &error))?;
    let module = module_in(&file).with_context(|| format!("{name} has no module"))?;
    let rewritten = rewrite(module).with_context(|| name.clone())?;
    let words = std::iter::once(&name).chain(args);
    let words = words.map(|arg| arg.as_bytes().to_vec()).collect();
    // `runtime/working_directory.c` reads PWD.
    let directory = ("PWD".into(), std::env::current_dir()?.into_os_string());
    let others = std::env::vars_os().filter(|(name, _)| name != "PWD");
    let variables = others.chain([directory]);
    let variables = variables
        .map(|(name, value)| [name.as_encoded_bytes(), value.as_encoded_bytes()].join(&b'='));
    let code = guest_runner::unconfined::run(&rewritten.module, words, variables.collect())?;
    Ok(code.unwrap_or_else(|| {
        eprintln!("{name} has crashed");
        CRASHED
    }))
}

pub(crate) fn script(commands: &str) -> String {
    format!("{SHEBANG}{commands}\n")
}

/// A path as one word of a shell script.
pub(crate) fn quoted(path: &Path) -> Result<String> {
    let text = path.to_str();
    let text = text.with_context(|| format!("the path {} is not UTF-8", path.display()))?;
    Ok(format!("'{}'", text.replace('\'', r"'\''")))
}

/// Writes a file that can be executed. A device such as `/dev/null` keeps its permissions.
pub(crate) fn write_executable(path: &Path, bytes: &[u8]) -> std::io::Result<()> {
    // As linkers do. The old file may be running, or lack the permission.
    if path.is_file() {
        fs::remove_file(path)?;
    }
    let mut options = fs::File::options();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o777);
    std::io::Write::write_all(&mut options.open(path)?, bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_is_found_behind_its_script_but_not_in_other_programs() {
        let module = wat::parse_str("(module (memory 1))").unwrap();
        assert_eq!(module_in(&wrap(&module).unwrap()), Some(&module[..]));
        assert_eq!(module_in(&module), Some(&module[..]));
        assert_eq!(module_in(&[b"\x7fELF", &module[..]].concat()), None);
        assert_eq!(module_in(script("exec .libs/tool").as_bytes()), None);
    }
}
