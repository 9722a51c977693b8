/*
 * Pins the simulator's thread (the caller), the tracer and the tracees to one CPU for a while. Only one of them runs at
 * a time, and waking another CPU for each switch would take longer than the work between two switches.
 */

#include "../tracer.h"

#include <sched.h>

static cpu_set_t original_cpus, pinned_cpus;
static pid_t caller;
static bool had_default_policy;

/* A batch thread that is woken lets its waker finish, which saves two switches. Children inherit the policy. */
void use_batch_policy(void) { sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}); }

/* Takes the current CPU, which the kernel has just chosen as the best one on which to wake us. */
void pin_to_current_cpu(pid_t caller_tid) {
  int cpu = sched_getcpu();
  if (caller != 0 || cpu < 0 || sched_getaffinity(caller_tid, sizeof original_cpus, &original_cpus) != 0) return;
  caller = caller_tid;
  CPU_ZERO(&pinned_cpus);
  CPU_SET(cpu, &pinned_cpus);
  sched_setaffinity(0, sizeof pinned_cpus, &pinned_cpus);
  sched_setaffinity(caller, sizeof pinned_cpus, &pinned_cpus);
  had_default_policy = sched_getscheduler(caller) == SCHED_OTHER;
  if (had_default_policy) sched_setscheduler(caller, SCHED_BATCH, &(struct sched_param){0});
}

void unpin_cpu(void) {
  if (caller == 0) return;
  sched_setaffinity(0, sizeof original_cpus, &original_cpus);
  sched_setaffinity(caller, sizeof original_cpus, &original_cpus);
  if (had_default_policy) sched_setscheduler(caller, SCHED_OTHER, &(struct sched_param){0});
  caller = 0;
}

/* A tracee's thread is pinned lazily, when it is about to run. */
void move_to_pinned_cpu(struct thread *thread) {
  int cpu = sched_getcpu();
  // `pinned_cpu` counts from 1, so that 0 means a thread that was never pinned.
  if (caller == 0 || thread->pinned_cpu == cpu + 1) return;
  sched_setaffinity(thread->tid, sizeof pinned_cpus, &pinned_cpus);
  thread->pinned_cpu = cpu + 1;
}
