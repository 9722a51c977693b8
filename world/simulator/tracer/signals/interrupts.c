/*
 * Decides which thread gets a pending signal, and interrupts the call in which that thread is parked. The scheduler
 * calls this before each turn. The kernel gives a process-directed signal to the first stopped thread that resumes, so
 * we resume the one that Linux would have chosen.
 */

#include "../tracer.h"

/* `interrupt_result` is the call's result if a signal ends the wait: -EINTR, a count, or a code that restarts it. */
void park_interruptibly(struct thread *thread, enum thread_state state, int64_t deadline, long interrupt_result) {
  if (thread->state == DEAD) return;
  thread->interrupt_result = interrupt_result;
  park_thread(thread, state, deadline);
}

/* Reads the temporary signal mask of a call such as ppoll, if any. Returns false if the kernel would reject it. */
bool load_wait_mask(struct thread *thread, uint64_t address, size_t length) {
  if (address == 0) return true;
  // The new mask may unblock a pending signal. `is_signalled` makes `route_pending_signals` look at the process again.
  thread->process->is_signalled |= thread->process->has_pending_signal;
  return thread->has_mask = length == sizeof thread->mask && read_memory(thread, address, &thread->mask, length);
}

static bool is_interruptible(const struct thread *thread) {
  enum thread_state state = thread->state;
  return state == ASLEEP || state == ON_FUTEX || state == ON_DESCRIPTORS || state == ON_CHILD || state == ON_SIGNAL ||
         state == ON_LOCK || state == ON_SEMAPHORE;
}

static void interrupt_wait(struct thread *thread) {
  if (thread->state == ASLEEP) return interrupt_sleep(thread);
  if (thread->state == ON_DESCRIPTORS && is_ready(thread->awaited, thread->awaited_count)) return retry_call(thread);
  write_time_left(thread, time_left_of(thread));
  // sigsuspend returns at once, and the kernel keeps its mask until the handler has begun.
  struct call suspend = {SYS_rt_sigsuspend, {0, sizeof thread->mask}};
  if (thread->has_mask) run_with_data(thread, suspend, 0, &thread->mask, sizeof thread->mask);
  bool is_restart_code = thread->interrupt_result <= RESTART_SYS;
  if (is_restart_code) interrupt_call(thread, thread->interrupt_result);
  else answer_call(thread, thread->interrupt_result);
}

/*
 * Ends the thread's wait if it has a signal to take. `claimed` gathers the signals of the process that have found their
 * thread. Returns whether this one must run before its siblings.
 */
static bool offer_signals(struct thread *thread, uint64_t *claimed) {
  if (thread == NULL || thread->state == DEAD || thread->state == ON_SIBLINGS) return false;
  struct signal_sets signals = read_signal_sets(thread);
  uint64_t pending = signals.thread_pending | (signals.process_pending & ~*claimed);
  uint64_t blocked = is_interruptible(thread) && thread->has_mask ? thread->mask : signals.blocked;
  uint64_t awaited = thread->state == ON_SIGNAL ? pending & thread->awaited_signals : 0;
  uint64_t taken = awaited | (pending & ~blocked & ~signals.ignored);
  thread->process->has_pending_signal |= pending != 0;
  if (taken == 0) return false;
  // It may take only some of them, so we must look again.
  thread->process->is_signalled = true;
  *claimed |= taken & signals.process_pending;
  if (awaited != 0) retry_call(thread);
  else if (thread->state == SPINNING) thread->state = RUNNABLE;
  else if (is_interruptible(thread)) interrupt_wait(thread);
  return thread->state == RUNNABLE && (taken & signals.process_pending) && count_live_threads(thread->process) > 1;
}

/* Linux prefers the main thread, but gives SIGCHLD to the thread that created the child. */
static struct thread *offer_to_threads(struct process *process) {
  struct thread *preferred = find_thread(process->preferred_thread_id);
  if (preferred == NULL || preferred->process != process) preferred = find_thread(process->id);
  process->preferred_thread_id = 0;
  process->is_signalled = process->has_pending_signal = false;
  update_signalfds(process);
  uint64_t claimed = 0;
  if (offer_signals(preferred, &claimed)) return preferred;
  EACH(thread, program->threads)
    if (thread->process == process && thread != preferred && offer_signals(thread, &claimed)) return thread;
  return NULL;
}

/* Ends the waits that signals interrupt. If it returns a thread, that must run next, or another takes its signal. */
struct thread *route_pending_signals(void) {
  send_death_signals();
  send_closing_signals();
  EACH(process, program->processes) {
    // The kernel signals the owner of a descriptor without our knowledge.
    struct thread *thread = process->is_signalled || program->has_sigio_owner ? offer_to_threads(process) : NULL;
    if (thread != NULL) return thread;
  }
  return NULL;
}
