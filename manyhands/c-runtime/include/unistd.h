/* Adds what posix.c defines. */

#pragma once
#include_next <unistd.h>

#ifdef __cplusplus
extern "C" {
#endif
ssize_t copy_file_range(int, off_t *, int, off_t *, size_t, unsigned);
#ifdef __cplusplus
}
#endif
