/* A CPython without a library, which runs packer.py to make one. So the build needs no Python, and
 * gives the same bytes on every machine. */

#include "runtime.h"

static const char SCRIPT[] = {
#embed "packer.py" suffix(, 0)
};

/* Without importlib, `import` finds only what is in `sys.modules`. */
static void load(const char *name) {
    struct _inittab *entry = PyImport_Inittab;
    while (strcmp(entry->name, name) != 0) entry++;
    PyModuleDef *definition = (PyModuleDef *)checked(entry->initfunc());
    PyObject *spec = checked(PyModule_New(name));
    PyModule_AddStringConstant(spec, "name", name);
    PyObject *module = checked(PyModule_FromDefAndSpec(definition, spec));
    if (PyModule_ExecDef(module, definition) < 0) checked(NULL);
    PyDict_SetItemString(PyImport_GetModuleDict(), name, module);
}

int main(int argc, char **argv) {
    start_core(argc, argv, 0);
    load("marshal");
    load("posix");
    load("unicodedata"); /* for \N{…} in texts */
    load("zlib");
    PyObject *names = checked(PyDict_New());
    checked(PyRun_String(SCRIPT, Py_file_input, names, names));
    return 0;
}
