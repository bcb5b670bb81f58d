"""Only what calls need leaves this machine. The scripts get markers in their private places."""

import argparse
import base64
import collections
import contextlib
import dataclasses
import functools
import json
import os
import re
import secrets
import subprocess
import sys
import warnings
from pathlib import Path

import pytest

import manyhands
from manyhands._capture import credentials, environment, own_modules, pickling

# With these lines, `eager` places the calls. Without a server, jobs run in `without_server`.
START = f"""
import os, sys, warnings
sys.path.append({str(Path(__file__).parent)!r})
import eager, manyhands, without_server
from manyhands import _batch, _job
from manyhands._auto import offer
from manyhands.multiprocessing import get_context
eager.install()
offer.secrets.choice = lambda pieces: pieces[0]
if "COORDINATOR_DATA" not in os.environ:
    _batch.Batch.post = without_server.post
    _job.Server.count_volunteers = lambda *_: 2
    without_server.Job.cancel = lambda _: None
Pool = get_context("fork").Pool
"""
STUDY = {
    "lab/__init__.py": "",
    "lab/model.py": """
from .units import SCALE
NOTE = "@sent-module@"
def energy(n):
    from lab.late import ZERO
    return SCALE * n + ZERO
if __name__ == "__main__":
    import lab.private.demo
""",
    "lab/units.py": "SCALE = 2",
    "lab/late.py": "ZERO = 0",
    "lab/optional.py": "BONUS = 100  # @computed-import@",
    "lab/saving.py": "NOTE = '@loaded-module@'\nSCALE = 0",
    "lab/private/demo.py": "import deployment  # @unused-module@",
    "deployment.py": "HOST = '@imported-by-unused@'",
    "main.py": START
    + """
import argparse, importlib
from os import environ
import lab.saving
from lab.model import energy

os.environ["MODE"] = "@sent-set@"
os.environ.setdefault("SERVICE", "")
UNUSED, USED = "@unused-global@", "@sent-global@"
lab.saving.SCALE = "@unsent-attribute@"
COPY = dict(os.environ)
ARGS = argparse.Namespace(steps=3, password="@password@")

def work(row):
    lab.units.SCALE, environ.get("VERBOSE")
    return energy(row[0]), len(USED + environ["MODE"] + environ["LISTED"])
def optional(n):
    try:
        return importlib.util.find_spec(f"{lab.__name__}.optional").name if n == 1 else n
    except (ImportError, AttributeError):
        return None
def defaulted(n):
    return len(os.environ["SERVICE"])
def copied(n):
    return len(COPY)
def careless(n):
    return n * ARGS.steps
def plain(n):
    return environ.get("INHERITED"), environ.get("SERVICE")

rows = [(n, "@sent-input@") for n in range(8)]
with Pool(1, environment=["LISTED"], recompute=0) as pool:
    assert pool.map(work, rows, 1) == list(map(work, rows))
    for function in (optional, defaulted, copied, careless):
        assert pool.map(function, range(8), 1) == list(map(function, range(8)))
    assert len(pool.jobs) == 2
with manyhands.Pool(check=False, recompute=0, accept_differences=["variables"]) as pool:
    assert pool.map(plain, [0]) == [(None, None)]
""",
}
INHERITED = {
    "CLOUD_KEY": "@unrelated-variable@",
    "INHERITED": "@read-variable@",
    "SERVICE": "@defaulted-variable@",
    "LISTED": "@sent-listed@",
}


def run(folder, files, *args, **variables):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    command = [sys.executable, *(args or ["main.py"])]
    ran = subprocess.run(
        command, cwd=folder, env=os.environ | variables, capture_output=True, text=True
    )
    assert ran.returncode == 0, ran.stderr
    return ran


@pytest.fixture
def no_server(monkeypatch):
    monkeypatch.delenv("COORDINATOR_DATA", raising=False)
    monkeypatch.setenv("MANYHANDS_URL", "http://127.0.0.1:1")


def found_in(folder, markers):
    """Servers and volunteers compress only what they transmit. Inputs are in Base64."""
    patterns = {}
    for name, marker in markers.items():
        shifted = (marker[start:][:24].encode() for start in range(3))
        patterns[name] = [marker.encode(), *map(base64.b64encode, shifted)]
    found = set()
    for file in filter(Path.is_file, folder.rglob("*")):
        with contextlib.suppress(FileNotFoundError):  # The processes are still running.
            has = file.read_bytes().__contains__
            found |= {name for name in patterns if any(map(has, patterns[name]))}
    return found


def marked(texts, markers):
    # A page of a database may end within one of the two.
    insert = functools.partial(re.sub, "@(.+?)@", lambda at: markers[at[1]] * 2)
    return {name: insert(text) for name, text in texts.items()}


def run_study(folder):
    """Returns the markers by their names."""
    markers = collections.defaultdict(lambda: secrets.token_hex(16))
    said = run(folder, marked(STUDY, markers), **marked(INHERITED, markers)).stderr
    for reason in [
        "calls of optional run at home: they look for your module lab.optional,",
        "defaulted stays at home: volunteers do not see the environment variable SERVICE:",
        "copied stays at home: copied uses COPY, which cannot travel: it has a copy of",
        "careless stays at home: it would send what looks like a credential: password in ARGS.",
    ]:
        assert reason in said
    assert "work stays at home" not in said and "calls of work" not in said
    assert int(re.search(r"and (\d+) on volunteers", said)[1]) >= 6
    assert not [name for name, marker in markers.items() if marker in said]
    return markers


@pytest.mark.server
def test_disks_have_only_what_calls_need(tmp_path):
    markers = run_study(tmp_path)
    sent = {name for name in markers if name.startswith("sent-")}
    assert (len(sent), len(markers)) == (5, 15)
    server = Path(os.environ["COORDINATOR_DATA"])
    assert found_in(server, markers) == sent
    for volunteer in ("ann", "bob"):
        # Volunteers keep inputs only in memory.
        assert found_in(server.with_name(volunteer), markers) == sent - {"sent-input"}


@pytest.mark.usefixtures("no_server")
def test_calls_that_need_more_run_at_home(tmp_path):
    run_study(tmp_path)


ALIASES = """
import collections, copy, functools, json, os, pathlib, posix, types
from os import environ, environb
import manyhands, pandas

def default(n, env=environ): pass
def keyword(n, *, get=environ.get): pass
def closing_over(value): return lambda n: value
def by_name(n): return THING
def with_attribute(n): pass
def ignore(*args): pass
def refused(function, *args, **options):
    try:
        manyhands.Executor(**options)._poster._batch_of(function, [args], None)
    except manyhands.CannotTravel as error:
        print(error)
        return "environment" in str(error)

assert refused(default, 0) and refused(keyword, 0)
for text in '''environ; environb; posix.environ; environ._data; environ.get; environb.get
environ.__getitem__; posix.environ.get; environ.keys(); environ.items(); environ.values()
dict(environ); environ.copy(); dict(environb); copy.copy(environ); copy.deepcopy(environ)
{**environ, "A": "b"}; environ | {}; [*environ.items()]; sorted(environ.values()); str(environ)
iter([*environ.values()]); json.dumps(dict(environ)); collections.ChainMap({}, environ)
types.SimpleNamespace(**environ); pandas.Series(dict(environ)); [{"a": (environ,)}]
["=".join(pair) for pair in environ.items()]; types.SimpleNamespace(env=environ)
{k: v for k, v in environ.items() if k.startswith("STUDY_")}; [bytes(9999), dict(environ)]
[v for k, v in environ.items() if k.startswith("STUDY_")]'''.replace("\\n", "; ").split("; "):
    THING = with_attribute.thing = eval(text)
    partial = functools.partial(ignore, THING)
    for function in (by_name, with_attribute, closing_over(THING), partial):
        assert refused(function, 0), text
    assert refused(ignore, THING), text
    assert refused(ignore, 0, initializer=ignore, initargs=(THING,)), text

# These are named, or equal a variable by chance.
THING = {"BY_LITERAL": os.environ["BY_LITERAL"]}, os.path.expandvars("$BY_DOLLAR")
THING += os.getcwd(), "back" + "ground", "results/" + "run-" + str(2024), pathlib.Path.cwd()
assert not refused(by_name, 0)
THING = {k: v for k, v in environ.items() if k.startswith("STUDY_")}
assert not refused(by_name, 0, environment=list(THING))
"""


# Without frozen modules, as in Python 3.10 and in Jupyter, the functions in `os` have source.
@pytest.mark.parametrize(
    "frozen", ["on", "off"] if sys.version_info[:2] == (3, 11) else ["on"]
)
def test_the_environment_does_not_travel_under_any_name(frozen, tmp_path):
    values = dict(BY_LITERAL="value-number-1", BY_DOLLAR="value-number-2")
    values |= dict(STUDY_SITE="marker-of-site", CLASS="background", RUN="run-2024")
    args = f"-Xfrozen_modules={frozen}", "main.py"
    ran = run(
        tmp_path,
        {"main.py": ALIASES},
        *args,
        PWD=str(tmp_path),
        PROJECT=tmp_path.name,
        **values,
    )
    assert "variable STUDY_SITE," in ran.stdout and "marker-of" not in ran.stdout


SETTING = """
import os
os.environ["EARLY"] = str(1 + 1)
import manyhands
os.environ["SAME"] = "same"
os.environ.update({"UPDATED": "a"}, KEYWORD=str(3))
os.environ.setdefault("ABSENT", "default")
os.environ.setdefault("PRESENT", "default")
os.environ["KEPT"] = os.environ.get("KEPT", "default")
os.environ["EXTENDED"] = "more:" + os.environ["EXTENDED"]
if not os.environ:
    os.environ["SKIPPED"], os.environ["REMOVED"] = "literal", str(4)
    del os.environ["REMOVED"]
def read(_):
    os.getenv("EARLY"), os.getenv("SAME"), os.getenv("UPDATED"), os.getenv("KEYWORD")
    os.getenv("ABSENT"), os.getenv("PRESENT"), os.getenv("KEPT"), os.getenv("EXTENDED")
    os.getenv("SKIPPED"), os.getenv("REMOVED")
pool = manyhands.Executor(environment=["LISTED", "UNSET"], accept_differences=["variables"])
(snapshot,) = pool._poster._batch_of(read, [[0]], None).snapshots
print(*snapshot.state[1].items())
print(*(one.split('"')[1] for one in snapshot.differences))
"""


def test_a_variable_travels_if_the_script_has_set_it_or_the_user_lists_it(tmp_path):
    kept = ["EXTENDED", "KEPT", "PRESENT", "REMOVED", "SKIPPED"]
    variables = dict.fromkeys(kept, "inherited") | {"SAME": "same", "LISTED": "b"}
    sent, missed = run(tmp_path, {"main.py": SETTING}, **variables).stdout.splitlines()
    assert sent == (
        "('ABSENT', 'default') ('EARLY', '2') ('KEYWORD', '3') ('LISTED', 'b') "
        "('SAME', 'same') ('UPDATED', 'a')"
    )
    assert missed.split() == kept


@pytest.mark.parametrize("given", [os.environ, {"A": "b"}, ["A=b"], [b"A"]])
def test_the_option_takes_only_names(given):
    with pytest.raises(ValueError, match="without their values"):
        manyhands.Executor(environment=given)


def warnings_of(function, *args, **options):
    with warnings.catch_warnings(record=True) as said:
        warnings.simplefilter("always")
        manyhands.Executor(**options)._poster._batch_of(function, [args], None)
    return "\n".join(str(one.message) for one in said)


def test_code_that_may_read_any_variable_is_refused(monkeypatch):
    monkeypatch.setattr(os, "environ", dict(manyhands._FIRST_ENVIRONMENT))
    for function in (lambda name: os.getenv(name), lambda _: dict(os.environ)):
        with pytest.raises(manyhands.CannotTravel, match="does not show which ones"):
            warnings_of(function, "A")
        assert not warnings_of(function, "A", environment=["A"])


@pytest.mark.parametrize(
    "entry",
    """password=x dbPassword=x PGPASSWORD=x password_2=x api_key=x X-Api-Key=x APIKEY=x
    aws_secret_access_key=x hf_token=x SERVICE_TOKEN=x Authorization=x db_pass=x credentials=x
    client_secret=abcdefgh TOKEN=abcd-efgh token=ab12cd34ef56 key=aB3dE6gH9jK2mN5pQ8sT
    database_url=postgres://ann:x@host/db""".split(),
)
def test_these_look_like_credentials(entry):
    assert any(credentials.among([entry.split("=")]))


@pytest.mark.parametrize(
    "entry",
    """tokens=ab12cd34ef56 token=state-of-the-art tokenizer=bert-base-uncased key=age keys=a
    sort_key=created_at cache_key=d41d8cd98f00b204e9800998ecf8427e KEY=experiment_2024_run_001
    EOS_TOKEN=<|endoftext|> pad_token=[PAD] max_tokens=100 secret=crane secret_word=elephant
    password= password_file=a.txt author=Darwin low_pass=butter pwd=/home passes=3
    token=covid-19-related URL_TOKEN=<web-address> NAME_TOKEN=IDENTIFIER
    url=https://host/a:b@c keyword=x monkey=x""".split(),
)
def test_these_do_not(entry):
    assert not any(credentials.among([entry.split("=")]))


Login = collections.namedtuple("Login", "user password")


@dataclasses.dataclass(frozen=True, slots=True)
class Account:
    api_key: str


def test_a_credential_is_named_wherever_it_is_and_its_value_is_not_shown(monkeypatch):
    hidden = "mark" + "er"
    password = hidden
    pem = "-----BEGIN PRIVATE KEY-----\n" + hidden * 11

    def connect(user, passwd): ...

    def defaulted(_, passphrase=hidden): ...

    def spelled_out(_):
        return dict(api_token="marker")

    monkeypatch.setenv("STUDY_KEY", hidden)
    for expected, *call, options in [
        ("password in the variables of <lambda>", lambda _: password, 0, {}),
        ("passphrase in the variables of defaulted", defaulted, 0, {}),
        ("api_token in the code of spelled_out", spelled_out, 0, {}),
        ("passwd in an argument", connect, "ann", hidden, {}),
        ("passwd in an argument", functools.partial(connect, "ann"), hidden, {}),
        ("passwd in the function", functools.partial(connect, passwd=hidden), 0, {}),
        ("passwd in initargs", id, 0, dict(initializer=connect, initargs=(0, hidden))),
        ("password in an argument", id, [{"db": {"password": hidden.encode()}}], {}),
        ("password in an argument", id, argparse.Namespace(password=hidden), {}),
        ("password in an argument", id, Login("ann", hidden), {}),
        ("api_key in an argument", id, Account(hidden), {}),
        ("private_key in an argument", id, pem, {}),
    ]:
        with pytest.raises(manyhands.CannotTravel) as refusal:
            warnings_of(*call, **options)
        said = str(refusal.value)
        assert f"credential: {expected}" in said and hidden not in said
        names = json.loads(re.search(r"include_secrets=(\[.*\])", said)[1])
        assert "credential" not in warnings_of(*call, **options, include_secrets=names)
    said = warnings_of(id, 0, environment=["STUDY_KEY"])
    assert "STUDY_KEY in the environment looks like a credential" in said
    vocabulary = {"password": 1, "secret": 2, "token": 3}
    assert not warnings_of(id, [vocabulary, list(vocabulary), {"password": None}])


def test_a_call_on_scalars_skips_only_checks_that_would_find_nothing(monkeypatch):
    text = "twice"
    for args in [
        (),
        (7,),
        (None, True, -0.5, 1 << 70),
        (text, text, b"\0", "众\ud800"),
    ]:
        whole = pickling.Pickles().dumps((None, args, {}), "it", is_call=True)
        assert pickling.dump_plain_call(args) == whole

    inherited = re.compile(b"value-of-a-variable()"), ["INHERITED"]
    monkeypatch.setattr(environment, "copy_pattern", lambda: inherited)
    pem = "-----BEGIN PRIVATE KEY-----\n" + "marker" * 11
    for one in [pem, "value-of-a-variable", "x" * 5000, [{"password": "marker"}]]:
        assert pickling.dump_plain_call((one,)) is None

    with pytest.raises(manyhands.CannotTravel, match="passwd in an argument"):
        manyhands.Executor()._poster._batch_of(lambda passwd: 0, [["marker"]], None)


def test_the_tokens_of_a_text_and_a_column_of_keys_are_no_credentials():
    def count(token):
        return len(token)

    generated = [f"aB3dE6gH9jK2mN5pQ8sT{n}" for n in range(20)]
    poster = manyhands.Executor()._poster
    poster._batch_of(count, [[one] for one in generated], None)
    poster._batch_of(len, [[{"key": one}] for one in generated], None)
    with pytest.raises(manyhands.CannotTravel, match="key in an argument"):
        poster._batch_of(
            len, [[{"key": generated[0], "n": n}] for n in range(20)], None
        )


PLANTED = {
    "proj/.env": "PASSWORD=@file@",
    "proj/deploy/.npmrc": "_authToken=@sent-file@",
    "proj/table.csv": "@sent-table@",
    "vault.py": "PASSWORD = '@module@'\ndef opens(n): return n",
    "main.py": """
import os, pytest, manyhands, vault
API_KEY, ACCESS_TOKEN = "@variable@", "@sent-variable@"
def careless(n): return len(API_KEY)
def allowed(n): return len(ACCESS_TOKEN) > n, os.path.exists("proj/.env")
def imported(n): return vault.opens(n)
def login(password): return len(password)
options = dict(check=False, recompute=0)

with manyhands.Pool(**options) as pool:
    for use in (pool.map, lambda *args: list(pool.imap(*args))):
        with pytest.raises(manyhands.CannotTravel, match="API_KEY in the variables"):
            use(careless, [1])

with manyhands.Executor(**options) as pool:
    # These calls would all travel in one job.
    first = pool.submit(abs, -1)
    for call in [(careless, 1), (imported, 1), (login, "@argument@" * 9999)]:
        with pytest.raises(manyhands.CannotTravel, match="looks like a credential"):
            pool.submit(*call)
    assert (first.result(), pool.submit(abs, -2).result()) == (1, 2)

folder = os.path.abspath("proj")
with manyhands.Executor(files=[folder], **options) as pool:
    for use in (
        lambda: list(pool.map(abs, [1])),
        lambda: pool.run("wordcount", b"words"),
        lambda: pool.publish("project", folder),
    ):
        with pytest.raises(manyhands.Error) as refusal:
            use()
        assert f'pass exclude=["{folder}/.env"] to the Pool' in str(refusal.value)

named = dict(exclude=["proj/.env"], include_secrets=["ACCESS_TOKEN", "proj/deploy"])
with manyhands.Executor(files=["proj"], **named, **options) as pool:
    assert list(pool.map(allowed, [1])) == [(True, False)]
    pool.publish("project", "proj")
""",
}


@pytest.mark.server
def test_disks_have_only_the_secrets_that_the_user_names(tmp_path):
    markers = collections.defaultdict(lambda: secrets.token_hex(16))
    said = run(tmp_path, marked(PLANTED, markers)).stderr
    assert not [name for name, marker in markers.items() if marker in said]
    sent = {name for name in markers if name.startswith("sent-")}
    assert (len(sent), len(markers)) == (3, 7)
    server = Path(os.environ["COORDINATOR_DATA"])
    for machine in (server, server.with_name("ann"), server.with_name("bob")):
        assert found_in(machine, markers) == sent


@pytest.mark.usefixtures("no_server")
def test_a_dry_run_says_which_secrets_would_stop_the_job(tmp_path):
    script = """
import manyhands
API_KEY = "@variable@"
with manyhands.Executor(files=["proj"], exclude=["proj/deploy"], dry_run=True) as pool:
    assert list(pool.map(lambda n: bool(API_KEY), [1])) == [True]
"""
    said = run(tmp_path, PLANTED | {"main.py": script}).stderr
    assert "errors that would stop this job: 2" in said
    assert 'include_secrets=["API_KEY"]' in said
    assert "proj/.env has a password or token" in said
    assert ".npmrc" not in said and "@" not in said


PLUGINS = {
    "space/tools/kit/__init__.py": "from . import *\n__all__ = ['first']",
    "space/tools/kit/first.py": "",
    "space/tools/kit/loaded.py": "VALUE = 1",
    "space/tools/kit/unloaded.py": "VALUE = 2",
    "space/beside.py": "",
    "helper.py": "VALUE = 3",
    "config.py": "PASSWORD = 'marker'",
    "main.py": START
    + """
import glob, importlib, importlib.util, pkgutil
import config, space.tools.kit.loaded
from space.tools import kit

def attempt(name):
    try:
        return importlib.import_module(name).VALUE
    except ImportError:
        return kit.__name__
def loaded(n):
    return attempt("space.tools.kit.load" + "ed")
def unloaded(n):
    return attempt("space.tools.kit.unload" + "ed") if n < 3 else 0
def at_top(n):
    return attempt("help" + "er") if n < 3 else 0
def nowhere(n):
    return attempt("space.absent")
def listed(n):
    return len([*pkgutil.iter_modules(kit.__path__)]) if n < 3 else 0
def by_path(n):
    spec = importlib.util.spec_from_file_location("it", kit.__path__[0] + "/unloaded.py")
    try:
        return n < 3 and bool(spec.loader.get_code("it"))
    except OSError:
        return False
def configured(n):
    return bool(config)

with Pool(1, recompute=0) as pool:
    functions = loaded, nowhere, unloaded, at_top, listed, by_path, configured
    values = [pool.map(function, range(8), 1) for function in functions]
assert values == [list(map(function, range(8))) for function in functions]
""",
}


@pytest.mark.parametrize(
    "place", ["here", pytest.param("volunteers", marks=pytest.mark.server)]
)
def test_missed_modules(place, request, tmp_path):
    """A call that misses one runs at home, even if it goes on without the module."""
    if place == "here":
        request.getfixturevalue("no_server")
    said = run(tmp_path, PLUGINS).stderr
    assert re.findall(
        r"of (\w+) run at home: they look for your module ([\w.]+)", said
    ) == [
        ("unloaded", "space.tools.kit.unloaded"),
        ("at_top", "helper"),
        ("listed", "space.tools.kit.loaded"),
        ("by_path", "space.tools.kit.unloaded"),
    ]
    assert said.count(" at home: ") == 5 and "PASSWORD in config.py, line 1" in said


def test_a_task_cannot_ask_about_paths():
    assert not own_modules.first_unsent("../placed placed/ .placed . .* placed.*", {})
    assert own_modules.first_unsent("absent placed", {}) == "placed"


DRY = {
    "lab/__init__.py": "",
    "lab/model.py": "STEP = 1",
    "lab/unused.py": "",
    "data/table.csv": "1,2",
    "study.py": """
import os
from lab import model
def work(n):
    with open(f"results/{n}", "w") as file:
        file.write(open("data/table.csv").read())
    return n * model.STEP * int(os.environ["FACTOR"])
""",
}
WAYS = {
    "Pool(2, **OPTIONS)": "pool.map(work, [5, 6])",
    "manyhands.Pool(**OPTIONS)": "list(pool.imap(work, [5, 6]))",
    "manyhands.Executor(**OPTIONS)": "[pool.submit(work, n).result() for n in [5, 6]]",
    "manyhands.Executor(where='auto', **OPTIONS)": "list(pool.map(work, [5, 6]))",
    "manyhands.Executor(where='volunteers', **OPTIONS)": "parallel(backend=pool.joblib())",
    "manyhands.Executor(2, where='auto', **OPTIONS)": "parallel(backend=pool.joblib())",
    "multiprocessing.Pool(2)": "pool.map(work, [5, 6])",
}
DRY_SCRIPT = """
import multiprocessing
import manyhands, manyhands._job
from manyhands.multiprocessing import Pool
from study import work
OPTIONS = dict(files=["data"], outputs=["results"], environment=["FACTOR"], **{more})
def parallel(**options):
    import joblib
    return joblib.Parallel(**options)(joblib.delayed(work)(n) for n in [5, 6])
if __name__ == "__main__":
    del manyhands._job.Server.command  # Only these commands contact a server.
    with {make} as pool:
        assert {use} == [15, 18]
        assert not pool.jobs
"""


@pytest.mark.usefixtures("no_server")
@pytest.mark.parametrize("make", WAYS)
def test_a_dry_run_lists_what_would_be_sent_and_gives_the_values(make, tmp_path):
    (tmp_path / "results").mkdir()
    args, more = ["main.py"], {"dry_run": True}
    if make.startswith("multiprocessing"):
        flags = "--dry-run --files data --outputs results --env FACTOR"
        args, more = ["-m", "manyhands", *flags.split(), "main.py"], {}
    files = DRY | {"main.py": DRY_SCRIPT.format(make=make, use=WAYS[make], more=more)}
    said = run(tmp_path, files, *args, FACTOR="3").stderr
    lines = [line.strip() for line in said.splitlines()]
    assert "manyhands: dry run: a job of work would send" in lines
    assert {"work(5)", "work(6)", "FACTOR = '3'", f"{tmp_path}/results"} <= {*lines}
    assert {"lab/model.py (8 bytes)", "data/table.csv (3 bytes)"} <= {*lines}
    is_auto = make.startswith("Pool") or "auto" in make
    assert ("lab/unused.py (0 bytes)" in lines) != is_auto
    assert "will see the code" not in said
    assert (tmp_path / "results/6").read_text() == "1,2"


@pytest.mark.usefixtures("no_server")
def test_the_flag_reaches_the_pools_that_a_script_makes_itself(tmp_path):
    script = """
import argparse, manyhands
from manyhands.multiprocessing import Pool
ARGS = argparse.Namespace(steps=3, password="mark" + "er")
def work(n, scale=2):
    return n * ARGS.steps
if __name__ == "__main__":
    with manyhands.Executor() as pool:
        for ARGS.steps in (4, 5):
            assert pool.submit(work, 1).result() == ARGS.steps
    with Pool(1, where="auto") as pool:
        pool.map(work, [1])
"""
    ran = run(tmp_path, {"main.py": script}, "-m", "manyhands", "--dry-run", "main.py")
    for line in [
        "ARGS = Namespace(steps=4, password=<hidden>)",
        "ARGS = Namespace(steps=5, password=<hidden>)",
        "scale (of work) = 2",
        f"work, from {tmp_path}/main.py",
        "possible credentials: 1\n    password in ARGS",
        "dry run: work stays at home: it would send what looks like a credential",
        "3 calls ran at home and 0 on volunteers",
    ]:
        assert line in ran.stderr
    assert "marker" not in ran.stderr


def test_a_dry_run_refuses_what_needs_a_server(capfd):
    pool = manyhands.Executor(dry_run=True)
    for use in (lambda: pool.run("wordcount", b""), lambda: pool.publish("a", b"")):
        with pytest.raises(ValueError, match="a dry run uses none"):
            use()
    with pytest.raises(manyhands.Error, match="no job to return"):
        pool.start(abs, [-1])
    assert "abs(-1)" in capfd.readouterr().err
