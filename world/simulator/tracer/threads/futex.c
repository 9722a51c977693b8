/* Futexes, on which all locks and condition variables are built. owned-futex.c has those that hold a thread's id. */

#include "../supervisor.h"

#include <inttypes.h>
#include <linux/futex.h>

/* Older headers lack it. */
#define LOCK_PI2 13

/* A byte of a file, or of other shared memory. */
struct place {
  uint64_t major, minor, inode, offset;
};

/* Returns false if the futex lies in private memory. */
static bool find_place(struct futex futex, struct place *place) {
  char path[32], rights[5];
  snprintf(path, sizeof path, "/proc/%d/maps", futex.pid);
  FILE *maps = fopen(path, "re");
  if (maps == NULL) return false;
  uint64_t start = 0, end = 0;
  while (end <= futex.address &&
         fscanf(maps, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %" SCNx64 ":%" SCNx64 " %" SCNu64 "%*[^\n]", &start,
                &end, rights, &place->offset, &place->major, &place->minor, &place->inode) == 7)
    continue;
  fclose(maps);
  place->offset += futex.address - start;
  return start <= futex.address && futex.address < end && rights[3] == 's';
}

/* Shared memory may have several addresses. The maps are slow to read, so they come last. */
static bool is_same(struct futex one, struct futex other) {
  if (one.is_private != other.is_private) return false;
  if (one.pid == other.pid && one.address == other.address) return true;
  if (one.is_private || (one.address - other.address) % PAGE_BYTES != 0) return false;
  struct place first = {0}, second = {0};
  return find_place(one, &first) && find_place(other, &second) && memcmp(&first, &second, sizeof first) == 0;
}

static int operation_of(const struct thread *thread) { return (int)argument(thread, 1) & FUTEX_CMD_MASK; }

static struct futex futex_in(const struct thread *thread, int which) {
  return (struct futex){thread->process->pid, argument(thread, which), argument(thread, 1) & FUTEX_PRIVATE_FLAG};
}

bool wants_to_own(const struct thread *thread) {
  return operation_of(thread) == FUTEX_LOCK_PI || operation_of(thread) == LOCK_PI2;
}

bool futex_follows_wall(const struct thread *thread) {
  return operation_of(thread) == FUTEX_LOCK_PI || (argument(thread, 1) & FUTEX_CLOCK_REALTIME);
}

/* The one that has waited longest. */
struct thread *first_waiter(struct futex futex, uint32_t bits) {
  struct thread *first = NULL;
  EACH_NEIGHBOUR(neighbour) {
    if (futex.is_private && neighbour != program) continue;
    EACH(thread, neighbour->threads) {
      if (thread->state != ON_FUTEX || !(thread->futex_bits & bits)) continue;
      if ((first == NULL || thread->ticket < first->ticket) && is_same(thread->futex, futex)) first = thread;
    }
  }
  return first;
}

int wake_futex(struct futex futex, int most, uint32_t bits) {
  int woken = 0;
  for (struct thread *first; woken < most && (first = first_waiter(futex, bits)) != NULL; woken++) {
    answer(first, 0);
    wake_program(first->process->program);
  }
  return woken;
}

/* As on Linux, a count below 1 means 1. */
static int wake(const struct thread *thread, int which, int count, uint32_t bits) {
  return bits == 0 ? -EINVAL : wake_futex(futex_in(thread, which), MAX(count, 1), bits);
}

static void enqueue(struct thread *thread, struct futex futex) {
  thread->futex = futex;
  thread->ticket = new_ticket();
}

static int compare_word(const struct thread *thread, uint32_t expected) {
  uint32_t word;
  return !read_memory(thread, argument(thread, 0), &word, sizeof word) ? -EFAULT : word == expected ? 0 : -EAGAIN;
}

static void wait_on_futex(struct thread *thread, uint32_t bits) {
  int64_t time = read_duration(thread, argument(thread, 3), 1);
  if (time < 0 || bits == 0) return answer(thread, time < 0 ? time : -EINVAL);
  bool locks = wants_to_own(thread);
  int result = locks ? try_to_own(thread) : compare_word(thread, argument(thread, 2));
  if (result != (locks ? -EAGAIN : 0)) return answer(thread, result);
  enqueue(thread, futex_in(thread, 0));
  thread->futex_bits = bits;
  int clock = futex_follows_wall(thread) ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  int64_t deadline = operation_of(thread) == FUTEX_WAIT ? deadline_after(time) : deadline_at(clock, time);
  long interruption = locks ? RESTARTS : argument(thread, 3) == 0 ? RESTARTS_IF_ASKED : -EINTR;
  park_interruptibly(thread, ON_FUTEX, deadline, interruption);
}

static int requeue(const struct thread *thread) {
  int to_wake = argument(thread, 2), to_move = argument(thread, 3), moved = 0;
  if (to_wake < 0 || to_move < 0 || argument(thread, 4) % sizeof(uint32_t) != 0) return -EINVAL;
  int error = operation_of(thread) == FUTEX_CMP_REQUEUE ? compare_word(thread, argument(thread, 5)) : 0;
  if (error != 0) return error;
  int woken = wake_futex(futex_in(thread, 0), to_wake, ALL_BITS);
  // The two futexes may be the same.
  for (uint64_t first_new = new_ticket(); moved < to_move; moved++) {
    struct thread *waiter = first_waiter(futex_in(thread, 0), ALL_BITS);
    if (waiter == NULL || waiter->ticket >= first_new) break;
    enqueue(waiter, futex_in(thread, 4));
  }
  return woken + moved;
}

/* The kernel changes the second word, but knows no waiters. */
static int change_and_wake(struct thread *thread) {
  uint32_t code = argument(thread, 5);
  int32_t old, bound = (int32_t)(code << 20) >> 20;
  read_memory(thread, argument(thread, 4), &old, sizeof old);
  int error = finish_call(thread);
  if (error < 0) return error;
  bool holds[16] = {[FUTEX_OP_CMP_EQ] = old == bound, [FUTEX_OP_CMP_NE] = old != bound,
                    [FUTEX_OP_CMP_LT] = old < bound,  [FUTEX_OP_CMP_LE] = old <= bound,
                    [FUTEX_OP_CMP_GT] = old > bound,  [FUTEX_OP_CMP_GE] = old >= bound};
  int woken = wake(thread, 0, argument(thread, 2), ALL_BITS);
  return woken + (holds[code >> 24 & 15] ? wake(thread, 4, argument(thread, 3), ALL_BITS) : 0);
}

void on_futex(struct thread *thread) {
  int operation = operation_of(thread);
  if (operation == FUTEX_WAIT_REQUEUE_PI || operation == FUTEX_CMP_REQUEUE_PI) return refuse_call(thread);
  if ((argument(thread, 1) & FUTEX_CLOCK_REALTIME) && operation != FUTEX_WAIT_BITSET && operation != LOCK_PI2)
    return answer(thread, -ENOSYS);
  if (argument(thread, 0) % sizeof(uint32_t) != 0) return answer(thread, -EINVAL);
  switch (operation) {
  case FUTEX_WAIT:
  case FUTEX_LOCK_PI:
  case LOCK_PI2: return wait_on_futex(thread, ALL_BITS);
  case FUTEX_WAIT_BITSET: return wait_on_futex(thread, argument(thread, 5));
  case FUTEX_WAKE: return answer(thread, wake(thread, 0, argument(thread, 2), ALL_BITS));
  case FUTEX_WAKE_BITSET: return answer(thread, wake(thread, 0, argument(thread, 2), argument(thread, 5)));
  case FUTEX_WAKE_OP: return answer(thread, change_and_wake(thread));
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE: return answer(thread, requeue(thread));
  case FUTEX_TRYLOCK_PI: return answer(thread, try_to_own(thread));
  case FUTEX_UNLOCK_PI: return answer(thread, disown(thread, futex_in(thread, 0)));
  default: answer(thread, -ENOSYS);
  }
}
