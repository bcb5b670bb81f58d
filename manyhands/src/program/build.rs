//! `program build`: makes a module of C, C++ or Rust, with a compiler that the user has.

use crate::console::Console;
use crate::data_args::DataArgs;
use crate::failure::{unreadable, usage};
use crate::module_file::read_module;
use crate::print;
use anyhow::{Context as _, Result, bail};
use c_toolchain::zig::Zig;
use c_toolchain::{build_system, built_program, cargo, debug_info, widths, work_unit};
use clap::Args;
use shared::text::shell::quoted;
use std::path::{Path, PathBuf};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program build tool.c --output tool.wasm\n  \
    manyhands program build src/*.cpp --output tool.wasm -- -Iinclude -std=c++20 -msse2\n  \
    manyhands program build --run './configure && make' --from src/tool --output tool.wasm\n  \
    manyhands program build Cargo.toml --output tool.wasm -- --bin tool";

const COMPILING: &str = "Compiling. The first build also compiles libraries, for a minute or two.";
const TRY_WITH_INPUT: &str = "--input FILE -- ARGS\n\
    Before a large job, add --compare NATIVE_TOOL to check that it gives the same output as the \
    native tool.";
const TRY_WITH_WORK_UNITS: &str = "--input FOLDER --output-dir DIR\n\
    Before a large job, check that the native tool writes the same files.";

#[derive(Debug, Args)]
pub(crate) struct BuildArgs {
    /// C (.c) or C++ (.cc, .cpp, .cxx) files, or one Cargo project (its Cargo.toml or its
    /// directory)
    #[arg(required_unless_present = "run")]
    files: Vec<PathBuf>,
    /// Run this shell command, such as 'make', with a C and C++ compiler that makes modules.
    /// Without --from, it can install a library for later builds
    #[arg(long, value_name = "COMMAND", conflicts_with_all = ["files", "flags"])]
    run: Option<String>,
    /// The program that the command of --run builds
    #[arg(
        long,
        value_name = "PATH",
        requires = "output",
        conflicts_with = "files"
    )]
    from: Option<PathBuf>,
    /// For a C or C++ tool with fixed file names: it finds each task's input under this name, and
    /// the files that it writes are the results
    #[arg(long, value_name = "NAME", value_parser = work_unit::parse, requires = "output")]
    work_unit: Option<String>,
    /// Write the module to this file
    #[arg(short, long, value_name = "FILE.wasm", required_unless_present = "run")]
    output: Option<PathBuf>,
    /// Write the module although some lines seem to need a long or size_t of 64 bits
    #[arg(long, requires = "output")]
    accept_doubt: bool,
    /// Additional flags for the compiler, or for cargo build
    #[arg(last = true)]
    flags: Vec<String>,
    #[arg(long, env = "RUSTFLAGS", hide = true, hide_env = true)]
    rustflags: Option<String>,
    #[command(flatten)]
    data: DataArgs,
}

#[derive(Debug)]
enum Source {
    /// C or C++.
    C,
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
            Some("c" | "C" | "cc" | "cpp" | "cxx") => Ok(Self::C),
            _ => Err(usage(format!(
                "{} is not a C file (.c), a C++ file (.cc, .cpp, .cxx) or a Cargo project",
                path.display()
            ))),
        }
    }
}

impl BuildArgs {
    pub(super) fn run(&self, console: &Console) -> Result<()> {
        let Some(path) = &self.output else {
            let command = self.run.as_deref().unwrap_or_default();
            self.run_build(command, console)?;
            console.say("The command has succeeded. Later builds find the libraries it installed.");
            return Ok(());
        };
        let output = path.display();
        // Also keeps `--output *.c` from replacing a source.
        if path.extension() != Some("wasm".as_ref()) {
            return Err(usage(format!("--output {output} must end in .wasm")));
        }
        let module = match (&self.run, &self.from) {
            (Some(command), Some(from)) => {
                self.run_build(command, console)?;
                built_program::module_from(from)?
            }
            (Some(_), None) => {
                return Err(usage(
                    "give --from with the program that the command builds",
                ));
            }
            (None, _) => self.compile_files(console)?,
        };
        let boinc_warning = work_unit::check(&module, self.work_unit.as_deref())?;
        let (module, widths) = widths::take_report(&module)?;
        match widths {
            Some(report) if self.accept_doubt => console.say(&format!("warning: {report}")),
            Some(report) => {
                bail!("{report}\nCorrect them. If your jobs do not reach them, add --accept-doubt")
            }
            None => {}
        }

        let written = std::fs::write(path, &module);
        if written.is_err() && self.run.is_some() {
            console.say(built_program::HOW_TO_SKIP_THE_BUILD);
        }
        written.with_context(|| format!("cannot write {output}"))?;
        read_module(path, None)?;
        for function in debug_info::mismatched_functions(&module) {
            console.say(&format!(
                "warning: {function} is called with other types than it is defined with, so a task \
                 crashes at that call. Declare it correctly, or include its header."
            ));
        }
        if let Some(warning) = boinc_warning {
            console.say(warning);
        }
        let (size, word) = (
            print::size(module.len() as u64),
            quoted(&output.to_string()),
        );
        let rest = if self.work_unit.is_some() {
            TRY_WITH_WORK_UNITS
        } else {
            TRY_WITH_INPUT
        };
        console.say(&format!(
            "{output} has {size}. Try it: manyhands program run {word} {rest}"
        ));
        Ok(())
    }

    fn run_build(&self, command: &str, console: &Console) -> Result<()> {
        if cfg!(windows) {
            return Err(usage(
                "--run needs a POSIX shell: use it in WSL, or on Linux or macOS",
            ));
        }
        let zig = Zig::find()?;
        console.say(COMPILING);
        let data = std::path::absolute(self.data.directory()?)?;
        build_system::run(command, self.work_unit.as_deref(), zig, &data)
    }

    /// Returns the module.
    fn compile_files(&self, console: &Console) -> Result<Vec<u8>> {
        let sources = self.files.iter().map(|file| Source::of(file));
        match sources.collect::<Result<Vec<_>>>()?.as_slice() {
            [Source::Cargo(_)] if self.work_unit.is_some() => {
                Err(usage("--work-unit is only for C and C++"))
            }
            [Source::Cargo(manifest)] => {
                let built = cargo::build(manifest, &self.flags, self.rustflags.as_deref())?;
                Ok(std::fs::read(built)?)
            }
            sources if sources.iter().any(|one| matches!(one, Source::Cargo(_))) => {
                Err(usage("give a Cargo project without other files"))
            }
            _ => {
                let (zig, data) = (Zig::find()?, self.data.directory()?);
                console.say(COMPILING);
                let work_unit = self.work_unit.as_deref();
                c_toolchain::build_files(&self.files, &self.flags, work_unit, zig, &data, console)
            }
        }
    }
}
