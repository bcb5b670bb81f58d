/* The program's table of descriptors. It adds `dup`, the files of /dev and positions in standard
 * input to what the host has. */

#include "runtime.h"
#include <string.h>
#include <wasi/api.h>

/* A target is a descriptor of the host, or one of these. NO_FILES stands for the root in a job
 * without files, where libc would otherwise not even try to open a path. */
enum { CLOSED = -1, NO_FILES = -2, DEV_NULL = -3, DEV_ZERO = -4, DEV_RANDOM = -5 };
enum { ROOT = 3, MAX_DESCRIPTORS = 1024 };
/* Targets from this one on are standard input. As on Linux, each has its own position, and opening
 * /dev/stdin makes a new one. The host's descriptor 0 stays open for input.c. */
enum { INPUT = 1 << 20 };

typedef __wasi_iovec_t Buffer;

/* Only the first `used` are valid. */
static int targets[MAX_DESCRIPTORS];
static int used;
static uint64_t input_positions[MAX_DESCRIPTORS];

bool __manyhands_is_in_build;
void (*__manyhands_on_transfer)(int, off_t, size_t, bool);

static int first_target(int descriptor) {
    if (descriptor == 0 && !__manyhands_is_in_build) return INPUT;
    return descriptor <= ROOT ? descriptor : CLOSED;
}

static void set_target(int descriptor, int target) {
    for (; used <= descriptor; used++) targets[used] = first_target(used);
    targets[descriptor] = target;
}

static int target_of(int descriptor) {
    if (descriptor < 0) return CLOSED;
    return descriptor < used ? targets[descriptor] : first_target(descriptor);
}

static bool is_device(int target) { return target <= DEV_NULL; }
static bool is_input(int target) { return target >= INPUT; }
static uint64_t *position_of(int input) { return &input_positions[input - INPUT]; }

/* The target for a call that has nothing to do with positions. */
static int plain_target_of(int descriptor) {
    int target = target_of(descriptor);
    return is_input(target) ? 0 : target;
}

static bool is_open(int target) {
    for (int descriptor = 0; descriptor < used || descriptor <= ROOT; descriptor++)
        if (target_of(descriptor) == target) return true;
    return false;
}

/* The caller has a free descriptor, so a position is free too. */
static int open_input(void) {
    int target = INPUT;
    while (is_open(target)) target++;
    *position_of(target) = 0;
    return target;
}

static int lowest_free(void) {
    int descriptor = 0;
    while (target_of(descriptor) != CLOSED) descriptor++;
    return descriptor;
}

HOST(fd_close, int);

/* Gives a descriptor a new target, and closes the old one unless another descriptor has it. */
static int replace(int descriptor, int target) {
    int old = target_of(descriptor);
    set_target(descriptor, target);
    return old < 0 || is_input(old) || is_open(old) ? 0 : host(fd_close)(old);
}

int INTERCEPT(fd_close)(int descriptor) {
    return target_of(descriptor) == CLOSED ? EBADF : replace(descriptor, CLOSED);
}

/* `close` is written in Zig, which names its imports in this way. */
int close_for_zig(int) __asm__("fd_close|wasi_snapshot_preview1");
int close_for_zig(int descriptor) { return INTERCEPT(fd_close)(descriptor); }

int OWN(dup2)(int from, int to) {
    if (target_of(from) == CLOSED || to < 0 || to >= MAX_DESCRIPTORS) return fail(EBADF);
    replace(to, target_of(from));
    return to;
}

int OWN(dup)(int from) {
    int to = lowest_free();
    return to < MAX_DESCRIPTORS ? OWN(dup2)(from, to) : fail(EMFILE);
}

int INTERCEPT(fd_renumber)(int from, int to) {
    if (OWN(dup2)(from, to) < 0) return EBADF;
    return from == to ? 0 : replace(from, CLOSED);
}

/* The root is the only folder that a task is given. */
HOST(fd_prestat_get, int, __wasi_prestat_t *);
int INTERCEPT(fd_prestat_get)(int descriptor, __wasi_prestat_t *folder) {
    if (descriptor != ROOT) return EBADF;
    if (target_of(ROOT) == ROOT && host(fd_prestat_get)(ROOT, folder)) set_target(ROOT, NO_FILES);
    *folder = (__wasi_prestat_t){.tag = __WASI_PREOPENTYPE_DIR, .u.dir.pr_name_len = 1};
    return 0;
}

int INTERCEPT(fd_prestat_dir_name)(int, char *name, size_t) {
    *name = '/';
    return 0;
}

/* The target that a path in /dev names, or CLOSED. libc has removed the leading slash. */
static int device_at(int folder, const char *path, size_t length) {
    static const struct {
        char path[12];
        int target; /* from 0 on, a descriptor of the program */
    } devices[] = {
        {"dev/null", DEV_NULL},      {"dev/zero", DEV_ZERO}, {"dev/random", DEV_RANDOM},
        {"dev/urandom", DEV_RANDOM}, {"dev/stdin", 0},       {"dev/stdout", 1},
        {"dev/stderr", 2},           {"dev/fd/0", 0},        {"dev/fd/1", 1},
        {"dev/fd/2", 2},
    };
    for (size_t i = 0; folder == ROOT && i < sizeof devices / sizeof *devices; i++) {
        if (strlen(devices[i].path) != length || memcmp(devices[i].path, path, length)) continue;
        return devices[i].target < 0 ? devices[i].target : target_of(devices[i].target);
    }
    return CLOSED;
}

/* Why no path can be looked up in a descriptor, or 0. */
static int folder_error(int descriptor) {
    int target = target_of(descriptor);
    if (target >= 0 && !is_input(target)) return 0;
    return target == CLOSED ? EBADF : target == NO_FILES ? ENOENT : ENOTDIR;
}

HOST(fd_seek, int, int64_t, int, uint64_t *);
HOST(path_open, int, int, const char *, size_t, int, uint64_t, uint64_t, int, int *);
int INTERCEPT(path_open)(int folder, int lookup, const char *path, size_t length, int how,
                         uint64_t rights, uint64_t inherited, int flags, int *descriptor) {
    int target = device_at(folder, path, length), number = lowest_free();
    if (number >= MAX_DESCRIPTORS) return EMFILE;
    if (target == CLOSED) {
        int error = folder_error(folder);
        if (error) return error;
        error = host(path_open)(target_of(folder), lookup, path, length, how, rights, inherited,
                                flags, &target);
        if (error) return error;
        /* With glibc, the mode "a" begins at the end of the file, and "a+" at its start. */
        if (flags & __WASI_FDFLAGS_APPEND && !(rights & __WASI_RIGHTS_FD_READ))
            host(fd_seek)(target, 0, __WASI_WHENCE_END, &(uint64_t){0});
    } else if (how & __WASI_OFLAGS_DIRECTORY) {
        return ENOTDIR;
    } else if (how & __WASI_OFLAGS_EXCL) {
        return EEXIST;
    } else if (is_input(target)) {
        target = open_input();
    }
    set_target(*descriptor = number, target);
    return 0;
}

HOST(fd_filestat_get, int, __wasi_filestat_t *);
static int describe(int target, __wasi_filestat_t *file) {
    if (is_input(target)) {
        /* No file of the host has this inode. */
        *file = (__wasi_filestat_t){.ino = UINT64_MAX, .filetype = __WASI_FILETYPE_REGULAR_FILE,
                                    .nlink = 1, .size = __manyhands_input_size()};
        return 0;
    }
    if (target >= 0) return host(fd_filestat_get)(target, file);
    if (!is_device(target)) return EBADF;
    *file = (__wasi_filestat_t){
        .ino = -target, .filetype = __WASI_FILETYPE_CHARACTER_DEVICE, .nlink = 1};
    return 0;
}

int INTERCEPT(fd_filestat_get)(int descriptor, __wasi_filestat_t *file) {
    return describe(target_of(descriptor), file);
}

HOST(path_filestat_get, int, int, const char *, size_t, __wasi_filestat_t *);
int INTERCEPT(path_filestat_get)(int folder, int lookup, const char *path, size_t length,
                                 __wasi_filestat_t *file) {
    int target = device_at(folder, path, length);
    if (target != CLOSED) return describe(target, file);
    return folder_error(folder)
               ?: host(path_filestat_get)(target_of(folder), lookup, path, length, file);
}

HOST(fd_fdstat_get, int, __wasi_fdstat_t *);
int INTERCEPT(fd_fdstat_get)(int descriptor, __wasi_fdstat_t *state) {
    int target = target_of(descriptor);
    if (is_input(target)) {
        int error = host(fd_fdstat_get)(0, state);
        state->fs_filetype = __WASI_FILETYPE_REGULAR_FILE;
        state->fs_rights_base |= __WASI_RIGHTS_FD_SEEK | __WASI_RIGHTS_FD_TELL;
        return error;
    }
    if (target >= 0) return host(fd_fdstat_get)(target, state);
    if (target == CLOSED) return EBADF;
    /* With the right to seek, libc does not take a device for a terminal. */
    *state = (__wasi_fdstat_t){
        .fs_filetype =
            is_device(target) ? __WASI_FILETYPE_CHARACTER_DEVICE : __WASI_FILETYPE_DIRECTORY,
        .fs_rights_base = UINT64_MAX,
        .fs_rights_inheriting = UINT64_MAX,
    };
    return 0;
}

static size_t total(const Buffer *buffers, size_t count) {
    size_t bytes = 0;
    while (count--) bytes += buffers++->buf_len;
    return bytes;
}

HOST(random_get, void *, size_t);
static int read_device(int target, const Buffer *buffers, size_t count, size_t *done) {
    if (!is_device(target)) return EBADF;
    *done = target == DEV_NULL ? 0 : total(buffers, count);
    for (; count--; buffers++) {
        if (target == DEV_ZERO) memset(buffers->buf, 0, buffers->buf_len);
        if (target == DEV_RANDOM) host(random_get)(buffers->buf, buffers->buf_len);
    }
    return 0;
}

static int read_input(uint64_t *position, const Buffer *buffers, size_t count, size_t *done) {
    for (*done = 0; count--; buffers++)
        *done += __manyhands_read_input(buffers->buf, buffers->buf_len, *position + *done);
    *position += *done;
    return 0;
}

static int seek_input(uint64_t *position, int64_t offset, int whence, uint64_t *result) {
    if (whence < __WASI_WHENCE_SET || whence > __WASI_WHENCE_END) return EINVAL;
    int64_t base = whence == __WASI_WHENCE_CUR ? *position : 0;
    if (whence == __WASI_WHENCE_END) base = __manyhands_input_size();
    if (__builtin_add_overflow(base, offset, &offset) || offset < 0) return EINVAL;
    *result = *position = offset;
    return 0;
}

static int write_device(int target, const Buffer *buffers, size_t count, size_t *done) {
    *done = total(buffers, count);
    return is_device(target) ? 0 : EBADF;
}

static void tell_mappings(int descriptor, off_t offset, size_t length, bool is_write) {
    if (__manyhands_on_transfer) __manyhands_on_transfer(descriptor, offset, length, is_write);
}

HOST(fd_read, int, const Buffer *, size_t, size_t *);
int INTERCEPT(fd_read)(int descriptor, const Buffer *buffers, size_t count, size_t *done) {
    int target = target_of(descriptor);
    if (target < 0) return read_device(target, buffers, count, done);
    if (is_input(target)) return read_input(position_of(target), buffers, count, done);
    tell_mappings(descriptor, -1, total(buffers, count), false);
    return host(fd_read)(target, buffers, count, done);
}

HOST(fd_pread, int, const Buffer *, size_t, off_t, size_t *);
int INTERCEPT(fd_pread)(int descriptor, const Buffer *buffers, size_t count, off_t offset,
                        size_t *done) {
    int target = target_of(descriptor);
    if (target < 0) return read_device(target, buffers, count, done);
    if (is_input(target)) return read_input(&(uint64_t){offset}, buffers, count, done);
    tell_mappings(descriptor, offset, total(buffers, count), false);
    return host(fd_pread)(target, buffers, count, offset, done);
}

HOST(fd_write, int, const Buffer *, size_t, size_t *);
int INTERCEPT(fd_write)(int descriptor, const Buffer *buffers, size_t count, size_t *done) {
    int target = plain_target_of(descriptor);
    if (target < 0) return write_device(target, buffers, count, done);
    int error = host(fd_write)(target, buffers, count, done);
    if (!error) tell_mappings(descriptor, -1, *done, true);
    return error;
}

HOST(fd_pwrite, int, const Buffer *, size_t, off_t, size_t *);
int INTERCEPT(fd_pwrite)(int descriptor, const Buffer *buffers, size_t count, off_t offset,
                         size_t *done) {
    int target = plain_target_of(descriptor);
    if (target < 0) return write_device(target, buffers, count, done);
    int error = host(fd_pwrite)(target, buffers, count, offset, done);
    if (!error) tell_mappings(descriptor, offset, *done, true);
    return error;
}

int INTERCEPT(fd_seek)(int descriptor, int64_t offset, int whence, uint64_t *position) {
    int target = target_of(descriptor);
    if (is_input(target)) return seek_input(position_of(target), offset, whence, position);
    if (target >= 0) return host(fd_seek)(target, offset, whence, position);
    *position = 0;
    return is_device(target) ? 0 : EBADF;
}

int INTERCEPT(fd_tell)(int descriptor, uint64_t *position) {
    return INTERCEPT(fd_seek)(descriptor, 0, __WASI_WHENCE_CUR, position);
}

HOST(poll_oneoff, const __wasi_subscription_t *, __wasi_event_t *, size_t, size_t *);
int INTERCEPT(poll_oneoff)(const __wasi_subscription_t *asked, __wasi_event_t *events,
                           size_t count, size_t *done) {
    __wasi_subscription_t own[count + 1];
    for (size_t i = 0; i < count; i++) {
        own[i] = asked[i];
        __wasi_subscription_clock_t *clock = &own[i].u.u.clock;
        if (own[i].u.tag != __WASI_EVENTTYPE_CLOCK) {
            /* Devices are always ready, and so is standard error. */
            int target = plain_target_of(own[i].u.u.fd_read.file_descriptor);
            own[i].u.u.fd_read.file_descriptor = is_device(target) ? 2 : target;
        } else if (clock->flags & __WASI_SUBCLOCKFLAGS_SUBSCRIPTION_CLOCK_ABSTIME) {
            uint64_t offset = __manyhands_clock_offset(clock->id);
            clock->timeout = clock->timeout > offset ? clock->timeout - offset : 0;
        }
    }
    int error = host(poll_oneoff)(own, events, count, done);
    if (__manyhands_on_time) __manyhands_on_time();
    return error;
}

/* The other calls only need the host's numbers. Their parameters are named a, b, c and so on. */
#define FORWARD(name, error, arguments, ...) \
    HOST(name, __VA_ARGS__);                 \
    int INTERCEPT(name)(__VA_ARGS__) { return (error) ? (error) : host(name) arguments; }
#define A plain_target_of(a)
/* A device answers with `answer`. */
#define OF_FILE(name, answer, arguments, ...)                                         \
    HOST(name, __VA_ARGS__);                                                          \
    int INTERCEPT(name)(__VA_ARGS__) {                                                \
        return A >= 0 ? host(name) arguments : is_device(A) ? answer : EBADF;         \
    }

OF_FILE(fd_advise, 0, (A, b, c, d), int a, int64_t b, int64_t c, int d)
OF_FILE(fd_allocate, ENODEV, (A, b, c), int a, int64_t b, int64_t c)
OF_FILE(fd_datasync, EINVAL, (A), int a)
OF_FILE(fd_fdstat_set_flags, 0, (A, b), int a, int b)
OF_FILE(fd_filestat_set_size, EINVAL, (A, b), int a, int64_t b)
OF_FILE(fd_filestat_set_times, 0, (A, b, c, d), int a, int64_t b, int64_t c, int d)
OF_FILE(fd_readdir, ENOTDIR, (A, b, c, d, e), int a, int b, int c, int64_t d, int e)
OF_FILE(fd_sync, EINVAL, (A), int a)
FORWARD(path_create_directory, folder_error(a), (A, b, c), int a, int b, int c)
FORWARD(path_filestat_set_times, folder_error(a), (A, b, c, d, e, f, g), int a, int b, int c, int d,
        int64_t e, int64_t f, int g)
FORWARD(path_link, folder_error(a) ?: folder_error(e), (A, b, c, d, target_of(e), f, g), int a,
        int b, int c, int d, int e, int f, int g)
FORWARD(path_readlink, folder_error(a), (A, b, c, d, e, f), int a, int b, int c, int d, int e,
        int f)
FORWARD(path_remove_directory, folder_error(a), (A, b, c), int a, int b, int c)
FORWARD(path_rename, folder_error(a) ?: folder_error(d), (A, b, c, target_of(d), e, f), int a,
        int b, int c, int d, int e, int f)
FORWARD(path_symlink, folder_error(c), (a, b, target_of(c), d, e), int a, int b, int c, int d,
        int e)
FORWARD(path_unlink_file, folder_error(a), (A, b, c), int a, int b, int c)
