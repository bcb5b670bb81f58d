/* Clocks that begin at a random time, so that a seed from the clock differs between tasks. The
 * host's clocks begin at 0, and its random numbers depend on the job's seed and the task's input. */

#include "runtime.h"
#include <wasi/api.h>

HOST(clock_time_get, uint32_t, uint64_t, uint64_t *);
HOST(random_get, void *, size_t);

/* 2001-01-01 in seconds: later than the times of files. With 2^30 seconds on top, the date is
 * before 2036 and fits into an `int`. */
enum { FIRST_DATE = 978307200, DATES = 1 << 30, UPTIMES = 1 << 20 };

void (*__manyhands_on_time)(void);

uint64_t __manyhands_clock_offset(uint32_t clock) {
    static uint64_t drawn;
    static bool is_drawn;
    if (clock != __WASI_CLOCKID_REALTIME && clock != __WASI_CLOCKID_MONOTONIC) return 0;
    if (!is_drawn) host(random_get)(&drawn, sizeof drawn);
    is_drawn = true;
    if (clock == __WASI_CLOCKID_MONOTONIC) return drawn % ((uint64_t)UPTIMES * NANOSECONDS);
    return (uint64_t)FIRST_DATE * NANOSECONDS + drawn % ((uint64_t)DATES * NANOSECONDS);
}

uint64_t __manyhands_elapsed(void) {
    uint64_t now = 0;
    host(clock_time_get)(__WASI_CLOCKID_MONOTONIC, 1, &now);
    return now;
}

int INTERCEPT(clock_time_get)(uint32_t clock, uint64_t precision, uint64_t *time) {
    int error = host(clock_time_get)(clock, precision, time);
    if (!error) *time += __manyhands_clock_offset(clock);
    if (__manyhands_on_time) __manyhands_on_time();
    return error;
}
