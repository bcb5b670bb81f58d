/* The runtime answers what Pyodide's main module asks of JavaScript. It is one more side module.
 *
 * Its signatures, error numbers and structures are Emscripten's, as pyodide.asm.mjs of the two
 * pinned releases uses them. It includes no headers, because the main module is its libc. */

#pragma once

typedef unsigned char u8;
typedef unsigned short u16;
typedef unsigned u32;
typedef long long i64;
typedef unsigned long size_t;

#define NULL ((void *)0)
#define EXPORT __attribute__((visibility("default")))
#define WASI(name, ...)                                                                            \
    __attribute__((import_module("wasi_snapshot_preview1"), import_name(#name))) int wasi_##name(  \
        __VA_ARGS__)

/* They are the same in Emscripten and in WASI. */
enum {
    EBADF = 8,
    EEXIST = 20,
    EINVAL = 28,
    EIO = 29,
    EISDIR = 31,
    EMFILE = 33,
    ENAMETOOLONG = 37,
    ENOENT = 44,
    ENOMEM = 48,
    ENOTDIR = 54,
    ENOTTY = 59,
    ERANGE = 68,
    EROFS = 69,
};

/* 2000-01-01 00:00 UTC, the time of all files (GUEST.md section 2). */
#define FIRST_SECOND 946684800LL
#define NANOSECONDS 1000000000LL

void *malloc(size_t), *calloc(size_t, size_t), *realloc(void *, size_t), free(void *);
void *memalign(size_t, size_t), *memcpy(void *, const void *, size_t), *memset(void *, int, size_t);
size_t strlen(const char *), strcspn(const char *, const char *);
int strcmp(const char *, const char *), strncmp(const char *, const char *, size_t);
char *strcpy(char *, const char *), *strdup(const char *), *strrchr(const char *, int);
int snprintf(char *, size_t, const char *, ...);

/* process.c: ends the program with a message of two parts. */
_Noreturn void fail(const char *first, const char *second);
/* allocator.c */
void use_pools(void);
/* clock.c: the next reading of the clock, in nanoseconds since the program's start. */
extern i64 clock_now;
/* modules.c */
void load_module(u32 number);
/* numpy_calls.c */
void add_numpy_functions(void *module);
