/* The intrinsics of SSE, which SIMDe turns into those of WebAssembly. This file also stands for
 * xmmintrin.h, emmintrin.h and the like. */

#ifndef MANYHANDS_SIMDE
#error SSE needs the headers of SIMDe (Debian: apt-get install libsimde-dev; brew or conda: simde)
#endif

/* With these macros SIMDe would take the processor for an x86 (simde-arch.h). */
#pragma push_macro("__SSE__")
#undef __SSE__
#pragma push_macro("__SSE2__")
#undef __SSE2__
#pragma push_macro("__SSE3__")
#undef __SSE3__
#pragma push_macro("__SSSE3__")
#undef __SSSE3__
#pragma push_macro("__SSE4_1__")
#undef __SSE4_1__
#pragma push_macro("__SSE4_2__")
#undef __SSE4_2__

#define SIMDE_ENABLE_NATIVE_ALIASES 1
#include MANYHANDS_SIMDE

/* SIMDe 0.7.4 extends the sign of the byte, which x86 does not. */
#undef _mm_extract_epi8
#define _mm_extract_epi8(a, index) (simde_mm_extract_epi8(a, index) & 255)

#pragma pop_macro("__SSE__")
#pragma pop_macro("__SSE2__")
#pragma pop_macro("__SSE3__")
#pragma pop_macro("__SSSE3__")
#pragma pop_macro("__SSE4_1__")
#pragma pop_macro("__SSE4_2__")
