/* What the sources of the runtime share. */

#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <stdint.h>
#include <sys/types.h>

/* A program may have its own version. */
#define WEAK __attribute__((weak))
/* Our version of a function that renames.h lists. Within the runtime, the usual name means zig's. */
#define OWN(name) __manyhands_##name

/* wasi-libc calls the host through symbols of these names (sources/__wasilibc_real.c). Defining
 * one puts our code between all of the library and the host. */
#define INTERCEPT(name) __imported_wasi_snapshot_preview1_##name
/* Declares the function of the host itself. */
#define HOST(name, ...)                                                          \
    __attribute__((import_module("wasi_snapshot_preview1"), import_name(#name))) \
    int __manyhands_host_##name(__VA_ARGS__)
#define host(name) __manyhands_host_##name

enum { NANOSECONDS = 1000000000 };

static inline int fail(int error) {
    errno = error;
    return -1;
}

/* Nanoseconds by which a clock of the program is ahead of the host's. */
uint64_t __manyhands_clock_offset(uint32_t clock);
/* Nanoseconds since the task began. */
uint64_t __manyhands_elapsed(void);
/* Called when the program has read a clock or slept, while an alarm is set. */
extern void (*__manyhands_on_time)(void);

/* Whether the program runs during a build, where its streams and files are real. */
extern bool __manyhands_is_in_build;

uint64_t __manyhands_input_size(void);
/* Reads standard input at an offset, and returns the number of bytes. */
size_t __manyhands_read_input(uint8_t *into, size_t length, uint64_t offset);
/* Set while the runtime holds memory that `malloc` may take back. It resets itself. */
extern void (*__manyhands_free_spare_memory)(void);

/* descriptors.c is part of every module, so it leaves the usual names to files.c. */
int OWN(dup)(int from);
int OWN(dup2)(int from, int to);

/* Called before a read and after a write, once the program has a shared mapping. An offset of -1
 * stands for the position of the descriptor. */
extern void (*__manyhands_on_transfer)(int descriptor, off_t offset, size_t length, bool is_write);
