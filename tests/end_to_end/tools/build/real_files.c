/* Uses files as a generator might, while it runs during a build. */

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int main(void) {
    char text[40];
    assert(!fopen("absent", "r") && errno == ENOENT);
    assert(mkdir("made", 0777) == 0);
    int file = open("made/first", O_RDWR | O_CREAT | O_EXCL, 0666);
    assert(write(file, "abc", 3) == 3 && pwrite(file, "X", 1, 1) == 1);
    assert(lseek(file, 0, SEEK_CUR) == 3 && close(file) == 0);
    assert(open("made/first", O_RDWR | O_CREAT | O_EXCL, 0666) < 0 && errno == EEXIST);
    FILE *stream = fopen("made/first", "a");
    assert(fputs("d", stream) >= 0 && fclose(stream) == 0);
    assert(rename("made/first", "made/renamed") == 0);
    struct stat status;
    assert(stat("../work/made/renamed", &status) == 0 && status.st_size == 4);

    /* More than one call of the host can list. */
    for (int number = 0; number < 300; number++) {
        sprintf(text, "made/file-%d", number);
        assert(fclose(fopen(text, "w")) == 0);
    }
    int count = 0;
    DIR *folder = opendir("made");
    for (struct dirent *entry; (entry = readdir(folder));) count += entry->d_name[0] == 'f';
    assert(unlink("made/file-0") == 0 && access("made/file-0", F_OK) != 0);

    assert(scanf("%39s", text) == 1);
    printf("%s %s %d files\n", text, getenv("WORD"), count);
}
