/* The release of BOINC whose interface these headers follow, as in version.h of its source. */

#pragma once

#define BOINC_MAJOR_VERSION 8
#define BOINC_MINOR_VERSION 3
#define BOINC_RELEASE 0
#define BOINC_VERSION_STRING "8.3.0"
