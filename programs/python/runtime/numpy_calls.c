/* Guards numpy's compiled functions: a call that overflows or fails goes to a handler in Python.
 *
 * Functions are changed in place, so all references to them are guarded, and ordinary calls run no
 * Python code. */

#include "numpy.h"

typedef Object *FastCall(Object *self, Object **args, size_t count, Object *keywords);
typedef Object *TupleCall(Object *self, Object *args, Object *options);

/* `PyMethodDef` in methodobject.h. */
typedef struct {
    const char *name;
    void *function;
    int flags;
    const char *help;
} Definition;

enum { METH_VARARGS = 1, METH_KEYWORDS = 2, METH_FASTCALL = 0x80 };

extern Type PyList_Type, PyMethodDescr_Type, PyModule_Type, PyTuple_Type;
extern Object *PyExc_OverflowError, *PyExc_TypeError, *PyExc_ValueError, _Py_EllipsisObject;
FastCall PyObject_Vectorcall;
TupleCall PyObject_Call;
Object *PyErr_GetRaisedException(void), *PyMethod_New(Object *, Object *);
Object *PyImport_AddModule(const char *), *PyModule_GetDict(Object *);
Object *PyDict_GetItemString(Object *, const char *), *PySequence_GetItem(Object *, int);
int PyErr_ExceptionMatches(Object *), PyModule_AddFunctions(Object *, const Definition *);
int PySequence_Size(Object *);
void PyErr_SetRaisedException(Object *);

/* Which calls go to `Guard.replace` first. harness_numpy.py has the same numbers. */
typedef enum { NO_CALLS, ALL_CALLS, UNSIGNED_SUMS, LARGE_PRODUCTS } Filter;

/* A handler returns None to leave the call or its outcome as it is. So if the result of a repeated
 * call is None, `repeat` returns `...` instead. */
typedef struct {
    void *original;
    int flags;
    Object *repeat, *replace;
    Filter filter;
} Guard;

/* With `METH_FASTCALL`, `args` is a C array. Otherwise it is a tuple, and `count` is 0. */
typedef struct {
    Object *self;
    void *args;
    size_t count;
    Object *keywords;
} Call;

/* With fewer multiplications, the handler costs more than SIMD saves. */
enum { LARGE_PRODUCT = 1 << 14 };

bool is_guarded, has_overflowed;
/* All ufuncs share the first one. */
static Guard guards[32];
static Type *ndarray, *unsigned_integer;
static Object *add, *multiply;

void *from_numpy(const char *name) {
    Object *core = PyModule_GetDict(PyImport_AddModule("numpy._core._multiarray_umath"));
    return PyDict_GetItemString(core, name)
               ?: PyDict_GetItemString(PyModule_GetDict(PyImport_AddModule("numpy")), name);
}

void replace_loop(const char *name, int type, Loop *loop, Loop **original) {
    /* `PyUFunc_ReplaceLoopBySignature` in numpy/__ufunc_api.h. */
    void **api = PyCapsule_GetPointer(from_numpy("_UFUNC_API"), NULL), *ufunc = from_numpy(name);
    int (*replace)(Object *, Loop *, int *, Loop **) = api[30];
    if (ufunc && replace(ufunc, loop, (int[]){type, type, type, type}, original))
        fail("this numpy lacks a loop of ", name);
}

static bool has_self(Call call) { return call.self && call.self->type != &PyModule_Type; }

static Array *as_array(Object *object) {
    return PyType_IsSubtype(object->type, ndarray) ? (Array *)object : NULL;
}

/* A list is judged by its first item. */
static bool is_unsigned(Object *object) {
    if ((object->type == &PyList_Type || object->type == &PyTuple_Type) && PySequence_Size(object))
        Py_DecRef(object = PySequence_GetItem(object, 0));
    Array *array = as_array(object);
    if (array) return array->dtype->kind == 'u' && array->dtype->letter != 'Q';
    return PyType_IsSubtype(object->type, unsigned_integer);
}

static bool is_selected(Filter filter, Call call) {
    Object **args = call.args;
    if (filter == ALL_CALLS) return true;
    if (filter == UNSIGNED_SUMS)
        return (call.self == add || call.self == multiply) && call.count && is_unsigned(*args);
    if (call.count + has_self(call) < 2) return false;
    Array *a = as_array(has_self(call) ? call.self : *args++), *b = as_array(*args);
    if (!a || !b || a->dimensions < 2 || b->dimensions != 2) return false;
    return (i64)a->shape[a->dimensions - 2] * b->shape[0] * b->shape[1] >= LARGE_PRODUCT;
}

static Object *call_handler(const Guard *guard, Object *handler, Call call) {
    Object *bound = has_self(call) ? PyMethod_New(handler, call.self) : Py_NewRef(handler);
    if (!bound) return NULL;
    Object *result = guard->flags & METH_FASTCALL
                         ? PyObject_Vectorcall(bound, call.args, call.count, call.keywords)
                         : PyObject_Call(bound, call.args, call.keywords);
    Py_DecRef(bound);
    return result;
}

static Object *call_original(const Guard *guard, Call call) {
    void *function = guard->original;
    switch (guard->flags) {
    case METH_VARARGS: return ((Function *)function)(call.self, call.args);
    case METH_VARARGS | METH_KEYWORDS:
        return ((TupleCall *)function)(call.self, call.args, call.keywords);
    case METH_FASTCALL: return ((TupleCall *)function)(call.self, call.args, (void *)call.count);
    default: return ((FastCall *)function)(call.self, call.args, call.count, call.keywords);
    }
}

/* `result` has overflowed, or is NULL after an error. */
static Object *repeat(const Guard *guard, Call call, Object *result) {
    if (!result && !PyErr_ExceptionMatches(PyExc_OverflowError) &&
        !PyErr_ExceptionMatches(PyExc_TypeError) && !PyErr_ExceptionMatches(PyExc_ValueError))
        return NULL;
    Object *error = PyErr_GetRaisedException();
    Object *handler = PyMethod_New(guard->repeat, error ?: NONE);
    Object *repeated = handler ? call_handler(guard, handler, call) : NULL;
    Py_DecRef(handler);
    if (repeated == NONE) return PyErr_SetRaisedException(error), result;
    Py_DecRef(error), Py_DecRef(result);
    return repeated == &_Py_EllipsisObject ? NONE : repeated;
}

__attribute__((noinline)) static Object *run(const Guard *guard, Object *self, void *args,
                                             size_t count, Object *keywords) {
    Call call = {self, args, count, keywords};
    if (guard->filter && is_selected(guard->filter, call)) {
        Object *result = call_handler(guard, guard->replace, call);
        if (result != NONE) return result;
    }
    Watch outer = begin_watch();
    Object *result = call_original(guard, call);
    bool is_right = !end_watch(outer) && result;
    return is_right || guard->repeat == NONE ? result : repeat(guard, call, result);
}

/* A C function has no closure, so each guard has its own entry points, by calling convention. */
#define ENTRIES(n)                                                                                 \
    static Object *fast_##n(Object *self, void *args, size_t count, Object *keywords) {            \
        return run(guards + n, self, args, count, keywords);                                       \
    }                                                                                              \
    static Object *positional_##n(Object *self, void *args, size_t count) {                        \
        return run(guards + n, self, args, count, NULL);                                           \
    }                                                                                              \
    static Object *tuple_##n(Object *self, void *args, Object *options) {                          \
        return run(guards + n, self, args, 0, options);                                            \
    }                                                                                              \
    static Object *plain_##n(Object *self, void *args) { return tuple_##n(self, args, NULL); }
#define ROW(n) {{plain_##n, tuple_##n}, {positional_##n, fast_##n}},
#define EIGHT(X, n) X(n##0) X(n##1) X(n##2) X(n##3) X(n##4) X(n##5) X(n##6) X(n##7)
/* The numbers are octal. */
#define EACH_GUARD(X) EIGHT(X, 00) EIGHT(X, 01) EIGHT(X, 02) EIGHT(X, 03)
EACH_GUARD(ENTRIES)
static void *const entries[COUNT(guards)][2][2] = {EACH_GUARD(ROW)};

/* `guard(function, repeat, filter=NO_CALLS, replace=None)`. Both handlers get the arguments of the
 * call. Before those, `repeat` gets the call's exception, or None after an overflow. */
static Object *guard(Object *, Object *args) {
    static int used = 1;
    Object *function;
    Guard new = {.flags = METH_FASTCALL | METH_KEYWORDS, .replace = NONE};
    if (!PyArg_ParseTuple(args, "OO|iO", &function, &new.repeat, &new.filter, &new.replace))
        return NULL;
    if (!ndarray) {
        ndarray = from_numpy("ndarray"), unsigned_integer = from_numpy("unsignedinteger");
        add = from_numpy("add"), multiply = from_numpy("multiply");
    }
    int number = 0;
    void **place = (void **)((char *)function + function->type->vectorcall_offset);
    if (function->type != add->type) {
        /* `d_method` of a `PyMethodDescrObject`, or `m_ml` of a `PyCFunctionObject`, with which
         * Cython's functions also begin. */
        Definition *own = ((Definition **)function)[function->type == &PyMethodDescr_Type ? 5 : 2];
        if (used == COUNT(guards) || own->flags & ~(new.flags | METH_VARARGS))
            fail("cannot guard numpy's function ", own->name);
        number = used++, place = &own->function, new.flags = own->flags;
    } else if (guards->original && *place != guards->original) {
        return NONE; /* It is guarded already, under another name. */
    }
    Py_NewRef(new.repeat), Py_NewRef(new.replace);
    new.original = *place, guards[number] = new;
    *place = entries[number][!!(new.flags & METH_FASTCALL)][!!(new.flags & METH_KEYWORDS)];
    return NONE;
}

void add_numpy_functions(void *module) {
    static const Definition functions[] = {
        {"check_cast", check_cast, METH_VARARGS},
        {"check_indexing", check_indexing, METH_VARARGS},
        {"check_loops", check_loops, METH_VARARGS},
        {"check_scalars", check_scalars, METH_VARARGS},
        {"correct_shifts", correct_shifts, METH_VARARGS},
        {"guard", guard, METH_VARARGS},
        {"use_simd_products", use_simd_products, METH_VARARGS},
        {},
    };
    PyModule_AddFunctions(module, functions);
}
