/* Calls for files, as in lib/filesys.h of BOINC's source. */

#pragma once
#include "error_numbers.h"
#include <dirent.h>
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
int boinc_make_dirs(const char *folder, const char *file);
/* The last parameter of these receives a path, and has room for MAXPATHLEN bytes. */
void boinc_getcwd(char *path);
void relative_to_absolute(const char *relative, char *path);
void boinc_path_to_dir(const char *file, char *path);
FILE *boinc_temp_file(const char *folder, const char *prefix, char *path);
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

static __inline int is_file_follow_symlinks(const char *path) { return is_file(path); }
static __inline int is_dir_follow_symlinks(const char *path) { return is_dir(path); }

#ifdef __cplusplus
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <string>

inline bool is_path_absolute(const std::string path) { return path.c_str()[0] == '/'; }

inline int file_size(const char *path, double &size) {
    struct stat status;
    if (stat(path, &status)) return ERR_NOT_FOUND;
    size = static_cast<double>(status.st_size);
    return 0;
}

/* Reads at most `limit` bytes, unless that is 0. With `tail`, they are the last ones. */
inline int read_file_malloc(const char *path, char *&text, size_t limit = 0, bool tail = false) {
    struct stat status;
    if (stat(path, &status)) return ERR_NOT_FOUND;
    FILE *file = fopen(path, "r");
    if (!file) return ERR_FOPEN;

    size_t length = static_cast<size_t>(status.st_size);
    if (limit && limit < length) {
        if (tail) fseek(file, static_cast<long>(length - limit), SEEK_SET);
        length = limit;
    }
    text = static_cast<char *>(calloc(length + 1, 1));
    int error = text ? 0 : ERR_MALLOC;
    if (text && fread(text, 1, length, file) != length) error = ERR_FREAD;
    fclose(file);
    return error;
}

/* The text ends at the file's first zero byte, as in BOINC. */
inline int read_file_string(const char *path, std::string &text, size_t limit = 0,
                            bool tail = false) {
    char *bytes = NULL;
    int error = read_file_malloc(path, bytes, limit, tail);
    text = error ? "" : bytes;
    free(bytes);
    return error;
}

typedef DIR *DIRREF;

inline DIRREF dir_open(const char *path) { return opendir(path); }

inline void dir_close(DIRREF folder) {
    if (folder) closedir(folder);
}

/* Finds the next name other than `.` and `..`. */
inline int dir_scan(std::string &name, DIRREF folder) {
    errno = 0;
    while (const dirent *entry = readdir(folder)) {
        if (!strcmp(entry->d_name, ".") || !strcmp(entry->d_name, "..")) continue;
        name = entry->d_name;
        return 0;
    }
    return errno ? ERR_READDIR : ERR_NOT_FOUND;
}

inline int dir_scan(char *name, DIRREF folder, int size) {
    std::string found;
    int error = dir_scan(found, folder);
    if (!error && name) snprintf(name, size, "%s", found.c_str());
    return error;
}

/* Lists the names that do not begin with a dot. */
class DirScanner {
public:
    DirScanner(const std::string &path) : folder(dir_open(path.c_str())) {}
    ~DirScanner() { dir_close(folder); }

    bool scan(std::string &name) {
        for (std::string found; folder && !dir_scan(found, folder);) {
            if (found[0] == '.') continue;
            name = found;
            return true;
        }
        return false;
    }

private:
    DIRREF folder;
};

inline bool is_dir_empty(const char *path) {
    DIRREF folder = dir_open(path);
    bool has_entry = folder && !dir_scan(NULL, folder, 0);
    dir_close(folder);
    return !has_entry;
}

inline int dir_size(const char *path, double &size, bool recurse = true) {
    size = 0;
    DIRREF folder = dir_open(path);
    if (!folder) return ERR_OPENDIR;
    for (std::string name; !dir_scan(name, folder);) {
        std::string entry = path + ("/" + name);
        double bytes = 0;
        if (!is_dir(entry.c_str())) file_size(entry.c_str(), bytes);
        else if (recurse) dir_size(entry.c_str(), bytes);
        size += bytes;
    }
    dir_close(folder);
    return 0;
}

/* A link is deleted, and its target stays. */
inline int clean_out_dir(const char *path) {
    DIRREF folder = dir_open(path);
    int error = 0;
    for (std::string name; folder && !error && !dir_scan(name, folder);) {
        std::string entry = path + ("/" + name);
        if (!boinc_delete_file(entry.c_str())) continue;
        if (clean_out_dir(entry.c_str()) || boinc_rmdir(entry.c_str())) error = ERR_UNLINK;
    }
    dir_close(folder);
    return error;
}

/* A task is one process, so nobody else can hold the lock. */
struct FILE_LOCK {
    bool locked;

    FILE_LOCK() : locked(false) {}

    int lock(const char *path) {
        locked = !boinc_touch_file(path);
        return locked ? 0 : ERR_OPEN;
    }

    int unlock(const char *path) {
        boinc_delete_file(path);
        locked = false;
        return 0;
    }
};
#endif
