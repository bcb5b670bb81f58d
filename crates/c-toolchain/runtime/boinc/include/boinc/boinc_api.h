/* The common calls of BOINC's API, with the names and types of api/boinc_api.h and lib/app_ipc.h
 * in BOINC's source. runtime/boinc.c defines the C functions. Other calls do not compile. */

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
#ifdef __cplusplus
}

#include <stdlib.h>
#include <string.h>
#include <string>
#include <time.h>
#include <unistd.h>
#include <vector>

struct HOST_INFO {
    int p_ncpus;
};

/* All volunteers must compute the same result, so nothing here describes a user or a machine. */
struct APP_INIT_DATA {
    int major_version, minor_version, release, app_version, userid, teamid, hostid, slot;
    char app_name[256], plan_class[256], user_name[256], team_name[256];
    char wu_name[256], result_name[256], project_dir[256], boinc_dir[256];
    char *project_preferences;
    double user_total_credit, user_expavg_credit, host_total_credit, host_expavg_credit;
    double wu_cpu_time, starting_elapsed_time, fraction_done_start, fraction_done_end, ncpus;
    HOST_INFO host_info;
};

inline int boinc_get_init_data(APP_INIT_DATA &data) {
    data = APP_INIT_DATA();
    data.project_dir[0] = data.boinc_dir[0] = '.';
    data.fraction_done_end = data.ncpus = data.host_info.p_ncpus = 1;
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
