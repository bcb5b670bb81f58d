//! System files: files that systems and tools keep in a folder, and that users do not mean when
//! they give the folder.

/// Names in lower case, because Windows and macOS ignore case.
const NAMES: &[&str] = &[
    // macOS
    ".ds_store",
    ".localized",
    ".apdisk",
    ".appledouble",
    ".documentrevisions-v100",
    ".fseventsd",
    ".spotlight-v100",
    ".temporaryitems",
    ".trashes",
    ".volumeicon.icns",
    "__macosx",
    "icon\r",
    // Windows
    "$recycle.bin",
    "desktop.ini",
    "ehthumbs.db",
    "system volume information",
    "thumbs.db",
    // Linux desktops and network storage
    ".directory",
    "@eadir",
    "lost+found",
    // Version control
    ".bzr",
    ".git",
    ".gitattributes",
    ".gitignore",
    ".gitkeep",
    ".gitmodules",
    ".hg",
    ".hgignore",
    ".svn",
];

/// Prefixes of names: resource forks of macOS, trash folders of Linux, lock files of LibreOffice
/// and Microsoft Office, and files on NFS that were deleted while in use.
const BEGINNINGS: &[&str] = &["._", ".trash-", ".~lock.", "~$", ".nfs0"];

/// Whether a file or folder with this name is left out when its parent folder is given. Other
/// hidden files are read.
pub fn is_system_file(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let is_swap_file = name.starts_with('.') && name.rsplit('.').next() == Some("swp");
    NAMES.contains(&name.as_str())
        || BEGINNINGS.iter().any(|begin| name.starts_with(begin))
        || is_swap_file
}
