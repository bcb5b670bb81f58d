//! python-numpy: its values, its integers and products, its generators of random numbers, and its errors.

use super::{job_with_numpy, result_and_notes};
use std::collections::BTreeSet;

#[test]
fn arrays_and_scalars_arrive_whole_and_with_their_types_with_numpy() {
    let script = "
import dataclasses, numpy as np

@dataclasses.dataclass
class Fit:
    weights: object

def map(line):
    yield {'curve': np.arange(1001)}
    yield [np.argmax([1, 3]), np.int8(1) > 5, np.float32(0.5), np.longdouble(2), np.array(7)]
    yield np.array([1 / 3])
    yield np.matrix([[1, 2], [3, 4]])
    yield np.ma.array([1, 2], mask=[0, 1])
    yield np.array(['2026-01-02T03:04:05.000000006'], 'M8[ns]')
    yield np.array([(1, b'a')], [('n', 'i4'), ('name', 'S1')])
    yield np.array([1j, {'a': np.int64(1)}], object)
    yield from (np.float32(0.1), np.True_, np.array(2.5), np.ma.masked, np.complex64(1j))
    yield {'fit': np.polynomial.Polynomial([1 / 3])}
    yield Fit(np.array([1 / 3]))
";
    let numbers: Vec<String> = (0..1001).map(|number| number.to_string()).collect();
    let curve = format!(r#"{{"curve": [{}]}}"#, numbers.join(", "));
    let expected = [
        &curve,
        "[1, false, 0.5, 2.0, 7]",
        "[0.3333333333333333]",
        "[[1, 2], [3, 4]]",
        "[1, null]",
        r#"["2026-01-02T03:04:05.000000006"]"#,
        r#"[{"n": 1, "name": "a"}]"#,
        r#"["1j", {"a": 1}]"#,
        "0.1\nTrue\n2.5\nnull\n1j",
        r#"{"fit": "0.3333333333333333"}"#,
        "Fit(weights=array([0.3333333333333333]))\n",
    ];
    let result = job_with_numpy(script).text(b"a", "files");
    assert_eq!(result, expected.join("\n"));
}

#[test]
fn unseeded_generators_follow_the_line_wherever_they_are_made_with_numpy() {
    let script = "
import numpy as np
from numpy.random import MT19937, SFC64, Generator, Philox, RandomState, SeedSequence, default_rng

generators = [default_rng(), RandomState(), *default_rng().spawn(2)]
generators += [Generator(kind()) for kind in (MT19937, SFC64, Philox)]
first = [generator.normal(size=701) for generator in generators]
sequence, reseeded = SeedSequence(), RandomState(0)

def map(line):
    reseeded.seed(int(line))
    inner = [np.random, reseeded, default_rng(), default_rng(sequence.spawn(1)[0])]
    return [generator.normal() for generator in generators + inner]
";
    let job = job_with_numpy(script);
    let (apart, notes) = result_and_notes(&job, &["1\n", "2\n"]);
    assert_eq!(apart.lines().collect::<BTreeSet<_>>().len(), 2 * 11);
    assert_eq!(notes, "");
    assert_eq!(job.text(b"1\n2\n", "files"), apart);

    let script = "
import functools, numpy as np
kept = functools.cache(lambda: [np.random.default_rng(), np.random.RandomState()])
def map(line):
    numbers = [generator.normal() for generator in kept()]
    return None if line == 'name' else numbers
";
    let (kept, _) = result_and_notes(&job_with_numpy(script), &["name\n1\n", "name\n2\n"]);
    assert_eq!(kept.lines().collect::<BTreeSet<_>>().len(), 4);

    let script = "
import numpy as np
kept = []
def map(line):
    cycle = [np.random.default_rng()]
    cycle.append(cycle)
    if line == 'keep': kept.append(cycle)
";
    let tasks = [17, 16].map(|count| "keep\n".repeat(count) + &"drop\n".repeat(3));
    let job = job_with_numpy(script);
    assert_eq!(job.text(tasks[1].as_bytes(), "files"), "");
    let (_, failed) = job.run(tasks[0].as_bytes(), "files");
    assert!(failed.unwrap_err().contains("more than 16 calls"));
}

#[test]
fn a_seed_at_the_top_is_kept_and_causes_a_warning_with_numpy() {
    let script = "
import pickle
from numpy.random import MT19937, PCG64, Generator, RandomState, default_rng

def make():
    restored = RandomState()
    restored.set_state(RandomState(1).get_state())
    jumped = [Generator(kind(1).jumped()) for kind in (PCG64, MT19937)]
    copied = pickle.loads(pickle.dumps(default_rng(2**127)))
    return [default_rng(42), RandomState(42), restored, copied, *jumped]

generators = make()

def map(line):
    return generators[int(line)].random() == make()[int(line)].random()
";
    let tasks = ["0\n", "1\n", "2\n3\n4\n5\n"];
    let (result, notes) = result_and_notes(&job_with_numpy(script), &tasks);
    assert_eq!(result, "True\n".repeat(6));
    assert_eq!(notes.matches("each task the same numbers").count(), 3);
}

/// The expected values are those of numpy's wheel for Linux.
#[test]
fn linear_algebra_raises_where_it_does_natively_with_numpy() {
    let cases = [
        ("inv(ones)", "Singular matrix"),
        ("inv([np.eye(3), ones * 1j])", "Singular matrix"),
        ("solve(ones, [1, 2, 3])", "Singular matrix"),
        ("solve(ones.astype('f4'), ones)", "Singular matrix"),
        ("matrix_power(ones, -1)", "Singular matrix"),
        ("cholesky(-ones)", "Matrix is not positive definite"),
        (
            "cholesky(ones, upper=True)",
            "Matrix is not positive definite",
        ),
        ("svd(nans)", "SVD did not converge"),
        ("pinv(nans)", "SVD did not converge"),
        ("eigh(nans)", "Eigenvalues did not converge"),
        ("eigvalsh(nans)", "Eigenvalues did not converge"),
        (
            "lstsq(nans, ones)",
            "SVD did not converge in Linear Least Squares",
        ),
        ("inv(nans)", "no error"),
        ("solve(np.eye(3), nans)", "no error"),
        ("lstsq(np.eye(3), nans)", "no error"),
        ("eigvalsh(nans[:2, :2])", "no error"),
        ("cholesky(np.eye(0))", "no error"),
        ("cond(ones, 1), det(ones), svd(ones), eig(ones)", "no error"),
    ];
    let script = "
import numpy as np
from numpy.linalg import *

ones, nans = np.ones((3, 3)), np.full((3, 3), np.nan)

def map(line):
    try: eval(line)
    except LinAlgError as error: return str(error)
    return 'no error'
";
    let calls = cases.map(|(call, _)| call).join("\n");
    let result = job_with_numpy(script).text(calls.as_bytes(), "files");
    let found: Vec<_> = calls.lines().zip(result.lines()).collect();
    assert_eq!(found, cases);
}

#[test]
fn integers_give_the_values_of_a_64_bit_machine_or_an_error_with_numpy() {
    let script = "
import numpy as np

def map(line):
    code = line.partition(' => ')[0]
    statements, _, expression = code.rpartition('; ')
    names = {'np': np, 'a': np.arange(2000), 'b': np.arange(1, 6) * 100_000}
    try:
        exec(statements, names)
        values = np.ravel(eval(expression, names))[-4:].tolist()
    except Exception as error:
        values = [type(error).__name__]
    words = [f'{one:.9g}' if type(one) is float else str(one) for one in values]
    return ' '.join([code, '=>', *words])
";
    let lines = include_str!("integers.txt").lines();
    let cases: Vec<&str> = lines.filter(|line| line.contains(" => ")).collect();
    let result = job_with_numpy(script).text(cases.join("\n").as_bytes(), "files");
    assert_eq!(result.lines().count(), cases.len());
    for (found, expected) in result.lines().zip(cases) {
        assert_eq!(found, expected);
    }
}

#[test]
fn an_overflow_is_refused_if_int32_has_come_from_elsewhere_with_numpy() {
    let at_the_top = "
import numpy as np
state = np.array([100_000], np.int32)
def map(line):
    try: return (state * state)[0]
    except OverflowError as error: return 'refused' * ('overflows in map' in str(error))
";
    let in_the_data = "
import io, pickle, numpy as np

def map(line):  # A comment about int32 does not count.
    state = np.array([100_000])
    if line == 'pickle':
        state = pickle.loads(pickle.dumps(state))
    elif line == 'file':
        np.save(file := io.BytesIO(), state)
        state = np.load(io.BytesIO(file.getvalue()))
    elif line != 'default':
        state = state.astype(line)
    try: return (state * state)[0]
    except OverflowError: return 'refused'
";
    for (script, input, expected) in [
        (at_the_top, "a", "refused\n"),
        (in_the_data, "file", "refused\n"),
        (
            in_the_data,
            "i4\ndefault\npickle",
            "refused\n10000000000\nrefused\n",
        ),
    ] {
        let (result, notes) = result_and_notes(&job_with_numpy(script), &[input]);
        assert_eq!(result, expected, "{input}");
        assert_eq!(notes, "");
    }
}

/// The shapes end inside a tile, and cross each side of a block.
#[test]
fn matrix_products_add_their_terms_in_order_with_numpy() {
    let script = "
import numpy as np

def map(line):
    rows, terms, columns = map(int, line.split())
    for kind in 'fd':
        a = np.sin(np.arange(rows * terms, dtype=kind)).reshape(rows, terms)
        b = np.cos(np.arange(columns * terms, dtype=kind)).reshape(columns, terms).T[::-1]
        expected = sum(np.outer(a[:, term], b[term]) for term in range(terms))
        products = [a @ b, (np.stack([-a, a]) @ b)[1], np.matmul(a, b, order='F'), a.dot(b)]
        np.dot(a, b, out := np.ones_like(expected, order='C'))
        products += [out, (np.matrix(a) * b).A]
        yield all(product.tobytes() == expected.tobytes() for product in products)
";
    let shapes = b"4 4 4\n3 5 7\n67 30 9\n7 259 11\n6 11 261";
    let result = job_with_numpy(script).text(shapes, "files");
    assert_eq!(result, "True\n".repeat(10));
}
