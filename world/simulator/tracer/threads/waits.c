/*
 * Parks threads, and ends their waits when virtual time reaches their deadlines. A parked thread stays in its ptrace
 * stop, and the scheduler skips it. Even a very short sleep lasts about as long as it would on an idle machine.
 */

#include "../tracer.h"

/*
 * Real timers are a little late, and so break ties between nodes. Deadlines in one slot end together, so the few
 * nanoseconds that another reading of the clock adds to a deadline change nothing.
 */
#define SLOT_NS (40 * US)
#define SLACK_MIN_NS (20 * US)
/* After this many empty polls in a row, each further poll is delayed, unless input arrives. */
#define FREE_POLLS 64
#define POLL_DELAY_NS MS

/* Waiters with lower tickets have come earlier. */
uint64_t next_ticket(void) {
  static uint64_t tickets;
  return tickets++;
}

bool is_polling(const struct thread *thread) { return thread->empty_polls > FREE_POLLS; }

/* Counts a poll that has found nothing. Returns whether the thread is now busy-polling. */
bool count_empty_poll(struct thread *thread) {
  if (!is_polling(thread)) thread->empty_polls++;
  return is_polling(thread);
}

static int64_t add_timer_slack(int64_t deadline) {
  int64_t slot = (deadline > now() ? deadline : now()) / SLOT_NS + 1;
  return slot * SLOT_NS + SLACK_MIN_NS + draw(DRAW_TIMER_SLACK, slot, 0) % SLOT_NS;
}

/* A call that is parked again during a retry keeps its first deadline. */
void park_thread(struct thread *thread, enum thread_state state, int64_t deadline) {
  thread->state = state;
  if (thread->is_retrying) return;
  thread->parked_at = now();
  thread->sysmon_rounds = 0;
  thread->requested_deadline = thread->deadline = deadline;
  if (state == ON_DISK) return;
  thread->wake_point = 0;
  // A wait of under a microsecond counts as a poll. Any other resets the counters that detect busy threads.
  bool is_poll = deadline >= now() && deadline < now() + US;
  if (!is_poll) thread->calls = thread->empty_polls = 0;
  if (deadline == NEVER) return;
  thread->deadline = add_timer_slack(is_poll && count_empty_poll(thread) ? now() + POLL_DELAY_NS : deadline);
  if (thread->process->is_go) adjust_go_wait(thread);
  // Each reading moves the wall clock slightly ahead of virtual time. Add that lead, or the wait would seem too short
  // by that clock. Go measures waits by the monotonic clock.
  else thread->deadline = MAX(thread->deadline, deadline + (program->clock->last_wall_reading_ns - now()));
}

/* Wakes the thread. Its call is handled again at the start of its next turn. */
void retry_call(struct thread *thread) {
  thread->state = RUNNABLE;
  thread->is_retrying = true;
}

void wake_polling_threads(void) {
  EACH(thread, program->threads) {
    bool is_throttled = is_polling(thread) && thread->state != ON_DISK;
    if (is_throttled && thread->deadline > add_timer_slack(now())) thread->deadline = add_timer_slack(now());
  }
}

static void expire_wait(struct thread *thread) {
  if (thread->state == ASLEEP) answer_call(thread, 0);
  else if (thread->state == ON_FUTEX) answer_call(thread, -ETIMEDOUT);
  else if (thread->state == ON_SIGNAL || thread->state == ON_SEMAPHORE) answer_call(thread, -EAGAIN);
  else if (thread->state == SPINNING) thread->state = RUNNABLE;
  else retry_call(thread);
}

/* Ends the waits that are over, and returns the next deadline. */
int64_t expire_waits(void) {
  int64_t next_timer = fire_timers(), next_completion = complete_aio_requests();
  int64_t next = MIN(next_timer, next_completion);
  EACH(thread, program->threads) {
    if (thread->state == RUNNABLE || thread->state == DEAD) continue;
    if (thread->deadline <= now()) expire_wait(thread);
    else if (thread->deadline < next) next = thread->deadline;
  }
  return next;
}
