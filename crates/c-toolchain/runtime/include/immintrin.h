/* The intrinsics of SSE, which SIMDe turns into those of WebAssembly. This file also stands for
 * xmmintrin.h, emmintrin.h and the like. */

#pragma once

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

/* SIMDe 0.7.4 computes these lane by lane, in up to 90 instructions or in a loop. Their meaning is
 * that of the Intel Intrinsics Guide. */
#ifdef SIMDE_WASM_SIMD128_NATIVE
#undef _mm_movemask_epi8
#define _mm_movemask_epi8(a) ((int)wasm_i8x16_bitmask(a))
#undef _mm_movemask_ps
#define _mm_movemask_ps(a) ((int)wasm_i32x4_bitmask(a))
#undef _mm_movemask_pd
#define _mm_movemask_pd(a) ((int)wasm_i64x2_bitmask(a))
#undef _mm_madd_epi16
#define _mm_madd_epi16(a, b) wasm_i32x4_dot_i16x8(a, b)

/* x86 gives 0 only for an index with the highest bit, and WebAssembly for any above 15. */
#undef _mm_shuffle_epi8
SIMDE_FUNCTION_ATTRIBUTES __m128i _mm_shuffle_epi8(__m128i a, __m128i indices) {
    return wasm_i8x16_swizzle(a, wasm_v128_and(indices, wasm_u8x16_splat(0x8f)));
}

#undef _mm_alignr_epi8
SIMDE_FUNCTION_ATTRIBUTES __m128i _mm_alignr_epi8(__m128i high, __m128i low, int count) {
    __m128i lanes = wasm_u8x16_make(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
    __m128i in_low = wasm_u8x16_add_sat(lanes, wasm_u8x16_splat((uint8_t)count));
    __m128i in_high = wasm_i8x16_sub(in_low, wasm_u8x16_splat(16));
    return wasm_v128_or(wasm_i8x16_swizzle(low, in_low), wasm_i8x16_swizzle(high, in_high));
}

#undef _mm_sad_epu8
SIMDE_FUNCTION_ATTRIBUTES __m128i _mm_sad_epu8(__m128i a, __m128i b) {
    __m128i distances = wasm_v128_or(wasm_u8x16_sub_sat(a, b), wasm_u8x16_sub_sat(b, a));
    __m128i sums = wasm_u32x4_extadd_pairwise_u16x8(wasm_u16x8_extadd_pairwise_u8x16(distances));
    return wasm_u64x2_shr(wasm_i32x4_add(sums, wasm_i64x2_shl(sums, 32)), 32);
}

/* The bytes of `a` are unsigned and those of `b` signed, so each product fits into 16 bits. */
#undef _mm_maddubs_epi16
SIMDE_FUNCTION_ATTRIBUTES __m128i _mm_maddubs_epi16(__m128i a, __m128i b) {
    __m128i even_of_a = wasm_v128_and(a, wasm_u16x8_splat(255));
    __m128i even_of_b = wasm_i16x8_shr(wasm_i16x8_shl(b, 8), 8);
    __m128i odd = wasm_i16x8_mul(wasm_u16x8_shr(a, 8), wasm_i16x8_shr(b, 8));
    return wasm_i16x8_add_sat(wasm_i16x8_mul(even_of_a, even_of_b), odd);
}
#endif

#pragma pop_macro("__SSE__")
#pragma pop_macro("__SSE2__")
#pragma pop_macro("__SSE3__")
#pragma pop_macro("__SSSE3__")
#pragma pop_macro("__SSE4_1__")
#pragma pop_macro("__SSE4_2__")
