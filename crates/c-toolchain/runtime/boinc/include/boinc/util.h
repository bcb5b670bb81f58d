/* Time, random numbers and units, as in lib/util.h of BOINC's source. Its calls for other
 * processes are missing. */

#pragma once
#include <algorithm>
#include <math.h>
#include <stdlib.h>
#include <string>
#include <sys/time.h>
#include <vector>

#define SECONDS_PER_DAY 86400
#define KILO 1024.0
#define MEGA 1048576.0
#define GIGA 1073741824.0
#define TERA 1099511627776.0

extern "C" void __manyhands_boinc_sleep(double seconds);
inline void boinc_sleep(double seconds) { __manyhands_boinc_sleep(seconds); }

extern "C" double boinc_worker_thread_cpu_time(void);
inline int boinc_calling_thread_cpu_time(double &seconds) {
    seconds = boinc_worker_thread_cpu_time();
    return 0;
}

inline void boinc_crash() { abort(); }

/* Seconds since 1970. */
inline double dtime() {
    timeval now;
    gettimeofday(&now, NULL);
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_usec) / 1e6;
}

/* The start of today. */
inline double dday() { return floor(dtime() / SECONDS_PER_DAY) * SECONDS_PER_DAY; }

inline double drand() { return rand() / static_cast<double>(RAND_MAX); }

/* The Box-Muller transform. A seed gives BOINC's numbers only with the order of lib/util.cpp, and
 * with its eight digits of pi. */
inline double rand_normal() {
    static double radius, angle;
    static bool is_first_of_pair;
    is_first_of_pair = !is_first_of_pair;
    if (!is_first_of_pair) return radius * sin(angle);
    radius = sqrt(-2 * log(drand()));
    angle = 2 * 3.1415926 * drand();
    return radius * cos(angle);
}

inline bool in_vector(int number, std::vector<int> &numbers) {
    return std::count(numbers.begin(), numbers.end(), number) > 0;
}

inline void push_unique(std::string text, std::vector<std::string> &texts) {
    if (!std::count(texts.begin(), texts.end(), text)) texts.push_back(text);
}
