/* OpenMP for a team of one thread: the functions of omp.h, and those that clang calls for the
 * pragmas (their types are in LLVM's OMPKinds.def). Loops run in order, and tasks run at once. */

#include "runtime.h"
#include <omp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* Most functions get a place in the source and the number of the thread first. */
#define CALLER void *, int32_t

static int level;
/* The number of the thread, as regions get it. */
static int32_t zero;

[[noreturn]] static void stop(const char *reason) {
    fprintf(stderr, "OpenMP: %s\n", reason);
    abort();
}

/* A region gets each shared variable as one more parameter, and WebAssembly demands the exact type
 * of a function. TIMES_n(i) stands for n parameters or arguments, from the one with index i. */
#define TIMES_1(each, i) each(i)
#define TIMES_2(each, i) TIMES_1(each, i) TIMES_1(each, i + 1)
#define TIMES_4(each, i) TIMES_2(each, i) TIMES_2(each, i + 2)
#define TIMES_8(each, i) TIMES_4(each, i) TIMES_4(each, i + 4)
#define TIMES_16(each, i) TIMES_8(each, i) TIMES_8(each, i + 8)
#define TIMES_32(each, i) TIMES_16(each, i) TIMES_16(each, i + 16)
#define TIMES_64(each, i) TIMES_32(each, i) TIMES_32(each, i + 32)
#define TIMES_0(each, i)
#define PARAMETER(i) , void *
#define ARGUMENT(i) , shared[i]
/* The letters are the powers of two whose sum is the count, or 0. */
#define LIST(each, a, b, c, d, e, f, g)                                                     \
    TIMES_##a(each, 0) TIMES_##b(each, a) TIMES_##c(each, a + b) TIMES_##d(each, a + b + c) \
    TIMES_##e(each, a + b + c + d) TIMES_##f(each, a + b + c + d + e)                       \
    TIMES_##g(each, a + b + c + d + e + f)
#define NAME(a, b, c, d, e, f, g) call_##a##_##b##_##c##_##d##_##e##_##f##_##g
#define DEFINE(...)                                                                          \
    static void NAME(__VA_ARGS__)(void (*region)(void), [[maybe_unused]] void **shared) {    \
        ((void (*)(void *, void *LIST(PARAMETER, __VA_ARGS__)))region)(                      \
            &zero, &zero LIST(ARGUMENT, __VA_ARGS__));                                       \
    }
#define ENTRY(...) NAME(__VA_ARGS__),
#define COUNTS_2(each, ...) each(__VA_ARGS__, 0) each(__VA_ARGS__, 1)
#define COUNTS_4(...) COUNTS_2(__VA_ARGS__, 0) COUNTS_2(__VA_ARGS__, 2)
#define COUNTS_8(...) COUNTS_4(__VA_ARGS__, 0) COUNTS_4(__VA_ARGS__, 4)
#define COUNTS_16(...) COUNTS_8(__VA_ARGS__, 0) COUNTS_8(__VA_ARGS__, 8)
#define COUNTS_32(...) COUNTS_16(__VA_ARGS__, 0) COUNTS_16(__VA_ARGS__, 16)
#define COUNTS_64(...) COUNTS_32(__VA_ARGS__, 0) COUNTS_32(__VA_ARGS__, 32)
#define COUNTS_128(each) COUNTS_64(each, 0) COUNTS_64(each, 64)

/* Optimising these functions would take the compiler many seconds. */
#pragma clang optimize off
COUNTS_128(DEFINE)
#pragma clang optimize on
static void (*const CALLS[])(void (*)(void), void **) = {COUNTS_128(ENTRY)};

void __kmpc_fork_call(void *, int32_t count, void (*region)(void), ...) {
    if (count > 127) stop("a parallel region may share at most 127 local variables");
    va_list values;
    va_start(values, region);
    void *shared[count + 1];
    for (int i = 0; i < count; i++) shared[i] = va_arg(values, void *);
    va_end(values);
    level++;
    CALLS[count](region, shared);
    level--;
}

int32_t __kmpc_global_thread_num(void *) { return 0; }
void __kmpc_push_num_threads(CALLER, int32_t) {}
void __kmpc_push_proc_bind(CALLER, int32_t) {}
void __kmpc_serialized_parallel(CALLER) { level++; }
void __kmpc_end_serialized_parallel(CALLER) { level--; }

/* The bounds of loops with a dynamic schedule, between their start and their only chunk. No other
 * loop can start in between. */
static struct {
    int64_t lower, upper, step;
    bool is_pending;
} loop;

/* clang numbers the iterations from 0. A static loop with a chunk size goes through chunks that
 * are `stride` apart, so one chunk with all iterations ends it. */
#define LOOPS(suffix, Index, Step)                                                               \
    void __kmpc_for_static_init_##suffix(CALLER, int32_t, int32_t *is_last, Index *lower,        \
                                         Index *upper, Step *stride, Step, Step) {               \
        *is_last = 1;                                                                            \
        *stride = *upper - *lower + 1;                                                           \
    }                                                                                            \
    void __kmpc_dispatch_init_##suffix(CALLER, int32_t, Index lower, Index upper, Step step,     \
                                       Step) {                                                   \
        loop = (typeof(loop)){lower, upper, step, true};                                         \
    }                                                                                            \
    int32_t __kmpc_dispatch_next_##suffix(CALLER, int32_t *is_last, Index *lower, Index *upper,  \
                                          Step *step) {                                          \
        if (!loop.is_pending) return 0;                                                          \
        loop.is_pending = false;                                                                 \
        *lower = loop.lower, *upper = loop.upper, *step = loop.step;                             \
        return *is_last = 1;                                                                     \
    }                                                                                            \
    void __kmpc_dispatch_fini_##suffix(CALLER) {}

LOOPS(4, int32_t, int32_t)
LOOPS(4u, uint32_t, int32_t)
LOOPS(8, int64_t, int64_t)
LOOPS(8u, uint64_t, int64_t)
void __kmpc_for_static_fini(CALLER) {}
void __kmpc_dispatch_deinit(CALLER) {}

/* The one thread never waits, and enters every block. */
void __kmpc_barrier(CALLER) {}
void __kmpc_flush(void *) {}
void __kmpc_critical(CALLER, void *) {}
void __kmpc_critical_with_hint(CALLER, void *, uint32_t) {}
void __kmpc_end_critical(CALLER, void *) {}
void __kmpc_ordered(CALLER) {}
void __kmpc_end_ordered(CALLER) {}
void __kmpc_doacross_init(CALLER, int32_t, void *) {}
void __kmpc_doacross_wait(CALLER, void *) {}
void __kmpc_doacross_post(CALLER, void *) {}
void __kmpc_doacross_fini(CALLER) {}
int32_t __kmpc_master(CALLER) { return 1; }
void __kmpc_end_master(CALLER) {}
int32_t __kmpc_masked(CALLER, int32_t thread) { return thread == 0; }
void __kmpc_end_masked(CALLER) {}
int32_t __kmpc_single(CALLER) { return 1; }
void __kmpc_end_single(CALLER) {}
void __kmpc_copyprivate(CALLER, size_t, void *, void *, int32_t) {}

/* 1 tells the thread to add its part to the result. */
int32_t __kmpc_reduce(CALLER, int32_t, size_t, void *, void *, void *) { return 1; }
int32_t __kmpc_reduce_nowait(CALLER, int32_t, size_t, void *, void *, void *) { return 1; }
void __kmpc_end_reduce(CALLER, void *) {}
void __kmpc_end_reduce_nowait(CALLER, void *) {}

/* Cancellation is off, as it is elsewhere unless OMP_CANCELLATION is set. */
int32_t __kmpc_cancel(CALLER, int32_t) { return 0; }
int32_t __kmpc_cancellationpoint(CALLER, int32_t) { return 0; }
int32_t __kmpc_cancel_barrier(CALLER) { return 0; }

/* The start of clang's record of a task. Its private variables follow. */
typedef struct Task {
    void *shared;
    int32_t (*run)(int32_t, struct Task *);
    int32_t part;
    int32_t (*destroy)(int32_t, struct Task *);
} Task;

Task *__kmpc_omp_task_alloc(CALLER, int32_t, size_t size, size_t shared_size,
                            int32_t (*run)(int32_t, Task *)) {
    size = (size + 15) & -16;
    Task *task = calloc(1, size + shared_size);
    if (!task) stop("no memory for a task");
    task->shared = (char *)task + size;
    task->run = run;
    return task;
}

static void finish(Task *task) {
    if (task->destroy) task->destroy(0, task);
    free(task);
}

/* An untied task runs in parts, and submits itself again at the end of each but the last. Only the
 * first call sees it in part 0. */
int32_t __kmpc_omp_task(CALLER, Task *task) {
    bool is_new = task->part == 0;
    task->run(0, task);
    if (is_new) finish(task);
    return 0;
}

/* Tasks run in the order of their creation, so all that one depends on have ended. */
int32_t __kmpc_omp_task_with_deps(CALLER, Task *task, int32_t, void *, int32_t, void *) {
    return __kmpc_omp_task(nullptr, 0, task);
}

/* The caller runs such a task itself. */
void __kmpc_omp_task_begin_if0(CALLER, Task *) {}
void __kmpc_omp_task_complete_if0(CALLER, Task *task) { finish(task); }

/* One task takes all iterations. Its record has the flag of the last one after bounds and step. */
void __kmpc_taskloop(CALLER, Task *task, int32_t, uint64_t *lower, uint64_t *upper, int64_t,
                     int32_t, int32_t, uint64_t, void *) {
    *(int32_t *)(upper + 2) = 1;
    if (*upper - *lower + 1 != 0) task->run(0, task);
    finish(task);
}

int32_t __kmpc_omp_taskwait(CALLER) { return 0; }
void __kmpc_omp_taskwait_deps_51(CALLER, int32_t, void *, int32_t, void *, int32_t) {}
int32_t __kmpc_omp_taskyield(CALLER, int32_t) { return 0; }
void __kmpc_taskgroup(CALLER) {}
void __kmpc_end_taskgroup(CALLER) {}

/* Tasks reduce straight into the variable. */
void *__kmpc_taskred_init(int32_t, int32_t, void *items) { return items; }
void *__kmpc_task_reduction_get_th_data(int32_t, void *, void *variable) { return variable; }

/* Requests for more threads are upper limits, which a team of one meets. */
WEAK void omp_set_num_threads(int) {}
WEAK void omp_set_dynamic(int) {}
WEAK void omp_set_nested(int) {}
WEAK void omp_set_max_active_levels(int) {}
WEAK int omp_get_num_threads(void) { return 1; }
WEAK int omp_get_max_threads(void) { return 1; }
WEAK int omp_get_thread_limit(void) { return 1; }
WEAK int omp_get_num_procs(void) { return 1; }
WEAK int omp_get_thread_num(void) { return 0; }
WEAK int omp_get_dynamic(void) { return 0; }
WEAK int omp_get_nested(void) { return 0; }
WEAK int omp_get_cancellation(void) { return 0; }
WEAK int omp_get_max_active_levels(void) { return 1; }
WEAK int omp_get_level(void) { return level; }
/* Only a region with several threads counts as active. */
WEAK int omp_in_parallel(void) { return 0; }
WEAK int omp_get_active_level(void) { return 0; }
WEAK int omp_get_ancestor_thread_num(int at) { return at >= 0 && at <= level ? 0 : -1; }
WEAK int omp_get_team_size(int at) { return at >= 0 && at <= level ? 1 : -1; }
WEAK int omp_get_num_devices(void) { return 0; }
WEAK int omp_is_initial_device(void) { return 1; }

static omp_sched_t schedule = omp_sched_dynamic;
static int chunk_size = 1;
WEAK void omp_set_schedule(omp_sched_t kind, int size) { schedule = kind, chunk_size = size; }
WEAK void omp_get_schedule(omp_sched_t *kind, int *size) { *kind = schedule, *size = chunk_size; }

WEAK double omp_get_wtick(void) { return 1e-6; }

WEAK double omp_get_wtime(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec + now.tv_nsec * 1e-9;
}

WEAK void omp_init_lock(omp_lock_t *lock) { lock->__depth = 0; }
WEAK void omp_destroy_lock(omp_lock_t *) {}
WEAK void omp_unset_lock(omp_lock_t *lock) { lock->__depth = 0; }
WEAK int omp_test_lock(omp_lock_t *lock) { return lock->__depth ? 0 : (lock->__depth = 1); }

WEAK void omp_set_lock(omp_lock_t *lock) {
    if (!omp_test_lock(lock)) stop("the only thread waits for a lock that it holds");
}

WEAK void omp_init_nest_lock(omp_nest_lock_t *lock) { lock->__depth = 0; }
WEAK void omp_destroy_nest_lock(omp_nest_lock_t *) {}
WEAK void omp_set_nest_lock(omp_nest_lock_t *lock) { lock->__depth++; }
WEAK void omp_unset_nest_lock(omp_nest_lock_t *lock) { lock->__depth--; }
WEAK int omp_test_nest_lock(omp_nest_lock_t *lock) { return ++lock->__depth; }
