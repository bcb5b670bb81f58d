/* What a process asks about itself. A task is one process of an ordinary user, without children. */

#include "runtime.h"
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { USER = 1000 };

/* With NULL the caller asks whether there is a shell. */
WEAK int system(const char *command) { return command ? fail(ENOSYS) : 0; }
WEAK int pclose(FILE *) { return fail(ECHILD); }
WEAK FILE *popen(const char *, const char *) { return fail(ENOSYS), nullptr; }

WEAK pid_t getppid(void) { return 1; }
WEAK uid_t getuid(void) { return USER; }
WEAK uid_t geteuid(void) { return USER; }
WEAK gid_t getgid(void) { return USER; }
WEAK gid_t getegid(void) { return USER; }

WEAK int gethostname(char *name, size_t size) {
    return strlcpy(name, "localhost", size) < size ? 0 : fail(ENAMETOOLONG);
}

WEAK int getrlimit(int, struct rlimit *limit) {
    *limit = (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
    return 0;
}

/* Only the job sets limits. */
WEAK int setrlimit(int, const struct rlimit *) { return fail(EPERM); }

WEAK int OWN(getrusage)(int who, struct rusage *usage) {
    *usage = (struct rusage){};
    if (who == RUSAGE_CHILDREN) return 0;
    uint64_t microseconds = __manyhands_elapsed() / 1000;
    usage->ru_utime = (struct timeval){microseconds / 1000000, microseconds % 1000000};
    usage->ru_maxrss = __builtin_wasm_memory_size(0) * 64;
    return 0;
}
