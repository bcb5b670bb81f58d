/* getopt that also finds options after other arguments, as glibc's does. */

#include "runtime.h"
#include <getopt.h>

/* musl's getopt_long reorders the arguments, also without long options (misc/getopt_long.c). */
WEAK int OWN(getopt)(int count, char *const *arguments, const char *options) {
    return getopt_long(count, arguments, options, nullptr, nullptr);
}
