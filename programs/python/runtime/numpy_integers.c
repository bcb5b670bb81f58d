/* Notices when numpy's signed 32-bit integers overflow in ufuncs and in the operators of scalars.
 * The values stay numpy's own, and harness_integers.py decides what happens next.
 *
 * numpy has two such types, C's `int` and `long`. Operations on its default integer give either. */

#include "numpy.h"

#define AT(pointer) (*(int *)(pointer))
#define TOO_LARGE (1LL << 40)

extern Type PyLong_Type;
Object *PyObject_CallMethod(Object *, const char *, const char *, ...);
Object *PyTuple_GetItem(Object *, int);
const char *PyCapsule_GetName(Object *);
i64 PyLong_AsLongLongAndOverflow(Object *, int *);

/* The next three are exact if their result fits. */
static i64 power(i64 a, i64 b) {
    if (b < 0) return TOO_LARGE; /* numpy raises an error. */
    if (a >= -1 && a <= 1) return b == 0 ? 1 : b & 1 ? a : a * a;
    i64 result = 1;
    while (b-- && fits(result)) result *= a;
    return result;
}

static i64 shift(i64 a, i64 b) {
    return !a || b < 0 || b > 63 ? 0 : b > 31 ? TOO_LARGE : a * (1LL << b);
}

static i64 lcm(i64 a, i64 b) {
    u32 x = __builtin_llabs(a), y = __builtin_llabs(b);
    for (u32 rest; y; x = y, y = rest) rest = x % y;
    return x ? __builtin_llabs(a / x * b) : 0;
}

/* Loops of ufuncs */

typedef int Ints __attribute__((vector_size(16), aligned(4)));
typedef float Floats __attribute__((vector_size(16)));

/* In `accumulate`, each result is the next input. */
static bool can_load_four(char *input, int step, char *output) {
    return !step || (step == 4 && (input == output || (u32)(output - input) >= sizeof(Ints)));
}

SIMD static Ints load_four(char *at, int step) { return step ? *(Ints *)at : (Ints){} + AT(at); }
SIMD static Floats rounded(Ints values) { return __builtin_convertvector(values, Floats); }

/* The first branch is a reduction. The second takes four elements at a time, while an estimate in
 * floats shows that they fit. `indexed_…` is for `ufunc.at`, and gets the length as a fourth step
 * (numpy's src/umath/loops.c.src). */
#define ARITHMETIC(name, op, can_pass_64_bits)                                                     \
    SIMD static void name(char **at, const int *count, const int *steps, void *) {                 \
        char *x = at[0], *y = at[1], *z = at[2];                                                   \
        int n = *count, dx = steps[0], dy = steps[1], dz = steps[2];                               \
        i64 r, lost = 0;                                                                           \
        if (x == z && !dx && !dz && n) {                                                           \
            for (r = AT(x); n; n--, y += dy) {                                                     \
                r = r op AT(y);                                                                    \
                if (can_pass_64_bits) lost |= r ^ (int)r, r = (int)r;                              \
            }                                                                                      \
            AT(z) = r, lost |= r ^ (int)r;                                                         \
        } else if (dz == 4 && can_load_four(x, dx, z) && can_load_four(y, dy, z)) {                \
            for (; n >= 4; n -= 4, x += 4 * dx, y += 4 * dy, z += 16) {                            \
                Ints a = load_four(x, dx), b = load_four(y, dy);                                   \
                Floats estimate = rounded(a) op rounded(b);                                        \
                if (!__builtin_wasm_all_true_i32x4(estimate * estimate < 0x1.fffp61f)) break;      \
                *(Ints *)z = a op b;                                                               \
            }                                                                                      \
        }                                                                                          \
        for (; n; n--, x += dx, y += dy, z += dz)                                                  \
            AT(z) = r = (i64)AT(x) op AT(y), lost |= r ^ (int)r;                                   \
        if (lost) has_overflowed = true;                                                           \
    }                                                                                              \
    static int indexed_##name(Context *, char **at, const int *count, const int *steps, void *) {  \
        char *x = at[0], *index = at[1], *y = at[2];                                               \
        for (int n = *count; n; n--, index += steps[1], y += steps[2]) {                           \
            char *z = x + (AT(index) < 0 ? AT(index) + steps[3] : AT(index)) * steps[0];           \
            i64 r = (i64)AT(z) op AT(y);                                                           \
            if ((AT(z) = r) != r) has_overflowed = true;                                           \
        }                                                                                          \
        return 0;                                                                                  \
    }
ARITHMETIC(add, +, false) ARITHMETIC(subtract, -, false) ARITHMETIC(multiply, *, true)

/* numpy's own loop computes the elements that do not fit. */
#define ELEMENTWISE(name, inputs, result)                                                          \
    static Loop *plain_##name;                                                                     \
    static void checked_##name(char **at, const int *count, const int *steps, void *data) {        \
        char *x = at[0], *y = at[inputs - 1], *z = at[inputs];                                     \
        int dx = steps[0], dy = steps[inputs - 1], dz = steps[inputs];                             \
        for (int n = *count; n; n--, x += dx, y += dy, z += dz) {                                  \
            [[maybe_unused]] i64 a = AT(x), b = AT(y), r = result;                                 \
            if (fits(r)) AT(z) = r;                                                                \
            else {                                                                                 \
                plain_##name((char *[]){x, inputs == 2 ? y : z, z}, &(int){1}, steps, data);       \
                has_overflowed = true;                                                             \
            }                                                                                      \
        }                                                                                          \
    }
ELEMENTWISE(absolute, 1, a < 0 ? -a : a) ELEMENTWISE(negative, 1, -a) ELEMENTWISE(square, 1, a * a)
ELEMENTWISE(lcm, 2, lcm(a, b)) ELEMENTWISE(left_shift, 2, shift(a, b))
ELEMENTWISE(power, 2, power(a, b))

/* These overflow only for the smallest integer, so numpy's own loop does the work. */
enum { SMALLEST = -0x7fffffff - 1 };
#define RARELY(name, is_possible, overflows)                                                       \
    static Loop *plain_##name;                                                                     \
    static void checked_##name(char **at, const int *count, const int *steps, void *data) {        \
        for (int i = *count && (is_possible) ? *count : 0; i--;) {                                 \
            int a = AT(at[0] + i * steps[0]), b = AT(at[1] + i * steps[1]);                        \
            if (overflows) has_overflowed = true;                                                  \
        }                                                                                          \
        plain_##name(at, count, steps, data);                                                      \
    }
RARELY(floor_divide, steps[1] || AT(at[1]) == -1, a == SMALLEST && b == -1)
RARELY(divmod, true, a == SMALLEST && b == -1) RARELY(gcd, true, (a | b) == SMALLEST)

/* The sum wraps at 64 bits, as it does on the user's machine. */
static void dot(char *x, int dx, char *y, int dy, char *z, int n, void *) {
    unsigned long long sum = 0;
    for (; n; n--, x += dx, y += dy) sum += (i64)AT(x) * AT(y);
    AT(z) = sum;
    if (!fits(sum)) has_overflowed = true;
}

/* `n` has the numbers of matrices, rows, terms and columns. `s` has each operand's step between
 * matrices, and then each operand's steps between rows and between columns. */
static void matmul(char **at, const int *n, const int *s, void *) {
    for (int h = 0; h < n[0]; h++)
        for (int i = 0; i < n[1]; i++)
            for (int j = 0; j < n[3]; j++)
                dot(at[0] + h * s[0] + i * s[3], s[4], at[1] + h * s[1] + j * s[6], s[5],
                    at[2] + h * s[2] + i * s[7] + j * s[8], n[2], NULL);
}

#define AS_MATMUL(name, rows, terms, columns, ...)                                                 \
    static void name(char **at, const int *n, const int *s, void *) {                              \
        matmul(at, (int[]){n[0], rows, terms, columns}, (int[]){s[0], s[1], s[2], __VA_ARGS__}, 0);\
    }
AS_MATMUL(vecdot, 1, n[1], 1, 0, s[3], s[4], 0, 0, 0)
AS_MATMUL(matvec, n[1], n[2], 1, s[3], s[4], s[5], 0, s[6], 0)
AS_MATMUL(vecmat, 1, n[1], n[2], 0, s[3], s[4], s[5], 0, s[6])

/* For `arange`, which has set the first two values. */
static int fill(int *values, int n, void *) {
    i64 first = values[0], step = values[1] - first;
    for (int i = 2; i < n; i++) values[i] = first + i * step;
    if (!fits(first + (n - 1) * step)) has_overflowed = true;
    return 0;
}

/* `check_loops(dtype)` */
Object *check_loops(Object *, Object *args) {
#define WITH_PLAIN(name) {#name, checked_##name, .original = &plain_##name}
    static const struct {
        const char *name;
        Loop *loop;
        MethodLoop *indexed;
        Loop **original;
    } loops[] = {
        {"add", add, indexed_add}, {"subtract", subtract, indexed_subtract},
        {"multiply", multiply, indexed_multiply},
        {"matmul", matmul}, {"matvec", matvec}, {"vecdot", vecdot}, {"vecmat", vecmat},
        WITH_PLAIN(absolute), WITH_PLAIN(lcm), WITH_PLAIN(left_shift), WITH_PLAIN(negative),
        WITH_PLAIN(power), WITH_PLAIN(square),
        WITH_PLAIN(divmod), WITH_PLAIN(floor_divide), WITH_PLAIN(gcd),
    };
    Dtype *dtype;
    if (!PyArg_ParseTuple(args, "O", &dtype)) return NULL;
    for (auto it = loops; it < loops + COUNT(loops); it++) {
        replace_loop(it->name, dtype->letter == 'i' ? NPY_INT : NPY_LONG, it->loop, it->original);
        if (!it->indexed) continue;
        /* The docstring of `ufunc._get_strided_loop` describes the capsule. */
        Object *pair = PyObject_CallMethod(from_numpy(it->name), "_resolve_dtypes_and_context",
                                           "((OOO))", dtype, dtype, dtype);
        if (!pair) return NULL;
        Object *capsule = PyTuple_GetItem(pair, 1);
        Context **call_info = PyCapsule_GetPointer(capsule, PyCapsule_GetName(capsule));
        call_info[1]->method->indexed_loop = it->indexed;
        Py_DecRef(pair);
    }
    /* Places in numpy/__multiarray_api.h, and in `PyArray_ArrFuncs` of numpy/ndarraytypes.h. */
    enum { GET_ARR_FUNCS = 365, DOT = 27, FILL = 31 };
    void **api = PyCapsule_GetPointer(from_numpy("_ARRAY_API"), NULL);
    void **functions = ((void **(*)(Dtype *))api[GET_ARR_FUNCS])(dtype);
    functions[DOT] = dot, functions[FILL] = fill;
    return NONE;
}

/* Operators of scalars */

static const char *const SCALARS[] = {"intc", "long", "int16", "uint16", "int8", "uint8", "bool"};
static Type *scalars[COUNT(SCALARS)];
static Object *widen_scalars;

/* False for other types, with which the result is no 32-bit integer. */
static inline bool read_integer(Object *object, i64 *value) {
    Type *type = object->type;
    void *at = object + 1;
    int is_huge = 0;
    if (type == scalars[0] || type == scalars[1]) *value = AT(at);
    else if (type == &PyLong_Type || PyType_IsSubtype(type, &PyLong_Type))
        *value = PyLong_AsLongLongAndOverflow(object, &is_huge);
    else if (type == scalars[2]) *value = *(short *)at;
    else if (type == scalars[3]) *value = *(u16 *)at;
    else if (type == scalars[4]) *value = *(signed char *)at;
    else if (type == scalars[5] || type == scalars[6]) *value = *(u8 *)at;
    else return false;
    return !is_huge;
}

/* The ufunc, the place in `PyNumberMethods`, the number of parameters, and the value that must fit.
 * Those with 0 fail only for a large Python integer. */
#define EACH_OPERATOR(X, t)                                                                        \
    X(t, add, 0, 2, a + b) X(t, subtract, 1, 2, a - b) X(t, multiply, 2, 2, a * b)                 \
    X(t, remainder, 3, 2, 0) X(t, divmod, 4, 2, b == -1 ? -a : 0)                                  \
    X(t, power, 5, 3, z == NONE && b >= 0 ? power(a, b) : 0)                                       \
    X(t, negative, 6, 1, -a) X(t, absolute, 8, 1, -a) X(t, left_shift, 11, 2, shift(a, b))         \
    X(t, right_shift, 12, 2, 0) X(t, bitwise_and, 13, 2, 0) X(t, bitwise_xor, 14, 2, 0)            \
    X(t, bitwise_or, 15, 2, 0) X(t, floor_divide, 29, 2, b == -1 ? -a : 0) X(t, divide, 30, 2, 0)
#define OPERANDS_1(type) type x
#define OPERANDS_2(type) type x, type y
#define OPERANDS_3(type) type x, type y, type z
#define OPERATOR(t, name, slot, arity, result)                                                     \
    static Object *(*plain_##name##_##t)(OPERANDS_##arity(Object *));                              \
    static Object *name##_##t(OPERANDS_##arity(Object *)) {                                        \
        Object *last = (Object *[]){OPERANDS_##arity()}[arity > 1], *wide = NONE;                  \
        i64 a, b;                                                                                  \
        if (read_integer(x, &a) && read_integer(last, &b) && !(fits(a) && fits(b) && fits(result)))\
            wide = PyObject_CallFunction(widen_scalars, arity > 1 ? "sOO" : "sO", #name, x, last);\
        return wide == NONE ? plain_##name##_##t(OPERANDS_##arity()) : wide;                       \
    }
EACH_OPERATOR(OPERATOR, 0) EACH_OPERATOR(OPERATOR, 1)

/* `check_scalars(repeat)`. An operator that would overflow calls `repeat(name, *operands)`, which
 * returns the result, or None for numpy's own. */
Object *check_scalars(Object *, Object *args) {
    if (!PyArg_ParseTuple(args, "O", &widen_scalars)) return NULL;
    Py_NewRef(widen_scalars);
    for (int i = 0; i < COUNT(SCALARS); i++) scalars[i] = from_numpy(SCALARS[i]);
#define INSTALL(t, name, slot, ...)                                                                \
    plain_##name##_##t = scalars[t]->number_slots[slot];                                           \
    scalars[t]->number_slots[slot] = name##_##t;
    EACH_OPERATOR(INSTALL, 0) EACH_OPERATOR(INSTALL, 1)
    return NONE;
}
