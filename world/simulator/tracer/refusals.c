/*
 * Refuses system calls that Linux might have served, and reports each to the simulator (programs/refusals.ts), so that
 * a store is not blamed for what follows. An error that Linux would give too is no refusal.
 */

#include "tracer.h"

#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

/* SO_PEERPIDFD, ARCH_SET_CPUID, FICLONE, FICLONERANGE and FS_IOC_FIEMAP, which some headers lack. */
#define PEER_PIDFD 77
#define SET_CPUID 0x1012
#define CLONE_FILE _IOW(0x94, 9, int)
#define CLONE_FILE_RANGE _IOW(0x94, 13, char[32])
#define LIST_EXTENTS _IOWR('f', 11, char[32])
#define NEW_NAMESPACES (CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS)

#define ALWAYS ANY_ARGUMENTS, 0, 0, ""

static const struct refusal REFUSALS[] = {
    // Programs do without these, because older kernels lack them.
    {SYS_clone3, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_io_uring_setup, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_pidfd_open, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_pidfd_send_signal, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_pidfd_getfd, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_close_range, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_openat2, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_sched_getattr, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_sched_setattr, ENOSYS, ALL_PROGRAMS, ALWAYS},
    {SYS_getsockopt, ENOPROTOOPT, ALL_PROGRAMS, ARGUMENT_EQUALS, 2, PEER_PIDFD, "with SO_PEERPIDFD"},
    {SYS_sendfile, ENOSYS, MAELSTROM_NODES, ALWAYS},
    {SYS_splice, ENOSYS, MAELSTROM_NODES, ALWAYS},
    {SYS_copy_file_range, ENOSYS, MAELSTROM_NODES, ALWAYS},

    // These would take a thread, its calls or its instructions out of the tracer's control.
    {SYS_clone, EPERM, ALL_PROGRAMS, ARGUMENT_HAS_BITS, 0, NEW_NAMESPACES, "with a new namespace"},
    {SYS_clone, EPERM, ALL_PROGRAMS, ARGUMENT_HAS_BITS, 0, CLONE_UNTRACED, "with CLONE_UNTRACED"},
    {SYS_prctl, EINVAL, ALL_PROGRAMS, ARGUMENT_EQUALS, 0, PR_SET_SECCOMP, "with PR_SET_SECCOMP"},
    {SYS_prctl, EINVAL, ALL_PROGRAMS, ARGUMENT_EQUALS, 0, PR_SET_TSC, "with PR_SET_TSC"},
    {SYS_arch_prctl, ENODEV, ALL_PROGRAMS, ARGUMENT_EQUALS, 0, SET_CPUID, "with ARCH_SET_CPUID"},

    // These would change a file unseen by the disk model, or show where the host has stored it.
    {SYS_ioctl, EOPNOTSUPP, SERVERS, ARGUMENT_EQUALS, 1, CLONE_FILE, "with FICLONE"},
    {SYS_ioctl, EOPNOTSUPP, SERVERS, ARGUMENT_EQUALS, 1, CLONE_FILE_RANGE, "with FICLONERANGE"},
    {SYS_ioctl, EOPNOTSUPP, SERVERS, ARGUMENT_EQUALS, 1, LIST_EXTENTS, "with FS_IOC_FIEMAP"},
    {SYS_madvise, EOPNOTSUPP, SERVERS, ARGUMENT_EQUALS, 2, MADV_REMOVE, "with MADV_REMOVE"},
#ifdef __aarch64__
    // Redis tests this advice through /proc/self/smaps, and exits if it cannot. A server has no such file, because its
    // numbers differ from run to run. So we answer as a kernel without the advice does.
    {SYS_madvise, EINVAL, SERVERS, ARGUMENT_EQUALS, 2, MADV_FREE, "with MADV_FREE"},
#endif
};

/* Iterates over the entries that apply to the current program. Begins and ends with NULL. */
const struct refusal *next_refusal(const struct refusal *previous) {
  for (const struct refusal *next = previous ? previous + 1 : REFUSALS; next < REFUSALS + COUNT_OF(REFUSALS); next++)
    if (next->scope != (is_server() ? MAELSTROM_NODES : SERVERS)) return next;
  return NULL;
}

/* Whether runtimes commonly make this call at their start, only to learn what the machine offers. */
static bool is_common_probe(const struct thread *thread) {
  enum { MULTIPATH_TCP = 262 };
  switch (call_number(thread)) {
  case SYS_io_uring_setup:
  case SYS_pidfd_open:
  case SYS_close_range:
  case SYS_sched_getattr:
  case SYS_setrlimit:
  case SYS_prlimit64: return true;
  case SYS_madvise: return (int)argument(thread, 2) == MADV_FREE;
  case SYS_socket: return (int)argument(thread, 2) == MULTIPATH_TCP;
  default: return false;
  }
}

/* glibc tries clone3 for each thread and each posix_spawn, and always falls back to clone. */
static bool has_libc_fallback(const struct thread *thread) {
  uint64_t flags;
  return call_number(thread) == SYS_clone3 && read_memory(thread, argument(thread, 0), &flags, sizeof flags) &&
         (flags & CLONE_VM);
}

/* Returns -error. `variant` completes the call's name, as in "with MSG_OOB". It is empty if every use is refused. */
long note_refusal(const struct thread *thread, int error, const char *variant) {
  if (has_libc_fallback(thread)) return -error;
  struct record record = {.subject = SUBJECT_REFUSAL,
                          .length = strlen(variant),
                          .values = {call_number(thread), error, is_common_probe(thread)}};
  memcpy(emit_record(record), variant, record.length);
  return -error;
}

void refuse_call(struct thread *thread, int error, const char *variant) {
  answer_call(thread, note_refusal(thread, error, variant));
}

static bool matches(const struct thread *thread, const struct refusal *refusal) {
  if (call_number(thread) != refusal->call) return false;
  uint32_t value = argument(thread, refusal->arg_index);
  if (refusal->condition == ARGUMENT_EQUALS) return value == refusal->value;
  return refusal->condition == ANY_ARGUMENTS || (value & refusal->value) != 0;
}

/* Returns false unless the call is in REFUSALS. */
bool refuse_if_listed(struct thread *thread) {
  EACH_REFUSAL(refusal) {
    if (!matches(thread, refusal)) continue;
    refuse_call(thread, refusal->error, refusal->variant);
    return true;
  }
  return false;
}
