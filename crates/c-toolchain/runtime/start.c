/* Starts a `main` with three parameters. The compiler renames the other kinds, and libc calls
 * only those (sources/__main_void.c). */

#include "runtime.h"
#include <unistd.h>

int main_with_environment(int, char **, char **) __asm__("main");

WEAK int __main_argc_argv(int count, char **arguments) {
    /* A direct call would make the linker complain about the type of `main(void)`. */
    int (*volatile start)(int, char **, char **) = main_with_environment;
    char **__wasilibc_get_environ(void);
    return start(count, arguments, __wasilibc_get_environ());
}
