//! The program `javascript` says which function of a script a job is prepared for.
//! `python/functions/entry_points.rs` has the same for Python.

use tests::command_line::{CommandLine, Ran, words};

/// A bundle that a user has made: its package has a function `map`, and its last expression is a
/// function too.
const BUNDLE: &str = "(() => {
function map(items, change) { return items.map(change); }
globalThis.mapValue = (seed) => map([seed], (n) => n * 2)[0];
})();
globalThis.draw = function () { return 0; };";

fn run(user: &CommandLine, script: &str, flags: &str) -> Ran {
    user.file("own.js", script);
    let command = format!("program run --engine wasmi --function own.js {flags}");
    user.run(&words(&command))
}

#[test]
fn the_word_map_does_not_decide_what_a_function_gets() {
    let user = CommandLine::default();
    user.file("numbers", "1\n2\n");
    let key =
        "export function mapValue(seed) {\n  return { map: 'desert', score: seed + seed };\n}";
    let objects = "{\"map\":\"desert\",\"score\":2}\n{\"map\":\"desert\",\"score\":4}\n";
    assert_eq!(run(&user, key, "--range 1..3").ended(0).text(), objects);

    // A function on text would get strings, and return 11 and 22.
    for script in [
        BUNDLE,
        "class Box {\n  map(f) { return f(); }\n}\nexport const mapValue = (n) => new Box().map(() => n + n);",
        "function mapValue(n) {\n  const map = (x, y) => x + y;\n  return map(n, n);\n}",
        "const map = (x, y) => x + y;\nconst mapValue = (n) => map(n, n);",
        "const map = (x) => x + x;\nexport const mapValue = (n) => map(n);",
        "exports.mapValue = (n) => n + n;",
        "module.exports = function mapValue(n) { return n + n; };",
        "globalThis['map' + 'Batch'] = (all) => all.map((n) => n + n);",
    ] {
        let ran = run(&user, script, "--input numbers").ended(0);
        assert_eq!(ran.text(), "2\n4\n", "{script}");
        assert!(!ran.stderr.contains("Warning"), "{script}: {}", ran.stderr);
    }
}

#[test]
fn a_function_on_text_keeps_a_helper_that_is_named_like_one_on_values() {
    let user = CommandLine::default();
    user.file("table.csv", "n\n1\n");
    for (main, expected) in [
        ("function map(line) { return mapValue(line); }", "nn\n11\n"),
        ("line => mapValue(line)", "nn\n11\n"),
        ("export default (line) => mapValue(line);", "nn\n11\n"),
        (
            "const mapRow = (row) => mapValue(row.n);\nMath.draw = function () {};",
            "11\n",
        ),
    ] {
        let script = format!("const mapValue = (x) => x + x;\n{main}");
        let ran = run(&user, &script, "--input table.csv").ended(0);
        assert_eq!(ran.text(), expected, "{main}");
    }
}

#[test]
fn a_script_without_a_clear_entry_point_is_refused_with_its_own_error() {
    let user = CommandLine::default();
    user.file("table.csv", "n\n1\n");
    for (script, said) in [
        ("const mapValue = (row) => row.n +;", "own.js:1"),
        (
            "const mapValue = (row) => row;\nlookup.load();",
            "lookup is not defined",
        ),
        (
            "const map = (x) => x;\nconst mapValue = (x) => map(x);",
            "both map and mapValue: rename",
        ),
        (
            "const map = (x) => x;\nconst reduceValues = (all) => 0;",
            "reduceValues is never called",
        ),
    ] {
        // Each of these errors comes before that of an option for functions on values.
        let ran = run(&user, script, "--input table.csv --column-type n=text").ended(1);
        assert!(ran.stderr.contains(said), "{script}: {}", ran.stderr);
    }
}
