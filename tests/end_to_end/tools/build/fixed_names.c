/* Multiplies the number in `in` by that in `data/factor`. `out` and `tmp` are also the names of
 * folders of a task. */

#include <stdio.h>

int main(void) {
    int number, factor;
    if (fscanf(fopen("in", "r"), "%d", &number) != 1) return 1;
    if (fscanf(fopen("data/factor", "r"), "%d", &factor) != 1) return 2;
    FILE *result = fopen("tmp", "w");
    fprintf(result, "%d\n", number * factor);
    return fclose(result) || rename("tmp", "out");
}
