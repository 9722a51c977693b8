/* Priorities and scheduling policies are only remembered: the seed alone orders threads. They need no privilege. */

#include "../supervisor.h"
#include "../files/files.h"

#include <sched.h>
#include <sys/resource.h>

#define NICE_MIN (-20)
#define NICE_MAX 19

static bool is_meant(const struct thread *caller, const struct thread *thread) {
  int id = argument(caller, 1);
  switch ((int)argument(caller, 0)) {
  case PRIO_PROCESS: return thread == (id == 0 ? caller : thread_with_id(id));
  case PRIO_PGRP: return getpgid(thread->tid) == (id == 0 ? getpgid(caller->tid) : real_id(id));
  default: return id == 0 || (uid_t)id == (is_server() ? USER_ID : getuid());
  }
}

/* getpriority returns the highest among the threads, counted from 1. */
void on_priority(struct thread *caller) {
  if ((unsigned)argument(caller, 0) > PRIO_USER) return answer(caller, -EINVAL);
  bool sets = call_number(caller) == SYS_setpriority;
  int nice = argument(caller, 2), result = -ESRCH;
  EACH(thread, program->threads) {
    if (thread->state == DEAD || !is_meant(caller, thread)) continue;
    if (sets) thread->scheduling.nice = MAX(NICE_MIN, MIN(nice, NICE_MAX));
    result = sets ? 0 : MAX(result, NICE_MAX + 1 - thread->scheduling.nice);
  }
  answer(caller, result);
}

static int set_policy(const struct thread *caller, struct scheduling *scheduling, int policy, uint64_t address) {
  int priority, plain = policy & ~SCHED_RESET_ON_FORK;
  if (!read_memory(caller, address, &priority, sizeof priority)) return address == 0 ? -EINVAL : -EFAULT;
  if (priority < MAX(0, sched_get_priority_min(plain)) || priority > sched_get_priority_max(plain)) return -EINVAL;
  scheduling->policy = policy;
  scheduling->priority = priority;
  return 0;
}

void on_policy(struct thread *caller) {
  int id = argument(caller, 0);
  struct thread *thread = id == 0 ? caller : thread_with_id(id);
  if (thread == NULL) return answer(caller, id < 0 ? -EINVAL : -ESRCH);
  struct scheduling *its = &thread->scheduling;
  switch (call_number(caller)) {
  case SYS_sched_getscheduler: return answer(caller, its->policy);
  case SYS_sched_getparam: return answer_with(caller, 1, &its->priority, sizeof its->priority);
  case SYS_sched_setparam: return answer(caller, set_policy(caller, its, its->policy, argument(caller, 1)));
  case SYS_sched_setscheduler: return answer(caller, set_policy(caller, its, argument(caller, 1), argument(caller, 2)));
  case SYS_sched_rr_get_interval: return answer_with(caller, 1, &(struct timespec){0, 4 * MS}, sizeof(struct timespec));
  }
}
