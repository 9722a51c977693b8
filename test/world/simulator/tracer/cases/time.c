/* Clocks, timeouts and timers. */

#include "cases.h"

CASE(every_timeout_ends_its_wait) {
  struct waiter waiter;
  open_waiter(&waiter, &(int){0}, SIGHUP);
  for (waiter.timeout_ms = 0; waiter.timeout_ms <= 2; waiter.timeout_ms += 2)
    for (int at = 0; at < WAIT_COUNT; at++)
      if (WAITS[at].can_time_out) show(WAITS[at].name, or_error(WAITS[at].run(&waiter)));
}

CASE(no_sleep_ends_early) {
  static const clockid_t CLOCKS[] = {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME};
  for (int at = 0; at < COUNT_OF(CLOCKS); at++) {
    long began = ms_on(CLOCKS[at]);
    struct timespec until = ms_from_now(CLOCKS[at], 3);
    SHOW(clock_nanosleep(CLOCKS[at], TIMER_ABSTIME, &until, NULL));
    SHOW(clock_nanosleep(CLOCKS[at], 0, &MILLISECONDS(3), NULL));
    SHOW(ms_on(CLOCKS[at]) - began >= 6);
  }
}

static bool is_most_left(long seconds) { return seconds > LONG_MS / 2000 && seconds <= LONG_MS / 1000; }

CASE(an_interrupted_wait_tells_the_time_left) {
  handle(SIGALRM, SA_RESTART);
  ualarm(5000, 5000);
  struct timespec left = {0};
  SHOW(nanosleep(&MILLISECONDS(LONG_MS), &left));
  SHOW(is_most_left(left.tv_sec));
  struct timeval limit = {LONG_MS / 1000, 0};
  SHOW(select(0, NULL, NULL, NULL, &limit));
  SHOW(is_most_left(limit.tv_sec + 1));
  left = MILLISECONDS(LONG_MS);
  SHOW(syscall(SYS_ppoll, NULL, 0, &left, NULL, 8L));
  SHOW(is_most_left(left.tv_sec + 1));
  SHOW(handled_info.si_code);
}

CASE(interval_timers_are_remembered) {
  for (int which = ITIMER_REAL; which <= ITIMER_PROF; which++) {
    struct itimerval old, setting = {{7, 0}, {LONG_MS / 1000, 0}};
    SHOW(setitimer(which, &setting, &old));
    SHOW(old.it_value.tv_sec);
    SHOW(getitimer(which, &setting));
    SHOW(is_most_left(setting.it_value.tv_sec) && setting.it_interval.tv_sec == 7);
  }
  SHOW(is_most_left(alarm(0)));
  SHOW(alarm(0));
}

static timer_t new_timer(struct sigevent event, const struct itimerspec *setting) {
  timer_t timer;
  SHOW(timer_create(CLOCK_REALTIME, &event, &timer));
  SHOW(timer_settime(timer, TIMER_ABSTIME, setting, NULL));
  return timer;
}

CASE(timers_count_their_overruns) {
  struct itimerspec long_ago = {{1000, 0}, {time(NULL) - 3500, 0}};
  sigset_t set = only(SIGRTMIN);
  siginfo_t info;
  set_blocked(SIGRTMIN, true);
  timer_t timer = new_timer((struct sigevent){.sigev_signo = SIGRTMIN, .sigev_value = {5}}, &long_ago);
  SHOW(sigwaitinfo(&set, &info));
  printf("%d %d %d %d\n", info.si_code, info.si_value.sival_int, info.si_overrun, timer_getoverrun(timer));
  timer_settime(timer, 0, &(struct itimerspec){MILLISECONDS(1), MILLISECONDS(1)}, NULL);
  usleep(6000);
  SHOW(sigwaitinfo(&set, &info) > 0 && info.si_overrun >= 4);
  int descriptor = timerfd_create(CLOCK_REALTIME, 0);
  long count;
  timerfd_settime(descriptor, TFD_TIMER_ABSTIME, &long_ago, NULL);
  SHOW(read(descriptor, &count, sizeof count) > 0 ? count : -1);
}

CASE(two_timers_can_share_a_signal) {
  sigset_t set = only(SIGALRM);
  siginfo_t first, second;
  set_blocked(SIGALRM, true);
  new_timer((struct sigevent){.sigev_signo = SIGALRM, .sigev_value = {1}}, ONCE_IN(1));
  new_timer((struct sigevent){.sigev_signo = SIGALRM, .sigev_value = {2}}, ONCE_IN(1));
  sigwaitinfo(&set, &first);
  sigwaitinfo(&set, &second);
  SHOW(first.si_value.sival_int + second.si_value.sival_int);
}

static sem_t fired;
static void post(union sigval value) { sem_post(value.sival_ptr); }

CASE(a_timer_can_start_threads) {
  sem_init(&fired, 0, 0);
  struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_value.sival_ptr = &fired};
  event.sigev_notify_function = post;
  timer_t timer = new_timer(event, &(struct itimerspec){MILLISECONDS(2), ms_from_now(CLOCK_REALTIME, 1)});
  for (int turn = 0; turn < 3; turn++) SHOW(sem_wait(&fired));
  SHOW(timer_delete(timer));
}

#define INHERITED 50

static long use_inherited_timer(void) {
  SHOW(is_most_left(alarm(0)));
  SHOW(timerfd_settime(INHERITED, 0, ONCE_IN(1), NULL));
  SHOW(read(INHERITED, &(long){0}, sizeof(long)));
  return 0;
}

PROGRAM(after_exec) { use_inherited_timer(); }

CASE(timers_outlast_dup_fork_and_exec) {
  int descriptor = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  dup2(descriptor, INHERITED);
  close(descriptor);
  alarm(LONG_MS / 1000);
  SHOW(reap(start_child(use_inherited_timer)));
  SHOW(execl("/proc/self/exe", "cases", "after_exec", NULL));
}

CASE(bad_arguments_about_time) {
  struct timespec time;
  struct itimerspec bad = {.it_value = {0, 1000000000}};
  timer_t timer;
  int descriptor = timerfd_create(CLOCK_MONOTONIC, 0);
  SHOW(nanosleep(&bad.it_value, NULL));
  SHOW(nanosleep(&(struct timespec){-1, 0}, NULL));
  SHOW(syscall(SYS_nanosleep, NULL, NULL));
  SHOW(clock_nanosleep(99, 0, &MILLISECONDS(1), NULL));
  SHOW(clock_nanosleep(CLOCK_MONOTONIC_RAW, 0, &MILLISECONDS(1), NULL));
  SHOW(clock_gettime(99, &time));
  SHOW(clock_getres(99, &time));
  SHOW(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, BAD_ADDRESS));
  SHOW(setitimer(9, &(struct itimerval){0}, NULL));
  SHOW(setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 1000000}}, NULL));
  SHOW(timer_create(99, NULL, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = 99}, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = 1, .sigev_notify = SIGEV_THREAD_ID}, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC, NULL, &timer));
  SHOW(timer_settime(timer, 0, &bad, NULL));
  SHOW(syscall(SYS_timer_delete, 77));
  SHOW(timerfd_create(CLOCK_PROCESS_CPUTIME_ID, 0));
  SHOW(timerfd_create(CLOCK_MONOTONIC, 1));
  SHOW(timerfd_settime(descriptor, 0, &bad, NULL));
  SHOW(timerfd_settime(descriptor, 8, ONCE_IN(1), NULL));
  SHOW(timerfd_gettime(eventfd(0, 0), &bad));
  SHOW(timerfd_gettime(999, &bad));
  SHOW(read(descriptor, &time, 4));
  SHOW(eventfd_write(descriptor, 1));
}
