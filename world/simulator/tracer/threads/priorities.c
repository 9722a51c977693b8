/*
 * Emulates the system calls for nice values and scheduling policies. The values need no privilege, and are only stored
 * so that they read back: the seed alone decides the order of threads.
 */

#include "../tracer.h"
#include "../files/files.h"

#include <sched.h>
#include <sys/resource.h>

#define NICE_MIN (-20)
#define NICE_MAX 19

/* Whether the caller's getpriority or setpriority applies to the thread. */
static bool is_target(const struct thread *caller, const struct thread *thread) {
  int id = argument(caller, 1);
  switch ((int)argument(caller, 0)) {
  case PRIO_PROCESS: return thread == (id == 0 ? caller : find_thread(id));
  case PRIO_PGRP: return getpgid(thread->tid) == (id == 0 ? getpgid(caller->tid) : to_real_id(id));
  default: return id == 0 || (uid_t)id == (is_server() ? USER_ID : getuid());
  }
}

/* The raw getpriority returns 20 minus the lowest nice value among its targets. */
void on_priority(struct thread *caller) {
  if ((unsigned)argument(caller, 0) > PRIO_USER) return answer_call(caller, -EINVAL);
  bool is_setter = call_number(caller) == SYS_setpriority;
  int nice = argument(caller, 2), result = -ESRCH;
  EACH(thread, program->threads) {
    if (thread->state == DEAD || !is_target(caller, thread)) continue;
    if (is_setter) thread->scheduling.nice = MAX(NICE_MIN, MIN(nice, NICE_MAX));
    result = is_setter ? 0 : MAX(result, NICE_MAX + 1 - thread->scheduling.nice);
  }
  answer_call(caller, result);
}

static int set_policy(const struct thread *caller, struct scheduling *scheduling, int policy, uint64_t address) {
  int priority, base_policy = policy & ~SCHED_RESET_ON_FORK;
  if (!read_memory(caller, address, &priority, sizeof priority)) return address == 0 ? -EINVAL : -EFAULT;
  if (priority < MAX(0, sched_get_priority_min(base_policy)) || priority > sched_get_priority_max(base_policy))
    return -EINVAL;
  scheduling->policy = policy;
  scheduling->priority = priority;
  return 0;
}

void on_policy(struct thread *caller) {
  int id = argument(caller, 0);
  struct thread *thread = id == 0 ? caller : find_thread(id);
  if (thread == NULL) return answer_call(caller, id < 0 ? -EINVAL : -ESRCH);
  struct scheduling *scheduling = &thread->scheduling;
  switch (call_number(caller)) {
  case SYS_sched_getscheduler: return answer_call(caller, scheduling->policy);
  case SYS_sched_getparam: return answer_with_data(caller, 1, &scheduling->priority, sizeof scheduling->priority);
  case SYS_sched_setparam:
    return answer_call(caller, set_policy(caller, scheduling, scheduling->policy, argument(caller, 1)));
  case SYS_sched_setscheduler:
    return answer_call(caller, set_policy(caller, scheduling, argument(caller, 1), argument(caller, 2)));
  case SYS_sched_rr_get_interval:
    return answer_with_data(caller, 1, &(struct timespec){0, 4 * MS}, sizeof(struct timespec));
  }
}
