/* The errors that our calls return, and a few that applications return themselves. The numbers
 * are those of lib/error_numbers.h in BOINC's source, because they become exit codes. */

#pragma once

#define BOINC_SUCCESS 0
#define ERR_MALLOC (-101)
#define ERR_READ (-102)
#define ERR_WRITE (-103)
#define ERR_FREAD (-104)
#define ERR_FWRITE (-105)
#define ERR_FOPEN (-108)
#define ERR_RENAME (-109)
#define ERR_UNLINK (-110)
#define ERR_NULL (-116)
#define ERR_BUFFER_OVERFLOW (-118)
#define ERR_OPEN (-121)
#define ERR_NOT_IMPLEMENTED (-150)
#define ERR_NOT_FOUND (-161)
#define ERR_FILE_MISSING (-163)
#define ERR_MKDIR (-192)
#define ERR_FFLUSH (-216)
#define ERR_TRUNCATE (-218)
#define ERR_RMDIR (-227)
