/*
 * Tests shift.c on this machine; library.ts runs it with the library preloaded. Its arguments are the true monotonic
 * time and the wall time that it should see, in seconds. It prints the name of each check first, so the last line names
 * the one that failed or hung.
 */

#define _GNU_SOURCE
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define WAIT_NS 5000000
#define SECOND_NS 1000000000
/* Far above the time that a check takes on a busy machine, and far below the shift. */
#define SLACK_SECONDS 600

static int64_t now_ns(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * SECOND_NS + now.tv_nsec;
}

static void check_reading(const char *name, time_t seconds, const char *expected) {
  printf("%s\n", name);
  if (labs(seconds - atol(expected)) > SLACK_SECONDS) exit(1);
}

static void wait_in_sleep(clockid_t clock, struct timespec until) { clock_nanosleep(clock, TIMER_ABSTIME, &until, NULL); }

static void wait_on_timerfd(clockid_t clock, struct timespec until) {
  uint64_t expirations;
  int timer = timerfd_create(clock, 0);
  if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = until}, NULL) != 0) exit(1);
  if (read(timer, &expirations, sizeof expirations) < 0) exit(1);
}

static void wait_on_condition(clockid_t clock, struct timespec until) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_condattr_t attributes;
  pthread_cond_t condition;
  pthread_condattr_init(&attributes);
  pthread_condattr_setclock(&attributes, clock);
  pthread_cond_init(&condition, &attributes);
  pthread_mutex_lock(&mutex);
  while (pthread_cond_timedwait(&condition, &mutex, &until) == 0) continue;
}

static void wait_on_mutex(__attribute__((unused)) clockid_t clock, struct timespec until) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_mutex_lock(&mutex);
  pthread_mutex_timedlock(&mutex, &until);
}

static void wait_on_semaphore(__attribute__((unused)) clockid_t clock, struct timespec until) {
  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  sem_timedwait(&semaphore, &until);
}

static void check_wait(const char *name, void (*wait)(clockid_t, struct timespec), clockid_t clock) {
  printf("%s on the %s clock\n", name, clock == CLOCK_MONOTONIC ? "monotonic" : "wall");
  int64_t until = now_ns(clock) + WAIT_NS;
  wait(clock, (struct timespec){until / SECOND_NS, until % SECOND_NS});
  if (now_ns(clock) < until) exit(1);
}

int main(int argc, char **argv) {
  struct timeval now;
  if (argc != 3) return 2;
  setbuf(stdout, NULL);
  gettimeofday(&now, NULL);
  check_reading("clock_gettime on the monotonic clock", now_ns(CLOCK_MONOTONIC) / SECOND_NS, argv[1]);
  check_reading("clock_gettime on the wall clock", now_ns(CLOCK_REALTIME) / SECOND_NS, argv[2]);
  check_reading("gettimeofday", now.tv_sec, argv[2]);
  check_reading("time", time(NULL), argv[2]);
  const clockid_t clocks[] = {CLOCK_MONOTONIC, CLOCK_REALTIME};
  for (int at = 0; at < 2; at++) {
    check_wait("clock_nanosleep", wait_in_sleep, clocks[at]);
    check_wait("timerfd_settime", wait_on_timerfd, clocks[at]);
    check_wait("pthread_cond_timedwait", wait_on_condition, clocks[at]);
  }
  check_wait("pthread_mutex_timedlock", wait_on_mutex, CLOCK_REALTIME);
  check_wait("sem_timedwait", wait_on_semaphore, CLOCK_REALTIME);
  return 0;
}
