/* Standard input as a regular file. The host gives each byte only once, and must stay that way so
 * that volunteers of all releases agree. So we keep a copy of the bytes that were read. The
 * allocator takes the copy back before it fails, which leaves a program that only streams with
 * the memory it needs. */

#include "runtime.h"
#include <stdlib.h>
#include <string.h>
#include <wasi/api.h>

/* The largest input of a task (MAX_CHUNK_LIMIT). Only a reduce stage gets more. */
enum { MAX_COPY_BYTES = 64 << 20 };

HOST(fd_read, int, const __wasi_iovec_t *, size_t, size_t *);
HOST(fd_write, int, const __wasi_ciovec_t *, size_t, size_t *);
HOST(poll_oneoff, const __wasi_subscription_t *, __wasi_event_t *, size_t, size_t *);

/* Number of bytes that the host has given. */
static uint64_t taken;
/* NULL, or room for the whole input with these bytes at its start. */
static uint8_t *copy;

uint64_t __manyhands_input_size(void) {
    static __wasi_event_t event;
    /* The event says how many bytes are left (GUEST.md section 2), so we ask before reading. */
    if (event.type != __WASI_EVENTTYPE_FD_READ) {
        __wasi_subscription_t readable = {.u.tag = __WASI_EVENTTYPE_FD_READ};
        host(poll_oneoff)(&readable, &event, 1, &(size_t){0});
    }
    return event.fd_readwrite.nbytes;
}

static void take(uint8_t *into, size_t length) {
    host(fd_read)(0, &(__wasi_iovec_t){into, length}, 1, &(size_t){0});
    taken += length;
}

static void drop_copy(void) {
    free(copy);
    copy = nullptr;
    __manyhands_free_spare_memory = nullptr;
}

/* `rewind` cannot report an error, and most programs take a failed read for the end of the file. */
static void refuse_to_read_again(void) {
    static const uint8_t message[] = "cannot read standard input again: it is larger than 64 MiB, "
                                     "or the memory limit leaves no room for a copy\n";
    host(fd_write)(2, &(__wasi_ciovec_t){message, sizeof message - 1}, 1, &(size_t){0});
    abort();
}

size_t __manyhands_read_input(uint8_t *into, size_t length, uint64_t offset) {
    uint64_t size = __manyhands_input_size();
    if (offset >= size || !length) return 0;
    if (length > size - offset) length = size - offset;
    if (!taken && size <= MAX_COPY_BYTES && (copy = malloc(size)))
        __manyhands_free_spare_memory = drop_copy;
    if (copy) {
        if (offset + length > taken) take(copy + taken, offset + length - taken);
        memcpy(into, copy + offset, length);
        return length;
    }
    if (offset < taken) refuse_to_read_again();
    while (taken < offset) {
        uint8_t skipped[4096];
        take(skipped, offset - taken < sizeof skipped ? offset - taken : sizeof skipped);
    }
    take(into, length);
    return length;
}
