/* Calls for files, as in lib/filesys.h of BOINC's source. */

#pragma once
#include "error_numbers.h"
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

#ifdef __cplusplus
extern "C" {
#endif
FILE *boinc_fopen(const char *path, const char *mode);
int boinc_file_exists(const char *path);
int boinc_touch_file(const char *path);
int boinc_delete_file(const char *path);
int boinc_copy(const char *from, const char *to);
int boinc_rename(const char *from, const char *to);
int boinc_truncate(const char *path, double size);
int boinc_mkdir(const char *path);
int boinc_rmdir(const char *path);
#ifdef __cplusplus
}
#endif

/* Unlike BOINC's, these two follow links, because the work unit and the job's files are links. */
static __inline int is_file(const char *path) {
    struct stat status;
    return !stat(path, &status) && S_ISREG(status.st_mode);
}

static __inline int is_dir(const char *path) {
    struct stat status;
    return !stat(path, &status) && S_ISDIR(status.st_mode);
}

#ifdef __cplusplus
inline int file_size(const char *path, double &size) {
    struct stat status;
    if (stat(path, &status)) return ERR_NOT_FOUND;
    size = static_cast<double>(status.st_size);
    return 0;
}
#endif
