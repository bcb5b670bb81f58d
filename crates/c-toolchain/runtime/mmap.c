/* Mappings, which are copies in the heap. A shared one is written back to its file when the file
 * is read, on msync and munmap, and at exit. */

#include "runtime.h"
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAGE = 65536 };

typedef struct Mapping {
    char *block, *start, *end; /* munmap may move `start` and `end` inwards */
    int file;                  /* our own descriptor if it is shared, or -1 */
    bool is_writable;
    ino_t inode;
    off_t offset; /* of `block` in the file */
    struct Mapping *next;
} Mapping;

static Mapping *mappings;
/* Whether the reads and writes in progress are our own. */
static bool is_copying;

static int load(int file, char *into, size_t length, off_t offset) {
    is_copying = true;
    ssize_t done = 1;
    for (; length && done > 0; into += done, offset += done, length -= done)
        done = pread(file, into, length, offset);
    is_copying = false;
    return done < 0 ? -1 : 0;
}

/* Copies a range of the file, as far as both the mapping and the file have it. */
static int copy(Mapping *mapping, off_t from, off_t to, bool is_from_file) {
    struct stat file;
    if (mapping->file < 0 || !(is_from_file || mapping->is_writable)) return 0;
    if (fstat(mapping->file, &file)) return -1;
    off_t first = mapping->offset + (mapping->start - mapping->block);
    off_t last = mapping->offset + (mapping->end - mapping->block);
    if (from < first) from = first;
    if (to > last) to = last;
    if (to > file.st_size) to = file.st_size;
    if (from >= to) return 0;
    char *memory = mapping->block + (from - mapping->offset);
    if (is_from_file) return load(mapping->file, memory, to - from, from);
    is_copying = true;
    ssize_t done = pwrite(mapping->file, memory, to - from, from);
    is_copying = false;
    return done < 0 ? -1 : 0;
}

static int store(Mapping *mapping, char *start, char *end) {
    off_t offset = mapping->offset;
    return copy(mapping, offset + (start - mapping->block), offset + (end - mapping->block), false);
}

static void on_transfer(int descriptor, off_t offset, size_t length, bool is_write) {
    struct stat file;
    if (is_copying || !mappings || fstat(descriptor, &file) || !S_ISREG(file.st_mode)) return;
    if (offset < 0) offset = lseek(descriptor, 0, SEEK_CUR) - (is_write ? length : 0);
    for (Mapping *one = mappings; one; one = one->next)
        if (one->inode == file.st_ino) copy(one, offset, offset + length, is_write);
}

/* Runs after the program's own destructors. */
__attribute__((destructor(101))) static void store_all(void) {
    for (Mapping *one = mappings; one; one = one->next) store(one, one->start, one->end);
}

static void *refuse(int error) {
    errno = error;
    return MAP_FAILED;
}

WEAK void *OWN(mmap)(void *, size_t length, int protection, int flags, int file, off_t offset) {
    bool has_file = !(flags & MAP_ANONYMOUS), is_shared = has_file && flags & MAP_SHARED;
    if (!length || offset < 0 || !(flags & MAP_TYPE)) return refuse(EINVAL);
    if (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE) || protection & PROT_EXEC) return refuse(ENOTSUP);
    struct stat status = {};
    if (has_file) {
        if (fstat(file, &status)) return MAP_FAILED;
        if (!S_ISREG(status.st_mode) && !S_ISCHR(status.st_mode)) return refuse(ENODEV);
        int needed = is_shared && protection & PROT_WRITE ? O_RDWR : O_RDONLY;
        if ((fcntl(file, F_GETFL) & needed) != needed) return refuse(EACCES);
        on_transfer(file, offset, length, false);
    }
    /* Programs rely on the zeros that fill the last page of Linux, which has 4 KiB. */
    size_t size = (length + 4095) & -4096;
    Mapping *mapping = size ? malloc(sizeof *mapping) : NULL;
    char *block = mapping ? aligned_alloc(PAGE, size) : NULL;
    int own = -1;
    if (block) memset(block, 0, size);
    if (!block || (has_file && load(file, block, size, offset)) ||
        (is_shared && (own = OWN(dup)(file)) < 0)) {
        free(block);
        free(mapping);
        return refuse(block ? errno : ENOMEM);
    }
    *mapping = (Mapping){block,         block,  block + size, own, protection & PROT_WRITE,
                         status.st_ino, offset, mappings};
    mappings = mapping;
    if (is_shared) __manyhands_on_transfer = on_transfer;
    return block;
}

WEAK int msync(void *address, size_t length, int) {
    char *start = address, *end = start + length;
    bool is_mapped = false;
    for (Mapping *one = mappings; one; one = one->next) {
        if (start >= one->end || end < one->start) continue;
        is_mapped = true;
        if (store(one, start, end)) return -1;
    }
    return is_mapped ? 0 : fail(ENOMEM);
}

/* The memory is freed once all of a mapping is gone. */
WEAK int OWN(munmap)(void *address, size_t length) {
    if (!length || (uintptr_t)address % 4096) return fail(EINVAL);
    char *start = address, *end = start + ((length + 4095) & -4096);
    for (Mapping **link = &mappings, *one; (one = *link);) {
        if (start < one->end && end > one->start) {
            if (store(one, start, end)) return -1;
            if (start <= one->start) one->start = end;
            else if (end >= one->end) one->end = start;
        }
        if (one->start < one->end) {
            link = &one->next;
            continue;
        }
        *link = one->next;
        if (one->file >= 0) close(one->file);
        free(one->block);
        free(one);
    }
    return 0;
}

/* Advice may be ignored, but Linux empties anonymous pages that are not needed. */
WEAK int madvise(void *, size_t, int advice) {
    return advice == MADV_DONTNEED || advice == MADV_REMOVE ? fail(EINVAL) : 0;
}

WEAK int posix_madvise(void *, size_t, int) { return 0; }
