/* Comes before every source of a program, and sends calls of these functions to our versions.
 * Under their usual names, the linker would prefer zig's versions or clash with a program's own. */

#ifndef __ASSEMBLER__
#pragma redefine_extname asprintf __manyhands_asprintf
#pragma redefine_extname atoi __manyhands_atoi
#pragma redefine_extname clock __manyhands_clock
#pragma redefine_extname fprintf __manyhands_fprintf
#pragma redefine_extname getopt __manyhands_getopt
#pragma redefine_extname getrusage __manyhands_getrusage
#pragma redefine_extname initstate __manyhands_initstate
#pragma redefine_extname mmap __manyhands_mmap
#pragma redefine_extname munmap __manyhands_munmap
#pragma redefine_extname perror __manyhands_perror
#pragma redefine_extname printf __manyhands_printf
#pragma redefine_extname pthread_cond_wait __manyhands_pthread_cond_wait
#pragma redefine_extname qsort __manyhands_qsort
#pragma redefine_extname qsort_r __manyhands_qsort_r
#pragma redefine_extname raise __manyhands_raise
#pragma redefine_extname rand __manyhands_rand
#pragma redefine_extname rand_r __manyhands_rand_r
#pragma redefine_extname random __manyhands_random
#pragma redefine_extname setstate __manyhands_setstate
#pragma redefine_extname signal __manyhands_signal
#pragma redefine_extname snprintf __manyhands_snprintf
#pragma redefine_extname sprintf __manyhands_sprintf
#pragma redefine_extname srand __manyhands_srand
#pragma redefine_extname srand48 __manyhands_srand48
#pragma redefine_extname srandom __manyhands_srandom
#pragma redefine_extname strerror __manyhands_strerror
#pragma redefine_extname strtod __manyhands_strtod
#pragma redefine_extname strtof __manyhands_strtof
#pragma redefine_extname times __manyhands_times
#pragma redefine_extname tolower __manyhands_tolower
#pragma redefine_extname toupper __manyhands_toupper
#pragma redefine_extname vasprintf __manyhands_vasprintf
#pragma redefine_extname vfprintf __manyhands_vfprintf
#pragma redefine_extname vprintf __manyhands_vprintf
#pragma redefine_extname vsnprintf __manyhands_vsnprintf
#pragma redefine_extname vsprintf __manyhands_vsprintf
#endif
