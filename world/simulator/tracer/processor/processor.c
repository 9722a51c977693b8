/*
 * Keeps the caller's thread, the supervisor and its programs on one processor for a while. Only one of them runs at a
 * time, and waking another processor for each turn would take longer than the turn.
 */

#include "../supervisor.h"

#include <sched.h>

static cpu_set_t allowed, chosen;
static pid_t caller;
static bool was_normal;

/* A batch thread that is woken lets its waker finish, which saves two switches. Children inherit the policy. */
void use_batch_policy(void) { sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}); }

/* The kernel has just woken us, on the processor that suited it best. */
void share_processor(pid_t caller_tid) {
  int processor = sched_getcpu();
  if (caller != 0 || processor < 0 || sched_getaffinity(caller_tid, sizeof allowed, &allowed) != 0) return;
  caller = caller_tid;
  CPU_ZERO(&chosen);
  CPU_SET(processor, &chosen);
  sched_setaffinity(0, sizeof chosen, &chosen);
  sched_setaffinity(caller, sizeof chosen, &chosen);
  was_normal = sched_getscheduler(caller) == SCHED_OTHER;
  if (was_normal) sched_setscheduler(caller, SCHED_BATCH, &(struct sched_param){0});
}

void leave_processor(void) {
  if (caller == 0) return;
  sched_setaffinity(0, sizeof allowed, &allowed);
  sched_setaffinity(caller, sizeof allowed, &allowed);
  if (was_normal) sched_setscheduler(caller, SCHED_OTHER, &(struct sched_param){0});
  caller = 0;
}

/* A thread follows only when it is about to run. */
void move_to_processor(struct thread *thread) {
  int processor = sched_getcpu();
  if (caller == 0 || thread->processor == processor + 1) return;
  sched_setaffinity(thread->tid, sizeof chosen, &chosen);
  thread->processor = processor + 1;
}
