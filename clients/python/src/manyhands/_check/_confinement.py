"""Keeps a process and its children from the network, and from writing outside one folder.

It guards against the side effects of the user's own code, not against an attacker. Run as
a script, this file exits with 0 if the system can confine a process.

Numbers and layouts are those of Linux's headers: landlock.h, seccomp.h, filter.h,
bpf_common.h, audit.h, prctl.h and unistd.h.
"""

import ctypes
import errno
import os
import struct
import sys

CREATE_RULESET, ADD_RULE, RESTRICT_SELF = 444, 445, 446
RULE_PATH_BENEATH = 1
WRITE_FILE, TRUNCATE = 1 << 1, 1 << 14
# The bits 4 to 13 remove, create and move files and folders. A kernel older than 6.2
# refuses `TRUNCATE`, and could not keep a process from emptying files.
WRITING = WRITE_FILE | TRUNCATE | sum(1 << bit for bit in range(4, 14))

SET_SECCOMP, SET_NO_NEW_PRIVS, MODE_FILTER = 22, 38, 2
LOAD, JUMP_IF_EQUAL, JUMP_IF_AT_LEAST, RETURN = 0x20, 0x15, 0x35, 0x06
ALLOW, FAIL_WITH = 0x7FFF0000, 0x00050000
# Each processor's column in `FORBIDDEN`, and its `AUDIT_ARCH`.
PROCESSORS = {"x86_64": (0, 0xC000003E), "aarch64": (1, 0xC00000B7)}
# Calls that are newer than Linux 6.1 look missing, so that libc uses their older forms.
# This covers `fchmodat2`, and the second number that x32 has for each call.
FIRST_NEWER_CALL = 451
FORBIDDEN: dict[str, tuple[int, int | None]] = {
    # All networks, also UDP and Unix sockets. io_uring has its own way to open a socket.
    "socket": (41, 198),
    "socketpair": (53, 199),
    "io_uring_setup": (425, 425),
    # Changes of files that Landlock does not cover (see the warning in landlock.h).
    "chmod": (90, None),
    "fchmod": (91, 52),
    "fchmodat": (268, 53),
    "chown": (92, None),
    "fchown": (93, 55),
    "lchown": (94, None),
    "fchownat": (260, 54),
    "utime": (132, None),
    "utimes": (235, None),
    "futimesat": (261, None),
    "utimensat": (280, 88),
    "setxattr": (188, 5),
    "lsetxattr": (189, 6),
    "fsetxattr": (190, 7),
    "removexattr": (197, 14),
    "lremovexattr": (198, 15),
    "fremovexattr": (199, 16),
    "ioctl": (16, 29),
    # Signals, and the memory and queues that processes share.
    "kill": (62, 129),
    "tkill": (200, 130),
    "tgkill": (234, 131),
    "rt_sigqueueinfo": (129, 138),
    "rt_tgsigqueueinfo": (297, 240),
    "pidfd_send_signal": (424, 424),
    "shmget": (29, 194),
    "semget": (64, 190),
    "msgget": (68, 186),
    "mq_open": (240, 180),
    "mq_unlink": (241, 181),
    # Children stay in the process group, and so end with it.
    "setpgid": (109, 154),
    "setsid": (112, 157),
}


def enter(folder: str | None) -> None:
    """Raises `OSError` unless all of it has worked. Call it while there is one thread."""
    machine = os.uname().machine
    if sys.platform != "linux" or machine not in PROCESSORS or sys.maxsize < 1 << 32:
        raise OSError(errno.ENOSYS, "this system cannot confine a process")
    call("prctl", SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    restrict_writing(folder)
    rules = filter_for(*PROCESSORS[machine])
    buffer = ctypes.create_string_buffer(b"".join(rules))
    program = struct.pack("HP", len(rules), ctypes.addressof(buffer))
    call("prctl", SET_SECCOMP, MODE_FILTER, program, 0, 0)


def call(name: str, *args: int | bytes) -> int:
    """Calls a function of libc whose arguments are all as wide as a pointer."""
    function = getattr(ctypes.CDLL(None, use_errno=True), name)
    wide = [ctypes.c_long(one) if isinstance(one, int) else one for one in args]
    result: int = function(*wide)
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def restrict_writing(folder: str | None) -> None:
    handled = struct.pack("=Q", WRITING)
    ruleset = call("syscall", CREATE_RULESET, handled, len(handled), 0)
    allowed = {os.devnull: WRITE_FILE | TRUNCATE}
    if folder:
        allowed[folder] = WRITING
    for path, rights in allowed.items():
        place = os.open(path, os.O_RDONLY)
        rule = struct.pack("=Qi", rights, place)
        call("syscall", ADD_RULE, ruleset, RULE_PATH_BENEATH, rule, 0)
        os.close(place)
    call("syscall", RESTRICT_SELF, ruleset, 0)
    os.close(ruleset)


def filter_for(column: int, processor: int) -> list[bytes]:
    """The instructions of a seccomp filter. Python raises `PermissionError` for EACCES."""

    def step(code: int, value: int, if_true: int = 0, if_false: int = 0) -> bytes:
        return struct.pack("=HBBI", code, if_true, if_false, value)

    missing = step(RETURN, FAIL_WITH | errno.ENOSYS)
    refused = step(RETURN, FAIL_WITH | errno.EACCES)
    # `seccomp_data` has the number of the call at the offset 0, and the processor at 4.
    rules = [step(LOAD, 4), step(JUMP_IF_EQUAL, processor, if_true=1), missing]
    rules += [step(LOAD, 0), step(JUMP_IF_AT_LEAST, FIRST_NEWER_CALL, 0, 1), missing]
    for numbers in FORBIDDEN.values():
        if (number := numbers[column]) is not None:
            rules += [step(JUMP_IF_EQUAL, number, if_false=1), refused]
    return [*rules, step(RETURN, ALLOW)]


if __name__ == "__main__":
    enter(None)
