//! Job objects, which limit processes on Windows. See `JOBOBJECT_BASIC_LIMIT_INFORMATION` in the
//! documentation of Win32 for the limits, and "Nested Jobs" for a process that is in two.

#![expect(unsafe_code, reason = "calls Windows")]

use std::io;
use std::os::windows::io::{AsRawHandle as _, FromRawHandle as _, OwnedHandle, RawHandle};
use std::process::Child;
use std::ptr::null;
use windows_sys::Win32::System::JobObjects::{
    AssignProcessToJobObject, CreateJobObjectW, JOB_OBJECT_LIMIT_ACTIVE_PROCESS,
    JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE,
    JOB_OBJECT_LIMIT_PROCESS_MEMORY, JOBOBJECT_EXTENDED_LIMIT_INFORMATION,
    JobObjectExtendedLimitInformation, SetInformationJobObject,
};
use windows_sys::Win32::System::Threading::GetCurrentProcess;

/// The only handle of a job object.
#[derive(Debug)]
pub(crate) struct JobObject(OwnedHandle);

impl JobObject {
    /// From now on the child can start no process, and shows no dialog if it crashes. It ends when
    /// the handle is closed.
    pub(crate) fn around(child: &Child) -> io::Result<Self> {
        let mut limits = JOBOBJECT_EXTENDED_LIMIT_INFORMATION::default();
        limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
            | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION
            | JOB_OBJECT_LIMIT_ACTIVE_PROCESS;
        limits.BasicLimitInformation.ActiveProcessLimit = 1;
        Self::new(&limits, child.as_raw_handle())
    }

    fn new(limits: &JOBOBJECT_EXTENDED_LIMIT_INFORMATION, process: RawHandle) -> io::Result<Self> {
        let len = u32::try_from(size_of_val(limits)).map_err(io::Error::other)?;
        // SAFETY: both arguments are optional.
        let created = unsafe { CreateJobObjectW(null(), null()) };
        if created.is_null() {
            return Err(io::Error::last_os_error());
        }
        // SAFETY: the handle is open, and has no other owner.
        let job = Self(unsafe { OwnedHandle::from_raw_handle(created) });
        let (handle, limits) = (job.0.as_raw_handle(), std::ptr::from_ref(limits));
        let class = JobObjectExtendedLimitInformation;
        // SAFETY: `limits` has `len` bytes, and the type that belongs to this class.
        let has_failed = unsafe {
            SetInformationJobObject(handle, class, limits.cast(), len) == 0
                || AssignProcessToJobObject(handle, process) == 0
        };
        if has_failed {
            return Err(io::Error::last_os_error());
        }
        Ok(job)
    }
}

/// Limits the memory that this process can commit. The job object lives as long as the process, and
/// without a handle its limit cannot be raised.
pub(super) fn limit_own_memory(bytes: u64) -> io::Result<()> {
    let mut limits = JOBOBJECT_EXTENDED_LIMIT_INFORMATION::default();
    limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_PROCESS_MEMORY;
    limits.ProcessMemoryLimit = usize::try_from(bytes).unwrap_or(usize::MAX);
    // SAFETY: it returns a constant.
    let own = unsafe { GetCurrentProcess() };
    JobObject::new(&limits, own).map(drop)
}
