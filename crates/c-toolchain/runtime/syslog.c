/* The system's log, which is the task's standard error. */

#include "runtime.h"
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

WEAK void openlog(const char *, int, int) {}
WEAK void closelog(void) {}

WEAK void vsyslog(int, const char *format, va_list values) {
    vfprintf(stderr, format, values);
    if (!*format || format[strlen(format) - 1] != '\n') fputc('\n', stderr);
}

WEAK void syslog(int priority, const char *format, ...) {
    va_list values;
    va_start(values, format);
    vsyslog(priority, format, values);
    va_end(values);
}
