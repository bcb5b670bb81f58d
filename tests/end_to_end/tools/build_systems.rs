//! `program build --run`, with the real build systems. All of them build `build/project`.

use std::fs;
use std::path::PathBuf;
use tests::command_line::{CommandLine, words};

/// What the project's tool prints if every check of its build has got a true answer.
const TRUE_ANSWERS: &str = "generated, long has 4 bytes, 42, strdup, zlib\n";

fn user_with_project() -> CommandLine {
    let user = CommandLine::default();
    let project = tests::workspace().join("tests/end_to_end/tools/build/project");
    for entry in fs::read_dir(project).expect("the project is in the repository") {
        let entry = entry.expect("it can be listed");
        fs::copy(entry.path(), user.home().join(entry.file_name())).expect("it can be copied");
    }
    user
}

/// Returns the messages, as an error if the build has failed. The runtime outlasts the test.
fn build(user: &CommandLine, command: &str, from: Option<&str>) -> Result<String, String> {
    let options = from.map(|from| ["--from", from, "--output", "tool.wasm"]);
    build_with(user, command, options.as_slice().as_flattened())
}

fn build_with(user: &CommandLine, command: &str, options: &[&str]) -> Result<String, String> {
    let data = PathBuf::from(tests::prepared("MANYHANDS_EXAMPLES")).join("data");
    let mut build = user.command(&["program", "build", "--run", command]);
    build.args(options);
    build.envs(std::env::vars_os()).env("MANYHANDS_DATA", data);
    let ran = build.output().expect("manyhands starts");
    let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    if ran.status.success() {
        Ok(said)
    } else {
        Err(said)
    }
}

fn build_and_run(user: &CommandLine, command: &str, from: &str) -> String {
    if let Err(said) = build(user, command, Some(from)) {
        panic!("{said}");
    }
    let ran = user.run(&["program", "run", "tool.wasm", "--input", "words.txt"]);
    ran.ended(0).text().to_owned()
}

#[test]
fn a_makefile_that_names_gcc_runs_its_generator_and_keeps_the_names_of_functions() {
    let user = user_with_project();
    assert_eq!(
        build_and_run(&user, "make -f plain.mk", "tool"),
        TRUE_ANSWERS
    );
    let module = user.read("tool.wasm");
    let module = String::from_utf8_lossy(&module);
    assert!(module.contains("\x05twice") && !module.contains(".debug_info"));
}

#[test]
fn code_that_needs_a_long_of_64_bits_is_refused_however_the_build_hides_warnings() {
    let user = CommandLine::default();
    user.file("fold.h", "#define FOLD(x) (x | x >> 32)");
    let source = r#"#include <stdint.h>
        #include <stdio.h>
        #include "fold.h"
        int wide(int64_t count, size_t size) {
            printf("%ld\n", count);
            printf("%llu\n", size);
            unsigned long hash = 0xcbf29ce484222325UL;
            count = 8L * 1024 * 1024 * 1024;
            size = FOLD(size);
            // These work as they do with gcc.
            printf("%d %llu\n", size, count);
            uint32_t low = 0xcbf29ce484222325UL;
            return sizeof size > 4 ? size >> 32 : hash + low;
        }"#;
    user.file("wide.c", source);
    let main = "int wide(long long, unsigned long); int main(void) { return wide(1, 2); }";
    user.file("main.c", main);
    user.file("other.c", "int main(void) { return 0; }");
    for command in [
        "cc -Werror -Wno-everything wide.c main.c 2> log && ! test -s log",
        "cc -w -c wide.c 2> /dev/null && ar rc wide.a wide.o && cc main.c wide.a",
        "cc main.c wide.a",
    ] {
        let said = build(&user, command, Some("a.out")).unwrap_err();
        let places = said.lines().filter_map(|line| line.strip_prefix("    "));
        let expected = ["wide.c:7, 8", "wide.c:5, 6", "fold.h:1", "wide.c:9"];
        assert!(places.eq(expected), "{command}: {said}");
    }
    let accepting = words("--from a.out --output tool.wasm --accept-doubt");
    build_with(&user, "true", &accepting).unwrap();
    let module = user.read("tool.wasm");
    assert!(!String::from_utf8_lossy(&module).contains("fold.h"));
    let said = build(&user, "cc other.c wide.a", Some("a.out")).unwrap();
    assert!(!said.contains("warning"), "{said}");
}

#[test]
fn autoconf_gets_true_answers() {
    let command = "autoheader && autoconf && ./configure && make";
    assert_eq!(
        build_and_run(&user_with_project(), command, "tool"),
        TRUE_ANSWERS
    );
}

#[test]
fn a_handwritten_configure_does_not_find_a_function_that_only_fails() {
    let user = CommandLine::default();
    let source = r#"#include <stdio.h>
        int main(void) { return popen("true", "r") != NULL; }"#;
    user.file("a.c", source);
    user.file("configure", "cc a.c 2> log\nmake a");
    let command = "sh configure && ./a && ! test -e a.out && grep -q lacks_popen log";
    build(&user, command, None).unwrap();
}

#[test]
fn cmake_gets_true_answers() {
    let command = "cmake -B build && cmake --build build";
    assert_eq!(
        build_and_run(&user_with_project(), command, "build/tool"),
        TRUE_ANSWERS
    );
}

#[test]
fn meson_gets_true_answers() {
    let command = "meson setup build && meson compile -C build";
    assert_eq!(
        build_and_run(&user_with_project(), command, "build/tool"),
        TRUE_ANSWERS
    );
}

#[test]
fn a_makefile_that_names_gxx_gets_the_library_of_cpp() {
    let user = user_with_project();
    user.file(
        "a.cpp",
        "#include <iostream>\nint main() { std::cout << 42; }",
    );
    user.file(
        "Makefile",
        "a.out: a.cpp\n\tg++ -c a.cpp\n\tg++ a.o\n\ttest `./a.out` = 42\n",
    );
    assert_eq!(build_and_run(&user, "make", "a.out"), "42");
}

#[test]
fn a_boinc_application_builds_with_the_makefile_of_a_checkout() {
    let user = CommandLine::default();
    user.file("app.cpp", include_str!("build/boinc_app.cpp"));
    let makefile = "app: libstdc++.a $(BOINC)/api/libboinc_api.a $(BOINC)/lib/libboinc.a\n\
        \tg++ -std=c++11 -Wall -Wextra -Werror -I$(BOINC)/api -I$(BOINC)/lib -o app app.cpp $^\n\
        libstdc++.a:\n\
        \tln -s `g++ -print-file-name=libstdc++.a`\n";
    user.file("Makefile", makefile);
    let command = r#"make BOINC="$MANYHANDS_BOINC""#;
    let options = words("--from app -o app.wasm --work-unit unit.txt");
    build_with(&user, command, &options).unwrap();
    user.file("a", "abc");
    let line = "program run app.wasm --input a --split files --output-dir results";
    let _ = user.run(&words(line)).ended(0);
    assert_eq!(user.read_text("results/a/result.txt"), "ABC 2 2.5 0.5 1");
    let said = build(&user, command, Some("app")).unwrap_err();
    assert!(said.contains("with --work-unit unit.txt"), "{said}");
}

#[test]
fn our_headers_of_boinc_hide_no_others_and_appear_only_on_request() {
    let user = CommandLine::default();
    let source = "#include <boinc_api.h>\nint main(void) { return boinc_finish(boinc_init()); }";
    user.file("a.c", source);
    user.file("b.c", "#include <config.h>\nint main(void) { return 0; }");
    fs::create_dir(user.home().join("real")).unwrap();
    user.file("real/boinc_api.h", "the_real_header");
    let command = "cc a.c -lboinc_api -lboinc && ./a.out && ! cc -E b.c && cc b.c -lboinc && \
        cc -E -Ireal a.c | grep the_real_header && cc -E -isystem real a.c | grep the_real_header";
    build(&user, command, None).unwrap();
}

#[test]
fn a_missing_library_is_named_and_is_found_once_a_build_has_installed_it() {
    let user = user_with_project();
    user.file("a.c", "int twice(int); int main(void) { return twice(0); }");
    // Earlier runs of this test have installed it. `configure` also hides the compiler's messages.
    let link = "cc a.c -linstalled 2> /dev/null";
    let first = format!(r#"rm -f "$MANYHANDS_PREFIX/lib/libinstalled.a"; {link}"#);
    let said = build(&user, &first, Some("a.out")).unwrap_err();
    assert!(said.contains("did not find: -linstalled."), "{said}");
    assert!(
        said.contains("--run './configure && make install'"),
        "{said}"
    );
    let install = r#"cc -c twice.c && mkdir -p "$MANYHANDS_PREFIX/lib" &&
        ar rc "$MANYHANDS_PREFIX/lib/libinstalled.a" twice.o"#;
    build(&user, install, None).unwrap();
    build(&user, link, Some("a.out")).unwrap();

    user.file("b.c", "#include <gsl/gsl_math.h>");
    let said = build(&user, "cc -c b.c", None).unwrap_err();
    assert!(said.contains("did not find: gsl/gsl_math.h."), "{said}");
}

#[test]
fn a_native_program_is_refused_and_a_call_with_wrong_types_is_reported() {
    let user = user_with_project();
    let said = build(&user, "cp /bin/true tool", Some("tool")).unwrap_err();
    assert!(said.contains("make clean"), "{said}");
    user.file(
        "a.c",
        "int twice(double); int main(void) { return twice(0); }",
    );
    let said = build(&user, "cc a.c twice.c", Some("a.out")).unwrap();
    assert!(said.contains("twice is called with other types"), "{said}");
}

#[test]
fn a_wrong_path_is_answered_with_the_programs_of_the_build_which_is_not_lost() {
    let user = user_with_project();
    let command = "mkdir made CMakeFiles && cc -c generate.c && cc generate.o && \
        cp a.out made/tool && cp a.out CMakeFiles";
    let said = build(&user, command, Some("src/tool")).unwrap_err();
    assert!(said.contains("/src/tool: No such file"), "{said}");
    assert!(said.contains("name:\n  made/tool\n  a.out\nThe"), "{said}");
    assert!(said.contains("--run true"), "{said}");
    build(&user, "true", Some("made/tool")).unwrap();
}

#[test]
fn cpuid_names_sse_but_not_avx_and_a_check_finds_no_assembly() {
    let user = user_with_project();
    let source = r#"#include <stdio.h>
        int main(void) {
            unsigned a = 1, b, c = 0, d;
            __asm__("cpuid" : "+a" (a), "=b" (b), "+c" (c), "=d" (d));
            printf("SSE2 %d, SSE4.2 %d, AVX %d", d >> 26 & 1, c >> 20 & 1, c >> 28 & 1);
        }"#;
    user.file("a.c", source);
    let command = "cp a.c conftest.c && ! cc -c conftest.c && echo a.c > list && cc @list";
    let said = build_and_run(&user, command, "a.out");
    assert_eq!(said, "SSE2 1, SSE4.2 1, AVX 0");
}

#[test]
fn a_negative_float_wraps_around_in_an_unsigned_integer_as_on_x86() {
    let user = user_with_project();
    let source = r#"#include <stdio.h>
        volatile float small = -5;
        volatile double large = 4e9;
        int main(void) {
            printf("%u %u %u", (unsigned char)small, (unsigned)small, (unsigned)large);
        }"#;
    user.file("a.c", source);
    let command = "cc -O3 -MD -MF a.d -c a.c && grep -q stdio.h a.d && cc a.o";
    let said = build_and_run(&user, command, "a.out");
    assert_eq!(said, "251 4294967291 4000000000");
}

#[test]
fn a_program_of_the_build_has_real_files_streams_and_variables() {
    let user = user_with_project();
    user.file("files.c", include_str!("build/real_files.c"));
    let command = "cc files.c && mkdir work && cd work && echo piped | WORD=set ../a.out > said";
    build(&user, command, None).unwrap();
    let read = |name| fs::read_to_string(user.home().join("work").join(name)).unwrap();
    assert_eq!(read("said"), "piped set 300 files\n");
    assert_eq!(read("made/renamed"), "aXcd");
}
