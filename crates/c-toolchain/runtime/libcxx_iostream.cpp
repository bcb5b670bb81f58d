// libc++'s src/iostream.cpp, with a `cin` that can seek, like that of gcc's library.

#include <cstdio>
#include <istream>
#include <ostream>

// A seek must forget the character that was put back, which the base class keeps private.
#define private protected
#include "std_stream.h"
#undef private

template <class Char> struct SeekableStdin : std::__stdinbuf<Char> {
    using std::__stdinbuf<Char>::__stdinbuf;
    using Traits = std::char_traits<Char>;
    using Position = Traits::pos_type;

    Position seekoff(std::streamoff offset, std::ios::seekdir from, std::ios::openmode) override {
        if (from == std::ios::cur) {
            off_t current = ftello(this->__file_);
            if (current < 0) return -1;
            current -= this->__last_consumed_is_next_;
            if (offset == 0) return current;
            offset += current;
        }
        if (fseeko(this->__file_, offset, from == std::ios::end ? SEEK_END : SEEK_SET)) return -1;
        this->__last_consumed_ = Traits::eof();
        this->__last_consumed_is_next_ = false;
        return ftello(this->__file_);
    }

    Position seekpos(Position position, std::ios::openmode mode) override {
        return seekoff(position, std::ios::beg, mode);
    }
};

#define __stdinbuf SeekableStdin
#include "iostream.cpp"
