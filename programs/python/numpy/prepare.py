"""Prepares numpy's sources for a static build for WASI, in place of its meson.build.

It runs in the folder of the build, with numpy and Cython unpacked there. It writes the
generated files beside their templates, and prints what to compile: on each line the
source, and then its flags.
"""

import os
import re
import runpy
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PACKAGE = Path("numpy/numpy")
CORE, RANDOM = PACKAGE / "_core", PACKAGE / "random"
SRC = CORE / "src"

# What meson would find out about zig's libc.
SIZES = (
    "SHORT=2 INT=4 LONG=4 LONGLONG=8 FLOAT=4 DOUBLE=8 LONGDOUBLE=16 COMPLEX_FLOAT=8 "
    "COMPLEX_DOUBLE=16 COMPLEX_LONGDOUBLE=32 PY_INTPTR_T=4 INTP=4 UINTP=4 WCHAR_T=4 "
    "OFF_T=8 PY_LONG_LONG=8"
)
SETTINGS = {
    **dict(f"NPY_SIZEOF_{size}".split("=") for size in SIZES.split()),
    **dict(f"SIZEOF_{size}".split("=") for size in SIZES.split()),
    "NPY_NO_SMP": "1",
    "NPY_VISIBILITY_HIDDEN": '__attribute__((visibility("hidden")))',
    "NPY_ABI_VERSION": "0x02000000",
    "NPY_API_VERSION": "0x00000016",
}
PRESENT = re.compile(
    r"NPY_HAVE_ENDIAN_H|HAVE_(FTELLO|FSEEKO|FEATURES_H|_THREAD_LOCAL|__BUILTIN_\w+"
    r"|ATTRIBUTE_NONNULL|LDOUBLE_IEEE_QUAD_LE"
    r"|C(A?(SIN|COS|TAN)H?|ABS|ARG|EXP|LOG|SQRT|POW)[FL]?)"
)
# Files below SRC for other processors, for a BLAS of the system, and for numpy's tests.
UNUSED = re.compile(
    r"x86|highway|svml|arm64|_tests|cblasfuncs|xerbla|pythoncapi|dummy|ieee754.cpp"
)
# What meson writes for each source that has forms for several processors.
DISPATCH = """#undef NPY_MTARGETS_CONF_BASELINE
#undef NPY_MTARGETS_CONF_DISPATCH
#define NPY_MTARGETS_CONF_BASELINE(CB, ...) {}
#define NPY_MTARGETS_CONF_DISPATCH(...)
"""
CYTHON_MODULES = """_generator mtrand _bounded_integers _common bit_generator
    _mt19937 _pcg64 _philox _sfc64"""

# Each is a file, a place in it, and what is put before that.
PATCHES = [
    # The harness seeds `numpy.random.rand` and the like, as it seeds `random`.
    (
        RANDOM / "__init__.py",
        "from . import _bounded_integers",
        "import harness_random as _harness\n_state = _harness.random.getstate()\n",
    ),
    (
        RANDOM / "__init__.py",
        "del PytestTester",
        "_harness.add_numpy(mtrand, _state)\n",
    ),
    # numpy has no SIMD for WebAssembly. The compiler makes it of loops without strides.
    (
        SRC / "umath/loops_arithm_fp.dispatch.c.src",
        "    for (; len > 0; --len, src0 += ssrc0, src1 += ssrc1, dst += sdst) {",
        "    BINARY_LOOP_FAST(@type@, @type@, *out = in1 @OP@ in2);\n    return;\n",
    ),
    # The same for products of matrices. Each sum keeps its order, and so its bits.
    (
        SRC / "umath/matmul.c.src",
        "    ib1_n = is1_n * dn;\n    ib2_n = is2_n * dn;\n    ib2_p = is2_p * dp;",
        """#if !@IS_COMPLEX@ && !@IS_HALF@
    if (is2_p == sizeof(@typ@) && os_p == is2_p && dp > 3) {
        for (m = 0; m < dm; m++) {
            @typ@ *restrict sums = memset(op + m * os_m, 0, dp * os_p);
            for (n = 0; n < dn; n++) {
                @typ@ factor = *(@typ@ *)(ip1 + m * is1_m + n * is1_n);
                const @typ@ *row = (@typ@ *)(ip2 + n * is2_n);
                _Pragma("clang loop interleave_count(4)")
                for (p = 0; p < dp; p++) sums[p] += factor * row[p];
            }
        }
        return;
    }
#endif
""",
    ),
]

INCLUDES = [CORE, CORE / "include", SRC / "common", SRC / "npymath"]
FLAGS = (
    " ".join(f"-I{folder}" for folder in INCLUDES) + f" -idirafter{CORE}/include/numpy"
)
CORE_FLAGS = (
    f"{FLAGS} -I{SRC}/multiarray -I{SRC}/umath -I{SRC}/highway -I{SRC}/npysort "
    "-DNPY_INTERNAL_BUILD -DHAVE_NPY_CONFIG_H -DNPY_DISABLE_OPTIMIZATION "
    "-DHWY_COMPILE_ONLY_SCALAR -fno-strict-aliasing"
)
# The compiler's own products of 128 bits are calls of a slower function.
RANDOM_FLAGS = (
    f"{FLAGS} -I{RANDOM} -I{RANDOM}/src -DNPY_NO_DEPRECATED_API=0 "
    "-DPCG_FORCE_EMULATED_128BIT_MATH"
)


def python(*args: object, folder: Path = Path()) -> None:
    environment = {**os.environ, "PYTHONPATH": str(Path("cython").resolve())}
    command = [sys.executable, *map(str, args)]
    subprocess.run(command, cwd=folder, env=environment, stdout=sys.stderr, check=True)  # noqa: S603


def define(line: "re.Match[str]") -> str:
    name = line[1]
    value = SETTINGS.get(name, "1" if PRESENT.fullmatch(name) else None)
    return f"#define {name} {value}" if value else ""


def fill(template: Path, pattern: str, value: "object", result: Path) -> None:
    text = re.sub(pattern, value, template.read_text("utf-8"))  # type: ignore[call-overload]
    result.write_text(text, "utf-8")


def configure() -> None:
    for header in [CORE / "config.h", CORE / "include/numpy/_numpyconfig.h"]:
        fill(header.with_suffix(".h.in"), r"#mesondefine (\w+)", define, header)
    dispatch = {"P": "NPY_", "WITH_CPU_BASELINE_N": "0", "WITH_CPU_DISPATCH_N": "0"}
    fill(
        Path("numpy/meson_cpu/main_config.h.in"),
        r"@(\w+)@",
        lambda name: dispatch.get(name[1], ""),
        CORE / "npy_cpu_dispatch_config.h",
    )
    fill(
        PACKAGE / "__config__.py.in",
        r"@(\w+)@",
        lambda name: "False" if name[1].endswith(("_FOUND", "_COMPILED")) else "",
        PACKAGE / "__config__.py",
    )


def generate() -> None:
    expand = runpy.run_path(str(PACKAGE / "_build_utils/conv_template.py"))[
        "process_file"
    ]
    for template in SRC.glob("**/*.src"):
        # Its lines `#line` have the absolute path of the template.
        text = re.sub(r"(?m)^#line .*", "", expand(str(template)))
        template.with_suffix("").write_text(text, "utf-8")
    for source in SRC.glob("**/*.dispatch.c*"):
        # Each loop has one form, for all processors. The sorts with SIMD have none.
        is_built = not UNUSED.search(source.name)
        header = DISPATCH.format("CB(__VA_ARGS__)" if is_built else "")
        (source.parent / f"{source.name.partition('.')[0]}.dispatch.h").write_text(
            header
        )
    for name, output in [
        ("umath", "__umath_generated.c"),
        ("umath_doc", "_umath_doc_generated.h"),
        ("numpy_api", "."),
        ("ufunc_api", "."),
    ]:
        python("-m", f"code_generators.generate_{name}", "-o", output, folder=CORE)
    for template in RANDOM.glob("*.in"):
        python(
            PACKAGE / "_build_utils/tempita.py",
            template,
            "-o",
            template.with_suffix(""),
        )
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(cythonize, CYTHON_MODULES.split()))


def cythonize(name: str) -> None:
    python("-m", "cython", "-3", f"numpy/random/{name}.pyx", folder=PACKAGE.parent)


def patch() -> None:
    for file, place, before in PATCHES:
        text = file.read_text("utf-8")
        if text.count(place) != 1:
            sys.exit(f"{file} is not the one that is expected")
        file.write_text(text.replace(place, before + place), "utf-8")


def compilations() -> "list[tuple[Path, str]]":
    found = []
    for source in sorted([*SRC.glob("**/*.c"), *SRC.glob("**/*.cpp")]):
        below = source.relative_to(SRC).as_posix()
        if not UNUSED.search(below) and not below.startswith("_simd"):
            found.append((source, CORE_FLAGS))
    found.append(
        (PACKAGE / "fft/_pocketfft_umath.cpp", f"{FLAGS} -DPOCKETFFT_NO_MULTITHREADING")
    )
    linalg = PACKAGE / "linalg"
    found.append((linalg / "umath_linalg.cpp", FLAGS))
    found.append((linalg / "lapack_litemodule.c", FLAGS))
    found += [(source, FLAGS) for source in sorted(linalg.glob("lapack_lite/*.c"))]
    # The old generator has the same functions again, for integers of another size.
    distributions = RANDOM / "src/distributions/distributions.c"
    names = set(
        re.findall(r"(?m)^\w[\w ]+ \*?(random_\w+)\(", distributions.read_text())
    )
    legacy = "".join(f" -D{name}=old_{name}" for name in sorted(names))
    legacy = f"{RANDOM_FLAGS} -DNP_RANDOM_LEGACY=1{legacy}"
    copy = distributions.with_name("old_distributions.c")
    copy.write_bytes(distributions.read_bytes())
    for source in sorted(RANDOM.glob("*.c")):
        flags = legacy if source.stem == "mtrand" else RANDOM_FLAGS
        found.append((source, f"{flags} -Os"))
    for source in sorted(RANDOM.glob("src/*/*.c")):
        if not re.search(r"[-.](benchmark|test|orig)|randomkit|splitmix", source.name):
            is_legacy = source == copy or source.parent.name == "legacy"
            found.append((source, legacy if is_legacy else RANDOM_FLAGS))
    return found


if __name__ == "__main__":
    configure()
    patch()
    generate()
    for path, options in compilations():
        print(path, options)
