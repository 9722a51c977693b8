/* Futexes, and the mutexes that need the kernel's help. */

#include "cases.h"

static int words[2], *word = words;
static pthread_mutex_t *mutex;

static long wait_on_word(void) { return futex(word, FUTEX_WAIT_BITSET, 0, 0, NULL, 1); }
static long wake_all(int *address) { return futex(address, FUTEX_WAKE, INT_MAX, 0, NULL, 0); }

static void *shared_page(int file) {
  return mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | (file < 0 ? MAP_ANONYMOUS : 0), file, 0);
}

CASE(futexes_wake_and_move_as_many_as_asked) {
  for (int count = 0; count < 9; count++) start_thread(wait_on_word);
  settle();
  SHOW(futex(word, FUTEX_WAKE_PRIVATE, 1, 0, NULL, 0));
  SHOW(futex(word, FUTEX_WAKE_BITSET, 1, 0, NULL, 2));
  SHOW(futex(word, FUTEX_CMP_REQUEUE, 1, 2, word + 1, 5));
  SHOW(futex(word, FUTEX_CMP_REQUEUE, 1, 2, word + 1, 0));
  SHOW(futex(word, FUTEX_REQUEUE, 0, 1, word + 1, 0));
  SHOW(futex(word, FUTEX_WAKE_OP, 1, 2, word + 1, FUTEX_OP(FUTEX_OP_ADD, 3, FUTEX_OP_CMP_GT, 0)));
  SHOW(futex(word, FUTEX_WAKE_OP, 1, 2, word + 1, FUTEX_OP(FUTEX_OP_XOR, 9, FUTEX_OP_CMP_EQ, 3)));
  SHOW(word[1]);
  SHOW(wake_all(word));
  SHOW(wake_all(word + 1));
}

CASE(processes_share_a_futex_only_in_shared_memory) {
  pid_t apart = start_child(wait_on_word);
  int file = memfd_create("words", 0);
  SHOW(ftruncate(file, 4096));
  word = shared_page(file);
  for (int count = 0; count < 3; count++) start_child(wait_on_word);
  settle();
  SHOW(wake_all(words));
  SHOW(wake_all(shared_page(-1)));
  SHOW(futex(word, FUTEX_WAKE, 1, 0, NULL, 0));
  SHOW(wake_all(shared_page(file)));
  kill(apart, SIGKILL);
}

static void new_mutex(int protocol, int robustness) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setprotocol(&kind, protocol);
  pthread_mutexattr_setrobust(&kind, robustness);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  SHOW(pthread_mutex_init(mutex = shared_page(-1), &kind));
}

static long lock(void) { return pthread_mutex_lock(mutex); }
static long hold(void) { return lock(), pause(); }

static long lock_briefly(void) {
  struct timespec until = ms_from_now(CLOCK_REALTIME, 2);
  return pthread_mutex_timedlock(mutex, &until);
}

static long count_under_lock(void) {
  long result = lock(), seen = words[0];
  if (result == EOWNERDEAD) pthread_mutex_consistent(mutex);
  usleep(100);
  words[0] = seen + 1;
  return result + pthread_mutex_unlock(mutex);
}

CASE(a_mutex_that_inherits_priority_excludes) {
  new_mutex(PTHREAD_PRIO_INHERIT, PTHREAD_MUTEX_STALLED);
  handle(SIGUSR1, 0);
  lock();
  SHOW(join(start_thread(lock_briefly)));
  pthread_t threads[] = {start_thread(count_under_lock), start_thread(count_under_lock)};
  settle();
  pthread_kill(threads[0], SIGUSR1);
  settle();
  SHOW(words[0]);
  SHOW(pthread_mutex_unlock(mutex));
  SHOW(join(threads[0]) + join(threads[1]));
  SHOW(words[0]);
}

CASE(a_robust_mutex_tells_that_its_owner_died) {
  static const int ENDS[] = {SIGUSR1, SIGTERM, SIGKILL};
  handle(SIGUSR1, 0);
  for (int inherits = 0; inherits < 2; inherits++) {
    new_mutex(inherits ? PTHREAD_PRIO_INHERIT : PTHREAD_PRIO_NONE, PTHREAD_MUTEX_ROBUST);
    join(start_thread(lock));
    SHOW(count_under_lock());
    for (int at = 0; at < COUNT_OF(ENDS); at++) {
      pid_t owner = start_child(hold);
      settle();
      pthread_t next = start_thread(count_under_lock);
      settle();
      kill(owner, ENDS[at]);
      SHOW(join(next));
    }
  }
}

CASE(bad_arguments_about_futexes) {
  SHOW(futex(word, FUTEX_WAIT, 1, 0, NULL, 0));
  SHOW(futex((char *)word + 1, FUTEX_WAIT, 0, 0, NULL, 0));
  SHOW(futex(NULL, FUTEX_WAIT, 0, 0, NULL, 0));
  SHOW(futex(word, FUTEX_WAIT, 0, BAD_ADDRESS, NULL, 0));
  SHOW(futex(word, FUTEX_WAIT, 0, (long)&(struct timespec){-1, 0}, NULL, 0));
  SHOW(futex(word, FUTEX_WAIT_BITSET, 0, 0, NULL, 0));
  SHOW(futex(word, FUTEX_WAKE_BITSET, 1, 0, NULL, 0));
  SHOW(futex(word, FUTEX_WAKE | FUTEX_CLOCK_REALTIME, 1, 0, NULL, 0));
  SHOW(futex(word, FUTEX_REQUEUE, -1, 0, word + 1, 0));
  SHOW(futex(word, 99, 0, 0, NULL, 0));
  SHOW(futex(word, FUTEX_UNLOCK_PI, 0, 0, NULL, 0));
  SHOW(futex(word, FUTEX_TRYLOCK_PI, 0, 0, NULL, 0) == 0 && *word == gettid());
  SHOW(futex(word, FUTEX_LOCK_PI, 0, 0, NULL, 0));
}
