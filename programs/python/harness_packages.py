"""Makes the modules and packages among a job's files importable."""

import posix
import sys

# Folder of the packages among the job's files.
PACKAGES = "/site-packages"
# Where wheels are unpacked. Packages expect their data files on a disk.
UNPACKED = "/tmp/site-packages"  # noqa: S108


def is_test(path: str) -> bool:
    """Packages may import the other files of their `tests` folders."""
    return "/tests/" in path and path.rpartition("/")[2].startswith("test_")


def install() -> None:
    """Lets scripts import the modules, packages and wheels among the job's files."""
    sys.path += [folder for folder in ("/", PACKAGES) if folder not in sys.path]
    # A snapshot has seen other files there.
    sys.path_importer_cache.pop("/", None)
    if wheels := [name for name in posix.listdir("/") if name.endswith(".whl")]:
        import zipfile

        for name in wheels:
            with zipfile.ZipFile("/" + name) as wheel:
                used = [path for path in wheel.namelist() if not is_test(path)]
                wheel.extractall(UNPACKED, used)  # noqa: S202
        sys.path.append(UNPACKED)
