/* Threads, one after the other. A new thread runs to its end as soon as another one waits. */

#include "runtime.h"
#include <pthread.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct Thread {
    void *(*start)(void *); /* NULL once the thread has ended */
    void *value;            /* the argument, then the result */
    int is_detached;
    struct Thread *next;
    jmp_buf exit;
} Thread;

/* Threads that have not begun, oldest first. */
static Thread *queue, **queue_end = &queue;
/* NULL in the main thread. */
static Thread *current;

static void run_next(void) {
    Thread *thread = queue, *waiting = current;
    if (!thread) {
        fputs("threads wait for each other, but run one after the other here: tell the program "
              "to use no worker threads. If it always uses a thread pool, even with one worker, "
              "replace the pool by a loop\n", stderr);
        abort();
    }
    queue = thread->next;
    if (!queue) queue_end = &queue;
    current = thread;
    if (!setjmp(thread->exit)) thread->value = thread->start(thread->value);
    current = waiting;
    thread->start = NULL;
    if (thread->is_detached) free(thread);
}

int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*start)(void *),
                   void *argument) {
    Thread *thread = malloc(sizeof *thread);
    if (!thread) return EAGAIN;
    *thread = (Thread){.start = start, .value = argument};
    if (attributes) pthread_attr_getdetachstate(attributes, &thread->is_detached);
    *queue_end = thread;
    queue_end = &thread->next;
    *id = (pthread_t)thread;
    return 0;
}

int pthread_join(pthread_t id, void **result) {
    Thread *thread = (Thread *)id;
    while (thread->start) run_next();
    if (result) *result = thread->value;
    free(thread);
    return 0;
}

int pthread_detach(pthread_t id) {
    Thread *thread = (Thread *)id;
    thread->is_detached = 1;
    if (!thread->start) free(thread);
    return 0;
}

void pthread_exit(void *result) {
    if (current) {
        current->value = result;
        longjmp(current->exit, 1);
    }
    while (queue) run_next();
    exit(0);
}

/* POSIX allows a wait to end without a signal, so callers test their condition again. */
int OWN(pthread_cond_wait)(pthread_cond_t *condition, pthread_mutex_t *mutex) {
    (void)condition;
    pthread_mutex_unlock(mutex);
    run_next();
    return pthread_mutex_lock(mutex);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *until) {
    if (queue) return OWN(pthread_cond_wait)(condition, mutex);
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, until, NULL);
    return ETIMEDOUT;
}
