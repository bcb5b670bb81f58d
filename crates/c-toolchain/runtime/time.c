/* What our time.h adds or changes. */

#include "runtime.h"
#include <time.h>
#include <wasi/api.h>

/* A clockid_t of wasi-libc points to the host's number (common/clock.h). */
const struct __clockid {
    __wasi_clockid_t id;
} __manyhands_processor_clock = {__WASI_CLOCKID_PROCESS_CPUTIME_ID};

WEAK clock_t OWN(clock)(void) { return __manyhands_elapsed() / (NANOSECONDS / CLOCKS_PER_SEC); }

/* The time zone is always UTC. */
WEAK void tzset(void) {}
