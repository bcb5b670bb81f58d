/* The program `python`: CPython with its library inside, which runs the harness. */

#include "runtime.h"
#include <marshal.h>
#include <pycore_import.h>

/* Calls of C functions that may be nested. More would use up the sandbox's stack budget, which ends
 * a run (GUEST.md section 3, item 4). Up to this depth a script can catch a `RecursionError`. */
enum { DEPTH = 300 };

/* packer.py describes it. */
static const unsigned char LIBRARY[] = {
#embed "library"
};

/* Reads the part with a length at `*next`, and moves that behind it. */
static struct _frozen read_part(const unsigned char **next, const char *name) {
    struct _frozen part = {.name = name, .code = *next + sizeof part.size};
    memcpy(&part.size, *next, sizeof part.size);
    *next = part.code + part.size;
    return part;
}

static PyObject *unmarshal(struct _frozen part) {
    return checked(PyMarshal_ReadObjectFromString((const char *)part.code, part.size));
}

int main(int argc, char **argv) {
    static struct _frozen frozen[4];
    const unsigned char *next = LIBRARY;
    frozen[0] = read_part(&next, "_frozen_importlib");
    frozen[1] = read_part(&next, "_frozen_importlib_external");
    frozen[2] = read_part(&next, "_library");
    _PyImport_FrozenBootstrap = frozen;
    _PyImport_FrozenStdlib = _PyImport_FrozenTest = &frozen[3];
    start_core(argc, argv, 1);

    PyObject *index = unmarshal(read_part(&next, NULL));
    Py_ssize_t length = LIBRARY + sizeof LIBRARY - next;
    PyObject *packed = checked(PyMemoryView_FromMemory((char *)next, length, PyBUF_READ));
    PyObject *library = checked(PyImport_ImportModule("_library"));
    checked(PyObject_CallMethod(library, "install", "OO", index, packed));
    PyStatus status = _Py_InitializeMain();
    if (PyStatus_Exception(status)) Py_ExitStatusException(status);

    PyThreadState_Get()->c_recursion_remaining = DEPTH;
    checked(PyObject_CallMethod(checked(PyImport_ImportModule("harness")), "main", NULL));
    return 0;
}
