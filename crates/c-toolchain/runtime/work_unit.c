/* `program build --work-unit`, for a tool with fixed file names. The tool runs in /out, so the
 * files that it writes are the task's results. Symbolic links, which are never results, lead from
 * there to the task's input and to the job's files. WORK_UNIT is the tool's name for the input.
 *
 * This file calls the host directly, because the tool may use names such as `rename` for its own
 * purposes. All descriptors are the host's. */

#include "runtime.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wasi/api.h>

enum { ROOT = 3, MAX_NAME_BYTES = 255 };

#define INPUT_COPY "tmp/.work-unit"
/* The host takes a path as its start and its length. */
#define PATH(text) text, strlen(text)

HOST(fd_close, int);
HOST(fd_readdir, int, void *, size_t, uint64_t, size_t *);
HOST(fd_write, int, const __wasi_ciovec_t *, size_t, size_t *);
HOST(path_filestat_get, int, int, const char *, size_t, __wasi_filestat_t *);
HOST(path_open, int, int, const char *, size_t, int, uint64_t, uint64_t, int, int *);
HOST(path_rename, int, const char *, size_t, int, const char *, size_t);
HOST(path_symlink, const char *, size_t, int, const char *, size_t);

static void require(int error) {
    if (!error) return;
    fprintf(stderr, "cannot prepare the work unit %s: %s\n", WORK_UNIT, strerror(error));
    exit(1);
}

static void copy_input(void) {
    int file;
    require(host(path_open)(ROOT, 0, PATH(INPUT_COPY), __WASI_OFLAGS_CREAT, __WASI_RIGHTS_FD_WRITE,
                            0, 0, &file));
    uint8_t bytes[65536];
    uint64_t offset = 0;
    for (size_t length; (length = __manyhands_read_input(bytes, sizeof bytes, offset));) {
        require(host(fd_write)(file, &(__wasi_ciovec_t){bytes, length}, 1, &(size_t){0}));
        offset += length;
    }
    host(fd_close)(file);
}

/* Makes out/NAME a link to a path that starts at the root. */
static void add_link(const char *name, const char *target) {
    char place[sizeof "out/" + MAX_NAME_BYTES] = "out/", to[sizeof "../" + MAX_NAME_BYTES] = "../";
    strcat(place, name);
    strcat(to, target);
    if (!host(path_symlink)(PATH(to), ROOT, PATH(place))) return;
    /* The host has made the folders of the input's path below out/, all with one parent. */
    require(host(path_rename)(ROOT, PATH(place), ROOT, PATH("tmp/.input-folders")));
    require(host(path_symlink)(PATH(to), ROOT, PATH(place)));
}

static void link_files_of_job(void) {
    struct {
        __wasi_dirent_t header;
        char name[MAX_NAME_BYTES + 1];
    } entry = {};
    for (size_t filled;;) {
        require(host(fd_readdir)(ROOT, &entry, sizeof entry, entry.header.d_next, &filled));
        if (!filled) return;
        if (entry.header.d_namlen > MAX_NAME_BYTES) require(ENAMETOOLONG);
        entry.name[entry.header.d_namlen] = 0;
        /* The tool may use `out` and `tmp` as names of its own files. */
        const char *skipped[] = {".", "..", "out", "tmp", WORK_UNIT};
        bool is_skipped = false;
        for (size_t i = 0; i < sizeof skipped / sizeof *skipped; i++)
            is_skipped |= !strcmp(entry.name, skipped[i]);
        if (!is_skipped) add_link(entry.name, entry.name);
    }
}

/* Runs after working_directory.c, and before the tool's own constructors. */
__attribute__((constructor(102))) static void enter_output_folder(void) {
    if (__manyhands_is_in_build) return;
    if (host(path_filestat_get)(ROOT, 0, PATH("out"), &(__wasi_filestat_t){})) {
        fputs("this program was built with --work-unit, so it needs a job with files: "
              "add --output-dir DIR or --keep-files\n", stderr);
        exit(1);
    }
    copy_input();
    add_link(WORK_UNIT, INPUT_COPY);
    link_files_of_job();
    if (chdir("/out")) require(errno);
}
