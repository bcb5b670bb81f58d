/* What the program and the packer of its library have in common. */

#pragma once
#include <Python.h>

/* Starts CPython up to its core, which imports nothing from files (PEP 587, "Multi-Phase
 * Initialization"). */
void start_core(int argc, char **argv, int with_importlib);
/* Ends the program with the pending exception if `result` is NULL. */
PyObject *checked(PyObject *result);
