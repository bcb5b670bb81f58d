/* The flags and calls of lib/diagnostics.h in BOINC's source. */

#pragma once

enum {
    BOINC_DIAG_DUMPCALLSTACKENABLED = 1 << 0,
    BOINC_DIAG_HEAPCHECKENABLED = 1 << 1,
    BOINC_DIAG_MEMORYLEAKCHECKENABLED = 1 << 2,
    BOINC_DIAG_ARCHIVESTDERR = 1 << 3,
    BOINC_DIAG_ARCHIVESTDOUT = 1 << 4,
    BOINC_DIAG_REDIRECTSTDERR = 1 << 5,
    BOINC_DIAG_REDIRECTSTDOUT = 1 << 6,
    BOINC_DIAG_REDIRECTSTDERROVERWRITE = 1 << 7,
    BOINC_DIAG_REDIRECTSTDOUTOVERWRITE = 1 << 8,
    BOINC_DIAG_TRACETOSTDERR = 1 << 9,
    BOINC_DIAG_TRACETOSTDOUT = 1 << 10,
    BOINC_DIAG_DEFAULTS = BOINC_DIAG_DUMPCALLSTACKENABLED | BOINC_DIAG_REDIRECTSTDERR
};

#ifdef __cplusplus
extern "C" {
#endif
int boinc_init_diagnostics(int flags);
int boinc_finish_diag(void);
#ifdef __cplusplus
}
#endif
