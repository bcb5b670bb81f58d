//! A seccomp filter. It keeps a program from rarely used parts of the kernel, where most of the
//! kernel's own faults are found, and from what Landlock allows.
//!
//! Landlock covers `truncate` from Linux 6.2 on and signals from 6.12 on (`fs.rs` and `scope.rs` of
//! its crate). It does not cover the mode, owner, times and attributes of files (`landlock.h`).
//!
//! The filter names what is forbidden. A list of what is allowed would differ between versions of
//! libc and of the engines.

use nix::libc;
use seccompiler::{
    BackendError, BpfProgram, Error, SeccompAction, SeccompCmpArgLen, SeccompCmpOp,
    SeccompCondition, SeccompFilter, SeccompRule, TargetArch, apply_filter, sock_filter,
};
use std::collections::BTreeMap;
use std::io;

/// Number of the first call that Linux 6.1 does not have. It is the same on all three processors.
const FIRST_NEWER_CALL: u32 = 451;
/// `F_SETOWN` and `F_SETOWN_EX` of `asm-generic/fcntl.h`: a socket then signals the named process.
const SET_OWNER: [u32; 2] = [8, 15];

/// Forbidden to guests and to the Python client's checked call.
const SIDE_EFFECTS: &[libc::c_long] = &[
    // Changes to files that Landlock does not cover.
    libc::SYS_fchmod,
    libc::SYS_fchmodat,
    libc::SYS_fchown,
    libc::SYS_fchownat,
    libc::SYS_fremovexattr,
    libc::SYS_fsetxattr,
    libc::SYS_lremovexattr,
    libc::SYS_lsetxattr,
    libc::SYS_removexattr,
    libc::SYS_setxattr,
    libc::SYS_utimensat,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_chmod,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_chown,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_futimesat,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_lchown,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_utime,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_utimes,
    // Signals. `ioctl` can name the process that a socket signals (`FIOSETOWN` in socket(7)).
    libc::SYS_ioctl,
    libc::SYS_kill,
    libc::SYS_pidfd_send_signal,
    libc::SYS_rt_sigqueueinfo,
    libc::SYS_rt_tgsigqueueinfo,
    libc::SYS_tkill,
    // Memory and queues that processes share.
    libc::SYS_mq_unlink,
    libc::SYS_msgget,
    libc::SYS_semget,
    libc::SYS_shmget,
    // Sockets of every kind. io_uring has its own way to open one.
    libc::SYS_io_uring_setup,
    libc::SYS_socket,
    libc::SYS_socketpair,
];

/// Also forbidden to guests: what the default profile of Docker forbids too, or allows only to
/// administrators, and whatever else reaches files, other processes or the network.
const FORBIDDEN: &[libc::c_long] = &[
    // Files, by their names.
    libc::SYS_linkat,
    libc::SYS_mkdirat,
    libc::SYS_mknodat,
    libc::SYS_openat,
    libc::SYS_openat2,
    #[cfg(not(target_arch = "riscv64"))]
    libc::SYS_renameat,
    libc::SYS_renameat2,
    libc::SYS_symlinkat,
    libc::SYS_truncate,
    libc::SYS_unlinkat,
    // Priorities, memory and queues of other processes.
    libc::SYS_ioprio_set,
    libc::SYS_migrate_pages,
    libc::SYS_move_pages,
    libc::SYS_msgctl,
    libc::SYS_msgrcv,
    libc::SYS_msgsnd,
    libc::SYS_sched_setaffinity,
    libc::SYS_sched_setattr,
    libc::SYS_sched_setparam,
    libc::SYS_sched_setscheduler,
    libc::SYS_semctl,
    libc::SYS_semop,
    libc::SYS_semtimedop,
    libc::SYS_setpriority,
    libc::SYS_shmat,
    libc::SYS_shmctl,
    // Other programs and processes.
    libc::SYS_execve,
    libc::SYS_execveat,
    libc::SYS_kcmp,
    libc::SYS_pidfd_getfd,
    libc::SYS_pidfd_open,
    libc::SYS_process_vm_readv,
    libc::SYS_process_vm_writev,
    libc::SYS_ptrace,
    // Connections.
    libc::SYS_accept,
    libc::SYS_accept4,
    libc::SYS_bind,
    libc::SYS_connect,
    libc::SYS_listen,
    // Large interfaces of the kernel.
    libc::SYS_add_key,
    libc::SYS_bpf,
    libc::SYS_fanotify_init,
    libc::SYS_io_uring_enter,
    libc::SYS_io_uring_register,
    libc::SYS_keyctl,
    libc::SYS_perf_event_open,
    libc::SYS_request_key,
    libc::SYS_userfaultfd,
    // Settings of the machine and of its file systems.
    libc::SYS_acct,
    libc::SYS_chroot,
    libc::SYS_clock_settime,
    libc::SYS_delete_module,
    libc::SYS_finit_module,
    libc::SYS_fsopen,
    libc::SYS_init_module,
    libc::SYS_mount,
    libc::SYS_move_mount,
    libc::SYS_name_to_handle_at,
    libc::SYS_open_by_handle_at,
    libc::SYS_open_tree,
    libc::SYS_personality,
    libc::SYS_pivot_root,
    libc::SYS_quotactl,
    libc::SYS_reboot,
    libc::SYS_setns,
    libc::SYS_settimeofday,
    libc::SYS_swapoff,
    libc::SYS_swapon,
    libc::SYS_syslog,
    libc::SYS_umount2,
    libc::SYS_unshare,
];

/// Older forms of the calls for files, which only this processor has.
#[cfg(target_arch = "x86_64")]
const OLDER_FORMS: &[libc::c_long] = &[
    libc::SYS_creat,
    libc::SYS_link,
    libc::SYS_mkdir,
    libc::SYS_mknod,
    libc::SYS_open,
    libc::SYS_rename,
    libc::SYS_rmdir,
    libc::SYS_symlink,
    libc::SYS_unlink,
];
#[cfg(not(target_arch = "x86_64"))]
const OLDER_FORMS: &[libc::c_long] = &[];

/// Applies the filter for guests.
pub(super) fn forbid() -> io::Result<bool> {
    // Without `memfd_create`, wasmtime copies a program's data, where it would fail at the limit of
    // open files (`MemoryImageSource::from_data` in its source).
    Ok(refuse(always(&[libc::SYS_memfd_create]), libc::ENOSYS)?
        && refuse(rules().map_err(io::Error::other)?, libc::EPERM)?)
}

/// Applies the filter for the checked call. The client recognises a refusal by `EACCES`.
pub(super) fn forbid_side_effects() -> io::Result<bool> {
    let mut rules = always(SIDE_EFFECTS);
    rules.extend(always(&[libc::SYS_mq_open, libc::SYS_tgkill]));
    // Children stay in the process group, and so end with it.
    rules.extend(always(&[libc::SYS_setpgid, libc::SYS_setsid]));
    refuse(rules, libc::EACCES)
}

/// Makes calls fail with `errno` in this thread and whatever it starts. Returns false if the kernel
/// has no filters, or if an outer filter forbids them.
fn refuse(rules: Rules, errno: i32) -> io::Result<bool> {
    let refusal = SeccompAction::Errno(errno.unsigned_abs());
    let listed = TargetArch::try_from(std::env::consts::ARCH)
        .and_then(|processor| SeccompFilter::new(rules, SeccompAction::Allow, refusal, processor))
        .and_then(BpfProgram::try_from)
        .map_err(io::Error::other)?;
    match apply_filter(&[hiding_newer_calls(), listed].concat()) {
        Ok(()) => Ok(true),
        Err(Error::Seccomp(_)) => Ok(false),
        Err(error) => Err(io::Error::other(error)),
    }
}

/// Forbidden calls. One with rules is forbidden only if any of them matches.
type Rules = BTreeMap<libc::c_long, Vec<SeccompRule>>;

fn always(calls: &[libc::c_long]) -> Rules {
    calls.iter().map(|call| (*call, Vec::new())).collect()
}

fn rules() -> Result<Rules, BackendError> {
    let argument = |index, comparison, value: u32| {
        let length = SeccompCmpArgLen::Dword;
        let condition = SeccompCondition::new(index, length, comparison, value.into())?;
        SeccompRule::new(vec![condition])
    };
    let mut rules = always(&[SIDE_EFFECTS, FORBIDDEN, OLDER_FORMS].concat());
    // `abort` signals the own process, and `setrlimit` names it as 0.
    for (call, own) in [
        (libc::SYS_tgkill, std::process::id()),
        (libc::SYS_prlimit64, 0),
    ] {
        rules.insert(call, vec![argument(0, SeccompCmpOp::Ne, own)?]);
    }
    for command in SET_OWNER {
        let rule = argument(1, SeccompCmpOp::Eq, command)?;
        rules.entry(libc::SYS_fcntl).or_default().push(rule);
    }
    Ok(rules)
}

/// Makes newer calls look missing, so that libc uses older ones. New kernels add forms of forbidden
/// calls, such as `fchmodat2`, and x32 has a second, high number for each call (seccomp(2)).
/// seccompiler cannot compare the number of a call with a bound.
fn hiding_newer_calls() -> BpfProgram {
    let instruction = |code: u32, k, jf| sock_filter {
        code: code.try_into().expect("codes of BPF have 16 bits"),
        jt: 0,
        jf,
        k,
    };
    let missing = SeccompAction::Errno(libc::ENOSYS.unsigned_abs()).into();
    vec![
        // The number is the first field of `seccomp_data`.
        instruction(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, 0, 0),
        instruction(libc::BPF_JMP | libc::BPF_JGE, FIRST_NEWER_CALL, 1),
        instruction(libc::BPF_RET, missing, 0),
    ]
}

#[cfg(test)]
mod tests;
