/* Our implementation of BOINC's API for applications. The calls have the meanings that they have
 * in api/boinc_api.cpp, lib/filesys.cpp and lib/diagnostics.cpp of BOINC's source, under a client
 * that never interrupts the application. All are weak, because applications replace some. */

#include "runtime.h"
#include "boinc/include/boinc/boinc_api.h"
#include "boinc/include/boinc/diagnostics.h"
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

WEAK volatile BOINC_STATUS boinc_status;
WEAK bool boinc_disable_timer_thread;

static double fraction_done;
static FUNC_PTR timer_callback;

/* The options choose who handles the client's requests to suspend or quit. None ever arrives. */
WEAK int boinc_init_options(BOINC_OPTIONS *) { return 0; }
WEAK int boinc_init(void) { return 0; }
WEAK int boinc_init_parallel(void) { return 0; }
WEAK int boinc_parse_init_data_file(void) { return 0; }
/* Applications that run without a client print more and write checkpoints all the time. */
WEAK int boinc_is_standalone(void) { return 0; }

WEAK int boinc_get_status(BOINC_STATUS *status) {
    *status = boinc_status;
    return 0;
}

WEAK int boinc_finish(int status) { exit(status); }

/* The flags ask for files with the standard streams and for reports of crashes. The host already
 * collects both. */
WEAK int boinc_init_diagnostics(int) { return 0; }
WEAK int boinc_finish_diag(void) { return 0; }
WEAK int boinc_install_signal_handlers(void) { return 0; }
WEAK int diagnostics_init(int, const char *, const char *) { return 0; }

/* These only inform the client, for its display and for credit. */
WEAK int boinc_report_app_status(double, double, double) { return 0; }
WEAK void boinc_ops_per_cpu_sec(double, double) {}
WEAK void boinc_ops_cumulative(double, double) {}
WEAK void boinc_set_credit_claim(double) {}
WEAK void boinc_web_graphics_url(char *) {}
WEAK void boinc_remote_desktop_addr(char *) {}

/* work_unit.c has already put each file under the name that the application expects. */
WEAK int boinc_resolve_filename(const char *name, char *path, int size) {
    if (!name) return ERR_NULL;
    return size > 0 && strlcpy(path, name, size) < (size_t)size ? 0 : ERR_BUFFER_OVERFLOW;
}

/* An interrupted task starts again from the beginning, so a checkpoint is never due, and no
 * section needs protection. */
WEAK int boinc_time_to_checkpoint(void) { return 0; }
WEAK int boinc_checkpoint_completed(void) { return 0; }
WEAK int boinc_set_min_checkpoint_period(int) { return 0; }
WEAK void boinc_begin_critical_section(void) {}
WEAK void boinc_end_critical_section(void) {}

WEAK int boinc_fraction_done(double fraction) {
    fraction_done = fraction;
    return 0;
}

WEAK double boinc_get_fraction_done(void) { return fraction_done; }

WEAK double boinc_worker_thread_cpu_time(void) {
    return (double)__manyhands_elapsed() / NANOSECONDS;
}

/* A task cannot exchange messages with a server. */
WEAK int boinc_send_trickle_up(char *, char *) { return ERR_NOT_IMPLEMENTED; }
WEAK int boinc_receive_trickle_down(char *, int) { return 0; }

WEAK void boinc_register_timer_callback(FUNC_PTR callback) { timer_callback = callback; }

/* BOINC calls the timer's callback once a second. Only sleeping takes that long here. */
void __manyhands_boinc_sleep(double seconds) {
    if (!(seconds > 0)) return;
    uint64_t now = __manyhands_elapsed(), end = now + (uint64_t)(seconds * NANOSECONDS);
    for (; now < end; now = __manyhands_elapsed()) {
        uint64_t tick = (now / NANOSECONDS + 1) * NANOSECONDS;
        bool is_due = timer_callback && !boinc_disable_timer_thread && tick <= end;
        uint64_t wait = (is_due ? tick : end) - now;
        nanosleep(&(struct timespec){wait / NANOSECONDS, wait % NANOSECONDS}, nullptr);
        if (is_due) timer_callback();
    }
}

WEAK FILE *boinc_fopen(const char *path, const char *mode) { return fopen(path, mode); }
WEAK int boinc_file_exists(const char *path) { return !stat(path, &(struct stat){}); }
WEAK int boinc_rmdir(const char *path) { return rmdir(path) ? ERR_RMDIR : 0; }

WEAK int boinc_mkdir(const char *path) {
    return is_dir(path) || !mkdir(path, 0777) ? 0 : ERR_MKDIR;
}

/* Makes the folders that lead from `folder` to `file`. */
WEAK int boinc_make_dirs(const char *folder, const char *file) {
    char path[MAXPATHLEN];
    if (snprintf(path, sizeof path, "%s/%s", folder, file) >= MAXPATHLEN)
        return ERR_BUFFER_OVERFLOW;
    for (char *slash = path + strlen(folder); (slash = strchr(slash + 1, '/')); *slash = '/') {
        *slash = 0;
        if (boinc_mkdir(path)) return ERR_MKDIR;
    }
    return 0;
}

WEAK void boinc_getcwd(char *path) { getcwd(path, MAXPATHLEN); }

WEAK void relative_to_absolute(const char *relative, char *path) {
    boinc_getcwd(path);
    if (*relative) strlcat(path, "/", MAXPATHLEN);
    strlcat(path, relative, MAXPATHLEN);
}

WEAK void boinc_path_to_dir(const char *file, char *path) {
    const char *slash = strrchr(file, '/');
    if (slash) sprintf(path, "%.*s", (int)(slash - file), file);
    else strcpy(path, ".");
}

WEAK FILE *boinc_temp_file(const char *folder, const char *prefix, char *path) {
    snprintf(path, MAXPATHLEN, "%s/%s_XXXXXX", folder, prefix);
    int file = mkstemp(path);
    return file < 0 ? nullptr : fdopen(file, "w");
}

WEAK int boinc_delete_file(const char *path) {
    return !unlink(path) || errno == ENOENT ? 0 : ERR_UNLINK;
}

WEAK int boinc_rename(const char *from, const char *to) {
    if (!rename(from, to)) return 0;
    return boinc_file_exists(from) ? ERR_RENAME : ERR_FILE_MISSING;
}

WEAK int boinc_truncate(const char *path, double size) {
    return truncate(path, size) ? ERR_TRUNCATE : 0;
}

WEAK int boinc_touch_file(const char *path) {
    if (boinc_file_exists(path)) return 0;
    FILE *file = fopen(path, "w");
    return file ? fclose(file) : -1;
}

WEAK int boinc_copy(const char *from, const char *to) {
    FILE *source = fopen(from, "r"), *copy = source ? fopen(to, "w") : nullptr;
    int error = copy ? 0 : ERR_FOPEN;
    char bytes[65536];
    while (!error && !feof(source)) {
        size_t length = fread(bytes, 1, sizeof bytes, source);
        if (ferror(source)) error = ERR_FREAD;
        else if (fwrite(bytes, 1, length, copy) != length) error = ERR_FWRITE;
    }
    if (source) fclose(source);
    if (copy && fclose(copy) && !error) error = ERR_FWRITE;
    return error;
}
