/* WASI has no working directory, and wasi-libc begins in "/". A program that runs during a build
 * gets the build's directory in PWD. Tasks have no variables, so nothing changes for them. */

#include "runtime.h"
#include <stdlib.h>
#include <unistd.h>

/* The first priority that is open to programs, so that their constructors can read files. */
__attribute__((constructor(101))) static void enter_working_directory(void) {
    const char *directory = getenv("PWD");
    __manyhands_is_in_build = directory;
    if (directory && chdir(directory) != 0) abort();
}
