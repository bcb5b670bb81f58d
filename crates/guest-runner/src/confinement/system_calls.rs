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

/// What the default profile of Docker forbids too, or allows only to administrators, and whatever
/// reaches files, other processes or the network.
const FORBIDDEN: &[libc::c_long] = &[
    // Files, by their names.
    libc::SYS_fchmodat,
    libc::SYS_fchownat,
    libc::SYS_linkat,
    libc::SYS_lremovexattr,
    libc::SYS_lsetxattr,
    libc::SYS_mkdirat,
    libc::SYS_mknodat,
    libc::SYS_openat,
    libc::SYS_openat2,
    libc::SYS_removexattr,
    #[cfg(not(target_arch = "riscv64"))]
    libc::SYS_renameat,
    libc::SYS_renameat2,
    libc::SYS_setxattr,
    libc::SYS_symlinkat,
    libc::SYS_truncate,
    libc::SYS_unlinkat,
    libc::SYS_utimensat,
    // The file with machine code. These calls need no descriptor that is open for writing.
    libc::SYS_fchmod,
    libc::SYS_fchown,
    libc::SYS_fremovexattr,
    libc::SYS_fsetxattr,
    // Signals. `ioctl` can name the process that a socket signals (`FIOSETOWN` in socket(7)).
    libc::SYS_ioctl,
    libc::SYS_kill,
    libc::SYS_pidfd_send_signal,
    libc::SYS_rt_sigqueueinfo,
    libc::SYS_rt_tgsigqueueinfo,
    libc::SYS_tkill,
    // Priorities, memory and queues of other processes.
    libc::SYS_ioprio_set,
    libc::SYS_migrate_pages,
    libc::SYS_move_pages,
    libc::SYS_mq_unlink,
    libc::SYS_msgctl,
    libc::SYS_msgget,
    libc::SYS_msgrcv,
    libc::SYS_msgsnd,
    libc::SYS_sched_setaffinity,
    libc::SYS_sched_setattr,
    libc::SYS_sched_setparam,
    libc::SYS_sched_setscheduler,
    libc::SYS_semctl,
    libc::SYS_semget,
    libc::SYS_semop,
    libc::SYS_semtimedop,
    libc::SYS_setpriority,
    libc::SYS_shmat,
    libc::SYS_shmctl,
    libc::SYS_shmget,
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
    libc::SYS_socket,
    libc::SYS_socketpair,
    // Large interfaces of the kernel.
    libc::SYS_add_key,
    libc::SYS_bpf,
    libc::SYS_fanotify_init,
    libc::SYS_io_uring_enter,
    libc::SYS_io_uring_register,
    libc::SYS_io_uring_setup,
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
    libc::SYS_chmod,
    libc::SYS_chown,
    libc::SYS_creat,
    libc::SYS_futimesat,
    libc::SYS_lchown,
    libc::SYS_link,
    libc::SYS_mkdir,
    libc::SYS_mknod,
    libc::SYS_open,
    libc::SYS_rename,
    libc::SYS_rmdir,
    libc::SYS_symlink,
    libc::SYS_unlink,
    libc::SYS_utime,
    libc::SYS_utimes,
];
#[cfg(not(target_arch = "x86_64"))]
const OLDER_FORMS: &[libc::c_long] = &[];

/// Makes these calls fail in this thread and those that it starts. Returns false if the kernel has
/// no filters, or if an outer filter forbids them.
pub(super) fn forbid() -> io::Result<bool> {
    let listed = rules().and_then(refusing).map_err(io::Error::other)?;
    match apply_filter(&[hiding_calls(), listed].concat()) {
        Ok(()) => Ok(true),
        Err(Error::Seccomp(_)) => Ok(false),
        Err(error) => Err(io::Error::other(error)),
    }
}

/// Forbidden calls. One with rules is forbidden only if any of them matches.
type Rules = BTreeMap<libc::c_long, Vec<SeccompRule>>;

fn rules() -> Result<Rules, BackendError> {
    let argument = |index, comparison, value: u32| {
        let length = SeccompCmpArgLen::Dword;
        let condition = SeccompCondition::new(index, length, comparison, value.into())?;
        SeccompRule::new(vec![condition])
    };
    let always = FORBIDDEN.iter().chain(OLDER_FORMS);
    let mut rules: Rules = always.map(|call| (*call, Vec::new())).collect();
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

fn refusing(rules: Rules) -> Result<BpfProgram, BackendError> {
    let processor = TargetArch::try_from(std::env::consts::ARCH)?;
    let refuse = SeccompAction::Errno(libc::EPERM.unsigned_abs());
    SeccompFilter::new(rules, SeccompAction::Allow, refuse, processor)?.try_into()
}

/// Makes newer calls look missing, so that libc uses older ones. New kernels add forms of forbidden
/// calls, such as `fchmodat2`, and x32 has a second, high number for each call (seccomp(2)).
/// seccompiler cannot compare the number of a call with a bound.
///
/// `memfd_create` looks missing too. wasmtime then copies a program's data, where it would fail at
/// the limit of open files (`MemoryImageSource::from_data` in its source).
fn hiding_calls() -> BpfProgram {
    let instruction = |code: u32, k, jf| sock_filter {
        code: code.try_into().expect("codes of BPF have 16 bits"),
        jt: 0,
        jf,
        k,
    };
    let missing = SeccompAction::Errno(libc::ENOSYS.unsigned_abs()).into();
    let memfd_create = libc::SYS_memfd_create
        .try_into()
        .expect("numbers of calls are small");
    vec![
        // The number is the first field of `seccomp_data`.
        instruction(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, 0, 0),
        instruction(libc::BPF_JMP | libc::BPF_JGE, FIRST_NEWER_CALL, 1),
        instruction(libc::BPF_RET, missing, 0),
        instruction(libc::BPF_JMP | libc::BPF_JEQ, memfd_create, 1),
        instruction(libc::BPF_RET, missing, 0),
    ]
}

#[cfg(test)]
mod tests;
