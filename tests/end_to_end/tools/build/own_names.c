/* Uses names of the runtime for its own purposes, and reads /dev/stdin. */

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

int dup = 1, times[] = {2};

int rand(void) { return 4; }

int main(void) {
    int number;
    srand(clock());
    if (fscanf(fopen("/dev/stdin", "r"), "%d", &number) != 1 || fopen("absent", "r")) return 1;
    printf("%d %d %d %d\n", number, rand(), dup, times[0]);
}
