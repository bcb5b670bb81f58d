use super::*;
use crate::rewrite::meter_side_module;
use crate::wasi::WasiFunction;
use crate::wasi::fixture::{BAD, DATA, World};

const TABLE_ELEMENTS: u64 = 8;

fn allowed() -> World {
    World::build(|config| {
        config.side_table = Some(TABLE_ELEMENTS);
        config.argv.push(LOAD_CODE_ARG.into());
    })
}

fn side(table_elements: u64) -> Vec<u8> {
    let text = format!(
        r#"(import "" "" (memory 0)) (import "" "" (table {table_elements} funcref)) (func)"#
    );
    wat::parse_str(text).unwrap()
}

/// Loads a module with an engine that can compile it, or not. Returns the fuel too.
fn load(
    world: &mut World,
    cache: &mut SideCache<()>,
    module: &[u8],
    meter: Meter,
    compiled: Option<()>,
) -> (Load<()>, i64) {
    world
        .memory
        .write(u32::try_from(DATA).unwrap(), module)
        .unwrap();
    let before = world.fuel.0;
    let answer = match world.result(WasiFunction::SockSend, &[DATA, module.len() as u64]) {
        WasiResult::Load => world.wasi.load(cache, meter, |_| compiled),
        WasiResult::Errno(errno) => Load::Refused(errno),
        other => panic!("{other:?}"),
    };
    (answer, before - world.fuel.0)
}

fn load_anew(world: &mut World, module: &[u8]) -> Load<()> {
    let cache = &mut SideCache::default();
    load(world, cache, module, meter_side_module, Some(())).0
}

/// Pretends that every module is a third of the work that a run may have.
#[expect(clippy::unnecessary_wraps, reason = "the type of a meter")]
fn heavy(_: &[u8]) -> Result<SideModule, String> {
    let needs = SideNeeds {
        table_elements: 0,
        work: MAX_RUN_WORK / 3,
    };
    let module = Vec::new();
    Ok(SideModule { module, needs })
}

#[test]
fn only_a_program_that_can_load_code_loads_it_and_only_if_its_job_allows_that() {
    let mut not_allowed = World::build(|config| config.side_table = Some(TABLE_ELEMENTS));
    let mut other_program = World::build(|config| config.argv.push(LOAD_CODE_ARG.into()));
    for (world, expected) in [
        (&mut allowed(), Load::Link(())),
        (&mut not_allowed, Load::Refused(Errno::Perm)),
        (&mut other_program, Load::Refused(Errno::Nosys)),
    ] {
        assert_eq!(load_anew(world, &side(TABLE_ELEMENTS)), expected);
    }
}

#[test]
fn a_cached_module_costs_the_same_fuel_and_is_not_compiled_again() {
    let cache = &mut SideCache::default();
    let module = side(1);
    let expected = (Load::Link(()), 500 * i64::try_from(module.len()).unwrap());
    for compiled in [Some(()), None] {
        let loaded = load(&mut allowed(), cache, &module, meter_side_module, compiled);
        assert_eq!(loaded, expected);
    }
}

#[test]
fn an_engine_that_fails_gives_the_guest_no_answer() {
    let cache = &mut SideCache::default();
    let (answer, _) = load(&mut allowed(), cache, &side(1), meter_side_module, None);
    assert_eq!(answer, Load::Unable);
}

#[test]
fn a_refusal_gives_the_guest_a_number_and_the_log_its_reason() {
    let mut world = allowed();
    for module in [b"text".to_vec(), side(TABLE_ELEMENTS + 1)] {
        assert_eq!(load_anew(&mut world, &module), Load::Refused(Errno::Noexec));
    }
    let log = String::from_utf8(world.wasi.finish().stderr_tail).unwrap();
    assert_eq!(log.matches("A side module was refused").count(), 2);
    assert!(log.contains("a table of 9 elements"), "{log}");
}

#[test]
fn nothing_is_read_from_a_bad_pointer_or_without_the_fuel_for_it() {
    let mut world = allowed();
    assert_eq!(world.call(WasiFunction::SockSend, &[BAD, 100]), 21);
    world.fuel = Fuel(100 * 500 - 1);
    let call = world.result(WasiFunction::SockSend, &[DATA, 100]);
    assert_eq!(call, WasiResult::OutOfFuel);
}

#[test]
fn calls_and_bytes_of_a_run_are_limited_even_if_its_modules_are_refused() {
    let mut world = allowed();
    for _ in 0..256 {
        assert_eq!(load_anew(&mut world, b""), Load::Refused(Errno::Noexec));
    }
    assert_eq!(load_anew(&mut world, &side(1)), Load::Refused(Errno::Fbig));

    let mut world = allowed();
    world.memory.resize(16 << 20, 0);
    let all = world.result(WasiFunction::SockSend, &[0, 16 << 20]);
    assert_eq!(all, WasiResult::Load);
    assert_eq!(world.call(WasiFunction::SockSend, &[0, 1]), 22);
}

#[test]
fn the_work_of_a_run_is_limited_with_and_without_the_cache_and_fills_that() {
    let cache = &mut SideCache::default();
    for (first, is_full) in [(0, false), (0, false), (3, true)] {
        let mut world = allowed();
        let mut next = |number: u8| load(&mut world, cache, &[first + number], heavy, Some(())).0;
        for number in 0..3 {
            assert_eq!(next(number), Load::Link(()));
        }
        assert_eq!(next(0), Load::Refused(Errno::Fbig));
        assert_eq!(cache.is_full(), is_full, "{first}");
    }
}
