//! Private files on Windows: they get an access control list when they are created, and inherit
//! nothing from their folder.

#![expect(unsafe_code, reason = "calls Windows")]

use crate::links::folder_of;
use crate::paths::wide;
use std::ffi::{OsStr, c_void};
use std::fs::{self, File};
use std::io;
use std::os::windows::io::{AsRawHandle as _, FromRawHandle as _, OwnedHandle};
use std::path::Path;
use std::ptr::null_mut;
use windows_sys::Win32::Foundation::{
    GENERIC_READ, GENERIC_WRITE, INVALID_HANDLE_VALUE, LocalFree,
};
use windows_sys::Win32::Security::Authorization::{
    ConvertSidToStringSidW, ConvertStringSecurityDescriptorToSecurityDescriptorW, GetSecurityInfo,
    SDDL_REVISION_1, SE_FILE_OBJECT,
};
use windows_sys::Win32::Security::{
    GetTokenInformation, OWNER_SECURITY_INFORMATION, PSID, SECURITY_ATTRIBUTES, TOKEN_QUERY,
    TOKEN_USER, TokenUser,
};
use windows_sys::Win32::Storage::FileSystem::{
    CREATE_NEW, CreateDirectoryW, CreateFileW, FILE_ATTRIBUTE_NORMAL, FILE_SHARE_DELETE,
    FILE_SHARE_READ, FILE_SHARE_WRITE,
};
use windows_sys::Win32::System::Threading::{GetCurrentProcess, OpenProcessToken};

/// Memory that Windows has allocated for this process.
struct Allocated(*mut c_void);

impl Drop for Allocated {
    fn drop(&mut self) {
        // SAFETY: the functions that fill it ask for `LocalFree`, which also accepts null.
        unsafe { LocalFree(self.0) };
    }
}

pub(super) fn open_new(path: &Path) -> io::Result<File> {
    let (name, descriptor) = (long_name(path)?, private_descriptor()?);
    let attributes = attributes_with(&descriptor)?;
    // SAFETY: the name ends with NUL, and the descriptor outlives the call.
    let handle = unsafe {
        CreateFileW(
            name.as_ptr(),
            GENERIC_READ | GENERIC_WRITE,
            // Like the standard library, so that the file can be renamed while it is open.
            FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
            &raw const attributes,
            CREATE_NEW,
            FILE_ATTRIBUTE_NORMAL,
            null_mut(),
        )
    };
    if handle == INVALID_HANDLE_VALUE {
        return Err(io::Error::last_os_error());
    }
    // SAFETY: the handle is open, and has no other owner.
    Ok(unsafe { File::from_raw_handle(handle) })
}

pub(super) fn make_folder(folder: &Path) -> io::Result<()> {
    if folder.as_os_str().is_empty() || folder.is_dir() {
        return Ok(());
    }
    if let Some(parent) = folder.parent() {
        make_folder(parent)?;
    }
    let (name, descriptor) = (long_name(folder)?, private_descriptor()?);
    let attributes = attributes_with(&descriptor)?;
    // SAFETY: the name ends with NUL, and the descriptor outlives the call.
    let made = check(unsafe { CreateDirectoryW(name.as_ptr(), &raw const attributes) });
    // Another process may have been quicker.
    if folder.is_dir() { Ok(()) } else { made }
}

/// Whether this user owns a file or folder. Other users cannot make one that does.
pub(super) fn is_own(file: &File) -> io::Result<bool> {
    let (mut owner, mut descriptor): (PSID, _) = (null_mut(), Allocated(null_mut()));
    // SAFETY: the handle is open, and the parts that are not asked for may be null.
    let code = unsafe {
        GetSecurityInfo(
            file.as_raw_handle(),
            SE_FILE_OBJECT,
            OWNER_SECURITY_INFORMATION,
            &raw mut owner,
            null_mut(),
            null_mut(),
            null_mut(),
            &raw mut descriptor.0,
        )
    };
    if code != 0 {
        return Err(io::Error::from_raw_os_error(code.cast_signed()));
    }
    // SAFETY: `owner` points into `descriptor`.
    Ok(!owner.is_null() && unsafe { text_of(owner) }? == own_id()?)
}

/// Only verbatim paths, as `canonicalize` returns them, may have more than 260 characters.
fn long_name(path: &Path) -> io::Result<Vec<u16>> {
    match (fs::canonicalize(folder_of(path)), path.file_name()) {
        (Ok(folder), Some(name)) => wide(folder.join(name).as_os_str()),
        _ => wide(path.as_os_str()),
    }
}

/// Gives all rights (`FA`) to this user, the system (`SY`) and administrators (`BA`), also for the
/// contents of a folder (`OICI`). `P` keeps out inherited rights. See "Security Descriptor String
/// Format" in the documentation of Win32.
fn private_descriptor() -> io::Result<Allocated> {
    let user = own_id()?;
    let text = format!("O:{user}D:P(A;OICI;FA;;;{user})(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)");
    let (text, mut descriptor) = (wide(OsStr::new(&text))?, Allocated(null_mut()));
    // SAFETY: the text ends with NUL, and the last argument is optional.
    check(unsafe {
        ConvertStringSecurityDescriptorToSecurityDescriptorW(
            text.as_ptr(),
            SDDL_REVISION_1,
            &raw mut descriptor.0,
            null_mut(),
        )
    })?;
    Ok(descriptor)
}

fn attributes_with(descriptor: &Allocated) -> io::Result<SECURITY_ATTRIBUTES> {
    Ok(SECURITY_ATTRIBUTES {
        nLength: u32::try_from(size_of::<SECURITY_ATTRIBUTES>()).map_err(io::Error::other)?,
        lpSecurityDescriptor: descriptor.0,
        bInheritHandle: 0,
    })
}

/// The security identifier (SID) of this process's user, such as `S-1-5-18`.
pub(super) fn own_id() -> io::Result<String> {
    // Room for a `TOKEN_USER` and the SID behind it, which has at most 68 bytes.
    let mut buffer = [0_u64; 16];
    let mut len = u32::try_from(size_of_val(&buffer)).map_err(io::Error::other)?;
    let mut token = null_mut();
    // SAFETY: each result is used only if its call has succeeded. The buffer has `len` bytes and
    // the alignment of pointers, and outlives the pointer to the SID in it.
    unsafe {
        check(OpenProcessToken(
            GetCurrentProcess(),
            TOKEN_QUERY,
            &raw mut token,
        ))?;
        let token = OwnedHandle::from_raw_handle(token);
        let user = buffer.as_mut_ptr().cast::<TOKEN_USER>();
        check(GetTokenInformation(
            token.as_raw_handle(),
            TokenUser,
            user.cast(),
            len,
            &raw mut len,
        ))?;
        text_of((*user).User.Sid)
    }
}

/// # Safety
///
/// `id` must point to a SID.
unsafe fn text_of(id: PSID) -> io::Result<String> {
    let mut text: *mut u16 = null_mut();
    // SAFETY: after a successful call, `text` points to UTF-16 that ends with NUL.
    unsafe {
        check(ConvertSidToStringSidW(id, &raw mut text))?;
        let _allocated = Allocated(text.cast());
        let mut len = 0;
        while *text.add(len) != 0 {
            len += 1;
        }
        let units = std::slice::from_raw_parts(text, len);
        Ok(String::from_utf16_lossy(units))
    }
}

/// The result of a function that returns 0 if it fails.
fn check(returned: i32) -> io::Result<()> {
    if returned == 0 {
        return Err(io::Error::last_os_error());
    }
    Ok(())
}
