/* `times` in the ticks that sysconf(_SC_CLK_TCK) states. wasi-libc counts nanoseconds. */

#include "runtime.h"
#include <sys/times.h>
#include <wasi/api.h>

enum { TICKS_PER_SECOND = 100 };

WEAK clock_t OWN(times)(struct tms *used) {
    uint64_t elapsed = __manyhands_elapsed(), tick = NANOSECONDS / TICKS_PER_SECOND;
    if (used) *used = (struct tms){.tms_utime = elapsed / tick};
    return __manyhands_clock_offset(__WASI_CLOCKID_MONOTONIC) / tick + elapsed / tick;
}
