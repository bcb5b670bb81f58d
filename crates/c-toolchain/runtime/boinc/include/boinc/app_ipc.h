/* What an application learns about its task, as in lib/app_ipc.h and lib/hostinfo.h of BOINC's
 * source. All volunteers must compute the same result, so nothing describes a user or a machine.
 * Fields are missing where any value would mislead, as for the deadline or the size of memory. */

#pragma once
#include "filesys.h"
#include <string.h>
#include <string>
#include <vector>

#define DEFAULT_CHECKPOINT_PERIOD 300

struct HOST_INFO {
    int p_ncpus;
};

struct APP_INIT_DATA {
    int major_version, minor_version, release, app_version, userid, teamid, hostid, slot;
    char app_name[256], plan_class[256], user_name[256], team_name[256];
    char authenticator[256], acct_mgr_url[256];
    char wu_name[256], result_name[256], project_dir[256], boinc_dir[256];
    char *project_preferences;
    double user_total_credit, user_expavg_credit, host_total_credit, host_expavg_credit;
    double wu_cpu_time, starting_elapsed_time, fraction_done_start, fraction_done_end, ncpus;
    double checkpoint_period;
    /* Always 0, as when BOINC has no estimate. */
    double rsc_fpops_est;
    char gpu_type[64];
    int gpu_device_num, gpu_opencl_dev_index;
    double gpu_usage;
    HOST_INFO host_info;

    APP_INIT_DATA() { clear(); }

    void clear() {
        memset(static_cast<void *>(this), 0, sizeof *this);
        /* What client/app_start.cpp passes to an application without a GPU. */
        gpu_device_num = gpu_opencl_dev_index = -1;
    }
};
