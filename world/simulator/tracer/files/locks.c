/*
 * Handles the blocking file locks of flock and fcntl. Nothing tells the tracer when a lock is released, perhaps by
 * another node, so a waiter retries the non-blocking call with growing delays in virtual time. The kernel thus sees no
 * waiters, and we detect deadlocks ourselves.
 */

#include "../tracer.h"

#include <sys/file.h>

#define BACKOFF_STEP_NS (200 * US)
#define BACKOFF_NS_MAX (10 * MS)
/* Linux follows a chain of waiters no further. */
#define CHAIN_MAX 10

static bool is_posix_lock_call(const struct thread *thread) {
  return call_number(thread) == SYS_fcntl && (int)argument(thread, 1) == F_SETLKW;
}

/* The process whose lock is in the way, or 0. */
static pid_t find_lock_holder(struct thread *waiter) {
  struct flock lock;
  read_memory(waiter, argument(waiter, 2), &lock, sizeof lock);
  long error = run_with_data(waiter, (struct call){SYS_fcntl, {argument(waiter, 0), F_GETLK}}, 2, &lock, sizeof lock);
  reenter_call(waiter);
  return error != 0 || lock.l_type == F_UNLCK ? 0 : lock.l_pid;
}

static struct thread *find_lock_waiter(pid_t pid) {
  EACH(thread, program->threads) {
    bool is_waiting = thread->state == ON_LOCK || (thread->state == RUNNABLE && thread->is_retrying);
    if (is_waiting && thread->process->pid == pid && is_posix_lock_call(thread)) return thread;
  }
  return NULL;
}

static bool would_deadlock(struct thread *thread) {
  struct thread *waiter = thread;
  for (int length = 0; length < CHAIN_MAX && waiter != NULL; length++) {
    pid_t holder = find_lock_holder(waiter);
    if (holder == thread->process->pid) return true;
    waiter = find_lock_waiter(holder);
  }
  return false;
}

/* `command` is the form of the call that does not block. */
static void try_lock_or_park(struct thread *thread, int command) {
  struct call call = thread->call;
  call.arguments[1] = command;
  long result = run_substitute(thread, call);
  if (result != -EAGAIN) return answer_call(thread, result);
  reenter_call(thread);
  if (!thread->is_retrying && is_posix_lock_call(thread) && would_deadlock(thread))
    return answer_call(thread, -EDEADLK);
  thread->is_retrying = false;
  thread->backoff_ns = MIN(thread->backoff_ns + BACKOFF_STEP_NS, BACKOFF_NS_MAX);
  park_interruptibly(thread, ON_LOCK, deadline_after(thread->backoff_ns), RESTART_SYS);
}

void on_flock(struct thread *thread) { try_lock_or_park(thread, argument(thread, 1) | LOCK_NB); }
void on_set_lock(struct thread *thread) {
  try_lock_or_park(thread, is_posix_lock_call(thread) ? F_SETLK : F_OFD_SETLK);
}

void on_get_lock(struct thread *thread) {
  long result = run_to_syscall_stop(thread);
  struct flock lock;
  if (result == 0 && read_memory(thread, argument(thread, 2), &lock, sizeof lock) && lock.l_type != F_UNLCK)
    virtualize_id_at(thread, argument(thread, 2) + offsetof(struct flock, l_pid));
  answer_call(thread, result);
}
