/* Signals. Only the program itself sends them, with raise, kill or alarm. */

#include "runtime.h"
#include <signal.h>
#include <unistd.h>

static struct sigaction actions[NSIG];
static sigset_t blocked, pending;
/* In nanoseconds since the task began. */
static uint64_t alarm_time;

static bool is_signal(int number) { return number > 0 && number < NSIG; }
static sigset_t bit(int number) { return 1ull << (number - 1); }

static void deliver(void) {
    while (pending & ~blocked) {
        int number = __builtin_ctzll(pending & ~blocked) + 1;
        struct sigaction action = actions[number];
        sigset_t before = blocked;
        pending &= ~bit(number);
        if (action.sa_flags & SA_RESETHAND) actions[number] = (struct sigaction){};
        blocked |= action.sa_mask | (action.sa_flags & SA_NODEFER ? 0 : bit(number));
        /* wasi-libc has no handlers, so its raise takes the default action. */
        if (action.sa_handler == SIG_DFL) raise(number);
        else if (!(action.sa_flags & SA_SIGINFO) || action.sa_handler == SIG_IGN)
            action.sa_handler(number);
        else action.sa_sigaction(number, &(siginfo_t){.si_signo = number}, nullptr);
        blocked = before;
    }
}

static int send(int number) {
    if (!is_signal(number)) return number ? fail(EINVAL) : 0;
    pending |= bit(number);
    deliver();
    return 0;
}

WEAK int OWN(raise)(int number) { return send(number); }
WEAK int kill(pid_t id, int number) { return id && id != getpid() ? fail(ESRCH) : send(number); }

WEAK int sigaction(int number, const struct sigaction *action, struct sigaction *old) {
    if (!is_signal(number) || (action && (number == SIGKILL || number == SIGSTOP)))
        return fail(EINVAL);
    struct sigaction before = actions[number];
    if (action) actions[number] = *action;
    if (old) *old = before;
    return 0;
}

WEAK sighandler_t OWN(signal)(int number, sighandler_t handler) {
    struct sigaction action = {.sa_handler = handler, .sa_flags = SA_RESTART};
    return sigaction(number, &action, &action) ? SIG_ERR : action.sa_handler;
}

WEAK int sigemptyset(sigset_t *set) { return *set = 0; }
WEAK int sigfillset(sigset_t *set) { return *set = ~0ull, 0; }

WEAK int sigaddset(sigset_t *set, int number) {
    return is_signal(number) ? (*set |= bit(number), 0) : fail(EINVAL);
}

WEAK int sigdelset(sigset_t *set, int number) {
    return is_signal(number) ? (*set &= ~bit(number), 0) : fail(EINVAL);
}

WEAK int sigismember(const sigset_t *set, int number) {
    return is_signal(number) ? (*set & bit(number)) != 0 : fail(EINVAL);
}

WEAK int pthread_sigmask(int how, const sigset_t *set, sigset_t *old) {
    sigset_t before = blocked;
    if (set && how == SIG_BLOCK) blocked |= *set;
    else if (set && how == SIG_UNBLOCK) blocked &= ~*set;
    else if (set && how == SIG_SETMASK) blocked = *set;
    else if (set) return EINVAL;
    if (old) *old = before;
    deliver();
    return 0;
}

WEAK int sigprocmask(int how, const sigset_t *set, sigset_t *old) {
    return pthread_sigmask(how, set, old) ? fail(EINVAL) : 0;
}

static void check_alarm(void) {
    if (__manyhands_elapsed() < alarm_time) return;
    __manyhands_on_time = nullptr;
    send(SIGALRM);
}

WEAK unsigned alarm(unsigned seconds) {
    uint64_t now = __manyhands_elapsed();
    bool was_set = __manyhands_on_time && alarm_time > now;
    unsigned left = was_set ? (alarm_time - now + NANOSECONDS - 1) / NANOSECONDS : 0;
    alarm_time = now + (uint64_t)seconds * NANOSECONDS;
    __manyhands_on_time = seconds ? check_alarm : nullptr;
    return left;
}
