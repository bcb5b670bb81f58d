/* glibc's wording for the errors that can occur in a task, where musl's differs. */

#include "runtime.h"
#include <stdio.h>
#include <string.h>

WEAK char *OWN(strerror)(int error) {
    switch (error) {
    case 0: return "Success";
    case EBUSY: return "Device or resource busy";
    case EDOM: return "Numerical argument out of domain";
    case EILSEQ: return "Invalid or incomplete multibyte or wide character";
    case EIO: return "Input/output error";
    case ELOOP: return "Too many levels of symbolic links";
    case EMFILE: return "Too many open files";
    case ENAMETOOLONG: return "File name too long";
    case ENOMEM: return "Cannot allocate memory";
    case ENOTSUP: return "Operation not supported";
    case ENOTTY: return "Inappropriate ioctl for device";
    case EOVERFLOW: return "Value too large for defined data type";
    case ERANGE: return "Numerical result out of range";
    case ESPIPE: return "Illegal seek";
    case ETIMEDOUT: return "Connection timed out";
    default: return strerror(error);
    }
}

WEAK void OWN(perror)(const char *subject) {
    const char *text = OWN(strerror)(errno);
    if (subject && *subject) fprintf(stderr, "%s: %s\n", subject, text);
    else fprintf(stderr, "%s\n", text);
}
