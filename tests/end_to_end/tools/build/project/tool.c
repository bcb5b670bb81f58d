/* Prints what its build has found out and generated. */

#include <stdio.h>
#include <zlib.h>

#include "config.h"
#include "words.h"

int twice(int);

int main(void) {
    printf("%s, long has %d bytes, %d", WORDS, LONG_BYTES, twice(21));
#ifdef HAVE_STRDUP
    printf(", strdup");
#endif
#ifdef HAVE_FORK
    printf(", fork");
#endif
#ifdef HAVE_POPEN
    printf(", popen");
#endif
    /* A call links although the check has failed. */
    if (popen("true", "r")) printf(", a child process");
#ifdef HAVE_NATIVE_LIBRARY
    printf(", a library of this machine");
#endif
    puts(crc32(0, (const Bytef *)"a", 1) == 0xe8b7be43 ? ", zlib" : "");
    return 0;
}
