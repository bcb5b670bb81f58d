/* The printf family, with what glibc tolerates: formats that musl refuses without printing
 * anything, and sprintf onto its own argument. */

#include "runtime.h"
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_in(char sign, const char *signs) {
    while (*signs && *signs != sign) signs++;
    return *signs;
}

/* Finds the letter of the conversion that begins at `percent`. Returns whether musl knows it. */
static bool is_standard(const char *percent, const char **letter) {
    const char *at = percent + 1;
    while ((*at >= '0' && *at <= '9') || (*at < 'A' && is_in(*at, ".-+ #*$'"))) at++;
    const char *size = at;
    while (is_in(*at, "lhzjtLqZ")) at++;
    *letter = at;
    if (*at == '%') return at == percent + 1;
    if (is_in(*at, "duxXion")) return at == size || !is_in(*size, "LqZ");
    return is_in(*at, "sfgceEGFaApmCS");
}

/* Returns `format`, or a repaired copy that the caller frees. */
static const char *repaired(const char *format) {
    const char *at = format, *letter;
    for (; *at; at++) {
        if (*at != '%') continue;
        if (!is_standard(at, &letter)) break;
        at = letter;
    }
    char *copy = *at ? malloc(2 * strlen(format) + 1) : NULL, *out = copy;
    if (!copy) return format;
    for (at = format; *at; at++) {
        if (*at != '%') {
            *out++ = *at;
            continue;
        }
        if (is_standard(at, &letter)) {
            out = mempcpy(out, at, letter + 1 - at);
        } else if (!*letter) {
            break;
        } else if (is_in(*letter, "duxXion")) {
            for (; at <= letter; at++) {
                if (*at == 'L' || *at == 'q') out = stpcpy(out, "ll");
                else *out++ = *at == 'Z' ? 'z' : *at;
            }
        } else {
            /* An unknown conversion, as in "5%)", is printed as it stands. */
            out = stpcpy(out, "%%");
            if (*letter != '%') out = mempcpy(out, at + 1, letter - at);
        }
        at = letter;
    }
    *out = 0;
    return copy;
}

/* Defines the body of a function that passes its repaired `format` to `call` as `own`. */
#define REPAIRING(call)                         \
    const char *own = repaired(format);         \
    int length = call;                          \
    if (own != format) free((char *)own);       \
    return length

static int to_file(FILE *file, const char *format, va_list values) {
    REPAIRING(vfprintf(file, own, values));
}

static int to_array(char *text, size_t size, const char *format, va_list values) {
    REPAIRING(vsnprintf(text, size, own, values));
}

static int to_heap(char **text, const char *format, va_list values) {
    REPAIRING(vasprintf(text, own, values));
}

/* Writes to `text` only when all arguments have been read, as `text` may be one of them. */
static int to_own_argument(char *text, const char *format, va_list values) {
    char small[1024], *whole = small;
    va_list again;
    va_copy(again, values);
    int length = to_array(small, sizeof small, format, values);
    if (length >= (int)sizeof small) {
        whole = malloc(length + 1u);
        length = whole ? to_array(whole, length + 1u, format, again) : -1;
    }
    va_end(again);
    if (length >= 0) memcpy(text, whole, length + 1u);
    if (whole != small) free(whole);
    return length;
}

/* Defines `name` and its twin that takes a va_list. */
#define PAIR(name, call, ...)                                          \
    WEAK int OWN(v##name)(__VA_ARGS__, va_list values) { return call; } \
    WEAK int OWN(name)(__VA_ARGS__, ...) {                             \
        va_list values;                                                \
        va_start(values, format);                                      \
        int length = call;                                             \
        va_end(values);                                                \
        return length;                                                 \
    }

PAIR(printf, to_file(stdout, format, values), const char *format)
PAIR(fprintf, to_file(file, format, values), FILE *file, const char *format)
PAIR(sprintf, to_own_argument(text, format, values), char *text, const char *format)
PAIR(snprintf, to_array(text, size, format, values), char *text, size_t size, const char *format)
PAIR(asprintf, to_heap(text, format, values), char **text, const char *format)
