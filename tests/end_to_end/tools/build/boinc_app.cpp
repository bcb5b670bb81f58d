// A BOINC application that writes its work unit in capitals.

#include "config.h"

#include "boinc_api.h"
#include "diagnostics.h"
#include "filesys.h"
#include "graphics2.h"
#include "mfile.h"
#include "str_util.h"
#include "util.h"
#include <cassert>
#include <cctype>

static int *ticks;

static void use_files(const char *input) {
    double size;
    assert(!boinc_mkdir("made") && !boinc_mkdir("made") && is_dir("made") && is_file(input));
    assert(!boinc_copy(input, "made/a") && !boinc_rename("made/a", "made/b"));
    assert(boinc_rename("made/a", "made/b") == ERR_FILE_MISSING);
    assert(!boinc_touch_file("made/b") && !file_size("made/b", size) && size == 3);
    assert(!boinc_truncate("made/b", 1) && !file_size("made/b", size) && size == 1);
    assert(boinc_rmdir("made") == ERR_RMDIR && boinc_copy("absent", "made/b") == ERR_FOPEN);
    assert(!boinc_delete_file("made/b") && !boinc_delete_file("made/b") && !boinc_rmdir("made"));
}

int main() {
    BOINC_OPTIONS options;
    boinc_options_defaults(options);
    assert(!boinc_init_diagnostics(BOINC_DIAG_DEFAULTS) && !boinc_init_options(&options));
    assert(!boinc_is_standalone() && !boinc_time_to_checkpoint() && !boinc_status.quit_request);
    char input[64], text[4];
    safe_strcpy(text, "longer");
    assert(boinc_send_trickle_up(text, text) == ERR_NOT_IMPLEMENTED);
    assert(boinc_resolve_filename("unit.txt", text, sizeof text) == ERR_BUFFER_OVERFLOW);

    std::string output;
    assert(!boinc_resolve_filename_s("result.txt", output));
    assert(!boinc_resolve_filename("unit.txt", input, sizeof input));
    use_files(input);

    ticks = static_cast<int *>(boinc_graphics_make_shmem("app", sizeof *ticks));
    boinc_register_timer_callback([] { ++*ticks; });
    double start = dtime();
    boinc_sleep(2.5);
    boinc_fraction_done(0.5);
    APP_INIT_DATA data;
    boinc_get_init_data(data);

    MFILE result;
    assert(!result.open(output.c_str(), "w"));
    FILE *unit = boinc_fopen(input, "r");
    for (int letter; (letter = getc(unit)) != EOF;) result._putchar(toupper(letter));
    result.printf(" %d %.1f %g %g", *ticks, dtime() - start, boinc_get_fraction_done(), data.ncpus);
    boinc_finish(result.close());
    return 1;
}
