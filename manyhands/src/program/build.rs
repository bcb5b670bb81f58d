//! `program build`: makes a module of C, C++ or Rust, with a compiler that the user has.

pub(crate) mod c_runtime;
mod cargo;
pub(crate) mod zig;

use crate::console::Console;
use crate::data_args::DataArgs;
use crate::failure::{unreadable, usage};
use crate::module_file::read_module;
use crate::print;
use anyhow::{Context as _, Result};
use c_runtime::Runtime;
use clap::Args;
use std::path::{Path, PathBuf};
use zig::Zig;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program build tool.c --output tool.wasm\n  \
    manyhands program build src/*.cpp --output tool.wasm -- -Iinclude -std=c++20 -msse2\n  \
    manyhands program build Cargo.toml --output tool.wasm -- --bin tool";

#[derive(Debug, Args)]
pub(crate) struct BuildArgs {
    /// C (.c) or C++ (.cc, .cpp, .cxx) files, or one Cargo project (its Cargo.toml or its
    /// directory)
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// Write the module to this file
    #[arg(short, long, value_name = "FILE.wasm")]
    output: PathBuf,
    /// Additional flags for the compiler, or for cargo build
    #[arg(last = true)]
    flags: Vec<String>,
    #[arg(long, env = "RUSTFLAGS", hide = true, hide_env = true)]
    rustflags: Option<String>,
    #[command(flatten)]
    data: DataArgs,
}

#[derive(Debug, PartialEq, Eq)]
enum Source {
    C,
    Cpp,
    /// With the path of its `Cargo.toml`.
    Cargo(PathBuf),
}

impl Source {
    fn of(path: &Path) -> Result<Self> {
        std::fs::metadata(path).map_err(|error| unreadable(path, &error))?;
        let manifest = path.join("Cargo.toml");
        match path.extension().and_then(|ending| ending.to_str()) {
            _ if manifest.is_file() => Ok(Self::Cargo(manifest)),
            _ if path.ends_with("Cargo.toml") => Ok(Self::Cargo(path.to_owned())),
            Some("c") => Ok(Self::C),
            Some("C" | "cc" | "cpp" | "cxx") => Ok(Self::Cpp),
            _ => Err(usage(format!(
                "{} is not a C file (.c), a C++ file (.cc, .cpp, .cxx) or a Cargo project",
                path.display()
            ))),
        }
    }
}

impl BuildArgs {
    pub(super) fn run(&self, console: &Console) -> Result<()> {
        let output = self.output.display();
        // Also keeps `--output *.c` from replacing a source.
        if self.output.extension() != Some("wasm".as_ref()) {
            return Err(usage(format!("--output {output} must end in .wasm")));
        }
        let sources = self.files.iter().map(|file| Source::of(file));
        match sources.collect::<Result<Vec<_>>>()?.as_slice() {
            [Source::Cargo(manifest)] => {
                let module = std::fs::read(cargo::build(
                    manifest,
                    &self.flags,
                    self.rustflags.as_deref(),
                )?)?;
                let written = std::fs::write(&self.output, module);
                written.with_context(|| format!("cannot write {output}"))?;
            }
            sources if sources.iter().any(|one| matches!(one, Source::Cargo(_))) => {
                return Err(usage("give a Cargo project without other files"));
            }
            sources => {
                let runtime = Runtime::unpack(Zig::find()?, &self.data.directory()?)?;
                console.say(
                    "Compiling. The first build also compiles libraries, for a minute or two.",
                );
                let has_cpp = sources.contains(&Source::Cpp);
                runtime.build(&self.files, has_cpp, &self.flags, &self.output)?;
            }
        }
        read_module(&self.output, None)?;
        let size = print::size(std::fs::metadata(&self.output)?.len());
        console.say(&format!(
            "{output} has {size}. Try it: manyhands program run {output} --input FILE -- ARGS"
        ));
        Ok(())
    }
}
