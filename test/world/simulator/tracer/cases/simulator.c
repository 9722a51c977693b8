/* What the real kernel cannot judge: virtual time, seeds, jumps of the clock, and the simulator's limits. */

#include "cases.h"

#include <sys/random.h>

static long began_ms;

__attribute__((constructor)) static void begin(void) { began_ms = ms_on(CLOCK_MONOTONIC); }

/* Rounded down to tenths of a second, because timers are a little late. */
static void say(const char *what) { printf("%s at %ld\n", what, (ms_on(CLOCK_MONOTONIC) - began_ms) / 100 * 100); }

PROGRAM(waits) {
  sleep(3600);
  say("sleep");
  poll(NULL, 0, 500);
  say("poll");
  select(0, NULL, NULL, NULL, &(struct timeval){1, 0});
  say("select");
  pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  struct timespec until;
  clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec += 2;
  pthread_mutex_lock(&lock);
  if (pthread_cond_timedwait(&never, &lock, &until) == ETIMEDOUT) say("condition");
}

PROGRAM(timers) {
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){{1, 0}, {2, 0}}, NULL);
  uint64_t count;
  if (read(timer, &count, sizeof count) == sizeof count && count == 1) say("timerfd");
  sleep(3);
  if (read(timer, &count, sizeof count) == sizeof count && count == 3) say("three more");
  close(timer);
  handle(SIGALRM, 0);
  alarm(2);
  struct timespec left;
  if (nanosleep(&(struct timespec){10, 0}, &left) < 0 && left.tv_sec >= 7 && left.tv_sec <= 8) say("alarm");
}

PROGRAM(chance) {
  uint64_t numbers[2] = {0};
  if (getrandom(numbers, 8, 0) != 8 || read(open("/dev/urandom", O_RDONLY), numbers + 1, 8) != 8) exit(1);
  printf("%lx\n%lx\n", numbers[0], numbers[1]);
  printf("%d %d %p %ld\n", getpid(), gettid(), (void *)numbers, (long)time(NULL));
}

static void *print_letter(void *letter) {
  for (int turn = 0; turn < 4; turn++, sched_yield()) fputs(letter, stdout);
  return NULL;
}

PROGRAM(threads) {
  pthread_t all[3];
  char *letters[] = {"a", "b", "c"};
  for (int at = 0; at < 3; at++) pthread_create(&all[at], NULL, print_letter, letters[at]);
  for (int at = 0; at < 3; at++) pthread_join(all[at], NULL);
  puts("");
}

PROGRAM(shell) {
  if (system("sleep 2 | cat") == 0) say("shell");
}

PROGRAM(echo) {
  for (int letter; (letter = getchar()) != EOF;) putchar(letter);
}

PROGRAM(watch_clock) {
  while (ms_on(CLOCK_MONOTONIC) < began_ms + 300) continue;
  say("clock");
  while (poll(&(struct pollfd){0, POLLIN, 0}, 1, 0) == 0 && ms_on(CLOCK_MONOTONIC) < began_ms + 600) continue;
  say("poll");
}

PROGRAM(both_clocks) {
  while (getchar() != EOF) printf("%ld %ld\n", ms_on(CLOCK_MONOTONIC) - began_ms, ms_on(CLOCK_REALTIME));
}

/* Waits for a minute. Even numbers wait for a reading of the wall clock, and odd ones do the same for a duration. */
PROGRAM(one_minute) {
  int flags = parameter % 2 == 0 ? TIMER_ABSTIME : 0, descriptor = timerfd_create(CLOCK_REALTIME, 0);
  struct itimerspec end = {.it_value = flags ? ms_from_now(CLOCK_REALTIME, 60000) : MILLISECONDS(60000)};
  int operation = flags ? FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME : FUTEX_WAIT;
  timer_t timer;
  timer_create(CLOCK_REALTIME, NULL, &timer);
  handle(SIGALRM, 0);
  switch (parameter / 2) {
  case 0: clock_nanosleep(CLOCK_REALTIME, flags, &end.it_value, NULL); break;
  case 1: futex(&(int){0}, operation, 0, (long)&end.it_value, NULL, ~0); break;
  case 2: timer_settime(timer, flags, &end, NULL), pause(); break;
  case 3: timerfd_settime(descriptor, flags, &end, NULL), eventfd_read(descriptor, &(eventfd_t){0}); break;
  }
  say("woken");
}

PROGRAM(watches_for_jumps) {
  int descriptor = timerfd_create(CLOCK_REALTIME, 0);
  struct itimerspec end = {.it_value = ms_from_now(CLOCK_REALTIME, 60000)};
  timerfd_settime(descriptor, TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, &end, NULL);
  if (eventfd_read(descriptor, &(eventfd_t){0}) < 0 && errno == ECANCELED) say("cancelled");
}

PROGRAM(spin) {
  for (volatile int turn = 0;; turn = 0) (void)turn;
}

PROGRAM(spin_with_calls) {
  while (getpid() > 0) continue;
}

static void print_busy_time(void) { printf("%ld ms\n", ms_on(CLOCK_MONOTONIC) - began_ms); }

PROGRAM(asks_for_ids) {
  for (int round = 0; round < parameter; round++) getpid(), gettid(), syscall(SYS_getpid), syscall(SYS_gettid);
  print_busy_time();
}

/* As many calls, but they always stop. */
PROGRAM(asks_for_parent) {
  for (int call = 0; call < 4 * parameter; call++) getppid();
  print_busy_time();
}

PROGRAM(forks) {
  for (;;)
    if (fork() == 0) pause();
}

PROGRAM(flood) {
  static char text[1 << 16];
  while (write(1, text, sizeof text) > 0) continue;
}

PROGRAM(listens) { listen(socket(AF_INET, SOCK_STREAM, 0), 1); }

PROGRAM(leaves_children) {
  for (int count = 0; count < 3; count++)
    if (fork() == 0) setsid(), pause();
  pause();
}
