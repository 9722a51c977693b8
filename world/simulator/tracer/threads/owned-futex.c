/* Futexes that hold their owner's id, which the kernel does not know: robust ones, and those that inherit priority. */

#include "../supervisor.h"

#include <linux/futex.h>

static int owner_in(uint32_t word) { return word & FUTEX_TID_MASK; }

static uint32_t word_at(const struct thread *thread, uint64_t address) {
  uint32_t word;
  read_memory(thread, address, &word, sizeof word);
  return word;
}

static bool set_word(const struct thread *thread, uint64_t address, uint32_t word) {
  return write_memory(thread, address, &word, sizeof word);
}

/* Returns -EAGAIN if another thread owns it. */
int try_to_own(const struct thread *thread) {
  uint64_t address = argument(thread, 0);
  uint32_t word = word_at(thread, address);
  if (owner_in(word) == thread->id) return -EDEADLK;
  if (owner_in(word) == 0) return set_word(thread, address, (word & FUTEX_OWNER_DIED) | thread->id) ? 0 : -EFAULT;
  if (neighbour_with_id(owner_in(word)) != NULL) give_up(UNHANDLED_CALL, SYS_futex);
  set_word(thread, address, word | FUTEX_WAITERS);
  return thread_with_id(owner_in(word)) == NULL ? -ESRCH : -EAGAIN;
}

static void hand_over(struct thread *waiter, uint32_t flags) {
  set_word(waiter, argument(waiter, 0), waiter->id | FUTEX_WAITERS | flags);
  answer(waiter, 0);
  yield_turn();
}

int disown(const struct thread *thread, struct futex futex) {
  if (owner_in(word_at(thread, futex.address)) != thread->id) return -EPERM;
  struct thread *waiter = first_waiter(futex, ALL_BITS);
  if (waiter == NULL) set_word(thread, futex.address, 0);
  else hand_over(waiter, 0);
  return 0;
}

static void abandon(const struct thread *thread, uint64_t address) {
  uint32_t word = word_at(thread, address);
  if (owner_in(word) == thread->id) set_word(thread, address, (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
  // With no owner, the thread may have ended between unlocking and waking.
  else if (owner_in(word) != 0) return;
  wake_futex((struct futex){thread->process->pid, address, false}, 1, ALL_BITS);
}

/* The lowest bit of a link is a flag. */
static void abandon_robust_list(const struct thread *thread) {
  struct {
    uint64_t first, offset, pending;
  } head;
  uint64_t address, length;
  if (syscall(SYS_get_robust_list, thread->tid, &address, &length) != 0) return;
  if (!read_memory(thread, address, &head, sizeof head)) return;
  uint64_t link = head.first;
  for (int count = 0; count < ROBUST_LIST_LIMIT && link != address && link != 0; count++) {
    abandon(thread, (link & ~1ULL) + head.offset);
    read_memory(thread, link & ~1ULL, &link, sizeof link);
  }
  if (head.pending != 0) abandon(thread, (head.pending & ~1ULL) + head.offset);
}

/* For a thread that is about to end. The next owners of its locks learn that it has died. */
void abandon_futexes(const struct thread *thread) {
  EACH(waiter, program->threads)
    if (waiter->state == ON_FUTEX && wants_to_own(waiter))
      if (owner_in(word_at(waiter, argument(waiter, 0))) == thread->id)
        hand_over(first_waiter(waiter->futex, ALL_BITS), FUTEX_OWNER_DIED);
  abandon_robust_list(thread);
}

/* For a process that is about to end. Its own waiters must not get the locks. */
void abandon_all_futexes(const struct process *process) {
  EACH(thread, program->threads) if (thread->process == process && thread->state == ON_FUTEX) retry(thread);
  EACH(thread, program->threads) if (thread->process == process && thread->state != DEAD) abandon_futexes(thread);
}
