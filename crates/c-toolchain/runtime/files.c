/* Functions for files that wasi-libc lacks. */

#include "runtime.h"
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Finds the six letters X before a suffix. */
static char *placeholder(char *name, int suffix) {
    int start = (int)strlen(name) - suffix - 6;
    if (suffix >= 0 && start >= 0 && memcmp(name + start, "XXXXXX", 6) == 0) return name + start;
    return fail(EINVAL), nullptr;
}

/* Writes six digits that differ from those of the calls before. */
static void number(char *digits) {
    static unsigned count;
    for (unsigned rest = count++, place = 6; place--; rest /= 10) digits[place] = '0' + rest % 10;
}

WEAK char *mktemp(char *name) {
    char *digits = placeholder(name, 0);
    if (!digits) return *name = 0, name;
    do number(digits);
    while (access(name, F_OK) == 0);
    return name;
}

WEAK char *tmpnam(char *name) {
    static char own[L_tmpnam];
    return mktemp(strcpy(name ?: own, "/tmp/fileXXXXXX"));
}

WEAK char *mkdtemp(char *name) { return *mktemp(name) && !mkdir(name, 0700) ? name : nullptr; }

static int create(char *name, int suffix, int flags) {
    char *digits = placeholder(name, suffix);
    while (digits) {
        number(digits);
        int file = open(name, flags | O_RDWR | O_CREAT | O_EXCL, 0600);
        if (file >= 0 || errno != EEXIST) return file;
    }
    return -1;
}

WEAK int mkstemp(char *name) { return create(name, 0, 0); }
WEAK int mkstemps(char *name, int suffix) { return create(name, suffix, 0); }
WEAK int mkostemp(char *name, int flags) { return create(name, 0, flags); }

WEAK FILE *tmpfile(void) {
    char name[] = "/tmp/fileXXXXXX";
    int file = create(name, 0, 0);
    if (file < 0) return nullptr;
    unlink(name);
    return fdopen(file, "w+");
}

WEAK int dup(int from) { return OWN(dup)(from); }
WEAK int dup2(int from, int to) { return OWN(dup2)(from, to); }

/* Files have no permissions, so the mask is only kept. */
WEAK mode_t umask(mode_t mask) {
    static mode_t current = 022;
    mode_t old = current;
    current = mask & 0777;
    return old;
}

/* No other process, and no thread at the same time, can hold a lock. */
WEAK int flock(int file, int) { return fcntl(file, F_GETFL) < 0 ? -1 : 0; }
WEAK void flockfile(FILE *) {}
WEAK void funlockfile(FILE *) {}
WEAK int ftrylockfile(FILE *) { return 0; }

/* libc++ copies files with it (src/filesystem/operations.cpp). It may copy less than asked. */
WEAK ssize_t copy_file_range(int from, off_t *read_at, int to, off_t *write_at, size_t length,
                             unsigned) {
    char bytes[65536];
    if (length > sizeof bytes) length = sizeof bytes;
    ssize_t done = read_at ? pread(from, bytes, length, *read_at) : read(from, bytes, length);
    if (done > 0) done = write_at ? pwrite(to, bytes, done, *write_at) : write(to, bytes, done);
    if (done > 0 && read_at) *read_at += done;
    if (done > 0 && write_at) *write_at += done;
    return done;
}
