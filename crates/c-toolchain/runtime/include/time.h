/* Adds the clocks of Linux, and its unit of `clock`. */

#pragma once
#include_next <time.h>

#undef CLOCKS_PER_SEC
#define CLOCKS_PER_SEC ((clock_t)1000000)
#define CLOCK_PROCESS_CPUTIME_ID (&__manyhands_processor_clock)
#define CLOCK_THREAD_CPUTIME_ID CLOCK_PROCESS_CPUTIME_ID
#define CLOCK_MONOTONIC_RAW CLOCK_MONOTONIC
#define CLOCK_MONOTONIC_COARSE CLOCK_MONOTONIC
#define CLOCK_REALTIME_COARSE CLOCK_REALTIME

#ifdef __cplusplus
extern "C" {
#endif
extern const struct __clockid __manyhands_processor_clock;
void tzset(void);
#ifdef __cplusplus
}
#endif
