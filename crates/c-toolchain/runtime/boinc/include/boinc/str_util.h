/* The macros of lib/str_util.h in BOINC's source, which copy into an array. */

#pragma once
#include <string.h>
#include <string>
#include <vector>

/* string.h hides these two under a strict -std. */
extern "C" size_t strlcpy(char *, const char *, size_t);
extern "C" size_t strlcat(char *, const char *, size_t);

#define safe_strcpy(array, text) strlcpy((array), (text), sizeof(array))
#define safe_strcat(array, text) strlcat((array), (text), sizeof(array))
