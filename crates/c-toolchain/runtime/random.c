/* The sequences of glibc's rand and random: an additive lagged Fibonacci generator whose table is
 * filled by the generator of Park and Miller. The tests compare them with glibc. */

#include "runtime.h"
#include <stdlib.h>

/* By the size of the state: words of the table, and the distance of the two that are added. The
 * smallest state holds a linear congruential generator. */
static const struct {
    unsigned short bytes, words, lag;
} KINDS[] = {{8, 0, 0}, {32, 7, 3}, {64, 15, 1}, {128, 31, 3}, {256, 63, 1}};
enum { KIND_COUNT = sizeof KINDS / sizeof *KINDS, DEFAULT_KIND = 3 };

/* The first word holds kind and position while another state is in use. The table follows. */
static uint32_t *state;
static unsigned kind, rear, front;

static long next(void) {
    uint32_t *table = state + 1;
    unsigned words = KINDS[kind].words;
    if (!words) return *table = (*table * 1103515245 + 12345) & INT32_MAX;
    uint32_t sum = table[front] += table[rear];
    if (++front == words) front = 0;
    if (++rear == words) rear = 0;
    return sum >> 1;
}

static void fill(unsigned seed) {
    int32_t word = state[1] = seed ?: 1;
    for (unsigned i = 1; i < KINDS[kind].words; i++) {
        word = word * 16807LL % INT32_MAX;
        if (word < 0) word += INT32_MAX;
        state[1 + i] = word;
    }
    rear = 0;
    front = KINDS[kind].lag;
    for (int i = 0; i < 10 * KINDS[kind].words; i++) next();
}

static void begin(void) {
    static uint32_t first[32];
    if (state) return;
    state = first;
    kind = DEFAULT_KIND;
    fill(1);
}

static char *put_aside(void) {
    begin();
    *state = rear * KIND_COUNT + kind;
    return (char *)state;
}

static long draw(void) {
    if (!state) begin();
    return next();
}

static void restart(unsigned seed) {
    begin();
    fill(seed);
}

/* They do not call each other, because a program may have its own of one pair. */
WEAK long OWN(random)(void) { return draw(); }
WEAK void OWN(srandom)(unsigned seed) { restart(seed); }
WEAK int OWN(rand)(void) { return draw(); }
WEAK void OWN(srand)(unsigned seed) { restart(seed); }

WEAK char *OWN(initstate)(unsigned seed, char *memory, size_t bytes) {
    if (bytes < KINDS[0].bytes) return fail(EINVAL), nullptr;
    char *old = put_aside();
    state = (uint32_t *)memory;
    for (kind = KIND_COUNT - 1; KINDS[kind].bytes > bytes;) kind--;
    fill(seed);
    put_aside();
    return old;
}

WEAK char *OWN(setstate)(char *memory) {
    char *old = put_aside();
    state = (uint32_t *)memory;
    kind = *state % KIND_COUNT;
    rear = *state / KIND_COUNT;
    if (kind) front = (rear + KINDS[kind].lag) % KINDS[kind].words;
    return old;
}

/* Joins 11, 10 and 10 bits of three steps. */
WEAK int OWN(rand_r)(unsigned *seed) {
    int result = 0;
    for (int step = 0; step < 3; step++) {
        *seed = *seed * 1103515245 + 12345;
        result = result << 10 ^ (*seed >> 16 & (step ? 1023 : 2047));
    }
    return result;
}

/* zig's version loses the upper 16 bits of the seed (lib/c/stdlib/drand48.zig). */
WEAK void OWN(srand48)(long seed) { seed48((unsigned short[]){0x330e, seed, seed >> 16}); }
