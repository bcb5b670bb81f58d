/* Adds what the runtime defines. */

#pragma once
#include_next <malloc.h>

#ifdef __cplusplus
extern "C" {
#endif
void *memalign(size_t, size_t);
void *reallocarray(void *, size_t, size_t);
void *valloc(size_t);
#ifdef __cplusplus
}
#endif
