//! Reads a command line that was written for gcc on Linux, and drops the flags that mean nothing
//! for a module. The compiler gets all other flags, and refuses those that it cannot honour.

use anyhow::Result;
use std::path::{Path, PathBuf};
use terminal::failure::{unreadable, usage};

/// In these lists, a final `*` stands for any text.
///
/// Flags for the processor, for debugging and hardening, and for the kinds of native executables.
/// Without optimisation, zig would build its libraries again, with a sanitizer.
const DROPPED: &str = "-march=* -mtune=* -mcpu=* -m32 -m64 -mfpmath=* -mpc64 -mpopcnt -mmmx \
    -mno-avx* -mno-sse* -mno-omit-leaf-frame-pointer -mcmodel=* -O0 -Og -g -g0 -g1 -g2 -g3 -ggdb* \
    -gdwarf* -gsplit-dwarf -s -pipe -flto* -fno-fat-lto-objects -ffat-lto-objects \
    -fuse-linker-plugin -fuse-ld=* -fwhole-program -fipa-* -fstack-protector* \
    -fstack-clash-protection -fcf-protection* -fno-plt -fPIC -fpic -fPIE -fpie -pie -no-pie \
    -rdynamic -static -static-pie -static-libgcc -static-libstdc++ -stdlib=*";
/// Flags that allow other floating-point results. clang uses that freedom differently from gcc,
/// with which the tool was tested, and MUSCLE then orders its sequences differently.
const FAST_MATH: &str = "-ffast-math -funsafe-math-optimizations -fassociative-math \
    -freciprocal-math -ffinite-math-only -fno-signed-zeros";
/// Flags of the linker for dynamic linking, stripping and the order of archives, which does not
/// matter to wasm-ld.
const DROPPED_FOR_LINKER: &str = "--as-needed --no-as-needed --start-group --end-group -( -) \
    --no-undefined --allow-shlib-undefined --export-dynamic -export-dynamic -E -B* -static -s -S \
    -x --strip-* -O* -v --enable-new-dtags --disable-new-dtags --build-id* --hash-style=* \
    --sort-common --warn-common --push-state --pop-state --dependency-file=* -rpath=* \
    -rpath-link=* -soname=* --version-script=* --exclude-libs=*";
/// The same, with a value in the next word. `-z stack-size=…` is kept.
const DROPPED_FOR_LINKER_WITH_VALUE: &str = "-z -R -h -rpath --rpath -rpath-link -soname --soname \
    --version-script -version-script --exclude-libs";
/// Flags for the compiler whose value is the next word.
const WITH_VALUE: &str = "-D -U -MF -MT -MQ -include -imacros -iquote -idirafter -u --param -mllvm \
    -Xclang -Xpreprocessor -e -target -isysroot --sysroot";
const CPP_ENDINGS: [&str; 7] = ["C", "c++", "cc", "cp", "cpp", "cxx", "ii"];
const OTHER_SOURCE_ENDINGS: [&str; 7] = ["c", "h", "hh", "hpp", "i", "s", "S"];
/// Names of files and folders that only checks use: those of Autoconf (`ac_compile` in `c.m4`), the
/// targets of CMake's `try_compile`, and Meson's `Environment.scratch_dir`.
const CHECK_NAMES: &str = "conftest.* cmTC_* meson-private";

/// What a call makes. If it has several flags, the last variant counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Product {
    #[default]
    Program,
    SharedLibrary,
    Objects,
    Assembly,
    /// `-fsyntax-only`
    Nothing,
    /// Preprocessed text, or a rule for Make.
    Text,
    LinkerVersion,
    SearchFolders,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Input {
    Source {
        path: String,
        /// Value of `-x`.
        language: Option<String>,
    },
    /// An object or a library.
    File(PathBuf),
    /// Value of `-l`.
    Library(String),
    /// It keeps its place, which matters for `--whole-archive`.
    LinkerFlag(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Call {
    pub(super) product: Product,
    pub(super) has_cpp: bool,
    /// `-fcommon`
    pub(super) has_common_symbols: bool,
    pub(super) output: Option<String>,
    /// Value of `-print-file-name`.
    pub(super) wanted_file: Option<String>,
    pub(super) inputs: Vec<Input>,
    /// Values of `-I` and `-isystem`, each with its flag.
    pub(super) header_folders: Vec<(&'static str, String)>,
    /// Values of `-L`.
    pub(super) library_folders: Vec<PathBuf>,
    /// All other flags, each with its value if that is a word of its own.
    pub(super) flags: Vec<Vec<String>>,
    /// The flags that are left out, for a message.
    pub(super) dropped: Vec<String>,
}

/// Replaces each `@FILE` with the words in that file. CMake and Meson pass long lists this way.
pub(super) fn expand(args: &[String]) -> Result<Vec<String>> {
    let mut expanded = Vec::new();
    for arg in args {
        match arg.strip_prefix('@').map(Path::new) {
            Some(file) if file.is_file() => {
                let text = std::fs::read_to_string(file);
                expanded.extend(words_of(&text.map_err(|error| unreadable(file, &error))?));
            }
            _ => expanded.push(arg.clone()),
        }
    }
    Ok(expanded)
}

/// Splits a response file as gcc does (`@file` in "Overall Options" of its manual).
fn words_of(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => word.get_or_insert_default().extend(letters.next()),
            _ if quote == Some(letter) => quote = None,
            '"' | '\'' if quote.is_none() => {
                word.get_or_insert_default();
                quote = Some(letter);
            }
            _ if quote.is_none() && letter.is_ascii_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    words
}

/// `is_cpp` says that the compiler was called as `g++`, which also takes `.c` files for C++.
pub(super) fn parse(args: &[String], is_cpp: bool) -> Result<Call> {
    let mut call = Call {
        has_cpp: is_cpp,
        ..Call::default()
    };
    let (mut language, mut linker_flag) = (None, None);
    let mut args = args.iter().map(String::as_str);
    while let Some(arg) = args.next() {
        let mut value = |joined: &str| match joined {
            "" => args
                .next()
                .map(str::to_owned)
                .ok_or_else(|| usage(format!("{arg} needs a value"))),
            _ => Ok(joined.to_owned()),
        };
        if let Some(product) = product_of(arg) {
            call.product = call.product.max(product);
            if product == Product::Text {
                call.flags.push(vec![arg.to_owned()]);
            }
        } else if let Some(name) = wanted_file(arg) {
            call.wanted_file = Some(name.to_owned());
        } else if arg == "-r" {
            return Err(usage("objects cannot be joined with -r: use ar"));
        } else if arg == "-Xlinker" {
            call.add_linker_word(&value("")?, &mut linker_flag);
        } else if let Some(words) = arg.strip_prefix("-Wl,") {
            for word in words.split(',') {
                call.add_linker_word(word, &mut linker_flag);
            }
        } else if let Some((flag, joined)) = split_flag(arg) {
            let value = value(joined)?;
            match flag {
                "-o" => call.output = Some(value),
                "-l" => call.add_library(value),
                "-L" => call.library_folders.push(value.into()),
                "-x" => language = (value != "none").then_some(value),
                "-z" => call.add_linker_pair(flag, &value),
                _ => call.header_folders.push((flag, value)),
            }
        } else if is_in(WITH_VALUE, arg) {
            call.flags.push(vec![arg.to_owned(), value("")?]);
        } else if arg == "-" || !arg.starts_with(['-', '@']) {
            call.add_file(arg, language.as_deref(), is_cpp);
        } else if matches!(arg, "-fcommon" | "-fno-common") {
            call.has_common_symbols = arg == "-fcommon";
        } else if arg == "-Ofast" {
            // It stands for -O3 with -ffast-math.
            call.flags.push(vec!["-O3".to_owned()]);
            call.dropped.push("-Ofast (replaced by -O3)".to_owned());
        } else if is_in(DROPPED, arg) || is_in(FAST_MATH, arg) {
            call.dropped.push(arg.to_owned());
        } else {
            call.flags.push(vec![arg.to_owned()]);
        }
    }
    Ok(call)
}

fn product_of(flag: &str) -> Option<Product> {
    Some(match flag {
        "-shared" => Product::SharedLibrary,
        "-c" => Product::Objects,
        "-S" => Product::Assembly,
        "-fsyntax-only" => Product::Nothing,
        "-E" | "-M" | "-MM" => Product::Text,
        "-Wl,--version" => Product::LinkerVersion,
        "-print-search-dirs" | "--print-search-dirs" => Product::SearchFolders,
        _ => return None,
    })
}

fn wanted_file(flag: &str) -> Option<&str> {
    let flags = ["-print-file-name=", "--print-file-name="];
    flags.into_iter().find_map(|start| flag.strip_prefix(start))
}

/// A flag that the driver handles itself, and the value that is joined to it.
fn split_flag(arg: &str) -> Option<(&'static str, &str)> {
    let mut flags = ["-o", "-l", "-L", "-x", "-z", "-I", "-isystem"].into_iter();
    flags.find_map(|flag| Some((flag, arg.strip_prefix(flag)?)))
}

fn is_in(list: &str, flag: &str) -> bool {
    list.split(' ').any(|entry| match entry.strip_suffix('*') {
        Some(start) => flag.starts_with(start),
        None => flag == entry,
    })
}

impl Call {
    /// Whether a build system only wants to find out what compiles and links.
    pub(super) fn is_check(&self) -> bool {
        let sources = self.inputs.iter().filter_map(|input| match input {
            Input::Source { path, .. } => Some(path),
            _ => None,
        });
        let mut names = sources.chain(&self.output).flat_map(|path| path.split('/'));
        names.any(|name| is_in(CHECK_NAMES, name))
    }

    fn add_file(&mut self, path: &str, language: Option<&str>, is_cpp: bool) {
        let ending = Path::new(path)
            .extension()
            .and_then(|ending| ending.to_str());
        let ending = ending.unwrap_or_default();
        let language = match language {
            None if CPP_ENDINGS.contains(&ending) || is_cpp && ending == "c" => Some("c++"),
            // gcc preprocesses standard input as C.
            None if path == "-" => Some(if is_cpp { "c++" } else { "c" }),
            None if !OTHER_SOURCE_ENDINGS.contains(&ending) => {
                self.has_cpp |= Path::new(path).ends_with("libstdc++.a");
                return self.inputs.push(Input::File(path.into()));
            }
            language => language,
        };
        self.has_cpp |= language.is_some_and(|language| language.starts_with("c++"));
        self.inputs.push(Input::Source {
            path: path.to_owned(),
            language: language.map(str::to_owned),
        });
    }

    fn add_library(&mut self, name: String) {
        self.has_cpp |= matches!(name.as_str(), "stdc++" | "c++");
        self.inputs.push(Input::Library(name));
    }

    /// `waiting` is the flag whose value this word is, and is set for the next word.
    fn add_linker_word(&mut self, word: &str, waiting: &mut Option<String>) {
        if let Some(flag) = waiting.take() {
            return self.add_linker_pair(&flag, word);
        }
        match split_flag(word) {
            _ if word.is_empty() => {}
            _ if is_in(DROPPED_FOR_LINKER, word) => self.dropped.push(format!("-Wl,{word}")),
            _ if is_in(DROPPED_FOR_LINKER_WITH_VALUE, word) => *waiting = Some(word.to_owned()),
            Some(("-l", name)) => self.add_library(name.to_owned()),
            Some(("-L", folder)) => self.library_folders.push(folder.into()),
            _ if Path::new(word).is_file() => self.inputs.push(Input::File(word.into())),
            _ => self.inputs.push(Input::LinkerFlag(format!("-Wl,{word}"))),
        }
    }

    /// `flag` is one of [`DROPPED_FOR_LINKER_WITH_VALUE`].
    fn add_linker_pair(&mut self, flag: &str, value: &str) {
        let pair = format!("-Wl,{flag},{value}");
        if pair.starts_with("-Wl,-z,stack-size=") {
            self.inputs.push(Input::LinkerFlag(pair));
        } else {
            self.dropped.push(pair);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(line: &str, is_cpp: bool) -> Call {
        let args: Vec<_> = line.split(' ').map(str::to_owned).collect();
        parse(&args, is_cpp).unwrap()
    }

    #[test]
    fn flags_for_native_programs_are_dropped_and_others_are_kept() {
        let line = "-march=native -O3 -g -static -fPIC -mavx2 -MT -g -D X -c -I inc -oa.o a.c";
        let call = call(line, false);
        assert_eq!(
            call.flags.concat(),
            ["-O3", "-mavx2", "-MT", "-g", "-D", "X"]
        );
        assert_eq!(call.dropped, ["-march=native", "-g", "-static", "-fPIC"]);
        assert_eq!(call.header_folders, [("-I", "inc".to_owned())]);
        assert_eq!(call.output.as_deref(), Some("a.o"));
        assert_eq!((call.product, call.has_cpp), (Product::Objects, false));
    }

    #[test]
    fn floating_point_results_are_not_left_to_the_compiler() {
        let line = "-Ofast -ffast-math -ffinite-math-only -fno-math-errno -c a.c";
        assert_eq!(call(line, false).flags.concat(), ["-O3", "-fno-math-errno"]);
    }

    #[test]
    fn a_linker_flag_is_dropped_with_its_value_and_others_keep_their_place() {
        let line = "-Wl,-rpath -Wl,/lib -Wl,-z,relro,--whole-archive a.a -Xlinker -soname \
            -Xlinker x.so -l gsl -Wl,-lm";
        let inputs = [
            Input::LinkerFlag("-Wl,--whole-archive".into()),
            Input::File("a.a".into()),
            Input::Library("gsl".into()),
            Input::Library("m".into()),
        ];
        assert_eq!(call(line, false).inputs, inputs);
    }

    #[test]
    fn the_size_of_the_stack_reaches_the_linker_in_each_spelling() {
        for line in [
            "-Wl,-z,now,-z,stack-size=65536",
            "-z now -z stack-size=65536",
            "-Wl,-z,now -Xlinker -z -Xlinker stack-size=65536",
        ] {
            let call = call(line, false);
            let kept = Input::LinkerFlag("-Wl,-z,stack-size=65536".into());
            assert_eq!(call.inputs, [kept], "{line}");
            assert_eq!(call.dropped, ["-Wl,-z,now"], "{line}");
        }
    }

    #[test]
    fn checks_are_told_from_the_programs_of_a_project() {
        for (line, is_check) in [
            ("-o conftest conftest.cpp", true),
            ("-o CMakeFiles/cmTC_52601.dir/a.c.o -c /src/a.c", true),
            ("/src/a.c -o /b/meson-private/tmp1/output.exe", true),
            ("-o CMakeFiles/tool.dir/a.c.o -c /src/a.c", false),
            ("-o conftests conftests.c", false),
        ] {
            assert_eq!(call(line, false).is_check(), is_check, "{line}");
        }
    }

    #[test]
    fn a_response_file_has_quotes_and_backslashes() {
        let words = words_of("a.o  'b c.o'\n-DX=\\\"d\\ e\\\" \"it's\" ''");
        assert_eq!(words, ["a.o", "b c.o", "-DX=\"d e\"", "it's", ""]);
    }

    #[test]
    fn cpp_is_recognised_as_gcc_does() {
        for line in [
            "a.cc",
            "-x c++ a.txt",
            "a.o -lstdc++",
            "a.o lib/libstdc++.a",
        ] {
            assert!(call(line, false).has_cpp, "{line}");
        }
        let source = Input::Source {
            path: "a.c".into(),
            language: Some("c++".into()),
        };
        assert_eq!(call("a.c", true).inputs, [source]);
        assert_eq!(call("-E -c a.c", false).product, Product::Text);
    }
}
