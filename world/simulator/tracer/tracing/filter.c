/*
 * Builds the seccomp filter, which decides whether a system call runs natively, fails, or stops the thread for the
 * tracer. The first matching rule wins. Any call that is not listed stops, so no unknown call can pass unnoticed.
 */

#include "../tracer.h"
#include "../files/files.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>

#define RUN SECCOMP_RET_ALLOW
#define STOP SECCOMP_RET_TRACE
#define FAIL_WITH(error) (SECCOMP_RET_ERRNO | (error))
#define RULES_MAX 1024
/* PR_SCHED_CORE, which older headers lack. */
#define SHARE_CORE 62

/* These give the same answer in every run, block rarely or never, and neither take nor return an id. */
static const int NATIVE_CALLS[] = {
    // Memory
    SYS_brk, SYS_mmap, SYS_munmap, SYS_mprotect, SYS_mremap, SYS_madvise, SYS_mincore, SYS_mlock, SYS_mlock2,
    SYS_munlock, SYS_mlockall, SYS_munlockall, SYS_membarrier, SYS_get_mempolicy, SYS_set_mempolicy, SYS_mbind,
    SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect, SYS_memfd_create,
    // Descriptors
    SYS_pread64, SYS_preadv, SYS_lseek, SYS_ioctl, SYS_fcntl, SYS_dup, SYS_pipe, SYS_pipe2,
    SYS_eventfd, SYS_eventfd2, SYS_epoll_create, SYS_epoll_create1, SYS_epoll_ctl, SYS_fadvise64, SYS_readahead,
    SYS_inotify_init, SYS_inotify_init1, SYS_inotify_add_watch, SYS_inotify_rm_watch,
    // Sockets that lead nowhere, or to the program itself
    SYS_socket, SYS_socketpair, SYS_getsockname, SYS_getpeername, SYS_getsockopt, SYS_setsockopt, SYS_shutdown,
    // Files
    SYS_fstat, SYS_fstatfs, SYS_getdents, SYS_getdents64, SYS_getcwd, SYS_fchdir, SYS_mkdir,
    SYS_mkdirat, SYS_rmdir, SYS_rename, SYS_renameat, SYS_renameat2, SYS_link, SYS_linkat,
    SYS_symlink, SYS_symlinkat, SYS_truncate, SYS_ftruncate, SYS_fallocate, SYS_chmod, SYS_fchmod, SYS_fchmodat,
    SYS_chown, SYS_fchown, SYS_fchownat, SYS_utimensat, SYS_umask, SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr,
    SYS_listxattr, SYS_llistxattr, SYS_flistxattr, SYS_setxattr, SYS_fsetxattr,
    // Signals
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigpending, SYS_sigaltstack,
    // Processes. ptrace reports the first four as events.
    SYS_clone, SYS_fork, SYS_vfork, SYS_execveat, SYS_arch_prctl, SYS_prctl, SYS_personality,
    SYS_set_robust_list, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getresuid, SYS_getresgid, SYS_getgroups,
    SYS_setresuid, SYS_setresgid, SYS_getrlimit, SYS_setrlimit, SYS_uname, SYS_sched_get_priority_min,
    SYS_sched_get_priority_max,
};

/* The action applies if an argument of the call has one of the values. It overrides the list above. */
struct exception {
  int call, argument;
  uint32_t action;
  const int *values;
  size_t count;
};

#define VALUES(...) (const int[]){__VA_ARGS__}, COUNT_OF(((int[]){__VA_ARGS__}))

static const struct exception EXCEPTIONS[] = {
    // An event loop that polls without a timeout reads the clock, too, and so lets time pass.
    {SYS_epoll_wait, 3, RUN, VALUES(0)},
    {SYS_epoll_pwait, 3, RUN, VALUES(0)},
    // Libraries use these for fstat.
    {SYS_newfstatat, 3, RUN, VALUES(AT_EMPTY_PATH)},
    {SYS_statx, 2, RUN, VALUES(AT_EMPTY_PATH)},
    {SYS_mmap, 2, STOP, VALUES(PROT_READ | PROT_EXEC)},
    {SYS_rt_sigaction, 0, STOP, VALUES(SIGSEGV)},
    {SYS_prlimit64, 0, RUN, VALUES(0)},
    {SYS_flock, 1, RUN, VALUES(LOCK_UN, LOCK_SH | LOCK_NB, LOCK_EX | LOCK_NB)},
    {SYS_fcntl, 1, STOP,
     VALUES(F_SETLKW, F_OFD_SETLKW, F_GETLK, F_OFD_GETLK, F_SETOWN, F_GETOWN, F_SETOWN_EX, F_GETOWN_EX, F_SETLEASE,
            F_NOTIFY)},
    {SYS_ioctl, 1, STOP, VALUES(FIOSETOWN, FIOGETOWN, SIOCSPGRP, SIOCGPGRP, TIOCSPGRP, TIOCGPGRP, TIOCGSID)},
    {SYS_prctl, 0, STOP, VALUES(PR_SET_PTRACER, PR_SET_PDEATHSIG, PR_GET_PDEATHSIG, PR_SET_DUMPABLE, SHARE_CORE)},
    {SYS_getsockopt, 2, STOP, VALUES(SO_PEERCRED)},
    {SYS_setsockopt, 2, STOP, VALUES(SO_PASSCRED)},
};

/* A server's sockets and network interfaces are emulated, so these calls stop for servers. */
static const int SOCKET_CALLS[] = {SYS_socket,     SYS_getsockname, SYS_getpeername,
                                   SYS_getsockopt, SYS_setsockopt,  SYS_shutdown, SYS_sendfile};
static const struct exception QUEUE_IOCTLS = {SYS_ioctl, 1, STOP, VALUES(SIOCINQ, SIOCOUTQ, SIOCOUTQNSD, SIOCATMARK)};
static const struct exception INTERFACE_IOCTLS = {
    SYS_ioctl, 1, STOP,
    VALUES(SIOCGIFCONF, SIOCGIFNAME, SIOCGIFINDEX, SIOCGIFFLAGS, SIOCGIFMTU, SIOCGIFMETRIC, SIOCGIFTXQLEN,
           SIOCGIFHWADDR, SIOCGIFADDR, SIOCGIFDSTADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK, SIOCETHTOOL)};

typedef struct sock_filter rule;

static rule load_word(size_t offset) { return (rule)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset); }

/* Applies the action if the loaded word is one of the values. A jump reaches over at most 255 of them. */
static rule *add_rules(rule *next, const int *values, size_t count, uint32_t action) {
  _Static_assert(COUNT_OF(NATIVE_CALLS) <= 256, "split the list");
  // A match jumps over the remaining comparisons to the return. If the last one fails too, it skips the return.
  while (count-- > 0) *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, *values++, count, count == 0);
  *next++ = (rule)BPF_STMT(BPF_RET | BPF_K, action);
  return next;
}

static rule *add_exception(rule *next, struct exception exception) {
  // Any other call skips the comparisons and three more rules: the two loads and the return.
  *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, exception.call, 0, exception.count + 3);
  *next++ = load_word(offsetof(struct seccomp_data, args) + exception.argument * sizeof(uint64_t));
  next = add_rules(next, exception.values, exception.count, exception.action);
  *next++ = load_word(offsetof(struct seccomp_data, nr));
  return next;
}

/* A refused call must stop, so that it is reported. One that is always refused is not native, and needs no rule. */
static rule *add_refusal(rule *next, const struct refusal *refusal) {
  if (refusal->condition == ANY_ARGUMENTS) return next;
  int comparison = refusal->condition == ARGUMENT_EQUALS ? BPF_JEQ : BPF_JSET;
  *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, refusal->call, 0, 4);
  *next++ = load_word(offsetof(struct seccomp_data, args) + refusal->arg_index * sizeof(uint64_t));
  *next++ = (rule)BPF_JUMP(BPF_JMP | comparison | BPF_K, refusal->value, 0, 1);
  *next++ = (rule)BPF_STMT(BPF_RET | BPF_K, STOP);
  *next++ = load_word(offsetof(struct seccomp_data, nr));
  return next;
}

/* Besides writes, these change a server's files. Of mappings, only shared ones can. */
static rule *add_disk_rules(rule *next) {
  *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mmap, 0, 4);
  *next++ = load_word(offsetof(struct seccomp_data, args[3]));
  *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, MAP_SHARED, 0, 1);
  *next++ = (rule)BPF_STMT(BPF_RET | BPF_K, STOP);
  *next++ = load_word(offsetof(struct seccomp_data, nr));
  return add_rules(next, VALUES(SYS_ftruncate, SYS_fallocate), STOP);
}

/* Runs in the child before exec. With `input_never_blocks`, reads of stdin run natively (threads/go.c). */
bool install_filter(bool input_never_blocks) {
  rule rules[RULES_MAX], *next = rules;
  *next++ = load_word(offsetof(struct seccomp_data, arch));
  *next++ = (rule)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0);
  *next++ = (rule)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS);
  *next++ = load_word(offsetof(struct seccomp_data, nr));
  int machine_calls[UINT8_MAX];
  if (is_server()) next = add_rules(next, machine_calls, list_machine_calls(machine_calls), STOP);
  if (input_never_blocks) next = add_exception(next, (struct exception){SYS_read, 0, RUN, VALUES(STDIN_FILENO)});
  if (input_never_blocks) next = add_exception(next, (struct exception){SYS_fcntl, 1, STOP, VALUES(F_SETFL)});
  // Only a few seeds switch threads at a write to stderr (descriptors/writes.c). The others need no stop there.
  uint32_t stderr_action = is_race_seed() ? STOP : RUN;
  next = add_exception(next, (struct exception){SYS_write, 0, stderr_action, VALUES(STDERR_FILENO)});
  next = add_exception(next, (struct exception){SYS_writev, 0, stderr_action, VALUES(STDERR_FILENO)});
  for (size_t i = 0; i < COUNT_OF(EXCEPTIONS); i++) next = add_exception(next, EXCEPTIONS[i]);
  if (is_server()) next = add_exception(next, INTERFACE_IOCTLS);
  if (is_server()) next = add_rules(next, SOCKET_CALLS, COUNT_OF(SOCKET_CALLS), STOP);
  if (is_server()) next = add_exception(next, QUEUE_IOCTLS);
  EACH_REFUSAL(refusal) next = add_refusal(next, refusal);
  if (is_server()) next = add_disk_rules(next);
  next = add_rules(next, NATIVE_CALLS, COUNT_OF(NATIVE_CALLS), RUN);
  // The C library tries this in every thread and does without it, so it is not worth a stop and a report.
  next = add_rules(next, VALUES(SYS_rseq), FAIL_WITH(ENOSYS));
  *next++ = (rule)BPF_STMT(BPF_RET | BPF_K, STOP);
  struct sock_fprog filter = {next - rules, rules};
  return trap_cycle_counter() && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter) == 0;
}

/* Undoes `input_never_blocks` after an exec, by adding a second filter. The kernel applies the stricter of the two. */
void stop_at_reads(struct thread *thread) {
  struct {
    rule rules[4];
    struct sock_fprog filter;
  } data = {.rules = {load_word(offsetof(struct seccomp_data, nr))}};
  *add_rules(data.rules + 1, VALUES(SYS_read), STOP) = (rule)BPF_STMT(BPF_RET | BPF_K, RUN);
  // The memory below a new stack is unused.
  uint64_t address = stack_pointer(&thread->registers) - sizeof data;
  data.filter.len = COUNT_OF(data.rules);
  data.filter.filter = (rule *)address;
  write_memory(thread, address, &data, sizeof data);
  uint64_t filter = address + sizeof data.rules;
  struct call call = {SYS_seccomp, {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, filter}};
  long result = inject_call(thread, call);
  if (result != 0) end_program_with(OUTCOME_LOST, -result);
}
