/* The output file of lib/mfile.h in BOINC's source. Its bytes reach the file only on `flush` and
 * `close`, so that the file matches the last checkpoint. */

#pragma once
#include "filesys.h"
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <string>

class MFILE {
public:
    MFILE() : file(NULL) {}

    int open(const char *path, const char *mode) {
        file = boinc_fopen(path, mode);
        return file ? 0 : ERR_FOPEN;
    }

    size_t write(const void *items, size_t size, size_t count) {
        pending.append(static_cast<const char *>(items), size * count);
        return count;
    }

    int _putchar(char letter) {
        pending += letter;
        return letter;
    }

    int puts(const char *text) { return printf("%s", text); }

    int vprintf(const char *format, va_list arguments) {
        va_list again;
        __builtin_va_copy(again, arguments);
        int length = vsnprintf(NULL, 0, format, again);
        va_end(again);
        if (length <= 0) return length;
        size_t start = pending.size();
        pending.resize(start + length);
        return vsnprintf(&pending[start], length + 1, format, arguments);
    }

    __attribute__((format(__printf__, 2, 3))) int printf(const char *format, ...) {
        va_list arguments;
        va_start(arguments, format);
        int length = vprintf(format, arguments);
        va_end(arguments);
        return length;
    }

    int flush() {
        bool is_written = file && fwrite(pending.data(), 1, pending.size(), file) == pending.size();
        pending.clear();
        if (!is_written) return ERR_FWRITE;
        return fflush(file) ? ERR_FFLUSH : 0;
    }

    int close() {
        if (!file) return 0;
        int error = flush();
        fclose(file);
        file = NULL;
        return error;
    }

    long tell() const { return file ? ftell(file) : -1; }

    /* Takes the bytes that are not flushed yet. The caller frees them. */
    void get_buf(char *&bytes, int &length) {
        bytes = static_cast<char *>(malloc(pending.size() + 1));
        if (!bytes) abort();
        memcpy(bytes, pending.c_str(), pending.size() + 1);
        length = static_cast<int>(pending.size());
        pending.clear();
    }

private:
    FILE *file;
    std::string pending;
};
