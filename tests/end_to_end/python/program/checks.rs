//! What the program refuses because the result would be wrong, and what it must go on accepting.

use super::{assert_fails, assert_gives, job, result_and_notes};

#[test]
fn a_result_that_depends_on_the_date_is_an_error() {
    for script in [
        "from datetime import date\ndef map(line): return date.today().year - int(line[:4])",
        "import time\nNOW = time.time()\ndef map(line): return NOW > 1.5e9",
        "import datetime as d\ndef map(line): return line[:10] <= str(d.date.today()) <= line[11:]",
        "from datetime import date\ndef map(line): return (date.today() - date(1990, 1, 1)).days",
        "import time\ndef map(line): t = time.time(); return time.time() - t, t - 1e9",
        "from time import strftime as text\ndef map(line): return text('%Y')",
        "import time\ndef map(line): catalog = []; catalog.append(time.time()); return catalog",
        "import time\ndef map(line): days_since_seed = time.time() // 86400; return days_since_seed",
    ] {
        let said = ["depends on the current date", "at function.py:2"];
        assert_fails(script, "2027-01-01 2027-02-01", &said);
    }
}

#[test]
fn durations_and_logs_of_the_date_are_no_error() {
    let script = "
import datetime, random, time
outer = random.Random()
def stamp(): return datetime.datetime.now().year
def map(line):
    times = [time.time(), time.time()]
    print('in', stamp())
    return int(outer.random() < 2), round(times[1] - times[0], 2)
";
    let (result, notes) = result_and_notes(&job(script), &["a\nb\n"]);
    assert_eq!(result, "1\n0.0\n".repeat(2));
    assert_eq!(notes.matches("in 2").count(), 2, "{notes}");
}

#[test]
fn equal_lines_get_independent_random_numbers() {
    let script = "
import random
def map(line): return int(random.random() < 0.5)
def reduce(lines): return 70 < sum(int(line) for line in lines) < 130
";
    assert_gives(script, &"a\n".repeat(200), "True\n");
}

#[test]
fn a_reduce_that_takes_text_for_values_is_an_error() {
    for (mapped, reduced) in [
        ("float(line) > 9", "sum(1 for line in lines if line)"),
        ("[[line, 1]]", "[pair[0] for pair in lines]"),
    ] {
        let script = format!("def map(line): return {mapped}\ndef reduce(lines): return {reduced}");
        assert_fails(&script, "9\n10\n", &["reduce gets text"]);
    }
}

#[test]
fn a_reduce_that_compares_or_joins_its_lines_keeps_its_result() {
    let script = "
def map(line): return float(line) > 9
def reduce(lines): return [lines.count('True'), *(f'{line}!' for line in lines)]
";
    assert_gives(script, "9\n10\n", "1\nFalse!\nTrue!\n");
    let script = "
def map(line): return {'city': line}
def reduce(lines): return [line for line in lines if 'Ulm' in line]
";
    assert_gives(script, "Ulm\nRome\n", "{\"city\": \"Ulm\"}\n");
}

#[test]
fn reduce_may_share_a_cache_with_map_but_not_a_total() {
    let script = "
total = 0
def map(line):
    global total
    total += 1
def reduce(lines): return total
";
    assert_fails(script, "a\n", &["map changes the variable total"]);
    let script = "
cache = {}
def map(line): return cache.setdefault(line, line)
def reduce(lines):
    for line in lines: cache[line] = line
    return list(cache)
";
    assert_gives(script, "a\n", "a\n");
}
