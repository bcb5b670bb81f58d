/* Runs during the build, and makes the header argv[2] from the first line of the file argv[1]. */

#include <stdio.h>

int main(int argc, char **argv) {
    char line[80];
    FILE *text = argc == 3 ? fopen(argv[1], "r") : NULL;
    if (!text || fscanf(text, "%79[^\n]", line) != 1) return 3;
    FILE *header = fopen(argv[2], "w");
    if (!header) return 4;
    fprintf(header, "#define WORDS \"%s\"\n", line);
    return fclose(header);
}
