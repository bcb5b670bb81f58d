/* BOINC's API, with the names and types of api/boinc_api.h in BOINC's source. runtime/boinc.c
 * defines the C functions. Calls that a task cannot serve, such as early uploads, are missing. */

#pragma once
#include "filesys.h"
#include <stdbool.h>

#ifdef __cplusplus
extern "C" {
#endif
typedef struct BOINC_OPTIONS {
    int normal_thread_priority, main_program, check_heartbeat, handle_process_control;
    int send_status_msgs, direct_process_action, multi_thread, multi_process;
} BOINC_OPTIONS;

typedef struct BOINC_STATUS {
    int no_heartbeat, suspended, quit_request, reread_init_data_file, abort_request;
    double working_set_size, max_working_set_size;
    int network_suspended;
} BOINC_STATUS;

typedef void (*FUNC_PTR)(void);

extern volatile BOINC_STATUS boinc_status;
extern bool boinc_disable_timer_thread;

int boinc_init(void);
int boinc_init_options(BOINC_OPTIONS *);
int boinc_init_parallel(void);
int boinc_parse_init_data_file(void);
int boinc_is_standalone(void);
int boinc_get_status(BOINC_STATUS *);
int boinc_finish(int status);
int boinc_resolve_filename(const char *name, char *path, int size);
int boinc_time_to_checkpoint(void);
int boinc_checkpoint_completed(void);
int boinc_set_min_checkpoint_period(int seconds);
void boinc_begin_critical_section(void);
void boinc_end_critical_section(void);
int boinc_fraction_done(double);
double boinc_get_fraction_done(void);
double boinc_worker_thread_cpu_time(void);
int boinc_send_trickle_up(char *variety, char *text);
int boinc_receive_trickle_down(char *name, int size);
void boinc_register_timer_callback(FUNC_PTR);
int boinc_report_app_status(double cpu_time, double checkpoint_cpu_time, double fraction_done);
void boinc_ops_per_cpu_sec(double floating, double integer);
void boinc_ops_cumulative(double floating, double integer);
void boinc_set_credit_claim(double credit);
void boinc_web_graphics_url(char *url);
void boinc_remote_desktop_addr(char *address);
#ifdef __cplusplus
}

/* BOINC's header brings these too, through hostinfo.h and prefs.h. */
#include "app_ipc.h"
#include "mfile.h"
#include "str_util.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <string>
#include <time.h>
#include <unistd.h>
#include <vector>

inline int boinc_get_init_data(APP_INIT_DATA &data) {
    data.clear();
    data.project_dir[0] = data.boinc_dir[0] = '.';
    data.fraction_done_end = data.ncpus = data.host_info.p_ncpus = 1;
    data.checkpoint_period = DEFAULT_CHECKPOINT_PERIOD;
    return 0;
}

inline int boinc_get_init_data_p(APP_INIT_DATA *data) { return boinc_get_init_data(*data); }

inline void boinc_options_defaults(BOINC_OPTIONS &options) {
    options = BOINC_OPTIONS();
    options.main_program = options.check_heartbeat = options.handle_process_control = 1;
    options.send_status_msgs = options.direct_process_action = 1;
}

inline int boinc_resolve_filename_s(const char *name, std::string &path) {
    char resolved[MAXPATHLEN];
    int error = boinc_resolve_filename(name, resolved, sizeof resolved);
    if (!error) path = resolved;
    return error;
}

inline double boinc_elapsed_time() { return boinc_worker_thread_cpu_time(); }

inline int boinc_wu_cpu_time(double &seconds) {
    seconds = boinc_worker_thread_cpu_time();
    return 0;
}

inline int boinc_report_app_status_aux(double, double, double, int, double, double, double) {
    return 0;
}

inline char *boinc_msg_prefix(char *prefix, int size) {
    char date[32];
    time_t now = time(NULL);
    strftime(date, sizeof date, "%F %T", gmtime(&now));
    snprintf(prefix, size, "%s (%d):", date, getpid());
    return prefix;
}

inline int boinc_finish_message(int status, const char *message, bool /* is_notice */) {
    if (message) fprintf(stderr, "%s\n", message);
    return boinc_finish(status);
}

/* A second start would take the same course, so the task fails. */
inline int boinc_temporary_exit(int /* delay */, const char *reason = NULL, bool = false) {
    if (reason) fprintf(stderr, "%s\n", reason);
    fputs("boinc_temporary_exit: a task cannot continue later\n", stderr);
    return boinc_finish(1);
}
#endif
