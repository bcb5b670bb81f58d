//! zig, which is clang and lld with the sources of libc and libc++ for WASI in one package.

use anyhow::{Context as _, Result, ensure};
use std::num::NonZero;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

/// The runtime compiles some of zig's sources by name, so it is made for one release.
const RELEASE: &str = "0.17.";
const INSTALL: &str = "pip install 'ziglang==0.17.*'";

#[derive(Debug)]
pub struct Zig {
    pub(crate) binary: PathBuf,
    /// Folder with the sources of its libraries.
    pub(crate) lib: PathBuf,
    pub(crate) version: String,
}

impl Zig {
    pub fn find() -> Result<Self> {
        // How zig is started after an installation by the system, by pipx and by pip.
        let mut commands = [
            Command::new("zig"),
            Command::new("python-zig"),
            platform::python::with_module("ziglang"),
        ];
        let mut installed = commands.iter_mut().filter_map(Self::started_by);
        let found = installed.find(|zig| zig.version.starts_with(RELEASE));
        found.with_context(|| format!("C and C++ need the compiler zig {RELEASE}x: {INSTALL}"))
    }

    pub(crate) fn started_by(command: &mut Command) -> Option<Self> {
        let said = command.arg("env").output().ok()?;
        Self::parse(&String::from_utf8_lossy(&said.stdout))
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
    pub(crate) fn tool(&self, name: &str) -> Command {
        let mut command = Command::new(&self.binary);
        command.arg(name);
        command
    }
}

/// Runs a tool. The user sees its messages.
pub(crate) fn run(tool: &mut Command) -> Result<()> {
    let status = tool.status().context("cannot start zig")?;
    ensure!(status.success(), "the compiler has failed: see above");
    Ok(())
}

/// A source that becomes an object.
#[derive(Debug)]
pub(crate) struct Compilation {
    pub(crate) compiler: Command,
    pub(crate) source: PathBuf,
    pub(crate) object: PathBuf,
}

impl Compilation {
    fn run(mut self) -> Result<()> {
        if !self.object.exists() {
            let partial = self.object.with_extension("partial.o");
            let compiler = self.compiler.arg("-c").arg(self.source);
            run(compiler.arg("-o").arg(&partial))?;
            std::fs::rename(partial, self.object)?;
        }
        Ok(())
    }
}

/// Makes the objects that are missing, and returns all.
pub(crate) fn compile_all(compilations: Vec<Compilation>) -> Result<Vec<PathBuf>> {
    let objects = compilations.iter().map(|one| one.object.clone()).collect();
    on_all_cores(compilations, Compilation::run)?;
    Ok(objects)
}

/// Calls `step` for each item, with one thread for each core.
pub(crate) fn on_all_cores<T: Send>(
    items: Vec<T>,
    step: impl Fn(T) -> Result<()> + Sync,
) -> Result<()> {
    let waiting = Mutex::new(items.into_iter());
    let next = || waiting.lock().ok()?.next();
    let work = || std::iter::from_fn(next).try_for_each(&step);
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        threads
            .into_iter()
            .try_for_each(|thread| thread.join().ok().context("a thread has panicked")?)
    })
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
