/* Adds what the runtime defines. */

#pragma once
#include_next <stdlib.h>

/* Programs apply these to the result of `system`. They must be spelled as in sys/wait.h. */
#ifndef WEXITSTATUS
#define WEXITSTATUS(s) (((s) & 0xff00) >> 8)
#define WTERMSIG(s) ((s) & 0x7f)
#define WIFEXITED(s) (!WTERMSIG(s))
#endif

#ifdef __cplusplus
extern "C" {
#endif
int mkstemp(char *);
#if defined _GNU_SOURCE || defined _BSD_SOURCE
char *mktemp(char *);
char *mkdtemp(char *);
int mkstemps(char *, int);
int mkostemp(char *, int);
void *reallocarray(void *, size_t, size_t);
void *valloc(size_t);
#endif
#ifdef _GNU_SOURCE
void qsort_r(void *, size_t, size_t, int (*)(const void *, const void *, void *), void *);
#endif
#ifdef __cplusplus
}
#endif
