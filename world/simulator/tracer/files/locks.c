/* Locks on files. Nothing tells us when one is released, perhaps by another node, so a waiter tries again and again. */

#include "../supervisor.h"

#include <sys/file.h>

#define FIRST_PAUSE_NS (200 * US)
#define LONGEST_PAUSE_NS (10 * MS)
/* Linux follows a chain of waiters no further. */
#define CHAIN_MAX 10

static bool wants_process_lock(const struct thread *thread) {
  return call_number(thread) == SYS_fcntl && (int)argument(thread, 1) == F_SETLKW;
}

/* The process whose lock is in the way, or 0. */
static pid_t holder_for(struct thread *waiter) {
  struct flock lock;
  read_memory(waiter, argument(waiter, 2), &lock, sizeof lock);
  long error = run_with_data(waiter, (struct call){SYS_fcntl, {argument(waiter, 0), F_GETLK}}, 2, &lock, sizeof lock);
  reenter_call(waiter);
  return error != 0 || lock.l_type == F_UNLCK ? 0 : lock.l_pid;
}

static struct thread *waiter_in(pid_t pid) {
  EACH(thread, program->threads) {
    bool waits = thread->state == ON_LOCK || (thread->state == RUNNABLE && thread->retries);
    if (waits && thread->process->pid == pid && wants_process_lock(thread)) return thread;
  }
  return NULL;
}

static bool would_deadlock(struct thread *thread) {
  struct thread *waiter = thread;
  for (int length = 0; length < CHAIN_MAX && waiter != NULL; length++) {
    pid_t holder = holder_for(waiter);
    if (holder == thread->process->pid) return true;
    waiter = waiter_in(holder);
  }
  return false;
}

/* `command` is the form of the call that does not block. */
static void lock_with(struct thread *thread, int command) {
  struct call call = thread->call;
  call.arguments[1] = command;
  long result = run_instead(thread, call);
  if (result != -EAGAIN) return answer(thread, result);
  reenter_call(thread);
  if (!thread->retries && wants_process_lock(thread) && would_deadlock(thread)) return answer(thread, -EDEADLK);
  thread->retries = false;
  thread->pause_ns = MIN(thread->pause_ns + FIRST_PAUSE_NS, LONGEST_PAUSE_NS);
  park_interruptibly(thread, ON_LOCK, deadline_after(thread->pause_ns), RESTARTS_IF_ASKED);
}

void on_flock(struct thread *thread) { lock_with(thread, argument(thread, 1) | LOCK_NB); }
void on_set_lock(struct thread *thread) { lock_with(thread, wants_process_lock(thread) ? F_SETLK : F_OFD_SETLK); }

void on_get_lock(struct thread *thread) {
  long result = finish_call(thread);
  struct flock lock;
  if (result == 0 && read_memory(thread, argument(thread, 2), &lock, sizeof lock) && lock.l_type != F_UNLCK)
    show_id_at(thread, argument(thread, 2) + offsetof(struct flock, l_pid));
  answer(thread, result);
}
