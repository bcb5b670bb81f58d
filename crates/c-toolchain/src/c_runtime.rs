//! Compiles C and C++ against `runtime/`, which adds what ordinary tools miss in WASI.
//! The data directory keeps its files, and the libraries that are made of them.

use super::zig::{self, Compilation, Zig};
use anyhow::{Context as _, Result};
use platform::private_file;
use shared::ids::Digest;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

macro_rules! embedded {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/runtime/", $name)))),*]
    };
}

pub(crate) mod boinc;
mod zlib;

const HEADERS: &[(&str, &str)] = embedded![
    "checks.h",
    "include/__typedef_sigset_t.h",
    "include/arpa/inet.h",
    "include/immintrin.h",
    "include/malloc.h",
    "include/omp.h",
    "include/pthread.h",
    "include/signal.h",
    "include/stdio.h",
    "include/stdlib.h",
    "include/sys/resource.h",
    "include/sys/socket.h",
    "include/sys/stat.h",
    "include/time.h",
    "include/unistd.h",
    "renames.h",
    "runtime.h",
];
/// Sources that every module links. They replace symbols of zig's libraries, which the members of
/// an archive would not.
const OBJECTS: &[(&str, &str)] = embedded![
    "clock.c",
    "descriptors.c",
    "input.c",
    "malloc.c",
    "math.c",
    "start.c",
    "tags.s",
    "threads.c",
];
/// Sources of an archive, so that a program may use their names for other things. Functions of
/// different headers should be in different files.
const MEMBERS: &[(&str, &str)] = embedded![
    "boinc.c",
    "boinc_errors.c",
    "conversions.c",
    "files.c",
    "getopt.c",
    "malloc_extensions.c",
    "mmap.c",
    "openmp.c",
    "printf.c",
    "process.c",
    "qsort.c",
    "random.c",
    "signals.c",
    "sockets.c",
    "strerror.c",
    "syslog.c",
    "time.c",
    "times.c",
];
const FOR_LIBCXX: &[(&str, &str)] = embedded!["libcxx_config.h", "libcxx_iostream.cpp"];
/// What a program also links if it can run during a build.
const FOR_BUILDS: &[(&str, &str)] = embedded!["working_directory.c"];
const FOR_WORK_UNITS: &[(&str, &str)] = embedded!["work_unit.c"];
const FILES: [&[(&str, &str)]; 8] = [
    HEADERS,
    OBJECTS,
    MEMBERS,
    FOR_BUILDS,
    FOR_WORK_UNITS,
    FOR_LIBCXX,
    boinc::HEADERS,
    zlib::FILES,
];

/// Flags of every call. With -O2 zig defines NDEBUG, which other compilers do not. LLVM uses the
/// standard encoding of exceptions only on request (wasi-sdk, SetjmpLongjmp.md).
const FLAGS: &str = "-target wasm32-wasi \
    -mcpu=lime1-extended_const+simd128+bulk_memory+reference_types+exception_handling \
    -O2 -g0 -UNDEBUG -Wno-date-time -Wno-deprecated-declarations -Qunused-arguments \
    -fwasm-exceptions -mllvm -wasm-enable-sjlj -mllvm -wasm-use-legacy-eh=false \
    -D_WASI_EMULATED_GETPID -D_WASI_EMULATED_MMAN -D_WASI_EMULATED_PROCESS_CLOCKS \
    -D_WASI_EMULATED_SIGNAL";
/// The stack is as large as that of Linux.
const LINKER_FLAGS: [&str; 1] = ["-Wl,-z,stack-size=8388608"];
/// With builtins the compiler could turn the body of calloc into a call of calloc.
const OWN_FLAGS: &str = "-std=gnu23 -fno-builtin-malloc -fno-builtin-calloc -Wall -Wextra -Werror";
const LIBCXX_FLAGS: &str = "-w -DNDEBUG -D_LIBCPP_BUILDING_LIBRARY -D_LIBCXXABI_BUILDING_LIBRARY \
    -DLIBCXX_BUILDING_LIBCXXABI -DLIBC_NAMESPACE=__llvm_libc_common_utils -D_LIBUNWIND_HIDE_SYMBOLS";

/// Folders of zig with the sources of libc++, and those of them that other sources replace.
const LIBCXX: [&str; 4] = [
    "libcxx/src",
    "libcxx/src/filesystem",
    "libcxx/src/ryu",
    "libcxxabi/src",
];
const NOT_OF_LIBCXX: [&str; 3] = [
    "cxa_noexception.cpp",
    "iostream.cpp",
    "stdlib_new_delete.cpp",
];

/// The versions of SSE: flag, macro and header. Each includes those before it.
const SSE: [(&str, &str, &str); 6] = [
    ("-msse", "-D__SSE__", "xmmintrin.h"),
    ("-msse2", "-D__SSE2__", "emmintrin.h"),
    ("-msse3", "-D__SSE3__", "pmmintrin.h"),
    ("-mssse3", "-D__SSSE3__", "tmmintrin.h"),
    ("-msse4.1", "-D__SSE4_1__", "smmintrin.h"),
    ("-msse4.2", "-D__SSE4_2__", "nmmintrin.h"),
];

#[derive(Debug)]
pub(crate) struct Runtime {
    zig: Zig,
    folder: PathBuf,
    /// Other builds wait for it, so that each library is made once.
    lock: fs::File,
}

impl Runtime {
    /// Hash of all that the runtime's objects depend on.
    pub(crate) fn name(zig_version: &str) -> Digest {
        let recipe = (zig_version, FILES, FLAGS, OWN_FLAGS, zlib::FLAGS);
        Digest::of(format!("{recipe:?}").as_bytes())
    }

    /// Writes the runtime's files into the data directory.
    pub(crate) fn unpack(zig: Zig, data: &Path) -> Result<Self> {
        let name = Self::name(&zig.version).to_string();
        let folder = std::path::absolute(data.join("c-runtime").join(name))?;
        let lock = write_files(&folder);
        let lock = lock.with_context(|| format!("cannot write {}", folder.display()))?;
        Ok(Self { zig, folder, lock })
    }

    pub(crate) fn zig(&self) -> &Zig {
        &self.zig
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Lets other builds go on. Call it after [`Self::libraries`].
    pub(crate) fn unlock(&self) -> Result<()> {
        Ok(self.lock.unlock()?)
    }

    /// The compiler for the user's sources. `flags` are those of an ordinary build.
    pub(crate) fn compiler_for_tool<'a>(
        &self,
        flags: impl Iterator<Item = &'a str>,
        has_cpp: bool,
    ) -> Command {
        let mut compiler = self.compiler(flags.flat_map(translate), has_cpp);
        compiler.arg("-I").arg(self.folder.join("include"));
        // Tools that find no system they know often refuse to compile, as HMMER does.
        compiler.args(["-D__unix__", "-D__unix"]);
        // After LLVM's loop strength reduction, each load from `pointer + constant` needs its own
        // addition. Without it the constant is part of the load, and HMMER is 5 % faster.
        compiler.args(["-mllvm", "-disable-lsr"]);
        // Without this flag, clang warns about each variable or method with one of these names.
        compiler.args(["-Wno-pragmas", "-include"]);
        compiler.arg(self.folder.join("renames.h"));
        if let Some(header) = simde() {
            compiler.arg(format!("-DMANYHANDS_SIMDE=\"{}\"", header.display()));
        }
        compiler
    }

    /// What a module links after its own objects. Makes those files that are missing.
    pub(crate) fn libraries(&self, has_cpp: bool) -> Result<Vec<PathBuf>> {
        let mut libraries = self.own_objects(OBJECTS, OWN_FLAGS)?;
        let archives = [
            ("runtime.a", MEMBERS, OWN_FLAGS),
            ("zlib.a", zlib::FILES, zlib::FLAGS),
        ];
        for (name, files, flags) in archives {
            let archive = self.folder.join(name);
            if !archive.exists() {
                self.archive(&archive, self.own_objects(files, flags)?)?;
            }
            libraries.push(archive);
        }
        if has_cpp {
            libraries.push(self.libcxx()?);
        }
        Ok(libraries)
    }

    /// Like [`Self::libraries`], for a program that can run during a build.
    pub(crate) fn libraries_for_build(&self, has_cpp: bool) -> Result<Vec<PathBuf>> {
        Ok([
            self.own_objects(FOR_BUILDS, OWN_FLAGS)?,
            self.libraries(has_cpp)?,
        ]
        .concat())
    }

    /// Compiles the object that gives a task's input this file name, into `folder`.
    pub(crate) fn work_unit(&self, name: &str, folder: &Path) -> Result<Vec<PathBuf>> {
        let escaped: Vec<_> = name.bytes().map(|byte| format!("\\{byte:03o}")).collect();
        let source = std::iter::once(self.folder.join("work_unit.c"));
        objects(folder, source, |_| {
            let mut compiler = self.own_compiler(OWN_FLAGS);
            compiler.arg(format!("-DWORK_UNIT=\"{}\"", escaped.concat()));
            compiler
        })
    }

    /// `flags` override ours, and their folders are searched first.
    fn compiler<'a>(&self, flags: impl Iterator<Item = &'a str>, has_cpp: bool) -> Command {
        let mut compiler = self.zig.tool("cc");
        compiler
            .args(FLAGS.split(' '))
            .args(LINKER_FLAGS)
            .args(flags);
        if has_cpp {
            compiler
                .arg("-include")
                .arg(self.folder.join("libcxx_config.h"));
            for headers in ["libcxx/include", "libcxxabi/include"] {
                compiler.arg("-I").arg(self.zig.lib.join(headers));
            }
        }
        compiler
    }

    fn own_objects(&self, files: &[(&str, &str)], flags: &str) -> Result<Vec<PathBuf>> {
        let paths = files.iter().map(|(name, _)| self.folder.join(name));
        let sources = paths.filter(|path| path.extension() != Some("h".as_ref()));
        objects(&self.folder, sources, |_| self.own_compiler(flags))
    }

    fn own_compiler(&self, flags: &str) -> Command {
        let mut compiler = self.compiler(flags.split(' '), false);
        compiler.arg("-I").arg(self.folder.join("include"));
        compiler
    }

    fn archive(&self, path: &Path, objects: Vec<PathBuf>) -> Result<()> {
        zig::run(self.zig.tool("ar").arg("rcs").arg(path).args(objects))
    }

    /// zig's own libc++ for WASI has no exceptions, so we compile its sources again. That takes
    /// minutes, so it has a folder of its own, which outlasts changes to the rest of the runtime.
    pub(crate) fn libcxx(&self) -> Result<PathBuf> {
        let recipe = (&self.zig.version, FOR_LIBCXX, FLAGS, LIBCXX_FLAGS);
        let name = Digest::of(format!("{recipe:?}").as_bytes());
        let own = self.folder.with_file_name(format!("libcxx-{name}"));
        let _lock = lock_folder(&own).with_context(|| format!("cannot write {}", own.display()))?;
        let (archive, lib) = (own.join("cxx.a"), &self.zig.lib);
        if archive.exists() {
            return Ok(archive);
        }
        let is_cpp = |path: &Path| path.extension() == Some("cpp".as_ref());
        let mut sources = vec![lib.join("libunwind/src/Unwind-wasm.c")];
        for folder in LIBCXX {
            for entry in fs::read_dir(lib.join(folder)).context("zig has no libc++")? {
                let path = entry?.path();
                if is_cpp(&path) && !NOT_OF_LIBCXX.iter().any(|name| path.ends_with(name)) {
                    sources.push(path);
                }
            }
        }
        sources.sort();
        sources.push(self.folder.join("libcxx_iostream.cpp"));
        let objects = objects(&own, sources.into_iter(), |source| {
            let standard = is_cpp(source).then_some("-std=c++23");
            let mut compiler = self.compiler(LIBCXX_FLAGS.split(' ').chain(standard), true);
            for headers in ["libcxx/src", "libcxx/libc", "libunwind/include"] {
                compiler.arg("-I").arg(lib.join(headers));
            }
            compiler
        })?;
        self.archive(&archive, objects)?;
        Ok(archive)
    }
}

/// Compiles the sources whose objects are not yet in `folder`.
fn objects(
    folder: &Path,
    sources: impl Iterator<Item = PathBuf>,
    compiler: impl Fn(&Path) -> Command,
) -> Result<Vec<PathBuf>> {
    let compilations = sources.map(|source| {
        let name = source.file_name().unwrap_or_default();
        Compilation {
            compiler: compiler(&source),
            object: folder.join(name).with_added_extension("o"),
            source,
        }
    });
    zig::compile_all(compilations.collect())
}

/// Makes a folder, and waits until no other build works in it.
fn lock_folder(folder: &Path) -> std::io::Result<fs::File> {
    private_file::make_folder(folder)?;
    let lock = private_file::open_lock(&folder.join("lock"))?;
    lock.lock()?;
    Ok(lock)
}

/// Writes the files that are missing, and returns the folder's lock.
fn write_files(folder: &Path) -> std::io::Result<fs::File> {
    let lock = lock_folder(folder)?;
    let own = FILES.into_iter().flatten();
    let own = own.map(|(name, text)| (folder.join(name), *text));
    let sse = SSE.into_iter().map(|(_, _, name)| name);
    let sse = sse.chain(["mmintrin.h", "x86intrin.h"]).map(|name| {
        (
            folder.join("include").join(name),
            "#include <immintrin.h>\n",
        )
    });
    for (path, text) in own.chain(sse).filter(|(path, _)| !path.exists()) {
        private_file::make_folder(path.parent().unwrap_or(folder))?;
        private_file::replace(&path, text.as_bytes())?;
    }
    Ok(lock)
}

/// What a flag of an ordinary build means here.
fn translate(flag: &str) -> Vec<&str> {
    match SSE.iter().position(|(name, _, _)| *name == flag) {
        Some(last) => SSE
            .iter()
            .take(last + 1)
            .map(|(_, define, _)| *define)
            .collect(),
        // zig would look for LLVM's library. Our `openmp.c` takes its place.
        None if flag == "-fopenmp" || flag.starts_with("-fopenmp=") => vec!["-Xclang", "-fopenmp"],
        // The runtime always has threads.
        None if flag == "-pthread" => Vec::new(),
        None => vec![flag],
    }
}

/// SIMDe's header for all of SSE, where conda, Homebrew or the system has installed it.
fn simde() -> Option<PathBuf> {
    let conda = std::env::var_os("CONDA_PREFIX").map(PathBuf::from);
    let conda = conda.filter(|prefix| prefix.is_absolute());
    let usual = ["/opt/homebrew", "/usr/local", "/usr"].map(PathBuf::from);
    let prefixes = conda.into_iter().chain(usual);
    let mut headers = prefixes.map(|prefix| prefix.join("include/simde/x86/sse4.2.h"));
    headers.find(|header| header.is_file())
}
