/* Prints the share of G and C in each line of DNA. It knows nothing of Manyhands. */
#include <stdio.h>

int main(void) {
    int bases = 0;
    int strong = 0;
    for (int base; (base = getchar()) != EOF;) {
        if (base != '\n') {
            bases++;
            strong += base == 'G' || base == 'C';
        } else if (bases > 0) {
            printf("%.2f\n", (double)strong / bases);
            bases = strong = 0;
        }
    }
    return 0;
}
