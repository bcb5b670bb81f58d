//! Real programs: the built-in ones with their examples, and the kernels of the benchmarks.

use bundle::builtin::built_ins;
use shared::guest::argv::{Stage, argv};
use shared::job::leaf::range_line;
use shared::program::manifest::{ExampleInput, Manifest};
use std::path::Path;
use tests::guest_case::Case;
use tests::programs::example_args;

/// The first task of each program's example.
pub(crate) fn built_in_cases() -> Vec<Case> {
    let programs = built_ins();
    let cases = programs.iter().map(|program| {
        let manifest = Manifest::parse(&program.manifest).expect("a valid manifest");
        let mut case = Case::new(&program.name, &program.module);
        let args = manifest
            .args_from_named(&example_args(&manifest))
            .expect("the args of its own example");
        case.argv = argv(manifest.argv_mode, Stage::Map, &args);
        case.stdin = match &manifest.example.input {
            ExampleInput::Text(text) => text.clone().into_bytes(),
            ExampleInput::Range(range) => {
                let end = range
                    .end
                    .min(range.start.saturating_add_unsigned(range.chunk));
                range_line(range.start, end).into_bytes()
            }
        };
        case.fuel = 1_000_000_000_000;
        case.memory_pages = 4096;
        case.output_limit = 16 << 20;
        if program.name == "javascript" {
            case.common = Some(SCRIPT.as_bytes().to_vec());
        }
        case
    });
    cases.collect()
}

/// Uses much of the engine of the program `javascript`.
const SCRIPT: &str = r"
function map(line) {
    const numbers = Array.from({ length: 200 }, (_, n) => Math.sin(n) * 10 ** (n % 40 - 20));
    const words = line.match(/\w+/g).map(word => word.normalize('NFD').toUpperCase());
    const deep = n => n > 0 ? deep(n - 1) + 1 : 0;
    let error;
    try { deep(1e6) } catch (thrown) { error = thrown.name }
    return [
        numbers.sort((one, other) => one - other), numbers.map(Math.fround).reverse(),
        [0 / 0, -0, Math.cbrt(2), Math.atan2(1, 3), Math.exp(700), 2 ** 0.5, 1e21, 5e-324],
        new Set(words.concat(words)).size, Math.random(), new Date(1e12).toString(),
        (2n ** 200n).toString(36), [...new Float32Array([0.1, 1 / 3])], error,
    ].map(String);
}
";

/// The kernels that are built.
pub(crate) fn kernel_cases() -> Vec<Case> {
    // This folder lies in cargo's target directory, wherever that is.
    let temporary = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let folder = temporary.with_file_name("programs/wasm32-wasip1/release");
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<_> = files
        .map(|file| file.path())
        .filter(|path| {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            name.starts_with("kernel-") && name.ends_with(".wasm")
        })
        .collect();
    paths.sort();
    let cases = paths.iter().map(|path| {
        let module = std::fs::read(path).expect("a kernel");
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        let mut case = Case::new(name, &module);
        case.fuel = 20_000_000_000;
        case.memory_pages = 4096;
        case
    });
    cases.collect()
}
