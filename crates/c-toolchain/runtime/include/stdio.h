/* Adds what the runtime defines. */

#pragma once
#include_next <stdio.h>

#ifdef __cplusplus
extern "C" {
#endif
#define L_tmpnam 20
#define TMP_MAX 1000000
FILE *popen(const char *, const char *);
int pclose(FILE *);
void flockfile(FILE *);
void funlockfile(FILE *);
int ftrylockfile(FILE *);
#ifdef __cplusplus
}
#endif
