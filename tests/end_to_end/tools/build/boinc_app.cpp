// A BOINC application that writes its work unit in capitals.

#include "config.h"

#include "boinc_api.h"

// BOINC's boinc_api.h is enough for these.
static_assert(sizeof(MFILE) + sizeof(boincerror(ERR_INVALID_PARAM)) > 0, "");

#include "app_ipc.h"
#include "diagnostics.h"
#include "filesys.h"
#include "graphics2.h"
#include "mfile.h"
#include "str_replace.h"
#include "str_util.h"
#include "util.h"
#include "version.h"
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

// The assertions of this function and the next also hold with BOINC's own library.
static void use_folders(const char *input) {
    std::string text;
    assert(!read_file_string(input, text) && text == "abc");
    assert(!read_file_string(input, text, 2) && text == "ab");
    assert(!read_file_string(input, text, 2, true) && text == "bc");
    assert(read_file_string("absent", text) == ERR_NOT_FOUND && text.empty());

    double size;
    assert(!boinc_make_dirs(".", "top/sub/a") && is_dir_empty("top/sub") && !is_dir_empty("top"));
    assert(!boinc_copy(input, "top/sub/a") && !boinc_copy(input, "top/.hidden"));
    assert(!dir_size("top", size) && size == 6 && !dir_size("top", size, false) && size == 3);
    DirScanner scanner("top");
    assert(scanner.scan(text) && !scanner.scan(text) && text == "sub");

    char file[MAXPATHLEN], path[MAXPATHLEN];
    assert(!fclose(boinc_temp_file("top", "part", file)) && starts_with(file, "top/part_"));
    relative_to_absolute(file, path);
    assert(is_path_absolute(path) && is_file(path));
    boinc_path_to_dir(file, path);
    assert(!strcmp(path, "top"));

    FILE_LOCK lock;
    assert(!lock.lock("lock") && is_file("lock") && !lock.unlock("lock") && !is_file("lock"));
    assert(!clean_out_dir("top") && !boinc_rmdir("top"));
}

static void use_text_and_numbers() {
    char line[] = "\t-N 'a b' \"c\" it's \n", *words[5];
    strip_whitespace(line);
    downcase_string(line);
    assert(starts_with(line, "-n") && ends_with(line, "'s") && !ends_with("s", line));
    assert(parse_command_line(line, words) == 4 && !words[4]);
    assert(!strcmp(words[1], "a b") && *words[2] == 'c' && !strcmp(words[3], "it's"));

    MFILE buffer;
    char *bytes;
    int length;
    buffer.puts("ab");
    buffer.get_buf(bytes, length);
    assert(length == 2 && !strcmp(bytes, "ab"));

    srand(1);
    assert(fabs(rand_normal() + 0.4648926158457) < 1e-12);
    assert(fabs(rand_normal() - 0.3635034172438) < 1e-12);
    assert(fmod(dday(), SECONDS_PER_DAY) == 0 && (BOINC_DIAG_DEFAULTS) == 0x227);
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
    use_folders(input);
    use_text_and_numbers();
    assert(!strcmp(boincerror(ERR_FOPEN), "ERR_FOPEN") && !strcmp(boincerror(7), "error 7"));

    ticks = static_cast<int *>(boinc_graphics_make_shmem("app", sizeof *ticks));
    boinc_register_timer_callback([] { ++*ticks; });
    double start = dtime();
    boinc_sleep(2.5);
    boinc_fraction_done(0.5);
    APP_INIT_DATA data;
    boinc_get_init_data(data);
    assert(data.checkpoint_period == 300 && data.rsc_fpops_est == 0 && data.gpu_device_num == -1);
    double seconds;
    assert(!boinc_calling_thread_cpu_time(seconds) && seconds >= 2.5 && BOINC_MAJOR_VERSION == 8);
    boinc_ops_cumulative(1e9, 0);

    MFILE result;
    assert(!result.open(output.c_str(), "w"));
    FILE *unit = boinc_fopen(input, "r");
    for (int letter; (letter = getc(unit)) != EOF;) result._putchar(toupper(letter));
    result.printf(" %d %.1f %g %g", *ticks, dtime() - start, boinc_get_fraction_done(), data.ncpus);
    boinc_finish(result.close());
    return 1;
}
