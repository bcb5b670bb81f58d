"""Makes the library that main.c embeds, of the files that come on standard input.

Each file is a line with its length and its path, and then its content. The library is:

    the code of each of the `STARTERS`, and the index: each a length and marshal data
    all other files, each compressed with zlib; Python files as bytecode

Lengths are little-endian and have 4 bytes. The index gives start and end for each path.
"""

import marshal
import posix
import zlib

# What main.c needs before anything can be imported.
STARTERS = (
    "importlib/_bootstrap.py",
    "importlib/_bootstrap_external.py",
    "_library.py",
)
ROOT = "/usr/local/lib/python3.13/"


def read_files() -> dict[str, bytes]:
    data = b"".join(iter(lambda: posix.read(0, 1 << 20), b""))
    files, start = {}, 0
    while start < len(data):
        end = data.index(b"\n", start) + 1
        length, _, path = data[start : end - 1].decode().partition(" ")
        start = end + int(length)
        files[path] = data[end:start]
    return files


def compiled(source: bytes, name: str) -> bytes:
    return marshal.dumps(compile(source, name, "exec", dont_inherit=True))


def main() -> None:
    files = read_files()
    # Tracebacks leave out frames with these names (`remove_importlib_frames`).
    names = (f"<frozen {path[:-3].replace('/', '.')}>" for path in STARTERS)
    head = [compiled(files[path], name) for path, name in zip(STARTERS, names)]
    index, packed = {}, bytearray()
    for path, content in files.items():
        start = len(packed)
        is_code = path.endswith(".py")
        packed += zlib.compress(
            compiled(content, ROOT + path) if is_code else content, 9
        )
        index[path] = start, len(packed)
    for part in [*head, marshal.dumps(index)]:
        posix.write(1, len(part).to_bytes(4, "little") + part)
    posix.write(1, packed)


main()
