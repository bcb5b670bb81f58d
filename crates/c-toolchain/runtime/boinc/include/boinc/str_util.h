/* The general functions for text in lib/str_util.h of BOINC's source. */

#pragma once
#include "str_replace.h"
#include <string>
#include <vector>

#define safe_strcpy(array, text) strlcpy((array), (text), sizeof(array))
#define safe_strcat(array, text) strlcat((array), (text), sizeof(array))

inline void strcpy_overlap(char *to, const char *from) { memmove(to, from, strlen(from) + 1); }

inline bool starts_with(const std::string &text, const std::string &start) {
    return !text.compare(0, start.size(), start);
}

inline bool ends_with(const std::string &text, const std::string &end) {
    return end.size() <= text.size() && !text.compare(text.size() - end.size(), end.size(), end);
}

inline void downcase_string(char *text) {
    for (; *text; text++) *text = static_cast<char>(tolower(static_cast<unsigned char>(*text)));
}

inline void downcase_string(std::string &text) {
    for (size_t at = 0; at < text.size(); at++)
        text[at] = static_cast<char>(tolower(static_cast<unsigned char>(text[at])));
}

static const char __manyhands_spaces[] = " \t\n\v\f\r";

inline void strip_whitespace(std::string &text) {
    text.erase(text.find_last_not_of(__manyhands_spaces) + 1);
    text.erase(0, text.find_first_not_of(__manyhands_spaces));
}

inline void strip_whitespace(char *text) {
    std::string stripped = text;
    strip_whitespace(stripped);
    strcpy(text, stripped.c_str());
}

/* Cuts `line` into words, in place. Quotes count only at the start of a word. */
inline int parse_command_line(char *line, char **words) {
    int count = 0;
    while (*(line += strspn(line, __manyhands_spaces))) {
        const char *ends = __manyhands_spaces;
        if (*line == '"' || *line == '\'') ends = *line++ == '"' ? "\"" : "'";
        words[count++] = line;
        line += strcspn(line, ends);
        if (*line) *line++ = 0;
    }
    words[count] = NULL;
    return count;
}
