/* Notices when a cast to one of numpy's signed 32-bit integers loses a value. */

#include "numpy.h"

extern Object *PyExc_IndexError;
Object *PyErr_Format(Object *, const char *, ...), *PyErr_NoMemory(void);
int PyGILState_Ensure(void);
void PyGILState_Release(int);

/* An `NpyAuxData` with numpy's own loop and its data, of which only `free` and `clone` count. */
typedef struct Cast {
    void (*free)(struct Cast *);
    struct Cast *(*clone)(struct Cast *);
    void *reserved[2];
    MethodLoop *plain;
    struct Cast *data;
} Cast;

static Object *report_cast;
/* By the letter of the source type, and by whether the target is `int`. */
static GetLoop *plain_casts[128][2];

static void free_cast(Cast *cast) {
    if (cast->data) cast->data->free(cast->data);
    free(cast);
}

static Cast *clone_cast(Cast *cast) {
    Cast *copy = malloc(sizeof *cast);
    if (!copy) return NULL;
    *copy = *cast;
    if (cast->data && !(copy->data = cast->data->clone(cast->data))) return free(copy), NULL;
    return copy;
}

/* NaN and floats beyond 64 bits have no right answer on any machine. */
static bool needs_64_bits(double a) {
    return __builtin_fabs(a) >= 0x1p31 && (a > 0 || a <= -0x1p31 - 1) && __builtin_fabs(a) < 0x1p63;
}

/* A quick test for the usual case: adjacent pairs of int64 or float64 that all fit. */
SIMD static bool surely_fit(bool are_floats, void *values, int n) {
    typedef unsigned long long Pair __attribute__((vector_size(16), aligned(1)));
    /* The offset carries large values into the tested bits. 0x41e is the exponent of 2^31. */
    Pair mask = (Pair){} + (~0ULL >> are_floats), sums = {}, *at = values;
    Pair offset = (Pair){} + (are_floats ? (0x800ULL - 0x41e) << 52 : 1ULL << 31);
#pragma unroll 4
    for (int i = 0; i < n / 2; i++) sums |= (at[i] & mask) + offset;
    return !((sums[0] | sums[1]) >> (are_floats ? 63 : 32));
}

static bool loses_values(char letter, char *x, int n, int step) {
    if (step == 8 && (letter == 'd' || letter == 'q') && surely_fit(letter == 'd', x, n))
        x += (n & ~1) * step, n &= 1;
#define ANY(type, is_lost)                                                                         \
    for (type a; n; n--, x += step)                                                                \
        if (__builtin_memcpy(&a, x, sizeof a), is_lost) return true;                               \
    return false
    switch (letter) {
    case 'd': case 'D': ANY(double, needs_64_bits(a));
    case 'f': case 'F': ANY(float, needs_64_bits(a));
    case 'I': case 'L': ANY(int, a < 0);
    default: ANY(i64, !fits(a));
    }
}

static int checked_cast(Context *context, char **at, const int *n, const int *steps, void *cast) {
    if (loses_values(context->dtypes[0]->letter, *at, *n, *steps)) {
        has_overflowed = true;
        if (!is_guarded) {
            int lock = PyGILState_Ensure();
            Object *none = PyObject_CallFunction(report_cast, "O", context->dtypes[1]);
            PyGILState_Release(lock);
            if (!none) return -1;
        }
    }
    return ((Cast *)cast)->plain(context, at, n, steps, ((Cast *)cast)->data);
}

static int get_cast(Context *context, int is_aligned, int moves, const int *steps,
                    MethodLoop **loop, void **data, int *flags) {
    GetLoop *plain = plain_casts[(u8)context->dtypes[0]->letter][context->dtypes[1]->letter == 'i'];
    if (plain(context, is_aligned, moves, steps, loop, data, flags) < 0) return -1;
    /* numpy swaps the bytes of numbers before it casts them, but not those of dates. */
    if (context->dtypes[0]->byte_order == '>') return 0;
    Cast *cast = malloc(sizeof *cast);
    if (!cast) return PyErr_NoMemory(), -1;
    *cast = (Cast){free_cast, clone_cast, .plain = *loop, .data = *data};
    *loop = checked_cast, *data = cast;
    /* With this flag, numpy looks for an error after the loop, but indexing is much slower. */
    enum { NPY_METH_REQUIRES_PYAPI = 1 };
    if (!is_guarded) *flags |= NPY_METH_REQUIRES_PYAPI;
    return 0;
}

/* `check_cast(source, target, report)`. Outside guarded calls, a cast that would lose a value calls
 * `report(target)`, which may raise an error. */
Object *check_cast(Object *, Object *args) {
    Dtype *from, *to;
    if (!PyArg_ParseTuple(args, "OOO", &from, &to, &report_cast)) return NULL;
    Py_NewRef(report_cast);
    Object *bound =
        PyObject_CallFunction(from_numpy("_get_castingimpl"), "OO", from->head.type, to->head.type);
    if (!bound) return NULL;
    Method *method = ((Method **)bound)[3]; /* `PyBoundArrayMethodObject` */
    plain_casts[(u8)from->letter][to->letter == 'i'] = method->get_loop;
    method->get_loop = get_cast;
    Py_DecRef(bound);
    return NONE;
}

/* Indexing ignores the errors of its casts, so it is guarded like a call. */
static Object *(*plain_get_item)(Array *, Object *);
static int (*plain_set_item)(Array *, Object *, Object *);

static Object *get_item(Array *array, Object *index) {
    Watch outer = begin_watch();
    Object *result = plain_get_item(array, index);
    if (!end_watch(outer) || !result) return result;
    Py_DecRef(result);
    return PyErr_Format(PyExc_IndexError, "an index is out of bounds: it needs more than 32 bits");
}

static int set_item(Array *array, Object *index, Object *value) {
    Watch outer = begin_watch();
    int result = plain_set_item(array, index, value);
    if (!end_watch(outer) || result) return result;
    return PyObject_CallFunction(report_cast, "O", array->dtype) ? 0 : -1;
}

/* `check_indexing(ndarray.__getitem__, ndarray.__setitem__)`. Subclasses use those two. */
Object *check_indexing(Object *, Object *args) {
    enum { D_WRAPPED = 6 }; /* In `PyWrapperDescrObject` of cpython/descrobject.h. */
    void **get, **set, **slots = ((Type *)from_numpy("ndarray"))->mapping_slots;
    if (!PyArg_ParseTuple(args, "OO", &get, &set)) return NULL;
    plain_get_item = slots[1], plain_set_item = slots[2];
    get[D_WRAPPED] = slots[1] = get_item, set[D_WRAPPED] = slots[2] = set_item;
    return NONE;
}
