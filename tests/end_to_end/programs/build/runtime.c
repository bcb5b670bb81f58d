/* Uses each part of the runtime of `program build`. */

#include <assert.h>
#include <emmintrin.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <zlib.h>

enum { MIB = 1 << 20, BLOCKS = 200 };

static long used_mib(void) {
    struct rusage usage;
    getrusage(RUSAGE_SELF, &usage);
    return usage.ru_maxrss / 1024;
}

static void blocks_keep_their_bytes_and_are_joined_when_free(void) {
    static unsigned char *volatile blocks[BLOCKS];
    static size_t sizes[BLOCKS];
    long before = used_mib();
    for (int step = 0; step < 20000; step++) {
        int one = rand() % BLOCKS;
        size_t size = 1 + rand() % (1 << rand() % 19), kept = sizes[one];
        assert(!kept || (blocks[one][0] == one && blocks[one][kept - 1] == one));
        if (rand() % 2) {
            blocks[one] = realloc(blocks[one], size);
            assert(!kept || blocks[one][(kept < size ? kept : size) - 1] == one);
        } else {
            size_t alignment = 16 << rand() % 6;
            free(blocks[one]);
            blocks[one] = aligned_alloc(alignment, size);
            assert((uintptr_t)blocks[one] % alignment == 0);
        }
        memset(blocks[one], one, sizes[one] = size);
    }
    for (int one = 0; one < BLOCKS; one++) free(blocks[one]);
    blocks[0] = NULL;
    for (int mib = 1; mib <= 33; mib++) assert((blocks[0] = realloc(blocks[0], mib * MIB)));
    assert(used_mib() - before <= 34);
    blocks[1] = calloc(MIB, MIB);
    assert(!blocks[1]);
}

static void gzip_is_read_and_written(void) {
    /* The output of `echo ACGT | gzip -n`. */
    static unsigned char packed[] = {
        31, 139, 8, 0, 0, 0, 0, 0, 0, 3, 115, 116, 118,
        15, 225, 2, 0, 60, 155, 199, 97, 5, 0, 0, 0,
    };
    FILE *file = fopen("/tmp/a.gz", "w");
    fwrite(packed, sizeof packed, 1, file);
    fclose(file);
    gzFile more = gzopen("/tmp/a.gz", "a");
    for (int line = 0; line < 1000; line++) gzprintf(more, "%s\n", "TTTT");
    assert(gzclose(more) == Z_OK);
    static char text[6000];
    gzFile all = gzopen("/tmp/a.gz", "r");
    assert(gzread(all, text, sizeof text) == 5005 && memcmp(text, "ACGT\nTTTT\n", 10) == 0);
    assert(gzoffset(all) < 200 && gzseek(all, 1, SEEK_SET) == 1 && gzgetc(all) == 'C');
}

static void *twice(void *number) { pthread_exit((void *)(2 * (intptr_t)number)); }

int main(void) {
    blocks_keep_their_bytes_and_are_joined_when_free();
    gzip_is_read_and_written();
    char line[16];
    int number = atoi(gzgets(gzdopen(0, "r"), line, sizeof line));

    pthread_t thread;
    void *result;
    assert(pthread_create(&thread, NULL, twice, (void *)(intptr_t)number) == 0);
    pthread_join(thread, &result);

    static jmp_buf back;
    if (!setjmp(back)) longjmp(back, 1);

    assert(_mm_extract_epi8(_mm_set1_epi8(-2), 3) == 254);
    __m128i sum = _mm_add_epi32(_mm_set1_epi32(number), _mm_set1_epi32(__SSE2__));
    printf("%d %d\n", (int)(intptr_t)result, _mm_cvtsi128_si32(sum));
}
