/* lib/str_replace.h in BOINC's source declares what a C library may lack. Ours has all of it. */

#pragma once
#include <ctype.h>
#include <string.h>
#include <strings.h>

/* string.h hides these two under a strict -std. */
extern "C" size_t strlcpy(char *, const char *, size_t);
extern "C" size_t strlcat(char *, const char *, size_t);
