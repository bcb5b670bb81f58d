//! The program `python` says which function of a script it will call.

use super::python;
use submitter::draft::EntryQuery;
use submitter_core::function::EntryPoint;

/// The entry point, or the program's error.
fn entry_point(script: &str) -> Result<EntryPoint, String> {
    let job = python::job(script).local;
    let end = EntryQuery::new(&[], job.limits)
        .run_here(&job)
        .expect("a run");
    end.entry_point().ok_or(end.stderr)
}

#[test]
fn only_the_functions_at_the_top_level_of_a_script_count() {
    let on_values = "def map_value(n):\n    return n + n\n";
    for (more, expected) in [
        (
            "class Box:\n    def map(self, f): return f()",
            EntryPoint::MapValue,
        ),
        (
            "def outer():\n    def map(line): pass",
            EntryPoint::MapValue,
        ),
        ("def map(x, low, high): pass", EntryPoint::MapValue),
        ("from operator import neg as map", EntryPoint::MapValue),
        (
            "globals()['map_' + 'batch'] = lambda all: all",
            EntryPoint::MapBatch,
        ),
        ("def map(line): return map_value(line)", EntryPoint::Map),
        (
            "def map_rows(rows): return (map_value(row) for row in rows)",
            EntryPoint::MapRows,
        ),
    ] {
        assert_eq!(
            entry_point(&format!("{on_values}{more}")),
            Ok(expected),
            "{more}"
        );
    }
    assert_eq!(entry_point("lambda line: 'map_row'"), Ok(EntryPoint::Map));
}

#[test]
fn a_script_without_a_clear_entry_point_is_an_error() {
    for (script, said) in [
        ("def map_value(n): pass\n1 / 0", "ZeroDivisionError"),
        (
            "def map(x): pass\ndef map_value(x): return map(x)",
            "both map and map_value: rename",
        ),
        (
            "def map(x): pass\ndef reduce_values(all): pass",
            "reduce_values is never called",
        ),
    ] {
        let error = entry_point(script).unwrap_err();
        assert!(error.contains(said), "{script}: {error}");
    }
}
