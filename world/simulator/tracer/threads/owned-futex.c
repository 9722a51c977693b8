/*
 * Emulates robust and priority-inheritance (PI) futexes for futex.c. Their word holds the owner's thread id. That id is
 * virtual, so the kernel could neither hand such a lock over nor release it when the owner dies.
 */

#include "../tracer.h"

#include <linux/futex.h>

static int owner_of(uint32_t word) { return word & FUTEX_TID_MASK; }

static uint32_t read_word(const struct thread *thread, uint64_t address) {
  uint32_t word;
  read_memory(thread, address, &word, sizeof word);
  return word;
}

static bool write_word(const struct thread *thread, uint64_t address, uint32_t word) {
  return write_memory(thread, address, &word, sizeof word);
}

/* Returns -EAGAIN if another thread owns it. */
int try_lock_pi(const struct thread *thread) {
  uint64_t address = argument(thread, 0);
  uint32_t word = read_word(thread, address);
  if (owner_of(word) == thread->id) return -EDEADLK;
  if (owner_of(word) == 0) return write_word(thread, address, (word & FUTEX_OWNER_DIED) | thread->id) ? 0 : -EFAULT;
  if (find_other_program_by_id(owner_of(word)) != NULL) end_program_with(OUTCOME_UNHANDLED_CALL, SYS_futex);
  write_word(thread, address, word | FUTEX_WAITERS);
  return find_thread(owner_of(word)) == NULL ? -ESRCH : -EAGAIN;
}

static void grant_lock(struct thread *waiter, uint32_t flags) {
  write_word(waiter, argument(waiter, 0), waiter->id | FUTEX_WAITERS | flags);
  answer_call(waiter, 0);
  end_turn();
}

int unlock_pi(const struct thread *thread, struct futex futex) {
  if (owner_of(read_word(thread, futex.address)) != thread->id) return -EPERM;
  struct thread *waiter = find_first_waiter(futex, ALL_BITS);
  if (waiter == NULL) write_word(thread, futex.address, 0);
  else grant_lock(waiter, 0);
  return 0;
}

static void abandon_futex(const struct thread *thread, uint64_t address) {
  uint32_t word = read_word(thread, address);
  if (owner_of(word) == thread->id) write_word(thread, address, (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
  // With no owner, the thread may have ended between unlocking and waking.
  else if (owner_of(word) != 0) return;
  wake_futex(thread, (struct futex){thread->process->pid, address, false}, 1, ALL_BITS);
}

/* Releases the futexes in the thread's robust list. The lowest bit of a link marks a PI futex, and is masked off. */
static void abandon_robust_list(const struct thread *thread) {
  struct {
    uint64_t first, offset, pending;
  } head;
  uint64_t address, length;
  if (syscall(SYS_get_robust_list, thread->tid, &address, &length) != 0) return;
  if (!read_memory(thread, address, &head, sizeof head)) return;
  uint64_t link = head.first;
  for (int count = 0; count < ROBUST_LIST_LIMIT && link != address && link != 0; count++) {
    abandon_futex(thread, (link & ~1ULL) + head.offset);
    read_memory(thread, link & ~1ULL, &link, sizeof link);
  }
  if (head.pending != 0) abandon_futex(thread, (head.pending & ~1ULL) + head.offset);
}

/* For a thread that is about to end. The next owners of its locks learn that it has died. */
void abandon_futexes(const struct thread *thread) {
  EACH(waiter, program->threads)
    if (waiter->state == ON_FUTEX && is_pi_lock_call(waiter))
      if (owner_of(read_word(waiter, argument(waiter, 0))) == thread->id)
        grant_lock(find_first_waiter(waiter->futex, ALL_BITS), FUTEX_OWNER_DIED);
  abandon_robust_list(thread);
}

/* For a process that is about to end. Its own waiters must not get the locks. */
void abandon_all_futexes(const struct process *process) {
  EACH(thread, program->threads) if (thread->process == process && thread->state == ON_FUTEX) retry_call(thread);
  EACH(thread, program->threads) if (thread->process == process && thread->state != DEAD) abandon_futexes(thread);
}
