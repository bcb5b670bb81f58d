/* What the hooks in numpy share. harness_numpy.py installs them through the module `_runtime`.
 *
 * The structures are the beginnings of those in the headers of CPython 3.12 to 3.14 and of numpy 2.
 * harness_check.py tries every kind of hook, so a numpy with another layout fails its check. */

#pragma once

#include "runtime.h"

#define SIMD __attribute__((target("simd128")))
#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

typedef struct {
    int references;
    struct Type *type;
} Object;

/* `PyTypeObject` in cpython/object.h. */
typedef struct Type {
    int head[7], vectorcall_offset, other_fields[4];
    void **number_slots, **sequence_slots, **mapping_slots;
} Type;

/* `PyArray_Descr` and `PyArrayObject_fields` in numpy/ndarraytypes.h. */
typedef struct {
    Object head;
    Type *scalar;
    char kind, letter, byte_order;
} Dtype;

typedef struct {
    Object head;
    char *data;
    int dimensions, *shape, *steps;
    Object *base;
    Dtype *dtype;
} Array;

enum { NPY_INT = 5, NPY_LONG = 7, NPY_FLOAT = 11, NPY_DOUBLE = 12 };

/* `PyUFuncGenericFunction` in numpy/ufuncobject.h. Steps are in bytes. */
typedef void Loop(char **at, const int *sizes, const int *steps, void *data);

/* `PyArrayMethod_Context` and its functions, in numpy/dtype_api.h. */
typedef struct {
    Object *caller;
    struct Method *method;
    Dtype **dtypes;
} Context;
typedef int MethodLoop(Context *, char **at, const int *count, const int *steps, void *data);
typedef int GetLoop(Context *, int, int, const int *steps, MethodLoop **, void **data, int *flags);

/* The only private structure: `PyArrayMethodObject` in numpy's src/multiarray/array_method.h. */
typedef struct Method {
    int head[10];
    GetLoop *get_loop;
    int other_fields[5];
    MethodLoop *indexed_loop;
} Method;

extern Object _Py_NoneStruct;
/* It is immortal, so it needs no new reference. */
#define NONE (&_Py_NoneStruct)
int PyArg_ParseTuple(Object *, const char *, ...), PyType_IsSubtype(Type *, Type *);
Object *PyObject_CallFunction(Object *, const char *, ...), *Py_NewRef(Object *);
void *PyCapsule_GetPointer(Object *, const char *), Py_DecRef(Object *);

static inline bool fits(i64 value) { return value == (int)value; }

/* Loops set `has_overflowed`, and the innermost guarded call reads it. */
extern bool is_guarded, has_overflowed;

typedef struct {
    bool is_guarded, has_overflowed;
} Watch;

static inline Watch begin_watch(void) {
    Watch outer = {is_guarded, has_overflowed};
    is_guarded = true, has_overflowed = false;
    return outer;
}

/* Whether a loop has overflowed since `begin_watch`. */
static inline bool end_watch(Watch outer) {
    bool result = has_overflowed;
    is_guarded = outer.is_guarded, has_overflowed = outer.has_overflowed;
    return result;
}

/* numpy_calls.c: an attribute of `numpy` or of its compiled core, or NULL. */
void *from_numpy(const char *name);
/* Does nothing if this version of numpy lacks the ufunc. */
void replace_loop(const char *ufunc, int type, Loop *loop, Loop **original);

/* Functions of `_runtime`. */
typedef Object *Function(Object *module, Object *args);
Function check_loops, check_cast, check_indexing, check_scalars, correct_shifts, use_simd_products;
