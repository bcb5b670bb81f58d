/* The application's half of api/graphics2.h in BOINC's source. No screen saver reads the memory,
 * so it need not be shared. */

#pragma once
#include <stdlib.h>

inline void *boinc_graphics_make_shmem(const char *, int size) { return calloc(1, size); }
