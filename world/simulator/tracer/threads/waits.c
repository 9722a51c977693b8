/* When a thread's wait ends. A sleep lasts as long as it would on an idle machine, however short it is. */

#include "../supervisor.h"

/*
 * Real timers are a little late, and so break ties between nodes. Deadlines in one slot end together, so the few
 * nanoseconds that another reading of the clock adds to a deadline change nothing.
 */
#define SLOT_NS (40 * US)
#define LATENESS_MIN_NS (20 * US)
/* A thread that keeps looking for work without ever waiting is made to rest between two looks, unless input comes. */
#define FREE_POLLS 64
#define POLL_REST_NS MS

/* Waiters with lower tickets have come earlier. */
uint64_t new_ticket(void) {
  static uint64_t tickets;
  return tickets++;
}

bool is_polling(const struct thread *thread) { return thread->polls > FREE_POLLS; }

/* Counts a look for work that has found none. Returns whether the thread has made many since it last waited. */
bool keeps_polling(struct thread *thread) {
  if (!is_polling(thread)) thread->polls++;
  return is_polling(thread);
}

static int64_t soon_after(int64_t deadline) {
  int64_t slot = (deadline > now() ? deadline : now()) / SLOT_NS + 1;
  return slot * SLOT_NS + LATENESS_MIN_NS + draw(LATENESS, slot, 0) % SLOT_NS;
}

void park(struct thread *thread, enum state state, int64_t deadline) {
  thread->state = state;
  if (thread->retries) return;
  thread->parked_at = now();
  thread->asked_deadline = thread->deadline = deadline;
  if (state == ON_DISK) return;
  bool is_poll = deadline >= now() && deadline < now() + US;
  if (!is_poll) thread->calls = thread->polls = 0;
  if (deadline == NEVER) return;
  thread->deadline = soon_after(is_poll && keeps_polling(thread) ? now() + POLL_REST_NS : deadline);
  if (thread->process->is_go) adjust_go_wait(thread);
  // The wall clock's readings may be ahead, and the wait must not seem short by them. Go measures by the other clock.
  else thread->deadline = MAX(thread->deadline, deadline + (program->clock->wall_ns - now()));
}

void retry(struct thread *thread) {
  thread->state = RUNNABLE;
  thread->retries = true;
}

void wake_polling_threads(void) {
  EACH(thread, program->threads) {
    bool rests = is_polling(thread) && thread->state != ON_DISK;
    if (rests && thread->deadline > soon_after(now())) thread->deadline = soon_after(now());
  }
}

static void expire(struct thread *thread) {
  if (thread->state == ASLEEP) answer(thread, 0);
  else if (thread->state == ON_FUTEX) answer(thread, -ETIMEDOUT);
  else if (thread->state == ON_SIGNAL || thread->state == ON_SEMAPHORE) answer(thread, -EAGAIN);
  else if (thread->state == SPINNING) thread->state = RUNNABLE;
  else retry(thread);
}

/* Ends the waits that are over, and returns the next deadline. */
int64_t expire_waits(void) {
  int64_t next = fire_timers();
  EACH(thread, program->threads) {
    if (thread->state == RUNNABLE || thread->state == DEAD) continue;
    if (thread->deadline <= now()) expire(thread);
    else if (thread->deadline < next) next = thread->deadline;
  }
  return next;
}
