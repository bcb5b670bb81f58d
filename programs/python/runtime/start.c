/* Starts CPython, or restores a snapshot of it, and runs the harness.
 *
 * When no call is under way, all state is in the memory, because the table never changes. So a
 * snapshot is the memory without its stack. */

#include "files.h"
#include "link.h"

WASI(args_sizes_get, int *, u32 *);
WASI(args_get, char **, char *);
_Noreturn void exit(int);
char *sbrk(long);
int emscripten_resize_heap(u32);
void emscripten_stack_set_limits(char *high, char *low);
/* The start of musl's `FILE` (src/internal/stdio_impl.h). */
extern struct {
    int other_fields[15], fd;
} *const stdout;

/* CPython's configuration by structures would need its headers. */
typedef void PyObject;
extern int Py_NoSiteFlag, Py_UTF8Mode, Py_DontWriteBytecodeFlag, Py_FrozenFlag;
void Py_SetPythonHome(const int *), Py_InitializeEx(int), PyErr_Print(void);
PyObject *PyImport_ImportModule(const char *), *PyImport_AddModule(const char *);
PyObject *PyObject_CallMethod(PyObject *, const char *, const char *, ...);
PyObject *PyLong_FromLongLong(i64), *PyErr_Occurred(void);
PyObject *PyBytes_FromStringAndSize(const char *, long);
i64 PyLong_AsLongLong(PyObject *);
int PyModule_AddFunctions(PyObject *, const void *);
int *PyThreadState_Get(void);
__attribute__((weak)) int PyUnstable_ThreadState_SetStackProtection(void *, char *, size_t);

/* `SNAPSHOT` in manyhands/src/python/snapshot.rs. */
static const char SNAPSHOT[] = "/site-packages/.snapshot";

/* Recursion through C must end with a `RecursionError` before the sandbox's stack budget ends the
 * run. Python 3.14 measures its stack, which the linker makes follow the budget
 * (linker/src/body.rs). Python 3.12 counts calls, in this field of its `PyThreadState`. */
enum { STACK_BYTES = 480 << 10, NESTED_CALLS = 320, C_RECURSION_REMAINING = 6 };

static PyObject *checked(PyObject *result) {
    if (result) return result;
    PyErr_Print();
    exit(1);
}

/* `_runtime.swap_clock(nanoseconds)` sets the clock and returns its previous value. */
static PyObject *swap_clock(PyObject *, PyObject *value) {
    i64 before = clock_now, now = PyLong_AsLongLong(value);
    if (PyErr_Occurred()) return NULL;
    clock_now = now;
    return PyLong_FromLongLong(before);
}

static void start_python(void) {
    /* The side modules lie where the main module expects its heap. */
    if (sbrk(link_info.end - sbrk(0)) == (char *)-1) fail("out of memory", "");
    load_module(0);
    use_pools();
    Py_NoSiteFlag = Py_UTF8Mode = Py_DontWriteBytecodeFlag = Py_FrozenFlag = 1;
    Py_SetPythonHome(L"/usr/local");
    Py_InitializeEx(0);
    /* What native code prints is a note, not a result. Python has its own streams by now. */
    if (stdout->fd != 1) fail("this libc is not supported", "");
    stdout->fd = 2;
    enum { METH_O = 8 };
    static const void *functions[8] = {"swap_clock", swap_clock, (void *)METH_O};
    PyObject *runtime = checked(PyImport_AddModule("_runtime"));
    PyModule_AddFunctions(runtime, functions);
    add_numpy_functions(runtime);
    if (PyUnstable_ThreadState_SetStackProtection)
        PyUnstable_ThreadState_SetStackProtection(PyThreadState_Get(), __stack_high - STACK_BYTES,
                                                  STACK_BYTES);
    else PyThreadState_Get()[C_RECURSION_REMAINING] = NESTED_CALLS;
}

static void transfer(int (*call)(int, const Iovec *, int, u32 *), int fd, Iovec part) {
    for (u32 done; part.length; part.base += done, part.length -= done)
        if (call(fd, &part, 1, &done) || !done) fail("cannot transfer the snapshot", "");
}

/* It tells the snapshots of different programs apart. */
typedef struct {
    char *static_end, *end;
} Header;

static void transfer_memory(int (*call)(int, const Iovec *, int, u32 *), int fd, char *end) {
    char *first = (char *)1024;
    transfer(call, fd, (Iovec){first, __stack_low - first});
    transfer(call, fd, (Iovec){__stack_high, end - __stack_high});
}

static void save(void) {
    if (has_open_host_files()) fail("a package keeps a file open", "");
    Header header = {link_info.end, sbrk(0)};
    transfer(wasi_fd_write, 1, (Iovec){(char *)&header, sizeof header});
    transfer_memory(wasi_fd_write, 1, header.end);
}

static void restore(int fd) {
    Header header;
    transfer(wasi_fd_read, fd, (Iovec){(char *)&header, sizeof header});
    if (header.static_end != link_info.end) fail("the snapshot is that of another program", "");
    if (!emscripten_resize_heap((u32)header.end)) fail("out of memory", "");
    transfer_memory(wasi_fd_read, fd, header.end);
    wasi_fd_close(fd);
}

/* The harness ends the program itself, unless it wants a snapshot. */
static void run_harness(void) {
    int count;
    u32 length;
    wasi_args_sizes_get(&count, &length);
    char **arguments = malloc(count * sizeof *arguments), *texts = malloc(length);
    if (!arguments || !texts) fail("out of memory", "");
    wasi_args_get(arguments, texts);
    PyObject *harness = checked(PyImport_ImportModule("harness"));
    checked(PyObject_CallMethod(harness, "main", "N", PyBytes_FromStringAndSize(texts, length)));
}

static _Noreturn void run(void) {
    int fd;
    if (open_on_host(SNAPSHOT, 0, &fd)) start_python();
    else restore(fd);
    run_harness();
    save();
    exit(0);
}

EXPORT void start(void) {
    emscripten_stack_set_limits(__stack_high, __stack_low);
    invoke_v(run);
    fail("native code has thrown a C++ exception that its package cannot catch here", "");
}
