/* The seccomp filter. Every call that is not listed here stops the program, so none that we do not know can pass unnoticed. */

#include "supervisor.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>

/* These give the same answer in every run, and block rarely or never. */
static const int NATIVE[] = {
    // Memory
    SYS_brk, SYS_mmap, SYS_munmap, SYS_mprotect, SYS_mremap, SYS_madvise, SYS_msync, SYS_mlock, SYS_munlock, SYS_membarrier,
    SYS_get_mempolicy, SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect, SYS_memfd_create,
    // Descriptors
    SYS_write, SYS_writev, SYS_pread64, SYS_preadv, SYS_pwrite64, SYS_pwritev, SYS_lseek, SYS_ioctl, SYS_fcntl, SYS_dup, SYS_pipe,
    SYS_pipe2, SYS_eventfd, SYS_eventfd2, SYS_epoll_create, SYS_epoll_create1, SYS_epoll_ctl, SYS_flock, SYS_fadvise64,
    // Sockets that lead nowhere, or to the program itself
    SYS_socket, SYS_socketpair, SYS_getsockname, SYS_getpeername, SYS_getsockopt, SYS_setsockopt, SYS_shutdown,
    // Files
    SYS_open, SYS_openat, SYS_creat, SYS_stat, SYS_lstat, SYS_fstat, SYS_newfstatat, SYS_statx, SYS_statfs, SYS_fstatfs, SYS_access,
    SYS_faccessat, SYS_faccessat2, SYS_getdents, SYS_getdents64, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_readlink, SYS_readlinkat,
    SYS_mkdir, SYS_mkdirat, SYS_rmdir, SYS_unlink, SYS_unlinkat, SYS_rename, SYS_renameat, SYS_renameat2, SYS_link, SYS_linkat,
    SYS_symlink, SYS_symlinkat, SYS_truncate, SYS_ftruncate, SYS_fallocate, SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown,
    SYS_fchownat, SYS_utimensat, SYS_umask, SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr, SYS_flistxattr,
    // Signals
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigpending, SYS_sigaltstack,
    // Processes. ptrace reports the first five as events.
    SYS_clone, SYS_fork, SYS_vfork, SYS_execve, SYS_exit_group, SYS_arch_prctl, SYS_prctl, SYS_set_robust_list, SYS_getuid, SYS_geteuid,
    SYS_getgid, SYS_getegid, SYS_getresuid, SYS_getresgid, SYS_getgroups, SYS_setresuid, SYS_setresgid, SYS_capget, SYS_getrlimit,
    SYS_setrlimit, SYS_prlimit64, SYS_getpriority, SYS_uname, SYS_clock_getres, SYS_sched_getparam, SYS_sched_getscheduler,
    SYS_sched_get_priority_min, SYS_sched_get_priority_max};

/* Programs do without these, because older kernels lack them. */
static const int MISSING[] = {SYS_rseq,        SYS_clone3,   SYS_io_uring_setup, SYS_epoll_pwait2,    SYS_pidfd_open,
                              SYS_close_range, SYS_sendfile, SYS_splice,         SYS_copy_file_range, SYS_openat2};

/* These succeed without doing anything. A kill keeps what was written, so there is nothing to sync. */
static const int SKIPPED[] = {SYS_fsync, SYS_fdatasync, SYS_sync_file_range, SYS_sync, SYS_syncfs, SYS_sched_setaffinity,
                              SYS_setpriority, SYS_setpgid};

static struct sock_filter *add_rules(struct sock_filter *rule, const int *calls, size_t count, uint32_t action) {
  for (size_t at = 0; at < count; at++) {
    *rule++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, calls[at], 0, 1);
    *rule++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action);
  }
  return rule;
}

/* Applies the action if the call has this value in an argument. */
static struct sock_filter *add_rule_for(struct sock_filter *rule, int call, int which, uint32_t value, uint32_t action) {
  *rule++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 4);
  *rule++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args) + which * sizeof(uint64_t));
  rule = add_rules(rule, (int[]){value}, 1, action);
  *rule++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  return rule;
}

bool install_filter(bool input_never_blocks) {
  struct sock_filter rules[32 + 2 * (COUNT_OF(NATIVE) + COUNT_OF(MISSING) + COUNT_OF(SKIPPED))] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
  };
  // An event loop that polls without a timeout reads the clock, too, and so lets time pass.
  struct sock_filter *next = add_rule_for(rules + 4, SYS_epoll_wait, 3, 0, SECCOMP_RET_ALLOW);
  next = add_rule_for(next, SYS_epoll_pwait, 3, 0, SECCOMP_RET_ALLOW);
  if (input_never_blocks) next = add_rule_for(next, SYS_read, 0, STDIN_FILENO, SECCOMP_RET_ALLOW);
  if (input_never_blocks) next = add_rule_for(next, SYS_fcntl, 1, F_SETFL, SECCOMP_RET_TRACE);
  next = add_rule_for(next, SYS_mmap, 2, PROT_READ | PROT_EXEC, SECCOMP_RET_TRACE);
  next = add_rules(next, NATIVE, COUNT_OF(NATIVE), SECCOMP_RET_ALLOW);
  next = add_rules(next, MISSING, COUNT_OF(MISSING), SECCOMP_RET_ERRNO | ENOSYS);
  next = add_rules(next, SKIPPED, COUNT_OF(SKIPPED), SECCOMP_RET_ERRNO | 0);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
  struct sock_fprog filter = {next - rules, rules};
  return trap_counter() && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter) == 0;
}
