/* The flags and calls of lib/diagnostics.h in BOINC's source. */

#pragma once
#include <assert.h>
#include <signal.h>
#include <stdio.h>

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
    BOINC_DIAG_HEAPCHECKEVERYALLOC = 1 << 11,
    BOINC_DIAG_BOINCAPPLICATION = 1 << 12,
    BOINC_DIAG_PERUSERLOGFILES = 1 << 13,
    BOINC_DIAG_DEFAULTS = BOINC_DIAG_DUMPCALLSTACKENABLED | BOINC_DIAG_HEAPCHECKENABLED |
                          BOINC_DIAG_MEMORYLEAKCHECKENABLED | BOINC_DIAG_REDIRECTSTDERR |
                          BOINC_DIAG_TRACETOSTDERR
};

#ifdef _DEBUG
#define BOINCASSERT assert
#define BOINCTRACE(...) fprintf(stderr, __VA_ARGS__)
#else
#define BOINCASSERT(condition)
#define BOINCTRACE(...)
#endif

#ifdef __cplusplus
extern "C" {
#endif
int boinc_init_diagnostics(int flags);
int boinc_finish_diag(void);
int boinc_install_signal_handlers(void);
int diagnostics_init(int flags, const char *stdout_prefix, const char *stderr_prefix);
#ifdef __cplusplus
}
#endif
