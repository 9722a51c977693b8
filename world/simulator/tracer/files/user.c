/*
 * Emulates the system calls for user ids, capabilities, resource limits and uname. Servers seem to run as one ordinary
 * user, with the same limits and on the same host, even when Ordeal runs as root.
 */

#include "../tracer.h"
#include "files.h"

#include <linux/capability.h>
#include <sys/utsname.h>

#define MB (1 << 20)
/* Redis wants 10,032. Some programs close every possible one, and each close is a stop. */
#define OPEN_FILES 16384

struct rlimit limit_of(const struct process *process, int resource) {
  if (process != NULL && process->limits.is_set[resource]) return process->limits.values[resource];
  switch (resource) {
  case RLIMIT_NOFILE: return (struct rlimit){OPEN_FILES, OPEN_FILES};
  // This one also decides where libraries are loaded.
  case RLIMIT_STACK: return (struct rlimit){8 * MB, RLIM_INFINITY};
  case RLIMIT_CORE: return (struct rlimit){0, RLIM_INFINITY};
  case RLIMIT_MEMLOCK: return (struct rlimit){MB / 16, MB / 16};
  case RLIMIT_NICE:
  case RLIMIT_RTPRIO: return (struct rlimit){0, 0};
  default: return (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
  }
}

/* Sets the real soft limit, as far as the host's hard limit allows. */
static void apply_limit(pid_t pid, int resource, rlim_t value) {
  // These count real time, or what the real user does elsewhere.
  if (resource == RLIMIT_CPU || resource == RLIMIT_NPROC || resource == RLIMIT_SIGPENDING) return;
  struct rlimit real;
  if (prlimit(pid, resource, NULL, &real) != 0) return;
  real.rlim_cur = resource == RLIMIT_CORE ? 0 : MIN(value, real.rlim_max);
  prlimit(pid, resource, &real, NULL);
}

/* For a new program's first process. Root keeps only what it needs to use the files of other users. */
void become_ordinary_user(void) {
  enum { CAPABILITIES_MAX = 64 };
  umask(022);
  for (int resource = 0; resource < RLIM_NLIMITS; resource++)
    apply_limit(0, resource, limit_of(NULL, resource).rlim_cur);
  for (int capability = 0; capability < CAPABILITIES_MAX; capability++)
    if (capability != CAP_DAC_READ_SEARCH && (capability != CAP_DAC_OVERRIDE || !has_mount_of_other_user()))
      prctl(PR_CAPBSET_DROP, capability, 0, 0, 0);
}

static int exchange_limit(struct thread *thread, int id, unsigned resource, uint64_t new_address,
                          uint64_t old_address) {
  const struct thread *owner = id == 0 ? thread : find_thread(id);
  if (owner == NULL) return -ESRCH;
  if (resource >= RLIM_NLIMITS) return -EINVAL;
  struct rlimit old = limit_of(owner->process, resource), wanted;
  if (new_address != 0) {
    if (!read_memory(thread, new_address, &wanted, sizeof wanted)) return -EFAULT;
    if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
    if (wanted.rlim_max > old.rlim_max) return note_refusal(thread, EPERM, "to raise a hard limit");
    owner->process->limits.values[resource] = wanted;
    owner->process->limits.is_set[resource] = true;
    apply_limit(owner->tid, resource, wanted.rlim_cur);
  }
  return old_address == 0 || write_memory(thread, old_address, &old, sizeof old) ? 0 : -EFAULT;
}

void on_limit(struct thread *thread) {
  const uint64_t *args = thread->call.arguments;
  switch (call_number(thread)) {
  case SYS_getrlimit: return answer_call(thread, exchange_limit(thread, 0, args[0], 0, args[1]));
  case SYS_setrlimit: return answer_call(thread, exchange_limit(thread, 0, args[0], args[1], 0));
  default: answer_call(thread, exchange_limit(thread, args[0], args[1], args[2], args[3]));
  }
}

void on_get_user(struct thread *thread) { answer_call(thread, USER_ID); }

static bool write_user(const struct thread *thread, int arg_index) {
  return write_memory(thread, argument(thread, arg_index), &(uid_t){USER_ID}, sizeof(uid_t));
}

/* getresuid and getresgid */
void on_get_users(struct thread *thread) {
  answer_call(thread, write_user(thread, 0) && write_user(thread, 1) && write_user(thread, 2) ? 0 : -EFAULT);
}

void on_set_user(struct thread *thread) {
  long call = call_number(thread);
  int count = call == SYS_setuid || call == SYS_setgid ? 1 : call == SYS_setreuid || call == SYS_setregid ? 2 : 3;
  for (int arg_index = 0; arg_index < count; arg_index++) {
    int id = argument(thread, arg_index);
    // -1 means "leave unchanged", except to setuid and setgid.
    if (id == -1 && count == 1) return answer_call(thread, -EINVAL);
    if (id != -1 && id != USER_ID) return refuse_call(thread, EPERM, "with another id");
  }
  answer_call(thread, 0);
}

void on_groups(struct thread *thread) {
  int capacity = argument(thread, 0);
  if (call_number(thread) == SYS_setgroups) refuse_call(thread, EPERM, "");
  else answer_call(thread, capacity < 0 ? -EINVAL : capacity == 0 || write_user(thread, 1) ? 1 : -EFAULT);
}

void on_capget(struct thread *thread) {
  static const struct __user_cap_data_struct NONE[2];
  struct __user_cap_header_struct header;
  read_memory(thread, argument(thread, 0), &header, sizeof header);
  bool is_valid = header.version == _LINUX_CAPABILITY_VERSION_3 && to_real_id(header.pid) != NO_SUCH_ID;
  if (is_valid && argument(thread, 1) != 0) answer_with_data(thread, 1, NONE, sizeof NONE);
  else on_capabilities(thread);
}

void on_uname(struct thread *thread) {
  struct utsname real, reported = {"Linux", HOST_NAME, KERNEL_RELEASE, "#1", "", "(none)"};
  uname(&real);
  strcpy(reported.machine, real.machine);
  if (has_own_host()) strcpy(reported.nodename, program->host.name);
  answer_with_data(thread, 0, &reported, sizeof reported);
}
