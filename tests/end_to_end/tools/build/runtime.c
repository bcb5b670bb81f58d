/* Uses each part of the runtime of `program build`. */

#include <assert.h>
#include <emmintrin.h>
#include <malloc.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <tmmintrin.h>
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

static void the_allocator_reports_its_use(void) {
    struct mallinfo2 before = mallinfo2();
    size_t outside_heap = __builtin_wasm_memory_size(0) * 65536 - before.arena;
    void *volatile block = pvalloc(4 * MIB - 1);
    struct mallinfo2 during = mallinfo2();
    assert((uintptr_t)block % 65536 == 0 && malloc_usable_size(block) >= 4 * MIB);
    assert((during.uordblks - before.uordblks) / MIB == 4);
    assert(outside_heap + during.arena == __builtin_wasm_memory_size(0) * 65536);
    free(block);
    struct mallinfo after = mallinfo();
    assert((size_t)after.arena == during.arena && after.fordblks >= 4 * MIB && after.ordblks);
    assert((size_t)after.uordblks - before.uordblks <= 16);
    block = pvalloc(SIZE_MAX);
    assert(!block && !malloc_trim(0));
    assert(mallopt(M_MMAP_MAX, 0) && !mallopt(M_PERTURB, 1));

    char report[300], expected[60];
    FILE *file = fmemopen(report, sizeof report, "w");
    assert(malloc_info(1, file) && !malloc_info(0, file) && !fclose(file));
    sprintf(expected, "<system type=\"current\" size=\"%d\"/>", after.arena);
    assert(strstr(report, expected));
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

typedef union {
    __m128i all;
    uint8_t u8[16];
    int8_t i8[16];
    int16_t i16[8];
    uint32_t u32[4];
    int64_t i64[2];
} Vector;

/* Vectors of extreme bytes make sums overflow. */
static Vector random_vector(void) {
    static const uint8_t extremes[] = {0, 127, 128, 255};
    Vector vector;
    int is_extreme = rand() % 2;
    for (int i = 0; i < 16; i++) vector.u8[i] = is_extreme ? extremes[rand() % 4] : rand();
    return vector;
}

#define LANES(result) ((Vector){.all = (result)})
#define ALIGNS(count)                                     \
    (LANES(_mm_alignr_epi8(a.all, b.all, count)).u8[i] == \
     (i + count < 16 ? b.u8[(i + count) % 16] : i + count < 32 ? a.u8[(i + count) % 16] : 0))

static void our_own_intrinsics_compute_what_x86_does(void) {
    for (int round = 0; round < 200; round++) {
        Vector a = random_vector(), b = random_vector();
        int signs = 0, float_signs = 0, double_signs = 0, distances[2] = {0};
        for (int i = 0; i < 16; i++) {
            signs |= (a.i8[i] < 0) << i;
            float_signs |= (a.i8[i | 3] < 0) << i / 4;
            double_signs |= (a.i8[i | 7] < 0) << i / 8;
            distances[i / 8] += abs(a.u8[i] - b.u8[i]);
            int picked = b.i8[i] < 0 ? 0 : a.u8[b.u8[i] % 16];
            assert(LANES(_mm_shuffle_epi8(a.all, b.all)).u8[i] == picked);
            assert(ALIGNS(0) && ALIGNS(3) && ALIGNS(16) && ALIGNS(21) && ALIGNS(32) && ALIGNS(255));
        }
        assert(_mm_movemask_epi8(a.all) == signs);
        assert(_mm_movemask_ps(_mm_castsi128_ps(a.all)) == float_signs);
        assert(_mm_movemask_pd(_mm_castsi128_pd(a.all)) == double_signs);
        Vector sad = LANES(_mm_sad_epu8(a.all, b.all));
        assert(sad.i64[0] == distances[0] && sad.i64[1] == distances[1]);
        for (int i = 0; i < 16; i += 2) {
            int sum = a.u8[i] * b.i8[i] + a.u8[i + 1] * b.i8[i + 1];
            sum = sum < INT16_MIN ? INT16_MIN : sum > INT16_MAX ? INT16_MAX : sum;
            assert(LANES(_mm_maddubs_epi16(a.all, b.all)).i16[i / 2] == sum);
        }
        for (int i = 0; i < 8; i += 2) {
            uint32_t first = a.i16[i] * b.i16[i], second = a.i16[i + 1] * b.i16[i + 1];
            assert(LANES(_mm_madd_epi16(a.all, b.all)).u32[i / 2] == first + second);
        }
    }
}

static void *twice(void *number) { pthread_exit((void *)(2 * (intptr_t)number)); }

int main(void) {
    blocks_keep_their_bytes_and_are_joined_when_free();
    the_allocator_reports_its_use();
    gzip_is_read_and_written();
    our_own_intrinsics_compute_what_x86_does();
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
