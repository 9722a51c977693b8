/*
 * Emulates futex(2). Waiters are parked in the tracer and never in the kernel, so they wake in FIFO order and time out
 * in virtual time. owned-futex.c handles robust and priority-inheritance futexes.
 */

#include "../tracer.h"

#include <inttypes.h>
#include <linux/futex.h>

/* Older headers lack it. */
#define LOCK_PI2 13

/* A byte of a file, or of other shared memory. */
struct shared_location {
  uint64_t major, minor, inode, offset;
};

/* Returns false if the futex lies in private memory. */
static bool find_shared_location(struct futex futex, struct shared_location *location) {
  char path[32], permissions[5];
  snprintf(path, sizeof path, "/proc/%d/maps", futex.pid);
  FILE *maps = fopen(path, "re");
  if (maps == NULL) return false;
  uint64_t start = 0, end = 0;
  while (end <= futex.address &&
         fscanf(maps, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %" SCNx64 ":%" SCNx64 " %" SCNu64 "%*[^\n]", &start,
                &end, permissions, &location->offset, &location->major, &location->minor, &location->inode) == 7)
    continue;
  fclose(maps);
  location->offset += futex.address - start;
  return start <= futex.address && futex.address < end && permissions[3] == 's';
}

/* Shared memory may have several addresses. The maps are slow to read, so they come last. */
static bool is_same_futex(struct futex a, struct futex b) {
  if (a.is_private != b.is_private) return false;
  if (a.pid == b.pid && a.address == b.address) return true;
  if (a.is_private || (a.address - b.address) % PAGE_BYTES != 0) return false;
  struct shared_location first = {0}, second = {0};
  return find_shared_location(a, &first) && find_shared_location(b, &second) &&
         memcmp(&first, &second, sizeof first) == 0;
}

static int operation_of(const struct thread *thread) { return (int)argument(thread, 1) & FUTEX_CMD_MASK; }

static struct futex futex_argument(const struct thread *thread, int arg_index) {
  return (struct futex){thread->process->pid, argument(thread, arg_index), argument(thread, 1) & FUTEX_PRIVATE_FLAG};
}

bool is_pi_lock_call(const struct thread *thread) {
  return operation_of(thread) == FUTEX_LOCK_PI || operation_of(thread) == LOCK_PI2;
}

bool has_realtime_futex_timeout(const struct thread *thread) {
  return operation_of(thread) == FUTEX_LOCK_PI || (argument(thread, 1) & FUTEX_CLOCK_REALTIME);
}

/* Returns the thread that has waited longest on the futex with one of these bits, or null. */
struct thread *find_first_waiter(struct futex futex, uint32_t bits) {
  struct thread *first = NULL;
  EACH_VISIBLE_PROGRAM(other_program) {
    if (futex.is_private && other_program != program) continue;
    EACH(thread, other_program->threads) {
      if (thread->state != ON_FUTEX || !(thread->futex_bits & bits)) continue;
      if ((first == NULL || thread->ticket < first->ticket) && is_same_futex(thread->futex, futex)) first = thread;
    }
  }
  return first;
}

int wake_futex(const struct thread *waker, struct futex futex, int count_max, uint32_t bits) {
  int woken = 0;
  for (struct thread *first; woken < count_max && (first = find_first_waiter(futex, bits)) != NULL; woken++) {
    record_wake(waker, first);
    answer_call(first, 0);
    wake_program(first->process->program);
  }
  return woken;
}

/* Wakes waiters of the futex that an argument points to. As on Linux, a count below 1 means 1. */
static int wake_argument(const struct thread *thread, int arg_index, int count, uint32_t bits) {
  return bits == 0 ? -EINVAL : wake_futex(thread, futex_argument(thread, arg_index), MAX(count, 1), bits);
}

static void enqueue_waiter(struct thread *thread, struct futex futex) {
  thread->futex = futex;
  thread->ticket = next_ticket();
}

static int compare_word(const struct thread *thread, uint32_t expected) {
  uint32_t word;
  return !read_memory(thread, argument(thread, 0), &word, sizeof word) ? -EFAULT : word == expected ? 0 : -EAGAIN;
}

static void wait_on_futex(struct thread *thread, uint32_t bits) {
  int64_t time = read_duration(thread, argument(thread, 3), NS);
  if (time < 0 || bits == 0) return answer_call(thread, time < 0 ? time : -EINVAL);
  bool is_pi_lock = is_pi_lock_call(thread);
  int result = is_pi_lock ? try_lock_pi(thread) : compare_word(thread, argument(thread, 2));
  bool must_wait = is_pi_lock ? result == -EAGAIN : result == 0;
  if (!must_wait) return answer_call(thread, result);
  enqueue_waiter(thread, futex_argument(thread, 0));
  thread->futex_bits = bits;
  int clock = has_realtime_futex_timeout(thread) ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  int64_t deadline = operation_of(thread) == FUTEX_WAIT ? deadline_after(time) : deadline_at(clock, time);
  long interrupt_result = is_pi_lock ? RESTART_NOINTR : argument(thread, 3) == 0 ? RESTART_SYS : -EINTR;
  park_interruptibly(thread, ON_FUTEX, deadline, interrupt_result);
}

static int requeue_waiters(const struct thread *thread) {
  int to_wake = argument(thread, 2), to_move = argument(thread, 3), moved = 0;
  if (to_wake < 0 || to_move < 0 || argument(thread, 4) % sizeof(uint32_t) != 0) return -EINVAL;
  int error = operation_of(thread) == FUTEX_CMP_REQUEUE ? compare_word(thread, argument(thread, 5)) : 0;
  if (error != 0) return error;
  int woken = wake_futex(thread, futex_argument(thread, 0), to_wake, ALL_BITS);
  // Tickets give the order of arrival. The two futexes may be the same, so stop at a waiter that was already moved.
  for (uint64_t first_new = next_ticket(); moved < to_move; moved++) {
    struct thread *waiter = find_first_waiter(futex_argument(thread, 0), ALL_BITS);
    if (waiter == NULL || waiter->ticket >= first_new) break;
    enqueue_waiter(waiter, futex_argument(thread, 4));
  }
  return woken + moved;
}

/*
 * FUTEX_WAKE_OP. The kernel updates the second word, and we wake the waiters. `code` has the comparison in bits 24 to
 * 27, and its signed operand in the lowest 12.
 */
static int run_wake_op(struct thread *thread) {
  uint32_t code = argument(thread, 5);
  int32_t old, operand = (int32_t)(code << 20) >> 20;
  read_memory(thread, argument(thread, 4), &old, sizeof old);
  int error = run_to_syscall_stop(thread);
  if (error < 0) return error;
  bool comparisons[16] = {
      [FUTEX_OP_CMP_EQ] = old == operand, [FUTEX_OP_CMP_NE] = old != operand, [FUTEX_OP_CMP_LT] = old < operand,
      [FUTEX_OP_CMP_LE] = old <= operand, [FUTEX_OP_CMP_GT] = old > operand,  [FUTEX_OP_CMP_GE] = old >= operand,
  };
  int woken = wake_argument(thread, 0, argument(thread, 2), ALL_BITS);
  return woken + (comparisons[code >> 24 & 15] ? wake_argument(thread, 4, argument(thread, 3), ALL_BITS) : 0);
}

void on_futex(struct thread *thread) {
  int operation = operation_of(thread);
  if (operation == FUTEX_WAIT_REQUEUE_PI || operation == FUTEX_CMP_REQUEUE_PI) return abort_unhandled_call(thread);
  if ((argument(thread, 1) & FUTEX_CLOCK_REALTIME) && operation != FUTEX_WAIT_BITSET && operation != LOCK_PI2)
    return answer_call(thread, -ENOSYS);
  if (argument(thread, 0) % sizeof(uint32_t) != 0) return answer_call(thread, -EINVAL);
  switch (operation) {
  case FUTEX_WAIT:
  case FUTEX_LOCK_PI:
  case LOCK_PI2: return wait_on_futex(thread, ALL_BITS);
  case FUTEX_WAIT_BITSET: return wait_on_futex(thread, argument(thread, 5));
  case FUTEX_WAKE: return answer_call(thread, wake_argument(thread, 0, argument(thread, 2), ALL_BITS));
  case FUTEX_WAKE_BITSET:
    return answer_call(thread, wake_argument(thread, 0, argument(thread, 2), argument(thread, 5)));
  case FUTEX_WAKE_OP: return answer_call(thread, run_wake_op(thread));
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE: return answer_call(thread, requeue_waiters(thread));
  case FUTEX_TRYLOCK_PI: return answer_call(thread, try_lock_pi(thread));
  case FUTEX_UNLOCK_PI: return answer_call(thread, unlock_pi(thread, futex_argument(thread, 0)));
  default: answer_call(thread, -ENOSYS);
  }
}
