/* Makes each kind of wait time out. Exits if one ends early; one that ends late hangs. The last line names it. */

#define _GNU_SOURCE
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

static long now_ns(clockid_t clock) {
  struct timespec now;
  syscall(SYS_clock_gettime, clock, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

#define CHECK(wait)                                                      \
  do {                                                                   \
    printf("%s, clock %d\n", #wait, clock);                              \
    long end = now_ns(clock) + 2000000;                                  \
    struct timespec until = {end / 1000000000, end % 1000000000};        \
    wait;                                                                \
    if (now_ns(clock) < end) return 1;                                   \
  } while (0)

static pthread_rwlock_t lock = PTHREAD_RWLOCK_INITIALIZER;
static sem_t semaphore;

static void *hold_lock(void *nothing) {
  pthread_rwlock_wrlock(&lock);
  sem_post(&semaphore);
  for (;;) pause();
  return nothing;
}

int main(void) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
  pthread_t holder;
  timer_t timer;
  sigset_t alarms;
  mtx_t c11_mutex;
  cnd_t c11_condition;
  int word = 0;
  setbuf(stdout, NULL);
  sigemptyset(&alarms);
  sigaddset(&alarms, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarms, NULL);
  sem_init(&semaphore, 0, 0);
  pthread_create(&holder, NULL, hold_lock, NULL);
  sem_wait(&semaphore);
  pthread_mutex_lock(&mutex);
  mtx_init(&c11_mutex, mtx_timed);
  mtx_lock(&c11_mutex);
  cnd_init(&c11_condition);

  for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    timer_create(clock, NULL, &timer);
    CHECK((timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){.it_value = until}, NULL), sigwaitinfo(&alarms, NULL)));
    CHECK(pthread_cond_clockwait(&condition, &mutex, clock, &until));
    CHECK(pthread_mutex_clocklock(&mutex, clock, &until));
    CHECK(pthread_rwlock_clockrdlock(&lock, clock, &until));
    CHECK(pthread_rwlock_clockwrlock(&lock, clock, &until));
    CHECK(pthread_clockjoin_np(holder, NULL, clock, &until));
    CHECK(sem_clockwait(&semaphore, clock, &until));
    CHECK(syscall(SYS_futex, &word, clock == CLOCK_REALTIME ? 9 | 128 | 256 : 9 | 128, 0, &until, NULL, -1));
    if (clock != CLOCK_REALTIME) continue;
    CHECK(pthread_rwlock_timedrdlock(&lock, &until));
    CHECK(pthread_rwlock_timedwrlock(&lock, &until));
    CHECK(pthread_timedjoin_np(holder, NULL, &until));
    CHECK(cnd_timedwait(&c11_condition, &c11_mutex, &until));
    CHECK(mtx_timedlock(&c11_mutex, &until));
  }
  puts("done");
  return 0;
}
