/* Functions of POSIX that wasi-libc lacks. They are weak, so a program may have its own. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define WEAK __attribute__((weak))

static int fail(int error) {
    errno = error;
    return -1;
}

/* With NULL the caller asks whether there is a shell. */
WEAK int system(const char *command) { return command ? fail(ENOSYS) : 0; }
WEAK int pclose(FILE *) { return fail(ECHILD); }

WEAK FILE *popen(const char *, const char *) {
    errno = ENOSYS;
    return NULL;
}

/* Writes six digits that differ from those of the calls before. */
static void number(char *digits) {
    static unsigned count;
    snprintf(digits, 7, "%06u", count++ % 1000000);
}

WEAK char *tmpnam(char *name) {
    static char own[L_tmpnam];
    if (!name) name = own;
    do number(stpcpy(name, "/tmp/file"));
    while (access(name, F_OK) == 0);
    return name;
}

WEAK int mkstemp(char *name) {
    size_t length = strlen(name);
    if (length < 6 || strcmp(name + length - 6, "XXXXXX") != 0) return fail(EINVAL);
    for (;;) {
        number(name + length - 6);
        int file = open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
        if (file >= 0 || errno != EEXIST) return file;
    }
}

WEAK FILE *tmpfile(void) {
    char name[] = "/tmp/fileXXXXXX";
    int file = mkstemp(name);
    if (file < 0) return NULL;
    unlink(name);
    return fdopen(file, "w+");
}

WEAK int getrlimit(int, struct rlimit *limit) {
    *limit = (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
    return 0;
}

/* Only the job sets limits. */
WEAK int setrlimit(int, const struct rlimit *) { return fail(EPERM); }

WEAK int getrusage(int who, struct rusage *usage) {
    *usage = (struct rusage){0};
    if (who == RUSAGE_CHILDREN) return 0;
    long long microseconds = clock() / (CLOCKS_PER_SEC / 1000000);
    usage->ru_utime = (struct timeval){microseconds / 1000000, microseconds % 1000000};
    usage->ru_maxrss = __builtin_wasm_memory_size(0) * 64;
    return 0;
}

/* libc++ then copies the file by itself (src/filesystem/operations.cpp). */
WEAK ssize_t copy_file_range(int, off_t *, int, off_t *, size_t, unsigned) { return fail(ENOSYS); }
