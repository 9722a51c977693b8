/* Futexes, on which all locks and condition variables are built. */

#include "supervisor.h"

#include <limits.h>
#include <linux/futex.h>

/* Wakes those that have waited longest. With no process, the futex may be shared by several. */
int wake_futex(const struct process *process, uint64_t address, int most, uint32_t bits) {
  int woken = 0;
  for (; woken < most; woken++) {
    struct thread *first = NULL;
    EACH(thread, program->threads) {
      if (thread->state != ON_FUTEX || thread->futex.address != address || !(thread->futex.bits & bits)) continue;
      if ((process == NULL || thread->process == process) && (first == NULL || thread->futex.ticket < first->futex.ticket)) first = thread;
    }
    if (first == NULL) break;
    answer(first, 0);
  }
  return woken;
}

static void wait_on_futex(struct thread *thread, uint32_t bits, int64_t deadline) {
  uint32_t value;
  read_memory(thread, argument(thread, 0), &value, sizeof value);
  if (value != (uint32_t)argument(thread, 2)) return answer(thread, -EAGAIN);
  thread->futex.address = argument(thread, 0);
  thread->futex.ticket = program->futex_tickets++;
  thread->futex.bits = bits;
  park(thread, ON_FUTEX, deadline);
}

static void wake(struct thread *thread, int most, uint32_t bits) {
  // We cannot tell which processes share the memory, so all their waiters are woken. Waiters must allow for that anyway.
  bool is_private = (argument(thread, 1) & FUTEX_PRIVATE_FLAG) || program->processes->next == NULL;
  int woken = wake_futex(is_private ? thread->process : NULL, argument(thread, 0), is_private ? most : INT_MAX, bits);
  answer(thread, woken < most ? woken : most);
  if (woken > 0) yield_turn();
}

void on_futex(struct thread *thread) {
  int clock = argument(thread, 1) & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  switch (argument(thread, 1) & FUTEX_CMD_MASK) {
  case FUTEX_WAIT: return wait_on_futex(thread, ~0u, deadline_after(read_duration(thread, argument(thread, 3), 1)));
  case FUTEX_WAIT_BITSET:
    return wait_on_futex(thread, argument(thread, 5), deadline_at(clock, read_duration(thread, argument(thread, 3), 1)));
  case FUTEX_WAKE: return wake(thread, argument(thread, 2), ~0u);
  case FUTEX_WAKE_BITSET: return wake(thread, argument(thread, 2), argument(thread, 5));
  // Moving waiters to another futex only saves them a wake-up.
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE: return wake(thread, INT_MAX, ~0u);
  default: refuse_call(thread);
  }
}
