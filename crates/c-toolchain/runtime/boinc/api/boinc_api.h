/* Every program can include this name. The other headers have names that many projects use for
 * their own files, so the compiler searches their folder only on request (`boinc.rs`). */

#include "../include/boinc/boinc_api.h"
