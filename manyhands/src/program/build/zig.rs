//! zig, which is clang and lld with the sources of libc and libc++ for WASI in one package.

use anyhow::{Context as _, Result, ensure};
use std::path::PathBuf;
use std::process::Command;

/// The runtime compiles some of zig's sources by name, so it is made for one release.
const RELEASE: &str = "0.17.";
const INSTALL: &str = "pip install 'ziglang==0.17.*'";
/// How zig is started after an installation by the system, by pipx and by pip.
const COMMANDS: [(&str, &[&str]); 3] = [
    ("zig", &[]),
    ("python-zig", &[]),
    ("python3", &["-m", "ziglang"]),
];

#[derive(Debug)]
pub(super) struct Zig {
    binary: PathBuf,
    /// Folder with the sources of its libraries.
    pub(super) lib: PathBuf,
    pub(super) version: String,
}

impl Zig {
    pub(super) fn find() -> Result<Self> {
        let mut installed = COMMANDS.iter().filter_map(|(program, args)| {
            let said = Command::new(program).args(*args).arg("env").output().ok()?;
            Self::parse(&String::from_utf8_lossy(&said.stdout))
        });
        let found = installed.find(|zig| zig.version.starts_with(RELEASE));
        found.with_context(|| format!("C and C++ need the compiler zig {RELEASE}x: {INSTALL}"))
    }

    /// Reads what `zig env` prints: lines such as `.version = "0.17.1",`.
    fn parse(said: &str) -> Option<Self> {
        let field = |name: &str| {
            let (_, rest) = said.split_once(&format!(".{name} = \""))?;
            unescape(rest.lines().next()?.strip_suffix("\",")?)
        };
        Some(Self {
            binary: field("zig_exe")?.into(),
            lib: std::path::absolute(field("lib_dir")?).ok()?,
            version: field("version")?,
        })
    }

    /// A call of one of its tools, such as `cc`.
    pub(super) fn tool(&self, name: &str) -> Command {
        let mut command = Command::new(&self.binary);
        command.arg(name);
        command
    }
}

/// Runs a tool. The user sees its messages.
pub(super) fn run(tool: &mut Command) -> Result<()> {
    let status = tool.status().context("cannot start zig")?;
    ensure!(status.success(), "the compiler has failed: see above");
    Ok(())
}

/// zig writes bytes outside ASCII as `\xHH` (`stringEscape` in lib/std/zig.zig).
fn unescape(mut text: &str) -> Option<String> {
    let mut bytes = Vec::new();
    while let Some((plain, escaped)) = text.split_once('\\') {
        let (byte, length) = match escaped.bytes().next()? {
            b'x' => (u8::from_str_radix(escaped.get(1..3)?, 16).ok()?, 3),
            other => (other, 1),
        };
        bytes.extend(plain.bytes().chain([byte]));
        text = escaped.get(length..)?;
    }
    bytes.extend(text.bytes());
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zig_is_found_in_a_folder_of_any_name() {
        let said = r#".{
            .zig_exe = "/\xe4\xbc\x97 \"a\"/zig",
            .lib_dir = "/lib",
            .version = "0.17.1",
        }"#;
        let zig = Zig::parse(said).unwrap();
        assert_eq!(zig.binary.to_str(), Some("/众 \"a\"/zig"));
        assert_eq!(zig.version, "0.17.1");
    }
}
