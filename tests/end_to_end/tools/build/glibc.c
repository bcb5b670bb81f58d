/* Relies on glibc and Linux as tools do. glibc.txt is the output of gcc's build with glibc 2.36:
 * gcc -O2 -fopenmp glibc.c -lm && mkdir out && echo input | OMP_NUM_THREADS=1 ./a.out | cat */

#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <omp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/times.h>
#include <time.h>
#include <unistd.h>

/* Names of functions that this program does not use. */
double socket = 1, syslog = 2, connect = 3;

static void formats(void) {
    char text[4000] = "id=1";
    sprintf(text, "%s;score=%d", text, 7);
    printf("append: %s\n", text);
    for (int i = 0; i < 500; i++) sprintf(text, "%s,%d", text, i);
    printf("long append: %zu %.20s\n", strlen(text), text);
    printf("lenient: %Ld %qx %Zu %d%) 5%\n", 1LL << 40, 255LL, sizeof(int), 3);
    printf("numbers: %g %.3Lf %5.1f|%-4d|%'d", 1e-5, 2.5L, INFINITY, 1, 1234);
    printf(" %s\n", strerror(ERANGE));
}

static void conversions(void) {
    volatile int end = EOF;
    char *volatile large = "3000000000";
    errno = 0;
    strtod("NA", NULL);
    printf("converted: %d %d %d %d\n", errno, tolower(end), toupper(end), atoi(large));
    volatile float negative = -5;
    volatile double billions = 4e9;
    printf("unsigned: %u %u", (unsigned char)negative, (unsigned)negative);
    printf(" %u\n", (unsigned)billions);
    unsigned leaf = 1, b, c = 0, d;
    __asm__("cpuid" : "+a"(leaf), "=b"(b), "+c"(c), "=d"(d));
    volatile double zero = 0;
    double undefined = zero / zero;
    printf("SSE2: %u, not a number: %d\n", d >> 26 & 1, undefined != undefined);
    printf("floats:");
    for (volatile float x = 0.37f; x < 9; x += 0.71f) printf(" %a %a", expf(x), logf(x));
    puts("");
}

static void random_numbers(void) {
    printf("unseeded: %d %.17g\n", rand(), drand48());
    unsigned seeds[] = {0, 42, 2147483647, 4000000000};
    for (int i = 0; i < 4; i++) {
        srand(seeds[i]);
        for (int skipped = 0; skipped < 100; skipped++) rand();
        long shared = random();
        printf("seed %u: %ld %d", seeds[i], shared, rand());
        printf(" %d\n", rand_r(&seeds[i]));
    }
    static int states[6][80];
    for (int kind = 0; kind < 6; kind++) {
        char *old = initstate(7, (char *)states[kind], kind < 5 ? 8 << kind : 300);
        long first = random();
        char *own = setstate(old);
        long between = random();
        setstate(own);
        printf("state %d: %ld %ld %ld\n", kind, first, between, random());
    }
    srand48(-42);
    printf("lrand48: %ld\n", lrand48());
}

typedef struct { int key, id; } Row;
static int by_key(const void *a, const void *b) { return ((Row *)a)->key - ((Row *)b)->key; }
static int is_greater(const void *a, const void *b) { return by_key(a, b) > 0; }
static int at_random(const void *a, const void *b) { return rand() % 3 - 1; }

static void sorting(void) {
    int (*comparisons[])(const void *, const void *) = {by_key, is_greater, at_random};
    for (int i = 0; i < 3; i++) {
        Row rows[301];
        for (int id = 0; id < 301; id++) rows[id] = (Row){id * 7 % 5, id};
        qsort(rows, 301, sizeof *rows, comparisons[i]);
        printf("sorted:");
        for (int at = 0; at < 301; at += 37) printf(" %d", rows[at].id);
        puts("");
    }
}

static void options(void) {
    char *words[] = {"tool", "in.fa", "-t", "4", "more.fa", "-vx1", "--", "-a", NULL};
    printf("options:");
    for (int letter; (letter = getopt(8, words, "t:vx:")) != -1;)
        printf(" %c=%s", letter, letter == 'v' ? "" : optarg);
    while (optind < 8) printf(" %s", words[optind++]);
    puts("");
}

static void files(void) {
    char got[9] = "";
    int file = open("out/m", O_CREAT | O_RDWR | O_TRUNC, 0644);
    ftruncate(file, 8);
    char *map = mmap(0, 8, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    memcpy(map, "data", 4);
    read(file, got, 4);
    write(file, "more", 4);
    close(file);
    printf("mapped: %s %s\n", got, map);
    map[0] = 'D';
    munmap(map, 8);
    printf("unmapped: %s\n", fgets(got, 9, fopen("out/m", "r")));
    printf("appending: %ld %ld\n", ftell(fopen("out/m", "a")), ftell(fopen("out/m", "a+")));
    char folder[] = "out/XXXXXX";
    printf("folder: %d\n", mkdtemp(folder) && rmdir(folder) == 0);
}

static void devices(void) {
    char line[9] = "";
    struct stat status;
    FILE *input = fopen("/dev/stdin", "r"), *nothing = fopen("/dev/null", "r+");
    printf("stdin: %s", fgets(line, sizeof line, input));
    fclose(input);
    printf("null: %d", getc(nothing));
    printf(" %d %d", fputs("lost", nothing) >= 0 && !fflush(nothing), isatty(fileno(nothing)));
    printf(" %d\n", !stat("/dev/null", &status) && S_ISCHR(status.st_mode));
    printf("zero: %d\n", getc(fopen("/dev/zero", "r")));
    long long drawn[2] = {0};
    fread(drawn, sizeof drawn, 1, fopen("/dev/urandom", "r"));
    printf("urandom: %d\n", drawn[0] != drawn[1]);
    printf("absent: %s\n", fopen("/dev/absent", "r") ? "opens" : strerror(errno));
    fflush(stdout);
    int kept = dup(1);
    freopen("/dev/null", "w", stdout);
    puts("lost");
    fflush(stdout);
    dup2(kept, 1);
    close(kept);
    FILE *output = fopen("/dev/stdout", "a");
    fputs("stdout: back\n", output);
    fclose(output);
}

static volatile sig_atomic_t caught;
static void note(int number) { caught = number; }

static void signals_and_clocks(void) {
    struct sigaction action = {.sa_handler = note};
    sigaction(SIGTERM, &action, NULL);
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigprocmask(SIG_BLOCK, &set, NULL);
    kill(getpid(), SIGTERM);
    printf("signals: %d", caught);
    sigprocmask(SIG_UNBLOCK, &set, NULL);
    printf(" %d", caught);

    signal(SIGALRM, note);
    struct timespec until, now;
    struct tms used;
    clock_t ticks = times(&used);
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += 1;
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL);
    clock_gettime(CLOCK_REALTIME, &now);
    ticks = times(&used) - ticks;
    alarm(1);
    sleep(2);
    printf(" %d\n", caught);
    double late = now.tv_sec - until.tv_sec + (now.tv_nsec - until.tv_nsec) * 1e-9;
    printf("clocks: %d %.0f %d %d\n", late >= 0 && late < 1, 1.0 * ticks / sysconf(_SC_CLK_TCK),
           time(NULL) - now.tv_sec < 4, (int)CLOCKS_PER_SEC);
}

static int fibonacci(int n) {
    int a, b;
    if (n < 2) return n;
#pragma omp task shared(a) untied
    {
        a = fibonacci(n - 1);
#pragma omp taskyield
    }
#pragma omp task shared(b) if (n > 5)
    b = fibonacci(n - 2);
#pragma omp taskwait
    return a + b;
}

static void openmp(void) {
    int kept = 1, last = 0, count = 0, order = 0, sections = 0, tasks = 0;
    double sum = 1e16;
    omp_lock_t lock;
    omp_init_lock(&lock);
#pragma omp parallel for firstprivate(kept) lastprivate(last) reduction(+ : sum) schedule(static, 3)
    for (int i = 0; i < 10; i++) sum += 1, last = ++kept;
#pragma omp parallel
    {
#pragma omp for schedule(dynamic) ordered
        for (long long i = 5; i > 0; i -= 2) {
#pragma omp ordered
            order = 10 * order + i;
#pragma omp parallel for schedule(guided) collapse(2)
            for (unsigned j = 0; j < 2; j++)
                for (unsigned k = 0; k < 3; k++) {
#pragma omp atomic
                    count += omp_get_level();
                }
        }
#pragma omp sections
        {
            sections += 1;
#pragma omp section
#pragma omp critical
            sections += 2;
        }
#pragma omp single
#pragma omp taskloop reduction(+ : tasks) lastprivate(count)
        for (int i = 0; i < 5; i++) tasks += i, count = i;
        omp_set_lock(&lock);
#pragma omp master
        printf("team: %d %d %d\n", omp_get_thread_num(), omp_get_num_threads(),
               omp_test_lock(&lock));
    }
    printf("openmp: %d %d %d %.0f %d", _OPENMP >= 201511, kept, last, sum, order);
    printf(" %d %d %d %d\n", count, sections, tasks, fibonacci(10));
}

int main(int count, char **arguments, char **environment) {
    printf("main: %d %d\n", count, environment == environ);
    formats();
    conversions();
    random_numbers();
    sorting();
    options();
    devices();
    files();
    signals_and_clocks();
    openmp();
}
