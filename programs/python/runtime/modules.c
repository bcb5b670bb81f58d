/* Table of the modules in C, in place of Modules/config.c. The build writes modules.h. */

#include <Python.h>

PyObject *PyMarshal_Init(void), *_PyWarnings_Init(void);
#define MODULE(name, function) PyObject *PyInit_##function(void);
#include "modules.h"
#undef MODULE

struct _inittab _PyImport_Inittab[] = {
#define MODULE(name, function) {name, PyInit_##function},
#include "modules.h"
    {"marshal", PyMarshal_Init},
    {"_warnings", _PyWarnings_Init},
    {"builtins", NULL},
    {"sys", NULL},
    {NULL, NULL},
};
