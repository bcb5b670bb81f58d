/* Functions of `float` that glibc rounds almost always correctly. Those of zig differ from them in
 * up to one result of seven. The compiler calls them by these names, so renames.h cannot help. */

#include "runtime.h"
#include <math.h>

WEAK float expf(float x) { return exp(x); }
WEAK float logf(float x) { return log(x); }
WEAK float log2f(float x) { return log2(x); }
