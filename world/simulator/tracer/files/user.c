/* Servers seem to run as one ordinary user, with the same limits and on the same host, also when Ordeal is root. */

#include "../supervisor.h"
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

/* As far as the host allows. */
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
  for (int right = 0; right < CAPABILITIES_MAX; right++)
    if (right != CAP_DAC_READ_SEARCH && (right != CAP_DAC_OVERRIDE || !has_foreign_mount()))
      prctl(PR_CAPBSET_DROP, right, 0, 0, 0);
}

static int exchange_limit(struct thread *thread, int id, unsigned resource, uint64_t new_at, uint64_t old_at) {
  const struct thread *owner = id == 0 ? thread : thread_with_id(id);
  if (owner == NULL) return -ESRCH;
  if (resource >= RLIM_NLIMITS) return -EINVAL;
  struct rlimit old = limit_of(owner->process, resource), wanted;
  if (new_at != 0) {
    if (!read_memory(thread, new_at, &wanted, sizeof wanted)) return -EFAULT;
    if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
    if (wanted.rlim_max > old.rlim_max) return -EPERM;
    owner->process->limits.values[resource] = wanted;
    owner->process->limits.is_set[resource] = true;
    apply_limit(owner->tid, resource, wanted.rlim_cur);
  }
  return old_at == 0 || write_memory(thread, old_at, &old, sizeof old) ? 0 : -EFAULT;
}

void on_limit(struct thread *thread) {
  const uint64_t *given = thread->call.arguments;
  switch (call_number(thread)) {
  case SYS_getrlimit: return answer(thread, exchange_limit(thread, 0, given[0], 0, given[1]));
  case SYS_setrlimit: return answer(thread, exchange_limit(thread, 0, given[0], given[1], 0));
  default: answer(thread, exchange_limit(thread, given[0], given[1], given[2], given[3]));
  }
}

void on_get_user(struct thread *thread) { answer(thread, USER_ID); }

static bool write_user(const struct thread *thread, int which) {
  return write_memory(thread, argument(thread, which), &(uid_t){USER_ID}, sizeof(uid_t));
}

/* getresuid and getresgid */
void on_get_users(struct thread *thread) {
  answer(thread, write_user(thread, 0) && write_user(thread, 1) && write_user(thread, 2) ? 0 : -EFAULT);
}

void on_set_user(struct thread *thread) {
  long call = call_number(thread);
  int count = call == SYS_setuid || call == SYS_setgid ? 1 : call == SYS_setreuid || call == SYS_setregid ? 2 : 3;
  for (int which = 0; which < count; which++) {
    int id = argument(thread, which);
    if (id != USER_ID && (id != -1 || count == 1)) return answer(thread, id == -1 ? -EINVAL : -EPERM);
  }
  answer(thread, 0);
}

void on_groups(struct thread *thread) {
  int room = argument(thread, 0);
  if (call_number(thread) == SYS_setgroups) answer(thread, -EPERM);
  else answer(thread, room < 0 ? -EINVAL : room == 0 || write_user(thread, 1) ? 1 : -EFAULT);
}

void on_capget(struct thread *thread) {
  static const struct __user_cap_data_struct NONE[2];
  struct __user_cap_header_struct header;
  read_memory(thread, argument(thread, 0), &header, sizeof header);
  bool is_valid = header.version == _LINUX_CAPABILITY_VERSION_3 && real_id(header.pid) != NO_SUCH_ID;
  if (is_valid && argument(thread, 1) != 0) answer_with(thread, 1, NONE, sizeof NONE);
  else on_capabilities(thread);
}

void on_uname(struct thread *thread) {
  struct utsname real, shown = {"Linux", "ordeal", "5.8.0", "#1", "", "(none)"};
  uname(&real);
  strcpy(shown.machine, real.machine);
  answer_with(thread, 0, &shown, sizeof shown);
}
