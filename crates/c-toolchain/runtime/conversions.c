/* Conversions of characters and numbers, where zig's differ from glibc's. */

#include "runtime.h"
#include <stdlib.h>

/* zig turns EOF into 255, so that a loop over `tolower(getc(file))` never ends. glibc makes other
 * negative characters unsigned. */
static int unchanged(int sign) { return sign >= -128 && sign < -1 ? sign + 256 : sign; }
WEAK int OWN(tolower)(int sign) { return sign >= 'A' && sign <= 'Z' ? sign + 32 : unchanged(sign); }
WEAK int OWN(toupper)(int sign) { return sign >= 'a' && sign <= 'z' ? sign - 32 : unchanged(sign); }

/* A number that is too large, such as a seed, keeps its low bits. */
WEAK int OWN(atoi)(const char *text) { return strtoll(text, nullptr, 10); }

/* glibc leaves errno alone if the text is not a number. */
#define KEEPING_ERRNO(Type, name)                       \
    WEAK Type OWN(name)(const char *text, char **end) { \
        int before = errno;                             \
        Type number = name(text, end);                  \
        if (errno == EINVAL) errno = before;            \
        return number;                                  \
    }

KEEPING_ERRNO(double, strtod)
KEEPING_ERRNO(float, strtof)
