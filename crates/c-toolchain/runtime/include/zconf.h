/* What zlib's own `configure` would set. It makes offsets 64 bits wide in zlib and its users. */

#pragma once
#define Z_HAVE_UNISTD_H
#define Z_HAVE_STDARG_H
#include "../zlib/zconf.h"
