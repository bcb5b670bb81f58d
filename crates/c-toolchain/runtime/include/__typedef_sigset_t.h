/* Replaces the header of wasi-libc, whose set has room for only eight signals. */

#pragma once

typedef unsigned long long sigset_t;
