//! The zlib that modules link.

pub(super) const FLAGS: &str = "-w";
pub(super) const FILES: &[(&str, &str)] = &[(
    "include/zlib.h",
    include_str!("../../../../c-runtime/include/zlib.h"),
)];
