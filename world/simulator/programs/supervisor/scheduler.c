/* Runs a program's threads, one at a time and in a seeded order, until all of them wait. */

#include "supervisor.h"

/* A step ends after this much virtual time even if threads can run, so that other nodes get their turn. */
#define STEP_NS MS
/* Code takes no virtual time. But time must pass for a thread that never waits, so its calls begin to cost some. */
#define FREE_CALLS 2000
#define BUSY_CALL_NS (100 * US)
#define POLLING_CALLS 64
/* A program that neither rests nor writes a message for this long spins. */
#define BUSY_NS_MAX (5 * SECOND)
/* Real timers are a little late, and so break ties between nodes. */
#define LATENESS_NS (100 * US)
/* A thread that naps again and again while nothing happens naps longer each time. Input wakes it when it asked to be woken. */
#define NAP_NS (1100 * US)
#define EXACT_NAPS 3
#define LONGEST_NAP_NS (10 * MS)
#define TURNS_BETWEEN_POLLS 16

static bool is_turn_over;

void yield_turn(void) { is_turn_over = true; }

/* Whether the thread keeps looking for work without ever waiting. */
bool is_polling(const struct thread *thread) { return thread->calls > POLLING_CALLS; }

void park(struct thread *thread, enum state state, int64_t deadline) {
  thread->state = state;
  program->clock->steady_ns += US;
  if (thread->retries) return;
  // A wait of no length is one that we force on a polling thread.
  bool is_forced = deadline < now(), is_nap = deadline - now() <= NAP_NS;
  if (!is_forced) thread->calls = 0;
  thread->naps = is_nap ? thread->naps + 1 : 0;
  thread->asked_deadline = thread->deadline = deadline;
  int64_t stretch = (thread->naps - EXACT_NAPS) * MS;
  if (stretch > 0) thread->deadline = now() + (stretch < LONGEST_NAP_NS ? stretch : LONGEST_NAP_NS);
  if (deadline != NEVER) thread->deadline += draw_order() % LATENESS_NS;
  if (thread->process->is_go) adjust_go_wait(thread);
}

void retry(struct thread *thread) {
  thread->state = RUNNABLE;
  thread->retries = true;
}

static void expire(struct thread *thread) {
  if (thread->state == ASLEEP) answer(thread, 0);
  else if (thread->state == ON_FUTEX) answer(thread, -ETIMEDOUT);
  else if (thread->state == ON_SIGNAL) answer(thread, -EAGAIN);
  else retry(thread);
}

/* Ends the waits that are over, and returns the next deadline. */
static int64_t expire_waits(void) {
  int64_t next = fire_timers();
  EACH(thread, program->threads) {
    if (thread->state == RUNNABLE || thread->state == DEAD) continue;
    if (thread->deadline <= now()) expire(thread);
    else if (thread->deadline < next) next = thread->deadline;
  }
  return next;
}

static struct thread *choose_thread(void) {
  uint64_t count = 0;
  EACH(thread, program->threads) count += thread->state == RUNNABLE;
  uint64_t chosen = count > 1 ? draw_order() % count : 0;
  EACH(thread, program->threads) if (thread->state == RUNNABLE && chosen-- == 0) return thread;
  return NULL;
}

static void on_call(struct thread *thread) {
  load_call(thread);
  thread->has_mask = false;
  if (thread->calls <= FREE_CALLS) thread->calls++;
  else {
    program->clock->steady_ns += BUSY_CALL_NS;
    yield_turn();
  }
  handle_call(thread);
}

static void on_stop(struct thread *thread, int status) {
  switch (status >> 16) {
  case PTRACE_EVENT_SECCOMP: return on_call(thread);
  case PTRACE_EVENT_EXEC: return on_exec(thread);
  case PTRACE_EVENT_CLONE:
  case PTRACE_EVENT_FORK:
  case PTRACE_EVENT_VFORK: return on_new_child(thread);
  }
  if (WSTOPSIG(status) == SIGSEGV && answer_instruction(thread)) return;
  before_delivery(thread);
  thread->signal_to_deliver = WSTOPSIG(status);
}

static void run_turn(struct thread *thread) {
  is_turn_over = false;
  move_to_processor(thread);
  if (thread->retries) handle_call(thread);
  thread->retries = false;
  if (thread->new_child != 0) tell_new_child(thread);
  while (thread->state == RUNNABLE && program->outcome == WAITING) {
    int status = run_until_stop(thread, PTRACE_CONT);
    if (status == GONE) return;
    on_stop(thread, status);
    if (!is_turn_over) continue;
    // A call that was left to run natively must end first, because it may block once another thread has run.
    if (thread->state == RUNNABLE && status >> 16 == PTRACE_EVENT_SECCOMP && call_number(thread) >= 0) finish_call(thread);
    return;
  }
}

static void end_long_naps(void) {
  EACH(thread, program->threads) {
    thread->naps = 0;
    if (thread->deadline - LATENESS_NS > thread->asked_deadline) thread->deadline = thread->asked_deadline;
  }
}

/* Returns when the program must run next, even without input. */
int64_t run_step(void) {
  int64_t end = now() + STEP_NS;
  // The order of threads then depends on nothing that happened in earlier steps, so a shrunk trial often keeps it.
  program->order_draws = now();
  bool must_poll = feed_input();
  if (must_poll) end_long_naps();
  for (int turn = 1; program->outcome == WAITING; turn++) {
    if (must_poll || turn % TURNS_BETWEEN_POLLS == 0) wake_ready_threads();
    must_poll = false;
    int64_t next = expire_waits();
    struct thread *thread = interrupt_a_wait();
    if (thread == NULL) thread = choose_thread();
    if (thread == NULL) {
      drain_output();
      feed_input();
      if (wake_ready_threads()) continue;
      program->busy_ns = 0;
      return next;
    } else if (now() < end) run_turn(thread);
    else break;
    sweep_dead();
  }
  drain_output();
  program->busy_ns = step_output.length > 0 ? 0 : program->busy_ns + now() - (end - STEP_NS);
  if (program->busy_ns > BUSY_NS_MAX) give_up(SPINS, 0);
  return now();
}
