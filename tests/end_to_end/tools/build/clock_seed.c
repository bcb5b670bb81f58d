/* Seeds from the clock in three usual ways. */

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>

static void draw(unsigned seed) {
    srand(seed);
    printf(" drawn%d", rand());
}

int main(void) {
    time_t seconds = time(NULL);
    struct timeval day;
    struct timespec steady;
    gettimeofday(&day, NULL);
    clock_gettime(CLOCK_MONOTONIC, &steady);
    assert(day.tv_sec - seconds <= 1 && day.tv_sec >= seconds && clock() < CLOCKS_PER_SEC);
    draw(seconds);
    draw(day.tv_usec);
    draw(steady.tv_nsec);
    puts("");
}
