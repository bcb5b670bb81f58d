/* Corrects shifts of numpy's 64-bit integers by 2^32 bits or more, and by negative counts.
 *
 * numpy converts the count to a `size_t` before it compares it with the width (`npy_lshift` in
 * src/npymath/npy_math_internal.h.src), so here it would see only the lower half. */

#include "numpy.h"

#define UPPER_HALF(pointer) (((int *)(pointer))[1])

extern Type PyLong_Type;
unsigned long long PyLong_AsUnsignedLongLongMask(Object *);

typedef Object *Operator(Object *, Object *);

enum { NPY_LONGLONG = 9, NPY_ULONGLONG = 10 };
/* Places in `PyNumberMethods`. */
enum { LEFT = 11, RIGHT = 12 };

static Type *int64, *uint64;

static void shift_arrays(Loop *plain, char **at, const int *count, const int *steps, void *data) {
    bool has_huge = false;
    for (int i = 0; i < *count && (steps[1] || !i); i++)
        has_huge |= UPPER_HALF(at[1] + i * steps[1]) != 0;
    if (!has_huge) return plain(at, count, steps, data);

    i64 width = 64;
    for (int i = 0; i < *count; i++) {
        char *bits = at[1] + i * steps[1];
        if (UPPER_HALF(bits)) bits = (char *)&width;
        plain((char *[]){at[0] + i * steps[0], bits, at[2] + i * steps[2]}, &(int){1}, steps, data);
    }
}

static bool is_wide(Object *object) { return object->type == int64 || object->type == uint64; }

static Object *shift_scalars(Operator *plain, int slot, Object *value, Object *bits) {
    Object *result = plain(value, bits);
    if (!result || !is_wide(result) || !(is_wide(bits) || bits->type == &PyLong_Type))
        return result;

    /* The result is new, and a shift to the right has kept its sign. */
    i64 *shifted = (i64 *)(result + 1);
    if (PyLong_AsUnsignedLongLongMask(bits) >> 32)
        *shifted = slot == RIGHT && result->type == int64 && *shifted < 0 ? -1 : 0;
    return result;
}

#define EACH_SHIFT(X)                                                                              \
    X(left_shift, LEFT, int64, NPY_LONGLONG) X(left_shift, LEFT, uint64, NPY_ULONGLONG)            \
    X(right_shift, RIGHT, int64, NPY_LONGLONG) X(right_shift, RIGHT, uint64, NPY_ULONGLONG)
#define DEFINE(name, slot, type, number)                                                           \
    static Loop *plain_loop_##name##_##type;                                                       \
    static Operator *plain_##name##_##type;                                                        \
    static void loop_##name##_##type(char **at, const int *count, const int *steps, void *data) {  \
        shift_arrays(plain_loop_##name##_##type, at, count, steps, data);                          \
    }                                                                                              \
    static Object *name##_##type(Object *value, Object *bits) {                                    \
        return shift_scalars(plain_##name##_##type, slot, value, bits);                            \
    }
EACH_SHIFT(DEFINE)

/* `correct_shifts()` */
Object *correct_shifts(Object *, Object *) {
    int64 = from_numpy("longlong"), uint64 = from_numpy("ulonglong");
#define INSTALL(name, slot, type, number)                                                          \
    replace_loop(#name, number, loop_##name##_##type, &plain_loop_##name##_##type);                \
    plain_##name##_##type = type->number_slots[slot];                                              \
    type->number_slots[slot] = name##_##type;
    EACH_SHIFT(INSTALL)
    return NONE;
}
