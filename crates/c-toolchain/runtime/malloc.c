/* Allocator with boundary tags and lists by size. It replaces that of zig, which rounds sizes up to
 * powers of two and never joins free blocks (lib/std/heap/BrkAllocator.zig). */

#define _GNU_SOURCE
#include <errno.h>
#include <malloc.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum { ALIGNMENT = 16, HEADER = 8, USED = 1, PAGE = 65536, BINS = 256, MAX_BYTES = 0x7ff00000 };

/* Sizes include the header. Two free blocks are never neighbours. */
typedef struct Block {
    size_t size_before; /* 0 for the first block of a region */
    size_t size;        /* with the bit USED */
    struct Block *next; /* only in free blocks, as is `previous` */
    struct Block *previous;
} Block;

static Block *bins[BINS];
/* One bit for each bin that has a block. */
static uint64_t filled[BINS / 64];
/* A used block of size 0 behind the newest region. */
static Block *end;
/* The size of all regions together. */
static size_t heap_bytes;

void (*__manyhands_free_spare_memory)(void);

static size_t size_of(const Block *block) { return block->size & ~(size_t)USED; }
static Block *at(void *base, size_t offset) { return (Block *)((uintptr_t)base + offset); }
static Block *after(Block *block) { return at(block, size_of(block)); }
static Block *block_of(void *data) { return at(data, -(size_t)HEADER); }
static size_t size_for(size_t bytes) { return (bytes + HEADER + ALIGNMENT - 1) & -ALIGNMENT; }

static Block *free_before(Block *block) {
    Block *before = at(block, -block->size_before);
    return before == block || before->size & USED ? NULL : before;
}

static void set_size(Block *block, size_t size, size_t used) {
    block->size = size | used;
    at(block, size)->size_before = size;
}

/* One bin for each size below 1 KiB, then eight for each power of two. */
static unsigned bin_of(size_t size) {
    if (size < 1024) return size / ALIGNMENT;
    unsigned power = 31 - __builtin_clz(size);
    return 64 + (power - 10) * 8 + (size >> (power - 3) & 7);
}

static void add_to_bin(Block *block) {
    unsigned bin = bin_of(block->size);
    block->previous = NULL;
    block->next = bins[bin];
    if (block->next) block->next->previous = block;
    bins[bin] = block;
    filled[bin / 64] |= 1ull << bin % 64;
}

static void remove_from_bin(Block *block) {
    if (block->next) block->next->previous = block->previous;
    if (block->previous) {
        block->previous->next = block->next;
        return;
    }
    unsigned bin = bin_of(block->size);
    bins[bin] = block->next;
    if (!block->next) filled[bin / 64] &= ~(1ull << bin % 64);
}

/* Frees a block and joins it with its free neighbours. Returns the joined block. */
static Block *release(Block *block) {
    size_t size = size_of(block);
    Block *before = free_before(block), *next = after(block);
    if (!(next->size & USED)) {
        remove_from_bin(next);
        size += next->size;
    }
    if (before) {
        remove_from_bin(before);
        size += before->size;
        block = before;
    }
    set_size(block, size, 0);
    add_to_bin(block);
    return block;
}

/* Uses the first `size` bytes of a block that is in no bin, and frees the rest. */
static void *use(Block *block, size_t size) {
    size_t rest = size_of(block) - size;
    set_size(block, size, USED);
    if (rest) {
        after(block)->size = rest;
        release(after(block));
    }
    return at(block, HEADER);
}

static Block *find(size_t size) {
    unsigned bin = bin_of(size);
    if (bins[bin] && bins[bin]->size >= size) return bins[bin];
    for (bin++; bin < BINS; bin = (bin | 63) + 1) {
        uint64_t larger = filled[bin / 64] >> bin % 64;
        if (larger) return bins[bin + __builtin_ctzll(larger)];
    }
    return NULL;
}

/* Grows the memory until its last block is free and has `size` bytes. */
static Block *grow(size_t size) {
    Block *top = at(NULL, __builtin_wasm_memory_size(0) * PAGE);
    /* The program may have grown the memory itself, with sbrk. */
    int continues = end && at(end, HEADER) == top;
    Block *last = continues ? free_before(end) : NULL;
    if (last && last->size >= size) return last;
    size_t pages = (size - (last ? last->size : 0) + ALIGNMENT + PAGE - 1) / PAGE;
    if (__builtin_wasm_memory_grow(0, pages) == SIZE_MAX) return NULL;
    heap_bytes += pages * PAGE;
    Block *block = continues ? end : at(top, ALIGNMENT - HEADER);
    end = at(top, pages * PAGE - HEADER);
    end->size = USED;
    block->size = (uintptr_t)end - (uintptr_t)block;
    return release(block);
}

static void *fail(int error) {
    errno = error;
    return NULL;
}

void *malloc(size_t bytes) {
    if (bytes > MAX_BYTES) return fail(ENOMEM);
    size_t size = size_for(bytes);
    Block *block = find(size);
    if (!block) block = grow(size);
    if (!block && __manyhands_free_spare_memory) {
        __manyhands_free_spare_memory();
        return malloc(bytes);
    }
    if (!block) return fail(ENOMEM);
    remove_from_bin(block);
    return use(block, size);
}

void free(void *data) {
    if (data) release(block_of(data));
}

size_t malloc_usable_size(void *data) { return data ? size_of(block_of(data)) - HEADER : 0; }

void *realloc(void *data, size_t bytes) {
    if (!data || bytes > MAX_BYTES) return malloc(bytes);
    Block *block = block_of(data), *next = after(block);
    size_t size = size_for(bytes), has = size_of(block);
    if (size <= has) return use(block, size);
    /* The last block grows in place, so that a large array never exists twice. */
    if ((next == end || next == free_before(end)) && !find(size)) grow(size - has);
    if (!(next->size & USED) && has + next->size >= size) {
        remove_from_bin(next);
        block->size += next->size;
        return use(block, size);
    }
    void *moved = malloc(bytes);
    if (!moved) return NULL;
    memcpy(moved, data, has - HEADER);
    release(block);
    return moved;
}

void *reallocarray(void *data, size_t count, size_t each) {
    size_t bytes;
    return __builtin_mul_overflow(count, each, &bytes) ? fail(ENOMEM) : realloc(data, bytes);
}

void *calloc(size_t count, size_t each) {
    void *data = reallocarray(NULL, count, each);
    return data ? memset(data, 0, count * each) : NULL;
}

void *aligned_alloc(size_t alignment, size_t bytes) {
    if (__builtin_popcount(alignment) != 1) return fail(EINVAL);
    if (alignment <= ALIGNMENT || bytes > MAX_BYTES) return malloc(bytes);
    void *data = malloc(bytes + alignment);
    if (!data) return NULL;
    size_t gap = -(uintptr_t)data & (alignment - 1);
    Block *whole = block_of(data), *block = at(whole, gap);
    if (gap) {
        set_size(block, size_of(whole) - gap, USED);
        whole->size = gap;
        release(whole);
    }
    return use(block, size_for(bytes));
}

int posix_memalign(void **result, size_t alignment, size_t bytes) {
    if (alignment < sizeof(void *)) return EINVAL;
    void *data = aligned_alloc(alignment, bytes);
    if (!data) return errno;
    *result = data;
    return 0;
}

void *memalign(size_t alignment, size_t bytes) { return aligned_alloc(alignment, bytes); }
void *valloc(size_t bytes) { return aligned_alloc(PAGE, bytes); }

/* Counts the free blocks when it is asked, so that `malloc` and `free` count nothing. The other
 * fields of mallinfo(3) are 0: there are no fast bins or mappings, and memory cannot shrink. */
struct mallinfo2 __manyhands_heap_usage(void) {
    struct mallinfo2 usage = {.arena = heap_bytes};
    for (unsigned bin = 0; bin < BINS; bin++) {
        for (Block *block = bins[bin]; block; block = block->next) {
            usage.ordblks++;
            usage.fordblks += block->size;
        }
    }
    usage.uordblks = heap_bytes - usage.fordblks;
    return usage;
}
