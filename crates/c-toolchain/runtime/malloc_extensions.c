/* glibc's extensions of the allocator, as their manual pages describe them. They are not in
 * malloc.c, which every module links, so that a program may use their names for other things. */

#include "runtime.h"
#include <malloc.h>

enum { PAGE = 65536 };

struct mallinfo2 __manyhands_heap_usage(void);

WEAK void *pvalloc(size_t bytes) {
    /* A size that cannot be rounded up is too large as it is. */
    return valloc(bytes > SIZE_MAX - PAGE ? bytes : (bytes + PAGE - 1) & -PAGE);
}

/* Options that only tune glibc's allocator may be ignored. M_PERTURB would fill the memory. */
WEAK int mallopt(int option, int value) { return option != M_PERTURB || !value; }

/* WebAssembly cannot give memory back. */
WEAK int malloc_trim(size_t) { return 0; }

WEAK struct mallinfo2 mallinfo2(void) { return __manyhands_heap_usage(); }

WEAK struct mallinfo mallinfo(void) {
    struct mallinfo2 usage = __manyhands_heap_usage();
    return (struct mallinfo){.arena = usage.arena,
                             .ordblks = usage.ordblks,
                             .uordblks = usage.uordblks,
                             .fordblks = usage.fordblks};
}

WEAK void malloc_stats(void) {
    struct mallinfo2 usage = __manyhands_heap_usage();
    fprintf(stderr, "system bytes     = %10zu\nin use bytes     = %10zu\n", usage.arena,
            usage.uordblks);
}

/* Writes the totals that end glibc's report. The heap never shrinks, so its size is its maximum. */
WEAK int malloc_info(int options, FILE *file) {
    if (options) return fail(EINVAL);
    struct mallinfo2 usage = __manyhands_heap_usage();
    fprintf(file,
            "<malloc version=\"1\">\n"
            "<total type=\"rest\" count=\"%zu\" size=\"%zu\"/>\n"
            "<system type=\"current\" size=\"%zu\"/>\n"
            "<system type=\"max\" size=\"%zu\"/>\n"
            "</malloc>\n",
            usage.ordblks, usage.fordblks, usage.arena, usage.arena);
    return 0;
}
