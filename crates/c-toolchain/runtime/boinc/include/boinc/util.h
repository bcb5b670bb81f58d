/* Time and random numbers, as in lib/util.h of BOINC's source. */

#pragma once
#include <stdlib.h>
#include <string>
#include <sys/time.h>
#include <vector>

extern "C" void __manyhands_boinc_sleep(double seconds);
inline void boinc_sleep(double seconds) { __manyhands_boinc_sleep(seconds); }

inline void boinc_crash() { abort(); }

/* Seconds since 1970. */
inline double dtime() {
    timeval now;
    gettimeofday(&now, NULL);
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_usec) / 1e6;
}

inline double drand() { return rand() / static_cast<double>(RAND_MAX); }
