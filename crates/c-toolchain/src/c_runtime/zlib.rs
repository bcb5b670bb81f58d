//! The sources of the zlib that modules link. `build.rs` finds them.

/// zlib computes its tables for CRC-32 on first use, so we need not carry 580 KiB of them.
pub(super) const FLAGS: &str = "-w -DDYNAMIC_CRC_TABLE";

macro_rules! sources {
    ($($name:literal),* $(,)?) => {
        &[
            ("include/zconf.h", include_str!("../../runtime/include/zconf.h")),
            ("include/zlib.h", include_str!(concat!(env!("ZLIB_SOURCES"), "/zlib.h"))),
            $((concat!("zlib/", $name), include_str!(concat!(env!("ZLIB_SOURCES"), "/", $name)))),*
        ]
    };
}

pub(super) const FILES: &[(&str, &str)] = sources![
    "adler32.c",
    "compress.c",
    "crc32.c",
    "deflate.c",
    "deflate.h",
    "gzclose.c",
    "gzguts.h",
    "gzlib.c",
    "gzread.c",
    "gzwrite.c",
    "infback.c",
    "inffast.c",
    "inffast.h",
    "inffixed.h",
    "inflate.c",
    "inflate.h",
    "inftrees.c",
    "inftrees.h",
    "trees.c",
    "trees.h",
    "uncompr.c",
    "zconf.h",
    "zutil.c",
    "zutil.h",
];
