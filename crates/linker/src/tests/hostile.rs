//! No input causes a panic, an invalid module, or quadratic time.

use super::{FIXED_MAIN, RUNTIME, exceptions, extension, generated, link, parse, symbols};
use crate::{LinkError, Parts, Problem, SideModule};
use guest_abi::module_check::check_module;
use proptest::prelude::any;
use proptest::sample::Index;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

/// Links `count` mutants of the main module and the side module, and returns how many linked. The
/// mutations are the same in each run.
fn link_mutants(main: &[u8], side: Option<&[u8]>, count: usize) -> usize {
    let runtime = parse(RUNTIME);
    let mut runner = TestRunner::deterministic();
    let changes = proptest::collection::vec(any::<(Index, u8, u8)>(), 1..3);
    let mut linked = 0;
    for _ in 0..count {
        let changes = changes.new_tree(&mut runner).unwrap().current();
        let mut bytes = side.unwrap_or(main).to_vec();
        for (index, kind, value) in &changes {
            let (at, length) = (index.index(bytes.len()), bytes.len());
            // The length stays, or hardly any mutant would pass validation.
            match kind % 4 {
                0 => bytes[at] = *value,
                1 => bytes[at] ^= 1 << (value % 8),
                2 => bytes[at] = bytes[at].wrapping_add(value % 5).wrapping_sub(2),
                _ => bytes[at..length.min(at + 2 + usize::from(value % 8))].rotate_left(1),
            }
        }
        let side_module = side.map(|_| SideModule {
            path: "a.so",
            bytes: &bytes,
        });
        match crate::link(&Parts {
            main: if side.is_some() { main } else { &bytes },
            runtime: &runtime,
            side_modules: side_module.as_slice(),
            resources: &[],
        }) {
            Ok(program) => {
                assert_eq!(check_module(&program.module).err(), None, "{changes:?}");
                linked += 1;
            }
            Err(LinkError {
                problem: Problem::InvalidResult(error),
                ..
            }) => panic!("{changes:?}: {error}"),
            Err(_) => {}
        }
    }
    linked
}

#[test]
fn a_mutated_module_is_refused_or_links_to_a_program_that_servers_accept() {
    const COUNT: usize = 400;
    let fixed = parse(FIXED_MAIN);
    let sides = [
        exceptions::all_cases(),
        generated::invoking(),
        generated::multiplying(),
        generated::calling(),
        symbols::user_of_own_symbols(1),
    ];
    let mains = [
        fixed.clone(),
        symbols::relocatable_main(),
        exceptions::all_cases_in_main(),
    ];
    let sides = sides
        .iter()
        .map(|side| link_mutants(&fixed, Some(side), COUNT));
    for linked in sides.chain(mains.iter().map(|main| link_mutants(main, None, COUNT))) {
        assert!((COUNT / 20..COUNT).contains(&linked), "{linked}");
    }
}

/// In quadratic time each of these would take billions of steps.
#[test]
fn deep_blocks_long_names_and_many_missing_symbols_take_linear_time() {
    const COUNT: usize = 100_000;
    let tries = "try catch_all end try delegate 0 ".repeat(COUNT);
    let deep = ["block ".repeat(COUNT), tries, "end ".repeat(COUNT)].concat();
    link(&[("a.so", &extension("", &deep))]).unwrap();

    let import = format!(r#"(import "env" "{}" (func $f))"#, "f".repeat(COUNT));
    link(&[("a.so", &extension(&import, &"call $f ".repeat(COUNT)))]).unwrap();

    let imports = (0..COUNT).map(|number| format!(r#"(import "" "{number:06}" (func))"#));
    let side = extension(&imports.collect::<Vec<_>>().concat(), "");
    assert_eq!(link(&[("a.so", &side)]).unwrap().missing.len(), COUNT);
}
