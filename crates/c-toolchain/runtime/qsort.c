/* qsort as a merge sort. Programs rely on glibc's keeping equal elements in their order, and on its
 * accepting a comparison that returns only 0 or 1. */

#include "runtime.h"
#include <stdlib.h>
#include <string.h>

typedef struct {
    size_t size;
    int (*compare)(const void *, const void *);
    int (*compare_with)(const void *, const void *, void *);
    void *argument;
    char *spare; /* room for all elements */
} Sorting;

/* A copy of unknown length is a slow call into the engine. */
static inline void move(char *to, const char *from, size_t size) {
    if (size == 4) memcpy(to, from, 4);
    else if (size == 8) memcpy(to, from, 8);
    else if (size == 12) memcpy(to, from, 12);
    else if (size == 16) memcpy(to, from, 16);
    else memcpy(to, from, size);
}

static int order(const void *a, const void *b, void *context) {
    const Sorting *how = context;
    return how->compare ? how->compare(a, b) : how->compare_with(a, b, how->argument);
}

static void merge_sort(char *base, size_t count, Sorting *how) {
    size_t size = how->size, half = count / 2;
    char *right = base + half * size, *end = base + count * size, *merged = how->spare;
    if (half > 1) merge_sort(base, half, how);
    if (count - half > 1) merge_sort(right, count - half, how);
    /* The comparison gets pointers into the array, because some programs compare those too. */
    char *left = base, *middle = right;
    for (; left < middle && right < end; merged += size) {
        if (order(left, right, how) <= 0) move(merged, left, size), left += size;
        else move(merged, right, size), right += size;
    }
    if (left < middle) memcpy(merged, left, middle - left), merged += middle - left;
    memcpy(base, how->spare, merged - how->spare);
}

static void sort(void *base, size_t count, Sorting how) {
    char small[1024];
    if (count < 2) return;
    how.spare = count * how.size <= sizeof small ? small : malloc(count * how.size);
    /* Without memory, glibc also sorts in place and gives up the order of equal elements. */
    if (how.spare) merge_sort(base, count, &how);
    else qsort_r(base, count, how.size, order, &how);
    if (how.spare != small) free(how.spare);
}

WEAK void OWN(qsort)(void *base, size_t count, size_t size,
                     int (*compare)(const void *, const void *)) {
    sort(base, count, (Sorting){.size = size, .compare = compare});
}

WEAK void OWN(qsort_r)(void *base, size_t count, size_t size,
                       int (*compare)(const void *, const void *, void *), void *argument) {
    sort(base, count, (Sorting){.size = size, .compare_with = compare, .argument = argument});
}
