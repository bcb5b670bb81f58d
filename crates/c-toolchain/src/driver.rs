//! Stands in for gcc, both for a list of files and in a tool's own build: compiles and links with
//! zig and our runtime, and never uses a library of this machine.

use super::c_runtime::{Runtime, boinc};
use super::debug_info::{self, MODULE_START};
use super::gcc_flags::{Call, Input, Product};
use super::zig::{self, Zig};
use super::{common_symbols, cpuid, launcher, negative_floats, widths, work_unit};
use anyhow::{Context as _, Result, bail};
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use tempfile::TempDir;
use terminal::failure::unreadable;

/// Variable with the name of a file, to which each missing library or header adds a line. Build
/// systems hide the compiler's messages during their checks.
pub(crate) const MISSING_LIST: &str = "MANYHANDS_MISSING";
/// Values of `-l` for what every module can use.
pub(crate) const BUILT_IN_LIBRARIES: [&str; 19] = [
    "atomic",
    "boinc",
    "boinc_api",
    "boinc_graphics2",
    "c",
    "c++",
    "c++abi",
    "c++fs",
    "dl",
    "gcc",
    "gcc_s",
    "gomp",
    "m",
    "omp",
    "pthread",
    "rt",
    "stdc++",
    "stdc++fs",
    "z",
];
/// Further values of `-l` that zig takes for parts of its C library. A list of files may name them,
/// but a build would conclude that it has these libraries.
const LIBRARIES_OF_ZIG: &str = "crypt resolv setjmp unwind util wasi-emulated-getpid \
    wasi-emulated-mman wasi-emulated-process-clocks wasi-emulated-signal xnet";
pub(crate) const HOW_TO_BUILD_A_LIBRARY: &str = "A module cannot use the libraries of this \
    machine. Build and install the library first, in the folder with its sources, for example with \
    manyhands program build --run './configure && make install'";
/// Folders with the headers of this machine's C library. A user may name them for other headers.
const NATIVE_HEADERS: [&str; 2] = ["/usr/include", "/usr/local/include"];
/// clang refuses code about which gcc 12 only warns. Our own headers use `#include_next`, which
/// `-pedantic` reports.
const AS_LENIENT_AS_GCC: &str = "-Wno-error=implicit-function-declaration -Wno-error=implicit-int \
    -Wno-error=int-conversion -Wno-error=incompatible-pointer-types -Wno-error=c++11-narrowing \
    -Wno-error=incompatible-function-pointer-types -Wno-error=register -Wno-gnu-include-next";
const ARCHIVE_START: &[u8] = b"!<arch>\n";
/// Such an archive has only the paths of its members.
const THIN_ARCHIVE_START: &[u8] = b"!<thin>\n";

/// Who calls the compiler.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Caller {
    /// With a list of files, and flags that are meant for a module.
    User,
    /// A tool's own build, with flags that are meant for this machine.
    Build,
    /// A build that only wants to find out what compiles and links.
    Check,
}

pub(super) struct Driver {
    runtime: Runtime,
    /// Where libraries are installed.
    prefix: PathBuf,
    caller: Caller,
    /// Value of `--work-unit`.
    work_unit: Option<String>,
    scratch: TempDir,
}

impl Driver {
    pub(super) fn new(
        zig: Zig,
        data: &Path,
        caller: Caller,
        work_unit: Option<&str>,
    ) -> Result<Self> {
        Ok(Self {
            runtime: Runtime::unpack(zig, data)?,
            prefix: prefix(data),
            caller,
            work_unit: work_unit.map(str::to_owned),
            scratch: tempfile::tempdir()?,
        })
    }

    /// The module that a call makes. `None` if the compiler has failed, and has said why.
    pub(super) fn module(&self, call: &Call) -> Result<Option<Vec<u8>>> {
        let libraries = self.runtime.libraries(call.has_cpp)?;
        self.runtime.unlock()?;
        self.link(call, &libraries)
    }

    /// Writes what gcc would, and returns whether the call has succeeded. If not, the compiler has
    /// said why.
    pub(super) fn run(&self, call: &Call) -> Result<bool> {
        let is_linked = call.product <= Product::SharedLibrary && !call.inputs.is_empty();
        let libraries = if is_linked {
            self.runtime.libraries_for_build(call.has_cpp)?
        } else {
            Vec::new()
        };
        self.runtime.unlock()?;
        let output = call.output.as_deref();
        let mut stdout = std::io::stdout();
        if let Some(name) = &call.wanted_file {
            writeln!(stdout, "{}", self.path_of_library(name).display())?;
            return Ok(true);
        }
        match call.product {
            // Meson chooses its flags by this answer, and older releases do not know zig's.
            Product::LinkerVersion => writeln!(stdout, "LLD 22.1.0 (compatible with GNU linkers)")?,
            Product::SearchFolders => {
                writeln!(stdout, "libraries: ={}", self.prefix.join("lib").display())?;
            }
            // Questions such as `--version`.
            _ if call.inputs.is_empty() => return run_noting_headers(&mut self.compiler(call)),
            Product::Program => {
                let Some(module) = self.link(call, &libraries)? else {
                    return Ok(false);
                };
                let (path, program) = (output.unwrap_or("a.out"), launcher::wrap(&module)?);
                let written = launcher::write_executable(Path::new(path), &program);
                written.with_context(|| format!("cannot write {path}"))?;
            }
            Product::SharedLibrary => return self.archive(call, output.unwrap_or("a.out")),
            Product::Objects => return self.compile_each(call, "-c", output.map(Path::new)),
            Product::Assembly => return self.compile_each(call, "-S", output.map(Path::new)),
            Product::Text => return self.compile_each(call, "-E", output.map(Path::new)),
            // zig fails if the compiler writes no file.
            Product::Nothing => return self.compile_each(call, "-c", Some(&self.scratch("a.o"))),
        }
        Ok(true)
    }

    /// Like gcc, answers with the bare name if there is no such file.
    fn path_of_library(&self, name: &str) -> PathBuf {
        let folders = [self.prefix.as_path(), self.runtime.folder()];
        let paths = folders.map(|folder| folder.join("lib").join(name));
        let found = paths.into_iter().find(|path| path.is_file());
        found.unwrap_or_else(|| name.into())
    }

    fn scratch(&self, name: &str) -> PathBuf {
        self.scratch.path().join(name)
    }

    fn compiler(&self, call: &Call) -> Command {
        // As a system folder, that of the runtime would be searched after zig's.
        let own = self.runtime.folder().join("include");
        let folders = call.header_folders.iter().filter(|(_, folder)| {
            let folder = Path::new(folder);
            let is_native = NATIVE_HEADERS.map(Path::new).contains(&folder);
            folder != own && (!is_native || self.caller == Caller::User)
        });
        let flags = AS_LENIENT_AS_GCC
            .split(' ')
            .chain(folders.flat_map(|(flag, folder)| [*flag, folder.as_str()]))
            .chain(call.flags.iter().flatten().map(String::as_str));
        let mut compiler = self.runtime.compiler_for_tool(flags, call.has_cpp);
        compiler.arg("-isystem").arg(self.prefix.join("include"));
        for folder in boinc::header_folders(self.runtime.folder(), call) {
            compiler.arg("-idirafter").arg(folder);
        }
        if self.caller == Caller::Check {
            let header = self.runtime.folder().join("checks.h");
            compiler.arg("-include").arg(header);
        }
        compiler
    }

    /// One call for each source, because zig would join several into one object.
    fn compile_each(&self, call: &Call, stage: &str, output: Option<&Path>) -> Result<bool> {
        let sources: Vec<_> = call.inputs.iter().filter_map(source_args).collect();
        match sources.len() {
            0 => bail!("there is no source file to compile"),
            2.. if call.output.is_some() => bail!("-o cannot be used with several source files"),
            _ => {}
        }
        let mut has_succeeded = true;
        for source in sources {
            if stage == "-c" {
                let name = Path::new(path_of(&source)).with_extension("o");
                let usual = Path::new(name.file_name().unwrap_or_default());
                has_succeeded &= self.compile_object(call, &source, output.unwrap_or(usual))?;
                continue;
            }
            let mut compiler = self.compiler(call);
            compiler.arg(stage).args(source);
            if let Some(output) = output {
                compiler.arg("-o").arg(output);
            }
            has_succeeded &= self.compile(&mut compiler, self.scratch.path())?.is_some();
        }
        Ok(has_succeeded)
    }

    /// Compiles a source, and does so again if [`negative_floats`] or [`common_symbols`] has to
    /// change its code. A separate run finds its [`widths`], so the build's warnings stay as they are.
    fn compile_object(&self, call: &Call, source: &[&str], object: &Path) -> Result<bool> {
        // Other sources are compiled at the same time.
        let folder = tempfile::tempdir()?;
        let mut compiler = self.compiler(call);
        compiler.arg("-c").args(source).arg("-o").arg(object);
        let Some(remapping) = self.compile(&mut compiler, folder.path())? else {
            return Ok(false);
        };
        let path = Path::new(path_of(source));
        let is_assembly = path
            .extension()
            .is_some_and(|ending| ending.eq_ignore_ascii_case("s"))
            || source.contains(&"assembler")
            || source.contains(&"assembler-with-cpp");
        // Standard input cannot be read twice.
        if !path.is_file() || !object.is_file() || is_assembly {
            return Ok(true);
        }
        // The warnings and the rules for Make have been written.
        let is_for_make = |flag: &String| flag.starts_with("-M") || flag.starts_with("-Wp,-M");
        let mut again = call.clone();
        again
            .flags
            .retain(|flag| !flag.first().is_some_and(is_for_make));
        let remapping = remapping.iter().map(String::as_str);
        let source: Vec<&str> = remapping.chain(source.iter().copied()).collect();
        let may_change =
            call.has_common_symbols || negative_floats::may_convert(&fs::read(object)?);
        if may_change && !self.change_code(&again, &source, object, folder.path())? {
            return Ok(false);
        }
        if self.caller != Caller::Check {
            again
                .flags
                .retain(|flag| !widths::affects_warnings(&flag.concat()));
            let mut compiler = self.compiler(&again);
            compiler.args(widths::FLAGS.split(' ')).args(source);
            compiler.arg("-o").arg(folder.path().join("unused.s"));
            let ran = compiler.output().context("cannot start zig")?;
            widths::record(&String::from_utf8_lossy(&ran.stderr), object)?;
        }
        Ok(true)
    }

    /// Replaces the object if its code needs a change. Returns whether the compiler has succeeded.
    fn change_code(
        &self,
        call: &Call,
        source: &[&str],
        object: &Path,
        folder: &Path,
    ) -> Result<bool> {
        let mut again = call.clone();
        again.flags.push(vec!["-w".to_owned()]);
        let code = folder.join("code.ll");
        let mut compiler = self.compiler(&again);
        compiler.args(["-S", "-emit-llvm", "-Xclang", "-disable-llvm-passes"]);
        compiler.args(call.has_common_symbols.then_some("-fcommon"));
        compiler.args(source).arg("-o").arg(&code);
        if !run_noting_headers(&mut compiler)? {
            return Ok(false);
        }
        let original = fs::read_to_string(&code)?;
        let changed = common_symbols::make_weak(&negative_floats::wrap(&original));
        if changed == original {
            return Ok(true);
        }
        fs::write(&code, changed)?;
        let mut compiler = self.compiler(&again);
        run_noting_headers(compiler.arg("-c").arg(code).arg("-o").arg(object))
    }

    /// Runs the compiler. If it refuses `cpuid`, it runs again with copies of the files, made in
    /// `folder`, that do without. A check is not helped, because it would conclude that all
    /// assembly works. Returns the flags that select the copies, or `None` after a failure.
    fn compile(&self, compiler: &mut Command, folder: &Path) -> Result<Option<Vec<String>>> {
        let (ran, mut remapping) = (start(compiler)?, Vec::new());
        if ran.status.success() || self.caller == Caller::Check {
            return Ok(report(&ran)?.then_some(remapping));
        }
        let messages = String::from_utf8_lossy(&ran.stderr);
        for (number, path) in cpuid::suspects(&messages).into_iter().enumerate() {
            // Each byte becomes one character, so that any encoding survives.
            let bytes = fs::read(path).unwrap_or_default();
            let source: String = bytes.into_iter().map(char::from).collect();
            if let Some(replaced) = cpuid::replace(&source) {
                let bytes = replaced.chars().filter_map(|byte| u8::try_from(byte).ok());
                let copy = folder.join(format!("cpuid-{number}"));
                fs::write(&copy, bytes.collect::<Vec<_>>())?;
                // clang reads the second file in place of the first (`remap_file` in Options.td).
                remapping.extend(["-Xclang", "-remap-file", "-Xclang"].map(str::to_owned));
                remapping.push(format!("{path};{}", copy.display()));
            }
        }
        let has_succeeded = if remapping.is_empty() {
            report(&ran)?
        } else {
            run_noting_headers(compiler.args(&remapping))?
        };
        Ok(has_succeeded.then_some(remapping))
    }

    /// Compiles the sources and finds the libraries. Returns the objects and archives, with the
    /// linker's flags in their places, or `None` if the compiler has failed.
    fn objects(&self, call: &Call) -> Result<Option<Vec<Input>>> {
        let (mut objects, mut sources) = (Vec::new(), Vec::new());
        for (number, input) in call.inputs.iter().enumerate() {
            if let Some(source) = source_args(input) {
                let object = self.scratch(&format!("{number}.o"));
                sources.push((source, object.clone()));
                objects.push(Input::File(object));
            } else if matches!(input, Input::LinkerFlag(_)) {
                objects.push(input.clone());
            } else {
                objects.extend(self.binary(call, number, input)?.map(Input::File));
            }
        }
        let has_succeeded = AtomicBool::new(true);
        zig::on_all_cores(sources, |(source, object)| {
            if !self.compile_object(call, &source, &object)? {
                has_succeeded.store(false, Ordering::Relaxed);
            }
            Ok(())
        })?;
        Ok(has_succeeded.into_inner().then_some(objects))
    }

    /// Returns the module, or `None` if the compiler has failed.
    fn link(&self, call: &Call, libraries: &[PathBuf]) -> Result<Option<Vec<u8>>> {
        let Some(objects) = self.objects(call)? else {
            return Ok(None);
        };
        // zig would compile its libraries again for flags such as -Os and -fomit-frame-pointer.
        // A sanitizer needs its library.
        let is_for_code = |flag: &String| {
            (flag.starts_with("-f") || flag.starts_with("-O")) && !flag.starts_with("-fsanitize")
        };
        let flags = call.flags.iter();
        let flags = flags.filter(|flag| !flag.first().is_some_and(is_for_code));
        let flags = flags.flatten().map(String::as_str);
        let mut compiler = self.runtime.compiler_for_tool(flags, false);
        for object in objects {
            if let Input::File(path) = object {
                compiler.arg(path);
            } else if let Input::LinkerFlag(flag) = object {
                compiler.arg(flag);
            }
        }
        if let Some(name) = &self.work_unit {
            compiler.args(self.runtime.work_unit(name, self.scratch.path())?);
        }
        // The module contains the name of this file.
        let linked = self.scratch("tool.wasm");
        if !run_noting_headers(compiler.args(libraries).arg("-o").arg(&linked))? {
            return Ok(None);
        }
        let module = debug_info::remove(&fs::read(linked)?).context("zig has made no module")?;
        Ok(Some(work_unit::record(module, self.work_unit.as_deref())))
    }

    /// A module cannot load a shared library, so it becomes an archive under the same name. The
    /// archive also has the libraries that it needs, because its users do not name those.
    fn archive(&self, call: &Call, output: &str) -> Result<bool> {
        let Some(objects) = self.objects(call)? else {
            return Ok(false);
        };
        let archive = self.scratch("shared.a");
        let mut archiver = self.runtime.zig().tool("ar");
        // `L` adds the members of an archive instead of the archive (llvm-ar's manual).
        archiver.arg("qcsL").arg(&archive);
        for object in objects {
            if let Input::File(path) = object {
                archiver.arg(path);
            }
        }
        if call.has_cpp {
            archiver.arg(self.runtime.libcxx()?);
        }
        if !archiver.status().context("cannot start zig")?.success() {
            return Ok(false);
        }
        fs::write(output, fs::read(archive)?).with_context(|| format!("cannot write {output}"))?;
        Ok(true)
    }

    /// The object or archive that an input stands for, if any.
    fn binary(&self, call: &Call, number: usize, input: &Input) -> Result<Option<PathBuf>> {
        let path = match input {
            Input::File(path) => path.clone(),
            Input::Library(name) => match self.find_library(call, name) {
                Some(path) => path,
                None if self.is_built_in(name) => return Ok(None),
                None => {
                    note_missing(&format!("-l{name}"));
                    bail!("cannot find the library -l{name}. {HOW_TO_BUILD_A_LIBRARY}");
                }
            },
            Input::Source { .. } | Input::LinkerFlag(_) => return Ok(None),
        };
        let bytes = fs::read(&path).map_err(|error| unreadable(&path, &error))?;
        let Some(ending) = ending_for(&bytes) else {
            bail!(
                "{} was not compiled for WebAssembly. If an earlier build has left it, remove it \
                 (make clean). {HOW_TO_BUILD_A_LIBRARY}",
                path.display()
            );
        };
        if path.extension() == Some(ending.as_ref()) {
            return Ok(Some(path));
        }
        // zig goes by the ending.
        let copy = self.scratch(&format!("{number}.{ending}"));
        fs::write(&copy, bytes)?;
        Ok(Some(copy))
    }

    fn is_built_in(&self, library: &str) -> bool {
        let is_of_zig = LIBRARIES_OF_ZIG.split(' ').any(|name| name == library);
        BUILT_IN_LIBRARIES.contains(&library) || is_of_zig && self.caller == Caller::User
    }

    /// Passes over libraries for this machine, as GNU ld does with those for other processors.
    fn find_library(&self, call: &Call, name: &str) -> Option<PathBuf> {
        let names = match name.strip_prefix(':') {
            Some(exact) => vec![exact.to_owned()],
            None => vec![format!("lib{name}.a"), format!("lib{name}.so")],
        };
        let installed = self.prefix.join("lib");
        let folders = call.library_folders.iter().chain([&installed]);
        let mut paths = folders.flat_map(|folder| names.iter().map(|name| folder.join(name)));
        paths.find(|path| fs::read(path).is_ok_and(|bytes| ending_for(&bytes).is_some()))
    }
}

fn source_args(input: &Input) -> Option<Vec<&str>> {
    let Input::Source { path, language } = input else {
        return None;
    };
    Some(match language {
        Some(language) => vec!["-x", language, path, "-x", "none"],
        None => vec![path],
    })
}

/// The path in the result of [`source_args`].
fn path_of<'a>(source: &[&'a str]) -> &'a str {
    match *source {
        [path] | [_, _, path, ..] => path,
        _ => "",
    }
}

/// The usual ending of an object or archive for WebAssembly. `None` for all other files.
fn ending_for(bytes: &[u8]) -> Option<&'static str> {
    let has_module = |members: &[u8]| {
        let mut places = members.windows(MODULE_START.len());
        members.is_empty() || places.any(|place| place == MODULE_START)
    };
    let is_archive = bytes.strip_prefix(ARCHIVE_START).is_some_and(has_module);
    if is_archive || bytes.starts_with(THIN_ARCHIVE_START) {
        return Some("a");
    }
    bytes.starts_with(MODULE_START).then_some("o")
}

/// Runs the compiler, passes on its messages, and returns whether it has succeeded.
fn run_noting_headers(compiler: &mut Command) -> Result<bool> {
    report(&start(compiler)?)
}

fn start(compiler: &mut Command) -> Result<Output> {
    let compiler = compiler.stdin(Stdio::inherit()).stdout(Stdio::inherit());
    compiler.output().context("cannot start zig")
}

fn report(ran: &Output) -> Result<bool> {
    std::io::stderr().write_all(&ran.stderr)?;
    for line in String::from_utf8_lossy(&ran.stderr).lines() {
        let before = line.split_once("' file not found");
        // Autoconf includes this one to see the compiler fail.
        if let Some((_, header)) = before.and_then(|(before, _)| before.rsplit_once('\''))
            && header != "ac_nonexistent.h"
        {
            note_missing(header);
        }
    }
    Ok(ran.status.success())
}

fn note_missing(name: &str) {
    let list = std::env::var_os(MISSING_LIST);
    let list = list.and_then(|list| fs::File::options().append(true).open(list).ok());
    // The list only improves a message, so a failure does not matter.
    if let Some(mut list) = list {
        let _ = list.write_all(format!("{name}\n").as_bytes());
    }
}

/// The folder into which builds install libraries, and where later builds find them.
pub(super) fn prefix(data: &Path) -> PathBuf {
    data.join("c-libraries")
}
