/* The part of zlib with which tools read files. As zlib does, it passes on a file that is not
 * compressed. For all of zlib, add its sources and its folder (-I) to the build. */

#pragma once
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define Z_OK 0
#define Z_ERRNO (-1)
#define Z_NULL 0

typedef FILE *gzFile;

static __inline gzFile gz_plain(FILE *file, const char *mode) {
    /* A gzip file begins with the byte 0x1f (RFC 1952, section 2.3.1). */
    if (file && (!strchr(mode, 'r') || ungetc(getc(file), file) == 0x1f)) {
        fputs("this build neither reads nor writes gzip: unpack the file, "
              "or add the sources of zlib to `manyhands program build`\n", stderr);
        abort();
    }
    return file;
}

static __inline gzFile gzopen(const char *path, const char *mode) {
    return gz_plain(fopen(path, mode), mode);
}

static __inline gzFile gzdopen(int descriptor, const char *mode) {
    return gz_plain(fdopen(descriptor, mode), mode);
}

static __inline int gzread(gzFile file, void *into, unsigned length) {
    int count = (int)fread(into, 1, length, file);
    return ferror(file) ? Z_ERRNO : count;
}

static __inline char *gzgets(gzFile file, char *into, int size) { return fgets(into, size, file); }
static __inline int gzgetc(gzFile file) { return getc(file); }
static __inline int gzungetc(int byte, gzFile file) { return ungetc(byte, file); }
static __inline int gzeof(gzFile file) { return feof(file); }
static __inline int gzrewind(gzFile file) { return fseek(file, 0, SEEK_SET); }
static __inline int gzclose(gzFile file) { return fclose(file); }
