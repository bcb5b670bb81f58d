//! Calls and recursion, which `programs/javascript/engine/calls.h` changes in the engine.

use super::{assert_fails, assert_gives, job_with, jobs};

/// Each line names a kind of endless recursion. The result is the depth of its `RangeError`. It begins
/// below as many calls as compiled code can have on the guest's stack.
const ENDLESS: &str = "
    const kinds = {
        call: (next) => next() + 1,
        method: (next) => ({ next }).next() + 1,
        construction: (next) => new (class { constructor() { next() } })(),
        map: (next) => [1].map(next),
        reduce: (next) => [1].reduce(next, 0),
        forEach: (next) => [1].forEach(next),
        getter: (next) => ({ get deeper() { return next() } }).deeper,
        bound: (next) => next.bind(null)(),
        proxy: (next) => new Proxy({}, { get: next }).deeper,
        flatMap: (next) => [1].flatMap(next),
        comparison: (next) => [2, 1].sort(next),
        replacement: (next) => 'a'.replace(/a/, next),
        text: (next) => `${{ toString: next }}`,
        generator: (next) => [...(function* () { yield next() })()],
    };
    const below = (levels, work) => levels > 0 ? `${below(levels - 1, work)}` : work();
    const map = (kind) => {
        for (let i = 0; i < 100; i++) below(3, String);
        let depth = 0;
        const next = () => (depth++, kinds[kind](next));
        try { below(36, next) } catch (error) { return error instanceof RangeError ? depth : error }
    };";

#[test]
fn an_endless_recursion_is_a_range_error_at_a_depth_that_neither_the_split_nor_compiling_changes() {
    // A level has two calls, or three with a constructor.
    let least = [
        ("call", 9_970),
        ("method", 9_970),
        ("construction", 6_640),
        ("map", 200),
        ("reduce", 190),
        ("forEach", 200),
        ("getter", 200),
        ("bound", 200),
        ("proxy", 200),
        ("flatMap", 150),
        ("comparison", 60),
        ("replacement", 60),
        ("text", 60),
        ("generator", 60),
    ];
    let input = least.map(|(kind, _)| kind).join("\n");

    let interpreted = job_with(ENDLESS, "never").text(input.as_bytes(), "files");
    for mode in ["hot", "always"] {
        assert_eq!(
            job_with(ENDLESS, mode).text(input.as_bytes(), "files"),
            interpreted,
            "{mode}"
        );
    }

    for job in jobs(ENDLESS) {
        let depths = job.text(input.as_bytes(), "files");
        assert_eq!(job.text(input.as_bytes(), "lines:count=1"), depths);
        assert_eq!(depths.lines().count(), least.len());
        for (depth, (kind, least)) in depths.lines().zip(least) {
            assert!(depth.parse::<u32>().unwrap() >= least, "{kind}: {depth}");
        }
    }
}

#[test]
fn a_deep_recursion_returns_its_values_and_a_deeper_one_names_its_function() {
    let depth = "const depth = n => n > 0 ? depth(n - 1) + 1 : 0; line => depth(Number(line))";
    assert_gives(depth, "10000", "10000\n");
    assert_fails(depth, "100000", &["call stack size exceeded, at depth ("]);

    let list = "
        class Link { constructor(n) { this.rest = n > 0 ? new Last(n - 1) : null } }
        class Last extends Link { constructor(n) { super(n); this.length = 1 + (this.rest?.length ?? 0) } }
        line => new Link(Number(line)).rest.length";
    assert_gives(list, "5000", "5000\n");
}

#[test]
fn a_caller_has_its_own_state_again_after_a_call_an_exception_or_a_pause() {
    let script = "
        const busy = (n) => { let sum = 0; for (let i = 0; i < n; i++) sum += i; return sum };
        const thrower = (n) => { if (n === 0) throw new Error('deep'); try { thrower(n - 1) } finally { unwound++ } };
        let unwound = 0;
        function Caller(first, ...rest) {
            const closure = () => first;
            busy(50000);
            try { thrower(1000) } catch (error) { first += error.message }
            this.seen = [closure(), rest, arguments.length, new.target === Caller, unwound].join();
        }
        function* counts() { yield busy(50000); yield busy(3) }
        const map = () => [new Caller('a', 1, 2).seen, ...counts()];";
    assert_gives(script, "a line", "adeep,1,2,3,true,1000\n1249975000\n3\n");
}
