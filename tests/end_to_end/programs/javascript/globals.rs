//! The global names that packages expect: timers, `URL`, `structuredClone` and others.

use super::{assert_fails, assert_gives, job_with, jobs};

const SLEEP: &str = "const sleep = (ms) => new Promise((done) => setTimeout(done, ms));";

/// The expected values are those of node 26.
#[test]
fn globals_and_modules_give_what_node_gives() {
    let script = "async line => { try { return JSON.stringify(await eval(line)) } catch (e) { return e.name } }";
    let (calls, expected): (String, String) = include_str!("globals.txt")
        .lines()
        .map(|line| line.split_once(" ==> ").expect("a call and its value"))
        .map(|(call, value)| (format!("{call}\n"), format!("{value}\n")))
        .unzip();
    assert_gives(script, &calls, &expected);
}

#[test]
fn a_script_may_use_the_same_names_for_itself() {
    let script = "
        const URL = 1, Map = 2;
        var process = 3;
        function Set() {}
        function fetch() { return 4 }
        const map = () => [URL, Map, process, fetch(), structuredClone([5]), typeof setTimeout].join()";
    assert_gives(script, "a", "1,2,3,4,5,function\n");
}

#[test]
fn timers_and_random_bytes_do_not_depend_on_the_split() {
    // Like a package, it draws bytes when it is first used. It also leaves timers behind.
    let script = format!(
        "{SLEEP}
        let beats = 0, key;
        setInterval(() => beats++, 7);
        await sleep(10);
        export async function map(line) {{
            key ??= crypto.randomUUID();
            const before = beats;
            setInterval(Math.random, 1);
            setTimeout(Math.random, 500);
            await sleep(+line);
            return [performance.now(), beats - before, Math.random()].join();
        }}"
    );
    let input = b"20\n5\n30\n8\n";
    for job in jobs(&script) {
        let whole = job.text(input, "files");
        let times = whole.lines().map(|line| line.rsplit_once(',').unwrap().0);
        assert_eq!(Vec::from_iter(times), ["30,2", "15,0", "40,4", "18,1"]);
        assert_eq!(job.text(input, "lines:1"), whole);
    }
}

#[test]
fn many_timers_fire_in_the_order_of_their_times() {
    let script = "async () => {
        const delays = Array.from({ length: 200 }, (_, at) => [1 + at * 37 % 23, at]);
        const fired = [];
        for (const pair of delays) setTimeout(() => fired.push(pair), pair[0]);
        while (fired.length === 0) await new Promise(setImmediate);
        await new Promise((done) => setTimeout(done, 23));
        return `${fired}` === `${delays.sort((a, b) => a[0] - b[0])}`;
    }";
    assert_eq!(job_with(script, "never").text(b"a", "files"), "true\n");
}

#[test]
fn what_a_function_cannot_do_is_named() {
    for (script, said) in [
        ("() => void setTimeout(() => { throw 'late' }, 5)", "late"),
        (
            "() => new Promise((done) => setTimeout(done, 5).unref())",
            "never happens",
        ),
        (
            "() => fetch('https://example.com/a').catch(() => 0)",
            "functions have no network",
        ),
        ("() => process.exit(0)", "process.exit() is not available"),
        (
            "() => crypto.subtle.digest()",
            "crypto.subtle is not available",
        ),
        ("() => require('util').inspect(1)", "npm install util"),
        ("import 'node:zlib'", "zlib@npm:browserify-zlib"),
        ("import './a.js'", "the job has no file a.js"),
    ] {
        assert_fails(script, "a", &[said]);
    }
}

#[test]
fn a_loop_that_only_checks_a_time_limit_ends() {
    let script = "() => { let steps = 0; while (steps < 2e4 && performance.now() < 100) steps++; return steps }";
    assert_eq!(job_with(script, "never").text(b"a", "files"), "20000\n");
}

#[test]
fn a_loop_that_waits_for_a_time_learns_why_it_never_ends() {
    let script = "() => { const end = Date.now() + 100; while (Date.now() < end); }";
    let mut job = job_with(script, "never");
    job.local.limits.fuel = 300_000_000;
    let problem = job.run(b"a", "files").1.unwrap_err();
    assert!(problem.contains("the clock stands still"), "{problem}");
}
