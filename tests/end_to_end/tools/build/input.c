/* Reads standard input as its argument says. All assertions hold natively, with `< file`. */

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static double mean(FILE *file) {
    double number, count = 0, sum = 0;
    while (fscanf(file, "%lf", &number) == 1) count++;
    rewind(file);
    while (fscanf(file, "%lf", &number) == 1) sum += number / count;
    return sum;
}

/* The input is "1\n2\n3\n4\n". */
static void seek(void) {
    char byte;
    struct stat status;
    assert(pread(0, &byte, 1, 4) == 1 && byte == '3' && !isatty(0));
    assert(!fstat(0, &status) && S_ISREG(status.st_mode) && status.st_size == 8);
    assert(!stat("/dev/stdin", &status) && status.st_size == 8);
    assert(lseek(0, -2, SEEK_END) == 6 && read(dup(0), &byte, 1) == 1 && byte == '4');
    assert(lseek(0, -8, SEEK_CUR) < 0 && errno == EINVAL && lseek(0, 0, SEEK_CUR) == 7);
    assert(lseek(0, 1LL << 32, SEEK_SET) == 1LL << 32 && read(0, &byte, 1) == 0);
    assert(write(0, "x", 1) < 0 && errno == EBADF);
    assert(!memcmp(mmap(NULL, 8, PROT_READ, MAP_PRIVATE, 0, 0), "1\n2\n3\n4\n", 8));
    rewind(stdin);
    printf("%g", mean(stdin));
    FILE *again = fopen("/dev/stdin", "r");
    assert(getc(again) == '1' && ftell(stdin) == 8 && !fclose(stdin));
    rewind(again);
    printf(" %g\n", mean(again));
}

int main(int count, char **arguments) {
    if (count < 2) return seek(), 0;
    static char block[65536];
    long length = fread(block, 1, sizeof block, stdin);
    /* In a task with little memory, this needs the room of the input's copy. */
    void *volatile large = memalign(4096, 2 << 20);
    assert(large && (uintptr_t)large % 4096 == 0);
    if (!strcmp(arguments[1], "again")) rewind(stdin);
    while (!feof(stdin)) length += fread(block, 1, sizeof block, stdin);
    printf("%ld\n", length);
}
