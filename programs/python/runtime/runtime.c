/* Parts of CPython and of libc that we replace, so that every task starts alike. */

#include "runtime.h"
#include <pycore_import.h>

/* In place of Python/frozen.c. `main` fills in the first. */
const struct _frozen *_PyImport_FrozenBootstrap, *_PyImport_FrozenStdlib, *_PyImport_FrozenTest;
const struct _frozen *PyImport_FrozenModules;
const struct _module_alias *_PyImport_FrozenAliases = (const struct _module_alias[]){{0}};

/* In place of Modules/getpath.c, which looks for an installation. */
PyStatus _PyConfig_InitPathConfig(PyConfig *config, int) {
    wchar_t **prefixes[] = {&config->prefix, &config->base_prefix, &config->exec_prefix,
                            &config->base_exec_prefix};
    for (size_t i = 0; i < Py_ARRAY_LENGTH(prefixes); i++)
        PyConfig_SetString(config, prefixes[i], L"/usr/local");
    PyConfig_SetString(config, &config->executable, L"");
    PyConfig_SetString(config, &config->base_executable, L"");
    PyConfig_SetString(config, &config->program_name, L"python");
    return PyConfig_SetString(config, &config->platlibdir, L"lib");
}

/* These two take the place of functions that libc imports from the host (__wasilibc_real.c).
 *
 * The time is always 1970-01-01 00:00 UTC. The host's clock advances with each call, so a result
 * could depend on how many lines the task has had before. */
int32_t __imported_wasi_snapshot_preview1_clock_time_get(int32_t, int64_t, int64_t *now) {
    *now = 0;
    return 0;
}

/* Random bytes are always 0. CPython makes hashes of texts with them, and these decide the order of
 * sets. The host's random numbers differ from task to task. The harness makes others. */
int32_t __imported_wasi_snapshot_preview1_random_get(void *bytes, size_t length) {
    memset(bytes, 0, length);
    return 0;
}

/* libc can start no thread, and lacks this function. */
void pthread_exit(void *) { abort(); }

PyObject *checked(PyObject *result) {
    if (result) return result;
    PyErr_Print();
    _Exit(1);
}

void start_core(int argc, char **argv, int with_importlib) {
    PyPreConfig first;
    PyPreConfig_InitIsolatedConfig(&first);
    first.utf8_mode = 1;
    PyStatus status = Py_PreInitialize(&first);
    PyConfig config;
    PyConfig_InitIsolatedConfig(&config);
    config.site_import = config.write_bytecode = config._init_main = 0;
    config.module_search_paths_set = 1;
    config._install_importlib = with_importlib;
    if (!PyStatus_Exception(status)) status = PyConfig_SetBytesArgv(&config, argc, argv);
    if (!PyStatus_Exception(status)) status = Py_InitializeFromConfig(&config);
    if (PyStatus_Exception(status)) Py_ExitStatusException(status);
}
